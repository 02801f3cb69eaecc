//! Files that are followed while others write them.

use super::{PREAMBLE, STALE, line, running, wait_for_preamble};
use crate::support::{folder, objects, run_in};
use serde_json::Value;
use std::fs::{self, File};
use std::io::{BufRead, BufReader, Read, Write};
use std::path::PathBuf;
use std::process::{Child, ChildStdout};
use tempfile::TempDir;

/// Ends a history, so that no test waits for a clock.
const END: &str = "{\"history\":\"end\"}\n";

/// A monitor that has begun to read `a.log`.
struct Following {
    folder: TempDir,
    child: Child,
    out: BufReader<ChildStdout>,
}

impl Following {
    fn start(text: &str) -> Self {
        let folder = folder(&[("a.log", &[PREAMBLE, text].concat())]);
        let path = folder.path().join("a.log");
        // A monitor that misses a change must not wait for ever.
        let (child, mut out) = running(&["--follow", "--idle", "120s", path.to_str().expect("a name")]);
        wait_for_preamble(&mut out);
        Self { folder, child, out }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn open(&self) -> File {
        File::options().append(true).create(true).open(self.path("a.log")).expect("the log")
    }

    fn next_result(&mut self) -> Value {
        let mut text = String::new();
        self.out.read_line(&mut text).expect("a result");
        objects(&text).pop().expect("a result")
    }
}

impl Drop for Following {
    fn drop(&mut self) {
        _ = self.child.kill();
        _ = self.child.wait();
    }
}

fn write(value: usize) -> String {
    let event = |kind| format!("{{\"type\":\"{kind}\",\"process\":0,\"f\":\"write\",\"value\":{value}}}\n");
    event("invoke") + &event("ok")
}

fn read(value: usize) -> String {
    line(STALE, 4) + &format!("{{\"type\":\"ok\",\"process\":1,\"f\":\"read\",\"value\":{value}}}\n")
}

fn assert_gap(result: &Value) {
    assert_eq!((&result["verdict"], &result["reason"]), (&"unknown".into(), &"gap".into()), "{result}");
}

#[test]
fn a_replaced_file_goes_on_in_its_successor() {
    let good: String = (1..=6).map(|number| line(STALE, number)).collect();
    let mut log = Following::start(&good);
    fs::write(log.path("b"), STALE).expect("a file");
    fs::rename(log.path("b"), log.path("a.log")).expect("it is replaced");

    let result = log.next_result();
    let notes = result["notes"].to_string();
    assert_eq!(result["verdict"], "violated", "{result}");
    assert!(notes.contains("line 18") && notes.contains("went on in another file"), "{notes}");
    assert_eq!(log.child.wait().expect("it ends").code(), Some(1));
}

#[test]
fn after_a_truncation_only_a_header_makes_a_violation_firm() {
    let torn = write(1) + "{\"type\":\"ok\",\"pro";
    for (before, header) in [(write(1), ""), (torn, ""), (write(1), "{\"history\":\"again\"}\n")] {
        let mut log = Following::start(&before);
        fs::write(log.path("a.log"), [header, &read(1), END].concat()).expect("it is truncated and written");

        let ended = log.next_result();
        assert_eq!(ended["verdict"], "consistent", "{ended}");
        assert!(ended["warnings"].to_string().contains("the file was truncated"), "{ended}");
        let begun = log.next_result();
        if header.is_empty() {
            assert_gap(&begun);
        } else {
            assert_eq!(begun["verdict"], "violated", "{begun}");
        }
    }
}

#[test]
fn a_history_of_which_every_line_may_be_lost_is_unknown() {
    for copy in ["a.log.1", "any name"] {
        let mut log = Following::start("");
        fs::copy(log.path("a.log"), log.path(copy)).expect("a copy");
        fs::write(log.path("a.log"), ["{\"history\":\"next\"}\n", &write(1), &read(1), END].concat())
            .expect("it is truncated and written");
        assert_gap(&log.next_result());
    }
}

#[test]
fn a_violation_before_a_gap_stands() {
    let mut log = Following::start("");
    log.open().write_all(STALE.as_bytes()).expect("it is written");
    fs::copy(log.path("a.log"), log.path("a.log.1")).expect("a copy");
    fs::write(log.path("a.log"), END).expect("it is truncated and written");
    assert_eq!(log.next_result()["verdict"], "violated");
}

/// Rotation by real programs, while the monitor runs and while it is stopped.
#[cfg(unix)]
mod programs {
    use super::*;
    use crate::support::send_signal;
    use rustix::process::{Pid, Signal, WaitOptions, waitpid};
    use std::process::Command;

    const ROTATIONS: usize = 4;

    const PYTHON: &str = "
import logging, logging.handlers, sys
handler = logging.handlers.RotatingFileHandler('a.log', maxBytes=2000, backupCount=int(sys.argv[1]))
for line in sys.argv[2].splitlines():
    handler.emit(logging.makeLogRecord({'msg': line}))
";

    impl Following {
        fn stop(&self) {
            send_signal(&self.child, Signal::STOP);
            waitpid(Some(Pid::from_child(&self.child)), WaitOptions::UNTRACED).expect("it stops");
        }

        /// The result of the history, once all of it is written.
        fn resume(&mut self) -> Value {
            send_signal(&self.child, Signal::CONT);
            self.next_result()
        }

        fn run(&self, command: &mut Command) {
            let output = command.current_dir(self.folder.path()).output().expect("it is installed");
            assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        }

