//! Linearizable, where operations have levels: one order of everything, in which a weaker operation may stand before its call.
//!
//! # Problem
//! Each operation comes after what its [level](crate::problem::levels) says; is there a legal order? Linearizability and sequential
//! consistency are its two ends.
//!
//! # Algorithm
//! Objects are checked separately, unless a process of sequential or monotonic operations joins them. An object without weaker
//! operations is checked for linearizability, with all its procedures. For the other objects:
//! 1. Usually nothing was actually stale. Then the same procedures find an order.
//! 2. [`by_level`](crate::engine::total_order::known_reads_from::by_level): registers in which each read has only one possible source write.
//! 3. [`timed_chains`]: everything else; complete.
//!
//! # Why objects may be checked separately
//! Let `a → b` across groups mean that `a` had ended when the linearizable `b` began, and let each group's order respect its own
//! such pairs. If `b` stands before `c` in its group's order, then `c` had not ended when `b` began, or it would stand before
//! `b`. So along any path that begins with `a → b`, everything ends after `a` did, and the next `c → d` begins after that. If `d`
//! is in `a`'s group, it began when `a` had ended, and `a` stands before it. So there is no cycle. (This follows Herlihy & Wing's
//! locality.)

use super::refutation::refute;
use super::strategy::{self, FEW};
use super::timed_chains;
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::{Answer, Clue};
use crate::engine::total_order::known_reads_from;
use crate::engine::total_order::part::{Ask, Part};
use crate::evidence::Witness;
use crate::history::History;
use crate::limits::Meter;
use crate::minimise::total_order;
use crate::model::Model;
use crate::problem::groups::Groups;
use crate::problem::levels::earliest;
use crate::problem::parts::{merge, split};
use crate::spec::{Decoder, SpecKind, kept};
use crate::sync;
use crate::verdict::{Unknown, Verdict};

const MODEL: Model = Model::Linearizable;

/// The name of the procedure in reports.
const METHOD: &str = "levels";

/// Decides a history whose operations have levels.
///
/// # Errors
/// If it does not fit the data type.
pub(crate) fn decide(
    history: &History,
    kind: SpecKind,
    meter: &Meter,
) -> Result<(Verdict, &'static str), CheckError> {
    let groups = Groups::new(history, split(history, MODEL, &|op| kept(history, kind, op)));
    let judge = |decoder: &mut Decoder<'_>, group: usize| {
        Ok::<_, CheckError>(match group_told(history, kind, &groups, group, decoder, Ask::Verdict, meter)? {
            Answer::Conflict(clue) => {
                let ops = groups.ops(group);
                let part = Part { history, kind, model: MODEL, ops: &ops, after: &groups.parts.after, meter };
                Err(match clue {
                    clue if groups.is_strong(group) => refute(&part, decoder, clue)?,
                    clue => small(&part, clue),
                })
            }
            told => Ok(told),
        })
    };
    let (mut views, mut unknown) = (Vec::new(), None);
    for told in sync::try_map_with(groups.len(), || Decoder::new(history), judge)? {
        match told {
            Err(refutation) => return Ok((Verdict::Violated(refutation), METHOD)),
            Ok(Answer::Order(view)) => views.push(view),
            Ok(Answer::Open(reason, progress)) => {
                unknown.get_or_insert(Unknown { reason, progress });
            }
            Ok(_) => {}
        }
    }
    if let Some(unknown) = unknown {
        return Ok((Verdict::Unknown(unknown), METHOD));
    }
    // The call time is not a lower bound for an operation that may stand before its call.
    Ok((Verdict::Consistent(Witness::View(merge(&views, |op| earliest(history, op)))), METHOD))
}

/// Whether a history is violated (`None` if a few steps do not decide it, or it does not fit), and the approximate number of
/// steps.
pub(crate) fn violates(history: &History, kind: SpecKind, meter: &Meter) -> (Option<bool>, u64) {
    let groups = Groups::new(history, split(history, MODEL, &|op| kept(history, kind, op)));
    let mut decoder = Decoder::new(history);
    let mut steps = 0;
    for group in 0..groups.len() {
        steps += 2 * groups.ops(group).len() as u64;
        match group_told(history, kind, &groups, group, &mut decoder, Ask::Existence, meter) {
            Ok(Answer::Order(_)) => {}
            Ok(Answer::Conflict(_)) => return (Some(true), steps),
            _ => return (None, steps + FEW),
        }
    }
    (Some(false), steps)
}

/// The answer for one group.
fn group_told(
    history: &History,
    kind: SpecKind,
    groups: &Groups,
    group: usize,
    decoder: &mut Decoder<'_>,
    ask: Ask,
    meter: &Meter,
) -> Result<Answer, CheckError> {
    let after = &groups.parts.after;
    let whole = |ops| Part { history, kind, model: MODEL, ops, after, meter };
    if groups.is_strong(group) {
        let part = whole(groups.parts.get(groups.of(group)[0] as usize));
        return Ok(strategy::decide(&part, decoder, ask)?.answer);
    }
    let mut views = Vec::new();
    for &part in groups.of(group) {
        match strategy::decide(&whole(groups.parts.get(part as usize)), decoder, Ask::View)?.answer {
            Answer::Order(view) => views.push(view),
            _ => break,
        }
    }
    if views.len() == groups.of(group).len() {
        return Ok(Answer::Order(merge(&views, |op| history.start(op))));
    }
    let ops = groups.ops(group);
    let part = whole(&ops);
    let budget = if ask == Ask::Verdict { u64::MAX } else { FEW };
    let known = if part.is_in_doubt() { None } else { known_reads_from::by_level(&part, budget / 8) };
    let outcome = match known {
        Some(outcome) => outcome,
        None => timed_chains::interleave(&part, decoder, budget, None)?,
    };
    Ok(strategy::of_search(outcome))
}

/// A small core. Real time constrains only strong operations, so it must not be used to leave operations out. The rules of
/// program order are used instead.
fn small(part: &Part<'_>, clue: Clue) -> crate::evidence::Refutation {
    let (stuck, longest) = match clue {
        Clue::Stuck { op, longest, .. } => (op, longest),
        _ => (None, Vec::new()),
    };
    let Part { history, kind, ops, meter, .. } = *part;
    total_order::refute(total_order::Violation {
        history,
        kind,
        model: Model::Sequential,
        ops,
        prefixes: Vec::new(),
        stuck,
        longest,
        violates: &|part, meter| violates(part, kind, meter),
        meter,
    })
}
