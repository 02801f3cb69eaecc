//! Adds up the transfers behind a wrong total.

use super::Verifier;
use super::facts::{Checked, are_distinct, require};
use crate::bank;
use crate::claim::objects::Transfers;

impl Verifier<'_> {
    pub(super) fn transfers(&self, claim: &Transfers) -> Checked {
        let named = || claim.whole.iter().copied().chain(claim.halves.iter().map(|half| half.0));
        self.known(named().chain([claim.read]).chain(claim.since))?;
        require(
            are_distinct(named()) && !claim.halves.is_empty(),
            "a transfer counts twice, or none is halved",
        )?;

        let history = &*self.history;
        let is_between = |op| {
            let is_late = history.end(claim.read) < history.start(op);
            let is_early = claim.since.is_some_and(|since| history.end(op) < history.start(since));
            !history.is_timed() || !is_late && !is_early
        };
        require(named().all(is_between), "a transfer is not between the two reads")?;

        let total = |balances| bank::total(&balances);
        let right = bank::initial(history, claim.read).and_then(total);
        let is_right = |since| right.is_none() || bank::balances(history, since).and_then(total) == right;
        require(claim.since.is_none_or(is_right), "the earlier read has a wrong total too")?;
        require(self.adds_up(claim) == Some(true), "the transfers do not give these balances")
    }

    fn adds_up(&self, Transfers { read, since, whole, halves }: &Transfers) -> Option<bool> {
        let history = &*self.history;
        let mut balances = match *since {
            Some(since) => bank::balances(history, since)?,
            None => bank::initial(history, *read)?,
        };

        let whole = whole.iter().map(|&op| (op, None));
        for (op, lacking) in whole.chain(halves.iter().map(|(op, account)| (*op, Some(account)))) {
            let mut legs = bank::transfer(history, op)?;
            if let Some(account) = lacking {
                legs.remove(account)?;
            }
            for (account, amount) in legs {
                let balance = balances.get_mut(&account)?;
                *balance = balance.checked_add(amount)?;
            }
        }
        Some(balances == bank::balances(history, *read)?)
    }
}
