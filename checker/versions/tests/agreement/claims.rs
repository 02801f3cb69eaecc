//! What a violation says is verified, and is refused for the history before the mistake was injected.

use crate::plant::plant;
use crate::random::{self, Random};
use std::collections::BTreeMap;
use tribunal_versions::claims::of_store;
use tribunal_versions::{Limits, Verdict, Violation, judge};

/// Rare histories: a compaction of a revision that nobody made, and an event before a put with a lease.
const RARE_SEEDS: [u64; 2] = [17_041, 42_325];

#[test]
fn true_violations_pass_and_forged_ones_do_not() {
    let cases = tribunal_tiers::cases(800, 4000);
    // By kind: how many were confirmed, and how many were left open.
    let (mut kinds, mut wrong) = (BTreeMap::<String, [u32; 2]>::new(), BTreeMap::new());

    for seed in (0..cases).chain(RARE_SEEDS) {
        let random = &mut Random::new(seed);
        let operations = 1 + random.index(8);
        let mut draft = random::draft(random, operations);
        let right = draft.build();
        if !draft.asked.is_empty() {
            plant(random, &mut draft);
        }
        let history = draft.build();
        let Verdict::Violated(found) = judge(&history, &Limits::default()) else { continue };

        let kind = format!("{:?}", found.fault).split([' ', '{']).next().unwrap().to_owned();
        let mut fail = |how: &str| {
            let text = format!("seed {seed}: {how}: {}\n{found:?}\n{draft:?}", found.sentence(&history));
            let shortest = wrong.entry(format!("{kind} {how}")).or_insert_with(|| text.clone());
            if text.len() < shortest.len() {
                *shortest = text;
            }
        };

        let answer = of_store(&history, &found);
        if answer == Some(false) {
            fail("is refuted");
        }
        let exists =
            found.operations.iter().all(|&op| op < right.len()) && found.watch < Some(right.watch_count());
        if exists && of_store(&right, &found) == Some(true) {
            fail("passes for a correct history");
        }
        if of_store(&history, &Violation { revision: 1 << 40, ..found.clone() }) == Some(true)
            && kind != "NoRevision"
        {
            fail("passes with another revision");
        }
        kinds.entry(kind).or_default()[usize::from(answer.is_none())] += 1;
    }

    println!("{kinds:?}");
    assert!(wrong.is_empty(), "{}", Vec::from_iter(wrong.into_values()).join("\n\n"));
    let [confirmed, open] = [0, 1].map(|at| kinds.values().map(|counts| counts[at]).sum::<u32>());
    assert!(kinds.len() > 15 && confirmed > 4 * open, "{kinds:?}");
}
