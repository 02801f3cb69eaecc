//! Turns a history and a model into a plain problem for the procedures.
//!
//! A recording has features: crashes, levels, versions, leases. This module is the only place in the engine that reads them. [`fit`]
//! says whether a model applies, [`plan`] which family of procedures decides it, and [`calls`] does both for typed calls. The procedures
//! then get one of two plain problems, and know nothing else.
//!
//! **One order of everything.** Each operation has a [transition](transitions), a [window](interval) in which it takes effect,
//! and the operations that it [comes after](chains). An operation that may not have happened has no end, or has a last instant.
//!
//! | recorded | earliest | latest | certain | comes after | file |
//! | --- | --- | --- | --- | --- | --- |
//! | an answer | start | end | yes | what its process did before | [`window`] |
//! | no answer | start | never | no | the same | [`window`] |
//! | a crash cut it off | start | the instant that the model names | no | the same | [`crashes`] |
//! | it was asked for less | ever | end | yes | all that its process did, what it had found out, or nothing | [`levels`] |
//! | a version | start | end | yes | lower versions of its object | [`versions`] |
//! | a lease that ended | its `until` | its `until` | yes | the operation whose lease it was | [`leases`] |
//!
//! The problem is again a history, whose times are windows. The procedures run over its columns, and nothing is copied unless a
//! feature requires it.
//!
//! **Who read from whom.** The weaker models ask for several orders, which depend on that: [`reads_from`]. On sets, lists and
//! counters a read has many sources: [`replicated`]. The models with locks also ask how each of the [`holds`] may end.
//!
//! [`contains`] decides whether a solution of one problem solves another one, so that a verdict may be reused.

pub(crate) mod calls;
pub(crate) mod chains;
pub(crate) mod contains;
pub(crate) mod crashes;
pub(crate) mod eras;
pub(crate) mod error;
pub(crate) mod fit;
pub(crate) mod groups;
pub(crate) mod held_locks;
pub(crate) mod hints;
pub(crate) mod holds;
pub(crate) mod ignored;
pub(crate) mod leases;
pub(crate) mod levels;
pub(crate) mod parts;
pub(crate) mod plan;
pub(crate) mod prefixes;
pub(crate) mod reads_from;
pub(crate) mod refusals;
pub(crate) mod replicated;
mod total_order;
pub(crate) mod transitions;
pub(crate) mod version_order;
pub(crate) mod versions;
mod window;

pub(crate) use total_order::{Class, Item, NONE, Problem, number};
pub(crate) use window::{interval, is_moved};
