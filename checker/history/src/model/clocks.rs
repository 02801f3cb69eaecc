//! The models of registers on histories with vector clocks: happened-before counts like program order.
//!
//! No procedure knows about clocks. A history with clocks is [encoded](encode) as one without. If `a` happened before `b` in
//! another process, a new key is written just after `a` and read just before `b`. The key is written once, so this adds exactly
//! that order, for sequential and for the causal models.
//!
//! A session guarantee passes on less than causality does. So each process is split into two chains: one carries its earlier
//! writes,
//! the other what its earlier reads saw. An operation is linked to the chains that the guarantees name. Its causal past is then its
//! least visible set, and the guarantees hold if and only if the encoded history is causal-convergent. Two writes to one
//! key of which one happened before the other are ordered by a conflict on a new key, which makes neither of them visible.

mod vectors;

use super::guarantees::Guarantees;
use super::list::Model;
use crate::history::{
    Function, History, HistoryBuilder, HistoryField, KeyId, Micro, OpId, Operation, Outcome, Value,
};
use rustc_hash::FxHashMap;
pub use vectors::HappenedBefore;

/// Whether a model uses the vector clocks of a history, if they are valid.
fn takes(model: Model, is_timed: bool) -> bool {
    matches!(
        model,
        Model::Sequential | Model::Causal | Model::CausalConvergent | Model::CausalWeak | Model::Session(_)
    ) || model == Model::Linearizable && !is_timed
}

/// The order that the clocks add for a model. `None` if there are no clocks, or the model does not use them. An error says why
/// they do not count.
pub fn counted(history: &History, model: Model) -> Option<Result<HappenedBefore, String>> {
    Some(match may_count(history, model)? {
        true => HappenedBefore::of(history),
        false => Err("the history has more than plain reads and writes of registers".into()),
    })
}

/// Whether valid clocks would count for these operations. `None` as in [`counted`].
pub fn may_count(history: &History, model: Model) -> Option<bool> {
    (takes(model, history.is_timed()) && history.has_vector_clocks()).then(|| fits(history, model))
}

/// Whether a model orders the lanes of each client by vector clocks.
pub fn order_lanes(history: &History, model: Model) -> bool {
    takes(model, history.is_timed()) && history.can_order_clients() && fits(history, model)
}

/// Whether the operations can be encoded for a model.
fn fits(history: &History, model: Model) -> bool {
    let is_plain = |op: OpId| match history.function(op) {
        Function::Read | Function::Write => history.until(op).is_none(),
        function => function == Function::Cas && !matches!(model, Model::Session(_)),
    };
    let is_register = history.declared_spec().is_none_or(|spec| ["register", "cas-register"].contains(&spec));
    let has_more = match model {
        Model::Linearizable => history.has_levels() || history.has_versions(),
        model => matches!(model, Model::Session(_)) && !history.logs().is_empty(),
    };
    is_register && !has_more && history.ops().all(is_plain)
}

/// A history without clocks, and a model under which it has the same verdict as this history has with its clocks. Its first
/// operations are those of this history. `None` if the clocks do not count.
///
/// # Complexity
/// O(n·p²) at worst for p processes; O(n·p) where an operation learns from one message.
#[must_use]
pub fn encode(history: &History, model: Model) -> Option<(History, Model)> {
    let (mut plan, before) = plan_visibility(history, model)?;
    if matches!(model, Model::Session(set) if !set.contains(Guarantees::MONOTONIC_WRITES)) {
        plan.arbitrate(&before.replacements(history));
    }

    let model = match model {
        Model::Session(_) => Model::CausalConvergent,
        Model::Linearizable => Model::Sequential,
        model => model,
    };
    Some((plan.history(history), model))
}

/// The first operations of the [encoding](encode), which make writes visible. Witnesses of releases up to 68887dfc know no others.
pub fn encode_visibility(history: &History, model: Model) -> Option<History> {
    Some(plan_visibility(history, model)?.0.history(history))
}

fn plan_visibility(history: &History, model: Model) -> Option<(Plan, HappenedBefore)> {
    // A certificate is written and read with the recorded history, which lacks the clocks of its lanes.
    let ordered = history.with_order_of_clients();
    let history = ordered.as_ref().unwrap_or(history);

    let before = counted(history, model)?.ok()?;
    let guarantees =
        if let Model::Session(set) = model { Some(set).filter(|&set| set != Guarantees::ALL) } else { None };
    let mut plan = Plan { places: vec![(0, 0); history.len()], messages: Vec::new(), now: 0, keys: 0 };
    let inputs = |is_read: bool| match (guarantees, is_read) {
        (None, _) => [true, false],
        (Some(set), true) => {
            [set.contains(Guarantees::READ_YOUR_WRITES), set.contains(Guarantees::MONOTONIC_READS)]
        }
        (Some(set), false) => {
            [set.contains(Guarantees::MONOTONIC_WRITES), set.contains(Guarantees::WRITES_FOLLOW_READS)]
        }
    };
    let used: Vec<usize> = (0..2).filter(|&chain| inputs(true)[chain] || inputs(false)[chain]).collect();
    let mut sent: FxHashMap<OpId, [i64; 2]> =
        before.order.iter().flat_map(|&op| before.sources(op)).map(|&op| (op, [0; 2])).collect();
    for &op in &before.order {
        let chain = |number: usize| 2 * history.process(op).index() + number;
        for source in before.sources(op) {
            used.iter().for_each(|&number| plan.step(chain(number), Function::Read, sent[source][number]));
        }
        let (is_read, is_certain) =
            (history.function(op) == Function::Read, history.outcome(op) == Outcome::Ok);
        let own = usize::from(is_read && guarantees.is_some());
        let home = if inputs(is_read)[own] && is_certain {
            chain(own)
        } else {
            2 * history.process_count() + op.index()
        };
        (0..2).filter(|&number| inputs(is_read)[number]).for_each(|number| plan.link(chain(number), home));
        plan.now += 1;
        plan.places[op.index()] = (home, plan.now);
        if is_certain && used.contains(&own) {
            plan.link(home, chain(own));
        }
        if let Some(keys) = sent.get_mut(&op) {
            used.iter().for_each(|&number| keys[number] = plan.send(chain(number)));
        }
    }
    Some((plan, before))
}

