//! What people's own words mean, where one line cannot tell it, but the whole history can.
//!
//! A reader takes each line by itself, and notes where that may not do: a function, a member or an answer that no table has, or an
//! error. Then the input is read again, and the history comes here, line by line, before anything is made of it:
//!
//! 1. [`members`]: times, objects and answers under names of their own get tribunal's;
//! 2. [`calls`]: what only the answer says of a call is moved to it;
//! 3. [`functions`]: what goes into a container and what comes out tells which one it is;
//! 4. [`answers`]: each answer is held to what its function may answer ([`Answer`](tribunal_checker::spec::Answer)).
//!
//! For a data type whose calls go by name, [`named`] takes the place of steps 2 to 4.
//!
//! What comes out are lines in tribunal's words, and notes that say how others were taken.

mod answers;
mod calls;
mod clients;
mod doubt;
mod functions;
mod members;
mod named;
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
use tribunal_checker::history::{Datum, Function, Outcome};

/// A line, and what it says.
#[derive(Clone, Debug)]
pub(crate) struct Told {
    pub(crate) line: u64,
    pub(crate) offset: u64,
    /// The text that the members stand in.
    pub(crate) text: Box<str>,
    said: Vec<Said>,
    /// The text says the same: a line of JSON, and nothing was changed.
    pub(crate) is_text: bool,
    /// Its function said by its name that it gives back what was there, such as `getset`.
    gives_back: bool,
}

/// A member of a line.
#[derive(Clone, Debug)]
struct Said {
    name: Box<str>,
    /// What the name stands for; of two that stand for one the first counts.
    member: Option<Member>,
    value: Datum,
    at: usize,
}

impl Told {
    /// What a member says.
    fn get(&self, member: Member) -> Option<&Datum> {
        self.said.iter().find(|said| said.member == Some(member)).map(|said| &said.value)
    }

    /// What a member says, unless that is nothing.
    fn some(&self, member: Member) -> Option<&Datum> {
        self.get(member).filter(|value| **value != Datum::Null)
    }

    /// Lets a member say something else.
    fn set(&mut self, member: Member, value: Datum) {
        self.is_text = false;
        match self.said.iter_mut().find(|said| said.member == Some(member)) {
            Some(said) => said.value = value,
            None => {
                let at = self.said.first().map_or(0, |said| said.at);
                self.said.push(Said { name: member.name().into(), member: Some(member), value, at });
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

    /// Of a call or an answer: `None` for a call, else what became of it.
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

    /// The members as JSON, by their names.
    pub(crate) fn cells(&self) -> Vec<(&str, String, usize)> {
        let name = |said: &Said| said.member.map_or("", Member::name);
        let cell = |said| (name(said), said.value.to_string(), said.at);
        let named = |said: &&Said| said.member.is_some();
        let cells = self.said.iter().filter(named).map(cell);
        let others = self.said.iter().filter(|said| said.member.is_none());
        cells.chain(others.map(|said| (&*said.name, said.value.to_string(), said.at))).collect()
    }
}

/// A call and its answer, by their places in the history; of an operation on one line both are that.
#[derive(Clone, Copy, Debug)]
struct Op {
    call: usize,
    answer: Option<usize>,
}

/// A history before anything is made of it.
#[derive(Default, Debug)]
pub(crate) struct Usage {
    rows: Vec<Told>,
    names: FxHashMap<Box<str>, Option<Member>>,
}

/// What came of it.
pub(crate) struct Retold {
    pub(crate) rows: Vec<Told>,
    pub(crate) notes: Vec<String>,
    /// What keys held at first, where the history is a part of a longer one.
    pub(crate) initial_of: Vec<(Datum, Datum)>,
    /// The name of its data type, if the calls of that go by name.
    pub(crate) kind: Option<String>,
    /// The first function that keeps it from being of such a type, if that type has most of its functions.
    pub(crate) near: Option<named::Wrong>,
}

impl Usage {
    /// Takes in a line.
    pub(crate) fn add(
        &mut self,
        line: u64,
        offset: u64,
        text: &str,
        cells: &[Cell<'_>],
        is_text: bool,
    ) -> Result<(), Fault> {
        let mut said = Vec::with_capacity(cells.len());
        for cell in cells {
            let value = match cell.value {
                Token::Absent => continue,
                Token::Null => Datum::Null,
                Token::Bool(bool) => Datum::Bool(bool),
                Token::Int(int) => Datum::Int(int),
                Token::Text(text) => Datum::text(text),
                Token::Raw(raw) => {
                    json::datum(raw).map_err(|fault| Fault { at: fault.at + cell.at, ..fault })?
                }
            };
            said.push((cell.name.to_owned(), value, cell.at));
        }
        self.add_said(line, offset, text, said);
        self.rows.last_mut().expect("it was added").is_text = is_text;
        Ok(())
    }

    /// Takes in what a line says: names, values, and where these stand.
    pub(crate) fn add_said(&mut self, line: u64, offset: u64, text: &str, said: Vec<(String, Datum, usize)>) {
        let mut called = |name: &str| match Member::from_name(name) {
            Some(member) => Some(member),
            None => *self.names.entry(name.into()).or_insert_with(|| Member::called(name)),
        };
        let said = said.into_iter().map(|(name, value, at)| Said {
            member: called(&name),
            name: name.into(),
            value,
            at,
        });
        let mut said: Vec<Said> = said.collect();
        // What goes by tribunal's own name comes before what is only called so.
        for own in [true, false] {
            for at in 0..said.len() {
                let (member, name) = (said[at].member, &said[at].name);
                let is_own = member.is_some_and(|member| *member.name() == **name);
                let rival = |other: &Said| other.member == member && (own || *other.name != **name);
                if member.is_some() && is_own == own && said[..at].iter().any(rival) {
                    let first = said.iter().position(|other| other.member == member).unwrap_or(at);
                    said[if own { first } else { at }].member = None;
                }
            }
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

    /// The same in tribunal's words. `header` is tribunal's, if the history has one;
    /// `may_be_nameless`: the format's clients often have no names.
    ///
    /// # Errors
    /// If something could change a verdict and means nothing known: its line, what it is, and how to say it.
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
        // Who writes a header, and no other names than tribunal's, means what they say.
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
