//! Weak, release and entry consistency with every feature of a `mutex`: refusals, leases, fences, shared holds, crashes and timeouts.

use crate::agree::{compare, other_doors};
use crate::counterexamples::{faults, objects};
use crate::procedures::judged;
use rayon::prelude::*;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Locking, Random, locked};
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;
use tribunal_tiers::cases;

pub(crate) const MODELS: &[&str] = &["weak", "release", "entry"];

/// A run that is short enough to be enumerated. About a third are violated.
pub(crate) fn short(random: &mut Random) -> String {
    let length = 4 + random.below(7);
    let (lies, stale) = random.one(&[(0, 700), (0, 700), (60, 300), (150, 0), (300, 300)]);
    let shape = Locking { lies, stale, ..Locking::any(random, length) };
    locked(random, shape)
}

/// Collects the faults that `find` sees in the history of each seed.
fn assert_no_faults(seeds: u64, make: fn(&mut Random) -> String, find: fn(&str) -> Vec<String>) {
    let differences = Differences::default();
    (0..seeds).into_par_iter().for_each(|seed| {
        let text = make(&mut Random(seed << 8));
        for fault in find(&text) {
            differences.add(fault.replace(char::is_numeric, ""), &text);
        }
    });
    differences.tell(|_, text| text.to_owned());
}

#[test]
fn check_says_what_the_definitions_say() {
    compare(MODELS, 10 * cases(20, 400), &|seed| vec![("locks".into(), short(&mut Random(seed << 8)))]);
}

#[test]
fn the_solver_alone_says_the_same() {
    assert_no_faults(5 * cases(20, 400), short, |text| {
        let is_wrong = |model: &&&str| {
            let holds = satisfies(&History::read(text), model) == Some(true);
            judged(text, model, &["sync-order"]).0 != if holds { "consistent" } else { "violated" }
        };
        MODELS.iter().filter(is_wrong).map(|model| format!("{model} without sync-order")).collect()
    });
}

#[test]
fn every_command_says_the_same() {
    assert_no_faults(2 * cases(20, 200), short, |text| other_doors(text, MODELS));
}

#[test]
fn a_correct_service_passes() {
    let make = |random: &mut Random| {
        let length = random.one(&[20, 60, 200]);
        let shape = Locking { processes: 2 + random.below(4) as usize, ..Locking::any(random, length) };
        locked(random, shape)
    };
    assert_no_faults(cases(20, 200), make, |text| {
        let fault = |model: &str| {
            let (verdict, _) = judged(text, model, &["nothing"]);
            // Without times, the order of the holds may take a long search.
            let is_excused = verdict == "unknown" && !text.contains("start");
            Some(format!("{model}: {verdict}")).filter(|_| verdict != "consistent" && !is_excused)
        };
        ["release", "entry"].into_iter().filter_map(fault).collect()
    });
}

#[test]
fn counterexamples_are_violated_and_certified() {
    let make = |random: &mut Random| {
        let length = random.one(&[10, 20, 40]);
        let (lies, stale) = random.one(&[(0, 300), (30, 0)]);
        let shape = Locking { lies, stale, ..Locking::any(random, length) };
        locked(random, shape)
    };
    assert_no_faults(cases(20, 200), make, |text| {
        // With many timeouts a counterexample is too large for a report, which then shows only the operations of its proof.
        let is_fault =
            |fault: &&&str| !(text.contains("info") && **fault == "shrink writes other operations");
        let mut found = Vec::new();
        for model in MODELS {
            let result = objects(&format!("check --certificates inline -m {model}"), text).remove(0);
            match result["verdict"].as_str() {
                Some("consistent") => {}
                Some("violated") => {
                    found.extend(
                        faults(text, model, &result)
                            .iter()
                            .filter(is_fault)
                            .map(|fault| format!("{model}: {fault}")),
                    );
                }
                _ => found.push(format!("{model}: {} {}", result["verdict"], result["error"])),
            }
        }
        found
    });
}
