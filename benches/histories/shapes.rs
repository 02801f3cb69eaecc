//! The core models as the clients, the keys and the sessions each grow tenfold, and tenfold again.

use super::arguments::Arguments;
use super::sessions::in_sessions;
use super::stores::{MODELS, fastest, record, total};
use super::table;
use tribunal_checker::spec::SpecKind;
use tribunal_corpus::Generate;

/// A title, and the numbers of concurrent clients, of keys, and of sessions in all.
const SHAPES: [(&str, usize, usize, usize); 8] = [
    ("plain", 16, 20, 16),
    ("160 clients", 160, 20, 160),
    ("1600 clients", 1600, 20, 1600),
    ("200 keys", 16, 200, 16),
    ("2000 keys", 16, 2000, 16),
    ("500 sessions", 16, 20, 500),
    ("5000 sessions", 16, 20, 5000),
    ("and 2000 keys", 16, 2000, 5000),
];

/// Runs the benchmark.
pub(crate) fn run(arguments: &Arguments) {
    let operations = if arguments.full { 1_000_000 } else { 100_000 };
    table::title(&format!("Shapes: {operations} operations, unique values; seconds to read and check"));
    print_row("model", SHAPES.map(|shape| shape.0.into()));

    for model in MODELS.into_iter().filter(|model| arguments.wants(&model.to_string())) {
        let measure = |(_, processes, keys, sessions): (&str, usize, usize, usize)| {
            let store = Generate { model, processes, keys, ..Generate::new(SpecKind::Register) };
            let mut file = record(&store, operations);
            if sessions > processes {
                file = in_sessions(file, operations / sessions);
            }

            let cost = fastest(&file, model, arguments);
            if cost.verdict == "consistent" { table::seconds(total(&cost)) } else { cost.verdict }
        };
        print_row(&model.to_string(), SHAPES.map(measure));
    }
}

fn print_row(name: &str, cells: [String; SHAPES.len()]) {
    println!("{name:16} {}", cells.map(|cell| format!("{cell:>14}")).join(" "));
}
