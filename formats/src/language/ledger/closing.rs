//! What becomes of the unused fields once the history is whole.
//!
//! | the field | outcome |
//! | --- | --- |
//! | is always zero or null, or the same in all records | nothing |
//! | fits a [role](crate::roles) | a [`Doubt`] on the history, and a warning with the mapping of each role |
//! | follows from used fields, or is in all records | no warning, unless a role fits it closely; a note if it could be a part of the key |
//! | anything else | a warning |

use super::fields::Class;
use super::{Entry, Ledger};
use crate::error::shorten;
use crate::mapping::Mapping;
use crate::names::Member;
use crate::recording::Source;
use crate::roles::{self, Column, Context, Doubt, Doubts, Idleness, Tried};
use std::sync::Arc;
use tribunal_history::history::{Datum, History};

impl Ledger {
    /// Attaches the other readings to a history that was read by `mapping`, and returns it with the warnings that are left.
    pub(crate) fn conclude(
        mut self,
        history: History,
        source: &Source<'_>,
        mapping: &Mapping,
    ) -> (History, Vec<String>) {
        let given = &source.options.mapping.functions;
        let inferred = mapping.functions.iter().filter(|(name, _)| !given.contains_key(*name));
        let mut doubts = Doubts {
            functions: inferred.map(|(name, to)| (name.clone(), to.clone())).collect(),
            unused: self
                .entries
                .iter()
                .filter(|entry| entry.lines > 0)
                .map(|entry| entry.column.name.clone())
                .collect(),
            absent: self.absent.take(),
            guesses: std::mem::take(&mut self.guesses),
            ..Doubts::default()
        };
        doubts.guesses.extend(std::mem::take(&mut self.failures).guesses(&history));
        // Elsewhere, an operation is not the record that had the field.
        if !self.has_statements && !history.is_picture() {
            let examples = self.entries.iter_mut().filter_map(|entry| entry.example.take());
            doubts.examples = examples.filter(|example| example.op.index() < history.len()).collect();
        }

        let (mut columns, owners) = self.take_columns();
        if !self.versions.cells.is_empty() {
            let mut versions = std::mem::take(&mut self.versions);
            versions.name =
                mapping.paths(Member::Version).first().map_or(Member::Version.name(), |path| path).into();
            versions.close();
            columns.push(Arc::new(versions));
        }
        let mut context = Context::new(&history, mapping, &source.options.initial);
        context.has_statements = self.has_statements;

        let mut warnings = Vec::new();
        let (mut unspoken, mut parts) = (Vec::new(), Vec::new());
        for (at, entry) in self.entries.iter_mut().enumerate() {
            let mut own =
                columns.iter().zip(&owners).filter(|owned| *owned.1 == at).map(|owned| owned.0).peekable();
            let Some(whole) = own.peek() else { continue };
            let is_success =
                |value: &Datum| *value == Datum::Null || roles::means_success(mapping, &whole.name, value);
            if whole.cells.iter().all(|cell| is_success(&cell.1)) {
                entry.suspicion = None;
            }

            let idleness = entry.idleness(whole, &context);
            if idleness == Idleness::Constant || idleness == Idleness::Common && whole.is_on_reads(&context) {
                // Only a violation makes it worth a message.
                unspoken.extend(entry.suspicion().cloned());
                entry.suspicion = None;
            }

            let has_roles = entry.class != Class::Error && (idleness != Idleness::Constant || entry.is_old());
            let mut is_told = false;
            for column in own.filter(|_| has_roles) {
                if idleness == Idleness::Common && roles::may_name_objects(column, &context) {
                    parts.push(Datum::text(&shorten(&column.name)).to_string());
                }

                let readings = roles::readings(column, &columns, &context);
                let Some(first) = column.cells.first().filter(|_| !readings.is_empty()) else { continue };
                let mut doubt =
                    Doubt { name: column.name.clone(), line: history.line(first.0), warning: None, readings };

                let fits_closely = doubt.readings.iter().any(|reading| reading.tried == Tried::Always);
                if entry.suspicion().is_none() && (idleness == Idleness::Telling || fits_closely) {
                    warnings.push(warning(&doubt, entry.lines));
                    // An old value may also be a result, which no role tries. So no check settles its warning.
                    doubt.warning = warnings.last().filter(|_| !entry.is_old()).cloned();
                    is_told = true;
                }
                doubts.fields.push(doubt);
            }
            if is_told || idleness != Idleness::Telling && entry.suspicion().is_none() {
                entry.lines = 0;
            }
        }

        let spoken = self.entries.iter().filter_map(Entry::suspicion).take(super::SHOWN);
        doubts.suspicions = spoken.cloned().chain(unspoken).collect();

        roles::join_keys(&mut doubts.fields);
        warnings.truncate(super::SHOWN);
        warnings.extend(self.warnings());

        parts.retain(|name| !warnings.iter().any(|warning| warning.contains(name)));
        parts.truncate(super::SHOWN);
        if !parts.is_empty() {
            warnings.push(format!("{} could be a part of the key, and was not used", parts.join(" or ")));
        }

        let is_empty = doubts.guesses.is_empty()
            && doubts.unused.is_empty()
            && doubts.functions.is_empty()
            && doubts.absent.is_none();
        (if is_empty { history } else { history.with_doubts(Arc::new(doubts)) }, warnings)
    }

    /// The values of the fields, each followed by those of the fields inside it, and the entry that each column belongs to.
    fn take_columns(&mut self) -> (Vec<Arc<Column>>, Vec<usize>) {
        let mut all = Vec::new();
        for (at, entry) in self
            .entries
            .iter_mut()
            .enumerate()
            .take(super::KEPT)
            .filter(|(_, entry)| !entry.column.cells.is_empty())
        {
            let name = Column::new(&entry.column.name);
            let mut column = std::mem::replace(&mut entry.column, name);
            column.close();
            let inner = column.inner();
            all.extend([column].into_iter().chain(inner).map(|column| (Arc::new(column), at)));
        }
        all.into_iter().unzip()
    }
}

impl Entry {
    /// The name of a result, a version or a level says that it matters, unless it never changes.
    fn idleness(&self, column: &Column, context: &Context<'_>) -> Idleness {
        match column.idleness(context) {
            Idleness::Common if !matches!(self.class, Class::Other | Class::Amount) => Idleness::Telling,
            idleness => idleness,
        }
    }

    /// Whether it has a name of the value that a cas expects, so that even a zero may be a condition.
    fn is_old(&self) -> bool {
        Member::called(&self.column.name) == Some(Member::Old)
    }
}

fn warning(doubt: &Doubt, lines: u64) -> String {
    let (name, plural) = (Datum::text(&shorten(&doubt.name)), if lines == 1 { "" } else { "s" });
    format!(
        "warning: the check does not use {name} (on {lines} line{plural}); {}",
        doubt.entries(doubt.readings.iter())
    )
}
