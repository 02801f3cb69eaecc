//! `monitor` ends as `check` does, or says that it has forgotten too much.

use super::*;
use crate::support::run_in;

/// An invocation with some fields, and its response with more.
fn call(f: &str, fields: &str, result: &str) -> String {
    let common = format!(r#""process":0,"f":"{f}","key":"cart"{fields}"#);
    format!("{{\"type\":\"invoke\",{common}}}\n{{\"type\":\"ok\",{common}{result}}}\n")
}

fn write(value: u32, fields: &str) -> String {
    call("write", &format!(r#","value":{value}{fields}"#), "")
}

fn read(value: u32, fields: &str) -> String {
    call("read", fields, &format!(r#","value":{value}"#))
}

fn plain() -> String {
    write(5, "") + &read(5, "")
}

/// Violated, unless each aisle has a register of its own.
fn aisles() -> String {
    let (east, west) = (r#","aisle":"east""#, r#","aisle":"west""#);
    [write(7, east), write(8, west), read(7, east), read(8, west)].concat()
}

/// A delete that says that it found a value.
fn delete() -> String {
    call("del", "", r#","result":1"#)
}

fn refused_write() -> String {
    call("write", r#","value":6"#, r#","worked":false"#) + &read(5, "")
}

/// These lines, repeated and padded until they are more than is always kept.
fn long(lines: &str) -> String {
    let padded = lines.replace('\n', &(" ".repeat(8 << 10) + "\n"));
    padded.repeat((4 << 20) / padded.len() + 2)
}

/// The exit code of a command, and the parts of its results that both commands share.
fn ending(command: &[&str], args: &[&str], text: &str) -> (i32, Vec<[Value; 5]>) {
    let folder = folder(&[("a.jsonl", text)]);
    let ran = run_in(folder.path(), &[command, args, &["--format", "jsonl", "a.jsonl"]].concat());

    let results = objects(&ran.out).into_iter().map(|mut result| {
        let notes = result["notes"].as_array().into_iter().flatten();
        result["notes"] = notes.filter(|note| !note.to_string().contains("proves it")).cloned().collect();
        ["history", "verdict", "error", "problems", "notes"].map(|field| result[field].clone())
    });
    (ran.code, results.collect())
}

/// The exit code of both commands.
#[track_caller]
pub(super) fn agreed(args: &[&str], text: &str) -> i32 {
    let checked = ending(&["check"], args, text);
    assert_eq!(ending(&["monitor", "--keep-going"], args, text), checked, "{args:?}");
    checked.0
}

#[test]
fn short_histories_end_as_in_check() {
    let mut all = String::new();
    let cases = [
        (plain(), 0),
        (String::new(), 4),
        (aisles(), 2),
        (
            call("incr", "", r#","result":1"#)
                + &call("incr", "", r#","result":2"#)
                + &call("get", "", r#","value":"2""#),
            0,
        ),
        (plain() + &delete() + &delete(), 1),
        (plain() + &refused_write(), 2),
        (call("read", "", r#","value":"(nil)""#) + &plain(), 0),
    ];
    for (number, (text, code)) in cases.iter().enumerate() {
        assert_eq!(agreed(&[], text), *code, "{text}");
        all += &format!("{{\"history\":\"h{number}\"}}\n{text}");
    }

    for args in [&[][..], &["--strict"], &["-m", "sequential"], &["-m", "causal"]] {
        agreed(args, &all);
    }
}

#[test]
fn the_conclusion_of_a_run_counts() {
    let header = r#"{"tribunal":1,"run":{"seed":1}}"#;
    let conclusion = r#"{"event":"annotation","problem":"vacuous","text":"no fault took effect"}"#;
    assert_eq!(agreed(&[], &format!("{header}\n{}{conclusion}\n", plain())), 4);
    assert_eq!(result(&[], &format!("{header}\n{}{conclusion}\n", long(&plain()))).0, 4);
}

#[test]
fn a_long_plain_stream_keeps_its_verdict() {
    let build = r#","build":"nightly""#;
    let begin = write(4, build) + &long(&(write(5, build) + &read(5, build)));
    for (value, code) in [(5, 0), (6, 1)] {
        let (found, result) = result(&[], &(begin.clone() + &read(value, build)));
        assert_eq!((found, &result["method"]), (code, &"online".into()), "{result}");
    }
}

#[test]
#[ignore = "slow: follows many lines"]
fn a_doubt_beyond_the_bound_is_unknown() {
    for end in [
        aisles(),
        delete().repeat(2),
        refused_write(),
        delete().replace(r#","result":1"#, "") + &call("read", "", r#","value":"(nil)""#),
    ] {
        let (code, result) = result(&[], &(long(&plain()) + &end));
        assert_eq!((code, &result["reason"]), (3, &"forgotten".into()), "{end}{result}");
    }
}

#[test]
fn times_that_first_contradict_the_lines_beyond_the_bound_are_no_pass() {
    let event = |kind: &str, process: u32, f: &str, value: u32| {
        format!(r#"{{"type":"{kind}","process":{process},"f":"{f}","key":"cart","value":{value}}}"#)
    };
    // By the lines the read overlaps the write. By the times it begins after the write has ended.
    let end =
        [("invoke", 1, "write", 6), ("invoke", 2, "read", 5), ("ok", 1, "write", 6), ("ok", 2, "read", 5)];
    let text =
        long(&plain()) + &end.map(|(kind, process, f, value)| event(kind, process, f, value)).join("\n");
    let count = text.lines().count();

    // With an index and without a header the lines are Jepsen's, whose clock may step back a little.
    for (header, has_index, swaps, codes) in [
        ("", false, false, (0, 0)),
        ("", false, true, (4, 3)),
        ("", true, true, (0, 0)),
        ("{\"tribunal\":1}\n", true, true, (4, 3)),
    ] {
        let stamped = |(index, line): (usize, &str)| {
            let time = if swaps && index == count - 2 { 10 * index - 15 } else { 10 * index };
            let index = if has_index { format!(r#","index":{index}"#) } else { String::new() };
            line.replace('}', &format!(r#","time":{time}{index}}}"#)) + "\n"
        };
        let text = header.to_owned() + &String::from_iter(text.lines().enumerate().map(stamped));
        let code = |args: &[&str]| ending(args, &[], &text).0;
        assert_eq!((code(&["check"]), code(&["monitor"])), codes, "{header} {has_index} {swaps}");
        assert_eq!(code(&["monitor", "--order", "position"]), 0);
    }
}

#[test]
fn an_error_beyond_the_bound_passes_only_if_it_is_no_result() {
    let failed = |f: &str, fields: &str, error: &str| {
        call(f, fields, &format!(r#","error":"{error}""#)).replace(r#""type":"ok""#, r#""type":"info""#)
    };
    let begin = write(4, "") + &long(&plain());
    let failed_write =
        failed("write", r#","value":6"#, "overloaded").replace(r#""process":0"#, r#""process":1"#);

    for (end, code) in [
        (failed("read", "", "no such key"), 3),
        (failed("read", "", "connection refused"), 0),
        (failed_write + &failed("read", "", "overloaded"), 0),
    ] {
        let (found, result) = result(&[], &(begin.clone() + &end));
        assert_eq!(found, code, "{end}{result}");
    }
}

#[test]
fn a_mapping_settles_a_doubt_beyond_the_bound() {
    let text = long(&plain()) + &aisles();
    let folder = folder(&[("a.jsonl", &text), ("own.toml", "[read]\nignore = [\"aisle\"]")]);
    assert_eq!(run_in(folder.path(), &["monitor", "--mapping", "own.toml", "a.jsonl"]).code, 1);
}

#[test]
fn lines_that_check_reads_otherwise_are_kept_beyond_the_bound() {
    assert_eq!(agreed(&[], &(call("read", "", r#","value":"(nil)""#) + &write(4, "") + &long(&plain()))), 0);
}

#[test]
#[ignore = "slow: follows many lines"]
fn lines_with_an_unused_result_are_kept_beyond_the_bound() {
    assert_eq!(agreed(&[], &(long(&(plain() + &delete())) + &delete())), 1);
}

#[test]
fn a_violation_behind_a_false_alarm_is_told_while_the_writer_goes_on() {
    let (mut child, mut out) = running(&["--idle", "60s"]);
    let text = call("read", "", r#","value":"(nil)""#) + &plain() + &read(6, "");
    let timed =
        text.lines().zip(100..).map(|(line, time)| line.replace('}', &format!(",\"time\":{time}}}\n")));
    let mut input = child.stdin.take().expect("a pipe");
    input.write_all(String::from_iter(timed).as_bytes()).expect("it reads");

    let mut told = String::new();
    out.read_line(&mut told).expect("a result");
    assert!(told.contains("line 8 proves it") && told.contains("in the order in which they came"), "{told}");
    assert_eq!(child.wait().expect("it ends").code(), Some(1));
}

/// A write of 5 and a read, in EDN and in JSON, with and without a list around them. Each event takes two lines.
fn layouts(read: u32) -> [String; 4] {
    let events = [("invoke", "write", 5), ("ok", "write", 5), ("invoke", "read", read), ("ok", "read", read)];
    let edn =
        events.map(|(kind, f, value)| format!("{{:process 0 :type :{kind}\n:f :{f} :value {value}}}\n"));
    let json = events.map(|(kind, f, value)| {
        format!("{{\"process\":0,\"type\":\"{kind}\",\n\"f\":\"{f}\",\"value\":{value}}}\n")
    });

    [edn.concat(), format!("[{}]\n", edn.concat()), json.concat(), format!("[{}]\n", json.join(","))]
}

#[test]
#[ignore = "slow: pauses after each line"]
fn a_pause_after_any_line_is_not_the_end_of_the_input() {
    for (read, code) in [(5, 0), (6, 1)] {
        for text in layouts(read) {
            let (mut child, _out) = running(&[]);
            let mut input = child.stdin.take().expect("a pipe");
            for line in text.lines() {
                // The monitor may have stopped at the violation.
                _ = writeln!(input, "{line}");
                std::thread::sleep(std::time::Duration::from_millis(100));
            }

            drop(input);
            assert_eq!(child.wait().expect("it ends").code(), Some(code), "{text}");
        }
    }
}

#[test]
#[ignore = "slow: follows many lines"]
fn a_list_may_stay_open_beyond_the_bound_but_not_at_the_end() {
    let [events, ..] = layouts(5);
    let open = format!("[{}", long(&events).repeat(2));

    assert_eq!(agreed(&["--allow", "untested"], &format!("{open}]\n")), 0);
    assert_eq!(agreed(&[], &open), 2);
}
