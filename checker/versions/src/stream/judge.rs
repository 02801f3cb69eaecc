//! Decides whether a stream can have given its answers.
//!
//! ```text
//! place    0 1 2 3 4 5 6 7 8 9
//!          |A···|?···|B·|C····|      A answered 3, B 6, C 9: who appended 3 and 4 was never answered
//!               ^R                   somebody was told the tail 3
//! ```
//! The answered operations are sorted by their tails. They either contradict each other, or leave gaps. The gaps are filled from
//! the left with appends of unknown outcome. Such an append must fit the gap, have conditions that hold, begin in time, and have
//! the records that were read. If several fit, the one that began last is assumed. A read's digest shows whether that was right.
//! If not, the next one is tried. Equal appends that began in time are interchangeable, so only one of them is tried, and a state
//! from which no way leads on is not entered twice.
//!
//! If that takes long, the search is repeated as if each append could be used any number of times. This has few states, and if it
//! fails, so does the real search.
//!
//! O(n log n) for n operations and records, if no assumption fails. The step budget limits the rest.

mod plan;

use super::{Action, Append, Fault, Operation, Place, Stream, StreamOutcome, Token, Violation, fold};
use crate::Limits;
use plan::{Plan, length};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// The result of checking a stream.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum StreamDecision {
    /// A correct stream can have given these answers, with the operations in this order.
    Consistent(Vec<usize>),
    /// No correct stream can have given these answers.
    Violated(Violation),
    /// There are more ways to place appends of unknown outcome than were tried.
    Unknown,
}

/// How many appends are tried for each gap, in successive rounds.
const WIDTHS: [usize; 4] = [4, 16, 64, usize::MAX];

/// Checks a stream.
///
/// # Complexity
/// O(n log n) for n operations and records, if the reads show which operation appended each record. The rest is a search that
/// [`Limits::steps`] bounds.
#[must_use]
pub fn judge(stream: &Stream, limits: &Limits<'_>) -> StreamDecision {
    let plan = match Plan::new(stream) {
        Ok(plan) => plan,
        Err(violation) => return StreamDecision::Violated(violation),
    };
    if let Some(violation) = behind_itself(stream) {
        return StreamDecision::Violated(violation);
    }
    let allowed = 20 * stream.len() as u64;
    let mut brief = allowed;
    match Search::new(&plan, WIDTHS[0], &mut brief).run(limits.stop) {
        None | Some(StreamDecision::Unknown) => {}
        Some(verdict) => return verdict,
    }

    let mut left = limits.steps.saturating_add(allowed);
    let mut share = left / 4;
    let relaxed = Search { reuses: true, ..Search::new(&plan, usize::MAX, &mut share) };
    if let Some(violated @ StreamDecision::Violated(_)) = relaxed.run(limits.stop) {
        return violated;
    }
    let mut verdicts =
        WIDTHS.into_iter().filter_map(|width| Search::new(&plan, width, &mut left).run(limits.stop));
    verdicts.next().unwrap_or(StreamDecision::Unknown)
}

/// Finds a client that saw a smaller tail than it had seen before. The times alone miss this only if one call ends at the instant
/// at which the next begins.
fn behind_itself(stream: &Stream) -> Option<Violation> {
    let told = (0..stream.len()).filter_map(|op| match stream.operation(op) {
        Operation { client, call, end, outcome: StreamOutcome::Done(tail), action } => {
            let from = if let Action::Append(append) = action { tail - length(append.records) } else { tail };
            Some((client, call, end, op as u32, from, tail))
        }
        _ => None,
    });
    let mut told: Vec<_> = told.collect();
    told.sort_unstable();
    let mut most: Option<(Place, u32)> = None;
    for (place, &(client, call, _, op, from, tail)) in told.iter().enumerate() {
        let before = place.checked_sub(1).map(|before| told[before]).filter(|before| before.0 == client);
        if before.is_none_or(|before| before.2 > call) {
            most = None;
        }
        if let Some((_, earlier)) = most.filter(|most| most.0 > from) {
            return Some(Violation::new(Fault::RealTime, tail, [op, earlier]));
        }
        most = most.max(Some((tail, op)));
    }
    None
}

