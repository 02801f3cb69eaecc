//! Long histories in the shapes of services: their verdicts hold by construction, and their cost is counted in looks at the meter.

use super::agreement::Random;
use crate::engine::causal::timeline;
use crate::engine::leads::{Leads, PrefixCheck};
use crate::engine::reads_from::{self, Row, Table, rows};
use crate::engine::scope::Scope;
use crate::engine::work::Budget;
use crate::engine::{Judgement, Options, Request, check, procedure_named};
use crate::evidence::Certificate;
use crate::history::{Function, History, HistoryBuilder, Micro, OpId, Operation, Value};
use crate::limits::{Allowance, Meter, Procedures, Purpose, with_notebook};
use crate::model::{Guarantees, Model};
use crate::spec::SpecKind;
use crate::verdict::Decision;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

const WEAK: [Model; 4] = [Model::Causal, Model::CausalWeak, Model::Fifo, Model::Session(Guarantees::ALL)];

/// Steps on two more keys: a client, a function, a key and a value, where 0 is the initial one.
type Pattern = &'static [(usize, Function, u64, u64)];

/// It violates every model of these tests.
const OUT_OF_ORDER: Pattern = &[
    (0, Function::Write, 0, 1),
    (0, Function::Write, 1, 1),
    (1, Function::Read, 1, 1),
    (1, Function::Read, 0, 0),
];

/// The same with a read that has two possible sources.
const REPEATED: Pattern = &[
    (0, Function::Write, 0, 1),
    (0, Function::Write, 1, 1),
    (0, Function::Write, 1, 1),
    (1, Function::Read, 1, 1),
    (1, Function::Read, 0, 0),
];

/// It violates only sequential consistency.
const BUFFERED: Pattern = &[
    (0, Function::Write, 0, 1),
    (1, Function::Write, 1, 1),
    (0, Function::Read, 1, 0),
    (1, Function::Read, 0, 0),
];

/// A store with one log, of which a client reads a growing prefix. It is sequential, and without a lag linearizable.
#[derive(Clone, Copy, Debug)]
struct Service {
    operations: u64,
    clients: u64,
    keys: u64,
    /// The mean number of operations after which a client gets a new name.
    session: u64,
    lag: u64,
    /// How many different values are written, if they repeat.
    values: Option<u64>,
    is_timed: bool,
    violation: Pattern,
}

impl Service {
    fn draw(operations: u64, random: &mut Random) -> Self {
        let mut one_of = |choices: [u64; 3]| choices[random.below(3) as usize];
        Self {
            operations,
            clients: one_of([4, 16, 100]),
            keys: one_of([10, 100, 500]),
            session: one_of([5, 20, operations]),
            lag: one_of([0, 10, 50]),
            values: None,
            is_timed: one_of([0, 1, 1]) == 1,
            violation: &[],
        }
    }

    fn record(self, random: &mut Random) -> History {
        let mut names: Vec<u64> = (0..self.clients).collect();
        let (mut seen, mut log, mut steps) = (vec![0; names.len()], Vec::new(), Vec::new());

        for at in 0..self.operations {
            let (client, key) = (random.below(self.clients) as usize, random.below(self.keys));
            if random.chance(50) {
                let value = 2 + self.values.map_or(at, |values| random.below(values));
                log.push((key, value));
                seen[client] = log.len();
                steps.push((names[client], Function::Write, key, value));
            } else {
                seen[client] =
                    seen[client].max(log.len().saturating_sub(random.below(self.lag + 1) as usize));
                let found = log[..seen[client]].iter().rfind(|write| write.0 == key);
                steps.push((names[client], Function::Read, key, found.map_or(0, |write| write.1)));
            }

            if random.below(self.session) == 0 {
                (names[client], seen[client]) = (names[client] + self.clients, 0);
            }
            if at == self.operations * 3 / 4 {
                let planted = self.violation.iter();
                steps.extend(planted.map(|&(client, function, key, value)| {
                    (names[client], function, self.keys + key, value)
                }));
            }
        }
        self.with_times(&steps, random)
    }

