//! What is told is held to the whole history.

use super::*;
use crate::naive::{NaiveOptions, judge};
use crate::testing::{Registers, history, of_kind, registers};
use proptest::prelude::*;

fn told(text: &str, model: Model, spec: SpecKind) -> Option<Steps> {
    let history = history(text);
    let all: Vec<OpId> = history.ops().collect();
    steps(&history, model, spec, &all, &Options::default())
}

#[test]
fn a_value_that_was_replaced() {
    let steps =
        told("A: W(x)1@0-9 R(x)1@30-35\nB: W(x)2@10-20", Model::Linearizable, SpecKind::Register).unwrap();
    assert_eq!((steps.misfit, steps.behind), (OpId(1), 2));
    assert_eq!((0..3).map(|after| steps.holds(after).to_string()).collect::<Vec<_>>(), ["nothing", "1", "2"]);
    assert_eq!(steps.telling, [OpId(0), OpId(2)]);
    assert_eq!(steps.possible, Some(vec!["2".into()]));
}

#[test]
fn under_strict_a_write_that_began_earlier_has_happened() {
    let text = "A: W(x)1@0-5 R(x)1@20-25\nB: W(x)2@10-40";
    let steps = told(text, Model::Strict, SpecKind::Register).unwrap();
    assert_eq!((steps.misfit, steps.behind), (OpId(1), 2));
    assert_eq!(steps.possible, Some(vec!["2".into()]));
}

#[test]
fn what_overlaps_leaves_a_choice() {
    let text = "A: W(x)1@0-9 R(x)1@30-35\nB: W(x)2@10-20\nC: W(x)3@10-20";
    let steps = told(text, Model::Linearizable, SpecKind::Register).unwrap();
    let mut possible = steps.possible.unwrap();
    possible.sort_unstable();
    assert_eq!(possible, ["2", "3"]);
}

#[test]
fn a_write_beside_the_read_rules_out_no_value() {
    let text = "A: W(x)1@0-9 R(x)7@30-35\nB: W(x)2@0-9\nC: W(x)3@31-34";
    let mut possible = told(text, Model::Linearizable, SpecKind::Register).unwrap().possible.unwrap();
    possible.sort_unstable();
    assert_eq!(possible, ["1", "2", "3"]);
}

#[test]
fn a_value_that_was_put_in_twice_may_come_out_twice() {
    let text = "A: enqueue(q)2@0-1 dequeue(q)2@2-3 dequeue(q)3@6-7\nB: enqueue(q)2@0-9?";
    let mut possible = told(text, Model::Linearizable, SpecKind::Queue).unwrap().possible.unwrap();
    possible.sort_unstable();
    assert_eq!(possible, ["2", "nothing"]);
}

#[test]
fn the_first_violation_is_told() {
    // The part that was found shows the second one.
    let history = history("A: W(x)1@0-9 R(x)2@10-20 R(x)3@30-40");
    let steps = steps(&history, Model::Linearizable, SpecKind::Register, &[OpId(2)], &Options::default());
    assert_eq!(steps.unwrap().misfit, OpId(1));
}

#[test]
fn of_many_stale_reads_the_first_is_told() {
    let pair = |i: i64| format!("W(x){i}@{}-{} R(x)0@{}-{}", 4 * i, 4 * i + 1, 4 * i + 2, 4 * i + 3);
    let history = history(&format!("A: {}", (0..40).map(pair).collect::<Vec<_>>().join(" ")));
    let part = [OpId(0), OpId(2), OpId(79)];
    let steps = steps(&history, Model::Linearizable, SpecKind::Register, &part, &Options::default()).unwrap();
    assert_eq!((steps.misfit, steps.possible), (OpId(3), Some(vec!["1".into()])));
}

/// The operations, one after the other.
fn shown(history: &History) -> String {
    let one = |op: OpId| {
        let values: Vec<String> =
            history.micros(op).map(|micro| history.values().plain(micro.value).into_owned()).collect();
        let (process, end) = (history.process(op).0, history.end(op));
        format!("{process}:{}{values:?}@{}-{end}", history.function(op), history.start(op))
    };
    history.ops().map(one).collect::<Vec<_>>().join(" ")
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(tribunal_tiers::cases(60, 600)) })]

    /// The order is one, and nothing else could have been found than what is said.
    #[test]
    fn nothing_false_is_told(
        register in registers(Registers { operations: 6, timed: Some(true), ..Registers::default() }),
        queue in of_kind(SpecKind::Queue, 6, Some(true)),
        stack in of_kind(SpecKind::Stack, 6, Some(true)),
        priorities in of_kind(SpecKind::PriorityQueue, 6, Some(true)),
        counter in of_kind(SpecKind::Counter, 6, Some(true)),
    ) {
        let histories = [
            (register, SpecKind::Register),
            (queue, SpecKind::Queue),
            (stack, SpecKind::Stack),
            (priorities, SpecKind::PriorityQueue),
            (counter, SpecKind::Counter),
        ];
        for (history, spec) in histories {
            let naive = NaiveOptions { spec: Some(spec), ..NaiveOptions::default() };
            let all: Vec<OpId> = history.ops().collect();
            let Ok(verdict) = judge(&history, Model::Linearizable, &naive) else { continue };
            let Some(steps) = steps(&history, Model::Linearizable, spec, &all, &Options::default()) else { continue };
            prop_assert!(!verdict.is_consistent());
            let until = history.end(steps.misfit);
            let before = history.ops().filter(|&op| kept(&history, spec, op) && history.start(op) <= until);
            let cut: Vec<OpId> = before.clone().filter(|&op| history.end(op) > until).collect();
            let object = object_of(&history, spec, steps.misfit);
            let ops: Vec<OpId> = before.filter(|&op| object_of(&history, spec, op) == object).collect();
            let prefix = history.subset(&ops, &cut);
            let misfit = OpId::from_index(ops.binary_search(&steps.misfit).unwrap());
            let Some(possible) = steps.possible else { continue };
            let mut values: Vec<Value> = prefix.ops().flat_map(|op| prefix.micros(op).map(|micro| micro.value)).collect();
            // A counter that holds nothing holds 0.
            values.extend((spec != SpecKind::Counter).then_some(Value::NULL));
            values.retain(|value| value.is_known() && (spec != SpecKind::Counter || *value != Value::NULL));
            for value in values {
                let name = if value == Value::NULL { "nothing".into() } else { prefix.values().plain(value).into_owned() };
                let holds = judge(&prefix.with_found(misfit, value), Model::Linearizable, &naive).unwrap().is_consistent();
                prop_assert_eq!(holds, possible.contains(&name), "{} in {:?}: {}", name, possible, shown(&prefix));
            }
        }
    }
}
