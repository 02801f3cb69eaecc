//! The fast path for lines that a mapping explains.
//!
//! As with [standard lines](super::plain), the text between the values of a line is kept, and the next line is compared with it. A value is
//! *data* (a process, key, argument, result or time), or a *word* on which the mapping decides: the function, or a field that a rule
//! tests. Data that a rule lists is a word, too. Lines with the same layout and the same words differ only in their data. So what the
//! general path made of the first is remembered, and holds for the others. Unused fields go to the ledger,
//! line by line.

use super::layouts::{Members, Plain, Simple, Step, simple, skip};
use super::row::Field;
use crate::glance::Glance;
use crate::json::Scanner;
use crate::ledger;
use crate::mapping::{Mapping, Meaning, Test, is_below, is_within};
use crate::scan::Known;
use crate::usage::{Record, Standard};
use crate::words::may_be_error;
use rustc_hash::FxHashMap;
use std::ops::Range;
use tribunal_history::history::{Datum, Outcome, Value};

/// At most this many layouts are kept, and in each this many combinations of words.
const LAYOUTS: usize = 8;
const WORDS: usize = 256;

/// A field for which rules list more values than this takes the general path.
const LISTED: usize = 16;

/// What the lines of a layout mean and what they call their function, by their words.
type ByWords = FxHashMap<Box<[u8]>, (Standard, Box<str>)>;

/// The layouts of the lines so far.
#[derive(Default, Debug)]
pub(super) struct Mapped {
    layouts: Vec<(Layout, ByWords)>,
    /// The words of the last line, and the places of its unused values.
    words: Vec<u8>,
    unused: Vec<Range<usize>>,
    /// The number of lines since something was learned.
    in_vain: u32,
}

/// The text before each value with what the value is, and the text after the last one.
#[derive(PartialEq, Debug)]
struct Layout {
    parts: Vec<(Vec<Known>, Role)>,
    end: Vec<Known>,
    /// The names of the fields that are [`Role::Unused`].
    unused: Vec<Box<str>>,
}

/// A line whose layout and words are known.
pub(super) struct MappedLine<'a> {
    /// Including the line end.
    pub(super) length: usize,
    pub(super) plain: Plain<'a>,
    /// The names of its unused fields, and the places of their values.
    pub(super) names: &'a [Box<str>],
    pub(super) values: &'a [Range<usize>],
}

#[derive(PartialEq, Debug)]
enum Role {
    Ignored,
    /// No rule tests it, and it says nothing about an operation that succeeded.
    Unused,
    Word,
    /// With the values that are words there, as JSON.
    Data(Field, Vec<String>),
}

/// The data of a line.
struct Data<'a> {
    plain: Plain<'a>,
    result: Option<Simple<'a>>,
    old: Option<Simple<'a>>,
    new: Option<Simple<'a>>,
    /// The result is one of the words.
    is_word: bool,
}

impl Mapped {
    /// The first line, if its layout and words are known.
    #[inline]
    pub(super) fn read<'a>(&'a mut self, bytes: &'a [u8]) -> Option<MappedLine<'a>> {
        let Self { layouts, words, unused, .. } = self;
        let fitting = layouts.iter().find_map(|(layout, known)| {
            Some((layout, layout.read(bytes, words, unused)?, known.get(&words[..])?))
        });
        let (layout, (length, Data { mut plain, result, old, new, .. }), (standard, name)) = fitting?;

        if let Some(old) = old {
            plain.new = Some(plain.written_by_cas(new)?);
            plain.value = old;
        }
        plain.function = standard.function;
        plain.name = name;
        plain.answer = standard.answer;
        (plain.step, plain.outcome) = match standard.event {
            None => (Step::Whole, standard.outcome),
            Some(None) => (Step::Call, Outcome::Info),
            Some(Some(outcome)) => (Step::Answer, outcome),
        };
        if standard.meaning == Some(Meaning::None) {
            (plain.value, plain.new) = (Simple::Small(Value::NULL), None);
        } else if let Some(result) = result.filter(|_| standard.function.returns_value()) {
            matches!(plain.value, Simple::Small(Value::ABSENT | Value::NULL)).then_some(())?;
            plain.value = result;
        }
        Some(MappedLine { length, plain, names: &layout.unused, values: unused })
    }

    /// Remembers what became of a line on the general path. `is_noted` means that the ledger has kept
    /// something of it. If nothing is learned, it soon stops trying.
    pub(super) fn learn(&mut self, record: &Record, mapping: &Mapping, is_noted: bool) {
        self.in_vain = self.in_vain.saturating_add(1);
        if (self.in_vain <= 64 || self.in_vain.is_power_of_two())
            && self.remember(record, mapping, is_noted).is_some()
        {
            self.in_vain = 0;
        }
    }

