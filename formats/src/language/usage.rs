//! Interprets people's own words when one line is not enough, but the whole history is.
//!
//! A reader interprets each line by itself, and notes when that may not be enough: at a function, member or answer that no table
//! has, or at an error. Then the input is read again, and its lines come here before a history is built:
//!
//! 1. [`members`]: times, objects and answers with other names get tribunal's names;
//! 2. [`calls`]: information about a call that only its answer has is moved to the call;
//! 3. [`functions`]: the calls that put values in and take them out show the kind of container;
//! 4. [`answers`]: each answer is checked against what its function may answer ([`Answer`](tribunal_checker::spec::Answer)).
//!
//! For a data type whose calls are identified by name, [`named`] replaces steps 2 to 4.
//!
//! The result is lines in tribunal's words, and notes that say how other words were interpreted.

mod answers;
mod calls;
mod clients;
mod doubt;
mod functions;
mod members;
mod named;
mod said;
mod start;
mod workloads;

pub(crate) use answers::is_error;
pub(crate) use doubt::could_tell_more;
pub(crate) use members::is_word;
pub(crate) use named::{is_version, nearer};
pub(crate) use start::begin;
pub(crate) use workloads::FINAL;

use crate::error::ErrorKind;
use crate::format::ReadOptions;
use crate::header::Header;
use crate::json::{self, Fault, Scanner, Token};
use crate::names::{Member, event_type};
use crate::native::Cell;
use rustc_hash::FxHashMap;
use said::{Layouts, Said};
use tribunal_checker::history::{Datum, Function, Outcome};

/// A line, and what it says.
#[derive(Clone, Debug)]
pub(crate) struct Told {
    pub(crate) line: u64,
    pub(crate) offset: u64,
    /// The text that contains the members.
    pub(crate) text: Box<str>,
    said: Vec<Said>,
    /// The text still matches the members: it is a line of JSON, and nothing was changed.
    pub(crate) is_text: bool,
    /// The name of its function, such as `getset`, says that it returns the previous value.
    gives_back: bool,
}

impl Told {
    /// The value of a member.
    fn get(&self, member: Member) -> Option<&Datum> {
        self.said.iter().find(|said| said.member == Some(member)).map(|said| &said.value)
    }

    /// The value of a member, unless it is null.
    fn some(&self, member: Member) -> Option<&Datum> {
        self.get(member).filter(|value| **value != Datum::Null)
    }

    /// Changes the value of a member.
    fn set(&mut self, member: Member, value: Datum) {
        self.is_text = false;
        match self.said.iter_mut().find(|said| said.member == Some(member)) {
            Some(said) => said.value = value,
            None => {
                let at = self.said.first().map_or(0, |said| said.at);
                self.said.push(Said::new(member, value, at));
            }
        }
    }

    /// Leaves a member out.
    fn leave_out(&mut self, member: Member) {
        let before = self.said.len();
        self.said.retain(|said| said.member != Some(member));
        self.is_text &= self.said.len() == before;
    }

    /// Whether it is a call, an answer, or an operation.
    fn is_operation(&self) -> bool {
        self.get(Member::F).is_some() || self.get(Member::Type).is_some()
    }

    /// For a call or an answer: `None` for a call, otherwise the outcome.
    fn event(&self) -> Option<Option<Outcome>> {
        match self.get(Member::Type)? {
            Datum::Text(name) => event_type(name),
            _ => None,
        }
    }

    /// What its function is called.
    fn function(&self) -> Option<&str> {
        match self.get(Member::F) {
            Some(Datum::Text(name)) => Some(name),
            _ => None,
        }
    }

    /// The members with their names and positions. Those that stand for a member of tribunal's come first, under its name.
    pub(crate) fn cells(&self) -> impl Iterator<Item = (&str, &Datum, usize)> {
        let named = self.said.iter().filter_map(|said| Some((said.member?.name(), &said.value, said.at)));
        let others = self.said.iter().filter(|said| said.member.is_none());
        named.chain(others.map(|said| (&*said.name, &said.value, said.at)))
    }
}

/// A call and its answer, by their positions in the history. For an operation on one line, both are that line.
#[derive(Clone, Copy, Debug)]
struct Op {
    call: usize,
    answer: Option<usize>,
}

/// The lines of a history, before they are interpreted.
#[derive(Default, Debug)]
pub(crate) struct Usage {
    rows: Vec<Told>,
    layouts: Layouts,
}

/// The result of the interpretation.
pub(crate) struct Retold {
    pub(crate) rows: Vec<Told>,
    pub(crate) notes: Vec<String>,
    /// The initial values of keys, if the history is part of a longer one.
    pub(crate) initial_of: Vec<(Datum, Datum)>,
    /// The name of its data type, if the calls of that type are identified by name.
    pub(crate) kind: Option<String>,
    /// If such a type has most of the history's functions, the first function that it lacks.
    pub(crate) near: Option<named::Wrong>,
}

