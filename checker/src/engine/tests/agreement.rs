//! The polynomial algorithms, the search and the definitions must agree.

use super::small::{self, table};
use crate::engine::dispatch::with_refusals;
use crate::engine::reads_from::{Question, decide, rows, with_core};
use crate::engine::scope::Scope;
use crate::engine::solver;
use crate::engine::{CheckError, Labelling, Options, check};
use crate::evidence::{Certificate, Refutation, Witness};
use crate::history::{Function, History, HistoryBuilder, Micro, Operation, Outcome, Value};
use crate::limits::Meter;
use crate::model::{Guarantees, Model};
use crate::naive::{NaiveError, NaiveOptions, judge, properly_labelled};
use crate::spec::SpecKind;
use crate::testing::{Registers, registers, replicas};
use crate::verdict::Decision;
use proptest::prelude::*;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

/// Random numbers that are the same everywhere.
pub(super) struct Random(pub(super) u64);

impl Random {
    pub(super) fn below(&mut self, below: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        (self.0 >> 11) % below
    }

    pub(super) fn chance(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }
}

/// What a random history may have in it.
#[derive(Clone, Copy)]
pub(super) struct Recipe {
    pub(super) operations: u64,
    pub(super) processes: u64,
    pub(super) keys: u64,
    /// Written values are below it; 0: no value is written twice.
    pub(super) values: u64,
    pub(super) cas: u64,
    pub(super) info: u64,
    pub(super) syncs: u64,
    pub(super) timed: bool,
}

/// A history in which reads return values that were written, or the initial value.
pub(super) fn random(random: &mut Random, recipe: Recipe) -> History {
    let mut builder = HistoryBuilder::new();
    let mut rows = Vec::new();
    let mut next = 0;
    let mut written = vec![Vec::new(); recipe.keys as usize];
    for _ in 0..1 + random.below(recipe.operations) {
        let (process, key) = (random.below(recipe.processes), random.below(recipe.keys));
        let kind = if random.chance(recipe.syncs) {
            3 + random.below(3)
        } else if random.chance(recipe.cas) {
            2
        } else {
            random.below(2)
        };
        let value = if recipe.values == 0 { next } else { random.below(recipe.values) };
        if kind == 1 || kind == 2 {
            next += 1;
            written[key as usize].push(value);
        }
        rows.push((process, key, kind, value, random.chance(recipe.info)));
    }
    let mut clock = 0;
    for (process, key, kind, value, info) in rows {
        let process = builder.process_int(process as i64);
        let name = builder.int(key as i64);
        let values = &written[key as usize];
        let seen = if values.is_empty() || random.chance(20) {
            Value::NULL
        } else {
            builder.int(values[random.below(values.len() as u64) as usize] as i64)
        };
        let value = builder.int(value as i64);
        let function = [
            Function::Read,
            Function::Write,
            Function::Cas,
            Function::Acquire,
            Function::Release,
            Function::Sync,
        ][kind as usize];
        let micros = if kind > 2 {
            let lock = builder.text(["Lx", "Ly"][key as usize % 2]);
            let lock = builder.lock(lock);
            vec![Micro::sync(function, lock)]
        } else {
            let key = builder.key(name);
            match function {
                Function::Read => vec![Micro::new(function, key, seen)],
                Function::Write => vec![Micro::new(function, key, value)],
                _ => vec![Micro::new(Function::Read, key, seen), Micro::new(Function::Write, key, value)],
            }
        };
        let outcome = if info { Outcome::Info } else { Outcome::Ok };
        let mut operation = Operation { outcome, ..Operation::new(process, function, &micros) };
        if recipe.timed {
            clock += 1 + random.below(2) as i64;
            (operation.start, operation.end) = (Some(clock), Some(clock + random.below(2) as i64));
        }
        if function == Function::Acquire {
            operation.shared = random.chance(30);
        }
        builder.push(&operation).unwrap();
    }
    builder.finish().unwrap()
}

pub(super) fn models() -> Vec<Model> {
    let plain = Model::NAMED.iter().copied().filter(|model| {
        !model.is_one_view() && !matches!(model, Model::Session(_) | Model::Eventual)
            // They have tests of their own.
            && !model.is_stale_view() && !model.is_one_writer()
    });
    plain.chain(Guarantees::sets().map(Model::Session)).collect()
}

