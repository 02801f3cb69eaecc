//! The operations of a history, as columns.

use super::{Function, History, KeyId, LockId, NEVER, OpId, Outcome, ProcessId, Value};
use rustc_hash::FxHashSet;
use tribunal_base::csr::Csr;

/// The columns of the operations; row = [`OpId`].
#[derive(Clone, Default, Debug)]
pub(super) struct Columns {
    pub(super) process: Vec<ProcessId>,
    pub(super) function: Vec<Function>,
    /// Outcome (bits 0-1), answer (bits 2-3: absent, false, true), shared mode (bit 4).
    pub(super) flags: Vec<u8>,
    /// Where the operation's micro-operations begin; empty while every operation has exactly one.
    pub(super) first: Vec<u32>,
    /// Both empty in a history without times.
    pub(super) start: Vec<i64>,
    pub(super) end: Vec<i64>,
    pub(super) micro_function: Vec<Function>,
    /// A [`KeyId`], or a [`LockId`] for synchronisation functions.
    pub(super) micro_object: Vec<u32>,
    pub(super) micro_value: Vec<Value>,
}

impl Columns {
    #[inline]
    pub(super) fn answer(&self, op: OpId) -> Option<bool> {
        answer(self.flags[op.index()])
    }

    /// Drops an operation's yes or no. One that answered no has failed.
    pub(super) fn turn_answer_into_outcome(&mut self, op: usize) {
        let flags = &mut self.flags[op];
        if outcome(*flags) == Outcome::Ok && answer(*flags) == Some(false) {
            *flags |= Outcome::Fail as u8;
        }
        *flags &= !12;
    }

    /// Drops all rows, but keeps the capacity.
    pub(super) fn clear(&mut self) {
        let Self { process, function, flags, first, start, end, micro_function, micro_object, micro_value } =
            self;
        process.clear();
        function.clear();
        flags.clear();
        first.clear();
        start.clear();
        end.clear();
        micro_function.clear();
        micro_object.clear();
        micro_value.clear();
    }

    /// Sets the yes-or-no answer of an operation.
    #[inline]
    pub(super) fn set_answer(&mut self, op: OpId, yes: bool) {
        let flags = &mut self.flags[op.index()];
        *flags = *flags & !12 | (1 + u8::from(yes)) << 2;
    }

    /// The row of an operation's first micro-operation.
    #[inline]
    pub(super) fn first_micro(&self, op: OpId) -> usize {
        self.first.get(op.index()).map_or(op.index(), |&first| first as usize)
    }
}

/// The operations of each process, in program order.
#[derive(Clone, Debug)]
pub(super) struct ProgramOrder(Csr<OpId>);

impl ProgramOrder {
    /// The operations of each of `processes` processes, in input order.
    ///
    /// # Complexity
    /// O(n).
    pub(super) fn as_they_stand(process_of: &[ProcessId], processes: usize) -> Self {
        Self(Csr::new(processes, process_of.iter().zip(0..).map(|(process, op)| (process.0, OpId(op)))))
    }

    #[inline]
    pub(super) fn of(&self, process: ProcessId) -> &[OpId] {
        self.0.of(process.0)
    }

    pub(super) fn of_mut(&mut self, process: ProcessId) -> &mut [OpId] {
        self.0.of_mut(process.0)
    }
}

/// The columns of a simple history. Each operation has times, one micro-operation on a key or lock, and nothing else. No two
/// operations of a process touch.
#[derive(Clone, Copy, Debug)]
pub struct Singles<'a> {
    pub function: &'a [Function],
    flags: &'a [u8],
    pub key: &'a [u32],
    pub value: &'a [Value],
    pub start: &'a [i64],
    /// Valid only for operations that are not `info`.
    pub end: &'a [i64],
}

/// The operations of a history of reads and writes.
#[derive(Clone, Copy, Default, Debug)]
pub struct RegisterCounts {
    pub reads: usize,
    /// The successful reads whose value is known.
    pub results: usize,
    pub successes: usize,
}

