//! Input that needs a real process: its pipes and its limits.

use crate::support::{VIOLATED, folder, objects, tribunal};
use serde_json::json;

/// A line of more bytes than any history's: ignored, not kept.
#[test]
#[ignore = "manual: writes 1 GiB through a pipe"]
fn a_line_of_a_gigabyte() {
    let script = "(head -c 1073741824 /dev/zero | tr '\\0' x; echo; echo '{}') | \"$0\" check --memory 512MiB --input-format jsonl -";
    let output = std::process::Command::new("sh")
        .args(["-c", script, env!("CARGO_BIN_EXE_tribunal")])
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(2), "{}", String::from_utf8_lossy(&output.stdout));
    assert!(String::from_utf8_lossy(&output.stdout).contains("-:1: error: "));
}

#[test]
fn standard_input_is_read_like_a_file() {
    let assert = tribunal(&["check", "-"]).write_stdin(VIOLATED).assert().code(1);
    let out = String::from_utf8_lossy(&assert.get_output().stdout).into_owned();
    assert!(out.starts_with("-: linearizable: VIOLATED"), "{out}");
    tribunal(&["check", "-"]).write_stdin("").assert().code(4);
    tribunal(&["check", "-"]).write_stdin("{").assert().code(2);
}

#[cfg(unix)]
#[test]
fn more_files_are_joined_than_can_be_open() {
    let folder = folder(&[]);
    for at in 0..1_000 {
        let function = ["write", "read"][at % 2];
        let operation = json!({"f": function, "value": at / 2, "start": 2 * at, "end": 2 * at + 1});
        std::fs::write(folder.path().join(format!("{at}.jsonl")), format!("{operation}\n")).unwrap();
    }

    let script = r#"ulimit -n 256 && exec "$0" check --join --format=jsonl ."#;
    let output = std::process::Command::new("sh")
        .args(["-c", script, env!("CARGO_BIN_EXE_tribunal")])
        .current_dir(folder.path())
        .output()
        .unwrap();
    let result = objects(&String::from_utf8_lossy(&output.stdout)).remove(0);
    assert_eq!((&result["verdict"], &result["processes"]), (&json!("consistent"), &json!(1_000)));
}
