//! How the last event was laid out.
//!
//! A recording prints all its events alike: names, commas and blanks repeat byte by byte, and only the values differ. So the text
//! between the values of an event is kept, and the next event is compared with it, sixteen bytes at a time. If it matches, its
//! names need not be read again. If not, the event is scanned as if there were no layout. Nothing is accepted here that the
//! scanner would refuse.

use super::extras::Extras;
use super::kind::function;
use super::mapper::Kind;
use super::plain::{Plain, Simple};
use super::steps::Access;
use crate::edn::{Lexer, ends_atom};
use crate::event::{Form, Name};
use crate::glance::Glance;
use crate::scan::Known;
use memchr::memchr;
use tribunal_history::history::{Function, Value};

/// The fields of a plain event.
const PLAIN: [Name; 4] = [Name::Process, Name::Type, Name::F, Name::Value];

/// The text between the values of an event, and the field of each value.
#[derive(Clone, Default, Debug)]
pub(super) struct Layout {
    /// The text before each value.
    parts: Vec<Part>,
    /// How the event ends.
    end: Known,
    /// Its known fields are those of a plain event, and each value ends where the text after it begins.
    is_plain: bool,
    /// It has unknown fields.
    pub(super) has_extras: bool,
}

/// A field, and the text before its value.
#[derive(Clone, Copy, Debug)]
struct Part {
    text: Known,
    field: Named,
}

/// What the name of a field was found to be.
#[derive(Clone, Copy, Debug)]
pub(super) enum Named {
    Known(Name),
    /// The row of the name in the form, and where the name begins in the text before the value.
    Unknown(u32, usize),
}

impl Part {
    #[inline]
    fn name(&self) -> Option<Name> {
        if let Named::Known(name) = self.field { Some(name) } else { None }
    }
}

/// `None` if the text is too long, or has more than names, colons, commas, blanks and the last bracket. Other bytes could change
/// their meaning when something else follows them.
fn known(text: &[u8]) -> Option<Known> {
    let plain = |byte: &u8| byte.is_ascii_alphanumeric() || b" ,:-_}".contains(byte);
    Known::new(text).filter(|_| text.iter().all(plain))
}

impl Layout {
    /// Forgets the last event.
    pub(super) fn clear(&mut self) {
        self.parts.clear();
        self.end = Known::default();
        self.is_plain = false;
    }

    /// Adds a field. Its name begins somewhere after `from`, and its value begins at `to`.
    pub(super) fn push(&mut self, bytes: &[u8], from: usize, to: usize, field: Named) {
        // The name must end before the value begins. Otherwise another value could continue the name.
        let text = bytes[from..to].last().filter(|last| last.is_ascii_whitespace());
        match text.and_then(|_| known(&bytes[from..to])) {
            Some(text) => self.parts.push(Part { text, field }),
            None => self.parts.push(Part { text: Known::default(), field }),
        }
    }

    /// Ends the event, whose last value ends at `from`.
    pub(super) fn close(&mut self, bytes: &[u8], from: usize, to: usize) {
        let complete = self.parts.iter().all(|part| part.text.len() > 0);
        match known(&bytes[from..to]).filter(|_| complete) {
            Some(end) => self.end = end,
            None => self.clear(),
        }
        self.has_extras = self.parts.iter().any(|part| part.name().is_none());
        let clocks = [Name::Time, Name::Index];
        let names = self.parts.iter().filter_map(Part::name).filter(|name| !clocks.contains(name));
        let fields = names.clone().filter(|name| PLAIN.contains(name)).count();
        let texts = self.parts.iter().skip(1).map(|part| part.text).chain([self.end]);
        self.is_plain = (fields, names.count()) == (PLAIN.len(), PLAIN.len())
            && texts.into_iter().all(|text| ends_atom(text.first()));
    }

