//! Growing-ids: identifiers, each of which is greater than those before it.
//!
//! # Semantics
//! Like [`ids`], but `generate` returns an identifier that is greater than all earlier ones. Numbers are compared by size, texts
//! by their bytes, and numbers come before texts. Under linearizable, "earlier" means real time: an identifier requested after
//! another answer arrived must be greater. Under sequential, each process sees its own identifiers grow. The header's initial
//! value is `null`, or the last identifier that is taken.

use super::super::{Row, SpecKind, functions};
use super::{Cells, CellsOp, CellsRet, Rules, Table, get, ids, with};
use crate::history::{Function, History, Value};

/// Its functions.
pub(in crate::spec) const ROWS: &[Row] =
    &[Row::new(Function::Generate, "", "the identifier", "gives a greater one out than all before")];
pub(in crate::spec) const FUNCTIONS: &[Function] = &functions::<{ ROWS.len() }>(ROWS);

/// A history.
pub(in crate::spec) const EXAMPLE: &str = r#"{"process":1,"f":"generate","value":1003,"start":10,"end":15}
{"process":2,"f":"generate","value":1007,"start":20,"end":30}
"#;

pub(super) const RULES: Rules = Rules {
    kind: SpecKind::GrowingIds,
    initial,
    starts_with: "null (none is taken) or an integer, the last that is",
    decode: ids::decode,
    step,
    // Each depends on all before it.
    part: |_, _| None,
    observes: |_, _| false,
    order: Some(|datum| datum),
};

/// One cell: the last identifier that was given out, as it stands, or one that the header names.
fn initial(_: &History, value: Value) -> Option<Table> {
    match value {
        Value::NULL => Some(Table::default()),
        value => value.as_small_int().map(|_| [(Value::NULL, value)].into()),
    }
}

fn step(cells: &Cells, table: &Table, _: &CellsOp, ret: Option<&CellsRet>, next: &mut Vec<Table>) {
    let is_greater = |last: Value, value: Value| match (last.as_small_int(), value.as_small_int()) {
        (Some(last), Some(value)) => last < value,
        _ => cells.place(last) < cells.place(value),
    };
    next.extend(match ret {
        None => Some(table.clone()),
        Some(ret) if get(table, Value::NULL).is_some_and(|last| !is_greater(last, ret.value)) => None,
        Some(ret) => Some(with(table, Value::NULL, Some(ret.value))),
    });
}
