//! The same generated histories through `check`, `profile`, `monitor`, `shrink`, `merge` and the library.

use super::formats::assert_formats_agree;
use super::histories::{TWISTS, Twist, generate, pick};
use crate::support::{CONSISTENT, Ran, folder, objects, run_in, timeless};
use fastrand::Rng;
use serde_json::Value;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::path::Path;
use tribunal::{Check, Model, Report, SpecKind};
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::{cases, is_full};

/// One history and one way to check it.
#[derive(Debug)]
struct Case<'a> {
    folder: &'a Path,
    file: &'a str,
    text: &'a str,
    model: &'a str,
    is_strict: bool,
}

impl Case<'_> {
    /// The arguments of a command, whose words end with the option that names the model.
    fn arguments<'a>(&'a self, command: &'a str) -> Vec<&'a str> {
        command
            .split(' ')
            .chain([self.model, self.file])
            .chain(self.is_strict.then_some("--strict"))
            .collect()
    }

    fn run(&self, command: &str) -> Ran {
        run_in(self.folder, &self.arguments(command))
    }

    fn library(&self) -> Check {
        let check = Check::new(self.model.parse().unwrap());
        if self.is_strict { check.strict() } else { check }
    }
}

#[test]
fn all_entry_points_give_the_same_answer() {
    let mut codes = BTreeSet::new();

    for seed in 0..cases(3, 12) {
        let random = &mut Rng::with_seed(seed);
        for twist in TWISTS {
            let text = &generate(twist, random);
            let folder = folder(&[("h.jsonl", text)]);
            let file = folder.path().join("h.jsonl");
            let weaker = pick(random, ["sequential", "causal", "fifo", "read-your-writes"]);
            let model = if seed % 3 == 1 { weaker } else { "linearizable" };
            let case = Case {
                folder: folder.path(),
                file: file.to_str().unwrap(),
                text,
                model,
                is_strict: seed % 3 == 2,
            };

            let checked = case.run("check --format jsonl -m");
            if seed % 3 == 0 {
                assert!(codes_of(twist).contains(&checked.code), "{twist:?}: {}{case:?}", checked.out);
            }
            codes.insert(checked.code);

            compare_commands(&case, &checked);
            compare_library(&case, &checked);
            if seed == 0 || is_full() {
                compare_bounds(&case);
                assert_formats_agree(case.folder, &case.arguments("check -m"), checked.code, "");
            }
        }
    }
    assert_eq!(codes, BTreeSet::from([0, 1, 2, 4]));
}

#[test]
fn a_profile_ends_as_the_check_of_each_required_model_does() {
    let random = &mut Rng::with_seed(1);
    // The last write leaves no final read.
    let late = "{\"process\":0,\"f\":\"write\",\"key\":\"x\",\"value\":3,\"start\":50,\"end\":51}\n";
    let texts = [format!("{CONSISTENT}{late}"), generate(Twist::HiddenKey, random)];

    for text in &texts {
        let folder = folder(&[("h", text)]);
        for model in Model::NAMED {
            let case = Case { folder: folder.path(), file: "h", text, model: model.name(), is_strict: false };
            let profile = case.run("profile --require");
            assert_eq!(profile.code, case.run("check -m").code, "{case:?}\n{}", profile.out);
        }
    }
}

#[test]
fn the_monitor_stops_at_a_violation_whatever_damage_follows() {
    for twist in [Twist::StaleRead, Twist::DeletedTwice] {
        let text = generate(twist, &mut Rng::with_seed(1));
        let folder = folder(&[("h", &text), ("damaged", &format!("{text}{{oops\n{text}"))]);
        assert_eq!(run_in(folder.path(), &["check", "h"]).code, 1, "{text}");

        let ran = run_in(folder.path(), &["monitor", "damaged"]);
        let proof = format!("note: line {}", text.lines().count());
        assert!(ran.code == 1 && ran.out.contains(&proof), "{}", ran.out);
    }
}

/// The exit codes that are right for linearizable, by how the history was made.
fn codes_of(twist: Twist) -> &'static [i32] {
    match twist {
        Twist::None | Twist::Noise => &[0],
        Twist::StaleRead | Twist::Stack => &[1],
        Twist::DeletedTwice => &[1, 2],
        Twist::HiddenKey | Twist::HiddenRefusal => &[0, 2],
        Twist::BrokenLine | Twist::Overdraft => &[2],
        Twist::OnlyWrites | Twist::Empty => &[4],
    }
}

