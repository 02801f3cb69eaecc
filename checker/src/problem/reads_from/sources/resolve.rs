//! Looks up the writers of the value that each operation read, on all threads. Rows are numbered like the history's operations.

use super::{INITIAL, NONE, Sources, UNKNOWN};
use crate::history::{History, KeyId, OpId, Value};
use crate::problem::reads_from::draft::{Draft, Kind, Row};
use crate::problem::versions::index::{Candidates, VersionIndex};
use hashbrown::HashTable;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use std::hash::BuildHasher;
use tribunal_base::threads;

/// The rows that one thread takes at a time. There is also one table for this many rows, so that it fits into a cache.
const BLOCK: usize = 1 << 14;

/// The source of every row that reads. Removes the `info` writes that nothing may have read.
pub(in crate::problem::reads_from) fn resolve(
    history: &History,
    draft: &mut Draft,
    index: Option<&VersionIndex<'_>>,
) -> Sources {
    let by_version =
        |at: u32| index?.candidates(OpId(at)).filter(|candidates| is_narrow(history, at, candidates));
    let rows = &*draft;
    let needs_values =
        |at: usize| rows[at].is_some_and(|row| row.kind.reads()) && by_version(at as u32).is_none();
    let mut of = match index {
        Some(_) => threads::tabulate(draft.len(), |at| {
            by_version(at as u32).map_or(NONE, |found| only(at as u32, &found))
        }),
        None => Vec::new(),
    };
    let are_all_named = index.is_some() && (0..draft.len()).all(|at| of[at] != NONE || !needs_values(at));
    let writers =
        if are_all_named { Writers::unindexed(history, draft) } else { Writers::new(history, draft) };
    of = threads::tabulate(draft.len(), |at| match draft[at].filter(|row| row.kind.reads()) {
        None => NONE,
        Some(row) => of
            .get(at)
            .copied()
            .filter(|&source| source != NONE)
            .unwrap_or_else(|| writers.only(at as u32, row)),
    });

    let is_special = |at: usize| of[at] == UNKNOWN || draft[at].is_some_and(|row| row.is_unanswered);
    let special = threads::filter_map(draft.len(), |at| {
        draft[at].filter(|_| is_special(at)).map(|row| (at as u32, row))
    });
    let mut sources = Sources::known(of);
    sources.classify(&writers, &special, &by_version);

    let unanswered = special.iter().filter(|(_, row)| row.is_unanswered && row.kind.writes());
    sources.drop_unread(draft, &unanswered.map(|&(at, _)| at).collect::<Vec<u32>>());
    sources
}

/// Whether the version of an operation leaves it few sources. A cas may have found any write of its value that has no version.
fn is_narrow(history: &History, at: u32, candidates: &Candidates<'_>) -> bool {
    candidates.unversioned.is_empty() || history.effect(OpId(at)).left.is_none()
}

/// The source that a version names, or [`UNKNOWN`] unless there is exactly one.
#[inline]
fn only(at: u32, candidates: &Candidates<'_>) -> u32 {
    let mut others = candidates.all().filter(|&source| source != Some(OpId(at)));
    match (others.next(), others.next()) {
        (Some(source), None) => source.map_or(INITIAL, |write| write.0),
        _ => UNKNOWN,
    }
}

/// The first row that writes each value.
struct Writers<'a> {
    history: &'a History,
    draft: &'a Draft,
    /// The writer of each number, or [`NONE`], if all written values are different small numbers. Then there are no tables.
    by_number: Option<Vec<u32>>,
    /// A power of two of them. An entry also says whether other rows write the value.
    tables: Vec<HashTable<(u32, bool)>>,
}

impl<'a> Writers<'a> {
    /// It knows what each row writes, but cannot look up a value.
    fn unindexed(history: &'a History, draft: &'a Draft) -> Self {
        Self { history, draft, by_number: None, tables: Vec::new() }
    }

