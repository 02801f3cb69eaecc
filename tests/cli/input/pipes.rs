//! A long pipe is copied to a temporary file, so that it can be read twice.

use std::io::Write;
use std::path::Path;
use std::process::{Child, Command, Stdio};

/// Pipes a write and 5 MiB of blank lines into a check, and then a read of this value. The pipe stays open.
fn begin(temporary: &Path, read: &str) -> Child {
    let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
    command.args(["check", "--allow", "untested", "-"]);
    let mut child =
        command.env("TMPDIR", temporary).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();

    let pipe = child.stdin.as_mut().unwrap();
    writeln!(pipe, r#"{{"process":0,"f":"write","value":7,"start":1,"end":4}}"#).unwrap();
    pipe.write_all(format!("{:1023}\n", "").repeat(5 << 10).as_bytes()).unwrap();
    writeln!(pipe, r#"{{"process":1,"f":"read","value":{read},"start":2,"end":3}}"#).unwrap();
    child
}

#[test]
fn a_long_pipe_gets_inference_and_its_copy_has_no_name() {
    let temporary = tempfile::tempdir().unwrap();
    let child = begin(temporary.path(), "\"nil\"");

    assert_eq!(temporary.path().read_dir().unwrap().count(), 0);
    assert_eq!(child.wait_with_output().unwrap().status.code(), Some(0));
}

#[test]
fn a_copy_that_cannot_be_written_is_an_error_only_if_it_is_needed() {
    let temporary = tempfile::tempdir().unwrap();
    let run = |read| begin(&temporary.path().join("absent"), read).wait_with_output().unwrap();
    assert_eq!(run("null").status.code(), Some(0));

    let needed = run("\"nil\"");
    assert_eq!(needed.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&needed.stdout).contains("TMPDIR"));
}
