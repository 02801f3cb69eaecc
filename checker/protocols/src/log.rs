//! A recorded log. Its events use numbers in place of names.

use crate::names::Names;
use crate::promise::Promises;
use crate::roles::Roles;
use bitvec::array::BitArray;
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::ops::{Index, Range};
use std::sync::Arc;
use tribunal_base::files::Files;
use tribunal_base::sort::Sort;

/// Marks an absent process, name or event.
pub const NONE: u32 = u32::MAX;

/// What happens in an event.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Action {
    /// Something inside one process.
    Local,
    /// A message leaves for some processes.
    Send,
    /// A message leaves for all processes.
    Broadcast,
    /// A message arrives.
    Receive,
    /// The application gets a message.
    Deliver,
    /// A process crashes; without a process, everything does.
    Crash,
    /// The run is over: no message is still on its way.
    End,
    /// A process becomes the leader of a term.
    Lead,
    /// It stops leading.
    StepDown,
    /// It does something as the leader.
    Act,
    /// A process asks for the critical section.
    Request,
    /// It enters.
    Enter,
    /// It leaves.
    Exit,
    /// A transaction begins.
    Begin,
    /// The log gets a record with the old and the new value of an item.
    Update,
    /// A transaction commits.
    Commit,
    /// A transaction aborts.
    Abort,
    /// The client is told that its transaction has committed.
    Answer,
    /// The log so far reaches the disk.
    Force,
    /// An item reaches the disk.
    Flush,
    /// A process saves its state, for the snapshot that the subject names, if any. Without a process, the log and the items
    /// reach the disk.
    Checkpoint,
    /// What an item held on the disk at the last crash.
    OnDisk,
    /// What an item held after recovery from the last crash.
    Recovered,
    /// In a schedule, a transaction reads an item.
    Read,
    /// In a schedule, a transaction writes an item.
    Write,
    /// A process votes to commit the transaction that the subject names.
    VoteYes,
    /// It votes to abort.
    VoteNo,
    /// It learns that all have voted yes, in three-phase commit.
    Precommit,
    /// It decides to commit.
    DecideCommit,
    /// It decides to abort.
    DecideAbort,
    /// It stops waiting, in the transaction that the subject names, or else in all.
    Timeout,
    /// A process is up again; without a process, all are.
    Recover,
}

impl Action {
    pub(crate) fn sends(self) -> bool {
        matches!(self, Self::Send | Self::Broadcast)
    }

    pub(crate) fn receives(self) -> bool {
        matches!(self, Self::Receive | Self::Deliver)
    }

    pub(crate) fn votes(self) -> bool {
        matches!(self, Self::VoteYes | Self::VoteNo)
    }

    pub(crate) fn decides(self) -> bool {
        matches!(self, Self::DecideCommit | Self::DecideAbort)
    }

    pub(crate) fn is_of_commit(self) -> bool {
        self.votes() || self.decides() || self == Self::Precommit
    }

    /// Whether a process or a transaction must be named with it.
    #[must_use]
    pub fn needs_process(self) -> bool {
        use Action::{Checkpoint, Crash, End, Flush, Force, OnDisk, Recover, Recovered};
        !matches!(self, Crash | End | Force | Flush | Checkpoint | OnDisk | Recovered | Recover)
    }

    /// Whether a message or an item must be named with it.
    #[must_use]
    pub fn needs_subject(self) -> bool {
        use Action::{Flush, OnDisk, Read, Recovered, Update, Write};
        self.sends() || self.receives() || matches!(self, Update | Flush | OnDisk | Recovered | Read | Write)
    }
}

/// One event. Processes come from [`Log::process`], all other names from [`Log::name`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Event {
    /// What happens.
    pub action: Action,
    /// The process or the transaction.
    pub process: u32,
    /// The message, the item, the lock, the group that elects, the transaction to commit, the snapshot, or the text of a local event.
    pub subject: u32,
    /// The process that a message goes to, or comes from.
    pub peer: u32,
    /// The value before an update.
    pub old: u32,
    /// The value after an update, on the disk, or after recovery.
    pub new: u32,
    /// The line of the input, from 1; 0 if there is none.
    pub line: u32,
}

impl Event {
    /// An event that names its process and nothing else.
    #[must_use]
    pub fn new(action: Action, process: u32) -> Self {
        Self { action, process, subject: NONE, peer: NONE, old: NONE, new: NONE, line: 0 }
    }
}

