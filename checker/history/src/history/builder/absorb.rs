//! Joins histories that were built in pieces, when several threads read parts of one input.

use super::HistoryBuilder;
use crate::history::parts::{Details, Dictionary, Part};
use crate::history::{OpId, ProcessId, ReplicaId, Stamp, Value};
use std::collections::TryReserveError;

/// From this many operations on, room for [`MOST`] more is reserved at once. A column that outgrows its room is copied, so its
/// pages are touched twice, while untouched room costs nothing. Even larger columns are moved without a copy.
pub(super) const MANY: usize = 1 << 16;
/// The same where pieces are joined. Only long inputs come in pieces, and the other threads wait while a column is copied.
const JOINED: usize = 1 << 13;
const MOST: usize = 1 << 22;

#[doc(hidden)]
impl HistoryBuilder {
    /// Reserves enough room for most histories, unless that was done already.
    #[cold]
    pub(super) fn reserve_most(&mut self) {
        let Self { columns, marks, details: Details { lines, .. }, .. } = self;
        let is_list = marks.is_list();
        if columns.process.capacity() > 2 * columns.process.len() {
            return;
        }
        // If the system refuses the memory, the columns grow on demand.
        let _: Result<(), TryReserveError> = columns
            .process
            .try_reserve(MOST)
            .and_then(|()| columns.function.try_reserve(MOST))
            .and_then(|()| columns.flags.try_reserve(MOST))
            .and_then(|()| columns.start.try_reserve(MOST))
            .and_then(|()| columns.end.try_reserve(MOST))
            .and_then(|()| columns.micro_function.try_reserve(MOST))
            .and_then(|()| columns.micro_object.try_reserve(MOST))
            .and_then(|()| columns.micro_value.try_reserve(MOST))
            .and_then(|()| if columns.first.is_empty() { Ok(()) } else { columns.first.try_reserve(MOST) })
            .and_then(|()| if is_list { marks.times.try_reserve(MOST) } else { Ok(()) })
            // In a list of events each operation begins a run of its own.
            .and_then(|()| if is_list { lines.try_reserve(MOST) } else { Ok(()) });
    }

    /// Reserves room for this many more operations, each with one micro-operation.
    pub fn reserve(&mut self, operations: usize) {
        let columns = &mut self.columns;
        columns.process.reserve(operations);
        columns.function.reserve(operations);
        columns.flags.reserve(operations);
        columns.start.reserve(operations);
        columns.end.reserve(operations);
        columns.micro_function.reserve(operations);
        columns.micro_object.reserve(operations);
        columns.micro_value.reserve(operations);
    }

    /// Appends the operations of another builder after the ones here. Values, processes, keys, locks and replicas
    /// get the ids that they would have if all operations had been pushed here, one by one.
    ///
    /// `other` must hold only complete operations: no events, logs, or calls in flight, and nothing that a header sets.
    ///
    /// # Errors
    /// Returns the other builder and leaves this one unchanged if the other holds anything else, if only one of the two has
    /// times, or if the history would be too long.
    ///
    /// # Complexity
    /// Linear in the operations and the distinct values of `other`.
    pub fn absorb(&mut self, mut other: Self) -> Result<(), Box<Self>> {
        if self.take_over(&mut other, 0) { Ok(()) } else { Err(Box::new(other)) }
    }

