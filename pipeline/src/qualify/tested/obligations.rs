//! Which updates a model obliges a read to see. The names are those of the kinds in `docs/anomalies.md`.

use tribunal_checker::history::{History, OperationLevel};
use tribunal_checker::model::{Guarantees, Model};

/// The orders that put an update before a read. A synchronised model also has those of its locks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Obligations {
    pub(super) model: Model,
    pub(super) real_time: bool,
    /// All four together give the causal past.
    sessions: Guarantees,
}

impl Obligations {
    /// Those of a bound on stale reads.
    pub(crate) const FRESHNESS: Self =
        Self { model: Model::Linearizable, real_time: true, sessions: Guarantees::READ_YOUR_WRITES };

    /// `None` for a model outside the core, and where the logs of replicas show the guarantees without any read.
    pub(crate) fn of(model: Model, history: &History) -> Option<Self> {
        let sessions = match model {
            Model::Linearizable
            | Model::Sequential
            | Model::Causal
            | Model::CausalWeak
            | Model::CausalConvergent => Guarantees::ALL,
            Model::Fifo => {
                Guarantees::READ_YOUR_WRITES | Guarantees::MONOTONIC_READS | Guarantees::MONOTONIC_WRITES
            }
            Model::Session(set) if history.logs().is_empty() => set,
            Model::Release | Model::Entry => Guarantees::READ_YOUR_WRITES,
            _ => return None,
        };
        Some(Self { model, real_time: model == Model::Linearizable && history.is_timed(), sessions })
    }

    /// Those of a read that has asked for this level, if it has any.
    pub(super) fn at(self, level: OperationLevel) -> Option<Self> {
        match level {
            OperationLevel::Linearizable => Some(self),
            OperationLevel::Sequential => Some(Self { real_time: false, ..self }),
            OperationLevel::MonotonicReads => {
                Some(Self { real_time: false, sessions: Guarantees::MONOTONIC_READS, ..self })
            }
            _ => None,
        }
    }

    pub(super) fn has(self, guarantee: Guarantees) -> bool {
        self.sessions.contains(guarantee)
    }

    /// Whether reading one update obliges a process to see others.
    pub(super) fn learns_by_reading(self) -> bool {
        self.has(Guarantees::MONOTONIC_WRITES) || self.has(Guarantees::WRITES_FOLLOW_READS)
    }

    /// Says that none of these orders occurs.
    pub(super) fn missing_order(self) -> &'static str {
        if self.real_time {
            return "real time puts no read after an update that it must see";
        }
        if self.model.is_synchronised() {
            return "no read follows an update of its key, in its own process or through a lock that covers the key";
        }

        match self.sessions {
            Guarantees::READ_YOUR_WRITES => "no process reads a key after updating it",
            Guarantees::MONOTONIC_READS => "no process reads a key again after seeing an update of it",
            Guarantees::MONOTONIC_WRITES => {
                "no process sees an update, and then reads a key that its writer had updated before"
            }
            Guarantees::WRITES_FOLLOW_READS => {
                "no process sees an update, and then reads a key that its writer had read before"
            }
            _ => "no process reads a key after making, seeing or learning of an update of it",
        }
    }
}
