//! The operations of a line: `W(x)a`, `CAS(x)a>b`, `Acq(L)`, optionally followed by `?` and `@[3,9]`. A transaction is written
//! between braces, `{W(x)a R(y)b}`. A `!` after it means that it was aborted.

use tribunal_history::history::{Datum, Function};

/// An item on a line, and its position.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Item {
    pub(super) what: What,
    /// The byte at which it starts.
    pub(super) at: usize,
    /// The column, in characters from the line's start. A figure turns it into the item's instant.
    pub(super) column: i64,
    /// How many tabs come before it.
    pub(super) field: i64,
    /// `?`: its outcome is unknown.
    pub(super) unknown: bool,
    /// `!`: it is a transaction that was aborted.
    pub(super) aborted: bool,
    /// `@[3,9]`, or `@[3,]`.
    pub(super) interval: Option<(i64, Option<i64>)>,
}

/// The kinds of items on a line.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum What {
    Operation(Operation),
    /// The steps of a transaction.
    Transaction(Vec<Operation>),
    /// Every process crashes. On the line of a process, only that process does.
    Crash,
    /// `WS(x1;x2)`: the versions that a replica has applied.
    Applied(Vec<String>),
}

/// An operation as it is written.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Operation {
    pub(super) function: Function,
    pub(super) shared: bool,
    /// The key or the lock.
    pub(super) object: Datum,
    pub(super) value: Option<Datum>,
    /// The new value of a cas.
    pub(super) new: Option<Datum>,
    /// The sum that an increment left, the fence of an acquire.
    pub(super) returned: Option<Datum>,
    /// `>true` or `>false`.
    pub(super) answer: Option<bool>,
    /// The number after its name: `W2(x)a`.
    pub(super) process: Option<String>,
    pub(super) spelling: Spelling,
}

/// How the values of an operation are written. Of several, the greatest counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Spelling {
    Bare,
    Quoted,
    /// Without quotes, and with punctuation at this byte.
    Strange(usize),
}

impl Item {
    /// The operation, or the steps of the transaction.
    pub(super) fn operations(&self) -> &[Operation] {
        match &self.what {
            What::Operation(operation) => std::slice::from_ref(operation),
            What::Transaction(steps) => steps,
            What::Crash | What::Applied(_) => &[],
        }
    }

    pub(super) fn operations_mut(&mut self) -> &mut [Operation] {
        match &mut self.what {
            What::Operation(operation) => std::slice::from_mut(operation),
            What::Transaction(steps) => steps,
            What::Crash | What::Applied(_) => &mut [],
        }
    }

    /// The versions that it shows to be applied.
    pub(super) fn versions(&self) -> impl Iterator<Item = &str> {
        let versions: &[String] = if let What::Applied(versions) = &self.what { versions } else { &[] };
        versions.iter().map(String::as_str)
    }
}

impl Operation {
    pub(super) fn new(function: Function, shared: bool, object: Datum) -> Self {
        Self {
            function,
            shared,
            object,
            value: None,
            new: None,
            returned: None,
            answer: None,
            process: None,
            spelling: Spelling::Bare,
        }
    }

    /// The value that it found in its object.
    pub(super) fn found(&self) -> Option<&Datum> {
        use Function::{Cas, Contains, Dequeue, Poll, Pop, Read};
        let finds = matches!(self.function, Read | Cas | Dequeue | Pop | Poll | Contains);
        self.value.as_ref().filter(|_| finds && self.answer != Some(false))
    }

    /// The value that it may have put into its object.
    pub(super) fn stored(&self) -> Option<&Datum> {
        match self.function {
            Function::Cas => self.new.as_ref(),
            _ => self.value.as_ref().filter(|_| self.found().is_none()),
        }
    }

    /// True if it is meaningful without a value.
    pub(super) fn may_lack_value(&self) -> bool {
        use Function::{Dequeue, Generate, Inc, Poll, Pop, Read};
        self.function.is_sync() || matches!(self.function, Read | Dequeue | Pop | Poll | Generate | Inc)
    }
}
