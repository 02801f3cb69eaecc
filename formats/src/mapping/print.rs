//! Writes a mapping as TOML, which [`parse`](super::parse) reads back as the same mapping.

use super::{COMBINE, DURATION, Effect, Hint, Mapping, Pattern, Place, Rule, Test, Units, Versions};
use std::fmt::{self, Write as _};
use tribunal_history::history::{Datum, units};

/// The lines of comments that a draft has in each of its parts.
#[derive(Default)]
pub(crate) struct Questions {
    pub(crate) settings: Vec<String>,
    pub(crate) fields: Vec<String>,
    pub(crate) functions: Vec<String>,
    pub(crate) rules: Vec<String>,
}

impl Questions {
    /// Adds the entries of a hint, each in its part and under its condition.
    pub(crate) fn offer(&mut self, Hint { case, mapping, .. }: &Hint) {
        let condition = format!("If {case}:");
        let fields = Vec::from_iter(mapping.fields.iter().map(entry_of));
        let functions = Vec::from_iter(mapping.function_entries());
        for (part, entries) in [(&mut self.fields, fields), (&mut self.functions, functions)] {
            if !entries.is_empty() {
                part.push(condition.clone());
                part.extend(entries);
            }
        }

        if !mapping.rules.is_empty() {
            self.rules.extend([String::new(), condition]);
        }
        for rule in &mapping.rules {
            self.rules.push("[[read.rules]]".into());
            self.rules.extend(entries_of(rule));
        }
    }
}

impl fmt::Display for Mapping {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.draft(&Questions::default()))
    }
}

impl Mapping {
    /// Its text, with each question where its answer belongs.
    pub(crate) fn draft(&self, questions: &Questions) -> String {
        let mut lines = vec!["[read]".to_owned()];
        lines.extend(self.settings().chain(comments(&questions.settings)));

        if !self.fields.is_empty() || !questions.fields.is_empty() {
            lines.push("\n[read.fields]".into());
            lines.extend(self.fields.iter().map(entry_of).chain(comments(&questions.fields)));
        }

        if !self.functions.is_empty() || !questions.functions.is_empty() {
            lines.push("\n[read.functions]".into());
            lines.extend(self.function_entries().chain(comments(&questions.functions)));
        }

        // The user's answers come before the inferred rules.
        lines.extend(comments(&questions.rules));
        for rule in &self.rules {
            lines.push("\n[[read.rules]]".into());
            lines.extend(entries_of(rule));
        }
        lines.join("\n") + "\n"
    }

    fn function_entries(&self) -> impl Iterator<Item = String> {
        self.functions.iter().map(|(recorded, meant)| format!("{} = {}", inline_key(recorded), string(meant)))
    }

    /// The entries other than fields, functions and rules.
    fn settings(&self) -> impl Iterator<Item = String> {
        let write_version = self.expects_version.map(|expects| if expects { "expected" } else { "new" });
        let guards = self.guards.iter().map(|(key, lock)| format!("{} = {}", inline_key(key), string(lock)));
        let entries = [
            ("infer", self.is_complete.then(|| "false".into())),
            ("spec", self.spec.as_deref().map(string)),
            ("guards", (!self.guards.is_empty()).then(|| table(guards))),
            ("each", self.each.as_deref().map(string)),
            (
                "columns",
                (!self.columns.is_empty()).then(|| list(self.columns.iter().map(|name| string(name)))),
            ),
            ("pattern", (!self.patterns.is_empty()).then(|| one_or_list(self.patterns.iter().map(pattern)))),
            ("zeros", self.zeros.map(|zeros| zeros.to_string())),
            (
                "absent",
                self.absent_is_none.map(|is_none| string(if is_none { "none" } else { "unrecorded" })),
            ),
            ("truncated", self.truncated.map(|is_truncated| is_truncated.to_string())),
            ("overlap", self.overlap.then(|| "true".into())),
            ("abandoned", self.abandoned.then(|| "true".into())),
            ("keyed", self.keyed.map(|keyed| keyed.to_string())),
            ("quoted_numbers", self.quoted_numbers.map(|quoted| quoted.to_string())),
            ("write_version", write_version.map(string)),
            (
                "versions",
                self.versions.map(|versions| {
                    if versions == Versions::Sparse { string("sparse") } else { "true".into() }
                }),
            ),
            ("units", self.units_table()),
            ("ignore", (!self.ignore.is_empty()).then(|| list(self.ignore.iter().map(|path| string(path))))),
        ];
        entries.into_iter().filter_map(|(key, value)| Some(format!("{key} = {}", value?)))
    }

