//! What to test, and how.

use crate::Topology;
use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

/// A workload of Maelstrom.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Workload {
    /// A node returns what it was sent.
    Echo,
    /// No id is given out twice.
    UniqueIds,
    /// Every message reaches every node.
    Broadcast,
    /// A set that only grows.
    GSet,
    /// A counter that only grows.
    GCounter,
    /// A counter that grows and shrinks.
    PnCounter,
    /// Linearizable registers.
    LinKv,
    /// Logs with offsets.
    Kafka,
    /// Transactions on registers.
    TxnRwRegister,
    /// Transactions on lists.
    TxnListAppend,
}

impl Workload {
    /// All workloads, by their names on the command line.
    pub const NAMED: &[(&str, Self)] = &[
        ("echo", Self::Echo),
        ("unique-ids", Self::UniqueIds),
        ("broadcast", Self::Broadcast),
        ("g-set", Self::GSet),
        ("g-counter", Self::GCounter),
        ("pn-counter", Self::PnCounter),
        ("lin-kv", Self::LinKv),
        ("kafka", Self::Kafka),
        ("txn-rw-register", Self::TxnRwRegister),
        ("txn-list-append", Self::TxnListAppend),
    ];

    /// Its name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::NAMED.iter().find(|named| named.1 == self).map_or("", |named| named.0)
    }

    /// The data type of its histories.
    #[must_use]
    pub fn spec(self) -> &'static str {
        match self {
            Self::Echo => "echo",
            Self::UniqueIds => "ids",
            Self::Broadcast | Self::GSet => "set",
            Self::GCounter | Self::PnCounter => "counter",
            Self::LinKv => "register",
            Self::Kafka => "log",
            Self::TxnRwRegister | Self::TxnListAppend => "multi-register",
        }
    }

    /// Whether it adds elements to a set.
    #[must_use]
    pub fn is_set(self) -> bool {
        matches!(self, Self::Broadcast | Self::GSet)
    }

    /// Whether its nodes only have to agree in the end.
    #[must_use]
    pub fn converges(self) -> bool {
        self.is_set() || matches!(self, Self::GCounter | Self::PnCounter)
    }

    /// Whether its operations are transactions.
    #[must_use]
    pub fn has_transactions(self) -> bool {
        matches!(self, Self::TxnRwRegister | Self::TxnListAppend)
    }
}

/// How latencies vary around their mean.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Distribution {
    /// Not at all.
    Constant,
    /// From zero to twice the mean.
    Uniform,
    /// With a long tail.
    Exponential,
}

impl Distribution {
    /// All distributions, by their names on the command line.
    pub const NAMED: &[(&str, Self)] =
        &[("constant", Self::Constant), ("uniform", Self::Uniform), ("exponential", Self::Exponential)];

    /// Draws a time with this mean.
    pub(crate) fn draw(self, mean: i64, random: &mut fastrand::Rng) -> i64 {
        let factor = match self {
            Self::Constant => return mean,
            Self::Uniform => 2.0 * random.f64(),
            Self::Exponential => -(1.0 - random.f64()).ln(),
        };
        (mean as f64 * factor) as i64
    }
}

/// What is reported line by line while a test runs.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Logging {
    /// The nodes' standard error.
    pub stderr: bool,
    /// Each message when it is sent.
    pub sends: bool,
    /// Each message when it is delivered.
    pub deliveries: bool,
}

/// One test.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Which requests.
    pub workload: Workload,
    /// The absolute path of the nodes' program.
    pub program: PathBuf,
    /// Its arguments.
    pub arguments: Vec<OsString>,
    /// The names of the nodes, which [`check_names`](crate::check_names) accepts.
    pub nodes: Vec<String>,
    /// The number of concurrent clients, at least 1.
    pub clients: usize,
    /// How long they make requests.
    pub duration: Duration,
    /// Their mean number of operations a second, together.
    pub rate: f64,
    /// The mean latency between servers.
    pub latency: Duration,
    /// How it varies.
    pub distribution: Distribution,
    /// The mean length of a partition, and of the time between two; `None` for no partitions.
    pub partitions: Option<Duration>,
    /// The neighbours that nodes are offered.
    pub topology: Topology,
    /// The number of keys that transactions and sends use at a time, at least 1.
    pub keys: usize,
    /// The most steps in a transaction, at least 1.
    pub steps: usize,
    /// The number of writes after which such a key is retired.
    pub writes_per_key: usize,
    /// After this time the outcome of an operation is unknown.
    pub timeout: Duration,
    /// How long a node may take to answer `init` and `topology`.
    pub start_timeout: Duration,
    /// The wait before the final reads, and how long final polls are repeated.
    pub recovery: Duration,
    /// It decides the requests and their times, the partitions, and the latencies on each link.
    pub seed: u64,
    /// What to log.
    pub logging: Logging,
}

impl Settings {
    /// The random numbers for one purpose. No purpose disturbs the numbers of another, however the nodes behave.
    pub(crate) fn random(&self, purpose: &str) -> fastrand::Rng {
        let mix = |seed: u64, byte: u8| fastrand::Rng::with_seed(seed ^ u64::from(byte)).u64(..);
        fastrand::Rng::with_seed(purpose.bytes().fold(self.seed, mix))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_distribution_has_its_mean_and_its_spread() {
        let mut random = fastrand::Rng::with_seed(1);
        for (distribution, above_twice) in [
            (Distribution::Constant, 0..1),
            (Distribution::Uniform, 0..1),
            (Distribution::Exponential, 1_200..1_500),
        ] {
            let times: Vec<i64> = (0..10_000).map(|_| distribution.draw(1_000, &mut random)).collect();
            assert!((960..1_040).contains(&(times.iter().sum::<i64>() / 10_000)), "{distribution:?}");
            assert!(
                above_twice.contains(&times.iter().filter(|&&time| time > 2_000).count()),
                "{distribution:?}"
            );
            assert_eq!(times.iter().any(|&time| time < 100), distribution != Distribution::Constant);
        }
    }
}
