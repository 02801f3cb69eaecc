//! Runs the program as a process, and compares its output with snapshots.

pub(crate) use crate::fixtures::*;

use assert_cmd::Command;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Ends a test that hangs. A test that passes never waits for it.
pub(crate) const DEADLINE: Duration = Duration::from_secs(120);

/// The program with arguments and a settled environment.
pub(crate) fn tribunal(args: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
    command.args(args).timeout(DEADLINE);
    for name in ["NO_COLOR", "COLUMNS", "LC_ALL", "LC_CTYPE"] {
        command.env_remove(name);
    }
    command.env("LANG", "C.UTF-8");
    command
}

/// Runs the program in `folder`.
pub(crate) fn run_in(folder: &Path, args: &[&str]) -> Ran {
    let output = tribunal(args).current_dir(folder).output().expect("the program runs");
    Ran {
        code: output.status.code().expect("it is not killed"),
        out: String::from_utf8(output.stdout).expect("text"),
        err: String::from_utf8(output.stderr).expect("text"),
    }
}

/// Sends a signal to a child that has not been waited for.
#[cfg(unix)]
pub(crate) fn send_signal(child: &std::process::Child, signal: rustix::process::Signal) {
    rustix::process::kill_process(rustix::process::Pid::from_child(child), signal).expect("the child exists");
}

/// Compares a text with a file in tests/snapshots.
#[track_caller]
pub(crate) fn holds(name: &str, text: &str) {
    let path: PathBuf = [env!("CARGO_MANIFEST_DIR"), "tests", "snapshots", name].iter().collect();
    let text = timeless(text);
    if std::env::var_os("UPDATE_SNAPSHOTS").is_some() {
        std::fs::write(&path, &text).unwrap();
    }
    let kept = std::fs::read_to_string(&path).unwrap_or_default();
    assert_eq!(text, kept, "differs from {}", path.display());
}
