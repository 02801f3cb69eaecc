//! `--adapter sql` and `--forms` in the workloads under load.

use crate::scenarios::{duckdb, sqlite_with};
use crate::support::{Lab, WORKLOADS};
use serde_json::Value;
use std::collections::BTreeSet;

fn requests(lab: &Lab) -> Vec<Value> {
    lab.read("requests.jsonl").lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn statements(lab: &Lab) -> String {
    requests(lab).iter().map(|request| format!("{}\n", request["sql"].as_str().unwrap())).collect()
}

#[test]
#[ignore = "needs python3"]
fn every_workload_runs_through_an_adapter_that_takes_sql() {
    let lab = sqlite_with("none");
    lab.passes_each(&WORKLOADS, "--clients 3 --rate 300 operations=60");

    let requests = requests(&lab);
    let ids: BTreeSet<u64> = requests.iter().map(|request| request["id"].as_u64().unwrap()).collect();
    assert_eq!(ids.len(), requests.len());
    for request in &requests {
        assert!(
            request.as_object().unwrap().len() == 3
                && request["session"].is_u64()
                && request["sql"].is_string()
        );
    }
    assert!(statements(&lab).lines().last().unwrap().starts_with("DROP TABLE"));
}

#[test]
#[ignore = "needs python3"]
fn a_reply_that_lacks_its_result_ends_the_run() {
    let lab = sqlite_with("omits-changed");
    for workload in ["register", "scenarios"] {
        lab.run(&format!("--workload {workload}")).assert(2, r#"expected "changed""#);
    }
}

#[test]
#[ignore = "needs python3"]
fn forms_change_the_statements_only_if_they_are_asked_for() {
    let lab = sqlite_with("none");
    let signs = ["WHERE s = ", "BETWEEN", "SAVEPOINT", "DO NOTHING", "\nUPDATE "];
    let words = "--clients 3 --rate 300 operations=150 -m strict-serializable";

    for workload in ["list-append", "rw-register"] {
        lab.passes(&format!("--workload {workload} {words}"), &[]);
        assert!(signs.iter().all(|sign| !statements(&lab).contains(sign)));

        let ran = lab.passes(&format!("--workload {workload} {words} --forms all"), &[]);
        ran.assert(0, "skipped: for-update (the store lacks it)");
        assert!(signs.iter().all(|sign| statements(&lab).contains(sign)));
    }

    let lab = sqlite_with("savepoint-keeps-writes");
    lab.finds(&format!("{words} --forms savepoint"), &[], "ROLLBACK TO SAVEPOINT p");
}

#[test]
#[ignore = "needs duckdb"]
fn duckdb_runs_a_workload_under_load() {
    let lab = duckdb();
    lab.passes(
        "--workload bank --clients 3 --rate 100 operations=60 --op-timeout 1m -m snapshot-isolation",
        &[],
    );
}
