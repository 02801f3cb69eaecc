//! What the formats of PolyLin and FPTLin share: a line that names a data type, then one completed operation a line.
//!
//! -1 stands for no value. Both tools put an end before a start of the same time, where tribunal takes the two as concurrent. So
//! if that occurs, the times are doubled, and each start gets one more.

use super::{add, deliver, wrong};
use crate::error::FormatError;
use crate::input::Input;
use crate::json::Token;
use crate::native::Rows;
use crate::recording::{Sink, Source};
use rustc_hash::FxHashSet;
use tribunal_history::history::MadeUpTimes;

const NO_VALUE: i64 = -1;

/// The format of one tool.
pub(super) struct Dialect {
    pub(super) tool: &'static str,
    pub(super) objects: &'static [Object],
    /// Takes a line apart. `None` if it is malformed.
    pub(super) split: for<'l> fn(&[&'l str]) -> Option<Columns<'l>>,
    /// What stands on a line before the method, and after the values.
    pub(super) frame: [&'static str; 2],
    /// An end precedes a start of the same time in a set too.
    pub(super) orders_ties_of_sets: bool,
}

/// The parts of a line.
pub(super) struct Columns<'l> {
    /// Without one, the operation has its line number.
    pub(super) process: Option<i64>,
    pub(super) method: &'l str,
    pub(super) values: Vec<i64>,
    pub(super) start: i64,
    pub(super) end: i64,
}

/// A data type, with the tool's names for it and for its methods.
pub(super) struct Object {
    pub(super) name: &'static str,
    pub(super) kind: Kind,
    pub(super) methods: &'static [(&'static str, Method)],
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Stack,
    Queue,
    Deque,
    PriorityQueue,
    Set,
    /// It holds 0 at first.
    Register,
    /// It has no permits at first, and no limit.
    Semaphore,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Method {
    Add(End),
    Remove(End),
    Peek(End),
    Contains,
    Swap,
}

/// Where a method works. The greatest value of a priority queue is at its back.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum End {
    Front,
    Back,
}

/// The data types that these objects are checked as.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Spec {
    Stack,
    Queue,
    Deque,
    PriorityQueue,
    OrderedSet,
    Heap,
    Set,
    Register,
    Bag,
}

struct Operation {
    line: u64,
    process: i64,
    method: Method,
    /// The argument or the result. `None` if a container was empty.
    value: Option<i64>,
    /// What a swap writes.
    new: Option<i64>,
    answer: Option<bool>,
    start: i64,
    end: i64,
}

impl Dialect {
    /// The data type that a line names.
    fn object(&self, line: &str) -> Option<&'static Object> {
        let name = line.trim().strip_prefix('#')?.trim();
        self.objects.iter().find(|object| object.name == name)
    }

    /// Whether the first line of an input names a data type.
    pub(super) fn has_header(&self, head: &[u8]) -> bool {
        let first = head.split(|&byte| byte == b'\n').next().and_then(|line| std::str::from_utf8(line).ok());
        first.is_some_and(|line| self.object(line).is_some())
    }

    /// Reads the history that the input holds.
    ///
    /// # Errors
    /// If the input cannot be read.
    pub(super) fn read(
        &self,
        input: &mut Input<'_>,
        source: &Source<'_>,
        sink: Sink<'_>,
    ) -> Result<(), FormatError> {
        deliver(source, sink, |rows| {
            let (mut header, mut operations) = (None, Vec::new());
            while let Some(line) = input.next_line()? {
                let text = line.text(source.name)?.trim();
                let wrong = |expected: String| wrong(source.name, line.number, text, &expected);
                match (header, self.object(text)) {
                    _ if text.is_empty() => {}
                    (None, Some(object)) => header = Some(object),
                    (None, None) | (Some(_), Some(_)) => return Err(wrong(self.expected_header())),
                    (Some(_), None) if text.starts_with('#') => {}
                    (Some(object), None) => {
                        let operation = self.operation(object, text, line.number);
                        operations.push(operation.ok_or_else(|| wrong(self.expected_line(object)))?);
                    }
                }
            }
            let object = header.ok_or_else(|| wrong(source.name, 1, "", &self.expected_header()))?;
            self.add_rows(object.kind, &operations, source.name, rows)
        })
    }

    fn expected_header(&self) -> String {
        let names = Vec::from_iter(self.objects.iter().map(|object| format!("# {}", object.name)));
        format!("the data type, once and on the first line: {}", names.join(", "))
    }

    fn expected_line(&self, object: &Object) -> String {
        let methods = Vec::from_iter(object.methods.iter().map(|method| method.0)).join(", ");
        let values = match object.kind {
            Kind::Set => "value, result (0 or 1)",
            Kind::Register => "old value, new value",
            Kind::Semaphore => "result (0 or 1)",
            _ => "value",
        };
        let [before, after] = self.frame;
        format!("{before}method ({methods}), {values}{after}")
    }

    fn operation(&self, object: &Object, text: &str, line: u64) -> Option<Operation> {
        let Columns { process, method, values, start, end } =
            (self.split)(&Vec::from_iter(text.split_whitespace()))?;
        let &(_, method) = object.methods.iter().find(|known| known.0 == method)?;
        if start < 0 || end < start || end >= i64::MAX / 2 {
            return None;
        }

        let process = process.unwrap_or(line.cast_signed());
        let bare = Operation { line, process, method, value: None, new: None, answer: None, start, end };
        Some(match (object.kind, &values[..]) {
            (Kind::Set, &[value, result @ (0 | 1)]) => {
                Operation { value: Some(value), answer: Some(result == 1), ..bare }
            }
            (Kind::Register, &[old, new]) => {
                Operation { value: Some(old), new: Some(new), answer: Some(true), ..bare }
            }
            (Kind::Semaphore, [1]) => Operation { value: Some(1), ..bare },
            // Either method fails exactly if there is no permit.
            (Kind::Semaphore, [0]) => Operation { method: Method::Remove(End::Front), ..bare },
            (Kind::Set | Kind::Register | Kind::Semaphore, _) => return None,
            (_, [NO_VALUE]) => bare,
            (_, &[value]) => Operation { value: Some(value), ..bare },
            _ => return None,
        })
    }

    fn add_rows(
        &self,
        kind: Kind,
        operations: &[Operation],
        file: &str,
        rows: &mut Rows<'_>,
    ) -> Result<(), FormatError> {
        let spec = Spec::of(kind, operations);
        let initial = if kind == Kind::Register { Token::Int(0) } else { Token::Absent };
        add(
            rows,
            1,
            &[("tribunal", Token::Int(1)), ("spec", Token::Text(spec.name())), ("initial", initial)],
        );
        if kind == Kind::Semaphore {
            rows.note("the semaphore is shown as a bag of permits: an increment enqueues 1, and a decrement dequeues");
        }

        let ends: FxHashSet<i64> = operations.iter().map(|operation| operation.end).collect();
        let has_ties = (kind != Kind::Set || self.orders_ties_of_sets)
            && operations.iter().any(|operation| ends.contains(&operation.start));
        if has_ties {
            rows.open().0.set_made_up_times(MadeUpTimes::Doubled);
            rows.note(format!(
                "an end comes before a start of the same time, as in {}: a start t is shown as 2t + 1, an end as 2t",
                self.tool
            ));
        }

        for &Operation { line, process, method, value, new, answer, start, end } in operations {
            let adds = matches!(method, Method::Add(_));
            if adds && value.is_none() {
                return Err(wrong(file, line, "-1", "another value to add, because -1 stands for none"));
            }
            let role = match spec {
                Spec::Register => "old",
                Spec::Deque | Spec::OrderedSet | Spec::Heap if !adds => "result",
                _ => "value",
            };
            let (start, end) =
                if has_ties { (2 * start + 1, (2 * end).max(2 * start + 1)) } else { (start, end) };
            let fields = [
                ("process", Token::Int(process)),
                ("f", Token::Text(spec.function(method))),
                (role, value.map_or(Token::Null, Token::Int)),
                ("new", new.map_or(Token::Absent, Token::Int)),
                ("ok", answer.map_or(Token::Absent, Token::Bool)),
                ("start", Token::Int(start)),
                ("end", Token::Int(end)),
            ];
            add(rows, line, &fields);
        }
        Ok(())
    }
}

