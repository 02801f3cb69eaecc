//! Cores: what may be left out, and what may not.

use super::{assert_refuted, assert_verified, check, core, ids};
use crate::certificate::verify::{Verification, VerifyOptions, verify};
use crate::evidence::{Certificate, Refutation};
use crate::history::{History, OpId};
use crate::model::{Guarantees, Model};
use crate::naive::{NaiveOptions, judge};
use crate::spec::SpecKind;
use crate::testing::{Registers, history, of_kind, registers, replicas, strings};
use proptest::prelude::*;

#[test]
fn reads_and_writes_with_their_reads_may_be_left_out() {
    let stale = history("P: W(x)1@1-2 W(x)5@8-9 R(x)5@10-11\nQ: R(x)NIL@3-4 R(x)1@5-6");
    assert_verified(&core(&stale, "linearizable", &[0, 3], &[]));
    assert_refuted(&core(&stale, "sequential", &[3, 4], &[]), "leaves out operation 0");
    assert_refuted(&core(&stale, "linearizable", &[0, 4], &[]), "consistent");
    assert_refuted(&core(&stale, "linearizable", &[0, 99], &[]), "names operation 99");
}

#[test]
fn a_write_that_the_core_overrules_may_be_left_out() {
    // It ends before a read of another value starts, which ends before the read of its value starts.
    let text = |end, read| format!("P: W(x)1@1-{end} W(x)5@18-19\nQ: R(x)NIL@5-6 R(x)1@{read}-10");
    assert_verified(&core(&history(&text(4, 7)), "linearizable", &[2, 3], &[]));
    assert_refuted(&core(&history(&text(5, 7)), "linearizable", &[2, 3], &[]), "leaves out operation 0");
    // A pending operation overrules nothing.
    assert_refuted(&core(&history(&text(4, 7)), "linearizable", &[2, 3], &[2]), "leaves out operation 0");
    // A write of any value overrules it. A read of the same value does not.
    let written = history("P: W(x)1@1-2 W(x)2@3-4\nQ: R(x)1@5-6");
    assert_verified(&core(&written, "linearizable", &[1, 2], &[]));
    let read = history("P: W(x)1@1-2\nR: W(x)2@2-4\nQ: R(x)1@5-6 R(x)1@7-8");
    assert_refuted(&core(&read, "linearizable", &[1, 2, 3], &[]), "leaves out operation 0");
}

#[test]
fn every_writer_of_a_value_read_counts() {
    let twice = history("P: W(x)1 W(x)2\nQ: R(x)2 R(x)1\nR: W(x)1?");
    assert_refuted(&core(&twice, "sequential", &[0, 1, 2, 3], &[]), "leaves out operation 4");
    assert_refuted(&core(&twice, "sequential", &[0, 1, 2, 3, 4], &[]), "consistent");
    // Unless it comes after everything that is certain.
    let late = history("P: W(x)1@1-2 W(x)2@3-4\nQ: R(x)2@5-6 R(x)1@7-8\nR: W(x)1@9-10?");
    assert_verified(&core(&late, "linearizable", &[0, 1, 2, 3], &[]));
    assert_refuted(&core(&late, "sequential", &[0, 1, 2, 3], &[]), "leaves out operation 4");
    let failed = history("P: W(x)1 W(x)2\nQ: R(x)2 R(x)1\nR: W(x)1#");
    assert_verified(&core(&failed, "sequential", &[0, 1, 2, 3], &[]));
    assert_verified(&core(&failed, "slow", &[0, 1, 2, 3], &[]));
}

#[test]
fn a_mismatch_depends_on_every_write() {
    let text = "P: W(x)1 C(x)1!2\nQ: W(x)3";
    assert_refuted(&core(&history(text), "sequential", &[0, 1], &[]), "leaves out operation 2");
    assert_verified(&core(&history("P: W(x)1 C(x)1!2\nQ: R(x)1"), "sequential", &[0, 1], &[]));
    // Unless the core overwrites it. A pending write does not.
    let text = |end| format!("P: W(x)3@5-6 C(x)3!9@7-8\nQ: W(x)1@1-{end}");
    assert_verified(&core(&history(&text(4)), "linearizable", &[0, 1], &[]));
    assert_refuted(&core(&history(&text(5)), "linearizable", &[0, 1], &[]), "leaves out operation 2");
    assert_refuted(&core(&history(&text(4)), "linearizable", &[0, 1], &[0]), "leaves out operation 2");
}

