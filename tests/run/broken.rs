//! The table of broken stores: each request of each workload, with each flaw. `--nocapture` prints the rates.
//!
//! Every row is tried with one seed, and with ten if that misses. `TRIBUNAL_CASES=10` tries ten at once.

mod nodes;
mod stores;

use std::sync::Mutex;
use tribunal_tiers::cases;

/// Runs mostly wait, so several go at a time.
const THREADS: usize = 4;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Flaw {
    IgnoresCondition,
    DropsEffect,
    /// The request takes effect again a little later, as after a retry.
    AppliesTwice,
    AnswersFromOldState,
    NeverAnswers,
}

impl Flaw {
    /// The flaws that a request can have, by whether it has a `c`ondition, an `e`ffect and a `r`esult that depends on the state.
    fn of(parts: &str) -> impl Iterator<Item = Self> {
        let all = [
            ("c", Self::IgnoresCondition),
            ("e", Self::DropsEffect),
            ("e", Self::AppliesTwice),
            ("r", Self::AnswersFromOldState),
            ("", Self::NeverAnswers),
        ];
        all.into_iter().filter(move |(part, _)| parts.contains(part)).map(|(_, flaw)| flaw)
    }
}

/// A workload, a request, and its flaw.
type Row = (&'static str, &'static str, Flaw);

/// Asserts that each row is caught in 9 of 10 seeds, and that a `harmless` one and a correct store never are.
fn assert_table(
    requests: &[(&'static str, &'static str, &'static str)],
    harmless: &[Row],
    is_caught: fn(Row, usize) -> bool,
) {
    let mut rows: Vec<Row> = requests.iter().map(|request| (request.0, "", Flaw::DropsEffect)).collect();
    rows.dedup();
    rows.extend(
        requests.iter().flat_map(|&(workload, request, parts)| {
            Flaw::of(parts).map(move |flaw| (workload, request, flaw))
        }),
    );

    let is_right = |row: Row| {
        let count = |seeds: usize| ((1..=seeds).filter(|&seed| is_caught(row, seed)).count(), seeds);
        let is_harmless = row.1.is_empty() || harmless.contains(&row);
        let (caught, seeds) = match count(cases(1, 1)) {
            (0, 1) if !is_harmless => count(10),
            counted => counted,
        };

        println!("{row:?}: {caught} of {seeds}");
        if is_harmless { caught == 0 } else { caught * 10 >= seeds * 9 }
    };

    let rows = Mutex::new(rows);
    let wrong_rows = || {
        std::iter::from_fn(|| rows.lock().unwrap().pop()).filter(|&row| !is_right(row)).collect::<Vec<_>>()
    };
    let wrong = std::thread::scope(|scope| {
        [(); THREADS].map(|()| scope.spawn(wrong_rows)).map(|thread| thread.join().unwrap())
    });
    assert_eq!(wrong.concat(), []);
}