    /// Like [`absorb`](Self::absorb), but leaves the other builder empty with its capacity, so the next piece needs no new
    /// memory. Its line numbers count from after the first `lines` lines of the input. Returns false where `absorb` would fail,
    /// and then both builders are unchanged.
    ///
    /// # Complexity
    /// As for `absorb`.
    pub fn take_over(&mut self, other: &mut Self, lines: u64) -> bool {
        if other.is_empty() && other.is_plain() {
            other.empty();
            return true;
        }
        let (base, base_micros) = (self.len(), self.columns.micro_value.len());
        let length = base.max(base_micros) + other.len().max(other.columns.micro_value.len());
        let timed = |builder: &Self| builder.columns.start.len() == builder.len();
        let mixed = base > 0 && timed(self) != timed(other);
        if mixed || other.is_empty() || !other.is_plain() || u32::try_from(length + 1).is_err() {
            return false;
        }
        #[expect(clippy::cast_possible_truncation, reason = "checked above")]
        let (base, base_micros) = (base as u32, base_micros as u32);
        let rows = self.names.values.absorb(&other.names.values);
        let value = |value: Value| value.moved(&rows);
        let processes = self.names.processes.absorb(&other.names.processes, value);
        let keys = self.names.keys.absorb(&other.names.keys, value);
        let locks = self.names.locks.absorb(&other.names.locks, value);
        let replicas = self.names.replicas.absorb(&other.names.replicas, value);

        if self.len() < JOINED && self.len() + other.len() >= JOINED {
            self.reserve_most();
        }
        let (ours, theirs) = (&mut self.columns, &other.columns);
        ours.process.extend(theirs.process.iter().map(|process| ProcessId(processes[process.index()])));
        ours.function.extend_from_slice(&theirs.function);
        ours.flags.extend_from_slice(&theirs.flags);
        if !(ours.first.is_empty() && theirs.first.is_empty()) {
            if ours.first.is_empty() {
                ours.first.extend(0..base);
            }
            match theirs.first.is_empty() {
                true => ours.first.extend((0..theirs.process.len() as u32).map(|op| base_micros + op)),
                false => ours.first.extend(theirs.first.iter().map(|first| base_micros + first)),
            }
        }
        ours.start.extend_from_slice(&theirs.start);
        ours.end.extend_from_slice(&theirs.end);
        ours.micro_function.extend_from_slice(&theirs.micro_function);
        if is_identity(&keys) && is_identity(&locks) {
            ours.micro_object.extend_from_slice(&theirs.micro_object);
        } else if locks.is_empty() {
            ours.micro_object.extend(theirs.micro_object.iter().map(|&key| keys[key as usize]));
        } else {
            let objects = theirs.micro_function.iter().zip(&theirs.micro_object);
            ours.micro_object.extend(objects.map(|(function, &object)| {
                let ids = if function.is_sync() { &locks } else { &keys };
                ids[object as usize]
            }));
        }
        match rows.is_empty() {
            true => ours.micro_value.extend_from_slice(&theirs.micro_value),
            false => ours.micro_value.extend(theirs.micro_value.iter().map(|&of| value(of))),
        }

        let moved = |op: OpId| OpId(base + op.0);
        let replica = |replica: ReplicaId| ReplicaId(replicas[replica.index()]);
        self.details.absorb(&other.details, |op| Some(moved(op)), value, replica);
        self.open.absorb(&other.open, moved, value);
        self.run.versions_skip |= other.run.versions_skip;
        self.details.lines.absorb(base, lines, &other.details.lines);
        if self.in_flight.calls().is_empty() {
            self.busy.go_on(&self.columns, self.names.processes.len());
        }
        other.empty();
        true
    }

    /// Forgets everything, but keeps the capacity of the columns and the names.
    fn empty(&mut self) {
        let Self { mut columns, names: Dictionary { mut processes, mut keys, .. }, .. } =
            std::mem::take(self);
        columns.clear();
        processes.clear();
        keys.clear();
        *self =
            Self { columns, names: Dictionary { processes, keys, ..Dictionary::default() }, ..Self::new() };
    }

    /// True if there is nothing but operations.
    fn is_plain(&self) -> bool {
        self.events.is_empty()
            && self.logs.is_empty()
            && self.in_flight.calls().is_empty()
            && self.run.spec.is_none()
            && self.header.is_empty()
    }
}

