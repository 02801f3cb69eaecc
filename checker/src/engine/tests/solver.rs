//! The solver alone against the definitions, and the procedures that follow a timeline against the solver.

use super::agreement::{Random, Recipe, models, random, show};
use super::small::{self, table};
use crate::engine::finding::Finding;
use crate::engine::reads_from::Question;
use crate::engine::scope::Scope;
use crate::engine::sequential::schedule;
use crate::engine::total_order::answer::Answer;
use crate::engine::{Options, check, solver};
use crate::evidence::{Certificate, View, Witness};
use crate::history::{Function, History, HistoryBuilder, Micro, OpId, Operation, Outcome, Value};
use crate::limits::{Limits, Meter};
use crate::model::{Guarantees, Model};
use crate::naive::{NaiveOptions, judge};
use crate::problem::reads_from::{Parts, Registers};
use crate::spec::SpecKind;
use crate::testing;
use crate::verdict::Decision;
use proptest::prelude::*;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

const CORE: [Model; 8] = [
    Model::Sequential,
    Model::Causal,
    Model::CausalWeak,
    Model::Fifo,
    Model::Session(Guarantees::ALL),
    Model::Weak,
    Model::Release,
    Model::Entry,
];

fn is_verified(history: &History, model: Model, witness: Witness) -> bool {
    let certificate = Certificate::Witness(witness);
    verify(history, model, SpecKind::Register, &certificate, &VerifyOptions::default()).unwrap()
        == Verification::Verified
}

fn holds_by_definition(history: &History, model: Model) -> bool {
    let options = NaiveOptions { spec: Some(SpecKind::Register), ..NaiveOptions::default() };
    judge(history, model, &options).unwrap().is_consistent()
}

/// Compares the solver with the definition, also on the operations that it blames. Returns the verdict.
fn solves(history: &History, model: Model) -> bool {
    let (scope, meter) = (small::scope(history, model), &Meter::unlimited());
    let evidence = solver::decide(scope, &scope.registers(meter).unwrap(), meter).unwrap().evidence;
    let (holds, message) = (evidence.is_ok(), format!("{model}: {evidence:?}\n{}", show(history)));
    assert_eq!(holds, holds_by_definition(history, model), "{message}");
    assert_eq!(meter.spent(), 0, "memory is refunded");

    match evidence {
        Ok(witness) => assert!(is_verified(history, model, witness), "{message}"),
        Err(refutation) => {
            let blamed = crate::sort::sorted(refutation.named(), |op| op);
            assert!(!holds_by_definition(&history.subset(&blamed, &[]), model), "{message}");
        }
    }
    holds
}

#[test]
fn the_solver_agrees_with_the_definitions() {
    let plain =
        Recipe { operations: 9, processes: 3, keys: 2, values: 2, cas: 0, info: 10, syncs: 0, timed: false };
    let locks = Recipe { syncs: 55, info: 20, cas: 10, keys: 1, processes: 2, ..plain };
    let recipes =
        [plain, Recipe { cas: 30, operations: 7, ..plain }, locks, Recipe { timed: true, keys: 2, ..locks }];

    let mut numbers = Random(0xA076_1D64_78BD_642F);
    let mut verdicts = [0, 0];
    for recipe in recipes.into_iter().cycle().take(cases(60, 400)) {
        let history = random(&mut numbers, recipe);
        for model in models().into_iter().chain([Model::Sequential]) {
            if recipe.syncs == 0 || model.is_synchronised() {
                verdicts[usize::from(solves(&history, model))] += 1;
            }
        }
    }
    assert!(verdicts.iter().all(|&count| count > 50), "{verdicts:?}");
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(cases(100, 1000)) })]

    /// These histories also have a cas that mismatched.
    #[test]
    fn the_solver_decides_sequential(history in testing::registers(testing::Registers::default())) {
        let is_blind = |op: OpId| history.outcome(op) == Outcome::Ok && !history.micro(op).value.is_known();
        if !history.ops().any(is_blind) {
            solves(&history, Model::Sequential);
        }
    }
}

