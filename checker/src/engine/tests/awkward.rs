//! Histories with a few things that the fast procedures do not handle by themselves: mismatched cas, repeated values, reads without
//! results, a coarse clock, and logs that follow one another.

use super::agreement::{Random, Recipe, random, show};
use super::small::{self, table};
use crate::engine::reads_from::{Question, decide, rows};
use crate::engine::scope::Scope;
use crate::engine::total_order::Subject;
use crate::engine::total_order::answer::Answer;
use crate::engine::work::{Budget, STEP};
use crate::engine::{Options, check, linearizable, sequential};
use crate::evidence::{Certificate, Witness};
use crate::history::{Function, History, HistoryBuilder, Micro, OpId, Operation, Outcome, Value};
use crate::limits::{Allowance, Limits, Meter, Procedures};
use crate::model::{Guarantees, Model};
use crate::naive::{NaiveOptions, NaiveVerdict, judge};
use crate::problem::reads_from::Registers;
use crate::spec::SpecKind;
use crate::verdict::Decision;
use std::sync::Arc;
use tribunal_base::threads::in_pool;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

/// Clients of an atomic memory. Chances are in percent.
#[derive(Clone, Copy, Debug)]
struct Memory {
    operations: u64,
    clients: u64,
    keys: u64,
    /// How many different values are written, if they repeat.
    values: Option<u64>,
    cas: u64,
    /// The chance of a timeout, and also of a read without a result.
    losses: u64,
    /// The chance that an operation finds any earlier value.
    faults: u64,
    /// The chance that another client may continue.
    switches: u64,
    /// All clients take new names after so many operations.
    session: u64,
    has_locks: bool,
    recording: Recording,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Recording {
    /// The clock ticks after so many operations.
    Ticks(u64),
    Lines,
    Logs,
}

const PLAIN: Memory = Memory {
    operations: 3000,
    clients: 8,
    keys: 8,
    values: None,
    cas: 0,
    losses: 0,
    faults: 0,
    switches: 100,
    session: u64::MAX,
    has_locks: false,
    recording: Recording::Lines,
};

/// An operation, and when it took effect. The value 0 is the initial one.
struct Event {
    at: u64,
    client: u64,
    key: u64,
    function: Function,
    found: u64,
    expected: u64,
    new: u64,
    is_lost: bool,
}

impl Memory {
    fn simulate(self, random: &mut Random) -> Vec<Event> {
        let (mut versions, mut client, mut events) = (vec![vec![0]; self.keys as usize], 0, Vec::new());

        for at in 0..self.operations {
            if random.chance(self.switches) {
                client = random.below(self.clients);
            }
            let (key, is_lost) = (random.below(self.keys), random.chance(self.losses));
            let function = match random.chance(50) {
                true => Function::Read,
                false if random.chance(self.cas) => Function::Cas,
                false => Function::Write,
            };

            let own = &mut versions[key as usize];
            let age = if random.chance(self.faults) { random.below(own.len() as u64) } else { 0 };
            let [found, expected] =
                [age, random.below(2)].map(|age| own[own.len().saturating_sub(1 + age as usize)]);
            let new = 1 + self.values.map_or(at, |values| random.below(values));

            let writes = function == Function::Write || function == Function::Cas && found == expected;
            if writes && (!is_lost || random.chance(50)) {
                own.push(new);
            }
            events.push(Event { at, client, key, function, found, expected, new, is_lost });
        }
        events
    }

