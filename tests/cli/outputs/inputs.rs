//! No command destroys its input, however it reaches the command.

use crate::support::{CONSISTENT, DEADLINE, VIOLATED, folder, run_in};
use rayon::prelude::*;
use std::fs::{read_to_string, write};
use std::path::Path;
use tribunal_tiers::by_tier;

/// Ways to give the file `in` to a command as `$I`, and to name it once more as `$O`.
const ROUTES: &[&str] = &[
    "I=in O=./in; COMMAND",
    "I=in O=link; ln -s in link; COMMAND",
    "I=link O=in; ln -s in link; COMMAND",
    "I=in O=second; ln in second; COMMAND",
    "I=- O=in; COMMAND <in",
    "I=- O=in; cat in | COMMAND",
    "I=- O=second; ln in second; cat in | COMMAND",
    "I=/dev/stdin O=in; COMMAND <in",
    "I=/dev/stdin O=in; cat in | COMMAND",
    "I=/dev/fd/3 O=in; cat in | COMMAND 3<&0 </dev/null",
    "I=folder O=in; mkdir folder; ln in folder/h.jsonl; COMMAND",
    "I=folder O=in; mkdir folder; ln -s ../in folder/h.jsonl; COMMAND",
];

/// Returns the exit code.
fn shell(folder: &Path, script: &str) -> Option<i32> {
    let mut shell = assert_cmd::Command::new("sh");
    shell.args(["-c", script, env!("CARGO_BIN_EXE_tribunal")]).current_dir(folder).timeout(DEADLINE);
    shell.output().unwrap().status.code()
}

#[test]
fn an_input_is_not_replaced_by_any_route() {
    // Each input is of a kind that the command's output may replace otherwise.
    let history = format!("{{\"tribunal\":1}}\n{}", VIOLATED.replace("\"f\"", "\"trace_id\":\"t7\",\"f\""));
    let results = run_in(folder(&[("bad", VIOLATED)]).path(), &["check", "--format", "jsonl", "bad"]).out;
    let commands = [
        ("shrink $I", &history),
        ("convert $I", &history),
        ("shrink --join $I", &history),
        ("merge $I", &results),
        ("certify bad $I", &results),
    ];

    let cases = commands.iter().flat_map(|command| ROUTES.iter().map(move |route| (command, route)));
    Vec::from_iter(cases).par_iter().for_each(|((words, content), route)| {
        let folder = folder(&[("in", content), ("bad", VIOLATED)]);
        let script = route.replace("COMMAND", &format!("\"$0\" {words} -o $O"));

        assert_eq!(shell(folder.path(), &script), Some(2), "{script}");
        assert_eq!(read_to_string(folder.path().join("in")).unwrap(), **content, "{script}");
    });
}

#[test]
fn a_command_that_has_no_history_to_write_keeps_the_old_one() {
    let old = format!("{{\"tribunal\":1}}\n{VIOLATED}");
    let folder = folder(&[("old", &old), ("broken", "{\"process\":0,\"f\":]\n")]);

    for command in ["shrink", "convert"] {
        for input in ["missing", "broken"] {
            assert_eq!(run_in(folder.path(), &[command, input, "-o", "old"]).code, 2, "{command} {input}");
            assert_eq!(read_to_string(folder.path().join("old")).unwrap(), old, "{command} {input}");
        }
    }
}

