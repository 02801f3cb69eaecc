//! PolyLin's histories: a data type, then one operation a line, with its method, value, start and end.
//!
//! ```text
//! # stack
//! push 1 1 2
//! pop 1 3 4
//! ```
//! All operations have returned, and -1 stands for no value. An operation on a set has its result, 0 or 1, after the value. There
//! are no processes, so each operation gets its line number as one.
//!
//! Except in a set, PolyLin puts an end before a start of the same time, where tribunal takes the two as concurrent. So if that
//! occurs, the times are doubled, and each start gets one more.

use super::{add, data_lines, deliver, wrong};
use crate::error::ReadError;
use crate::input::Input;
use crate::json::Token;
use crate::native::Rows;
use crate::recording::{Sink, Source};
use rustc_hash::FxHashSet;
use tribunal_history::history::MadeUpTimes;

/// One of PolyLin's data types.
struct Object {
    name: &'static str,
    /// Our data type for a history without peeks, and for one with them.
    specs: [&'static str; 2],
    /// Each method, with its function in these two.
    methods: &'static [(&'static str, [&'static str; 2])],
}

const OBJECTS: &[Object] = &[
    Object {
        name: "stack",
        specs: ["stack", "deque"],
        methods: &[("push", ["push", "push-back"]), ("pop", ["pop", "pop-back"]), ("peek", ["peek-back"; 2])],
    },
    Object {
        name: "queue",
        specs: ["queue", "deque"],
        methods: &[
            ("enq", ["enqueue", "push-back"]),
            ("deq", ["dequeue", "pop-front"]),
            ("peek", ["peek-front"; 2]),
        ],
    },
    Object {
        name: "pqueue",
        specs: ["priority-queue", "ordered-set"],
        methods: &[("insert", ["insert", "add"]), ("poll", ["poll", "poll-last"]), ("peek", ["last"; 2])],
    },
    Object {
        name: "set",
        specs: ["set"; 2],
        methods: &[("insert", ["add"; 2]), ("remove", ["remove"; 2]), ("contains", ["contains"; 2])],
    },
    Object {
        name: "deque",
        specs: ["deque"; 2],
        methods: &[
            ("push_front", ["push-front"; 2]),
            ("push_back", ["push-back"; 2]),
            ("pop_front", ["pop-front"; 2]),
            ("pop_back", ["pop-back"; 2]),
            ("peek_front", ["peek-front"; 2]),
            ("peek_back", ["peek-back"; 2]),
        ],
    },
];

struct Operation {
    line: u64,
    method: &'static (&'static str, [&'static str; 2]),
    value: i64,
    result: Option<bool>,
    start: i64,
    end: i64,
}

impl Operation {
    fn adds(&self) -> bool {
        self.method.0.starts_with("push") || matches!(self.method.0, "enq" | "insert")
    }
}

/// The data type that a line names.
fn object(line: &str) -> Option<&'static Object> {
    let name = line.trim().strip_prefix('#')?.trim();
    OBJECTS.iter().find(|object| object.name == name)
}

/// Whether an input is such a history. FPTLin's have the same first line, and then begin with a number.
pub(crate) fn begins(head: &[u8]) -> bool {
    let first = head.split(|&byte| byte == b'\n').next().and_then(|line| std::str::from_utf8(line).ok());
    let is_operation = |line: &str| {
        let mut words = line.split_whitespace();
        words
            .next()
            .is_some_and(|method| method.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_'))
            && words.next().is_some_and(|value| value.parse::<i64>().is_ok())
    };
    first.and_then(object).is_some() && data_lines(head).next().is_some_and(is_operation)
}

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), ReadError> {
    const HEADER: &str =
        "the data type, once and on the first line: # stack, # queue, # pqueue, # set or # deque";
    deliver(source, sink, |rows| {
        let (mut header, mut operations) = (None, Vec::new());
        while let Some(line) = input.next_line()? {
            let text = line.text(source.name)?.trim();
            let wrong = |expected: &str| wrong(source.name, line.number, text, expected);
            match (header, object(text)) {
                _ if text.is_empty() => {}
                (None, Some(object)) => header = Some(object),
                (None, None) | (Some(_), Some(_)) => return Err(wrong(HEADER)),
                (Some(_), None) if text.starts_with('#') => {}
                (Some(object), None) => {
                    operations
                        .push(operation(object, text, line.number).ok_or_else(|| wrong(&expected(object)))?);
                }
            }
        }
        let object = header.ok_or_else(|| wrong(source.name, 1, "", HEADER))?;
        add_rows(object, &operations, source.name, rows)
    })
}

fn expected(object: &Object) -> String {
    let methods: Vec<&str> = object.methods.iter().map(|method| method.0).collect();
    let result = if object.name == "set" { ", result (0 or 1)" } else { "" };
    format!("method ({}), value{result}, start, and an end that is not before it", methods.join(", "))
}

fn operation(object: &'static Object, text: &str, line: u64) -> Option<Operation> {
    let mut words = text.split_whitespace();
    let name = words.next()?;
    let method = object.methods.iter().find(|method| method.0 == name)?;
    let numbers: Vec<i64> = words.map(|word| word.parse().ok()).collect::<Option<_>>()?;
    let (value, result, start, end) = match (object.name == "set", &numbers[..]) {
        (true, &[value, result @ (0 | 1), start, end]) => (value, Some(result == 1), start, end),
        (false, &[value, start, end]) => (value, None, start, end),
        _ => return None,
    };
    let is_span = 0 <= start && start <= end && end < i64::MAX / 2;
    is_span.then_some(Operation { line, method, value, result, start, end })
}

fn add_rows(
    object: &Object,
    operations: &[Operation],
    file: &str,
    rows: &mut Rows<'_>,
) -> Result<(), ReadError> {
    let column = usize::from(operations.iter().any(|operation| operation.method.0.starts_with("peek")));
    let spec = object.specs[column];
    add(rows, 1, &[("tribunal", Token::Int(1)), ("spec", Token::Text(spec))]);

    let ends: FxHashSet<i64> = operations.iter().map(|operation| operation.end).collect();
    let has_ties = object.name != "set" && operations.iter().any(|operation| ends.contains(&operation.start));
    if has_ties {
        rows.open().0.set_made_up_times(MadeUpTimes::Doubled);
        rows.note(
            "an end comes before a start of the same time, as in PolyLin: a start t is shown as 2t + 1, an \
             end as 2t",
        );
    }

    let mut added = FxHashSet::default();
    for operation @ &Operation { line, method, value, result, start, end } in operations {
        let is_argument = operation.adds() || result.is_some();
        if operation.adds() && result.is_none() && value == -1 {
            return Err(wrong(file, line, "-1", "another value to add, because -1 stands for none"));
        }
        if spec == "ordered-set" && operation.adds() && !added.insert(value) {
            return Err(wrong(
                file,
                line,
                &value.to_string(),
                "each value once in a priority queue with peek",
            ));
        }
        let (start, end) =
            if has_ties { (2 * start + 1, (2 * end).max(2 * start + 1)) } else { (start, end) };
        let has_results = matches!(spec, "deque" | "ordered-set");
        let fields = [
            ("process", Token::Int(line.cast_signed())),
            ("f", Token::Text(method.1[column])),
            (
                if is_argument || !has_results { "value" } else { "result" },
                if is_argument || value != -1 { Token::Int(value) } else { Token::Null },
            ),
            ("ok", result.map_or(Token::Absent, Token::Bool)),
            ("start", Token::Int(start)),
            ("end", Token::Int(end)),
        ];
        add(rows, line, &fields);
    }
    Ok(())
}
