//! What each transaction needs to find in the store, and what it leaves there.
//!
//! Each value of a register is a *slot*, so that its readers and writers can be counted. The slot of a counter is its key. A list
//! is a register that holds its last version, because the lists that were read fix the order of the versions.

use crate::history::{Action, Count, History, Op, TransactionOutcome};
use crate::sources::{NONE, Presence, Sources};
use tribunal_base::interner::Interner;
use tribunal_base::sort::Sort;

/// An external read.
#[derive(Clone, Copy, Debug)]
pub(super) struct Need {
    pub key: u32,
    pub slot: u32,
    /// The slot of a register, or the number in a counter without the reader's own additions.
    pub value: u64,
}

/// A count: how many of these keys hold their slot.
#[derive(Clone, Debug)]
pub(super) struct Tally {
    pub cells: Vec<(u32, u32)>,
    pub wanted: i64,
}

/// All that a transaction does to one key that it changes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Effect {
    pub key: u32,
    pub slot: u32,
    /// The slot of a register, or the amount that is added to a counter.
    pub value: u64,
    /// The transaction reads the key after an own update, so nobody updates it between its snapshot and its commit.
    pub is_read_back: bool,
}

#[derive(Clone, Default, Debug)]
pub(super) struct Transaction {
    pub needs: Vec<Need>,
    pub tallies: Vec<Tally>,
    pub effects: Vec<Effect>,
    /// The keys of all three, ascending, each with whether it is read.
    pub keys: Vec<(u32, bool)>,
    /// It committed. The others may be left out.
    pub is_certain: bool,
    /// The order of versions puts these before it, and puts those after it.
    pub after: Vec<u32>,
    pub before: Vec<u32>,
    /// The store recorded its place among the versions of a key.
    pub is_recorded: bool,
    pub start: i64,
    pub end: i64,
}

impl Transaction {
    #[inline]
    pub(super) fn reads(&self) -> bool {
        !self.needs.is_empty() || !self.tallies.is_empty()
    }
}

#[derive(Debug)]
pub(super) struct Plan {
    pub transactions: Vec<Transaction>,
    pub is_counter: Vec<bool>,
    /// For each key whether some count includes it.
    pub is_counted: Vec<bool>,
    pub initial: Vec<u64>,
    pub slots: usize,
    /// For each counter, who needs which number.
    pub sums: Vec<Vec<(u32, u64)>>,
    /// The orders in which transactions are tried, each as the rank of every transaction.
    pub ranks: Vec<Vec<u32>>,
}

/// Numbers the values of registers.
struct Slots {
    known: Interner<(u32, u64)>,
    keys: u32,
}

impl Slots {
    fn of(&mut self, key: u32, value: u64) -> u32 {
        self.keys + self.known.intern((key, value))
    }
}

impl Plan {
    pub(super) fn new(history: &History, sources: &Sources, counts: &[Count]) -> Self {
        let mut slots = Slots { known: Interner::default(), keys: history.keys() };
        let mut places = vec![NONE; history.keys() as usize];
        let mut transactions: Vec<Transaction> = history
            .transactions()
            .map(|one| transaction(history, sources, one, &mut slots, &mut places))
            .collect();
        let is_counted = add_counts(history, counts, &mut slots, &mut transactions);
        order_lists(sources, &mut transactions);
        order_recorded(history, &mut transactions);

        let initial = (0..history.keys()).map(|key| match sources.is_list[key as usize] {
            _ if history.is_counter(key) => history.initial(key),
            true => slots.of(key, sources.versions_of(key).start.into()).into(),
            false => slots.of(key, history.initial(key)).into(),
        });
        let initial = initial.collect();

        let mut sums = vec![Vec::new(); history.keys() as usize];
        for (reader, transaction) in (0..).zip(&transactions) {
            for need in transaction.needs.iter().filter(|need| history.is_counter(need.key)) {
                sums[need.key as usize].push((reader, need.value));
            }
        }

        Self {
            transactions,
            is_counter: (0..history.keys()).map(|key| history.is_counter(key)).collect(),
            is_counted,
            initial,
            slots: history.keys() as usize + slots.known.count(),
            sums,
            ranks: ranks(history),
        }
    }

    #[inline]
    pub(super) fn of(&self, transaction: u32) -> &Transaction {
        &self.transactions[transaction as usize]
    }
}

