//! The histories of Chronos (in the repository TimeKiller): a JSON array of committed transactions with their timestamps.
//!
//! ```text
//! [{"tid":1,"sid":1,"sts":{"p":1,"l":0},"cts":{"p":2,"l":0},"ops":[{"t":"w","k":7,"v":3}]}]
//! ```
//! A timestamp has a physical and a logical part, which become its whole part and its first ten decimals. The steps are reads and
//! writes of registers, or reads and appends of lists. A missing value is null, or the empty list.

use super::{add, deliver};
use crate::error::{ErrorKind, FormatError, found};
use crate::input::Input;
use crate::json::Token;
use crate::native::Rows;
use crate::recording::{Sink, Source};
use crate::unused::Unused;
use memchr::{memchr_iter, memmem};
use rustc_hash::FxHashSet;
use serde_json::{Deserializer, Value, json};
use tribunal_history::advice::{Message, Setting};

/// On an error: what was expected.
type Expected<T> = Result<T, String>;

struct Transaction {
    line: u64,
    session: Value,
    /// Its start and its commit.
    timestamps: [String; 2],
    steps: Vec<Step>,
}

struct Step {
    /// `r`, `w` or `append`.
    f: &'static str,
    key: i64,
    value: Value,
}

#[derive(Default)]
struct Trace {
    transactions: Vec<Transaction>,
    ids: FxHashSet<String>,
    /// The fields that the format does not have.
    unused: Unused,
    /// The line of the transaction that is being read.
    line: u64,
}

/// Whether an input is such a history.
pub(crate) fn begins(head: &[u8]) -> bool {
    let has = |name: &str| memmem::find(head, name.as_bytes()).is_some();
    head.starts_with(b"[") && has("\"ops\"") && has("\"cts\"") && has("\"p\"") && !has("\"f\"")
}

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let bytes = input.rest()?;
    deliver(source, sink, |rows| {
        let mut trace = Trace::default();
        elements(&bytes, source.name, &mut |object, line| trace.take(object, line))?;
        trace.unused.warnings(source)?.into_iter().for_each(|warning| rows.note(warning));
        trace.add_rows(rows);
        Ok(())
    })
}

/// Passes each element of a JSON array to `take`, with its line.
fn elements(
    bytes: &[u8],
    file: &str,
    take: &mut dyn FnMut(Value, u64) -> Expected<()>,
) -> Result<(), FormatError> {
    let (mut counted, mut line) = (0, 1);
    let mut line_of = |rest: &[u8]| {
        let at = bytes.len() - rest.len();
        line += memchr_iter(b'\n', &bytes[std::mem::replace(&mut counted, at)..at]).count() as u64;
        line
    };
    let wrong = |line, rest: &[u8], expected: &str| {
        FormatError::new(file, line, 0, &found(rest), expected).kind(ErrorKind::Content)
    };

    let (mut rest, mut separator) = (bytes.trim_ascii_start(), b'[');
    while let Some(element) = rest.strip_prefix(&[separator]).map(<[u8]>::trim_ascii_start) {
        (rest, separator) = (element, b',');
        if element.starts_with(b"]") {
            break;
        }
        let (line, mut values) = (line_of(element), Deserializer::from_slice(element).into_iter::<Value>());
        let value = values.next().and_then(Result::ok);
        let taken = value.ok_or_else(|| "a whole JSON object".into()).and_then(|value| take(value, line));
        taken.map_err(|expected| wrong(line, element, &expected))?;
        rest = element[values.byte_offset()..].trim_ascii_start();
    }
    match rest.trim_ascii_end() {
        b"]" if separator == b',' => Ok(()),
        _ => Err(wrong(line_of(rest), rest, "one JSON array of transactions, closed by `]`")),
    }
}

/// Chronos also takes an integer in quotes.
fn integer(value: &Value) -> Option<i64> {
    value.as_i64().or_else(|| value.as_str()?.parse().ok())
}

impl Trace {
    /// Takes these fields out of an object, and remembers the names of the others.
    fn fields<const N: usize>(&mut self, object: Value, names: [&str; N]) -> Expected<[Value; N]> {
        let Value::Object(mut object) = object else {
            return Err(format!("an object with {}", names.join(", ")));
        };
        let fields = names.map(|name| object.remove(name).unwrap_or_default());
        object.keys().for_each(|name| self.unused.add(name, self.line));
        Ok(fields)
    }

