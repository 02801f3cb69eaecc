//! Proofs, their verifier and their sentences, against the enumeration of each model's definition.

use super::by_cases;
use crate::explanation::Explanation;
use crate::make::{explain, smallest};
use crate::notation::{found, object, who};
use proptest::arbitrary::any;
use proptest::collection::vec;
use proptest::sample::{Index, select};
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use std::sync::LazyLock;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::certificate::{Assumption, Branch, Certificate, Refutation};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::{Datum, Function, History, OpId, Outcome};
use tribunal_checker::limits::Limits;
use tribunal_checker::model::{Guarantees, Model};
use tribunal_checker::naive::{NaiveOptions, NaiveVerdict, judge};
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_history::testing::{Registers, registers};

const SPEC: SpecKind = SpecKind::Register;

fn models(has_locks: bool) -> Vec<Model> {
    use Model::{Cache, Causal, CausalConvergent, CausalWeak, Fifo, Processor, Sequential, Slow};
    if has_locks {
        return vec![Model::Weak, Model::Release, Model::Entry];
    }

    let sessions = Guarantees::EACH.into_iter().chain([Guarantees::ALL]).map(Model::Session);
    [Sequential, Causal, CausalWeak, CausalConvergent, Fifo, Processor, Cache, Slow]
        .into_iter()
        .chain(sessions)
        .collect()
}

fn holds(history: &History, model: Model) -> bool {
    let options = NaiveOptions { spec: Some(SPEC), ..NaiveOptions::default() };
    !matches!(judge(history, model, &options).unwrap(), NaiveVerdict::Violated)
}

fn proves(history: &History, model: Model, branches: &[Branch]) -> bool {
    let certificate = Certificate::Refutation(Refutation::Cases(branches.to_vec()));
    verify(history, model, SPEC, &certificate, &VerifyOptions::default()) == Ok(Verification::Verified)
}

/// Processes without times that write unique values, and synchronise `before` and `after` their other operations.
fn sections((before, after): (&'static str, &'static str)) -> impl Strategy<Value = History> {
    let step = (any::<bool>(), select(&["x", "x", "y"][..]), any::<Index>());
    let (processes, steps) = if before.is_empty() { (3, 3) } else { (2, 3) };

    vec(step, processes * steps).prop_map(move |all| {
        let text = |(number, &(writes, key, source)): (usize, &(bool, &str, Index))| {
            let is_foreign_write =
                |&other: &usize| all[other].0 && all[other].1 == key && other / steps != number / steps;
            let values: Vec<String> = (0..all.len())
                .filter(is_foreign_write)
                .map(|other| other.to_string())
                .chain(["NIL".into()])
                .collect();
            if writes { format!("W({key}){number}") } else { format!("R({key}){}", source.get(&values)) }
        };
        let operations: Vec<String> = all.iter().enumerate().map(text).collect();
        let rows = operations
            .chunks(steps)
            .enumerate()
            .map(|(process, own)| format!("P{process}: {before} {} {after}", own.join(" ")));

        let figure = format!("untimed\n{}", Vec::from_iter(rows).join("\n"));
        read_bytes(figure.as_bytes(), "a.hist", &ReadOptions::new()).unwrap().remove(0).history.unwrap()
    })
}

struct Sample {
    history: History,
    model: Model,
    holds: bool,
    proof: Option<Vec<Branch>>,
}

/// Histories with repeated values, deletes and timeouts, under each model.
static SAMPLES: LazyLock<Vec<Sample>> = LazyLock::new(|| {
    let mut runner = TestRunner::deterministic();
    let mut samples = Vec::new();

    for number in 0..tribunal_tiers::cases(200, 1_000) {
        let (locks, syncs) = (number % 3 == 1, number % 3 == 2);
        let kind = Registers { operations: 9, cas: number % 4 == 0, locks, syncs, ..Registers::default() };
        let strategy = match number % 5 {
            0 | 1 if locks => sections(("Acq(Lx)", "Rel(Lx)")).boxed(),
            0 | 1 if syncs => sections(("S", "S")).boxed(),
            0 | 1 => sections(("", "")).boxed(),
            _ => registers(kind).boxed(),
        };
        let history = strategy.new_tree(&mut runner).unwrap().current();

        for model in models(locks || syncs) {
            let proof = by_cases(&history, model, &Vec::from_iter(history.ops()));
            samples.push(Sample { holds: holds(&history, model), history: history.clone(), model, proof });
        }
    }
    samples
});

fn verified() -> impl Iterator<Item = (&'static Sample, &'static [Branch])> {
    let proofs = SAMPLES.iter().filter_map(|sample| Some((sample, sample.proof.as_deref()?)));
    proofs.filter(|(sample, proof)| proves(&sample.history, sample.model, proof))
}

/// The rules are not complete for a cas, a lock that may not have been taken, or a value that nobody wrote.
fn is_within_the_rules(history: &History) -> bool {
    let cell = |op: OpId| (history.micro(op).key(), history.micro(op).value);
    let writes = || {
        history
            .ops()
            .filter(|&op| history.function(op) == Function::Write && history.outcome(op) != Outcome::Fail)
    };

    history.ops().all(|op| match (history.function(op), history.outcome(op)) {
        (Function::Cas, _) => false,
        (Function::Read, Outcome::Ok) => {
            cell(op).1 == history.default_initial() || writes().any(|write| cell(write) == cell(op))
        }
        (function, outcome) => !function.is_sync() || outcome != Outcome::Info,
    })
}

