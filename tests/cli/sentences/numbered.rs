//! Logs, streams and stores with revisions: a right history gets one wrong answer. The headline, the lane, the correction and the line of
//! each operation are held to the recorded lines.

mod log;
mod offsets;
mod store;
mod stream;
mod watches;

use super::claims::fits;
use super::run;
use crate::support::{folder, run_in};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal_tiers::{by_tier, cases};

/// Numbers below a bound, the same for each seed.
fn random(mut state: u64) -> impl FnMut(usize) -> usize {
    move |below| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) as usize % below
    }
}

fn number(value: &Value) -> i64 {
    value.as_i64().unwrap_or(-1)
}

/// `P3`.
fn who(op: &Value) -> String {
    format!("P{}", op.get("process").unwrap_or(&op["ClientId"]))
}

/// What a violation is told by.
struct Told<'a> {
    wrong: &'a Value,
    headline: &'a str,
    name: &'a str,
    lane: Vec<(i64, &'a str)>,
    instead: &'a str,
}

impl Told<'_> {
    /// The first number in the correction, or 0, as a word and as a number.
    fn number(&self) -> (&str, i64) {
        self.instead.split(' ').find_map(|word| Some((word, word.parse().ok()?))).unwrap_or(("0", 0))
    }
}

/// Names the kind of a text, if it is true of the recorded lines.
type Kind = fn(&[Value], &Told<'_>) -> Option<&'static str>;

/// A kind of system, and what its reports may say.
struct System {
    /// The input format, and the lines before the operations.
    format: (&'static str, &'static str),
    history: fn(u64) -> Vec<Value>,
    /// How a report must tell an operation.
    line: fn(&Value) -> String,
    headline: Kind,
    /// It also checks the lane.
    correction: Kind,
}

/// The operations that a report for people lists: the number of each line, and its text.
fn listed(format: &str, text: &str) -> Vec<(usize, String)> {
    let (args, mut out) = (["tribunal", "check", "--threads=1", "--input-format", format, "-"], Vec::new());
    tribunal_cli::Host::default().run(args, std::io::Cursor::new(text.to_owned()), &mut out, &mut Vec::new());
    // Long lines go on with a deep indent.
    let out = String::from_utf8(out).unwrap().replace("\n      ", " ").replace(['✗', '!'], " ");
    let line = |line: &str| {
        let mut words = line.strip_prefix("  line ")?.split_whitespace();
        Some((words.next()?.parse().ok()?, words.collect::<Vec<_>>().join(" ")))
    };
    out.lines().filter_map(line).collect()
}

/// Checks many histories, and demands so many kinds of headlines and of corrections. The sample must find half of them.
fn hold(system: &System, kinds: [usize; 2]) {
    let ((format, header), mut seen) = (system.format, [BTreeSet::new(), BTreeSet::new()]);
    let mut forged = BTreeSet::new();
    for seed in 0..cases(20, 300) {
        let ops = (system.history)(seed);
        let text = ops.iter().fold(header.to_owned(), |text, op| format!("{text}{op}\n"));
        let result =
            run(&format!("check --threads 1 --format jsonl --input-format {format} -"), text.clone())
                .remove(0);
        assert_ne!(result["verdict"], "error", "{result}");
        if result["verdict"] != "violated" {
            continue;
        }
        let (explanation, headline) = (&result["explanation"], result["summary"].as_str().unwrap());
        let told = || {
            let held = explanation["state"]["held"].as_array()?.iter();
            let lane = held
                .map(|held| (number(&held[0]), held[1].as_str().unwrap()))
                .filter(|held| !held.1.is_empty());
            Some(Told {
                wrong: &ops[explanation["wrong"][0].as_u64()? as usize],
                headline: headline
                    .strip_suffix(" times)")
                    .and_then(|rest| rest.rsplit_once(" ("))
                    .map_or(headline, |rest| rest.0),
                name: explanation["state"]["name"].as_str()?,
                lane: lane.collect(),
                instead: explanation["instead"].as_str()?,
            })
        };
        let told = told().unwrap_or_else(|| panic!("something is missing: {explanation}\n{text}"));
        for (seen, (what, kind)) in
            seen.iter_mut().zip([("headline", system.headline), ("correction", system.correction)])
        {
            seen.insert(kind(&ops, &told).unwrap_or_else(|| {
                panic!("a {what} is false, or of an unknown kind: {explanation}\n{text}")
            }));
        }
        assert!(explanation["claims_dropped"].is_null(), "{explanation}\n{text}");
        if forged.insert((system.headline)(&ops, &told)) {
            assert!(super::reported::forge(&format!("--input-format {format}"), &text).len() > 1, "{text}");
        }

        let listed = listed(format, &text);
        assert_eq!(listed.len(), explanation["operations"].as_array().unwrap().len(), "{text}");
        for (line, said) in listed {
            let op = &ops[line - 1 - header.lines().count()];
            let correction =
                if std::ptr::eq(op, told.wrong) { format!(" ({})", told.instead) } else { String::new() };
            assert_eq!(said, format!("{} {}{correction}", who(op), (system.line)(op)), "{text}");
        }
    }
    let kinds = kinds.map(|all| by_tier(all / 2, all));
    assert!(seen[0].len() >= kinds[0] && seen[1].len() >= kinds[1], "{seen:#?}");
}

/// The first form that the correction has and whose condition holds.
fn first(told: &Told<'_>, claims: &[(&'static str, &str, bool)]) -> Option<&'static str> {
    claims
        .iter()
        .find(|(form, word, holds)| *holds && fits(&form.replace('_', word), told.instead))
        .map(|claim| claim.0)
}

/// Returns the form of the headline, if it has one of these and the condition holds.
macro_rules! headlines {
    ($told:expr; $($form:literal => $holds:expr,)*) => {
        $(if crate::sentences::claims::fits(&format!($form), $told.headline) && $holds { return Some($form); })*
    };
}
use headlines;

const LOG: &str = "{\"tribunal\":1,\"spec\":\"log\"}\n";

#[test]
fn the_exported_picture_has_the_lane_too() {
    let append = |at: u8, tail: u8| json!({"process": at, "f": "append", "key": "s", "value": [at], "tail": tail, "start": 2 * at, "end": 2 * at + 1});
    let folder = folder(&[("h", &format!("{LOG}{}\n{}\n", append(0, 1), append(1, 1)))]);
    run_in(folder.path(), &["shrink", "h", "--export", "svg=h.svg"]);
    let svg = std::fs::read_to_string(folder.path().join("h.svg")).unwrap();
    assert!(svg.contains("tail of s") && svg.contains("class=\"instead\""), "{svg}");
}

#[test]
fn a_part_of_a_stream_is_not_written() {
    let append = |at: u8| json!({"process": at, "f": "append", "key": "s", "value": [at], "tail": 1, "start": 2 * at, "end": 2 * at + 1});
    let folder = folder(&[("h", &format!("{LOG}{}\n{}\n", append(0), append(1)))]);
    let ran = run_in(folder.path(), &["shrink", "h"]);
    assert!(
        ran.code == 1 && ran.out.is_empty() && ran.err.contains("no part is written"),
        "{}{}",
        ran.out,
        ran.err
    );
}
