//! Violations of a stream with a tail. `None` means that something which the claim needs is missing.

use crate::stream::{Action, Append, Fault, Operation, Stream, StreamOutcome, Token, Violation, fold};
use std::ops::Range;

fn all(stream: &Stream) -> impl Iterator<Item = Operation<'_>> {
    (0..stream.len()).map(|op| stream.operation(op))
}

fn tail(one: &Operation<'_>) -> Option<i64> {
    if let StreamOutcome::Done(tail) = one.outcome { Some(tail) } else { None }
}

fn append<'a>(one: &Operation<'a>) -> Option<Append<'a>> {
    if let Action::Append(append) = one.action { Some(append) } else { None }
}

/// The records that an operation appended or read, and their places.
fn records<'a>(one: &Operation<'a>) -> Option<(Range<i64>, &'a [u64])> {
    match (one.action, one.outcome) {
        (Action::Append(Append { records, .. }), StreamOutcome::Done(tail)) => {
            Some((tail.checked_sub(records.len() as i64)?..tail, records))
        }
        (Action::Read(from, records), StreamOutcome::Done(_) | StreamOutcome::Answered) => {
            Some((from..from.checked_add(records.len() as i64)?, records))
        }
        _ => None,
    }
}

/// The places of an acknowledged append.
fn claimed(one: &Operation<'_>) -> Option<Range<i64>> {
    Some(append(one).and(records(one))?.0)
}

/// How many records an operation knew to exist.
fn reach(one: &Operation<'_>) -> Option<i64> {
    tail(one).or_else(|| Some(records(one).filter(|read| !read.1.is_empty())?.0.end))
}

/// Whether a violation of a stream is true.
#[must_use]
pub fn holds(stream: &Stream, violation: &Violation) -> Option<bool> {
    let Violation { fault, place, ref operations } = *violation;
    let one = stream.operation(*operations.first()?);
    let other = operations.get(1).filter(|&&other| other != operations[0]).map(|&op| stream.operation(op));

    Some(match fault {
        Fault::Tail => match (one.action, records(&one)?.0) {
            (Action::Read(..), read) => read.end != tail(&one)?.max(read.start),
            (_, appended) => appended.start < 0,
        },
        Fault::Overlap => claimed(&one)?.contains(&place) && claimed(&other?)?.contains(&place),
        Fault::Inside => {
            let (appended, seen) = (claimed(&one)?, tail(&other?)?);
            appended.start < seen && seen < appended.end
        }
        Fault::RealTime => {
            let (other, found) = (other?, claimed(&one).map(|own| own.start).or(tail(&one))?);
            let touches = other.client == one.client && other.end == one.call && other.call < one.end;
            (other.end < one.call || touches) && found < reach(&other)?
        }
        Fault::Expected { tail } => {
            append(&one)?.expects == Some(place) && claimed(&one)?.start == tail && tail != place
        }
        Fault::Fence { held } => {
            let (asked, until) = (append(&one)?.fence?, claimed(&one)?.start);
            Some(asked) != held && keeps_token(stream, other, held, until)?
        }
        Fault::Record => {
            let at = |one: &Operation<'_>| {
                let (places, records) = records(one).filter(|own| own.0.contains(&place))?;
                Some(records[(place - places.start) as usize])
            };
            matches!(one.action, Action::Read(..)) && at(&one)? != at(&other?)?
        }
        Fault::Digest => {
            let Action::Digest(told) = one.action else { return None };
            tail(&one)? == place && appended(stream, 0..place)?.into_iter().fold(0, fold) != told
        }
        Fault::Nobody { until } => {
            (0..until).contains(&place) && reach(&one)? >= until && is_unexplained(stream, &(place..until))?
        }
    })
}

/// The records at some places, if acknowledged appends put exactly these there.
fn appended(stream: &Stream, places: Range<i64>) -> Option<Vec<u64>> {
    let appends = all(stream).filter(|one| append(one).is_some()).filter_map(|one| records(&one));
    let mut appends: Vec<_> = appends.filter(|one| places.contains(&one.0.start)).collect();
    appends.sort_by_key(|one| one.0.start);

    let end = appends.iter().try_fold(places.start, |end, one| (one.0.start == end).then_some(one.0.end))?;
    (end == places.end).then(|| appends.iter().flat_map(|one| one.1).copied().collect())
}

/// Whether the token is `held` from the end of its setter, or from the beginning, up to a place.
fn keeps_token(
    stream: &Stream,
    setter: Option<Operation<'_>>,
    held: Option<Token>,
    until: i64,
) -> Option<bool> {
    let (set, from) = match setter {
        Some(setter) => (Some(append(&setter)?.sets?), tail(&setter)?),
        None => (None, 0),
    };
    let setters = || all(stream).filter(|one| append(one).is_some_and(|append| append.sets.is_some()));

    let is_replaced = setters().filter_map(|one| claimed(&one)).any(|own| (from..until).contains(&own.start));
    let may_be_replaced =
        setters().any(|one| one.outcome == StreamOutcome::Unknown) && appended(stream, from..until).is_none();
    Some(set == held && from <= until && !is_replaced).filter(|&keeps| !keeps || !may_be_replaced)
}

/// Whether no acknowledged append has any of these places, and those of unknown outcome cannot fill them.
fn is_unexplained(stream: &Stream, gap: &Range<i64>) -> Option<bool> {
    let is_claimed =
        all(stream).filter_map(|one| claimed(&one)).any(|own| own.start < gap.end && gap.start < own.end);
    let deadline = all(stream).filter(|one| reach(one) >= Some(gap.end)).map(|one| one.end).min()?;

    let in_time = all(stream).filter(|one| one.outcome == StreamOutcome::Unknown && one.call <= deadline);
    let covered = |append: Append<'_>| {
        let length = append.records.len() as i64;
        let misses =
            append.expects.is_some_and(|from| from >= gap.end || from.saturating_add(length) <= gap.start);
        if misses { 0 } else { length }
    };
    let most: i64 = in_time.filter_map(|one| append(&one)).map(covered).sum();
    // If they are long enough, it takes a search to show that none fits.
    (is_claimed || most < gap.end - gap.start).then_some(!is_claimed)
}