impl Singles<'_> {
    pub fn len(&self) -> usize {
        self.function.len()
    }

    pub fn is_empty(&self) -> bool {
        self.function.is_empty()
    }

    #[inline]
    pub fn outcome(&self, op: usize) -> Outcome {
        outcome(self.flags[op])
    }

    /// `None` unless all operations are reads and writes.
    pub fn register_counts(&self) -> Option<RegisterCounts> {
        let mut counts = RegisterCounts::default();
        let mut writes = 0;
        for ((&function, &flags), value) in self.function.iter().zip(self.flags).zip(self.value) {
            let is_read = function == Function::Read;
            let is_ok = outcome(flags) == Outcome::Ok;
            writes += usize::from(function == Function::Write);
            counts.reads += usize::from(is_read);
            counts.results += usize::from(is_read & is_ok & value.is_known());
            counts.successes += usize::from(is_ok);
        }
        (counts.reads + writes == self.len()).then_some(counts)
    }

    /// When an operation ended: [`NEVER`] for `info` operations.
    #[inline]
    pub fn end(&self, op: usize) -> i64 {
        if self.outcome(op) == Outcome::Info { NEVER } else { self.end[op] }
    }
}

/// The outcome in an operation's flags.
#[inline]
pub(super) fn outcome(flags: u8) -> Outcome {
    match flags & 3 {
        0 => Outcome::Ok,
        1 => Outcome::Fail,
        _ => Outcome::Info,
    }
}

/// The yes or no in an operation's flags.
#[inline]
pub(super) fn answer(flags: u8) -> Option<bool> {
    match flags >> 2 & 3 {
        0 => None,
        bits => Some(bits == 2),
    }
}

#[inline]
pub(super) fn is_shared(flags: u8) -> bool {
    flags & 16 != 0
}

/// A micro-operation of a history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct MicroOp {
    /// What it does.
    pub function: Function,
    /// The key (for synchronisation functions the lock's id; see [`MicroOp::key`] and [`MicroOp::lock`]).
    pub(super) object: u32,
    /// Argument or result; [`Value::ABSENT`] where none was recorded.
    pub value: Value,
}

impl MicroOp {
    /// The key that it works on; `None` for synchronisation functions.
    #[inline]
    #[must_use]
    pub fn key(self) -> Option<KeyId> {
        (!self.function.is_sync()).then_some(KeyId(self.object))
    }

    /// The lock that it takes, gives back or synchronises on; `None` for other functions.
    #[inline]
    #[must_use]
    pub fn lock(self) -> Option<LockId> {
        self.function.is_sync().then_some(LockId(self.object))
    }
}

impl History {
    /// The number of operations, failed ones included.
    #[inline]
    #[must_use]
    pub fn len(&self) -> usize {
        self.columns.process.len()
    }

    /// True if there is no operation.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Every operation, in the order of the input.
    pub fn ops(&self) -> impl ExactSizeIterator<Item = OpId> + Clone + use<> {
        #[expect(clippy::cast_possible_truncation, reason = "the builder keeps the length below 2^32")]
        (0..self.len() as u32).map(OpId)
    }

    /// The process of an operation.
    #[inline]
    #[must_use]
    pub fn process(&self, op: OpId) -> ProcessId {
        self.columns.process[op.index()]
    }

    /// What an operation does.
    #[inline]
    #[must_use]
    pub fn function(&self, op: OpId) -> Function {
        self.columns.function[op.index()]
    }

    /// What is known about an operation's effect.
    #[inline]
    #[must_use]
    pub fn outcome(&self, op: OpId) -> Outcome {
        outcome(self.columns.flags[op.index()])
    }

