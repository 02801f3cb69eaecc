//! What a test did, and the figures that follow from it. Times are nanoseconds on the clock of the history.

use std::collections::BTreeMap;

/// The quantiles of stable latencies that are reported.
pub const QUANTILES: [f64; 5] = [0.0, 0.5, 0.95, 0.99, 1.0];

/// How an operation ended, as Maelstrom counts it: every error reply is a failure, also a cas that found another value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ending {
    /// It succeeded.
    Ok,
    /// It had no effect.
    Fail,
    /// Its outcome is unknown.
    Info,
}

/// One operation.
#[derive(Clone, Copy, Debug)]
pub struct Call {
    /// The number of its client, and of its process in the history.
    pub client: i64,
    /// The place of its node among all.
    pub node: usize,
    /// Its name in Maelstrom.
    pub function: &'static str,
    /// When it began. No other operation began then.
    pub start: i64,
    /// When the client stopped waiting.
    pub end: i64,
    /// How it ended.
    pub ending: Ending,
    /// If Maelstrom would not look at its result: the rest of the sentence "Maelstrom ...".
    pub unchecked: Option<&'static str>,
}

/// The numbers of messages.
#[derive(Clone, Copy, Default, Debug)]
pub struct Traffic {
    /// All that were sent.
    pub all: u64,
    /// Those that involve no client.
    pub servers: u64,
    /// Those that a partition dropped.
    pub lost: u64,
}

/// A time in which links were cut.
#[derive(Clone, Debug)]
pub struct Partition {
    /// When it began.
    pub start: i64,
    /// When it was healed.
    pub end: i64,
    /// Which links.
    pub text: String,
}

/// One way in which nodes broke the protocol.
#[derive(Clone, Debug)]
pub struct Mistake {
    /// The first case, and what to do about it.
    pub text: String,
    /// The number of cases.
    pub times: u64,
    /// Maelstrom reads nothing more from a node after this mistake.
    pub is_grave: bool,
}

/// How a test went.
#[derive(Default, Debug)]
pub struct Summary {
    /// The operations, in the order of their starts. Other fields name them by their place.
    pub calls: Vec<Call>,
    /// The errors of operations with their numbers, the most frequent first.
    pub errors: Vec<(String, u64)>,
    /// The numbers of messages.
    pub traffic: Traffic,
    /// The partitions.
    pub partitions: Vec<Partition>,
    /// The nodes' mistakes.
    pub mistakes: Vec<Mistake>,
    /// For each element of a set that stayed: the milliseconds from when it was known until the last read without it. Ascending.
    pub stable_latencies: Vec<i64>,
    /// The elements that were known but are not in the last read: each with the operation that showed it, and that read.
    pub lost: Vec<(i64, [usize; 2])>,
    /// The acknowledged sends that no poll returned, each in words.
    pub unpolled: Vec<(usize, String)>,
    /// The last poll of each acknowledged message that was polled, but never with a successful `commit_offsets`.
    pub uncommitted: Vec<usize>,
    /// The nodes whose final reads lack elements, each with their number.
    pub lacking: Vec<(usize, usize)>,
    /// Transactions on registers that each read and overwrote a write of the next one, in a cycle.
    pub write_cycle: Vec<usize>,
    /// The final reads without a result.
    pub failed_final_reads: Vec<usize>,
    /// When the nodes were ended.
    pub end: i64,
    /// The test was told to stop.
    pub was_interrupted: bool,
    /// Why the test could not go on.
    pub error: Option<String>,
    /// The file of the history lacks something, so it proves nothing.
    pub is_history_torn: bool,
    /// The node that was the cause.
    pub culprit: Option<usize>,
    /// What else the user should know.
    pub warnings: Vec<String>,
}

impl Summary {
    /// Whether the test ran to its end.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.error.is_none() && !self.was_interrupted
    }

    /// The number of operations that ended so.
    #[must_use]
    pub fn count(&self, ending: Ending) -> usize {
        self.calls.iter().filter(|call| call.ending == ending).count()
    }

    /// The fraction of the operations that succeeded; 1 if there are none.
    #[must_use]
    pub fn availability(&self) -> f64 {
        if self.calls.is_empty() { 1.0 } else { self.count(Ending::Ok) as f64 / self.calls.len() as f64 }
    }

    /// For each function: how often it succeeded, and how often it was invoked.
    #[must_use]
    pub fn functions(&self) -> BTreeMap<&'static str, (usize, usize)> {
        let mut functions = BTreeMap::new();
        for call in &self.calls {
            let (ok, invoked) = functions.entry(call.function).or_insert((0, 0));
            *ok += usize::from(call.ending == Ending::Ok);
            *invoked += 1;
        }
        functions
    }

    /// A number of messages for each operation, if there is one.
    #[must_use]
    pub fn per_operation(&self, messages: u64) -> Option<f64> {
        (!self.calls.is_empty()).then(|| messages as f64 / self.calls.len() as f64)
    }

    /// A quantile of the stable latencies, if there is one.
    #[must_use]
    pub fn stable_latency(&self, quantile: f64) -> Option<i64> {
        let latencies = &self.stable_latencies;
        latencies.get((latencies.len() as f64 * quantile) as usize).or(latencies.last()).copied()
    }

    /// The operation that began at this time.
    #[must_use]
    pub fn call_at(&self, start: i64) -> Option<usize> {
        self.calls.binary_search_by_key(&start, |call| call.start).ok()
    }
}
