//! What all levels need to know about a history, computed once: its transactions, and who read what.

use super::bridge::{Bridge, NotTransactions};
use crate::history::History;
use std::sync::Arc;
use tribunal_transactions::engine::{Known, Trial};

/// A history as the levels see it.
#[derive(Debug)]
pub struct Prepared {
    pub bridge: Bridge,
    known: Arc<Known>,
}

impl Prepared {
    /// Returns the data cached with a history, or computes it now.
    ///
    /// # Errors
    /// If it is not a history of transactions.
    pub fn of(history: &History) -> Result<Arc<Self>, NotTransactions> {
        let prepared = history.fact(|| {
            let bridge = Bridge::new(history)?;
            let known = match Trial::new(&bridge.transactions) {
                Ok(trial) => trial.known(),
                Err(error) => return Err(bridge.tell(history, &error)),
            };
            Ok(Arc::new(Self { bridge, known }))
        });
        Result::clone(&prepared)
    }

    /// The history, ready to be checked against any level.
    pub fn trial(&self) -> Trial<'_> {
        Trial::resume(&self.bridge.transactions, Arc::clone(&self.known))
    }
}
