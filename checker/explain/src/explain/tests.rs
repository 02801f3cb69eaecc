//! Planted violations explained: the paragraph and the orders are about the same operations.

use super::*;
use crate::census::Census;
use crate::find::reasons;
use crate::minimise::smallest;
use crate::notation::{found, who, words};
use crate::subject::SHOWN;
use std::collections::BTreeSet;
use std::sync::LazyLock;
use tribunal_checker::engine::{Options, Request, check};
use tribunal_checker::history::{Datum, Function, OpId};
use tribunal_checker::limits::{Limits, Meter, Purpose};
use tribunal_checker::verdict::Decision;
use tribunal_claims::{Because, Claim, Reason, Stay, Verifier};
use tribunal_corpus::{Generate, Values, Violation, generate};

/// Violated histories of every kind: with the model, and the data type.
fn planted() -> impl Iterator<Item = (History, Model, SpecKind)> {
    let of_kind = |violation: Violation| {
        let models =
            [Model::Linearizable, Model::Sequential, Model::Causal, Model::CausalConvergent, Model::Fifo];
        SpecKind::ALL.iter().flat_map(move |&spec| {
            models.into_iter().flat_map(move |model| {
                (1..=tribunal_tiers::by_tier(1, 2)).filter_map(move |seed| {
                    let plan = Generate {
                        operations: 40,
                        keys: 2,
                        violation: Some(violation),
                        model,
                        seed,
                        ..Generate::new(spec)
                    };
                    Some((generate(&plan).ok()?.history, model, spec))
                })
            })
        })
    };
    Violation::ALL.iter().flat_map(move |&violation| of_kind(violation))
}

/// The violated histories with their explanations, computed once for all tests.
static EXPLAINED: LazyLock<Vec<(History, Explanation)>> = LazyLock::new(|| {
    let explained = planted()
        .filter_map(|(history, model, spec)| explained(&history, model, spec).map(|told| (history, told)));
    explained.collect()
});

fn explained(history: &History, model: Model, spec: SpecKind) -> Option<Explanation> {
    let options = Options { spec: Some(spec), ..Options::default() };
    let Decision::Violated(refutation) = check(history, model, &options).ok()?.verdict else { return None };
    let smallest = smallest(history, model, spec, &refutation, 0, &Limits::default());
    Some(explain(history, model, spec, &refutation, &smallest))
}

#[test]
fn an_explanation_is_about_the_operations_that_matter() {
    for (_, explanation) in &*EXPLAINED {
        let shown: BTreeSet<OpId> = explanation.operations.iter().copied().collect();
        let Explanation { guilty, orders, dropped, .. } = explanation;
        let text = explanation.text();
        assert!(shown.len() <= SHOWN && guilty.iter().all(|op| shown.contains(op)), "{text}");
        assert!(orders.iter().all(|edge| shown.contains(&edge.from) && shown.contains(&edge.to)), "{text}");
        assert_eq!(*dropped, 0, "{text}");
    }

    let count = |is_it: fn(&Explanation) -> bool| EXPLAINED.iter().filter(|one| is_it(&one.1)).count();
    let (complete, circles) = (count(|told| told.complete), count(|told| told.circle));
    assert!(complete > 50 && complete * 10 > EXPLAINED.len() * 9, "{complete} of {}", EXPLAINED.len());
    assert!(circles > tribunal_tiers::by_tier(2, 5), "{circles}");
}

/// Small consistent histories of every data type, with the model that they satisfy.
fn consistent(seeds: usize) -> impl Iterator<Item = (History, Model, SpecKind)> {
    let generated = |(spec, seed): (SpecKind, usize)| {
        let model = [Model::Linearizable, Model::Sequential, Model::Strict][seed % 3];
        let plan = Generate {
            operations: 12,
            processes: 3,
            values: if seed % 2 == 0 { Values::Unique } else { Values::Few(3) },
            info: if seed % 4 < 2 { 0.0 } else { 0.2 },
            fail: 0.1,
            cas: 0.3,
            mismatches: true,
            model,
            seed: seed as u64,
            ..Generate::new(spec)
        };
        Some((generate(&plan).ok()?.history, model, spec))
    };
    SpecKind::ALL.iter().flat_map(move |&spec| (0..seeds).map(move |seed| (spec, seed))).filter_map(generated)
}

