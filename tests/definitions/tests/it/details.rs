//! Compares the isolation levels with the definitions on sums, failed compare-and-sets and versions.

use crate::agree::{LEVELS, other_doors};
use rayon::prelude::*;
use std::sync::atomic::{AtomicU64, Ordering};
use tribunal::Model;
use tribunal_checker::advice::Notice;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, with_details};
use tribunal_definitions::levels::explains_details;
use tribunal_definitions::record::History;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Answer {
    Pass,
    Doubt,
    Violated,
}

/// `None` if the model does not apply.
fn answer(text: &str, model: &str) -> Option<Answer> {
    let read = read_bytes(text.as_bytes(), "case", &ReadOptions::new()).expect("it is JSON");
    let history = read[0].history.as_ref().expect("a history");
    let judgement = check(history, Model::from_name(model).expect("a model"), &Options::default()).ok()?;
    let is_doubted = judgement.notes.iter().any(|note| matches!(note, Notice::Warning(_)));
    Some(match judgement.verdict {
        Decision::Consistent(_) if is_doubted => Answer::Doubt,
        Decision::Consistent(_) => Answer::Pass,
        Decision::Violated(_) => Answer::Violated,
        Decision::Unknown(unknown) => panic!("{model} is unknown: {}\n{text}", unknown.reason),
    })
}

#[test]
fn a_level_passes_only_what_explains_every_result() {
    let differences = Differences::default();
    let right = AtomicU64::new(0);
    let doubted = AtomicU64::new(0);
    (0..cases(150, 3_000)).into_par_iter().for_each(|seed| {
        let text = with_details(&mut Random(seed << 8));
        let recorded = History::read(&text);
        // Without a transaction, the rules of the equal core models apply to ties and to failed compare-and-sets.
        if !text.contains("txn") && (text.contains("version") || text.contains("cas")) {
            return;
        }
        for level in LEVELS {
            let Some(said) = answer(&text, level) else { continue };
            let holds = explains_details(&recorded, level);
            right.fetch_add(holds.into(), Ordering::Relaxed);
            doubted.fetch_add((holds && said == Answer::Doubt).into(), Ordering::Relaxed);
            if said == if holds { Answer::Violated } else { Answer::Pass } {
                differences.add(format!("{level}: {said:?}"), &text);
            }
        }
    });
    differences.tell(|_, text| text.to_owned());

    let [right, doubted] = [right, doubted].map(AtomicU64::into_inner);
    assert!(doubted * 20 < right, "{doubted} of {right} correct histories are doubted");
}

#[test]
fn equal_models_have_the_same_verdict() {
    let pairs = [
        ["strict-serializable", "linearizable"],
        ["strong-session-serializable", "sequential"],
        ["transactional-causal", "causal-convergent"],
    ];
    let differences = Differences::default();
    (0..cases(300, 6_000)).into_par_iter().for_each(|seed| {
        let text = with_details(&mut Random(seed << 8 | 1));
        // Single increments have a causal model of their own.
        let pairs = if text.contains("\"inc\"") { &pairs[..2] } else { &pairs };
        for pair in pairs {
            if let [Some(level), Some(core)] = pair.map(|model| answer(&text, model))
                && level != core
                && ![level, core].contains(&Answer::Doubt)
            {
                differences.add(format!("{pair:?}: {level:?} and {core:?}"), &text);
            }
        }
    });
    differences.tell(|_, text| text.to_owned());
}

#[test]
fn every_command_says_the_same() {
    let differences = Differences::default();
    (0..cases(10, 600)).into_par_iter().for_each(|seed| {
        let text = with_details(&mut Random(seed << 8 | 2));
        other_doors(&text, LEVELS).into_iter().for_each(|what| differences.add(what, &text));
    });
    differences.tell(|_, text| text.to_owned());
}
