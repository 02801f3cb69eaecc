//! The built-in types whose calls go by name, as people write them; and definitions that have examples.

use crate::support::{Ran, folder, objects, run_in};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::spec::named::Example;
use tribunal_tiers::by_tier;

fn run(args: &[&str], text: &str) -> Ran {
    run_in(folder(&[("history", text)]).path(), &[args, &["history"]].concat())
}

/// The data type and the verdict, or the error.
fn verdict(args: &[&str], text: &str) -> String {
    let ran = run(&[&["check", "--format", "jsonl"], args].concat(), text);
    match &objects(&ran.out)[..] {
        [result, ..] if ran.code != 2 => format!("{} {}", result["spec"], result["verdict"]).replace('"', ""),
        _ => ran.out + &ran.err,
    }
}

type Line = Map<String, Value>;

fn csv(lines: &[Line]) -> String {
    let names: BTreeSet<&str> = lines.iter().flat_map(|line| line.keys().map(String::as_str)).collect();
    let cell = |value: Option<&Value>| match value {
        None => String::new(),
        Some(Value::String(text)) => text.clone(),
        Some(value @ (Value::Array(_) | Value::Object(_))) => {
            format!("\"{}\"", value.to_string().replace('"', "\"\""))
        }
        Some(value) => value.to_string(),
    };
    let rows = lines
        .iter()
        .map(|line| names.iter().map(|name| cell(line.get(*name))).collect::<Vec<_>>().join(",") + "\n");
    Vec::from_iter(names.clone()).join(",") + "\n" + &rows.collect::<String>()
}

fn events(lines: &[Line]) -> Vec<Value> {
    let mut events = Vec::new();
    for line in lines {
        let f = line["f"].as_str().unwrap().to_lowercase();
        let finds = ["get", "pop", "poll", "size", "receive"].iter().any(|word| f.starts_with(word));
        let is_answer = |name: &str| {
            ["result", "err", "status", "etag"].contains(&name)
                || finds && ["value", "version", "ModifyIndex"].contains(&name)
        };
        for (kind, time) in [("invoke", "start"), ("ok", "end")] {
            let mut event = line.clone();
            event.retain(|name, _| name != "start" && name != "end" && (kind == "ok" || !is_answer(name)));
            event.extend([("type".into(), json!(kind)), ("time".into(), line[time].clone())]);
            events.push(Value::Object(event));
        }
    }
    events.sort_by_key(|event| event["time"].as_i64());
    events
}

fn edn(value: &Value) -> String {
    let member = |(name, value): (&String, &Value)| match (&**name, value) {
        ("f" | "type", Value::String(word)) => format!(":{name} :{word}"),
        _ => format!(":{name} {}", edn(value)),
    };
    match value {
        Value::Null => "nil".into(),
        Value::Object(members) => {
            format!("{{{}}}", members.iter().map(member).collect::<Vec<_>>().join(", "))
        }
        other => other.to_string(),
    }
}

/// An example in each format, with the option that stands for its header. The fourth text has events in JSON.
fn in_every_format(example: &Example) -> (Option<String>, [String; 5]) {
    let mut lines: Vec<Line> =
        example.history.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let option = ["initial", "spec"]
        .iter()
        .find_map(|name| Some(format!("--{name}={}", lines[0].get(*name)?).replace('"', "")));
    lines.retain(|line| line.contains_key("f"));
    let as_events =
        |write: fn(&Value) -> String| events(&lines).iter().map(|event| write(event) + "\n").collect();
    let converted = run(&["convert", "--format", "jsonl"], example.history).out;
    (
        option,
        [example.history.to_owned(), converted, csv(&lines), as_events(Value::to_string), as_events(edn)],
    )
}

fn claimed(example: &Example) -> &'static str {
    if example.is_right { "consistent" } else { "violated" }
}

