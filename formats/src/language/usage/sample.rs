//! Inference on the examples of each class of records, in place of all [repeats](super::repeats).
//!
//! The result is the same as on all records, because each step is of one of these kinds:
//!
//! | the step | on a sample |
//! | --- | --- |
//! | asks whether some, all or the first records have a field, a word or a sort of data | gets the same answer, because each class has its first records there |
//! | counts records | adds their [weights](Record::weight) |
//! | decides about [times](super::times) | gets the columns of all records |
//! | compares the data of records, or adds, drops or moves records | is ruled out by [`fits_options`], [`fits_fields`], [`fits_type`], [`fits_operations`] and [`fits_results`] |
//! | changes data | is found out by [`Sample::new`] |
//!
//! In the last two cases, and after an error, the repeats are restored and inference begins again. A new step must fit this table.

use super::apply::inside;
use super::field::Layouts;
use super::repeats::{Entry, Hole, Repeats, Role, is_word};
use super::times::Interval;
use super::{Field, Op, Record, Usage, named, statements, variants};
use crate::format::Format;
use crate::json::Token;
use crate::mapping::{Mapping, Meaning, TXN, is_within, last_part};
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
    /// The field is an unused object with holes in it.
    Inside,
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

    /// A value of the repeat with this place among all records. An object has no token.
    #[inline]
    pub(crate) fn token(&self, at: usize, origin: Origin) -> Token<'_> {
        match origin {
            Origin::Inside => Token::Absent,
            Origin::Hole(hole) => self.repeats.token(&self.entries()[at], hole),
            Origin::Start => Token::Int(self.intervals[at].start),
            Origin::End => Token::Int(self.intervals[at].end),
        }
    }

    /// What that repeat has in a field of its model.
    pub(crate) fn value(&self, at: usize, name: &str, of_model: &Datum, origin: Option<Origin>) -> Datum {
        match origin {
            None => of_model.clone(),
            Some(Origin::Inside) => self.object(at, name, of_model.clone()),
            Some(origin) => self.token(at, origin).datum().unwrap_or(Datum::Null),
        }
    }

    fn object(&self, at: usize, name: &str, mut object: Datum) -> Datum {
        let holes = self.repeats.models[self.entries()[at].row()].holes.iter().enumerate();
        for (number, hole) in holes.filter(|(_, hole)| hole.path_within(name).is_some()) {
            hole.fill(name, &mut object, self.token(at, Origin::Hole(number)));
        }
        object
    }

    /// Gives a copy of a model the data of a repeat. Its text stays that of the model, so its errors must not be shown.
    pub(crate) fn fill(&self, at: usize, copy: &mut Record) {
        let entry = &self.entries()[at];
        (copy.line, copy.offset) = (entry.line, entry.offset);

        for (said, &origin) in copy.fields.iter_mut().zip(self.origins(entry.row())) {
            if origin.is_some() {
                said.value = self.value(at, &said.name, &said.value, origin);
            }
        }
    }
}

/// The whole records with their weights, and the others. `None` if it is already clear that all are needed, or little would be saved.
pub(super) fn draw(usage: &Usage, source: &Source<'_>) -> Option<(Vec<Record>, Arc<Repeats>)> {
    let (Usage { rows, repeats, .. }, mapping) = (usage, &source.options.mapping);
    (repeats.count() > rows.len() && fits_options(source)).then_some(())?;

    let (mut rows, repeats) = if rows.iter().any(|row| row.event().is_some()) {
        // A mapping may pair events in another way.
        (!mapping.rewrites() && !mapping.overlap).then_some(())?;
        repeats.by_operations(rows).map(|(rows, repeats)| (rows, Arc::new(repeats)))?
    } else {
        (rows.clone(), Arc::clone(repeats))
    };

    let mut layouts = Layouts::default();
    layouts.is_exact = usage.layouts.is_exact;
    variants::flatten(&mut rows, mapping, &mut layouts);
    fits_fields(&rows, mapping).then_some(())?;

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
        && !options.mapping.combines_fields()
        && options.keyed != Some(true)
        && options.types.is_empty()
        && !options.takes_any_call()
}

