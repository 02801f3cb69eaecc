//! Input that is not a history gives a clear error with its place and exit code 2. The other inputs are still checked.

use crate::support::{CONSISTENT, VIOLATED, folder, objects, run_in};
use serde_json::Value;

/// A file, and what its error must say.
struct Case {
    name: &'static str,
    content: Vec<u8>,
    /// Parts of the message.
    says: &'static [&'static str],
    line: Option<u64>,
}

fn case(
    name: &'static str,
    content: impl Into<Vec<u8>>,
    line: Option<u64>,
    says: &'static [&'static str],
) -> Case {
    Case { name, content: content.into(), says, line }
}

fn cases() -> Vec<Case> {
    let op = |rest: &str| format!("{{\"process\":0,\"f\":\"write\",\"value\":1,{rest}}}\n");
    let deep = |open: &str, close: &str| format!("{}{}", open.repeat(100_000), close.repeat(100_000));
    vec![
        case("truncated.jsonl", &CONSISTENT.as_bytes()[..100], Some(2), &["expected"]),
        case(
            "truncated.edn",
            "[{:type :invoke, :f :write, :value 1, :process 0}\n {:type :ok, :f",
            None,
            &["expected"],
        ),
        case(
            "truncated.json",
            "[{\"type\":\"invoke\",\"process\":0,\"f\":\"read\",\"value\":null},\n{\"type\":\"o",
            None,
            &["expected"],
        ),
        case("junk.jsonl", [0_u8, 159, 146, 150, 7, 255, 10, 0].to_vec(), Some(1), &["--input-format"]),
        case(
            "long.jsonl",
            format!("{{\"process\":0,\"f\":\"write\",\"value\":\"{}", "x".repeat(3_000_000)),
            Some(1),
            &["expected"],
        ),
        case(
            "deep.jsonl",
            format!("{{\"process\":0,\"f\":\"write\",\"value\":{}}}\n", deep("[", "]")),
            Some(1),
            &["nest"],
        ),
        case(
            "deep.edn",
            format!("[{{:type :invoke, :f :write, :process 0, :value {}}}]", deep("[", "]")),
            None,
            &["nest"],
        ),
        case("duplicate.jsonl", op("\"id\":7") + &op("\"id\":8") + &op("\"id\":7"), Some(3), &["7"]),
        case("yes.jsonl", op("\"start\":true,\"end\":3"), Some(1), &["true"]),
        case(
            "overflow.jsonl",
            op("\"start\":1,\"end\":99999999999999999999"),
            Some(1),
            &["99999999999999999999"],
        ),
        case("backwards.jsonl", op("\"start\":9,\"end\":3"), Some(1), &["before its start"]),
        case("endless.jsonl", op("\"start\":9"), Some(1), &["has no \"end\""]),
        case("mixed.jsonl", op("\"start\":1,\"end\":2") + &op("\"ok\":true"), Some(2), &["times"]),
        case(
            "overlap.jsonl",
            op("\"start\":1,\"end\":5") + &op("\"start\":3,\"end\":7"),
            Some(2),
            &["overlap"],
        ),
        case(
            "utf8.jsonl",
            [b"{\"process\":\"".as_slice(), &[0xc3, 0x28], b"\",\"f\":\"read\"}\n"].concat(),
            Some(1),
            &["0xc3", "UTF-8"],
        ),
        case(
            "response.jsonl",
            "{\"type\":\"invoke\",\"process\":0,\"f\":\"read\"}\n".to_owned()
                + &"{\"type\":\"ok\",\"process\":0,\"f\":\"read\",\"value\":1}\n".repeat(2),
            Some(3),
            &["no call in flight"],
        ),
        case(
            "response.edn",
            "{:type :invoke, :f :read, :process 0}\n".to_owned()
                + &"{:type :ok, :f :read, :value 1, :process 0}\n".repeat(2),
            Some(3),
            &["no call in flight"],
        ),
        case(
            "function.jsonl",
            "{\"process\":0,\"f\":\"frobnicate\",\"value\":1}\n",
            Some(1),
            &["frobnicate"],
        ),
        case("types.jsonl", "{\"process\":[],\"f\":\"read\"}\n", Some(1), &["process"]),
        case(
            "header.jsonl",
            "{\"tribunal\":1,\"spec\":\"teapot\"}\n{\"process\":0,\"f\":\"read\",\"start\":1,\"end\":2}\n",
            None,
            &["teapot"],
        ),
        case(
            "misfit.jsonl",
            "{\"tribunal\":1,\"spec\":\"queue\"}\n{\"process\":0,\"f\":\"read\",\"start\":1,\"end\":2}\n",
            Some(2),
            &["read", "queue"],
        ),
        case(
            "mixture.jsonl",
            "{\"process\":0,\"f\":\"push\",\"value\":1,\"start\":1,\"end\":2}\n{\"process\":0,\"f\":\"enqueue\",\"value\":1,\"start\":3,\"end\":4}\n",
            None,
            &["push", "--spec"],
        ),
        case("notation.hist", "P1: W(x a\n", Some(1), &["expected"]),
        case("gzip.jsonl.gz", [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3, 1, 2].to_vec(), None, &[]),
    ]
}