    fn remember(&mut self, record: &Record, mapping: &Mapping, is_noted: bool) -> Option<()> {
        let standard = record.standard()?;
        let layout = Layout::of(&record.text, mapping)?;
        layout.accounts_for(record, &standard, is_noted).then_some(())?;

        // Reading looks ahead of each value.
        let line = format!("{}\n{:32}", record.text, "");
        let (_, data) = layout.read(line.as_bytes(), &mut self.words, &mut self.unused)?;
        let reads = standard.function.returns_value();
        let is_result_known = match standard.meaning {
            Some(Meaning::None) => reads,
            Some(Meaning::Ignored) => !reads,
            Some(Meaning::Previous) => false,
            Some(Meaning::Value) | None => reads || data.result.is_none() || data.is_word,
        };
        let has_value = !matches!(data.plain.value, Simple::Small(Value::ABSENT))
            || reads && (data.result.is_some() || standard.meaning == Some(Meaning::None));
        let has_arguments = [data.old.is_some(), data.new.is_some()] == [standard.has_old, standard.has_new];
        (is_result_known && has_value == standard.has_value && has_arguments).then_some(())?;

        let at = match self.layouts.iter().position(|known| known.0 == layout) {
            Some(at) => at,
            None if self.layouts.len() < LAYOUTS => {
                self.layouts.push((layout, FxHashMap::default()));
                self.layouts.len() - 1
            }
            None => return None,
        };
        let known = &mut self.layouts[at].1;
        let meaning = (standard, record.recorded()?.into());
        (known.len() < WORDS && known.insert(self.words[..].into(), meaning).is_none()).then_some(())
    }
}

impl Layout {
    /// `None` if the line has a field that needs the general path.
    fn of(line: &str, mapping: &Mapping) -> Option<Self> {
        let mut leaves = Vec::new();
        self::leaves(&mut Scanner::new(line), "", mapping, &mut leaves)?;

        let (mut parts, mut from, mut fields) = (Vec::new(), 0, Vec::new());
        let mut unused = Vec::new();
        for (path, start, end) in leaves {
            let (role, field) = role(&path, mapping)?;
            unused.extend((role == Role::Unused).then(|| path.into()));
            if field.is_some() && fields.contains(&field) {
                return None;
            }
            fields.push(field);
            parts.push((Known::pieces(&line[from..start]), role));
            from = end;
        }
        Some(Self { parts, end: Known::pieces(&line[from..]), unused })
    }

    /// Whether the ledger gets all that it needs of such a record from the unused fields.
    fn accounts_for(&self, record: &Record, standard: &Standard, is_noted: bool) -> bool {
        if self.unused.is_empty() {
            return !is_noted;
        }

        // Beside a failure, any field may hold its cause.
        let is_success = standard.outcome == Outcome::Ok && standard.answer != Some(false);
        let left = record.fields().filter(|field| field.0.is_none()).map(|field| field.1);
        (is_success || standard.event == Some(None))
            && record.failure().is_none()
            && record.error().is_none()
            && left.eq(self.unused.iter().map(|name| &**name))
    }

    /// Reads the line at the start of `bytes`, and returns its length including the line end.
    #[inline]
    fn read<'a>(
        &self,
        bytes: &'a [u8],
        words: &mut Vec<u8>,
        unused: &mut Vec<Range<usize>>,
    ) -> Option<(usize, Data<'a>)> {
        let mut glance = Glance { bytes, at: 0 };
        let mut data = Data { plain: Plain::EMPTY, result: None, old: None, new: None, is_word: false };
        words.clear();
        unused.clear();
        for (before, role) in &self.parts {
            pass(before, &mut glance)?;
            let start = glance.at;
            let is_word = match role {
                Role::Ignored => skip(&mut glance).map(|()| false)?,
                Role::Unused => {
                    skip(&mut glance)?;
                    unused.push(start..glance.at);
                    false
                }
                Role::Word => skip(&mut glance).map(|()| true)?,
                Role::Data(field, listed) => {
                    data.set(*field, &mut glance)?;
                    let is_word = listed.iter().any(|word| word.as_bytes() == &bytes[start..glance.at]);
                    data.is_word |= is_word && *field == Field::Result;
                    // Each field that may be a word has its place among the words.
                    words.extend((!listed.is_empty()).then_some(b'\n'));
                    is_word
                }
            };
            if is_word {
                words.extend_from_slice(&bytes[start..glance.at]);
                words.push(b'\r');
            }
        }
        pass(&self.end, &mut glance)?;
        match bytes[glance.at..] {
            [b'\n', ..] => Some((glance.at + 1, data)),
            [b'\r', b'\n', ..] => Some((glance.at + 2, data)),
            _ => None,
        }
    }
}

impl<'a> Data<'a> {
    #[inline]
    fn set(&mut self, field: Field, glance: &mut Glance<'a>) -> Option<()> {
        let own = match field {
            Field::Result => &mut self.result,
            Field::Old => &mut self.old,
            Field::New => &mut self.new,
            _ => return self.plain.set(field, glance),
        };
        *own = Some(simple(glance)?);
        Some(())
    }
}

