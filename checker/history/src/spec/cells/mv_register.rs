//! MV-register: replicas hold the values that were written concurrently (Shapiro et al. 2011; Dynamo, Riak).
//!
//! # Semantics
//! A `write` replaces the values that its replica holds, and a `read` returns a list of all of them. For models of one order
//! there is one replica, so there is one value, or none at first. The model eventual checks what several replicas show. The
//! header's initial value is `null`.

use super::super::decode::items_of;
use super::super::{Decoder, Row, SpecKind, functions};
use super::{Cells, CellsOp, CellsRet, Decoded, Rules, Table, int};
use crate::history::{Function, History, OpId, Outcome, Value};
use tribunal_base::sort::Sort;

/// Its functions.
pub(in crate::spec) const ROWS: &[Row] = &[
    Row::new(Function::Read, "", "a list of the values that it holds", "looks"),
    Row::new(Function::Write, "a value", "", "replaces those that its replica holds"),
];
pub(in crate::spec) const FUNCTIONS: &[Function] = &functions::<{ ROWS.len() }>(ROWS);

/// A history.
pub(in crate::spec) const EXAMPLE: &str = r#"{"process":1,"f":"write","key":"x","value":7,"start":10,"end":15}
{"process":2,"f":"write","key":"x","value":8,"start":20,"end":30}
{"process":1,"f":"read","key":"x","value":[8],"start":35,"end":40}
"#;

pub(super) const RULES: Rules = Rules {
    kind: SpecKind::MvRegister,
    initial,
    starts_with: "null: nothing was written",
    decode,
    step,
    part: |_, _| None,
    observes: |op, _| op.function == Function::Read,
    order: None,
};

/// A cell for the value that it holds.
fn initial(_: &History, value: Value) -> Option<Table> {
    (value == Value::NULL).then(Table::default)
}

fn decode(decoder: &Decoder<'_>, op: OpId) -> Decoded {
    let history = decoder.history();
    if history.function(op) == Function::Write {
        return Ok((CellsOp::new(Function::Write, decoder.item(op)?), Some(CellsRet::DONE)));
    }
    let shown = match decoder.result(op) {
        None => None,
        Some(value) => Some(shown(history, value).ok_or_else(|| {
            decoder.bad_value(op, value, "a list of the values that it holds, or null for none")
        })?),
    };
    let cells = |values: Vec<Value>| values.into_iter().map(|value| (value, int(1))).collect();
    let ret = shown.map(|values| CellsRet { all: Some(cells(values)), ..CellsRet::DONE });
    Ok((CellsOp::new(Function::Read, Value::ABSENT), ret.filter(|_| history.outcome(op) == Outcome::Ok)))
}

/// The values of a list that was read, each once and in their order; [`Value::ABSENT`] is one that nobody wrote.
pub fn shown(history: &History, value: Value) -> Option<Vec<Value>> {
    let mut values = items_of(history, value)?;
    values.sort_by_rank();
    values.dedup();
    Some(values)
}

fn step(_: &Cells, table: &Table, op: &CellsOp, ret: Option<&CellsRet>, next: &mut Vec<Table>) {
    next.extend(match (op.function, ret.and_then(|ret| ret.all.as_ref())) {
        (Function::Write, _) => Some([(op.value, int(1))].into()),
        (_, Some(shown)) if shown != table => None,
        _ => Some(table.clone()),
    });
}
