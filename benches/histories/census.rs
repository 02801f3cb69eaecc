//! How many workloads get a verdict, if every factor is drawn at random. After tuning, use another `--seed`.
//!
//! This file has the core models on registers. [`types`] has the other data types, [`faults`] has tests
//! of stores with a bug, [`timeouts`] has the shapes that must need no search, and [`profiles`] asks whether `profile` ends.

mod faults;
mod profiles;
mod timeouts;
mod types;

use super::arguments::Arguments;
use super::case::{Temporary, judge_file};
use super::cost::Cost;
use super::sessions::in_sessions;
use super::stores::{MODELS, total};
use super::table;
use fastrand::Rng;
use serde_json::Value;
use std::time::Duration;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_corpus::{Generate, Values, Violation, generate};
use tribunal_formats::{Format, write};

const QUICK: Duration = Duration::from_secs(1);

/// A simulated store, and how its clients were recorded.
#[derive(Debug)]
struct Workload {
    store: Generate,
    /// The invocations and responses in one tick of the clock.
    tick: i64,
    /// The log of one client follows that of another.
    is_by_client: bool,
    /// The operations after which a client takes a new name.
    session: Option<usize>,
}

impl Workload {
    fn draw(model: Model, random: &mut Rng) -> Self {
        let operations = between(1_000, 50_000, random);
        let store = Generate {
            model,
            operations,
            processes: between(2, 200, random),
            keys: between(1, 2_000, random),
            values: one_of([Values::Unique, Values::Unique, Values::Few(5), Values::Few(100)], random),
            busy: one_of([0.1, 0.97], random),
            reads: one_of([0.1, 0.5, 0.5, 0.9], random),
            info: one_of([0.0, 0.0, 0.002, 0.02], random),
            cas: if model.is_one_view() { one_of([0.0, 0.3], random) } else { 0.0 },
            mismatches: true,
            timed: model.needs_times() || one_of([true, true, false], random),
            violation: one_of([None, None, Some(Violation::StaleRead)], random),
            at: random.f64(),
            seed: random.u64(..),
            ..Generate::new(SpecKind::Register)
        };

        // A coarse clock and short sessions remove constraints, so they could hide a violation.
        let is_valid = store.violation.is_none();
        Self {
            tick: if is_valid { one_of([1, 2 * store.processes as i64], random) } else { 1 },
            session: one_of([None, Some(between(5, 500, random))], random).filter(|_| is_valid),
            is_by_client: one_of([false, false, true], random),
            store,
        }
    }

    /// `None` if the generator cannot inject the violation.
    fn record(&self) -> Option<Temporary> {
        let mut text = Vec::new();
        write(&generate(&self.store).ok()?.history, Format::Native, &mut text).expect("it fits into memory");

        let records = serde_json::Deserializer::from_slice(&text).into_iter();
        let mut records: Vec<Value> = records.map(|record| record.expect("it is JSON Lines")).collect();
        if self.is_by_client {
            records.sort_by_key(|record| record["process"].as_u64());
        }

        let file = Temporary::new("jsonl", |out| {
            for mut record in records {
                for field in ["start", "end"] {
                    if let Some(time) = record[field].as_i64() {
                        record[field] = (time / self.tick).into();
                    }
                }
                writeln!(out, "{record}").expect("room for a temporary file");
            }
        });
        Some(match self.session {
            Some(length) => in_sessions(file, length),
            None => file,
        })
    }

    /// Its index in [`KINDS`].
    fn kind(&self) -> usize {
        match self.store.values {
            Values::Unique => 0,
            Values::Few(_) if self.store.timed || !self.is_by_client => 1,
            Values::Few(_) => 2,
        }
    }
}

const KINDS: [&str; 3] = ["unique", "repeated", "repeated, logs without times"];

fn one_of<T, const N: usize>(choices: [T; N], random: &mut Rng) -> T {
    random.choice(choices).expect("there is a choice")
}

/// Each order of magnitude is equally likely.
fn between(least: u32, most: u32, random: &mut Rng) -> usize {
    (f64::from(least) * (f64::from(most) / f64::from(least)).powf(random.f64())).round() as usize
}

/// Runs the benchmark, and returns whether no verdict was wrong.
pub(crate) fn run(arguments: &Arguments) -> bool {
    let count = if arguments.full { 200 } else { 30 };
    let is_right = core_models(count, arguments)
        & types::run(count, arguments)
        & faults::run(count, arguments)
        & timeouts::run(count, arguments);
    timeouts::many_files(arguments);
    profiles::run(count, arguments);
    is_right
}

fn core_models(count: usize, arguments: &Arguments) -> bool {
    table::title(&format!("Census: {count} random workloads for each model, seed {}", arguments.seed));

    let (mut costs, mut is_right) = (KINDS.map(|_| Vec::new()), true);
    let mut seeds = Rng::with_seed(arguments.seed);
    for model in MODELS {
        let mut random = seeds.fork();
        if !arguments.wants(&model.to_string()) {
            continue;
        }

        let workloads = std::iter::repeat_with(|| Workload::draw(model, &mut random));
        for (file, workload) in
            workloads.filter_map(|workload| Some((workload.record()?, workload))).take(count)
        {
            let cost = judge_file(file.path(), Some(model), arguments);
            let expected = if workload.store.violation.is_some() { "violated" } else { "consistent" };
            if cost.verdict != expected {
                println!("{}, expected {expected}: {workload:?}", cost.verdict);
                is_right &= !cost.is_known();
            }
            costs[workload.kind()].push(cost);
        }
    }

    summarise("values", KINDS.into_iter().zip(costs));
    is_right
}

/// Prints a row for each kind of workload.
fn summarise<'a>(heading: &str, rows: impl IntoIterator<Item = (&'a str, Vec<Cost>)>) {
    println!("{heading:30} {:>9} {:>9} {:>9} {:>9}", "drawn", "in 1 s", "decided", "peak MB");
    for (kind, costs) in rows {
        let decided: Vec<&Cost> = costs.iter().filter(|cost| cost.is_known()).collect();
        let quick = decided.iter().filter(|cost| total(cost) <= QUICK).count();
        let memory = table::megabytes(decided.iter().map(|cost| cost.memory).max().unwrap_or(0));
        println!("{kind:30} {:9} {quick:9} {:9} {memory:>9}", costs.len(), decided.len());
    }
}
