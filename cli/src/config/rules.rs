//! The `[[history]]` tables of `tribunal.toml`: the models, bounds and known violations, by a pattern of names.

use glob::{MatchOptions, Pattern};
use std::fmt::Display;
use std::str::FromStr;
use std::sync::Arc;
use toml::Spanned;
use toml::de::DeValue;
use tribunal_pipeline::Rule;

pub(super) const TABLE: &str = "history";

/// An offset in the file, and what is wrong there.
type Error = (usize, String);
type Value<'a> = Spanned<DeValue<'a>>;

pub(super) fn read(tables: &Value<'_>) -> Result<Vec<Rule>, Error> {
    match tables.get_ref() {
        DeValue::Array(tables) => tables.iter().map(rule).collect(),
        _ => Err(at(tables, "write each entry as [[history]], with two brackets")),
    }
}

fn rule(table: &Value<'_>) -> Result<Rule, Error> {
    let DeValue::Table(entries) = table.get_ref() else { return Err(at(table, "expected a table")) };

    let (mut name, mut reason) = (None, "");
    let (mut checked, mut violates) = (Vec::new(), Vec::new());
    let (mut at_most, mut tolerates_unknown) = (Vec::new(), false);
    let (mut denies_warnings, mut allowed) = (None, Vec::new());
    for (key, value) in entries {
        match &**key.get_ref() {
            "name" => name = Some(value),
            "model" => checked = list(value)?,
            "violates" => violates = list(value)?,
            "reason" => reason = text(value)?.trim(),
            "at-most" => at_most = list(value)?,
            "unknown" if text(value)? == "warn" => tolerates_unknown = true,
            "unknown" => return Err(at(value, "an entry can only set `unknown` to \"warn\"")),
            "deny-warnings" => denies_warnings = Some(flag(value)?),
            "allow" => allowed = list(value)?,
            other => {
                let keys = "name, model, violates, reason, at-most, unknown, deny-warnings and allow";
                return Err(at(key, format!("`{other}` is no key of [[history]]; they are {keys}")));
            }
        }
    }

    let name = name.ok_or_else(|| at(table, "this entry needs a `name`, such as \"cache-*.jsonl\""))?;
    let has_policy = tolerates_unknown || denies_warnings.is_some() || !allowed.is_empty();
    if checked.is_empty() && violates.is_empty() && at_most.is_empty() && !has_policy {
        return Err(at(
            table,
            "this entry needs `model`, `violates`, `at-most`, `unknown`, `deny-warnings` or `allow`",
        ));
    }
    if !violates.is_empty() && reason.is_empty() {
        return Err(at(table, "a known violation needs a `reason`"));
    }

    let source = text(name)?;
    let pattern = Pattern::new(source.trim_start_matches("./")).map_err(|error| at(name, error.msg))?;
    Ok(Rule {
        pattern: source.into(),
        matches: Arc::new(move |name| matches(&pattern, name)),
        models: checked,
        violates,
        adds_violated: true,
        reason: reason.into(),
        at_most,
        tolerates_unknown,
        denies_warnings,
        allowed,
    })
}

/// Whether the pattern fits the end of `PATH#NAME` or of `PATH`. So it does not matter how the folder above is spelt.
fn matches(pattern: &Pattern, name: &str) -> bool {
    let options = MatchOptions { require_literal_separator: true, ..MatchOptions::new() };
    let mut ends = name.match_indices('#').map(|(at, _)| at).chain([name.len()]);

    ends.any(|end| {
        let separators = name[..end].match_indices(|c| c == '#' || std::path::is_separator(c));
        let mut starts = separators.map(|(at, _)| at + 1).chain([0]);
        starts.any(|start| pattern.matches_with(&name[start..end], options))
    })
}

/// A string with commas between its items, or a list of such strings.
fn list<T: FromStr<Err: Display>>(value: &Value<'_>) -> Result<Vec<T>, Error> {
    let items = if let DeValue::Array(items) = value.get_ref() { items } else { std::slice::from_ref(value) };

    let mut list = Vec::new();
    for item in items {
        for name in text(item)?.split(',') {
            list.push(name.trim().parse::<T>().map_err(|error| at(item, error.to_string()))?);
        }
    }
    Ok(list)
}

fn text<'a>(value: &'a Value<'_>) -> Result<&'a str, Error> {
    value.get_ref().as_str().ok_or_else(|| at(value, "expected a string"))
}

fn flag(value: &Value<'_>) -> Result<bool, Error> {
    value.get_ref().as_bool().ok_or_else(|| at(value, "expected true or false"))
}

fn at<T>(place: &Spanned<T>, what: impl Into<String>) -> Error {
    (place.span().start, what.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_fits_whole_parts_at_the_end_of_a_name() {
        let fits = |pattern| matches(&Pattern::new(pattern).unwrap(), "./runs/cache/é-1.jsonl#slow");

        for pattern in ["é-?.jsonl", "cache/*", "runs/**/*.jsonl", "*.jsonl#slow", "slow", "*"] {
            assert!(fits(pattern), "{pattern}");
        }
        for pattern in ["1.jsonl", "runs/*", "cache", "*.jsonl#fast", "low", "CACHE/*", ""] {
            assert!(!fits(pattern), "{pattern}");
        }
    }
}