    fn new(history: &'a History, draft: &'a Draft) -> Self {
        let mut writers = Self::unindexed(history, draft);
        writers.by_number = writers.by_number();
        if writers.by_number.is_some() {
            return writers;
        }

        let blocks = draft.len().div_ceil(BLOCK);
        let count = blocks.next_power_of_two().min(1 << 8);

        let hashed = threads::map_numbers(blocks, |block| {
            let mut by_table = vec![Vec::new(); count];
            for at in (block * BLOCK..draft.len()).take(BLOCK) {
                if let Some(cell) = writers.written(at as u32) {
                    let hash = hash(cell);
                    by_table[table_of(hash, count)].push((at as u32, hash));
                }
            }
            by_table
        });

        writers.tables = threads::map_numbers(count, |number| {
            let mut table =
                HashTable::<(u32, bool)>::with_capacity(hashed.iter().map(|block| block[number].len()).sum());
            for &(at, short) in hashed.iter().flat_map(|block| &block[number]) {
                let is_same = |entry: &(u32, bool)| writers.written(entry.0) == writers.written(at);
                let rehash =
                    |entry: &(u32, bool)| writers.written(entry.0).map_or(0, |cell| widen(hash(cell)));
                table
                    .entry(widen(short), is_same, rehash)
                    .and_modify(|entry| entry.1 = true)
                    .or_insert((at, false));
            }
            table
        });
        writers
    }

    /// Most tests write a counter. Its neighbouring values are read at about the same time, which a hash table would scatter.
    fn by_number(&self) -> Option<Vec<u32>> {
        let mut writers = Vec::new();
        for at in 0..self.draft.len() as u32 {
            let Some((_, value)) = self.written(at) else { continue };
            let number = number(value).filter(|&number| number <= 2 * self.draft.len())?;
            if number >= writers.len() {
                writers.resize((number + 1).next_power_of_two(), NONE);
            }
            if std::mem::replace(&mut writers[number], at) != NONE {
                return None;
            }
        }
        Some(writers)
    }

    /// The first row that writes a value to a key, and whether there are others.
    #[inline]
    fn first(&self, cell: (u32, Value)) -> Option<(u32, bool)> {
        let writes_it = |at: u32| at != NONE && self.written(at) == Some(cell);
        if let Some(writers) = &self.by_number {
            return writers.get(number(cell.1)?).filter(|&&at| writes_it(at)).map(|&at| (at, false));
        }

        let hash = hash(cell);
        self.tables[table_of(hash, self.tables.len())].find(widen(hash), |entry| writes_it(entry.0)).copied()
    }

    /// The key and the value that a row writes.
    #[inline]
    fn written(&self, at: u32) -> Option<(u32, Value)> {
        let row = self.draft[at as usize]?;
        match row.kind {
            Kind::Write => Some((row.key, row.value)),
            Kind::Cas => Some((row.key, self.history.micros(OpId(at)).last()?.value)),
            Kind::Read | Kind::Sync => None,
        }
    }

    /// The source of a row that reads, or [`UNKNOWN`] unless its value has exactly one writer.
    #[inline]
    fn only(&self, at: u32, row: Row) -> u32 {
        match (self.first((row.key, row.value)), row.value == self.history.initial(KeyId(row.key))) {
            _ if row.is_mismatch => UNKNOWN,
            (None, true) => INITIAL,
            (Some((writer, false)), false) if writer != at => writer,
            _ => UNKNOWN,
        }
    }
}

#[inline]
fn number(value: Value) -> Option<usize> {
    value.as_small_int()?.try_into().ok()
}

#[inline]
fn hash(cell: (u32, Value)) -> u32 {
    FxBuildHasher.hash_one(cell) as u32
}

#[inline]
fn table_of(hash: u32, tables: usize) -> usize {
    (widen(hash) >> 40) as usize & (tables - 1)
}

#[inline]
fn widen(hash: u32) -> u64 {
    u64::from(hash).wrapping_mul(0x9E37_79B9_7F4A_7C15)
}

