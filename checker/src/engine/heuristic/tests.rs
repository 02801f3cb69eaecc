//! Each procedure alone on short random histories, against the enumerator and the verifier.

use super::beam::{self, World};
use super::cells::{Access, Cells};
use super::lists::{ListStep, Lists};
use super::steps::{Effort, Role, Step, is_allowed, scattered};
use super::{Operations, Sweep, order_of_transactions, sums};
use crate::engine::tests::small;
use crate::evidence::{Certificate, Witness};
use crate::history::{History, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::naive::{NaiveOptions, NaiveVerdict, judge};
use crate::problem::parts::split;
use crate::problem::{Item, Problem, interval};
use crate::spec::{SpecKind, kept};
use crate::testing::{history, of_kind};
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use tribunal_tiers::cases;
use tribunal_transactions::engine::Trial;
use tribunal_transactions::history::{Builder, History as Transactions, NIL, TransactionOutcome};
use tribunal_transactions::level::{Isolation, Level};
use tribunal_transactions::naive::satisfied;
use tribunal_transactions::verify::witness as verified;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

const PATIENCE: u64 = 1 << 14;

/// Random histories, each with whether the enumerator finds it consistent.
fn judged(kind: SpecKind, model: Model) -> impl Iterator<Item = (History, bool)> {
    let (mut runner, histories) =
        (TestRunner::deterministic(), of_kind(kind, 8, model.needs_times().then_some(true)));
    let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
    (0..cases(40, 200)).filter_map(move |_| {
        let history = histories.new_tree(&mut runner).unwrap().current();
        let holds = matches!(judge(&history, model, &options).ok()?, NaiveVerdict::Consistent(_));
        Some((history, holds))
    })
}

fn assert_verified(history: &History, model: Model, kind: SpecKind, order: Vec<OpId>) {
    let certificate = Certificate::Witness(Witness::View(order));
    let verified = verify(history, model, kind, &certificate, &VerifyOptions::default());
    assert_eq!(verified, Ok(Verification::Verified), "{certificate:?}\n{history:#?}");
}

#[test]
fn orders_are_verified_and_most_are_found() {
    use SpecKind::{AppendList, Bank, MultiRegister, PriorityQueue, Queue, Register, Set, Stack};
    let kinds = [Register, MultiRegister, Set, Queue, Stack, PriorityQueue, Bank, AppendList];
    for (kind, is_local) in kinds.map(|kind| (kind, true)).into_iter().chain([(AppendList, false)]) {
        for model in [Model::Linearizable, Model::Sequential] {
            let (mut consistent, mut found) = (0, 0);
            for (history, holds) in judged(kind, model) {
                let is_kept = |op| kept(&history, kind, op);
                let ops: Vec<OpId> = history.ops().filter(|&op| is_kept(op)).collect();
                let operations =
                    Operations { history: &history, kind, ops: &ops, meter: &Meter::unlimited() };
                let order = match model {
                    Model::Sequential => operations.order_by_process(is_local, PATIENCE),
                    _ => operations.order_in_time(model, &split(&history, model, &is_kept).after, PATIENCE),
                };
                consistent += usize::from(holds && operations.meaning(&ops).is_some());
                if let Some(order) = order {
                    assert!(holds, "{model} {history:#?}");
                    assert_verified(&history, model, kind, order);
                    found += 1;
                }
            }
            assert!(4 * found > 3 * consistent, "{kind:?} {model}: {found} of {consistent}");
        }
    }
}

#[test]
fn subsets_find_an_order_of_exactly_the_small_banks_that_have_one() {
    let (kind, model, mut found) = (SpecKind::Bank, Model::Linearizable, 0);
    for (history, holds) in judged(kind, model) {
        let is_kept = |op| kept(&history, kind, op);
        let ops: Vec<OpId> = history.ops().filter(|&op| is_kept(op)).collect();
        let operations = Operations { history: &history, kind, ops: &ops, meter: &Meter::unlimited() };
        let after = split(&history, model, &is_kept).after;

        let order = operations.order_by_subsets(model, &after);
        if operations.in_time(model, &after).is_some() && after.is_empty() {
            assert_eq!(order.is_some(), holds, "{history:#?}");
        }
        if let Some(order) = order {
            assert_verified(&history, model, kind, order);
            found += 1;
        }
    }
    assert!(found > 0);
}

#[test]
fn forced_orders_refute_only_what_is_violated_and_most_of_it() {
    for kind in
        [SpecKind::Set, SpecKind::Queue, SpecKind::Stack, SpecKind::PriorityQueue, SpecKind::AppendList]
    {
        let (mut violated, mut refuted) = (0, 0);
        for (history, holds) in judged(kind, Model::Sequential) {
            let ops: Vec<OpId> = history.ops().filter(|&op| kept(&history, kind, op)).collect();
            let operations = Operations { history: &history, kind, ops: &ops, meter: &Meter::unlimited() };
            let (is_refuted, _) = operations.is_refuted(true, PATIENCE);
            assert!(!(is_refuted && holds), "{history:#?}");
            violated += usize::from(!holds && operations.meaning(&ops).is_some());
            refuted += usize::from(is_refuted);
        }
        assert!(2 * refuted > violated, "{kind:?}: {refuted} of {violated}");
    }
}

#[test]
fn appends_of_one_element_need_enough_places() {
    // The list is [1, 2]. The first process appends 1 and then reads it all. The second one does the same, or reads first.
    let (append, read) = (ListStep::Append(1), ListStep::Read(2));
    for (second, expected) in [([append, read], false), ([read, append], true)] {
        let does = [append, read, second[0], second[1], ListStep::Append(2)].map(|does| (0, does)).into();
        let lists = Lists { does, longest: vec![vec![1, 2]], ..Lists::default() };
        let steps = [None, Some(0), None, Some(2), None].map(|after| Step::new(Role::Changes, after, 0, 0));
        assert_eq!(lists.has_places(&steps), expected);
    }
}

/// In Jepsen's bank the table of the accounts is a cell too, which no step touches.
#[test]
fn gaps_are_found_beside_a_cell_that_is_no_account() {
    let mut cells = Cells { initial: vec![Some(7), Some(5), Some(5)], ..Cells::default() };
    let transfer = |amount| [(1, Access::Take(amount)), (2, Access::Add(amount))];
    let read = |held| [(1, Access::Read(held)), (2, Access::Read(10 - held))];
    let calls = [
        (transfer(1), Role::Changes, 9),
        (transfer(2), Role::Optional, i64::MAX),
        (transfer(4), Role::Optional, i64::MAX),
        (read(2), Role::Observes, 9),
        (read(3), Role::Observes, 9),
    ];
    let steps = calls.map(|(accesses, role, end)| {
        cells.accesses.extend(accesses);
        cells.ends.push(cells.accesses.len());
        Step::new(role, None, 0, end)
    });
    assert!(sums::applies(&steps, &cells));
    let order = sums::search(&steps, &cells, &mut Effort::new(PATIENCE, &Meter::unlimited())).unwrap();
    assert!(is_allowed(&steps, &order) && cells.replays(&order));
    assert_eq!(order, [1, 4, 0, 3]);
}

/// A search that another thread has overtaken, or that a limit ends, must notice that soon.
#[test]
fn a_beam_asks_whether_to_go_on_also_where_all_steps_are_open() {
    let mut cells = Cells { initial: vec![Some(0)], ..Cells::default() };
    let mut steps = Vec::new();
    for at in 1..=3_000 {
        let (access, role) =
            if at % 2 == 0 { (Access::Add(at), Role::Changes) } else { (Access::Read(at), Role::Observes) };
        cells.accesses.push((0, access));
        cells.ends.push(cells.accesses.len());
        steps.push(Step::new(role, None, 0, 1));
    }
    let meter = Meter::unlimited();
    let mut effort = Effort::new(PATIENCE, &meter);
    assert_eq!(beam::search(&steps, &cells, &mut effort), None);
    assert!(effort.work < 2 * beam::UNREPORTED, "{}", effort.work);
}

/// Up to five transactions on two registers. Each reads a snapshot of any age, so many have no serial order.
fn with_snapshots(runner: &mut TestRunner) -> Transactions {
    let one =
        (0..3_u32, 0..3_usize, 0..8_u8, 0..8_i64, proptest::collection::vec((0..2_usize, 0..4_u64), 1..4));
    let (mut builder, mut states) = (Builder::new(), vec![[NIL; 2]]);
    let mut ends = [0; 3];
    for (session, age, outcome, length, ops) in
        proptest::collection::vec(one, 2..6).new_tree(runner).unwrap().current()
    {
        let start = ends[session as usize] + 1;
        ends[session as usize] = start + length;
        let outcome = if outcome == 0 { TransactionOutcome::Unknown } else { TransactionOutcome::Committed };
        builder.begin(session, outcome, Some((start, start + length)));
        let (mut seen, mut state) = (states[states.len().saturating_sub(1 + age)], states[states.len() - 1]);
        for (key, value) in ops {
            if value < 2 {
                builder.read(key as u32, seen[key]);
            } else {
                builder.write(key as u32, value);
                (seen[key], state[key]) = (value, value);
            }
        }
        states.push(state);
    }
    builder.finish().unwrap()
}

#[test]
fn orders_with_snapshots_are_verified_and_most_are_found() {
    let (mut runner, mut wanted, mut found) = (TestRunner::deterministic(), 0, 0);
    for _ in 0..cases(60, 300) {
        let history = with_snapshots(&mut runner);
        let (trial, satisfied) = (Trial::new(&history).unwrap(), satisfied(&history, Level::ALL));
        for &level in Level::ALL {
            let witness = order_of_transactions(&history, level, u64::MAX, &Meter::unlimited())
                .and_then(|order| trial.witness_of(level, order));
            if let Some(witness) = &witness {
                assert!(satisfied.contains(&level), "{level} {history:?}");
                assert_eq!(verified(&history, level, witness), Ok(()), "{level} {history:?}");
            }
            let needs_snapshots =
                matches!(level.isolation(), Isolation::Snapshot | Isolation::PrefixConsistency)
                    && satisfied.contains(&level)
                    && !satisfied.contains(&Level::new(Isolation::Serializable, level.strength()));
            wanted += usize::from(needs_snapshots);
            found += usize::from(needs_snapshots && witness.is_some());
        }
    }
    assert!(4 * found > 3 * wanted, "{found} of {wanted}");
}

#[test]
fn a_sweep_hides_writes_and_chains_swaps() {
    for (text, expected) in [
        ("P: R(x)1@1-2\nQ: W(x)1@1-9", Some(vec![1, 0])),
        ("P: W(x)1@2-3 R(x)1@6-7\nQ: W(x)2@1-4", Some(vec![2, 0, 1])),
        ("P: R(x)1@1-4\nQ: W(x)5@1-9\nR: C(x)5>1@2-8", Some(vec![1, 2, 0])),
        ("P: W(x)1@1-2?\nQ: W(x)2@3-4 R(x)1@5-6", Some(vec![1, 0, 2])),
        ("P: R(x)1@1-2\nQ: W(x)1@3-4", None),
    ] {
        let history = history(text);
        let found = swept(&history, false);
        assert_eq!(found, expected.map(|order| Ok(order.into_iter().map(OpId).collect())), "{text}");
    }
}

#[test]
fn a_sweep_recalls_a_write_that_takes_effect_after_many_other_timeouts() {
    let timeouts = (0..300).map(|at| format!("T{at}: W(x){}@{}-{}?", 10 + at, 10 + 2 * at, 11 + 2 * at));
    let lines = ["P: W(x)1@1-2?".to_owned(), "Q: W(x)2@3-4 R(x)2@900-901 R(x)1@902-903".to_owned()];
    let history = history(&Vec::from_iter(lines.into_iter().chain(timeouts)).join("\n"));

    let order = swept(&history, false).expect("an order").expect("no refutation");
    assert_verified(&history, Model::Linearizable, SpecKind::Register, order);
}

/// The result of a sweep, or only of its stretches.
fn swept(history: &History, only_stretches: bool) -> Option<Result<Vec<OpId>, ()>> {
    let (model, ops) = (Model::Linearizable, &history.ops().collect::<Vec<_>>());
    let item = |&op: &OpId| {
        let (start, end) = interval(history, model, op);
        Item { op, action: 0, start, end, after: None }
    };
    let problem = &|ops: &[OpId]| Some(Problem::new(&ops.iter().map(item).collect::<Vec<_>>()));
    let (stretches, meter) = (small::LINEARIZABLE.stretches, &Meter::unlimited());
    let sweep = Sweep { history, model, ops, problem, refutes: &|_, _| None, widest: 64, stretches, meter };
    if only_stretches { sweep.in_stretches().transpose() } else { sweep.run() }
}

/// A register of three values with writes, reads and swaps. Some operations are long, or have an unknown outcome. In some histories, a
/// read is wrong.
fn long_register(seed: u32) -> History {
    let mut numbers = (seed << 16..).map(|at| scattered(at) >> 20);
    let mut draw = |bound: u64| numbers.next().unwrap() % bound;
    let (mut held, wrong, mut lines) = (1, draw(600), vec!["I: W(x)1@0-1".to_owned()]);
    for at in 0..300 {
        let (reach, new, moment) = (if draw(150) == 0 { 400 } else { 30 }, 1 + draw(3), 1_000 + 10 * at);
        let (does, is_change) = match draw(4) {
            _ if at == wrong => (format!("R(x){new}"), false),
            0 => (format!("C(x){held}>{new}"), true),
            1 => (format!("W(x){new}"), true),
            _ => (format!("R(x){held}"), false),
        };
        held = if is_change { new } else { held };
        let mark = if is_change && draw(20) == 0 { "?" } else { "" };
        lines.push(format!("P{at}: {does}@{}-{}{mark}", moment - draw(reach), moment + draw(reach)));
    }
    history(&lines.join("\n"))
}

#[test]
fn orders_of_stretches_are_joined_to_a_legal_order() {
    let mut joined = 0;
    for history in (0..cases(60, 300)).map(long_register) {
        if let Some(Ok(order)) = swept(&history, true) {
            assert_verified(&history, Model::Linearizable, SpecKind::Register, order);
            joined += 1;
        }
    }
    assert!(joined > cases(60, 300) / 4, "{joined}");
}