fn listing(history: &History) -> Vec<String> {
    history
        .ops()
        .map(|op| {
            format!(
                "{op}: {} at {}..{}",
                crate::notation::did(history, op),
                history.start(op),
                history.end(op)
            )
        })
        .collect()
}

#[test]
fn exactly_the_violations_have_a_proof() {
    for Sample { history, model, holds, proof } in &*SAMPLES {
        let is_proved = proof.as_ref().is_some_and(|proof| proves(history, *model, proof));
        if *holds || is_within_the_rules(history) {
            assert_eq!(is_proved, !holds, "{model}: {:#?} {proof:?}", listing(history));
        }
    }

    let assumptions = || verified().flat_map(|(_, proof)| &proof[0].given);
    assert!(assumptions().any(|assumption| matches!(assumption, Assumption::Source { .. })));
    assert!(assumptions().any(|assumption| matches!(assumption, Assumption::Order { .. })));
}

#[test]
fn a_proof_without_one_of_its_cases_is_refused() {
    for (Sample { history, model, .. }, proof) in verified() {
        for left_out in 0..proof.len() {
            let others = [&proof[..left_out], &proof[left_out + 1..]].concat();
            assert!(!proves(history, *model, &others), "{model}: {others:?}");
        }
    }
}

#[test]
fn a_proof_is_refused_for_a_similar_check_that_holds() {
    for (Sample { history, model, .. }, proof) in verified().filter(|(_, proof)| proof.len() > 1) {
        for other in models(model.is_synchronised()) {
            assert!(!proves(history, other, proof) || !holds(history, other), "{other}: {proof:?}");
        }

        for op in history.ops().filter(|&op| history.function(op) == Function::Write) {
            for value in [Datum::Null, Datum::Int(1), Datum::Int(2), Datum::Int(3)] {
                let similar = history.clone().with_step(op, 0, &value);
                assert!(!proves(&similar, *model, proof) || !holds(&similar, *model), "{model}: {proof:?}");
            }
        }
    }
}

fn explained(history: &History, model: Model) -> Explanation {
    let options = Options { spec: Some(SPEC), ..Options::default() };
    let Decision::Violated(refutation) = check(history, model, &options).unwrap().verdict else {
        panic!("{model} holds")
    };
    explain(
        history,
        model,
        SPEC,
        &refutation,
        &smallest(history, model, SPEC, &refutation, 0, &Limits::default()),
    )
}

/// All true sentences of the forms that say what a process did before one of its reads.
fn sentences_about_own_past(history: &History) -> Vec<String> {
    let mut sentences = Vec::new();
    for read in history.ops().filter(|&op| history.function(op) == Function::Read) {
        let (reader, key) = (who(history, read), object(history, read).unwrap());
        let result = found(history, history.micro(read).value);

        let earlier = history.program_order(history.process(read)).iter().take_while(|&&op| op != read);
        for &op in earlier.filter(|&&op| history.micro(op).key() == history.micro(read).key()) {
            let value = found(history, history.micro(op).value);
            let pasts = match (history.function(op), &*value) {
                (Function::Read, "nothing") => vec!["seen".to_owned()],
                (Function::Read, _) => vec![format!("read {value}"), format!("read the newer {value}")],
                (_, "nothing") => vec![format!("deleted {key}")],
                _ => vec![format!("written {value} to {key}")],
            };
            sentences.extend(
                pasts.iter().map(|past| format!("{reader} read {result} from {key} after it had {past}")),
            );

            if history.function(op) == Function::Read {
                sentences.push(
                    format!("{reader} saw {value} before {result} in {key}").replace("nothing", "the delete"),
                );
            }
        }
    }
    sentences
}

#[test]
fn each_violation_has_a_true_reason() {
    let mut compared = 0;

    for Sample { history, model, .. } in
        SAMPLES.iter().filter(|sample| !sample.holds && is_within_the_rules(&sample.history))
    {
        let explanation = explained(history, *model);
        let (headline, text) = (&explanation.summary, explanation.text());
        assert!(explanation.circle && explanation.dropped == 0, "{model}: {text} {:#?}", listing(history));

        if headline.contains(" after it had ") || headline.contains(" saw ") && !headline.contains("If ") {
            assert!(
                sentences_about_own_past(history).iter().any(|sentence| headline.contains(sentence)),
                "{text}"
            );
            compared += 1;
        }

        if *model == Model::Session(Guarantees::ALL) {
            let is_named = |set: &Guarantees| {
                Guarantees::EACH.iter().all(|one| set.contains(*one) == text.contains(&one.to_string()))
            };
            let named = Guarantees::sets().find(is_named).expect(&text);
            assert!(!holds(history, Model::Session(named)), "{text}");
        }
    }
    assert!(compared > 50, "{compared}");
}