impl Details {
    /// Adds the details of those operations of another builder that `moved` gives an id here.
    pub(super) fn absorb(
        &mut self,
        other: &Self,
        moved: impl Fn(OpId) -> Option<OpId>,
        value: impl Fn(Value) -> Value,
        replica: impl Fn(ReplicaId) -> ReplicaId,
    ) {
        let Self {
            replica_of,
            stamps,
            hint_of,
            returned_of,
            until_of,
            level_of,
            version_of,
            impossible,
            deletes,
            // Each operation brings its line.
            lines: _,
            // Only a finished history has these.
            lease_of: _,
            settled_versions: _,
            drains: _,
            latest: _,
        } = other;

        for (op, stamp) in (0..).map(OpId).zip(&stamps.0) {
            let Some(op) = moved(op) else { continue };
            *self.stamps.of_mut(op) = Stamp { clock: stamp.clock.map(&value), ..*stamp };
        }
        self.replica_of.extend(replica_of.iter().filter_map(|(&op, &at)| Some((moved(op)?, replica(at)))));
        self.hint_of.extend(hint_of.iter().filter_map(|(&op, &hint)| Some((moved(op)?, hint))));
        self.returned_of.extend(returned_of.iter().filter_map(|(&op, &of)| Some((moved(op)?, value(of)))));
        self.until_of.extend(until_of.iter().filter_map(|(&op, &until)| Some((moved(op)?, until))));
        self.level_of.extend(level_of.iter().filter_map(|(&op, &level)| Some((moved(op)?, level))));
        self.version_of.extend(version_of.iter().filter_map(|(op, version)| Some((moved(op)?, version))));
        self.impossible
            .extend(impossible.iter().filter_map(|(op, reason)| Some((moved(*op)?, reason.clone()))));
        self.deletes.extend(deletes.iter().filter_map(|&op| moved(op)));
    }
}

