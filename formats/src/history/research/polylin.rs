//! PolyLin's histories: a data type, then one operation a line, with its method, value, start and end.
//!
//! ```text
//! # stack
//! push 1 1 2
//! pop 1 3 4
//! ```
//! An operation on a set has its result, 0 or 1, after the value. There are no processes. [`one_object`](super::one_object) has
//! the meaning.

use super::data_lines;
use super::one_object::End::{Back, Front};
use super::one_object::Method::{Add, Contains, Peek, Remove};
use super::one_object::{Columns, Dialect, Kind, Object, integers};
use crate::error::FormatError;
use crate::input::Input;
use crate::recording::{Sink, Source};

const POLYLIN: Dialect = Dialect {
    tool: "PolyLin",
    objects: OBJECTS,
    split,
    frame: ["", ", start, and an end that is not before it"],
    orders_ties_of_sets: false,
};

const OBJECTS: &[Object] = &[
    Object {
        name: "stack",
        kind: Kind::Stack,
        methods: &[("push", Add(Back)), ("pop", Remove(Back)), ("peek", Peek(Back))],
    },
    Object {
        name: "queue",
        kind: Kind::Queue,
        methods: &[("enq", Add(Back)), ("deq", Remove(Front)), ("peek", Peek(Front))],
    },
    Object {
        name: "pqueue",
        kind: Kind::PriorityQueue,
        methods: &[("insert", Add(Back)), ("poll", Remove(Back)), ("peek", Peek(Back))],
    },
    Object {
        name: "set",
        kind: Kind::Set,
        methods: &[("insert", Add(Back)), ("remove", Remove(Back)), ("contains", Contains)],
    },
    Object {
        name: "deque",
        kind: Kind::Deque,
        methods: &[
            ("push_front", Add(Front)),
            ("push_back", Add(Back)),
            ("pop_front", Remove(Front)),
            ("pop_back", Remove(Back)),
            ("peek_front", Peek(Front)),
            ("peek_back", Peek(Back)),
        ],
    },
];

/// Whether an input is such a history. FPTLin's have the same first line, and then begin with a number.
pub(crate) fn begins(head: &[u8]) -> bool {
    let is_operation = |line: &str| {
        let mut words = line.split_whitespace();
        words
            .next()
            .is_some_and(|method| method.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_'))
            && words.next().is_some_and(|value| value.parse::<i64>().is_ok())
    };
    POLYLIN.has_header(head) && data_lines(head).next().is_some_and(is_operation)
}

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    POLYLIN.read(input, source, sink)
}

fn split<'l>(words: &[&'l str]) -> Option<Columns<'l>> {
    let [method, values @ .., start, end] = words else { return None };
    let (start, end) = (start.parse().ok()?, end.parse().ok()?);
    Some(Columns { process: None, method, values: integers(values)?, start, end })
}
