//! Refused cas calls under the models that do not order them.
//!
//! # Definition
//! A refusal obliges no later operation, because the store may have evaluated it at another replica. But there must be a write
//! with another value than the expected one, or such an initial value, that it could have seen. It cannot see the later writes of
//! its process, nor what was overwritten by a write that it must see. Only program order, reads that name their writes, and locks
//! in real time say what it must see. If the refusal has a version, that same write must also fit the version.
//!
//! # Algorithm
//! The operations are sorted so that all these orders lead forward. A write can only be overwritten by one between it and the
//! refusal. So nearly every refusal is explained by the last write before it, or by a later one. For the others, the past is
//! searched back to the write that the version names, and if that is overwritten, to the first write of the key.

use super::reads_from::{NONE, UNKNOWN, sources_of_operations};
use super::versions::VersionIndex;
use super::versions::index::VersionedWrite;
use crate::evidence::{OneStep, Refutation};
use crate::history::{History, KeyId, LockId, MicroOp, OpId, Outcome, ProcessId};
use crate::limits::{Meter, Stop};
use crate::model::refusals::Duties;
use crate::model::{Guarantees, Model, versions};
use crate::sort;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::csr::Csr;
use tribunal_base::graph::least_toposort;

/// So many of the last writes to a key are looked at before a search.
const LAST_WRITES: usize = 16;

/// The first refusal that nothing explains, with the writes that it had to see.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn first_wrong(
    history: &History,
    model: Model,
    meter: &Meter,
) -> Result<Option<Refutation>, Stop> {
    let Some(duties) = Duties::of(history, model) else { return Ok(None) };
    let refusals: Vec<OpId> = history.ops().filter(|&op| history.effect(op).mismatched).collect();
    if refusals.is_empty() {
        return Ok(None);
    }

    let index =
        if versions::name_sources(history, model) { Some(VersionIndex::new(history, model)) } else { None };
    let past = Past::new(history, duties, index.as_ref());
    for refusal in refusals {
        if past.is_plainly_explained(refusal) {
            continue;
        }
        meter.check()?;
        if let Some(with) = past.overwriting(refusal) {
            return Ok(Some(Refutation::OneStep { kind: OneStep::Refused, read: refusal, with }));
        }
    }
    Ok(None)
}

/// The writes to its key that a refusal must see, and those that they rule out.
struct Obligation {
    seen: FxHashSet<OpId>,
    /// The writes that lead to those, or that its process has left behind.
    overwritten: FxHashSet<OpId>,
    /// Among `seen`: the greatest version, and the last write of each process.
    greatest: Option<i64>,
    last_of_process: FxHashMap<ProcessId, OpId>,
}

/// A place in the search of a past.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Visit {
    /// This write, and what comes with it.
    Write(u32),
    /// The writes of a process up to this operation.
    Made(u32),
    /// What a process has read up to this operation.
    Seen(u32),
}

struct Past<'h> {
    history: &'h History,
    duties: Duties,
    /// `None` if the model does not use versions.
    index: Option<&'h VersionIndex<'h>>,
    /// By operation: its source, its predecessor in program order, and the previous access of its process to its key that wrote
    /// or named a write.
    sources: Vec<u32>,
    previous: Vec<u32>,
    last_access: Vec<u32>,
    /// By operation: whether its process has read another value than the initial one from its key before.
    has_seen_change: Vec<bool>,
    /// Its place in an order that extends all steps. Operations on or after a cycle share the last one.
    rank: Vec<u32>,
    /// By key, in that order.
    writes: Csr,
    /// Beside `writes`: the greatest version up to there.
    greatest: Vec<Option<i64>>,
    /// The releases of each lock, by their ends.
    releases: FxHashMap<Option<LockId>, Vec<OpId>>,
}

