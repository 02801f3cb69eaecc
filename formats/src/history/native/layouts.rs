//! The layouts of lines, so that the next line with the same layout is read quickly.

mod call;
mod extra;
mod simple;

use super::row::Field;
use crate::clock::{Typed, Unit};
use crate::glance::Glance;
use crate::json::Scanner;
use crate::names::{self, Called, Means};
use crate::scan::Known;
pub(super) use call::{Any, PlainCall};
pub(super) use extra::{Extra, Purpose};
pub(super) use simple::{Simple, simple, skip};
use simple::{text, typed};
use std::ops::Range;
use tribunal_history::history::{Function, HistoryBuilder, Micro, Outcome, Value};

/// This many layouts are kept, because operations of unknown outcome have no end, and some have no key, value or result.
const KEPT: usize = 8;

/// The layouts of the lines so far, the most recently matched first.
#[derive(Clone, Default, Debug)]
pub(super) struct Layouts {
    known: Vec<Layout>,
    /// The number of lines since the last new layout that matched no layout and gave no new one.
    in_vain: u32,
    /// Where the values of the [extras](Layout::extras) are in the line that was read last.
    values: Vec<Range<usize>>,
}

/// Why a line is not read by a layout.
#[derive(Clone, Copy, Debug)]
enum Miss {
    /// It has another layout, which may be known.
    Layout,
    /// It has a value that needs the general path.
    Value,
}

/// The members of a line, with the text before each value and after the last one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Layout {
    parts: Vec<(Known, Slot)>,
    end: Known,
    /// The fields that an operation does not store.
    extras: Vec<Extra>,
    is_call: bool,
}

/// What follows a known text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Slot {
    Field(Field),
    Extra,
    /// More text, because the name is long.
    Text,
}

/// What a line is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Step {
    /// An operation from its call to its answer.
    Whole,
    Call,
    Answer,
}

/// What a plain line says.
#[derive(Clone, Copy, Debug)]
pub(super) struct Plain<'a> {
    pub(super) step: Step,
    pub(super) process: Simple<'a>,
    pub(super) function: Function,
    /// What the function is called in the line.
    pub(super) name: &'a str,
    /// Its outcome, as it was recorded.
    pub(super) status: &'a str,
    pub(super) key: Simple<'a>,
    /// Absent where there is none.
    pub(super) value: Simple<'a>,
    /// The new value of a cas.
    pub(super) new: Option<Simple<'a>>,
    /// When it started and ended. For a call or an answer these are its time and its index.
    pub(super) start: Option<i64>,
    pub(super) end: Option<i64>,
    pub(super) outcome: Outcome,
    /// The unit of its times.
    pub(super) unit: Unit,
    pub(super) result: Option<Simple<'a>>,
    pub(super) answer: Option<bool>,
    pub(super) version: Option<i64>,
}

/// The values of a line, as they are read one after the other.
pub(super) trait Members<'a> {
    /// What a line says before its first member.
    const EMPTY: Self;

    /// Whether it is a call of a type that declares its calls.
    const IS_CALL: bool;

    /// Reads the value of a member; `None` if it is not plain.
    fn set(&mut self, field: Field, glance: &mut Glance<'a>) -> Option<()>;
}

impl Layout {
    /// The layout of a line; `None` if it has a member that needs the general path.
    pub(super) fn of(line: &str, is_call: bool, called: &mut Called) -> Option<Self> {
        let cells = crate::json::object::members(line).ok()?;
        let fields: Vec<Option<Field>> = cells.iter().map(|cell| meaning(cell.name, called)).collect();
        let is_event = fields.contains(&Some(Field::Type));
        let has_outcome = cells.iter().any(|cell| cell.name == Field::Outcome.name());
        let mut layout = Self { parts: Vec::new(), end: Known::default(), extras: Vec::new(), is_call };

        let mut from = 0;
        for (at, (cell, &field)) in cells.iter().zip(&fields).enumerate() {
            let slot = match field {
                Some(_) if fields[..at].contains(&field) => return None,
                Some(field) if is_plain(field, is_event) => Slot::Field(field),
                _ => {
                    layout.extras.push(Extra::of(cell.name, field, has_outcome)?);
                    Slot::Extra
                }
            };
            if is_call && matches!(slot, Slot::Extra | Slot::Field(Field::Ok | Field::Version)) {
                return None;
            }

            let pieces = Known::pieces(&line[from..cell.at]);
            layout.parts.extend(pieces.into_iter().map(|piece| (piece, Slot::Text)));
            layout.parts.last_mut()?.1 = slot;

            let mut value = Scanner::new(&line[cell.at..]);
            value.token().ok()?;
            from = cell.at + value.at();
        }

        layout.end = Known::new(&line.as_bytes()[from..])?;
        [Field::Process, Field::F].iter().all(|&needed| fields.contains(&Some(needed))).then_some(layout)
    }

