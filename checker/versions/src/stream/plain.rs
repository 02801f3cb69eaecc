//! The stream, following its definition literally. It is used to verify the checker, and shares nothing with it.

use super::{Action, Append, Operation, Place, Stream, StreamOutcome, Token, fold};
use bitvec::order::Lsb0;
use bitvec::view::BitView;
use tribunal_base::sort::Sort;

/// Up to 64 places, one bit each, on machines of any width.
type Set = [u32; 2];

/// The stream's state.
#[derive(Clone, Default)]
struct State {
    records: Vec<u64>,
    digest: u64,
    token: Option<Token>,
}

impl State {
    fn tail(&self) -> Place {
        self.records.len() as Place
    }

    /// Runs an operation that takes effect. Returns false if a correct stream cannot give its answer here.
    fn run(&mut self, operation: &Operation<'_>) -> bool {
        let right = match operation.action {
            Action::Append(Append { records, expects, fence, sets }) => {
                if expects.is_some_and(|expects| expects != self.tail())
                    || fence.is_some() && fence != self.token
                {
                    return operation.outcome == StreamOutcome::Unknown;
                }
                for &record in records {
                    self.records.push(record);
                    self.digest = fold(self.digest, record);
                }
                self.token = sets.or(self.token);
                true
            }
            Action::Read(from, records) => {
                let rest =
                    usize::try_from(from).ok().and_then(|from| self.records.get(from..)).unwrap_or(&[]);
                let whole = matches!(operation.outcome, StreamOutcome::Done(_));
                rest.starts_with(records) && (!whole || rest.len() == records.len())
            }
            Action::Digest(digest) => digest == self.digest,
            Action::Tail => true,
        };
        right && !matches!(operation.outcome, StreamOutcome::Done(tail) if tail != self.tail())
    }
}

/// Whether an operation must be in every order.
fn happened(operation: &Operation<'_>) -> bool {
    matches!(operation.outcome, StreamOutcome::Done(_) | StreamOutcome::Answered)
}

/// Checks that a stream that runs the operations in this order gives their answers, in real time.
///
/// # Errors
/// The first thing that is wrong, in words.
///
/// # Complexity
/// O(n) for n operations and records.
pub fn verify(stream: &Stream, order: &[usize]) -> Result<(), String> {
    let mut missing: Vec<bool> = (0..stream.len()).map(|op| happened(&stream.operation(op))).collect();
    let mut seen = vec![false; stream.len()];
    let (mut state, mut latest) = (State::default(), i64::MIN);
    for &op in order {
        if op >= stream.len() || std::mem::replace(&mut seen[op], true) {
            return Err(format!("operation {op} stands in the order twice, or is none"));
        }
        missing[op] = false;
        let operation = stream.operation(op);
        latest = latest.max(operation.call);
        if operation.outcome == StreamOutcome::Failed {
            return Err(format!("operation {op} had no effect, and stands in the order"));
        }
        if happened(&operation) && operation.end < latest {
            return Err(format!("operation {op} was over before one began that stands before it"));
        }
        if !state.run(&operation) {
            return Err(format!("operation {op} cannot have its answer at the tail {}", state.tail()));
        }
    }
    match missing.iter().position(|&missing| missing) {
        Some(op) => Err(format!("operation {op} happened, but is not in the order")),
        None => Ok(()),
    }
}

/// Whether some order explains a stream: all of them are tried, which is exponential.
#[must_use]
pub fn consistent(stream: &Stream) -> bool {
    let operations: Vec<Operation<'_>> = (0..stream.len()).map(|op| stream.operation(op)).collect();
    goes_on(&operations, &State::default(), Set::default())
}

