//! The fast path for successful sends and polls, each on one line. Their values go from the text into the log, without a record.

use super::super::record::in_unit;
use super::Reader;
use crate::clock::Typed;
use crate::json::{Cell, Scanner, Token};
use std::fmt::Write;
use tribunal_history::history::{Function, Micro, Operation as Drawn};
use tribunal_versions::log::{LogOutcome, Operation, Position, Record};

/// Buffers that lines share.
#[derive(Default)]
pub(super) struct Scratch {
    text: String,
    records: Vec<Record>,
}

/// The fields of a plain line.
#[derive(Default)]
struct Plain<'a> {
    process: Token<'a>,
    f: Token<'a>,
    key: Token<'a>,
    value: Token<'a>,
    offset: Token<'a>,
    start: Token<'a>,
    end: Token<'a>,
}

impl<'a> Plain<'a> {
    fn of(cells: &[Cell<'a>], roles: &[&str]) -> Option<Self> {
        let mut plain = Self::default();
        for (cell, &role) in cells.iter().zip(roles) {
            let field = match role {
                "process" => &mut plain.process,
                "f" => &mut plain.f,
                "key" => &mut plain.key,
                "value" => &mut plain.value,
                "offset" => &mut plain.offset,
                "start" => &mut plain.start,
                "end" => &mut plain.end,
                _ => return None,
            };
            (std::mem::replace(field, cell.value) == Token::Absent).then_some(())?;
        }
        Some(plain)
    }
}

impl Reader {
    /// Adds an operation whose cells have these standard names. Returns `None` if it must take the general path, which numbers the
    /// same names in the same order.
    pub(in crate::history::logs) fn plain(
        &mut self,
        line: u64,
        cells: &[Cell<'_>],
        roles: &[&str],
    ) -> Option<()> {
        let plain =
            Plain::of(cells, roles).filter(|plain| matches!(plain.f, Token::Text("send" | "poll")))?;
        let start = self.time(plain.start)?;
        let end = self.time(plain.end).filter(|&end| end >= start)?;
        let process = match plain.process {
            Token::Int(number) => number,
            Token::Text(name) if name != "nemesis" => self.log.client(name),
            _ => return None,
        };
        let client = plain.process.value(&mut self.picture).ok()?;

        self.scratch.records.clear();
        let (function, (partition, value)) = match (plain.f, plain.key, plain.offset, plain.value) {
            (Token::Text("send"), Token::Text(partition), Token::Int(offset), value) => {
                self.add_record(partition, offset, value)?;
                (Function::Write, (partition, value))
            }
            (Token::Text("poll"), Token::Absent, Token::Absent, Token::Raw(polled)) => {
                (Function::Read, self.add_poll(polled)?)
            }
            _ => return None,
        };

        let micros =
            [Micro::new(function, self.picture.key_text(partition), value.value(&mut self.picture).ok()?)];
        let drawn = Drawn::new(self.picture.process(client), function, &micros);
        self.picture.push(&Drawn { start: Some(start), end: Some(end), line, ..drawn }).ok()?;

        let records = &self.scratch.records[..];
        let (sent, polled) =
            if function == Function::Write { (records, &[][..]) } else { (&[][..], records) };
        self.log.push(&Operation {
            process,
            outcome: LogOutcome::Ok,
            start,
            end,
            sent,
            polled,
            position: Position::Kept,
        });
        self.has_known = true;
        Some(())
    }

    fn time(&mut self, token: Token<'_>) -> Option<i64> {
        match token {
            Token::Int(time) => in_unit(Typed::Whole(time), &mut self.unit),
            Token::Text(text) => in_unit(Typed::parse(text)?, &mut self.unit),
            _ => None,
        }
    }

    fn add_record(&mut self, partition: &str, offset: i64, value: Token<'_>) -> Option<()> {
        let Scratch { text, records } = &mut self.scratch;
        text.clear();
        match value {
            Token::Int(int) => write!(text, "{int}").ok()?,
            Token::Text(word)
                if word.bytes().all(|byte| matches!(byte, b' '..=b'~') && !b"\"\\".contains(&byte)) =>
            {
                text.extend(["\"", word, "\""]);
            }
            _ => return None,
        }

        records.push(Record {
            partition: self.log.partition(partition),
            offset: Some(offset),
            value: self.log.value(text),
        });
        Some(())
    }

    /// Adds the records of a poll of one partition, and returns that with its last value.
    fn add_poll<'a>(&mut self, polled: &'a str) -> Option<(&'a str, Token<'a>)> {
        let mut scanner = Scanner::new(polled);
        (scanner.take(b'{') && polled.bytes().filter(|&byte| byte == b':').count() == 1).then_some(())?;
        let partition = scanner.name().ok().filter(|name| !name.contains('\\'))?;
        self.log.partition(partition);

        let mut last = Token::Null;
        scanner.take(b'[').then_some(())?;
        while scanner.take(b'[') {
            let Token::Int(offset) = scanner.token_inline().ok()? else { return None };
            scanner.take(b',').then_some(())?;
            last = scanner.token_inline().ok()?;
            scanner.take(b']').then_some(())?;
            scanner.take(b',');
            self.add_record(partition, offset, last)?;
        }
        scanner.take(b']').then_some((partition, last))
    }
}