    /// Its entries as lines of the `[read]` table.
    pub(crate) fn inline(&self) -> String {
        let functions = self.function_entries();
        let rules = self.rules.iter().map(|rule| table(entries_of(rule).into_iter()));
        let entries = [
            (!self.fields.is_empty())
                .then(|| format!("fields = {}", table(self.fields.iter().map(entry_of)))),
            (!self.functions.is_empty()).then(|| format!("functions = {}", table(functions))),
            (!self.rules.is_empty()).then(|| format!("rules = {}", list(rules))),
        ];
        self.settings().chain(entries.into_iter().flatten()).collect::<Vec<_>>().join("\n")
    }

    fn units_table(&self) -> Option<String> {
        let Units { start, end, duration, dates, midnight } = self.units;
        let unit = |nanoseconds: Option<i64>| nanoseconds.map(units::name).map(string);
        let entries = [
            ("start", unit(start)),
            ("end", unit(end)),
            (DURATION, unit(duration)),
            ("dates", dates.map(|order| string(order.name()))),
            ("midnight", midnight.map(|passes| passes.to_string())),
        ];
        let entries = entries.into_iter().filter_map(|(key, value)| Some(format!("{key} = {}", value?)));
        (self.units != Units::default()).then(|| table(entries))
    }
}

/// The mark tells our comments from a user's. Recorded text cannot end one.
fn comments(lines: &[String]) -> impl Iterator<Item = String> {
    lines.iter().map(|line| {
        if line.is_empty() { String::new() } else { format!("#? {}", line.replace(char::is_control, " ")) }
    })
}

fn entry_of(place: &Place) -> String {
    let paths = place.paths.iter().map(|path| string(path));
    let value =
        if place.is_combined { format!("{{ {COMBINE} = {} }}", list(paths)) } else { one_or_list(paths) };
    format!("{} = {value}", inline_key(&place.role))
}

fn table(entries: impl Iterator<Item = String>) -> String {
    format!("{{ {} }}", entries.collect::<Vec<_>>().join(", "))
}

/// A name as the key of a table.
pub(crate) fn inline_key(name: &str) -> String {
    let is_bare = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte));
    if is_bare && !name.is_empty() { name.into() } else { string(name) }
}

fn entries_of(Rule { when, then }: &Rule) -> Vec<String> {
    let Effect { f, event, outcome, ok, result, take, columns, fields, each, spec, drop } = then;
    let rows = |[key, value]: &[Box<str>; 2]| {
        let parts = [("path", take.as_ref()), ("key", Some(key)), ("value", Some(value))];
        table(parts.into_iter().filter_map(|(name, path)| Some(format!("{name} = {}", string(path?)))))
    };
    let when: Vec<String> =
        when.iter().map(|(path, of)| format!("{} = {}", inline_key(path), test(of))).collect();
    let entries = [
        ("when", Some(format!("{{ {} }}", when.join(", ")))),
        ("f", f.as_deref().map(string)),
        ("type", event.map(string)),
        ("outcome", outcome.map(string)),
        ("ok", ok.map(|ok| ok.to_string())),
        ("result", result.map(|meaning| string(meaning.name()))),
        ("take", columns.as_ref().map(rows).or_else(|| take.as_deref().map(string))),
        ("fields", (!fields.is_empty()).then(|| table(fields.iter().map(entry_of)))),
        ("each", each.as_deref().map(string)),
        ("spec", spec.as_deref().map(string)),
        ("drop", drop.then(|| "true".into())),
    ];
    entries.into_iter().filter_map(|(key, value)| Some(format!("{key} = {}", value?))).collect()
}

pub(crate) fn test(test: &Test) -> String {
    match test {
        Test::OneOf(values) => one_or_list(values.iter().map(value)),
        Test::NoneOf(values) => format!("{{ not = {} }}", one_or_list(values.iter().map(value))),
        Test::Contains(part) => format!("{{ contains = {} }}", string(part)),
        Test::Present(wanted) => format!("{{ present = {wanted} }}"),
    }
}

pub(crate) fn value(value: &Datum) -> String {
    match value {
        Datum::Text(text) => string(text),
        Datum::Bool(_) | Datum::Int(_) => value.to_string(),
        _ => format!("{{ json = {} }}", string(&value.to_string())),
    }
}

/// In single quotes, its backslashes need no escapes.
fn pattern(pattern: &Pattern) -> String {
    let text = pattern.text();
    if text.contains(|c: char| c == '\'' || c.is_control()) { string(text) } else { format!("'{text}'") }
}

fn one_or_list(mut items: impl ExactSizeIterator<Item = String>) -> String {
    if items.len() == 1 { items.next().unwrap_or_default() } else { list(items) }
}

fn list(items: impl Iterator<Item = String>) -> String {
    format!("[{}]", items.collect::<Vec<_>>().join(", "))
}

fn string(text: &str) -> String {
    let mut quoted = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' => quoted.extend(['\\', c]),
            _ if c.is_control() => _ = write!(quoted, "\\u{:04X}", u32::from(c)),
            _ => quoted.push(c),
        }
    }
    quoted + "\""
}
