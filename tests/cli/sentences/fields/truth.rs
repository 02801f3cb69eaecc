//! Whether a forged claim happens to be true, by the engine and by look-ups. None of this uses the verifier.

use crate::sentences::blame::is_guilty;
use crate::sentences::violations::Violation;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::{Datum, Function, History, OpId, Outcome, Value};
use tribunal_checker::model::Model;
use tribunal_checker::spec::{Decoder, object_of};
use tribunal_checker::verdict::Decision;
use tribunal_claims::{
    Anomaly, Arrow, At, Because, Claim, Counterexample, Forced, Ground, Held, Hint, Legal, Order, Reason,
    Row, Scope, Split, altered, prefix,
};

/// `forged` differs from the `right` claim in one field.
pub(super) fn of(violation: &Violation, right: &Claim, forged: &Claim) -> Option<bool> {
    let history = &violation.history;
    Some(match (right, forged) {
        (Claim::Step(right), Claim::Step(forged)) => {
            right.at != forged.at
                && right.at.get(history) == forged.at.get(history)
                && history.outcome(right.at.operation) == history.outcome(forged.at.operation)
        }
        (_, Claim::Counterexample(part)) => is_counterexample(violation, part),
        (_, Claim::Misfit { operation }) => is_guilty(violation, *operation),
        (_, Claim::Legal(legal)) => is_legal(violation, legal)?,
        (_, Claim::Order(order)) => is_order(violation, order)?,
        (_, Claim::Precedes(arrow)) => is_ordered(violation, arrow),
        (_, Claim::Row(row)) => is_row(history, row)?,
        (_, Claim::Forced(forced)) => are_cycles(violation, &[forced]),
        (Claim::Cases(right), Claim::Cases(forged)) => {
            let has_each_case =
                right.cases.iter().all(|case| forged.cases.iter().any(|own| own.given == case.given));
            has_each_case
                && are_cycles(violation, &Vec::from_iter(forged.cases.iter().map(|case| &case.cycle)))
        }
        (
            _,
            Claim::Reason(Reason {
                operation,
                because: Because::Membership { element, is_found, since, changes },
            }),
        ) => {
            let has = |op: OpId| is_member(history, op, element);
            let are_changes = changes.iter().all(|&op| {
                has(op).is_some() && matches!(history.function(op), Function::Add | Function::Remove)
            });
            let is_opposite = since.is_none_or(|since| {
                before(violation, since, *operation) && has(since).is_some_and(|has| has[1] != *is_found)
            });

            let is_open = |op: &OpId| {
                matches!(history.function(*op), Function::Read | Function::Contains)
                    && op != operation
                    && Some(*op) != *since
            };
            let part = history
                .subset(&Vec::from_iter(history.ops()), &Vec::from_iter(history.ops().filter(is_open)));
            has(*operation)?[0] == *is_found && are_changes && is_opposite && !violation.holds(&part)
        }
        (_, &Claim::Reason(Reason { operation, because: Because::Torn { earlier, step } })) => {
            let read = At { operation, step }.get(history)?;
            let first = At { operation, step: earlier }.get(history)?;
            let mut since = history.micros(operation).take(step + 1).skip(earlier + 1);

            let is_unchanged =
                since.all(|other| other.key() != read.key() || other.function == Function::Read);
            earlier < step && is_unchanged && first.key() == read.key() && first.value != read.value
        }
        // An earlier read of the newer value is a witness too, also where none is needed.
        (
            Claim::Reason(Reason { because: Because::Replaced { seen_by: None, .. }, .. }),
            &Claim::Reason(Reason {
                operation,
                because: Because::Replaced { write, seen_by: Some(read), .. },
            }),
        ) => has_value_of(history, read, write) && before(violation, read, operation),
        (
            _,
            &Claim::Reason(Reason {
                operation,
                because: Because::Reverted { source, write, old, new, seen, .. },
            }),
        ) => {
            let pairs = [(operation, source), (old, source), (new, write), (seen, write)];
            pairs.iter().all(|&(op, write)| has_value_of(history, op, write))
                && (old == new || before(violation, old, new))
                && before(violation, seen, operation)
                && !violation.holds(&with_reads_of(history, &[operation, source, write, old, new, seen]))
        }
        (Claim::Reason(right), Claim::Reason(forged)) => {
            let [right, forged] =
                [right, forged].map(|one| [vec![one.operation], one.because.operations()].concat());
            is_like_proof(violation, &right, &forged)
        }
        (_, Claim::Rule(forged)) if forged.rule == "wrong-sum" && violation.model == Model::Eventual => {
            forged.with.is_empty() && is_wrong_sum(history, forged.operation)?
        }
        (Claim::Rule(right), Claim::Rule(forged)) => {
            // This rule is about all writes of the value, so it holds without an example.
            let says_less = right.rule == "future-read" && forged.with.len() < right.with.len();
            let [right, forged] = [right, forged].map(|one| [&[one.operation], &one.with[..]].concat());
            is_like_proof(violation, &right, &forged) || says_less
        }
        (Claim::Anomaly(right), Claim::Anomaly(forged)) => is_anomaly(history, right, forged)?,
        (Claim::Count(right), Claim::Count(forged)) => forged.others.iter().all(|other| {
            right.others.iter().any(|right| right == other || is_anomaly(history, right, other) == Some(true))
        }),
        (_, Claim::Split(Split { cases: [one, other] })) => {
            let left = &violation.counterexample()?.operations;
            is_stuck(violation, left, Value::NULL, one, other.0)
                && is_stuck(violation, left, Value::NULL, other, one.0)
        }
        (_, Claim::Hint(Hint::Sum { read, sum, open })) => {
            // The generator adds 1 each time.
            let all = history
                .ops()
                .filter(|&op| history.function(op) == Function::Inc && history.outcome(op) != Outcome::Fail);
            let (sure, unsure): (Vec<OpId>, Vec<OpId>) = all
                .filter(|&op| history.start(op) <= history.end(*read))
                .partition(|&op| history.end(op) < history.start(*read));
            sure.len().to_string() == *sum && unsure.len() == *open
        }
        (_, Claim::Hint(Hint::Differ { own, other })) => own.get(history)?.value != other.get(history)?.value,
        _ => false,
    })
}

