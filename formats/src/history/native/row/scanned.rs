//! Rows of the events that the scanners of Jepsen's formats have parsed. Their values stay on the scanner's tape, because they may be
//! long lists.

use super::{Field, Found, Row};
use crate::event::Event;
use crate::json::Token;
use crate::meaning::Parts;
use crate::names::Verb;
use crate::scan::{self, Node};
use std::fmt::Write;
use tribunal_history::history::{Datum, Function, Outcome};

/// The token of a value that is on the tape, and is no scalar.
const ON_TAPE: Token<'static> = Token::Raw("[]");

/// An event of a client, with what its format says about it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scanned<'a> {
    pub(crate) event: &'a Event<'a>,
    /// Its outcome; `None` for an invocation.
    pub(crate) outcome: Option<Outcome>,
    pub(crate) verb: Verb,
    /// Its value, and the key that the value may contain.
    pub(crate) parts: Parts,
    /// Its process, if it names none.
    pub(crate) process: Option<i64>,
    /// Its yes or no, if the format says that in another way than by a field.
    pub(crate) answer: Option<bool>,
}

impl<'a> Scanned<'a> {
    /// Its fields, each with its value. Only a call by name needs the key of a pair as a field.
    fn fields(&self) -> impl Iterator<Item = (Field, Node)> + use<'a> {
        let key = self.parts.key.filter(|_| self.verb == Verb::Is(Function::Call));
        let own = self.event.form.fields().filter(|&(field, _)| !matches!(field, Field::Value | Field::Type));
        key.map(|key| (Field::Key, key)).into_iter().chain(own)
    }

    fn scalar(&self, node: Node) -> Option<Token<'a>> {
        Some(match self.event.tape().token(node) {
            scan::Token::Nil => Token::Null,
            scan::Token::Bool(bool) => Token::Bool(bool),
            scan::Token::Int(int) => Token::Int(int),
            _ => Token::Text(std::str::from_utf8(self.event.tape().text(self.event.bytes, node)?).ok()?),
        })
    }

    fn value_of(&self, field: Field, node: Node) -> Datum {
        let (tape, bytes) = (self.event.tape(), self.event.bytes);
        if field.holds_name() { tape.name(bytes, node) } else { tape.datum(bytes, node) }
    }
}

impl<'a> Row<'a> {
    /// The row of an event. `json` is a buffer for the few other fields that are no scalars, one on each line.
    pub(in crate::history::native) fn of_event(
        file: &'a str,
        scanned: &'a Scanned<'a>,
        json: &'a mut String,
        found: &mut Found,
    ) -> Self {
        let mut row = Self::new(file, scanned.event.place.line, scanned.event.offset, "");
        row.scanned = Some(scanned);
        found.clear();

        row.supply(Field::Type, Token::Text(scanned.outcome.map_or("invoke", Outcome::name)));
        scanned.process.into_iter().for_each(|process| row.supply(Field::Process, Token::Int(process)));
        scanned.answer.into_iter().for_each(|answer| row.supply(Field::Ok, Token::Bool(answer)));
        if let Some(value) = scanned.parts.value {
            row.supply(Field::Value, scanned.scalar(value).unwrap_or(ON_TAPE));
        }

        json.clear();
        for (field, node) in scanned.fields() {
            match scanned.scalar(node) {
                Some(token) => row.supply(field, token),
                None => _ = writeln!(json, "{}", scanned.value_of(field, node)),
            }
        }
        if !json.is_empty() {
            let others = scanned.fields().filter(|&(_, node)| scanned.scalar(node).is_none());
            others
                .zip(json.lines())
                .for_each(|((field, _), text)| row.supply(field, crate::usage::token(text)));
        }
        row
    }

    /// Where a field is on the tape, if its token does not have its value.
    #[inline]
    pub(super) fn on_tape(&self, field: Field) -> Option<(&'a Scanned<'a>, Node)> {
        let scanned = self.scanned.filter(|_| field == Field::Value)?;
        Some((scanned, scanned.parts.value?))
    }

    /// The value of a field as data; null if it is not there.
    pub(in crate::history::native) fn datum(&self, field: Field) -> Datum {
        match self.on_tape(field) {
            Some((scanned, node)) => scanned.value_of(field, node),
            None => self.get(field).datum().unwrap_or(Datum::Null),
        }
    }

    /// What a field was called.
    pub(in crate::history::native) fn name<'f>(&'f self, field: Field, found: &'f Found) -> &'f str {
        self.scanned.map_or_else(|| found.name(field), |scanned| scanned.event.form.name(field))
    }
}