    /// Reads the event at the start of `bytes` and returns its length, or `None` if it has another layout or is not plain. The
    /// steps of a transaction go into `steps`.
    #[inline]
    pub(super) fn plain(&self, bytes: &[u8], steps: &mut Vec<Access>) -> Option<(usize, Plain)> {
        if !self.is_plain {
            return None;
        }
        let mut glance = Glance { bytes, at: 1 };
        let nothing = Value::NULL;
        let mut event = Plain {
            process: nothing,
            kind: Kind::Info,
            function: Function::Read,
            value: Simple::One(nothing),
            time: None,
            index: None,
            extras: Extras::default(),
        };
        for part in &self.parts {
            if !part.text.stands(bytes, glance.at) {
                return None;
            }
            let before = glance.at;
            glance.at += part.text.len();
            if let Named::Unknown(_, name) = part.field {
                event.extras.pass(before + name, &mut glance)?;
                continue;
            }

            match part.name() {
                Some(Name::Process) => event.process = glance.number()?,
                Some(Name::Type) => event.kind = glance.kind()?,
                Some(Name::F) if glance.is_txn() => event.function = Function::Txn,
                Some(Name::F) => event.function = function(glance.keyword()?, false)?,
                Some(Name::Value) if bytes[glance.at..].starts_with(b"[[") => {
                    glance.steps(steps)?;
                    event.value = Simple::Steps;
                }
                Some(Name::Value) => event.value = glance.value()?,
                Some(Name::Time) => event.time = Some(glance.clock()?),
                Some(Name::Index) => event.index = Some(glance.clock()?),
                _ => return None,
            }
        }
        self.end.stands(bytes, glance.at).then_some((glance.at + self.end.len(), event))
    }

    /// The fields in their order, each with the length of the text before its value.
    pub(super) fn values(&self) -> impl Iterator<Item = (Name, usize)> {
        self.parts.iter().filter_map(|part| Some((part.name()?, part.text.len())))
    }

    /// Reads the event at the start of `bytes` and returns its length, or `None` if it has another layout or is malformed.
    #[inline]
    pub(super) fn read(&self, bytes: &[u8], form: &mut Form) -> Option<usize> {
        if self.end.len() == 0 {
            return None;
        }
        form.clear();
        let (mut lexer, mut on_one_line) = (Lexer::new(bytes, false), true);
        lexer.at = 1;
        for part in &self.parts {
            if !part.text.stands(bytes, lexer.at) {
                return None;
            }
            let before = lexer.at;
            lexer.at += part.text.len();
            match part.field {
                Named::Known(name) => {
                    let (node, from) = (form.tape.next(), lexer.at);
                    let mut at = from;
                    if !lexer.short(&mut form.tape) {
                        lexer.form().ok()?;
                        at = lexer.at;
                        lexer.flat(&mut form.tape, 1).ok()?;
                        on_one_line &= memchr(b'\n', &bytes[from..lexer.at]).is_none();
                    }
                    form.set(name, node, at);
                }
                Named::Unknown(row, offset) => {
                    lexer.form().ok()?;
                    let at = lexer.at;
                    lexer.pass(1).ok()?;
                    on_one_line &= memchr(b'\n', &bytes[before..lexer.at]).is_none();
                    form.set_unknown(row, before + offset, at..lexer.at);
                }
            }
        }
        form.on_one_line = on_one_line;
        self.end.stands(bytes, lexer.at).then_some(lexer.at + self.end.len())
    }
}

#[cfg(test)]
mod tests {
    use super::super::dialect::{Dialect, Step};
    use super::super::edn::Edn;
    use super::*;
    use crate::event::Event;
    use crate::input::Position;
    use proptest::prelude::*;

    const EVENTS: [&str; 6] = [
        "{:process 0, :type :invoke, :f :write, :value 3}",
        "{:process 17, :type :ok, :f :read, :value nil}",
        "{:type :invoke :f :cas :value [1 22] :process 3 :time 99286665244}",
        "{:process :nemesis, :type :info, :f :start, :value \"a:b\"}",
        "{:process 123456789, :type :fail, :f :transfer-all, :value {:a 1}, :index 7}",
        "{:process 0, :type :info, :f :write, :value 3, :error :timeout}",
    ];