#[test]
fn other_data_types_keep_what_came_before() {
    let queue =
        history("P: enqueue(q)1@1-2 enqueue(q)2@3-4\nQ: dequeue(q)2@5-6 dequeue(q)1@7-8 enqueue(q)3@9-10");
    assert_verified(&core(&queue, "linearizable", &[0, 1, 2], &[]));
    assert_refuted(&core(&queue, "linearizable", &[0, 1, 3], &[]), "leaves out operation 2");
    assert_refuted(&core(&queue, "linearizable", &[0, 2], &[]), "leaves out operation 1");
    assert_verified(&core(&queue, "linearizable", &[0, 1, 2, 3], &[3]));
    assert_refuted(&core(&queue, "linearizable", &[0, 1, 2], &[2]), "consistent");
    assert_refuted(&core(&queue, "linearizable", &[0, 1, 2], &[4]), "not in the core");
    // Elements of a set do not depend on each other.
    let set = history("P: add(s)1@1-2 add(s)2@3-4\nQ: contains(s)1=false@5-6");
    assert_verified(&core(&set, "linearizable", &[0, 2], &[]));
    assert_refuted(&core(&set, "linearizable", &[2], &[]), "leaves out operation 0");
    // Other keys are other objects; observers change nothing.
    let counter = history("P: inc(c)1@1-2\nQ: read(c)0@1-9 read(c)5@10-11\nR: inc(d)1@1-2");
    assert_verified(&core(&counter, "linearizable", &[0, 2], &[]));
}

#[test]
fn holds_keep_their_releases() {
    let locks = history("P: Acq(L)@1-2 W(x)1@3-4 Rel(L)@5-6\nQ: Acq(L)@7-8 R(x)NIL@9-10");
    assert_refuted(&core(&locks, "release", &[0, 1, 3, 4], &[]), "leaves out operation 2");
    assert_verified(&core(&locks, "release", &[0, 1, 2, 3, 4], &[]));
    assert_refuted(&core(&locks, "release", &[1, 2, 3, 4], &[2]), "consistent");
}

fn exhausted(text: &str, model: &str, operations: &[u32]) -> Verification {
    let operations = ids(operations);
    let core = Refutation::Core {
        operations,
        pending: Vec::new(),
        stuck: None,
        longest: Vec::new(),
        exhausted: true,
    };
    check(&history(text), model, Certificate::Refutation(core))
}

#[test]
fn what_is_no_proof_is_not_verified() {
    let writes = history(&format!("P: {}", "W(x)1 ".repeat(14)));
    let long: Vec<u32> = (0..14).collect();
    assert_refuted(&core(&writes, "sequential", &long, &[]), "consistent");
    assert!(matches!(core(&writes, "causal", &long, &[]), Verification::Unverified(_)));
    assert!(matches!(exhausted("P: W(x)1 R(x)1", "causal", &[1]), Verification::Unverified(_)));
}

#[test]
fn the_search_behind_an_exhausted_core_is_repeated() {
    // Each key has an order by itself.
    let crossed = "P: W(x)1 R(y)NIL\nQ: W(y)1 R(x)NIL";
    assert_verified(&exhausted(crossed, "sequential", &[0]));
    assert_refuted(&exhausted("P: W(x)1 R(y)1\nQ: W(y)1 R(x)NIL", "sequential", &[1]), "consistent");

    let counter = |sum| format!("P: inc(c)1@1-2 inc(c)1@3-9\nQ: read(c){sum}@4-5");
    assert_verified(&exhausted(&counter(0), "linearizable", &[2]));
    assert_refuted(&exhausted(&counter(2), "linearizable", &[2]), "consistent");
}