impl Usage {
    /// Adds a line.
    pub(crate) fn add(
        &mut self,
        line: u64,
        offset: u64,
        text: &str,
        cells: &[Cell<'_>],
        is_text: bool,
    ) -> Result<(), Fault> {
        let cells = cells.iter().filter(|cell| !matches!(cell.value, Token::Absent));
        let mut said = self.layouts.members(cells.clone().map(|cell| cell.name));
        for (said, cell) in said.iter_mut().zip(cells) {
            said.at = cell.at;
            said.value = match cell.value {
                Token::Absent | Token::Null => Datum::Null,
                Token::Bool(bool) => Datum::Bool(bool),
                Token::Int(int) => Datum::Int(int),
                Token::Text(text) => Datum::text(text),
                Token::Raw(raw) => {
                    json::datum(raw).map_err(|fault| Fault { at: fault.at + cell.at, ..fault })?
                }
            };
        }
        self.rows.push(Told { line, offset, text: text.into(), said, is_text, gives_back: false });
        Ok(())
    }

    /// Adds the members of a line: names, values and positions.
    pub(crate) fn add_said(
        &mut self,
        line: u64,
        offset: u64,
        text: &str,
        members: Vec<(String, Datum, usize)>,
    ) {
        let mut said = self.layouts.members(members.iter().map(|member| &*member.0));
        for (said, (_, value, at)) in said.iter_mut().zip(members) {
            (said.value, said.at) = (value, at);
        }
        self.rows.push(Told { line, offset, text: text.into(), said, is_text: false, gives_back: false });
    }

    /// Whether nothing has come yet.
    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// Whether its lines are calls and answers.
    pub(crate) fn has_events(&self) -> bool {
        self.rows.iter().any(|row| row.get(Member::Type).is_some())
    }

    /// Translates the lines to tribunal's words. `header` is tribunal's header, if the history has one. `may_be_nameless` means
    /// that the format's clients often have no names.
    ///
    /// # Errors
    /// If something is unknown and could change a verdict. The error has its line, what it is, and how to write it instead.
    pub(crate) fn retell(
        mut self,
        options: &ReadOptions,
        header: Option<&Header>,
        may_be_nameless: bool,
    ) -> Result<Retold, ((u64, String, String), ErrorKind)> {
        let mut notes = Vec::new();
        let spec = options.spec.as_deref().or_else(|| header?.spec.as_deref());
        let own = named::own_types(&self.rows, options, spec);
        let arguments =
            named::claim_members(&mut self.rows, &own).map_err(|wrong| (wrong, ErrorKind::Call))?;
        clients::settle(&mut self.rows, may_be_nameless, &mut notes);
        members::settle(&mut self.rows, &arguments, &mut notes);
        start::newest_last(&mut self.rows, &mut notes);
        let ops = pairs(&self.rows);
        let kind = named::settle(&mut self.rows, &ops, &own, spec, header, &mut notes)
            .map_err(|wrong| (wrong, ErrorKind::Call))?;
        if kind.is_some() {
            return Ok(Retold { rows: self.rows, notes, initial_of: Vec::new(), kind, near: None });
        }
        let near = spec.is_none().then(|| named::near(&self.rows, options)).flatten();
        let begun_with = workloads::settle(&mut self.rows, &mut notes);
        let is_part = start::complete(&mut self.rows, &mut notes);
        let ops = pairs(&self.rows);
        calls::complete(&mut self.rows, &ops);
        // A history with a header and only tribunal's names means exactly what these names say.
        let is_ours = |row: &Told| row.function().is_none_or(|name| Function::from_name(name).is_some());
        if !(header.is_some() && self.rows.iter().all(is_ours)) {
            functions::settle(&mut self.rows, &ops, spec, &mut notes);
        }
        answers::settle(&mut self.rows, &ops, spec, &mut notes)
            .map_err(|wrong| (wrong, ErrorKind::Content))?;
        let mut initial_of = if is_part { start::held(&mut self.rows, &ops) } else { Vec::new() };
        if !initial_of.is_empty() {
            let held = initial_of.iter().map(|(key, value)| match key {
                Datum::Null => value.to_string(),
                key => format!("{key}: {value}"),
            });
            let held = held.take(4).collect::<Vec<_>>().join(", ");
            notes.push(format!(
                "the history begins in the middle: what was read first was there before ({held})"
            ));
        }
        initial_of.extend(begun_with);
        Ok(Retold { rows: self.rows, notes, initial_of, kind, near })
    }
}

/// The operations: each answer belongs to the last call of its process.
fn pairs(rows: &[Told]) -> Vec<Op> {
    let (mut ops, mut open) = (Vec::new(), FxHashMap::default());
    for (at, row) in rows.iter().enumerate().filter(|(_, row)| row.is_operation()) {
        match row.event() {
            None if row.get(Member::Type).is_some() => {}
            None => ops.push(Op { call: at, answer: Some(at) }),
            Some(None) => {
                open.insert(row.get(Member::Process).cloned(), ops.len());
                ops.push(Op { call: at, answer: None });
            }
            Some(Some(_)) => {
                if let Some(op) = open.remove(&row.get(Member::Process).cloned()) {
                    ops[op].answer = Some(at);
                }
            }
        }
    }
    ops
}

/// A token of JSON that is known to be valid.
pub(crate) fn token(json: &str) -> Token<'_> {
    Scanner::new(json).token().unwrap_or_default()
}

#[cfg(test)]
mod tests;
