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
use super::{Budgets, table, timed_chains};
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::{Answer, Clue, of_search};
use crate::engine::total_order::known_reads_from;
use crate::engine::total_order::part::{Ask, Subject};
use crate::engine::work;
use crate::evidence::{Refutation, Witness};
use crate::history::OpId;
use crate::limits::{ask_for_answer, search_by};
use crate::minimise::total_order::{self, Oracle, Violation};
use crate::model::Model;
use crate::problem::groups::Groups;
use crate::problem::levels::earliest;
use crate::problem::parts::merge;
use crate::spec::Decoder;
use crate::sync;
use crate::verdict::Decision;

/// The name of the procedure in reports.
const METHOD: &str = "levels";

/// Decides a history whose operations have levels.
///
/// # Errors
/// If it does not fit the data type.
pub(super) fn decide(
    subject: Subject<'_>,
    budgets: &Budgets,
) -> Result<(Decision, &'static str), CheckError> {
    debug_assert_eq!(subject.model, Model::Linearizable, "no other model has levels");
    let history = subject.history;
    let groups = Groups::new(history, subject.split());

    let judge = |decoder: &mut Decoder<'_>, group: usize| match decide_group(
        subject,
        &groups,
        group,
        decoder,
        Ask::Verdict,
        budgets,
    )? {
        Answer::Conflict(clue) if groups.is_strong(group) => {
            let ops = groups.ops(group);
            let part = subject.part(&ops, &groups.parts.after, &budgets.pace);
            refute(&part, budgets, decoder, clue).map(Answer::Conflict)
        }
        answer => Ok(answer.map_conflict(|clue| small(subject, &groups.ops(group), clue, budgets))),
    };
    let answer = Answer::of_all(sync::try_map_with(groups.len(), || Decoder::new(history), judge)?);

    // The call time is not a lower bound for an operation that may stand before its call.
    Ok((answer.verdict(|views| Witness::View(merge(&views, |op| earliest(history, op)))), METHOD))
}

/// See [`violates`](super::violates).
pub(super) fn violates(subject: Subject<'_>, budgets: &Budgets) -> (Option<bool>, u64) {
    let groups = Groups::new(subject.history, subject.split());
    let mut decoder = Decoder::new(subject.history);
    let mut steps = 0;

    for group in 0..groups.len() {
        steps += 2 * groups.ops(group).len() as u64;
        match decide_group(subject, &groups, group, &mut decoder, Ask::Existence, budgets) {
            Ok(Answer::Order(_)) => {}
            Ok(Answer::Conflict(_)) => return (Some(true), steps),
            _ => return (None, steps + work::steps(budgets.quick)),
        }
    }
    (Some(false), steps)
}

fn decide_group(
    subject: Subject<'_>,
    groups: &Groups,
    group: usize,
    decoder: &mut Decoder<'_>,
    ask: Ask,
    budgets: &Budgets,
) -> Result<Answer, CheckError> {
    let after = &groups.parts.after;
    let object = |part: u32| subject.part(groups.parts.get(part as usize), after, &budgets.pace);
    if groups.is_strong(group) {
        return Ok(table::decide(&object(groups.of(group)[0]), decoder, ask, budgets)?.answer);
    }

    let mut views = Vec::new();
    for &part in groups.of(group) {
        match table::decide(&object(part), decoder, Ask::View, budgets)?.answer {
            Answer::Order(view) => views.push(view),
            _ => break,
        }
    }
    if views.len() == groups.of(group).len() {
        return Ok(Answer::Order(merge(&views, |op| subject.history.start(op))));
    }

    let ops = groups.ops(group);
    let part = subject.part(&ops, after, &budgets.pace);
    let steps = ask.steps(budgets.quick);
    if !part.is_in_doubt()
        && let Some(known) =
            ask_for_answer("reads-from-in-time", || known_reads_from::by_level(&part, steps / 8))
    {
        return Ok(of_search(known));
    }

    let has_answer = |found: &_| matches!(found, Ok(Answer::Order(_) | Answer::Conflict(_)));
    search_by("search-by-process", has_answer, || {
        Ok(timed_chains::interleave(&part, decoder, steps, None)?.with_clue())
    })
}

/// A small core. Real time constrains only strong operations, so it must not be used to leave operations out. The rules of
/// program order are used instead.
fn small(subject: Subject<'_>, ops: &[OpId], clue: Clue, budgets: &Budgets) -> Refutation {
    let (stuck, longest) = match clue {
        Clue::Stuck { op, longest, .. } => (op, longest),
        _ => (None, Vec::new()),
    };

    let oracle: Oracle<'_> = &|history, meter| violates(Subject { history, meter, ..subject }, budgets);
    let violation = subject.violation(ops, oracle);
    total_order::refute(Violation { model: Model::Sequential, stuck, longest, ..violation })
}
