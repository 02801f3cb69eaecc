//! Brings a witness into the form in which it is easiest to read.

use tribunal_checker::certificate::{ReadsFrom, View, Witness};
use tribunal_checker::history::{Function, History, OpId, Outcome};
use tribunal_checker::model::Model;

/// One order of all operations, if a model that asks for one has a witness with an order for each object.
///
/// Of the next operations of the objects, it takes the one that began first among those that program order allows. That keeps real
/// time too: some next operation waits for nothing, so it began before any remaining one ended, and the chosen one began no later.
pub(super) fn merged(history: &History, model: Model, witness: &Witness) -> Option<Witness> {
    let (Witness::Views(views), true) = (witness, model.is_one_view() || model.is_replicated()) else {
        return None;
    };
    if views.iter().any(|view| view.process.is_some()) || views.is_empty() && !model.is_one_view() {
        return None;
    }

    let mut left: Vec<&[OpId]> = views.iter().map(|view| &view.order[..]).collect();
    let mut order = Vec::new();

    while left.iter().any(|view| !view.is_empty()) {
        let is_awaited =
            |op: &OpId| history.outcome(*op) == Outcome::Ok && left.iter().any(|view| view.contains(op));
        let waits = |op: OpId| {
            history.program_order(history.process(op)).iter().take_while(|&&own| own != op).any(is_awaited)
        };

        let next = left.iter().enumerate().filter_map(|(view, ops)| Some((view, *ops.first()?)));
        let (view, op) = next.min_by_key(|&(_, op)| (waits(op), history.start(op), op))?;
        order.push(op);
        left[view] = &left[view][1..];
    }
    Some(Witness::View(order))
}

/// A witness without the operations that encode vector clocks. Those are on keys of their own, and follow the recorded ones.
pub(super) fn decoded(history: &History, witness: &Witness) -> Witness {
    let Witness::Clocked { encoded, .. } = witness else { return witness.clone() };

    let is_recorded = |op: &OpId| op.index() < history.len();
    let ops = |order: &[OpId]| -> Vec<OpId> { order.iter().copied().filter(is_recorded).collect() };
    let pairs =
        |all: &ReadsFrom| -> ReadsFrom { all.iter().copied().filter(|pair| is_recorded(&pair.0)).collect() };

    // The encoding numbers its processes anew, so only its reads say whose a view is.
    let view = |view: &View| {
        let order = ops(&view.order);
        let read = *order.iter().find(|&&op| history.function(op) == Function::Read)?;
        Some(View { process: Some(history.process(read)), key: None, order })
    };

    match &**encoded {
        Witness::View(order) => Witness::View(ops(order)),
        Witness::Views(views) => {
            let of_object = |view: &View| View { process: None, key: None, order: ops(&view.order) };
            Witness::Views(views.iter().map(of_object).collect())
        }
        Witness::Causal { views, reads_from } => {
            Witness::Causal { views: views.iter().filter_map(view).collect(), reads_from: pairs(reads_from) }
        }
        Witness::ReadsFrom(reads_from) => Witness::ReadsFrom(pairs(reads_from)),
        Witness::Arbitrated { reads_from, arbitration } => {
            Witness::Arbitrated { reads_from: pairs(reads_from), arbitration: ops(arbitration) }
        }
        _ => Witness::Omitted,
    }
}
