//! Reads a table as a file is read: row by row, and again as records if its words must be interpreted together.

use super::super::custom::is_custom;
use super::super::line::Draft;
use super::super::row::{self, Field};
use super::{Cell, Heading, Table};
use crate::format::{Format, NilRead, ReadOptions};
use crate::json::Token;
use crate::names::Verb;
use crate::recording::{Mode, Parsed, Recording, Source};
use crate::usage::could_tell_more;
use std::sync::atomic::{AtomicBool, Ordering};
use tribunal_history::history::Function;

/// One reading of all rows of a table.
#[derive(Clone, Copy, Debug)]
pub struct Pass<'s> {
    options: &'s ReadOptions,
    mode: Mode<'s>,
}

impl<'s> Pass<'s> {
    /// A history without operations, like [`Table::new`].
    #[must_use]
    pub fn table(self, name: &'s str) -> Table<'s> {
        let source = Source { mode: self.mode, ..Source::new(name, Format::Table, self.options) };
        Table { source, draft: Draft::new(source, "") }
    }

    /// Whether tables can be read in pieces and [absorbed](Table::absorb).
    #[must_use]
    pub fn takes_pieces(self) -> bool {
        !matches!(self.mode, Mode::Together)
    }

    /// Whether the cells of a column are needed. The others may be [`Cell::Missing`]. The values of any column but a known remark
    /// may show that it has a role.
    #[must_use]
    pub fn needs(self, heading: &Heading, column: usize) -> bool {
        let matters = heading.others.iter().any(|other| other.0 == column);
        !self.takes_pieces() || heading.member(column).is_some() || matters
    }
}

/// Reads the histories of a table with all the rules of a CSV file: the mapping of the options, and inference. `rows` pushes all rows
/// into tables of the pass, and returns their recordings with anything else. It is called once or twice.
///
/// # Errors
/// Those of `rows`.
pub fn read<T, E>(
    options: &ReadOptions,
    mut rows: impl FnMut(Pass<'_>) -> Result<(Vec<Recording>, T), E>,
) -> Result<(Vec<Recording>, T), E> {
    let whole = Pass { options, mode: Mode::Together };
    if options.rewrites() {
        return rows(whole);
    }
    let met = AtomicBool::new(false);
    let (by_row, rest) = rows(Pass { options, mode: Mode::First(&met) })?;
    let is_odd = met.load(Ordering::Relaxed)
        || by_row
            .iter()
            .any(|recording| could_tell_more(recording.history.as_ref().map_err(|error| &error.kind)));
    if !is_odd || options.takes_any_call() {
        return Ok((by_row, rest));
    }
    let (again, rest) = rows(whole)?;
    let both = again.into_iter().zip(by_row);
    Ok((
        both.map(|(again, by_row)| Parsed::from(again).or_by_line(Some(by_row.into())).into()).collect(),
        rest,
    ))
}

impl Table<'_> {
    /// Adds a row as a record.
    #[cold]
    pub(super) fn record(&mut self, heading: &mut Heading, number: u64, cells: &[Cell<'_>]) {
        let Heading { names, mapped, scratch, .. } = heading;
        let options = self.source.options;
        let named = names.iter().zip(cells).enumerate();
        let mut record: Vec<row::Cell<'_>> =
            named.map(|(at, (name, cell))| row::Cell { name, value: cell.token(), at }).collect();
        if record.iter().all(|cell| cell.value == Token::Absent) {
            return;
        }

        let members =
            mapped.get_or_insert_with(|| names.iter().map(|name| options.mapping.member_of(name)).collect());
        let column = |field: Field| members.iter().position(|member| *member == Some(field));
        let get = |field: Field| column(field).map_or(Token::Absent, |at| record[at].value);
        let has = |field: Field| get(field) != Token::Absent;
        let verb = if let Token::Text(name) = get(Field::F) { Verb::called(name) } else { None };
        let is_unrecorded = verb == Some(Verb::Is(Function::Read)) && options.nil_read == Some(NilRead::Any)
            || [Field::Outcome, Field::Type]
                .iter()
                .any(|&field| matches!(get(field), Token::Text("info" | "fail")));

        // A table has no other way to say null than by a missing value.
        let null = match column(Field::Result).filter(|_| is_custom(options, options.spec.as_deref())) {
            _ if is_unrecorded || column(Field::F).is_some() && !has(Field::F) || has(Field::Result) => None,
            Some(_) => {
                (!has(Field::Ok) && get(Field::Type) != Token::Text("invoke")).then_some(Field::Result)
            }
            None if [Field::Value, Field::Old, Field::New, Field::Lock].into_iter().any(has) => None,
            None => column(Field::Value).or(column(Field::Result)).map(|_| Field::Value),
        };
        record.extend(null.map(|field| row::Cell { name: field.name(), value: Token::Null, at: 0 }));
        self.draft.tell_cells((number, 0), "", &record, scratch);
    }
}