/// `places` has the place of each key among the effects, and is left as it was found.
fn transaction(
    history: &History,
    sources: &Sources,
    one: u32,
    slots: &mut Slots,
    places: &mut [u32],
) -> Transaction {
    let mut made = Transaction {
        is_certain: sources.presence[one as usize] == Presence::Yes,
        start: history.start(one),
        end: history.end(one),
        ..Transaction::default()
    };
    if history.outcome(one) == TransactionOutcome::Aborted {
        return made;
    }

    for at in history.range(one) {
        let op @ Op { key, action, .. } = history.all_ops()[at];
        let own = made.effects.get_mut(places[key as usize] as usize);
        let is_counter = history.is_counter(key);
        let mut cell = || match action {
            _ if is_counter => (key, op.value),
            Action::Append | Action::ReadList => {
                let slot = slots.of(key, sources.by_op[at].get().version.into());
                (slot, slot.into())
            }
            _ => {
                let slot = slots.of(key, op.value);
                (slot, slot.into())
            }
        };
        match (own, action) {
            (Some(own), Action::Add) => own.value = own.value.wrapping_add(op.value),
            (Some(own), Action::Write) => (own.slot, own.value) = cell(),
            (Some(_), Action::Append) => {}
            (None, _) if op.writes() => {
                let (slot, value) = cell();
                places[key as usize] = made.effects.len() as u32;
                made.effects.push(Effect { key, slot, value, is_read_back: false });
            }
            _ if history.outcome(one) != TransactionOutcome::Committed => {}
            (Some(_), _) if !is_counter && action != Action::ReadList => {}
            (own, _) => {
                let (slot, mut value) = cell();
                if let Some(own) = own {
                    own.is_read_back = true;
                    value = value.wrapping_sub(if is_counter { own.value } else { 0 });
                }
                made.needs.push(Need { key, slot, value });
            }
        }
    }

    for effect in &made.effects {
        places[effect.key as usize] = NONE;
    }
    made.keys.extend(made.needs.iter().map(|need| (need.key, true)));
    made.keys.extend(made.effects.iter().map(|effect| (effect.key, false)));
    made.keys.sort_by_rank_of(|&(key, is_read)| (key, !is_read));
    made.keys.dedup_by_key(|&mut (key, _)| key);
    made
}

/// Replaces the reads of the counts by tallies. Returns for each key whether it is counted. Only counts read these keys.
fn add_counts(
    history: &History,
    counts: &[Count],
    slots: &mut Slots,
    transactions: &mut [Transaction],
) -> Vec<bool> {
    let mut is_counted = vec![false; history.keys() as usize];
    for count in counts {
        let keys = count.positions.clone().map(|at| history.ops(count.reader)[at as usize].key);
        let cells: Vec<(u32, u32)> = keys.map(|key| (key, slots.of(key, count.value))).collect();
        cells.iter().for_each(|&(key, _)| is_counted[key as usize] = true);

        let reader = &mut transactions[count.reader as usize];
        reader.needs.retain(|need| !is_counted[need.key as usize]);
        reader.tallies.push(Tally { cells, wanted: count.wanted });
    }
    is_counted
}

/// The versions of a list come in the order in which they were read, and those that nobody read come last.
fn order_lists(sources: &Sources, transactions: &mut [Transaction]) {
    for key in (0..sources.is_list.len() as u32).filter(|&key| sources.is_list[key as usize]) {
        let versions = sources.versions_of(key);
        let mut put_after = |earlier: u32, later: u32| {
            let earlier = Some(sources.writer(earlier)).filter(|&writer| writer != NONE);
            transactions[sources.writer(later) as usize].after.extend(earlier);
        };

        let mut last = versions.start;
        while sources.next[last as usize] != NONE {
            put_after(last, sources.next[last as usize]);
            last = sources.next[last as usize];
        }
        for version in versions.filter(|&version| version != last && sources.next[version as usize] == NONE) {
            put_after(last, version);
        }
    }
}

/// A transaction that may be left out has missed its place once a later version is there.
fn order_recorded(history: &History, transactions: &mut [Transaction]) {
    for (_, order) in history.recorded() {
        let (mut last, mut uncertain) = (None, Vec::new());
        for &one in order {
            for &earlier in &uncertain {
                transactions[earlier as usize].before.push(one);
            }
            let transaction = &mut transactions[one as usize];
            transaction.is_recorded = true;
            transaction.after.extend(last);
            if transaction.is_certain {
                last = Some(one);
                uncertain.clear();
            } else if history.outcome(one) == TransactionOutcome::Unknown {
                uncertain.push(one);
            }
        }
    }
}

/// By end, with unknown outcomes last; as in the input; and by start, or without times by how far each session has come.
fn ranks(history: &History) -> Vec<Vec<u32>> {
    let ranked = |key: &dyn Fn(u32) -> (bool, i64)| {
        let mut order: Vec<u32> = history.transactions().collect();
        order.sort_by_rank_of(|&one| key(one));
        let mut ranks = vec![0; order.len()];
        (0..).zip(order).for_each(|(rank, one)| ranks[one as usize] = rank);
        ranks
    };

    let mut lengths = vec![0_i64; history.sessions() as usize];
    let mut places = Vec::with_capacity(history.len());
    for one in history.transactions() {
        lengths[history.session(one) as usize] += 1;
        places.push(lengths[history.session(one) as usize]);
    }
    let begun = |one: u32| match history.is_timed() {
        true => history.start(one),
        false => (places[one as usize] << 32) / lengths[history.session(one) as usize],
    };

    vec![
        ranked(&|one| (history.outcome(one) != TransactionOutcome::Committed, history.end(one))),
        ranked(&|_| (false, 0)),
        ranked(&|one| (false, begun(one))),
    ]
}
