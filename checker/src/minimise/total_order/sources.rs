//! Which operations may have written the value that an operation of a core reads.
//!
//! # Problem
//! A core must hold every write that one of its reads may have read from, and every write that a mismatched cas may have
//! found. Where values repeat these are far too many, and nearly all of them were overwritten long before.
//!
//! # Rule
//! By real time, a read of `v` did not read from a write that starts after the read. It also did not read from a write that is
//! *overruled*: another operation of the core starts after that write ends, and ends before the read. This other operation is a
//! write to the key, or a read or cas that finds another value there. For a mismatched cas, only writes overrule.
//!
//! ```text
//! W(1)  ├──┤                         did not write what the read returned: W(2) overrules it
//! W(2)        ├──┤
//! W(1)              ├──┤             may have written it
//! R(1)                     ├──┤
//! W(1)                           ├──┤   comes too late
//! ```
//!
//! # Why it is correct
//! In any view of the whole history, the overruling operation lies between the write and the read, and the value was written
//! again after it. The overruling operation is in the core, so the core stays inconsistent if the write is added back.
//!
//! In a long history only the [`recent`] operations are looked at. An operation that may have read from an earlier write is then
//! left out of the core.
//!
//! # Complexity
//! Preparation takes O(m log m) for m operations. The writes of a value are examined backwards, from the last one that is early
//! enough, until all earlier ones are overruled.

use crate::history::{History, KeyId, OpId, Outcome, Value};
use crate::model::Model;
use crate::problem::interval;
use crate::sort;
use crate::sync;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// A register and a value.
pub(crate) type Cell = (KeyId, Value);

/// Of some operations in the order of their calls, those since the last `count` completed writes. Also returns a horizon: all others
/// ended before it.
pub(super) fn recent(history: &History, model: Model, ops: &[OpId], count: usize) -> (Vec<OpId>, i64) {
    let writes = |op: &&OpId| history.outcome(**op) == Outcome::Ok && write(history, **op).is_some();
    let first = ops.iter().rev().filter(writes).nth(count).filter(|_| rules_out(model));
    let horizon = first.map_or(i64::MIN, |&first| interval(history, model, first).0);
    (sync::filter(ops, |op| interval(history, model, op).1.is_none_or(|end| end >= horizon)), horizon)
}

/// Whether the real time of a model can rule out writes as sources of a read.
fn rules_out(model: Model) -> bool {
    matches!(model, Model::Linearizable | Model::Strict)
}

/// The writes of a part, by what they write.
pub(crate) struct Sources<'a> {
    history: &'a History,
    /// The model, if it [rules out](rules_out) writes.
    model: Option<Model>,
    /// Writes that ended before this moment may be missing.
    pub horizon: i64,
    writers: FxHashMap<Cell, Writers>,
    /// All writes to the key of each mismatched cas.
    of_key: FxHashMap<KeyId, Writers>,
    /// Operations whose results are cut off. They overrule nothing.
    pending: FxHashSet<OpId>,
}

/// The writes of one value, or to one key.
#[derive(Default)]
struct Writers {
    /// (start, end, operation), ascending.
    list: Vec<(i64, i64, OpId)>,
    /// The latest end up to each.
    latest: Vec<i64>,
    /// The writes that never ended. Time cannot rule them out.
    open: Vec<(i64, i64, OpId)>,
}

impl Writers {
    fn push(&mut self, write: (i64, i64, OpId)) {
        if write.1 == i64::MAX { self.open.push(write) } else { self.list.push(write) }
    }
}

impl<'a> Sources<'a> {
    /// The writes among `operations`.
    pub(crate) fn new(history: &'a History, model: Model, operations: &[OpId], pending: &[OpId]) -> Self {
        let model = Some(model).filter(|&model| rules_out(model));
        let pending = pending.iter().copied().collect();
        let exact = operations.iter().filter(|&&op| mismatched(history, op));
        let of_key = exact.filter_map(|&op| Some((history.micro(op).key()?, Writers::default()))).collect();
        let mut sources =
            Self { history, model, horizon: i64::MIN, writers: FxHashMap::default(), of_key, pending };
        for &op in operations {
            if let Some(cell) = write(history, op) {
                let (start, end) = sources.span(op);
                sources.writers.entry(cell).or_default().push((start, end, op));
                if let Some(writers) = sources.of_key.get_mut(&cell.0) {
                    writers.push((start, end, op));
                }
            }
        }
        for Writers { list, latest, open } in sources.writers.values_mut().chain(sources.of_key.values_mut())
        {
            list.sort_by_rank();
            open.sort_by_rank();
            latest.extend(list.iter().scan(i64::MIN, |latest, write| {
                *latest = write.1.max(*latest);
                Some(*latest)
            }));
        }
        sources
    }

