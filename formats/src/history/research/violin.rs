//! The logs of Violin (Emmi, Enea & Hamza 2015), which LiMo reads too, and in which runs of Scal's queues and stacks are published.
//!
//! ```text
//! # @object atomic-stack
//! [1] call push(a)
//! [2] call pop
//! [1] return
//! [2] return a
//! ```
//! The order of the lines is real time. Violin numbers operations and LiMo threads; either number is the process. A removal that
//! found nothing returns `empty`. LiMo also has `call push a`, a removal with its result as its argument, and a bare `return` for
//! `empty`. An operation without a return has an unknown outcome.

use super::{add, data_lines, deliver, wrong};
use crate::error::FormatError;
use crate::input::Input;
use crate::json::Token;
use crate::native::Rows;
use crate::recording::{Sink, Source};
use rustc_hash::FxHashMap;

const EVENT: &str = "`[ID] call METHOD(VALUE)` or `[ID] return VALUE`, with at most one value";
const OBJECT: &str = "one line `# @object atomic-queue` or `# @object atomic-stack`";

struct Operation {
    id: i64,
    adds: bool,
    /// `None`: a removal found nothing, or has not returned.
    value: Option<String>,
    call: u64,
    end: Option<u64>,
}

#[derive(Default)]
struct Trace {
    /// The data type, and its functions that add and remove.
    object: Option<[&'static str; 3]>,
    operations: Vec<Operation>,
    /// The operation of each id that has not returned.
    pending: FxHashMap<i64, usize>,
}

/// Whether an input is such a log.
pub(crate) fn begins(head: &[u8]) -> bool {
    match data_lines(head).next() {
        Some(line) => event(line).is_some_and(|(_, word, _)| word == "call"),
        None => head.starts_with(b"# @object "),
    }
}

/// The id, the first word after it, and the rest.
fn event(line: &str) -> Option<(i64, &str, &str)> {
    let (id, rest) = line.strip_prefix('[')?.split_once(']')?;
    let (word, rest) = word(rest);
    Some((id.parse().ok()?, word, rest))
}

fn word(text: &str) -> (&str, &str) {
    let text = text.trim();
    text.split_at(text.find(|letter: char| !letter.is_alphanumeric() && letter != '_').unwrap_or(text.len()))
}

/// A word, or LiMo's `WORD<THREAD,INDEX>`, perhaps in parentheses. The inner `None` stands for no value.
fn value(text: &str) -> Option<Option<&str>> {
    let text = text.trim();
    let text = text.strip_prefix('(').and_then(|text| text.strip_suffix(')')).unwrap_or(text).trim();
    let is_tagged = || {
        let tag = text.strip_suffix('>').and_then(|text| text.split_once('<')?.1.split_once(','));
        tag.is_some_and(|(thread, index)| {
            [thread, index].iter().all(|number| number.trim().parse::<u32>().is_ok())
        })
    };
    let is_word = word(text.strip_prefix('-').unwrap_or(text)).1.is_empty();
    (is_word || is_tagged()).then_some(Some(text).filter(|text| !text.is_empty()))
}

fn is_empty(value: &str) -> bool {
    matches!(value, "empty" | "Empty")
}

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    deliver(source, sink, |rows| {
        let mut trace = Trace::default();
        while let Some(line) = input.next_line()? {
            let text = line.text(source.name)?;
            trace
                .take(text, line.number)
                .map_err(|expected| wrong(source.name, line.number, text, expected))?;
        }
        let object =
            trace.object.ok_or_else(|| FormatError::new(source.name, 1, 0, "no data type", OBJECT))?;
        trace.add_rows(object, rows);
        Ok(())
    })
}

impl Trace {
    fn take(&mut self, line: &str, number: u64) -> Result<(), &'static str> {
        let (text, comment) = line.split_once('#').unwrap_or((line, ""));
        if let Some((_, object)) = comment.split_once("@object") {
            self.object = Some(match (self.object, object.trim().trim_start_matches("atomic-")) {
                (None, "queue") => ["queue", "enqueue", "dequeue"],
                (None, "stack") => ["stack", "push", "pop"],
                _ => return Err(OBJECT),
            });
        }
        match event(text.trim()) {
            Some((id, "call", rest)) => self.call(id, rest, number),
            Some((id, "return" | "ret", rest)) => self.finish(id, value(rest).ok_or(EVENT)?, number),
            None if text.trim().is_empty() => Ok(()),
            _ => Err(EVENT),
        }
    }

    fn call(&mut self, id: i64, text: &str, line: u64) -> Result<(), &'static str> {
        let (method, argument) = word(text);
        let adds = match method {
            "add" | "put" | "push" | "enq" | "enqueue" => true,
            "rem" | "remove" | "rm" | "get" | "pop" | "deq" | "dequeue" => false,
            _ => {
                return Err(
                    "a method that adds (add, put, push, enqueue) or removes (remove, get, pop, dequeue)",
                );
            }
        };
        let value = value(argument).ok_or(EVENT)?;
        if adds && value.is_none_or(is_empty) {
            return Err("the value that is added");
        }
        if self.pending.insert(id, self.operations.len()).is_some() {
            return Err("a return of the earlier call with this id first");
        }
        self.operations.push(Operation { id, adds, value: value.map(Into::into), call: line, end: None });
        Ok(())
    }

    fn finish(&mut self, id: i64, result: Option<&str>, line: u64) -> Result<(), &'static str> {
        let operation =
            &mut self.operations[self.pending.remove(&id).ok_or("a call with this id before its return")?];
        operation.end = Some(line);
        match (result, &operation.value) {
            (None, _) => {}
            _ if operation.adds => return Err("no result, because the call adds a value"),
            (Some(result), Some(named)) if result != named => return Err("the result that the call names"),
            (Some(result), _) => operation.value = Some(result.into()),
        }
        Ok(())
    }

    fn add_rows(&self, [spec, adds, removes]: [&'static str; 3], rows: &mut Rows<'_>) {
        add(rows, 1, &[("tribunal", Token::Int(1)), ("spec", Token::Text(spec))]);
        for operation in &self.operations {
            let value = match operation.value.as_deref() {
                named if !operation.adds && operation.end.is_none() => {
                    if named.is_some() {
                        rows.note(format!(
                            "the removal on line {} never returned, so its value is ignored",
                            operation.call
                        ));
                    }
                    Token::Absent
                }
                Some(text) if !is_empty(text) => text
                    .parse()
                    .ok()
                    .filter(|int: &i64| int.to_string() == text)
                    .map_or(Token::Text(text), Token::Int),
                _ => Token::Null,
            };
            let time = |line: u64| Token::Int(line.cast_signed());
            let fields = [
                ("process", Token::Int(operation.id)),
                ("f", Token::Text(if operation.adds { adds } else { removes })),
                ("value", value),
                ("start", time(operation.call)),
                operation.end.map_or(("outcome", Token::Text("info")), |end| ("end", time(end))),
            ];
            add(rows, operation.call, &fields);
        }
    }
}