/// A reason why an operation does not fit would be a lie in a history where all of them fit.
#[test]
fn no_operation_of_a_consistent_history_has_a_reason() {
    let mut asked = 0;
    for (history, model, spec) in consistent(tribunal_tiers::by_tier(40, 400)) {
        for op in history.ops() {
            let reason = reasons::of(Subject { history: &history, model, spec }, op, &[]);
            assert!(reason.is_none(), "{spec} {model}: {} {reason:?}", words(&history, op));
            asked += 1;
        }
    }
    assert!(asked > tribunal_tiers::by_tier(1_000, 10_000), "{asked}");
}

/// Each reason, with the operations `a` and `b` and the number `n` in all its places.
fn forged_reasons(a: OpId, b: OpId, n: usize) -> Vec<Because> {
    let (number, step) = (n as i64, n % 2);
    let (element, some) = (Datum::Int(number), Some(b).filter(|_| n < 2));
    let (list, stay) = ([a, b][..n.min(2)].to_vec(), Stay { put: a, take: some });

    vec![
        Because::Unwritten { step },
        Because::Early { step, source: a },
        Because::TakenTooOften { others: vec![a], sources: some.into_iter().collect(), times: step },
        Because::Replaced { step: 0, source: some, write: a, seen_by: None },
        Because::Replaced { step: 0, source: None, write: a, seen_by: Some(b) },
        Because::Reverted {
            step: 0,
            source: a,
            write: b,
            old: a,
            new: OpId(b.0 + 1),
            seen: [b, OpId(b.0 + 1)][step],
        },
        Because::Reverted {
            step: 0,
            source: a,
            write: b,
            old: OpId::from_index(a.index() + n),
            new: b,
            seen: b,
        },
        Because::Torn { earlier: 0, step },
        Because::TwoWinners { other: a, source: some },
        Because::TooLow { least: number, increments: list.clone() },
        Because::TooHigh { most: number, increments: list.clone() },
        Because::Shrank { other: a },
        Because::SameSum { other: a },
        Because::Membership { element: element.clone(), is_found: a < b, since: some, changes: Vec::new() },
        Because::Membership { element: element.clone(), is_found: a < b, since: Some(a), changes: vec![b] },
        Because::Lacks { append: a },
        Because::NotAppended { element, later: list.clone() },
        Because::Swapped { first: a, second: b },
        Because::Diverges { other: a },
        Because::WrongTotal { found: number, total: 100 },
        Because::Overdraft { account: n.to_string(), balance: -1 },
        Because::NotEmpty { stays: vec![stay] },
        Because::Undelivered { put: a },
        Because::NotGreatest { stays: vec![stay] },
        Because::NotOnTop { put: b, above: Stay { put: a, take: None } },
        Because::NotInFront { put: a, front: b, takers: Vec::new() },
        Because::NotFull { most: number, capacity: number + 1 },
        Because::NotHeld,
        Because::Held { holder: a, releases: some.into_iter().collect(), is_later: step == 0 },
        Because::NobodyHeld,
        Because::StillHeld { acquire: a },
        Because::Fence { other: a },
        Because::NoPermit { permits: n, operations: list.clone() },
        Because::NoneTaken { operations: list },
        Because::SameId { other: a },
        Because::SmallerId { other: a },
        Because::Listed { step },
        Because::Unlisted { step, write: a },
        Because::Echo,
        Because::Acknowledged { send: a, ack: b },
        Because::NeverPut,
        Because::Gone { put: a, other: b },
        Because::StillIn { put: a, own: some },
    ]
}

/// A reason proves a violation, so the verifier must refuse all of them in a consistent history.
#[test]
fn the_verifier_accepts_no_reason_in_a_consistent_history() {
    let mut forged = 0;
    for (history, model, spec) in consistent(tribunal_tiers::by_tier(2, 12)) {
        let verifier = Verifier::new(&history, model, spec, VerifyOptions::default());
        let pairs = history.ops().flat_map(|operation| history.ops().map(move |a| (operation, a)));

        for (number, (operation, a)) in pairs.enumerate() {
            let b = OpId::from_index((number * 7 + forged / 40) % history.len());
            for because in forged_reasons(a, b, number % 4) {
                let claim = Claim::Reason(Reason { operation, because });
                assert!(verifier.check(&claim).is_err(), "{spec} {model}: {claim:?}");
                forged += 1;
            }
        }
    }
    assert!(forged > tribunal_tiers::by_tier(50_000, 500_000), "{forged}");
}

