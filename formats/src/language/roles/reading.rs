//! A role of an unused field, as the entries of a mapping.

use super::column::Column;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Place, Rule, Test};
use crate::names::Member;
use std::sync::Arc;
use tribunal_history::advice::Phrase;
use tribunal_history::history::{Datum, Function, OpId};

/// One meaning of an unused field.
#[derive(Clone, Debug)]
pub(crate) struct Reading {
    /// The end of a sentence that begins with "if".
    pub(crate) meaning: Phrase,
    /// Which verdicts it may question.
    pub(crate) risk: Risk,
    /// The entries for the recording.
    pub(crate) mapping: Mapping,
    /// The entries for the operations as tribunal writes them, if they differ.
    pub(crate) standard: Option<Mapping>,
    /// The fields that the entries name.
    pub(crate) columns: Vec<Arc<Column>>,
    /// What the field is in each step of a transaction, if it is a field of statements.
    pub(crate) part: Option<Part>,
    /// The field has the results of all reads, which otherwise found nothing.
    pub(crate) replaces_results: bool,
    /// The entries are about deletes, which the history has as writes of null.
    pub(crate) names_deletes: bool,
}

/// The field in which a reading gives operations values of its own choice.
const CHOSEN: &str = "chosen";

/// A part of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Part {
    Key,
    Value,
}

impl Reading {
    pub(crate) fn hint(&self) -> Hint {
        Hint::new(self.meaning.clone(), self.mapping.clone())
    }

    /// The reading of a pass in which some operations have these values in a standard field. The hint says
    /// the same about the records.
    pub(crate) fn of_cells(hint: Hint, member: Member, cells: Vec<(OpId, Datum)>) -> Self {
        let mut column = Column { cells, ..Column::new(CHOSEN) };
        column.close();
        let reading = Self::of_field(&Arc::new(column), member.name(), "", Risk::MayHide);
        Self { meaning: hint.case, mapping: hint.mapping, standard: Some(reading.mapping.clone()), ..reading }
    }

    /// The same, where these values are results with this meaning.
    pub(super) fn with_meaning(self, meaning: Meaning) -> Self {
        let fields = vec![Place::new(Member::Result.name(), CHOSEN)];
        let then = Effect { fields, result: Some(meaning), ..Effect::default() };
        let rule = Rule { when: vec![(CHOSEN.into(), Test::Present(true))], then };
        Self { standard: Some(Mapping::of_rules([rule])), ..self }
    }

    /// The same for a part of the history, which has these operations in ascending order.
    pub(crate) fn within(&self, ops: &[OpId]) -> Self {
        let within = |column: &Arc<Column>| {
            let cells = ops
                .iter()
                .enumerate()
                .filter_map(|(at, &op)| Some((OpId::from_index(at), column.cell(op)?.clone())));
            Arc::new(Column { cells: cells.collect(), ..Column::new(&column.name) })
        };
        Self { columns: self.columns.iter().map(within).collect(), ..self.clone() }
    }

    pub(super) fn new(column: &Arc<Column>, meaning: &'static str, risk: Risk, mapping: Mapping) -> Self {
        Self {
            meaning: meaning.into(),
            risk,
            mapping,
            standard: None,
            columns: vec![Arc::clone(column)],
            part: None,
            replaces_results: false,
            names_deletes: false,
        }
    }

    /// The reading that is one rule for the operations with these functions whose field passes a test. The functions are given by their
    /// recorded and their standard names.
    pub(super) fn of_rule(
        column: &Arc<Column>,
        (meaning, risk): (&'static str, Risk),
        (recorded, standard): (&[Box<str>], &[Function]),
        (test, then): (&Test, &Effect),
    ) -> Option<Self> {
        let mapping = |functions| {
            let when =
                vec![(Member::F.name().into(), Test::OneOf(functions)), (column.name.clone(), test.clone())];
            Mapping { rules: vec![Rule { when, then: then.clone() }], ..Mapping::default() }
        };
        let standard = Some(mapping(standard.iter().map(|function| Datum::text(function.name())).collect()));
        let own = mapping(recorded.iter().map(|name| Datum::text(name)).collect());
        (!recorded.is_empty()).then(|| Self { standard, ..Self::new(column, meaning, risk, own) })
    }

    /// The reading in which a column is this standard field.
    pub(crate) fn of_field(column: &Arc<Column>, role: &str, meaning: &'static str, risk: Risk) -> Self {
        Self::new(
            column,
            meaning,
            risk,
            Mapping { fields: vec![Place::new(role, &column.name)], ..Mapping::default() },
        )
    }
}