        fn logrotate(&self, directives: &str) {
            let directives = directives.replace(", ", "\n");
            let config = format!("\"{}\" {{\n{directives}\n}}\n", self.path("a.log").display());
            fs::write(self.path("config"), config).expect("a file");
            // It refuses files and folders that others may write. Debian keeps it out of a user's PATH.
            let script = "chmod go-w . config && PATH=$PATH:/usr/sbin logrotate --force --state state config";
            self.run(Command::new("sh").args(["-c", script]));
        }
    }

    /// Compares a result with that of `check` on all lines.
    fn assert_agrees(result: &Value, text: &str) {
        let folder = folder(&[("all.jsonl", text)]);
        let whole =
            objects(&run_in(folder.path(), &["check", "--format", "jsonl", "all.jsonl"]).out).remove(0);
        assert!(whole["operations"].is_u64(), "{whole}");
        for field in ["verdict", "operations"] {
            assert_eq!(result[field], whole[field], "{result}");
        }
    }

    /// Rotates under a writer that reopens the log late. Its last read returns `last`.
    fn with_logrotate(directives: &str, is_stopped: bool, last: usize) -> (Value, String) {
        let mut log = Following::start("");
        if is_stopped {
            log.stop();
        }

        let mut text = String::new();
        let mut append = |file: &mut File, lines: String| {
            file.write_all(lines.as_bytes()).expect("it is written");
            text += &lines;
        };
        let mut file = log.open();
        for value in 1..=ROTATIONS {
            append(&mut file, write(100 + value));
            log.logrotate(directives);
            append(&mut file, write(value));
            file = log.open();
            append(&mut file, read(value));
        }
        append(&mut file, read(last));
        file.write_all(END.as_bytes()).expect("it is written");
        (log.resume(), text)
    }

    #[test]
    #[ignore = "needs logrotate"]
    fn logrotate_loses_no_line_when_it_renames() {
        for directives in
            ["create", "nocreate", "create, compress, delaycompress", "create, olddir old, createolddir"]
        {
            for (is_stopped, last) in [(false, ROTATIONS), (false, 1), (true, ROTATIONS), (true, 1)] {
                let (result, text) = with_logrotate(&format!("rotate 9, {directives}"), is_stopped, last);
                assert_agrees(&result, &text);
            }
        }
    }

    #[test]
    #[ignore = "needs logrotate"]
    fn no_verdict_is_firm_where_logrotate_may_lose_lines() {
        for (directives, is_stopped) in [
            ("rotate 9, copytruncate", false),
            ("rotate 9, copytruncate", true),
            ("rotate 1, copytruncate, compress", true),
            ("rotate 1, create", true),
        ] {
            for last in [ROTATIONS, 1] {
                assert_gap(&with_logrotate(directives, is_stopped, last).0);
            }
        }
    }

    #[test]
    #[ignore = "needs logrotate"]
    fn no_pass_is_firm_whatever_logrotate_calls_its_copy() {
        let elsewhere = tempfile::tempdir().unwrap();
        let olddir = format!("olddir {}", elsewhere.path().display());
        for directives in [
            olddir.as_str(),
            "addextension .old",
            "dateext, dateformat -%Y%m%d-%Hh",
            "compress, compressext .gzip",
        ] {
            let mut log = Following::start(&(write(1) + &read(1)));
            log.stop();
            log.open().write_all(read(2).as_bytes()).expect("it is written");
            log.logrotate(&format!("rotate 9, copytruncate, {directives}"));
            log.open().write_all(END.as_bytes()).expect("it is written");

            let result = log.resume();
            assert_eq!(result["answer"], "inconclusive", "{directives}: {result}");
        }
    }

    #[test]
    #[ignore = "needs python3"]
    fn pythons_handler_loses_no_line_unless_it_deletes_it() {
        for (backups, is_stopped) in [("9", false), ("9", true), ("1", true)] {
            for last in [60, 1] {
                let text = String::from_iter((1..=60).map(|value| write(value) + &read(value))) + &read(last);
                let mut log = Following::start("");
                if is_stopped {
                    log.stop();
                }
                log.run(Command::new("python3").args(["-c", PYTHON, backups, &[&text, END].concat()]));

                let result = log.resume();
                if backups == "1" {
                    assert_gap(&result);
                } else {
                    assert!(log.path("a.log.5").exists());
                    assert_agrees(&result, &text);
                }
            }
        }
    }
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_log_that_is_rotated_is_one_history() {
    let write = line(STALE, 1) + &line(STALE, 2);
    let folder = folder(&[("a.jsonl", &[PREAMBLE, &write].concat())]);
    let path = folder.path().join("a.jsonl");
    let (mut child, mut out) = running(&["--follow", "--idle", "2s", path.to_str().expect("a name")]);
    wait_for_preamble(&mut out);
    std::fs::rename(&path, folder.path().join("a.jsonl.1")).expect("it has another name");
    let read = "{\"type\":\"invoke\",\"process\":1,\"f\":\"read\"}\n\
                {\"type\":\"ok\",\"process\":1,\"f\":\"read\",\"value\":1}\n";
    std::fs::write(&path, read).expect("a new file");
    let mut told = String::new();
    out.read_to_string(&mut told).expect("results");
    let results = objects(&told);
    assert_eq!((results.len(), &results[0]["verdict"]), (1, &serde_json::json!("consistent")), "{told}");
    assert_eq!(child.wait().expect("it ends").code(), Some(0));
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_quiet_file_ends_it_if_asked() {
    let folder = folder(&[("a.jsonl", &line(STALE, 1))]);
    let ran = run_in(folder.path(), &["monitor", "--follow", "--idle", "200ms", "a.jsonl"]);
    assert_eq!(ran.code, 4, "{}{}", ran.out, ran.err);
}
