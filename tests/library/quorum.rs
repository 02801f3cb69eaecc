//! `quorum::check` says what `tribunal quorum` says.

mod guarantees;
mod register;

use std::process::{Command, Output};
use tribunal::quorum::check;
use tribunal_quorum::MAX_REPLICAS;

fn program(n: u64, r: u64, w: u64, format: &str) -> Output {
    let arguments = format!("quorum -n {n} -r {r} -w {w} --format {format}");
    Command::new(env!("CARGO_BIN_EXE_tribunal")).args(arguments.split(' ')).output().expect("the program")
}

#[test]
#[ignore = "slow: checks many configurations"]
fn small_configurations_get_the_reports_of_the_program() {
    for n in 1..=5 {
        for (r, w) in (1..=n).flat_map(|r| (1..=n).map(move |w| (r, w))) {
            let report = check(n, r, w).unwrap();
            assert_eq!(report.is_safe(), r + w > n && 2 * w > n, "{report}");

            let human = program(n, r, w, "human");
            assert_eq!(report.to_string(), String::from_utf8_lossy(&human.stdout));
            assert_eq!(report.is_safe(), human.status.success(), "{report}");

            let json = String::from_utf8(program(n, r, w, "json").stdout).unwrap();
            assert_eq!(serde_json::to_string(&report).unwrap(), json.trim_end());
        }
    }
}

#[test]
fn impossible_sizes_get_the_errors_of_the_program() {
    let zero = [(0, 0, 0), (0, 1, 1), (3, 0, 2), (3, 2, 0)];
    let above_n = [(3, 4, 2), (3, 2, 4), (3, u64::MAX, u64::MAX)];
    let huge = [(MAX_REPLICAS as u64 + 1, 1, 1), (u64::MAX, 1, 1)];

    for (n, r, w) in zero.into_iter().chain(above_n).chain(huge) {
        let error = check(n, r, w).unwrap_err().to_string();
        let output = program(n, r, w, "human");

        assert_eq!(output.status.code(), Some(2), "{error}");
        assert!(String::from_utf8_lossy(&output.stderr).contains(&error), "{error}: {output:?}");
    }
}
