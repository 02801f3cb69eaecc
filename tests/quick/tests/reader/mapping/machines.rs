//! Recordings of several machines: `--join`, `--clock-error` and `overlap`.

use super::forms::{Form, Random, Record, text};
use super::{run, said};
use crate::support::{folder, objects, run_in};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;
use tribunal::report::WarningKind;
use tribunal::{Check, Model};
use tribunal_tiers::cases;

const WRITER: &str = "{\"f\":\"write\",\"value\":1,\"start\":20,\"end\":25}\n";

/// The second read ends 5 before the write begins.
const READER: &str = "f,value,start,end\nread,null,1,2\nread,1,10,15\n";

fn lines(records: &[Value]) -> String {
    records.iter().map(|record| record.to_string() + "\n").collect()
}

/// A generated history by client, without the process fields.
fn by_client(spec: &str, seed: usize) -> BTreeMap<String, Vec<Record>> {
    let args = ["generate", "--spec", spec, "-n", "30", "-p", "3", "--seed", &seed.to_string()];
    let mut clients: BTreeMap<String, Vec<Record>> = BTreeMap::new();
    for line in objects(&run_in(Path::new("."), &args).out) {
        let mut record = line.as_object().expect("an object").clone();
        if let Some(process) = record.remove("process") {
            clients.entry(process.to_string()).or_default().push(record);
        }
    }
    clients
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn a_correct_history_passes_when_it_is_split_shifted_and_joined() {
    let (mut random, mut needed) = (Random(3), 0);
    for seed in 0..cases(14, 140) {
        let spec = ["register", "counter", "set", "append-list", "queue", "stack", "mutex"][seed % 7];
        let (folder, error) = (folder(&[]), random.pick(&[3, 40, 5_000]));

        let mut files = Vec::new();
        for (client, mut records) in by_client(spec, seed) {
            let shift = random.pick(&[0, error / 2, error]);
            for (_, time) in
                records.iter_mut().flatten().filter(|(name, _)| ["start", "end"].contains(&name.as_str()))
            {
                *time = json!(time.as_u64().expect("a time") + shift);
            }

            let file = folder.path().join(format!("client-{client}"));
            std::fs::write(
                &file,
                text(&records, random.pick(&[Form::Lines, Form::Array, Form::Edn, Form::Csv])),
            )
            .unwrap();
            files.push(file);
        }

        // The error may be longer than such a short recording.
        let report =
            Check::new(Model::Linearizable).allow(WarningKind::Untested).clock_error(error).join(&files);
        assert_eq!(report.exit_code(), 0, "{spec}, seed {seed}: {report}");
        needed += usize::from(Check::new(Model::Linearizable).join(&files).exit_code() == 1);
    }
    assert!(needed > 2, "the shifts broke only {needed} histories");
}

#[test]
fn a_violation_names_files_and_the_clock_error_that_excuses_it() {
    let folder = folder(&[("a.jsonl", WRITER), ("b.csv", READER)]);
    let check = |options: &[&str]| {
        run_in(folder.path(), &[&["check", "--join", "a.jsonl", "b.csv"], options].concat())
    };

    let ran = check(&[]);
    assert!(
        ran.code == 1 && said(&ran).contains("b.csv:3") && said(&ran).contains("--clock-error 5"),
        "{}",
        said(&ran)
    );
    assert_eq!(check(&["--clock-error=4"]).code, 1);

    let result = check(&["--clock-error=5", "--format=jsonl"]).out;
    for (claim, code) in [(result.replace("\"clock_error\":5", "\"clock_error\":4"), 1), (result, 0)] {
        std::fs::write(folder.path().join("result"), claim).unwrap();
        let ran = run_in(folder.path(), &["certify", "a.jsonl", "result"]);
        assert_eq!(ran.code, code, "{}", said(&ran));
    }
}

#[test]
fn a_join_has_the_format_of_its_files() {
    let reader = "process,f,value\nann,read,1\n";
    let folder = folder(&[("a.csv", "process,f,value\nbob,write,1\n"), ("b.csv", reader)]);
    let format = |args: &[&str]| {
        let ran = run_in(folder.path(), args);
        ran.out.lines().find(|line| line.starts_with("  format")).expect("a format").to_owned()
    };

    assert_eq!(format(&["inspect", "--join", "."]), format(&["inspect", "a.csv"]));
}

#[test]
fn a_duration_is_converted_to_the_unit_of_the_times() {
    // The read is stale by 90 ms.
    let stale = |[start, end]: [&str; 2], time: &dyn Fn(u32) -> Value, form| {
        let records = [(0, "write", 1, 100), (0, "write", 2, 200), (1, "read", 1, 300)].map(
            |(process, f, value, at)| {
                let record =
                    json!({"process": process, "f": f, "value": value, start: time(at), end: time(at + 10)});
                record.as_object().expect("an object").clone()
            },
        );
        text(&records, form)
    };

    for form in [Form::Lines, Form::Csv] {
        let unnamed = stale(["start", "end"], &|ms| json!(ms), form);
        assert_eq!(run(&unnamed, "", &["check", "--clock-error=5ms"]).code, 2);

        for (history, mapping) in [
            (stale(["start_ms", "end_ms"], &|ms| json!(ms), form), ""),
            (stale(["start_ms", "end_ms"], &|ms| json!(f64::from(ms) + 0.5), form), ""),
            (stale(["startUs", "endUs"], &|ms| json!(ms * 1_000), form), ""),
            (
                stale(["a_us", "b_us"], &|ms| json!(ms * 1_000), form),
                "[read]\nfields = { start = 'a_us', end = 'b_us' }",
            ),
            (stale(["start", "end"], &|ms| json!(ms * 1_000_000), form), ""),
            (stale(["start", "end"], &|ms| json!(format!("2026-03-01T10:00:00.{ms}Z")), form), ""),
            (unnamed, "[read]\nunits = { start = 'ms' }"),
        ] {
            // Plain nanoseconds may also be microseconds, of which the same error excuses fewer.
            let is_assumed = history.contains("110000000");
            for (error, code) in [("89ms", 1), ("90ms", if is_assumed { 4 } else { 0 })] {
                let ran = run(&history, mapping, &["check", "--allow=untested", "--clock-error", error]);
                assert_eq!(ran.code, code, "{history}{error}: {}", said(&ran));
            }
        }
    }
}

#[test]
fn a_file_that_cannot_be_read_stops_the_check() {
    let folder = folder(&[
        ("a.jsonl", WRITER),
        ("b.csv", READER),
        ("torn.jsonl", &format!("{WRITER}{{\"f\":\n{WRITER}")),
        ("prose.txt", "hello\n"),
    ]);
    for bad in ["torn.jsonl", "prose.txt", "missing.jsonl"] {
        let ran = run_in(
            folder.path(),
            &["check", "--join", "--clock-error=5", "--format=jsonl", "a.jsonl", bad, "b.csv"],
        );
        assert!(ran.code == 2 && objects(&ran.out)[0].to_string().contains(bad), "{}", said(&ran));
    }
}

#[test]
fn files_that_read_from_each_other_get_the_advice_to_join_them() {
    let writer = WRITER.replace('{', "{\"process\":0,");
    for (value, is_advised) in [(1, true), (2, false)] {
        let reader = lines(&[json!({"process": 1, "f": "read", "value": value, "start": 30, "end": 31})]);
        let folder = folder(&[("a.jsonl", &writer), ("b.jsonl", &reader)]);
        assert_eq!(said(&run_in(folder.path(), &["check", "."])).contains("--join"), is_advised);
    }
}

#[test]
fn a_client_with_overlapping_calls_keeps_the_order_of_its_other_calls() {
    for (seen, code) in [(json!(1), 0), (Value::Null, 1)] {
        let history = lines(&[
            json!({"process": 0, "f": "write", "key": "x", "value": 1, "start": 0, "end": 2}),
            json!({"process": 0, "f": "write", "key": "y", "value": 1, "start": 3, "end": 9}),
            json!({"process": 0, "f": "read", "key": "x", "value": seen, "start": 4, "end": 5}),
        ]);
        assert!(said(&run(&history, "", &["check"])).contains("overlap = true"));

        for model in ["linearizable", "sequential", "causal"] {
            let ran = run(&history, "[read]\noverlap = true", &["check", "-m", model]);
            assert_eq!(ran.code, code, "{}", said(&ran));
        }
    }
}

#[test]
fn lanes_are_ordered_where_a_map_is_checked_as_registers() {
    for (seen, code) in [(json!(1), 0), (Value::Null, 1)] {
        let history = lines(&[
            json!({"tribunal": 1, "spec": "map"}),
            json!({"process": 0, "f": "set", "key": "a", "value": 1, "start": 0, "end": 5}),
            json!({"process": 0, "f": "set", "key": "b", "value": 1, "start": 2, "end": 4}),
            json!({"process": 0, "f": "get", "key": "b", "result": seen, "start": 7, "end": 8}),
        ]);
        let folder = folder(&[("run", &history), ("tribunal.toml", "[read]\noverlap = true")]);
        for command in [["check", "--model=causal"], ["profile", "--require=read-your-writes"]] {
            let ran =
                run_in(folder.path(), &[command[0], command[1], "--allow=untested", "--format=jsonl", "run"]);
            assert_eq!(ran.code, code, "{}", said(&ran));

            std::fs::write(folder.path().join("result"), ran.out).unwrap();
            let ran = run_in(folder.path(), &["certify", "--model=causal", "run", "result"]);
            assert!(ran.code == 0 || (command[0], ran.code) == ("profile", 3), "{}", said(&ran));
        }
    }
}

#[test]
fn a_join_names_files_in_place_of_lines_but_not_inside_recorded_text() {
    for before in ["", "on ", "a \" ", "a ` ", "a \\", "(", "é "] {
        let name = serde_json::to_string(&format!("{before}line 2 line 3 line 4")).unwrap();
        let write = r#"{"process":0,"f":"write","value":1,"start":1,"end":2}"#;
        let unused = format!(r#"{{"process":1,"f":"read","value":1,"start":3,"end":9,{name}:"x"}}"#);
        let overlapping = format!(r#"{{"process":{name},"f":"read","value":1,"start":3,"end":9}}"#);

        for (text, code) in [(unused, 0), (format!("{overlapping}\n{overlapping}"), 2)] {
            let folder = folder(&[("a.jsonl", write), ("b.jsonl", &text)]);
            let run = run_in(folder.path(), &["check", "--join", "a.jsonl", "b.jsonl"]);
            let report = said(&run);

            assert_eq!(run.code, code, "{report}");
            assert!(report.contains("line 2 line 3 line 4"), "{report}");
            assert_eq!(report.contains("b.jsonl:1"), code == 2, "{report}");
        }
    }
}
