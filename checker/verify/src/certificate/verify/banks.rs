//! Compares the transactions of a bank with what was recorded.
//!
//! Evidence about a bank names steps on numbered counters, which the recording does not have. Two rewritings lie between them, and
//! the engine uses both. So before any evidence counts, the recorded transfers and balances are read here again, and each must be
//! what its transaction says.
//!
//! # Complexity
//! O(r a log a) for r reads of a accounts, and linear in the transfers.

use crate::history::{Datum, Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use crate::isolation::Bridge;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_transactions::history::{Action, History as Transactions, TransactionOutcome};

/// An amount for each account.
type Amounts = BTreeMap<String, i64>;

/// Finds a transaction that differs from its recorded operation.
///
/// # Errors
/// Which operation that is.
pub(super) fn check(history: &History) -> Result<(), String> {
    let recorded = history.original().unwrap_or(history);
    if history.original().is_none() && !has_only_accounts(history) {
        return Ok(());
    }
    // The check of the evidence says why there are no transactions.
    let Ok(Bridge { transactions, ops, .. }) = &Bridge::new(history) else { return Ok(()) };

    let name = |key: u32| history.values().plain(history.key_name(KeyId(key))).into_owned();
    let counters = (0..history.key_count() as u32).filter(|&key| transactions.is_counter(key));
    let audit = Audit {
        recorded,
        has_banks: history.original().is_some() && recorded.key_count() > 1,
        transactions,
        counters: counters.clone().map(|key| (key, name(key))).collect(),
        moved: counters.map(name).collect(),
    };
    if ops.len() != recorded.len() {
        return Err("an operation of the bank has no transaction".into());
    }
    match (0..).zip(ops).find(|&(transaction, &op)| !audit.agrees(transaction, op)) {
        Some((_, op)) => Err(format!("the transaction of operation {op} is not what was recorded")),
        None => Ok(()),
    }
}

/// Whether transactions only move amounts, and all other operations read the balances of one bank.
fn has_only_accounts(history: &History) -> bool {
    let is_read_of_all = |micro: MicroOp| micro.key().is_some_and(|key| history.key_name(key) == Value::NULL);
    let fits = |op: OpId| match history.function(op) {
        Function::Txn => {
            history.micros(op).all(|micro| micro.function == Function::Inc && !is_read_of_all(micro))
        }
        Function::Read => is_read_of_all(history.micro(op)),
        _ => false,
    };
    history.has(Function::Txn) && history.ops().all(fits)
}

struct Audit<'a> {
    recorded: &'a History,
    /// The name of an account begins with that of its bank.
    has_banks: bool,
    transactions: &'a Transactions,
    /// The accounts that some transaction changes, by their keys.
    counters: BTreeMap<u32, String>,
    /// Their names.
    moved: BTreeSet<String>,
}

impl Audit<'_> {
    fn agrees(&self, transaction: u32, op: OpId) -> bool {
        let Self { recorded, transactions, .. } = self;
        let outcome = match recorded.outcome(op) {
            Outcome::Ok => TransactionOutcome::Committed,
            Outcome::Fail => TransactionOutcome::Aborted,
            Outcome::Info => TransactionOutcome::Unknown,
        };
        if transactions.outcome(transaction) != outcome {
            return false;
        }
        // Values of another shape are an error of the input, which the bridge reports.
        match recorded.function(op) {
            Function::Transfer if outcome != TransactionOutcome::Aborted => {
                self.has_same_legs(transaction, op) != Some(false)
            }
            Function::Read if outcome == TransactionOutcome::Committed => {
                self.has_same_balances(transaction, op) != Some(false)
            }
            _ => true,
        }
    }

    fn account(&self, op: OpId, name: &str) -> Option<String> {
        let bank = self.recorded.values().plain(self.recorded.key_name(self.recorded.micro(op).key()?));
        Some(if self.has_banks { format!("{bank}/{name}") } else { name.into() })
    }

    /// The balances of a map, in the bank of an operation.
    fn amounts(&self, op: OpId, map: Value) -> Option<Amounts> {
        let Datum::Map(accounts) = self.recorded.values().get(map)? else { return None };
        let amount = |(name, amount): &(Box<str>, Datum)| match amount {
            Datum::Int(amount) => Some((self.account(op, name)?, *amount)),
            _ => None,
        };
        accounts.iter().map(amount).collect()
    }

    fn has_same_legs(&self, transaction: u32, op: OpId) -> Option<bool> {
        let Datum::Map(fields) = self.recorded.values().get(self.recorded.micro(op).value)? else {
            return None;
        };
        let field = |name: &str| fields.iter().find(|field| *field.0 == *name).map(|field| &field.1);
        let account = |name: &str| match field(name)? {
            Datum::Text(name) => self.account(op, name),
            number => self.account(op, &number.to_string()),
        };
        let &Datum::Int(amount) = field("amount")? else { return None };
        let legs = [(account("from")?, amount.checked_neg()?), (account("to")?, amount)];

        let steps = self.transactions.ops(transaction);
        let is_same = steps.iter().zip(&legs).all(|(step, (account, amount))| {
            step.action == Action::Add
                && self.counters.get(&step.key) == Some(account)
                && step.value() == Some(amount.cast_unsigned())
        });
        Some(is_same && steps.len() == legs.len())
    }

    fn has_same_balances(&self, transaction: u32, op: OpId) -> Option<bool> {
        let read = self.recorded.micro(op);
        let found = self.amounts(op, read.value)?;
        let opening = self
            .amounts(op, self.recorded.initial(read.key()?))
            .filter(|_| self.recorded.initial_values().len() == 0 || self.has_banks);
        let balance =
            |amounts: &Amounts, account: &str| amounts.get(account).copied().unwrap_or(0).cast_unsigned();

        let mut unread = BTreeSet::from_iter(found.keys().chain(opening.iter().flat_map(Amounts::keys)));
        let mut changed_idle = 0;
        for step in self.transactions.ops(transaction) {
            let initial = self.transactions.initial(step.key);
            let Some(account) = self.counters.get(&step.key) else {
                changed_idle += usize::from(step.value() != Some(initial));
                continue;
            };
            if step.value() != Some(balance(&found, account))
                || opening.as_ref().is_some_and(|opening| initial != balance(opening, account))
            {
                return Some(false);
            }
            unread.remove(account);
        }

        // Nothing changes the other accounts, so it only matters whether a read finds their initial balances.
        let has_all_counters = unread.iter().all(|&account| !self.moved.contains(account));
        let differ = |opening: &Amounts| {
            unread.iter().filter(|account| balance(&found, account) != balance(opening, account)).count()
        };
        Some(has_all_counters && opening.as_ref().is_none_or(|opening| differ(opening) == changed_idle))
    }
}
