//! The fast path for lines that a mapping explains.
//!
//! As with [standard lines](super::plain), the text between the values of a line is kept, and the next line is compared with it. A value is
//! *data* (a process, key, argument, result or time), or a *word* on which the mapping decides: the function, or a field that a rule
//! tests. Data that a rule lists is a word, too. Lines with the same layout and the same words differ only in their data. So what the
//! general path made of the first is remembered, and holds for the others.

use super::layouts::{Members, Plain, Simple, Step, skip};
use super::row::Field;
use crate::glance::Glance;
use crate::json::Scanner;
use crate::mapping::{Mapping, Meaning, Test, is_within};
use crate::scan::Known;
use crate::usage::{Record, Standard};
use rustc_hash::FxHashMap;
use tribunal_history::history::{Datum, Outcome, Value};

/// At most this many layouts are kept, and in each this many combinations of words.
const LAYOUTS: usize = 8;
const WORDS: usize = 256;

/// A field for which rules list more values than this takes the general path.
const LISTED: usize = 16;

/// What the lines of a layout mean, by their words.
type ByWords = FxHashMap<Box<[u8]>, Standard>;

/// The layouts of the lines so far.
#[derive(Default, Debug)]
pub(super) struct Mapped {
    layouts: Vec<(Layout, ByWords)>,
    /// The words of the last line.
    words: Vec<u8>,
    /// The number of lines since something was learned.
    in_vain: u32,
}

/// The text before each value with what the value is, and the text after the last one.
#[derive(PartialEq, Debug)]
struct Layout {
    parts: Vec<(Vec<Known>, Role)>,
    end: Vec<Known>,
}

#[derive(PartialEq, Debug)]
enum Role {
    Ignored,
    Word,
    /// With the values that are words there, as JSON.
    Data(Field, Vec<String>),
}

/// The data of a line.
struct Data<'a> {
    plain: Plain<'a>,
    result: Option<Simple<'a>>,
    /// The result is one of the words.
    is_word: bool,
}

impl Mapped {
    /// The length of the first line and its operation, if its layout and words are known.
    #[inline]
    pub(super) fn read<'a>(&mut self, bytes: &'a [u8]) -> Option<(usize, Plain<'a>)> {
        let words = &mut self.words;
        let fitting =
            self.layouts.iter().find_map(|(layout, known)| Some((layout.read(bytes, words)?, known)));
        let ((length, Data { mut plain, result, .. }), known) = fitting?;
        let standard = known.get(&words[..])?;

        plain.function = standard.function;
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
        Some((length, plain))
    }

    /// Remembers what became of a line on the general path, where it needed no warning. If nothing is learned, it soon stops trying.
    pub(super) fn learn(&mut self, record: &Record, mapping: &Mapping) {
        self.in_vain = self.in_vain.saturating_add(1);
        if (self.in_vain <= 64 || self.in_vain.is_power_of_two()) && self.remember(record, mapping).is_some()
        {
            self.in_vain = 0;
        }
    }

    fn remember(&mut self, record: &Record, mapping: &Mapping) -> Option<()> {
        let standard = record.standard()?;
        let layout = Layout::of(&record.text, mapping)?;
        // Reading looks ahead of each value.
        let line = format!("{}\n{:32}", record.text, "");
        let (_, data) = layout.read(line.as_bytes(), &mut self.words)?;
        let reads = standard.function.returns_value();
        let is_result_known = match standard.meaning {
            Some(Meaning::None) => reads,
            Some(Meaning::Ignored) => !reads,
            Some(Meaning::Previous) => false,
            Some(Meaning::Value) | None => reads || data.result.is_none() || data.is_word,
        };
        let has_value = !matches!(data.plain.value, Simple::Small(Value::ABSENT))
            || reads && (data.result.is_some() || standard.meaning == Some(Meaning::None));
        (is_result_known && has_value == standard.has_value).then_some(())?;

        let at = match self.layouts.iter().position(|known| known.0 == layout) {
            Some(at) => at,
            None if self.layouts.len() < LAYOUTS => {
                self.layouts.push((layout, FxHashMap::default()));
                self.layouts.len() - 1
            }
            None => return None,
        };
        let known = &mut self.layouts[at].1;
        (known.len() < WORDS && known.insert(self.words[..].into(), standard).is_none()).then_some(())
    }
}

impl Layout {
    /// `None` if the line has a field that needs the general path.
    fn of(line: &str, mapping: &Mapping) -> Option<Self> {
        let mut leaves = Vec::new();
        self::leaves(&mut Scanner::new(line), "", mapping, &mut leaves)?;

        let (mut parts, mut from, mut fields) = (Vec::new(), 0, Vec::new());
        for (path, start, end) in leaves {
            let (role, field) = role(&path, mapping)?;
            if field.is_some() && fields.contains(&field) {
                return None;
            }
            fields.push(field);
            parts.push((Known::pieces(&line[from..start]), role));
            from = end;
        }
        Some(Self { parts, end: Known::pieces(&line[from..]) })
    }

    /// Reads the line at the start of `bytes`, and returns its length including the line end.
    #[inline]
    fn read<'a>(&self, bytes: &'a [u8], words: &mut Vec<u8>) -> Option<(usize, Data<'a>)> {
        let mut glance = Glance { bytes, at: 0 };
        let mut data = Data { plain: Plain::EMPTY, result: None, is_word: false };
        words.clear();
        for (before, role) in &self.parts {
            pass(before, &mut glance)?;
            let start = glance.at;
            let is_word = match role {
                Role::Ignored => skip(&mut glance).map(|()| false)?,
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
        if field != Field::Result {
            return self.plain.set(field, glance);
        }
        let mut result = Plain::EMPTY;
        result.set(Field::Key, glance)?;
        self.result = Some(result.key);
        Some(())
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

/// Finds the values of an object, with their paths and positions. It enters the objects that the mapping has paths into.
fn leaves(
    scanner: &mut Scanner<'_>,
    parent: &str,
    mapping: &Mapping,
    found: &mut Vec<(String, usize, usize)>,
) -> Option<()> {
    scanner.take(b'{').then_some(())?;
    while !scanner.take(b'}') {
        let path = format!("{parent}{}", scanner.name().ok()?);
        let is_entered = mapping.all_paths().any(|inner| *inner != *path && is_within(inner, &path));
        scanner.peek();
        let start = scanner.at();
        if is_entered {
            // An object that is also used as a whole needs the general path.
            mapping.all_paths().all(|other| *other != *path).then_some(())?;
            leaves(scanner, &format!("{path}."), mapping, found)?;
        } else {
            scanner.token().ok()?;
            found.push((path, start, scanner.at()));
        }
        scanner.take(b',');
    }
    Some(())
}

/// What the value at a path is, and the standard field that it stands for.
fn role(path: &str, mapping: &Mapping) -> Option<(Role, Option<Field>)> {
    let mut places = mapping.fields.iter().filter(|place| place.paths.iter().any(|of| **of == *path));
    let field = match (places.next(), places.next()) {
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
        None | Some(Field::F | Field::Type | Field::Outcome | Field::Ok) => Role::Word,
        Some(
            field @ (Field::Process
            | Field::Key
            | Field::Value
            | Field::Result
            | Field::Start
            | Field::End
            | Field::Time
            | Field::Index),
        ) => {
            let mut listed = Vec::from_iter((field == Field::Result).then(|| Datum::Null.to_string()));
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
