//! Which operations a run makes.
//!
//! Every written value is unique, so that a read names its write. A key is retired after a few dozen operations, so that lists
//! stay short and few operations of unknown outcome meet on one key.

mod feeds;
mod stretch;

pub use stretch::Pause;

use crate::{ACCOUNTS, Key, OPENING_BALANCE, Operation, Response, Step, Tag};
use fastrand::Rng;
use std::collections::HashMap;
use stretch::Stretch;

/// The number of operations after which a key is retired. In transactions, only writes count.
const USES: u32 = 48;

/// The number of transfers after which one of many banks is retired. Balances do not name their transfers, so a check may have to
/// try every subset of these.
const TRANSFERS: u32 = 10;

/// Among more clients, only this many at a time write a register without reading it first. A check must find the order of such
/// writes, and real time says nothing about those that overlap.
const BLIND_CLIENTS: usize = 16;

/// One in this many updates is a delete, if there are deletes.
const DELETES: u8 = 6;

/// One in this many conditional requests is meant to be refused.
const REFUSALS: u8 = 4;

/// A kind of test.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Workload {
    /// Reads, writes and compare-and-set.
    Register,
    /// Transactions that append to lists and read them.
    ListAppend,
    /// Transactions that write and read registers.
    RwRegister,
    /// Transfers between accounts, and reads of all balances.
    Bank,
    /// Adds to sets, and reads of whole sets.
    Set,
    /// Increments and reads.
    Counter,
    /// Enqueues and dequeues, first in, first out.
    Queue,
    /// Attempts to take a lock, and releases.
    Lock,
    /// Writes on the condition of a version or an ETag.
    ConditionalWrite,
    /// Sends to logs, and polls by offset.
    Log,
    /// Changes of directories in a store with revisions, and watches of them.
    Watch,
}

impl Workload {
    /// All workloads.
    pub const ALL: &[Self] = &[
        Self::Register,
        Self::ListAppend,
        Self::RwRegister,
        Self::Bank,
        Self::Set,
        Self::Counter,
        Self::Queue,
        Self::Lock,
        Self::ConditionalWrite,
        Self::Log,
        Self::Watch,
    ];

    /// The workloads of a store without revisions.
    pub const WITHOUT_WATCH: &[Self] = Self::ALL.split_at(Self::ALL.len() - 1).0;

    /// Its name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Register => "register",
            Self::ListAppend => "list-append",
            Self::RwRegister => "rw-register",
            Self::Bank => "bank",
            Self::Set => "set",
            Self::Counter => "counter",
            Self::Queue => "queue",
            Self::Lock => "lock",
            Self::ConditionalWrite => "conditional-write",
            Self::Log => "log",
            Self::Watch => "watch",
        }
    }

    /// Whether it can delete keys.
    #[must_use]
    pub fn can_delete(self) -> bool {
        matches!(self, Self::Register | Self::ConditionalWrite | Self::Watch)
    }

    /// Whether its responses have offsets or revisions. They give the order, so only `linearizable` applies.
    #[must_use]
    pub fn has_positions(self) -> bool {
        matches!(self, Self::Log | Self::Watch)
    }

    /// Whether the store only keeps its values and does not compute with them, so that they can have any size.
    #[must_use]
    pub fn has_opaque_values(self) -> bool {
        !matches!(self, Self::Bank | Self::Counter | Self::Lock)
    }

    /// The data type of its histories.
    #[must_use]
    pub fn spec(self) -> &'static str {
        match self {
            Self::ListAppend | Self::RwRegister => "multi-register",
            Self::Lock => "mutex",
            Self::ConditionalWrite => "tagged-register",
            Self::Watch => "versioned-store",
            Self::Register | Self::Bank | Self::Set | Self::Counter | Self::Queue | Self::Log => self.name(),
        }
    }
}

/// What one process remembers between its operations.
#[derive(Debug)]
pub struct Session {
    process: i64,
    held: Option<Key>,
    /// The tag that it saw last for each active key; `None` if the key was missing.
    tags: HashMap<Key, Option<Tag>>,
    /// The offset or revision from which it goes on in each active key.
    positions: HashMap<Key, i64>,
    /// The greatest revision that it saw.
    revision: i64,
}