/// Events, numbered from 0. The events of one process are in the order in which it did them.
///
/// The `set_` functions add to the event that was pushed last, and panic if there is none.
#[derive(Clone, Default, Hash, Debug)]
pub struct Log {
    pub(crate) events: Vec<Event>,
    pub(crate) processes: Names,
    pub(crate) names: Names,
    actions: BitArray<[u32; 1]>,
    // A column ends with the last event that has an entry in it, so an unused column costs nothing.
    pub(crate) clocks: Vec<Option<i64>>,
    numbers: Vec<Option<i64>>,
    times: Vec<Option<(i64, i64)>>,
    pub(crate) vectors: Vec<Option<(u32, u32)>>,
    entries: Vec<(u32, u32)>,
    lists: BTreeMap<u32, Vec<u32>>,
    /// The initial values of items, by name. The entry of [`NONE`] applies to all other items.
    pub initial: BTreeMap<u32, u32>,
    /// The processes in the order that breaks ties and makes the ring. The others follow, sorted by name.
    pub ring: Vec<u32>,
    /// The promises that the system makes, according to the log.
    pub claims: Promises,
    /// The coordinators and participants of a commit protocol.
    pub roles: Roles,
    pub(crate) files: JoinedFiles,
}

/// The files that a log was joined from. They only name its lines, so they are no part of its hash.
#[derive(Clone, Default, Debug)]
pub(crate) struct JoinedFiles(pub(crate) Option<Arc<Files>>);

impl Hash for JoinedFiles {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Log {
    /// Says which files its lines are in.
    pub fn set_files(&mut self, files: Arc<Files>) {
        self.files = JoinedFiles(Some(files));
    }

    /// The number of a process or a transaction.
    pub fn process(&mut self, name: &str) -> u32 {
        self.processes.number(name)
    }

    /// The number of a message, an item or a value. The value `null` means that an item is not there.
    pub fn name(&mut self, name: &str) -> u32 {
        self.names.number(name)
    }

    /// The number of one more message with a name that others have too.
    pub fn fresh_name(&mut self, name: &str) -> u32 {
        self.names.push(name)
    }

    /// Changes an event. The log still [has](Self::has) the old action.
    pub fn replace(&mut self, at: u32, event: Event) {
        self.push(event);
        self.events.swap_remove(at as usize);
    }

    /// Adds an event.
    ///
    /// # Panics
    /// If it lacks the process or the subject that its action needs, or has a number that this log did not give out.
    pub fn push(&mut self, event: Event) {
        let fits = |id: u32, of: &Names, needed: bool| (id as usize) < of.len() || id == NONE && !needed;
        assert!(fits(event.process, &self.processes, event.action.needs_process()), "no process: {event:?}");
        assert!(fits(event.subject, &self.names, event.action.needs_subject()), "no subject: {event:?}");
        assert!(fits(event.peer, &self.processes, false), "an unknown peer: {event:?}");
        self.actions.set(event.action as usize, true);
        self.events.push(event);
    }

    /// Sets the Lamport clock.
    pub fn set_clock(&mut self, clock: i64) {
        set(&mut self.clocks, self.events.len(), clock);
    }

    /// Sets the term of a leader, or the timestamp of a request.
    pub fn set_number(&mut self, number: i64) {
        set(&mut self.numbers, self.events.len(), number);
    }

    /// Says that the event happened between two instants of a clock that all processes share.
    pub fn set_time(&mut self, start: i64, end: i64) {
        set(&mut self.times, self.events.len(), (start, end.max(start)));
    }

    /// Multiplies all times so far. Use it when the clock turns out to be finer.
    pub fn scale_times(&mut self, by: i64) {
        self.times
            .iter_mut()
            .flatten()
            .for_each(|time| *time = (time.0.saturating_mul(by), time.1.saturating_mul(by)));
    }

    /// Sets the vector clock: a count for each process, each process at most once.
    pub fn set_vector(&mut self, entries: &[(u32, u32)]) {
        let from = self.entries.len();
        self.entries.extend(entries.iter().filter(|entry| entry.1 > 0));
        self.entries[from..].sort_by_rank();
        set(&mut self.vectors, self.events.len(), (from as u32, self.entries.len() as u32));
    }

    /// Sets the receivers of a message. For a checkpoint it sets the active transactions, or with a process the messages that it
    /// recorded as in transit.
    pub fn set_list(&mut self, processes: Vec<u32>) {
        self.lists.insert(self.ids().last().expect("an event was pushed"), processes);
    }

    /// The numbers of all events.
    #[must_use]
    pub fn ids(&self) -> Range<u32> {
        0..self.events.len() as u32
    }

