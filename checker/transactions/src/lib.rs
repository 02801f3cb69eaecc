//! Checks a recorded history of transactions against an isolation [level](level::Level), and returns a [verdict](engine::IsolationDecision)
//! with evidence.
//!
//! Every level from read uncommitted to strict serializable is checked exactly: by what each transaction may have seen, not by a
//! list of known anomalies. Keys, values and sessions are numbers, and only the caller knows what they mean.
//!
//! [`naive`] enumerates the definitions on tiny histories, and shares nothing with the [`engine`].

pub mod anomaly;
pub mod certificate;
pub mod engine;
mod graph;
pub mod history;
pub mod level;
pub mod naive;
mod search;
mod sources;
pub mod verify;
