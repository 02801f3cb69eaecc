//! Verifies a violation from the few operations and the revision that the caller names. Shares no code with the checker.
//!
//! It replays the certain facts: revisions whose makers are known, answers, and watch events. Wherever no fact says otherwise,
//! operations of unknown outcome may have done anything that they requested. A violation is proved if the named evidence
//! contradicts these facts:
//!
//! - two operations made one revision;
//! - an operation ended before another one began, but is ordered after it;
//! - an answer, or a condition that held, differs from the certain state of a key;
//! - a revision existed, but no operation can have made it;
//! - a watcher received a change that did not happen, or missed one that did.
//!
//! O(n log n) for n operations, entries and events, and for each named operation the keys of the ranges that it lists.

pub mod facts;
mod sure;
mod told;

use crate::history::{Answer, History, NEVER, Operation, Outcome, Request, Revision, Step};
use sure::{Certain, Clash, coverage, effects, makes, place};

/// Explains why the named operations, or the watch events of the revision, contradict the rest of the history.
///
/// # Errors
/// If no certain fact contradicts them. The violation may still be real, if every way to place the operations of unknown outcome
/// fails.
pub fn refute(history: &History, operations: &[usize], revision: Revision) -> Result<String, String> {
    let operations: Vec<usize> = operations.iter().copied().filter(|&op| op < history.len()).collect();
    let named = Named { history, revision, makers: makers(history) };
    named
        .alone(&operations)
        .or_else(|| named.pairs(&operations))
        .or_else(|| named.told(&operations))
        .or_else(|| named.nobody())
        .or_else(|| named.compacted(&operations))
        .or_else(|| named.answers(&operations))
        .ok_or_else(|| "nothing that is certain contradicts the operations that it names".into())
}

struct Named<'h> {
    history: &'h History,
    revision: Revision,
    /// The maker of each revision, where it is certain.
    makers: Vec<Option<usize>>,
}

fn operations(history: &History) -> impl Iterator<Item = (usize, Operation<'_>)> {
    (0..history.len()).map(|op| (op, history.operation(op)))
}

/// Whether an operation can have changed anything.
#[must_use]
pub fn writes(operation: &Operation<'_>) -> bool {
    match operation.request {
        Request::Txn { .. } if matches!(operation.outcome, Outcome::Answered(..)) => {
            effects(operation).next().is_some()
        }
        Request::Txn { then, otherwise, .. } => {
            then.iter().chain(otherwise).any(|step| !matches!(step, Step::Range(_)))
        }
        Request::Revoke(_) => true,
        _ => false,
    }
}

fn makers(history: &History) -> Vec<Option<usize>> {
    // No more revisions can be made than there are operations that write.
    let last = 1 + operations(history).filter(|(_, operation)| writes(operation)).count();
    let mut makers = vec![None; last + 1];
    for (op, operation) in operations(history) {
        if let Some(revision) = place(&operation)
            && makes(&operation)
            && let Some(maker) = usize::try_from(revision).ok().and_then(|revision| makers.get_mut(revision))
        {
            maker.get_or_insert(op);
        }
    }
    makers
}