    /// The interval, as far as it shows who wrote what.
    fn span(&self, op: OpId) -> (i64, i64) {
        self.model.map_or((i64::MIN, i64::MAX), |model| {
            let (start, end) = interval(self.history, model, op);
            (start, end.unwrap_or(i64::MAX))
        })
    }

    /// `members` without the operations that lack a write which they may have read from (or found, for a mismatched cas). `None`
    /// if that takes more steps than `effort` has left.
    pub(crate) fn supported(&self, mut members: Vec<OpId>, effort: &mut u64) -> Option<Vec<OpId>> {
        loop {
            *effort = effort.checked_sub(members.len() as u64 / 4)?;
            let overruling = Overruling::new(self, &members);
            let inside: FxHashSet<OpId> = members.iter().copied().collect();
            let before = members.len();
            let is_inside = |source: OpId| inside.contains(&source);
            members.retain(|&op| self.of(op, &overruling).is_some_and(|mut sources| sources.all(is_inside)));
            if members.len() == before {
                return Some(members);
            }
        }
    }

    /// The seeds with all that they may have read from or, if mismatched, found; `None` if that takes more steps than
    /// `effort` has left, or goes beyond the horizon.
    pub(crate) fn closure(
        &self,
        seeds: impl Iterator<Item = OpId>,
        effort: &mut u64,
    ) -> Option<FxHashSet<OpId>> {
        let mut members: Vec<OpId> = seeds.collect();
        let mut inside: FxHashSet<OpId> = members.iter().copied().collect();
        loop {
            *effort = effort.checked_sub(members.len() as u64 / 4)?;
            let overruling = Overruling::new(self, &members);
            let before = members.len();
            for index in 0..before {
                for source in self.of(members[index], &overruling)? {
                    if inside.insert(source) {
                        members.push(source);
                    }
                }
            }
            if members.len() == before {
                return Some(inside);
            }
        }
    }

    /// The writes that the operation may have read from or, if it is mismatched, found. `None` if some may lie beyond the horizon.
    fn of(&self, op: OpId, overruling: &Overruling) -> Option<impl Iterator<Item = OpId>> {
        let (start, end) = self.span(op);
        let (since, writers) = if mismatched(self.history, op) {
            let key = self.history.micro(op).key();
            let since = key.map_or(i64::MAX, |key| overruling.written_since(key, start));
            (since, key.and_then(|key| self.of_key.get(&key)))
        } else {
            let cell = read(self.history, op);
            let since = cell.map_or(i64::MAX, |cell| overruling.since(cell, start));
            (since, cell.and_then(|cell| self.writers.get(&cell)))
        };
        let early = move |list: &[(i64, i64, OpId)]| list.partition_point(|write| write.0 <= end);
        let back = writers.into_iter().flat_map(move |Writers { list, latest, open }| {
            let rows = list[..early(list)].iter().zip(latest).rev();
            let ended = rows.take_while(move |(_, latest)| **latest >= since).map(|(write, _)| write);
            ended.filter(move |write| write.1 >= since).chain(&open[..early(open)])
        });
        (since >= self.horizon).then(|| back.filter(move |write| write.2 != op).map(|write| write.2))
    }
}

/// The operations that overrule earlier writes, by key.
#[derive(Default)]
struct Overruling(FxHashMap<KeyId, Vec<Row>>);

/// The latest starts among the operations that end no later than this one.
#[derive(Clone, Copy)]
struct Row {
    end: i64,
    /// Of a write.
    write: i64,
    /// Of a read, and what it found.
    read: (i64, Value),
    /// Of a read that found something else.
    other: i64,
}