#[test]
fn values_of_a_container_are_apart() {
    // enqueue 1, 2, 3; 3 overtakes 2: what happens to 1 does not matter, although it came before.
    let text = "P: enqueue(q)1@1-2 enqueue(q)2@3-4 enqueue(q)3@5-6\n\
        Q: dequeue(q)1@7-8 dequeue(q)3@9-10 dequeue(q)2@11-12";
    assert_verified(&core(&history(text), "linearizable", &[1, 2, 4, 5], &[]));
    assert_refuted(&core(&history(text), "linearizable", &[1, 4], &[]), "leaves out operation 2");
    // A removal with an unknown result did not take a value that others took, but it may have taken one that stayed.
    let lost = format!("{text}\nR: dequeue(q)@8-20?");
    assert_verified(&core(&history(&lost), "linearizable", &[1, 2, 4, 5], &[]));
    let stayed = "P: enqueue(q)1@1-2 enqueue(q)2@3-4\nQ: dequeue(q)2@5-6\nR: dequeue(q)@3-20?";
    assert_refuted(&core(&history(stayed), "linearizable", &[0, 1, 2], &[]), "leaves out operation 3");
    let needed = format!("{stayed}\nS: enqueue(q)3@1-2");
    assert_verified(&core(&history(&needed), "linearizable", &[0, 1, 2, 3, 4], &[]));
    // A value that went in twice may have been taken twice.
    let twice = format!("{text}\nR: enqueue(q)1@1-9?");
    assert_verified(&core(&history(&twice), "linearizable", &[1, 2, 4, 5], &[]));
    let twice = format!("{text}\nR: enqueue(q)3@1-9?");
    assert_refuted(&core(&history(&twice), "linearizable", &[1, 2, 4, 5], &[]), "leaves out operation 6");
    // The lost removal may have taken a 3, but not the 2 that was overtaken. So the core need not list it.
    let lost = format!("{text}\nR: enqueue(q)3@5-6\nS: dequeue(q)@5-20?");
    assert_verified(&core(&history(&lost), "linearizable", &[1, 2, 4, 5, 6], &[]));
    // The end of an insertion need not be known.
    let empty = history("P: enqueue(q)1@1-2 enqueue(q)2@3-4 enqueue(q)2@6-9\nQ: dequeue(q)NIL@5-7");
    assert_verified(&core(&empty, "linearizable", &[1, 2, 3], &[2]));
    // In a bag, a removal that got no answer matters only to removals that found nothing.
    let early = "P: dequeue(q)2@1-2 enqueue(q)2@3-4 enqueue(q)2@5-6\nR: dequeue(q)@1-9?";
    let bag = |text: &str, operations: &[u32]| {
        let operations = ids(operations);
        let (pending, longest) = (Vec::new(), Vec::new());
        let core = Refutation::Core { operations, pending, stuck: None, longest, exhausted: false };
        let (core, options) = (Certificate::Refutation(core), VerifyOptions::default());
        verify(&history(text), Model::Linearizable, SpecKind::Bag, &core, &options).unwrap()
    };
    assert_verified(&bag(early, &[0, 1, 2]));
    let empty = "P: enqueue(q)2@1-2 dequeue(q)NIL@3-4\nR: dequeue(q)@1-9?";
    assert_refuted(&bag(empty, &[0, 1]), "leaves out operation 2");
    // Unless the container was not empty at first, or removals are cut off.
    assert_refuted(&core(&history(text), "linearizable", &[1, 2, 4, 5], &[5]), "leaves out operation");
}

#[test]
fn reads_of_strings_and_lists_show_what_counts() {
    // An operation that no read of the core shows may have been anywhere.
    let lists =
        history("P: append(l)1@1-2 append(l)2@3-4 append(l)3@5-6\nQ: read(l)[2]@7-8 read(l)[1,2]@9-10");
    assert_verified(&core(&lists, "linearizable", &[0, 1, 3], &[]));
    assert_verified(&core(&lists, "linearizable", &[0, 1, 2, 4], &[]));
    assert_refuted(&core(&lists, "linearizable", &[1, 3], &[]), "consistent");
    assert_refuted(&core(&lists, "linearizable", &[0, 3], &[]), "leaves out operation 1");
    assert_refuted(&core(&lists, "linearizable", &[1, 2, 4], &[]), "leaves out operation 0");
}

