//! A bank as transactions, as Jepsen records it: a transfer changes two accounts, and a read sees all of them.

use tribunal_checker::history::{
    Datum, Function, History, HistoryBuilder, KeyId, Micro, NEVER, OpId, Operation, Value,
};

/// Whether a history is that of one bank.
pub(super) fn is_one(history: &History) -> bool {
    history.key_count() == 1 && history.has(Function::Transfer)
}

/// The same operations, with the same ids, where each transfer is a transaction. `None` if the history is not that of banks.
pub(super) fn as_transactions(history: &History) -> Option<History> {
    if !history.has(Function::Transfer) || history.crashes().next().is_some() {
        return None;
    }

    let mut builder = HistoryBuilder::new();
    builder.set_name(history.name());
    builder.set_clock(history.clock());
    if is_one(history) {
        let initial = copy(history, history.initial(KeyId::from_index(0)), &mut builder);
        builder.set_initial(initial);
    } else {
        open_accounts(history, &mut builder)?;
    }

    for op in history.ops() {
        let name = copy(history, history.process_name(history.process(op)), &mut builder);
        let process = builder.process(name);
        let (function, micros) = steps(history, op, &mut builder)?;
        let operation = Operation {
            outcome: history.outcome(op),
            start: history.is_timed().then(|| history.start(op)),
            end: history.is_timed().then(|| history.end(op)).filter(|&end| end != NEVER),
            line: history.line(op),
            ..Operation::new(process, function, &micros)
        };
        builder.push(&operation).ok()?;
    }
    builder.finish().ok()
}

/// Gives the accounts of several banks their initial balances. `None` if a bank has none.
fn open_accounts(history: &History, builder: &mut HistoryBuilder) -> Option<()> {
    let mut usual = None;
    for bank in (0..history.key_count()).map(KeyId::from_index) {
        let Datum::Map(accounts) = history.values().get(history.initial(bank))? else { return None };
        for (name, balance) in accounts {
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

/// The key of an account in one of several banks, such as `k3/ann`.
fn account_of(history: &History, bank: KeyId, name: &str, builder: &mut HistoryBuilder) -> KeyId {
    builder.key_text(&format!("{}/{name}", history.values().plain(history.key_name(bank))))
}

fn steps(history: &History, op: OpId, builder: &mut HistoryBuilder) -> Option<(Function, Vec<Micro>)> {
    let value = history.micro(op).value;
    let bank = history.micro(op).key().filter(|_| history.key_count() > 1);
    let fields = match (history.function(op), history.values().get(value), bank) {
        (Function::Read, Some(Datum::Map(balances)), Some(bank)) => {
            let read = |(name, balance): (Box<str>, Datum)| {
                Micro::new(Function::Read, account_of(history, bank, &name, builder), builder.datum(&balance))
            };
            return Some((Function::Txn, balances.into_iter().map(read).collect()));
        }
        (Function::Read, None, Some(bank)) => {
            let Datum::Map(accounts) = history.values().get(history.initial(bank))? else { return None };
            let key = account_of(history, bank, &accounts.first()?.0, builder);
            return Some((Function::Txn, vec![Micro::new(Function::Read, key, Value::ABSENT)]));
        }
        (Function::Read, _, None) => {
            let (all, balances) = (builder.anonymous_key(), copy(history, value, builder));
            return Some((Function::Read, vec![Micro::new(Function::Read, all, balances)]));
        }
        (Function::Transfer, Some(Datum::Map(fields)), _) => fields,
        _ => return None,
    };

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
    Some((Function::Txn, changes.map(change).into()))
}

fn copy(history: &History, value: Value, builder: &mut HistoryBuilder) -> Value {
    history.values().get(value).map_or(Value::ABSENT, |datum| builder.datum(&datum))
}
