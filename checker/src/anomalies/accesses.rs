//! The writes and the counted reads of a history, as columns.

use crate::history::{Function, History, KeyId, OpId, Outcome, ProcessId};
use crate::limits::ask_at;
use crate::problem::reads_from::{NONE, ReadSources, UNKNOWN};
use tribunal_base::sort::Sort;
use tribunal_base::threads::{filter, order_of};
use tribunal_history::anomalies::{Anomalies, Uncounted};

/// What an access does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    Ignored,
    /// A successful read whose value names one write.
    Read,
    Write,
    /// A write of unknown outcome. It precedes nothing in its session.
    UnknownWrite,
}

/// A read that returned a write of unknown outcome, and so shows that it took effect.
#[derive(Clone, Copy)]
pub(super) struct Sighting {
    pub(super) write: u32,
    pub(super) read: u32,
}

/// An access has the number of its operation. A cas is two: its write has that number, and its read one after all operations.
#[derive(Clone)]
pub(super) struct Accesses<'a> {
    pub(super) history: &'a History,
    roles: Vec<Role>,
    /// For a read: its write, or `INITIAL`.
    sources: Vec<u32>,
    /// The operations of the further reads, ascending.
    cas: Vec<OpId>,
    /// Ascending.
    pub(super) reads: Vec<u32>,
    /// By their starts.
    pub(super) writes: Vec<u32>,
    /// By their writes.
    pub(super) sightings: Vec<Sighting>,
    /// For each operation, its further read or [`NONE`]. Empty if none has one.
    read_of: Vec<u32>,
}

impl<'a> Accesses<'a> {
    /// Also notes in `anomalies` how many reads there are, and why some do not count.
    pub(super) fn of(history: &'a History, anomalies: &mut Anomalies) -> Self {
        let mut sources = ReadSources::of(history).0.clone();
        let mut roles = vec![Role::Ignored; history.len()];
        let (mut reads, mut writes, mut cas) = (Vec::new(), Vec::new(), Vec::new());

        for op in history.ops() {
            ask_at(op.index());
            let effect = history.effect(op);
            if effect.left.is_some() {
                roles[op.index()] = if effect.certain { Role::Write } else { Role::UnknownWrite };
                writes.push(op.0);
            }

            // An expiry is recorded as a cas, but no client has read anything.
            let is_cas = effect.left.is_some() && effect.found.is_some() && history.lease_of(op).is_none();
            if history.outcome(op) != Outcome::Ok || !is_cas && history.function(op) != Function::Read {
                continue;
            }

            anomalies.reads += 1;
            let mut leave_out = |reason| *anomalies.uncounted.entry(reason).or_default() += 1;
            match sources[op.index()] {
                _ if !history.micro(op).value.is_known() => leave_out(Uncounted::NoResult),
                NONE => leave_out(Uncounted::UnwrittenValue),
                UNKNOWN => leave_out(Uncounted::RepeatedValue),
                _ if is_cas => cas.push(op),
                _ => {
                    roles[op.index()] = Role::Read;
                    reads.push(op.0);
                }
            }
        }

        let mut read_of = vec![NONE; if cas.is_empty() { 0 } else { history.len() }];
        for op in &cas {
            read_of[op.index()] = roles.len() as u32;
            reads.push(roles.len() as u32);
            roles.push(Role::Read);
            sources.push(sources[op.index()]);
        }
        anomalies.counted = reads.len();

        let start = |&write: &u32| history.start(OpId(write));
        if !writes.is_sorted_by_key(start) {
            let order = order_of(&Vec::from_iter(writes.iter().map(start)));
            writes = order.into_iter().map(|at| writes[at as usize]).collect();
        }

        let mut sightings = Vec::new();
        if roles.contains(&Role::UnknownWrite) {
            let all = reads.iter().map(|&read| Sighting { write: sources[read as usize], read });
            sightings.extend(all.filter(|one| roles.get(one.write as usize) == Some(&Role::UnknownWrite)));
            sightings.sort_by_rank_of(|sighting| sighting.write);
        }
        Self { history, roles, sources, cas, reads, writes, sightings, read_of }
    }

    /// The same, but only those on some keys are listed. The keys ascend.
    pub(super) fn on_keys(&self, keys: &[KeyId]) -> Self {
        let is_on_one = |access: u32| keys.binary_search(&KeyId(self.key(access))).is_ok();
        Self {
            reads: filter(&self.reads, is_on_one),
            writes: filter(&self.writes, is_on_one),
            sightings: filter(&self.sightings, |sighting| is_on_one(sighting.write)),
            ..self.clone()
        }
    }

    pub(super) fn len(&self) -> usize {
        self.roles.len()
    }

    #[inline]
    pub(super) fn role(&self, access: u32) -> Role {
        self.roles[access as usize]
    }

    #[inline]
    pub(super) fn is_write(&self, access: u32) -> bool {
        matches!(self.role(access), Role::Write | Role::UnknownWrite)
    }

    /// The write that a read returned. `None` for the initial value.
    #[inline]
    pub(super) fn source(&self, read: u32) -> Option<u32> {
        Some(self.sources[read as usize]).filter(|&source| source < UNKNOWN)
    }

    #[inline]
    pub(super) fn op(&self, access: u32) -> OpId {
        (access as usize).checked_sub(self.history.len()).map_or(OpId(access), |at| self.cas[at])
    }

    #[inline]
    pub(super) fn key(&self, access: u32) -> u32 {
        self.history.micro(self.op(access)).key().map_or(0, |key| key.0)
    }

    /// Visits the accesses session by session, in program order.
    #[inline]
    pub(super) fn for_each_by_session(&self, mut visit: impl FnMut(ProcessId, u32)) {
        for session in (0..self.history.process_count()).map(ProcessId::from_index) {
            for op in self.history.program_order(session) {
                ask_at(op.index());
                if let Some(&read) = self.read_of.get(op.index()).filter(|&&read| read != NONE) {
                    visit(session, read);
                }
                visit(session, op.0);
            }
        }
    }
}