impl Sources {
    /// Lists the writers for those of the rows whose source is [`UNKNOWN`]. Some turn out to have one source, or none.
    fn classify<'a>(
        &mut self,
        writers: &Writers<'_>,
        rows: &[(u32, Row)],
        by_version: &impl Fn(u32) -> Option<Candidates<'a>>,
    ) {
        let mut numbers = FxHashMap::default();
        let mut classes: Vec<(Row, Vec<u32>)> = Vec::new();
        let mut mismatches: FxHashMap<u32, Vec<usize>> = FxHashMap::default();
        let mut reads = Vec::new();
        let mut versioned = Vec::new();
        for &(at, row) in rows.iter().filter(|(at, _)| self.of(*at) == UNKNOWN) {
            if let Some(candidates) = by_version(at) {
                versioned.push((at, candidates));
                continue;
            }
            let class = *numbers.entry((row.key, row.value, row.is_mismatch)).or_insert_with(|| {
                if row.is_mismatch {
                    mismatches.entry(row.key).or_default().push(classes.len());
                }
                classes.push((row, Vec::new()));
                classes.len() - 1
            });
            reads.push((at, class as u32));
        }
        if reads.is_empty() && versioned.is_empty() {
            return;
        }

        for at in 0..self.of.len() as u32 {
            let Some((key, value)) = writers.written(at) else { continue };
            for &class in numbers
                .get(&(key, value, false))
                .into_iter()
                .chain(mismatches.get(&key).into_iter().flatten())
            {
                let (row, members) = &mut classes[class];
                members.extend(((row.value == value) != row.is_mismatch).then_some(at));
            }
        }

        for (row, members) in classes {
            let is_initial = row.value == writers.history.initial(KeyId(row.key));
            self.writers
                .extend(members.into_iter().chain((is_initial != row.is_mismatch).then_some(INITIAL)));
            self.class_start.push(self.writers.len() as u32);
        }

        let mut known = FxHashMap::default();
        for (at, candidates) in versioned {
            let class = *known.entry(candidates.identity()).or_insert_with(|| {
                let first = self.writers.len();
                self.writers.extend(candidates.all().map(|source| source.map_or(INITIAL, |write| write.0)));
                self.writers[first..].sort_unstable();
                self.class_start.push(self.writers.len() as u32);
                self.class_start.len() as u32 - 2
            });
            reads.push((at, class));
        }
        reads.sort_unstable();

        for (at, class) in reads {
            let mut others = self.class(class).iter().copied().filter(|&writer| writer != at);
            match (others.next(), others.next()) {
                (None, _) => {
                    self.of[at as usize] = NONE;
                    self.thin_air.push(at);
                }
                (Some(only), None) => self.of[at as usize] = only,
                _ => self.open.push((at, class)),
            }
        }
    }

    /// An `info` write stays if a row that stays may read from it. It is optional unless a row that certainly happened must.
    fn drop_unread(&mut self, draft: &mut Draft, unanswered: &[u32]) {
        if unanswered.is_empty() {
            return;
        }
        let is_unanswered = |at: u32| at < UNKNOWN && draft[at as usize].is_some_and(|row| row.is_unanswered);

        let mut certain = FxHashSet::default();
        let mut sources = threads::filter_map(draft.len(), |at| {
            Some(self.of[at]).filter(|&source| is_unanswered(source) && !is_unanswered(at as u32))
        });
        while let Some(write) = sources.pop() {
            if is_unanswered(write) && certain.insert(write) {
                sources.push(self.of(write));
            }
        }
        let has_happened = |at: &u32| !is_unanswered(*at) || certain.contains(at);

        let mut optional = FxHashSet::default();
        let mut seen_classes = FxHashSet::default();
        let mut readers: Vec<u32> = self.open.iter().map(|open| open.0).filter(has_happened).collect();
        while let Some(read) = readers.pop() {
            let writers = match self.class_of(read) {
                Some(class) if seen_classes.insert(class) => self.class(class),
                _ => std::slice::from_ref(&self.of[read as usize]),
            };
            readers.extend(writers.iter().filter(|&write| !has_happened(write) && optional.insert(*write)));
        }

        self.thin_air.retain(has_happened);
        for at in unanswered.iter().filter(|at| !certain.contains(at) && !optional.contains(at)) {
            draft[*at as usize] = None;
        }
        self.optional = optional.into_iter().collect();
    }
}
