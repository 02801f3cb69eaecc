use super::super::timeline::Timeline;
use super::super::{assumed, containers};
use super::{BEAMS, Beams, Found, Widths, pair_with};
use crate::engine::total_order::answer::Answer;
use crate::evidence::{Certificate, Witness};
use crate::history::{Function, History, HistoryBuilder, Micro, OpId, Operation, Outcome, Value};
use crate::limits::Meter;
use crate::model::Model;
use crate::naive::{NaiveOptions, judge};
use crate::spec::{Decoder, SpecKind};
use proptest::prelude::*;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

const MODEL: Model = Model::Linearizable;

/// With these, short histories make a beam go back, widen and give up.
const NARROW: Beams = Beams {
    queue: Widths { narrow: 1, widest: 1 << 8, stride: 2 },
    stack: Widths { narrow: 1, widest: 4, stride: 2 },
    cleared: 1,
    counts: Widths { narrow: 1, widest: 1 << 10, stride: 4 },
};

/// A removal that returned in this way has no recorded result.
const UNRECORDED: u8 = 8;

/// The parts of an operation: whether it inserts, its value, when it takes effect, its interval around that time, whether it
/// returned, and an alternative result.
type Raw = (bool, u8, u8, (u8, u8), u8, Option<u8>);

fn raw(changes: f64) -> impl Strategy<Value = Raw> {
    let changed = prop::option::weighted(changes, 0..4_u8);
    (any::<bool>(), 0..3_u8, 0..30_u8, (0..9_u8, 0..9_u8), 0..8_u8, changed)
}

/// A run of a container, each operation by its own process, in which a few removals report another result.
fn recorded(kind: SpecKind, mut raws: Vec<Raw>) -> History {
    raws.sort_by_key(|raw| raw.2);
    let (insert, remove) = match kind {
        SpecKind::Queue | SpecKind::Bag => (Function::Enqueue, Function::Dequeue),
        SpecKind::PriorityQueue => (Function::Insert, Function::Poll),
        _ => (Function::Push, Function::Pop),
    };
    let (mut builder, mut content) = (HistoryBuilder::new(), Vec::new());
    for (process, (inserts, value, moment, (before, behind), returned, changed)) in (0..).zip(raws) {
        let function = if inserts { insert } else { remove };
        // Every other operation that did not return had no effect.
        let takes_effect = returned != 1;
        let value = match (inserts, changed) {
            (true, _) => {
                content.extend(takes_effect.then_some(value));
                Some(value)
            }
            (false, changed) => {
                let taken = match kind {
                    _ if content.is_empty() || !takes_effect => None,
                    SpecKind::Queue => Some(content.remove(0)),
                    SpecKind::Bag => Some(content.remove(usize::from(value) % content.len())),
                    SpecKind::PriorityQueue => {
                        content.sort_unstable();
                        content.pop()
                    }
                    _ => content.pop(),
                };
                changed.map_or(taken, |changed| (changed < 3).then_some(changed))
            }
        };
        let is_lost = returned < 2;
        let value = match value {
            _ if !inserts && returned == UNRECORDED => Value::ABSENT,
            Some(value) if inserts || !is_lost => builder.int(value.into()),
            _ if is_lost => Value::ABSENT,
            _ => Value::NULL,
        };
        let (key, process) = (builder.key_text("x"), builder.process_int(process));
        let (start, end) =
            (10 * i64::from(moment) - 5 * i64::from(before), 10 * i64::from(moment) + i64::from(behind));
        builder
            .push(&Operation {
                outcome: if is_lost { Outcome::Info } else { Outcome::Ok },
                start: Some(start),
                end: (!is_lost).then_some(end),
                ..Operation::new(process, function, &[Micro::new(function, key, value)])
            })
            .expect("well formed");
    }
    builder.finish().expect("well formed")
}

fn agrees(kind: SpecKind, history: &History) -> Result<(), TestCaseError> {
    agrees_with(kind, history, &NARROW)?;
    agrees_with(kind, history, &BEAMS)
}

