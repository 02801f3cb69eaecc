//! Subfolders, files that should be histories, and the folders that tools leave.

use crate::support::{CONSISTENT, VIOLATED, objects, run_in};
use std::path::Path;
use tempfile::TempDir;

const EDN: &str = "{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value 1}
";

fn tree(files: &[(&str, &str)]) -> TempDir {
    let root = TempDir::new().unwrap();
    for (name, text) in files {
        let path = root.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }
    root
}

/// The name and the verdict of each history, and the warnings.
fn check(root: &Path, args: &[&str]) -> (Vec<String>, String) {
    let ran = run_in(root, &[&["check", "--format", "jsonl"], args].concat());
    let result = |result: &serde_json::Value| {
        format!(
            "{} {}",
            result["history"].as_str().unwrap().replace('\\', "/"),
            result["verdict"].as_str().unwrap()
        )
    };
    (objects(&ran.out).iter().map(result).collect(), ran.err)
}

#[test]
fn subfolders_are_read_or_named() {
    let root = tree(&[
        ("a.jsonl", CONSISTENT),
        ("may/3/b.jsonl", VIOLATED),
        ("docs/README", "hello"),
        (".git/c.jsonl", VIOLATED),
    ]);
    let (results, warnings) = check(root.path(), &["."]);
    assert_eq!(results, ["./a.jsonl consistent", "(job) inapplicable"]);
    assert!(warnings.contains("--recursive: may"), "{warnings}");

    #[cfg(unix)]
    for (target, link) in [("may", "latest"), ("..", "may/up")] {
        std::os::unix::fs::symlink(target, root.path().join(link)).unwrap();
    }
    let (results, warnings) = check(root.path(), &["--recursive", "."]);
    assert_eq!(results, ["./a.jsonl consistent", "./may/3/b.jsonl violated"]);
    assert!(!warnings.contains("--recursive"), "{warnings}");

    let ran = run_in(root.path(), &["check", "--recursive", "-o", "may/3/b.jsonl", "."]);
    assert!(ran.code == 2 && ran.err.contains("is an input"), "{}", ran.err);
    assert!(run_in(root.path(), &["convert", "--recursive", "."]).out.contains("b.jsonl"));
}

#[test]
fn json_lines_without_a_history_are_an_error() {
    let root = tree(&[("a.jsonl", CONSISTENT), ("b.ndjson", "disk full\n"), ("c.txt", "disk full\n")]);
    let (results, warnings) = check(root.path(), &["."]);
    assert_eq!(results, ["./a.jsonl consistent", "./b.ndjson error"]);
    assert!(!warnings.contains("c.txt"), "{warnings}");
}

#[test]
fn a_run_of_jepsen_is_one_history_whatever_its_results_weigh() {
    for keys in [1, 20_000] {
        let results = format!("{{:workload {{{}}},\n :valid? true}}", ":k {:op {:process 0}}\n".repeat(keys));
        let root = tree(&[
            ("store/kv/1/history.edn", EDN),
            ("store/kv/1/results.edn", &results),
            ("store/kv/1/independent/0/history.edn", EDN),
            ("store/kv/1/n1/trace.jsonl", "{\"level\":\"info\"}\n"),
            ("loose/run.edn", EDN),
            ("loose/outcome.edn", &results),
        ]);
        for args in [&["--recursive", "store"][..], &["store/kv/1"]] {
            let (results, warnings) = check(root.path(), args);
            assert_eq!(results, ["store/kv/1/history.edn consistent"]);
            assert!(!warnings.contains("--recursive"), "{warnings}");
        }
        assert_eq!(check(root.path(), &["loose"]).0[0], "loose/run.edn consistent");
    }
}

#[test]
fn the_files_of_govector_are_one_log_for_each_execution() {
    let server = "srv {\"srv\":1}\nup\nsrv {\"srv\":2, \"cli\":1}\ngot it\n";
    let client = "cli {\"cli\":1}\nasks\n";
    let root = tree(&[("run/srv-Log.txt", server), ("run/cli-Log.txt", client), ("run/a.jsonl", CONSISTENT)]);
    assert_eq!(check(root.path(), &["run"]).0, ["run/a.jsonl consistent", "run consistent"]);

    let twice = |first: &str, second: &str| {
        format!(" \n=== Execution #Mon  ===\n{first} \n=== Execution #Tue  ===\n{second}")
    };
    let wrong = server.replace("\"cli\":1", "\"cli\":2");
    let root =
        tree(&[("run/srv-Log.txt", &twice(server, &wrong)), ("run/cli-Log.txt", &twice(client, client))]);
    assert_eq!(check(root.path(), &["run"]).0, ["run#1 consistent", "run#2 violated"]);

    // Two runs of one host are two logs.
    let root = tree(&[("run/1.log", client), ("run/2.log", client)]);
    assert_eq!(check(root.path(), &["run"]).0.len(), 2);
}

#[test]
fn skipped_input_is_a_doubt_and_under_strict_an_error() {
    for (name, text, may_be_history) in [
        ("more/b.jsonl", CONSISTENT, true),
        ("b.jsonl", "", true),
        ("b.jsonl", "\n{\"tribunal\":1}\n", true),
        ("b.csv", "disk full\n", true),
        ("README.md", "hello\n", false),
        ("plot.png", "", false),
    ] {
        let root = tree(&[("a.jsonl", CONSISTENT), (name, text)]);
        let ran = run_in(root.path(), &["check", "."]);
        let is_named = [&ran.out, &ran.err].iter().any(|said| said.contains(name.split('/').next().unwrap()));
        assert_eq!((ran.code, is_named), if may_be_history { (4, true) } else { (0, false) }, "{name}");

        for command in ["check", "inspect"] {
            let code = run_in(root.path(), &[command, "--strict", "."]).code;
            assert_eq!(code, if may_be_history { 2 } else { 0 }, "{command} {name}");
        }
    }
}

#[test]
fn what_else_jepsen_stores_is_no_surprise() {
    let others =
        ["results.edn", "test.jepsen", "timeline.html", "linear.svg", "n1/db.log"].map(|name| (name, "<x>"));
    let root = tree(&[&others[..], &[("history.edn", EDN), ("rate.png", "")]].concat());
    let (results, warnings) = check(root.path(), &["--strict", "."]);
    assert_eq!((results, &*warnings), (vec!["./history.edn consistent".into()], ""));

    let ran = run_in(root.path(), &["inspect", "."]);
    assert!(ran.code == 0 && ran.out.contains("history.edn"), "{}", ran.err);
}

#[test]
fn keyed_is_obeyed_or_refused() {
    let pairs = EDN.replace("nil", "[1 nil]").replace("1}", "[1 1]}");
    let log = "{\"tribunal\":1,\"spec\":\"log\"}\n{\"process\":0,\"f\":\"tail\",\"tail\":0,\"start\":1,\"end\":2}\n";
    for other in ["P1: W(x)a R(x)a\n", "w(3,1,0,7)\nr(3,1,1,8)\n", log] {
        let root = tree(&[("runs/a.edn", &pairs), ("runs/b", other)]);
        let ran = run_in(root.path(), &["inspect", "--keyed", "yes", "runs"]);
        assert!(
            ran.code == 2 && ran.err.contains("--keyed yes") && !ran.err.contains("a.edn"),
            "{}",
            ran.err
        );

        std::fs::write(root.path().join("tribunal.toml"), "[inspect]\nkeyed = 'yes'\n").unwrap();
        let ran = run_in(root.path(), &["inspect", "runs"]);
        assert!(ran.code == 0 && ran.out.contains("`keyed` does not apply"), "{}{}", ran.out, ran.err);
    }
}