/// The encoded history. Its instants only give each process its order.
struct Plan {
    /// The process and the instant of each recorded operation.
    places: Vec<(usize, i64)>,
    /// The process and the instant of each new operation, with its function, its new key and its value.
    messages: Vec<((usize, i64), Function, i64, Value)>,
    now: i64,
    keys: i64,
}

impl Plan {
    fn step(&mut self, process: usize, function: Function, key: i64) {
        self.now += 1;
        self.messages.push(((process, self.now), function, key, Value::TRUE));
    }

    fn send(&mut self, from: usize) -> i64 {
        self.keys += 1;
        self.step(from, Function::Write, self.keys);
        self.keys
    }

    fn link(&mut self, from: usize, to: usize) {
        if from != to {
            let key = self.send(from);
            self.step(to, Function::Read, key);
        }
    }

    /// Orders pairs of writes, each of which has a process to itself. The pairs with the same later write are adjacent.
    ///
    /// ```text
    /// earlier ── W(k)false ── R(k)true        so false is before true
    /// W(k)true ── later
    /// ```
    fn arbitrate(&mut self, pairs: &[(OpId, OpId)]) {
        let mut reads = Vec::new();
        for group in pairs.chunk_by(|a, b| a.1 == b.1) {
            self.keys += 1;
            let first = (self.places[group[0].1.index()].0, 0);
            self.messages.push((first, Function::Write, self.keys, Value::TRUE));

            for (earlier, _) in group {
                let process = self.places[earlier.index()].0;
                self.now += 1;
                self.messages.push(((process, self.now), Function::Write, self.keys, Value::FALSE));
                reads.push((process, self.keys));
            }
        }

        // A write after such a read would inherit the orders of another pair.
        for (process, key) in reads {
            self.step(process, Function::Read, key);
        }
    }

    fn history(&self, of: &History) -> History {
        let mut derived = of.derive(is_in_encoding);
        let mut micros = Vec::new();
        for (op, &place) in of.ops().zip(&self.places) {
            micros.clear();
            for (micro, old) in of.micros(op).filter_map(|micro| Some((micro, micro.key()?))) {
                let key = numbered_key(&mut derived.builder, -i64::from(old.0));
                let initial = derived.value(of.initial(old));
                derived.builder.set_initial_of(key, initial);
                micros.push(Micro::new(micro.function, key, derived.value(micro.value)));
            }
            let instant = at_place(&mut derived.builder, place, of.function(op), &micros);
            let operation = Operation { outcome: of.outcome(op), answer: of.answer(op), ..instant };
            derived.push(op, &operation).expect("an instant");
        }
        for &(place, function, number, value) in &self.messages {
            let micros = [Micro::new(function, numbered_key(&mut derived.builder, number), value)];
            let message = at_place(&mut derived.builder, place, function, &micros);
            derived.builder.push(&message).expect("an instant");
        }
        derived.finish().expect("no two operations share an instant")
    }
}

fn is_in_encoding(field: HistoryField) -> bool {
    use HistoryField::*;
    match field {
        Name | Spec | Sources | Retries | Excerpt | SparseVersions | SupposedVersions | RankedVersions
        | RankedFences | Doubts | LineNumbers | Hints | Results | Versions | Impossibilities | Deletes => {
            true
        }
        // The messages say the same.
        LogicalTimes | SessionOrder | Lanes => false,
        // The encoding has instants and keys of its own.
        RunSettings | EventTimes | CountsEvents | TimeNotation | TimeUnit | Resolution | MadeUp | Skew
        | NoClients | Annotations | Initial | InitialOf => false,
        // Where the clocks count, the history lacks these or the model does not speak of them.
        CustomType | Original | Store | Offsets | Stream | Protocol | Guards | VersionOrders | Replicas
        | ReplicaLogs | Deadlines | LeaseEnds | Levels | SettledVersions | Drains | CutOff | Crashes => false,
    }
}

fn numbered_key(builder: &mut HistoryBuilder, number: i64) -> KeyId {
    let name = builder.int(number);
    builder.key(name)
}

fn at_place<'m>(
    builder: &mut HistoryBuilder,
    (process, now): (usize, i64),
    function: Function,
    micros: &'m [Micro],
) -> Operation<'m> {
    let operation = Operation::new(builder.process_int(process as i64), function, micros);
    Operation { start: Some(now), end: Some(now), ..operation }
}
