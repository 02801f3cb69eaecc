//! A bank as transactions, as Jepsen records it: a transfer changes two accounts, and a read sees all of them.

use std::collections::BTreeMap;
use tribunal_checker::history::{
    Datum, Function, History, HistoryBuilder, HistoryField, KeyId, Micro, OpId, Operation, Value,
};
use tribunal_checker::spec::SpecKind;

/// Whether a history is that of one bank.
pub(super) fn is_one(history: &History) -> bool {
    history.key_count() == 1 && has_banks(history)
}

fn has_banks(history: &History) -> bool {
    history.has(Function::Transfer) || history.declared_spec() == Some(SpecKind::Bank.name())
}

fn is_kept(field: HistoryField) -> bool {
    use HistoryField::*;
    match field {
        Name | RunSettings | Sources | Retries | EventTimes | CountsEvents | TimeNotation | TimeUnit
        | Resolution | MadeUp | Skew | Lanes | NoClients | Excerpt | SparseVersions | SupposedVersions
        | RankedVersions | RankedFences | Doubts | Original | Store | Offsets | Stream | Protocol
        | LineNumbers | Replicas | LogicalTimes | Hints | Results | Deadlines | LeaseEnds | Levels
        | Versions | SettledVersions | Impossibilities | Deletes | Drains | CutOff | Crashes
        | Annotations | ReplicaLogs | SessionOrder => true,
        // The accounts are counters, and get their own balances.
        Spec | CustomType | Initial | InitialOf => false,
        // These are about a bank as one key, which is never locked or written.
        Guards | VersionOrders => false,
    }
}

/// The same operations, with the same ids, where each transfer is a transaction. `None` if the history is not that of banks.
pub(super) fn as_transactions(history: &History) -> Option<History> {
    if !has_banks(history) {
        return None;
    }

    let mut derived = history.derive(is_kept);
    let is_one = history.key_count() == 1;
    if is_one {
        let initial = derived.value(history.initial(KeyId::from_index(0)));
        derived.builder.set_initial(initial);
    } else {
        open_accounts(history, &mut derived.builder)?;
    }

    for op in history.ops() {
        let (function, micros) = match history.function(op) {
            Function::Transfer => (Function::Txn, transfer(history, op, &mut derived.builder)?),
            Function::Read if is_one => {
                let balances = derived.value(history.micro(op).value);
                (Function::Read, vec![Micro::new(Function::Read, derived.builder.anonymous_key(), balances)])
            }
            Function::Read => (Function::Txn, read_of_one_bank(history, op, &mut derived.builder)?),
            _ => return None,
        };
        let operation = derived.operation(op, &micros);
        derived.push(op, &Operation { function, ..operation }).ok()?;
    }
    Some(derived.finish().ok()?.with_original(history))
}

/// The accounts of a value by their names. `None` if it has none.
fn accounts(history: &History, value: Value) -> Option<Vec<(Box<str>, Datum)>> {
    if let Datum::Map(accounts) = history.values().get(value)? { Some(accounts) } else { None }
}

/// Gives the accounts of several banks their initial balances. `None` if a bank has none.
fn open_accounts(history: &History, builder: &mut HistoryBuilder) -> Option<()> {
    let mut usual = None;
    for bank in (0..history.key_count()).map(KeyId::from_index) {
        for (name, balance) in accounts(history, history.initial(bank))? {
            let balance = builder.datum(&balance);
            if *usual.get_or_insert(balance) != balance {
                let key = account_of(history, bank, &name, builder);
                builder.set_initial_of(key, balance);
            }
        }
    }
    builder.set_initial(usual?);
    Some(())
}

/// The key of an account in one of several banks, such as `k3/ann`. An account that the bank did not open is empty.
fn account_of(history: &History, bank: KeyId, name: &str, builder: &mut HistoryBuilder) -> KeyId {
    let known = builder.key_count();
    let key = builder.key_text(&format!("{}/{name}", history.values().plain(history.key_name(bank))));
    let is_opened =
        || accounts(history, history.initial(bank)).iter().flatten().any(|account| *account.0 == *name);
    if key.index() == known && !is_opened() {
        let empty = builder.int(0);
        builder.set_initial_of(key, empty);
    }
    key
}

/// The reads of all accounts of one of several banks. Those that the result omits come last, and are empty.
fn read_of_one_bank(history: &History, op: OpId, builder: &mut HistoryBuilder) -> Option<Vec<Micro>> {
    let read = history.micro(op);
    let bank = read.key()?;
    let opened = accounts(history, history.initial(bank))?;
    if !read.value.is_known() {
        let key = account_of(history, bank, &opened.first()?.0, builder);
        return Some(vec![Micro::new(Function::Read, key, Value::ABSENT)]);
    }

    let mut balances = accounts(history, read.value)?;
    let mut omitted = BTreeMap::from_iter(opened.into_iter().map(|(name, _)| (name, Datum::Int(0))));
    for (name, _) in &balances {
        omitted.remove(name);
    }
    balances.extend(omitted);

    let read = |(name, balance): (Box<str>, Datum)| {
        Micro::new(Function::Read, account_of(history, bank, &name, builder), builder.datum(&balance))
    };
    Some(balances.into_iter().map(read).collect())
}

fn transfer(history: &History, op: OpId, builder: &mut HistoryBuilder) -> Option<Vec<Micro>> {
    let Datum::Map(fields) = history.values().get(history.micro(op).value)? else { return None };
    let bank = history.micro(op).key().filter(|_| history.key_count() > 1);

    let field = |name: &str| fields.iter().find(|field| *field.0 == *name).map(|field| &field.1);
    let &Datum::Int(amount) = field("amount")? else { return None };
    let changes = [(field("from")?, amount.checked_neg()?), (field("to")?, amount)];
    let change = |(account, amount): (&Datum, i64)| {
        let key = match (bank, account) {
            (Some(bank), Datum::Text(name)) => account_of(history, bank, name, builder),
            (Some(bank), other) => account_of(history, bank, &other.to_string(), builder),
            (None, _) => {
                let name = builder.datum(account);
                builder.key(name)
            }
        };
        Micro::new(Function::Inc, key, builder.int(amount))
    };
    Some(changes.map(change).into())
}
