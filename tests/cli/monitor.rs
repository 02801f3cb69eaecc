//! `monitor`: streams of events.

mod agreement;
mod follow;
mod transactions;

use crate::support::{folder, objects, tribunal};
use serde_json::Value;
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};

/// Two writes, then a read of the first, and more.
const STALE: &str = r#"{"type":"invoke","process":0,"f":"write","value":1}
{"type":"ok","process":0,"f":"write","value":1}
{"type":"invoke","process":0,"f":"write","value":2}
{"type":"invoke","process":1,"f":"read","value":null}
{"type":"ok","process":0,"f":"write","value":2}
{"type":"ok","process":1,"f":"read","value":1}
{"type":"invoke","process":1,"f":"read","value":null}
{"type":"ok","process":1,"f":"read","value":1}
{"type":"invoke","process":0,"f":"write","value":3}
"#;

fn line(text: &str, number: usize) -> String {
    text.lines().nth(number - 1).unwrap_or_default().to_owned() + "\n"
}

/// A run on this text as standard input: exit code, output.
fn monitor(args: &[&str], input: &str) -> (i32, String, String) {
    let output =
        tribunal(&[&["monitor"], args].concat()).write_stdin(input).output().expect("the program runs");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    (output.status.code().expect("it is not killed"), text(output.stdout), text(output.stderr))
}

fn result(args: &[&str], input: &str) -> (i32, Value) {
    let (code, out, err) = monitor(&[args, &["--format", "jsonl"]].concat(), input);
    let mut objects = objects(&out);
    assert_eq!(objects.len(), 1, "{out}{err}");
    (code, objects.remove(0))
}

#[test]
fn what_is_added_to_a_counter_is_an_amount() {
    let line = |kind: &str, f: &str, value: &str| {
        format!("{{\"type\":\"{kind}\",\"process\":0,\"f\":\"{f}\",\"value\":{value}}}\n")
    };
    let begin =
        [line("invoke", "add", "-3"), line("ok", "add", "-3"), line("invoke", "read", "null")].concat();
    for (sum, code) in [("-3", 0), ("3", 1)] {
        let text = begin.clone() + &line("ok", "read", sum);
        assert_eq!(monitor(&["--spec", "counter"], &text).0, code, "{sum}");
    }
}

#[test]
fn a_violation_is_told_by_the_line_that_proves_it() {
    let (code, result) = result(&[], STALE);
    assert_eq!((code, result["verdict"].as_str()), (1, Some("violated")), "{result}");
    assert_eq!(result["notes"][0], "line 8 proves it");
    assert_eq!(result["certificate"]["kind"].as_str().map(str::is_empty), Some(false), "{result}");
    let (code, out, _) = monitor(&[], STALE);
    assert_eq!(code, 1);
    assert!(out.contains("VIOLATED") && out.contains("line 8"), "{out}");
}

#[test]
fn every_model_of_streams_judges_one() {
    let thin_air = "{\"type\":\"invoke\",\"process\":0,\"f\":\"read\",\"key\":\"x\"}\n\
                    {\"type\":\"ok\",\"process\":0,\"f\":\"read\",\"key\":\"x\",\"value\":7}\n";
    for model in [
        "linearizable",
        "sequential",
        "causal",
        "causal-convergent",
        "causal-weak",
        "processor",
        "fifo",
        "cache",
        "slow",
        "client-centric",
        "monotonic-reads",
        "monotonic-writes",
        "read-your-writes",
        "writes-follow-reads",
    ] {
        let (code, result) = result(&["-m", model], thin_air);
        assert_eq!((code, &result["verdict"]), (1, &Value::from("violated")), "{model}: {result}");
        assert_eq!(result["model"], model);
    }
    for model in ["strict", "weak", "release", "entry", "eventual"] {
        let (code, out, err) = monitor(&["-m", model], thin_air);
        assert_eq!((code, out.as_str()), (2, ""), "{model}");
        assert!(err.contains("cannot be checked as the events come"), "{err}");
        assert!(err.contains("any model except strict, weak, release, entry, eventual and"), "{err}");
    }
}

