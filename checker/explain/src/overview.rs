//! What the page shows of a whole history beside its violations: the operations around them, and what each object held.

use crate::explanation::Explanation;
use crate::notation::{object, value};
use crate::state::State;
use rustc_hash::FxHashSet;
use tribunal_base::sort::Sort;
use tribunal_base::threads;
use tribunal_checker::engine::{Options, applies};
use tribunal_checker::history::{Function, History, KeyId, OpId, Outcome as Effect, Value};
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_checker::spec::{Object, SpecKind, object_of, on_object_of};
use tribunal_checker::steps::{Held, course};

/// Objects that get a lane: those nearest to the violation.
const OBJECTS: usize = 32;
/// Bytes for the search of one object's order, and for each of its operations. They bound its work.
const TABLES: (u64, u64) = (16 << 20, 256);

/// The number of operations that are kept in full: for a violated history, and for any other.
const NEAR: [usize; 2] = [20_000, 5_000];

/// The surroundings of a history's violations.
#[derive(Default, Debug)]
pub struct Overview {
    /// Operations with their positions in the order of starts. Those nearest to a violation come first.
    pub near: Vec<(usize, OpId)>,
    /// What the objects held after them.
    pub objects: Vec<States>,
    /// The named models that do not apply, so that no verdict follows for them.
    pub inapplicable: Vec<Model>,
}

impl Overview {
    /// The operations around some that matter, without what objects held. It takes no check.
    pub fn around(history: &History, matter: &[OpId]) -> Self {
        Self { near: nearest(history, matter, NEAR[0]), ..Self::default() }
    }
}

/// The lane of an object.
#[derive(Debug)]
pub struct States {
    /// `x holds`.
    pub name: String,
    /// An operation, the states that it may have left, and between which instants that was so.
    pub held: Vec<(OpId, Vec<State>, (i64, i64))>,
}

/// What the checks of a history have found.
#[derive(Debug)]
pub struct Findings<'a> {
    /// The data type that they used.
    pub spec: Option<SpecKind>,
    /// The violations that were explained.
    pub explanations: Vec<&'a Explanation>,
    /// Whether any model is violated.
    pub is_violated: bool,
    /// Whether a model of real time has a verdict, so that a search for an order is likely to end.
    pub is_decided_in_time: bool,
}

/// Makes the overview of a history.
///
/// # Complexity
/// O(n log n), and a bounded check for each of a few objects.
pub fn overview(history: &History, findings: &Findings<'_>) -> Overview {
    let explanations = || findings.explanations.iter();
    let matter: Vec<OpId> = explanations().flat_map(|one| one.operations.iter().copied()).collect();
    let wrong: Vec<OpId> = explanations().flat_map(|one| one.guilty.iter().copied()).collect();

    let near = nearest(history, &matter, NEAR[usize::from(!findings.is_violated)]);
    let ops: Vec<OpId> = near.iter().map(|&(_, op)| op).collect();
    let objects = states(history, findings, &ops, &wrong);

    let options = Options { spec: findings.spec, ..Options::default() };
    let inapplicable =
        Model::NAMED.iter().copied().filter(|&model| applies(history, model, &options).is_err()).collect();
    Overview { near, objects, inapplicable }
}

/// At most `most` operations with their positions in the order of starts. The ones nearest to an operation in `matter` come
/// first.
fn nearest(history: &History, matter: &[OpId], most: usize) -> Vec<(usize, OpId)> {
    let key = |op: &OpId| (history.start(*op), *op);
    let mut order: Vec<OpId> = history.ops().collect();
    if !order.is_sorted_by_key(key) {
        order.sort_by_rank_of(key);
    }
    let mut centers: Vec<usize> =
        matter.iter().filter_map(|op| order.binary_search_by_key(&key(op), key).ok()).collect();
    centers.sort_by_rank();
    centers.dedup();
    centers.extend(centers.is_empty().then_some(0));
    let mut is_taken = bitvec::bitvec![0; order.len()];
    let rings = (0..most.min(order.len()))
        .flat_map(|away| centers.iter().flat_map(move |center| [center.saturating_sub(away), center + away]));
    let fresh = rings.filter(|&place| place < order.len() && !is_taken.replace(place, true));
    fresh.take(most).map(|place| (place, order[place])).collect()
}

