//! Bank: accounts with transfers between them, and reads of all accounts together.
//!
//! # Semantics
//! A `transfer` takes an amount from one account and gives it to another, in one step. No balance is ever negative. A transfer
//! that the bank refused for that reason has `"outcome":"fail"`. A `read` returns the balances. An account that it omits is empty.
//! The header's initial value (or `--initial`) gives the initial balance of each account, by name.
//!
//! # Unknown results
//! A transfer of unknown outcome may have happened, or not.

use super::super::decode::bad_initial;
use super::super::{Row, SpecKind, functions};
use super::{Cells, CellsOp, CellsRet, Decoded, Rules, Table, count, get, int, with};
use crate::history::{Datum, Function, History, OpId, Value};
use crate::spec::Decoder;

/// Its functions.
pub(in crate::spec) const ROWS: &[Row] = &[
    Row::new(Function::Read, "", "what each account holds, by name", "looks"),
    Row::new(
        Function::Transfer,
        "{\"from\": account, \"to\": account, \"amount\": a number}",
        "",
        "takes it from one and gives it to the other",
    ),
];
pub(in crate::spec) const FUNCTIONS: &[Function] = &functions::<{ ROWS.len() }>(ROWS);

/// A history.
pub(in crate::spec) const EXAMPLE: &str = r#"{"tribunal":1,"initial":{"ann":50,"bob":50}}
{"process":1,"f":"transfer","value":{"from":"ann","to":"bob","amount":15},"start":10,"end":15}
{"process":2,"f":"read","value":{"ann":35,"bob":65},"start":20,"end":30}
"#;

const STARTS_WITH: &str =
    "what each account holds, by name, such as {\"ann\":50,\"bob\":50}, with a total below 2^61";

pub(super) const RULES: Rules = Rules {
    kind: SpecKind::Bank,
    initial: |history, value| {
        let accounts = accounts(history, value)?;
        Some((0..).map(int).zip(accounts).map(|(place, (_, held))| (place, held)).collect())
    },
    starts_with: STARTS_WITH,
    decode,
    step,
    part: |_, _| None,
    observes: |op, _| op.function == Function::Read,
    order: None,
};

/// The accounts by name, with their initial balances. An account's cell is its position among them.
fn accounts(history: &History, value: Value) -> Option<Vec<(Box<str>, Value)>> {
    let Some(Datum::Map(pairs)) = history.values().get(value) else { return None };
    // One account may come to hold all the money, so the total must fit a cell too.
    let add = |total: i64, pair: &(Box<str>, Datum)| total.checked_add(amount(&pair.1)?.as_small_int()?);
    Value::small_int(pairs.iter().try_fold(0, add)?)?;
    pairs.into_iter().map(|(name, held)| Some((name, amount(&held)?))).collect()
}

/// An amount that is not negative.
fn amount(datum: &Datum) -> Option<Value> {
    match datum {
        Datum::Int(amount @ 0..) => Value::small_int(*amount),
        _ => None,
    }
}

fn decode(decoder: &Decoder<'_>, op: OpId) -> Decoded {
    let history = decoder.history();
    let micro = history.micro(op);
    let initial = micro.key().map_or(Value::NULL, |key| history.initial(key));
    let accounts = accounts(history, initial)
        .ok_or_else(|| bad_initial(history, SpecKind::Bank, initial, STARTS_WITH))?;
    let cell = |name: &str| {
        let place = accounts.binary_search_by(|account| (*account.0).cmp(name)).ok()?;
        i64::try_from(place).ok().map(int)
    };
    if micro.function == Function::Read {
        let Some(seen) = decoder.result(op) else {
            return Ok((CellsOp::new(Function::Read, Value::ABSENT), None));
        };
        let held = |(name, held): (Box<str>, Datum)| match held {
            Datum::Int(held) => Some((cell(&name)?, Value::small_int(held)?)),
            _ => None,
        };
        let all = match history.values().get(seen) {
            Some(Datum::Map(pairs)) => pairs.into_iter().map(held).collect::<Option<Table>>(),
            _ => None,
        };
        let listed = all.ok_or_else(|| {
            decoder.bad_value(op, seen, "what the accounts hold, those of the initial value")
        })?;
        let balance = |cell: Value| (cell, get(&listed, cell).unwrap_or(int(0)));
        let all = (0..).map(int).take(accounts.len()).map(balance).collect();
        return Ok((
            CellsOp::new(Function::Read, Value::ABSENT),
            Some(CellsRet { all: Some(all), ..CellsRet::DONE }),
        ));
    }
    let value = decoder.argument(op)?;
    let moved = || {
        let Some(Datum::Map(pairs)) = history.values().get(value) else { return None };
        let member = |name: &str| pairs.iter().find(|pair| *pair.0 == *name).map(|pair| &pair.1);
        let account = |name| match member(name)? {
            Datum::Text(name) => cell(name),
            Datum::Int(number) => cell(&number.to_string()),
            _ => None,
        };
        Some((account("from")?, account("to")?, amount(member("amount")?)?))
    };
    let expected =
        "{\"from\": ACCOUNT, \"to\": ACCOUNT, \"amount\": NUMBER}, with accounts of the initial value";
    let (from, until, more) = moved().ok_or_else(|| decoder.bad_value(op, value, expected))?;
    Ok((CellsOp { until, more, ..CellsOp::new(Function::Transfer, from) }, Some(CellsRet::DONE)))
}

fn step(_: &Cells, table: &Table, op: &CellsOp, ret: Option<&CellsRet>, next: &mut Vec<Table>) {
    if op.function == Function::Read {
        let seen = ret.and_then(|ret| ret.all.as_deref()).unwrap_or_default();
        next.extend(seen.iter().all(|cell| get(table, cell.0) == Some(cell.1)).then(|| table.clone()));
        return;
    }
    let amount = op.more.as_small_int().unwrap_or(0);
    let left = count(table, op.value) - amount;
    let after = with(table, op.value, Some(int(left)));
    let more = Value::small_int(count(&after, op.until) + amount).filter(|_| left >= 0);
    next.extend(more.map(|more| with(&after, op.until, Some(more))));
}
