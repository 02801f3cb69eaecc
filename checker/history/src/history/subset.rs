//! A part of a history as a history of its own.

use super::{Function, History, HistoryBuilder, HistoryField, KeyId, Micro, OpId, Operation, Outcome, Value};
use tribunal_base::sort::Sort;

const FITS: &str = "a part of a history is one";

/// What a subset keeps.
fn is_in_subset(field: HistoryField) -> bool {
    use HistoryField::*;
    match field {
        Name | Spec | CustomType | RunSettings | Sources | Retries | EventTimes | CountsEvents
        | TimeNotation | TimeUnit | Resolution | MadeUp | Skew | Lanes | NoClients | SparseVersions
        | SupposedVersions | RankedVersions | RankedFences | Initial | InitialOf | Guards | VersionOrders
        | LineNumbers | Replicas | Hints | Results | Deadlines | LeaseEnds | Levels | Versions
        | Impossibilities | Deletes | CutOff | Crashes | ReplicaLogs | SessionOrder => true,
        // These refer to operations by the ids of the whole.
        Doubts | Original | Store | Offsets | Stream | Protocol | Drains => false,
        // These qualify the verdict on the whole. An excerpt would also excuse the reads whose writes are left out.
        Excerpt | Annotations => false,
        // The engine asks about parts after it has encoded the clocks, and has turned the versions into times.
        LogicalTimes | SettledVersions => false,
    }
}

/// What the history of one key keeps.
fn is_on_key(field: HistoryField) -> bool {
    use HistoryField::*;
    // It is a subset, but of a register with its own initial value.
    is_in_subset(field)
        && !matches!(field, Spec | CustomType | Initial | InitialOf | Guards | VersionOrders | ReplicaLogs)
}

#[doc(hidden)]
impl History {
    /// The same history, in which an operation found another value.
    pub fn with_found(&self, op: OpId, value: Value) -> Self {
        let mut history = self.clone();
        let at = history.columns.first_micro(op);
        history.columns.micro_value[at] = value;
        history
    }

    /// The history of some of the operations, in the order of their ids: operation `i` of it is the `i`-th smallest of
    /// `operations`. Those in `pending` lose their results: they become `info`.
    ///
    /// Program order is that of this history. The header, replicas, log lines and crashes are kept as far as they concern the
    /// operations. Annotations and logical times are not.
    ///
    /// # Panics
    /// If an operation is not one of this history's.
    ///
    /// # Complexity
    /// O(m log m) for m operations, and the length of the logs, of the events and of the header.
    #[must_use]
    pub fn subset(&self, operations: &[OpId], pending: &[OpId]) -> Self {
        self.subset_with_stand_ins(operations, pending, &[])
    }

    /// A [subset](Self::subset) that ends with further writes of unknown outcome, each in a process of its own.
    #[must_use]
    pub fn subset_with_stand_ins(
        &self,
        operations: &[OpId],
        pending: &[OpId],
        writes: &[(KeyId, Value)],
    ) -> Self {
        self.part(operations, pending, writes, is_in_subset)
    }

    /// A [subset](Self::subset) that keeps the logical times of its operations.
    #[must_use]
    pub fn stamped_subset(&self, operations: &[OpId], pending: &[OpId]) -> Self {
        self.part(operations, pending, &[], |field| {
            field == HistoryField::LogicalTimes || is_in_subset(field)
        })
    }

    fn part(
        &self,
        operations: &[OpId],
        pending: &[OpId],
        writes: &[(KeyId, Value)],
        keeps: impl Fn(HistoryField) -> bool,
    ) -> Self {
        let mut ids = operations.to_vec();
        ids.sort_by_rank();
        ids.dedup();
        let mut part = self.derive(keeps);
        // The versions of the operations that are left out are missing.
        part.builder.let_versions_skip();
        // A cas has two micro-operations.
        part.builder.reserve(2 * ids.len());

        let mut micros = Vec::new();
        for &op in &ids {
            micros.clear();
            micros.extend(self.micros(op).map(|micro| part.micro(micro)));
            let operation = part.operation(op, &micros);
            let pushed = if pending.contains(&op) {
                part.push_pending(op, &operation)
            } else {
                part.push(op, &operation)
            };
            pushed.expect(FITS);
        }

        let start = ids.first().filter(|_| self.is_timed()).map(|&op| self.start(op));
        for &(key, value) in writes {
            let process = part.builder.process_text(&format!("\0stand-in {}", part.builder.process_count()));
            let write = [Micro::new(Function::Write, part.key(key), part.value(value))];
            let operation = Operation::new(process, Function::Write, &write);
            part.builder.push(&Operation { outcome: Outcome::Info, start, ..operation }).expect(FITS);
        }
        part.finish().expect(FITS)
    }

    /// A builder without operations that has the same header, and the same ids for all names and values. The check of a stream fills it
    /// from its own journal.
    #[must_use]
    pub fn without_operations(&self) -> HistoryBuilder {
        use HistoryField::*;
        // It is a subset, but its instants count the events, and its operations get other ids.
        let is_left_out =
            |field| matches!(field, EventTimes | TimeNotation | TimeUnit | RunSettings | VersionOrders);
        self.derive_with_ids(|field| is_in_subset(field) && !is_left_out(field))
    }

