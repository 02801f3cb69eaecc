//! Counting all anomalies, beside the check of causal consistency on the same history.

use super::arguments::Arguments;
use super::sessions::in_sessions;
use super::stores::record;
use super::table;
use std::hint::black_box;
use std::time::{Duration, Instant};
use tribunal_checker::anomalies::{Request, count};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::History;
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_corpus::Generate;
use tribunal_formats::{ReadOptions, read_bytes};

/// A title, the number of keys, and the operations of a session.
const SHAPES: [(&str, usize, usize); 4] = [
    ("plain", 20, usize::MAX),
    ("2000 keys", 2000, usize::MAX),
    ("short sessions", 20, 5),
    ("both", 2000, 5),
];

/// Runs the benchmark.
pub(crate) fn run(arguments: &Arguments) {
    let sizes = if arguments.full { [100_000, 1_000_000] } else { [10_000, 100_000] };
    table::title("Anomalies: 16 clients; seconds on one thread to count all kinds, and to check causal");
    print_row("store, shape", [sizes[0].to_string(), sizes[1].to_string(), "growth".into(), "causal".into()]);

    let limits = Limits { timeout: Some(arguments.timeout), threads: Some(1), ..Limits::default() };
    let options = Options { limits, ..Options::default() };
    let count_all = |history: &History| {
        fastest(|| assert!(matches!(count(history, Request::FULL, &options), Some((_, None)))))
    };

    for model in [Model::Causal, Model::Sequential] {
        for (shape, keys, session) in SHAPES {
            let name = format!("{model}, {shape}");
            if !arguments.wants(&name) {
                continue;
            }

            let store = Generate { model, keys, processes: 16, ..Generate::new(SpecKind::Register) };
            let histories = sizes.map(|operations| history(&store, operations, session));
            let [short, long] = histories.each_ref().map(count_all);
            let causal = fastest(|| check(&histories[1], Model::Causal, &options));

            let growth = format!("{:.2}", long.div_duration_f64(short));
            print_row(&name, [table::seconds(short), table::seconds(long), growth, table::seconds(causal)]);
        }
    }
}

fn history(store: &Generate, operations: usize, session: usize) -> History {
    let file = in_sessions(record(store, operations), session);
    let bytes = std::fs::read(file.path()).expect("the file was just written");
    let mut recordings = read_bytes(&bytes, "store", &ReadOptions::new()).expect("it is JSON Lines");
    recordings.remove(0).history.expect("a history")
}

fn fastest<T>(work: impl Fn() -> T) -> Duration {
    let time = |_| {
        let started = Instant::now();
        black_box(work());
        started.elapsed()
    };
    (0..3).map(time).min().unwrap_or_default()
}

fn print_row(name: &str, cells: [String; 4]) {
    println!("{name:30} {}", cells.map(|cell| format!("{cell:>9}")).join(" "));
}
