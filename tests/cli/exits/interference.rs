//! A closed pipe or a signal never improves an exit code, in any command of the program.

use crate::support::{CONSISTENT, DEADLINE, VIOLATED, folder, run_in, send_signal};
use rayon::prelude::*;
use rustix::process::Signal;
use std::collections::BTreeSet;
use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use tempfile::TempDir;

/// Command lines with their exit codes. `INPUT` is the file `two`, whose second history is violated, or else standard input.
const RUNS: &[(&str, i32)] = &[
    ("check INPUT", 1),
    ("check --unknown warn --threads 1 INPUT", 1),
    ("check --unknown warn --format junit --report r.html INPUT", 1),
    ("check -m fifo --at-most stale=0 --unknown warn bad", 1),
    ("check good missing", 2),
    ("check --no-such-option", 2),
    ("profile --require linearizable --unknown warn INPUT", 1),
    ("profile --require linearizable --unknown warn --format csv INPUT", 1),
    ("monitor --unknown warn INPUT", 1),
    ("shrink INPUT", 1),
    ("certify INPUT forged", 1),
    ("merge results", 1),
    ("convert INPUT", 0),
    ("convert good missing", 2),
    ("inspect INPUT", 0),
    ("inspect --spec register junk", 2),
    ("show good", 0),
    ("show missing", 2),
    ("quorum -n 4 -r 2 -w 2", 1),
    ("quorum -n 3 -r 2 -w 2", 0),
    ("generate -n 20 --violation stale-read", 0),
    ("corpus --family textbook -m sequential", 0),
    ("models", 0),
    ("models no-such-model", 2),
    ("specs", 0),
    ("formats", 0),
    ("completions bash", 0),
    ("man no-such-command", 2),
    #[cfg(feature = "sqlite")]
    ("run sqlite:test.db --replay wrong.sql --scenarios 1", 1),
    #[cfg(feature = "run")]
    ("maelstrom test --bin false --node-count 1 -w echo", 2),
];

/// A register as `monitor` takes it. The read returns `read`.
fn events(name: &str, read: u32) -> String {
    format!(
        r#"{{"history":"{name}"}}
{{"type":"invoke","process":0,"f":"write","value":1}}
{{"type":"ok","process":0,"f":"write"}}
{{"type":"invoke","process":1,"f":"read"}}
{{"type":"ok","process":1,"f":"read","value":{read}}}
"#
    )
}

fn inputs() -> TempDir {
    let two = events("first", 1) + &events("second", 2);
    let files = [
        ("two", &*two),
        ("good", CONSISTENT),
        ("bad", VIOLATED),
        ("junk", "{\"process\":0,\"f\":\"no-such-function\"}\n"),
        ("wrong.sql", "/* A */ SELECT 1;  -- expect: (2)\n"),
    ];
    let folder = folder(&files);

    let results = run_in(folder.path(), &["check", "--format", "jsonl", "two"]).out;
    fs::write(folder.path().join("results"), &results).unwrap();
    let forged = results.replace("\"violated\"", "\"consistent\"");
    fs::write(folder.path().join("forged"), forged.clone() + &forged.replace("\"two#", "\"-#")).unwrap();
    folder
}

fn command(folder: &Path, words: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
    command.current_dir(folder).args(words.split(' '));
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    tribunal_tiers::heed_signals(&mut command);
    command
}

fn closed_pipe() -> Stdio {
    std::io::pipe().unwrap().1.into()
}

#[test]
fn the_table_has_every_command() {
    let help = run_in(Path::new("."), &["--help"]).out;
    let table = help.split_once("Common commands:\n").unwrap().1.split("Options:").next().unwrap();
    let rows = table.lines().filter(|line| line.starts_with("  ") && !line.starts_with("   "));
    let commands: BTreeSet<&str> = rows.filter_map(|line| line.split_whitespace().next()).collect();

    let tested = RUNS.iter().filter_map(|(words, _)| words.split(' ').next());
    assert_eq!(commands, tested.collect());
}

#[test]
fn a_closed_pipe_improves_no_exit_code() {
    let folder = inputs();
    RUNS.par_iter().for_each(|&(words, code)| {
        let words = words.replace("INPUT", "two");
        let run = |stdout: Stdio, stderr: Stdio| {
            command(folder.path(), &words).stdout(stdout).stderr(stderr).status().unwrap().code()
        };

        assert_eq!(run(Stdio::null(), closed_pipe()), Some(code), "{words}");

        // These stop early if nobody reads their results.
        let may_stop = ["check", "profile"].iter().any(|name| words.starts_with(name));
        let closed = run(closed_pipe(), closed_pipe());
        assert!(closed == Some(code) || may_stop && closed == Some(3), "{words}: {closed:?}");
    });
}

