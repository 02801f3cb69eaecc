//! What an adapter is told, and what it may ask for.

use crate::adapters::{adapter, assert_all_ended};
use crate::support::{Lab, ROOT, program};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;

/// The variables of each process that was started.
fn environments(lab: &Lab) -> Vec<Value> {
    let files = std::fs::read_dir(lab.path().join("store")).unwrap().map(|file| file.unwrap().path());
    let files = files.filter(|file| file.file_name().unwrap().to_string_lossy().starts_with("pid-"));
    files.filter_map(|file| serde_json::from_slice(&std::fs::read(file).unwrap()).ok()).collect()
}

#[test]
#[ignore = "needs python3"]
fn an_adapter_learns_its_client_node_level_and_folder() {
    let lab = adapter("none");
    let commands = [
        "--setup",
        r#"test ! -e store && test -z "$(ls -A "$TRIBUNAL_DIR")" && touch "$TRIBUNAL_DIR/data" && echo "$TRIBUNAL_DIR" >> log"#,
        "--teardown",
        r#"ls "$TRIBUNAL_DIR" >> log"#,
    ];
    lab.run_with("-m linearizable --node a --node b --isolation repeatable-read", &commands);

    let log = lab.read("log");
    let folder = log.strip_suffix("\ndata\n").unwrap();
    assert!(Path::new(folder).is_absolute() && !Path::new(folder).exists());

    let told = |variables: &Value| {
        ["CLIENT", "NODE", "ISOLATION", "DIR"]
            .map(|name| variables[format!("TRIBUNAL_{name}")].as_str().unwrap().to_owned())
    };
    let expected = [("0", "a"), ("1", "b"), ("2", "a")];
    assert_eq!(
        environments(&lab).iter().map(told).collect::<BTreeSet<_>>(),
        expected.map(|(client, node)| [client, node, "repeatable-read", folder].map(String::from)).into()
    );
}

#[test]
#[ignore = "needs python3"]
fn a_setup_that_fails_ends_the_run_and_is_torn_down() {
    let lab = adapter("none");
    let ran = lab.run_with("", &["--setup", "exit 5", "--teardown", "touch done"]);
    ran.assert(2, "the command of --setup failed (exit status: 5)");
    assert!(lab.path().join("done").exists() && !lab.path().join("store").exists());
}

#[test]
#[ignore = "needs python3"]
fn a_shared_adapter_is_one_process_that_repeats_the_id() {
    let lab = adapter("none");
    let ran = lab.run("--adapter shared -m linearizable --op-timeout 1m");
    assert!(ran.text.contains("consistent") && environments(&lab).len() == 1, "{}", ran.text);
    assert_all_ended(&lab);

    adapter("no-id").run("--adapter shared").assert(2, r#"a reply needs the "id""#);
}

#[test]
#[ignore = "needs python3"]
fn a_kill_reaches_the_store_inside_an_adapter() {
    let words = "--adapter shared --fault kill faults=2 operations=50 --fault-interval 300ms --rate 400";
    let lab = adapter("volatile");
    let ran = lab.finds(&format!("{words} --workload set -m durable-linearizable"), &[], "VIOLATED");
    assert!(ran.history.contains(r#""event":"crash""#) && !ran.text.contains("crashed"), "{}", ran.text);
    assert_all_ended(&lab);
}

#[test]
#[ignore = "needs python3"]
fn the_example_of_an_embedded_store_survives_kills() {
    let python = program("python3");
    let example = format!("{ROOT}/examples/adapters/embedded.py");
    assert!(std::fs::read_to_string(&example).unwrap().lines().count() <= 40);

    let words = "--workload list-append --adapter shared --fault kill -m strict-serializable --clients 3 faults=3 operations=50 --rate 300 --";
    Lab::new().passes(words, &[python.to_str().unwrap(), &example]).assert(0, "fault");
}

#[test]
#[ignore = "needs python3"]
fn values_may_be_large_and_keys_are_deleted_only_on_request() {
    let lab = adapter("none");
    let has_deletes = |lab: &Lab| lab.read("history.jsonl").contains(r#""f":"delete""#);

    // A request is larger than the buffer of a pipe.
    lab.passes_each(&["register"], "--value-size 70KiB operations=50 --op-timeout 1m");
    let files = std::fs::read_dir(lab.path().join("store")).unwrap();
    assert!(files.flatten().any(|file| file.metadata().unwrap().len() >= 70 << 10) && !has_deletes(&lab));

    for workload in ["register", "conditional-write"] {
        lab.passes_each(&[workload], "--deletes");
        assert!(has_deletes(&lab));
    }
}

#[test]
fn an_option_that_cannot_apply_is_an_error() {
    let lab = Lab::new();
    for (words, message) in [
        ("sqlite:test.db --deletes", "needs the workload register"),
        ("sqlite:test.db --workload bank --value-size 1KiB", "takes no --value-size"),
        ("sqlite:test.db --value-size 1GiB", "the limit is 16MiB"),
        ("sqlite:test.db --node a", "need an adapter"),
        ("sqlite:test.db --adapter shared", "need an adapter"),
    ] {
        lab.run(words).assert(2, message);
    }
    assert_eq!(std::fs::read_dir(lab.path()).unwrap().count(), 0);
}