impl Session {
    /// The session of a new process.
    #[must_use]
    pub fn new(process: i64) -> Self {
        Self { process, held: None, tags: HashMap::new(), positions: HashMap::new(), revision: 1 }
    }

    /// The name of the process.
    #[must_use]
    pub fn process(&self) -> i64 {
        self.process
    }

    /// Takes note of an operation that completed.
    pub fn observe(&mut self, operation: &Operation, response: &Response) {
        match (operation, response) {
            (Operation::Acquire { key, .. }, Response::Applied(true)) => self.held = Some(*key),
            (Operation::Release { .. }, _) => self.held = None,
            (Operation::ReadTagged(key), Response::Tagged(found)) => {
                self.tags.insert(*key, found.as_ref().map(|(_, tag)| tag.clone()));
            }
            (Operation::WriteIf { key, .. }, Response::Written(Some(tag))) => {
                self.tags.insert(*key, Some(tag.clone()));
            }
            (Operation::WriteIf { key, .. } | Operation::Delete(key), _) => _ = self.tags.remove(key),
            _ => self.follow(operation, response),
        }
    }
}

/// A key that operations go to.
#[derive(Clone, Copy, Debug)]
struct ActiveKey {
    key: Key,
    uses: u32,
    /// The value of the last write that was generated for it.
    last_written: Option<i64>,
    /// The value before that one.
    overwritten: Option<i64>,
}

/// Makes the operations of all clients. The seed decides their sequence; only locks, conditional writes, polls and watches also depend
/// on responses.
#[derive(Debug)]
pub struct Generator {
    workload: Workload,
    random: Rng,
    active: Vec<ActiveKey>,
    keys: u32,
    values: i64,
    stretch: Stretch,
    /// The operations so far, if the settings vary.
    operations: Option<u32>,
    /// The number of keys in use, unless it varies.
    fixed_keys: Option<usize>,
    deletes: bool,
    has_one_bank: bool,
    invites_refusals: bool,
    clients: usize,
}

impl Generator {
    /// A generator that works on `active_keys` keys at a time, or on one bank.
    #[must_use]
    pub fn new(workload: Workload, active_keys: usize, seed: u64) -> Self {
        let count = if workload == Workload::Bank { 1 } else { active_keys.max(1) };
        let mut generator = Self {
            workload,
            random: Rng::with_seed(seed),
            active: Vec::new(),
            keys: 0,
            values: 0,
            stretch: Stretch::steady(count),
            operations: None,
            fixed_keys: Some(count),
            deletes: false,
            has_one_bank: workload == Workload::Bank,
            clients: 1,
            invites_refusals: false,
        };

        generator.active = (0..count).map(|_| generator.new_key()).collect();
        generator
    }

    /// A generator that keeps changing the length of transactions and their pauses, and the number of keys unless that is given.
    #[must_use]
    pub fn varied(workload: Workload, active_keys: Option<usize>, seed: u64) -> Self {
        let most = stretch::KEYS[stretch::KEYS.len() - 1];
        let steady = Self::new(workload, active_keys.unwrap_or(most), seed);
        let fixed_keys = steady.fixed_keys.filter(|_| active_keys.is_some() || workload == Workload::Bank);
        Self { operations: Some(0), fixed_keys, ..steady }
    }

    /// The same generator with deletes, if its workload [can](Workload::can_delete) have them.
    #[must_use]
    pub fn with_deletes(self) -> Self {
        Self { deletes: true, ..self }
    }

    /// The same generator for this many clients.
    #[must_use]
    pub fn for_clients(self, clients: usize) -> Self {
        Self { clients, ..self }
    }

    /// The same generator with banks that are retired like other keys. Nobody opens them: a new bank has the opening balances.
    #[must_use]
    pub fn with_many_banks(mut self, active_keys: Option<usize>) -> Self {
        if std::mem::take(&mut self.has_one_bank) {
            self.fixed_keys = active_keys.map(|keys| keys.max(1));
            while self.active.len() < self.fixed_keys.unwrap_or(stretch::KEYS[stretch::KEYS.len() - 1]) {
                let key = self.new_key();
                self.active.push(key);
            }
        }
        self
    }

