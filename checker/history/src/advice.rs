//! Messages as values: what is wrong, and what the user can do about it.
//!
//! A remedy often names an option, which has another spelling in the program, in the library and in Python.
//! So a [`Message`] keeps its parts, and this module alone joins them to text.

mod phrase;
mod setting;

pub use phrase::{Phrase, at_line, say};
pub use setting::Setting;

use crate::remark::Remark;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::ops::Deref;
use tribunal_base::files::Files;

/// Who reads a message.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub enum Audience {
    /// A user of the command line. JSON always has this wording.
    #[default]
    Program,
    /// A caller of `Check`.
    Library,
    /// A caller of the Python package.
    Python,
}

/// One thing that the user can do.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Remedy {
    action: Phrase,
    /// It replaces the remedies before it.
    is_alternative: bool,
    /// The forms of the action that the user chooses from, each with its condition.
    cases: Vec<String>,
}

impl Remedy {
    /// A remedy that stands by itself.
    pub fn new(action: impl Into<Phrase>) -> Self {
        Self { action: action.into(), is_alternative: false, cases: Vec::new() }
    }

    /// A remedy that replaces those before it.
    pub fn or(action: impl Into<Phrase>) -> Self {
        Self { is_alternative: true, ..Self::new(action) }
    }

    /// The same with the cases that the user chooses from.
    #[must_use]
    pub fn with_cases(self, cases: Vec<String>) -> Self {
        Self { cases, ..self }
    }

    /// Puts some words in front of it, such as the file that it is about.
    #[must_use]
    pub fn after(self, opening: impl Into<Phrase>) -> Self {
        Self { action: opening.into() + self.action, ..self }
    }

    /// Some remedies on one line. An audience gets only those that it can follow.
    pub fn inline(remedies: &[Self], audience: Audience) -> String {
        let mut line = String::new();
        for remedy in remedies.iter().filter(|remedy| remedy.action.suits(audience)) {
            if !line.is_empty() {
                line += if remedy.is_alternative { "; or " } else { "; " };
            }
            line += &remedy.action.text(audience);
            if !remedy.cases.is_empty() {
                line += ", ";
                line += &remedy.cases.join("; ");
            }
        }
        line
    }

    /// The action, and below it each case on a line of its own.
    fn lines(&self, audience: Audience) -> String {
        let action = self.action.text(audience);
        if self.cases.is_empty() { action } else { format!("{action},\n{}", self.cases.join(";\n")) }
    }
}

/// What is wrong, with its remedies. It displays and serialises as one line.
#[derive(Clone, Default)]
pub struct Message {
    cause: Phrase,
    remedies: Vec<Remedy>,
    audience: Audience,
    /// All of it on one line, which it dereferences to.
    line: String,
}

impl Message {
    /// A message for the program, without remedies.
    pub fn new(cause: impl Into<Phrase>) -> Self {
        Self { cause: cause.into(), ..Self::default() }.joined()
    }

    /// A message that another run has rendered.
    pub fn stored(line: &str, parts: &MessageParts) -> Self {
        let remedies = Vec::from_iter(parts.remedies.iter().map(Remedy::new));
        Self { cause: say(&parts.cause), remedies, audience: Audience::Program, line: line.into() }
    }

    /// Adds a remedy.
    #[must_use]
    pub fn help(self, action: impl Into<Phrase>) -> Self {
        self.with([Remedy::new(action)])
    }

    /// Adds a remedy that replaces the earlier ones.
    #[must_use]
    pub fn or(self, action: impl Into<Phrase>) -> Self {
        self.with([Remedy::or(action)])
    }

    /// Adds some remedies.
    #[must_use]
    pub fn with(mut self, remedies: impl IntoIterator<Item = Remedy>) -> Self {
        self.remedies.extend(remedies);
        self.joined()
    }

    /// Puts some words in front of it, such as its place.
    #[must_use]
    pub fn after(mut self, opening: impl Into<Phrase>) -> Self {
        self.cause = opening.into() + self.cause;
        self.joined()
    }

    /// The same with each line of a joined history named by its file and its line there.
    #[must_use]
    pub fn in_files(mut self, files: &Files) -> Self {
        self.cause = self.cause.in_files(files);
        for remedy in &mut self.remedies {
            remedy.action = remedy.action.in_files(files);
        }
        self.joined()
    }