#[derive(Clone, Copy, Default)]
struct State {
    tail: Place,
    digest: u64,
    token: Option<Token>,
    /// The operation that set the token.
    setter: Option<u32>,
    /// The next answered operation.
    next: usize,
    /// The greatest start so far, and when the last append had been made.
    latest: i64,
    made: i64,
}

/// The appends that may fill a gap.
struct Choice {
    state: State,
    /// How many operations were in the order.
    order: usize,
    candidates: Vec<u32>,
    next: usize,
}

/// What the future depends on at a gap, beside the tail: the token, the digest, and the kinds of the appends that were used.
type Summary = (Option<Token>, u64, Vec<u32>);

struct Search<'p, 's> {
    plan: &'p Plan<'s>,
    /// The number of appends that are tried for each gap, and whether there were more.
    width: usize,
    narrowed: bool,
    /// An append may fill several gaps, and digests are ignored.
    reuses: bool,
    used: Vec<bool>,
    /// The states from which no way leads on, by their tail.
    dead_ends: FxHashMap<Place, FxHashSet<Summary>>,
    state: State,
    choices: Vec<Choice>,
    /// The placed operations, with their points in time.
    order: Vec<(i64, u32)>,
    left: &'p mut u64,
}

impl<'p, 's> Search<'p, 's> {
    fn new(plan: &'p Plan<'s>, width: usize, left: &'p mut u64) -> Self {
        Self {
            plan,
            width,
            narrowed: false,
            reuses: false,
            used: vec![false; plan.stream.len()],
            dead_ends: FxHashMap::default(),
            state: State { latest: i64::MIN, made: i64::MIN, ..State::default() },
            choices: Vec::new(),
            order: Vec::new(),
            left,
        }
    }

    /// The summary of the state, which the first `gaps` choices have led to.
    fn summary(&mut self, gaps: usize) -> Summary {
        if self.reuses {
            return (self.state.token, 0, Vec::new());
        }
        *self.left = self.left.saturating_sub(gaps as u64);
        let kind = |choice: &Choice| self.plan.kinds[&choice.candidates[choice.next - 1]];
        let mut kinds: Vec<u32> = self.choices[..gaps].iter().map(kind).collect();
        kinds.sort_by_rank();
        (self.state.token, if self.plan.has_digests { self.state.digest } else { 0 }, kinds)
    }

    /// The verdict; `None` if not everything was tried.
    fn run(mut self, stop: &dyn Fn() -> bool) -> Option<StreamDecision> {
        let mut deepest: Option<Violation> = None;
        loop {
            let Err(violation) = self.go_on() else { return Some(StreamDecision::Consistent(self.finish())) };
            if *self.left == 0 || stop() {
                return Some(StreamDecision::Unknown);
            }
            if deepest.as_ref().is_none_or(|deepest| deepest.place < violation.place) {
                deepest = Some(violation);
            }
            if !self.back() {
                return deepest.filter(|_| !self.narrowed).map(StreamDecision::Violated);
            }
        }
    }

    /// Replays as far as it goes.
    fn go_on(&mut self) -> Result<(), Violation> {
        loop {
            *self.left = self.left.saturating_sub(1);
            let Some(&(tail, sees, call, op)) = self.plan.placed.get(self.state.next) else {
                // Some reads may have received more records than any answered tail covers.
                match self.plan.cut.last() {
                    Some(&(to, op, _)) if to > self.state.tail => self.gap(to, Place::MAX, op)?,
                    _ => return Ok(()),
                }
                continue;
            };
            let operation = self.plan.stream.operation(op as usize);
            let from = match operation.action {
                Action::Append(append) => tail - length(append.records),
                _ => tail,
            };
            if from > self.state.tail {
                self.gap(from, from, op)?;
                continue;
            }
            self.state.latest = self.state.latest.max(call);
            if let Action::Append(append) = operation.action {
                self.append(op, append)?;
            } else {
                self.order.push((self.state.made.max(call), op));
            }
            if !self.reuses
                && matches!(operation.action, Action::Digest(digest) if digest != self.state.digest)
            {
                return Err(Violation::new(Fault::Digest, tail, [op]));
            }
            debug_assert!(!sees || self.state.tail == tail, "tails come in their order");
            self.state.next += 1;
        }
    }