    /// What transactions did to one key, as the history of a register that starts with `initial`. Also returns the transaction of
    /// each of its operations.
    ///
    /// A transaction that read the key and wrote it is a `cas` that found what was read. Reads of its own writes are left out,
    /// and so is what a transaction of unknown outcome read. An order that explains the transactions explains this history too.
    ///
    /// # Complexity
    /// O(n log n).
    pub fn on_key(&self, key: KeyId, initial: Value) -> (Self, Vec<OpId>) {
        self.on_key_among(self.ops(), key, initial)
    }

    /// Like `on_key`, where only some transactions, ascending, can have touched the key. The time depends only on their number.
    pub fn on_key_among(
        &self,
        among: impl Iterator<Item = OpId>,
        key: KeyId,
        initial: Value,
    ) -> (Self, Vec<OpId>) {
        let mut part = self.derive(is_on_key);
        // The versions of the transactions that do not touch the key are missing.
        part.builder.let_versions_skip();
        let initial = part.value(initial);
        part.builder.set_initial(initial);
        let mut ops = Vec::new();
        let mut micros = Vec::new();
        // What a listing says about a key is not an answer of a register.
        let tells = |&op: &OpId| self.outcome(op) != Outcome::Fail && self.function(op) != Function::Keys;
        for op in among.filter(tells) {
            let is_cas = self.function(op) == Function::Cas;
            let (mut read, mut written) = (None, None);
            for micro in self.micros(op).filter(|micro| micro.key() == Some(key)) {
                match micro.function {
                    Function::Write => written = Some(micro),
                    _ if read.is_some() || written.is_some() || !micro.value.is_known() => {}
                    _ => read = Some(micro).filter(|_| is_cas || self.outcome(op) == Outcome::Ok),
                }
            }
            let (function, answer) = match (read, written) {
                (None, None) => continue,
                (Some(_), None) => (Function::Read, None),
                (None, Some(_)) => (Function::Write, None),
                (Some(_), Some(_)) if is_cas => (Function::Cas, self.answer(op)),
                (Some(_), Some(_)) => (Function::Cas, Some(true)),
            };
            micros.clear();
            micros.extend(read.into_iter().chain(written).map(|micro| part.micro(micro)));
            let operation = part.operation(op, &micros);
            part.push(op, &Operation { function, answer, ..operation }).expect(FITS);
            ops.push(op);
        }
        (part.finish().expect(FITS), ops)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::NEVER;
    use crate::testing::history;

    #[test]
    fn a_part_keeps_what_concerns_it() {
        let whole = history(
            "initial x=5\nguard x=M\nP: W(y)1@1-2 W(x)longtextvalue@3-4 R(x)longtextvalue@5-6\nQ: Acq(M)@1-1 W(x)7@4-5",
        );
        let part = whole.subset(&[OpId(4), OpId(1), OpId(3)], &[OpId(4)]);
        assert_eq!(part.len(), 3);
        assert_eq!(part.function(OpId(0)), Function::Write);
        assert_eq!(part.values().display(part.micro(OpId(0)).value), "\"longtextvalue\"");
        assert_eq!((part.start(OpId(1)), part.end(OpId(1))), (1, 1));
        assert_eq!((part.outcome(OpId(2)), part.end(OpId(2))), (Outcome::Info, NEVER));
        let key = part.micro(OpId(0)).key().unwrap();
        assert_eq!(part.initial(key).as_small_int(), Some(5));
        assert_eq!(part.guard(key), part.micro(OpId(1)).lock());
    }

    #[test]
    fn transactions_are_operations_on_each_key() {
        let mut builder = HistoryBuilder::new();
        let (x, y) = (builder.key_text("x"), builder.key_text("y"));
        let [one, two] = [1, 2].map(|int| builder.int(int));
        let (read, write) = (Function::Read, Function::Write);
        let micro = |function, key, value| Micro::new(function, key, value);
        for (process, outcome, micros) in [
            (0, Outcome::Ok, vec![micro(read, x, one), micro(write, x, two), micro(read, x, two)]),
            (1, Outcome::Ok, vec![micro(write, y, one)]),
            (2, Outcome::Info, vec![micro(read, x, one), micro(write, x, one)]),
            (3, Outcome::Ok, vec![micro(read, y, one), micro(read, x, two)]),
        ] {
            let process = builder.process_int(process);
            builder.push(&Operation { outcome, ..Operation::new(process, Function::Txn, &micros) }).unwrap();
        }
        let whole = builder.finish().unwrap();
        let (part, ops) = whole.on_key(x, one);
        assert_eq!(ops, [OpId(0), OpId(2), OpId(3)]);
        let functions: Vec<Function> = part.ops().map(|op| part.function(op)).collect();
        assert_eq!(functions, [Function::Cas, write, read]);
        assert_eq!(part.initial(part.micro(OpId(0)).key().unwrap()), one);
    }

    #[test]
    fn pending_operations_keep_their_place() {
        let whole = history("P: W(x)1@5-5 W(x)2@5-5 W(x)3@5-6");
        let part = whole.subset(&[OpId(0), OpId(1), OpId(2)], &[OpId(0)]);
        assert_eq!(part.program_order(crate::history::ProcessId(0)), [OpId(0), OpId(1), OpId(2)]);
    }
}