fn before(Violation { history, model, .. }: &Violation, a: OpId, b: OpId) -> bool {
    let by_time = match model {
        Model::Sequential => false,
        Model::Strict => history.start(a) < history.start(b),
        _ => history.end(a) < history.start(b),
    };
    history.outcome(a) == Outcome::Ok && (by_time || history.process(a) == history.process(b) && a < b)
}

/// Whether an operation found an element in a set, and whether it left it there.
fn is_member(history: &History, op: OpId, element: &Datum) -> Option<[bool; 2]> {
    let answer = history.answer(op) == Some(true);
    match (history.function(op), history.values().get(history.micro(op).value)?) {
        (Function::Read, Datum::List(items)) => Some([items.contains(element); 2]),
        (_, other) if other != *element => None,
        (Function::Add, _) => Some([!answer, true]),
        (Function::Remove, _) => Some([answer, false]),
        _ => Some([answer; 2]),
    }
}

/// Whether each order of the operations that are `left` on a register ends as a case says, if that comes before `second`.
fn is_stuck(
    violation: &Violation,
    left: &[OpId],
    held: Value,
    case: &(OpId, OpId, Datum),
    second: OpId,
) -> bool {
    let history = &violation.history;
    let is_next =
        |op: OpId| !left.iter().any(|&other| before(violation, other, op) || (other, op) == (case.0, second));
    let is_refused = |op: OpId| history.answer(op) == Some(false);
    let fits = |op: OpId| {
        history.function(op) == Function::Write || (history.micro(op).value == held) != is_refused(op)
    };

    let next: Vec<OpId> = left.iter().copied().filter(|&op| is_next(op) && fits(op)).collect();
    if next.is_empty() {
        return left.contains(&case.1) && is_next(case.1) && history.values().find(&case.2) == Some(held);
    }
    next.into_iter().all(|op| {
        let rest: Vec<OpId> = left.iter().copied().filter(|&other| other != op).collect();
        let held = if is_refused(op) { held } else { history.micros(op).last().unwrap().value };
        is_stuck(violation, &rest, held, case, second)
    })
}

fn is_counterexample(violation: &Violation, part: &Counterexample) -> bool {
    let history = &violation.history;
    let holds = |operations: &[OpId], open: &[OpId]| {
        violation.holds(&history.subset(operations, &[&part.pending, open].concat()))
    };
    !holds(&part.operations, &[]) && part.needed.iter().all(|&op| holds(&part.operations, &[op]))
}