    /// From now on, some requests have a condition that is probably false. Only these show whether the store tests it.
    pub fn invite_refusals(&mut self) {
        self.invites_refusals = true;
    }

    /// Whether all operations go to one bank, which must be opened first.
    #[must_use]
    pub fn has_one_bank(&self) -> bool {
        self.has_one_bank
    }

    /// A key that the generator will not use.
    pub fn spare_key(&mut self) -> Key {
        self.new_key().key
    }

    /// The first key in use. It is that of the bank, if there is only one.
    #[must_use]
    pub fn first_key(&self) -> Key {
        self.active[0].key
    }

    /// Gives the bank a new key, before it has been opened.
    pub fn move_bank(&mut self) {
        self.active[0] = self.new_key();
    }

    /// The pause inside the last operation.
    pub fn pause(&mut self) -> Option<Pause> {
        self.stretch.pause(&mut self.random)
    }

    /// The number of keys so far.
    #[must_use]
    pub fn keys(&self) -> u32 {
        self.keys
    }

    /// The operation that comes first. Every other cas of a client that runs alone matches, so nothing else shows whether a client
    /// reports a mismatch.
    #[must_use]
    pub fn opening(&mut self) -> Option<Operation> {
        (self.workload == Workload::Register).then(|| Operation::Cas {
            key: self.use_key(),
            old: self.new_value(),
            new: self.new_value(),
        })
    }

    /// Moves on to keys that nobody has used. Returns false if there is only one bank.
    pub fn retire_keys(&mut self) -> bool {
        if self.has_one_bank {
            return false;
        }
        self.active = (0..self.active.len()).map(|_| self.new_key()).collect();
        true
    }

    /// The next operation of a process.
    pub fn next(&mut self, session: &mut Session) -> Operation {
        if let Some(operations) = &mut self.operations {
            if *operations % stretch::LENGTH == 0 {
                self.stretch = Stretch::random(self.fixed_keys, &mut self.random);
            }
            *operations = operations.wrapping_add(1);
        }
        let reads = self.random.bool();

        match self.workload {
            Workload::Register => self.register(reads),
            Workload::ListAppend => self.transaction(Step::ReadList, Step::Append),
            Workload::RwRegister => self.transaction(Step::Read, Step::Write),
            Workload::Bank if reads => Operation::ReadBank(self.active_key()),
            Workload::Bank => self.transfer(),
            Workload::Set if reads => Operation::ReadSet(self.use_key()),
            Workload::Set => Operation::Add(self.use_key(), self.new_value()),
            Workload::Counter if reads => Operation::ReadCounter(self.use_key()),
            Workload::Counter => Operation::Increment(self.use_key(), self.new_value()),
            Workload::Queue if reads => Operation::Dequeue(self.use_key()),
            Workload::Queue => Operation::Enqueue(self.use_key(), self.new_value()),
            Workload::Lock => match session.held {
                Some(key) => Operation::Release { key, owner: session.process },
                None if self.draws_refusal() => {
                    Operation::Release { key: self.use_key(), owner: session.process }
                }
                None => Operation::Acquire { key: self.use_key(), owner: session.process },
            },
            Workload::ConditionalWrite => self.conditional_write(session),
            Workload::Log => self.log(reads, session),
            Workload::Watch => self.watch(session),
        }
    }

    /// An operation that shows the final state of a key.
    #[must_use]
    pub fn final_read(&self, key: Key, session: &Session) -> Operation {
        match self.workload {
            Workload::Register => Operation::Read(key),
            Workload::ListAppend => Operation::Transaction(vec![Step::ReadList(key)]),
            Workload::RwRegister => Operation::Transaction(vec![Step::Read(key)]),
            Workload::Bank => Operation::ReadBank(key),
            Workload::Set => Operation::ReadSet(key),
            Workload::Counter => Operation::ReadCounter(key),
            Workload::Queue => Operation::Dequeue(key),
            // A lock that is not reentrant cannot be tried by its holder.
            Workload::Lock if session.held == Some(key) => Operation::Release { key, owner: session.process },
            Workload::Lock => Operation::Acquire { key, owner: session.process },
            Workload::ConditionalWrite => Operation::ReadTagged(key),
            Workload::Log => Operation::Poll { key, from: 0 },
            Workload::Watch => Operation::List(key),
        }
    }

