//! One order for histories in which answers carry the system's count of changes (a version), or in which values expire that were
//! written again.
//!
//! # Problem
//! An order of everything must be legal, fit the times and program order, and agree with each version that was recorded. Systems
//! count the changes of each key, or all changes together. The history does not say which.
//!
//! # Algorithm
//! 1. The versions [settle](History::settled) the order of the operations that have one. If the history is consistent with its
//!    operations at those instants, there is an order, which is then checked to [fit](is_in_time). If it is not, and the object has
//!    nothing but versions and times, there is no order.
//! 2. A history that is violated without this extra information is violated. Otherwise its order may happen to agree with that
//!    information.
//! 3. The complete search over how far each chain has come, in which a state has [notes](crate::problem::counted).
//!
//! # Complexity
//! O(n log n) where each operation that succeeded has a version; else that of the search.

use crate::engine::judgement::CheckError;
use crate::engine::linearizable::refutation::refute;
use crate::engine::linearizable::{self, BUDGETS, table, timed_chains};
use crate::engine::sequential;
use crate::engine::total_order::answer::{Answer, DeadEnd};
use crate::engine::total_order::part::{Ask, Part};
use crate::engine::total_order::{SEARCH, Subject};
use crate::engine::versioned_registers::one_order::{is_in_time, without_unseen_timeouts};
use crate::evidence::Witness;
use crate::history::{History, NEVER, OpId, Outcome as Effect};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::groups::Groups;
use crate::problem::levels::{self, earliest};
use crate::problem::parts::{Parts, merge, split};
use crate::problem::transitions::counted::{Count, Numbering, agrees, keeps_leases};
use crate::problem::versions::counts;
use crate::spec::{Decoder, SpecKind, kept};
use crate::sync;
use crate::verdict::{Decision, Unknown};
use rustc_hash::FxHashMap;

const MODEL: Model = Model::Linearizable;

/// The name of the procedure in reports.
pub(crate) const METHOD: &str = "versions";

/// The result of the search of a history.
pub(crate) enum Versioned {
    /// A verdict, and the procedure that gave it.
    Told(Decision, &'static str),
    /// No order of these operations is valid.
    Unfit {
        operations: Vec<OpId>,
        /// An operation that could not be placed after the longest order found.
        stuck: Option<OpId>,
        longest: Vec<OpId>,
    },
}

/// Decides a history by linearizable, strict or sequential. The last two ignore versions. `settled` is the history in the order
/// of its versions, if each operation that succeeded has one.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide(
    history: &History,
    settled: Option<&History>,
    (model, kind): (Model, SpecKind),
    meter: &Meter,
) -> Result<Versioned, CheckError> {
    let counts = counts(history, model);
    let plain = Subject { history: &history.without_versions(), kind, model, meter };
    let decide_plain = || match model {
        Model::Sequential => sequential::decide(plain, None, &sequential::BUDGETS),
        _ => linearizable::decide(plain, &BUDGETS),
    };

    if let Some(settled) = settled {
        if let Some(verdict) = at_instants(history, settled, kind, counts, meter)? {
            return Ok(Versioned::Told(verdict, METHOD));
        }
        if linearizable::violates(Subject { model: MODEL, ..plain }, &BUDGETS).0 == Some(true)
            && let (Decision::Violated(refutation), method) = decide_plain()?
        {
            return Ok(Versioned::Told(Decision::Violated(refutation), method));
        }
    } else {
        let (verdict, method) = decide_plain()?;
        let is_final = match &verdict {
            Decision::Consistent(Witness::View(view)) => says_the_same(history, view, counts),
            Decision::Consistent(Witness::Views(views)) => {
                views.iter().all(|view| says_the_same(history, &view.order, counts))
            }
            Decision::Consistent(_) => false,
            _ => true,
        };
        if is_final {
            return Ok(Versioned::Told(verdict, method));
        }
    }
    // The search is always for linearizable: at the starts for strict, at any time for sequential.
    let is_ok = |op: OpId| history.outcome(op) == Effect::Ok;
    let start = |op: OpId| history.start(op);
    match model {
        Model::Strict => {
            let starts =
                history.in_intervals(|op| (start(op), if is_ok(op) { start(op) } else { history.end(op) }));
            search_all(&starts, kind, counts, meter)
        }
        Model::Sequential if history.is_timed() => search_all(
            &history.in_intervals(|op| (0, if is_ok(op) { 1 } else { NEVER })),
            kind,
            counts,
            meter,
        ),
        _ => search_all(history, kind, counts, meter),
    }
}