#[test]
fn exit_codes_are_those_of_check() {
    let good: String = (1..=6).map(|number| line(STALE, number)).collect();
    assert_eq!(monitor(&[], &good).0, 0);
    assert_eq!(monitor(&[], "").0, 4);
    assert_eq!(monitor(&["--require-ops", "9"], &good).0, 4);
}

#[test]
#[ignore = "slow: the program waits for memory to be freed"]
fn too_little_memory_is_unknown() {
    let good: String = (1..=6).map(|number| line(STALE, number)).collect();
    let (code, result) = result(&["--memory", "1KiB"], &good);
    assert_eq!((code, &result["verdict"]), (3, &Value::from("unknown")), "{result}");
    assert_eq!(result["reason"], "memory");
}

/// The lock is free again when the answer comes, or its holder does not know yet that it holds the lock, or with which fence.
#[test]
fn an_attempt_may_have_been_refused_before_its_answer_comes() {
    let event = |kind: &str, process: u32, f: &str, more: &str| {
        format!("{{\"type\":\"{kind}\",\"process\":{process},\"f\":\"{f}\"{more}}}\n")
    };
    for spec in ["mutex", "reentrant-mutex", "semaphore"] {
        let begin = event("invoke", 1, "acquire", "") + &event("invoke", 0, "acquire", "");
        let held = event("ok", 1, "acquire", "")
            + &event("invoke", 1, "release", "")
            + &event("ok", 1, "release", "");
        let no = event("ok", 0, "acquire", ",\"ok\":false");
        let fenced = begin.clone() + &no + &event("ok", 1, "acquire", ",\"fence\":7");
        // A semaphore has no rule for a fencing token, so that pass is in doubt.
        let fenced_code = if spec == "semaphore" { 4 } else { 0 };
        for (stream, expected) in [(begin + &held + &no, 0), (fenced, fenced_code)] {
            let (code, told) = result(&["--spec", spec], &stream);
            assert_eq!((code, &told["verdict"]), (expected, &"consistent".into()), "{spec}");
        }
        // Nobody had it yet.
        let (code, told) = result(&["--spec", spec], &(event("invoke", 0, "acquire", "") + &no));
        assert_eq!((code, &told["verdict"]), (1, &"violated".into()), "{spec}");
    }
}

#[test]
fn a_bad_line_spoils_its_history_only() {
    let bad = format!(
        "{{\"history\":\"a\"}}\n{}{{\"type\":\"invoke\",\"process\":0}}\n{STALE}{{\"history\":\"b\"}}\n{}",
        line(STALE, 1),
        line(STALE, 1)
    );
    let (code, out, _) = monitor(&["--format", "jsonl"], &bad);
    let results = objects(&out);
    assert_eq!((code, results.len()), (2, 2), "{out}");
    assert_eq!((&results[0]["history"], &results[0]["verdict"]), (&"-#a".into(), &"error".into()));
    assert_eq!(results[0]["error"]["line"], 3);
    assert!(results[0]["error"]["column"].as_u64().is_some_and(|column| column > 0), "{out}");
    assert_eq!((&results[1]["history"], &results[1]["verdict"]), (&"-#b".into(), &"consistent".into()));
}

#[test]
fn operation_lines_are_refused_with_advice() {
    let (code, result) = result(&[], "{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":0,\"end\":1}\n");
    assert_eq!(code, 2);
    let message = result["error"]["message"].as_str().unwrap_or_default();
    assert!(message.contains("use check"), "{message}");
}

#[test]
fn a_killed_writers_last_line_is_set_aside() {
    let torn = format!("{}{}", line(STALE, 1), &line(STALE, 2)[..20]);
    let (code, result) = result(&[], &torn);
    assert_eq!((code, &result["verdict"]), (4, &Value::from("consistent")), "{result}");
    assert!(result["notes"][0].as_str().is_some_and(|note| note.contains("torn")), "{result}");
}

