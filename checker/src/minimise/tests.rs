//! Soundness and minimality against the definitions, enumerated.

use super::part::{Case, Part};
use super::{rules, start};
use crate::engine::Options;
use crate::engine::tests::small::check;
use crate::evidence::{Certificate, Refutation};
use crate::history::{History, OpId};
use crate::model::{Guarantees, Model};
use crate::naive::{NaiveOptions, judge};
use crate::shrink::{ShrinkOptions, shrink};
use crate::spec::SpecKind;
use crate::testing::{Registers, of_kind, registers, replicas, strings};
use crate::verdict::Decision;
use proptest::prelude::*;
use rustc_hash::FxHashSet;
use std::num::NonZeroU32;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

const ONE_VIEW: &[Model] = &[Model::Strict, Model::Linearizable, Model::Sequential];
const OTHERS: &[Model] = &[
    Model::Causal,
    Model::CausalConvergent,
    Model::CausalWeak,
    Model::Processor,
    Model::Fifo,
    Model::Cache,
    Model::Slow,
    Model::Weak,
    Model::Release,
    Model::Entry,
    Model::Session(Guarantees::ALL),
    Model::Session(Guarantees::MONOTONIC_READS),
    Model::Session(Guarantees::READ_YOUR_WRITES),
    Model::Session(Guarantees::WRITES_FOLLOW_READS),
    Model::Eventual,
    Model::KAtomic(None),
    Model::KAtomic(NonZeroU32::new(2)),
    Model::DeltaAtomic(None),
    Model::DeltaAtomic(Some(2)),
    Model::Regular,
    Model::Safe,
];

/// The verdict of the definitions, or `None` if the history cannot be checked.
fn naive(history: &History, model: Model, spec: SpecKind) -> Option<bool> {
    let options = NaiveOptions { spec: Some(spec), ..NaiveOptions::default() };
    judge(history, model, &options).ok().map(|verdict| verdict.is_consistent())
}

/// Every way to make the history smaller by one step.
fn smaller(case: Case<'_>, part: &Part) -> Vec<Part> {
    let needs = rules::needs(case, part);
    let mut ways: Vec<Part> = Vec::new();
    for &op in &part.ops {
        ways.push(Part::new(case, needs.without(&[op]), &part.pending));
        ways.push(Part::new(case, needs.closure(&[op]), &part.pending));
        if rules::is_late(case, part, op) {
            let rest = part.ops.iter().copied().filter(|&other| other != op).collect();
            ways.push(Part::new(case, rest, &part.pending));
        }
    }
    if case.model.is_one_view() && case.model.needs_times() {
        ways.extend(part.ops.iter().map(|&op| start::until(case, part, case.history.start(op))));
    }
    ways.retain(|way| !way.ops.is_empty());
    ways
}

/// No step turns a consistent history into a violated one.
fn sound(history: &History, model: Model, spec: SpecKind) -> Result<(), TestCaseError> {
    if naive(history, model, spec) != Some(true) {
        return Ok(());
    }
    let case = Case { history, model, spec };
    let whole = history.ops().filter(|&op| case.judges(op)).collect();
    let whole = Part::new(case, whole, &FxHashSet::default());
    let mut parts = vec![whole];
    // Steps compose: two after each other.
    for _ in 0..2 {
        let mut next = Vec::new();
        for part in &parts {
            for way in smaller(case, part) {
                prop_assert_ne!(
                    naive(&way.history(case), model, spec),
                    Some(false),
                    "{} {}: {:?} pending {:?} of a consistent history",
                    model,
                    spec,
                    &way.ops,
                    way.cut()
                );
                next.push(way);
            }
        }
        // Only some of them, because all would be too many.
        next.sort_by(|a, b| a.ops.cmp(&b.ops));
        next.dedup_by(|a, b| a.ops == b.ops);
        parts = next.into_iter().rev().take(4).collect();
    }
    Ok(())
}

