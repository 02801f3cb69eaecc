//! Inference on the examples of each class of records, in place of all [repeats](crate::usage::repeats).
//!
//! The result is the same as on all records, because each step is of one of these kinds:
//!
//! | the step | on a sample |
//! | --- | --- |
//! | asks whether some, all or the first records have a field, a word or a sort of data | gets the same answer, because each class has its first records there |
//! | counts records | adds their [weights](Record::weight) |
//! | decides about [times](crate::usage::times) | gets the columns of all records |
//! | compares the data of records, or adds or moves records | is ruled out by [`fits_options`], [`fits_fields`], [`fits_type`], [`fits_operations`] and [`fits_results`] |
//! | drops records, or joins retries | drops their repeats too; the attempts of a request are never repeats |
//! | changes data | is found out by [`Sampling::finish`] |
//!
//! If it is ruled out or found out, and after an error, the repeats are restored and inference begins again. A new step must fit this table.

use crate::format::Format;
use crate::json::Token;
use crate::mapping::{Mapping, Meaning, REQUEST, TXN, is_within, last_part};
use crate::names::{Member, Verb};
use crate::recording::Source;
use crate::templates::{Role, Shape, is_word};
use crate::usage::layouts::Layouts;
use crate::usage::repeats::{Entry, Hole, Repeats};
use crate::usage::times::{Interval, Records};
use crate::usage::{Field, Op, Record, Usage, named, statements, variants};
use crate::words;
use rustc_hash::FxHashSet;
use std::sync::Arc;
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::SpecKind;

/// Follows the steps, to know whether the whole records still stand for all.
pub(super) struct Sampling {
    repeats: Arc<Repeats>,
    /// The converted times of all records.
    intervals: Vec<Interval>,
    /// No step so far has needed the data of the repeats.
    holds: bool,
}

impl Sampling {
    pub(super) fn new(repeats: Arc<Repeats>) -> Self {
        Self { holds: repeats.count() > 0, repeats, intervals: Vec::new() }
    }

    /// Gives the sample up unless a condition holds.
    pub(super) fn require(&mut self, condition: impl FnOnce() -> bool) {
        self.holds = self.holds && condition();
    }

    /// Leaves out the repeats of the models that a step has left out.
    pub(super) fn follow(&mut self, rows: &mut [Record]) {
        self.require(|| rows.is_sorted_by(|one, next| one.place < next.place));
        if !self.holds {
            self.repeats = Arc::default();
        } else if rows.len() < self.repeats.models.len() {
            let mut kept = vec![false; self.repeats.models.len()];
            for (place, row) in (0..).zip(rows) {
                kept[std::mem::replace(&mut row.place, place) as usize] = true;
            }
            let mut left = Arc::make_mut(&mut self.repeats).retain(&kept).into_iter();
            self.intervals.retain(|_| left.next() == Some(true));
        }
    }

    /// All records, for the conversion of their times.
    pub(super) fn records<'r>(&'r mut self, rows: &'r mut [Record]) -> Records<'r> {
        Records { rows, repeats: &self.repeats, intervals: &mut self.intervals }
    }

    /// `rows` are the whole records in their standard form.
    pub(super) fn finish(&mut self, rows: &[Record], mapping: &Mapping) -> Option<Sample> {
        if !self.holds {
            return None;
        }
        Sample::new(Arc::clone(&self.repeats), std::mem::take(&mut self.intervals), rows, mapping)
    }
}

/// How repeats get their standard form from that of their models.
pub(crate) struct Sample {
    repeats: Arc<Repeats>,
    /// Those of all records, if times were converted.
    intervals: Vec<Interval>,
    /// One for each field of each model in its standard form.
    shapes: Vec<Vec<Shape>>,
}

impl Sample {
    /// `None` if a step has changed the data of a model.
    fn new(
        repeats: Arc<Repeats>,
        intervals: Vec<Interval>,
        rows: &[Record],
        mapping: &Mapping,
    ) -> Option<Self> {
        // The times of events are not converted here.
        let has_events = rows.iter().any(|row| row.get(Member::Type).is_some());
        if rows.len() != repeats.models.len() || (has_events && !(repeats.is_paired && intervals.is_empty()))
        {
            return None;
        }

        let shapes = rows.iter().zip(&repeats.models).map(|(row, model)| match model.repeats {
            0 => Some(Vec::new()),
            _ => StandardModel { row, holes: &model.holes, is_converted: !intervals.is_empty(), mapping }
                .shapes(),
        });
        let shapes = shapes.collect::<Option<_>>()?;
        Some(Self { repeats, intervals, shapes })
    }

