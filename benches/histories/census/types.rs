//! The census of data types: how many random workloads of each get a verdict on linearizability.

use super::super::arguments::Arguments;
use super::super::case::{Temporary, judge_file};
use super::super::table;
use super::{between, one_of, summarise};
use fastrand::Rng;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_corpus::{Generate, Values, Violation, generate};

/// Each type with a violation that the generator can inject into it.
const TYPES: [(SpecKind, Violation); 8] = [
    (SpecKind::Register, Violation::StaleRead),
    (SpecKind::Queue, Violation::DuplicateRemoval),
    (SpecKind::Stack, Violation::DuplicateRemoval),
    (SpecKind::PriorityQueue, Violation::DuplicateRemoval),
    (SpecKind::Set, Violation::FlippedAnswer),
    (SpecKind::Counter, Violation::WrongCount),
    (SpecKind::AppendList, Violation::StaleRead),
    (SpecKind::Mutex, Violation::DoubleHold),
];

fn draw(spec: SpecKind, violation: Violation, random: &mut Rng) -> Generate {
    let is_register = spec == SpecKind::Register;
    Generate {
        operations: between(1_000, 50_000, random),
        processes: between(2, 100, random),
        keys: one_of([1, 1, between(1, 100, random)], random),
        values: one_of([Values::Unique, Values::Few(between(3, 100, random) as u32)], random),
        busy: one_of([0.5, 0.97], random),
        info: one_of([0.0, 0.002, 0.02], random),
        cas: if is_register { 0.3 } else { 0.0 },
        mismatches: is_register,
        violation: one_of([None, None, Some(violation)], random),
        at: random.f64(),
        seed: random.u64(..),
        ..Generate::new(spec)
    }
}

/// Checks so many workloads of each type, and returns whether no verdict was wrong.
pub(super) fn run(count: usize, arguments: &Arguments) -> bool {
    table::title(&format!("Census: {count} random workloads for each data type, seed {}", arguments.seed));
    let mut seeds = Rng::with_seed(arguments.seed);
    let mut rows = Vec::new();
    let mut is_right = true;

    for (spec, violation) in TYPES {
        let mut random = seeds.fork();
        if !arguments.wants(spec.name()) {
            continue;
        }

        let workloads = std::iter::repeat_with(|| draw(spec, violation, &mut random));
        let generated = workloads.filter_map(|workload| Some((generate(&workload).ok()?.history, workload)));
        let mut costs = Vec::new();
        for (history, workload) in generated.take(count) {
            let cost = judge_file(Temporary::native(&history).path(), Some(Model::Linearizable), arguments);
            let expected = if workload.violation.is_some() { "violated" } else { "consistent" };
            if cost.verdict != expected {
                println!("{}, expected {expected}: {workload:?}", cost.verdict);
                is_right &= !cost.is_known();
            }
            costs.push(cost);
        }
        rows.push((spec.name(), costs));
    }

    summarise("type", rows);
    is_right
}