    /// Each operation is called at some time after the previous one of its client, and recorded in the order of the calls.
    fn with_times(self, steps: &[(u64, Function, u64, u64)], random: &mut Random) -> History {
        let (mut free, mut calls) = (vec![0; self.clients as usize], Vec::new());
        for (end, step) in (0..).zip(steps) {
            let earliest = std::mem::replace(&mut free[(step.0 % self.clients) as usize], end + 1);
            calls.push((earliest + random.below(end + 1 - earliest), end, *step));
        }
        calls.sort_by_key(|call| call.0);

        let mut builder = HistoryBuilder::new();
        for (start, end, (name, function, key, value)) in calls {
            let value = if value == 0 { Value::NULL } else { builder.int(value as i64) };
            let micros = [Micro::new(function, builder.key_text(&key.to_string()), value)];
            let [start, end] = [start, end].map(|time| self.is_timed.then_some(time as i64));
            let operation = Operation::new(builder.process_int(name as i64), function, &micros);
            builder.push(&Operation { start, end, ..operation }).unwrap();
        }
        builder.finish().unwrap()
    }
}

struct Run {
    judgement: Judgement,
    looks: i64,
    /// The optional procedures that were asked.
    asked: Vec<&'static str>,
}

fn run(history: &History, model: Model, without: &[&str], most_looks: i64) -> Run {
    let procedures = Procedures::without(without.iter().map(|&name| name.into()).collect());
    let (allowance, mut options) = (Allowance::new(most_looks), Options::default());
    options.limits.threads = Some(1);

    let judgement = procedures.during(|| allowance.during(|| check(history, model, &options))).unwrap();
    let asked = procedures.asked().into_iter().map(|asked| asked.name);
    let asked = asked.filter(|name| procedure_named(name).unwrap().optional).collect();
    Run { judgement, looks: most_looks - allowance.left(), asked }
}

fn assert_verified(service: Service, history: &History, Judgement { model, verdict, .. }: Judgement) {
    let certificate = match (verdict, service.violation) {
        (Decision::Consistent(witness), []) => Certificate::Witness(witness),
        (Decision::Violated(refutation), [_, ..]) => Certificate::Refutation(refutation),
        (verdict, _) => panic!("{model} of {service:?}: {verdict:?}"),
    };
    let verified = verify(history, model, SpecKind::Register, &certificate, &VerifyOptions::default());
    assert_eq!(verified, Ok(Verification::Verified), "{model} of {service:?}");
}

#[test]
fn the_first_short_turn_of_the_schedule_decides_unique_values() {
    let random = &mut Random(0x2545_F491_4F6C_DD1D);
    for round in 0..cases(6, 45) {
        let service =
            Service { violation: [&[], OUT_OF_ORDER, BUFFERED][round % 3], ..Service::draw(6000, random) };
        let history = service.record(random);

        let run = run(&history, Model::Sequential, &[], 1000);
        assert!(!run.asked.contains(&"weaker-model"), "{service:?} needed {:?}", run.asked);
        assert_verified(service, &history, run.judgement);
    }
}

#[test]
fn repeated_values_take_a_few_passes() {
    let random = &mut Random(0x9E37_79B9_7F4A_7C15);
    for round in 0..cases(6, 48) {
        let (model, violation) = (WEAK[round % 4], [&[], OUT_OF_ORDER, REPEATED][round % 3]);
        let service = Service { values: Some(2 + random.below(8)), violation, ..Service::draw(1500, random) };
        let history = service.record(random);

        assert_verified(service, &history, run(&history, model, &["stronger-model"], 30_000).judgement);
    }
}