    /// All records, in their order.
    pub(crate) fn entries(&self) -> &[Entry] {
        &self.repeats.entries
    }

    /// One for each field of a whole record, or none if it has no repeats.
    pub(crate) fn shapes(&self, row: usize) -> &[Shape] {
        &self.shapes[row]
    }

    /// Finds the data of the repeat with this place among all records: that in its holes, and then its converted start and end.
    #[inline]
    pub(crate) fn data<'a>(&'a self, at: usize, data: &mut Vec<Token<'a>>) {
        let entry = &self.entries()[at];
        data.clear();
        data.extend(
            (0..self.repeats.models[entry.row()].holes.len()).map(|hole| self.repeats.token(entry, hole)),
        );
        if let Some(interval) = self.intervals.get(at) {
            data.extend([Token::Int(interval.start), Token::Int(interval.end)]);
        }
    }
}

/// The whole records with their weights, and the others. `None` if it is already clear that all are needed, or little would be saved.
pub(super) fn draw(usage: &Usage, source: &Source<'_>) -> Option<(Vec<Record>, Arc<Repeats>)> {
    let Usage { rows, repeats, .. } = usage;
    let mapping = &source.options.mapping;
    if repeats.count() <= rows.len() || !fits_options(source) {
        return None;
    }

    let regrouped = repeats.by_operations(rows, source.options)?;
    let (mut rows, repeats) = match regrouped {
        Some((rows, repeats)) => (rows, Arc::new(repeats)),
        None => (rows.clone(), Arc::clone(repeats)),
    };

    let mut layouts = Layouts::default();
    layouts.is_exact = usage.layouts.is_exact;
    variants::flatten(&mut rows, mapping, &mut layouts);
    fits_fields(&rows, mapping).then_some(())?;

    for (place, (row, model)) in (0..).zip(rows.iter_mut().zip(&repeats.models)) {
        row.place = place;
        row.weight += model.repeats;
    }
    Some((rows, repeats))
}

/// Whether the format and the options neither split records nor join statements, and name no data type of the user's.
fn fits_options(source: &Source<'_>) -> bool {
    let options = source.options;
    matches!(source.format, Format::Native | Format::Table | Format::JepsenEdn | Format::JepsenJson)
        && !options.mapping.splits_records()
        && !options.mapping.has_statements()
        && !options.mapping.combines_fields()
        && options.types.is_empty()
        && !options.takes_any_call()
}

/// Whether the scanned records lack the fields by which steps relate them: vector clocks, versions, ids of transactions, marks of final
/// reads, and remarks that may be keys.
fn fits_fields(rows: &[Record], mapping: &Mapping) -> bool {
    let fields = rows.iter().flat_map(|row| &row.fields);
    let mut names: FxHashSet<&str> = fields.map(|said| &*said.name).collect();
    names.retain(|name| {
        !mapping.ignores(name)
            || mapping.places().any(|place| place.paths.iter().any(|path| is_within(path, name)))
    });
    // A nested field gets the name of its role.
    names.extend(
        mapping
            .places()
            .filter(|place| place.paths.iter().any(|path| path.contains('.')))
            .map(|place| &*place.role),
    );
    let is_key =
        |said: &Field| mapping.member_of(&said.name) == Some(Member::Key) && !mapping.ignores(&said.name);
    let has_keys = rows.iter().any(|row| {
        row.fields.iter().any(|said| mapping.member_of(&said.name) == Some(Member::F))
            && row.fields.iter().any(is_key)
    });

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
        crate::usage::zeros::reads(call) || value.is_none_or(is_word) || value == call.get(Member::Value)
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
            let is_cas = function == Cas && !crate::usage::keys::has_steps(row);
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

/// A model after all steps, and the holes that it had before them.
struct StandardModel<'a> {
    row: &'a Record,
    holes: &'a [Hole],
    is_converted: bool,
    mapping: &'a Mapping,
}

