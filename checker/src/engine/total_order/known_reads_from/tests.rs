//! The search against enumeration, on problems that the rules alone do not decide, and on histories with times.

use super::super::answer::Answer;
use super::problem::{Access, Known, NOTHING};
use crate::engine::Options;
use crate::engine::tests::small::check;
use crate::evidence::Certificate;
use crate::history::{Function, History, HistoryBuilder, Micro, OpId, Operation, Outcome as Happened, Value};
use crate::limits::Meter;
use crate::model::Model;
use crate::naive::{NaiveOptions, judge};
use crate::spec::SpecKind;
use crate::verdict::Decision;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use rustc_hash::FxHashSet;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

/// How many problems each property is tried on: `TRIBUNAL_CASES`, else few.
fn cases() -> u32 {
    tribunal_tiers::cases(256, 256)
}

/// Writes to each key, each with its own reader, all in separate chains. `before` selects pairs of writes and readers of other
/// keys. The rules allow any two writes to a key in either order.
fn open(keys: u32, writes: u32, before: &[bool]) -> Known {
    let (count, mut known) = (2 * keys * writes, Known { keys: keys as usize, ..Known::default() });
    known.items.extend(0..=count);
    known.chains.extend(0..=count);
    for item in 0..count {
        let source = if item % 2 == 0 { NOTHING } else { item - 1 };
        known.accesses.push(Access { item, key: item / 2 / writes, source, writes: source == NOTHING });
    }
    let pairs = (0..count).step_by(2).flat_map(|write| (1..count).step_by(2).map(move |read| (write, read)));
    let other = pairs.filter(|&(a, b)| known.accesses[a as usize].key != known.accesses[b as usize].key);
    known.edges = other.zip(before).filter(|(_, before)| **before).map(|(pair, _)| pair).collect();
    known
}

/// Whether an order takes the items one by one, so that each reads what its source has written last.
fn enumerate(known: &Known) -> bool {
    let count = known.len() as u32;
    let mut todo = vec![(0_u32, vec![NOTHING; known.keys])];
    let mut seen = FxHashSet::default();
    while let Some((taken, memory)) = todo.pop() {
        if taken == (1 << count) - 1 {
            return true;
        }
        if !seen.insert((taken, memory.clone())) {
            continue;
        }
        for item in (0..count).filter(|item| taken >> item & 1 == 0) {
            let Access { key, source, writes, .. } = known.accesses[item as usize];
            let is_first = known.edges.iter().all(|edge| edge.1 != item || taken >> edge.0 & 1 == 1);
            if is_first && (writes || memory[key as usize] == source) {
                let mut memory = memory.clone();
                if writes {
                    memory[key as usize] = item;
                }
                todo.push((taken | 1 << item, memory));
            }
        }
    }
    false
}

#[test]
fn choices_are_regretted_and_all_are_tried() {
    let (mut found, mut none) = (0, 0);
    let mut runner = proptest::test_runner::TestRunner::deterministic();
    let problems = (2..4_u32, prop::collection::vec(prop::bool::weighted(0.6), 24));
    for _ in 0..cases() {
        let (keys, before) = problems.new_tree(&mut runner).unwrap().current();
        let known = open(keys, 2, &before);
        let ops: Vec<OpId> = (0..known.len() as u32).map(OpId).collect();
        let outcome = super::view(&known, &ops, &Meter::unlimited(), u64::MAX, None).unwrap();
        let consistent = matches!(outcome, Answer::Order(_));
        assert_eq!(consistent, enumerate(&known), "{known:?}");
        if consistent { found += 1 } else { none += 1 }
    }
    assert!(found > 9 && none > 9, "{found} have an order, {none} have none");
}

/// An operation: its process, its accesses (key, whether it writes, which value it reads), outcome, gap before and length.
type Raw = (u8, Vec<(u8, bool, u8)>, u8, i64, i64);

fn raw() -> impl Strategy<Value = Raw> {
    let access = (0..3_u8, prop::bool::ANY, 0..6_u8);
    (0..4_u8, prop::collection::vec(access, 0..4), 0..12_u8, 0..4_i64, 0..6_i64)
}

/// Transactions that write each value once, and read a value written to the key, or `null`. With `single`, only the first access
/// is used, as a plain read, write or cas.
fn history(raw: &[Raw], single: bool) -> History {
    let mut builder = HistoryBuilder::new();
    let (mut clock, mut written) = ([0; 4], 0);
    let accesses = raw.iter().flat_map(|raw| raw.1.iter().take(if single { 1 } else { 4 }));
    let writes: Vec<(u8, i64)> = accesses.filter(|access| access.1).map(|access| access.0).zip(1..).collect();
    for (process, accesses, outcome, gap, length) in raw {
        let mut micros = Vec::new();
        for &(key, writes_it, value) in accesses.iter().take(if single { 1 } else { 4 }) {
            let mut there = writes.iter().filter(|write| write.0 == key).map(|write| write.1).cycle();
            let read = if value == 0 { None } else { there.nth(usize::from(value)) };
            let read = read.map_or(Value::NULL, |value| builder.int(value));
            let key = builder.key_text(["x", "y", "z"][usize::from(key)]);
            if !writes_it || single && value > 3 {
                micros.push(Micro::new(Function::Read, key, read));
            }
            if writes_it {
                written += 1;
                let value = builder.int(written);
                micros.push(Micro::new(Function::Write, key, value));
            }
        }
        let function = match micros.len() {
            0 if single => continue,
            1 if single => micros[0].function,
            2 if single => Function::Cas,
            _ => Function::Txn,
        };
        let process = (builder.process_int(i64::from(*process)), usize::from(*process));
        let outcome = match outcome {
            0 => Happened::Fail,
            1 | 2 => Happened::Info,
            _ => Happened::Ok,
        };
        let start = clock[process.1] + gap;
        if outcome == Happened::Ok {
            clock[process.1] = start + length;
        }
        let operation = Operation {
            outcome,
            start: Some(start),
            end: Some(start + length),
            ..Operation::new(process.0, function, &micros)
        };
        builder.push(&operation).expect("well formed");
    }
    builder.finish().expect("the clocks keep each process's operations apart")
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(cases()))]

    #[test]
    fn values_written_once(raw in prop::collection::vec(raw(), 0..9), single in prop::bool::ANY) {
        let history = history(&raw, single);
        let kind = if single { SpecKind::Register } else { SpecKind::MultiRegister };
        for model in [Model::Strict, Model::Linearizable, Model::Sequential] {
            let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
            let naive = judge(&history, model, &options).expect("it fits").is_consistent();
            let options = Options { spec: Some(kind), ..Options::default() };
            let certificate = match check(&history, model, &options).expect("it fits").verdict {
                Decision::Consistent(witness) => Certificate::Witness(witness),
                Decision::Violated(refutation) => Certificate::Refutation(refutation),
                Decision::Unknown(unknown) => panic!("{unknown:?}"),
            };
            prop_assert_eq!(matches!(certificate, Certificate::Witness(_)), naive, "{}", model);
            let verified = verify(&history, model, kind, &certificate, &VerifyOptions::default());
            prop_assert_eq!(verified, Ok(Verification::Verified), "{}: {:?}", model, certificate);
        }
    }
}