#[test]
fn exact_views_find_the_sources_of_a_correct_store_and_of_no_other() {
    const OTHERS: [&str; 4] = ["stronger-model", "assumed-sources", "thread-runs", "nearly-linearizable"];

    let random = &mut Random(0x8CB9_2BA7_2F3D_8DD7);
    for round in 0..cases(6, 36) {
        let model = [Model::Causal, Model::Fifo, WEAK[3]][round % 3];
        let violation = if round % 2 == 0 { &[] } else { REPEATED };
        let values = Some(2 + random.below(8));
        let service = Service { values, lag: 50, is_timed: true, violation, ..Service::draw(800, random) };
        let history = service.record(random);

        let run = run(&history, model, &OTHERS, 30_000);
        assert!(run.asked.contains(&"exact-views") || !violation.is_empty(), "{service:?}: {:?}", run.asked);
        assert_verified(service, &history, run.judgement);
    }
}

#[test]
fn an_early_cycle_spares_the_searches_of_later_sessions() {
    const SESSIONS: u64 = 1000;
    const OPPOSITE_ORDERS: Pattern = &[
        (0, Function::Write, 0, 1),
        (1, Function::Write, 0, 2),
        (2, Function::Read, 0, 1),
        (2, Function::Read, 0, 2),
        (3, Function::Read, 0, 2),
        (3, Function::Read, 0, 1),
    ];

    // Each session follows all earlier ones.
    let session = |name: u64| [(name, Function::Read, 1, name - 4), (name, Function::Write, 1, name - 3)];
    let planted =
        OPPOSITE_ORDERS.iter().map(|&(name, function, key, value)| (name as u64, function, key, value));
    let steps = Vec::from_iter(planted.chain((4..SESSIONS).flat_map(session)));

    let random = &mut Random(1);
    let service = Service { clients: 1, violation: OPPOSITE_ORDERS, ..Service::draw(0, random) };
    let history = service.with_times(&steps, random);

    let model = Model::Session(Guarantees::MONOTONIC_READS | Guarantees::WRITES_FOLLOW_READS);
    let run = run(&history, model, &[], 100_000);
    assert!(run.looks < SESSIONS as i64 / 2, "{} looks", run.looks);
    assert_verified(service, &history, run.judgement);
}

/// The hint that the exact views leave, and the operation that it names.
fn hint(history: &History, prefix_check: Option<PrefixCheck>) -> Option<(String, usize)> {
    const EXACT: Row = Row::Turns("exact-views", &[], rows::exact_views);
    let mut table = Table { rows: &[Row::Known("timeline", &[], timeline::decide), EXACT], ..Table::SOLVER };
    table.budgets.first_turn = Budget { fixed: 1 << 24, each: 0 };

    let leads = Leads::new(history, Model::Causal, prefix_check);
    let decide = || reads_from::verdict(&table, Scope::new(history, Model::Causal), &Meter::unlimited());
    with_notebook(leads.clone(), decide).unwrap();

    let hint = leads.hint(history)?.to_string();
    let number = hint.split([' ', ';']).find_map(|word| word.parse().ok()).unwrap();
    Some((hint, number))
}

#[test]
fn a_hint_points_to_the_planted_violation() {
    let random = &mut Random(0x5851_F42D_4C95_7F2D);
    let service = Service { clients: 4, values: Some(5), is_timed: true, ..Service::draw(300, random) };
    let verified_check = || -> Option<PrefixCheck> {
        Some(Box::new(move |prefix| {
            let judgement = check(prefix, Model::Causal, &Options::default()).unwrap();
            let is_violated = matches!(judgement.verdict, Decision::Violated(_));
            let violation = if is_violated { REPEATED } else { &[] };
            assert_verified(Service { violation, ..service }, prefix, judgement);
            Some(is_violated)
        }))
    };
    assert_eq!(hint(&service.record(random), verified_check()), None);

    let history = Service { violation: REPEATED, ..service }.record(random);
    // The clock ticks once for each operation, and the last read of the pattern is the wrong one.
    let wrong = (service.operations * 3 / 4) as i64 + REPEATED.len() as i64;

    let (text, stuck) = hint(&history, None).unwrap();
    assert!(text.contains("did not get past") && history.end(OpId::from_index(stuck)) == wrong, "{text}");
    let (text, last) = hint(&history, verified_check()).unwrap();
    assert!(text.contains("no order explains") && history.end(OpId::from_index(last)) >= wrong, "{text}");
}

