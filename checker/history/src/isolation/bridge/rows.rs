//! `select count(*)` as a scan whose rows were not recorded.
//!
//! "The row matches" is a register, called a cell here. Whoever writes the row writes the cell too. A count reads each cell, and
//! `true` must come out as often as the count says. A history satisfies a level if it does so for some [`Choice`] of these reads.

use super::counts::all_keys;
use super::keys::Keys;
use super::kinds::Kind;
use super::looks::counted;
use super::{NotTransactions, name_of, number};
use crate::history::{Function, History, KeyId, OpId, Outcome, Value};
use rustc_hash::FxHashMap;
use tribunal_transactions::history::Builder;
use tribunal_transactions::level::{Isolation, Level};

/// The most reads of cells that all counts together may need.
const READS: usize = 1 << 25;

/// For each count and each of its open cells: whether the row matched. `None` leaves the read out.
pub type Choice = Vec<Vec<Option<bool>>>;

/// A count of a transaction that committed.
#[derive(Debug)]
pub struct Count {
    pub op: OpId,
    /// Its place among the steps of the transaction, and its key.
    pub step: usize,
    pub key: KeyId,
    /// The cells that other transactions may have changed, in the order of the rows' names.
    pub open: Vec<u32>,
    /// How many of these must be true. No choice fits if it is negative.
    pub wanted: i64,
}

#[derive(Debug)]
struct Cell {
    count: KeyId,
    first: bool,
    /// Two transactions that write the other value, as far as there are any.
    changers: [Option<OpId>; 2],
}

/// The counts of a history, and the cells that they read.
#[derive(Debug, Default)]
pub struct Rows {
    pub counts: Vec<Count>,
    cells: Vec<Cell>,
    /// For a step that writes a row: its cells, each with its new value.
    writes: FxHashMap<(OpId, usize), Vec<(u32, bool)>>,
    /// For a step that counts: its place in `counts`.
    places: FxHashMap<(OpId, usize), usize>,
}

impl Rows {
    /// O(counts · rows).
    ///
    /// # Errors
    /// If a counted row is no register, a count is no integer, or the counts and rows are too many.
    pub(crate) fn of(history: &History) -> Result<Self, NotTransactions> {
        let (mut rows, keys) = (Self::default(), Keys::new(history));
        let cells = rows.find_cells(history, &keys)?;
        let (mut own, mut reads) = (FxHashMap::default(), 0);
        for op in history.ops().filter(|&op| history.outcome(op) == Outcome::Ok) {
            own.clear();
            for (step, micro) in history.micros(op).enumerate() {
                own.extend(rows.writes.get(&(op, step)).into_iter().flatten().copied());
                let key = micro.key().filter(|_| micro.value.is_known());
                let Some((key, cells)) = key.and_then(|key| Some((key, cells.get(&key)?))) else { continue };
                let mut wanted = number(history, micro.value)
                    .filter(|_| micro.value != Value::NULL)
                    .ok_or_else(|| NotTransactions::NoNumber {
                        key: name_of(history, key.0),
                        value: history.values().display(micro.value),
                        op,
                    })?;
                let mut open = Vec::new();
                for at in cells.clone() {
                    let Cell { first, changers, .. } = rows.cells[at as usize];
                    let is_fixed = changers.iter().flatten().all(|&other| other == op);
                    match own.get(&at).copied().or(is_fixed.then_some(first)) {
                        Some(matches) => wanted = wanted.saturating_sub(matches.into()),
                        None => open.push(at),
                    }
                }
                reads += open.len();
                if reads > READS {
                    return Err(NotTransactions::Other(format!(
                        "the counts times the rows that change are more than {READS}; record \"start_ts\" and \"commit_ts\", or count less often"
                    )));
                }
                rows.places.insert((op, step), rows.counts.len());
                rows.counts.push(Count { op, step, key, open, wanted });
            }
        }
        Ok(rows)
    }

    /// Like `of`, for one level. Repeatable read does not check what a count missed, so it may miss a row that is
    /// certainly there.
    pub fn at(history: &History, level: Level) -> Result<Self, NotTransactions> {
        let mut rows = Self::of(history)?;
        for count in rows.counts.iter_mut().filter(|_| level.isolation() == Isolation::RepeatableRead) {
            let found = history.micros(count.op).nth(count.step).and_then(|step| number(history, step.value));
            count.wanted = count.wanted.max(found.unwrap_or(0).min(0));
        }
        Ok(rows)
    }

    /// Makes the cells and their writes. Returns the cells of each key that counts.
    fn find_cells(
        &mut self,
        history: &History,
        keys: &Keys<'_>,
    ) -> Result<FxHashMap<KeyId, std::ops::Range<u32>>, NotTransactions> {
        let looks: Vec<_> = all_keys(history).filter_map(|key| Some((key, counted(history, key)?))).collect();
        let is_row = |&key: &KeyId| {
            keys.kind(key) != Kind::Table && !keys.meant(key).1 && counted(history, key).is_none()
        };
        let (mut ranges, mut of_row) = (FxHashMap::default(), vec![Vec::new(); history.key_count()]);
        for (count, look) in &looks {
            let name = |key| Some((look.row(&history.values().get(history.key_name(key))?)?, key));
            let mut named: Vec<_> = all_keys(history).filter(is_row).filter_map(name).collect();
            named.sort_unstable();
            let begin = self.cells.len() as u32;
            for (name, row) in named {
                if keys.kind(row) != Kind::Register {
                    return Err(NotTransactions::Other(format!(
                        "{name} is counted, and is no register; counts are about rows with single values"
                    )));
                }
                of_row[row.index()].push((self.cells.len() as u32, look));
                let first = keys.is_match(look, row, keys.initial(row));
                self.cells.push(Cell { count: *count, first, changers: [None; 2] });
            }
            ranges.insert(*count, begin..self.cells.len() as u32);
        }
        for op in history.ops().filter(|&op| history.answer(op) != Some(false)) {
            for (step, micro) in
                history.micros(op).enumerate().filter(|one| one.1.function == Function::Write)
            {
                let Some((row, _)) = micro.key().map(|key| keys.meant(key)) else { continue };
                for &(at, look) in &of_row[row.index()] {
                    let (matches, cell) =
                        (keys.is_match(look, row, micro.value), &mut self.cells[at as usize]);
                    if matches != cell.first && cell.changers[0] != Some(op) {
                        cell.changers = [Some(op), cell.changers[0]];
                    }
                    self.writes.entry((op, step)).or_default().push((at, matches));
                }
            }
        }
        Ok(ranges)
    }

