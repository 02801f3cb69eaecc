//! Histories of systems that crash, in every command.

use crate::support::{folder, objects, run_in};

/// A write that a crash cuts off takes effect after the crash. An acknowledged write is lost at the second crash.
const CRASHES: &str = r#"{"process":"a","f":"write","key":"x","value":1,"outcome":"info","start":1}
{"event":"crash","time":5}
{"process":"b","f":"read","key":"x","value":null,"start":6,"end":7}
{"process":"b","f":"read","key":"x","value":1,"start":8,"end":9}
{"process":"a","f":"write","key":"y","value":2,"start":10,"end":11}
{"event":"crash","time":12}
{"process":"b","f":"read","key":"y","value":null,"start":13,"end":14}
"#;

#[test]
fn crashes_are_judged_proved_shrunk_and_drawn() {
    let folder = folder(&[("a.jsonl", CRASHES)]);
    let models = "strict-linearizable,durable-linearizable,buffered-durable-linearizable";
    let ran =
        run_in(folder.path(), &["check", "-m", models, "--format", "jsonl", "-o", "results", "a.jsonl"]);
    assert_eq!(ran.code, 1, "{}", ran.err);
    let results = std::fs::read_to_string(folder.path().join("results")).unwrap();
    let verdicts: Vec<String> =
        objects(&results).iter().map(|result| result["verdict"].as_str().unwrap().to_owned()).collect();
    assert_eq!(verdicts, ["violated", "violated", "consistent"], "{results}");
    let ran = run_in(folder.path(), &["certify", "a.jsonl", "results"]);
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);

    let ran = run_in(folder.path(), &["check", "-m", "strict-linearizable", "a.jsonl"]);
    assert!(ran.code == 1 && ran.out.contains("crash"), "{}", ran.out);

    let ran =
        run_in(folder.path(), &["shrink", "-m", "durable-linearizable", "a.jsonl", "-o", "small.jsonl"]);
    assert_eq!(ran.code, 1, "{}", ran.err);
    let ran = run_in(folder.path(), &["check", "-m", "durable-linearizable", "small.jsonl"]);
    assert_eq!(ran.code, 1, "{}{}", ran.out, ran.err);

    let ran = run_in(folder.path(), &["profile", "--format", "jsonl", "a.jsonl"]);
    let of = |model: &str| {
        let results = objects(&ran.out);
        results.iter().find(|result| result["model"] == model).map(|result| result["verdict"].to_string())
    };
    assert_eq!(of("buffered-durable-linearizable").as_deref(), Some("\"consistent\""), "{}", ran.out);
    assert_eq!(of("durable-linearizable").as_deref(), Some("\"violated\""), "{}", ran.out);
}

#[test]
fn crashes_survive_conversion() {
    let folder = folder(&[("a.jsonl", CRASHES)]);
    for (to, name) in [("hist", "a.hist"), ("jsonl", "b.jsonl")] {
        let ran = run_in(folder.path(), &["convert", "--format", to, "-o", name, "a.jsonl"]);
        assert_eq!(ran.code, 0, "{}", ran.err);
        let ran = run_in(folder.path(), &["check", "-m", "buffered-durable-linearizable", name]);
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    }
}

/// What is generated satisfies its model by construction, also where crashes cut operations off.
#[test]
#[ignore = "slow: checks many crashes"]
fn generated_histories_survive_their_crashes() {
    let folder = folder(&[]);
    for model in [
        "strict-linearizable",
        "persistent-atomic",
        "recoverable-linearizable",
        "transient-atomic",
        "durable-linearizable",
        "buffered-durable-linearizable",
    ] {
        for spec in ["register", "queue", "set", "append-list", "multi-register"] {
            let args = ["generate", "-m", model, "--spec", spec, "-n", "40", "-p", "3", "-o", "a.jsonl"];
            assert_eq!(run_in(folder.path(), &args).code, 0, "{model} {spec}");
            let text = std::fs::read_to_string(folder.path().join("a.jsonl")).unwrap();
            assert_eq!(text.matches("\"event\":\"crash\"").count(), 3, "{text}");
            let ran = run_in(folder.path(), &["check", "-m", model, "--timeout", "60s", "a.jsonl"]);
            assert_eq!(ran.code, 0, "{model} {spec}: {}{}", ran.out, ran.err);
        }
    }
}