    /// Whether a final read must be repeated, after it has completed this often: a queue is read until it is empty.
    #[must_use]
    pub fn reads_again(&self, response: &Response, times: u32) -> bool {
        self.workload == Workload::Queue && *response != Response::Value(None) && times <= USES
    }

    fn register(&mut self, reads: bool) -> Operation {
        let slot = self.use_slot();
        let key = self.active[slot].key;
        if reads {
            return Operation::Read(key);
        }
        if self.draws_delete() {
            return Operation::Delete(key);
        }

        let new = self.new_value();
        if self.draws_refusal() {
            let old = self.active[slot].overwritten.unwrap_or_else(|| self.new_value());
            return Operation::Cas { key, old, new };
        }

        let active = &mut self.active[slot];
        active.overwritten = active.last_written.replace(new);
        match active.overwritten {
            Some(old) if self.random.bool() => Operation::Cas { key, old, new },
            _ => Operation::Write(key, new),
        }
    }

    /// Writes go to distinct keys in ascending order. Otherwise PostgreSQL spends most of a run waiting for its deadlock detector.
    fn transaction(&mut self, read: fn(Key) -> Step, write: fn(Key, i64) -> Step) -> Operation {
        let length = self.random.usize(1..=self.stretch.steps);
        let mut written: Vec<Key> = Vec::new();
        let mut reads = Vec::new();
        for _ in 0..length {
            if self.random.bool() {
                written.push(self.use_key());
            } else {
                reads.push(read(self.active_key()));
            }
        }
        written.sort_unstable_by_key(|key| key.0);
        written.dedup();

        let is_crowded = self.workload == Workload::RwRegister && self.clients > BLIND_CLIENTS;
        let reads_first = is_crowded && self.random.usize(..self.clients) >= BLIND_CLIENTS;
        let mut steps = Vec::new();
        for key in written {
            steps.extend(reads_first.then(|| read(key)));
            steps.push(write(key, self.new_value()));
        }
        for step in reads {
            steps.insert(self.random.usize(..=steps.len()), step);
        }
        Operation::Transaction(steps)
    }

    fn transfer(&mut self) -> Operation {
        let from = self.random.u8(..ACCOUNTS);
        let to = (from + self.random.u8(1..ACCOUNTS)) % ACCOUNTS;
        let key = if self.has_one_bank { self.first_key() } else { self.use_key() };

        let amounts =
            if self.draws_refusal() { OPENING_BALANCE / 2..=OPENING_BALANCE * 3 / 2 } else { 1..=9 };
        Operation::Transfer { key, from, to, amount: self.random.i64(amounts) }
    }

    fn conditional_write(&mut self, session: &mut Session) -> Operation {
        let key = self.use_key();
        session.tags.retain(|known, _| self.active.iter().any(|active| active.key == *known));

        match session.tags.get(&key) {
            Some(Some(_)) if self.draws_delete() => Operation::Delete(key),
            Some(tag) if self.random.u8(..4) > 0 => {
                Operation::WriteIf { key, value: self.new_value(), expected: tag.clone() }
            }
            Some(Some(_)) if self.draws_refusal() => {
                Operation::WriteIf { key, value: self.new_value(), expected: None }
            }
            _ => Operation::ReadTagged(key),
        }
    }

    fn draws_refusal(&mut self) -> bool {
        self.invites_refusals && self.random.u8(..REFUSALS) == 0
    }

    fn draws_delete(&mut self) -> bool {
        self.deletes && self.random.u8(..DELETES) == 0
    }

    fn active_key(&mut self) -> Key {
        self.active[self.random.usize(..self.stretch.keys)].key
    }

    fn use_key(&mut self) -> Key {
        let slot = self.use_slot();
        self.active[slot].key
    }