/// A store with one log. Clients read an earlier state of it, but not one before their last write or lock operation.
#[derive(Clone, Copy)]
struct Store {
    operations: u64,
    /// Written values are below it.
    values: u64,
    /// The percentages of reads that ignore what their client knows, of writes that are a cas, and of lock operations.
    faults: u64,
    cas: u64,
    locks: u64,
    /// How far the recorded order is from the true one.
    jitter: u64,
}

const CORRECT: Store = Store { operations: 3000, values: u64::MAX, faults: 0, cas: 0, locks: 0, jitter: 4 };

/// A tenth of the writes and releases time out, and most clients then get a new name.
fn simulate(store: Store, random: &mut Random) -> History {
    const CLIENTS: usize = 4;
    const KEYS: [&str; 3] = ["x", "y", "z"];

    let mut builder = HistoryBuilder::new();
    let mut states = vec![[Value::NULL; KEYS.len()]];
    let mut holders = [None; KEYS.len()];
    let (mut names, mut known, mut recorded) = ([0, 1, 2, 3], [0; CLIENTS], [0; CLIENTS]);
    let mut rows = Vec::new();

    for now in 0..store.operations {
        let (client, at) = (random.below(CLIENTS as u64) as usize, random.below(KEYS.len() as u64) as usize);
        let (key, lock) = (builder.text(KEYS[at]), builder.text(&format!("L{}", KEYS[at])));
        let key = builder.key(key);
        let mut state = states[states.len() - 1];

        let (function, micros) = if random.chance(store.locks)
            && holders[at].is_none_or(|holder| holder == client)
        {
            let function = if holders[at].is_some() { Function::Release } else { Function::Acquire };
            holders[at] = holders[at].xor(Some(client));
            (function, vec![Micro::sync(function, builder.lock(lock))])
        } else if random.chance(50) {
            let lagging = (states.len() - 1).saturating_sub(random.below(8) as usize);
            known[client] = if random.chance(store.faults) { lagging } else { lagging.max(known[client]) };
            (Function::Read, vec![Micro::new(Function::Read, key, states[known[client]][at])])
        } else {
            let read = Micro::new(Function::Read, key, state[at]);
            state[at] = builder.int((now % store.values) as i64);
            states.push(state);
            let write = Micro::new(Function::Write, key, state[at]);
            if random.chance(store.cas) {
                (Function::Cas, vec![read, write])
            } else {
                (Function::Write, vec![write])
            }
        };
        if function != Function::Read {
            known[client] = states.len() - 1;
        }

        let is_lost = !matches!(function, Function::Read | Function::Acquire) && random.chance(10);
        recorded[client] = (now + random.below(store.jitter)).max(recorded[client]);
        rows.push((recorded[client], names[client], function, micros, is_lost));
        if is_lost && !holders.contains(&Some(client)) && random.chance(70) {
            names[client] += CLIENTS as i64;
        }
    }

    rows.sort_by_key(|row| row.0);
    for (_, name, function, micros, is_lost) in rows {
        let (process, outcome) =
            (builder.process_int(name), if is_lost { Outcome::Info } else { Outcome::Ok });
        builder.push(&Operation { outcome, ..Operation::new(process, function, &micros) }).unwrap();
    }
    builder.finish().unwrap()
}

/// The finding of the procedure for known sources, if it has one.
fn by_timeline(scope: Scope<'_>, registers: &Registers) -> Option<Finding> {
    let meter = &Meter::unlimited();
    if scope.model != Model::Sequential {
        let table = &table(scope.model);
        return Question { table, scope, registers, meter }.saturate(table.rows).unwrap();
    }

    Some(match schedule::decide(scope.history, registers, meter).ok()? {
        Answer::Open(..) => return None,
        Answer::Order(order) => Finding::holds(Witness::View(order)),
        Answer::Conflict(culprits) => Finding::suspects(culprits),
    })
}