#[test]
fn whole_holds_only_take_up_room() {
    let text = "P: Acq(L)@1-2 Rel(L)@3-4 Acq(L)@11-12 Rel(L)@30-31\nQ: Acq(L)@5-6 Rel(L)@7-8 Acq(L)@13-14 Rel(L)@40-41";
    for spec in ["mutex", "semaphore"] {
        let locks = history(text).with_spec(spec);
        assert_verified(&core(&locks, "linearizable", &[2, 3, 6, 7], &[]));
        // The ends of both holds come after everything that is certain.
        assert_verified(&core(&locks, "linearizable", &[2, 6], &[]));
        assert_refuted(&core(&locks, "linearizable", &[0, 2, 6], &[]), "leaves out operation 1");
        assert_refuted(&core(&locks, "linearizable", &[1, 2, 6], &[]), "leaves out operation 0");
    }
}

/// Verifies the core of the operations whose bits are set in `choice`. The bits of `pending` mark the pending ones.
fn chosen(history: &History, model: Model, spec: SpecKind, choice: u16, pending: u16) -> Verification {
    let bit = |bits: u16, op: OpId| bits >> (op.0 % 16) & 1 == 1;
    let operations: Vec<OpId> = history.ops().filter(|&op| bit(choice, op)).collect();
    let pending = operations.iter().copied().filter(|&op| bit(pending, op)).collect();
    let core = Refutation::Core { operations, pending, stuck: None, longest: Vec::new(), exhausted: false };
    verify(history, model, spec, &Certificate::Refutation(core), &VerifyOptions::default())
        .expect("it can be judged")
}

fn consistent(history: &History, model: Model, spec: SpecKind) -> bool {
    let options = NaiveOptions { spec: Some(spec), ..NaiveOptions::default() };
    judge(history, model, &options).is_ok_and(|verdict| verdict.is_consistent())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(tribunal_tiers::cases(10, 64)))]

    #[test]
    fn no_core_speaks_against_a_consistent_history(
        history in registers(Registers { locks: true, syncs: true, operations: 12, ..Registers::default() }),
        choices in prop::collection::vec(any::<(u16, u16, u16)>(), 12),
    ) {
        for &model in Model::NAMED.iter().filter(|model| history.is_timed() || !model.needs_times()) {
            if !consistent(&history, model, SpecKind::Register) {
                continue;
            }
            for &(a, b, pending) in &choices {
                for choice in [a | b, a, !(a & b)] {
                    let found = chosen(&history, model, SpecKind::Register, choice, pending & b);
                    prop_assert_ne!(found, Verification::Verified, "{} {:b} {:b}: {:#?}", model, choice, pending & b, history);
                }
            }
        }
    }

    #[test]
    fn nor_of_any_data_type(
        (kind, history) in prop::sample::select(SpecKind::ALL).prop_flat_map(|kind| (Just(kind), of_kind(kind, 9, None))),
        choices in prop::collection::vec(any::<(u16, u16, u16)>(), 24),
    ) {
        for model in [Model::Strict, Model::Linearizable, Model::Sequential] {
            if model.needs_times() && !history.is_timed() || !consistent(&history, model, kind) {
                continue;
            }
            for &(a, b, pending) in &choices {
                for choice in [a | b, a, !(a & b)] {
                    let found = chosen(&history, model, kind, choice, pending & b);
                    prop_assert_ne!(found, Verification::Verified, "{} {} {:b} {:b}: {:#?}", kind, model, choice, pending & b, history);
                }
            }
        }
    }

    #[test]
    fn nor_of_strings(
        history in strings(9),
        choices in prop::collection::vec(any::<(u16, u16, u16)>(), 24),
    ) {
        let (spec, sequential) = (SpecKind::AppendList, Model::Sequential);
        let model = if history.is_timed() { Model::Linearizable } else { sequential };
        if consistent(&history, model, spec) {
            for &(a, b, pending) in &choices {
                for choice in [a | b, a, !(a & b)] {
                    let found = chosen(&history, model, spec, choice, pending & b);
                    prop_assert_ne!(found, Verification::Verified, "{} {:b}: {:#?}", model, choice, history);
                }
            }
        }
    }

    #[test]
    fn nor_of_replica_logs(history in replicas(8), choices in prop::collection::vec(any::<(u16, u16)>(), 12)) {
        for set in Guarantees::sets().filter(|&set| consistent(&history, Model::Session(set), SpecKind::Register)) {
            for &(choice, other) in &choices {
                let found = chosen(&history, Model::Session(set), SpecKind::Register, choice | other, 0);
                prop_assert_ne!(found, Verification::Verified, "{} {:b}: {:#?}", set, choice | other, history);
            }
        }
    }
}