#[test]
fn every_kind_is_named_with_its_place_and_the_others_go_on() {
    let folder = folder(&[("a-good.jsonl", CONSISTENT), ("z-bad.jsonl", VIOLATED)]);
    let cases = cases();
    for case in &cases {
        std::fs::write(folder.path().join(case.name), &case.content).unwrap();
    }
    let mut args = vec!["check", "--format", "jsonl", "a-good.jsonl"];
    args.extend(cases.iter().map(|case| case.name));
    args.push("z-bad.jsonl");
    let ran = run_in(folder.path(), &args);
    assert_eq!(ran.code, 1, "the violation behind the errors is found\n{}", ran.err);
    let results = objects(&ran.out);
    assert_eq!(results.len(), cases.len() + 2, "{}", ran.out);
    assert_eq!(results[0]["verdict"], "consistent");
    assert_eq!(results[results.len() - 1]["verdict"], "violated");
    for (case, result) in cases.iter().zip(&results[1..]) {
        assert_eq!(result["verdict"], "error", "{}: {result}", case.name);
        let message = result["error"]["message"].as_str().unwrap();
        assert!(message.len() < 600, "{}: {message}", case.name);
        for part in case.says {
            assert!(message.contains(part), "{}: {message}", case.name);
        }
        if case.line.is_some() {
            assert_eq!(result["error"]["line"].as_u64(), case.line, "{}: {result}", case.name);
        }
    }
}

#[test]
fn alone_each_is_2() {
    for case in cases() {
        let folder = folder(&[]);
        std::fs::write(folder.path().join(case.name), &case.content).unwrap();
        let ran = run_in(folder.path(), &["check", case.name]);
        assert_eq!(ran.code, 2, "{}: {}{}", case.name, ran.out, ran.err);
        assert!(ran.out.starts_with(case.name) && ran.out.contains("error: "), "{}: {}", case.name, ran.out);
    }
}

#[test]
fn a_bad_history_in_a_file_of_several_leaves_the_others() {
    let text = format!(
        "{{\"history\":\"one\"}}\n{CONSISTENT}{{\"history\":\"two\"}}\nno\n{{\"history\":\"three\"}}\n{VIOLATED}"
    );
    let folder = folder(&[("several.jsonl", &text)]);
    let ran = run_in(folder.path(), &["check", "--format", "json", "several.jsonl"]);
    assert_eq!(ran.code, 1);
    let results: Value = serde_json::from_str(&ran.out).unwrap();
    let told: Vec<_> = results
        .as_array()
        .unwrap()
        .iter()
        .map(|result| (result["history"].as_str().unwrap(), result["verdict"].as_str().unwrap()))
        .collect();
    let expected = [
        ("several.jsonl#one", "consistent"),
        ("several.jsonl#two", "error"),
        ("several.jsonl#three", "violated"),
    ];
    assert_eq!(told, expected);
}

#[test]
fn every_model_has_a_result_for_what_cannot_be_read() {
    let folder = folder(&[("junk.jsonl", "no\n")]);
    let ran = run_in(folder.path(), &["check", "--format", "jsonl", "-m", "strict,sequential", "junk.jsonl"]);
    let models: Vec<Value> = objects(&ran.out).iter().map(|result| result["model"].clone()).collect();
    assert_eq!(models, ["strict", "sequential"]);
    let ran = run_in(folder.path(), &["check", "-m", "strict,sequential", "junk.jsonl"]);
    assert_eq!(ran.out.matches("error:").count(), 1, "people are told once: {}", ran.out);
}

#[test]
fn a_name_is_of_one_history() {
    let text = format!("{{\"history\":\"a\"}}\n{CONSISTENT}{{\"history\":\"a\"}}\n{VIOLATED}");
    let folder = folder(&[("twice.jsonl", &text)]);
    let ran = run_in(folder.path(), &["check", "--format", "jsonl", "twice.jsonl"]);
    assert_eq!(ran.code, 2, "{}", ran.out);
    let results = objects(&ran.out);
    assert_eq!((&results[0]["verdict"], &results[1]["verdict"]), (&"consistent".into(), &"error".into()));
}