/// A witness is verified, and the solver confirms that the blamed operations are violated by themselves.
#[test]
fn timelines_give_evidence_that_holds() {
    let mut numbers = Random(0xE703_7ED1_A0B4_28DB);
    let mut verdicts = [[0, 0]; CORE.len()];

    for round in 0..cases::<u64>(60, 400) {
        let store = Store {
            operations: 20 + numbers.below(80),
            faults: numbers.below(25),
            cas: if round % 4 == 0 { 20 } else { 0 },
            locks: 35,
            jitter: 1 << numbers.below(7),
            ..CORRECT
        };
        let history = simulate(store, &mut numbers);

        for (model, verdicts) in CORE.into_iter().zip(&mut verdicts) {
            let (scope, meter) = (Scope::new(&history, model), &Meter::unlimited());
            let registers = &scope.registers(meter).unwrap();
            let Some(Finding { evidence, .. }) = by_timeline(scope, registers) else { continue };
            verdicts[usize::from(evidence.is_ok())] += 1;

            let is_right = match evidence.clone() {
                Ok(witness) => is_verified(&history, model, witness),
                Err(refutation) => {
                    let blamed = refutation.named();
                    let is_kept = |&node: &u32| {
                        blamed.contains(&registers.op(node)) || history.function(registers.op(node)).is_sync()
                    };
                    let nodes = registers.with_their_sources(registers.nodes().filter(is_kept).collect());
                    let part = Parts::new(registers, registers.sources.all()).take(&nodes);
                    solver::decide(Scope { evidence: false, ..scope }, &part, meter)
                        .unwrap()
                        .evidence
                        .is_err()
                }
            };
            assert!(is_right, "{model}: {evidence:?}\n{}", show(&history));
        }
    }
    assert!(verdicts.as_flattened().iter().all(|&count| count >= 5), "{verdicts:?}");
}

#[test]
fn the_first_wrong_read_of_a_process_is_blamed() {
    let history =
        testing::history("A: W(x)1 W(x)2 W(y)1 W(y)2 W(z)1 W(z)2\nB: R(x)2 R(x)1 R(y)2 R(y)1 R(z)2 R(z)1");

    for model in [Model::Causal, Model::Fifo] {
        let verdict = check(&history, model, &Options::default()).unwrap().verdict;
        let Decision::Violated(refutation) = verdict else { panic!("{verdict:?}") };
        assert!(
            refutation.named().iter().all(|&op| history.micro(op).key() == history.micro(OpId(0)).key()),
            "{refutation:?}"
        );
    }
}

/// A cas of unknown outcome need not have happened, unless one of its readers is blamed with it.
#[test]
fn the_culprits_of_the_schedule_are_a_violated_history() {
    let (mut numbers, meter) = (Random(0x5899_65CC_7537_4CC3), &Meter::unlimited());
    let mut with_unanswered = 0;

    for _ in 0..cases(300, 3000) {
        let history = simulate(Store { operations: 30, faults: 20, cas: 60, ..CORRECT }, &mut numbers);
        let registers = Scope::new(&history, Model::Sequential).registers(meter).unwrap();
        let Ok(Answer::Conflict(culprits)) = schedule::decide(&history, &registers, meter) else { continue };

        let part = history.subset(&crate::sort::sorted(culprits, |op| op), &[]);
        let verdict = check(&part, Model::Sequential, &Options::default()).unwrap().verdict;
        assert!(matches!(verdict, Decision::Violated(_)), "{}", show(&history));
        with_unanswered += usize::from(part.ops().any(|op| part.outcome(op) == Outcome::Info));
    }
    assert!(with_unanswered >= 5, "{with_unanswered}");
}

