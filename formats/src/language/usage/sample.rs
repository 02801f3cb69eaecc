//! Inference on the examples of each class of records, in place of all [repeats](super::repeats).
//!
//! The result is the same as on all records, because each step is of one of these kinds:
//!
//! | the step | on a sample |
//! | --- | --- |
//! | asks whether some, all or the first records have a field, a word or a sort of data | gets the same answer, because each class has its first records there |
//! | counts records | adds their [weights](Record::weight) |
//! | decides about [times](super::times) | gets the columns of all records |
//! | compares the data of records, or adds, drops or moves records | is ruled out by [`fits_options`], [`fits_fields`], [`fits_type`] and [`fits_operations`] |
//! | changes data | is found out by [`Sample::new`] |
//!
//! In the last two cases, and after an error, the repeats are restored and inference begins again. A new step must fit this table.

use super::repeats::{Entry, Hole, Repeats, Role, is_word};
use super::times::Interval;
use super::{Field, Op, Record, Usage, named, statements};
use crate::format::Format;
use crate::json::Token;
use crate::mapping::{Mapping, Meaning, TXN};
use crate::names::{Member, Verb};
use crate::recording::Source;
use crate::words;
use rustc_hash::FxHashSet;
use std::sync::Arc;
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::SpecKind;

/// How repeats get their standard form from that of their models.
pub(crate) struct Sample {
    repeats: Arc<Repeats>,
    /// Those of all records, if times were converted.
    intervals: Vec<Interval>,
    /// For each field of each model in its standard form: where its repeats have theirs, if that differs.
    origins: Vec<Vec<Option<Origin>>>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Origin {
    Hole(usize),
    Start,
    End,
}

impl Sample {
    /// `rows` are the whole records in their standard form. `None` if a step has changed the data of a model.
    pub(super) fn new(
        repeats: Arc<Repeats>,
        intervals: Vec<Interval>,
        rows: &[Record],
        mapping: &Mapping,
    ) -> Option<Self> {
        // The times of events are not converted here.
        let has_events = rows.iter().any(|row| row.get(Member::Type).is_some());
        (rows.len() == repeats.models.len() && (!has_events || repeats.is_paired && intervals.is_empty()))
            .then_some(())?;

        let origins = rows.iter().zip(&repeats.models).map(|(row, model)| match model.repeats {
            0 => Some(Vec::new()),
            _ => origins(row, &model.holes, !intervals.is_empty(), mapping),
        });
        let origins = origins.collect::<Option<_>>()?;
        Some(Self { repeats, intervals, origins })
    }

    /// All records, in their order.
    pub(crate) fn entries(&self) -> &[Entry] {
        &self.repeats.entries
    }

    /// One for each field of a whole record, or none if it has no repeats.
    pub(crate) fn origins(&self, row: usize) -> &[Option<Origin>] {
        &self.origins[row]
    }

    /// A value of the repeat with this place among all records.
    #[inline]
    pub(crate) fn token(&self, at: usize, origin: Origin) -> Token<'_> {
        match origin {
            Origin::Hole(hole) => self.repeats.token(&self.entries()[at], hole),
            Origin::Start => Token::Int(self.intervals[at].start),
            Origin::End => Token::Int(self.intervals[at].end),
        }
    }

    /// Gives a copy of a model the data of a repeat. Its text stays that of the model, so its errors must not be shown.
    pub(crate) fn fill(&self, at: usize, copy: &mut Record) {
        let entry = &self.entries()[at];
        (copy.line, copy.offset) = (entry.line, entry.offset);

        for (said, &origin) in copy.fields.iter_mut().zip(self.origins(entry.row())) {
            if let Some(origin) = origin {
                said.value = self.token(at, origin).datum().unwrap_or(Datum::Null);
            }
        }
    }
}

/// The whole records with their weights, and the others. `None` if it is already clear that all are needed, or little would be saved.
pub(super) fn draw(usage: &Usage, source: &Source<'_>) -> Option<(Vec<Record>, Arc<Repeats>)> {
    let (Usage { rows, repeats, .. }, mapping) = (usage, &source.options.mapping);
    (repeats.count() > rows.len() && fits_options(source) && fits_fields(rows, mapping)).then_some(())?;

    let (mut rows, repeats) = if rows.iter().any(|row| row.event().is_some()) {
        // A mapping may pair events in another way.
        (!mapping.rewrites() && !mapping.overlap).then_some(())?;
        repeats.by_operations(rows).map(|(rows, repeats)| (rows, Arc::new(repeats)))?
    } else {
        (rows.clone(), Arc::clone(repeats))
    };

    for (row, model) in rows.iter_mut().zip(&repeats.models) {
        row.weight += model.repeats;
    }
    Some((rows, repeats))
}

/// Whether the format and the options neither join nor split records, and name no data type of the user's.
fn fits_options(source: &Source<'_>) -> bool {
    let options = source.options;
    matches!(source.format, Format::Native | Format::Table)
        && !options.mapping.needs_all_records()
        && !options.mapping.moves_fields()
        && options.keyed != Some(true)
        && options.types.is_empty()
        && !options.takes_any_call()
}

