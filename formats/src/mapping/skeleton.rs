//! The fixed text of a pattern, with anything in place of its fields.
//!
//! ```text
//! pattern    client (?<process>\d+): (?<f>\w+) (?<key>\w+)=(?<value>\d+)
//! skeleton   client …: … …=…
//! ```
//!
//! A skeleton prefers what the pattern allows in each field. So a match also says which fields are the reason
//! why the pattern itself does not match.

use regex::{Captures, Match, Regex};
use regex_syntax::hir::{Capture, Class, Hir, HirKind, Repetition};

/// The names of the groups that a skeleton adds begin with these, and end with a number.
const FIXED: &str = "_fixed.";
const DEVIATION: &str = "_deviation.";

/// This many beginnings of a fit are tried. The bound keeps the time linear in the line.
const STARTS: usize = 32;

#[derive(Debug)]
pub(crate) struct Skeleton {
    regex: Regex,
    /// The groups that say something about a fit, with their numbers.
    parts: Vec<(usize, Part)>,
}

#[derive(Debug)]
enum Part {
    Fixed,
    /// A named group of the pattern.
    Field(Box<str>),
    /// What stands in place of a field, or of variable text without a name.
    Deviation(Option<Box<str>>),
}

/// One way in which a line has the fixed text of a pattern.
#[derive(Default)]
pub(crate) struct Fit<'s, 't> {
    /// The named groups, with the text in their place.
    pub(crate) fields: Vec<(&'s str, Match<'t>)>,
    /// Where each piece of fixed text begins. Blanks do not count.
    pub(crate) fixed: Vec<usize>,
    /// How many fields the pattern allows.
    pub(crate) agreements: usize,
    /// The fields that it does not allow, and `None` for each other part of it that does not match.
    pub(crate) deviations: Vec<Option<&'s str>>,
}

impl Skeleton {
    /// `None` if it exceeds the limits of a regular expression.
    pub(super) fn new(pattern: &str) -> Option<Self> {
        let mut builder = Builder { anything: regex_syntax::parse(r"\S+|.*?").ok()?, replaced: Vec::new() };
        let relaxed = builder.relax(&regex_syntax::parse(pattern).ok()?);
        let regex = Regex::new(&relaxed.to_string()).ok()?;

        let names = regex.capture_names().enumerate();
        let parts = names.filter_map(|(group, name)| Some((group, builder.part(name?)))).collect();
        Some(Self { regex, parts })
    }

    /// Whether the fixed text is more than blanks.
    pub(crate) fn has_fixed_text(&self) -> bool {
        self.parts.iter().any(|(_, part)| matches!(part, Part::Fixed))
    }

    pub(crate) fn is_match(&self, text: &str) -> bool {
        self.regex.is_match(text)
    }

    /// The fits from left to right. They may overlap, because a logger's prefix also fits the first fields.
    pub(crate) fn fits<'t>(&self, text: &'t str) -> impl Iterator<Item = Fit<'_, 't>> {
        // A pattern may begin with a word, or with the blank before it.
        let from_next_edge = |captures: &Captures<'t>| {
            let start = captures.get_match().start();
            let is_blank = text[start..].starts_with(char::is_whitespace);
            let length = text[start..].find(|next: char| next.is_whitespace() != is_blank)?;
            self.regex.captures_at(text, start + length)
        };
        let matches = std::iter::successors(self.regex.captures(text), from_next_edge);
        matches.take(STARTS).map(|captures| self.fit(&captures))
    }

    fn fit<'t>(&self, captures: &Captures<'t>) -> Fit<'_, 't> {
        let mut fit = Fit::default();
        let mut deviation_end = None;
        for (group, part) in &self.parts {
            let Some(found) = captures.get(*group) else { continue };
            match part {
                Part::Fixed => fit.fixed.push(found.start()),
                Part::Field(name) => {
                    fit.agreements += 1;
                    fit.fields.push((name, found));
                }
                // A last field of several words also misses its anchor, which is the same deviation.
                Part::Deviation(None) if deviation_end == Some(found.end()) => {}
                Part::Deviation(name) => {
                    deviation_end = Some(found.end());
                    fit.deviations.push(name.as_deref());
                    fit.fields.extend(name.as_deref().map(|name| (name, found)));
                }
            }
        }
        fit
    }
}

struct Builder {
    /// A word if possible, and otherwise as little as possible.
    anything: Hir,
    /// For each added group, the field whose place it takes.
    replaced: Vec<Option<Box<str>>>,
}

impl Builder {
    /// The parser has bounded the depth of this recursion.
    fn relax(&mut self, hir: &Hir) -> Hir {
        match hir.kind() {
            HirKind::Literal(text) if !text.0.trim_ascii().is_empty() => self.group(FIXED, None, hir.clone()),
            HirKind::Capture(Capture { name: None, sub, .. }) => self.relax(sub),
            HirKind::Capture(Capture { name, .. }) => self.or_anything(hir, name.clone()),
            HirKind::Repetition(repetition) if is_variable(&repetition.sub) => self.or_anything(hir, None),
            HirKind::Repetition(repetition) => {
                let sub = Box::new(self.relax(&repetition.sub));
                Hir::repetition(Repetition { sub, ..*repetition })
            }
            HirKind::Concat(parts) => Hir::concat(parts.iter().map(|part| self.relax_part(part)).collect()),
            HirKind::Alternation(all) => Hir::alternation(all.iter().map(|one| self.relax(one)).collect()),
            _ => hir.clone(),
        }
    }

    /// Relaxes a part of a sequence. A line may have more text than an anchor there allows.
    fn relax_part(&mut self, hir: &Hir) -> Hir {
        match hir.kind() {
            HirKind::Look(_) => {
                Hir::alternation(vec![hir.clone(), self.group(DEVIATION, None, Hir::empty())])
            }
            _ => self.relax(hir),
        }
    }

    fn or_anything(&mut self, hir: &Hir, field: Option<Box<str>>) -> Hir {
        Hir::alternation(vec![hir.clone(), self.group(DEVIATION, field, self.anything.clone())])
    }

    fn group(&mut self, prefix: &str, field: Option<Box<str>>, sub: Hir) -> Hir {
        let name = format!("{prefix}{}", self.replaced.len());
        self.replaced.push(field);

        // Groups get their numbers when the skeleton is parsed.
        Hir::capture(Capture { index: 0, name: Some(name.into()), sub: Box::new(sub) })
    }

    fn part(&self, name: &str) -> Part {
        let number = name.strip_prefix(DEVIATION).and_then(|number| number.parse::<usize>().ok());
        match number.and_then(|number| self.replaced.get(number)) {
            Some(field) => Part::Deviation(field.clone()),
            None if name.starts_with(FIXED) => Part::Fixed,
            None => Part::Field(name.into()),
        }
    }
}

/// Whether it is a class of characters other than blanks, such as `\w`.
fn is_variable(hir: &Hir) -> bool {
    match hir.kind() {
        HirKind::Class(Class::Unicode(class)) => {
            class.iter().any(|range| !(range.start()..=range.end()).all(char::is_whitespace))
        }
        HirKind::Class(Class::Bytes(class)) => class
            .iter()
            .any(|range| !(range.start()..=range.end()).all(|byte| char::from(byte).is_whitespace())),
        _ => false,
    }
}
