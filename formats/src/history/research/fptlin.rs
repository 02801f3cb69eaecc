//! The texts of FPTLin (Lee & Mathur 2026): a data type, then an operation a line: process, start, end, method, values.
//!
//! ```text
//! # queue
//! 0 1 5 ENQ 10
//! 1 2 6 DEQ 10
//! ```
//!
//! [`one_object`](super::one_object) has the meaning.

use super::data_lines;
use super::one_object::End::{Back, Front};
use super::one_object::Method::{Add, Contains, Peek, Remove, Swap};
use super::one_object::{Columns, Dialect, Kind, Object, integers};
use crate::error::FormatError;
use crate::input::Input;
use crate::recording::{Sink, Source};

const FPTLIN: Dialect = Dialect {
    tool: "FPTLin",
    objects: OBJECTS,
    split,
    frame: ["process, start, an end that is not before it, ", ""],
    orders_ties_of_sets: true,
};

const OBJECTS: &[Object] = &[
    Object {
        name: "stack",
        kind: Kind::Stack,
        methods: &[("PUSH", Add(Back)), ("POP", Remove(Back)), ("PEEK", Peek(Back))],
    },
    Object {
        name: "queue",
        kind: Kind::Queue,
        methods: &[("ENQ", Add(Back)), ("DEQ", Remove(Front)), ("PEEK", Peek(Front))],
    },
    Object {
        name: "priorityqueue",
        kind: Kind::PriorityQueue,
        methods: &[("INSERT", Add(Back)), ("POLL", Remove(Back)), ("PEEK", Peek(Back))],
    },
    Object {
        name: "set",
        kind: Kind::Set,
        methods: &[("INSERT", Add(Back)), ("REMOVE", Remove(Back)), ("CONTAINS", Contains)],
    },
    Object { name: "rmw", kind: Kind::Register, methods: &[("READ_MODIFY_WRITE", Swap)] },
    Object {
        name: "semaphore",
        kind: Kind::Semaphore,
        methods: &[("INCR", Add(Back)), ("DECR", Remove(Front))],
    },
];

/// Whether an input is such a text.
pub(crate) fn begins(head: &[u8]) -> bool {
    let has_process = |line: &str| line.starts_with(|first: char| first.is_ascii_digit());
    FPTLIN.has_header(head) && data_lines(head).next().is_none_or(has_process)
}

/// Reads the input as such a text.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    FPTLIN.read(input, source, sink)
}

fn split<'l>(words: &[&'l str]) -> Option<Columns<'l>> {
    let [process, start, end, method, values @ ..] = words else { return None };
    let (process, start, end) = (process.parse().ok()?, start.parse().ok()?, end.parse().ok()?);
    Some(Columns { process: Some(process), method, values: integers(values)?, start, end })
}

#[cfg(test)]
mod tests {
    use crate::{ReadOptions, read_bytes};
    use tribunal_history::history::{Function, OpId, Value};

    #[test]
    fn texts_are_what_they_say() {
        let read =
            |text: &str| read_bytes(text.as_bytes(), "a.log", &ReadOptions::new()).unwrap().remove(0).history;
        let queue = read("# queue\n0 1 5 ENQ 10\n1 2 6 DEQ -1\n").unwrap();
        assert_eq!((queue.function(OpId(1)), queue.micro(OpId(1)).value), (Function::Dequeue, Value::NULL));
        assert_eq!((queue.declared_spec(), queue.line(OpId(1))), (Some("queue"), 3));
        let set = read("# set\n0 1 5 INSERT 2 1\n1 2 6 CONTAINS 2 0").unwrap();
        assert_eq!((set.function(OpId(0)), set.answer(OpId(1))), (Function::Add, Some(false)));
        let register = read("# rmw\n0 1 10 READ_MODIFY_WRITE 0 2\n").unwrap();
        assert_eq!(register.function(OpId(0)), Function::Cas);
        let error = read("# queue\n0 1 5 ENQ 10\n0 one 5 ENQ\n").unwrap_err().to_string();
        assert!(error.starts_with("a.log:3") && error.contains("process, start"), "{error}");
        assert!(read("# queue\n0 1 5 PUSH 10\n").unwrap_err().to_string().contains("ENQ, DEQ, PEEK"));
    }
}
