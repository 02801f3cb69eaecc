//! `--no-explain`, `expect:` lines, and the spelling of models and guards.

use crate::support::{VIOLATED, folder, objects, run_in};
use serde_json::json;

#[test]
fn no_explain_gives_only_verdicts_and_their_certificates() {
    let folder = folder(&[("stale", VIOLATED), ("tribunal.toml", "[check]\nexplain = true\nall = true\n")]);

    let ran = run_in(folder.path(), &["check", "--no-explain", "stale", "--report", "r.jsonl"]);
    // The verdict, and its facts in parentheses.
    assert_eq!((ran.code, ran.out.lines().count()), (1, 2), "{}{}", ran.out, ran.err);
    assert_eq!(run_in(folder.path(), &["certify", "stale", "r.jsonl"]).code, 0);

    let profile =
        objects(&run_in(folder.path(), &["profile", "--no-explain", "--format", "jsonl", "stale"]).out);
    assert!(profile.iter().any(|result| result["verdict"] == "violated"));
    assert!(profile.iter().all(|result| result["explanation"].is_null()));
}

#[test]
fn strict_holds_each_history_to_all_its_expectations() {
    // Store buffering is causal, but not sequential.
    let figure = "P1: W(x)1 R(y)NIL\nP2: W(y)1 R(x)NIL\n";
    let folder = folder(&[]);

    for (expected, strict_code, warns) in [
        ("causal yes, sequential no", 0, false),
        ("causal no", 2, true),
        ("causal yes, sequential yes", 2, false),
        ("casual yes", 2, false),
    ] {
        let text = format!("history: a\nexpect: {expected}\n{figure}history: b\n{figure}");
        std::fs::write(folder.path().join("h"), text).unwrap();

        let lenient = run_in(folder.path(), &["check", "-m", "causal", "h"]);
        assert_eq!(
            (lenient.code, lenient.out.contains("warning: [unmet-expectation]")),
            (if warns { 4 } else { 0 }, warns),
            "{expected}"
        );

        // The checkpoint has the same operations with the expectations before.
        let strict =
            run_in(folder.path(), &["check", "-m", "causal", "--strict", "--checkpoint", "saved", "h"]);
        assert_eq!(strict.code, strict_code, "{expected}: {}", strict.out);
        assert_eq!(strict.out.matches("is not met").count(), usize::from(strict_code == 2));
    }
}

#[test]
fn a_name_of_two_models_needs_transactions() {
    let transactions = r#"{"process":0,"f":"txn","value":[["w","x",1],["w","y",1]],"start":0,"end":5}
        {"process":1,"f":"txn","value":[["r","x",1],["r","y",1]],"start":3,"end":9}"#;
    let single = r#"{"type":"invoke","process":0,"f":"write","value":1}
        {"type":"invoke","process":1,"f":"read"}
        {"type":"ok","process":0,"f":"write","value":1}
        {"type":"ok","process":1,"f":"read","value":1}"#;
    let entry = "[[history]]\nname = '*'\nmodel = 'PC'";
    let folder = folder(&[("single", single), ("transactions", transactions), ("entry.toml", entry)]);
    let run = |command: &str| run_in(folder.path(), &Vec::from_iter(command.split(' ')));

    for (name, level, other) in
        [("RC", "read-committed", "release"), ("PC", "prefix-consistency", "processor")]
    {
        for command in ["check -m", "profile --require", "monitor -m", "shrink -m"] {
            let ran = run(&format!("{command} {name} single"));
            let text = ran.out + &ran.err;
            assert!(ran.code == 2 && text.contains(level) && text.contains(other), "{command}: {text}");
        }
        assert_eq!(run(&format!("check -m {name} transactions")).code, 0);
        assert_eq!(run(&format!("check -m {level} single")).code, 0);
    }
    assert_eq!(run("check --config entry.toml single").code, 2);
}

#[test]
fn suggested_guards_can_be_pasted() {
    let long = "a name with so many words that the line of its hint is full well before it has ended";
    for (key, lock) in
        [("x", "m"), ("row=7", "m"), ("x,y", "l=1,2"), ("-1", " m"), ("x\ty", "m"), (long, long)]
    {
        let section = |client: u8, f: &str, value: Option<u8>| {
            let at = 10 * client;
            [
                json!({"process": client, "f": "acquire", "lock": lock, "start": at, "end": at + 1}),
                json!({"process": client, "f": f, "key": key, "value": value, "start": at + 2, "end": at + 3}),
                json!({"process": client, "f": "release", "lock": lock, "start": at + 4, "end": at + 5}),
            ]
        };
        let stale = json!([section(0, "write", Some(1)), section(1, "read", None)].concat());
        let folder = folder(&[("run", &stale.to_string())]);

        let report = run_in(folder.path(), &["check", "-m", "entry", "run"]).out;
        let (_, hint) = report.rsplit_once("--guards").unwrap();
        let guards = hint.trim_start().lines().next().unwrap().trim_matches('\'');
        let ran = run_in(folder.path(), &["check", "-m", "entry", "--guards", guards, "run"]);
        assert_eq!(ran.code, 1, "{report}{}{}", ran.out, ran.err);
    }
}