/// Whether the scanned records lack the fields by which steps relate them: vector clocks, versions, ids of transactions, marks of final
/// reads, and remarks that may be keys.
fn fits_fields(rows: &[Record], mapping: &Mapping) -> bool {
    let fields = rows.iter().flat_map(|row| &row.fields);
    let mut names: FxHashSet<&str> = fields.map(|said| &*said.name).collect();
    // A nested field gets the name of its role.
    names.extend(
        mapping
            .places()
            .filter(|place| place.paths.iter().any(|path| path.contains('.')))
            .map(|place| &*place.role),
    );
    let has_key = |row: &Record| row.function().is_some() && row.get(Member::Key).is_some();
    let has_keys = !mapping.rewrites() && rows.iter().any(has_key);

    names.into_iter().all(|name| match mapping.member_of(name) {
        Some(Member::Clock | Member::Version | Member::Until) => false,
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
/// A read may return an object, as long as [`fits_results`] holds later.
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
            let is_read = |result: &Datum| {
                function.returns_value() && !matches!(result, Datum::List(_)) && value.is_none_or(is_word)
            };
            let is_cas = function == Cas && !super::keys::has_steps(row);
            (value.is_none_or(is_scalar) || is_cas)
                && row.fields.iter().all(|said| !is_object(said) || said.member == Some(Member::Result))
                && result.is_none_or(|result| has_only_words(result) || is_read(result))
        })
}

/// Whether the data has been taken out of all objects that are results.
pub(super) fn fits_results(rows: &[Record]) -> bool {
    let is_taken = |result: &Datum| is_scalar(result) || has_only_words(result);
    rows.iter().filter_map(|row| row.get(Member::Result)).all(is_taken)
}

fn is_scalar(value: &Datum) -> bool {
    !matches!(value, Datum::List(_) | Datum::Map(_))
}

/// Whether a standard field holds an object.
fn is_object(said: &Field) -> bool {
    said.member.is_some() && matches!(said.value, Datum::Map(_))
}

/// Whether a value is a word, or an object of words, such as `{"ok":true}`. The parsers limit its depth.
fn has_only_words(value: &Datum) -> bool {
    match value {
        Datum::Map(fields) => fields.iter().all(|(_, value)| has_only_words(value)),
        value => is_word(value),
    }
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
        (None, Datum::Map(_)) => holes.iter().any(|hole| is_inside(hole, said)).then_some(Origin::Inside),
        _ => holes.iter().position(|hole| has_become(hole, said)).map(Origin::Hole),
    };
    let origins: Vec<_> = row.fields.iter().map(origin).collect();

    let is_dropped = |hole: &Hole| {
        let rest = row.fields.iter().find(|said| said.name == hole.said.name);
        let is_ignored = rest.is_none() && mapping.ignores(&hole.said.name);
        let mut placed = mapping.places().flat_map(|place| &place.paths);
        match hole.slot.role {
            _ if hole.is_nested() && !placed.any(|path| is_within(&hole.said.name, path)) => {
                rest.is_none() && mapping.ignore.iter().any(|path| is_within(&hole.said.name, path))
            }
            Role::Time if is_converted => rest.is_none_or(|said| origin(said).is_some()),
            _ if hole.is_nested() => false,
            Role::Value(Member::Value | Member::Result) => {
                matches!(row.meaning, Some(Meaning::None | Meaning::Ignored))
                    && super::zeros::reads(row)
                    && row.some(Member::Value).is_none()
                    && rest.is_none_or(|said| said.value == Datum::Null)
            }
            _ => is_ignored,
        }
    };
    let is_known = |(at, hole)| {
        origins.contains(&Some(Origin::Hole(at)))
            || row.fields.iter().any(|said| is_inside(hole, said))
            || is_dropped(hole)
    };
    holes.iter().enumerate().all(is_known).then_some(origins)
}

/// Whether an unused object still has the data of a hole.
fn is_inside(hole: &Hole, said: &Field) -> bool {
    let path = hole.path_within(&said.name);
    said.member.is_none() && path.is_some() && inside(&said.value, path) == Some(&hole.said.value)
}

/// Whether a field of the standard form has the data of a hole, in the role for which it was taken.
fn has_become(hole: &Hole, said: &Field) -> bool {
    use Member::{End, Start, StartTs, Time};
    // The fields of a variant keep only their own names.
    let is_named =
        said.name == hole.said.name || hole.is_nested() && *said.name == *last_part(&hole.said.name);

    said.value == hole.said.value
        && match hole.slot.role {
            Role::Value(Member::Result) if said.member == Some(Member::Value) => true,
            Role::Name(member) | Role::Value(member) => is_named && said.member == Some(member),
            Role::Time => is_named && matches!(said.member, None | Some(Start | End | Time | StartTs)),
            Role::Unused | Role::Word => is_named && said.member.is_none(),
        }
}
