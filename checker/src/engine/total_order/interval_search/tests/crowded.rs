//! Both searches on histories with many concurrent operations. Holding states must not lose an answer.

use super::super::breadth::{Breadth, Progress};
use super::super::context::Context;
use super::super::depth::Depth;
use super::super::lost_values::Tokens;
use super::{Action, int, numbered, random};
use crate::engine::tests::small;
use crate::history::OpId;
use crate::limits::Meter;
use crate::problem::{Item, Problem};
use crate::spec::{RecordedSpec, Register, RegisterOp, RegisterRet, SequentialSpec};
use std::sync::atomic::AtomicBool;

/// Up to 28 operations on up to six values, in real order except for a few results. Shorter histories find too few errors.
fn history(below: &mut dyn FnMut(u64) -> u64) -> (Vec<Item>, Vec<Action>) {
    let (values, operations, long, cas) = (2 + below(5), 9 + below(20), 2 + below(30), below(4));
    let (mut items, mut actions, mut state) = (Vec::new(), Vec::<Action>::new(), 0);
    for op in 0..operations {
        let (value, is_wrong) = (below(values) as u8, below(10) == 0);
        let seen = if is_wrong { below(values) as u8 } else { state };
        let action = match below(4 + cas) {
            0 | 1 => (RegisterOp::Read, Some(RegisterRet::Value(int(seen)))),
            2 | 3 => (RegisterOp::Write(int(value)), Some(RegisterRet::Written)),
            _ => (RegisterOp::Cas(int(seen), int(value)), Some(RegisterRet::Swapped(true))),
        };
        if action.0 != RegisterOp::Read {
            state = value;
        }
        let number = numbered(&mut actions, action);
        let moment = 4 * op as i64;
        let (start, end) = (moment - below(long) as i64, moment + below(long) as i64);
        items.push(Item { op: OpId(op as u32), action: number, start, end: Some(end), after: None });
    }
    (items, actions)
}

#[test]
fn what_is_held_costs_no_answer() {
    let mut below = random();
    let (mut found, rounds) = (0, tribunal_tiers::cases(800, 4_000));
    for _ in 0..rounds {
        let (items, actions) = history(&mut below);
        let (problem, meter, register) =
            (Problem::new(&items), Meter::unlimited(), Register { initial: int(0) });
        let machine = register.machine(&actions, &meter).unwrap();
        let observer: Vec<bool> =
            actions.iter().map(|(op, ret)| register.observes(op, ret.as_ref())).collect();
        let tokens = Tokens::default();
        let cx = Context::new(&problem, &*machine, &observer, &tokens, &meter).at(&small::PACE);
        let deep = Depth::<[u64; 1]>::new(cx).run(u64::MAX).unwrap();
        let mut breadth = Breadth::<[u64; 1]>::new(cx, problem.pools());
        let wide = breadth.run(u64::MAX, &AtomicBool::new(false)).unwrap();
        let event = |progress: &Progress| match progress {
            Progress::Stuck { event, .. } => Some(*event),
            _ => None,
        };
        assert_eq!(event(&deep), event(&wide), "{items:?} {actions:?}");
        found += u32::from(event(&deep).is_none());
    }
    assert!((rounds / 10..rounds * 9 / 10).contains(&found), "{found} of {rounds} are consistent");
}