    /// The scanner's result for `text`, after it has read `first`.
    fn scanned(first: &str, text: &[u8]) -> String {
        let (mut edn, mut form) = (Edn::default(), Form::default());
        let read = edn.step(first.as_bytes(), true, true, &mut form);
        assert_eq!(read, Ok(Step::Event(0, first.len())), "{first}");
        let step = edn.step(text, true, true, &mut form);
        // If a form was not read, its content means nothing.
        let Ok(Step::Event(start, end)) = step else { return format!("{step:?}") };
        let on_one_line = std::mem::take(&mut form.on_one_line);
        assert!(!on_one_line || !text[start..end].contains(&b'\n'));
        let names =
            [Name::Type, Name::Process, Name::F, Name::Value, Name::Key, Name::Lock, Name::Mode, Name::Ok];
        let event = Event { bytes: text, form: &form, place: Position { line: 1, column: 1 }, offset: 0 };
        let unknown = (event.unknown_fields().collect::<Vec<_>>(), event.extra());
        format!("{step:?} {:?} {:?} {:?}", form.tape, names.map(|name| form.field(name)), unknown)
    }

    /// An event with a layout that no other event has.
    const OTHER: &str = "{ :value , 1 ,:f :read,:process  0 :type :ok }";

    #[test]
    fn the_next_event_fits() {
        let mut layout = Layout::default();
        let mut form = Form::default();
        assert_eq!(layout.read(EVENTS[0].as_bytes(), &mut form), None);
        let fields = [(1, 10, Name::Process), (11, 19, Name::Type), (26, 31, Name::F), (37, 46, Name::Value)];
        for (from, to, name) in fields {
            layout.push(EVENTS[0].as_bytes(), from, to, Named::Known(name));
        }
        layout.close(EVENTS[0].as_bytes(), 47, 48);
        let next = format!("{}\n{}", EVENTS[1], EVENTS[0]);
        assert_eq!(layout.read(next.as_bytes(), &mut form), Some(EVENTS[1].len()));
    }

    #[test]
    fn a_short_value_ends_where_it_should() {
        let event =
            |value: &str| format!("{{:type :ok :f :cas :value {value} :process 3 :time 9}}{}", EVENTS[0]);
        for value in [
            "[1 2a]",
            "[1 nil2]",
            "[1 :ab]",
            "[\n1 2]",
            "[1 2 3]",
            "[1  2]",
            "[1,2]",
            "[1 [2 3]]",
            "[:a nil]",
            "\n7",
            "12:f",
            "01",
            "0",
            "007",
            "1234567",
            "12345678",
            "123456789",
            "99999999999999999999",
            ":a:b",
            ": x",
            ":read2",
            ":abcdefg",
            ":abcdefgh",
        ] {
            let text = event(value);
            assert_eq!(scanned(EVENTS[2], text.as_bytes()), scanned(OTHER, text.as_bytes()), "{value}");
        }
        assert!(scanned(EVENTS[2], event("[1 2a]").as_bytes()).starts_with("Err"));
    }

    proptest! {
        #[test]
        fn what_came_before_does_not_matter(
            first in 0..EVENTS.len(), second in 0..EVENTS.len(), changes in prop::collection::vec((0..80_usize, 0..24_usize), 0..4)
        ) {
            // The layout is only used if sixteen more bytes follow.
            let mut text = format!("{}\n {}", EVENTS[second], EVENTS[0]).into_bytes();
            for (at, byte) in changes {
                text[at] = b"[](){}\"\\:#;, \n09az_-.\xc3\xa9n"[byte];
            }
            prop_assert_eq!(scanned(EVENTS[first], &text), scanned(OTHER, &text));
        }
    }
}
