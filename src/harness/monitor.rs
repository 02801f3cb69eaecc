//! Linearizability of a stream of calls: one state set, moved along in time.
//!
//! Algorithm: just-in-time linearization (Lowe, *Testing for linearizability*, 2017). A configuration is a state plus the pending
//! calls that have already taken effect. A call becomes pending when it is invoked. When it returns, every configuration is
//! extended by pending calls, in every order, until that call has taken effect. Configurations in which it cannot take effect are
//! dropped. Calls of unknown outcome stay pending.
//!
//! Soundness and completeness: after each return, the set holds exactly the configurations that some order of the events so far
//! can reach within the recorded intervals. The set is empty iff no order explains the prefix, and a prefix that is not
//! linearizable has no linearizable continuation. Termination: each extension uses one of finitely many calls. Memory: the
//! pending calls and at most [`CONFIGURATIONS`]. The set is exponential in the pending calls, or the monitor gives up.

use std::collections::{BTreeMap, HashSet};
use tribunal_checker::spec::SequentialSpec;

/// The most configurations that are followed at a time.
const CONFIGURATIONS: usize = 1 << 16;

/// What the monitor knows after an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Step {
    /// Some order explains everything so far.
    Fine,
    /// No order explains the events so far.
    Violated,
    /// There are too many ways to explain it.
    TooMany,
}

type Configuration<S> = (<S as SequentialSpec>::State, Vec<i64>);

/// The monitor of one object.
pub(super) struct Monitor<S: SequentialSpec> {
    /// States, each with the pending calls that have taken effect, sorted.
    configurations: HashSet<Configuration<S>>,
    /// Calls by number: operation and result, `None` where it will never be known.
    pending: BTreeMap<i64, (S::Op, Option<S::Ret>)>,
    /// Those of them that never return.
    endless: HashSet<i64>,
}

impl<S: SequentialSpec> Monitor<S> {
    pub(super) fn new(spec: &S) -> Self {
        let configurations = HashSet::from([(spec.initial(), Vec::new())]);
        Self { configurations, pending: BTreeMap::new(), endless: HashSet::new() }
    }

    /// Begins a call. Its result is already known, because the stream is read with a delay.
    pub(super) fn invoke(&mut self, spec: &S, call: i64, op: S::Op, ret: Option<S::Ret>, returns: bool) {
        // A call that only observes and has no known result can never show anything.
        if ret.is_some() || !spec.is_trusted_read(&op, None) {
            self.pending.insert(call, (op, ret));
            self.endless.extend((!returns).then_some(call));
        }
    }

    /// A call returns.
    pub(super) fn respond(&mut self, spec: &S, call: i64) -> Step {
        let mut done: HashSet<Configuration<S>> = HashSet::new();
        let mut seen: HashSet<Configuration<S>> = HashSet::new();
        let mut open: Vec<Configuration<S>> = self.configurations.drain().collect();
        let mut next = Vec::new();
        while let Some((state, effective)) = open.pop() {
            if let Ok(place) = effective.binary_search(&call) {
                let mut effective = effective;
                effective.remove(place);
                done.insert((state, effective));
                continue;
            }
            for (&other, (op, ret)) in &self.pending {
                let Err(place) = effective.binary_search(&other) else { continue };
                spec.step(&state, op, ret.as_ref(), &mut next);
                // A call that never returns need not take effect where that changes nothing.
                for after in next.drain(..).filter(|after| !self.endless.contains(&other) || *after != state)
                {
                    let mut effective = effective.clone();
                    if other == call {
                        done.insert((after, effective));
                        continue;
                    }
                    effective.insert(place, other);
                    let configuration = (after, effective);
                    if seen.insert(configuration.clone()) {
                        open.push(configuration);
                    }
                }
            }
            if seen.len() + done.len() > CONFIGURATIONS {
                return Step::TooMany;
            }
        }
        self.configurations = done;
        if self.configurations.is_empty() {
            return Step::Violated;
        }
        self.pending.remove(&call);
        Step::Fine
    }

    /// A pending call, for people.
    pub(super) fn text(&self, call: i64) -> String {
        self.pending.get(&call).map_or(String::new(), |(op, ret)| match ret {
            Some(ret) => format!("{op:?} → {ret:?}"),
            None => format!("{op:?}"),
        })
    }

    /// The size of the monitor's memory: the number of configurations and of pending calls.
    #[cfg(test)]
    pub(super) fn size(&self) -> (usize, usize) {
        (self.configurations.len(), self.pending.len())
    }
}
