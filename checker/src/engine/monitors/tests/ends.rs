//! Deques and ordered sets that are used at their ends, with peeks.

use super::one;
use super::random::Random;
use crate::engine::{Options, check};
use crate::evidence::{Certificate, Refutation};
use crate::history::{Function, History, HistoryBuilder, Operation, Outcome, Value};
use crate::model::Model;
use crate::naive::{NaiveOptions, judge};
use crate::spec::SpecKind::{self, Deque, OrderedSet};
use crate::spec::named::{record_answer, record_call};
use crate::verdict::Decision;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

/// A data type, and the calls to choose from.
type Usage = (SpecKind, &'static [&'static str]);

const CONTAINERS: [Usage; 5] = [
    (Deque, &["push-back", "pop-back", "peek-back"]),
    (Deque, &["push-front", "push-front", "pop-front", "peek-front"]),
    (Deque, &["push-back", "pop-front", "peek-front"]),
    (OrderedSet, &["add", "poll-last", "last"]),
    (OrderedSet, &["add", "add", "poll-first", "first"]),
];
pub(crate) const BOTH_ENDS: Usage =
    (Deque, &["push-back", "push-front", "pop-back", "pop-front", "peek-front"]);

/// A run with unique values. About `overlap` calls are in flight, `lost` percent time out, and `wrong` percent find any value.
pub(crate) fn run(
    (kind, names): Usage,
    [length, overlap, lost, wrong]: [u64; 4],
    random: &mut Random,
) -> History {
    let definition = kind.definition().unwrap();
    let (mut builder, mut held) = (HistoryBuilder::new(), Vec::new());

    for moment in 0..length {
        let name = names[random.below(names.len() as u64) as usize];
        let inserts = name.starts_with("push") || name == "add";
        let (is_lost, new) = (random.chance(lost), (random.below(100) * length + moment) as i64);
        let place = match name {
            _ if !inserts && random.chance(wrong) => random.below(held.len() as u64 + 1) as usize,
            "add" => held.partition_point(|&other| other < new),
            "push-back" => held.len(),
            _ if name.ends_with("back") || name.ends_with("last") => held.len().saturating_sub(1),
            _ => 0,
        };

        let found = held.get(place).map_or(Value::NULL, |&value| builder.int(value));
        let has_effect = !random.chance(if is_lost { 50 } else { wrong / 8 });
        if has_effect && inserts {
            held.insert(place, new);
        } else if has_effect && name.starts_with("po") && place < held.len() {
            held.remove(place);
        }

        let call = definition.call(name).unwrap();
        let (argument, result) = if inserts { (builder.int(new), Value::TRUE) } else { (Value::NULL, found) };
        let mut micros = record_call(definition, call, Value::NULL, argument, &mut builder).unwrap();
        let mut answer = None;
        if !is_lost {
            (micros[3].value, answer) = record_answer(call, result, &builder).unwrap();
        }

        let operation = Operation {
            answer,
            outcome: if is_lost { Outcome::Info } else { Outcome::Ok },
            start: Some((moment + random.below(overlap + 1)) as i64),
            end: (!is_lost).then(|| (moment + overlap + random.below(overlap + 1)) as i64),
            ..Operation::new(builder.process_int(moment as i64), Function::Call, &micros)
        };
        builder.push(&operation).unwrap();
    }
    builder.finish().unwrap()
}

/// Whether a history is linearizable. That must need no search, and the evidence must be verified.
fn holds(history: &History, kind: SpecKind) -> bool {
    let mut options = Options { spec: Some(kind), ..Options::default() };
    options.limits.memory = Some(super::MEMORY);
    let found = check(history, Model::Linearizable, &options).unwrap();
    assert_eq!(found.method, "monitor");

    let certificate = match found.verdict {
        Decision::Consistent(witness) => Certificate::Witness(witness),
        Decision::Violated(refutation) => Certificate::Refutation(refutation),
        Decision::Unknown(unknown) => panic!("{unknown:?}"),
    };
    let verified = verify(history, Model::Linearizable, kind, &certificate, &VerifyOptions::default());
    assert_eq!(verified, Ok(Verification::Verified), "{certificate:?}");
    matches!(certificate, Certificate::Witness(_))
}

#[test]
fn short_histories_get_the_verdict_of_the_enumerator_and_of_the_search() {
    for usage in CONTAINERS.into_iter().chain([BOTH_ENDS]) {
        let (count, mut violated) = (cases::<u64>(60, 600), 0);
        for seed in 0..count {
            let random = &mut Random::new(seed);
            let (length, wrong) = if seed % 3 == 0 { (20, 25) } else { (8, 60) };
            let history = run(usage, [length, random.below(4), 15 * (seed % 2), wrong], random);
            violated += u64::from(one(usage.0, seed, &history, Model::Linearizable).unwrap().1);
        }
        assert!(0 < violated && violated < count, "{usage:?}: {violated} of {count}");
    }
}

#[test]
fn hundreds_of_overlapping_calls_need_no_search() {
    for (seed, usage) in (0..cases::<u64>(1, 4)).flat_map(|seed| CONTAINERS.map(|usage| (seed, usage))) {
        let random = &mut Random::new(seed);
        assert!(holds(&run(usage, [1000, 200, 0, 0], random), usage.0));
        assert!(holds(&run(usage, [1000, 30, 2, 0], random), usage.0));
        assert!(!holds(&run(usage, [1000, 10, 0, 30], random), usage.0));
    }
}

#[test]
fn lost_pops_at_both_ends_need_no_search() {
    for seed in 0..cases(2, 10) {
        assert!(holds(&run(BOTH_ENDS, [400, 3, 4, 0], &mut Random::new(seed)), Deque));
    }
}

#[test]
fn no_part_of_a_consistent_history_is_verified_as_a_violation() {
    for (seed, usage) in
        (0..cases::<u64>(40, 400)).flat_map(|seed| [(seed, BOTH_ENDS), (seed, CONTAINERS[3])])
    {
        let (random, kind) = (&mut Random::new(seed), usage.0);
        let history = run(usage, [7, 1, 20, 0], random);
        let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
        assert!(judge(&history, Model::Linearizable, &options).unwrap().is_consistent());

        let part = history.ops().filter(|_| random.chance(70)).collect();
        let forged = Certificate::Refutation(Refutation::core(part, false));
        let verified = verify(&history, Model::Linearizable, kind, &forged, &VerifyOptions::default());
        assert_ne!(verified, Ok(Verification::Verified), "seed {seed}: {forged:?}");
    }
}
