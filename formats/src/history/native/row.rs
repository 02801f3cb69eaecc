//! One line of a native history, scanned: its members by name, and errors that point at them.

mod errors;
mod found;
mod scanned;

pub(super) use found::Found;
pub(crate) use scanned::Scanned;

use crate::error::FormatError;
use crate::json::{Fault, Scanner, Token};
use crate::names::Means;
use crate::record::{RawRecord, Syntax};
use std::borrow::Cow;
use tribunal_history::history::{HistoryBuilder, Value};

pub(crate) use crate::json::Cell;
pub(super) use crate::names::Member as Field;

/// How many members an operation, a call or an answer may have. Each of them has its own slot.
const COMMON: usize = Field::Index as usize + 1;

/// True if this member of an operation line is stored with the operation, so that its text need not be kept.
#[inline]
fn is_stored(field: Field) -> bool {
    (field as usize) < COMMON
}

/// A name and the quote that closes it, as the first bytes of a little-endian word, and which bytes those are.
const fn spelled(field: &str) -> (u64, u64) {
    let (bytes, mut word, mut at) = (field.as_bytes(), 0, 0);
    while at < bytes.len() {
        word |= (bytes[at] as u64) << (8 * at);
        at += 1;
    }
    (word | (b'"' as u64) << (8 * at), u64::MAX >> (56 - 8 * at))
}

/// The name of the next member. The seven most common names are recognized by one comparison each.
#[inline(always)]
fn name(scanner: &mut Scanner<'_>) -> Result<Option<Field>, Fault> {
    macro_rules! quick {
        ($next:expr, $($field:ident = $name:literal),+) => {
            $(
                const { assert!($name.len() < 8) };
                let (word, mask) = const { spelled($name) };
                if $next & mask == word {
                    scanner.pass_name($name.len())?;
                    return Ok(Some(Field::$field));
                }
            )+
        };
    }
    if let Some(next) = scanner.name_word() {
        quick!(
            next,
            F = "f",
            Key = "key",
            Value = "value",
            Start = "start",
            End = "end",
            Process = "process",
            Outcome = "outcome"
        );
    }
    Ok(Field::from_name(scanner.name()?))
}

