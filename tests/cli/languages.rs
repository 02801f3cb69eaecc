//! Runs the examples of `docs/other-languages.md`, and the tests of the Go module and of the JVM files. If a language is not
//! installed, its tests are skipped with a clear notice.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

/// The first block of that language.
fn snippet(language: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(root.join("docs/other-languages.md")).unwrap();
    let (_, rest) = text.split_once(&format!("```{language}\n")).expect("the document has the snippet");
    rest.split_once("```").expect("the snippet ends").0.to_owned()
}

/// The path with the program in front.
fn path() -> std::ffi::OsString {
    let program = PathBuf::from(env!("CARGO_BIN_EXE_tribunal"));
    let own = program.parent().expect("a directory").to_owned();
    let others = std::env::var_os("PATH").unwrap_or_default();
    std::env::join_paths([own].into_iter().chain(std::env::split_paths(&others))).expect("a path")
}

/// Whether a command runs that every installation of a language has; says so if not.
fn is_installed(command: &[&str]) -> bool {
    let asked = Command::new(command[0])
        .args(&command[1..])
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status();
    let is_there = asked.is_ok_and(|status| status.success());
    if !is_there {
        _ = writeln!(std::io::stderr(), "\nSKIPPED: there is no {}\n", command[0]);
    }
    is_there
}

/// Runs a snippet; `None` if there is nothing to run it with.
fn run(language: &str, file: &str, interpreter: &str) -> Option<Output> {
    if !is_installed(&[interpreter, "--version"]) {
        return None;
    }
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("snippet-{language}"));
    std::fs::create_dir_all(&directory).unwrap();
    std::fs::write(directory.join(file), snippet(language)).unwrap();
    let output =
        Command::new(interpreter).arg(file).current_dir(&directory).env("PATH", path()).output().unwrap();
    Some(output)
}

/// First a yes, then a no.
fn gives_both_verdicts(language: &str, file: &str, interpreter: &str) {
    let Some(output) = run(language, file, interpreter) else { return };
    let (out, err) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{out}{err}");
    let mut lines = out.lines();
    assert!(lines.next().is_some_and(|line| line.starts_with("consistent")), "{out}{err}");
    assert!(lines.next().is_some_and(|line| line.starts_with("violated P0 read")), "{out}{err}");
}

#[test]
fn python() {
    gives_both_verdicts("python", "check.py", "python3");
}

#[test]
fn node() {
    gives_both_verdicts("javascript", "check.js", "node");
}

/// Runs the tests of a folder with this program; `asked` shows whether the language is installed.
fn tests_of(folder: &str, asked: &[&str], command: &[&str]) {
    if !is_installed(asked) {
        return;
    }
    let output = Command::new(command[0])
        .args(&command[1..])
        .current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder))
        .env("TRIBUNAL", env!("CARGO_BIN_EXE_tribunal"))
        .output()
        .unwrap();
    let (out, err) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{out}{err}");
}

#[test]
fn go() {
    tests_of("go", &["go", "version"], &["go", "test", "./..."]);
}

#[test]
fn java_and_clojure() {
    tests_of("jvm", &["javac", "--version"], &["./test"]);
}

#[test]
fn histories_as_jepsen_prints_them() {
    // Maps as older versions print them, records as newer ones do.
    for tag in ["", "#jepsen.history.Op"] {
        let history: String = [
            "{:index 0, :time 1, :type :invoke, :process 0, :f :write, :value 1}",
            "{:index 1, :time 2, :type :ok, :process 0, :f :write, :value 1}",
            "{:index 2, :time 3, :type :invoke, :process 1, :f :read, :value nil}",
            "{:index 3, :time 4, :type :ok, :process 1, :f :read, :value 2}",
        ]
        .map(|operation| format!("{tag}{operation}\n"))
        .concat();
        for (from, code) in [("2}", Some(1)), ("1}", Some(0))] {
            let history = history.replace(":f :read, :value 2}", &format!(":f :read, :value {from}"));
            let mut run = Command::new(env!("CARGO_BIN_EXE_tribunal"))
                .args(["check", "-m", "linearizable", "--input-format", "edn", "-"])
                .stdin(Stdio::piped())
                .stdout(Stdio::piped())
                .spawn()
                .unwrap();
            run.stdin.take().unwrap().write_all(history.as_bytes()).unwrap();
            let output = run.wait_with_output().unwrap();
            assert_eq!(output.status.code(), code, "{}", String::from_utf8_lossy(&output.stdout));
        }
    }
}
