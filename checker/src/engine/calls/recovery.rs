//! Typed calls of a system that crashes.
//!
//! Problem: a call that a crash cut off took effect by an instant that the model defines, or never. Algorithm: treat it as a call
//! that returned by then with an unknown result, on a type whose operations may also do nothing. Then check linearizability.
//!
//! ```text
//! P  ├── push 1 ──╳            ├── pop ──┤
//!    ├─ push 1, or nothing ─┤               persistent-atomic: before the process calls again
//! ```
//!
//! Complexity: O(n log n), plus that of the engine.

use super::{Call, CallError, check_calls, register_history_after};
use crate::engine::check::check;
use crate::engine::judgement::Options;
use crate::evidence::Witness;
use crate::history::{OpId, Outcome};
use crate::limits::Limits;
use crate::model::Model;
use crate::spec::{SequentialSpec, SpecKind};
use crate::verdict::Verdict;
use rustc_hash::FxHashMap;
use std::fmt;

/// A crash, on the clock of the calls. The calls that it ends before they return have an unknown outcome.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct CallCrash {
    /// The time of the crash.
    pub time: i64,
    /// The process that it ended; `None` = all.
    pub process: Option<u64>,
}

/// How many states are followed at a time to find out what happened.
const STATES: usize = 1 << 12;

/// Checks the calls of a system that crashed. It works like [`check_calls`], which knows of no crashes and so checks
/// linearizability. A process that a crash ended may call again.
///
/// # Errors
/// As [`check_calls`]. Buffered-durable linearizability can be checked only for [registers](SequentialSpec::registers).
///
/// # Complexity
/// As [`check_calls`].
///
/// # Examples
/// ```
/// use tribunal_checker::engine::{Call, CallCrash, check_calls_after};
/// use tribunal_checker::history::Outcome;
/// use tribunal_checker::limits::Limits;
/// use tribunal_checker::model::Model;
/// use tribunal_checker::spec::SequentialSpec;
/// use tribunal_checker::verdict::Verdict;
///
/// /// A value: `Some(x)` writes it, `None` reads it.
/// struct Cell;
///
/// impl SequentialSpec for Cell {
///     type State = u8;
///     type Op = Option<u8>;
///     type Ret = u8;
///
///     fn initial(&self) -> u8 {
///         0
///     }
///
///     fn step(&self, state: &u8, op: &Option<u8>, ret: Option<&u8>, next: &mut Vec<u8>) {
///         let after = op.unwrap_or(*state);
///         if ret.is_none_or(|ret| *ret == after) {
///             next.push(after);
///         }
///     }
/// }
///
/// let call = |process, op, ret, start, end| {
///     let outcome = if ret == None { Outcome::Info } else { Outcome::Ok };
///     Call { process, op, ret, outcome, start, end }
/// };
/// // The write was cut off at 5; nobody saw it at 6, and somebody did at 8.
/// let calls = [call(1, Some(7), None, 1, 1), call(2, None, Some(0), 6, 7), call(2, None, Some(7), 8, 9)];
/// let crashes = [CallCrash { time: 5, process: None }];
/// let holds = |model| {
///     let verdict = check_calls_after(&Cell, &calls, &crashes, model, &Limits::default())?;
///     Ok::<_, tribunal_checker::engine::CallError>(matches!(verdict, Verdict::Consistent(_)))
/// };
/// assert!(holds(Model::DurableLinearizable)?);
/// assert!(!holds(Model::StrictLinearizable)?);
/// # Ok::<(), tribunal_checker::engine::CallError>(())
/// ```
pub fn check_calls_after<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    crashes: &[CallCrash],
    model: Model,
    limits: &Limits,
) -> Result<Verdict, CallError> {
    if crashes.is_empty() || !model.is_recovery() {
        return check_calls(spec, calls, model, limits);
    }
    if model == Model::BufferedDurableLinearizable {
        let history = register_history_after(spec, calls, crashes, model)?;
        let (spec, limits) = (Some(SpecKind::Register), limits.clone());
        return Ok(check(&history, model, &Options { spec, limits, ..Options::default() })?.verdict);
    }
    // Report errors in terms of the original calls.
    super::program_order(calls)?;
    let after = calls_after(spec, calls, crashes, model);
    let spec = Attempts(spec);
    Ok(match check_calls(&spec, &after, model, limits)? {
        Verdict::Consistent(Witness::View(view)) => {
            Verdict::Consistent(Witness::View(spec.happened(&after, &view)))
        }
        verdict => verdict,
    })
}

/// An operation that may have done nothing if a crash cut it off.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Attempt<Op> {
    op: Op,
    /// Whether it may have done nothing.
    is_doubtful: bool,
}

impl<Op: fmt::Debug> fmt::Debug for Attempt<Op> {
    /// Formats like the operation itself.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.op.fmt(f)
    }
}

/// A data type some of whose operations may do nothing.
#[derive(Clone, Copy, Debug)]
pub struct Attempts<'a, S>(pub &'a S);

