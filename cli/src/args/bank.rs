//! A bank as transactions, as Jepsen records it: a transfer changes two accounts, and a read sees all of them.

use tribunal_checker::history::{
    Datum, Function, History, HistoryBuilder, KeyId, Micro, NEVER, OpId, Operation, Value,
};

/// Whether a history is that of one bank.
pub(super) fn is_one(history: &History) -> bool {
    history.key_count() == 1 && history.has(Function::Transfer)
}

/// The same operations, with the same ids, where each transfer is a transaction. `None` if the history is not that of one bank.
pub(super) fn as_transactions(history: &History) -> Option<History> {
    if !is_one(history) || history.crashes().next().is_some() {
        return None;
    }

    let mut builder = HistoryBuilder::new();
    builder.set_name(history.name());
    builder.set_clock(history.clock());
    let initial = copy(history, history.initial(KeyId::from_index(0)), &mut builder);
    builder.set_initial(initial);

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

fn steps(history: &History, op: OpId, builder: &mut HistoryBuilder) -> Option<(Function, Vec<Micro>)> {
    let value = history.micro(op).value;
    let fields = match (history.function(op), history.values().get(value)) {
        (Function::Read, _) => {
            let (all, balances) = (builder.anonymous_key(), copy(history, value, builder));
            return Some((Function::Read, vec![Micro::new(Function::Read, all, balances)]));
        }
        (Function::Transfer, Some(Datum::Map(fields))) => fields,
        _ => return None,
    };

    let field = |name: &str| fields.iter().find(|field| *field.0 == *name).map(|field| &field.1);
    let &Datum::Int(amount) = field("amount")? else { return None };
    let changes = [(field("from")?, amount.checked_neg()?), (field("to")?, amount)];
    let change = |(account, amount)| {
        let name = builder.datum(account);
        Micro::new(Function::Inc, builder.key(name), builder.int(amount))
    };
    Some((Function::Txn, changes.map(change).into()))
}

fn copy(history: &History, value: Value, builder: &mut HistoryBuilder) -> Value {
    history.values().get(value).map_or(Value::ABSENT, |datum| builder.datum(&datum))
}
