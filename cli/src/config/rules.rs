//! The `[[history]]` tables of `tribunal.toml`: the models, bounds and known violations, by a pattern of names.

mod names;

use names::{NamePattern, Project};
use std::fmt::Display;
use std::path::Path;
use std::str::FromStr;
use std::sync::Arc;
use toml::Spanned;
use toml::de::DeValue;
use tribunal_pipeline::Rule;

pub(super) const TABLE: &str = "history";

/// An offset in the file, and what is wrong there.
type Error = (usize, String);
type Value<'a> = Spanned<DeValue<'a>>;

/// The entries of the configuration in `file`.
pub(super) fn read(tables: &Value<'_>, file: &Path) -> Result<Vec<Rule>, Error> {
    let project = Project::around(file);
    match tables.get_ref() {
        DeValue::Array(tables) => tables.iter().map(|table| rule(table, &project)).collect(),
        _ => Err(at(tables, "write each entry as [[history]], with two brackets")),
    }
}

fn rule(table: &Value<'_>, project: &Project) -> Result<Rule, Error> {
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
    let pattern = NamePattern::new(source, project.clone()).map_err(|error| at(name, error.msg))?;
    Ok(Rule {
        pattern: source.into(),
        matches: Arc::new(move |name| pattern.matches(name)),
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
