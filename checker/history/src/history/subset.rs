//! A part of a history as a history of its own.

use super::provenance::Provenance;
use super::{
    Crash, Event, EventKind, Function, History, HistoryBuilder, KeyId, LockId, MadeUpTimes, Micro, NEVER,
    OpId, Operation, Outcome, ProcessId, ProgramOrder, Value,
};
use crate::sort;
use tribunal_base::sort::Sort;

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
    /// Program order is that of this history. The header, replicas and log lines are kept as far as they concern the operations.
    /// Names, values, hints and crashes are kept. Remarks and unknown fields are not.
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
        let mut ids = operations.to_vec();
        ids.sort_by_rank();
        ids.dedup();
        let mut part = Part { whole: self, ids: &ids, builder: HistoryBuilder::new(), micros: Vec::new() };
        // A cas has two micro-operations.
        part.builder.reserve(2 * ids.len());
        part.header();
        for (place, &op) in ids.iter().enumerate() {
            part.logs(place.checked_sub(1).map(|before| ids[before]), Some(op));
            part.operation(op, pending.contains(&op));
        }
        for (&key, order) in &self.orders {
            let order =
                order.iter().filter_map(|op| ids.binary_search(op).ok().map(OpId::from_index)).collect();
            let key = part.key(key);
            part.builder.set_version_order(key, order);
        }
        for (&end, owner) in &self.lease_of {
            if let (Ok(end), Ok(owner)) = (ids.binary_search(&end), ids.binary_search(owner)) {
                part.builder.lease_of.insert(OpId::from_index(end), OpId::from_index(owner));
            }
        }
        part.logs(ids.last().copied(), None);
        part.crashes();
        let processes = part.builder.process_count();
        writes.iter().for_each(|&(key, value)| part.stand_in(key, value));
        let mut history = part.builder.finish().expect("a part of a history is one");
        if self.counts_events || self.has_clock() {
            history.machines.made_up_times = Some(MadeUpTimes::Positions);
        }
        if self.has_latest() {
            self.hand_on_latest(&ids, pending, &mut history);
        }
        // A pending operation ends later than it did, but keeps its place among the operations of its process.
        history.apart = false;
        history.are_versions_supposed = self.are_versions_supposed;
        let mut all = ProgramOrder::as_they_stand(&history.columns.process, history.process_count());
        for process in 0..processes {
            let order = all.of_mut(ProcessId::from_index(process));
            sort::by_key(order, |op| self.end(ids[op.index()]));
            sort::by_key(order, |op| self.start(ids[op.index()]));

            let is_tied_timeout = |pair: &[OpId]| {
                let [first, second] = [ids[pair[0].index()], ids[pair[1].index()]];
                self.end(second) == NEVER && self.start(first) == self.start(second)
            };
            if self.is_widened() || self.is_timed() && order.windows(2).any(is_tied_timeout) {
                order.sort_by_cached_key(|op| self.program_rank(ids[op.index()]));
            }
        }
        history.order = all.into();
        match self.custom_type() {
            Some(of) => history.with_type(of.clone()),
            None => history,
        }
    }

    /// Copies the latest instants that crashes set to a part, even if the part lacks the data that they were derived from.
    fn hand_on_latest(&self, ids: &[OpId], pending: &[OpId], part: &mut Self) {
        for (place, &op) in ids.iter().enumerate() {
            let Some(latest) = self.latest(op) else { continue };
            let copy = OpId::from_index(place);
            part.latest.insert(copy, latest);
            if !pending.contains(&op) {
                part.set_outcome(copy, self.outcome(op));
                part.columns.end[place] = self.end(op);
            }
        }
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

    /// Like `on_key`, where only some transactions can have touched the key. The time depends only on their number.
    pub fn on_key_among(
        &self,
        among: impl Iterator<Item = OpId>,
        key: KeyId,
        initial: Value,
    ) -> (Self, Vec<OpId>) {
        let mut part = Part { whole: self, ids: &[], builder: HistoryBuilder::new(), micros: Vec::new() };
        // The versions of the transactions that do not touch the key are missing.
        part.builder.let_versions_skip();
        part.builder.share_machines(self);
        let initial = part.value(initial);
        part.builder.set_initial(initial);
        let mut ops = Vec::new();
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
            part.micros.clear();
            for micro in read.into_iter().chain(written) {
                let (key, value) = (part.key(key), part.value(micro.value));
                part.micros.push(Micro::new(micro.function, key, value));
            }
            part.copy(op, function, answer, false);
            ops.push(op);
        }
        (part.builder.finish().expect("a part of a history is one"), ops)
    }
}

struct Part<'a> {
    whole: &'a History,
    ids: &'a [OpId],
    builder: HistoryBuilder,
    /// Scratch: the micro-operations of an operation.
    micros: Vec<Micro>,
}

