//! What the general path makes of all records that have one [template](crate::templates).

use super::super::row::Field;
use super::Draft;
use super::plain::Plain;
use crate::json::Token;
use crate::ledger::{Stated, may_say_why};
use crate::names::{Called, Verb};
use crate::record::RawRecord;
use crate::recording::{Mode, Source};
use crate::templates::{Leaf, Role, Shape, Sort};
use crate::usage::{self, Alone, Probe, Record, Usage};
use crate::words::answers::{finds_nothing, yes_or_no};
use std::sync::atomic::AtomicBool;
use tribunal_history::history::Function;

/// A record in its standard form, without its data.
#[derive(Debug)]
pub(super) struct Template {
    pub(super) model: Record,
    /// For each field of the model: its shape, and the place of the cell that it came from.
    pub(super) shapes: Vec<Shape>,
    pub(super) cells: Vec<Option<usize>>,
    /// Set if its operation can be appended at once.
    pub(super) plain: Option<Plain>,
    /// Set if its end must be computed.
    pub(super) interval: Option<Interval>,
    /// Set if it does not report a plain success. Any unused field may then hold the cause.
    suspicion: Option<Stated>,
    /// If it says no: the places of the strings among its values. One such as `nil` would then be no result.
    strings_beside_no: Vec<usize>,
    /// The places of the mapping that it has, one bit each.
    pub(super) places: u64,
}

/// The places of a start and a duration among the data.
#[derive(Clone, Copy, Debug)]
pub(super) struct Interval {
    pub(super) start: usize,
    pub(super) duration: Option<usize>,
}

