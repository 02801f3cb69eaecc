//! The calls around a violation, and the states that they left.
//!
//! A refutation names the call that fits nowhere, and the longest legal order that the search reached. That order has the recorded
//! results and respects the model, so whatever is said about it is true of the whole history.

use std::collections::HashSet;
use std::rc::Rc;
use tribunal_checker::engine::Call;
use tribunal_checker::history::{OpId, Outcome};
use tribunal_checker::spec::SequentialSpec;

/// This many changes before the wrong call are shown.
const CHANGES: usize = 6;

/// This many of the calls that overlap it are shown.
const NEIGHBOURS: usize = 12;

/// A nondeterministic spec is followed through this many states at a time.
const STATES: usize = 64;

/// The numbers are indices of calls.
pub(super) struct Scene<S: SequentialSpec> {
    /// The last calls of the order that changed what the wrong call sees, each with the state that it left.
    pub(super) changes: Vec<(usize, Rc<S::State>)>,
    /// The order has changes before these.
    pub(super) has_earlier_changes: bool,
    /// What the wrong call sees after the order, if it does not fit there.
    pub(super) state: Option<Rc<S::State>>,
    /// Calls that overlap the wrong one, on the same part of the object.
    pub(super) neighbours: Vec<usize>,
}

/// One way through an order.
struct Path<State> {
    state: Rc<State>,
    seen: Rc<State>,
    changes: Vec<(usize, Rc<State>)>,
}

pub(super) fn scene<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    wrong: usize,
    order: &[OpId],
) -> Scene<S> {
    let focus =
        |state: &Rc<S::State>| spec.focus(state, &calls[wrong].op).map_or_else(|| Rc::clone(state), Rc::new);
    let after = |state: &S::State, call: usize| {
        let mut next = Vec::new();
        spec.step(
            state,
            &calls[call].op,
            calls[call].ret.as_ref().filter(|_| calls[call].outcome == Outcome::Ok),
            &mut next,
        );
        next
    };

    let initial = Rc::new(spec.initial());
    let mut paths = vec![Path { seen: focus(&initial), state: initial, changes: Vec::new() }];
    for call in order.iter().map(|op| op.index()) {
        let mut longer = Vec::new();
        for path in &paths {
            for state in after(&path.state, call).into_iter().map(Rc::new) {
                let seen = focus(&state);
                // One more change than is shown tells that there were earlier ones.
                let mut changes = path.changes
                    [path.changes.len().saturating_sub(CHANGES + usize::from(seen == path.seen))..]
                    .to_vec();
                changes.extend((seen != path.seen).then(|| (call, Rc::clone(&seen))));
                longer.push(Path { state, seen, changes });
            }
        }
        if longer.len() > 1 {
            let mut distinct = HashSet::new();
            longer.retain(|path| distinct.len() < STATES && distinct.insert(Rc::clone(&path.state)));
        }
        paths = longer;
    }

    let path = paths.into_iter().find(|path| after(&path.state, wrong).is_empty());
    let (state, mut changes) = path.map_or((None, Vec::new()), |path| (Some(path.seen), path.changes));
    let has_earlier_changes = changes.len() > CHANGES;
    changes.drain(..usize::from(has_earlier_changes));
    Scene { changes, has_earlier_changes, state, neighbours: neighbours(spec, calls, wrong) }
}

fn neighbours<S: SequentialSpec>(spec: &S, calls: &[Call<S::Op, S::Ret>], wrong: usize) -> Vec<usize> {
    let Call { op, start, end, .. } = &calls[wrong];
    let part = spec.partition(op);
    let overlaps = |other: &Call<S::Op, S::Ret>| match other.outcome {
        Outcome::Ok => other.start <= *end && other.end >= *start,
        Outcome::Info => other.start <= *end,
        _ => false,
    };
    let shares_part =
        |other: &Call<S::Op, S::Ret>| part.zip(spec.partition(&other.op)).is_none_or(|(a, b)| a == b);

    // Of many, the latest are the nearest.
    let all = (0..calls.len())
        .rev()
        .filter(|&other| other != wrong && overlaps(&calls[other]) && shares_part(&calls[other]));
    all.take(NEIGHBOURS).collect()
}