    fn take(&mut self, object: Value, line: u64) -> Expected<()> {
        self.line = line;
        let [id, session, start, commit, steps] = self.fields(object, ["tid", "sid", "sts", "cts", "ops"])?;
        let name = |value: Value| match integer(&value) {
            Some(number) if value.as_str().is_none_or(|text| text == number.to_string()) => Ok(json!(number)),
            _ if value.is_string() => Ok(value),
            _ => Err("a number or a string as \"tid\" and as \"sid\""),
        };
        if !self.ids.insert(name(id)?.to_string()) {
            return Err("a \"tid\" that no other transaction has".into());
        }

        let timestamps = [self.timestamp(start)?, self.timestamp(commit)?];
        if timestamps[0] > timestamps[1] {
            return Err("a \"cts\" that is not before its \"sts\"".into());
        }
        let timestamps = timestamps.map(|(physical, logical)| format!("{physical}.{logical:010}"));

        let Value::Array(steps) = steps else { return Err("an array as \"ops\"".into()) };
        let steps = steps.into_iter().map(|step| self.step(step)).collect::<Expected<_>>()?;
        self.transactions.push(Transaction { line, session: name(session)?, timestamps, steps });
        Ok(())
    }

    fn timestamp(&mut self, object: Value) -> Expected<(i64, i64)> {
        match self.fields(object, ["p", "l"])?.map(|part| integer(&part)) {
            [Some(physical @ 0..), Some(logical @ 0..10_000_000_000)] => Ok((physical, logical)),
            _ => {
                Err("timestamps such as {\"p\":12,\"l\":0}: not negative, and at most ten digits in \"l\""
                    .into())
            }
        }
    }

    fn step(&mut self, object: Value) -> Expected<Step> {
        let [kind, key, value] = self.fields(object, ["t", "k", "v"])?;
        let f = match &*kind.as_str().unwrap_or_default().to_ascii_lowercase() {
            "r" | "read" => "r",
            "w" | "write" => "w",
            "a" | "append" => "append",
            _ => return Err("r, w or a as each \"t\"".into()),
        };
        let value = match &value {
            Value::Null if f != "append" => Some(Value::Null),
            Value::Array(items) if f == "r" => items.iter().map(integer).collect::<Option<Value>>(),
            _ => integer(&value).map(Value::from),
        };
        let (key, value) = integer(&key).zip(value).ok_or("integers as each \"k\" and \"v\"")?;
        Ok(Step { f, key, value })
    }

    fn add_rows(&self, rows: &mut Rows<'_>) {
        let steps = || self.transactions.iter().flat_map(|transaction| &transaction.steps);
        let has_lists = steps().any(|step| step.f == "append" || step.value.is_array());
        let zeroed: FxHashSet<i64> =
            steps().filter(|step| step.f == "w" && step.value == 0).map(|step| step.key).collect();
        let reads = || steps().filter(|step| step.f == "r");
        let starts_at_zero = reads().all(|read| !read.value.is_null())
            && reads().any(|read| read.value == 0 && !zeroed.contains(&read.key));
        if starts_at_zero {
            add(rows, 1, &[("tribunal", Token::Int(1)), ("initial", Token::Int(0))]);
            let note = "keys hold 0 at first, because 0 is read where nobody wrote it, and null never is";
            rows.note(Message::new(note).help(Setting::INITIAL + " sets another value"));
        }

        for Transaction { line, session, timestamps: [start, commit], steps } in &self.transactions {
            let step = |Step { f, key, value }: &Step| match value {
                Value::Null if has_lists && *f == "r" => json!([f, key, []]),
                _ => json!([f, key, value]),
            };
            let (session, steps) =
                (session.to_string(), steps.iter().map(step).collect::<Value>().to_string());
            let fields = [
                ("process", Token::of_cell(&session)),
                ("f", Token::Text("txn")),
                ("value", Token::Raw(&steps)),
                ("start_ts", Token::Text(start)),
                ("commit_ts", Token::Text(commit)),
            ];
            add(rows, *line, &fields);
        }
    }
}
