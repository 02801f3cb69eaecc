//! The only code that reads our own words.
//!
//! Results and checkpoints hold some values only as text, and those of every release must still open. They
//! become values here, so that no report has to know whether a result is fresh or stored. Text that is not
//! understood stays text.

use crate::case_status::{CaseFact, CaseNote, CaseStatus, Stake};
use crate::look::plain_width;
use crate::note::{GUESSED, Note, WARNING};
use crate::warning::Warning;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use tribunal_base::limits::Stop;
use tribunal_history::advice::{Message, MessageParts};

/// A note that was stored as text. It displays as that text.
fn note(text: &str) -> Note {
    match text.strip_prefix(WARNING) {
        Some(warning) => Note::Unused(warning.into()),
        None if text.starts_with(GUESSED) => Note::GuessedType(text.into()),
        None => Note::info(text),
    }
}

/// Reads the notes of a stored result.
pub(crate) fn notes<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Note>, D::Error> {
    Ok(Vec::<String>::deserialize(deserializer)?.iter().map(|text| note(text)).collect())
}

/// The message of this line, if its parts were stored.
pub(crate) fn with_remedies(line: &str, advice: &[MessageParts]) -> Option<Message> {
    let is_of_line = |parts: &&MessageParts| {
        let Some(rest) = line.strip_prefix(&parts.cause) else { return false };
        let mut lines = parts.remedies.iter().flat_map(|remedy| remedy.lines());
        rest.starts_with("; ") && lines.all(|line| rest.contains(line))
    };
    advice.iter().find(is_of_line).map(|parts| Message::stored(line, parts))
}

impl From<String> for CaseStatus {
    fn from(word: String) -> Self {
        let known = [
            Self::Consistent,
            Self::Vacuous,
            Self::Measured,
            Self::Violated,
            Self::Known,
            Self::Incidental,
            Self::Unknown,
            Self::Empty,
            Self::Inapplicable,
            Self::Error,
            Self::NoPass,
            Self::Failed,
            Self::Inconclusive,
        ];
        known.into_iter().find(|case_status| case_status.word() == word).unwrap_or(Self::Other(word))
    }
}

impl From<String> for CaseNote {
    fn from(text: String) -> Self {
        if let Some(problems) = text.strip_prefix("no pass: ") {
            return Self::NoPass(problems.into());
        }
        named_warning(&text).map_or(Self::Other(text), Self::Warning)
    }
}

/// `warning: [name] message`.
fn named_warning(text: &str) -> Option<Warning> {
    let (name, message) = text.strip_prefix("warning: [")?.split_once("] ")?;
    Some(Warning::new(name.parse().ok()?, message))
}

impl From<(String, String)> for CaseFact {
    fn from((name, value): (String, String)) -> Self {
        match (name.as_str(), value.parse()) {
            ("operations", Ok(number)) => Self::Operations(number),
            ("processes", Ok(number)) => Self::Processes(number),
            ("keys", Ok(number)) => Self::Keys(number),
            ("spec", _) => Self::Spec(value),
            _ => Self::Other(name, value),
        }
    }
}

/// A [`Stake`] as a checkpoint has it.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct StakeFlags {
    is_optional: bool,
    is_required: bool,
}

impl Serialize for Stake {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        StakeFlags { is_optional: *self == Self::Optional, is_required: *self == Self::Required }
            .serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Stake {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(match StakeFlags::deserialize(deserializer)? {
            StakeFlags { is_required: true, .. } => Self::Required,
            StakeFlags { is_optional: true, .. } => Self::Optional,
            StakeFlags { .. } => Self::Representative,
        })
    }
}

/// The limit that the `reason` of a result names.
pub(crate) fn limit(reason: &str) -> Option<Stop> {
    let limits = [
        Stop::Timeout,
        Stop::Memory,
        Stop::Interrupted,
        Stop::Budget,
        Stop::Forgotten,
        Stop::Killed,
        Stop::Bug,
    ];
    limits.into_iter().find(|limit| limit.reason() == reason)
}

/// Whether a stored warning was made of this note. Its name does not tell, because notes share names.
pub fn is_warning_of(warning: &Warning, note: &Note) -> bool {
    note.warning().is_some_and(|own| own.message == warning.message)
}

/// The name of an anomaly. In the `text` of an explanation, it stands before the summary.
pub(crate) fn anomaly<'a>(text: &'a str, summary: &str) -> Option<&'a str> {
    let (name, _) = text.split_once(&format!(": {summary}"))?;
    Some(name)
}

/// A picture without its first paragraph.
pub(crate) fn below_headline(picture: &str) -> &str {
    picture.trim_start().split_once("\n\n").map_or("", |(_, rest)| rest)
}

/// The columns that the drawings of a picture need.
pub(crate) fn width_of_drawings(picture: &str) -> usize {
    let drawings = picture.split("\n\n").filter(|part| is_drawing(part));
    drawings.flat_map(str::lines).map(plain_width).max().unwrap_or(0)
}

pub(crate) fn without_drawings(picture: &str) -> String {
    Vec::from_iter(picture.split("\n\n").filter(|part| !is_drawing(part))).join("\n\n")
}

/// A drawing is indented further than a paragraph of words.
fn is_drawing(part: &str) -> bool {
    part.starts_with("    ")
}