impl<'h> Past<'h> {
    fn new(history: &'h History, duties: Duties, index: Option<&'h VersionIndex<'h>>) -> Self {
        let len = history.len();
        let mut past = Self {
            history,
            duties,
            index,
            sources: sources_of_operations(history, index),
            previous: vec![NONE; len],
            last_access: vec![NONE; len],
            has_seen_change: vec![false; len],
            rank: vec![NONE; len],
            writes: Csr::default(),
            greatest: Vec::new(),
            releases: FxHashMap::default(),
        };
        (0..history.process_count()).for_each(|process| past.link(ProcessId::from_index(process)));
        past.sort();

        let writes = history.ops().filter(|&op| history.effect(op).left.is_some());
        let writes = sort::sorted(writes, |op| past.rank[op.index()]);
        past.writes = Csr::new(history.key_count(), writes.iter().map(|&op| (past.key(op).0, op.0)));
        for key in 0..history.key_count() as u32 {
            let mut greatest = None;
            for at in past.writes.range(key) {
                greatest = greatest.max(past.version(OpId(past.writes.items()[at])));
                past.greatest.push(greatest);
            }
        }

        for release in
            sort::sorted(history.ops().filter(|&op| duties.gives(history, op)), |op| history.end(op))
        {
            past.releases.entry(Duties::lock(history, release)).or_default().push(release);
        }
        past
    }

    fn link(&mut self, process: ProcessId) {
        let history = self.history;
        let mut previous = NONE;
        // By key: the previous operation, the last access, and whether a change was seen.
        let mut of_keys: FxHashMap<KeyId, (u32, u32, bool)> = FxHashMap::default();
        for &op in history.program_order(process) {
            let (effect, at) = (history.effect(op), op.index());
            self.previous[at] = previous;
            if let Some(key) = history.micros(op).next().and_then(MicroOp::key) {
                let on_key = of_keys.entry(key).or_insert((NONE, NONE, false));
                (self.last_access[at], self.has_seen_change[at]) = (on_key.1, on_key.2);
                if self.duties.is_by_key {
                    self.previous[at] = on_key.0;
                }
                if effect.certain {
                    let is_access = effect.left.is_some() || self.sources[at] < UNKNOWN;
                    let is_change = effect.found.is_some_and(|found| found != history.initial(key));
                    *on_key = (op.0, if is_access { op.0 } else { on_key.1 }, on_key.2 || is_change);
                }
            }
            if history.outcome(op) == Outcome::Ok {
                previous = op.0;
            }
        }
    }

    /// Ranks the operations by their starts, as far as the steps allow.
    fn sort(&mut self) {
        let history = self.history;
        let by_start = sort::sorted(history.ops(), |op| history.start(op));
        let mut number = vec![0; history.len()];
        (0..).zip(&by_start).for_each(|(place, op)| number[op.index()] = place);

        let follows_reads = self.duties.steps.contains(Guarantees::MONOTONIC_READS)
            || self.duties.steps.contains(Guarantees::WRITES_FOLLOW_READS);
        let mut edges = Vec::new();
        for at in 0..history.len() {
            let source = if follows_reads { self.sources[at] } else { NONE };
            let causes = [self.previous[at], source].into_iter().filter(|&cause| cause < UNKNOWN);
            edges.extend(causes.map(|cause| (number[cause as usize], number[at])));
        }
        for (rank, place) in (0..).zip(least_toposort(&Csr::outgoing(history.len(), &edges))) {
            self.rank[by_start[place as usize].index()] = rank;
        }
    }

    fn key(&self, op: OpId) -> KeyId {
        self.history.micro(op).key().expect("an access has a key")
    }

    fn version(&self, write: OpId) -> Option<i64> {
        self.history.version(write).filter(|_| self.duties.is_ordered_by_versions)
    }

    fn is_own_and_before(&self, first: OpId, second: OpId) -> bool {
        let history = self.history;
        history.process(first) == history.process(second)
            && history.outcome(first) == Outcome::Ok
            && history.program_rank(first) < history.program_rank(second)
    }

    /// The version of a refusal, if the model uses it.
    fn reported(&self, refusal: OpId) -> Option<i64> {
        self.index.and(self.history.version(refusal))
    }

    /// The successful writes that have the greatest version up to that of a refusal.
    fn named_writes(&self, refusal: OpId) -> &[VersionedWrite] {
        let Some((index, version)) = self.index.zip(self.reported(refusal)) else { return &[] };
        let writes = index.certain(self.key(refusal));
        let writes = &writes[..writes.partition_point(|write| write.version <= version)];
        let latest = writes.last().map(|write| write.version);
        &writes[writes.partition_point(|write| Some(write.version) < latest)..]
    }

