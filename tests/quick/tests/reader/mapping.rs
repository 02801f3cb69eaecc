//! Mappings, fields that are not used, and `inspect`.

mod accounting;
mod aliases;
mod drafts;
mod entries;
mod errors;
mod forms;
mod frames;
mod guesses;
mod hints;
mod machines;
mod nested;
mod offers;
mod patterns;
mod properties;
mod roles;
mod shapes;
mod spellings;
mod statements;
mod strings;
mod times;
pub(super) mod trials;
mod verdicts;

use crate::support::{Ran, folder, run_in, said};
use tribunal_tiers::by_tier;

/// Operations one after the other, each with these fields.
fn lines(operations: &[&str]) -> String {
    let line =
        |(at, fields)| format!("{{\"process\":{at},{fields},\"start\":{},\"end\":{}}}\n", 2 * at, 2 * at + 1);
    operations.iter().enumerate().map(line).collect()
}

fn run(history: &str, mapping: &str, args: &[&str]) -> Ran {
    let folder = folder(&[("run", history), ("tribunal.toml", mapping)]);
    run_in(folder.path(), &[args, &["run"]].concat())
}

const WROTE: &str = r#""f":"write","value":1"#;
const READ_1: &str = r#""f":"read","value":1"#;
const READ_2: &str = r#""f":"read","value":2"#;

#[test]
fn each_entry_that_an_error_offers_settles_it() {
    for second in [
        r#""result":"NOT_STORED""#,
        r#""status":"ok","error":"shard moved""#,
        r#""reply":{"took":false}"#,
        r#""options":{"headers":{"if-none-match":"*"}}"#,
        r#""landed":false"#,
    ] {
        let history = lines(&[WROTE, &format!(r#""f":"write","value":2,{second}"#), READ_1]);
        let ran = run(&history, "", &["check", "--format", "jsonl"]);
        let message = crate::support::objects(&ran.out)[0]["error"]["message"].as_str().map(str::to_owned);
        let message = message.unwrap_or_else(|| panic!("{second}: {}", ran.out));

        let entries: Vec<&str> = message
            .split("if ")
            .skip(1)
            .filter_map(|case| Some(case.split_once(": ")?.1.trim_end_matches("; ")))
            .collect();
        assert!(ran.code == 2 && entries.len() > 1, "{message}");
        let codes: Vec<i32> =
            entries.iter().map(|entry| run(&history, &format!("[read]\n{entry}"), &["check"]).code).collect();
        assert!(!codes.contains(&2) && codes.last() == Some(&1), "{codes:?}: {message}");
    }
}

#[test]
fn an_unused_field_is_a_note_or_a_doubt_and_under_strict_an_error() {
    for (field, code) in [(r#""rack":7"#, 0), (r#""retry":false"#, 4), (r#""result":17"#, 4)] {
        let history = lines(&[WROTE, &format!(r#""f":"write","value":2,{field}"#), READ_2]);
        let name = field.split(':').next().unwrap();
        let (lenient, strict) = (run(&history, "", &["check"]), run(&history, "", &["check", "--strict"]));
        assert_eq!((lenient.code, strict.code), (code, 2), "{field}");
        assert!(said(&lenient).contains(name), "{}", lenient.out);
        assert!(said(&strict).contains(name), "{}", strict.out);
        assert_eq!(run(&history, &format!("[read]\nignore = [{name}]"), &["check", "--strict"]).code, 0);
    }
    // The violation does not depend on the field.
    let history = lines(&[WROTE, r#""f":"write","value":3,"retry":false"#, READ_2]);
    assert_eq!(run(&history, "", &["check"]).code, 1);
}

const OWN: &str = r#"{"who":0,"step":"ask","did":"STOW","what":1}
{"who":0,"step":"tell","did":"STOW"}
{"who":1,"step":"ask","did":"LOOK"}
{"who":1,"step":"tell","did":"LOOK","what":2}
"#;

const MAPPING: &str = r#"[read]
fields = { process = "who", f = "did", value = "what" }
functions = { STOW = "write", LOOK = "read" }
rules = [{ when = { step = "ask" }, type = "invoke" }, { when = { step = "tell" }, type = "ok" }]
"#;

#[test]
fn every_command_reads_by_the_mapping() {
    for (args, code) in [
        (&["check"][..], 1),
        (&["profile"], 0),
        (&["shrink"], 1),
        (&["convert"], 0),
        (&["monitor"], 1),
        (&["inspect"], 0),
    ] {
        let ran = run(OWN, MAPPING, args);
        assert_eq!((ran.code, run(OWN, "", args).code), (code, 2), "{args:?}: {}", said(&ran));
    }

    let folder =
        folder(&[("run", OWN), ("own.toml", MAPPING), ("tribunal.toml", "[read]\nignore = [\"who\"]")]);
    let run = |args: &[&str]| run_in(folder.path(), &[args, &["--mapping", "own.toml"]].concat()).code;
    assert_eq!(run(&["check", "run", "--format", "jsonl", "-o", "result"]), 1);
    assert_eq!(run(&["certify", "run", "result"]), 0);
}

#[test]
fn the_printed_mapping_gives_the_same_result_for_every_data_type() {
    for (spec, operations) in forms::of_every_type().into_iter().step_by(by_tier(4, 1)) {
        let folder = folder(&[("run", &forms::text(&operations, forms::Form::Lines))]);
        let result = |args: &[&str]| {
            let ran = run_in(folder.path(), &[&["check", "run", "--format=jsonl"], args].concat());
            let result = &crate::support::objects(&ran.out)[0];
            // An error has a data type only if one was named.
            let about = if ran.code == 2 { "error" } else { "spec" };
            (ran.code, [about, "verdict", "reads"].map(|name| result[name].clone()))
        };

        for given in [&["--spec", spec][..], &[]] {
            let printed = run_in(folder.path(), &[&["inspect", "run", "--format=toml"], given].concat());
            if printed.code == 0 || !given.is_empty() {
                std::fs::write(folder.path().join("printed.toml"), &printed.out).unwrap();
                assert_eq!(result(&["--mapping", "printed.toml"]), result(given), "{spec}: {}", printed.out);
            }
        }
    }
}

#[test]
fn a_bad_mapping_is_an_error_with_its_line() {
    for (entry, word) in [
        ("feilds = {}", "feilds"),
        ("fields = { client = \"process\" }", "client"),
        ("functions = { STOW = \"wirte\" }", "wirte"),
        ("rules = [{ when = { code = 1 }, outcome = \"lost\" }]", "lost"),
        ("rules = [{ outcome = \"fail\" }]", "condition"),
        ("rules = [{ when = { code = { json = \"{\" } }, ok = false }]", "JSON"),
        ("ignore = [3]", "string"),
        ("rules = [{ when = { f = \"read\" }, take = { key = \"id\" } }]", "columns"),
        ("rules = [{ when = { f = \"inc\" }, fields = { amount_of = \"a\" } }]", "amount_of"),
        ("rules = [{ when = { key = \"a\" }, spec = \"trie\" }]", "trie"),
        ("spec = \"trie\"", "trie"),
        ("keyed = ", "tribunal.toml"),
    ] {
        let ran = run(&lines(&[WROTE]), &format!("# ours\n[read]\n{entry}\n"), &["check"]);
        assert!(
            ran.code == 2 && said(&ran).contains("tribunal.toml:3:") && said(&ran).contains(word),
            "{entry}: {}",
            said(&ran)
        );
    }
}
