//! Refused cas calls under the models that do not order them: each must have been able to see another value than the expected one.
//!
//! # Complexity
//! One sort of the operations. A refusal that no write near it explains takes a search of its whole past.

use crate::history::{History, KeyId, OpId, Outcome, ProcessId, Value};
use crate::limits::ask;
use crate::model::refusals::Duties;
use crate::model::{Guarantees, Model};
use crate::versions::SourceRule;
use rustc_hash::{FxHashMap, FxHashSet};

/// So many writes after a refusal are looked at before those that precede it.
const NEARBY: usize = 32;

pub(crate) struct Refusals<'h> {
    history: &'h History,
    duties: Duties,
    versions: Option<SourceRule<'h>>,
    /// The writes of each key, by their depths.
    writes: FxHashMap<KeyId, Vec<OpId>>,
    /// For each operation: its place in its process, and its only possible source.
    places: Vec<usize>,
    sources: Vec<Option<OpId>>,
    /// A number that grows along every step. It is 0 for all if the steps have a cycle.
    depths: Vec<usize>,
    /// For each write, the greatest version among it and the writes to its key that are less deep.
    greatest: FxHashMap<OpId, Option<i64>>,
}

/// The first refusal that could only have seen the expected value.
pub(crate) fn first_wrong(history: &History, model: Model) -> Option<OpId> {
    let mut refusals = history.ops().filter(|&op| history.effect(op).mismatched).peekable();
    refusals.peek()?;
    let all = Refusals::new(history, model)?;
    refusals.find(|&refusal| all.is_wrong(refusal))
}

impl<'h> Refusals<'h> {
    /// `None` if the model ignores refusals.
    pub(crate) fn new(history: &'h History, model: Model) -> Option<Self> {
        let mut all = Self {
            history,
            duties: Duties::of(history, model)?,
            versions: SourceRule::new(history, model),
            writes: FxHashMap::default(),
            places: vec![0; history.len()],
            sources: Vec::new(),
            depths: Vec::new(),
            greatest: FxHashMap::default(),
        };
        for process in (0..history.process_count()).map(ProcessId::from_index) {
            history
                .program_order(process)
                .iter()
                .enumerate()
                .for_each(|(place, op)| all.places[op.index()] = place);
        }

        let mut writers: FxHashMap<(KeyId, Value), Vec<OpId>> = FxHashMap::default();
        for op in history.ops() {
            if let Some(value) = history.effect(op).left {
                writers.entry((all.key(op), value)).or_default().push(op);
                all.writes.entry(all.key(op)).or_default().push(op);
            }
        }
        writers.values_mut().for_each(|writes| writes.sort_by_key(|&write| history.version(write)));
        all.sources = history.ops().map(|op| all.only_source(op, &writers)).collect();
        all.depths = all.depths(model).unwrap_or_else(|| vec![0; history.len()]);
        all.writes.values_mut().for_each(|writes| writes.sort_by_key(|write| all.depths[write.index()]));
        for writes in all.writes.values() {
            let mut greatest = None;
            for &write in writes {
                greatest = greatest.max(all.version(write));
                all.greatest.insert(write, greatest);
            }
        }
        Some(all)
    }

    fn key(&self, op: OpId) -> KeyId {
        self.history.micro(op).key().expect("an access has a key")
    }

    fn has(&self, step: Guarantees) -> bool {
        self.duties.steps.contains(step)
    }

    /// The write that a read names. `writers` are sorted by their versions.
    fn only_source(&self, read: OpId, writers: &FxHashMap<(KeyId, Value), Vec<OpId>>) -> Option<OpId> {
        let history = self.history;
        let value = history.effect(read).found?;
        let key = self.key(read);
        let allows = |source| self.versions.as_ref().is_none_or(|rule| rule.allows(read, source));
        if value == history.initial(key) && allows(None) {
            return None;
        }

        // With a version, the allowed writes are all that have none, and a stretch that ends at that version.
        let writes = writers.get(&(key, value))?;
        let limit =
            history.version(read).filter(|_| self.versions.as_ref().is_some_and(|rule| rule.restricts(read)));
        let versioned = writes.partition_point(|&write| history.version(write).is_none());
        let end = limit.map_or(writes.len(), |limit| {
            writes.partition_point(|&write| history.version(write) <= Some(limit))
        });
        let lists = [&writes[..versioned], &writes[versioned..end]];
        let allowed =
            lists.into_iter().flat_map(|list| list.iter().rev().take_while(|&&write| allows(Some(write))));
        let mut others = allowed.filter(|&&write| write != read);
        others.next().copied().filter(|_| others.next().is_none())
    }