#[test]
#[ignore = "slow: checks every example of every data type"]
fn every_example_tells_its_type_and_gets_its_verdict_in_every_format() {
    let (mut wrong, mut turn) = (Vec::new(), 0);
    for kind in SpecKind::NAMED {
        let examples = kind.definition().unwrap().examples;
        assert!(examples[0].is_right && examples.iter().any(|example| !example.is_right), "{kind}");
        for example in examples.iter().take(by_tier(2, usize::MAX)) {
            let (option, texts) = in_every_format(example);
            // In the sample, the formats take turns.
            turn = (turn + 1) % texts.len();
            for text in by_tier(&texts[turn..=turn], &texts) {
                let found = verdict(option.as_deref().as_slice(), text);
                if found != format!("{kind} {}", claimed(example)) {
                    wrong.push(format!("{}: {found}\n{text}", example.says));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
#[ignore = "slow: checks every example of every data type"]
fn monitor_gives_every_example_its_verdict() {
    for kind in SpecKind::NAMED {
        for example in kind.definition().unwrap().examples.iter().take(by_tier(2, usize::MAX)) {
            let (option, texts) = in_every_format(example);
            let option = option.unwrap_or_else(|| "--keep-going".into());
            let spec = format!("--spec={kind}");
            let mut args = vec!["monitor", &spec, &option];
            args.dedup();
            let ran = run(&args, &texts[3]);
            assert_eq!(ran.code, i32::from(!example.is_right), "{}: {}{}", example.says, ran.out, ran.err);
            assert_eq!(ran.out.contains("proves it"), !example.is_right, "{}", ran.out);
        }
    }
}

/// The twin is named by `--spec`, or found among those of `tribunal.toml`.
#[test]
#[ignore = "slow: checks every example of every data type"]
fn a_twin_in_rhai_gives_the_examples_of_a_built_in_type_their_verdicts() {
    let (mut wrong, mut twins) = (Vec::new(), 0);
    for (number, kind) in SpecKind::NAMED.iter().enumerate() {
        let source = run_in(folder(&[]).path(), &["specs", "--source", kind.name()]);
        twins += i32::from(source.code == 0);
        // The sample has one example of each type, and the formats take turns.
        let examples = kind.definition().unwrap().examples.iter().take(by_tier(1, usize::MAX));
        for example in examples.filter(|_| source.code == 0) {
            let (option, texts) = in_every_format(example);
            let names_type = option.as_ref().is_some_and(|option| option.starts_with("--spec"));
            let option = option.filter(|_| !names_type);
            for (at, text) in
                texts.iter().enumerate().filter(|(at, _)| by_tier(*at == number % texts.len(), true))
            {
                let folder = folder(&[
                    ("twin.rhai", &source.out),
                    ("tribunal.toml", "types = [\"twin.rhai\"]"),
                    ("history", text),
                ]);
                // The converted text names the built-in type.
                let is_found = at != 1 && !(at == 0 && names_type);
                let ways = [
                    ("check --spec twin.rhai", true),
                    ("check", is_found),
                    ("monitor --spec twin.rhai", at == 3),
                ];
                for (command, _) in ways.iter().filter(|way| way.1) {
                    let args: Vec<&str> = command
                        .split(' ')
                        .chain(["--format", "jsonl", "history"])
                        .chain(option.as_deref())
                        .collect();
                    let ran = run_in(folder.path(), &args);
                    if !ran.out.contains(&format!("\"spec\":\"custom\",\"verdict\":\"{}\"", claimed(example)))
                    {
                        wrong.push(format!("{command}: {}{}\n{text}", ran.out, ran.err));
                    }
                }
            }
        }
    }
    assert!(wrong.is_empty() && twins as usize == SpecKind::NAMED.len(), "{}", wrong.join("\n"));
}

/// A built-in type and its twin check what the other one has made, so no definition is its own judge.
#[test]
#[ignore = "slow: runs many specs in Rhai"]
fn histories_are_generated_from_a_definition() {
    for kind in SpecKind::NAMED.iter().take(by_tier(1, usize::MAX)).map(|kind| kind.name()) {
        let folder = folder(&[("twin.rhai", &run_in(folder(&[]).path(), &["specs", "--source", kind]).out)]);
        let built_in =
            run_in(folder.path(), &["generate", "--spec", kind, "-n", "40", "-p", "3", "-o", "made.jsonl"]);
        let ran = run_in(folder.path(), &["check", "--spec", "twin.rhai", "made.jsonl"]);
        assert_eq!((built_in.code, ran.code), (0, 0), "{kind}: {}{}", ran.out, ran.err);
        for (more, code) in [("-k 2 --info 0.05", 0), ("--violation thin-air", 1)] {
            let command = format!("generate --spec twin.rhai -n 60 -p 3 -o made.jsonl {more}");
            let made = run_in(folder.path(), &command.split(' ').collect::<Vec<_>>());
            assert_eq!(made.code, 0, "{kind}: {}", made.err);
            for spec in ["twin.rhai", kind] {
                // These twins have a default, and the built-in types have none.
                let initial = [("barrier", "--initial=2"), ("latch", "--initial=1")]
                    .into_iter()
                    .filter(|one| one.0 == spec);
                let args: Vec<&str> = ["check", "--spec", spec, "made.jsonl"]
                    .into_iter()
                    .chain(initial.map(|one| one.1))
                    .collect();
                let ran = run_in(folder.path(), &args);
                assert_eq!(ran.code, code, "{kind} {more} as {spec}: {}{}", ran.out, ran.err);
            }
        }
    }
    let step = "fn initial() { 0 }\nfn step(state) { if state < 3 { state + 1 } }\n";
    let stuck = format!("{step}fn calls() {{ [#{{ name: \"tick\", answers: \"nothing\" }}] }}");
    let folder = folder(&[("mute.rhai", step), ("stuck.rhai", &stuck)]);
    for (file, said) in [("mute.rhai", "which calls there are"), ("stuck.rhai", "accepts no call")] {
        let ran = run_in(folder.path(), &["generate", "--spec", file]);
        assert!(ran.code == 2 && ran.err.contains(said), "{}", ran.err);
    }
}

#[test]
fn a_call_does_not_leave_a_barrier_on_an_arrival_that_timed_out() {
    let three = r#"{"tribunal":1,"spec":"barrier","initial":2}
{"process":1,"f":"await","outcome":"info","start":0,"end":4}
{"process":2,"f":"await","start":1,"end":5}
{"process":1,"f":"await","start":10,"end":20}
"#;
    let fourth = r#"{"process":2,"f":"await","start":11,"end":21}"#;

    assert_eq!(verdict(&[], three), "barrier violated");
    assert_eq!(verdict(&[], &format!("{three}{fourth}\n")), "barrier consistent");
}

#[test]
fn a_long_planted_violation_is_found_and_certified() {
    for kind in SpecKind::NAMED.iter().step_by(by_tier(6, 1)).map(|kind| kind.name()) {
        let generate = |more: &[&str]| {
            run_in(
                folder(&[]).path(),
                &[&["generate", "--spec", kind, "-n", "120", "-p", "3"], more].concat(),
            )
            .out
        };
        let (right, wrong) = (generate(&[]), generate(&["--violation", "thin-air"]));
        assert_eq!(verdict(&[], &right), format!("{kind} consistent"));
        let results = run(&["check", "--format", "json", "--certificates", "inline"], &wrong).out;
        let folder = folder(&[("right", &right), ("wrong", &wrong), ("results.json", &results)]);
        let ran = run_in(folder.path(), &["certify", "wrong", "results.json"]);
        assert!(ran.code == 0 && ran.out.contains("violated: verified"), "{kind}: {}{}", ran.out, ran.err);
        assert_ne!(run_in(folder.path(), &["certify", "right", "results.json"]).code, 0, "{kind}");
    }
}

/// Each case of `words.txt` has the expected text and then its lines. A line that is not an object is the next call of one
/// client.
#[test]
#[ignore = "slow: checks every example of every data type"]
fn words_are_understood_or_asked_about() {
    let mut wrong = Vec::new();
    for case in include_str!("words.txt").replace("\r\n", "\n").split("\n\n") {
        let (expected, lines) = case.split_once('\n').unwrap();
        let whole = |(at, line): (usize, &str)| match line.starts_with('{') {
            true => format!("{line}\n"),
            false => {
                format!("{{\"process\":1,\"start\":{},\"end\":{},\"f\":{line}}}\n", 10 * at, 10 * at + 5)
            }
        };
        let found = verdict(&[], &lines.lines().enumerate().map(whole).collect::<String>());
        if !found.replace('\\', "").contains(expected) {
            wrong.push(format!("{case}\n=> {found}\n"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn reports_say_what_a_call_should_have_found() {
    let example = |kind: SpecKind, at: usize| kind.definition().unwrap().examples[at].history;
    for (history, said) in [
        (example(SpecKind::VersionedRegister, 1), "refused, but by then the key held a at version 1"),
        (example(SpecKind::VersionedRegister, 2), "too, and after that the key held y at version 1"),
        (example(SpecKind::Deque, 1), "that was put in once, and P1 called pop-back() → 7"),
        (example(SpecKind::OrderedMap, 1), "the right answer was 1 or 2"),
        (
            example(SpecKind::RwLock, 1),
            "succeeded, but in the order that comes closest the lock was held by P1 for reading",
        ),
        (example(SpecKind::Barrier, 1), "too few parties had arrived"),
    ] {
        let report = run(&["check"], history).out;
        assert!(report.split_whitespace().collect::<Vec<_>>().join(" ").contains(said), "{report}");
    }
}

#[test]
fn commands_that_cannot_take_these_types_say_so() {
    let call = "{\"process\":1,\"type\":\"invoke\",\"f\":\"peek-front\"}\n";
    for (args, said) in [
        (&["convert", "--spec", "deque", "--format", "hist"][..], "jsonl only"),
        (&["check", "--order", "none"], "which a bag does not have"),
    ] {
        let ran = run(args, call);
        assert!(ran.code == 2 && format!("{}{}", ran.out, ran.err).contains(said), "{}{}", ran.out, ran.err);
    }
}

#[test]
fn the_examples_of_a_definition_are_run() {
    let source = run_in(folder(&[]).path(), &["specs", "--source", "latch"]).out;
    let early = "{\"process\":1,\"f\":\"await\",\"start\":0,\"end\":5}\n";
    let folder = folder(&[
        ("right.rhai", &source),
        ("wrong.rhai", &source.replace("state > 0", "state > 1")),
        ("early.jsonl", early),
    ]);
    let right = run_in(folder.path(), &["specs", "right.rhai"]);
    assert!(right.code == 0 && right.out.contains("tells the count"), "{}{}", right.out, right.err);
    let wrong = run_in(folder.path(), &["specs", "wrong.rhai"]);
    assert!(wrong.code == 1 && wrong.out.contains("This example fails: it is linearizable"), "{}", wrong.out);
    let report = run_in(folder.path(), &["check", "--spec", "right.rhai", "early.jsonl"]).out;
    assert!(report.contains("count 1"), "{report}");
}
