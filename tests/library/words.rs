//! A report of the library names the caller's operations, and none of the program's flags.

use crate::simulation::{Shape, simulate};
use fastrand::Rng;
use regex_lite::Regex;
use std::collections::{BTreeMap, BTreeSet};
use tribunal::spec::{
    Lock, Map, Memory, MemoryOp, MemoryRet, Plain, PriorityQueue, PriorityQueueOp, SequentialSpec,
};
use tribunal::testing::Workload;
use tribunal::{Calls, Check, Model, Report};
use tribunal_tiers::cases;

const THREADS: [u32; 9] = [1, 2, 3, 1, 2, 3, 1, 2, 3];

fn on_one_line(report: &Report) -> String {
    Vec::from_iter(report.to_string().split_whitespace()).join(" ")
}

fn random_check(random: &mut Rng, models: &[Model]) -> Check {
    let check = match models.get(random.usize(..=models.len())) {
        Some(&model) => Check::new(model).explain(),
        None => Check::profile(),
    };
    match random.u8(..6) {
        0 => check.strict().deny_warnings(),
        1 => check.require_ops(50),
        2 => check.at_most("stale=0").unwrap(),
        _ => check,
    }
}

/// No report has a flag, or a word of the form in which the spec is checked. That of a violation has its
/// wrong call.
fn speaks_to_its_caller<S: SequentialSpec>(
    spec: &S,
    models: &[Model],
    operations: &dyn Fn(u64) -> Vec<S::Op>,
    results: &[S::Ret],
) {
    let foreign =
        Regex::new(r"[ (]--[a-z]| -m |\bcas\b|should fail|replaced NIL|terms of registers|\[\d,").unwrap();
    let mut violations = 0;

    for seed in 0..cases(16, 200) {
        let shape = Shape { clients: 2, unknown: 0.1, wrong: seed % 4 > 0 };
        let calls = Calls::new(simulate(spec, operations(seed), results, shape, seed));
        let report = random_check(&mut Rng::with_seed(seed), models).calls(&calls, spec);
        let text = on_one_line(&report);
        assert_eq!(foreign.find(&text).map(|word| word.as_str()), None, "{seed}: {report}");

        if let [result] = Vec::from_iter(report.results())[..]
            && let Some(wrong) = result.explanation().and_then(|explanation| explanation.wrong().first())
        {
            assert!(text.contains(&format!("{:?}", calls[wrong.index()].op)), "{seed}: {report}");
            violations += 1;
        }
    }
    assert!(violations > 0);
}

#[test]
fn encoded_specs_are_reported_as_their_calls() {
    let models = [Model::Linearizable, Model::Linearizable, Model::Sequential];
    let values = Vec::from_iter([None].into_iter().chain((1..=9).map(Some)));
    speaks_to_its_caller(&Map::new(), &models, &|seed| Map::operations(seed, &THREADS), &values);
    speaks_to_its_caller(&Lock::new(), &models, &|seed| Lock::operations(seed, &THREADS), &[false, true]);

    let letters = |seed| {
        let mut random = Rng::with_seed(seed);
        ('a'..'i')
            .map(|value| [PriorityQueueOp::Insert { value }, PriorityQueueOp::Poll][random.usize(..2)])
            .collect()
    };
    let results = Vec::from_iter([None].into_iter().chain(('a'..'i').map(Some)));
    speaks_to_its_caller(&PriorityQueue::new(), &models, &letters, &results);
}

#[test]
fn no_model_offers_a_flag() {
    let accesses = |seed| {
        let mut random = Rng::with_seed(seed);
        let access = |value| match random.u8(..8) {
            0 => MemoryOp::acquire_shared(7),
            1..3 => MemoryOp::write(random.u8(..2), value),
            _ => MemoryOp::read(random.u8(..2)),
        };
        (1..=9).map(access).collect()
    };
    let mut results = Vec::from_iter((1..=9).map(MemoryRet::read));
    results.extend([MemoryRet::read(None), MemoryRet::Done]);

    let models = [Model::Linearizable, Model::Causal, Model::Entry, Model::Eventual, Model::CLIENT_CENTRIC];
    speaks_to_its_caller(&Memory::<u8, u8>::new(), &models, &accesses, &results);
}