/// The result is violated, and no step makes it smaller.
fn minimal(history: &History, model: Model, spec: SpecKind) -> Result<(), TestCaseError> {
    let options = Options { spec: Some(spec), ..Options::default() };
    let Ok(judgement) = check(history, model, &options) else { return Ok(()) };
    let Decision::Violated(refutation) = &judgement.verdict else { return Ok(()) };
    let options = ShrinkOptions { check: options, ..ShrinkOptions::default() };
    let shrunk = shrink(history, model, judgement.spec, refutation, &options);
    prop_assert!(shrunk.minimal, "there was no limit");
    prop_assert_eq!(naive(&shrunk.history, model, spec), Some(false), "{:?} is violated", &shrunk.operations);
    prop_assert!(shrunk.refutation().is_some());
    let case = Case { history, model, spec: judgement.spec };
    let part = Part::new(case, shrunk.operations.clone(), &shrunk.pending.iter().copied().collect());
    let needs = rules::needs(case, &part);
    for &op in &part.ops {
        let left = needs.without(&[op]);
        let late = rules::is_late(case, &part, op)
            .then(|| part.ops.iter().copied().filter(|&other| other != op).collect::<Vec<_>>());
        for left in late.into_iter().chain([left]).filter(|left| !left.is_empty()) {
            let way = Part::new(case, left, &part.pending);
            prop_assert_ne!(
                naive(&way.history(case), model, spec),
                Some(false),
                "{}: {:?} of {:?} is violated, too",
                model,
                &way.ops,
                &part.ops
            );
        }
    }
    let again = shrink(history, model, judgement.spec, refutation, &options);
    prop_assert_eq!((again.operations, again.pending), (shrunk.operations, shrunk.pending));
    Ok(())
}

fn one_view_histories() -> impl Strategy<Value = (SpecKind, History)> {
    (0..SpecKind::ALL.len()).prop_flat_map(|kind| {
        let kind = SpecKind::ALL[kind];
        of_kind(kind, 8, None).prop_map(move |history| (kind, history))
    })
}

/// Strings are tested in addition to every data type.
fn strings_or_lists() -> impl Strategy<Value = History> {
    prop_oneof![strings(8), of_kind(SpecKind::AppendList, 8, None)]
}

/// The independent verifier accepts the part as a core of the whole. `None` if the part is too large to enumerate.
fn verified(history: &History, model: Model, spec: SpecKind) -> Result<(), TestCaseError> {
    let options = Options { spec: Some(spec), ..Options::default() };
    let Ok(judgement) = check(history, model, &options) else { return Ok(()) };
    let Decision::Violated(refutation) = &judgement.verdict else { return Ok(()) };
    let options = ShrinkOptions { check: options, ..ShrinkOptions::default() };
    let shrunk = shrink(history, model, judgement.spec, refutation, &options);
    let core = Refutation::Core {
        operations: shrunk.operations.clone(),
        pending: shrunk.pending.clone(),
        stuck: None,
        longest: Vec::new(),
        exhausted: false,
    };
    let found = verify(history, model, spec, &Certificate::Refutation(core), &VerifyOptions::default());
    prop_assert_eq!(found, Ok(Verification::Verified), "{} {}: {:?}", model, spec, shrunk.operations);
    Ok(())
}

fn of_locks() -> impl Strategy<Value = History> {
    registers(Registers { operations: 8, values: 2, cas: true, locks: true, syncs: true, timed: None })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: tribunal_tiers::cases(25, 250), ..ProptestConfig::default() })]

    #[test]
    fn steps_are_sound_for_every_data_type((kind, history) in one_view_histories()) {
        for &model in ONE_VIEW {
            sound(&history, model, kind)?;
        }
    }

    #[test]
    fn steps_are_sound_for_strings_and_lists(history in strings_or_lists()) {
        for &model in ONE_VIEW {
            sound(&history, model, SpecKind::AppendList)?;
        }
    }

    #[test]
    fn results_are_cores_of_the_whole(
        (kind, history) in prop_oneof![
            of_kind(SpecKind::Counter, 9, None).prop_map(|history| (SpecKind::Counter, history)),
            of_kind(SpecKind::Semaphore, 9, None).prop_map(|history| (SpecKind::Semaphore, history)),
            of_kind(SpecKind::Mutex, 9, None).prop_map(|history| (SpecKind::Mutex, history)),
            strings_or_lists().prop_map(|history| (SpecKind::AppendList, history)),
        ],
    ) {
        for &model in ONE_VIEW {
            verified(&history, model, kind)?;
        }
    }

    #[test]
    fn results_are_minimal_for_strings_and_lists(history in strings_or_lists()) {
        for &model in ONE_VIEW {
            minimal(&history, model, SpecKind::AppendList)?;
        }
    }

    #[test]
    fn steps_are_sound_for_registers(
        history in registers(Registers { operations: 8, ..Registers::default() }),
    ) {
        for &model in ONE_VIEW.iter().chain(OTHERS) {
            sound(&history, model, SpecKind::Register)?;
        }
    }

    #[test]
    fn steps_are_sound_where_locks_count(history in of_locks()) {
        for model in [Model::Weak, Model::Release, Model::Entry] {
            sound(&history, model, SpecKind::Register)?;
        }
    }

    #[test]
    fn steps_are_sound_for_logs(history in replicas(8)) {
        for set in Guarantees::sets() {
            sound(&history, Model::Session(set), SpecKind::Register)?;
        }
    }

    #[test]
    fn results_are_minimal_for_every_data_type((kind, history) in one_view_histories()) {
        for &model in ONE_VIEW {
            minimal(&history, model, kind)?;
        }
    }

    #[test]
    fn results_are_minimal_for_registers(
        history in registers(Registers { operations: 8, ..Registers::default() }),
    ) {
        for &model in ONE_VIEW.iter().chain(OTHERS) {
            minimal(&history, model, SpecKind::Register)?;
        }
    }

    #[test]
    fn results_are_minimal_where_locks_count(history in of_locks()) {
        for model in [Model::Weak, Model::Release, Model::Entry] {
            minimal(&history, model, SpecKind::Register)?;
        }
    }

    #[test]
    fn results_are_minimal_for_logs(history in replicas(8)) {
        for set in Guarantees::sets() {
            minimal(&history, Model::Session(set), SpecKind::Register)?;
        }
    }
}