pub(super) fn show(history: &History) -> String {
    let mut text = String::new();
    for op in history.ops() {
        let micros: Vec<_> = history.micros(op).map(|micro| history.values().display(micro.value)).collect();
        let micro = history.micro(op);
        let key = micro.key().map_or(Value::NULL, |key| history.key_name(key));
        text += &format!(
            "{op}: P{} {:?}({}) {} {:?} [{}, {}]\n",
            history.process(op),
            history.function(op),
            history.values().display(key),
            micros.join(">"),
            history.outcome(op),
            history.start(op),
            history.end(op),
        );
    }
    text
}

const RECIPES: &[Recipe] = &[
    Recipe { operations: 8, processes: 3, keys: 2, values: 0, cas: 0, info: 0, syncs: 0, timed: false },
    Recipe { operations: 14, processes: 3, keys: 2, values: 0, cas: 0, info: 15, syncs: 0, timed: false },
    Recipe { operations: 9, processes: 3, keys: 2, values: 0, cas: 25, info: 15, syncs: 0, timed: false },
    Recipe { operations: 20, processes: 4, keys: 3, values: 0, cas: 0, info: 0, syncs: 0, timed: false },
    Recipe { operations: 12, processes: 3, keys: 1, values: 0, cas: 20, info: 10, syncs: 0, timed: false },
    Recipe { operations: 12, processes: 3, keys: 2, values: 0, cas: 10, info: 0, syncs: 50, timed: false },
];

fn rounds() -> u64 {
    tribunal_tiers::cases::<u64>(20, 100)
}

/// Whatever the polynomial algorithms decide, the search decides in the same way.
#[test]
fn saturation_agrees_with_search() {
    for (at, &recipe) in RECIPES.iter().enumerate() {
        let mut numbers = Random(0x9E37_79B9_7F4A_7C15 + at as u64);
        for _ in 0..rounds() {
            let history = random(&mut numbers, recipe);
            for model in models() {
                let scope = Scope { evidence: false, ..Scope::new(&history, model) };
                let meter = Meter::unlimited();
                let registers = scope.registers(&meter).unwrap();
                if !registers.sources.thin_air.is_empty() || !registers.sources.open.is_empty() {
                    continue;
                }
                let fast = decide(&table(model), scope, &meter).unwrap();
                let slow = solver::decide(scope, &registers, &meter).unwrap();
                let message = format!("{model}: {fast:?} {slow:?}\n{}", show(&history));
                assert_eq!(fast.evidence.is_ok(), slow.evidence.is_ok(), "{message}");
                // With evidence nothing must go wrong either.
                let full = decide(&table(model), Scope::new(&history, model), &meter).unwrap();
                assert_eq!(fast.evidence.is_ok(), full.evidence.is_ok(), "{message}");
            }
        }
    }
}

/// Many processes, not much synchronisation: where the order of synchronisation operations is open.
const SYNCHRONISED: &[Recipe] = &[
    Recipe { operations: 14, processes: 6, keys: 2, values: 0, cas: 0, info: 0, syncs: 0, timed: false },
    Recipe { operations: 16, processes: 6, keys: 2, values: 0, cas: 0, info: 0, syncs: 20, timed: false },
    Recipe { operations: 16, processes: 4, keys: 2, values: 0, cas: 10, info: 0, syncs: 45, timed: false },
    Recipe { operations: 16, processes: 5, keys: 2, values: 0, cas: 0, info: 0, syncs: 40, timed: true },
    Recipe { operations: 16, processes: 3, keys: 1, values: 0, cas: 0, info: 0, syncs: 60, timed: true },
];