impl Overruling {
    fn new(sources: &Sources<'_>, members: &[OpId]) -> Self {
        let mut keys = Self::default();
        if sources.model.is_none() {
            return keys;
        }
        let history = sources.history;
        for &op in members {
            if history.outcome(op) != Outcome::Ok || sources.pending.contains(&op) {
                continue;
            }
            let (start, end) = sources.span(op);
            let mut row = Row { end, write: i64::MIN, read: (i64::MIN, Value::NULL), other: i64::MIN };
            let key = match (write(history, op), read(history, op)) {
                (Some((key, _)), _) => {
                    row.write = start;
                    key
                }
                (None, Some((key, value))) => {
                    row.read = (start, value);
                    key
                }
                (None, None) => continue,
            };
            keys.0.entry(key).or_default().push(row);
        }
        for rows in keys.0.values_mut() {
            sort::by(rows, |a, b| (a.end, a.write, a.read.0).cmp(&(b.end, b.write, b.read.0)));
            for index in 1..rows.len() {
                let before = rows[index - 1];
                let row = &mut rows[index];
                row.write = row.write.max(before.write);
                let (late, early) = if row.read.0 > before.read.0 {
                    (row.read, before.read)
                } else {
                    (before.read, row.read)
                };
                row.read = late;
                row.other = if early.1 == late.1 { before.other } else { early.0.max(before.other) };
            }
        }
        keys
    }

    /// Writes that end before this moment were overruled for an operation that reads the cell from `start` on.
    fn since(&self, (key, value): Cell, start: i64) -> i64 {
        let latest = |row: &Row| row.write.max(if row.read.1 == value { row.other } else { row.read.0 });
        self.before(key, start).map_or(i64::MIN, latest)
    }

    /// Writes that end before this moment were overwritten before `start`.
    fn written_since(&self, key: KeyId, start: i64) -> i64 {
        self.before(key, start).map_or(i64::MIN, |row| row.write)
    }

    /// The summary of the operations on the key that end before `start`.
    fn before(&self, key: KeyId, start: i64) -> Option<&Row> {
        let rows = self.0.get(&key)?;
        rows[..rows.partition_point(|row| row.end < start)].last()
    }
}

/// What an operation reads, if that is known.
pub(super) fn read(history: &History, op: OpId) -> Option<Cell> {
    Some((history.micro(op).key()?, history.effect(op).found?))
}

/// What an operation writes.
pub(super) fn write(history: &History, op: OpId) -> Option<Cell> {
    Some((history.micro(op).key()?, history.effect(op).left?))
}

/// Whether it is a cas that answered "mismatch".
pub(super) fn mismatched(history: &History, op: OpId) -> bool {
    history.effect(op).mismatched
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spec::SpecKind;
    use crate::testing::of_kind;
    use proptest::strategy::{Strategy, ValueTree};
    use proptest::test_runner::TestRunner;
    use tribunal_tiers::cases;

    #[test]
    fn what_has_its_sources_among_recent_operations_has_them_all() {
        let (mut runner, histories) =
            (TestRunner::deterministic(), of_kind(SpecKind::Register, 16, Some(true)));
        let (model, mut cut_off) = (Model::Linearizable, 0);
        for _ in 0..cases(200, 1000) {
            let history = histories.new_tree(&mut runner).unwrap().current();
            let all = sort::sorted(history.ops(), |op| history.start(op));
            let (ops, horizon) = recent(&history, model, &all, 1);
            let (mut near, whole) =
                (Sources::new(&history, model, &ops, &[]), Sources::new(&history, model, &all, &[]));
            let supported =
                |sources: &Sources<'_>, ops: &[OpId]| sources.supported(ops.to_vec(), &mut { u64::MAX });
            let careless = supported(&near, &ops).unwrap();
            cut_off += u32::from(supported(&whole, &careless) != Some(careless));
            near.horizon = horizon;
            let closures = ops.iter().filter_map(|&op| near.closure([op].into_iter(), &mut { u64::MAX }));
            for part in closures.map(Vec::from_iter).chain(supported(&near, &ops)) {
                assert_eq!(supported(&whole, &part), Some(part), "{history:#?}");
            }
        }
        assert!(cut_off > 0, "the horizon never mattered");
    }
}
