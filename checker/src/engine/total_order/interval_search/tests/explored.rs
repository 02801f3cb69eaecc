//! The search under a scheduler that explores how its threads interleave: whatever they do, the answer is the same.

use super::super::context::Context;
use super::super::lost_values::Tokens;
use super::super::portfolio::{self, Searched};
use super::super::refinement::Refinement;
use super::super::usage::{UNUSED, UsageTable};
use super::{Action, int};
use crate::engine::tests::small;
use crate::history::OpId;
use crate::limits::Meter;
use crate::problem::{Item, Problem};
use crate::spec::{Interned, Register, RegisterOp, RegisterRet, SequentialSpec};
use crate::sync::{self, explored};
use std::sync::atomic::AtomicBool;

/// Writes at once, some of them without return, then reads one after the other, of which the last cannot be placed if it
/// is `stale`.
fn crowd(stale: bool) -> (Vec<Item>, Vec<Action>) {
    let write = |value| (RegisterOp::Write(int(value)), Some(RegisterRet::Written));
    let read = |value| (RegisterOp::Read, Some(RegisterRet::Value(int(value))));
    let mut calls: Vec<(Action, i64, Option<i64>)> =
        (1..7).map(|value| (write(value), 0, Some(100 + i64::from(value)))).collect();
    calls.extend([8, 8, 9].map(|value| (write(value), 0, None)));
    let last = if stale { 3 } else { 8 };
    let reads = [8, 3, 5, 9, 8, last].into_iter().zip(1_i64..);
    calls.extend(reads.map(|(value, time)| (read(value), 10 * time, Some(10 * time + 5))));
    let (mut items, mut actions): (Vec<Item>, Vec<Action>) = (Vec::new(), Vec::new());
    for (index, (action, start, end)) in calls.into_iter().enumerate() {
        // Equal operations are one action. Equal operations without return are one class.
        let number = actions.iter().position(|other| *other == action).unwrap_or_else(|| {
            actions.push(action);
            actions.len() - 1
        });
        items.push(Item { op: OpId(index as u32), action: number as u32, start, end, after: None });
    }
    (items, actions)
}

/// The answer of both searches in turns, the answer of breadth first alone, and how many configurations the latter made.
fn answers(stale: bool) -> (Searched, bool, u64) {
    let (items, actions) = crowd(stale);
    let (problem, meter, register) = (Problem::new(&items), Meter::unlimited(), Register { initial: int(0) });
    let machine = Interned::new(&register, &actions, &meter).unwrap();
    let observer: Vec<bool> = actions.iter().map(|(op, ret)| register.observes(op, ret.as_ref())).collect();
    let tokens = Tokens::default();
    let cx = Context::new(&problem, &machine, &observer, &tokens, &meter).at(&small::PACE);
    let mut breadth = Refinement::<[u64; 1]>::new(cx);
    let progress = breadth.run(u64::MAX, &AtomicBool::new(false)).unwrap();
    let found = matches!(progress, super::Progress::Found(_));
    (portfolio::search(cx, portfolio::NO_EARLY_REFUTATION).unwrap(), found, breadth.progress().1)
}

#[test]
fn every_interleaving_gives_the_same_answer() {
    for stale in [false, true] {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(1).build().unwrap();
        let expected = pool.install(|| answers(stale));
        assert_eq!(matches!(expected.0, Searched::Found(_)), !stale);
        assert_eq!(expected.1, !stale);
        assert!(expected.2 > 500, "enough to share: {} configurations", expected.2);
        explored::explore(7, tribunal_tiers::by_tier(1, 8), move || assert_eq!(answers(stale), expected));
    }
}

/// Usages that threads intern at the same time are the same number iff they are the same usage.
#[test]
fn usages_are_interned_once_in_every_interleaving() {
    explored::explore(11, 500, || {
        let table = UsageTable::new();
        let orders = [[1, 2, 1], [2, 1, 1], [1, 1, 2], [2, 2, 1]];
        let made =
            sync::map(&orders, |order| order.iter().fold(UNUSED, |usage, &class| table.with(usage, class)));
        assert!(made[..3].iter().all(|&usage| usage == made[0]) && made[3] != made[0]);
        let counts: Vec<_> =
            made.iter().map(|&usage| (table.count(usage, 1), table.count(usage, 2))).collect();
        assert_eq!(counts, [(2, 1), (2, 1), (2, 1), (1, 2)]);
    });
}
