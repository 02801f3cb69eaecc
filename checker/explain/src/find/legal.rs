//! Looks for other results with which the wrong operation would have been legal. The engine tries each candidate.

use super::Claims;
use crate::subject::{FEW, Subject};
use tribunal_checker::certificate::Witness;
use tribunal_checker::engine::{Options, Request, check};
use tribunal_checker::history::{Datum, Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use tribunal_checker::limits::{Limits, Purpose};
use tribunal_checker::spec::{Snapshot, SpecKind};
use tribunal_checker::steps::Steps;
use tribunal_checker::verdict::Decision;
use tribunal_claims::{Alteration, At, Claim, Counterexample, Legal, Scope, afresh, altered, prefix};

/// The bytes for the tables of one search. They bound its steps.
const TABLES: u64 = 16 << 20;

/// The most operations that all tries have together, and the most tries.
const EFFORT: usize = 100_000;
const TRIED: usize = 24;

/// A user's spec takes noticeably long for so many steps.
const MANY_STEPS: usize = 256;

/// Claims the legal results that are found.
pub(super) fn add(
    subject: Subject<'_>,
    wrong: OpId,
    steps: Option<&Steps>,
    counterexample: Option<&Counterexample>,
    claims: &mut Claims<'_>,
) {
    let history = subject.history;
    let proof = counterexample.map_or(&[][..], |part| &part.operations);
    let guesses = Guesses { subject, wrong, steps, proof };
    let mut legal: Vec<Alteration> = Vec::new();

    // What is legal in the whole history up to there says the most.
    if let Some(steps) = steps.filter(|_| subject.has_time()) {
        let (operations, pending) = prefix(history, subject.model, subject.spec, wrong);
        let exact: Vec<Alteration> =
            steps.allowed().iter().filter_map(|state| guesses.finding(state)).collect();
        let is_all = !exact.is_empty() && exact.len() == steps.allowed().len();
        let (tried, most) = if is_all { (exact, TRIED) } else { (guesses.all(), 1) };

        let is_affordable = operations.len() == steps.operations.len()
            && (!is_all || tried.len() * operations.len() <= 2 * EFFORT);
        for instead in tried.into_iter().take(if is_affordable { 2 * EFFORT / operations.len() } else { 0 }) {
            if legal.len() == most {
                break;
            }

            let part = altered(history, (&operations, &pending), wrong, &instead);
            let Some(order) = part.and_then(|part| view(witness(subject, &part, claims)?)) else { continue };

            let scope = Scope::Prefix(order.iter().map(|op| operations[op.index()]).collect());
            let is_kept = claims.assert(Claim::Legal(Legal {
                operation: wrong,
                instead: instead.clone(),
                scope,
                is_all,
            }));
            legal.extend(is_kept.then_some(instead));
        }
    }

    if let Some(part) = counterexample.filter(|_| legal.is_empty()) {
        for instead in guesses.all() {
            if legal.len() == FEW {
                break;
            }

            let own = altered(history, (&part.operations, &part.pending), wrong, &instead);
            if own.is_some_and(|own| witness(subject, &own, claims).is_some()) {
                let claim = Legal {
                    operation: wrong,
                    instead: instead.clone(),
                    scope: Scope::Counterexample,
                    is_all: false,
                };
                legal.extend(claims.assert(Claim::Legal(claim)).then_some(instead));
            }
        }
    }
}

/// The last operation that may have supplied a value to `finder`, unless one of the `known` ones does.
pub(super) fn source(
    history: &History,
    finder: OpId,
    cell: (Option<KeyId>, Value),
    known: &[OpId],
) -> Option<OpId> {
    let supplies = |&op: &OpId| {
        let puts = |micro: MicroOp| !micro.function.returns_value() && (micro.key(), micro.value) == cell;
        history.outcome(op) != Outcome::Fail
            && history.answer(op) != Some(false)
            && history.micros(op).any(puts)
    };
    if cell.1 == Value::NULL || known.iter().any(supplies) {
        return None;
    }

    let backwards = (0..history.len()).rev().map(OpId::from_index);
    backwards.filter(|&op| history.start(op) <= history.end(finder)).find(supplies)
}

/// The engine's witness, if a part satisfies the model.
pub(super) fn witness(subject: Subject<'_>, part: &History, claims: &Claims<'_>) -> Option<Witness> {
    let limits = &claims.verifier.options().limits;
    let limits =
        Limits { memory: Some(limits.memory.map_or(TABLES, |most| most.min(TABLES))), ..limits.clone() };
    let options = Options { spec: Some(subject.spec), settle: claims.verifier.options().settle, limits };

    let purpose = Purpose { wants_witness: true, ..Purpose::VERDICT.briefly() };
    match check(&afresh(part), subject.model, Request::new(&options, purpose)).ok()?.verdict {
        Decision::Consistent(witness) => Some(witness),
        _ => None,
    }
}

fn view(witness: Witness) -> Option<Vec<OpId>> {
    match witness {
        Witness::View(order) => Some(order),
        Witness::Views(views) if views.len() < 2 => {
            Some(views.into_iter().flat_map(|view| view.order).collect())
        }
        _ => None,
    }
}

/// Results that the wrong operation might have had.
struct Guesses<'a> {
    subject: Subject<'a>,
    wrong: OpId,
    steps: Option<&'a Steps>,
    proof: &'a [OpId],
}