impl StandardModel<'_> {
    /// The shapes of its fields. `None` unless each hole is unchanged, or was dropped whatever it held.
    fn shapes(&self) -> Option<Vec<Shape>> {
        let shape = |field: &Field| {
            Shape::of(&field.value, &|path, part| self.find(field, path, part).map(Shape::Data))
        };
        let shapes = Vec::from_iter(self.row.fields.iter().map(shape));

        let found = Vec::from_iter(shapes.iter().flat_map(Shape::places));
        let is_known = |(place, hole)| found.contains(&place) || self.is_dropped(hole, &shapes);
        self.holes.iter().enumerate().all(is_known).then_some(shapes)
    }

    /// The place among the data of the part of a field at this path.
    fn find(&self, field: &Field, path: &str, part: &Datum) -> Option<usize> {
        let mut equal = (0..self.holes.len()).filter(|&place| self.holes[place].said.value == *part);
        let with = |fits: &dyn Fn(&Hole) -> bool| equal.clone().find(|&place| fits(&self.holes[place]));

        match (field.member, path, part) {
            (Some(Member::Start), "", Datum::Int(_)) if self.is_converted => Some(self.holes.len()),
            (Some(Member::End), "", Datum::Int(_)) if self.is_converted => Some(self.holes.len() + 1),
            (Some(member @ (Member::Key | Member::Value)), ..) if self.mapping.keyed == Some(true) => {
                let item = format!(".{}{path}", u8::from(member == Member::Value));
                let is_pair = |name: &str| {
                    self.mapping.member_of(name) == Some(Member::Value) && last_part(name) != "1"
                };
                with(&|hole| hole.said.name.strip_suffix(&item).is_some_and(is_pair))
            }
            (_, "", _) => with(&|hole| has_become(hole, field)),
            (None | Some(Member::Value), ..) => {
                let full = format!("{}{path}", &*field.name);
                // The fields of a variant keep only their own names.
                let is_of_variant =
                    |name: &str| name.strip_suffix(&full).is_some_and(|outer| outer.ends_with('.'));
                with(&|hole| {
                    *hole.said.name == full || (field.member.is_some() && is_of_variant(&hole.said.name))
                })
            }
            // A name of several fields has lost their paths, so only its values show which is which.
            (Some(member), ..) => {
                let is_part = |&place: &usize| self.holes[place].role == Role::Name(member);
                equal.find(is_part).filter(|_| equal.find(is_part).is_none())
            }
        }
    }

    fn is_dropped(&self, hole: &Hole, shapes: &[Shape]) -> bool {
        let Self { row, mapping, .. } = self;
        let name = &hole.said.name;
        let rest = row.fields.iter().position(|field| field.name == *name);
        let mut places =
            mapping.places().filter(|place| place.paths.iter().any(|path| is_within(name, path)));

        match (places.next(), hole.role) {
            (Some(place), _) if *place.role == *REQUEST => rest.is_none(),
            (None, _) if hole.is_nested => {
                rest.is_none() && mapping.ignore.iter().any(|path| is_within(name, path))
            }
            (_, Role::Time) if self.is_converted => {
                rest.is_none_or(|at| matches!(shapes[at], Shape::Data(_)))
            }
            _ if hole.is_nested => false,
            (_, Role::Value(Member::Value | Member::Result)) => {
                matches!(row.meaning, Some(Meaning::None | Meaning::Ignored))
                    && crate::usage::zeros::reads(row)
                    && row.some(Member::Value).is_none()
                    && rest.is_none_or(|at| row.fields[at].value == Datum::Null)
            }
            _ => rest.is_none() && mapping.ignores(name),
        }
    }
}

/// Whether a field of the standard form has the place of a hole, in the role for which that was taken.
fn has_become(hole: &Hole, field: &Field) -> bool {
    use Member::{End, Start, StartTs, Time};
    // The fields of a variant keep only their own names.
    let is_named =
        field.name == hole.said.name || (hole.is_nested && *field.name == *last_part(&hole.said.name));

    match hole.role {
        Role::Value(Member::Result) if field.member == Some(Member::Value) => true,
        Role::Name(member) | Role::Value(member) => is_named && field.member == Some(member),
        Role::Time => is_named && matches!(field.member, None | Some(Start | End | Time | StartTs)),
        Role::Unused | Role::Ignored | Role::Word => is_named && field.member.is_none(),
    }
}