/// Vector clocks for the hundred names of these histories would not fit.
#[test]
fn memory_does_not_grow_with_the_names_of_clients() {
    for model in CORE {
        let store = if model.is_synchronised() { Store { locks: 20, jitter: 1, ..CORRECT } } else { CORRECT };
        let history = simulate(store, &mut Random(0x8EBC_6AF0_9C88_C6E3));
        let limits = Limits { memory: Some(100 * store.operations), ..Limits::default() };
        assert!(history.process_count() > 50);

        match check(&history, model, &Options { limits, ..Options::default() }).unwrap().verdict {
            Decision::Consistent(witness) => assert!(is_verified(&history, model, witness), "{model}"),
            verdict => panic!("{model}: {verdict:?}"),
        }
    }
}

/// Sources are looked up, and writes are arbitrated, in blocks of some thousand operations.
#[test]
fn a_history_of_several_blocks_gets_its_witness() {
    let history = simulate(Store { operations: 20_000, ..CORRECT }, &mut Random(0x8EBC_6AF0_9C88_C6E3));
    let judgement = check(&history, Model::CausalConvergent, &Options::default()).unwrap();

    let Decision::Consistent(witness) = judgement.verdict else { panic!("{judgement:?}") };
    assert!(judgement.method == "arbitration" && is_verified(&history, judgement.model, witness));
}

#[test]
fn windows_find_the_sources_of_a_correct_store() {
    let history =
        simulate(Store { operations: 800, values: 29, ..CORRECT }, &mut Random(0x5899_65CC_7537_4CC3));
    for model in [Model::Fifo, Model::CausalConvergent] {
        let (scope, meter) = (Scope::new(&history, model), &Meter::unlimited());
        let check =
            |guessed: &Registers| Ok(by_timeline(scope, guessed).and_then(|found| found.evidence.ok()));
        let witness = solver::windows::guess(scope, &scope.registers(meter).unwrap(), meter, &check).unwrap();
        assert!(witness.is_some_and(|witness| is_verified(&history, model, witness)), "{model}");
    }
}

/// Whatever is done to the windows of a witness, they are verified only if the whole views that they stand for are.
#[test]
fn forged_windows_are_refuted() {
    let mut numbers = Random(0x1D8E_4E27_C47D_124F);
    let history = simulate(Store { operations: 150, ..CORRECT }, &mut numbers);
    let scope = Scope::new(&history, Model::Causal);
    let evidence = by_timeline(scope, &scope.registers(&Meter::unlimited()).unwrap()).unwrap().evidence;
    let Ok(Witness::Windows { order, views, reads_from }) = evidence else { panic!("{evidence:?}") };

    let mut verdicts = [0, 0];
    for _ in 0..cases(150, 600) {
        let (mut order, mut views) = (order.clone(), views.clone());
        let view = numbers.below(views.len() as u64) as usize;
        let list = if numbers.chance(20) { &mut order } else { &mut views[view].order };
        let at = numbers.below(list.len() as u64) as usize;
        let near = at.saturating_sub(1 + numbers.below(2) as usize);
        match numbers.below(10) {
            0 => drop(views.remove(view)),
            1 => drop(list.remove(at)),
            2 => list[at] = list[near],
            _ => list.swap(at, near),
        }

        let whole = |view: &View| {
            let start = order.iter().position(|op| view.order.contains(op)).unwrap_or(0);
            let all =
                order[..start].iter().chain(&view.order).chain(order.iter().skip(start + view.order.len()));
            let is_member = |&op: &OpId| {
                history.function(op) == Function::Write || Some(history.process(op)) == view.process
            };
            View { order: all.copied().filter(is_member).collect(), ..view.clone() }
        };
        let whole =
            Witness::Causal { views: views.iter().map(whole).collect(), reads_from: reads_from.clone() };

        let is_accepted = is_verified(
            &history,
            Model::Causal,
            Witness::Windows { order, views, reads_from: reads_from.clone() },
        );
        assert!(!is_accepted || is_verified(&history, Model::Causal, whole));
        verdicts[usize::from(is_accepted)] += 1;
    }
    assert!(verdicts.iter().all(|&count| count > 10), "{verdicts:?}");
}
