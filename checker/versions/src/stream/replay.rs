//! Verifies a violation that no certain fact shows: replays the stream from tail to tail, with all appends of unknown outcome that
//! fit. Shares nothing with the checker.
//!
//! Every order that explains a stream passes through all reported tails, and runs each operation that reported a tail at that tail.
//! So the replay follows every such order. Of two ways to one state it keeps the one that leaves more time. It ignores the order of
//! one client's operations that touch in time, which can only leave more ways open.

use super::{Action, Append, Operation, Place, Stream, StreamOutcome, Token, fold};
use std::collections::BTreeMap;
use tribunal_base::sort::Sort;

/// The most appends that are tried, beside a few for each operation.
const BUDGET: usize = 4_000_000;

/// What decides about the future at a tail.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    token: Option<Token>,
    digest: u64,
    /// The appends of unknown outcome that were used, in ascending order.
    used: Vec<usize>,
}

/// What the responses say about each tail.
#[derive(Default)]
struct Facts<'s> {
    /// The operations that reported each tail.
    at: BTreeMap<Place, Vec<Operation<'s>>>,
    /// The record that was read at each place.
    read: BTreeMap<Place, u64>,
    /// For some tails, the time by which the stream had at least as many records.
    deadlines: BTreeMap<Place, i64>,
    /// The appends of unknown outcome, by their start.
    unknown: Vec<(i64, Append<'s>)>,
    has_digests: bool,
}

/// Whether it was shown that no order explains a stream. False if there may be one, or if there are too many ways to try.
#[must_use]
pub fn has_no_order(stream: &Stream) -> bool {
    let Some(facts) = Facts::of(stream) else { return true };

    // A stream cannot be longer than all records that its operations mention.
    if facts.deadlines.keys().next_back().is_some_and(|&tail| tail > stream.records.len() as Place) {
        return true;
    }

    let budget = BUDGET + 20 * stream.len();
    // It is much cheaper to let each append happen any number of times, and often that is not enough either.
    [false, true].into_iter().any(|is_exact| facts.replay(is_exact, budget) == Some(false))
}

impl<'s> Facts<'s> {
    /// `None` if the reads contradict themselves or each other.
    fn of(stream: &'s Stream) -> Option<Self> {
        let mut facts = Self::default();
        for operation in (0..stream.len()).map(|number| stream.operation(number)) {
            let mut known = match (operation.action, operation.outcome) {
                (Action::Append(append), StreamOutcome::Unknown) => {
                    facts.unknown.push((operation.call, append));
                    continue;
                }
                (_, StreamOutcome::Unknown | StreamOutcome::Failed) => continue,
                (_, StreamOutcome::Answered) => 0,
                (_, StreamOutcome::Done(tail)) => {
                    facts.at.entry(tail).or_default().push(operation);
                    facts.has_digests |= matches!(operation.action, Action::Digest(_));
                    tail
                }
            };
            if let Action::Read(from, records) = operation.action {
                let to = from.checked_add(records.len() as Place).filter(|_| from >= 0)?;
                if operation.outcome != StreamOutcome::Answered && to != known.max(from) {
                    return None;
                }
                for (&record, place) in records.iter().zip(from..) {
                    (*facts.read.entry(place).or_insert(record) == record).then_some(())?;
                    known = to;
                }
            }
            let deadline = facts.deadlines.entry(known).or_insert(i64::MAX);
            *deadline = operation.end.min(*deadline);
        }

        let mut earliest = i64::MAX;
        for deadline in facts.deadlines.values_mut().rev() {
            earliest = earliest.min(*deadline);
            *deadline = earliest;
        }
        facts.unknown.sort_by_rank_of(|&(call, _)| call);
        facts.at.keys().all(|&tail| tail >= 0).then_some(facts)
    }