/// The states of the object after each step of an order of `operations`, if the order is legal in their `part`.
fn replay(
    violation: &Violation,
    part: &History,
    operations: &[OpId],
    order: &[OpId],
) -> Option<Vec<Vec<Held>>> {
    let spec = violation.spec;
    let machine = spec.object(part, object_of(part, spec, OpId(0))?).ok()?;
    let mut decoder = Decoder::new(part);
    let mut states = vec![vec![machine.initial()]];

    for (at, &op) in order.iter().enumerate() {
        let own = OpId::from_index(operations.binary_search(&op).ok()?);
        let action = spec.operation(&mut decoder, own).ok()?;
        let mut next = Vec::new();
        states[at].iter().for_each(|state| machine.step(state, &action, &mut next));

        if next.is_empty()
            || order[..at].iter().any(|&earlier| earlier == op || before(violation, op, earlier))
        {
            return None;
        }
        states.push(next);
    }
    Some(
        states
            .iter()
            .map(|all| all.iter().map(|state| state.snapshot(spec, part).into()).collect())
            .collect(),
    )
}

/// This does not look at `is_all`, which is the engine's word.
fn is_legal(violation: &Violation, legal: &Legal) -> Option<bool> {
    let Violation { history, model, spec, .. } = violation;
    let (operations, pending) = match legal.scope {
        Scope::Prefix(_) => prefix(history, *model, *spec, legal.operation),
        Scope::Counterexample => {
            violation.counterexample().map(|part| (part.operations.clone(), part.pending.clone()))?
        }
    };

    let part = altered(history, (&operations, &pending), legal.operation, &legal.instead)?;
    if let Scope::Prefix(order) = &legal.scope {
        replay(violation, &part, &operations, order)?;
    }
    Some(violation.holds(&part))
}

fn is_order(violation: &Violation, order: &Order) -> Option<bool> {
    let (history, misfit) = (&violation.history, order.misfit);
    let mut operations = [&order.steps[..], &order.unused, &[misfit]].concat();
    operations.sort_unstable();
    let part = history.subset(&operations, &order.pending);

    let states = replay(violation, &part, &operations, &order.steps)?;
    let has_states =
        (order.from..states.len()).all(|at| order.state(at).is_none_or(|held| states[at].contains(held)));
    let fits = |at: usize| {
        replay(violation, &part, &operations, &[&order.steps[..at], &[misfit]].concat()).is_some()
    };
    let is_unfit = (order.unfit..states.len()).all(|at| states[at].len() > 1 || !fits(at));
    let is_behind = order.steps[..order.behind].last().is_none_or(|&op| before(violation, op, misfit));

    let are_instants = order.changes.iter().all(|change| {
        let op = order.steps[change.step];
        change.at.is_none_or(|at| history.start(op) <= at && at <= history.end(op))
    });
    let are_optional =
        order.unused.iter().all(|op| order.pending.contains(op) || history.outcome(*op) == Outcome::Info);
    let object = |op: OpId| object_of(history, violation.spec, op);
    let mut due = history.ops().filter(|&op| object(op) == object(misfit) && before(violation, op, misfit));
    let is_whole =
        !order.is_whole || due.all(|op| operations.contains(&op) || history.end(op) >= history.start(misfit));
    let is_only = !order.is_only || order.steps.is_sorted_by(|&a, &b| before(violation, a, b));

    Some(has_states && is_unfit && is_behind && are_instants && are_optional && is_whole && is_only)
}

fn is_ordered(violation: &Violation, &Arrow { from, to, ref why }: &Arrow) -> bool {
    let history = &violation.history;
    match why {
        Ground::ProgramOrder => history.process(from) == history.process(to) && from < to,
        Ground::RealTime => history.end(from) < history.start(to) || before(violation, from, to),
        Ground::ReadsFrom => history.micros(from).filter(|put| !put.function.returns_value()).any(|put| {
            history.micros(to).any(|found| {
                let is_element = matches!((history.values().get(found.value), history.values().get(put.value)), (Some(Datum::List(all)), Some(one)) if all.contains(&one));
found.function.returns_value() && found.key() == put.key() && (found.value == put.value || is_element)
            })
        }),
        Ground::Sync => history.function(from).is_sync() && history.function(to).is_sync(),
        Ground::Derived { .. } => false,
    }
}

/// The edges form a cycle. Each is recorded, or else derived from reads that violate the model.
fn are_cycles(violation: &Violation, cycles: &[&Forced]) -> bool {
    let mut named = Vec::new();
    for arrow in cycles.iter().flat_map(|cycle| cycle.edges.iter().chain(&cycle.lemmas)) {
        named.extend([arrow.from, arrow.to]);
        match &arrow.why {
            Ground::Derived { because, .. } => named.extend(because),
            _ if is_ordered(violation, arrow) => {}
            _ => return false,
        }
    }

    let is_closed = |edges: &[Arrow]| {
        edges.iter().zip(edges.iter().cycle().skip(1)).all(|(edge, next)| edge.to == next.from)
    };
    cycles.iter().all(|cycle| is_closed(&cycle.edges))
        && !violation.holds(&with_reads_of(&violation.history, &named))
}

