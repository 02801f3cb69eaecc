//! Sentences about orders where there is no proof by paths. They state only what was recorded, never one half of a contradiction as if it were a fact.

use super::Told;
use crate::explanation::in_time;
use crate::notation::{count, did, object, predicate, words};
use crate::state::State;
use crate::subject::Subject;
use tribunal_base::sort::Sort;
use tribunal_checker::certificate::Edge;
use tribunal_checker::history::{Datum, Function, History, OpId};
use tribunal_checker::model::Model;
use tribunal_claims::Split;

/// With more operations than this, they are not described one by one.
const TOLD: usize = 12;

/// Operations in the given order: `P1 wrote 1, then wrote 2; P2 read 1`.
fn chain(history: &History, ops: &[OpId]) -> String {
    let place = |op: OpId| history.program_rank(op);
    let mut text = String::new();
    for (at, &op) in ops.iter().enumerate() {
        let fact = did(history, op);
        text += &match at.checked_sub(1).map(|before| ops[before]) {
            None => fact,
            Some(before) if history.process(before) == history.process(op) && place(before) < place(op) => {
                format!(", then {}", predicate(history, op))
            }
            Some(_) => format!("; {fact}"),
        };
    }
    text
}

/// A sentence that says what each process did; nothing if the list below the picture says it better.
fn by_process(history: &History, ops: &[OpId]) -> Vec<String> {
    let order = in_time(history, ops);
    let mut grouped = order.clone();
    grouped
        .sort_by_rank_of(|&op| order.iter().position(|&first| history.process(first) == history.process(op)));
    match grouped.len() {
        2..=TOLD => vec![format!("These do not fit together: {}", chain(history, &grouped))],
        _ => Vec::new(),
    }
}

/// `if a came first, x held 5 when b; and if c came first, x held 6 when d`.
pub(super) fn split(history: &History, split: &Split) -> String {
    let case = |(first, stuck, held): &(OpId, OpId, Datum)| {
        let what = object(history, *stuck).unwrap_or_else(|| "it".into());
        format!(
            "{} came first, {what} held {} when {}",
            words(history, *first),
            State::Value(held.clone()),
            did(history, *stuck)
        )
    };
    format!("if {}; and if {}", case(&split.cases[0]), case(&split.cases[1]))
}

/// A violation that only vector clocks show.
pub(super) fn by_clocks(history: &History, wrong: Option<OpId>, orders: &[Edge]) -> Told {
    let name = |op: OpId| if Some(op) == wrong { "that".into() } else { words(history, op) };
    let last = &orders[orders.len().saturating_sub(3)..];
    let said: Vec<String> =
        last.iter().map(|edge| format!("{} happened before {}", name(edge.from), name(edge.to))).collect();

    Told::from(match wrong {
        Some(wrong) => {
            format!("{}, although by the vector clocks {}", did(history, wrong), said.join(", and "))
        }
        None => "No order that keeps the vector clocks explains these operations".to_owned(),
    })
}

/// There is no simpler reason than the verdict. With `is_proof`, the shown operations violate the model by themselves.
pub(super) fn no_order(
    Subject { history, model, .. }: Subject<'_>,
    wrong: Option<OpId>,
    shown: &[OpId],
    is_proof: bool,
) -> Told {
    let summary = match wrong {
        Some(wrong) if model == Model::BufferedDurableLinearizable => {
            let flush = shown.iter().find(|&&op| history.function(op) == Function::Sync);
            let flushed = flush.map_or_else(String::new, |&flush| {
                format!("; everything before {} must survive", words(history, flush))
            });
            let what = did(history, wrong);
            return format!("{what}, but a crash may lose only the last changes, and no such loss explains all results{flushed}").into();
        }
        Some(wrong) => format!("{}, which no order of the operations explains", did(history, wrong)),
        None if !is_proof => nothing_explains(model, &count(history.len(), "operation")),
        None if model.is_synchronised() && shown.iter().all(|&op| history.function(op).is_sync()) => {
            let has_result = |&op: &OpId| history.answer(op).is_some() || history.returned(op).is_known();
            let fault = if shown.iter().any(has_result) {
                "the result of a call does not fit the holds of its lock"
            } else {
                "a lock is acquired while it is held"
            };
            format!("In every order of these operations, {fault}")
        }
        None => nothing_explains(model, &count(shown.len(), "operation")),
    };
    Told { details: by_process(history, if is_proof { shown } else { &[] }), ..summary.into() }
}

/// A sentence that says that nothing satisfies the model. `operations` is the number of operations in words.
fn nothing_explains(model: Model, operations: &str) -> String {
    match model {
        Model::Fifo | Model::Slow | Model::Causal | Model::CausalWeak => {
            format!("No order of these {operations} explains what one client read")
        }
        Model::Processor | Model::CausalConvergent => {
            format!("The clients of these {operations} do not agree on the order of the writes")
        }
        Model::Eventual => format!("The last reads among these {operations} do not agree"),
        _ => format!("No order explains these {operations}"),
    }
}
