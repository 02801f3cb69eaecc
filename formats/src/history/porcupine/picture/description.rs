//! What a description such as `cas(1, 3) -> fail` says. Each of its parts goes into the record, or else there is no record.

use crate::names::{self, Verb};
use serde_json::{Value, json};
use tribunal_history::history::{Datum, Function, Outcome};

/// The parts of a description.
pub(super) struct Call {
    name: String,
    verb: Option<Verb>,
    arguments: Vec<Value>,
    results: Vec<Value>,
    /// The word that ends the answer, such as `ok` or `ErrNoKey`.
    status: Option<String>,
}

/// What only all descriptions of a page show.
pub(super) struct Conventions {
    /// Puts name the version that they expect, as in the key-value server of MIT 6.5840.
    has_versions: bool,
    /// An empty text is written, so a read of one does not mean that nothing was there.
    writes_blanks: bool,
    /// Go's zero value, where the model starts with that.
    pub(super) initial: Option<Datum>,
}

impl Conventions {
    pub(super) fn of(calls: &[Call]) -> Self {
        let has_versions = calls.iter().any(|call| call.is(Function::Put) && call.arguments.len() == 3);
        let writes_blanks =
            calls.iter().any(|call| !call.reads() && call.arguments.last() == Some(&json!("")));
        let mut conventions = Self { has_versions, writes_blanks, initial: None };

        let reads = || calls.iter().filter(|call| call.is(Function::Read));
        let zero = |call: &Call| {
            // porcupine's register starts at 0. Its model of etcd, which says `read`, starts with nothing.
            let is_register = call.name == "get" && call.arguments.is_empty();
            match call.results.first()? {
                Value::String(text) if text.is_empty() || is_register && text == "0" => {
                    Some(Datum::text(text))
                }
                number => (is_register && *number == 0).then_some(Datum::Int(0)),
            }
        };
        if !has_versions && !reads().any(|call| call.found_nothing(&conventions)) {
            conventions.initial = reads().find_map(zero);
        }
        conventions
    }
}

impl Call {
    pub(super) fn parse(text: &str) -> Self {
        let (name, mut rest) =
            text.split_at(text.find('(').into_iter().chain(text.find("->")).min().unwrap_or(text.len()));
        let name = name.trim().to_lowercase();
        let arguments = values(&mut rest, "->");
        let is_quoted = rest.contains(['\'', '"']);
        let mut call = Self {
            verb: Verb::called(&name),
            name,
            arguments,
            results: values(&mut rest, "\0"),
            status: None,
        };

        // A value that was read may look like a status.
        let is_value = call.reads() && call.results.len() == 1;
        let is_status = |word: &&str| match names::outcome(word) {
            _ if is_value && is_quoted => false,
            Some(_) if is_value => *word == "unknown",
            Some(_) => true,
            None => word.starts_with("Err") || !is_value && (word.is_empty() || names::is_missing(word)),
        };
        call.status = call.results.last().and_then(Value::as_str).filter(is_status).map(str::to_owned);
        if call.status.is_some() {
            call.results.pop();
        }
        call
    }

    /// The fields of the operation in the native format. `None` if some part has no meaning.
    pub(super) fn record(&self, conventions: &Conventions) -> Option<Value> {
        let mut record = match &self.arguments[..] {
            [] => json!({}),
            all if self.is(Function::Cas) => json!({ "value": all }),
            [key] if self.reads() || self.verb == Some(Verb::Delete) => json!({ "key": key }),
            _ if self.reads() => return None,
            [value] => json!({ "value": value }),
            [key, value] => json!({ "key": key, "value": value }),
            [key, value, version] if self.is(Function::Put) => {
                json!({ "key": key, "value": value, "expected_version": integer(version)? })
            }
            _ => return None,
        };
        record["f"] = json!(self.name);

        let status = self.status.as_deref().filter(|status| !status.is_empty()).unwrap_or("ok");
        let is_refusal = status == "ErrVersion" || names::is_missing(status);
        match names::outcome(status) {
            Some(Outcome::Ok) => {}
            _ if is_refusal && self.reads() => {}
            _ if is_refusal && conventions.has_versions => record["err"] = json!(status),
            Some(Outcome::Fail) if self.is(Function::Cas) => record["ok"] = json!(false),
            outcome => {
                record["outcome"] =
                    json!(if is_refusal || outcome == Some(Outcome::Fail) { "fail" } else { "info" });
                return Some(record);
            }
        }

        match &self.results[..] {
            _ if self.reads() && self.found_nothing(conventions) => record["value"] = Value::Null,
            [value] | [value, Value::Bool(true) | Value::Null] if self.reads() => {
                record["value"] = value.clone();
            }
            [value, version] if self.reads() => {
                record["value"] = value.clone();
                record["version"] = json!(integer(version)?);
            }
            // Go prints the absence of an error as `<nil>`.
            [] | [Value::Null] => {}
            [result] => record["result"] = result.clone(),
            _ => return None,
        }
        Some(record)
    }

    fn is(&self, function: Function) -> bool {
        self.verb == Some(Verb::Is(function))
    }

    fn reads(&self) -> bool {
        self.verb.is_some_and(|verb| verb.function().returns_value())
    }

    fn found_nothing(&self, conventions: &Conventions) -> bool {
        match &self.results[..] {
            _ if self.status.as_deref().is_some_and(names::is_missing) => true,
            [] => self.status.is_none(),
            [Value::Null, ..] | [_, Value::Bool(false)] => true,
            [value, ..] => *value == "" && !conventions.writes_blanks,
        }
    }
}

fn integer(value: &Value) -> Option<i64> {
    value.as_i64().or_else(|| value.as_str()?.parse().ok())
}

/// Takes values from the front of a text, up to and including `end`: texts in quotes, numbers, words and Go's flat lists.
fn values(rest: &mut &str, end: &str) -> Vec<Value> {
    let mut found = Vec::new();
    loop {
        *rest = rest.trim_start_matches([',', '(', ')', ' ']);
        let Some(first) = rest.chars().next().filter(|_| !rest.starts_with(end)) else {
            *rest = rest.get(end.len()..).unwrap_or_default();
            return found;
        };

        let (text, is_in_list) = (*rest, end == "]");
        match first {
            '[' if !is_in_list => {
                *rest = &text[1..];
                found.push(Value::Array(values(rest, "]")));
            }
            '\'' | '"' => {
                // Go's `'%s'` escapes nothing, so only what follows a quote shows whether it ends the text.
                let closes =
                    |&at: &usize| text[at + 1..].chars().next().is_none_or(|next| ",)] ".contains(next));
                let close =
                    text.match_indices(first).skip(1).map(|quote| quote.0).find(closes).unwrap_or(text.len());
                found.push(json!(text[1..close]));
                *rest = text.get(close + 1..).unwrap_or_default();
            }
            _ => {
                let length = text.find(|c| ",) ".contains(c) || is_in_list && c == ']').unwrap_or(text.len());
                found.push(match &text[..length] {
                    "null" | "nil" | "<nil>" => Value::Null,
                    word @ ("true" | "false") => json!(word == "true"),
                    word => word.parse::<i64>().map_or_else(|_| json!(word), |number| json!(number)),
                });
                *rest = &text[length..];
            }
        }
    }
}
