//! A search that is stopped after any round and then resumed reaches the same verdict.

use super::{Random, random, show};
use std::sync::{Mutex, PoisonError};
use tribunal_transactions::engine::{IsolationDecision, Limits, Memory, Trial};
use tribunal_transactions::level::Level;

/// What a search knew before, and what it has learnt after each round.
#[derive(Default)]
struct Notebook {
    before: Option<Vec<u32>>,
    learnt: Mutex<Vec<Vec<u32>>>,
}

impl Memory for Notebook {
    fn before(&self) -> Option<Vec<u32>> {
        self.before.clone()
    }

    fn is_asked(&self) -> bool {
        true
    }

    fn keep(&self, learnt: Vec<u32>) {
        self.learnt.lock().unwrap_or_else(PoisonError::into_inner).push(learnt);
    }
}

fn judge(trial: &Trial<'_>, level: Level, before: Option<Vec<u32>>) -> (IsolationDecision, Vec<Vec<u32>>) {
    let notebook = Notebook { before, ..Notebook::default() };
    let verdict = trial.judge(level, Limits { memory: Some(&notebook), ..Limits::default() });
    (verdict, notebook.learnt.into_inner().unwrap())
}

#[test]
#[ignore = "slow: few histories need a second round"]
fn a_search_goes_on_from_any_of_its_rounds() {
    let mut rounds = 0;
    for seed in 0..tribunal_tiers::cases(300, 300) {
        let history = random::history(&mut Random(seed), 7);
        let trial = Trial::new(&history).unwrap();
        for &level in Level::ALL {
            let (expected, learnt) = judge(&trial, level, None);
            for before in learnt {
                let (found, _) = judge(&trial, level, Some(before));
                assert_eq!(found, expected, "seed {seed}: {level}\n{}", show(&history));
                rounds += 1;
            }
        }
    }
    assert!(rounds > 0, "no search took more than one round");
}
