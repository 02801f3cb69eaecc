//! Replicated registers, for the models weaker than sequential. Every client works on its own copy, and receives the writes of
//! the others late.
//!
//! Writes travel in **channels**, and each channel delivers its writes in order. A write may name other writes that must arrive
//! before it. Whenever a client does something, some channels deliver to it up to some point. All writes have one order of issue.
//! Three choices determine which model the history satisfies:
//!
//! | model | one channel for each | a write waits for | a copy keeps |
//! |---|---|---|---|
//! | fifo | writer | nothing | what arrives |
//! | causal | writer | what its writer read since its last write | what arrives |
//! | causal-convergent, client-centric and its parts, eventual | writer | the same | what was issued last |
//! | causal-weak | writer | the same | for every second key what was issued last, for the rest what arrives |
//! | processor | writer | the last write to its key | what arrives |
//! | cache | writer and key | the last write to its key | what arrives |
//! | slow | writer and key | nothing | what arrives |
//! | weak, release | writer | nothing | what was issued last |
//! | entry | writer and key | nothing | what was issued last |
//!
//! **Why.** If a copy keeps what arrives, a client's view is the order of arrival, including its own operations. Writes that
//! never arrive come last, in the order of issue. This view is legal, because a read returns the write that arrived last. It
//! respects program order, because channels do. It respects causal order, because the writes that a write waits for arrive before
//! it, and so do the writes that those waited for. It respects the order of issue of each key if a write waits for the last one
//! (its writer also waits before it writes). A channel for one key guarantees the order only on that key: slow, cache.
//!
//! If a copy keeps what was issued last, the order of issue is the arbitration. It contains the causal order, because no client
//! reads a write before it is issued. A read returns the last write in that order among all that arrived, and these include all
//! writes in its past. A value that arrived and was replaced is never causally after the value that replaced it, so causal-weak
//! allows both kinds of copy.
//!
//! **Synchronisation.** With weak, release and entry, clients take locks. With entry it is the lock that guards the key, and with
//! weak there is only `sync`. A client that takes a lock receives all writes that the last releaser had received. So every write
//! that happens before a read has arrived, and the read returns that write or one that was issued later.

mod critical;
mod store;

use super::super::Generate;
use super::super::draft::{ABSENT, Row};
use super::super::plans::Event;
use super::super::random::Random;
use super::{Effect, Fresh, Object};
use critical::Critical;
use store::Store;
use tribunal_checker::history::{Function, Outcome};
use tribunal_checker::model::Model;

/// How many channels deliver when a client does something.
const DELIVERIES: usize = 4;

/// A copy of every register for each client.
#[derive(Debug)]
pub(in super::super) struct Replicas {
    store: Store,
    critical: Option<Critical>,
    fresh: Fresh,
    keys: usize,
    reads: f64,
    /// For eventual: the number of final operations that only read, after everything has arrived.
    final_reads: usize,
    /// The key that each client reads next in that phase. It reads all keys in turn, so no earlier read is its last of a key.
    turns: Vec<u32>,
    random: Random,
}

impl Replicas {
    /// Whether there are replicas that satisfy the model and nothing stronger. For single guarantees, the replicas give all four.
    pub(in super::super) fn satisfy(model: Model) -> bool {
        !model.is_one_view()
            && !model.is_stale_view()
            && !model.is_one_writer()
            && !matches!(model, Model::Protocol(_))
    }

    pub(in super::super) fn new(options: &Generate) -> Self {
        let eventual = options.model == Model::Eventual;
        Self {
            store: Store::new(options),
            critical: options.model.is_synchronised().then(|| Critical::new(options)),
            fresh: Fresh::new(options.values),
            keys: options.keys,
            reads: options.reads,
            final_reads: if eventual { 3 * options.processes * options.keys } else { 0 },
            turns: vec![0; if eventual { options.processes } else { 0 }],
            random: Random::new(!options.seed),
        }
    }
}

impl Object for Replicas {
    fn choose(&mut self, client: u32, left: usize, random: &mut Random) -> Option<Row> {
        if let Some(critical) = &mut self.critical
            && let Some(row) = critical.choose(client, left, random)?
        {
            return Some(row);
        }
        let keeps_to_guards = self.critical.as_ref().is_some_and(Critical::keeps_to_guards);
        let key = match self.critical.as_ref().and_then(|critical| critical.favourite(client)) {
            Some(key) if keeps_to_guards || random.chance(0.75) => key,
            _ => u32::try_from(random.index(self.keys)).expect("checked with the options"),
        };
        let is_final = left <= self.final_reads;
        let reads = is_final || random.chance(self.reads);
        self.final_reads = if is_final { usize::MAX } else { self.final_reads };
        let key = match self.turns.get_mut(client as usize).filter(|_| is_final) {
            Some(turn) => {
                *turn = (*turn + 1) % u32::try_from(self.keys).expect("checked with the options");
                *turn
            }
            None => key,
        };
        Some(match reads {
            true => Row::new(Function::Read, key, ABSENT),
            false => Row::new(Function::Write, key, self.fresh.next(random)),
        })
    }

    fn may_fail(&self, row: &Row) -> bool {
        !row.function.is_sync()
    }

    fn may_time_out(&self, row: &Row) -> bool {
        !row.function.is_sync()
    }

    /// Only the process that holds a lock can release it.
    fn keeps_process(&self, client: u32) -> bool {
        self.critical.as_ref().is_some_and(|critical| critical.favourite(client).is_some())
    }

    fn apply(&mut self, row: &mut Row, event: Event) -> Effect {
        let client = event.client as usize;
        if let Some(critical) = self.critical.as_mut().filter(|_| row.function.is_sync()) {
            return critical.apply(row, event, &mut self.store);
        }
        if self.final_reads == usize::MAX {
            self.store.deliver_all(client);
        } else {
            for _ in 0..DELIVERIES {
                self.store.deliver_some(client, row.object, &mut self.random);
            }
        }
        match row.function {
            // The result of a read of unknown outcome is not recorded.
            Function::Read if row.outcome == Outcome::Info => {}
            Function::Read => row.a = self.store.read(client, row.object),
            _ => self.store.write(client, row.object, row.a),
        }
        Effect::Done
    }
}
