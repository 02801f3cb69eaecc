//! Adapters, SQL scripts and Maelstrom nodes that were written for a release still run.

use crate::deltas::Release;
use crate::{command, releases};
use std::fs;
use std::path::Path;
use std::process::Output;
use tempfile::TempDir;

/// No seed decides how clients interleave, so a run that proves too little is repeated at most this often.
const ATTEMPTS: usize = 20;

/// The file of an adapter, and the options for its protocol.
type Adapter = (&'static str, &'static [&'static str]);

const PLAIN: Adapter = ("adapter.py", &[]);
const SHARED: Adapter = ("shared_adapter.py", &["--adapter", "shared"]);
const SQL: Adapter = ("sql_adapter.py", &["--adapter", "sql", "--dialect", "sqlite"]);

/// The folders of the releases that have this program.
fn releases_with(program: &str) -> Vec<TempDir> {
    let has_program = |release: &&Release| release.file(format!("run/{program}")).is_some();
    let found = Vec::from_iter(releases().iter().filter(has_program).map(Release::rebuild));
    assert!(!found.is_empty(), "the adapters were found");
    found
}

/// Ends a run after this many operations. Its duration only ends one that is stuck.
fn run_by_count(folder: &Path, arguments: &[&str], operations: u32) -> Output {
    command(folder).args(arguments).env("TRIBUNAL_TEST_OPERATIONS", operations.to_string()).output().unwrap()
}

/// Runs the release's adapter until the exit code is `expected`. Only the code `tolerated` and a vacuous run may come before.
fn assert_exit(
    release: &Path,
    (file, protocol): Adapter,
    options: &[&str],
    mode: &str,
    expected: i32,
    tolerated: Option<i32>,
) {
    let path = |name: &str| release.join("run").join(name).display().to_string();
    let (config, adapter) = (path("options.toml"), path(file));

    for seed in 1..=ATTEMPTS {
        let seed = format!("--seed={seed}");
        let arguments = [
            &["run", "--config", &config, &seed, "--duration=2m"],
            protocol,
            options,
            &["--", "python3", "-SB", &adapter, mode],
        ]
        .concat();

        let scratch = tempfile::tempdir().unwrap();
        let ran = run_by_count(scratch.path(), &arguments, 100);
        let history = fs::read_to_string(scratch.path().join("history.jsonl")).unwrap_or_default();
        let said = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();

        // The adapter ends at a request that it does not know, which gives an unknown outcome.
        assert!(!history.contains(r#""outcome":"info""#), "{arguments:?}: {said}\n{history}");
        if ran.status.code() == Some(expected) {
            assert!(history.contains(r#""process""#), "{arguments:?}: the history is kept");
            return;
        }
        assert!([Some(4), tolerated].contains(&ran.status.code()), "{arguments:?}: {}: {said}", ran.status);
    }
    panic!("{adapter} {mode} {options:?} never exited with {expected}");
}

#[test]
#[ignore = "needs python3"]
fn a_released_adapter_runs_every_released_workload() {
    for (adapter, lacking) in [(PLAIN, "scenarios"), (SHARED, "scenarios"), (SQL, "log")] {
        for release in releases_with(adapter.0) {
            let flags = fs::read_to_string(release.path().join("flags.txt")).unwrap();
            let workloads =
                flags.lines().find_map(|line| line.strip_prefix("run --workload ")).expect("a list");
            for workload in workloads.split(' ').filter(|workload| ![lacking, "watch"].contains(workload)) {
                let mut options = vec!["--workload", workload];
                options.extend((workload == "scenarios").then_some("--scenarios=10"));
                assert_exit(release.path(), adapter, &options, "correct", 0, None);
            }
        }
    }
}

#[test]
#[ignore = "needs python3"]
fn lost_updates_behind_a_released_adapter_are_found() {
    for adapter in [PLAIN, SHARED] {
        for release in releases_with(adapter.0) {
            assert_exit(
                release.path(),
                adapter,
                &["--workload", "set", "--skip-warm-up"],
                "lossy",
                1,
                Some(0),
            );
        }
    }
}

/// Runs a command once with a correct program, and once with a lossy one.
fn assert_told_apart(arguments: &[&str]) {
    for (mode, code) in [("correct", 0), ("lossy", 1)] {
        let scratch = tempfile::tempdir().unwrap();
        let ran = run_by_count(scratch.path(), &[arguments, &[mode]].concat(), 200);
        let said = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
        assert_eq!(ran.status.code(), Some(code), "{arguments:?} {mode}: {said}");
    }
}

#[test]
#[ignore = "needs python3"]
fn released_scripts_keep_their_verdicts() {
    for release in releases_with(SQL.0) {
        for script in ["saved/1.sql", "written.sql"] {
            let [script, adapter] =
                [script, SQL.0].map(|name| release.path().join("run").join(name).display().to_string());
            let options = ["run", "--replay", &script, "--scenarios=2", "--op-timeout=2m"];
            assert_told_apart(&[&options, SQL.1, &["--", "python3", "-S", &adapter]].concat());
        }
    }
}

#[test]
#[ignore = "needs python3"]
fn a_released_maelstrom_node_keeps_its_verdicts() {
    let options = "maelstrom test --node-count=2 --concurrency=2n --time-limit=120 --rate=100 --seed=1 --op-timeout=60 --start-timeout=120";
    for release in releases_with("node.py") {
        let node = release.path().join("run/node.py").display().to_string();
        assert_told_apart(&Vec::from_iter(options.split(' ').chain(["--bin", &node])));
    }
}