    /// Fills a gap. Records are known to exist up to a place, but no answer claims the next one. So an append of unknown outcome
    /// added it, and added nothing beyond the limit.
    fn gap(&mut self, until: Place, limit: Place, op: u32) -> Result<(), Violation> {
        let tail = self.state.tail;
        if let Err(mut violation) = self.plan.in_time(tail + 1, (self.state.latest, op)) {
            // Report the operation that began too late, not the one that shows the gap.
            let began = |op: u32| self.plan.stream.operation(op as usize).call;
            let late = self.order.iter().rev().find(|placed| began(placed.1) == self.state.latest);
            if let Some((late, first)) = late.zip(violation.operations.first_mut()) {
                *first = late.1 as usize;
            }
            return Err(violation);
        }

        // Reused appends can fill a gap of any length. One that outlasts both the records and the budget is left to the exact search.
        if self.reuses && tail > length(&self.plan.stream.records) && until.abs_diff(tail) > *self.left {
            *self.left = 0;
            return Err(Violation::new(Fault::Nobody { until }, tail, [op]));
        }

        if self.dead_ends.contains_key(&tail) {
            let summary = self.summary(self.choices.len());
            if self.dead_ends[&tail].contains(&summary) {
                return Err(Violation::new(Fault::Nobody { until }, tail, [op]));
            }
        }
        let is_used = |op: u32| !self.reuses && self.used[op as usize];
        let (candidates, more) = self.plan.candidates(tail..limit, self.width, is_used, self.left);
        self.narrowed |= more;
        self.choices.push(Choice { state: self.state, order: self.order.len(), candidates, next: 0 });
        if self.fill() { Ok(()) } else { Err(Violation::new(Fault::Nobody { until }, tail, [op])) }
    }

    fn append(&mut self, op: u32, append: Append<'_>) -> Result<(), Violation> {
        let state = &mut self.state;
        if append.fence.is_some() && append.fence != state.token {
            let fault = Fault::Fence { held: state.token };
            return Err(Violation::new(fault, state.tail, [op].into_iter().chain(state.setter)));
        }
        state.digest = append.records.iter().fold(state.digest, |digest, &record| fold(digest, record));
        state.tail += length(append.records);
        state.made = state.latest;
        if append.sets.is_some() {
            (state.token, state.setter) = (append.sets, Some(op));
        }
        self.order.push((state.latest, op));
        Ok(())
    }

    /// Backtracks to the last assumption that has an alternative.
    fn back(&mut self) -> bool {
        while let Some(choice) = self.choices.last() {
            self.state = choice.state;
            for (_, op) in self.order.drain(choice.order..) {
                self.used[op as usize] = false;
            }
            if self.fill() {
                return true;
            }
        }
        false
    }

    /// Applies the next append that fits at the tail. If there is none, drops the choice.
    fn fill(&mut self) -> bool {
        while let Some(choice) = self.choices.last_mut() {
            let Some(&op) = choice.candidates.get(choice.next) else {
                self.choices.pop();
                let summary = self.summary(self.choices.len());
                self.dead_ends.entry(self.state.tail).or_default().insert(summary);
                return false;
            };
            choice.next += 1;
            let operation = self.plan.stream.operation(op as usize);
            let Action::Append(append) = operation.action else { continue };
            if append.fence.is_some() && append.fence != self.state.token {
                continue;
            }
            self.used[op as usize] = true;
            self.state.latest = self.state.latest.max(operation.call);
            return self.append(op, append).is_ok();
        }
        false
    }

    /// Returns the order. Reads that did not report the tail are inserted where they fit.
    fn finish(self) -> Vec<usize> {
        let (mut order, mut tail) = (self.order, 0);
        let mut made: Vec<(Place, i64)> = vec![(0, i64::MIN)];
        for &(point, op) in &order {
            if let Action::Append(append) = self.plan.stream.operation(op as usize).action {
                tail += length(append.records);
                made.push((tail, point));
            }
        }
        for &(to, op, _) in &self.plan.cut {
            let place = made.partition_point(|&(tail, _)| tail < to).min(made.len() - 1);
            order.push((made[place].1.max(self.plan.stream.operation(op as usize).call), op));
        }
        // The sort is stable, so operations with the same time keep the order that was found.
        order.sort_by_rank_of(|&(point, _)| point);
        order.into_iter().map(|(_, op)| op as usize).collect()
    }
}
