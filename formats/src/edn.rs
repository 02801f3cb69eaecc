//! Reads and writes EDN, Clojure's data notation. It is read as the JSON values that histories are made of.
//!
//! EDN has more kinds of values than JSON. Keywords, symbols, characters and ratios become texts (`:not-held` is `"not-held"`).
//! Vectors and lists become lists, a set becomes the sorted list of its elements, and names in maps become
//! texts, with their namespaces. A tag is ignored (`#inst "1985"` is `"1985"`). The reader is recursive and
//! builds a tree, so the scanners of histories use it only for rare values.

mod cells;
mod flat;
mod lex;
mod map;

pub(crate) use cells::Members;
pub(crate) use lex::{Atom, Lexer, closing, decimal, ends_atom, run};

use crate::json::is_unusual_float;
use crate::scan::{DEPTH, Stop};
use std::io::{self, Write};
use tribunal_history::history::Datum;

impl Lexer<'_> {
    /// Reads the next form; `depth` collections are open around it.
    ///
    /// # Errors
    /// If the form is malformed, too deep, or incomplete.
    pub(crate) fn datum(&mut self, depth: usize) -> Result<Datum, Stop> {
        match self.form()? {
            b'[' | b'(' => self.items(depth).map(Datum::List),
            b'{' => self.map(None, depth),
            b'"' => {
                let (start, end, _) = self.string()?;
                self.unescape(start, end).map(|text| Datum::text(&text))
            }
            b'#' if self.ahead(1)? == b'{' => {
                self.at += 1;
                let mut items = self.items(depth)?;
                items.sort();
                Ok(Datum::List(items))
            }
            b'#' => {
                if depth == DEPTH {
                    return Err(Stop::Deep(self.at));
                }
                if let Some((start, end)) = self.opaque()? {
                    return crate::scan::utf8(&self.bytes[start..end], start).map(Datum::text);
                }
                let tag = self.tag()?;
                match self.namespace(tag)? {
                    Some(namespace) => self.map(Some(namespace), depth),
                    None => self.datum(depth + 1),
                }
            }
            b')' | b']' | b'}' => Err(Stop::Bad(self.at, "a value")),
            _ => self.scalar(),
        }
    }

    fn scalar(&mut self) -> Result<Datum, Stop> {
        let start = self.at;
        Ok(match self.atom()? {
            Atom::Nil => Datum::Null,
            Atom::Bool(bool) => Datum::Bool(bool),
            Atom::Int(int) => Datum::Int(int),
            Atom::Name(start, end) => Datum::text(crate::scan::utf8(&self.bytes[start..end], start)?),
            Atom::Other(Datum::Float(_)) if self.keeps_spelling && is_unusual_float(self.numeral(start)) => {
                Datum::text(self.numeral(start))
            }
            Atom::Other(datum) => datum,
        })
    }

    /// A lexer at the same place that reads unusual floats as strings.
    pub(crate) fn keeping_spelling(&self) -> Self {
        Self { keeps_spelling: true, ..self.clone() }
    }

    /// The items of the collection that opens here.
    fn items(&mut self, depth: usize) -> Result<Vec<Datum>, Stop> {
        if depth == DEPTH {
            return Err(Stop::Deep(self.at));
        }
        let close = closing(self.ahead(0)?);
        self.at += 1;
        let mut items = Vec::new();
        while self.form()? != close {
            items.push(self.datum(depth + 1)?);
        }
        self.at += 1;
        Ok(items)
    }
}

/// Writes a value as EDN: texts as strings, maps with strings for names.
///
/// # Errors
/// If `out` fails.
pub(crate) fn write(datum: &Datum, out: &mut dyn Write) -> io::Result<()> {
    match datum {
        Datum::Null => out.write_all(b"nil"),
        Datum::Bool(bool) => write!(out, "{bool}"),
        Datum::Int(int) => write!(out, "{int}"),
        Datum::Big(digits) => write!(out, "{digits}N"),
        Datum::Float(float) => write!(out, "{float:?}"),
        Datum::Text(text) => write_text(text, out),
        Datum::List(items) => {
            out.write_all(b"[")?;
            for (i, item) in items.iter().enumerate() {
                out.write_all(if i == 0 { b"" } else { b" " })?;
                write(item, out)?;
            }
            out.write_all(b"]")
        }
        Datum::Map(pairs) => {
            out.write_all(b"{")?;
            for (i, (name, value)) in pairs.iter().enumerate() {
                out.write_all(if i == 0 { b"" } else { b", " })?;
                write_text(name, out)?;
                out.write_all(b" ")?;
                write(value, out)?;
            }
            out.write_all(b"}")
        }
    }
}

fn write_text(text: &str, out: &mut dyn Write) -> io::Result<()> {
    out.write_all(b"\"")?;
    for c in text.chars() {
        match c {
            '"' => out.write_all(b"\\\"")?,
            '\\' => out.write_all(b"\\\\")?,
            '\n' => out.write_all(b"\\n")?,
            '\r' => out.write_all(b"\\r")?,
            '\t' => out.write_all(b"\\t")?,
            c if u32::from(c) < 0x20 || c == '\u{7f}' => write!(out, "\\u{:04x}", u32::from(c))?,
            c => write!(out, "{c}")?,
        }
    }
    out.write_all(b"\"")
}

#[cfg(test)]
mod tests;