fn goes_on(operations: &[Operation<'_>], state: &State, done: Set) -> bool {
    let left = || operations.iter().enumerate().filter(|&(op, _)| !done.view_bits::<Lsb0>()[op]);
    let must = || left().filter(|(_, operation)| happened(operation));
    let Some(deadline) = must().map(|(_, operation)| operation.end).min() else { return true };
    left().any(|(op, operation)| {
        if must().any(|(other, earlier)| other < op && comes_first(earlier, operation)) {
            return false;
        }
        let (mut next, mut done) = (state.clone(), done);
        done.view_bits_mut::<Lsb0>().set(op, true);
        operation.outcome != StreamOutcome::Failed
            && operation.call <= deadline
            && next.run(operation)
            && goes_on(operations, &next, done)
    })
}

/// Whether an operation ended before another one began. Within one client, it may also end at the instant at which the other
/// begins.
fn comes_first(earlier: &Operation<'_>, later: &Operation<'_>) -> bool {
    earlier.end < later.call
        || earlier.client == later.client && earlier.end == later.call && earlier.call < later.end
}

/// The range of places that an append's records occupy.
fn stretch(operation: &Operation<'_>) -> Option<(Place, Place)> {
    match (operation.action, operation.outcome) {
        (Action::Append(append), StreamOutcome::Done(tail)) if !append.records.is_empty() => {
            Some((tail.saturating_sub(append.records.len() as Place), tail))
        }
        _ => None,
    }
}

/// Explains why the named operations contradict the rest of the stream at a place. Uses only facts that hold whatever the
/// operations of unknown outcome did.
///
/// # Errors
/// If no certain fact contradicts them.
pub fn refute(stream: &Stream, named: &[usize], place: Place) -> Result<String, String> {
    let all = || (0..stream.len()).map(|op| stream.operation(op));
    let named: Vec<Operation<'_>> =
        named.iter().filter(|&&op| op < stream.len()).map(|&op| stream.operation(op)).collect();
    for operation in &named {
        if let (Action::Append(Append { expects: Some(expects), .. }), Some((from, _))) =
            (operation.action, stretch(operation))
            && expects != from
        {
            return Ok(format!("an append that asked for the tail at {expects} stands at {from}"));
        }
        if stretch(operation).is_some_and(|(from, _)| from < 0) {
            return Ok("an append has more records than the stream after it".into());
        }
        if let (Action::Read(from, records), StreamOutcome::Done(tail)) =
            (operation.action, operation.outcome)
            && from.saturating_add(records.len() as Place) != tail.max(from)
        {
            return Ok("a read up to the tail has another number of records".into());
        }
        for other in &named {
            if let (Some(a), Some(b)) = (stretch(operation), stretch(other))
                && !std::ptr::eq(operation, other)
                && a.0 < b.1
                && b.0 < a.1
            {
                return Ok("two appends have the same place".into());
            }
            if let (Some((from, to)), StreamOutcome::Done(tail)) = (stretch(operation), other.outcome)
                && from < tail
                && tail < to
            {
                return Ok("a tail was seen inside an append, which adds all its records or none".into());
            }
            // A client that received a record knows that all earlier records existed.
            if let (Action::Read(from, records), StreamOutcome::Answered, StreamOutcome::Done(tail)) =
                (operation.action, operation.outcome, other.outcome)
                && !records.is_empty()
                && stretch(other).map_or(tail, |(first, _)| first)
                    < from.saturating_add(records.len() as Place)
                && operation.end < other.call
            {
                return Ok("a record was read before one began that stands before it".into());
            }
            // An append comes before all other operations that returned its tail.
            if let (StreamOutcome::Done(before), StreamOutcome::Done(after)) =
                (operation.outcome, other.outcome)
                && (before, stretch(operation).is_none()) < (after, stretch(other).is_none())
                && comes_first(other, operation)
            {
                return Ok("one was over before another began that stands before it".into());
            }
            if let (Action::Read(from, records), Some((first, last)), Action::Append(append)) =
                (operation.action, stretch(other), other.action)
                && (first.max(from)..last.min(from.saturating_add(records.len() as Place)))
                    .any(|at| records[(at - from) as usize] != append.records[(at - first) as usize])
            {
                return Ok("a read has another record than was appended".into());
            }
            if let (Action::Read(from, records), Action::Read(other_from, others)) =
                (operation.action, other.action)
                && (from.max(other_from)
                    ..(from.saturating_add(records.len() as Place))
                        .min(other_from.saturating_add(others.len() as Place)))
                    .any(|at| records[(at - from) as usize] != others[(at - other_from) as usize])
            {
                return Ok("two reads have other records at one place".into());
            }
        }
    }
    // The certain facts about each place, in order.
    let mut claimed: Vec<(Place, Place, Operation<'_>)> =
        all().filter_map(|operation| stretch(&operation).map(|(from, to)| (from, to, operation))).collect();
    claimed.sort_by_rank_of(|&(from, ..)| from);
    let is_claimed = |at: Place| claimed.iter().any(|&(from, to, _)| from <= at && at < to);
    let reached = all().filter(|operation| match (operation.outcome, operation.action) {
        (StreamOutcome::Done(tail), _) => tail > place,
        (StreamOutcome::Answered, Action::Read(from, records)) => {
            !records.is_empty() && from.saturating_add(records.len() as Place) > place
        }
        _ => false,
    });
    if let Some(deadline) = reached.map(|operation| operation.end).min()
        && !is_claimed(place)
    {
        let can = |operation: Operation<'_>| match operation.action {
            Action::Append(Append { records, expects, .. }) => {
                let length = records.len() as Place;
                length > 0
                    && operation.outcome == StreamOutcome::Unknown
                    && operation.call <= deadline
                    && expects
                        .is_none_or(|expects| expects <= place && place < expects.saturating_add(length))
            }
            _ => false,
        };
        if !all().any(can) {
            return Ok(format!("nobody can have appended record {place}"));
        }
    }
    // An operation of unknown outcome may have set another token where the records are unclaimed.
    let sets = all().any(|operation| {
        matches!(operation.action, Action::Append(Append { sets: Some(_), .. }))
            && operation.outcome == StreamOutcome::Unknown
    });
    let (mut tail, mut whole, mut digest, mut token) = (0, true, 0, Some(None));
    for (from, to, operation) in &claimed {
        let Action::Append(append) = operation.action else { continue };
        if *from != tail {
            (whole, token) = (false, token.filter(|_| !sets));
        }
        tail = *to;
        if append.fence.is_some()
            && token.is_some_and(|token| token != append.fence)
            && named.contains(operation)
        {
            return Ok("an append was done with a token that was not the stream's".into());
        }
        digest = append.records.iter().fold(digest, |digest, &record| fold(digest, record));
        token = append.sets.map(Some).or(token);
        let differs = |read: &Operation<'_>| {
            read.outcome == StreamOutcome::Done(tail)
                && matches!(read.action, Action::Digest(its) if its != digest)
        };
        if whole && named.iter().any(differs) {
            return Ok("a read has another digest than the records".into());
        }
    }
    Err("nothing that is certain contradicts the operations that it names".into())
}
