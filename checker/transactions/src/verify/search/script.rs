//! The part of a history that a search is about: the named transactions, and the writes of others that they may have read.

use crate::history::{Action, Count, History, Op, TransactionOutcome};
use rustc_hash::{FxHashMap, FxHashSet};

/// What the value of a key means.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Kind {
    Register,
    Counter,
    /// The value is the length of the list. Holds the longest list that was read.
    List(Vec<u64>),
}

/// What a transaction must find in its snapshot.
pub(super) enum Wish {
    /// `is_latest`: it follows an own update of the key. `by_cursor`: it was read through a cursor.
    Value {
        key: usize,
        value: u64,
        is_latest: bool,
        by_cursor: bool,
    },
    Count {
        keys: Vec<usize>,
        value: u64,
        wanted: i64,
    },
}

/// The values that a transaction writes, appends or adds to a key.
pub(super) struct Change {
    pub key: usize,
    pub values: Vec<u64>,
    /// It read the list or the counter after one of them, and so saw the very version that it updates.
    pub is_read_back: bool,
}

impl Change {
    pub(super) fn sum(&self) -> u64 {
        self.values.iter().fold(0, |sum, &amount| sum.wrapping_add(amount))
    }
}

/// A transaction.
#[derive(Default)]
pub(super) struct Part {
    pub wishes: Vec<Wish>,
    pub changes: Vec<Change>,
    pub is_certain: bool,
    /// The last one before it in its session that certainly committed.
    pub previous: Option<usize>,
    pub start: i64,
    pub end: i64,
    /// The recorded orders that it is in, each with its place.
    pub recorded: Vec<(usize, usize)>,
}

impl Part {
    pub(super) fn size(&self) -> usize {
        1 + self.wishes.len() + self.changes.len()
    }
}

/// Transactions and keys have numbers of their own here.
#[derive(Default)]
pub(super) struct Script {
    pub parts: Vec<Part>,
    pub kinds: Vec<Kind>,
    /// `None`: it may be anything.
    pub initial: Vec<Option<u64>>,
    pub recorded: Vec<Vec<usize>>,
    /// For each key: who changes it, who adds how much to it, and who reads which value. A count has no value.
    pub writers: Vec<Vec<usize>>,
    pub amounts: Vec<Vec<(usize, i128)>>,
    pub readers: Vec<Vec<(usize, Option<u64>)>>,
    sources: FxHashMap<(usize, u64), Vec<usize>>,
    keys: FxHashMap<u32, usize>,
}

/// What the named transactions read.
#[derive(Default)]
struct Seen {
    values: FxHashSet<(u32, u64)>,
    /// Any write to these keys may matter.
    keys: FxHashSet<u32>,
    longest: FxHashMap<u32, Vec<u64>>,
}

impl Seen {
    /// `None` if two reads of a list disagree.
    fn by(history: &History, readers: impl Iterator<Item = u32>, counts: &[Count]) -> Option<Self> {
        let mut seen = Self::default();
        for &op in readers.flat_map(|reader| history.ops(reader)).filter(|op| !op.writes()) {
            if let Some(value) = op.value() {
                seen.values.insert((op.key, value));
                seen.keys.extend(history.is_counter(op.key).then_some(op.key));
                continue;
            }
            let (list, longest) = (history.list(op), seen.longest.entry(op.key).or_default());
            if list.iter().zip(&*longest).any(|(one, other)| one != other) {
                return None;
            }
            longest.extend(list.get(longest.len()..).unwrap_or_default());
        }
        for (&key, list) in &seen.longest {
            seen.values.extend(list.iter().map(|&element| (key, element)));
        }
        for count in counts {
            seen.keys.extend(count.positions.clone().map(|at| history.ops(count.reader)[at as usize].key));
        }
        Some(seen)
    }

    fn includes(&self, op: &Op) -> bool {
        op.writes() && (self.keys.contains(&op.key) || self.values.contains(&(op.key, op.value)))
    }
}

impl Script {
    /// `None` if the reads contradict each other, or their own transactions' writes.
    pub(super) fn new(history: &History, named: &dyn Fn(u32) -> bool, counts: &[Count]) -> Option<Self> {
        let reads = |&one: &u32| named(one) && history.outcome(one) == TransactionOutcome::Committed;
        let counts: Vec<Count> = counts.iter().filter(|count| reads(&count.reader)).cloned().collect();
        let seen = Seen::by(history, history.transactions().filter(reads), &counts)?;
        let mut counts_of: FxHashMap<u32, Vec<&Count>> = FxHashMap::default();
        counts.iter().for_each(|count| counts_of.entry(count.reader).or_default().push(count));

        let mut script = Self::default();
        let (mut numbers, mut last) = (FxHashMap::default(), FxHashMap::default());
        for one in history.transactions().filter(|&one| history.outcome(one) != TransactionOutcome::Aborted) {
            let ops = history.ops(one);
            let read: FxHashSet<u32> = ops.iter().filter(|op| seen.includes(op)).map(|op| op.key).collect();
            let mut part = Part {
                is_certain: history.outcome(one) == TransactionOutcome::Committed,
                previous: last.get(&history.session(one)).copied(),
                start: history.start(one),
                end: history.end(one),
                ..Part::default()
            };

            let counts = counts_of.get(&one).map_or(&[][..], Vec::as_slice);
            for (at, &op) in (0..).zip(ops) {
                let is_counted = counts.iter().any(|count| count.positions.contains(&at));
                if if op.writes() { named(one) || read.contains(&op.key) } else { reads(&one) && !is_counted }
                {
                    let key = script.key(history, &seen, op);
                    script.add(history, &mut part, key, op)?;
                }
            }
            for count in counts {
                let keys = count.positions.clone().map(|at| script.key(history, &seen, ops[at as usize]));
                part.wishes.push(Wish::Count {
                    keys: keys.collect(),
                    value: count.value,
                    wanted: count.wanted,
                });
            }

            if part.size() > 1 {
                numbers.insert(one, script.parts.len());
                last.extend(part.is_certain.then_some((history.session(one), script.parts.len())));
                script.push(part);
            }
        }

        for (_, order) in history.recorded() {
            let order: Vec<usize> = order.iter().filter_map(|one| numbers.get(one).copied()).collect();
            for (place, &at) in order.iter().enumerate() {
                script.parts[at].recorded.push((script.recorded.len(), place));
            }
            script.recorded.push(order);
        }
        Some(script)
    }