impl Template {
    /// That of a model whose shapes are known. `data` is that of any of its records.
    pub(super) fn of_model(draft: &Draft<'_>, model: Record, shapes: Vec<Shape>, data: &[Token<'_>]) -> Self {
        Self {
            plain: Plain::new(draft, &model, &shapes, data),
            cells: vec![None; shapes.len()],
            model,
            shapes,
            interval: None,
            suspicion: None,
            strings_beside_no: Vec::new(),
            places: 0,
        }
    }

    /// That of a record which the general path has accepted. `None` if other records with these leaves may mean something else.
    pub(super) fn learn(
        draft: &Draft<'_>,
        raw: &RawRecord<'_>,
        leaves: &[Leaf<'_>],
        called: &mut Called,
    ) -> Option<Self> {
        let mapping = &draft.source.options.mapping;
        let scanned = Usage::new(draft.source.options).record(raw, mapping).ok()?;
        let data = Vec::from_iter(leaves.iter().filter(|leaf| leaf.class.is_some()).map(|leaf| leaf.token));

        let probe = Probe::new(&scanned, leaves)?;
        let example = standardize(draft, scanned.clone(), called)?;
        let mut model = standardize(draft, probe.record.clone(), called)?;
        let mut shapes =
            Vec::from_iter(model.fields().map(|(member, _, value, _)| probe.shape(member, value)));
        if !predicts(&model, &shapes, &data, &example) || !is_uniform(draft, &model, leaves) {
            return None;
        }

        let alarming = standardize(draft, Probe::with_errors(&scanned, leaves)?.record, called)?;
        let suspicion = match (alarming.error(), alarming.failure().or(model.failure())) {
            // A rule may look for the words of that error, and send the probe another way.
            _ if !has_same_meaning(&alarming, &model) => Some(Stated::InOwnWords),
            (Some(_), _) => Some(Stated::InOwnWords),
            (None, failure) => failure.map(|_| Stated::Not),
        };

        let is_converted = draft.converts_times() && !model.is_left_out();
        let interval = if is_converted { Some(Interval::of(draft, &mut model, &mut shapes)?) } else { None };

        let present = raw.present();
        let cells =
            model.fields().map(|(_, _, _, at)| present.clone().position(|cell| cell.at == at)).collect();
        let template = Self {
            cells,
            interval,
            suspicion,
            strings_beside_no: if draft.is_mapped() { strings_beside_no(&model, leaves) } else { Vec::new() },
            places: usage::found_places(&scanned, mapping),
            ..Self::of_model(draft, model, shapes, &data)
        };

        // A line in standard words gains only if it is plain.
        (draft.is_mapped() || template.plain.is_some()).then_some(template)
    }

    /// Whether the data of a record may say why it failed, which only the general path takes into account.
    #[inline(always)]
    pub(super) fn may_have_cause(&self, data: &[Token<'_>]) -> bool {
        let is_nothing = |&place: &usize| data[place].datum().is_ok_and(|value| finds_nothing(&value));
        self.strings_beside_no.iter().any(is_nothing)
            || self.suspicion.is_some_and(|stated| self.has_error(data, stated))
    }

    fn has_error(&self, data: &[Token<'_>], stated: Stated) -> bool {
        let mut unused = self.model.fields().zip(&self.shapes).filter(|((member, ..), _)| member.is_none());
        unused.any(|((_, name, ..), shape)| {
            !matches!(shape, Shape::Fixed(_))
                && shape.datum(data).is_none_or(|value| may_say_why(name, &value, stated))
        })
    }
}

impl Interval {
    /// Finds both in a model, and makes the duration its end.
    fn of(draft: &Draft<'_>, model: &mut Record, shapes: &mut [Shape]) -> Option<Self> {
        let place = |at: usize| if let Shape::Data(place) = shapes[at] { Some(place) } else { None };
        let start = model.fields().position(|(member, ..)| member == Some(Field::Start)).and_then(place)?;

        let name = draft.source.options.mapping.durations().next()?;
        let Some(at) = model.fields().position(|(_, own, ..)| own == name) else {
            return Some(Self { start, duration: None });
        };
        model.give_meaning(at, Some(Field::End));
        Some(Self { start, duration: Some(place(at)?) })
    }
}

/// Does to a record what the general path does before it looks at the history. `None` for a batch, whose length may vary.
fn standardize(draft: &Draft<'_>, mut record: Record, called: &mut Called) -> Option<Record> {
    if draft.is_mapped() {
        // The record itself has already asked for a second reading, if it needs one.
        let unheard = AtomicBool::new(false);
        let source = Source { mode: Mode::First(&unheard), ..draft.source };
        let mut standard =
            Alone { source: &source, spec: draft.spec() }.standardize(record, &mut Vec::new()).ok()?;
        return standard.pop().filter(|record| !record.is_of_batch());
    }

    let members = Vec::from_iter(record.fields().map(|(_, name, ..)| called.member(name)));
    for (at, &member) in members.iter().enumerate() {
        if member.is_some() && members[..at].contains(&member) {
            return None;
        }
        record.give_meaning(at, member);
    }
    Some(record)
}

/// Whether the standard form of the probe, filled with the data of a record, is the standard form of that record. It is not if the
/// mapping computes a value, or if a marker has taken another way than the data.
fn predicts(model: &Record, shapes: &[Shape], data: &[Token<'_>], example: &Record) -> bool {
    let predicted =
        model.fields().zip(shapes).map(|((member, name, ..), shape)| (member, name, shape.datum(data)));
    let found = example.fields().map(|(member, name, value, _)| (member, name, Some(value.clone())));
    model.has_findings_of(example) && (model.is_left_out() && model.event().is_none() || predicted.eq(found))
}

fn has_same_meaning(one: &Record, other: &Record) -> bool {
    let words = |record: &Record| {
        let is_word = |member| matches!(member, Some(Field::F | Field::Type | Field::Outcome | Field::Ok));
        Vec::from_iter(
            record.fields().map(|(member, _, value, _)| (member, is_word(member).then(|| value.clone()))),
        )
    };
    one.is_left_out() == other.is_left_out() && one.has_rules_of(other) && words(one) == words(other)
}

fn strings_beside_no(model: &Record, leaves: &[Leaf<'_>]) -> Vec<usize> {
    let says_no = |leaf: &Leaf<'_>| {
        leaf.class.is_none() && leaf.token.datum().is_ok_and(|word| yes_or_no(&word) == Some(false))
    };
    if model.verb() == Some(Verb::Is(Function::Cas)) || !leaves.iter().any(says_no) {
        return Vec::new();
    }

    let data = leaves.iter().filter(|leaf| leaf.class.is_some()).enumerate();
    let strings = data.filter(|(_, leaf)| {
        matches!(
            (leaf.role, leaf.class.map(|class| class.sort)),
            (Role::Value(_), Some(Sort::Text | Sort::Escaped))
        )
    });
    strings.map(|(place, _)| place).collect()
}

/// Whether the steps that a model has taken cannot tell its data from other data of the same sorts.
fn is_uniform(draft: &Draft<'_>, model: &Record, leaves: &[Leaf<'_>]) -> bool {
    if model.is_left_out() {
        return true;
    }
    let values = || leaves.iter().filter(|leaf| matches!(leaf.role, Role::Value(_)));
    let has =
        |sorts: &[Sort]| values().any(|leaf| leaf.class.is_some_and(|class| sorts.contains(&class.sort)));
    let has_collection = has(&[Sort::FlatList, Sort::NestedList, Sort::Object]);
    let function = model.verb().map(Verb::function);

    // Only its items show whether a list is the steps of a transaction.
    let may_be_steps = has(&[Sort::NestedList]) && function.is_some_and(|function| function != Function::Txn);
    // The reader looks into a result that stands beside an error, or that is a previous value.
    let is_searched =
        has_collection && (model.error().is_some() || model.failure().is_some() || model.has_previous());
    // A key may stand both in a pair and in a field of its own.
    let has_two_keys = draft.source.options.keyed == Some(true)
        && leaves.iter().any(|leaf| matches!(leaf.role, Role::Name(Field::Key | Field::Lock)));

    let is_operation = model.function().is_some() && model.state_after().is_none();
    let is_special = may_be_steps || is_searched || has_two_keys;
    is_operation && !(is_special && draft.is_mapped())
}
