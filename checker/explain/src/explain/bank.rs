//! Totals and overdrafts of a bank.

use super::Reason;
use crate::notation::{LONGEST, balances, embed, total, who};
use tribunal_checker::history::{Datum, History, OpId, Value};
use tribunal_checker::spec::Contents;

/// Why a read of the accounts does not fit: it finds more or less than there is, or a balance below zero.
pub(super) fn reason(history: &History, read: OpId) -> Option<Reason> {
    let (me, micro) = (who(history, read), history.micro(read));
    let found = balances(history, micro.value)?;
    let initial = history.initial(micro.key()?);

    let (sum, right) = (total(history, micro.value)?, total(history, initial)?);
    if found.len() == balances(history, initial)?.len() && sum != right {
        return Some(Reason::alone(wrong_total(&me, sum, right)));
    }
    let (account, balance) = found.iter().find(|account| account.1 < 0)?;
    Some(Reason::alone(format!("{me} read an overdraft: account {} held {balance}", embed(account, LONGEST))))
}

/// The sentence about a read that does not add up.
pub(super) fn wrong_total(reader: &str, found: i128, total: i128) -> String {
    format!("{reader} read balances that add up to {found}, but the accounts hold {total} together")
}

/// `overdraws account a, which holds 2`, if the bank `held` too little for a transfer.
pub(super) fn overdraft(history: &History, transfer: Value, held: &Contents) -> Option<String> {
    let Datum::Map(fields) = history.values().get(transfer)? else { return None };
    let field = |name: &str| fields.iter().find(|field| *field.0 == *name).map(|field| field.1.to_string());
    let (from, amount) = (field("from")?, field("amount")?.parse::<i64>().ok()?);

    let mut accounts = held.items.iter().filter_map(|item| item.rsplit_once('='));
    let (account, balance) = accounts.find(|account| account.0 == from.trim_matches('"'))?;
    (balance.parse::<i64>().ok()? < amount)
        .then(|| format!("overdraws account {}, which holds {balance}", embed(account, LONGEST)))
}