/// A line and its members.
#[derive(Debug)]
pub(super) struct Row<'a> {
    pub(super) file: &'a str,
    pub(super) line: u64,
    /// The offset of the text in the decompressed input.
    pub(super) offset: u64,
    pub(super) text: &'a str,
    tokens: [Token<'a>; COMMON],
    /// The other members, if there are any. They are rare, so this list is rarely searched.
    rare: Vec<(Field, Token<'a>)>,
    /// The members that stand for none of tribunal's, each with the row of its name.
    pub(super) left: Vec<(u32, Token<'a>)>,
    /// Another outcome than `outcome`, under another name.
    rival: Option<Token<'a>>,
    /// The positions of the members' values in the text, if it is not JSON.
    places: Vec<(Field, usize)>,
    /// Those are no positions, but the places of members in its text, which is JSON.
    pub(super) counts_members: bool,
    /// The event that it stands for, if it is in one of Jepsen's formats. Its text is then empty.
    pub(super) scanned: Option<&'a Scanned<'a>>,
}

impl<'a> Row<'a> {
    /// A line without members.
    #[inline]
    fn new(file: &'a str, line: u64, offset: u64, text: &'a str) -> Self {
        let tokens = [Token::Absent; COMMON];
        Self {
            file,
            line,
            offset,
            text,
            tokens,
            rare: Vec::new(),
            left: Vec::new(),
            rival: None,
            places: Vec::new(),
            counts_members: false,
            scanned: None,
        }
    }

    /// Scans a line; `found` gets the members that an operation does not store.
    #[inline]
    pub(super) fn scan(
        file: &'a str,
        line: u64,
        offset: u64,
        text: &'a str,
        found: &mut Found,
    ) -> Result<Self, Fault> {
        let mut row = Self::new(file, line, offset, text);
        found.clear();
        let (mut scanner, mut strange) = (Scanner::new(text), false);
        scanner.expect(b'{', "a JSON object")?;
        if !scanner.take(b'}') {
            loop {
                scanner.peek();
                let start = scanner.at();
                let field = match name(&mut scanner) {
                    Ok(field) => field,
                    // A comma after the last member.
                    Err(_) if scanner.take(b'}') => break,
                    Err(fault) => return Err(fault),
                };
                let token = scanner.token_inline()?;
                if field.is_some_and(|field| row.has(field)) {
                    return Err(Fault { at: start, expected: "each member only once", limit: false });
                }
                match field {
                    Some(field) if is_stored(field) => row.tokens[field as usize] = token,
                    Some(field) => {
                        row.rare.push((field, token));
                        found.beside.push(start..scanner.at());
                    }
                    None => {
                        strange = true;
                        found.beside.push(start..scanner.at());
                    }
                }
                if scanner.take(b'}') {
                    break;
                }
                scanner.expect(b',', "`,` or `}`")?;
            }
        }
        scanner.finish()?;
        if strange {
            row.adopt_all(found);
        }
        Ok(row)
    }

    /// Makes a row from the cells that another scanner has found.
    pub(super) fn of(file: &'a str, record: &RawRecord<'a>, found: &mut Found) -> Self {
        let RawRecord { line, offset, text, cells, .. } = *record;
        let mut row = Self::new(file, line, offset, text);
        found.clear();
        // A member with tribunal's own name has priority over one with another name for it.
        for own in [true, false] {
            for cell in cells.iter().filter(|cell| cell.value != Token::Absent) {
                let field = Field::from_name(cell.name);
                if field.is_some() != own {
                    continue;
                }
                let (means, name) = found.called.look_up(cell.name);
                match field.map_or(means, Means::Member) {
                    Means::Member(field) if row.adopt(field, cell.value) => {
                        row.places.push((field, cell.at));
                        found.lent.extend((!own).then_some((field, name)));
                    }
                    _ => row.left.push((name, cell.value)),
                }
            }
        }
        row
    }

    /// Makes a row from cells whose meanings are settled. They take the place of those of the record.
    pub(super) fn of_record(
        file: &'a str,
        record: &RawRecord<'a>,
        cells: impl Iterator<Item = (Option<Field>, Cell<'a>)>,
        found: &mut Found,
    ) -> Self {
        let mut row = Self::new(file, record.line, record.offset, record.text);
        found.clear();
        for (field, cell) in cells {
            match field.filter(|&field| !row.has(field) && row.adopt(field, cell.value)) {
                Some(field) => {
                    row.places.push((field, cell.at));
                    if cell.name != field.name()
                        && !matches!(field, Field::Process | Field::F | Field::Start | Field::End)
                    {
                        found.lent.push((field, found.called.look_up(cell.name).1));
                    }
                }
                None => row.left.push((found.called.look_up(cell.name).1, cell.value)),
            }
        }
        row
    }

    /// The record of a line of JSON that has these members.
    pub(super) fn record<'c>(&self, cells: &'c [Cell<'c>]) -> RawRecord<'c>
    where
        'a: 'c,
    {
        RawRecord::new(self.line, self.offset, self.text, cells).written_as(Syntax::JsonLine)
    }

    /// Supplies a value for a missing member.
    pub(super) fn supply(&mut self, field: Field, token: Token<'a>) {
        self.adopt(field, token);
    }

    /// Finds the extra members that are known members under other names.
    #[cold]
    fn adopt_all(&mut self, found: &mut Found) {
        let mut beside = std::mem::take(&mut found.beside);
        beside.retain(|range| {
            let mut scanner = Scanner::new(&self.text[range.clone()]);
            let (Ok(name), Ok(token)) = (scanner.name(), scanner.token()) else { return true };
            if Field::from_name(name).is_some() {
                return true;
            }
            match found.called.look_up(name) {
                (Means::Member(field), row) if self.adopt(field, token) => {
                    found.lent.push((field, row));
                    false
                }
                (_, row) => {
                    self.left.push((row, token));
                    true
                }
            }
        });
        found.beside = beside;
    }

    /// Adopts a member that may have another name. Returns false if its slot is taken.
    fn adopt(&mut self, field: Field, token: Token<'a>) -> bool {
        if self.has(field) {
            if field == Field::Outcome {
                self.rival = Some(token);
            }
            return false;
        }
        match is_stored(field) {
            true => self.tokens[field as usize] = token,
            false => self.rare.push((field, token)),
        }
        true
    }

    /// False for a row of cells.
    pub(super) fn is_json(&self) -> bool {
        self.places.is_empty() && self.scanned.is_none()
    }

    /// The members that describe no operation.
    pub(super) fn misplaced(&self) -> impl Iterator<Item = Field> {
        self.rare.iter().map(|rare| rare.0).filter(|field| !field.is_of_operation())
    }

    /// Another outcome than the one under `outcome`.
    pub(super) fn rival(&self) -> Option<Token<'a>> {
        self.rival
    }

    /// A member's value.
    #[inline]
    pub(super) fn get(&self, field: Field) -> Token<'a> {
        if is_stored(field) {
            return self.tokens[field as usize];
        }
        self.rare.iter().find(|(rare, _)| *rare == field).map_or(Token::Absent, |&(_, token)| token)
    }

    /// True if there is such a member.
    #[inline]
    pub(super) fn has(&self, field: Field) -> bool {
        !matches!(self.get(field), Token::Absent)
    }

    /// True if the line has nothing but an event, its text and perhaps its time.
    pub(super) fn is_plain_annotation(&self) -> bool {
        let mut scanner = Scanner::new(self.text);
        scanner.take(b'{');
        while let Ok(name) = scanner.name() {
            if !matches!(Field::from_name(name), Some(Field::Event | Field::Text | Field::Time)) {
                return false;
            }
            if scanner.token().is_err() || !scanner.take(b',') {
                break;
            }
        }
        true
    }

    /// The handle of a member's value; absent if it is not there.
    #[inline]
    pub(super) fn value(&self, field: Field, builder: &mut HistoryBuilder) -> Result<Value, FormatError> {
        match self.on_tape(field) {
            Some((scanned, node)) => Ok(scanned.event.tape().intern(scanned.event.bytes, node, builder)),
            None => {
                let value = match self.get(field) {
                    name @ Token::Raw(_) if field.holds_name() => {
                        name.spelled().map(|name| builder.datum(&name))
                    }
                    token => token.value(builder),
                };
                value.map_err(|fault| self.fault(field, fault))
            }
        }
    }

    /// The string of a member, if it is there.
    pub(super) fn string(&self, field: Field) -> Result<Option<Cow<'a, str>>, FormatError> {
        if !self.has(field) {
            return Ok(None);
        }
        let text = self.get(field).text().map_err(|fault| self.fault(field, fault))?;
        text.map(Some).ok_or_else(|| self.wrong(field, "a string"))
    }

    /// The boolean of a member, if it is there.
    #[inline]
    pub(super) fn bool(&self, field: Field) -> Result<Option<bool>, FormatError> {
        match self.get(field) {
            Token::Absent => Ok(None),
            Token::Bool(bool) => Ok(Some(bool)),
            _ => Err(self.wrong(field, "true or false")),
        }
    }

    /// The integer of a member, if it is there.
    pub(super) fn int(&self, field: Field) -> Result<Option<i64>, FormatError> {
        match self.get(field) {
            Token::Absent => Ok(None),
            Token::Int(int) => Ok(Some(int)),
            _ => Err(self.wrong(field, "an integer of at most 64 bits")),
        }
    }
}