    /// Whether some way reaches the last known record; `None` if the budget ends first.
    fn replay(&self, is_exact: bool, mut budget: usize) -> Option<bool> {
        let last = self.deadlines.keys().next_back().copied().unwrap_or(0);
        // The states at each tail, with the earliest time at which they can be reached.
        let mut ahead = BTreeMap::from([(0, BTreeMap::from([(State::default(), i64::MIN)]))]);
        while let Some((tail, states)) = ahead.pop_first() {
            for (state, time) in states {
                let Some(time) = self.observe(tail, &state, time, is_exact) else { continue };
                if tail >= last {
                    return Some(true);
                }
                let appends = self.appends(tail, &state, &mut budget)?;
                for (number, call, append) in appends {
                    let to = tail + append.records.len() as Place;
                    let Some(mut next) = self.run(tail, &state, append, (time.max(call), number.is_none()))
                    else {
                        continue;
                    };
                    if is_exact {
                        next.used.extend(number);
                        next.used.sort_by_rank();
                        budget = budget.checked_sub(next.used.len())?;
                    }
                    next.digest = if is_exact && self.has_digests { next.digest } else { 0 };
                    let earliest = ahead.entry(to).or_default().entry(next).or_insert(i64::MAX);
                    *earliest = time.max(call).min(*earliest);
                }
            }
        }
        Some(false)
    }

    /// Runs the reads that reported this tail. Returns the time after them.
    fn observe(&self, tail: Place, state: &State, time: i64, is_exact: bool) -> Option<i64> {
        let operations = self.at.get(&tail).map_or(&[][..], Vec::as_slice);
        let appends = operations.iter().filter(|one| matches!(one.action, Action::Append(_))).count();
        let differs =
            |one: &Operation<'_>| matches!(one.action, Action::Digest(digest) if digest != state.digest);
        let is_wrong = appends > usize::from(tail > 0) || is_exact && operations.iter().any(differs);
        (!is_wrong).then(|| operations.iter().map(|one| one.call).fold(time, i64::max))
    }

    /// The appends that may come next, each with its number if its outcome is unknown, and its start.
    fn appends(
        &self,
        tail: Place,
        state: &State,
        budget: &mut usize,
    ) -> Option<Vec<(Option<usize>, i64, Append<'s>)>> {
        if let Some((&to, operations)) = self.at.range(tail + 1..).next() {
            for one in operations {
                match one.action {
                    Action::Append(append) if to - append.records.len() as Place == tail => {
                        return Some(vec![(None, one.call, append)]);
                    }
                    _ => {}
                }
            }
        }

        // Of equal appends the one that began first is enough: the others can take its place in any order that has it later.
        let mut appends: Vec<(Option<usize>, i64, Append<'s>)> = Vec::new();
        for (number, &(call, append)) in self.unknown.iter().enumerate() {
            *budget = budget.checked_sub(1 + appends.len() / 8)?;
            if state.used.binary_search(&number).is_err() && appends.iter().all(|other| other.2 != append) {
                appends.push((Some(number), call, append));
            }
        }
        Some(appends)
    }

    /// The state after an append that takes effect at this time, if that agrees with all responses.
    fn run(
        &self,
        tail: Place,
        state: &State,
        append: Append<'_>,
        (time, is_reported): (i64, bool),
    ) -> Option<State> {
        let to = tail + append.records.len() as Place;
        let is_append = |one: &Operation<'_>| matches!(one.action, Action::Append(_));
        let passes_a_tail = self.at.range(tail + 1..).next().is_some_and(|(&seen, _)| seen < to);
        let takes_a_place = !is_reported && self.at.get(&to).is_some_and(|all| all.iter().any(is_append));
        let is_late = self.deadlines.range(tail + 1..).next().is_some_and(|(_, &deadline)| deadline < time);
        let is_read =
            |(place, record): (Place, &u64)| self.read.get(&place).is_none_or(|read| read == record);
        let fits = append.expects.is_none_or(|expects| expects == tail)
            && append.fence.is_none_or(|fence| Some(fence) == state.token)
            && (tail..).zip(append.records).all(is_read);

        (fits && !passes_a_tail && !takes_a_place && !is_late).then(|| State {
            token: append.sets.or(state.token),
            digest: append.records.iter().fold(state.digest, |digest, &record| fold(digest, record)),
            used: state.used.clone(),
        })
    }
}
