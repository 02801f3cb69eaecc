//! The results of `tribunal quorum`: what there is to report, and its renderings.

use tribunal_quorum::caveats::Caveats;
use tribunal_quorum::dialect::Pair;
use tribunal_quorum::{
    Change, Judgement, Measures, QuorumSystem, ReplicaSet, Requirement, Stopped, Verdict, WhatIf,
};

use crate::Exit;

pub mod clients;
pub(crate) mod drawing;
pub mod durability;
pub mod human;
pub mod json;
pub mod sizes;
pub(crate) mod words;

/// What a report says of the protocols under which unsafe quorums are safe.
pub const ONE_LEADER: &str = "safe if one leader orders the writes: --protocol flexible-paxos";
pub const OWN_TERMS: &str =
    "safe if no two candidates share a term, as with the ballots of Paxos: --protocol flexible-paxos";
pub const SIGNED_DATA: &str = "safe if writers sign their data: --protocol byzantine-dissemination";

/// All results for one configuration.
pub struct QuorumResult {
    pub system: QuorumSystem,
    pub judgement: Judgement,
    /// For a change, `judgement` is that of the whole change, and the measures are those of the new configuration.
    pub change: Option<Change>,
    /// If it is unsafe: the sentence about a protocol under which it is safe.
    pub safe_protocol: Option<&'static str>,
    /// `None` where the model does not tell.
    pub durability: Option<Result<durability::Durability, Stopped>>,
    pub clients: clients::Clients,
    /// The measures of the model. A report shows only those that the `caveats` know.
    pub measures: Measures,
    pub caveats: Caveats,
    /// Why there is no load, if the report would otherwise have one.
    pub unknown_load: Option<&'static str>,
    /// The configuration has a workload, or a requirement that depends on one.
    pub asks_for_load: bool,
    pub requirements: Vec<Requirement>,
    pub what_ifs: Vec<WhatIf>,
    pub down: ReplicaSet,
    /// Present if a product's settings were checked.
    pub product: Option<Product>,
    pub staleness: Option<Stale>,
    /// Quorums that can miss each other have a `staleness` even if nobody asks.
    pub asks_for_staleness: bool,
    /// Minimal quorums of reads and of writes, where they were asked for.
    pub listings: [Option<Result<Listing, Stopped>>; 2],
}

impl QuorumResult {
    pub fn exit(&self) -> Exit {
        let met = || self.requirements.iter().map(|requirement| requirement.met);
        match self.judgement.verdict {
            Verdict::Unsafe => Exit::Violated,
            _ if met().any(|met| met == Some(false)) => Exit::Violated,
            Verdict::Undecided => Exit::Unknown,
            Verdict::Safe if met().any(|met| met.is_none()) => Exit::Unknown,
            Verdict::Safe => Exit::Good,
        }
    }

    /// The system whose replicas the checks name.
    pub(crate) fn checked_system(&self) -> &QuorumSystem {
        self.change.as_ref().map_or(&self.system, |change| &change.system)
    }

    /// Whether it was checked by Gifford's conditions.
    pub(crate) fn is_register(&self) -> bool {
        !self.clients.guarantees.is_empty()
    }
}

/// Some minimal quorums.
pub struct Listing {
    pub quorums: Vec<ReplicaSet>,
    /// Whether these are all.
    pub all: bool,
}

/// The results for a product's settings.
pub struct Product {
    pub name: &'static str,
    pub statements: Vec<String>,
    pub pairs: Vec<Pair>,
}

/// How stale reads are.
pub struct Stale {
    /// Numbers of versions, and the probability that a read returns none of that many last ones.
    pub versions: Vec<(u64, f64)>,
    pub non_monotonic: Option<f64>,
    pub visibility: Option<Result<Visibility, Stopped>>,
}

/// Estimates of how soon a write is visible.
pub struct Visibility {
    pub trials: u32,
    pub seed: u64,
    /// Milliseconds after the write, and the probability that a read then is fresh.
    pub fresh: Vec<(f64, f64)>,
    /// A probability, and the milliseconds after which reads are fresh with that probability.
    pub nearly_sure: (f64, f64),
}