    /// The same in the terms of this audience.
    #[must_use]
    pub fn addressed_to(&self, audience: Audience) -> Self {
        Self { audience, ..self.clone() }.joined()
    }

    /// Whether its text says all about it: it has no remedy, and names no option or line.
    pub fn is_plain(&self) -> bool {
        self.remedies.is_empty() && self.cause.is_plain()
    }

    /// Its cause and each of its remedies, for a report that gives them lines of their own.
    pub fn parts(&self) -> MessageParts {
        let remedies = self.remedies.iter().filter(|remedy| remedy.action.suits(self.audience));
        MessageParts {
            cause: self.cause.text(self.audience),
            remedies: remedies.map(|remedy| remedy.lines(self.audience)).collect(),
        }
    }

    /// Its remedies without its cause.
    pub fn into_remedies(self) -> Vec<Remedy> {
        self.remedies
    }

    fn joined(mut self) -> Self {
        self.line = self.cause.text(self.audience);

        let remedies = Remedy::inline(&self.remedies, self.audience);
        if !remedies.is_empty() {
            self.line.extend(["; ", &remedies]);
        }
        self
    }
}

/// A message as a terminal shows it, and as a result stores it beside its line.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct MessageParts {
    /// What is wrong.
    pub cause: String,
    /// Further lines of a remedy are the cases that the user chooses from.
    pub remedies: Vec<String>,
}

impl MessageParts {
    /// Whether there are several remedies, or cases of one.
    pub fn is_choice(&self) -> bool {
        self.remedies.iter().flat_map(|remedy| remedy.lines()).count() > 1
    }
}

/// What a reader or the engine says about a history, beside its verdict.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Notice {
    /// How the input was read or checked.
    Note(Message),
    /// A part of the input, or an option, was not used.
    Warning(Message),
    /// What the engine saw in the history, although the model allows it.
    Observed(Remark),
}

impl<T: Into<Message>> From<T> for Notice {
    fn from(message: T) -> Self {
        Self::Note(message.into())
    }
}

/// Checkpoints identify a history by this text too, so it must not change.
impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Note(message) => f.write_str(message),
            Self::Warning(message) => write!(f, "warning: {message}"),
            Self::Observed(remark) => remark.fmt(f),
        }
    }
}

impl<T: Into<Phrase>> From<T> for Message {
    fn from(cause: T) -> Self {
        Self::new(cause)
    }
}

impl Deref for Message {
    type Target = str;

    fn deref(&self) -> &str {
        &self.line
    }
}

/// A message equals its stored copy.
impl PartialEq for Message {
    fn eq(&self, other: &Self) -> bool {
        self.line == other.line
    }
}

impl Eq for Message {}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.line)
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.line, f)
    }
}

impl Serialize for Message {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.line)
    }
}

impl<'de> Deserialize<'de> for Message {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer).map(Self::new)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message() -> Message {
        Message::new(say("the key \"--spec; or\" is odd").aside(Setting::keyed(true)))
            .help(say("use ") + Setting::order("time"))
            .or(say("pass ") + Setting::at_most("stale=0"))
            .with([Remedy::or("add").with_cases(vec!["if a: 1".into(), "if b: 2".into()])])
    }

    #[test]
    fn each_audience_gets_the_remedies_that_it_can_follow() {
        let told = |audience| message().addressed_to(audience).to_string();

        assert_eq!(
            told(Audience::Program),
            "the key \"--spec; or\" is odd (--keyed yes); use --order time; or pass --at-most stale=0; \
             or add, if a: 1; if b: 2"
        );
        assert_eq!(
            told(Audience::Library),
            "the key \"--spec; or\" is odd; pass `Check::at_most(\"stale=0\")`; \
             or add, if a: 1; if b: 2"
        );
        assert_eq!(
            told(Audience::Python),
            "the key \"--spec; or\" is odd (`keyed=True`); use `order=\"time\"`; \
             or pass `at_most=\"stale=0\"`; or add, if a: 1; if b: 2"
        );
    }

    #[test]
    fn a_stored_message_has_the_same_line_and_parts() {
        let parts = message().parts();
        assert_eq!(parts.remedies, ["use --order time", "pass --at-most stale=0", "add,\nif a: 1;\nif b: 2"]);

        let stored = Message::stored(&message(), &parts);
        assert_eq!((&*stored, stored.parts()), (&*message(), parts));
    }
}
