//! Stored files open in every later release: today's code on the files that each release wrote or accepted.
//!
//! `tests/released/add COMMIT` makes the archive of a release in `stored/`, with the files that differ from
//! the release before. They are never edited.

#[cfg(all(unix, feature = "run"))]
mod adapters;
mod archives;
mod calls;
mod deltas;
mod fields;
mod forged;
mod later_calls;
mod memory;
mod named_calls;
mod runs;
mod typed_calls;

use calls::{Files, Store};
use deltas::releases;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use tribunal::testing::Trial;
use tribunal::{Calls, Model, assert_consistent};

fn command(folder: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
    command.current_dir(folder).stdin(Stdio::null());
    command
}

/// Runs today's program.
fn tribunal(folder: &Path, arguments: &[impl AsRef<std::ffi::OsStr>]) -> Output {
    command(folder).args(arguments).output().expect("the program runs")
}

#[test]
fn saved_calls_open_whole() {
    for release in releases() {
        let rebuilt = release.rebuild();
        let folder = rebuilt.path().join("calls");
        calls::hold(Files::Read(&folder));
        if folder.join("transactions.jsonl").exists() {
            later_calls::hold(Files::Read(&folder));
        }
        if folder.join("queue.jsonl").exists() {
            typed_calls::hold(Files::Read(&folder));
        }
        if folder.join("sessions.jsonl").exists() {
            named_calls::hold(Files::Read(&folder));
        }
        if folder.join("memory.jsonl").exists() {
            memory::hold(Files::Read(&folder));
        }
    }
}

#[test]
fn a_false_violation_in_a_checkpoint_is_corrected() {
    let release = releases().into_iter().find(|release| release.name == "da6daa66").unwrap().rebuild();
    let (checkpoint, history) = ("checkpoints/misjudged.checkpoint", "checkpoints/coarse-clock.csv");
    let saved = std::fs::read(release.path().join(checkpoint)).unwrap();
    assert!(String::from_utf8_lossy(&saved).contains(r#"verdict\":\"violated"#));

    let ran = tribunal(release.path(), &["check", "--checkpoint", checkpoint, history, "--format", "jsonl"]);
    let result: serde_json::Value = serde_json::from_slice(&ran.stdout).unwrap();
    assert_eq!(result["verdict"], "consistent");

    assert!(String::from_utf8_lossy(&ran.stderr).contains("its searches resume"), "{ran:?}");
}

#[test]
#[ignore = "helper: fails on purpose, in a process of its own"]
fn replayed() {
    // Without calls the assertion would fail too, but for another reason.
    assert_consistent!(Calls::<Store>::new(Vec::new()), Store::new(), Model::Linearizable, Trial::new(),);
}

#[test]
fn saved_calls_are_replayed() {
    for release in releases() {
        let reports = tempfile::tempdir().unwrap();
        let ran = Command::new(std::env::current_exe().unwrap())
            .args(["--ignored", "--exact", "replayed"])
            .env("TRIBUNAL_REPLAY", release.file("calls/registers.jsonl").unwrap())
            .env("TRIBUNAL_REPORT_DIR", reports.path())
            .output()
            .unwrap();

        // Only the saved calls have this annotation.
        let said = String::from_utf8_lossy(&ran.stdout);
        assert!(!ran.status.success() && said.contains("partition"), "{}: {said}", release.name);
    }
}