impl<'a> Plain<'a> {
    /// What a cas writes that has a field for what it expects. `None` unless exactly one field says that.
    #[inline]
    fn written_by_cas(&self, new: Option<Simple<'a>>) -> Option<Simple<'a>> {
        match (self.value, self.new, new) {
            (Simple::Small(Value::ABSENT), _, new) => new,
            (value, None, None) => Some(value),
            _ => None,
        }
    }
}

#[inline]
fn pass(pieces: &[Known], glance: &mut Glance<'_>) -> Option<()> {
    for piece in pieces {
        piece.stands(glance.bytes, glance.at).then_some(())?;
        glance.at += piece.len();
    }
    Some(())
}

/// Finds the values of an object or a list, with their paths and positions. It enters those that the mapping
/// has paths into.
fn leaves(
    scanner: &mut Scanner<'_>,
    parent: &str,
    mapping: &Mapping,
    found: &mut Vec<(String, usize, usize)>,
) -> Option<()> {
    let is_list = scanner.take(b'[');
    (is_list || scanner.take(b'{')).then_some(())?;

    for item in 0.. {
        if scanner.take(if is_list { b']' } else { b'}' }) {
            break;
        }
        let path =
            if is_list { format!("{parent}{item}") } else { format!("{parent}{}", scanner.name().ok()?) };
        let is_nested = matches!(scanner.peek(), Some(b'{' | b'['));
        let start = scanner.at();

        if is_nested && has_paths_into(&path, mapping) {
            (!is_tested_whole(&path, mapping)).then_some(())?;
            leaves(scanner, &format!("{path}."), mapping, found)?;
        } else {
            scanner.token().ok()?;
            found.push((path, start, scanner.at()));
        }
        scanner.take(b',');
    }
    Some(())
}

fn has_paths_into(path: &str, mapping: &Mapping) -> bool {
    mapping.all_paths().any(|inner| is_below(inner, path))
}

/// Whether a rule may see an object as a whole: by its path, or by the standard field that it is.
fn is_tested_whole(path: &str, mapping: &Mapping) -> bool {
    let is_placed = mapping.fields.iter().flat_map(|place| &place.paths).any(|own| **own == *path);
    mapping.paths_of_rules().any(|named| named == path) || is_placed && !mapping.rules.is_empty()
}

/// Whether the ledger gets a field as it was recorded, and its name suggests no outcome.
fn is_unused(path: &str, mapping: &Mapping) -> bool {
    !path.contains(['.', '\\'])
        && !has_paths_into(path, mapping)
        && !may_be_error(path, &Datum::Null)
        && !ledger::may_matter(path)
}

/// What the value at a path is, and the standard field that it stands for.
fn role(path: &str, mapping: &Mapping) -> Option<(Role, Option<Field>)> {
    let mut places = mapping.fields.iter().filter(|place| place.paths.iter().any(|of| **of == *path));
    let field = match (places.next(), places.next()) {
        // It stands where other lines have an object.
        (None, _) if has_paths_into(path, mapping) => None,
        (None, _) => mapping.member_of(path).filter(|_| !mapping.ignores(path)),
        (Some(place), None)
            if place.paths.len() == 1 || !matches!(place.member, Some(Field::Key | Field::Lock)) =>
        {
            Some(place.member?)
        }
        _ => return None,
    };

    let is_about =
        |tested: &str| tested == path || field.is_some_and(|field| is_within(tested, field.name()));
    let conditions = mapping.rules.iter().flat_map(|rule| &rule.when);
    let tests: Vec<&Test> = conditions.filter(|(tested, _)| is_about(tested)).map(|(_, test)| test).collect();
    let role = match field {
        None if tests.is_empty() && mapping.ignores(path) => Role::Ignored,
        None if tests.is_empty() && is_unused(path, mapping) => Role::Unused,
        None | Some(Field::F | Field::Type | Field::Outcome | Field::Ok) => Role::Word,
        Some(
            field @ (Field::Process
            | Field::Key
            | Field::Value
            | Field::Result
            | Field::Old
            | Field::New
            | Field::Start
            | Field::End
            | Field::Time
            | Field::Index),
        ) => {
            let may_be_missing = matches!(field, Field::Result | Field::Old | Field::New);
            let mut listed = Vec::from_iter(may_be_missing.then(|| Datum::Null.to_string()));
            for test in tests {
                match test {
                    Test::OneOf(values)
                        if values.len() <= LISTED
                            && values.iter().all(|value| !matches!(value, Datum::List(_))) =>
                    {
                        listed.extend(values.iter().map(Datum::to_string));
                    }
                    Test::Present(_) => {}
                    _ => return None,
                }
            }
            Role::Data(field, listed)
        }
        Some(_) => return None,
    };
    Some((role, field))
}
