//! Confirms a violation by trying all orders, where the operations are too many to enumerate.
//!
//! The verifier repeats the search with code of its own. A certificate only tells it where to begin: with the operations of a core,
//! or with the object of the operation that got stuck. Objects do not depend on each other, so one object without an order refutes
//! the history. If each object has an order, all of them are searched together, because program order may tie them.
//!
//! [`sweep`] searches one object in real time, and keeps little in memory however long the history is. [`interleavings`] searches
//! any objects in any model of one order. [`cells`] uses the footprints of a user's spec.
//!
//! An operation with a weaker level changes nothing. It is left out, which only allows more.

mod cells;
mod interleavings;
mod sweep;
mod ways;

use crate::certificate::verify::Case;
use crate::certificate::verify::fault::{Fault, refuted};
use crate::history::{Function, OpId, Outcome, Value};
use crate::model::Model;
use crate::spec::{AnyOp, Decoder, Object, SpecKind, kept, object_of};
use rustc_hash::{FxHashMap, FxHashSet};

/// The step budget of any history, and the extra budget for each of its operations.
const STEPS: u64 = 1 << 24;
const STEPS_EACH: u64 = 1 << 10;

/// The result of a search.
enum Found {
    NoOrder,
    Order,
    /// The budget ended. The string says how far the search had come.
    TooMany(String),
}

/// The operations on one object.
type OfObject = (Object, Vec<OpId>);

/// Whether violations of a model can be confirmed here.
pub(super) fn takes(model: Model) -> bool {
    matches!(model, Model::Linearizable | Model::Strict | Model::Sequential)
}

/// Checks that the history has no legal order, starting with the object of `suspect`.
pub(super) fn check(case: &Case<'_>, suspect: Option<OpId>) -> Result<(), Fault> {
    let Case { history, model, spec, .. } = *case;
    let suspect = suspect.and_then(|op| object_of(history, spec, op));
    let mut objects = objects(case);
    objects.sort_by_key(|(object, _)| Some(*object) != suspect);

    let budget = case.options.steps.unwrap_or(STEPS + STEPS_EACH * history.len() as u64);
    let mut steps = budget;
    let mut open = None;
    for object in &objects {
        let found = match model {
            // An object by itself may have far more orders than together with the others.
            Model::Sequential if objects.len() > 1 => interleavings::search(
                case,
                std::slice::from_ref(object),
                &mut (budget / objects.len() as u64),
            )?,
            Model::Sequential => interleavings::search(case, &objects, &mut steps)?,
            // It ignores some of the model's orders, so only its refutation counts.
            _ if matches!(cells::search(case, object, &mut budget.clone())?, Some(Found::NoOrder)) => {
                Found::NoOrder
            }
            _ => sweep::search(case, object, &mut steps)?,
        };
        match trusted(case, found)? {
            Found::NoOrder => return Ok(()),
            Found::Order => {}
            Found::TooMany(how_far) => _ = open.get_or_insert(how_far),
        }
    }

    if objects.len() > 1 && (open.is_none() || model == Model::Sequential) {
        open = match trusted(case, interleavings::search(case, &objects, &mut steps)?)? {
            Found::NoOrder => return Ok(()),
            Found::Order => None,
            Found::TooMany(how_far) => Some(how_far),
        };
    }

    let has_leases = history.ops().any(|op| history.lease_of(op).is_some());
    match open {
        Some(how_far) => Err(Fault::Unverified(how_far)),
        None if case.has_levels() || history.has_latest() || has_leases => Err(Fault::Unverified(
            "the data type by itself allows an order; weaker levels, crashes and leases were not checked"
                .into(),
        )),
        None => refuted(format!("the history is consistent with {model}")),
    }
}

/// The result of a search, unless a user's spec has failed: such a spec allows nothing.
fn trusted(case: &Case<'_>, found: Found) -> Result<Found, Fault> {
    case.history.custom_fault().map_or(Ok(found), |fault| Err(Fault::Unverified(fault)))
}

/// The operations that are searched, by object.
fn objects(case: &Case<'_>) -> Vec<OfObject> {
    let Case { history, spec, .. } = *case;
    let mut objects: Vec<OfObject> = Vec::new();
    let mut places = FxHashMap::default();
    for op in history.ops().filter(|&op| kept(history, spec, op) && case.follows_time(op)) {
        let Some(object) = object_of(history, spec, op) else { continue };
        let place = *places.entry(object).or_insert(objects.len());
        if place == objects.len() {
            objects.push((object, Vec::new()));
        }
        objects[place].1.push(op);
    }
    objects
}

/// The operations on one object, as the data type takes them.
///
/// A queue, stack or bag treats all values alike. So the values that no removal returns get one name: that keeps every order legal
/// or illegal, and makes many states equal.
fn decode(case: &Case<'_>, ids: &[OpId]) -> Result<Vec<AnyOp>, Fault> {
    let history = case.history;
    let is_container = matches!(case.spec, SpecKind::Queue | SpecKind::Stack | SpecKind::Bag);
    let inserts = |op: OpId| matches!(history.function(op), Function::Enqueue | Function::Push);
    let removals = ids.iter().filter(|&&op| is_container && !inserts(op));
    let seen: FxHashSet<Value> = removals.map(|&op| history.micro(op).value).collect();

    let mut decoder = Decoder::new(history);
    let mut first_unseen = FxHashMap::default();
    let mut ops = Vec::with_capacity(ids.len());
    for &id in ids {
        let mut op = case.spec.operation(&mut decoder, id)?;
        if is_container && inserts(id) && !seen.contains(&history.micro(id).value) {
            let alike = (history.outcome(id) == Outcome::Ok, history.lease_of(id));
            op = case.spec.operation(&mut decoder, *first_unseen.entry(alike).or_insert(id))?;
        }
        ops.push(op);
    }
    Ok(ops)
}
