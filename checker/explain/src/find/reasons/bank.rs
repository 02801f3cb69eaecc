//! Totals and overdrafts of a bank.

use super::object::Object;
use tribunal_checker::history::Datum;
use tribunal_claims::{Because, bank};

/// Why a read of the accounts does not fit: it finds more or less than there is, or a balance below zero.
pub(super) fn reason(ops: &Object<'_>) -> Option<Because> {
    let Datum::Map(accounts) = ops.initial()? else { return None };
    let (balances, initial) =
        (bank::balances(ops.history, ops.stuck)?, bank::initial(ops.history, ops.stuck)?);

    // An account that the read omits is empty.
    let opening =
        |account: &(Box<str>, Datum)| if let Datum::Int(amount) = account.1 { Some(amount) } else { None };
    let total = accounts.iter().try_fold(0_i64, |total, account| total.checked_add(opening(account)?))?;
    let found = bank::total(&balances)?;
    if found != total {
        return Some(Because::WrongTotal { found, total });
    }

    let (account, balance) =
        balances.into_iter().find(|(account, balance)| *balance < initial[account].min(0))?;
    Some(Because::Overdraft { account, balance })
}
