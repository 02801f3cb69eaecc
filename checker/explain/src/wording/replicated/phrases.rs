//! Updates and reads as parts of sentences. Of a long result they show only the elements that matter.

use crate::explanation::Name;
use crate::notation::{LONGEST, embed, object, predicate, value, who};
use crate::subject::Subject;
use tribunal_checker::history::{Datum, Function, KeyId, OpId};
use tribunal_checker::spec::SpecKind;
use tribunal_checker::spec::replicated::Events;

/// A result of up to so many elements is written out.
const WHOLE: usize = 4;

/// The most entries of a longer result.
const ENTRIES: usize = 9;

pub(super) struct Phrases<'a> {
    pub(super) subject: Subject<'a>,
    pub(super) events: &'a Events,
    pub(super) shown: Vec<OpId>,
    /// The elements that the violation is about.
    pub(super) telling: Vec<(Option<KeyId>, Datum)>,
}

impl<'a> Phrases<'a> {
    pub(super) fn new(subject: Subject<'a>, events: &'a Events, shown: &[OpId]) -> Self {
        let history = subject.history;
        let steps = shown.iter().map(|&op| history.micro(op)).filter(|step| step.function != Function::Read);
        let telling =
            steps.filter_map(|step| Some((step.key(), history.values().get(step.value)?))).collect();
        Self { subject, events, shown: shown.to_vec(), telling }
    }

    pub(super) fn who(&self, op: OpId) -> String {
        who(self.subject.history, op)
    }

    /// ` in posts`, or nothing if the only object has no name.
    pub(super) fn place(&self, preposition: &str, op: OpId) -> String {
        object(self.subject.history, op).map_or(String::new(), |object| format!(" {preposition} {object}"))
    }

    /// The element or the amount of an update.
    pub(super) fn argument(&self, update: OpId) -> String {
        match self.events.update_of(update).filter(|_| self.subject.spec == SpecKind::Counter) {
            Some(event) => self.events[event].amount().to_string(),
            None => value(self.subject.history, self.subject.history.micro(update).value, LONGEST),
        }
    }

    /// An update as something that a read sees: `p in posts`.
    pub(super) fn effect(&self, update: OpId) -> String {
        let argument = self.argument(update);
        match self.subject.history.function(update) {
            Function::Remove => format!("the removal of {argument}{}", self.place("from", update)),
            Function::Inc => {
                format!("the {argument} that {} added{}", self.who(update), self.place("to", update))
            }
            _ => format!("{argument}{}", self.place("in", update)),
        }
    }

    /// An operation without its subject: `read [.., p] from posts`.
    pub(super) fn did(&self, op: OpId) -> String {
        let history = self.subject.history;
        match self.elements(op) {
            Some(elements) => format!("read {elements}{}", self.place("from", op)),
            None if history.function(op) == Function::Inc && !history.returned(op).is_known() => {
                format!("added {}{}", self.argument(op), self.place("to", op))
            }
            None => predicate(history, op),
        }
    }

    pub(super) fn name(&self, op: OpId) -> Option<Name> {
        let (history, elements) = (self.subject.history, self.elements(op)?);
        let has_keys = self.shown.iter().any(|&other| history.micro(other).key() != history.micro(op).key());
        let key = object(history, op).filter(|_| has_keys).map_or(String::new(), |key| format!("{key} = "));

        let (label, sentence) =
            (format!("read {key}{elements}"), format!("{} {}", self.who(op), self.did(op)));
        Some(Name { op, long_label: Some(label.clone()), label, sentence, corrected: false })
    }

    /// The result of a read of a whole set or list.
    fn elements(&self, op: OpId) -> Option<String> {
        let (history, step) = (self.subject.history, self.subject.history.micro(op));
        let (Function::Read, Datum::List(items)) = (step.function, history.values().get(step.value)?) else {
            return None;
        };

        let is_shown = |item: &&Datum| {
            items.len() <= WHOLE || self.telling.iter().any(|(key, own)| *key == step.key() && own == *item)
        };
        let mut entries: Vec<Option<&Datum>> = items.iter().map(|item| Some(item).filter(is_shown)).collect();
        entries.dedup_by(|a, b| a.is_none() && b.is_none());
        if entries == [None] {
            return Some(format!("[{} elements]", items.len()));
        }

        if entries.len() > ENTRIES {
            entries.splice(ENTRIES - 1.., [None]);
        }
        let words: Vec<String> =
            entries.into_iter().map(|entry| entry.map_or_else(|| "..".into(), element)).collect();
        Some(format!("[{}]", words.join(",")))
    }
}

pub(super) fn element(datum: &Datum) -> String {
    match datum {
        Datum::Text(text) if !text.is_empty() && !text.contains(',') => embed(text, LONGEST),
        other => embed(&other.to_string(), LONGEST),
    }
}

/// `a`, `a and b`, or `a, b, and c`.
pub(super) fn listed(parts: &[String]) -> String {
    match parts {
        [first @ .., last] if first.len() > 1 => format!("{}, and {last}", first.join(", ")),
        _ => parts.join(" and "),
    }
}