impl Part<'_> {
    fn value(&mut self, value: Value) -> Value {
        if value.interned().is_none() {
            // The handle itself holds the value.
            return value;
        }
        self.whole.values.get(value).map_or(Value::ABSENT, |datum| self.builder.datum(&datum))
    }

    fn key(&mut self, key: KeyId) -> KeyId {
        let name = self.value(self.whole.key_name(key));
        self.builder.key(name)
    }

    fn lock(&mut self, lock: LockId) -> LockId {
        let name = self.value(self.whole.lock_name(lock));
        self.builder.lock(name)
    }

    fn header(&mut self) {
        self.builder.set_name(self.whole.name());
        self.builder.share_machines(self.whole);
        self.builder.provenance = self.whole.provenance.as_ref().map(Provenance::of_part);
        // The versions of the operations that are left out are missing.
        self.builder.let_versions_skip();
        let initial = self.value(self.whole.default_initial());
        self.builder.set_initial(initial);
        if let Some(spec) = self.whole.declared_spec() {
            self.builder.set_spec(spec);
        }
    }

    fn operation(&mut self, op: OpId, pending: bool) {
        let mut micros = std::mem::take(&mut self.micros);
        micros.clear();
        micros.extend(self.whole.micros(op).map(|micro| self.micro(micro)));
        self.micros = micros;
        self.copy(op, self.whole.function(op), self.whole.answer(op), pending);
    }

    /// Copies an operation, with the given function and answer and the micro-operations in the scratch buffer.
    fn copy(&mut self, op: OpId, function: Function, answer: Option<bool>, pending: bool) {
        let whole = self.whole;
        let name = self.value(whole.process_name(whole.process(op)));
        let process = self.builder.process(name);
        // A user's data type may compare the name of the client with a value.
        if whole.allows_overlap() && whole.caller(op) != Value::NULL {
            let client = self.value(whole.caller(op));
            self.builder.process(client);
        }
        let micros = std::mem::take(&mut self.micros);
        // The assumed interval of an operation that a crash ended may overlap the next one of its process, so it is set later.
        let is_cut = pending || whole.latest(op).is_some();
        let outcome = if is_cut { Outcome::Info } else { whole.outcome(op) };
        let times = whole.is_timed().then(|| (whole.start(op), whole.end(op)));
        let operation = Operation {
            outcome,
            answer: answer.filter(|_| !pending),
            shared: whole.shared(op),
            start: times.map(|(start, _)| start),
            end: times.map(|(_, end)| end).filter(|&end| end != NEVER && outcome != Outcome::Info),
            line: whole.line(op),
            ..Operation::new(process, function, &micros)
        };
        let copy = self.builder.push(&operation).expect("a part of a history is one");
        self.micros = micros;
        if let Some(replica) = whole.replica(op) {
            let name = self.value(whole.replica_name(replica));
            let replica = self.builder.replica(name);
            self.builder.set_replica(copy, replica);
        }
        if let Some(reason) = whole.impossible(op).filter(|_| !pending) {
            self.builder.set_impossible(copy, reason);
        }
        if let Some(until) = whole.until(op) {
            self.builder.until_of.insert(copy, until);
        }
        self.builder.set_level(copy, whole.level(op));
        let returned = whole.returned(op);
        if returned.is_known() && !pending {
            let returned = self.value(returned);
            self.builder.set_returned(copy, returned);
        }
        if let Some(hint) = whole.hint(op) {
            self.builder.set_hint(copy, hint);
        }
        if let Some(version) = whole.version(op).filter(|_| !pending) {
            self.builder.set_version(copy, version);
        }
    }

    fn stand_in(&mut self, key: KeyId, value: Value) {
        let process = self.builder.process_text(&format!("\0stand-in {}", self.builder.process_count()));
        let write = [Micro::new(Function::Write, self.key_with_header(key), self.value(value))];
        let start = self.ids.first().filter(|_| self.whole.is_timed()).map(|&op| self.whole.start(op));
        let operation =
            Operation { outcome: Outcome::Info, start, ..Operation::new(process, Function::Write, &write) };
        self.builder.push(&operation).expect("a write in a new process fits any history");
    }

    fn micro(&mut self, micro: super::MicroOp) -> Micro {
        let value = self.value(micro.value);
        let object = match (micro.key(), micro.lock()) {
            (Some(key), _) => self.key_with_header(key).0,
            (None, Some(lock)) => self.lock(lock).0,
            (None, None) => unreachable!("a micro-operation has a key or a lock"),
        };
        Micro { function: micro.function, object, value }
    }

    /// A key, with what the header says of it.
    fn key_with_header(&mut self, key: KeyId) -> KeyId {
        let copy = self.key(key);
        if let Some(&initial) = self.whole.initial_of.get(&key) {
            let initial = self.value(initial);
            self.builder.set_initial_of(copy, initial);
        }
        if let Some(lock) = self.whole.guard(key) {
            let lock = self.lock(lock);
            self.builder.set_guard(copy, lock);
        }
        copy
    }

    /// Copies the crashes, each at its position among the operations.
    fn crashes(&mut self) {
        for event in self.whole.events() {
            let kind = match event.kind.crash() {
                None => continue,
                Some(Crash::Everything) => EventKind::Crash,
                Some(Crash::Process(process)) => {
                    let name = self.value(self.whole.process_name(process));
                    EventKind::ProcessCrash(self.builder.process(name))
                }
                Some(Crash::Replica(replica)) => {
                    let name = self.value(self.whole.replica_name(replica));
                    EventKind::ReplicaCrash(self.builder.replica(name))
                }
            };
            let position = self.ids.partition_point(|op| op.0 < event.position) as u32;
            self.builder.events.push(Event { kind, position, time: event.time });
        }
    }

    /// Copies the log lines between two operations, as far as they name operations of the part.
    fn logs(&mut self, after: Option<OpId>, before: Option<OpId>) {
        let begin = after.map_or(0, |op| op.0 + 1);
        for log in self.whole.logs() {
            if log.position < begin || before.is_some_and(|op| log.position > op.0) {
                continue;
            }
            let name = self.value(self.whole.replica_name(log.replica));
            let replica = self.builder.replica(name);
            let copy = |op: &OpId| self.ids.binary_search(op).ok().map(OpId::from_index);
            let writes = log.writes.iter().filter_map(copy).collect();
            self.builder.push_log_ahead(replica, writes, 0);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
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
