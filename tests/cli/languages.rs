//! Runs the examples of `docs/guide/languages.md`, and the tests of the Go module and of the JVM files.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

/// The first block of that language.
fn snippet(language: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(root.join("docs/guide/languages.md")).unwrap();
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

/// Runs a command of another language's tools.
fn output_of(command: &mut Command) -> Output {
    command.output().unwrap_or_else(|error| panic!("install {}: {error}", command.get_program().display()))
}

/// Runs a snippet, and then more code.
fn run(language: &str, file: &str, interpreter: &str, more: &str) -> Output {
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("snippet-{language}"));
    std::fs::create_dir_all(&directory).unwrap();
    std::fs::write(directory.join(file), snippet(language) + more).unwrap();
    output_of(Command::new(interpreter).arg(file).current_dir(&directory).env("PATH", path()))
}

/// The snippet must print a pass and a violation. In `after_timeout`, a client then misses its own write.
fn gives_both_verdicts(language: &str, file: &str, interpreter: &str, after_timeout: &str) {
    let output = run(language, file, interpreter, after_timeout);
    let (out, err) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{out}{err}");
    let mut lines = out.lines();
    assert!(lines.next().is_some_and(|line| line.starts_with("consistent")), "{out}{err}");
    assert!(lines.next().is_some_and(|line| line.starts_with("violated P0 read")), "{out}{err}");
    assert_eq!(lines.next(), Some("violated"), "{out}{err}");
}

#[test]
#[ignore = "needs python3"]
fn python() {
    let after_timeout = r#"
def time_out():
    raise TimeoutError

history.clear()
client.call("write", "x", 1, lambda: None)
client.call("write", "y", 2, time_out)
client.call("read", "x", None, lambda: None)
print(check(history, "causal")["verdict"])
"#;
    gives_both_verdicts("python", "check.py", "python3", after_timeout);
}

#[test]
#[ignore = "needs node"]
fn node() {
    let after_timeout = r#"
setImmediate(async () => {
  history.length = 0;
  const call = client();
  await call("write", "x", 1, () => null);
  await call("write", "y", 2, () => Promise.reject());
  await call("read", "x", null, () => null);
  console.log(check(history, "causal").verdict);
});
"#;
    gives_both_verdicts("javascript", "check.js", "node", after_timeout);
}

/// Runs the tests of a folder with this program.
fn tests_of(folder: &str, command: &[&str]) {
    let output = output_of(
        Command::new(command[0])
            .args(&command[1..])
            .current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder))
            .env("TRIBUNAL", env!("CARGO_BIN_EXE_tribunal")),
    );
    let (out, err) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{out}{err}");
}

#[test]
#[ignore = "needs go"]
fn go() {
    tests_of("go", &["go", "test", "./..."]);
}

#[test]
#[ignore = "needs java, javac, bash, awk, grep, sed"]
fn java() {
    tests_of("jvm", &["bash", "./test", "java"]);
}

#[test]
#[ignore = "needs clojure, java, bash, awk"]
fn clojure() {
    tests_of("jvm", &["bash", "./test", "clojure"]);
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