impl Named<'_> {
    fn name(&self, op: usize) -> String {
        crate::describe::operation(self.history, op)
    }

    /// The contradiction that one answer shows by itself.
    fn alone(&self, operations: &[usize]) -> Clash {
        let last = self.makers.len() as Revision - 1;
        for &op in operations {
            let operation = self.history.operation(op);
            let answered = matches!(operation.outcome, Outcome::Answered(..));
            let has_revision = !matches!(operation.request, Request::Compact(_) | Request::Defragment);
            match place(&operation) {
                Some(revision) if revision > last => {
                    return Some(format!("all writes together reach revision {last}, not {revision}"));
                }
                None if answered
                    && has_revision
                    && !matches!(
                        operation.outcome,
                        Outcome::Answered(_, Answer::Compacted | Answer::Future)
                    ) =>
                {
                    return Some(format!("{} was answered without a revision", self.name(op)));
                }
                Some(revision) => {
                    if let (Request::Range(_, asked), Outcome::Answered(_, Answer::Range(..))) =
                        (operation.request, operation.outcome)
                        && asked > revision
                    {
                        return Some(format!("there was no revision {asked} yet at revision {revision}"));
                    }
                }
                None => {}
            }
        }
        None
    }

    /// The contradiction between two operations.
    fn pairs(&self, operations: &[usize]) -> Clash {
        for &a in operations {
            for &b in operations.iter().filter(|&&b| b != a) {
                let (first, second) = (self.history.operation(a), self.history.operation(b));
                let known = place(&first).zip(place(&second));
                if let Some((before, after)) = known {
                    if before == after && makes(&first) && makes(&second) {
                        return Some(format!(
                            "{} and {} both made revision {after}",
                            self.name(a),
                            self.name(b)
                        ));
                    }
                    // The maker of a revision comes before all other operations that answered it.
                    let stands_before = (before, !makes(&first)) < (after, !makes(&second));
                    if stands_before && second.end < first.call {
                        return Some(format!(
                            "{} was over before {} began, which stands before it",
                            self.name(b),
                            self.name(a)
                        ));
                    }
                }
                if let (
                    Request::Range(_, asked) | Request::Compact(asked),
                    Outcome::Answered(_, Answer::Future),
                ) = (first.request, first.outcome)
                    && place(&second).is_some_and(|revision| revision >= asked)
                    && second.end < first.call
                {
                    return Some(format!("{} was over before {} began", self.name(b), self.name(a)));
                }
            }
        }
        None
    }

    /// Whether no operation can have made the revision, although a client saw it or a later one.
    fn nobody(&self) -> Clash {
        let revision = self.revision;
        if revision < 2 {
            return None;
        }
        let mut deadline = None;
        for (_, operation) in operations(self.history) {
            match place(&operation) {
                Some(told) if told == revision && writes(&operation) => return None,
                Some(told) if told >= revision => {
                    deadline =
                        Some(deadline.map_or(operation.end, |deadline: i64| deadline.min(operation.end)));
                }
                _ => {}
            }
        }
        for (_, time) in self.messages().filter(|&(told, _)| told >= revision) {
            deadline = Some(deadline.map_or(time, |deadline: i64| deadline.min(time)));
        }
        let deadline = deadline?;
        let seen = self.seen();
        let can = |operation: &Operation<'_>| {
            place(operation).is_none()
                && writes(operation)
                && operation.call <= deadline
                && !matches!(operation.outcome, Outcome::Answered(..))
                && seen.is_none_or(|seen| told::can_make(operation, seen))
        };
        let nobody = !operations(self.history).any(|(_, operation)| can(&operation));
        nobody.then(|| format!("no operation can have made revision {revision} by the time {deadline}"))
    }

    /// Checks the operations that concern compaction.
    fn compacted(&self, named: &[usize]) -> Clash {
        let compactions = || {
            operations(self.history).filter_map(|(op, operation)| match operation.request {
                Request::Compact(revision) => Some((op, revision, operation)),
                _ => None,
            })
        };
        let done =
            |operation: &Operation<'_>| matches!(operation.outcome, Outcome::Answered(_, Answer::Done));
        for &op in named {
            let operation = self.history.operation(op);
            let refused = matches!(operation.outcome, Outcome::Answered(_, Answer::Compacted));
            let (asked, least) = match operation.request {
                Request::Compact(asked) => (asked, asked),
                Request::Range(_, asked) => (asked, asked.saturating_add(1)),
                _ => continue,
            };
            let explains = |(other, revision, by): &(usize, Revision, Operation<'_>)| {
                let refusal = matches!(by.outcome, Outcome::Answered(_, Answer::Compacted | Answer::Future));
                *other != op && *revision >= least && !refusal && by.call <= operation.end
            };
            if refused && asked >= 0 && !compactions().any(|one| explains(&one)) {
                return Some(format!(
                    "{} was refused, and nobody had compacted what it asked for",
                    self.name(op)
                ));
            }
            let clashes = |(other, revision, by): &(usize, Revision, Operation<'_>)| {
                *other != op && done(by) && by.end < operation.call && *revision >= least
            };
            let answered =
                matches!(operation.outcome, Outcome::Answered(_, Answer::Range(..) | Answer::Done));
            let current =
                place(&operation) == Some(asked) || matches!(operation.request, Request::Range(_, ..=0));
            if answered
                && !current
                && let Some((other, ..)) = compactions().find(clashes)
            {
                return Some(format!(
                    "{} was done, though {} had compacted that",
                    self.name(op),
                    self.name(other)
                ));
            }
            if done(&operation)
                && let Some((other, ..)) =
                    compactions().find(|(other, revision, by)| *other != op && done(by) && *revision == asked)
            {
                return Some(format!("{} and {} cannot both be done", self.name(op), self.name(other)));
            }
        }
        None
    }

    /// Replays the certain facts, and compares the named answers and the watch events of the revision with them.
    fn answers(&self, named: &[usize]) -> Clash {
        let history = self.history;
        let mut certain = Certain::new(history, &self.makers);
        let watches: Vec<_> = (0..history.watch_count()).map(|watch| coverage(history, watch)).collect();
        // Answers by the revision that they describe. A transaction that made a revision describes the previous one.
        let mut answers: Vec<(Revision, usize)> = operations(history)
            .filter_map(|(op, operation)| match (operation.request, place(&operation)?) {
                (Request::Range(_, asked @ 1..), _) => Some((asked, op)),
                (Request::Txn { .. }, revision) if self.makers.get(revision as usize) == Some(&Some(op)) => {
                    Some((revision - 1, op))
                }
                (Request::Txn { .. } | Request::Range(..), revision) => Some((revision, op)),
                _ => None,
            })
            .collect();
        answers.sort_unstable();
        let mut answers = answers.into_iter().peekable();
        for revision in 1..self.makers.len() as Revision {
            if revision > 1 {
                certain.make(revision, self.makers[revision as usize], &watches);
            }
            while let Some((_, op)) = answers.next_if(|&(at, _)| at <= revision) {
                let operation = history.operation(op);
                let perhaps = effects(&operation).next().is_some() && !makes(&operation);
                let clash = match (operation.request, operation.outcome) {
                    // It is unknown whether it saw this revision or the previous one.
                    _ if perhaps => None,
                    (Request::Range(query, _), Outcome::Answered(_, Answer::Range(entries, count))) => {
                        if named.contains(&op) {
                            certain.listing(revision, query, entries, count)
                        } else {
                            entries.iter().find_map(|entry| certain.entry(revision, entry, query.keys_only))
                        }
                    }
                    (Request::Txn { .. }, _) if named.contains(&op) => certain.txn(revision, &operation),
                    _ => None,
                };
                if let Some(clash) = clash.filter(|_| named.contains(&op)) {
                    return Some(format!("{}: {clash}", self.name(op)));
                }
            }
            if revision + 1 == self.revision
                && let Some(clash) = self.previous(&mut certain)
            {
                return Some(clash);
            }
        }
        None
    }

    /// The revisions that watchers received, with the times.
    fn messages(&self) -> impl Iterator<Item = (Revision, i64)> + '_ {
        (0..self.history.watch_count()).flat_map(|watch| {
            let watch = self.history.watch(watch);
            let mut events = watch.events;
            watch.responses.iter().filter_map(move |response| {
                let own;
                (own, events) = events.split_at(response.events as usize);
                let progress = if response.progress { response.revision } else { 0 };
                let told = own.last().map_or(0, |event| event.revision).max(progress);
                (told > 0 && response.time != NEVER).then_some((told, response.time))
            })
        })
    }
}