#[test]
fn a_further_report_is_completed_without_a_reader() {
    let folder = inputs();
    let status = command(folder.path(), "check good bad --report r.xml").stdout(closed_pipe()).status();

    assert_eq!(status.unwrap().code(), Some(1));
    assert!(fs::read_to_string(folder.path().join("r.xml")).unwrap().contains(r#"tests="2" failures="1""#));
}

#[test]
fn a_stream_without_a_reader_is_given_up() {
    let folder = inputs();
    let mut child =
        command(folder.path(), "monitor").stdin(Stdio::piped()).stdout(closed_pipe()).spawn().unwrap();
    let mut input = child.stdin.take().unwrap();

    input.write_all((events("first", 1) + "{\"history\":\"second\"}\n").as_bytes()).unwrap();
    assert_eq!(wait(&mut child), Some(3));
}

/// The exit code, or `None` if a signal has ended the process.
fn wait(child: &mut Child) -> Option<i32> {
    let begin = Instant::now();
    while child.try_wait().unwrap().is_none() {
        assert!(begin.elapsed() < DEADLINE || child.kill().is_err(), "it does not end");
        std::thread::sleep(Duration::from_millis(5));
    }
    child.wait().unwrap().code()
}

/// Starts a command, and returns when it has read the first history. The rest of its input never comes.
fn stalled(command: &mut Command) -> Child {
    let mut child = command.stdin(Stdio::piped()).spawn().unwrap();

    // A pipe holds less than this.
    let blank = format!("{}\n", " ".repeat(999)).repeat(300);
    let input = child.stdin.as_mut().unwrap();
    input.write_all((events("first", 1) + &blank).as_bytes()).unwrap();
    child
}

fn drafts(folder: &Path) -> Vec<std::ffi::OsString> {
    let names = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().file_name());
    names.filter(|name| name.as_encoded_bytes().starts_with(b".")).collect()
}

#[test]
#[ignore = "slow: the program waits for its reader"]
fn a_signal_improves_no_exit_code_and_leaves_no_draft() {
    let signals = [Signal::TERM, Signal::INT, Signal::HUP, Signal::KILL];
    let runs = RUNS.iter().flat_map(|run| signals.map(|signal| (run, signal)));

    Vec::from_iter(runs).par_iter().for_each(|&(&(words, code), signal)| {
        let folder = inputs();
        let is_stalled = words.contains("INPUT");
        let mut child = match is_stalled {
            true => stalled(&mut command(folder.path(), &(words.replace("INPUT", "-") + " -o out"))),
            false => command(folder.path(), words).spawn().unwrap(),
        };
        send_signal(&child, signal);

        // A command that needs no input may have ended before the signal.
        let ended = wait(&mut child);
        assert!(ended != Some(0) || code == 0 && !is_stalled, "{words}: {signal:?}");
        assert!(drafts(folder.path()).is_empty(), "{words}: {signal:?}");
    });
}

#[test]
#[ignore = "slow: the program waits for its reader"]
fn no_report_passes_an_interrupted_check() {
    let folder = inputs();
    let words = "check --unknown warn --threads 1 --report r.xml --report r.md -o r.jsonl - bad";
    let mut child = stalled(&mut command(folder.path(), words));
    send_signal(&child, Signal::TERM);
    assert_eq!(wait(&mut child), Some(3));

    let report = |name: &str| fs::read_to_string(folder.path().join(name)).unwrap();
    assert!(report("r.xml").contains("<error ") && !report("r.xml").contains("<skipped"));
    assert!(report("r.md").contains("Exit code 3: the check was interrupted"), "{}", report("r.md"));

    let merged = run_in(folder.path(), &["merge", "--unknown", "warn", "r.jsonl"]);
    assert!(merged.code == 3 && merged.err.contains("interrupted"), "{}", merged.err);
}

#[test]
fn an_ignored_signal_stays_ignored() {
    let folder = inputs();
    let mut shell = Command::new("sh");
    shell.args(["-c", "trap '' INT TERM; exec \"$0\" check -", env!("CARGO_BIN_EXE_tribunal")]);
    let mut child = stalled(shell.current_dir(folder.path()).stdout(Stdio::null()));

    send_signal(&child, Signal::INT);
    send_signal(&child, Signal::TERM);
    drop(child.stdin.take());
    assert_eq!(wait(&mut child), Some(0));
}
