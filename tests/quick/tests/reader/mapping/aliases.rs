//! A documented alias means its function in every data type that has the function.

use super::forms::{Form, Random, Record, text};
use super::{run, said};
use crate::support::{objects, run_in};
use serde_json::{Value, json};
use std::path::Path;
use tribunal_checker::spec::SpecKind;

/// Functions and their aliases, from `docs/recording.md`.
const ALIASES: &[(&str, &str)] = &[
    ("read", "get r load fetch"),
    ("write", "w set store put"),
    ("delete", "del"),
    ("cas", "compare-and-set compare-and-swap"),
    ("inc", "increment incr add"),
    ("add", "broadcast"),
    ("enqueue", "enq"),
    ("dequeue", "deq"),
    ("echo", "ping"),
    ("acquire", "lock"),
    ("release", "unlock"),
    ("txn", "transaction"),
];

/// The operations of the first example of a data type, with standard names.
fn example(spec: &str) -> Vec<Value> {
    let page = run_in(Path::new("."), &["specs", spec]).out;
    let example = page.split("\n\n").find(|part| part.trim_start().starts_with('{')).expect("an example");
    let lines = objects(&run(example, "", &["convert", "--spec", spec]).out);
    lines.into_iter().filter(|line| line.get("f").is_some()).collect()
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn an_alias_is_read_as_its_function() {
    let (mut random, mut compared) = (Random(7), 0);
    for spec in SpecKind::ALL.iter().chain(SpecKind::NAMED).map(|kind| kind.name()) {
        let example = example(spec);
        for (function, aliases) in ALIASES.iter().filter(|row| example.iter().any(|line| line["f"] == row.0))
        {
            for alias in aliases.split(' ') {
                let (field, form) =
                    (random.pick(&["f", "op"]), random.pick(&[Form::Lines, Form::Array, Form::Edn]));
                let converted = |name: &str| {
                    let renamed = |line: &Value| {
                        let mut record: Record = line.as_object().expect("an object").clone();
                        let other = record.remove("f").filter(|own| own != function);
                        record.insert(field.into(), other.unwrap_or(json!(name)));
                        record
                    };
                    run(
                        &text(&Vec::from_iter(example.iter().map(renamed)), form),
                        "",
                        &["convert", "--spec", spec],
                    )
                };

                let (standard, aliased) = (converted(function), converted(alias));
                assert_eq!(
                    (aliased.code, &aliased.out),
                    (0, &standard.out),
                    "{spec}, {alias}: {}",
                    said(&aliased)
                );
                compared += 1;
            }
        }
    }
    assert!(compared > 50, "{compared}");
}
