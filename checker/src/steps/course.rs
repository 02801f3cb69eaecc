//! What one object held over the whole history, in one order that explains its operations.

use super::{MOST, first_wrong, moments, order_of, sharing_the_time};
use crate::engine::{Options, check};
use crate::history::{History, OpId};
use crate::model::Model;
use crate::spec::{Contents, Decoder, Snapshot, object_of};
use crate::verdict::Decision;

/// Bytes of states that may be copied.
const WORK: usize = 1 << 30;
/// This many possible states are followed at once.
const STATES: usize = 64;

/// A state of an object.
#[derive(Clone, Debug)]
pub struct Held {
    /// The operation that left it.
    pub after: OpId,
    /// The instants at which that operation and the next one can have taken effect.
    pub during: (i64, i64),
    /// What it held: several states, if an operation of unknown outcome leaves that open.
    pub contents: Vec<Contents>,
    /// The same, typed.
    pub snapshots: Vec<Snapshot>,
}

/// The states after each `wanted` operation. `ops` are the operations on one object, in ascending order. If they are not
/// linearizable, the states end at the instant `doubt`, or at the first violation. `None` if `options` name no data type, or a
/// limit is reached.
///
/// # Complexity
/// One check of the operations, or O(log n) checks if they are violated before `doubt`.
#[must_use]
pub fn course(
    history: &History,
    ops: &[OpId],
    doubt: i64,
    wanted: &dyn Fn(OpId) -> bool,
    options: &Options,
) -> Option<Vec<Held>> {
    let (spec, model) = (options.spec?, Model::Linearizable);
    let options = &sharing_the_time(options, spec);
    let up_to = |until: i64| {
        let begun: Vec<OpId> = ops.iter().copied().filter(|&op| history.start(op) <= until).collect();
        let open: Vec<OpId> = begun.iter().copied().filter(|&op| history.end(op) > until).collect();
        let part = history.subset(&begun, &open);
        match check(&part, model, &options()).ok()?.verdict {
            Decision::Consistent(witness) => Some((begun, part, order_of(witness)?, until)),
            _ => None,
        }
    };
    let last = ops
        .iter()
        .flat_map(|&op| [history.start(op), history.end(op)])
        .filter(|&at| at != crate::history::NEVER)
        .max()?;
    let (begun, part, order, until) =
        up_to(last).or_else(|| (doubt < last).then(|| up_to(doubt))?).or_else(|| {
            let wrong = (ops.len() <= MOST).then(|| first_wrong(history, ops, model, spec, options))??;
            up_to(history.end(wrong) - 1)
        })?;
    let machine = spec.object(&part, object_of(&part, spec, *order.first()?)?).ok()?;
    let mut moments = moments(&part, &order, until);
    moments.push(if until == last { last.max(doubt) } else { until });
    let mut decoder = Decoder::new(&part);
    let (mut states, mut next, mut held, mut work) = (vec![machine.initial()], Vec::new(), Vec::new(), 0);
    for (step, &op) in order.iter().enumerate() {
        let action = spec.operation(&mut decoder, op).ok()?;
        for state in states.drain(..) {
            work += machine.state_bytes(&state);
            machine.step(&state, &action, &mut next);
        }
        if next.is_empty() || next.len() > STATES || work > WORK {
            break;
        }
        for state in next.drain(..) {
            if !states.contains(&state) {
                states.push(state);
            }
        }
        if wanted(begun[op.index()]) {
            let contents = states.iter().map(|state| state.contents(spec, &part)).collect();
            held.push(Held {
                after: begun[op.index()],
                during: (moments[step], moments[step + 1]),
                contents,
                snapshots: states.iter().map(|state| state.snapshot(spec, &part)).collect(),
            });
        }
    }
    Some(held)
}
