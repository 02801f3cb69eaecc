//! What a violation says is verified, and is refused for the history before the mistake was injected.

use crate::plant::{plant, plant_in_leased};
use crate::random::{self, Ask, Asked, Draft, Random, Reply};
use std::collections::BTreeMap;
use tribunal_versions::claims::of_store;
use tribunal_versions::{
    Answer, Builder, Done, End, Entry, Fault, History, Limits, Mismatch, Operation, Outcome, Query, Range,
    Request, Step, Verdict, Violation, judge,
};

/// A correct history, and the same with a mistake.
fn right_and_wrong(random: &mut Random, is_leased: bool) -> (History, Draft) {
    let operations = if is_leased { 3 + random.index(3) } else { 1 + random.index(8) };
    let draw = if is_leased { random::leased_draft } else { random::draft };
    let spoil = if is_leased { plant_in_leased } else { plant };

    let mut draft = draw(random, operations);
    let right = draft.build();
    spoil(random, &mut draft);
    (right, draft)
}

#[test]
fn true_violations_pass_and_forged_ones_do_not() {
    let cases = tribunal_tiers::cases(800, 4000);
    // By kind: how many were confirmed, and how many were left open.
    let (mut kinds, mut wrong) = (BTreeMap::<String, [u32; 2]>::new(), BTreeMap::new());

    for seed in 0..cases {
        let is_leased = seed % 3 == 2;
        let (right, draft) = right_and_wrong(&mut Random::new(seed), is_leased);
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
        if let (Fault::Answer(_), &[reader, _]) = (found.fault, &found.operations[..]) {
            let idle = draft.asked.iter().position(|asked| !matches!(asked.ask, Ask::Txn(..)));
            let forged = idle.map(|idle| Violation { operations: vec![reader, idle], ..found.clone() });
            if forged.is_some_and(|forged| of_store(&history, &forged) == Some(true)) {
                fail("passes with a writer that put nothing");
            }
        }

        // Leases leave much open by design, so those histories do not count against the verifier.
        if !is_leased {
            kinds.entry(kind).or_default()[usize::from(answer.is_none())] += 1;
        }
    }

    println!("{kinds:?}");
    assert!(wrong.is_empty(), "{}", Vec::from_iter(wrong.into_values()).join("\n\n"));
    let [confirmed, open] = [0, 1].map(|at| kinds.values().map(|counts| counts[at]).sum::<u32>());
    assert!(kinds.len() > 15 && confirmed > 4 * open, "{kinds:?}");
}

#[test]
fn a_second_reader_of_a_put_without_a_grant_refutes_nothing() {
    let (keys, values) = random::names(&mut Builder::new());
    let put = |key, lease| Step::Put { key, value: values[1], lease };
    let write = Asked {
        call: 0,
        end: 1,
        ask: Ask::Txn(Vec::new(), vec![put(keys[0], 9), put(keys[1], 0)], Vec::new()),
        reply: Reply::Txn(2, false, vec![Done::default(); 2], Vec::new()),
    };
    let entries = [0, 1].map(|at| Entry { key: keys[at], value: values[1], modified: 2, version: 1 });
    let all = Query { range: Range { start: keys[0], end: End::Open }, limit: 0, keys_only: false };
    let read = Asked { call: 2, end: 3, ask: Ask::Range(all, 0), reply: Reply::Range(2, entries.into(), 2) };
    let history = Draft { asked: vec![write, read.clone(), read], watched: Vec::new() }.build();

    let Verdict::Violated(found) = judge(&history, &Limits::default()) else { panic!("it passes") };
    assert_eq!(of_store(&history, &found), None);

    // The other key has no lease, so the same claim about it is certainly false.
    let fault = Fault::Answer(Mismatch::Entry { told: entries[1], held: None });
    assert_eq!(of_store(&history, &Violation { fault, key: Some(keys[1]), ..found }), Some(false));
}

/// The sentence about a compaction of revision 5 in an empty store, after the verifier has confirmed it.
fn sentence_of_compaction(outcome: Outcome<'_>) -> String {
    let mut builder = Builder::new();
    builder.push(&Operation { client: 0, call: 0, end: 1, request: Request::Compact(5), outcome }).unwrap();
    let history = builder.finish();
    let Verdict::Violated(found) = judge(&history, &Limits::default()) else { panic!("{outcome:?} passes") };

    assert_eq!(of_store(&history, &found), Some(true));
    assert_eq!(of_store(&history, &Violation { revision: 6, ..found.clone() }), Some(false));
    found.sentence(&history)
}

#[test]
fn a_compaction_beyond_the_last_revision_is_said_to_have_succeeded() {
    assert_eq!(
        sentence_of_compaction(Outcome::Answered(None, Answer::Done)),
        "P0's compaction of revision 5 succeeded, but all writes together reach 1"
    );
}

#[test]
fn a_refused_compaction_is_blamed_for_the_revision_that_it_answered() {
    assert_eq!(
        sentence_of_compaction(Outcome::Answered(Some(2), Answer::Future)),
        "P0's compaction of revision 5 answered revision 2, but all writes together reach 1"
    );
}