#[test]
fn several_histories_go_on_if_asked() {
    let two = format!("{{\"history\":\"a\"}}\n{STALE}{{\"history\":\"b\"}}\n{STALE}");
    assert_eq!(objects(&monitor(&["--format", "jsonl"], &two).1).len(), 1);
    let (code, out, _) = monitor(&["--format", "jsonl", "--keep-going"], &two);
    assert_eq!((code, objects(&out).len()), (1, 2), "{out}");
}

/// A monitor that runs, and its output line by line.
fn running(args: &[&str]) -> (Child, BufReader<std::process::ChildStdout>) {
    let mut child = tribunal_tiers::heed_signals(&mut Command::new(env!("CARGO_BIN_EXE_tribunal")))
        .args(["monitor", "--format", "jsonl"])
        .args(args)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program runs");
    let out = BufReader::new(child.stdout.take().expect("a pipe"));
    (child, out)
}

/// Four lines: a whole history, and the header of the next. Its result shows that the monitor has read what was written with it.
const PREAMBLE: &str = r#"{"history":"preamble"}
{"type":"invoke","process":0,"f":"read"}
{"type":"ok","process":0,"f":"read","value":null}
{"history":"main"}
"#;

fn wait_for_preamble(out: &mut impl BufRead) {
    let mut result = String::new();
    out.read_line(&mut result).expect("a result");
    assert!(result.contains("#preamble"), "{result}");
}

#[test]
fn it_tells_while_the_writer_goes_on() {
    // A process that reads what it has overwritten: all guarantees together forbid it, none of them alone does.
    let own: String = (STALE.lines().take(3).chain([STALE.lines().nth(4).unwrap_or_default()]))
        .map(|line| line.to_owned() + "\n")
        .chain([line(STALE, 7).replace("\"process\":1", "\"process\":0")])
        .chain([line(STALE, 8).replace("\"process\":1", "\"process\":0")])
        .collect();
    for model in ["linearizable", "causal", "client-centric", "sequential"] {
        let (mut child, mut out) = running(&["--unique-values", "-m", model]);
        let mut input = child.stdin.take().expect("a pipe");
        input.write_all(own.as_bytes()).expect("it reads");
        let mut told = String::new();
        // The input is still open.
        out.read_line(&mut told).expect("a result");
        assert!(told.contains("\"violated\"") && told.contains("line 6"), "{model}: {told}");
        assert_eq!(child.wait().expect("it ends").code(), Some(1));
        drop(input);
    }
}

#[test]
fn a_file_is_followed_as_it_grows() {
    let folder = folder(&[("a.jsonl", &[PREAMBLE, &STALE[..40]].concat())]);
    let path = folder.path().join("a.jsonl");
    let (mut child, mut out) = running(&["--follow", path.to_str().expect("a name")]);
    wait_for_preamble(&mut out);
    let mut file = std::fs::OpenOptions::new().append(true).open(&path).expect("the file");
    file.write_all(&STALE.as_bytes()[40..]).expect("it grows");
    let mut told = String::new();
    out.read_line(&mut told).expect("a result");
    assert!(told.contains("\"violated\"") && told.contains("line 12"), "{told}");
    assert_eq!(child.wait().expect("it ends").code(), Some(1));
}

