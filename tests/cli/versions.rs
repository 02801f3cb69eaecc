//! What a store reports besides values: versions, refusals, and the times of reads.

use crate::support::{folder, run_in};
use serde_json::json;

#[test]
fn the_versions_of_each_key_may_stand_in_the_header() {
    let text = |orders: &str| {
        format!(
            "{{\"tribunal\":1,\"versions\":{orders}}}\n\
             {{\"process\":0,\"f\":\"txn\",\"value\":[[\"w\",\"x\",1],[\"w\",\"y\",1]],\"start\":1,\"end\":5}}\n\
             {{\"process\":1,\"f\":\"txn\",\"value\":[[\"w\",\"x\",2],[\"w\",\"y\",2]],\"start\":2,\"end\":6}}\n\
             {{\"process\":2,\"f\":\"txn\",\"value\":[[\"r\",\"x\",2]],\"start\":7,\"end\":8}}\n"
        )
    };
    for (orders, code, what) in [
        (r#"{"x":[0,1],"y":[0,1]}"#, 0, "consistent"),
        (r#"{"x":[0,1],"y":[1,0]}"#, 1, "dirty write"),
        (r#"{"x":[0,7]}"#, 2, "names operation 7, which does not exist"),
        (r#"{"x":[0,2]}"#, 2, "names operation 2, which does not write it"),
        (r#"{"x":[0,0]}"#, 2, "names operation 0, which stands there before"),
    ] {
        let folder = folder(&[("a.jsonl", &text(orders))]);
        let ran = run_in(folder.path(), &["check", "-m", "serializable", "a.jsonl"]);
        let said = (ran.out + &ran.err).replace("\n  ", " ");
        assert!(ran.code == code && said.contains(what), "{orders}: {said}");
    }
}

/// The exit code and all output of a command on some files, without line breaks inside sentences.
fn said(files: &[(&str, &str)], command: &str) -> (i32, String) {
    let ran = run_in(folder(files).path(), &command.split(' ').collect::<Vec<_>>());
    (ran.code, (ran.out + &ran.err).split_whitespace().collect::<Vec<_>>().join(" "))
}

const HEADER: &str = "{\"tribunal\":1,\"versions\":true}\n";

/// Ann writes 1, 2 and 1, and then reads 1 at this version.
fn in_each_format(version: i64) -> [(&'static str, String); 3] {
    let calls = [("write", 1, 1), ("write", 2, 2), ("write", 1, 3), ("read", 1, version)];
    let (mut json, mut csv, mut edn) =
        (String::new(), String::from("process,f,key,value,version\n"), String::new());
    for (f, value, version) in calls {
        json +=
            &format!("{}\n", json!({ "process": 0, "f": f, "key": "x", "value": value, "version": version }));
        csv += &format!("0,{f},x,{value},{version}\n");
        let asked = if f == "read" { "nil".to_owned() } else { value.to_string() };
        edn += &format!("{{:process 0, :type :invoke, :f :{f}, :value {asked}}}\n");
        edn += &format!("{{:process 0, :type :ok, :f :{f}, :value {value}, :version {version}}}\n");
    }
    [("a.jsonl", json), ("a.csv", csv), ("a.edn", edn)]
}

#[test]
fn a_mapping_turns_versions_on_in_any_format() {
    for (version, with_mapping, without) in [(3, 0, 0), (1, 1, 4)] {
        for (name, text) in in_each_format(version) {
            let files = [(name, text.as_str()), ("m.toml", "versions = true")];
            let (code, report) = said(&files, &format!("check -m client-centric --mapping m.toml {name}"));
            assert_eq!(code, with_mapping, "{report}");
            assert!(
                code == 0 || report.contains("at version 1") && report.contains("at version 3"),
                "{report}"
            );

            let (code, report) = said(&files, &format!("check -m client-centric {name}"));
            assert_eq!(code, without, "{report}");
            assert!(code == 0 || report.contains("versions = \"sparse\""), "{report}");
        }
    }
}

fn as_events(operation: &str) -> String {
    let mut response: serde_json::Value = serde_json::from_str(operation).expect("it is JSON");
    response["type"] = json!("ok");
    let value = if response["f"] == "read" { json!(null) } else { response["value"].clone() };
    let invocation =
        json!({ "type": "invoke", "process": 0, "f": response["f"], "key": "x", "value": value });
    format!("{invocation}\n{response}\n")
}

#[test]
fn the_monitor_gives_the_answer_of_check() {
    for version in [1, 3] {
        let [(name, operations), ..] = in_each_format(version);
        let lines: String = operations.lines().map(as_events).collect();
        for text in [format!("{HEADER}{lines}"), lines] {
            for model in ["sequential", "causal", "fifo", "client-centric"] {
                let [checked, monitored] = ["check", "monitor"]
                    .map(|command| said(&[(name, &text)], &format!("{command} -m {model} {name}")));
                assert_eq!(checked.0, monitored.0, "{model}: {}\n{}", checked.1, monitored.1);
            }
        }
    }
}

#[test]
fn versions_are_the_remedy_for_few_values() {
    let lines = |has_versions: bool| {
        let line = |at: i64| {
            let f = if at % 2 == 0 { "write" } else { "read" };
            let mut line = json!({ "process": 0, "f": f, "key": "x", "value": at / 2 % 5 });
            if has_versions {
                line["version"] = json!(at / 2 + 1);
            }
            format!("{line}\n")
        };
        let header = if has_versions { HEADER } else { "" };
        format!("{header}{}", (0..100).map(line).collect::<String>())
    };
    let (_, report) = said(&[("a.jsonl", &lines(false))], "check -m causal a.jsonl");
    assert!(report.contains("[few-values]") && report.contains("recorded versions"), "{report}");
    let (code, report) = said(&[("a.jsonl", &lines(true))], "check -m causal a.jsonl");
    assert!(code == 0 && !report.contains("warning"), "{report}");
}

#[test]
fn a_format_without_versions_does_not_drop_them() {
    let [(name, lines), ..] = in_each_format(1);
    let (code, report) = said(&[(name, &format!("{HEADER}{lines}"))], "convert --format edn a.jsonl");
    assert!(code == 2 && report.contains("it has versions; write jsonl instead"), "{report}");
}

#[test]
fn only_the_refusals_that_a_model_checks_count_as_checked_reads() {
    let text = "{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":1,\"end\":2}\n\
                {\"process\":0,\"f\":\"cas\",\"value\":[1,2],\"ok\":false,\"start\":3,\"end\":4}\n\
                {\"process\":0,\"f\":\"read\",\"value\":1,\"start\":5,\"end\":6}\n";
    for (model, expected, reads) in
        [("causal", 1, "2 of 2 reads"), ("fifo", 1, "2 of 2 reads"), ("eventual", 0, "1 of 2 reads")]
    {
        let (code, report) = said(&[("a.jsonl", text)], &format!("check -m {model} a.jsonl"));
        assert!(code == expected && report.contains(reads), "{report}");
    }
}

#[test]
fn a_read_before_its_write_gets_a_warning() {
    for (start, is_early) in [(100, true), (4, false)] {
        let write = json!({ "process": 0, "f": "write", "value": 1, "start": start, "end": 110 });
        let reads = [(1, 5), (6, 7)]
            .map(|(start, end)| json!({ "process": 1, "f": "read", "value": 1, "start": start, "end": end }));
        let text = format!("{write}\n{}\n{}\n", reads[0], reads[1]);
        let (_, report) = said(&[("a.jsonl", &text)], "check -m causal a.jsonl");
        assert_eq!(report.contains("[skewed-clocks] 2 reads ended before the write"), is_early, "{report}");
    }
}

#[test]
fn a_table_of_profiles_shows_a_violated_pair() {
    let text = "history: second-write\nAnn: W(x)1  W(y)2\nBob:               R(y)2  R(x)NIL\n\n\
                history: fine\nAnn: W(x)1  W(y)2\nBob:               R(y)2  R(x)1\n";
    let (_, report) = said(&[("a.hist", text)], "profile --require monotonic-writes a.hist");
    assert!(report.contains("a.hist#second-write ✗ ✗ ✗ ✗ ✗ ◐ a.hist#fine ✓ ✓ ✓ ✓ ✓ ○"), "{report}");
    assert!(report.contains("◐ violated with monotonic-reads"), "{report}");
}
