//! Quorum systems: whether a replica configuration is safe, what it survives and what it costs.
//!
//! A quorum system says which sets of replicas may answer a read and which may acknowledge a write. This crate checks whether the
//! quorums that must intersect really do, and if not, which replicas show it. It also computes how many failures block the
//! system, how available it is, and what load, capacity and latency the best strategies reach. The crate is independent: it uses
//! no history, model or engine.
//!
//! - [`QuorumSystem`] is the system to check. It comes from [`Voting`] (votes and thresholds), from expressions or from a
//!   [`Shape`].
//! - [`judge`] runs a protocol's rules ([`Protocol`]) and gives [`Check`]s with counterexamples and the least fix.
//! - [`measure`] gives resilience, zones, availability, and which replicas decide ([`influence`], [`effective_votes`]).
//!   [`optimise`] gives the load and the strategies that reach it.
//! - [`Change`] checks the way from one configuration to another.
//! - [`what_ifs`] tries the neighbours of a configuration.
//!
//! Everything takes [`Limits`] and ends with [`Stopped`] where time or memory run out.
//!
//! # Examples
//!
//! ```
//! use tribunal_quorum::{Limits, Protocol, QuorumSystem, Replica, Verdict, judge};
//!
//! let system = QuorumSystem::from_votes(Replica::numbered(4), &[1; 4], 2, 2).unwrap();
//! let judgement = judge(&system, &Protocol::Register.into(), &Limits::default()).unwrap();
//! assert_eq!(judgement.verdict, Verdict::Unsafe);
//! let witness = judgement.checks[0].witness.as_ref().unwrap();
//! assert!(witness.quorums[0].members.is_disjoint(&witness.quorums[1].members));
//! ```
#![expect(missing_docs, reason = "the crate is internal")]

pub mod caveats;
mod change;
mod check;
mod diagram;
pub mod dialect;
mod error;
mod expression;
mod fault;
mod formula;
mod influence;
mod intersect;
mod load;
mod measure;
mod protocol;
mod set;
mod shape;
mod stale_reads;
pub mod staleness;
mod system;
mod voting;
mod whatif;

pub use change::Change;
pub use check::{Amount, Check, Inequality, Judgement, Verdict, Witness, WitnessQuorum};
pub use error::{Limits, QuorumError, Stopped};
pub use fault::{
    Resilience, blocked_probability, is_dual, minimal_quorums, resilience, zone_resilience, zones,
};
pub use formula::{Builder, Formula, GateId, MAX_GATES};
pub use influence::{EffectiveVotes, Influence, effective_votes, influence};
pub use intersect::{Meeting, disjoint_quorums, least_common};
pub use load::{Choice, LoadBounds, NoStrategy, Objective, Strategy, Workload, nearest, optimise};
pub use measure::{Measures, Requirement, Requirements, Tolerance, measure};
pub use num_rational::BigRational;
pub use protocol::{FailProne, MembershipChange, Protocol, Rules, judge};
pub use set::ReplicaSet;
pub use shape::Shape;
pub use stale_reads::{StaleRead, stale_reads};
pub use system::{MAX_REPLICAS, QuorumSystem, Replica};
pub use voting::{MAX_VOTES, Voting};
pub use whatif::{WhatIf, what_ifs};
