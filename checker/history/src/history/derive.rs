//! The one way to build a history from the operations of another.
//!
//! A derivation says of each [`HistoryField`] whether it keeps it. It then pushes its own form of some operations of the source, and
//! all else that it keeps follows them, under their new ids. A history that only changes in place is a clone, and so keeps everything.

use super::event::LogOrigin;
use super::parts::{Details, Header, HistoryField, Part};
use super::provenance::Provenance;
use super::recorded::Recorded;
use super::{
    Event, EventKind, History, HistoryBuilder, HistoryError, KeyId, LockId, LogLine, Micro, MicroOp, NEVER,
    OpId, Operation, Outcome, ProcessId, ProgramOrder, ReplicaId, Stamp, Value,
};
use crate::sort;

/// A history that is being built from another.
#[derive(Debug)]
pub struct Derivation<'s, Keeps> {
    source: &'s History,
    keeps: Keeps,
    /// For names and operations that the source lacks. Such operations come after all copies. If the order of each process is
    /// kept, they have processes of their own.
    pub builder: HistoryBuilder,
    /// For each copy, its operation in the source. Ascending.
    copied: Vec<OpId>,
    /// The copies that have lost their results. Ascending.
    pending: Vec<OpId>,
}

#[doc(hidden)]
impl History {
    /// Starts a history from this one. `keeps` must match on the field without a wildcard, and say why it leaves one out.
    pub fn derive<Keeps: Fn(HistoryField) -> bool>(&self, keeps: Keeps) -> Derivation<'_, Keeps> {
        let mut builder = HistoryBuilder::new();
        builder.run.take_from(&self.run, &keeps);
        if !keeps(HistoryField::Annotations) {
            builder.run.provenance = builder.run.provenance.as_ref().map(Provenance::of_part);
        }

        let mut derivation =
            Derivation { source: self, keeps, builder, copied: Vec::new(), pending: Vec::new() };
        if derivation.keeps(HistoryField::Initial) {
            derivation.builder.header.initial = derivation.value(self.header.initial);
        }
        derivation
    }

    /// Starts a history with the same ids for all names and values. Its operations come from elsewhere, so it has no columns of this one.
    pub fn derive_with_ids(&self, keeps: impl Fn(HistoryField) -> bool) -> HistoryBuilder {
        let mut builder = self.derive(&keeps).builder;
        builder.names.clone_from(&self.names);
        builder.header.take_from(&self.header, keeps);
        builder
    }

    /// Names the recorded history that this one rewrites operation by operation, so that the verifier can start from that.
    #[must_use]
    pub fn with_original(mut self, original: &Self) -> Self {
        self.run.original = Some(original.clone());
        self
    }

    /// What [`with_original`](Self::with_original) named.
    pub fn original(&self) -> Option<&Self> {
        self.run.original.as_ref()
    }

    /// Takes some facts of the run from the history that this one was made from by way of a file.
    #[must_use]
    pub fn with_facts_of(mut self, source: &Self, takes: impl Fn(HistoryField) -> bool) -> Self {
        self.run.take_from(&source.run, takes);
        self.with_clients()
    }
}

