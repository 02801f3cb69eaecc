//! Checks each file in the arguments, and prints the seconds and whether it passed.

use std::time::Instant;
use tribunal::{Check, Model, Verdict};

fn main() {
    for path in std::env::args().skip(1) {
        let start = Instant::now();
        let report = Check::new(Model::Linearizable).file(&path);
        std::hint::black_box(report.to_string());

        let passed = report.results().all(|result| result.verdict() == Verdict::Consistent);
        println!("{} {passed}", start.elapsed().as_secs_f64());
    }
}