    fn record(self, random: &mut Random) -> History {
        let mut events = self.simulate(random);
        if self.recording == Recording::Logs {
            events.sort_by_key(|event| event.client);
        }

        let (mut builder, mut last_ends) = (HistoryBuilder::new(), vec![0; self.clients as usize]);
        for Event { at, client, key, function, found, expected, new, is_lost } in events {
            let lock = builder.text(&format!("L{key}"));
            let key = builder.key_text(&key.to_string());
            let process = builder.process_int((client + at / self.session * self.clients) as i64);
            let [found, expected, new] = [found, expected, new]
                .map(|value| if value == 0 { Value::NULL } else { builder.int(value as i64) });

            let micros = match function {
                Function::Read => {
                    vec![Micro::new(function, key, if is_lost { Value::ABSENT } else { found })]
                }
                Function::Write => vec![Micro::new(function, key, new)],
                _ => vec![Micro::new(Function::Read, key, expected), Micro::new(Function::Write, key, new)],
            };
            let mut operation = Operation::new(process, function, &micros);
            if is_lost && function != Function::Read {
                operation.outcome = Outcome::Info;
            } else if function == Function::Cas {
                operation.answer = Some(found == expected);
            }
            if let Recording::Ticks(tick) = self.recording {
                let end = (at / tick) as i64;
                operation.start = Some(std::mem::replace(&mut last_ends[client as usize], end));
                operation.end = Some(end);
            }

            let synchronise = |builder: &mut HistoryBuilder, function| {
                if self.has_locks {
                    let micros = [Micro::sync(function, builder.lock(lock))];
                    builder.push(&Operation::new(process, function, &micros)).unwrap();
                }
            };
            synchronise(&mut builder, Function::Acquire);
            builder.push(&operation).unwrap();
            synchronise(&mut builder, Function::Release);
        }
        builder.finish().unwrap()
    }
}

/// Whether the model holds, by a verdict whose evidence the verifier must accept.
fn verified(history: &History, model: Model, verdict: Decision) -> bool {
    let certificate = match verdict {
        Decision::Consistent(witness) => Certificate::Witness(witness),
        Decision::Violated(refutation) => Certificate::Refutation(refutation),
        Decision::Unknown(unknown) => panic!("{model}: {unknown:?}"),
    };
    let verification = verify(history, model, SpecKind::Register, &certificate, &VerifyOptions::default());
    assert_eq!(verification, Ok(Verification::Verified), "{model}: {certificate:?}\n{}", show(history));
    matches!(certificate, Certificate::Witness(_))
}

fn holds_by_definition(history: &History, model: Model) -> bool {
    let options = NaiveOptions { spec: Some(SpecKind::Register), ..NaiveOptions::default() };
    !matches!(judge(history, model, &options).unwrap(), NaiveVerdict::Violated)
}

fn without(names: &[&str]) -> Arc<Procedures> {
    Procedures::without(names.iter().map(|&name| name.into()).collect())
}

fn has_answered(procedures: &Procedures, name: &str) -> bool {
    procedures.asked().iter().any(|asked| asked.name == name && asked.answers > 0)
}

/// Checks on one thread, with few steps and little memory.
fn check_cheaply(history: &History, model: Model, procedures: &Arc<Procedures>) -> Decision {
    let limits = Limits { threads: Some(1), memory: Some(16 << 20), ..Limits::default() };
    let options = Options { limits, ..Options::default() };
    procedures.during(|| Allowance::new(50_000).during(|| check(history, model, &options))).unwrap().verdict
}

#[test]
fn short_histories_get_the_verdict_of_the_definitions() {
    const LINEARIZABLE: linearizable::Budgets =
        linearizable::Budgets { few_operations: 0, ..small::LINEARIZABLE };
    const SEQUENTIAL: sequential::Budgets = sequential::Budgets { few_operations: 0, ..small::SEQUENTIAL };

    let random = &mut Random(0x2545_F491_4F6C_DD1D);
    for (name, left_out, model, recording) in [
        ("ties", "sweep", Model::Linearizable, Recording::Ticks(2)),
        ("schedule", "thread-runs", Model::Sequential, Recording::Lines),
        ("thread-runs", "schedule", Model::Sequential, Recording::Logs),
    ] {
        let mut answers = [0, 0];
        for round in 0..cases(200, 3000) {
            let (operations, values) = ([7, 24][round % 2], [None, Some(2), Some(8)][round % 3]);
            let memory = Memory {
                operations,
                clients: 3,
                keys: 2,
                values,
                cas: 40,
                losses: 10,
                faults: 30,
                recording,
                ..PLAIN
            };
            let history = &memory.record(random);

            let procedures = without(&[left_out]);
            let subject = Subject { history, kind: SpecKind::Register, model, meter: &Meter::unlimited() };
            let decided = procedures.during(|| match model {
                Model::Sequential => sequential::decide(subject, None, &SEQUENTIAL),
                _ => linearizable::decide(subject, &LINEARIZABLE),
            });

            let holds = verified(history, model, decided.unwrap().0);
            assert!(
                operations > 7 || holds == holds_by_definition(history, model),
                "{name}\n{}",
                show(history)
            );
            answers[usize::from(holds)] += usize::from(has_answered(&procedures, name));
        }
        assert!(answers[1] >= 20 && (answers[0] >= 20 || name == "thread-runs"), "{name}: {answers:?}");
    }
}

#[test]
fn a_step_of_the_schedule_can_wait_for_a_value() {
    let random = &mut Random(0x5899_65CC_7537_4CC3);
    let (mut consistent, mut found) = (0, 0);

    for round in 0..cases(100, 3000) {
        let (values, faults) = ([None, Some(8)][round % 2], [0, 0, 20][round % 3]);
        let memory = Memory {
            operations: 30,
            clients: 3,
            keys: 2,
            values,
            cas: 40,
            losses: 10,
            faults,
            recording: Recording::Logs,
            ..PLAIN
        };
        let history = memory.record(random);
        let has_result = |&op: &OpId| history.micro(op).value.is_known();
        let history = &history.subset(&Vec::from_iter(history.ops().filter(has_result)), &[]);

        let meter = &Meter::unlimited().with_work(1 << 16);
        let registers = Registers::with_loose_mismatches(history, meter).unwrap();
        let holds = matches!(
            check_cheaply(history, Model::Sequential, &without(&["schedule"])),
            Decision::Consistent(_)
        );
        consistent += usize::from(holds);

        match sequential::schedule::decide(history, &registers, meter) {
            Ok(Answer::Order(order)) => {
                found += usize::from(verified(
                    history,
                    Model::Sequential,
                    Decision::Consistent(Witness::View(order)),
                ));
            }
            Ok(_) => assert!(!holds, "{}", show(history)),
            Err(_) => {}
        }
    }
    assert!(10 * found > 9 * consistent, "{found} of {consistent}");
}

#[test]
fn an_order_of_runs_is_a_witness_of_the_weaker_models() {
    use Model::{Causal, CausalConvergent, CausalWeak, Entry, Fifo, Release, Session, Weak};

    let (numbers, meter) = (&mut Random(0x9E37_79B9_7F4A_7C15), &Meter::unlimited());
    let recipe =
        Recipe { operations: 7, processes: 2, keys: 2, values: 2, cas: 20, info: 3, syncs: 35, timed: false };
    let mut witnesses = 0;

    for _ in 0..cases(200, 3000) {
        let history = &random(numbers, recipe);
        for model in
            [Causal, CausalWeak, CausalConvergent, Fifo, Session(Guarantees::ALL), Weak, Release, Entry]
        {
            let scope = Scope::new(history, model);
            let registers = &scope.registers(meter).unwrap();
            if registers.sources.thin_air.is_empty()
                && history.key_count() > 0
                && let Some(found) =
                    rows::by_runs(Question { table: &table(model), scope, registers, meter }).unwrap()
            {
                assert!(verified(history, model, Decision::Consistent(found.evidence.unwrap())));
                assert!(holds_by_definition(history, model), "{model}\n{}", show(history));
                witnesses += 1;
            }
        }
    }
    assert!(witnesses > 300, "{witnesses}");
}

#[test]
fn long_histories_stay_with_their_fast_procedure() {
    let odd = Memory { cas: 30, losses: 1, ..PLAIN };
    let coarse = Memory { keys: 100, clients: 30, recording: Recording::Ticks(20), ..odd };
    let threads = Memory {
        operations: 1500,
        clients: 4,
        values: Some(5),
        switches: 2,
        recording: Recording::Logs,
        ..PLAIN
    };

    let random = &mut Random(0xD1B5_4A32_D192_ED03);
    for (name, model, memory) in [
        ("ties", Model::Linearizable, coarse),
        ("ties", Model::Linearizable, Memory { values: Some(5), ..coarse }),
        ("ties", Model::Linearizable, Memory { faults: 1, ..coarse }),
        ("schedule", Model::Sequential, odd),
        ("schedule", Model::Sequential, Memory { values: Some(5), ..odd }),
        ("schedule", Model::Sequential, Memory { faults: 1, ..odd }),
        ("schedule", Model::Sequential, Memory { session: 80, recording: Recording::Logs, ..odd }),
        ("thread-runs", Model::Sequential, threads),
        ("thread-runs", Model::Causal, threads),
        ("thread-runs", Model::Release, Memory { has_locks: true, ..threads }),
    ] {
        let (history, procedures) = (&memory.record(random), &without(&[]));
        let verdict = check_cheaply(history, model, procedures);

        assert!(has_answered(procedures, name), "{model} of {memory:?}");
        assert_eq!(verified(history, model, verdict), memory.faults == 0, "{model} of {memory:?}");
    }
}

/// Budgets count steps, so a shortcut through this search is cheap only if its steps are.
#[test]
fn a_step_of_the_search_does_not_copy_the_states_of_all_keys() {
    let memory = Memory { keys: 5000, clients: 2, recording: Recording::Ticks(1), ..PLAIN };
    let history = &memory.record(&mut Random(0xE703_7ED1_A0B4_28DB));

    let procedures = &without(&["ties", "reads-from-in-time", "local-search", "plain-search"]);
    assert!(verified(history, Model::Linearizable, check_cheaply(history, Model::Linearizable, procedures)));
    assert!(has_answered(procedures, "search"));
}

#[test]
fn searches_side_by_side_find_what_one_thread_finds() {
    let random = &mut Random(0xA076_1D64_78BD_642F);
    for (model, recording) in [(Model::Causal, Recording::Logs), (Model::Fifo, Recording::Lines)] {
        let memory = Memory { operations: 700, clients: 3, values: Some(3), switches: 5, recording, ..PLAIN };
        let history = &memory.record(random);

        // No search ends in the first turn.
        let mut table = table(model);
        (table.budgets.first_turn.fixed, table.budgets.first_turn.each) = (1, 0);

        let [alone, together] = [1, 4].map(|threads| {
            let decide = || decide(&table, Scope::new(history, model), &Meter::unlimited());
            without(&["stronger-model"]).during(|| in_pool(Some(threads), decide)).unwrap()
        });
        assert_eq!(alone, together, "{model}");
    }
}

#[test]
fn the_turns_of_sequential_do_not_depend_on_the_threads() {
    // The first turns are too short for an answer.
    const BUDGETS: sequential::Budgets = sequential::Budgets {
        few_operations: 0,
        full_turn: Budget { fixed: STEP, each: 0 },
        short_search: Budget { fixed: STEP, each: 0 },
        ..sequential::BUDGETS
    };

    let (random, model) = (&mut Random(0x8EBC_6AF0_9C88_C6E3), Model::Sequential);
    let mut verdicts = [0, 0];
    for round in 0..cases(20, 200) {
        let (values, faults) = (Some(4), [0, 50][round % 2]);
        let memory = Memory {
            operations: 60,
            clients: 3,
            keys: 3,
            values,
            faults,
            recording: Recording::Logs,
            ..PLAIN
        };
        let history = &memory.record(random);

        let [alone, together] = [1, 4].map(|threads| {
            let subject = Subject { history, kind: SpecKind::Register, model, meter: &Meter::unlimited() };
            in_pool(Some(threads), || sequential::decide(subject, None, &BUDGETS)).unwrap().0
        });
        assert_eq!(alone, together, "{}", show(history));
        verdicts[usize::from(verified(history, model, together))] += 1;
    }
    assert!(!verdicts.contains(&0), "{verdicts:?}");
}
