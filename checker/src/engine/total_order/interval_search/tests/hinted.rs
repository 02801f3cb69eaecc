//! Hints guide the depth-first search through a history where it would get lost. They never change the verdict.

use super::super::breadth::Progress;
use super::super::context::Context;
use super::super::depth::Depth;
use super::super::lost_values::Tokens;
use super::super::portfolio::{self, Searched};
use super::{Action, int, numbered, random};
use crate::history::OpId;
use crate::limits::Meter;
use crate::problem::hints;
use crate::problem::{Item, Problem};
use crate::spec::{RecordedSpec, Register, RegisterOp, RegisterRet, SequentialSpec};

/// Operation `i` takes effect at `10 * i`, on a register of few values; many are under way at a time.
fn run(operations: u32) -> (Vec<Item>, Vec<Action>) {
    let mut below = random();
    let (mut items, mut actions, mut state) = (Vec::new(), Vec::<Action>::new(), 0);
    for op in 0..operations {
        let value = below(8) as u8;
        let action = match below(4) {
            0 | 1 => (RegisterOp::Read, Some(RegisterRet::Value(int(state)))),
            2 => (RegisterOp::Write(int(value)), Some(RegisterRet::Written)),
            _ => (RegisterOp::Cas(int(state), int(value)), Some(RegisterRet::Swapped(true))),
        };
        if action.0 != RegisterOp::Read {
            state = value;
        }
        let number = numbered(&mut actions, action);
        let (start, end) = (10 * i64::from(op) - below(150) as i64, 10 * i64::from(op) + below(150) as i64);
        items.push(Item { op: OpId(op), action: number, start, end: Some(end), after: None });
    }
    (items, actions)
}

#[test]
fn hints_lead_and_never_decide() {
    let (items, actions) = run(600);
    let (meter, register) = (Meter::unlimited(), Register { initial: int(0) });
    let machine = register.machine(&actions, &meter).unwrap();
    let observer: Vec<bool> = actions.iter().map(|(op, ret)| register.observes(op, ret.as_ref())).collect();
    // None, right ones, some of the right ones, wrong ones.
    let hints: [&dyn Fn(OpId) -> Option<i64>; 4] = [
        &|_| None,
        &|op| Some(i64::from(op.0)),
        &|op| (!op.0.is_multiple_of(5)).then_some(i64::from(op.0)),
        &|op| Some(i64::from(op.0) * 7 % 600),
    ];
    let quick = hints.map(|hint| {
        let mut problem = Problem::new(&items);
        hints::guide(&mut problem, &observer, hint);
        let tokens = Tokens::default();
        let cx = Context::new(&problem, &*machine, &observer, &tokens, &meter);
        assert!(matches!(portfolio::search(cx, portfolio::NO_EARLY_REFUTATION), Ok(Searched::Found(_))));
        matches!(Depth::<[u64; 1]>::new(cx).run(items.len() as u64).unwrap(), Progress::Found(_))
    });
    assert_eq!(quick[..2], [false, true]);
}