/// The states after the `near` operations. If no order in real time is known, a lane shows the last write that was answered.
fn states(history: &History, findings: &Findings<'_>, near: &[OpId], wrong: &[OpId]) -> Vec<States> {
    let Some(spec) = findings.spec.filter(|_| history.is_timed() && !history.is_protocol()) else {
        return Vec::new();
    };
    let by_key = history.is_picture() || history.has(Function::Txn) || spec == SpecKind::MultiRegister;
    let objects = |op: OpId| {
        let keys = history.micros(op).filter(|_| by_key).filter_map(|micro| micro.key().map(Object::Key));
        keys.chain(object_of(history, spec, op).filter(|_| !by_key))
    };
    let mut chosen: Vec<(Object, OpId)> = Vec::new();
    for &op in wrong.iter().chain(near) {
        for object in objects(op) {
            if chosen.len() < OBJECTS && chosen.iter().all(|other| other.0 != object) {
                chosen.push((object, op));
            }
        }
    }
    let ops_on = |(of, first): (Object, OpId)| {
        let mut ops = if by_key { history.ops_beside(&[first]) } else { on_object_of(history, spec, first) };
        ops.retain(|&op| if by_key { objects(op).any(|object| object == of) } else { !wrong.contains(&op) });
        ops
    };
    let doubt = wrong.iter().map(|&op| history.end(op)).min().unwrap_or(i64::MAX);
    let near: FxHashSet<OpId> = near.iter().copied().collect();
    let order = |ops: &[OpId]| {
        let limits = Limits { memory: Some(TABLES.0 + TABLES.1 * ops.len() as u64), ..Limits::default() };
        let options = Options { spec: Some(spec), limits, ..Options::default() };
        course(history, ops, doubt, &|op| near.contains(&op), &options)
    };

    // A few objects are ordered side by side. One without an order may have taken long, so there are only two tries.
    let mut orders = Vec::new();
    let mut tries = if !by_key && findings.is_decided_in_time { 2 } else { 0 };
    for some in chosen.chunks(threads::count()) {
        let ordered = |at: usize| {
            let ops = ops_on(some[at]);
            (if tries > 0 { order(&ops) } else { None }, ops)
        };
        for (held, ops) in threads::map_numbers(some.len(), ordered) {
            let held = held.filter(|_| tries > 0);
            tries -= i32::from(held.is_none() && !ops.is_empty());
            orders.push((held, ops));
        }
    }

    let lane = |((of, first), (ordered, ops)): (_, (Option<Vec<Held>>, Vec<OpId>))| {
        let Some(ordered) = ordered else {
            return if let Object::Key(key) = of { last_writes(history, key, &ops, &near) } else { None };
        };
        let held = ordered.into_iter().map(|held| {
            (
                held.after,
                held.snapshots.into_iter().map(|state| State::of(spec, state)).collect(),
                held.during,
            )
        });
        let name =
            object(history, first).filter(|_| of != Object::Whole).unwrap_or_else(|| spec.name().into());
        let verb =
            if matches!(spec, SpecKind::Mutex | SpecKind::ReentrantMutex) { "held by" } else { "holds" };
        Some(States { name: format!("{name} {verb}"), held: held.collect() })
    };
    chosen.into_iter().zip(orders).filter_map(lane).collect()
}

fn last_writes(history: &History, key: KeyId, ops: &[OpId], near: &FxHashSet<OpId>) -> Option<States> {
    let write = |&op: &OpId| {
        let writes = history.micros(op).filter(|micro| {
            micro.key() == Some(key) && matches!(micro.function, Function::Write | Function::Append)
        });
        let counts = history.outcome(op) == Effect::Ok && history.answer(op) != Some(false);
        Some((history.end(op), op, writes.last().filter(|_| counts)?.value))
    };
    let mut writes: Vec<(i64, OpId, Value)> = ops.iter().filter_map(write).collect();
    writes.sort_by_rank_of(|write| write.0);
    let ends = writes.iter().skip(1).map(|write| write.0).chain([i64::MAX]);
    let held = writes.iter().zip(ends).filter(|(write, _)| near.contains(&write.1));
    let held: Vec<_> =
        held.map(|(&(from, op, value), to)| (op, vec![State::value(history, value)], (from, to))).collect();
    let name = if history.key_name(key) == Value::NULL {
        String::new()
    } else {
        value(history, history.key_name(key), 24)
    };
    let what = match (history.stream(), history.log()) {
        (Some(_), _) => "tail",
        (_, Some(_)) if !name.starts_with("offset of ") => "last record",
        _ => "last write",
    };
    (!held.is_empty()).then(|| States { name: format!("{name} {what}"), held })
}