/// Histories with a gap, and what may stand there. `MARK` is the user's own.
fn annotated() -> Vec<(String, &'static str)> {
    let events = r#"{"type":"invoke","process":0,"f":"write","value":1}
{"type":"ok","process":0,"f":"write"GAP}
"#;
    let edn =
        "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0GAP}\n";
    let records = [CONSISTENT.replacen('}', "GAP}", 1), events.into()];
    let fields = [r#","trace_id":"MARK""#, r#","node":"MARK""#, r#","MARK":1"#, r#","error":"MARK""#];

    let mut cases = Vec::from_iter(records.iter().flat_map(|text| fields.map(|field| (text.clone(), field))));
    cases.extend([
        (format!("{{\"tribunal\":1GAP}}\n{CONSISTENT}"), r#","test":"MARK""#),
        (format!("GAP{CONSISTENT}"), "{\"event\":\"annotation\",\"text\":\"MARK\"}\n"),
        (edn.into(), ", :node :MARK"),
        (format!("GAP{}", edn.replace("GAP", "")), "; MARK\n"),
        ("client,op,value,start,endGAP\nann,write,1,1,2GAP\n".into(), ",MARK"),
    ]);
    cases
}

#[test]
fn a_conversion_in_place_loses_nothing() {
    let formats = by_tier(&["jsonl"][..], &["jsonl", "edn", "hist"]);
    let cases =
        annotated().into_iter().flat_map(|case| formats.iter().map(move |format| (case.clone(), format)));

    Vec::from_iter(cases).par_iter().for_each(|((text, filling), format)| {
        let folder = folder(&[]);
        let converted = |text: &str| {
            write(folder.path().join("h"), text).unwrap();
            let ran = run_in(folder.path(), &["convert", "h", "--format", format, "-o", "h"]);
            (ran, read_to_string(folder.path().join("h")).unwrap())
        };

        let marked = text.replace("GAP", filling);
        let (ran, after) = converted(&marked);
        assert!(
            ran.code == 0 && after.contains("MARK") || ran.code == 2 && after == marked,
            "{marked}{after}"
        );

        let (ran, _) = converted(&text.replace("GAP", ""));
        assert!(ran.code == 0 || **format != "jsonl", "{text}{}", ran.err);
    });
}

#[test]
fn a_conversion_without_a_loss_is_made_in_place() {
    let folder = folder(&[("good", "0: W(x)7@[0,1]\n1: R(x)7@[2,3]\n"), ("timed", CONSISTENT)]);
    let formats = ["jsonl", "edn", "hist"];

    for (from, to) in formats.into_iter().flat_map(|from| formats.map(|to| (from, to))) {
        let converted = |input, format| run_in(folder.path(), &["convert", input, "--format", format]).out;
        write(folder.path().join("h"), converted("good", from)).unwrap();
        let expected = converted("h", to);

        let ran = run_in(folder.path(), &["convert", "h", "--format", to, "-o", "h"]);
        assert_eq!(ran.code, 0, "{from} to {to}: {}", ran.err);
        assert_eq!(read_to_string(folder.path().join("h")).unwrap(), expected, "{from} to {to}");
    }

    assert_eq!(run_in(folder.path(), &["convert", "timed", "--format", "edn", "-o", "edn"]).code, 0);
    let ran = run_in(folder.path(), &["convert", "edn", "-o", "edn"]);
    let converted = read_to_string(folder.path().join("edn")).unwrap();
    assert!(ran.code == 0 && converted.contains("\"start\":0,\"end\":9"), "{converted}{}", ran.err);
}

#[test]
fn a_recording_is_never_replaced_but_its_copies_are() {
    let stored = crate::archives::unpack(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/stored"));
    let recordings = [
        "68887dfc/run/register-lossy.jsonl",
        "68887dfc/run/scenarios.jsonl",
        "68887dfc/run/node-lossy/history.jsonl",
        "3a1aac3f/calls/registers.jsonl",
    ];
    let of_harness = "{\"tribunal\":1}\n{\"type\":\"invoke\",\"process\":0,\"f\":\"read\"}\n".to_owned();
    let recordings = recordings.map(|name| read_to_string(stored.path().join(name)).unwrap());

    for recording in recordings.iter().chain([&of_harness]) {
        let folder = folder(&[("run", recording), ("bad", VIOLATED)]);
        let run = |words: &str| run_in(folder.path(), &words.split(' ').collect::<Vec<_>>());

        for words in ["convert bad", "convert run", "shrink bad", "generate -n 3", "check bad"] {
            assert_eq!(run(&format!("{words} -o run")).code, 2, "{words}");
            assert_eq!(read_to_string(folder.path().join("run")).unwrap(), *recording, "{words}");
        }
        for words in ["convert run", "shrink --format jsonl run", "convert run"] {
            let ran = run(&format!("{words} -o copy"));
            assert!(!ran.err.contains("name another file"), "{words}: {}", ran.err);
        }
    }
}