    /// Reads the line at the start of `bytes`, and returns its length including the line end.
    #[inline]
    fn read<'a, M: Members<'a>>(
        &self,
        bytes: &'a [u8],
        extras: &mut Vec<Range<usize>>,
    ) -> Result<(usize, M), Miss> {
        if self.is_call != M::IS_CALL {
            return Err(Miss::Layout);
        }

        extras.clear();
        let mut glance = Glance { bytes, at: 0 };
        let mut plain = M::EMPTY;
        for (known, slot) in &self.parts {
            if !known.stands(bytes, glance.at) {
                return Err(Miss::Layout);
            }
            glance.at += known.len();
            match *slot {
                Slot::Field(field) => plain.set(field, &mut glance).ok_or(Miss::Value)?,
                Slot::Extra => {
                    let start = glance.at;
                    skip(&mut glance).ok_or(Miss::Value)?;
                    extras.push(start..glance.at);
                }
                Slot::Text => {}
            }
        }
        if !self.end.stands(bytes, glance.at) {
            return Err(Miss::Layout);
        }
        glance.at += self.end.len();
        match bytes[glance.at..] {
            [b'\n', ..] => Ok((glance.at + 1, plain)),
            [b'\r', b'\n', ..] => Ok((glance.at + 2, plain)),
            _ => Err(Miss::Layout),
        }
    }
}

/// The standard field of this name or alias.
#[inline]
pub(super) fn meaning(name: &str, called: &mut Called) -> Option<Field> {
    Field::from_name(name).or_else(|| match called.look_up(name).0 {
        Means::Member(field) => Some(field),
        Means::Nothing => None,
    })
}

/// Whether a [`Plain`] event or operation has a place for this field.
fn is_plain(field: Field, is_event: bool) -> bool {
    match field {
        Field::Process | Field::F | Field::Key | Field::Value => true,
        Field::Type | Field::Time | Field::Index => is_event,
        Field::Start | Field::End | Field::Outcome | Field::Result | Field::Ok | Field::Version => !is_event,
        _ => false,
    }
}

impl<'a> Members<'a> for Plain<'a> {
    const IS_CALL: bool = false;

    const EMPTY: Self = Self {
        step: Step::Whole,
        process: Simple::Small(Value::NULL),
        function: Function::Sync,
        key: Simple::Small(Value::NULL),
        value: Simple::Small(Value::ABSENT),
        new: None,
        start: None,
        end: None,
        outcome: Outcome::Ok,
        name: "",
        status: "",
        unit: Unit::Unknown,
        result: None,
        answer: None,
        version: None,
    };

    // Plain histories are read a tenth faster with this in the loop, where the values stay in registers.
    #[inline(always)]
    fn set(&mut self, field: Field, glance: &mut Glance<'a>) -> Option<()> {
        let (bytes, next) = (glance.bytes, *glance.bytes.get(glance.at)?);
        match field {
            Field::Process => self.process = simple(glance)?,
            Field::F if next == b'"' => {
                self.name = text(glance)?;
                self.function = names::function(self.name)?;
            }
            Field::Key => self.key = simple(glance)?,
            Field::Value if next == b'[' => {
                glance.at += 1;
                self.value = simple(glance)?;
                let comma = bytes.get(glance.at) == Some(&b',');
                glance.at += 1 + usize::from(bytes.get(glance.at + 1) == Some(&b' '));
                self.new = Some(simple(glance)?);
                let close = bytes.get(glance.at) == Some(&b']');
                glance.at += 1;
                return (comma && close).then_some(());
            }
            Field::Value => self.value = simple(glance)?,
            Field::Start | Field::Time => self.start = Some(self.time(glance)?),
            Field::End => self.end = Some(self.time(glance)?),
            Field::Index => self.end = Some(glance.clock().filter(|&index| index < i64::MAX)?),
            Field::Outcome if next == b'"' => self.set_outcome(text(glance)?)?,
            Field::Version => self.version = Some(glance.clock()?),
            Field::Result => self.result = Some(simple(glance)?),
            Field::Ok if matches!(next, b't' | b'f') => {
                self.answer = simple(glance).map(|_| Some(next == b't'))?;
            }
            Field::Type if next == b'"' => {
                (self.step, self.outcome) = match text(glance)? {
                    "invoke" | "call" => (Step::Call, Outcome::Info),
                    "ok" | "return" => (Step::Answer, Outcome::Ok),
                    "fail" => (Step::Answer, Outcome::Fail),
                    "info" => (Step::Answer, Outcome::Info),
                    _ => return None,
                };
            }
            _ => return None,
        }
        Some(())
    }
}

