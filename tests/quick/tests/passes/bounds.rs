//! A bound that is kept for the wrong reason has a warning.

use super::store::{Workload, is_read, remove_times};
use super::{run, warnings};
use crate::support::{folder, said};
use fastrand::Rng;
use serde_json::{Value, json};
use tribunal::report::WarningKind;
use tribunal::{Check, Model};
use tribunal_tiers::cases;

#[test]
fn a_bound_on_staleness_doubts_its_clocks_under_every_model() {
    let workload = Workload::sound("register", 60);
    let recorded = |clock: fn(&Value, i64) -> i64| {
        let mut ops = workload.run(&mut Rng::with_seed(1));
        for op in &mut ops {
            if is_read(op) {
                op["process"] = json!(op["process"].as_str().unwrap().to_uppercase());
            }
            for end in ["start", "end"] {
                op[end] = json!(clock(op, op[end].as_i64().unwrap()));
            }
        }
        workload.text(&ops)
    };
    let folder = folder(&[
        ("exact", &recorded(|_, time| time)),
        ("behind", &recorded(|op, time| if is_read(op) { time - 100 } else { time })),
        ("stopped", &recorded(|_, _| 5)),
    ]);

    for command in ["check -m causal", "check -m monotonic-reads", "profile"] {
        for bound in ["stale=1%", "staleness-max=20"] {
            let names = |input| {
                warnings(&run(&folder, &format!("{command} --at-most {bound} --format jsonl {input}")))
            };

            assert_eq!(names("exact").first(), None);
            assert!(names("behind").contains("skewed-clocks"));
            assert!(!names("behind --clock-error 100").contains("skewed-clocks"));
            assert!(names("stopped").contains("coarse-clock"));
            assert!(names("exact --clock-error 9000").contains("untested"));
            assert_eq!(names("exact --clock-error 5ns").first(), None, "it holds in every unit");
        }
    }

    let ran = run(&folder, "check -m causal --at-most read-your-writes=0 exact");
    assert!(said(&ran).contains("--at-most read-your-writes=0 was not tested"), "{}", ran.out);
}

#[test]
fn a_bound_is_tried_in_the_other_units_of_a_clock_error() {
    // In microseconds the read is 2.9 s late. In nanoseconds that is less than the clock error.
    let text = r#"{"process":0,"f":"write","value":1,"start":1000000,"end":1000300}
{"process":0,"f":"write","value":2,"start":1100000,"end":1100300}
{"process":1,"f":"read","value":1,"start":4000000,"end":4000300}
{"process":1,"f":"read","value":2,"start":9000000,"end":9000300}
"#;
    let folder = folder(&[("late", text)]);

    for bound in ["stale=0", "staleness-max=20"] {
        let ran = run(&folder, &format!("check -m causal --clock-error 5ms --at-most {bound} late"));
        assert!(ran.code == 4 && ran.out.contains("[assumption]"), "{}", ran.out);
    }
}

#[test]
fn a_bound_of_zero_warns_if_and_only_if_its_model_is_violated() {
    let workload = Workload { keys: 1, unknown: 0.2, ..Workload::sound("register", 10) };
    let mut warned = 0;

    for seed in 0..cases(100, 600) {
        let rng = &mut Rng::with_seed(seed);
        let mut ops = workload.run(rng);
        for at in 1..ops.len() {
            if is_read(&ops[at]) && rng.u8(..4) == 0 {
                ops[at]["value"] = ops[rng.usize(..at)]["value"].clone();
            }
        }
        if rng.bool() {
            remove_times(&mut ops);
        }
        let text = workload.text(&ops);

        for kind in ["stale", "read-your-writes", "monotonic-reads", "causal"] {
            let check = Check::new(Model::Release).no_explain().at_most(&format!("{kind}=0")).unwrap();
            let report = check.bytes(&text);
            let result = report.results().next().unwrap();
            if !result.problems().is_empty() {
                continue;
            }

            let model = if kind == "stale" { Model::Linearizable } else { kind.parse().unwrap() };
            let warns =
                result.notes().iter().any(|note| note.warning_kind() == Some(WarningKind::LowerBound));
            assert_eq!(
                warns,
                Check::new(model).no_explain().bytes(&text).exit_code() == 1,
                "{kind}\n{text}{report}"
            );
            warned += usize::from(warns);
        }
    }
    assert!(warned >= 5, "only {warned} warnings");
}

#[test]
fn counts_say_where_they_are_lower_bounds() {
    for (figure, is_lower) in [
        ("untimed\nP1: W(x)1 R(x)NIL\nP2: W(x)2\n", true),
        ("untimed\nP1: W(x)1 R(x)NIL\nP2: W(y)2\n", false),
        ("P1: W(x)1 R(x)NIL\nP2:               W(x)2\n", false),
    ] {
        let folder = folder(&[("run", figure)]);
        assert_eq!(said(&run(&folder, "profile run")).contains("lower bounds"), is_lower, "{figure}");
        assert_eq!(
            said(&run(&folder, "check -m causal run")).contains("at least 1 of"),
            is_lower,
            "{figure}"
        );
    }
}
