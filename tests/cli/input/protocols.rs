//! The logs of protocols, and vector clocks, in every command.

use crate::schema::valid;
use crate::support::{folder, holds, objects, run_in};
use tribunal_checker::protocols::Promise;
use tribunal_tiers::by_tier;

const WRITE_AND_READ: &str = r#"{"process":"a","f":"write","key":"x","value":1,"clock":{"a":1}}
{"process":"b","f":"read","key":"x","value":1,"clock":{"a":2,"b":2}}
"#;

#[test]
#[ignore = "slow: checks every invariant"]
fn each_promise_is_checked_drawn_and_certified() {
    let promises =
        Promise::ALL.iter().map(|promise| (promise.name(), promise.about().example, promise.about().change));
    let mut told = String::new();
    for (at, (name, right, change)) in promises
        .chain([("causal", WRITE_AND_READ, (r#"1,"clock":{"a":2"#, r#"null,"clock":{"a":2"#))])
        .enumerate()
    {
        let folder = folder(&[("right", right), ("wrong", &right.replacen(change.0, change.1, 1))]);
        let run = |args: &[&str]| run_in(folder.path(), args);
        told += &run(&["check", "-m", name, "wrong"]).out;
        // The snapshot needs every invariant. The rest is sampled.
        if at % by_tier(8, 1) != 0 {
            continue;
        }

        for (file, other, code) in [("right", "wrong", 0), ("wrong", "right", 1)] {
            let checked = run(&["check", "-m", name, "--format", "jsonl", file]);
            let result = &objects(&checked.out)[0];
            assert_eq!((checked.code, result["model"].as_str()), (code, Some(name)), "{result}");
            valid(result);
            std::fs::write(folder.path().join("evidence"), result["certificate"].to_string()).unwrap();
            let certified = [file, other].map(|file| run(&["certify", "-m", name, file, "evidence"]).code);
            assert_eq!(certified, [0, 1], "{result}");
            assert_eq!(run(&["profile", "--require", name, file]).code, code, "{result}");
        }
        assert!(run(&["check", "-m", name, "--format", "html", "wrong"]).out.contains("<svg"), "{name}");
    }
    holds("promises.txt", &told);
}

#[test]
fn commands_that_do_not_take_a_log_say_so() {
    let log = "{\"process\":\"<b>\\u001b[1m\",\"f\":\"deliver\",\"message\":\"<script>x\"}\n";
    let folder = folder(&[("log", log), ("history", WRITE_AND_READ)]);
    let run = |line: &str| run_in(folder.path(), &line.split(' ').collect::<Vec<_>>());
    for (line, code, says) in [
        ("check log", 1, "at-most-once: VIOLATED"),
        ("check -m fifo log", 1, "fifo-delivery: VIOLATED"),
        ("check --format html log", 1, "&lt;script&gt;x"),
        ("check -m sequential log", 2, "ask for one of at-most-once"),
        ("check -m write-ahead log", 2, "has none"),
        ("check -m total-order history", 2, "has none"),
        ("convert log", 2, "log of a protocol"),
        ("shrink log", 2, "not shrunk"),
        ("monitor -m total-order log", 2, "total-order"),
        ("generate -m total-order", 2, "total-order"),
    ] {
        let ran = run(line);
        let said = ran.out + &ran.err;
        assert!(ran.code == code && said.contains(says), "{line}: {said}");
        assert!(!said.contains("<script>x") || !line.contains("html"), "{line}");
        assert!(!said.contains('\u{1b}'), "{line}");
    }
}

#[test]
fn a_refusal_that_explains_a_violation_of_a_log_is_a_question() {
    let stream =
        [r#""f":"append","value":["a"],"tail":1"#, r#""f":"tail","tail":0"#, r#""f":"tail","tail":5"#];
    let log = [
        r#""f":"txn","value":[["send","t",[0,"a"]]]"#,
        r#""f":"txn","value":[["send","t",[0,"b"]]]"#,
        r#""f":"poll","value":{"t":[[0,"z"]]}"#,
    ];
    for [write, explained, wrong] in [stream, log] {
        for (second, code) in [(explained, 2), (wrong, 1)] {
            let text = format!(
                "{{\"process\":0,{write},\"landed\":false,\"start\":1,\"end\":2}}\n{{\"process\":1,{second},\"start\":3,\"end\":4}}\n"
            );
            let folder = crate::support::folder(&[("a.jsonl", &text)]);
            let ran = crate::support::run_in(folder.path(), &["check", "--spec", "log", "a.jsonl"]);
            assert!(ran.code == code && (ran.out + &ran.err).contains("landed"), "{text}");
        }
    }
}

#[test]
fn the_reads_of_a_schedule_tell_the_values_that_it_leaves_out() {
    for (schedule, level, code) in [
        ("r1[x=4] w1[x=5] c1 r2[x=5] r2[y=4] c2", "strict-serializable", 0),
        ("r1[x=4] c1 r2[x] w2[x=6] c2", "strict-serializable", 0),
        ("w1[x] c1 r2[x=9] c2", "strict-serializable", 0),
        ("w1[x=5] r2[x=4] c1 c2", "strict-serializable", 0),
        ("r1[x=4] r2[x=4] w1[x=5] c1 w2[x=6] c2", "read-committed", 0),
        ("r1[x=4] r2[x=4] w1[x=5] c1 w2[x=6] c2", "snapshot-isolation", 1),
        ("w1[x=5] a1 r2[x=5] c2", "read-committed", 1),
        ("r1[x=4] c1 r2[x=7] c2", "read-committed", 1),
    ] {
        let ran = run_in(folder(&[("s.txt", schedule)]).path(), &["check", "-m", level, "s.txt"]);
        assert_eq!(ran.code, code, "{schedule}\n{}{}", ran.out, ran.err);
    }
}