/// Where weak, release and entry are decided without a search, the search decides in the same way; and the evidence
/// is verified.
#[test]
fn clocks_agree_with_search() {
    let mut decided = [0, 0];
    for (at, &recipe) in SYNCHRONISED.iter().enumerate() {
        let mut numbers = Random(0x2545_F491_4F6C_DD1D + at as u64);
        for _ in 0..rounds() {
            let history = random(&mut numbers, recipe);
            for model in judged().into_iter().filter(|model| model.is_synchronised()) {
                let scope = Scope::new(&history, model);
                let meter = Meter::unlimited();
                let registers = scope.registers(&meter).unwrap();
                if !registers.sources.thin_air.is_empty() || !registers.sources.open.is_empty() {
                    continue;
                }
                let asked = Question { table: &table(model), scope, registers: &registers, meter: &meter };
                let Some(fast) = asked.saturate(asked.table.rows).unwrap() else {
                    continue;
                };
                let quiet = Scope { evidence: false, ..scope };
                let slow = solver::decide(quiet, &registers, &meter).unwrap();
                let fast = with_core(&table(model), scope, fast, &meter).unwrap();
                let message = format!("{model}: {fast:?}\n{}", show(&history));
                assert_eq!(fast.evidence.is_ok(), slow.evidence.is_ok(), "{message}");
                decided[usize::from(fast.evidence.is_ok())] += 1;
                if let Err(Refutation::Core { exhausted, .. }) = &fast.evidence {
                    assert!(!exhausted, "the explanation is a violation: {message}");
                }
                let certificate = match fast.evidence {
                    Ok(witness) => Certificate::Witness(witness),
                    Err(refutation) => Certificate::Refutation(refutation),
                };
                let verified =
                    verify(&history, model, SpecKind::Register, &certificate, &VerifyOptions::default());
                assert_eq!(verified.expect("a judged history"), Verification::Verified, "{message}");
            }
        }
    }
    assert!(
        std::env::var("TRIBUNAL_MODEL").is_ok()
            || decided.iter().all(|&times| times > tribunal_tiers::by_tier(20, 100)),
        "{decided:?}"
    );
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(cases()))]

    /// A verdict that a stronger model gives for a weaker one is right, and its view makes a witness.
    #[test]
    fn stronger_models_settle_weaker_ones(history in registers(Registers { syncs: true, ..Registers::default() })) {
        for model in judged() {
            let (scope, meter) = (Scope::new(&history, model), &Meter::unlimited());
            let registers = &scope.registers(meter).expect("no limits");
            let found = rows::stronger(Question { table: &table(model), scope, registers, meter });
            let Some(finding) = found.expect("there is no limit") else { continue };
            let naive = judge(&history, model, &NaiveOptions::default());
            prop_assert!(naive.expect("a verdict").is_consistent(), "{model}\n{}", show(&history));
            let witness = Certificate::Witness(finding.evidence.expect("it holds"));
            let verified = verify(&history, model, SpecKind::Register, &witness, &VerifyOptions::default());
            prop_assert_eq!(verified.expect("a verdict"), Verification::Verified, "{}\n{}", model, show(&history));
        }
    }
}

/// The known reads, and assumptions about open ones, lead to the definition's verdict, or to none, and to evidence that is not refuted.
#[test]
fn assumptions_agree_with_the_definition() {
    let recipe =
        Recipe { operations: 10, processes: 3, keys: 2, values: 2, cas: 0, info: 8, syncs: 0, timed: false };
    let recipes = [
        recipe,
        Recipe { keys: 1, ..recipe },
        Recipe { syncs: 30, info: 0, ..recipe },
        Recipe { operations: 8, cas: 30, info: 20, ..recipe },
    ];
    let mut decided = [0, 0];
    for (at, recipe) in recipes.into_iter().enumerate() {
        let mut numbers = Random(0x9FB2_1C65_1E98_DF25 + at as u64);
        for _ in 0..rounds() {
            let history = random(&mut numbers, recipe);
            for model in judged().into_iter().filter(|&model| model != Model::Eventual) {
                let (scope, meter) = (Scope::new(&history, model), Meter::unlimited());
                let registers = scope.registers(&meter).unwrap();
                let apart = crate::engine::reads_from::by_key::is_local(model) && registers.keys > 1;
                if !registers.sources.thin_air.is_empty() || registers.sources.open.is_empty() || apart {
                    continue;
                }
                let asked = Question { table: &table(model), scope, registers: &registers, meter: &meter };
                let briefly = Question { meter: &meter.with_work(1 << 15), ..asked };
                let Some(found) =
                    rows::known_reads(asked).unwrap().or_else(|| rows::assume_briefly(briefly).ok()?)
                else {
                    continue;
                };
                let found = with_core(&table(model), scope, found, &meter).unwrap();
                let message = format!("{model}: {found:?}\n{}", show(&history));
                let naive = judge(&history, model, &NaiveOptions::default()).expect("a verdict");
                assert_eq!(naive.is_consistent(), found.evidence.is_ok(), "{message}");
                decided[usize::from(found.evidence.is_ok())] += 1;
                let certificate = match found.evidence {
                    Ok(witness) => Certificate::Witness(witness),
                    Err(refutation) => Certificate::Refutation(refutation),
                };
                let verified =
                    verify(&history, model, SpecKind::Register, &certificate, &VerifyOptions::default());
                assert!(!matches!(verified, Ok(Verification::Refuted(_)) | Err(_)), "{verified:?} {message}");
            }
        }
    }
    let one_model = std::env::var("TRIBUNAL_MODEL").is_ok();
    assert!(
        one_model || decided.iter().all(|&times| times > tribunal_tiers::by_tier(20, 100)),
        "{decided:?}"
    );
}