impl Spec {
    /// Of the types that have all these operations, the one that is fastest to check.
    fn of(kind: Kind, operations: &[Operation]) -> Self {
        let has_peeks = operations.iter().any(|operation| matches!(operation.method, Method::Peek(_)));
        match kind {
            Kind::Stack if !has_peeks => Self::Stack,
            Kind::Queue if !has_peeks => Self::Queue,
            Kind::Stack | Kind::Queue | Kind::Deque => Self::Deque,
            Kind::PriorityQueue if !has_peeks => Self::PriorityQueue,
            Kind::PriorityQueue if adds_each_value_once(operations) => Self::OrderedSet,
            Kind::PriorityQueue => Self::Heap,
            Kind::Set => Self::Set,
            Kind::Register => Self::Register,
            Kind::Semaphore => Self::Bag,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Stack => "stack",
            Self::Queue => "queue",
            Self::Deque => "deque",
            Self::PriorityQueue => "priority-queue",
            Self::OrderedSet => "ordered-set",
            Self::Heap => "heap",
            Self::Set => "set",
            Self::Register => "register",
            Self::Bag => "bag",
        }
    }

    fn function(self, method: Method) -> &'static str {
        use End::{Back, Front};
        use Method::{Add, Contains, Peek, Remove, Swap};
        match (self, method) {
            (_, Contains) => "contains",
            (_, Swap) => "cas",
            (Self::Stack, Add(_)) => "push",
            (Self::Stack, Remove(_)) => "pop",
            (Self::Queue | Self::Bag, Add(_)) => "enqueue",
            (Self::Queue | Self::Bag, Remove(_)) => "dequeue",
            (Self::PriorityQueue | Self::Heap, Add(_)) => "insert",
            (Self::PriorityQueue, Remove(_)) => "poll",
            (Self::Heap, Remove(_)) => "poll-greatest",
            (Self::Heap, Peek(_)) => "peek-greatest",
            (Self::Set | Self::OrderedSet, Add(_)) => "add",
            (Self::Set, Remove(_)) => "remove",
            (Self::OrderedSet, Remove(_)) => "poll-last",
            (Self::OrderedSet, Peek(_)) => "last",
            (_, Add(Front)) => "push-front",
            (_, Add(Back)) => "push-back",
            (_, Remove(Front)) => "pop-front",
            (_, Remove(Back)) => "pop-back",
            (_, Peek(Front)) => "peek-front",
            (_, Peek(Back)) => "peek-back",
        }
    }
}

fn adds_each_value_once(operations: &[Operation]) -> bool {
    let mut added = FxHashSet::default();
    let mut additions = operations.iter().filter(|operation| matches!(operation.method, Method::Add(_)));
    additions.all(|operation| added.insert(operation.value))
}

/// The integers that some words are.
pub(super) fn integers(words: &[&str]) -> Option<Vec<i64>> {
    words.iter().map(|word| word.parse().ok()).collect()
}