/// Whether all ids stay the same. This is the case when a few processes or keys take turns.
fn is_identity(ids: &[u32]) -> bool {
    ids.iter().zip(0..).all(|(&id, place)| id == place)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::lines::Lines;
    use crate::history::{Datum, EventKind, Function, History, Micro, Operation, Outcome};
    use proptest::prelude::*;

    /// Pushes an operation whose parts all depend on `i`.
    fn push(builder: &mut HistoryBuilder, i: i64, timed: bool) {
        let process =
            if i % 3 == 0 { builder.process_int(i % 5) } else { builder.process_text("a long name") };
        let (start, end) = if timed { (Some(10 * i), Some(10 * i + 1)) } else { (None, None) };
        let text = format!("a text of its own {}", i % 7);
        let value = if i % 2 == 0 { builder.int(i) } else { builder.datum(&Datum::text(&text)) };
        let key = builder.key_text(if i % 4 == 0 { "x" } else { "a key that is long" });
        let (function, micros) = match i % 6 {
            5 => {
                let lock = builder.int(i % 4);
                let lock = builder.lock(lock);
                (Function::Acquire, vec![Micro::sync(Function::Acquire, lock)])
            }
            4 => (
                Function::Cas,
                vec![Micro::new(Function::Read, key, value), Micro::new(Function::Write, key, value)],
            ),
            _ => (Function::Write, vec![Micro::new(Function::Write, key, value)]),
        };
        let outcome = if i % 11 == 0 { Outcome::Info } else { Outcome::Ok };
        let line = (i + i / 4 + 1).unsigned_abs();
        let operation = Operation { start, end, outcome, line, ..Operation::new(process, function, &micros) };
        let op = builder.push(&operation).unwrap();
        if i % 5 == 0 {
            builder.set_hint(op, i);
            let replica = builder.text("a replica far away");
            let replica = builder.replica(replica);
            builder.set_replica(op, replica);
        }
    }

    fn shown(history: &History) -> String {
        use std::fmt::Write;
        let mut text = format!("{:?} {:?} {:?}", history.columns, history.order, history.details.lines);
        for op in (0..history.len()).map(OpId::from_index) {
            let (replica, hint) = (history.details.replica_of.get(&op), history.details.hint_of.get(&op));
            write!(text, "{replica:?} {hint:?} ").unwrap();
        }
        for names in
            [&history.names.processes, &history.names.keys, &history.names.locks, &history.names.replicas]
        {
            let names = (0..names.len()).map(|id| history.names.values.display(names.get(id)));
            write!(text, "{:?}", names.collect::<Vec<_>>()).unwrap();
        }
        text + &history.names.values.len().to_string()
    }

    #[test]
    fn pieces_make_the_same_history() {
        for timed in [true, false] {
            for sizes in [[40, 0, 0], [4, 1, 35], [0, 20, 20], [5, 30, 5]] {
                let (mut whole, mut joined, mut next) = (HistoryBuilder::new(), HistoryBuilder::new(), 0);
                for size in sizes {
                    let mut piece = HistoryBuilder::new();
                    for i in next..next + size {
                        push(&mut whole, i, timed);
                        push(&mut piece, i, timed);
                    }
                    next += size;
                    joined.absorb(piece).unwrap();
                }
                assert_eq!(shown(&joined.finish().unwrap()), shown(&whole.finish().unwrap()));
            }
        }
    }

    proptest! {
        /// Process, distance to the operation before, duration, outcome; and where pieces end.
        #[test]
        fn who_is_busy_is_seen_across_pieces(
            ops in prop::collection::vec((0..3_i64, 0..4_i64, 0..3_i64, 0..6_u8), 0..24),
            size in 1..8_usize,
        ) {
            let mut start = 0;
            let timed: Vec<_> = ops
                .into_iter()
                .map(|(process, after, lasts, outcome)| {
                    start += after;
                    (process, start, start + lasts, outcome)
                })
                .collect();
            let push = |builder: &mut HistoryBuilder, &(process, start, end, outcome): &(i64, i64, i64, u8)| {
                let (process, key) = (builder.process_int(process), builder.anonymous_key());
                let micros = [Micro::new(Function::Read, key, Value::NULL)];
                let outcome = if outcome == 0 { Outcome::Info } else { Outcome::Ok };
                let times = Operation { start: Some(start), end: Some(end), outcome, ..Operation::new(process, Function::Read, &micros) };
                builder.push(&times).unwrap();
            };
            let (mut whole, mut joined) = (HistoryBuilder::new(), HistoryBuilder::new());
            timed.iter().for_each(|op| push(&mut whole, op));
            for piece in timed.chunks(size) {
                let mut builder = HistoryBuilder::new();
                piece.iter().for_each(|op| push(&mut builder, op));
                joined.absorb(builder).unwrap();
            }
            let told = |builder: HistoryBuilder| {
                let history = builder.finish().map_err(|error| error.to_string())?;
                Ok::<_, String>((history.apart, format!("{:?}", history.order)))
            };
            prop_assert_eq!(told(joined), told(whole));
        }
    }

    #[test]
    fn what_is_no_plain_operation_is_refused() {
        let mut here = HistoryBuilder::new();
        push(&mut here, 1, true);
        let mut untimed = HistoryBuilder::new();
        push(&mut untimed, 2, false);
        let mut eventful = HistoryBuilder::new();
        eventful.push_event(EventKind::Crash, None);
        let mut headed = HistoryBuilder::new();
        headed.set_spec("queue");
        push(&mut headed, 2, true);
        for other in [untimed, eventful, headed] {
            let length = other.len();
            assert_eq!(here.absorb(other).unwrap_err().len(), length);
            assert_eq!(here.len(), 1);
        }
        assert_eq!(here.finish().unwrap().len(), 1);
    }

    #[test]
    fn lines_keep_their_runs() {
        let mut lines = Lines::default();
        let mut piece = Lines::default();
        for op in 0..4 {
            lines.push(OpId(op), u64::from(op) + 3);
            piece.push(OpId(op), u64::from(op) + 7);
        }
        lines.absorb(4, 0, &piece);
        assert_eq!((0..8).map(|op| lines.get(OpId(op))).collect::<Vec<_>>(), (3..11).collect::<Vec<_>>());
        assert_eq!(format!("{lines:?}").matches("),").count(), 0, "one run");
    }
}