    /// The micro-operations of an operation.
    #[inline]
    pub fn micros(&self, op: OpId) -> impl ExactSizeIterator<Item = MicroOp> + Clone + '_ {
        let columns = &self.columns;
        let range = if columns.first.is_empty() {
            op.index()..op.index() + 1
        } else {
            let end =
                columns.first.get(op.index() + 1).map_or(columns.micro_value.len(), |&end| end as usize);
            columns.first[op.index()] as usize..end
        };
        range.map(|i| MicroOp {
            function: columns.micro_function[i],
            object: columns.micro_object[i],
            value: columns.micro_value[i],
        })
    }

    /// Whether the operations have intervals.
    #[must_use]
    pub fn is_timed(&self) -> bool {
        !self.columns.start.is_empty()
    }

    /// When an operation started; 0 in a history without times.
    #[inline]
    #[must_use]
    pub fn start(&self, op: OpId) -> i64 {
        self.columns.start.get(op.index()).copied().unwrap_or(0)
    }

    /// When an operation ended: [`NEVER`] for `info` operations and in a history without times.
    #[inline]
    #[must_use]
    pub fn end(&self, op: OpId) -> i64 {
        self.columns.end.get(op.index()).copied().unwrap_or(NEVER)
    }
}

#[doc(hidden)]
impl History {
    /// Whether some operation has this function.
    pub fn has(&self, function: Function) -> bool {
        function.is_in(&self.columns.function)
    }

    /// Whether the function of every operation passes a test.
    #[inline]
    pub(crate) fn has_only(&self, is_wanted: impl Fn(Function) -> bool) -> bool {
        // The loop never ends early within a block, so many entries are compared at once.
        let passes = |block: &[Function]| block.iter().fold(true, |all, &function| all & is_wanted(function));
        self.columns.function.chunks(1 << 12).all(passes)
    }

    /// Whether the value of some step was not recorded.
    pub fn has_absent_values(&self) -> bool {
        self.columns.micro_value.contains(&Value::ABSENT)
    }

    /// The recorded yes or no of an operation: of a `cas` (false = mismatch), `add`, `remove`, `contains`.
    #[inline]
    #[must_use]
    pub fn answer(&self, op: OpId) -> Option<bool> {
        self.columns.answer(op)
    }

    /// True for an `acquire` (and its `release`) in shared mode.
    #[must_use]
    pub fn shared(&self, op: OpId) -> bool {
        is_shared(self.columns.flags[op.index()])
    }

    /// The operations that have one of these values in some micro-operation.
    #[must_use]
    pub fn ops_with_values(&self, values: &FxHashSet<Value>) -> Vec<OpId> {
        self.ops().filter(|&op| self.micros(op).any(|micro| values.contains(&micro.value))).collect()
    }

    /// The first micro-operation: the only one, except for `cas` and `txn`.
    ///
    /// # Panics
    /// If the operation is an empty `txn`.
    #[inline]
    #[must_use]
    pub fn micro(&self, op: OpId) -> MicroOp {
        self.micros(op).next().expect("only a txn may be empty")
    }

    /// Whether it is known that each operation ends before the next one of its process begins, and that no lease or crash ends one.
    pub fn is_apart(&self) -> bool {
        self.apart && self.details.lease_of.is_empty() && self.details.latest.is_empty()
    }

    /// The columns, if they describe the history completely.
    pub fn singles(&self) -> Option<Singles<'_>> {
        let columns = &self.columns;
        let besides =
            [self.details.returned_of.len(), self.details.until_of.len(), self.details.level_of.len()];
        let is_plain = columns.first.is_empty()
            && self.is_apart()
            && besides == [0; 3]
            && self.details.version_of.is_empty()
            && self.details.deletes.is_empty()
            && !self.is_picture()
            && self.run.custom.is_none();
        is_plain.then_some(Singles {
            function: &columns.function,
            flags: &columns.flags,
            key: &columns.micro_object,
            value: &columns.micro_value,
            start: &columns.start,
            end: &columns.end,
        })
    }
}