/// Whether an order agrees with the constraints that only this module checks.
fn says_the_same(history: &History, order: &[OpId], counts: &[Count]) -> bool {
    keeps_leases(history, order)
        && counts.iter().any(|&count| agrees(history, order, Numbering::of(history, count)))
}

/// The complete search.
fn search_all(
    history: &History,
    kind: SpecKind,
    counts: &[Count],
    meter: &Meter,
) -> Result<Versioned, CheckError> {
    let groups = Groups::new(history, split(history, MODEL, &|op| kept(history, kind, op)));
    let (mut unfit, mut unknown) = (None, None);
    for &count in counts {
        let ops = match count {
            Count::Together => {
                vec![history.ops().filter(|&op| kept(history, kind, op)).collect::<Vec<_>>()]
            }
            _ => (0..groups.len()).map(|group| groups.ops(group)).collect(),
        };
        let after = &FxHashMap::default();
        let look = |decoder: &mut Decoder<'_>, group: usize| {
            let part =
                Part { history, kind, model: MODEL, ops: &ops[group], after, meter, pace: &BUDGETS.pace };
            timed_chains::interleave(&part, decoder, u64::MAX, Some(count))
        };
        let mut views = Vec::new();
        for (group, outcome) in
            sync::try_map_with(ops.len(), || Decoder::new(history), look)?.into_iter().enumerate()
        {
            match outcome {
                Answer::Order(view) => views.push(view),
                Answer::Conflict(DeadEnd { op: stuck, longest }) => {
                    let operations = ops[group].clone();
                    unfit.get_or_insert(Versioned::Unfit { operations, stuck, longest });
                }
                Answer::Open(reason, progress) => unknown = Some(Unknown { reason, progress }),
            }
        }
        if views.len() == ops.len() {
            let witness = Witness::View(merge(&views, |op| earliest(history, op)));
            return Ok(Versioned::Told(Decision::Consistent(witness), SEARCH));
        }
    }
    Ok(match (unknown, unfit) {
        (None, Some(unfit)) => unfit,
        (unknown, _) => {
            let unknown = unknown.unwrap_or(Unknown { reason: Stop::Budget, progress: String::new() });
            Versioned::Told(Decision::Unknown(unknown), SEARCH)
        }
    })
}

/// The answer for the operations at the instants that the versions give them; `None` if that decides nothing.
fn at_instants(
    history: &History,
    settled: &History,
    kind: SpecKind,
    counts: &[Count],
    meter: &Meter,
) -> Result<Option<Decision>, CheckError> {
    let parts = &split(history, MODEL, &|op| kept(history, kind, op));
    // At instants nothing touches, so each object is a part.
    let objects = split(settled, MODEL, &|op| kept(history, kind, op));
    let after = &objects.after;
    let judge = |decoder: &mut Decoder<'_>, part: usize| {
        let ops = objects.get(part);
        let part = Part { history: settled, kind, model: MODEL, ops, after, meter, pace: &BUDGETS.pace };
        let told = table::decide(&part, decoder, Ask::Verdict, &BUDGETS)?.answer;
        Ok::<_, CheckError>(match told {
            Answer::Order(view) => Some(Ok(view)),
            Answer::Conflict(clue) if is_plain(history, parts, ops) => {
                Some(Err(refute(&part, &BUDGETS, decoder, clue)?))
            }
            _ => None,
        })
    };
    let mut views = Vec::new();
    let mut is_open = false;
    for told in sync::try_map_with(objects.len(), || Decoder::new(settled), judge)? {
        match told {
            Some(Ok(view)) => views.push(view),
            Some(Err(refutation)) => return Ok(Some(Decision::Violated(refutation))),
            None => is_open = true,
        }
    }
    let mut order = merge(&views, |op| settled.start(op));
    if kind == SpecKind::Register && counts.iter().all(|&count| Numbering::of(history, count).skips) {
        order = without_unseen_timeouts(history, order);
    }
    let is_order = !is_open && is_in_time(history, &order) && says_the_same(history, &order, counts);
    Ok(is_order.then_some(Decision::Consistent(Witness::View(order))))
}

/// Whether a part has nothing but versions and times. Then the instants decide it completely.
fn is_plain(history: &History, parts: &Parts, ops: &[OpId]) -> bool {
    let object = |op: OpId| {
        let mut objects = history.micros(op).map(|micro| (micro.key(), micro.lock()));
        let first = objects.next();
        first.filter(|first| objects.all(|other| other == *first))
    };
    let first = ops.first().and_then(|&op| object(op));
    first.is_some()
        && ops.iter().all(|&op| {
            object(op) == first
                && levels::is_in_time(history, op)
                && history.latest(op).is_none()
                && !parts.after.contains_key(&op)
        })
}
