//! Semaphore: a number of permits, acquired and released, one or several at a time.
//!
//! # Semantics
//! Dijkstra's counting semaphore (1965) as a pool of permits. The header's `initial` is their number, or 1 if it is `null`.
//! `acquire` takes one permit, or as many as `permits` says, and is legal if that many are free. `release` gives permits back in
//! the same way, and is legal if that many are taken. Permits have no owners: any process may give them back (as in Java's
//! `Semaphore`), and the mode of an acquire does not matter. It is never legal to give back more than was taken: free and taken
//! permits always add up to the initial number. Java's semaphore lets a release raise the number above the initial one, but a
//! checker that allowed this could not detect a permit that was given back twice. So a semaphore that starts at 0 and is used for
//! signalling is not of this type.
//!
//! An acquire that was answered "no" (`"ok":false`) found fewer permits free than it asked for.
//!
//! # Unknown results
//! An acquire or release of unknown outcome may have happened, or not.

use super::super::{Decoder, Row, SpecKind, functions};
use super::{Cells, CellsOp, CellsRet, Decoded, Rules, Table, count, int, lock, with};
use crate::history::{Datum, Function, History, OpId, Outcome, Value};

/// Its functions.
pub(in crate::spec) const ROWS: &[Row] = &[
    Row::new(
        Function::Acquire,
        "\"lock\": its name; \"permits\": how many, 1 if absent",
        "\"ok\": false: too few were free",
        "takes permits",
    ),
    Row::new(Function::Release, "\"lock\": its name; \"permits\"", "", "gives them back"),
];
pub(in crate::spec) const FUNCTIONS: &[Function] = &functions::<{ ROWS.len() }>(ROWS);

/// A history.
pub(in crate::spec) const EXAMPLE: &str = r#"{"tribunal":1,"initial":3}
{"process":1,"f":"acquire","permits":2,"start":10,"end":15}
{"process":2,"f":"acquire","start":20,"end":30}
{"process":1,"f":"release","permits":2,"start":25,"end":35}
"#;

pub(super) const RULES: Rules = Rules {
    kind: SpecKind::Semaphore,
    initial,
    starts_with: "a number of permits (null: 1)",
    decode,
    step,
    part: |_, _| None,
    observes: lock::observes,
    order: None,
};

/// A cell holds no more. A semaphore that has more is checked as if it had these, which no history may use up.
const MOST: i64 = 1 << 60;

/// One cell: how many permits are free.
const FREE: Value = Value::NULL;

fn initial(history: &History, value: Value) -> Option<Table> {
    let permits = match history.values().get(value) {
        Some(Datum::Null) => 1,
        Some(Datum::Int(permits)) if permits >= 0 => permits.min(MOST),
        _ => return None,
    };
    Some([(FREE, int(permits))].into())
}

fn decode(decoder: &Decoder<'_>, op: OpId) -> Decoded {
    let history = decoder.history();
    let permits = history.micros(op).nth(1).map_or(int(1), |micro| micro.value);
    let has_more =
        matches!(history.values().get(history.default_initial()), Some(Datum::Int(all)) if all > MOST);
    let most = if has_more { MOST / history.len() as i64 } else { MOST };
    match history.permits(op) {
        Some(..1) => return Err(decoder.bad_value(op, permits, "a number of permits, 1 or more")),
        Some(count) if count > most => {
            return Err(decoder.bad_value(op, permits, "fewer permits: their sum must stay below 2^60"));
        }
        _ => {}
    }
    if let Some(until) = history.until(op) {
        let expected = "no \"until\": permits have no owner whose lease could end";
        return Err(decoder.bad_value(op, int(until), expected));
    }
    let certain = history.outcome(op) == Outcome::Ok;
    let ret = certain.then(|| CellsRet { yes: history.answer(op), ..CellsRet::DONE });
    Ok((CellsOp::new(history.function(op), permits), ret))
}

fn step(cells: &Cells, table: &Table, op: &CellsOp, ret: Option<&CellsRet>, next: &mut Vec<Table>) {
    let (free, all) = (count(table, FREE), count(&cells.initial, FREE));
    let permits = op.value.as_small_int().unwrap_or(1);
    let after = if op.function == Function::Acquire { free - permits } else { free + permits };
    let fits = (0..=all).contains(&after);
    // Where the answer is not known it may have been "no".
    let refused = ret.map_or(!fits, |ret| ret.yes == Some(false));
    if fits != refused {
        next.push(if refused { table.clone() } else { with(table, FREE, Some(int(after))) });
    }
}