    /// The successful operations before one in its process, the latest first.
    fn earlier(&self, op: OpId) -> impl Iterator<Item = OpId> {
        let history = self.history;
        let own = &history.program_order(history.process(op))[..self.places[op.index()]];
        own.iter().rev().copied().filter(move |&other| history.outcome(other) == Outcome::Ok)
    }

    /// Numbers the operations by a depth-first search, in the order of their starts.
    fn depths(&self, model: Model) -> Option<Vec<usize>> {
        const OPEN: usize = usize::MAX;
        let history = self.history;
        let (mut depths, mut next) = (vec![0; history.len()], 1);
        let mut stack: Vec<OpId> = history.ops().collect();
        stack.sort_by_key(|&op| std::cmp::Reverse((history.start(op), op)));
        while let Some(&op) = stack.last() {
            if ![0, OPEN].contains(&depths[op.index()]) {
                stack.pop();
                continue;
            }
            depths[op.index()] = OPEN;
            let source = self.sources[op.index()].filter(|_| !model.is_synchronised());
            match self
                .earlier(op)
                .next()
                .into_iter()
                .chain(source)
                .find(|cause| [0, OPEN].contains(&depths[cause.index()]))
            {
                Some(cause) if depths[cause.index()] == OPEN => return None,
                Some(cause) => stack.push(cause),
                None => (depths[op.index()], next) = (next, next + 1),
            }
        }
        Some(depths)
    }

    /// Whether an operation is a refusal that could only have seen the expected value.
    pub(crate) fn is_wrong(&self, refusal: OpId) -> bool {
        let history = self.history;
        if !history.effect(refusal).mismatched {
            return false;
        }
        ask();
        let (key, expected) = (self.key(refusal), history.micro(refusal).value);
        let writes = self.writes.get(&key).map_or(&[][..], Vec::as_slice);
        let fits = |source| self.versions.as_ref().is_none_or(|rule| rule.allows(refusal, source));
        let is_candidate = |write: &OpId| {
            history.effect(*write).left != Some(expected)
                && !self.is_before(refusal, *write)
                && fits(Some(*write))
        };

        // The likeliest write lies just before the refusal, or after it. It takes only a short search to confirm.
        let near = writes.partition_point(|write| self.depths[write.index()] < self.depths[refusal.index()]);
        let after = writes[near..].iter().take(NEARBY).rev();
        let likeliest = after.chain(writes[..near].iter().rev()).copied().find(is_candidate);
        if likeliest.is_some_and(|write| self.can_see_any(refusal, &[write], self.floor_of(write, writes))) {
            return false;
        }

        let floor = writes.first().map_or(usize::MAX, |write| self.depths[write.index()]);
        let has_seen_change = self.has(Guarantees::MONOTONIC_READS)
            && self.earlier(refusal).any(|op| {
                history
                    .effect(op)
                    .found
                    .is_some_and(|found| self.key(op) == key && found != history.initial(key))
            });
        let can_see_initial = history.initial(key) != expected
            && fits(None)
            && !has_seen_change
            && self.must_see(refusal, floor).is_empty();
        let candidates: Vec<OpId> = writes.iter().copied().filter(is_candidate).collect();
        !can_see_initial && !self.can_see_any(refusal, &candidates, floor)
    }

    /// Whether one of these writes is not overwritten for a refusal, by the operations that are at least as deep as `floor`.
    fn can_see_any(&self, refusal: OpId, candidates: &[OpId], floor: usize) -> bool {
        let seen = self.must_see(refusal, floor);
        let overwritten = self.overwritten(refusal, &seen, floor);
        let greatest = seen.iter().filter_map(|&write| self.version(write)).max();
        let is_overwritten = |write: OpId| {
            // A write without a version cannot be newer than the refusal that saw it.
            let version = self.version(write).or(self.version(refusal));
            overwritten.contains(&write)
                || version.is_some_and(|own| Some(own) < greatest)
                || seen.iter().any(|&later| self.is_before(write, later))
        };
        !candidates.iter().all(|&write| is_overwritten(write))
    }

    /// A write can only be overwritten through operations that are at least as deep as itself, or as one of the `writes` to its
    /// key that may have a greater version.
    fn floor_of(&self, write: OpId, writes: &[OpId]) -> usize {
        let newer = writes.get(writes.partition_point(|other| self.greatest[other] <= self.version(write)));
        newer.into_iter().chain([&write]).map(|op| self.depths[op.index()]).min().unwrap_or_default()
    }