    /// The choice that gives this value to every read.
    pub fn choice(&self, of: Option<bool>) -> Choice {
        self.counts.iter().map(|count| vec![of; count.open.len()]).collect()
    }

    /// The open cells of a count that real time settles, if a transaction sees all that had ended before it began. A write may be
    /// seen unless it began too late, or another one came after it and before the count. O(n).
    pub fn by_time(&self, history: &History, count: &Count) -> Vec<Option<bool>> {
        let others = || {
            let counts = |&op: &OpId| op != count.op && history.outcome(op) != Outcome::Fail;
            history.ops().filter(counts).filter(|&op| history.start(op) <= history.end(count.op)).flat_map(
                |op| {
                    let writes =
                        (0..history.micros(op).len()).filter_map(move |step| self.writes.get(&(op, step)));
                    writes.flatten().map(move |&(at, matches)| (op, at as usize, matches))
                },
            )
        };
        let ends_before = |op: OpId, time| history.outcome(op) == Outcome::Ok && Some(history.end(op)) < time;
        let mut latest = vec![None; self.cells.len()];
        for (op, at, _) in others().filter(|write| ends_before(write.0, Some(history.start(count.op)))) {
            latest[at] = latest[at].max(Some(history.start(op)));
        }
        // For each cell: whether it may be false, and whether it may be true.
        let first = |(cell, latest): (&Cell, &Option<i64>)| {
            [!cell.first, cell.first].map(|is| is && latest.is_none())
        };
        let mut may_be: Vec<[bool; 2]> = self.cells.iter().zip(&latest).map(first).collect();
        for (_, at, matches) in others().filter(|write| !ends_before(write.0, latest[write.1])) {
            may_be[at][usize::from(matches)] = true;
        }
        count.open.iter().map(|&at| may_be[at as usize]).map(|[no, yes]| (no != yes).then_some(yes)).collect()
    }

    /// Each transaction that changes what a key counts, with the count after it. The first item is the count at the start.
    pub fn sums(&self, history: &History, key: KeyId, order: &[OpId]) -> Vec<(Option<OpId>, i64)> {
        let mut cells: Vec<bool> = self.cells.iter().map(|cell| cell.first).collect();
        let mut sum = self.cells.iter().filter(|cell| cell.count == key && cell.first).count() as i64;
        let mut sums = vec![(None, sum)];
        for &op in order {
            let before = sum;
            let writes = (0..history.micros(op).len()).filter_map(|step| self.writes.get(&(op, step)));
            for &(at, matches) in writes.flatten().filter(|write| self.cells[write.0 as usize].count == key) {
                sum += i64::from(matches) - i64::from(std::mem::replace(&mut cells[at as usize], matches));
            }
            sums.extend((sum != before).then_some((Some(op), sum)));
        }
        sums
    }
}

/// Adds the reads and writes of cells to a history. Cells that nobody reads are left out.
pub(super) struct Cells<'a> {
    rows: &'a Rows,
    choice: &'a Choice,
    /// The key of each cell that is read.
    keys: Vec<Option<u32>>,
    /// For each count: the position of its first read in its transaction.
    pub positions: Vec<u32>,
}

impl<'a> Cells<'a> {
    /// `free` is the first key that the history does not use.
    pub(super) fn begin(rows: &'a Rows, choice: &'a Choice, free: u32, builder: &mut Builder) -> Self {
        let mut keys = vec![None; rows.cells.len()];
        for (count, chosen) in rows.counts.iter().zip(choice) {
            for (&at, _) in count.open.iter().zip(chosen).filter(|one| one.1.is_some()) {
                keys[at as usize] = Some(free + at);
            }
        }
        for (key, cell) in keys.iter().zip(&rows.cells) {
            key.iter().for_each(|&key| builder.initial_of(key, bits(cell.first)));
        }
        Self { rows, choice, keys, positions: vec![0; rows.counts.len()] }
    }

    /// Adds what a step does to cells.
    pub(super) fn push(&mut self, builder: &mut Builder, op: OpId, step: usize) {
        for &(at, matches) in self.rows.writes.get(&(op, step)).into_iter().flatten() {
            self.keys[at as usize].iter().for_each(|&key| builder.write(key, bits(matches)));
        }
        let Some(&place) = self.rows.places.get(&(op, step)) else { return };
        self.positions[place] = builder.position();
        for (&at, chosen) in self.rows.counts[place].open.iter().zip(&self.choice[place]) {
            match self.keys[at as usize].zip(*chosen) {
                Some((key, true)) => builder.read(key, bits(true)),
                Some((key, false)) => builder.miss(key, bits(false)),
                None => {}
            }
        }
    }
}

/// The value of a cell.
pub fn bits(matches: bool) -> u64 {
    if matches { Value::TRUE } else { Value::FALSE }.bits()
}
