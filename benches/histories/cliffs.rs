//! Cliffs: how repeated values, a coarse clock, lost answers and a violation each affect the time of a check.
//!
//! There is one row per data type and kind of recording, and one column per size. A cell shows the seconds of a check, or why
//! there is no verdict. All histories have ten clients that are always busy. `--only queue` keeps the rows of one data type.

use super::arguments::Arguments;
use super::case::{Temporary, judge_file};
use super::coarse::coarse;
use super::table;
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_corpus::{Generate, Values, Violation, generate};
use tribunal_formats::{Format, write};

/// The data types, with the violations that can be planted.
const TYPES: [(SpecKind, &[Violation]); 10] = [
    (SpecKind::Register, &[Violation::StaleRead, Violation::ThinAir]),
    (SpecKind::Counter, &[Violation::WrongCount]),
    (SpecKind::Set, &[Violation::FlippedAnswer]),
    (SpecKind::Queue, &[Violation::SwappedRemovals, Violation::DuplicateRemoval]),
    (SpecKind::Stack, &[Violation::SwappedRemovals, Violation::DuplicateRemoval]),
    (SpecKind::PriorityQueue, &[Violation::SwappedRemovals, Violation::DuplicateRemoval]),
    (SpecKind::AppendList, &[Violation::Reordered]),
    (SpecKind::Mutex, &[Violation::DoubleHold]),
    (SpecKind::Semaphore, &[Violation::UnpairedRelease]),
    (SpecKind::MultiRegister, &[Violation::StaleRead, Violation::ThinAir]),
];

/// Seeds that are tried for a history in which a violation can be planted.
const SEEDS: u64 = 5;

/// Runs the benchmark.
pub(crate) fn run(arguments: &Arguments) {
    table::title("Cliffs: linearizable, ten busy clients; seconds of a check");
    let sizes: &[usize] = if arguments.full { &[1_000, 10_000, 100_000] } else { &[1_000, 10_000] };
    let heads: Vec<String> = sizes.iter().map(|size| format!("{size:>18}")).collect();
    println!("{:58}{}", "data type, values, clock, outcomes", heads.concat());
    for (kind, violations) in TYPES {
        for (values, said_values) in [(Values::Unique, "unique"), (Values::Few(10), "ten values")] {
            for (is_coarse, clock) in [(false, "fine"), (true, "coarse")] {
                for (info, outcomes) in [(0.0, "known"), (0.02, "2 % unknown")] {
                    for (planted, verdict) in [(&[][..], "valid"), (violations, "violated")] {
                        let name = format!("{kind}, {said_values}, {clock}, {outcomes}, {verdict}");
                        if arguments.wants(&name) {
                            let options = Generate { processes: 10, values, info, ..Generate::new(kind) };
                            row(&name, &options, planted, is_coarse, sizes, arguments);
                        }
                    }
                }
            }
        }
    }
}

/// Prints a row, up to the first size without a verdict.
fn row(
    name: &str,
    options: &Generate,
    planted: &[Violation],
    is_coarse: bool,
    sizes: &[usize],
    arguments: &Arguments,
) {
    let mut cells = String::new();
    for &operations in sizes {
        let options = Generate { operations, ..options.clone() };
        let Some(history) = make(&options, planted) else {
            cells += &format!("{:>18}", "–");
            continue;
        };
        let file = if is_coarse { coarsely(&history) } else { Temporary::native(&history) };
        let cost = judge_file(file.path(), Some(Model::Linearizable), arguments);
        let known = cost.is_known();
        cells += &format!("{:>18}", if known { table::seconds(cost.check) } else { cost.verdict });
        if !known {
            break;
        }
    }
    println!("{name:58}{cells}");
}

/// A history with one of these violations, or without any; `None` if none can be planted.
fn make(options: &Generate, planted: &[Violation]) -> Option<History> {
    let seeds = (0..SEEDS).map(|seed| options.seed + seed);
    let with = |violation| {
        let mut made = seeds.clone().map(|seed| generate(&Generate { seed, violation, ..options.clone() }));
        made.find_map(Result::ok)
    };
    match planted {
        [] => with(None),
        _ => planted.iter().find_map(|&violation| with(Some(violation))),
    }
    .map(|generated| generated.history)
}

/// The history as a coarse clock would have recorded it.
fn coarsely(history: &History) -> Temporary {
    let mut text = Vec::new();
    write(history, Format::Native, &mut text).expect("room for a history");
    let text = coarse(&String::from_utf8(text).expect("a text"));
    Temporary::new("jsonl", |out| out.write_all(text.as_bytes()).expect("room for a temporary file"))
}