fn compare_commands(case: &Case<'_>, checked: &Ran) {
    let expected = &objects(&checked.out)[0];

    for command in [
        "profile --format jsonl --require",
        "monitor --format jsonl -m",
        "check --no-explain --format jsonl -m",
    ] {
        let ran = case.run(command);
        let context = format!("{command}: {case:?}\n{}{}{}", checked.out, ran.out, ran.err);
        assert_eq!(ran.code, checked.code, "{context}");

        // A profile says `inapplicable` where a check has an error.
        let results = objects(&ran.out);
        let result = results.iter().find(|result| result["model"] == expected["model"]).expect(&context);
        if expected["verdict"] != "error" {
            assert_eq!(meaning(result), meaning(expected), "{context}");
            assert_eq!(warnings(result), warnings(expected), "{context}");
        }
    }

    assert_eq!(case.run("shrink -m").code, checked.code, "shrink: {case:?}");

    std::fs::write(case.folder.join("stored"), &checked.out).unwrap();
    let merged = run_in(case.folder, &["merge", "--format", "jsonl", "stored"]);
    assert_eq!((merged.code, &merged.out), (checked.code, &checked.out), "merge: {case:?}");
}

fn compare_bounds(case: &Case<'_>) {
    let checked = case.run("check --at-most stale=0,causal=0 --format jsonl -m");
    let profiled = case.run("profile --at-most stale=0,causal=0 --require");
    std::fs::write(case.folder.join("bounded"), &checked.out).unwrap();
    let merged = run_in(case.folder, &["merge", "bounded"]);

    assert_eq!([profiled.code, merged.code], [checked.code; 2], "{case:?}\n{}{}", checked.out, profiled.out);
}

fn compare_library(case: &Case<'_>, checked: &Ran) {
    let expected = &objects(&checked.out)[0];

    let report = case.library().file(case.file);
    assert_eq!(i32::from(report.exit_code()), checked.code, "{case:?}");
    assert_eq!(
        timeless(&serde_json::to_string(&report).unwrap()),
        timeless(&format!("[{}]", checked.out.trim()))
    );

    // Both take the locale and the width from this environment. The digits of a time decide where a line breaks.
    let of_library = words(&report.to_string());
    let of_program = words(&case.run("check -m").out);
    assert_eq!(of_library, in_terms_of_library(&of_program));

    let of_bytes = first_result(&case.library().bytes(case.text));
    assert_eq!((meaning(&of_bytes), &of_bytes["notes"]), (meaning(expected), &expected["notes"]), "{case:?}");

    let read = read_bytes(case.text.as_bytes(), "h", &ReadOptions::new().strict(case.is_strict));
    if let Ok(history) = read.and_then(|mut recordings| recordings.remove(0).history) {
        assert_eq!(meaning(&first_result(&case.library().history(&history))), meaning(expected), "{case:?}");
    }
}

/// A report of the program with the methods of the library in place of its options.
fn in_terms_of_library(report: &str) -> String {
    let mut report = report.to_owned();

    // The longest name comes first, because some begin with another one.
    let mut kinds = SpecKind::ALL.to_vec();
    kinds.sort_by_key(|kind| Reverse(kind.name().len()));
    for kind in kinds {
        let call = format!("`Check::spec(SpecKind::{kind:?})`");
        report = report.replace(&format!("--spec {}", kind.name()), &call);
    }

    for kind in tribunal::report::WarningKind::ALL {
        report =
            report.replace(&format!("--allow {kind}"), &format!("`Check::allow(WarningKind::{kind:?})`"));
    }

    for (option, method) in [
        ("[read] in tribunal.toml or --mapping FILE", "`Check::mapping`"),
        ("-m strict-serializable", "`Check::new(\"strict-serializable\".parse()?)`"),
        ("--at-most", "`Check::at_most`"),
        ("--initial", "`Check::initial`"),
        ("--spec", "`Check::spec`"),
        ("--strict", "`Check::strict`"),
        ("; --all shows an example of each", ""),
    ] {
        report = report.replace(option, method);
    }
    report
}

fn first_result(report: &Report) -> Value {
    serde_json::to_value(report).unwrap()[0].take()
}

fn meaning(result: &Value) -> [&Value; 3] {
    ["verdict", "vacuous", "problems"].map(|field| &result[field])
}

/// The other notes depend on what was explained.
fn warnings(result: &Value) -> Vec<&str> {
    let notes = result["notes"].as_array().into_iter().flatten().filter_map(Value::as_str);
    notes.filter(|note| note.starts_with("warning")).collect()
}

fn words(text: &str) -> String {
    Vec::from_iter(timeless(text).split_whitespace()).join(" ")
}