impl Guesses<'_> {
    /// The likeliest come first.
    fn all(&self) -> Vec<Alteration> {
        let (history, wrong) = (self.subject.history, self.wrong);
        let is_refused = history.answer(wrong) == Some(false);

        let mut guesses: Vec<Alteration> = match history.function(wrong) {
            Function::Call => self.results_of_other_calls(),
            Function::Echo => history
                .values()
                .get(history.micro(wrong).value)
                .map(Alteration::Returns)
                .into_iter()
                .collect(),
            Function::Inc => self.sums(),
            // Waiting would not correct a fence.
            Function::Acquire
                if self.subject.model.is_synchronised() && history.returned(wrong).is_known() =>
            {
                Vec::new()
            }
            Function::Acquire if !is_refused => vec![Alteration::Waits],
            Function::Enqueue if self.subject.spec != SpecKind::BoundedQueue => Vec::new(),
            Function::Add | Function::Remove | Function::Contains if history.answer(wrong).is_none() => {
                Vec::new()
            }
            Function::Acquire | Function::Release | Function::Enqueue | Function::Cas => {
                vec![Alteration::Answers(is_refused)]
            }
            Function::Add | Function::Remove | Function::Contains => vec![Alteration::Answers(is_refused)],
            Function::Keys | Function::Generate => Vec::new(),
            _ => self.states().iter().filter_map(|state| self.finding(state)).chain(self.values()).collect(),
        };

        let mut seen = Vec::new();
        guesses.retain(|guess| !seen.contains(guess) && (seen.push(guess.clone()), true).1);
        guesses.truncate(TRIED);
        guesses
    }

    /// What the object held when the wrong operation began and when it ended, in the order that is known.
    fn states(&self) -> Vec<Snapshot> {
        self.steps
            .iter()
            .flat_map(|steps| [steps.behind, steps.order.len()].map(|after| steps.snapshot(after)))
            .collect()
    }

    /// The result of a read that meets a state, or of a take that finds a value.
    fn finding(&self, state: &Snapshot) -> Option<Alteration> {
        let history = self.subject.history;
        let own = history.micros(self.wrong).next().filter(|own| own.function.returns_value())?;

        let value = match state {
            Snapshot::Value(value) => value.clone(),
            Snapshot::Sum(sum) => Datum::Int(i64::try_from(*sum).ok()?),
            Snapshot::Items { contents, is_whole: true }
                if own.function == Function::Read && contents.more == 0 =>
            {
                let put = self
                    .steps?
                    .order
                    .iter()
                    .filter(|&&op| !history.changed_nothing(op))
                    .map(|&op| history.micro(op).value);
                let element = |item: &String| {
                    history.values().get(put.clone().find(|&value| history.values().plain(value) == **item)?)
                };
                let is_text = matches!(history.values().get(own.value), Some(Datum::Text(_)));
                match is_text {
                    true => Datum::text(&contents.items.concat()),
                    false => Datum::List(contents.items.iter().map(element).collect::<Option<_>>()?),
                }
            }
            _ => return None,
        };
        (history.function(self.wrong) != Function::Txn).then_some(Alteration::Finds { step: 0, value })
    }

    /// For each read or take, the values that the operations of the proof put there, and what was there at first.
    fn values(&self) -> Vec<Alteration> {
        let history = self.subject.history;
        let mut guesses = Vec::new();

        for (at, own) in At::each(history, self.wrong).filter(|(_, own)| own.function.returns_value()) {
            let steps = self.proof.iter().flat_map(|&op| history.micros(op));
            let puts: Vec<MicroOp> =
                steps.filter(|put| put.key() == own.key() && !put.function.returns_value()).collect();
            let data = || puts.iter().filter_map(|put| history.values().get(put.value));

            let values: Vec<Datum> = match self.subject.spec {
                SpecKind::Counter => self.sum_of_proof().map(Datum::Int).into_iter().collect(),
                SpecKind::Set | SpecKind::AppendList | SpecKind::Bank | SpecKind::MvRegister => Vec::new(),
                _ if own.function != Function::Read => data().chain([Datum::Null]).collect(),
                // The initial value is a misleading answer where other writes may have replaced it.
                _ => {
                    let is_written = |op: OpId| {
                        history.micros(op).any(|put| put.key() == own.key() && !put.function.returns_value())
                    };
                    let has_all = history.ops().all(|op| self.proof.contains(&op) || !is_written(op));
                    data()
                        .chain(
                            own.key()
                                .filter(|_| has_all)
                                .and_then(|key| history.values().get(history.initial(key))),
                        )
                        .collect()
                }
            };
            guesses.extend(values.into_iter().map(|value| Alteration::Finds { step: at.step, value }));
        }
        guesses
    }

    /// The counter after all increments of the proof, if no other can have come before.
    fn sum_of_proof(&self) -> Option<i64> {
        let history = self.subject.history;
        let key = history.micro(self.wrong).key()?;
        let increments = history.ops().filter(|&op| {
            history.function(op) == Function::Inc
                && history.micro(op).key() == Some(key)
                && history.outcome(op) == Outcome::Ok
        });

        let mut counted = increments.filter(|&op| {
            op != self.wrong && (self.proof.contains(&op) || history.end(op) < history.start(self.wrong))
        });
        counted.try_fold(history.initial(key).as_small_int().unwrap_or(0), |sum, op| {
            sum.checked_add(history.micro(op).value.as_small_int().filter(|_| self.proof.contains(&op))?)
        })
    }

    fn sums(&self) -> Vec<Alteration> {
        let amount = self.subject.history.micro(self.wrong).value.as_small_int().unwrap_or(1);
        let held = self
            .states()
            .into_iter()
            .filter_map(|state| if let Snapshot::Sum(sum) = state { i64::try_from(sum).ok() } else { None });
        held.chain(self.sum_of_proof())
            .filter_map(|sum| sum.checked_add(amount))
            .map(|sum| Alteration::Returns(Datum::Int(sum)))
            .collect()
    }

    /// A user's spec does not list its results, so those of the same function in the history are tried, the nearest first.
    fn results_of_other_calls(&self) -> Vec<Alteration> {
        let (history, wrong) = (self.subject.history, self.wrong);
        if self.subject.spec != SpecKind::Custom {
            return Vec::new();
        }

        let nearest_first = (0..wrong.0).rev().map(OpId).chain(history.ops().skip(wrong.index()));
        let alike = nearest_first.filter(|&op| history.micro(op).value == history.micro(wrong).value);
        let results = alike.take(4 * TRIED).filter_map(|op| history.custom_result(op));
        let mut results =
            Vec::from_iter(results.filter(|result| Some(result) != history.custom_result(wrong).as_ref()));

        // Each try checks all steps again. If these are many, it pays to begin with the results that occur in the state.
        if let Some(steps) = self.steps.filter(|steps| steps.order.len() > MANY_STEPS) {
            let state = steps.holds(steps.order.len()).to_string();
            results.sort_by_key(|result| !state.contains(&result.to_string()));
        }
        results.into_iter().map(Alteration::Returns).collect()
    }
}
