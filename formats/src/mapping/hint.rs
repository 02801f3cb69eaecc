//! Entries that a message offers, as values. Only this file knows their wording.

use super::{Mapping, Place, Rule, Units};
use crate::names::Member;
use std::sync::{Arc, OnceLock};
use tribunal_history::advice::{Message, Notice, Phrase, Remedy, Setting, say};
use tribunal_history::history::units;

/// Every message about the meaning of records says this.
pub(crate) fn see_inspect() -> Remedy {
    Remedy::new("`tribunal inspect` shows how records are read, and drafts a mapping")
}

/// Entries of a mapping, and when they are the right ones.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Hint {
    /// The end of a sentence that begins with "if".
    pub(crate) case: Phrase,
    pub(crate) mapping: Mapping,
    /// What to do where no entry can say it.
    pub(crate) option: Option<Phrase>,
}

impl Hint {
    pub(crate) fn new(case: impl Into<Phrase>, mapping: Mapping) -> Self {
        Self { case: case.into(), mapping, option: None }
    }

    pub(crate) fn option(case: &str, option: impl Into<Phrase>) -> Self {
        Self { option: Some(option.into()), ..Self::new(case, Mapping::default()) }
    }

    pub(crate) fn rule(case: &str, rule: Rule) -> Self {
        Self::new(case, Mapping::of_rules([rule]))
    }

    pub(crate) fn field(case: impl Into<Phrase>, role: &str, path: &str) -> Self {
        Self::new(case, Mapping { fields: vec![Place::new(role, path)], ..Mapping::default() })
    }

    pub(crate) fn combining(case: impl Into<Phrase>, member: Member, paths: Vec<Box<str>>) -> Self {
        Self::new(case, Mapping { fields: vec![Place::combined(member, paths)], ..Mapping::default() })
    }

    pub(crate) fn function(recorded: &str, meant: &str) -> Self {
        let functions = [(recorded.into(), meant.into())].into();
        Self::new(format!("it means {meant}"), Mapping { functions, ..Mapping::default() })
    }

    /// The unit of the starts, or of the times of events.
    pub(crate) fn unit(nanoseconds: i64) -> Self {
        let units = Units { start: Some(nanoseconds), ..Units::default() };
        Self::new(format!("it is in {}", units::name(nanoseconds)), Mapping { units, ..Mapping::default() })
    }

    pub(crate) fn spec(case: impl Into<Phrase>, spec: &str) -> Self {
        Self::new(case, Mapping { spec: Some(spec.into()), ..Mapping::default() })
    }

    pub(crate) fn ignore<'p>(case: &str, paths: impl IntoIterator<Item = &'p str>) -> Self {
        Self::new(case, Mapping { ignore: paths.into_iter().map(Into::into).collect(), ..Mapping::default() })
    }

    /// The remedies of a message: some `advice`, and then the hints. Those of one message are all entries, or
    /// all options.
    pub(crate) fn offer<'h>(advice: &[Remedy], hints: impl IntoIterator<Item = &'h Self>) -> Vec<Remedy> {
        let mut options = Vec::new();
        let mut cases = Vec::new();
        for hint in hints {
            if let Some(option) = &hint.option {
                options.push(Remedy::new(say("if ") + hint.case.clone() + ": " + option.clone()));
            } else if hint.mapping.is_writable() && !hint.mapping.inline().is_empty() {
                cases.push(format!("if {}: {}", hint.case, hint.mapping.inline()));
            }
        }
        if !options.is_empty() {
            return options;
        }

        let mut remedies = advice.to_vec();
        if !cases.is_empty() {
            remedies.push(Remedy::or(say("add to ") + Setting::MAPPING).with_cases(cases));
        }
        remedies
    }
}

/// A warning of the reader. It makes a pass inconclusive, unless it is a remark.
#[derive(Clone, Default, Debug)]
pub(crate) struct Warning {
    pub(crate) text: Message,
    pub(crate) hints: Vec<Hint>,
    /// What it is about cannot hide a violation, or is tried on each pass.
    is_remark: bool,
    /// Its copies share the message, so that the hints are tried once.
    message: Arc<OnceLock<Message>>,
}

impl Warning {
    pub(crate) fn new(text: impl Into<Message>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    /// One that is shown as a note.
    pub(crate) fn remark(text: impl Into<Message>) -> Self {
        Self::new(text).as_remark()
    }

    pub(crate) fn as_remark(&self) -> Self {
        Self { is_remark: true, ..self.clone() }
    }

    pub(crate) fn offering(self, hints: impl IntoIterator<Item = Hint>) -> Self {
        Self { hints: Vec::from_iter(hints), ..self }
    }

    /// Its text with the hints that help.
    pub(crate) fn message(&self, helps: impl FnMut(&&Hint) -> bool) -> &Message {
        self.message.get_or_init(|| self.text.clone().with(Hint::offer(&[], self.hints.iter().filter(helps))))
    }

    /// The same as one of a history's notes.
    pub(crate) fn note(&self, helps: impl FnMut(&&Hint) -> bool) -> Notice {
        let message = self.message(helps).clone();
        if self.is_remark { Notice::Note(message) } else { Notice::Warning(message) }
    }
}