impl<'a> Plain<'a> {
    #[inline(always)]
    fn time(&mut self, glance: &mut Glance<'_>) -> Option<i64> {
        let start = glance.at;
        match glance.clock() {
            Some(time) if glance.bytes.get(glance.at) != Some(&b'.') => self.in_unit(Typed::Whole(time)),
            _ => {
                glance.at = start;
                self.in_unit(typed(glance)?)
            }
        }
    }

    /// A time of the line. All of them must have one unit.
    #[inline(always)]
    pub(super) fn in_unit(&mut self, typed: Typed) -> Option<i64> {
        let (time, unit) = match typed {
            Typed::Whole(time) if (0..i64::MAX).contains(&time) => (time, Unit::Written),
            typed => Unit::of(typed)?,
        };
        let before = std::mem::replace(&mut self.unit, unit);
        (before == Unit::Unknown || before == unit).then_some(time)
    }

    #[inline]
    pub(super) fn set_outcome(&mut self, word: &'a str) -> Option<()> {
        self.status = word;
        self.outcome = if word == "ok" { Outcome::Ok } else { names::outcome(word)? };

        // The ledger needs the other words for a failure, because one that only reads get may be a result.
        (self.outcome == Outcome::Ok || word == self.outcome.name() || crate::words::is_timeout(word))
            .then_some(())
    }

    #[inline]
    pub(super) fn says_no(&self) -> bool {
        self.outcome != Outcome::Ok && self.step != Step::Call || self.answer == Some(false)
    }

    /// Whether the function has the arguments that it takes. A function whose value is its result may have that value.
    #[inline]
    pub(super) fn fits(&self, function: Function) -> bool {
        let nothing = matches!(self.value, Simple::Small(Value::ABSENT));
        match function {
            Function::Cas => self.new.is_some(),
            _ if self.new.is_some() => false,
            Function::Inc => !nothing && !matches!(self.value, Simple::Small(Value::NULL)),
            Function::Write
            | Function::Append
            | Function::Put
            | Function::Enqueue
            | Function::Push
            | Function::Insert => !nothing,
            _ => function.returns_value(),
        }
    }

    /// The micro-operations to record for the function, and how many of them are used.
    #[inline(always)]
    pub(super) fn micros(&self, function: Function, builder: &mut HistoryBuilder) -> ([Micro; 2], usize) {
        let value = self.value.intern(builder);
        let new = self.new.map(|new| new.intern(builder));
        let key = self.key.intern(builder);
        let key = builder.key(key);
        match new {
            Some(new) => ([Micro::new(Function::Read, key, value), Micro::new(Function::Write, key, new)], 2),
            None => ([Micro::new(function, key, value); 2], 1),
        }
    }
}

impl Layouts {
    /// The extra fields of the line that was read last, each with the place of its value.
    #[inline]
    pub(super) fn extras(&self) -> impl ExactSizeIterator<Item = (&Extra, Range<usize>)> + Clone {
        self.known[0].extras.iter().zip(self.values.iter().cloned())
    }

    /// Remembers the layout of a line that took the general path. If this finds no new layouts, it soon stops trying.
    pub(super) fn learn(&mut self, line: &str, is_call: bool, called: &mut Called) {
        self.in_vain = self.in_vain.saturating_add(1);
        if self.in_vain > 16 && !self.in_vain.is_power_of_two() {
            return;
        }
        let Some(layout) = Layout::of(line, is_call, called) else { return };
        // A line at the end of a buffer may have a known layout.
        if !self.known.contains(&layout) {
            self.in_vain = 0;
            self.known.truncate(KEPT - 1);
            self.known.insert(0, layout);
        }
    }

    #[inline]
    pub(super) fn read<'a, M: Members<'a>>(&mut self, bytes: &'a [u8]) -> Option<(usize, M)> {
        for at in 0..self.known.len() {
            match self.known[at].read(bytes, &mut self.values) {
                Ok(read) => {
                    if at > 0 {
                        self.known[..=at].rotate_right(1);
                    }
                    return Some(read);
                }
                Err(Miss::Value) => return None,
                Err(Miss::Layout) => {}
            }
        }
        None
    }
}