#[test]
fn a_cycle_is_told_edge_by_edge() {
    let mut cycles = 0;
    for (history, explanation) in EXPLAINED.iter().filter(|one| one.1.circle) {
        cycles += 1;
        for op in explanation.orders.iter().flat_map(|edge| [edge.from, edge.to]) {
            let text = explanation.text();
            let value = found(history, history.micro(op).value);

            // A write that the reader itself had seen is known by its value.
            let is_named_by_value = history.function(op) == Function::Write
                && text.split([' ', ',', '.']).any(|word| word == value);
            assert!(text.contains(&who(history, op)) || is_named_by_value, "{text}");
        }
    }
    assert!(cycles > 0, "{cycles} cycles");
}

/// A core leaves out writes that were overwritten; the explanation must not say that there were none.
#[test]
fn a_value_that_was_overwritten_again_and_again_was_written() {
    let mut text = String::from("P1:");
    for round in 0..30 {
        for (value, at) in [(4, 0), (2, 2), (1, 4)] {
            text += &format!(" W(x){value}@[{},{}]", 6 * round + at + 1, 6 * round + at + 2);
        }
    }
    text += "\nP2: R(x)4@[200,201]\n";
    let options = tribunal_formats::ReadOptions::new();
    let mut read =
        tribunal_formats::read_bytes(text.as_bytes(), "a.hist", &options).expect("it is well formed");
    let (history, model) = (read.remove(0).history.expect("it is well formed"), Model::Linearizable);
    let spec = SpecKind::Register;
    let Decision::Violated(refutation) = check(&history, model, &Options::default()).unwrap().verdict else {
        panic!("4 was overwritten")
    };
    let part = smallest(&history, model, spec, &refutation, 0, &Limits::default());
    let explanation = explain(&history, model, spec, &refutation, &part);
    assert!(!explanation.text().contains("nobody"), "{}", explanation.text());
    assert_eq!(explanation.operations.len(), 3, "{}", explanation.text());
}

#[test]
fn a_verdict_alone_is_not_minimised() {
    let (model, violation) = (Model::Sequential, Some(Violation::StaleRead));
    let plan = Generate { model, violation, operations: 60, ..Generate::new(SpecKind::Register) };
    let history = generate(&plan).unwrap().history;
    let size =
        |purpose| match check(&history, model, Request::new(&Options::default(), purpose)).unwrap().verdict {
            Decision::Violated(Refutation::Core { operations, .. }) => operations.len(),
            other => panic!("{other:?}"),
        };

    // The conflict of the schedule is small without being minimised.
    let searches = tribunal_checker::limits::Procedures::without(vec!["schedule".into()]);
    searches.during(|| assert!(size(Purpose::VERDICT) > size(Purpose::FULL)));
}

#[test]
fn one_pass_counts_each_anomaly_among_neighbours_once() {
    // Three pairs are a write skew, and the second lies in two windows.
    let transaction = |own: usize| {
        let read = if [5, 58, 190].contains(&(own / 2)) { own ^ 1 } else { own };
        format!(r#"{{"process":{},"f":"txn","value":[["r",{read},null],["w",{own},1]]}}"#, own % 2) + "\n"
    };
    let text: String = (0..400).map(transaction).collect();
    let read =
        tribunal_formats::read_bytes(text.as_bytes(), "a.jsonl", &tribunal_formats::ReadOptions::new());
    let history = read.unwrap().remove(0).history.unwrap();

    let (model, spec) = (Model::from_name("serializable").unwrap(), SpecKind::MultiRegister);
    let mut first = explained(&history, model, spec).expect("violated");
    let mut census = Census::new(&history, model, spec, &first, VerifyOptions::default()).unwrap();

    assert!(!census.add_nearby(&Meter::unlimited()));
    assert_eq!(census.finish(&mut first), [("G2-item (write skew)".to_owned(), 3)]);
}

#[test]
fn a_paragraph() {
    let mut builder = tribunal_checker::history::HistoryBuilder::new();
    let x = builder.key_text("x");
    let (a, b) = (builder.text("a"), builder.text("b"));
    let steps = [
        ("P1", Function::Write, a),
        ("P1", Function::Write, b),
        ("P3", Function::Read, b),
        ("P3", Function::Read, a),
    ];
    for (process, function, value) in steps {
        let process = builder.process_text(process);
        let micros = [tribunal_checker::history::Micro::new(function, x, value)];
        builder.push(&tribunal_checker::history::Operation::new(process, function, &micros)).unwrap();
    }
    let history = builder.finish().unwrap();
    let explanation = explained(&history, Model::Causal, SpecKind::Register).expect("violated");
    assert_eq!(
        explanation.text(),
        "P3 read a from x after it had read the newer b. P1 wrote a to x before it wrote b to x."
    );
    assert!(explanation.circle);
}