    /// Whether a write would explain a refusal, unless it was overwritten.
    fn would_explain(&self, write: OpId, refusal: OpId) -> bool {
        let history = self.history;
        let fits_version = || match history.version(write).zip(self.reported(refusal)) {
            Some((own, reported)) => {
                own <= reported && self.named_writes(refusal).iter().all(|named| named.version <= own)
            }
            None => true,
        };
        history.effect(write).left != Some(history.micro(refusal).value)
            && !self.is_own_and_before(refusal, write)
            && fits_version()
    }

    /// Whether the initial value would explain a refusal that had to see no write.
    fn would_initial_explain(&self, refusal: OpId) -> bool {
        let has_left_it =
            self.has_seen_change[refusal.index()] && self.duties.steps.contains(Guarantees::MONOTONIC_READS);
        self.history.initial(self.key(refusal)) != self.history.micro(refusal).value
            && self.named_writes(refusal).is_empty()
            && !has_left_it
    }

    /// The greatest version that a write can have if it explains a refusal.
    fn version_at_most(&self, write: OpId, refusal: OpId) -> Option<i64> {
        self.history.version(write).or(self.reported(refusal)).filter(|_| self.duties.is_ordered_by_versions)
    }

    /// Whether the ranks alone show a write that the refusal can have seen.
    fn is_plainly_explained(&self, refusal: OpId) -> bool {
        let (key, rank) = (self.key(refusal), |op: u32| self.rank[op as usize]);
        let writes = self.writes.of(key.0);
        if rank(refusal.0) == NONE {
            return false;
        }
        let before = writes.partition_point(|&write| rank(write) < rank(refusal.0));
        let Some(last) = before.checked_sub(1) else {
            return self.would_initial_explain(refusal);
        };

        let greatest = self.greatest[self.writes.range(key.0).start + last];
        let explains = |&write: &u32| {
            self.would_explain(OpId(write), refusal)
                && self.version_at_most(OpId(write), refusal).is_none_or(|own| Some(own) >= greatest)
        };
        let own = self.last_access[refusal.index()];
        let is_after_own =
            own == NONE || rank(own) <= rank(writes[last]) || self.held_after(OpId(own)) == writes[last];
        is_after_own && explains(&writes[last])
            || writes[before..].iter().rev().take(LAST_WRITES).any(explains)
    }

    /// The write whose value an access left, or else found.
    fn held_after(&self, access: OpId) -> u32 {
        if self.history.effect(access).left.is_some() { access.0 } else { self.sources[access.index()] }
    }

    /// The writes that leave a refusal nothing else to see than the expected value, if there are such.
    fn overwriting(&self, refusal: OpId) -> Option<Vec<OpId>> {
        let named = self.named_writes(refusal).iter().map(|write| OpId(write.op));
        let is_visible = |write: OpId| {
            let obligation = self.obligation(refusal, self.first_rank_to_overwrite(write));
            !self.is_overwritten(write, refusal, &obligation)
        };
        if named.clone().any(|write| self.would_explain(write, refusal) && is_visible(write)) {
            return None;
        }

        let writes = self.writes.of(self.key(refusal).0);
        let obligation =
            self.obligation(refusal, writes.first().map_or(NONE, |&write| self.rank[write as usize]));
        let is_left = |write: &OpId| !self.is_overwritten(*write, refusal, &obligation);
        let mut candidates =
            writes.iter().map(|&write| OpId(write)).filter(|&write| self.would_explain(write, refusal));
        let may_see_initial = obligation.seen.is_empty() && self.would_initial_explain(refusal);
        if may_see_initial || candidates.any(|write| is_left(&write)) {
            return None;
        }

        // The version is reason enough if it names a write of the expected value.
        let expected = Some(self.history.micro(refusal).value);
        if let Some(write) = named.clone().next()
            && named.clone().all(|write| self.history.effect(write).left == expected)
        {
            return Some(vec![write]);
        }
        Some(sort::sorted(obligation.seen.iter().copied().filter(is_left), |op| op))
    }

    /// The least rank among a write and all operations through which it can be overwritten.
    fn first_rank_to_overwrite(&self, write: OpId) -> u32 {
        let key = self.key(write).0;
        let greatest = &self.greatest[self.writes.range(key)];
        let first_newer = greatest.partition_point(|&greatest| greatest <= self.version(write));
        let of_newer = self.writes.of(key).get(first_newer).map_or(NONE, |&newer| self.rank[newer as usize]);
        self.rank[write.index()].min(of_newer)
    }

