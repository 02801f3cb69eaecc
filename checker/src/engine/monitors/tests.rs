//! Compares every monitor with the search, and on short histories with an enumeration of the definition. The histories are random
//! and small, and most values are inserted once. Every certificate goes through its verifier.
//!
//! `TRIBUNAL_CASES` sets the number of histories per data type.

mod coarse;
pub(super) mod ends;
pub(super) mod random;

use crate::engine::Options;
use crate::engine::linearizable::search_alone;
use crate::engine::tests::small::check;
use crate::evidence::{Certificate, Refutation};
use crate::history::History;
use crate::limits::{Limits, Stop};
use crate::model::Model;
use crate::naive::{NaiveOptions, judge};
use crate::spec::SpecKind;
use crate::verdict::{Decision, Unknown};
use random::{Random, history};
use rayon::prelude::*;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

/// The memory limit of a check, in bytes. Where no monitor applies, a few of the longer histories are too hard for the search.
const MEMORY: u64 = 1 << 26;

/// Checks random histories. The monitor must decide at least `share` percent.
fn agree(kind: SpecKind, share: u64) {
    let cases = tribunal_tiers::cases::<u64>(200, 200);
    let judged = (0..cases).into_par_iter().flat_map_iter(|seed| {
        let mut random = Random::new(seed);
        // Some histories are too long to enumerate.
        let length = if seed % 4 == 3 { 9 + random.below(14) } else { 2 + random.below(7) };
        let history = history(kind, length, &mut random);
        [Model::Linearizable, Model::Strict].map(|model| one(kind, seed, &history, model))
    });
    // Counts: decided by the monitor, violated, too hard.
    let count = |verdict: Option<(bool, bool)>| match verdict {
        Some((by_monitor, is_violated)) => [u64::from(by_monitor), u64::from(is_violated), 0],
        None => [0, 0, 1],
    };
    let sum = |a: [u64; 3], b: [u64; 3]| std::array::from_fn(|at| a[at] + b[at]);
    let [monitored, violated, hard] = judged.map(count).reduce(|| [0; 3], sum);
    let all = 2 * cases;
    println!("{kind}: {all} verdicts, {monitored} by the monitor, {violated} violated, {hard} too hard");
    assert!(hard * 1000 <= all, "{kind}: {hard} of {all} are too hard");
    assert!(monitored * 100 >= all * share, "{kind}: {monitored} of {all} decided by the monitor");
    assert!(violated * 10 > all && violated * 10 < all * 9, "{kind}: {violated} of {all} are violated");
}

/// Whether the monitor decided, and whether it is violated; `None` if it is too hard.
fn one(kind: SpecKind, seed: u64, history: &History, model: Model) -> Option<(bool, bool)> {
    let said = || format!("{kind} {model} seed {seed}\n{}", random::text(history));
    let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
    let naive = (history.len() <= 8)
        .then(|| judge(history, model, &options).unwrap_or_else(|error| panic!("{error}: {}", said())));
    let limits = Limits { memory: Some(MEMORY), ..Limits::default() };
    let options = Options { spec: Some(kind), limits, ..Options::default() };
    let found = check(history, model, &options).expect("naive could judge it");
    let mut exhausted = false;
    let (consistent, certificate) = match &found.verdict {
        Decision::Consistent(witness) => (true, Certificate::Witness(witness.clone())),
        Decision::Violated(refutation) => {
            exhausted = naive.is_none() && matches!(refutation, Refutation::Core { exhausted: true, .. });
            (false, Certificate::Refutation(refutation.clone()))
        }
        Decision::Unknown(Unknown { reason: Stop::Memory, .. }) if naive.is_none() => return None,
        Decision::Unknown(unknown) => panic!("{unknown:?}: {}", said()),
    };
    if let Some(naive) = naive {
        assert_eq!(consistent, naive.is_consistent(), "{certificate:?}: {}", said());
    }
    if let Some(searched) = search_alone(history, model, kind) {
        assert_eq!(consistent, searched, "{}", said());
    }
    if !exhausted {
        let limits = Limits { memory: Some(16 * MEMORY), ..Limits::default() };
        let verified =
            verify(history, model, kind, &certificate, &VerifyOptions { limits, ..VerifyOptions::default() });
        assert_eq!(verified, Ok(Verification::Verified), "{certificate:?}: {}", said());
    }
    Some((found.method == "monitor", !consistent))
}

#[test]
fn register() {
    agree(SpecKind::Register, 70);
}

#[test]
fn counter() {
    agree(SpecKind::Counter, 70);
}

#[test]
fn set() {
    agree(SpecKind::Set, 70);
}

#[test]
fn mutex() {
    agree(SpecKind::Mutex, 40);
}

#[test]
fn semaphore() {
    agree(SpecKind::Semaphore, 50);
}

#[test]
fn queue() {
    agree(SpecKind::Queue, 85);
}

#[test]
fn stack() {
    agree(SpecKind::Stack, 85);
}

#[test]
fn append_list() {
    agree(SpecKind::AppendList, 70);
}

#[test]
fn priority_queue() {
    agree(SpecKind::PriorityQueue, 85);
}

#[test]
fn bag() {
    agree(SpecKind::Bag, 70);
}

#[test]
fn at_least_once() {
    agree(SpecKind::AtLeastOnce, 60);
}

#[test]
fn ids() {
    agree(SpecKind::Ids, 90);
}

#[test]
fn growing_ids() {
    agree(SpecKind::GrowingIds, 90);
}

#[test]
fn reentrant_mutex() {
    agree(SpecKind::ReentrantMutex, 10);
}