#[test]
#[ignore = "slow: follows many lines"]
fn what_more_events_can_turn_waits_for_them() {
    let event = |kind: &str, process: u8, f: &str, value: &str| {
        format!(
            "{{\"type\":\"{kind}\",\"process\":{process},\"f\":\"{f}\",\"key\":\"x\",\"value\":{value}}}\n"
        )
    };
    let call = |process, f, value| event("invoke", process, f, value) + &event("ok", process, f, value);
    // P0 reads what it has overwritten; then P1 writes it again.
    let own = call(0, "write", "1") + &call(0, "write", "2") + &call(0, "read", "1");
    let again = call(1, "write", "1");
    // The initial value is written, and read by its process; a cas is in flight whose old value is written later.
    let initial = call(0, "write", "null") + &call(0, "read", "null");
    let cas = event("invoke", 0, "cas", "[6,5]") + &call(1, "read", "5") + &event("ok", 0, "cas", "[6,5]");
    for model in [
        "sequential",
        "causal",
        "causal-convergent",
        "causal-weak",
        "fifo",
        "cache",
        "slow",
        "client-centric",
    ] {
        for (text, verdict) in [
            (own.clone(), "violated"),
            (own.clone() + &again, "consistent"),
            (initial.clone(), "consistent"),
            (cas.clone(), "violated"),
            (cas.clone() + &call(2, "write", "6"), "consistent"),
        ] {
            let (_, result) = result(&["-m", model], &text);
            assert_eq!(result["verdict"], verdict, "{model}: {text}{result}");
        }
    }
    // While the writer goes on, a warning tells what is violated so far.
    let mut child = Command::new(env!("CARGO_BIN_EXE_tribunal"))
        .args(["monitor", "-m", "causal"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program runs");
    let mut input = child.stdin.take().expect("a pipe");
    input.write_all(own.as_bytes()).expect("it reads");
    let mut warning = String::new();
    BufReader::new(child.stderr.take().expect("a pipe")).read_line(&mut warning).expect("a warning");
    assert!(warning.contains("violated by line 6") && warning.contains("--unique-values"), "{warning}");
    input.write_all(again.as_bytes()).expect("it reads");
    drop(input);
    assert_eq!(child.wait().expect("it ends").code(), Some(0));
}

#[test]
fn initial_values_of_single_keys_are_known_when_the_key_is() {
    let text = "{\"tribunal\":1,\"spec\":\"multi-register\",\"initial\":{\"b\":7}}\n\
                {\"type\":\"invoke\",\"process\":0,\"f\":\"write\",\"key\":\"a\",\"value\":1}\n\
                {\"type\":\"invoke\",\"process\":1,\"f\":\"read\",\"key\":\"b\"}\n\
                {\"type\":\"ok\",\"process\":1,\"f\":\"read\",\"key\":\"b\",\"value\":7}\n";
    let (code, told) = result(&["--allow", "untested"], text);
    assert_eq!((code, told["verdict"].as_str()), (0, Some("consistent")), "{told}");
    assert_eq!(result(&[], &text.replace("\"value\":7}\n", "\"value\":8}\n")).0, 1);
}

#[test]
#[cfg(unix)]
fn a_signal_ends_in_unknown() {
    let (mut child, mut out) = running(&[]);
    let mut input = child.stdin.take().expect("a pipe");
    input.write_all([PREAMBLE, &line(STALE, 1)].concat().as_bytes()).expect("it reads");
    wait_for_preamble(&mut out);
    crate::support::send_signal(&child, rustix::process::Signal::INT);
    let mut told = String::new();
    out.read_line(&mut told).expect("a result");
    assert!(told.contains("\"unknown\"") && told.contains("\"interrupted\""), "{told}");
    assert_eq!(child.wait().expect("it ends").code(), Some(3));
    // The input was open all along, so it has not waited for the writer.
    drop(input);
}

/// A write, then a read of it, each event with an index; the read was written down first.
const EARLY: &str = r#"{"index":2,"type":"invoke","process":1,"f":"read"}
{"index":3,"type":"ok","process":1,"f":"read","value":1}
{"index":0,"type":"invoke","process":0,"f":"write","value":1}
{"index":1,"type":"ok","process":0,"f":"write","value":1}
{"index":5,"type":"invoke","process":1,"f":"read"}
{"index":6,"type":"ok","process":1,"f":"read","value":VALUE}
"#;

#[test]
fn early_events_wait_for_their_turn() {
    for (value, code) in [("1", 0), ("null", 1)] {
        let events = EARLY.replace("VALUE", value);
        let (found, result) = result(&[], &events);
        assert_eq!((found, &result["operations"]), (code, &3.into()), "{result}");
        let shifted = events.replace("\"index\":", "\"index\":1");
        assert_eq!(monitor(&[], &shifted).0, code, "numbers may begin anywhere");
    }
    let (code, result) = result(&["--order", "position"], &EARLY.replace("VALUE", "1"));
    assert_eq!((code, result["verdict"].as_str()), (1, Some("violated")), "{result}");
    let late = format!("{STALE_INDEXED}{}", line(STALE_INDEXED, 1));
    assert_eq!(agreement::agreed(&[], &late), 4);

    // Lines that are forgotten cannot be put in order.
    let late = [STALE_INDEXED, &" ".repeat(4 << 20), "\n", &line(STALE_INDEXED, 1)].concat();
    let (code, out, _) = monitor(&[], &late);
    assert!(code == 2 && out.contains("-:4: error: ") && out.contains("check puts"), "{out}");
}

const STALE_INDEXED: &str = r#"{"index":0,"type":"invoke","process":0,"f":"write","value":1}
{"index":1,"type":"ok","process":0,"f":"write","value":1}
"#;

/// The log of a writer, followed by the log of a reader that ran earlier.
#[test]
fn a_clock_that_contradicts_the_stream_is_told() {
    let logs = r#"{"type":"invoke","process":0,"f":"write","value":1,"time":500}
{"type":"ok","process":0,"f":"write","value":1,"time":540}
{"type":"invoke","process":1,"f":"read","time":100}
{"type":"ok","process":1,"f":"read","value":null,"time":130}
"#;
    assert_eq!(agreement::agreed(&["--allow", "untested"], logs), 0);

    // Lines that are forgotten cannot be put in order.
    let padded = |logs: &str| logs.replace(":540}", &format!(":540}}{}", " ".repeat(4 << 20)));
    let (code, result) = result(&[], &padded(logs));
    let message = result["error"]["message"].as_str().unwrap_or_default();
    assert!(code == 2 && message.contains("order of their time") && message.contains("check"), "{result}");
    assert_eq!(monitor(&["--order", "position"], logs).0, 1);

    // An index that counts the lines changes nothing.
    let numbered = |(index, line): (usize, &str)| line.replace('{', &format!("{{\"index\":{index},")) + "\n";
    let indexed: String = logs.lines().enumerate().map(numbered).collect();
    assert_eq!(agreement::agreed(&["--allow", "untested"], &indexed), 0);
    assert_eq!(monitor(&[], &padded(&indexed)).0, 2);

    // But it stands where the clients take turns, and one clock is an hour ahead.
    let event = |index: u64| {
        let (process, kind) = (index / 2 % 2, ["invoke", "ok"][index as usize % 2]);
        let (f, time) =
            (["write", "read"][process as usize], index * 1000 + (1 - process) * 3_600_000_000_000);
        let value = index / 4;
        format!(
            r#"{{"type":"{kind}","index":{index},"time":{time},"process":{process},"f":"{f}","value":{value}}}"#
        ) + "\n"
    };
    let skewed = String::from_iter((0..40).map(event));
    assert_eq!(agreement::agreed(&["--order", "position"], &skewed), 0);
    assert_eq!(agreement::agreed(&[], &skewed), 4, "by its times, it is violated");
    assert_eq!(monitor(&[], &skewed.replacen('\n', &format!("{}\n", " ".repeat(4 << 20)), 1)).0, 3);

    let stale = logs.replace(":100", ":600").replace(":130", ":700");
    let (code, out, _) = monitor(&[], &padded(&stale));
    assert!(code == 1 && out.contains("in the order in which they came"), "{out}");
    let (code, _, err) = monitor(&["--order", "time"], logs);
    assert!(code == 2 && err.contains("check --order time"), "{err}");
    assert_eq!(agreement::agreed(&[], &line(STALE, 2)), 4, "the write began before the first line");
}

#[test]
fn streams_come_in_the_encodings_of_files() {
    let utf16 = |text: &str| -> Vec<u8> { text.encode_utf16().flat_map(u16::to_le_bytes).collect() };
    let marked = format!("\u{feff}{STALE}");
    for bytes in [utf16(&marked), marked.into_bytes()] {
        let output = tribunal(&["monitor"]).write_stdin(bytes).output().expect("the program runs");
        assert_eq!(output.status.code(), Some(1));
        assert!(String::from_utf8_lossy(&output.stdout).contains("line 8 proves it"));
    }
}