/// With a small part of the steps that the whole table took, no table that lacks a procedure has a verdict.
#[test]
fn no_procedure_starves_a_cheaper_one() {
    const MULTIPLE: i64 = 8;
    const FEW_LOOKS: i64 = 64;

    let random = &mut Random(0xD1B5_4A32_D192_ED03);
    for round in 0..cases(8, 60) {
        let model = [Model::Sequential, Model::Causal, Model::Sequential, Model::Fifo, WEAK[3]][round % 5];
        let mut service = Service {
            values: (round % 2 == 0).then_some(5),
            violation: [&[], &[], OUT_OF_ORDER][round % 3],
            ..Service::draw(1200, random)
        };
        if model == Model::Sequential && service.values.is_some() && service.violation.is_empty() {
            // Otherwise every procedure may take long.
            (service.lag, service.is_timed) = (0, true);
        }

        let history = service.record(random);
        let whole = run(&history, model, &[], 100_000);
        assert_verified(service, &history, whole.judgement);

        let most = whole.looks / MULTIPLE - FEW_LOOKS;
        for name in whole.asked.into_iter().filter(|_| most > 0) {
            let Run { judgement, looks, .. } = run(&history, model, &[name], most);
            let is_cheaper = looks < most && !matches!(judgement.verdict, Decision::Unknown(_));
            assert!(!is_cheaper, "{model} of {service:?}: {} looks, but {looks} without {name}", whole.looks);
        }
    }
}

#[test]
fn a_search_that_never_ends_costs_a_small_multiple_of_one_that_does() {
    const ENDLESS: Row = Row::Turns("endless", &[], |asked| {
        loop {
            asked.meter.spend(1 << 10)?;
        }
    });
    const ASSUME: Row = Row::Turns("assumed-sources", &[], rows::assume_patiently);
    const TIMELINE: Row = Row::Known("timeline", &[], timeline::decide);

    let random = &mut Random(0xE703_7ED1_A0B4_28DB);
    for _ in 0..cases(2, 10) {
        // The solver decides the short one.
        for (operations, rows) in [(40, &[ENDLESS] as &[Row]), (2000, &[TIMELINE, ENDLESS, ASSUME])] {
            let history = Service { values: Some(3), ..Service::draw(operations, random) }.record(random);
            let work = |without: &str, first_turn: u64| {
                let (mut table, meter) =
                    (Table { rows, ..Table::SOLVER }, Meter::unlimited().with_work(1 << 32));
                table.budgets.first_turn = Budget { fixed: first_turn, each: 0 };

                let decide = || reads_from::verdict(&table, Scope::new(&history, Model::Causal), &meter);
                assert_eq!(Procedures::without(vec![without.into()]).during(decide), Ok(true));
                meter.worked()
            };

            let (alone, together) = (work("endless", u64::MAX), work("", 1 << 11));
            assert!(alone < together && together < 12 * alone + (1 << 12), "{together} against {alone}");
        }
    }
}

#[test]
fn a_pass_by_the_columns_says_what_the_models_own_procedure_says() {
    let random = &mut Random(0xA076_1D64_78BD_642F);
    for violation in [&[], OUT_OF_ORDER] {
        let history =
            Service { lag: 0, is_timed: true, violation, ..Service::draw(4200, random) }.record(random);

        for model in WEAK.into_iter().chain([Model::Sequential, Model::Session(Guarantees::MONOTONIC_WRITES)])
        {
            let [quick, own] = [Purpose::ANSWER, Purpose::FULL]
                .map(|purpose| check(&history, model, Request::new(&Options::default(), purpose)).unwrap());
            assert_eq!(quick.method == "columns", violation.is_empty(), "{model}");

            let said = |found: Judgement| {
                (matches!(found.verdict, Decision::Consistent(_)), found.vacuous, found.notes)
            };
            assert_eq!(said(quick), said(own), "{model}");
        }
    }
}
