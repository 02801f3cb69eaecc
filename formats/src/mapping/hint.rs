//! Entries that a message offers, as values. Only this file knows their wording.

use super::{Mapping, Place, Rule};

/// Where the entries go.
const PASTE: &str = "add to [read] in tribunal.toml or --mapping FILE";

/// Entries of a mapping, and when they are the right ones.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Hint {
    /// The end of a sentence that begins with "if".
    pub(crate) case: String,
    pub(crate) mapping: Mapping,
}

impl Hint {
    pub(crate) fn new(case: impl Into<String>, mapping: Mapping) -> Self {
        Self { case: case.into(), mapping }
    }

    pub(crate) fn rule(case: &str, rule: Rule) -> Self {
        Self::new(case, Mapping { rules: vec![rule], ..Mapping::default() })
    }

    pub(crate) fn field(case: impl Into<String>, role: &str, path: &str) -> Self {
        Self::new(case, Mapping { fields: vec![Place::new(role, path)], ..Mapping::default() })
    }

    pub(crate) fn function(recorded: &str, meant: &str) -> Self {
        let functions = [(recorded.into(), meant.into())].into();
        Self::new(format!("it means {meant}"), Mapping { functions, ..Mapping::default() })
    }

    pub(crate) fn spec(case: &str, spec: &str) -> Self {
        Self::new(case, Mapping { spec: Some(spec.into()), ..Mapping::default() })
    }

    pub(crate) fn ignore<'p>(case: &str, paths: impl IntoIterator<Item = &'p str>) -> Self {
        Self::new(case, Mapping { ignore: paths.into_iter().map(Into::into).collect(), ..Mapping::default() })
    }

    /// The end of a message: some advice, which may be empty, and then the hints.
    pub(crate) fn offer(advice: &str, hints: impl IntoIterator<Item = Self>) -> String {
        let case = |hint: Self| format!("if {}: {}", hint.case, hint.mapping.inline());
        let cases = hints.into_iter().map(case).collect::<Vec<_>>().join("; ");

        match (advice, &*cases) {
            (_, "") => advice.into(),
            ("", _) => format!("{PASTE}, {cases}"),
            _ => format!("{advice}; or {PASTE}, {cases}"),
        }
    }

    /// The inverse of [`offer`](Self::offer), without the entries that are no valid mapping. The fields of an error are public and
    /// fixed, so its hints travel in its text.
    pub(crate) fn offered(text: &str) -> Option<(&str, Vec<Self>)> {
        let (advice, cases) = text.split_once(&format!("{PASTE}, if "))?;

        // A quoted value may have the separator in it.
        let (mut hints, mut from) = (Vec::new(), 0);
        let ends = cases.match_indices("; if ").map(|(at, separator)| (at, at + separator.len()));
        for (end, next) in ends.chain([(cases.len(), cases.len())]) {
            if !ends_in_string(&cases[from..end]) {
                hints.extend(Self::parse(&cases[from..end]));
                from = next;
            }
        }
        Some((advice.trim_end_matches("; or "), hints))
    }

    /// A message with only those of its hints that are valid, and that pass a trial.
    pub(crate) fn sift(message: &str, passes: impl FnMut(&Self) -> bool) -> String {
        let (Some((before, _)), Some((advice, hints))) = (message.split_once(PASTE), Self::offered(message))
        else {
            return message.into();
        };

        match &*Self::offer("", hints.into_iter().filter(passes)) {
            "" => advice.trim_end_matches("; ").into(),
            offer => format!("{before}{offer}"),
        }
    }

    /// Whether a text has hints.
    pub(crate) fn is_in(text: Option<&str>) -> bool {
        text.is_some_and(|text| text.contains(PASTE))
    }

    fn parse(text: &str) -> Option<Self> {
        let (at, colon) = text.match_indices(": ").find(|&(at, _)| !ends_in_string(&text[..at]))?;
        Some(Self::new(&text[..at], Mapping::from_toml(&text[at + colon.len()..], "").ok()?))
    }
}

fn ends_in_string(text: &str) -> bool {
    text.replace("\\\\", "").replace("\\\"", "").matches('"').count() % 2 == 1
}
