//! Infers which fields are times and durations. Records from several sources may have different names for one of them.

use crate::assumption::{Assumption, AssumptionKind};
use crate::clock::{Typed, is_never};
use crate::mapping::{DURATION, Mapping};
use crate::names::Member;
use crate::usage::Record;
use crate::usage::inference::members::{open_names, operations};
use crate::words::clock;
use crate::words::fields::{Word, word};
use tribunal_history::history::Datum;

/// The starts and ends of operations, or the times of events. Without `takes_all`, only those that a first reading takes.
pub(in crate::language::usage) fn instants(
    rows: &[Record],
    known: &Mapping,
    arguments: &[&str],
    takes_all: bool,
) -> Assumption {
    let has_events = operations(rows).any(|row| row.get(Member::Type).is_some());
    let is_time = |value: &Datum| {
        matches!(value, Datum::Null | Datum::Float(_)) || Typed::of(value).is_some() || is_never(value)
    };
    let mut mapping = Mapping::default();

    for name in open_names(rows, arguments).filter(|name| takes_all || clock(name).is_some()) {
        let Some(Word::Clock(member, _)) = word(name) else { continue };
        let has_other = |row: &Record| {
            row.get(member).is_some() || mapping.paths(member).iter().any(|path| row.named(path).is_some())
        };
        let fits = |row: &Record| row.named(name).is_none_or(|value| is_time(value) && !has_other(row));

        if has_events == (member == Member::Time) && operations(rows).all(fits) {
            known.paths(member).iter().for_each(|path| mapping.add_field(member.name(), path));
            mapping.add_field(member.name(), name);
        }
    }
    Assumption::new(AssumptionKind::FieldName, mapping)
}

/// The durations of operations that have a start and no end. Of joined files, some may have ends.
pub(in crate::language::usage) fn durations(
    rows: &[Record],
    known: &Mapping,
    arguments: &[&str],
    is_joined: bool,
) -> Option<Assumption> {
    let mut mapping = Mapping::default();
    if known.durations().next().is_some() {
        return None;
    }

    for name in open_names(rows, arguments).filter(|name| matches!(word(name), Some(Word::Lasts))) {
        let concerned = || operations(rows).filter(|row| !is_joined || row.named(name).is_some());
        let has_end = |row: &Record| {
            row.get(Member::End).or(row.get(Member::Type)).is_some()
                || row.named(name).is_some() && mapping.durations().any(|other| row.named(other).is_some())
        };

        if !concerned().any(has_end) && concerned().any(|row| row.get(Member::Start).is_some()) {
            mapping.add_field(DURATION, name);
        }
    }
    Some(Assumption::new(AssumptionKind::FieldName, mapping))
}