impl<Keeps: Fn(HistoryField) -> bool> Derivation<'_, Keeps> {
    fn keeps(&self, field: HistoryField) -> bool {
        (self.keeps)(field)
    }

    /// A value of the source.
    pub fn value(&mut self, value: Value) -> Value {
        if value.interned().is_none() {
            // The handle itself holds the value.
            return value;
        }
        self.source.values().get(value).map_or(Value::ABSENT, |datum| self.builder.datum(&datum))
    }

    /// A key of the source, with what the header says about it.
    pub fn key(&mut self, key: KeyId) -> KeyId {
        let Header { initial: _, initial_of, guards, orders: _ } = &self.source.header;
        let name = self.value(self.source.key_name(key));
        let copy = self.builder.key(name);

        if let Some(&initial) = initial_of.get(&key).filter(|_| self.keeps(HistoryField::InitialOf)) {
            let initial = self.value(initial);
            self.builder.set_initial_of(copy, initial);
        }
        if let Some(&lock) = guards.get(&key).filter(|_| self.keeps(HistoryField::Guards)) {
            let lock = self.lock(lock);
            self.builder.set_guard(copy, lock);
        }
        copy
    }

    fn lock(&mut self, lock: LockId) -> LockId {
        let name = self.value(self.source.lock_name(lock));
        self.builder.lock(name)
    }

    fn process(&mut self, process: ProcessId) -> ProcessId {
        let name = self.value(self.source.process_name(process));
        self.builder.process(name)
    }

    fn replica(&mut self, replica: ReplicaId) -> ReplicaId {
        let name = self.value(self.source.replica_name(replica));
        self.builder.replica(name)
    }

    /// A micro-operation of the source.
    pub fn micro(&mut self, micro: MicroOp) -> Micro {
        let value = self.value(micro.value);
        let object = match (micro.key(), micro.lock()) {
            (Some(key), _) => self.key(key).0,
            (None, Some(lock)) => self.lock(lock).0,
            (None, None) => unreachable!("a micro-operation has a key or a lock"),
        };
        Micro { function: micro.function, object, value }
    }

    /// An operation of the source, with these micro-operations.
    pub fn operation<'m>(&mut self, op: OpId, micros: &'m [Micro]) -> Operation<'m> {
        let source = self.source;
        let process = self.process(source.process(op));
        // A user's data type may compare the name of the client with a value.
        if source.allows_overlap() && source.caller(op) != Value::NULL {
            let client = self.value(source.caller(op));
            self.builder.process(client);
        }

        // The assumed interval of an operation that a crash ended may overlap the next one of its process, so it is set at the end.
        let outcome = if source.latest(op).is_some() { Outcome::Info } else { source.outcome(op) };
        Operation {
            outcome,
            answer: source.answer(op),
            shared: source.shared(op),
            start: source.is_timed().then(|| source.start(op)),
            end: source.is_timed().then(|| source.end(op)).filter(|&end| end != NEVER),
            ..Operation::new(process, source.function(op), micros)
        }
    }

    /// Appends what stands for an operation of the source, which must come after those of the earlier calls.
    ///
    /// # Errors
    /// As for [`HistoryBuilder::push`].
    pub fn push(&mut self, op: OpId, operation: &Operation<'_>) -> Result<(), HistoryError> {
        self.copy(op, operation, true)
    }

    /// The same for an operation that has not returned yet: it has no results, and its outcome is unknown.
    pub(super) fn push_pending(&mut self, op: OpId, operation: &Operation<'_>) -> Result<(), HistoryError> {
        self.pending.push(OpId::from_index(self.copied.len()));
        self.copy(op, &Operation { outcome: Outcome::Info, answer: None, end: None, ..*operation }, false)
    }

    fn copy(&mut self, op: OpId, operation: &Operation<'_>, has_returned: bool) -> Result<(), HistoryError> {
        use HistoryField::*;
        debug_assert!(self.copied.len() == self.builder.len() && self.copied.last() < Some(&op));
        let source = self.source;
        let Details {
            lines,
            replica_of,
            stamps,
            hint_of,
            returned_of: _,
            until_of,
            level_of,
            version_of,
            settled_versions,
            impossible: _,
            deletes,
            // These relate several operations, or change the outcome, so `finish` copies them.
            lease_of: _,
            drains: _,
            latest: _,
        } = &source.details;

        let line = if self.keeps(LineNumbers) { lines.get(op) } else { 0 };
        let copy = self.builder.push(&Operation { line, ..*operation })?;
        self.copied.push(op);

        if let Some(&replica) = replica_of.get(&op).filter(|_| self.keeps(Replicas)) {
            let replica = self.replica(replica);
            self.builder.set_replica(copy, replica);
        }
        if let Some(stamp) = stamps.0.get(op.index()).filter(|_| self.keeps(LogicalTimes)) {
            *self.builder.stamp_mut(copy) =
                Stamp { clock: stamp.clock.map(|clock| self.value(clock)), ..*stamp };
        }
        if let Some(&hint) = hint_of.get(&op).filter(|_| self.keeps(Hints)) {
            self.builder.set_hint(copy, hint);
        }
        if let Some(&until) = until_of.get(&op).filter(|_| self.keeps(Deadlines)) {
            self.builder.details.until_of.insert(copy, until);
        }
        if let Some(&level) = level_of.get(&op).filter(|_| self.keeps(Levels)) {
            self.builder.set_level(copy, level);
        }
        if deletes.binary_search(&op).is_ok() && self.keeps(Deletes) {
            self.builder.details.deletes.push(copy);
        }
        if !has_returned {
            return Ok(());
        }

        if source.returned(op).is_known() && self.keeps(Results) {
            let returned = self.value(source.returned(op));
            self.builder.set_returned(copy, returned);
        }
        if let Some(version) = version_of.get(op).filter(|_| self.keeps(Versions)) {
            self.builder.set_version(copy, version);
        }
        if let Some(version) = settled_versions.get(op).filter(|_| self.keeps(SettledVersions)) {
            self.builder.details.settled_versions.set(copy, version);
        }
        if let Some(reason) = source.impossible(op).filter(|_| self.keeps(Impossibilities)) {
            self.builder.set_impossible(copy, reason);
        }
        Ok(())
    }

    /// Makes the history.
    ///
    /// # Errors
    /// As for [`HistoryBuilder::finish`].
    pub fn finish(mut self) -> Result<History, HistoryError> {
        use HistoryField::*;
        let Recorded {
            header,
            details,
            events,
            logs,
            // These are copied already, or are computed from the others.
            run: _,
            names: _,
            columns: _,
            order: _,
            apart: _,
            clients: _,
            kept: _,
        } = &**self.source;

        if self.keeps(VersionOrders) {
            for (&key, order) in &header.orders {
                let key = self.key(key);
                self.builder.header.orders.insert(key, self.copies_of(order));
            }
        }
        if self.keeps(LeaseEnds) {
            let ends = details.lease_of.iter();
            let ends = ends.filter_map(|(&end, &owner)| self.copy_of(end).zip(self.copy_of(owner))).collect();
            self.builder.details.lease_of = ends;
        }
        // The removals of a drain have consecutive ids, which only a copy of all operations keeps.
        if self.keeps(Drains) && self.copied.len() == self.source.len() {
            self.builder.details.drains.clone_from(&details.drains);
        }
        if self.keeps(ReplicaLogs) {
            logs.iter().for_each(|log| self.copy_log(log));
        }
        events.iter().for_each(|event| self.copy_event(event));

        let mut history = std::mem::take(&mut self.builder).finish()?;
        if self.source.has_latest() && self.keeps(CutOff) {
            self.copy_latest(&mut history);
        }
        let has_same_order = self.source.apart && self.pending.is_empty() && !self.source.has_latest();
        if self.keeps(SessionOrder) && !has_same_order {
            self.copy_program_order(&mut history);
        }
        // The type keeps the values that the calls name, and these have new handles.
        Ok(match history.custom_type().cloned() {
            Some(of) => history.with_type(of),
            None => history,
        })
    }

    fn copy_of(&self, op: OpId) -> Option<OpId> {
        self.copied.binary_search(&op).ok().map(OpId::from_index)
    }

    fn copies_of(&self, ops: &[OpId]) -> Vec<OpId> {
        ops.iter().filter_map(|&op| self.copy_of(op)).collect()
    }

    /// The number of copies among so many operations of the source.
    fn position(&self, position: u32) -> u32 {
        self.copied.partition_point(|op| op.0 < position) as u32
    }

    fn copy_log(&mut self, log: &LogLine) {
        let replica = self.replica(log.replica);
        let log =
            LogLine { replica, position: self.position(log.position), writes: self.copies_of(&log.writes) };
        self.builder.logs.push(log);
        self.builder.log_origins.push(LogOrigin { line: 0, ahead: true });
    }

    fn copy_event(&mut self, event: &Event) {
        let field =
            if event.kind.crash().is_some() { HistoryField::Crashes } else { HistoryField::Annotations };
        if !self.keeps(field) {
            return;
        }
        let kind = match event.kind {
            EventKind::ProcessCrash(process) => EventKind::ProcessCrash(self.process(process)),
            EventKind::ReplicaCrash(replica) => EventKind::ReplicaCrash(self.replica(replica)),
            EventKind::Crash | EventKind::Annotation(_) => event.kind.clone(),
        };
        self.builder.events.push(Event { kind, position: self.position(event.position), time: event.time });
    }

    /// Copies the latest instants that crashes set, even if the history lacks the data that they were derived from.
    fn copy_latest(&self, history: &mut History) {
        for (copy, &op) in (0..).map(OpId).zip(&self.copied) {
            let Some(latest) = self.source.latest(op) else { continue };
            history.details.latest.insert(copy, latest);
            if self.pending.binary_search(&copy).is_err() {
                history.set_outcome(copy, self.source.outcome(op));
                history.columns.end[copy.index()] = self.source.end(op);
            }
        }
    }

    /// A pending operation ends later than it did, but keeps its place among the operations of its process.
    fn copy_program_order(&self, history: &mut History) {
        let source = self.source;
        let original = |op: OpId| self.copied[op.index()];
        let is_tied_timeout = |pair: &[OpId]| {
            let second = original(pair[1]);
            source.end(second) == NEVER && source.start(original(pair[0])) == source.start(second)
        };

        let mut all = ProgramOrder::as_they_stand(&history.columns.process, history.process_count());
        for process in (0..history.process_count()).map(ProcessId::from_index) {
            let order = all.of_mut(process);
            if order.last().is_none_or(|op| op.index() >= self.copied.len()) {
                continue;
            }
            sort::by_key(order, |op| source.end(original(op)));
            sort::by_key(order, |op| source.start(original(op)));
            if source.is_widened() || source.is_timed() && order.windows(2).any(is_tied_timeout) {
                order.sort_by_cached_key(|&op| source.program_rank(original(op)));
            }
        }
        history.apart = false;
        history.order = all.into();
    }
}
