//! Which promises of protocols a model means on a history.

use super::list::Model;
use crate::history::History;
use tribunal_protocols::{Promise, Promises, Topic, applies, usual};
use tribunal_transactions::level::{Isolation, Level, Strength};

#[doc(hidden)]
impl Model {
    /// What this model means on a history. On messages `fifo` and `causal` are orders of delivery, and on a schedule `strict` is a
    /// strict schedule. The default model, linearizable, stands for what the log of a protocol [usually](usual) promises.
    #[must_use]
    pub fn on(self, history: &History) -> Self {
        if matches!(self, Self::DeltaAtomicAsWritten { .. }) {
            return self.in_ticks(history);
        }
        let Some(log) = history.protocol() else {
            // Transactions without an order of their steps have only the level.
            let is_level = self == Self::Protocol(Promise::ConflictSerializable.into());
            return if is_level {
                Self::Isolation(Level::new(Isolation::Serializable, Strength::Free))
            } else {
                self
            };
        };
        let meant = match self {
            Self::Linearizable if history.is_protocol() => {
                Some(usual(log)).filter(|&all| all != Promises::default())
            }
            Self::Fifo | Self::Causal | Self::Strict => Promise::from_name(self.name())
                .filter(|&promise| applies(log, promise).is_ok())
                .map(Promises::from),
            _ => None,
        };
        meant.map_or(self, Self::Protocol)
    }

    /// Each promise for which a history has the necessary events or timestamps.
    pub fn promises(history: &History) -> impl Iterator<Item = Self> {
        let fits = |promise: &&Promise| match history.protocol() {
            Some(log) => applies(log, **promise).is_ok(),
            None => promise.topic() == Topic::Timestamps && history.has_timestamps(),
        };
        Promise::ALL.iter().filter(fits).map(|&promise| Self::Protocol(promise.into()))
    }
}
