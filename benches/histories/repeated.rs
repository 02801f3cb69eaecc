//! Linearizability of a register whose clients write the same five values again and again.

use super::arguments::Arguments;
use super::case::series;
use super::table;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind::Register;
use tribunal_corpus::{Generate, Values, Violation};

/// Sizes, up to the first that is not decided in time.
const SIZES: [usize; 4] = [1_000, 10_000, 100_000, 1_000_000];

/// Runs the benchmark.
pub(crate) fn run(arguments: &Arguments) {
    table::title("Repeated values: linearizable, one register, five values, clients always busy");
    table::head("changes, clients, history");
    for (changes, cas, info) in
        [("writes", 0.0, 0.0), ("30 % cas", 0.3, 0.0), ("2 % of unknown outcome", 0.0, 0.02)]
    {
        for processes in [10, 20, 40] {
            // Operations that may take effect at any time leave no place for a stale read.
            for violation in
                [None, Some(Violation::StaleRead)].into_iter().take(if info == 0.0 { 2 } else { 1 })
            {
                let kind = violation.map_or("valid", Violation::name);
                let values = Values::Few(5);
                let options =
                    Generate { processes, cas, info, values, violation, at: 0.9, ..Generate::new(Register) };
                series(
                    &format!("{changes}, {processes}, {kind}"),
                    &options,
                    Model::Linearizable,
                    &SIZES,
                    arguments,
                );
            }
        }
    }
}
