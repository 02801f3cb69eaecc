//! Checks that are interrupted and resumed give the same results as uninterrupted ones.

use super::agreement::{Random, Recipe, random};
use super::small::{check, resume};
use crate::engine::Options;
use crate::history::History;
use crate::isolation::Level;
use crate::limits::{Limits, SavedSearches};
use crate::model::{Guarantees, Model};
use crate::spec::SpecKind;
use crate::testing::crashing;
use std::sync::Arc;
use std::time::Duration;
use tribunal_tiers::cases;

/// Interrupts a check a few times, early or late, and resumes it. Returns whether it saved anything to resume from.
fn disturb(history: &History, model: Model, options: &Options, seed: u64) -> bool {
    let expected = check(history, model, options).unwrap();
    let mut searches = Arc::new(SavedSearches::default());
    for round in 1..5 {
        let timeout = Some(Duration::from_micros(seed * 31 % 97 * round * 3));
        let limits = Limits { timeout, ..Limits::default() };
        let _ = resume(history, model, &Options { limits, ..options.clone() }, &searches);
        // Another run has only the saved bytes.
        searches = Arc::new(searches.states().into_iter().collect());
    }
    assert_eq!(resume(history, model, options, &searches).unwrap(), expected, "{model} seed {seed}");
    !searches.states().is_empty()
}

/// The procedures for one order of everything, each on histories that are hard enough to be saved.
#[test]
#[ignore = "slow: ends checks by timeouts"]
fn a_check_that_was_ended_gives_the_same() {
    let kinds =
        [SpecKind::Register, SpecKind::MultiRegister, SpecKind::Queue, SpecKind::Set, SpecKind::Counter];
    let models = [
        Model::Linearizable,
        Model::Sequential,
        Model::DurableLinearizable,
        Model::BufferedDurableLinearizable,
    ];
    let mut saved = 0;
    for seed in 0..cases::<u64>(150, 150) {
        let kind = kinds[seed as usize % kinds.len()];
        let history = crashing(kind, 12 + seed % 20, seed);
        let options = Options { spec: Some(kind), ..Options::default() };
        saved += models.iter().filter(|&&model| disturb(&history, model, &options, seed)).count();
    }
    assert!(saved > 0, "no search took long enough");
}

/// The procedures for several orders, and for transactions, where values repeat: assumed sources, and the search.
#[test]
#[ignore = "slow: ends checks by timeouts"]
fn a_check_of_several_orders_that_was_ended_gives_the_same() {
    let level = |name| Model::Isolation(Level::from_name(name).unwrap());
    let models = [
        Model::Causal,
        Model::CausalConvergent,
        Model::Processor,
        Model::Fifo,
        Model::Cache,
        Model::Weak,
        Model::Session(Guarantees::ALL),
        level("serializable"),
        level("snapshot-isolation"),
    ];
    let mut saved = vec![0; models.len()];
    for seed in 1..=cases::<u64>(60, 60) {
        let (operations, cas) = if seed % 2 == 0 { (14, 20) } else { (40, 0) };
        let recipe =
            Recipe { operations, processes: 4, keys: 2, values: 3, cas, info: 10, syncs: 0, timed: false };
        let history = random(&mut Random(seed << 32), recipe);
        for (saved, &model) in saved.iter_mut().zip(&models) {
            *saved += usize::from(disturb(&history, model, &Options::default(), seed));
        }
    }
    // A few transactions are checked quickly.
    assert!(saved[..7].iter().all(|&saved| saved > 0), "a search left nothing: {saved:?}");
}