    /// Whether some event has this action.
    #[must_use]
    pub fn has(&self, action: Action) -> bool {
        self.actions[action as usize]
    }

    /// How many processes were named.
    #[must_use]
    pub fn process_count(&self) -> usize {
        self.processes.len()
    }

    /// The name of a process, as it was recorded.
    #[must_use]
    pub fn process_name(&self, process: u32) -> &str {
        self.processes.get(process)
    }

    /// Whether it is a schedule of reads and writes.
    #[must_use]
    pub fn is_schedule(&self) -> bool {
        self.has(Action::Read) || self.has(Action::Write)
    }

    pub(crate) fn has_messages(&self) -> bool {
        [Action::Send, Action::Broadcast, Action::Receive, Action::Deliver].iter().any(|&one| self.has(one))
    }

    pub(crate) fn has_commits(&self) -> bool {
        use Action::{DecideAbort, DecideCommit, Precommit, VoteNo, VoteYes};
        [VoteYes, VoteNo, Precommit, DecideCommit, DecideAbort].iter().any(|&one| self.has(one))
    }

    /// Whether a process saves its state in this event.
    pub(crate) fn is_checkpoint(&self, event: u32) -> bool {
        self[event].action == Action::Checkpoint && self[event].process != NONE
    }

    pub(crate) fn checkpoints(&self) -> impl Iterator<Item = u32> + Clone {
        self.with(Action::Checkpoint).filter(|&event| self.is_checkpoint(event))
    }

    /// Each event with the next one of its process.
    pub(crate) fn successions(&self) -> impl Iterator<Item = (u32, u32)> {
        let mut last = vec![NONE; self.process_count()];
        self.ids().filter_map(move |event| {
            let before = std::mem::replace(last.get_mut(self[event].process as usize)?, event);
            (before != NONE).then_some((before, event))
        })
    }

    pub(crate) fn with(&self, action: Action) -> impl DoubleEndedIterator<Item = u32> + Clone {
        let all = if self.has(action) { self.ids() } else { 0..0 };
        all.filter(move |&event| self[event].action == action)
    }

    pub(crate) fn clock(&self, event: u32) -> Option<i64> {
        *self.clocks.get(event as usize)?
    }

    pub(crate) fn number(&self, event: u32) -> Option<i64> {
        *self.numbers.get(event as usize)?
    }

    /// The recorded start and end of an event.
    pub fn time(&self, event: u32) -> Option<(i64, i64)> {
        *self.times.get(event as usize)?
    }

    /// When an event happened: its time, or else its place in the log.
    pub(crate) fn span(&self, event: u32) -> (i64, i64) {
        self.time(event).unwrap_or((event.into(), event.into()))
    }

    /// The entries above 0, sorted by process.
    pub(crate) fn vector(&self, event: u32) -> Option<&[(u32, u32)]> {
        let (from, to) = (*self.vectors.get(event as usize)?)?;
        Some(&self.entries[from as usize..to as usize])
    }

    /// The entry for a process in the vector of an event.
    pub(crate) fn entry(&self, event: u32, process: u32) -> u32 {
        let vector = self.vector(event).unwrap_or_default();
        vector.binary_search_by_key(&process, |entry| entry.0).map_or(0, |at| vector[at].1)
    }

    /// The processes that an event names beside its own.
    pub(crate) fn list(&self, event: u32) -> Option<&[u32]> {
        match &self[event].peer {
            &NONE => self.lists.get(&event).map(Vec::as_slice),
            peer => Some(std::slice::from_ref(peer)),
        }
    }

    /// The place of each process: by [`ring`](Self::ring), then by name, `p2` before `p10`.
    pub(crate) fn ranks(&self) -> Vec<u32> {
        let given: BTreeMap<u32, u32> = self.ring.iter().copied().zip(0..).collect();
        let mut sorted: Vec<u32> = (0..self.process_count() as u32).collect();
        sorted.sort_by_key(|process| {
            let name = self.process_name(*process);
            let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
            (given.get(process).copied().unwrap_or(NONE), stem, name.len(), name)
        });
        let mut ranks = vec![0; sorted.len()];
        (0..).zip(sorted).for_each(|(rank, process)| ranks[process as usize] = rank);
        ranks
    }
}

impl Index<u32> for Log {
    type Output = Event;

    #[inline]
    fn index(&self, event: u32) -> &Event {
        &self.events[event as usize]
    }
}

fn set<T: Copy>(column: &mut Vec<Option<T>>, length: usize, value: T) {
    column.resize(length, None);
    *column.last_mut().expect("an event was pushed") = Some(value);
}