fn is_row(history: &History, row: &Row) -> Option<bool> {
    let own = row.of.get(history)?;
    let is_change = |at: &At| {
        let step = at.get(history).filter(|step| (step.key(), step.lock()) == (own.key(), own.lock()));
        step.is_some_and(|step| step.function != Function::Read)
            && history.outcome(at.operation) != Outcome::Fail
            && !history.changed_nothing(at.operation)
    };

    let begun = history
        .ops()
        .filter(|&op| op != row.of.operation && history.start(op) <= history.end(row.of.operation));
    let mut all = begun.flat_map(|op| At::each(history, op)).map(|step| step.0).filter(is_change);
    let completed = row.changes.iter().filter(|at| history.outcome(at.operation) == Outcome::Ok);
    Some(
        row.changes.iter().all(is_change)
            && completed.is_sorted_by_key(|at| history.end(at.operation))
            && (!row.is_all || all.all(|at| row.changes.contains(&at))),
    )
}

/// The history in which only the reads of some operations have results.
fn with_reads_of(history: &History, named: &[OpId]) -> History {
    let others = history.ops().filter(|op| !named.contains(op) && history.function(*op) != Function::Cas);
    let reads = others.flat_map(|op| At::each(history, op)).filter(|step| step.1.function == Function::Read);
    history.clone().without_results(reads.map(|(at, _)| (at.operation, at.step)))
}

/// Whether an operation read or wrote a value that `write` wrote.
fn has_value_of(history: &History, op: OpId, write: OpId) -> bool {
    let mut written = history.micros(write).filter(|step| step.function == Function::Write);
    written.any(|put| history.micros(op).any(|step| (step.key(), step.value) == (put.key(), put.value)))
}

/// The proof names other operations of the same kinds, and their results violate the model too.
fn is_like_proof(violation: &Violation, right: &[OpId], forged: &[OpId]) -> bool {
    let history = &violation.history;
    let last_step = |op: OpId| history.micros(op).last().map(|step| step.function);
    let are_alike = right.len() == forged.len()
        && right
            .iter()
            .zip(forged)
            .all(|(&a, &b)| history.function(a) == history.function(b) || last_step(a) == last_step(b));
    right != forged && are_alike && !violation.holds(&with_reads_of(history, forged))
}

/// The reads of the named transactions violate the level.
fn is_anomaly(history: &History, right: &Anomaly, forged: &Anomaly) -> Option<bool> {
    let part = with_reads_of(history, &forged.operations());
    let verdict = check(&part, Model::from_name(&forged.level)?, &Options::default()).ok()?.verdict;

    let role = |at: At| at.get(history).map(|step| step.function);
    let roles: Vec<_> = right.evidence.accesses().iter().map(|step| role(step.at())).collect();
    let are_alike = forged.evidence.accesses().iter().all(|step| roles.contains(&role(step.at())));
    Some(
        matches!(verdict, Decision::Violated(_))
            && are_alike
            && right.name == forged.name
            && (right.is_weakest || !forged.is_weakest),
    )
}

/// Whether a read of a counter comes after all completed increments, and is not their sum with any of those that may have happened.
fn is_wrong_sum(history: &History, read: OpId) -> Option<bool> {
    let number = |op: OpId| match history.values().get(history.micro(op).value)? {
        Datum::Int(number) => Some(number),
        _ => None,
    };
    let key = history.micro(read).key()?;
    let mut sums = match history.values().get(history.initial(key)) {
        Some(Datum::Int(initial)) => vec![initial],
        _ => vec![0],
    };

    for op in history
        .ops()
        .filter(|&op| history.function(op) == Function::Inc && history.micro(op).key() == Some(key))
    {
        let amount = number(op)?;
        let added = Vec::from_iter(sums.iter().map(|sum| sum + amount));
        match history.outcome(op) {
            Outcome::Ok if history.end(op) >= history.start(read) => return Some(false),
            Outcome::Ok => sums = added,
            Outcome::Info if history.start(op) <= history.end(read) => sums.extend(added),
            _ => {}
        }
    }
    Some(history.function(read) == Function::Read && !sums.contains(&number(read)?))
}
