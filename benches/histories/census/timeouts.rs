//! The census of shapes that must take nearly linear time: unique values with many timeouts, and jobs of many files.

use super::super::arguments::Arguments;
use super::super::case::{Temporary, judge_file};
use super::super::table;
use super::{between, one_of, summarise};
use fastrand::Rng;
use std::process::{Command, Stdio};
use std::time::Instant;
use tribunal_checker::model::Model;
use tribunal_definitions::generate::{Locking, Random, Refusing, locked, refusing};

/// A history that satisfies its model, and the shape that it was drawn with.
struct Drawn {
    text: String,
    model: Model,
    shape: String,
}

fn refused_cas(random: &mut Rng) -> Drawn {
    let shape = Refusing {
        length: between(5_000, 200_000, random) as i64,
        clients: between(2, 50, random) as i64,
        keys: one_of([1, 1, 5], random),
        timeouts: one_of([1, 5, 20], random),
        lies: 0,
        tick: 1,
    };
    let text = refusing(&mut Random(random.u64(..)), shape);
    Drawn { text, model: Model::Linearizable, shape: format!("{shape:?}") }
}

fn late_locks(random: &mut Rng) -> Drawn {
    let simulation = &mut Random(random.u64(..));
    let shape = Locking {
        processes: between(2, 20, random),
        timeouts: one_of([10, 50, 100], random),
        unit: Some(1),
        repeats: false,
        ..Locking::any(simulation, between(5_000, 200_000, random) as i64)
    };
    let model = one_of([Model::Release, Model::Entry], random);
    Drawn { text: locked(simulation, shape), model, shape: format!("{shape:?}") }
}

/// Checks so many workloads of each shape, and returns whether no verdict was wrong.
pub(super) fn run(count: usize, arguments: &Arguments) -> bool {
    table::title(&format!("Census: {count} random workloads with timeouts, seed {}", arguments.seed));
    let shapes = [("refused cas", refused_cas as fn(&mut Rng) -> Drawn), ("timed-out locks", late_locks)];
    let (mut seeds, mut rows, mut is_right) = (Rng::with_seed(arguments.seed), Vec::new(), true);

    for (name, draw) in shapes {
        let mut random = seeds.fork();
        if !arguments.wants(name) {
            continue;
        }

        let mut costs = Vec::new();
        for Drawn { text, model, shape } in std::iter::repeat_with(|| draw(&mut random)).take(count) {
            let file =
                Temporary::new("jsonl", |out| out.write_all(text.as_bytes()).expect("room for a file"));
            let cost = judge_file(file.path(), Some(model), arguments);
            if cost.verdict != "consistent" {
                println!("{}, expected consistent: {model} of {shape}", cost.verdict);
                is_right &= !cost.is_known();
            }
            costs.push(cost);
        }
        rows.push((name, costs));
    }

    summarise("shape", rows);
    is_right
}

/// Prints how the time of a job with a report and a checkpoint grows with its files.
pub(super) fn many_files(arguments: &Arguments) {
    if !arguments.wants("many files") {
        return;
    }
    table::title("Census: a job of short histories, with an HTML report and a checkpoint");
    let (folder, random) = (tempfile::tempdir().expect("a folder"), &mut Random(arguments.seed));
    let runs = folder.path().join("runs");
    std::fs::create_dir(&runs).expect("a folder");

    for (written, files) in [(0, 10_000), (10_000, 100_000)] {
        for number in written..files {
            let lies = if number % 10 == 0 { 100 } else { 0 };
            let text =
                refusing(random, Refusing { length: 20, clients: 3, keys: 1, timeouts: 5, lies, tick: 1 });
            std::fs::write(runs.join(format!("{number}.jsonl")), text).expect("room for a file");
        }

        let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
        command.args(["check", "runs", "--report", "report.html", "--checkpoint", &format!("{files}.saved")]);
        command.current_dir(folder.path()).stdout(Stdio::null()).stderr(Stdio::null());
        let started = Instant::now();
        assert_eq!(command.status().expect("the program starts").code(), Some(1), "some files are violated");
        println!("{files:9} files {:>9}", table::seconds(started.elapsed()));
    }
}