    fn version(&self, write: OpId) -> Option<i64> {
        self.history.version(write).filter(|_| self.duties.is_ordered_by_versions)
    }

    fn is_before(&self, first: OpId, second: OpId) -> bool {
        self.history.process(first) == self.history.process(second)
            && self.history.outcome(first) == Outcome::Ok
            && self.places[first.index()] < self.places[second.index()]
    }

    /// The writes to its key that an operation must see if it reads.
    fn must_see(&self, read: OpId, floor: usize) -> FxHashSet<OpId> {
        let mut search = Search::new(self, self.key(read), floor);
        search.add_earlier(
            read,
            self.has(Guarantees::READ_YOUR_WRITES),
            self.has(Guarantees::MONOTONIC_READS),
        );
        search.finish()
    }

    /// The writes to the key of a refusal that lead to those that it must see, or that its process has left behind.
    fn overwritten(&self, refusal: OpId, seen: &FxHashSet<OpId>, floor: usize) -> FxHashSet<OpId> {
        let (history, key) = (self.history, self.key(refusal));
        let mut search = Search::new(self, key, floor);
        seen.iter().for_each(|&write| search.add_causes(write));
        let mut overwritten = search.finish();

        let held_after = |op: OpId| {
            let held = if history.effect(op).left.is_some() { Some(op) } else { self.sources[op.index()] };
            Some((op, held?)).filter(|_| self.key(op) == key)
        };
        if let Some((access, held)) =
            self.earlier(refusal).find_map(held_after).filter(|_| self.duties.keeps_order_seen)
        {
            overwritten.extend(self.must_see(access, floor).into_iter().filter(|&write| write != held));
        }
        overwritten
    }
}

/// A search for the writes to one key that some operations bring with them.
struct Search<'a> {
    all: &'a Refusals<'a>,
    key: KeyId,
    /// No write to the key is less deep.
    floor: usize,
    found: FxHashSet<OpId>,
    open: Vec<OpId>,
    /// The operations whose writes, and whose reads, have been taken.
    passed: [FxHashSet<OpId>; 2],
}

impl<'a> Search<'a> {
    fn new(all: &'a Refusals<'a>, key: KeyId, floor: usize) -> Self {
        Self { all, key, floor, found: FxHashSet::default(), open: Vec::new(), passed: Default::default() }
    }

    /// Adds what is visible wherever a write is.
    fn add_causes(&mut self, write: OpId) {
        let follows_reads = self.all.has(Guarantees::WRITES_FOLLOW_READS);
        self.add_earlier(write, self.all.has(Guarantees::MONOTONIC_WRITES), follows_reads);
        self.open.extend(self.all.sources[write.index()].filter(|_| follows_reads));
    }

    /// Adds what a process has written before an operation, and what it has read.
    fn add_earlier(&mut self, op: OpId, with_writes: bool, with_reads: bool) {
        let (all, key, floor) = (self.all, self.key, self.floor);
        let history = all.history;
        let earlier = |op| {
            let on_key =
                move |&other: &OpId| !all.duties.is_by_key || history.micro(other).key() == Some(key);
            all.earlier(op).take_while(move |other| all.depths[other.index()] >= floor).filter(on_key)
        };

        for read in earlier(op).take_while(|&read| with_reads && self.passed[1].insert(read)) {
            self.open.extend(all.sources[read.index()]);
        }
        let mut ends = if with_writes { vec![op] } else { Vec::new() };
        while let Some(end) = ends.pop() {
            for other in earlier(end).take_while(|&other| self.passed[0].insert(other)) {
                self.open.extend(Some(other).filter(|&other| history.effect(other).left.is_some()));
                if all.duties.takes(history, other, key) {
                    ask();
                    let hands_over = |&release: &OpId| {
                        all.duties.gives(history, release)
                            && Duties::lock(history, release) == Duties::lock(history, other)
                            && history.end(release) < history.start(other)
                    };
                    ends.extend(history.ops().filter(hands_over));
                }
            }
        }
    }

    fn finish(mut self) -> FxHashSet<OpId> {
        while let Some(write) = self.open.pop() {
            if self.found.insert(write) {
                self.add_causes(write);
            }
        }
        self.found.retain(|&write| self.all.key(write) == self.key);
        self.found
    }
}