#[test]
fn advice_names_the_method_and_its_argument() {
    let locked = "P1: Acq(M) W(x)1 Rel(M) R(x)NIL\n";
    for (check, history, advice) in [
        (Check::new(Model::Entry), "P1: Acq(M) W(x)1 R(x)1 Rel(M)\n", r#"`Check::guards([("x", "M")])`"#),
        (Check::new(Model::Sequential), locked, "`Check::spec(SpecKind::Mutex)` checks the locks"),
        (
            Check::profile().at_most("read-your-writes=0").unwrap(),
            locked,
            r#"`Check::at_most("read-your-writes=0")`"#,
        ),
        (
            Check::new(Model::Causal).deny_warnings(),
            r#"{"process":0,"f":"read","value":null}"#,
            "`Check::allow(WarningKind::Vacuous)`",
        ),
        (Check::new(Model::Causal), "P1: R(x)7 R(y)8\n", r#"starting with '{"x":7,"y":8}' makes"#),
    ] {
        let report = check.bytes(history);
        assert!(on_one_line(&report).contains(advice), "{advice}: {report}");
    }
}

#[test]
fn a_name_that_looks_like_a_flag_stays() {
    let log = r#"{"process":0,"f":"acquire","lock":"Lx"}
        {"process":0,"f":"write","key":"x","value":1}
        {"process":0,"f":"read","key":"x","value":1}
        {"process":0,"f":"write","key":"--strict","value":1}"#;
    let report = Check::new(Model::Entry).guards([("y", "Lx")]).bytes(log);
    assert!(on_one_line(&report).contains("the key --strict has no guard"), "{report}");

    let error = on_one_line(&Check::new(Model::Causal).bytes("run --strict \"now\n"));
    assert!(error.contains("run --strict") && error.contains("`Check::format`"), "{error}");
}

#[test]
fn advice_without_a_method_is_left_out() {
    let events = r#"{"type":"invoke","process":0,"f":"read","index":1}
        {"type":"invoke","process":1,"f":"read","index":0}
        {"type":"ok","process":0,"f":"read","value":null,"index":2}"#;
    let report = Check::new(Model::Linearizable).bytes(events);
    assert!(serde_json::to_string(&report).unwrap().contains("--order"), "{report}");

    let text = on_one_line(&report);
    assert!(text.contains("in the order of their index") && !text.contains("--order"), "{report}");
}

#[test]
fn a_report_counts_the_keys_and_reads_of_an_own_spec() {
    let spec = Plain::new(BTreeMap::new(), |shelves, &(shelf, book): &(u64, Option<u64>)| match book {
        Some(book) => shelves.insert(shelf, book).and(None),
        None => shelves.get(&shelf).copied(),
    });
    let spec = spec.partition_by(|op| op.0).reads(|op| op.1.is_none());

    for seed in 0..cases(10, 100) {
        let mut random = Rng::with_seed(seed);
        let drawn = (0..12).map(|book| (random.u64(..5), [None, Some(book)][random.usize(..2)]));
        let ops = Vec::from_iter([(0, None)].into_iter().chain(drawn));
        let keys = BTreeSet::from_iter(ops.iter().map(|op| op.0)).len();
        let reads = ops.iter().filter(|op| op.1.is_none()).count();

        let results = Vec::from_iter([None].into_iter().chain((0..12).map(Some)));
        let calls = simulate(&spec, ops, &results, Shape { clients: 2, unknown: 0.0, wrong: false }, seed);
        let report = Check::new(Model::Linearizable).calls(&Calls::new(calls), &spec);
        let result = &serde_json::to_value(&report).unwrap()[0];
        assert_eq!((&result["keys"], &result["reads"]["total"]), (&keys.into(), &reads.into()), "{report}");
    }
}

#[test]
fn a_report_names_the_type_of_the_calls() {
    fn text<S: Workload>(spec: &S, results: &[S::Ret]) -> String {
        let shape = Shape { clients: 2, unknown: 0.0, wrong: false };
        let calls = Calls::new(simulate(spec, S::operations(1, &THREADS), results, shape, 1));
        Check::new(Model::Linearizable).calls(&calls, spec).to_string()
    }
    let values = Vec::from_iter([None].into_iter().chain((1..=9).map(Some)));
    assert!(text(&Map::new(), &values).contains("(map, "));
    assert!(text(&Lock::new(), &[false, true]).contains("(lock, "));
}