    /// The transactions that leave this value in a register.
    pub(super) fn sources(&self, key: usize, value: u64) -> &[usize] {
        self.sources.get(&(key, value)).map_or(&[], Vec::as_slice)
    }

    /// Changes the value of a key. Returns false if an append does not continue the longest list that was read.
    pub(super) fn apply(&self, change: &Change, held: &mut Option<u64>) -> bool {
        match (&self.kinds[change.key], held) {
            (Kind::Register, held) => *held = change.values.last().copied(),
            (Kind::Counter, Some(sum)) => *sum = sum.wrapping_add(change.sum()),
            (Kind::List(longest), Some(length)) => {
                let rest = longest.get(*length as usize..).unwrap_or_default();
                *length += change.values.len() as u64;
                return rest.iter().zip(&change.values).all(|(read, appended)| read == appended);
            }
            (_, None) => {}
        }
        true
    }

    /// Whether the recorded orders let a transaction commit: no later version is there, and no earlier one is missing.
    pub(super) fn keeps_recorded(&self, at: usize, is_there: impl Fn(usize) -> bool) -> bool {
        self.parts[at].recorded.iter().all(|&(order, place)| {
            let (earlier, later) = self.recorded[order].split_at(place);
            !later.iter().any(|&other| is_there(other))
                && earlier.iter().all(|&other| is_there(other) || !self.parts[other].is_certain)
        })
    }

    /// The number of an operation's key.
    fn key(&mut self, history: &History, seen: &Seen, op: Op) -> usize {
        let number = *self.keys.entry(op.key).or_insert(self.kinds.len());
        if number == self.kinds.len() {
            let (kind, initial) = match op.action {
                Action::Append | Action::ReadList => {
                    (Kind::List(seen.longest.get(&op.key).cloned().unwrap_or_default()), 0)
                }
                _ if history.is_counter(op.key) => (Kind::Counter, history.initial(op.key)),
                _ => (Kind::Register, history.initial(op.key)),
            };
            self.kinds.push(kind);
            self.initial.push((!history.is_free(op.key)).then_some(initial));
            self.writers.push(Vec::new());
            self.amounts.push(Vec::new());
            self.readers.push(Vec::new());
        }
        number
    }

    /// Adds an operation to its transaction. `None` if it is a read that lacks an own write.
    fn add(&self, history: &History, part: &mut Part, key: usize, op: Op) -> Option<()> {
        let own = part.changes.iter_mut().find(|change| change.key == key);
        if op.writes() {
            match own {
                Some(own) => own.values.push(op.value),
                None => part.changes.push(Change { key, values: vec![op.value], is_read_back: false }),
            }
            return Some(());
        }

        let value = match (&self.kinds[key], &own) {
            (Kind::Register, Some(own)) => return own.values.ends_with(&[op.value]).then_some(()),
            (Kind::Counter, Some(own)) => op.value.wrapping_sub(own.sum()),
            (Kind::List(_), Some(own)) => history.list(op).strip_suffix(&own.values[..])?.len() as u64,
            (Kind::List(_), None) => history.list(op).len() as u64,
            (_, None) => op.value,
        };
        let (is_latest, by_cursor) = (own.is_some(), op.action == Action::ReadByCursor);
        own.into_iter().for_each(|own| own.is_read_back = true);
        part.wishes.push(Wish::Value { key, value, is_latest, by_cursor });
        Some(())
    }

    fn push(&mut self, part: Part) {
        let at = self.parts.len();
        for change in &part.changes {
            self.writers[change.key].push(at);
            match (&self.kinds[change.key], change.values.last()) {
                (Kind::Counter, _) => self.amounts[change.key].push((at, change.sum().cast_signed().into())),
                (Kind::Register, Some(&value)) => {
                    self.sources.entry((change.key, value)).or_default().push(at);
                }
                _ => {}
            }
        }
        for wish in &part.wishes {
            match *wish {
                Wish::Value { key, value, .. } => self.readers[key].push((at, Some(value))),
                Wish::Count { ref keys, .. } => {
                    keys.iter().for_each(|&key| self.readers[key].push((at, None)));
                }
            }
        }
        self.parts.push(part);
    }
}