fn agrees_with(kind: SpecKind, history: &History, beams: &Beams) -> Result<(), TestCaseError> {
    let ops: Vec<OpId> = history.ops().collect();
    let line = Timeline::new(history, MODEL, &ops).expect("few");
    let mut decoder = Decoder::new(history);
    let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
    let is_consistent = judge(history, MODEL, &options).expect("it fits").is_consistent();
    let view = match pair_with(&mut decoder, kind, &line, beams, &Meter::unlimited()) {
        // The beam search refutes nothing, but it must find the views of these short histories.
        None if matches!(kind, SpecKind::Queue | SpecKind::Stack) => panic!("few are in flight"),
        None | Some(Found::Stuck(_)) => {
            prop_assert!(!is_consistent, "{history:?}");
            return Ok(());
        }
        Some(Found::Order(view)) => line.ops(&view),
        Some(Found::Pairs(pairs)) => {
            let container = assumed::paired(&decoder, kind, &line, &pairs).expect("it fits");
            let decision = containers::judge(&container, &line);
            let Answer::Order(view) = decision else {
                return Err(TestCaseError::fail(format!("{pairs:?} {decision:?} {history:?}")));
            };
            view
        }
    };
    prop_assert!(is_consistent, "{history:?}");
    let certificate = Certificate::Witness(Witness::View(view));
    let verified = verify(history, MODEL, kind, &certificate, &VerifyOptions::default());
    prop_assert_eq!(verified, Ok(Verification::Verified), "{:?}", history);
    Ok(())
}

/// A slot that was never used is not an operation in flight.
#[test]
fn what_is_in_the_way_is_counted_once() {
    // Enqueue 1, and 0 around it; 0 comes out first, then another 0 of unknown outcome: a lost dequeue took the 1.
    let raws = vec![
        (false, 0, 0, (0, 0), 0, None),
        (true, 0, 1, (1, 3), 7, None),
        (true, 1, 1, (0, 0), 7, None),
        (false, 0, 2, (0, 0), 7, Some(0)),
        (true, 0, 3, (0, 0), 0, None),
        (false, 0, 9, (0, 0), 7, Some(0)),
    ];
    agrees(SpecKind::Queue, &recorded(SpecKind::Queue, raws)).expect("consistent");
}

/// The way back must not try each order of the lost pops.
#[test]
fn many_lost_pops_clear_the_way_at_once() {
    let pushes = (0..30).map(|at| (true, at % 2, 2 + at / 2, (at % 2 * 3, 1), 7, None));
    let lost = (0..30).map(|_| (false, 0, 20, (0, 0), 0, None));
    let (bottom, last) = ((true, 2, 0, (0, 0), 7, None), (false, 0, 29, (0, 0), 7, None));
    let history = recorded(SpecKind::Stack, pushes.chain(lost).chain([bottom, last]).collect());
    let line = Timeline::new(&history, MODEL, &history.ops().collect::<Vec<_>>()).expect("few");
    let found = pair_with(&mut Decoder::new(&history), SpecKind::Stack, &line, &NARROW, &Meter::unlimited());
    assert!(matches!(&found, Some(Found::Pairs(pairs)) if pairs.len() == 31), "{found:?}");
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(cases(120, 600)))]

    #[test]
    fn queues_are_paired(raws in prop::collection::vec(raw(0.08), 0..10)) {
        agrees(SpecKind::Queue, &recorded(SpecKind::Queue, raws))?;
    }

    #[test]
    fn priority_queues_are_ordered(mut raws in prop::collection::vec(raw(0.08), 0..12)) {
        raws.iter_mut().for_each(|raw| (raw.2, raw.4) = (raw.2 / 2, 7));
        agrees(SpecKind::PriorityQueue, &recorded(SpecKind::PriorityQueue, raws))?;
    }

    #[test]
    fn counts_find_views_where_outcomes_are_unknown(raws in prop::collection::vec(raw(0.08), 0..10)) {
        for kind in [SpecKind::PriorityQueue, SpecKind::Bag] {
            agrees(kind, &recorded(kind, raws.clone()))?;
        }
    }

    #[test]
    fn removals_without_a_result_are_paired(mut raws in prop::collection::vec(raw(0.08), 0..10)) {
        raws.iter_mut().filter(|raw| raw.4 > 4).for_each(|raw| raw.4 = UNRECORDED);
        for kind in [SpecKind::Queue, SpecKind::Stack] {
            agrees(kind, &recorded(kind, raws.clone()))?;
        }
    }

    #[test]
    fn stacks_are_paired(raws in prop::collection::vec(raw(0.08), 0..10)) {
        agrees(SpecKind::Stack, &recorded(SpecKind::Stack, raws))?;
    }
}
