//! Makes the cells of a record from a map of EDN.

use super::Lexer;
use crate::json::{Cell, Scanner, Token};
use crate::mapping::Mapping;
use crate::scan::{Stop, utf8};
use std::fmt::Write;
use std::ops::Range;
use tribunal_history::history::Datum;

/// The members of the last map. Their memory serves the next.
#[derive(Default, Debug)]
pub(crate) struct Members {
    entries: Vec<Entry>,
    /// Their names, and the values that are no integers.
    text: String,
}

#[derive(Debug)]
struct Entry {
    name: Range<usize>,
    value: Value,
    /// The position of the value in the map.
    at: usize,
}

#[derive(Debug)]
enum Value {
    Int(i64),
    Keyword(Range<usize>),
    Json(Range<usize>),
}

impl Members {
    /// Reads the map that opens at the position of the lexer.
    ///
    /// # Errors
    /// As [`Lexer::datum`].
    pub(crate) fn read(&mut self, lexer: &mut Lexer<'_>, mapping: &Mapping) -> Result<(), Stop> {
        self.entries.clear();
        self.text.clear();
        let start = lexer.at;
        lexer.at += 1;

        while lexer.form()? != b'}' {
            let name = self.name(lexer)?;
            if lexer.form()? == b'}' {
                return Err(Stop::Bad(lexer.at, "a value behind each name"));
            }
            let at = lexer.at - start;
            let value = self.value(lexer, name.clone(), mapping)?;
            self.entries.push(Entry { name, value, at });
        }
        lexer.at += 1;
        Ok(())
    }

    /// Adds a member of a record that is not written as a map.
    pub(crate) fn add(&mut self, name: &str, value: &Datum, at: usize) {
        let name = self.push(name);
        let value = self.json(value);
        self.entries.push(Entry { name, value, at });
    }

    pub(crate) fn cells(&self) -> impl Iterator<Item = Cell<'_>> {
        self.entries.iter().map(|Entry { name, value, at }| {
            let value = match value {
                Value::Int(int) => Token::Int(*int),
                Value::Keyword(text) => Token::Text(&self.text[text.clone()]),
                Value::Json(json) => Scanner::new(&self.text[json.clone()]).token().unwrap_or_default(),
            };
            Cell { name: &self.text[name.clone()], value, at: *at }
        })
    }

    fn name(&mut self, lexer: &mut Lexer<'_>) -> Result<Range<usize>, Stop> {
        if lexer.form()? == b':' {
            let (start, end) = lexer.keyword()?;
            return Ok(self.push(utf8(&lexer.bytes[start..end], start)?));
        }
        Ok(match lexer.datum(1)? {
            Datum::Text(name) => self.push(&name),
            name => self.push(&name.to_string()),
        })
    }

    fn value(&mut self, lexer: &mut Lexer<'_>, name: Range<usize>, mapping: &Mapping) -> Result<Value, Stop> {
        if let Some(int) = lexer.digits() {
            return Ok(Value::Int(int));
        }
        if let [b':', b'a'..=b'z', ..] = lexer.bytes[lexer.at..] {
            let (start, end) = lexer.keyword()?;
            return Ok(Value::Keyword(self.push(utf8(&lexer.bytes[start..end], start)?)));
        }
        let value = lexer.field(&self.text[name], mapping)?;
        Ok(self.json(&value))
    }

    fn json(&mut self, value: &Datum) -> Value {
        let start = self.text.len();
        _ = write!(self.text, "{value}");
        Value::Json(start..self.text.len())
    }

    fn push(&mut self, text: &str) -> Range<usize> {
        self.text.push_str(text);
        self.text.len() - text.len()..self.text.len()
    }
}
