//! The verifier of claims about typed calls.

use tribunal::Outcome;
use tribunal::spec::SequentialSpec;
use tribunal_claims::Fault;
use tribunal_claims::calls::{CallOrder, Recorded};

/// `Some(x)` adds to a sum, and every call returns the sum.
struct Sum;

impl SequentialSpec for Sum {
    type State = u8;
    type Op = Option<u8>;
    type Ret = u8;

    fn initial(&self) -> u8 {
        0
    }

    fn step(&self, state: &u8, op: &Option<u8>, ret: Option<&u8>, next: &mut Vec<u8>) {
        let sum = state + op.unwrap_or(0);
        next.extend(ret.is_none_or(|ret| *ret == sum).then_some(sum));
    }
}

#[test]
fn each_part_of_a_forged_order_is_refused() {
    let lines = [(Some(1), Some(1), 0), (Some(2), None, 2), (None, Some(1), 4)];
    let calls = lines.each_ref().map(|(op, ret, start)| Recorded::<Sum> {
        process: *start as u64,
        op,
        ret: ret.as_ref(),
        outcome: Outcome::Ok,
        start: *start,
        end: start + 1,
    });
    let changes = vec![(0, 1), (1, 3)];
    let right = CallOrder {
        misfit: 2,
        steps: vec![0, 1],
        changes,
        has_earlier_changes: false,
        last: 3,
        is_whole: true,
    };
    assert_eq!(right.check(&Sum, &calls, true), Ok(()));

    let forgeries: [fn(&mut CallOrder<u8>); 7] = [
        |order| order.last = 2,
        |order| order.changes[0].1 = 2,
        |order| _ = order.changes.remove(0),
        |order| order.steps.reverse(),
        |order| order.steps.push(7),
        |order| (order.steps, order.changes, order.last) = (vec![1], vec![(1, 2)], 2),
        |order| {
            (order.steps, order.changes, order.last, order.is_whole) = (vec![0], vec![(0, 1)], 1, false);
        },
    ];
    for forge in forgeries {
        let mut forged = right.clone();
        forge(&mut forged);
        assert!(matches!(forged.check(&Sum, &calls, true), Err(Fault::Refuted(_))), "{forged:?}");
    }
}