/// Whether the scanned records lack the fields by which steps relate them: vector clocks, versions, ids of transactions, marks of final
/// reads, remarks that may be keys, and objects that may be variants or arguments.
fn fits_fields(rows: &[Record], mapping: &Mapping) -> bool {
    let fields = rows.iter().flat_map(|row| &row.fields);
    let names: FxHashSet<(&str, bool)> =
        fields.map(|said| (&*said.name, matches!(said.value, Datum::Map(_)))).collect();
    let has_key = |row: &Record| row.function().is_some() && row.get(Member::Key).is_some();
    let has_keys = !mapping.rewrites() && rows.iter().any(has_key);

    names.into_iter().all(|(name, is_object)| match mapping.member_of(name) {
        Some(Member::Clock | Member::Version | Member::Until) => false,
        Some(_) if is_object => false,
        _ => {
            ![TXN, words::FINAL].contains(&name)
                && !words::is_version(name)
                && (has_keys || !words::may_be_key(name))
        }
    })
}

/// Whether the data of records with standard fields cannot make them those of transactions, a map or an ordered set.
pub(super) fn fits_type(rows: &[Record], ops: &[Op], spec: Option<&str>) -> bool {
    rows.iter().all(|row| row.function().and_then(statements::marker).is_none())
        && spec != Some(SpecKind::Set.name())
        && !named::deletes_have_results(rows, ops)
}

/// Whether the results of records with standard functions are understood without a look at the data of others.
pub(super) fn fits_operations(rows: &[Record], ops: &[Op], infers: bool) -> bool {
    use Function::{Append, Call, Cas, Echo, Transfer, Txn};

    // Another value than the argument is a result.
    let repeats_argument = |op: &Op| {
        let (call, value) = (&rows[op.call], op.answer.and_then(|at| rows[at].get(Member::Value)));
        super::zeros::reads(call) || value.is_none_or(is_word) || value == call.get(Member::Value)
    };

    ops.iter().all(repeats_argument)
        && rows.iter().all(|row| {
            let function = match row.verb() {
                None => return row.get(Member::F).is_none() && row.weight == 1,
                Some(Verb::Drain | Verb::Is(Txn | Transfer | Echo | Call)) => return false,
                Some(Verb::PutIfAbsent | Verb::Is(Append)) if infers || row.meaning.is_some() => {
                    return false;
                }
                Some(verb) => verb.function(),
            };

            let (value, result) = (row.get(Member::Value), row.get(Member::Result));
            let is_scalar = |value: &Datum| !matches!(value, Datum::List(_) | Datum::Map(_));
            let is_read = |result| function.returns_value() && is_scalar(result) && value.is_none_or(is_word);
            (value.is_none_or(is_scalar) || function == Cas && !super::keys::has_steps(row))
                && result.is_none_or(|result| is_word(result) || is_read(result))
        })
}

/// Finds the holes of a model in its standard form. `None` unless each is unchanged, or was dropped whatever it held.
fn origins(
    row: &Record,
    holes: &[Hole],
    is_converted: bool,
    mapping: &Mapping,
) -> Option<Vec<Option<Origin>>> {
    let origin = |said: &Field| match (said.member, &said.value) {
        (Some(Member::Start), Datum::Int(_)) if is_converted => Some(Origin::Start),
        (Some(Member::End), Datum::Int(_)) if is_converted => Some(Origin::End),
        _ => holes.iter().position(|hole| has_become(hole, said)).map(Origin::Hole),
    };
    let origins: Vec<_> = row.fields.iter().map(origin).collect();

    let is_dropped = |hole: &Hole| {
        let rest = row.fields.iter().find(|said| said.name == hole.said.name);
        let is_ignored = rest.is_none() && mapping.ignores(&hole.said.name);
        match hole.slot.role {
            Role::Time if is_converted => rest.is_none_or(|said| origin(said).is_some()),
            Role::Value(Member::Value | Member::Result) => {
                matches!(row.meaning, Some(Meaning::None | Meaning::Ignored))
                    && super::zeros::reads(row)
                    && row.some(Member::Value).is_none()
                    && rest.is_none_or(|said| said.value == Datum::Null)
            }
            _ => is_ignored,
        }
    };
    let is_known = |(at, hole)| origins.contains(&Some(Origin::Hole(at))) || is_dropped(hole);
    holes.iter().enumerate().all(is_known).then_some(origins)
}

/// Whether a field of the standard form has the data of a hole, in the role for which it was taken.
fn has_become(hole: &Hole, said: &Field) -> bool {
    use Member::{End, Start, StartTs, Time};
    let is_named = said.name == hole.said.name;

    said.value == hole.said.value
        && match hole.slot.role {
            Role::Value(Member::Result) if said.member == Some(Member::Value) => true,
            Role::Name(member) | Role::Value(member) => is_named && said.member == Some(member),
            Role::Time => is_named && matches!(said.member, None | Some(Start | End | Time | StartTs)),
            Role::Unused | Role::Word => is_named && said.member.is_none(),
        }
}