impl<S: SequentialSpec> SequentialSpec for Attempts<'_, S> {
    type State = S::State;
    type Op = Attempt<S::Op>;
    type Ret = S::Ret;

    fn initial(&self) -> Self::State {
        self.0.initial()
    }

    fn step(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>, next: &mut Vec<Self::State>) {
        let before = next.len();
        self.0.step(state, &op.op, ret, next);
        if op.is_doubtful && !next[before..].contains(state) {
            next.push(state.clone());
        }
    }

    fn partition(&self, op: &Self::Op) -> Option<u64> {
        self.0.partition(&op.op)
    }

    fn observes(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> bool {
        self.0.observes(&op.op, ret)
    }

    fn order_hint(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> Option<i64> {
        self.0.order_hint(&op.op, ret)
    }

    fn explain(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>) -> Option<String> {
        self.0.explain(state, &op.op, ret)
    }

    fn state_bytes(&self, state: &Self::State) -> usize {
        self.0.state_bytes(state)
    }
}

impl<S: SequentialSpec> Attempts<'_, S> {
    /// The calls of a view that had an effect, in one of its possible executions.
    #[must_use]
    pub fn happened(&self, calls: &[Call<Attempt<S::Op>, S::Ret>], view: &[OpId]) -> Vec<OpId> {
        let mut now = vec![self.initial()];
        // For each state after each call: the state that it came from, and whether the call had an effect.
        let mut ways: Vec<Vec<(usize, bool)>> = Vec::with_capacity(view.len());
        let mut after = Vec::new();
        for op in view {
            let call = &calls[op.index()];
            let ret = call.ret.as_ref().filter(|_| call.outcome == Outcome::Ok);
            let mut places: FxHashMap<S::State, usize> = FxHashMap::default();
            let mut came: Vec<(usize, bool)> = Vec::new();
            let mut reach = |state: S::State, from: usize, did: bool| {
                let next = came.len();
                if *places.entry(state).or_insert(next) == next {
                    came.push((from, did));
                }
            };
            for (from, state) in now.iter().enumerate() {
                if call.op.is_doubtful {
                    reach(state.clone(), from, false);
                }
                self.0.step(state, &call.op.op, ret, &mut after);
                after.drain(..).for_each(|state| reach(state, from, true));
            }
            if came.is_empty() || came.len() > STATES {
                return view.to_vec();
            }
            let mut states: Vec<(S::State, usize)> = places.into_iter().collect();
            states.sort_unstable_by_key(|state| state.1);
            now = states.into_iter().map(|state| state.0).collect();
            ways.push(came);
        }
        let mut happened = Vec::with_capacity(view.len());
        let mut state = 0;
        for (&op, came) in view.iter().zip(&ways).rev() {
            let (from, did) = came[state];
            happened.extend(did.then_some(op));
            state = from;
        }
        happened.reverse();
        happened
    }
}

/// Converts the calls, one for one, for a linearizability check: a call that a crash cut off ends when the model says so. This
/// does not cover buffered-durable linearizability.
#[must_use]
pub fn calls_after<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    crashes: &[CallCrash],
    model: Model,
) -> Vec<Call<Attempt<S::Op>, S::Ret>> {
    let cut = |call: &Call<S::Op, S::Ret>| {
        let hits = |crash: &&CallCrash| {
            crash.time > call.start && crash.process.is_none_or(|process| process == call.process)
        };
        let crash = crashes.iter().filter(hits).map(|crash| crash.time).min()?;
        match call.outcome {
            Outcome::Fail => None,
            Outcome::Ok => (crash < call.end).then_some(crash),
            Outcome::Info => Some(crash),
        }
    };
    let mut of_process: FxHashMap<u64, Vec<_>> = FxHashMap::default();
    calls.iter().for_each(|call| of_process.entry(call.process).or_default().push(call));
    of_process.values_mut().for_each(|calls| calls.sort_by_key(|call| call.start));
    // The time after which a call can no longer take effect; `None` = no limit.
    let over = |call: &Call<S::Op, S::Ret>, crash: i64| {
        let own = &of_process[&call.process];
        let mut later = own[own.partition_point(|other| other.start < crash)..].iter();
        match model {
            Model::StrictLinearizable => Some(crash),
            Model::PersistentAtomic => later.next().map(|next| next.start),
            Model::RecoverableLinearizable => {
                let part = spec.partition(&call.op);
                let meets = |other: &&&Call<S::Op, S::Ret>| {
                    let other = spec.partition(&other.op);
                    part.is_none() || other.is_none() || part == other
                };
                later.find(meets).map(|next| next.start)
            }
            Model::TransientAtomic => {
                let changes = |other: &&&Call<S::Op, S::Ret>| {
                    other.outcome != Outcome::Fail && !spec.observes(&other.op, other.ret.as_ref())
                };
                later
                    .find(changes)
                    .filter(|next| next.outcome == Outcome::Ok && cut(next).is_none())
                    .map(|next| next.end)
            }
            _ => None,
        }
    };
    let mut strangers = calls.iter().map(|call| call.process).max().unwrap_or(0);
    let after = |call: &Call<S::Op, S::Ret>| {
        let attempt = |is_doubtful| Attempt { op: call.op.clone(), is_doubtful };
        let Call { process, start, end, .. } = *call;
        let Some(crash) = cut(call) else {
            return Call {
                process,
                op: attempt(false),
                ret: call.ret.clone(),
                outcome: call.outcome,
                start,
                end,
            };
        };
        let over = over(call, crash).filter(|_| !spec.observes(&call.op, None));
        let Some(over) = over else {
            return Call {
                process,
                op: attempt(false),
                ret: None,
                outcome: Outcome::Info,
                start,
                end: start,
            };
        };
        // It may take effect while its process is in the next call.
        let process = if model == Model::TransientAtomic {
            strangers = strangers.wrapping_add(1);
            strangers
        } else {
            process
        };
        Call { process, op: attempt(true), ret: None, outcome: Outcome::Ok, start, end: over - 1 }
    };
    calls.iter().map(after).collect()
}
