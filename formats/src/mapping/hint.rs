//! Entries that a message offers, as values. Only this file knows their wording.

use super::{Mapping, Place, Rule, Units};
use std::sync::{Arc, OnceLock};
use tribunal_history::history::units;

/// Where the entries go.
const PASTE: &str = "add to [read] in tribunal.toml or --mapping FILE";

/// Every message about the meaning of records says this.
pub(crate) const SEE_INSPECT: &str = "`tribunal inspect` shows how records are read, and drafts a mapping";

/// Entries of a mapping, and when they are the right ones.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Hint {
    /// The end of a sentence that begins with "if".
    pub(crate) case: String,
    pub(crate) mapping: Mapping,
    /// What to do where no entry can say it. It is empty otherwise.
    pub(crate) option: &'static str,
}

impl Hint {
    pub(crate) fn new(case: impl Into<String>, mapping: Mapping) -> Self {
        Self { case: case.into(), mapping, option: "" }
    }

    pub(crate) fn option(case: &str, option: &'static str) -> Self {
        Self { option, ..Self::new(case, Mapping::default()) }
    }

    pub(crate) fn rule(case: &str, rule: Rule) -> Self {
        Self::new(case, Mapping::of_rules([rule]))
    }

    pub(crate) fn field(case: impl Into<String>, role: &str, path: &str) -> Self {
        Self::new(case, Mapping { fields: vec![Place::new(role, path)], ..Mapping::default() })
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

    pub(crate) fn spec(case: &str, spec: &str) -> Self {
        Self::new(case, Mapping { spec: Some(spec.into()), ..Mapping::default() })
    }

    pub(crate) fn ignore<'p>(case: &str, paths: impl IntoIterator<Item = &'p str>) -> Self {
        Self::new(case, Mapping { ignore: paths.into_iter().map(Into::into).collect(), ..Mapping::default() })
    }

    /// The end of a message: some advice, which may be empty, and then the hints. Those of one message are
    /// all entries, or all options.
    pub(crate) fn offer<'h>(advice: &str, hints: impl IntoIterator<Item = &'h Self>) -> String {
        let (entries, options): (Vec<&Self>, Vec<&Self>) =
            hints.into_iter().partition(|hint| hint.option.is_empty());
        if !options.is_empty() {
            let case = |hint: &&Self| format!("if {}: {}", hint.case, hint.option);
            return Vec::from_iter(options.iter().map(case)).join("; ");
        }

        let case = |hint: &Self| format!("if {}: {}", hint.case, hint.mapping.inline());
        let cases = entries
            .into_iter()
            .filter(|hint| hint.mapping.is_writable() && !hint.mapping.inline().is_empty())
            .map(case)
            .collect::<Vec<_>>()
            .join("; ");

        match (advice, &*cases) {
            (_, "") => advice.into(),
            ("", _) => format!("{PASTE}, {cases}"),
            _ => format!("{advice}; or {PASTE}, {cases}"),
        }
    }
}

/// A warning of the reader.
#[derive(Clone, Default, Debug)]
pub(crate) struct Warning {
    pub(crate) text: String,
    /// A remedy that is no entry of a mapping.
    pub(crate) advice: &'static str,
    pub(crate) hints: Vec<Hint>,
    /// Its copies share the message, so that the hints are tried once.
    message: Arc<OnceLock<String>>,
}

impl Warning {
    pub(crate) fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    pub(crate) fn offering(self, advice: &'static str, hints: impl IntoIterator<Item = Hint>) -> Self {
        Self { advice, hints: Vec::from_iter(hints), ..self }
    }

    /// Its text with the hints that help.
    pub(crate) fn message(&self, helps: impl FnMut(&&Hint) -> bool) -> &str {
        self.message.get_or_init(|| match &*Hint::offer(self.advice, self.hints.iter().filter(helps)) {
            "" => self.text.clone(),
            offer => format!("{}; {offer}", self.text),
        })
    }

    /// The same in the released form of a note.
    pub(crate) fn note(&self, helps: impl FnMut(&&Hint) -> bool) -> String {
        format!("warning: {}", self.message(helps))
    }
}
