//! A signal stops all running work, and the results up to then are reported.

use super::hard;
use crate::support::{DEADLINE, VIOLATED, folder, send_signal};
use rayon::prelude::*;
use rustix::process::Signal;
use std::fs::File;
use std::path::Path;
use std::process::{Child, Command};
use std::thread;
use std::time::{Duration, Instant};
use tempfile::NamedTempFile;

/// A `check` in the background. It is killed if its test fails.
struct Running {
    child: Child,
    out: NamedTempFile,
}

impl Running {
    fn start(folder: &Path, args: &[&str]) -> Self {
        let out = NamedTempFile::new().unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
        tribunal_tiers::heed_signals(&mut command);
        command.args(["check", "--format", "jsonl"]).args(args).current_dir(folder);
        Self { child: command.stdout(out.reopen().unwrap()).spawn().unwrap(), out }
    }

    fn printed(&self) -> String {
        std::fs::read_to_string(&self.out).unwrap()
    }

    /// Returns the exit code and the output after a signal.
    fn end_by(mut self, signal: Signal) -> (Option<i32>, String) {
        send_signal(&self.child, signal);
        wait_until("it ends", || self.child.try_wait().unwrap().is_some());
        (self.child.wait().unwrap().code(), self.printed())
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        _ = self.child.kill();
        _ = self.child.wait();
    }
}

fn wait_until(event: &str, mut has_happened: impl FnMut() -> bool) {
    let begin = Instant::now();
    while !has_happened() {
        assert!(begin.elapsed() < DEADLINE / 2, "timed out waiting until {event}");
        thread::sleep(Duration::from_millis(10));
    }
}

/// A reader that waits for more is left behind.
#[test]
#[ignore = "slow: the program waits for its reader"]
fn a_signal_ends_in_unknown() {
    for signal in [Signal::INT, Signal::TERM] {
        let folder = folder(&[]);
        let fifo = folder.path().join("fifo");
        assert!(Command::new("mkfifo").arg(&fifo).status().unwrap().success());
        let running = Running::start(folder.path(), &["fifo"]);

        // Opening blocks until the program opens the other end. By then it handles signals.
        let opening = thread::spawn(|| File::create(fifo));
        wait_until("it opens its input", || opening.is_finished());
        let _writer = opening.join().unwrap().unwrap();

        let (code, out) = running.end_by(signal);
        assert_eq!(code, Some(3), "{signal:?}: {out}");
        assert!(out.contains("\"reason\":\"interrupted\""), "{out}");
    }
}

#[test]
#[ignore = "slow: lets each search run for a while"]
fn a_signal_ends_every_data_type() {
    let folder = folder(&[("first.jsonl", VIOLATED)]);
    hard(folder.path(), "3000").par_iter().for_each(|(_, name)| {
        let checkpoint = ["--checkpoint", &format!("{name}.c")];
        for (model, more) in [("linearizable", &[][..]), ("sequential", &checkpoint)] {
            let running = Running::start(
                folder.path(),
                &[&["-m", model, "--allow=untested", "first.jsonl", name], more].concat(),
            );
            wait_until("it prints the first result", || !running.printed().is_empty());
            // The test passes wherever the signal lands. This only makes it likely to land in the search.
            thread::sleep(Duration::from_millis(300));

            let (code, out) = running.end_by(Signal::TERM);
            assert!(matches!(code, Some(0 | 1 | 3)), "{model} {name}: {out}");
            assert_eq!(out.lines().count(), 2, "{model} {name}: {out}");
            let first = if model == "linearizable" { "violated" } else { "consistent" };
            assert!(out.starts_with("{\"history\":\"first.jsonl\"") && out.contains(first), "{out}");
        }
    });
}