/// Checks that the verdict is the definition's and that the verifier does not refute the evidence. Returns how much it verified.
fn agrees(history: &History, model: Model) -> Option<bool> {
    let spec = Some(SpecKind::Register);
    let naive = judge(history, model, &NaiveOptions { spec, ..NaiveOptions::default() });
    let found = check(history, model, &Options { spec, ..Options::default() });
    let (naive, found) = match (naive, found) {
        (Err(NaiveError::NoTimes { .. }), Err(CheckError::NoTimes { .. }))
        | (Err(NaiveError::NoReplica { .. }), Err(CheckError::NoReplica { .. }))
        | (Err(NaiveError::Spec(_)), Err(CheckError::Spec(_))) => return None,
        (naive, found) => (naive.expect("a verdict"), found.expect("a verdict")),
    };
    if let (Decision::Consistent(Witness::Synchronised { sync_order, arbitration, .. }), Some(labelling)) =
        (&found.verdict, found.labelling)
    {
        let proper = properly_labelled(history, model, sync_order, arbitration).expect("registers");
        assert_eq!(proper, labelling == Labelling::Proper, "{model}: {labelling:?}\n{}", show(history));
    }
    let certificate = match found.verdict {
        Decision::Consistent(witness) => Certificate::Witness(witness),
        Decision::Violated(refutation) => Certificate::Refutation(refutation),
        Decision::Unknown(unknown) => panic!("{model}: {unknown:?}\n{}", show(history)),
    };
    let consistent = matches!(certificate, Certificate::Witness(_));
    assert_eq!(naive.is_consistent(), consistent, "{model}: {certificate:?}\n{}", show(history));

    let scope = small::scope(history, model);
    let small = with_refusals(decide, &table(model), scope, &Meter::unlimited()).expect("no limits").evidence;
    assert_eq!(small.is_ok(), consistent, "{model} with small budgets\n{}", show(history));
    let small = small.map_or_else(Certificate::Refutation, Certificate::Witness);
    let verified = verify(history, model, SpecKind::Register, &small, &VerifyOptions::default());
    assert!(
        !matches!(verified, Ok(Verification::Refuted(_)) | Err(_)),
        "{model}: {verified:?}\n{}",
        show(history)
    );

    let verification = verify(history, model, SpecKind::Register, &certificate, &VerifyOptions::default());
    match verification.expect("a judged history can be verified") {
        Verification::Refuted(why) => panic!("{model}: {why}\n{certificate:?}\n{}", show(history)),
        verification => Some(verification == Verification::Verified),
    }
}

fn cases() -> u32 {
    u32::try_from(rounds()).unwrap_or(u32::MAX) / 5
}

/// The models, eventual too, or the one that is asked for.
fn judged() -> Vec<Model> {
    let only = std::env::var("TRIBUNAL_MODEL").ok();
    let mut models = models();
    models.push(Model::Eventual);
    models.retain(|model| only.as_ref().is_none_or(|only| only == model.name()));
    models
}

fn unsynchronised() -> Vec<Model> {
    judged().into_iter().filter(|model| !model.is_synchronised()).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(cases()) })]

    #[test]
    fn equal_to_the_definition(history in registers(Registers::default())) {
        for model in unsynchronised() {
            agrees(&history, model);
        }
    }

    #[test]
    fn equal_where_values_hardly_repeat(history in registers(Registers { values: 200, ..Registers::default() })) {
        for model in unsynchronised() {
            agrees(&history, model);
        }
    }

    #[test]
    fn equal_without_cas(history in registers(Registers { values: 200, cas: false, operations: 8, ..Registers::default() })) {
        for model in unsynchronised() {
            agrees(&history, model);
        }
    }

    #[test]
    fn equal_with_locks(
        history in registers(Registers { locks: true, operations: 6, values: 3, ..Registers::default() }),
        both in registers(Registers { locks: true, syncs: true, operations: 6, values: 3, ..Registers::default() }),
        syncs in registers(Registers { syncs: true, operations: 6, values: 200, ..Registers::default() }),
    ) {
        for model in judged().into_iter().filter(|model| model.is_synchronised()) {
            agrees(&history, model);
            agrees(&both, model);
            agrees(&syncs, model);
        }
    }

    #[test]
    fn equal_with_logs(history in replicas(7)) {
        for set in Guarantees::sets() {
            agrees(&history, Model::Session(set));
        }
    }
}