    /// What a refusal must see among the writes from the rank `floor` on.
    fn obligation(&self, refusal: OpId, floor: u32) -> Obligation {
        let history = self.history;
        let search = |open: Vec<Visit>| self.search(self.key(refusal), floor, open);
        let seen = search(self.as_reader(refusal));
        let mut overwritten = search(seen.iter().flat_map(|&write| self.with_write(write.0)).collect());
        let own = self.last_access[refusal.index()];
        if self.duties.keeps_order_seen && own != NONE {
            let mut earlier = search(self.as_reader(OpId(own)));
            earlier.remove(&OpId(self.held_after(OpId(own))));
            overwritten.extend(earlier);
        }

        let greatest = seen.iter().filter_map(|&write| self.version(write)).max();
        let mut last_of_process: FxHashMap<ProcessId, OpId> = FxHashMap::default();
        for &write in &seen {
            let last = last_of_process.entry(history.process(write)).or_insert(write);
            *last = std::cmp::max_by_key(*last, write, |&op| history.program_rank(op));
        }
        Obligation { seen, overwritten, greatest, last_of_process }
    }

    fn is_overwritten(&self, write: OpId, refusal: OpId, obligation: &Obligation) -> bool {
        let last_of_writer = obligation.last_of_process.get(&self.history.process(write));
        obligation.overwritten.contains(&write)
            || self.version_at_most(write, refusal).is_some_and(|own| Some(own) < obligation.greatest)
            || last_of_writer.is_some_and(|&last| self.is_own_and_before(write, last))
    }

    /// Where the search for what a read must see begins.
    fn as_reader(&self, op: OpId) -> Vec<Visit> {
        let previous = self.previous[op.index()];
        let steps = [
            (Guarantees::READ_YOUR_WRITES, Visit::Made(previous)),
            (Guarantees::MONOTONIC_READS, Visit::Seen(previous)),
        ];
        self.required(steps).collect()
    }

    /// What is visible wherever a write is.
    fn with_write(&self, write: u32) -> impl Iterator<Item = Visit> {
        let previous = self.previous[write as usize];
        self.required([
            (Guarantees::MONOTONIC_WRITES, Visit::Made(previous)),
            (Guarantees::WRITES_FOLLOW_READS, Visit::Seen(write)),
        ])
    }

    fn required(&self, steps: [(Guarantees, Visit); 2]) -> impl Iterator<Item = Visit> {
        steps.into_iter().filter(|step| self.duties.steps.contains(step.0)).map(|step| step.1)
    }

    /// The writes to a key that these visits lead to, without passing below the rank `floor`.
    fn search(&self, key: KeyId, floor: u32, mut open: Vec<Visit>) -> FxHashSet<OpId> {
        let history = self.history;
        let (mut visited, mut found) = (FxHashSet::default(), FxHashSet::default());
        // For each lock, how many of its releases have been visited.
        let mut handed: FxHashMap<Option<LockId>, usize> = FxHashMap::default();

        while let Some(visit) = open.pop() {
            let (Visit::Write(at) | Visit::Made(at) | Visit::Seen(at)) = visit;
            if at >= UNKNOWN || self.rank[at as usize] < floor || !visited.insert(visit) {
                continue;
            }
            let (op, previous) = (OpId(at), self.previous[at as usize]);
            match visit {
                Visit::Write(_) => {
                    found.extend(Some(op).filter(|&op| self.key(op) == key));
                    open.extend(self.with_write(at));
                }
                Visit::Seen(_) => {
                    open.extend([Visit::Write(self.sources[at as usize]), Visit::Seen(previous)]);
                }
                Visit::Made(_) if self.duties.takes(history, op, key) => {
                    let lock = Duties::lock(history, op);
                    let releases = self.releases.get(&lock).map_or(&[][..], Vec::as_slice);
                    let ended = releases.partition_point(|&release| history.end(release) < history.start(op));
                    let known = handed.entry(lock).or_default();
                    open.extend(
                        releases[ended.min(*known)..ended].iter().map(|release| Visit::Made(release.0)),
                    );
                    *known = ended.max(*known);
                    open.push(Visit::Made(previous));
                }
                Visit::Made(_) => {
                    let writes = history.effect(op).left.is_some();
                    open.extend([Visit::Write(if writes { at } else { NONE }), Visit::Made(previous)]);
                }
            }
        }
        found
    }
}