/// Ids of the whole history are kept.
#[test]
fn operations_keep_their_ids() {
    let history = crate::testing::history(
        "P: W(y)7@1-2 W(x)1@3-4 W(x)2@5-6\nQ: R(y)7@3-4 R(x)1@8-9\nR: W(z)1@1-9 R(z)1@10-11",
    );
    let options = Options::default();
    let judgement = check(&history, Model::Linearizable, &options).unwrap();
    let Decision::Violated(refutation) = &judgement.verdict else { panic!("violated") };
    let shrunk = shrink(&history, Model::Linearizable, judgement.spec, refutation, &ShrinkOptions::default());
    assert_eq!(shrunk.operations, [OpId(1), OpId(2), OpId(4)]);
    assert_eq!(shrunk.history.len(), 3);
}

/// Cases where more than the end of a history can be left out. Each is a history, and how much of it shows the violation.
#[test]
fn counters_lists_and_semaphores_leave_out_more_than_ends() {
    let cases: [(&str, SpecKind, &[u32]); 4] = [
        // Increments that come after the read, although others go on around them.
        (
            "P: inc(c)1@1-2 inc(c)1@30-31\nQ: read(c)9@5-6 read(c)1@7-8\nR: inc(c)1@4-40",
            SpecKind::Counter,
            &[0, 2, 4],
        ),
        // Appends that the wrong reads do not show.
        (
            "P: append(l)1@1-2 append(l)2@3-4 append(l)3@5-6\nQ: read(l)[1,2,3]@7-8\nR: read(l)[1]@9-10",
            SpecKind::AppendList,
            &[0, 1, 4],
        ),
        (
            "P: append(l)1@1-2 append(l)2@3-4 append(l)3@5-6\nQ: read(l)[2]@7-8\nR: read(l)[1]@9-10",
            SpecKind::AppendList,
            &[0, 1, 3],
        ),
        // Holds that were over before.
        (
            "P: Acq(L)@1-2 Rel(L)@3-4 Acq(L)@11-12 Rel(L)@30-31\nQ: Acq(L)@5-6 Rel(L)@7-8 Acq(L)@13-14 Rel(L)@40-41",
            SpecKind::Semaphore,
            &[2, 3, 6, 7],
        ),
    ];
    for (text, spec, expected) in cases {
        let history = crate::testing::history(text);
        let options = Options { spec: Some(spec), ..Options::default() };
        let judgement = check(&history, Model::Linearizable, &options).unwrap();
        let Decision::Violated(refutation) = &judgement.verdict else { panic!("{text} is violated") };
        let options = ShrinkOptions { check: options, ..ShrinkOptions::default() };
        let shrunk = shrink(&history, Model::Linearizable, spec, refutation, &options);
        let found: Vec<u32> = shrunk.operations.iter().map(|op| op.0).collect();
        assert!(shrunk.minimal && found.len() <= expected.len(), "{text}: {found:?}, not {expected:?}");
    }
}