    fn use_slot(&mut self) -> usize {
        let slot = self.random.usize(..self.stretch.keys);
        if self.active[slot].uses == if self.workload == Workload::Bank { TRANSFERS } else { USES } {
            self.active[slot] = self.new_key();
        }
        self.active[slot].uses += 1;
        slot
    }

    fn new_key(&mut self) -> ActiveKey {
        self.keys += 1;
        ActiveKey { key: Key(self.keys - 1), uses: 0, last_written: None, overwritten: None }
    }

    fn new_value(&mut self) -> i64 {
        self.values += 1;
        self.values
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Memory;
    use std::collections::HashSet;

    #[test]
    fn a_crowd_has_no_more_blind_writers_than_a_few_clients() {
        let blind = |clients: usize| {
            let mut generator = Generator::varied(Workload::RwRegister, None, 1).for_clients(clients);
            let mut is_blind = || {
                let Operation::Transaction(steps) = generator.next(&mut Session::new(0)) else {
                    unreachable!()
                };
                let is_unread = |at: usize, key| !steps[..at].contains(&Step::Read(key));
                (0..steps.len()).any(|at| matches!(steps[at], Step::Write(key, _) if is_unread(at, key)))
            };
            clients * (0..10_000).filter(|_| is_blind()).count()
        };
        assert!((blind(BLIND_CLIENTS) / 2..2 * blind(BLIND_CLIENTS)).contains(&blind(200)));
    }

    fn operations(workload: Workload, seed: u64) -> Vec<Operation> {
        let mut generator = Generator::varied(workload, None, seed);
        let mut session = Session::new(0);
        let mut store = Memory::default();

        let mut next = || {
            let operation = generator.next(&mut session);
            store.apply(&operation).iter().for_each(|response| session.observe(&operation, response));
            operation
        };
        (0..2_000).map(|_| next()).collect()
    }

    fn writes(operation: &Operation) -> Vec<(Key, i64)> {
        match *operation {
            Operation::Transaction(ref steps) => {
                steps.iter().filter_map(|step| Some((step.key(), step.written()?))).collect()
            }
            Operation::Write(key, value)
            | Operation::Cas { key, new: value, .. }
            | Operation::Add(key, value)
            | Operation::Increment(key, value)
            | Operation::Enqueue(key, value)
            | Operation::Send(key, value)
            | Operation::WriteIf { key, value, .. } => vec![(key, value)],
            Operation::Change(key, ref edits) => edits[0].value.iter().map(|&value| (key, value)).collect(),
            _ => Vec::new(),
        }
    }

    #[test]
    fn the_seed_decides_the_operations() {
        for &workload in Workload::ALL {
            assert_eq!(operations(workload, 1), operations(workload, 1));
            assert_ne!(operations(workload, 1), operations(workload, 2));
        }
    }

    #[test]
    fn each_of_many_banks_has_few_transfers() {
        let mut generator = Generator::varied(Workload::Bank, None, 1).with_many_banks(None);
        let mut per_bank: HashMap<Key, u32> = HashMap::new();
        for _ in 0..2_000 {
            if let Operation::Transfer { key, .. } = generator.next(&mut Session::new(0)) {
                *per_bank.entry(key).or_default() += 1;
            }
        }
        assert_eq!(per_bank.into_values().max(), Some(TRANSFERS));
    }

    #[test]
    fn values_are_unique_and_keys_rotate() {
        for &workload in Workload::ALL.iter().filter(|&&one| one != Workload::Bank && one != Workload::Lock) {
            let writes: Vec<(Key, i64)> = operations(workload, 3).iter().flat_map(writes).collect();
            let values: HashSet<i64> = writes.iter().map(|write| write.1).collect();
            assert!(writes.len() > 500 && values.len() == writes.len(), "{workload:?}");

            let mut per_key: HashMap<Key, u32> = HashMap::new();
            writes.iter().for_each(|write| *per_key.entry(write.0).or_default() += 1);
            assert!(per_key.values().all(|&count| count <= USES), "{workload:?}");
        }
    }
}
