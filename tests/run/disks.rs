//! Power losses and damaged files. Only the folders that a run has made are touched.

use crate::servers::shell;
use crate::support::{Lab, ROOT, Ran, output_of, port, program, wait_for};
use std::path::Path;
use std::process::Stdio;

const SHORT: &str = "faults=2 operations=100 --fault-interval 400ms --rate 500";

/// Redis with its append-only file in `$TRIBUNAL_DIR`.
fn redis(appendfsync: &str) -> Lab {
    let (server, port) = (program("redis-server").display().to_string(), port());
    let options = format!("--dir $TRIBUNAL_DIR --appendonly yes --appendfsync {appendfsync}");

    let mut lab = Lab::new();
    let command = format!("exec {server} --bind 127.0.0.1 --port {port} {options}");
    lab.share(&[&format!("redis://127.0.0.1:{port}"), "--start", &command, "-m", "linearizable"]);
    lab
}

#[test]
#[ignore = "needs redis-server, FUSE"]
fn redis_loses_unsynced_writes_and_each_report_names_the_fault() {
    let lab = redis("no");
    lab.passes(&format!("{SHORT} --fault kill"), &[]);

    let words = format!("{SHORT} --fault power-loss --report page.html --report bug.md");
    let ran = lab.finds(&words, &[], "these operations: power-loss ");
    assert!(ran.history.contains(r#""event":"crash""#));
    for report in ["page.html", "bug.md"] {
        assert!(lab.read(report).contains("these operations: power-loss "), "{report}");
    }
}

#[test]
#[ignore = "needs redis-server, FUSE"]
fn redis_that_always_syncs_survives_faults_that_overlap() {
    let lab = redis("always");
    let words = "operations=100 --fault-interval 400ms --rate 500 --fault power-loss,pause,delay --overlap";
    let lines = lab.passes(words, &[]).lines();

    let faults = lines.iter().filter(|line| line["event"] == "annotation");
    let spans: Vec<_> = faults.map(|line| (line["time"].as_i64(), line["until"].as_i64())).collect();
    assert!(spans.windows(2).any(|pair| pair[1].0 < pair[0].1), "{spans:?}");
}

#[test]
#[ignore = "needs python3, FUSE"]
fn an_embedded_sqlite_is_durable_only_if_it_syncs_each_commit() {
    let adapter = format!("{ROOT}/examples/adapters/embedded.py");
    let words =
        format!("{SHORT} --workload list-append --adapter shared --fault power-loss -m strict-serializable");

    Lab::new().passes(&words, &["--", "python3", "-S", &adapter, "FULL"]);
    Lab::new().finds(&words, &["--", "python3", "-S", &adapter, "NORMAL"], ": power-loss ");
}

#[test]
#[ignore = "needs postgres, setpriv, FUSE"]
fn postgresql_survives_power_losses() {
    let mut lab = Lab::new();
    lab.example = Some("postgres.sh");
    lab.passes(&format!("{SHORT} --fault power-loss --start-timeout 10m"), &[]);
}

/// One power loss on the store of journal.py.
fn journal(habit: &str, words: &str) -> Ran {
    let words = format!("--rate 200 --clients 3 --adapter shared --fault power-loss -m linearizable {words}");
    let adapter = ["--", "python3", "-S", &format!("{ROOT}/tests/run/journal.py"), habit];
    Lab::new().until(&words, &adapter, |ran| ran.code != 4)
}

#[test]
#[ignore = "needs python3, FUSE"]
fn a_power_loss_falls_between_an_early_reply_and_its_sync() {
    journal("after-reply", "faults=3").assert(1, "power-loss during an fsync");
    journal("before-reply", "").assert(0, "consistent");
    journal("dsync", "").assert(0, "consistent");
    journal("never", "").assert(1, "sync and syncfs are invisible");
}

#[test]
#[ignore = "needs python3, FUSE"]
fn a_store_that_does_not_recover_fails_and_keeps_its_files() {
    let ran = journal("never-reopens", "--duration 3s --start-timeout 5s");
    ran.assert(1, "did not recover from the fault `power-loss`");

    let folder = Path::new(ran.text.split_once("kept: ").unwrap().1.split(' ').next().unwrap());
    std::fs::remove_file(folder.join("journal")).unwrap();
    std::fs::remove_dir(folder).unwrap();
}

#[track_caller]
fn finds_no_data(fault: &str) {
    let words = format!("sqlite:test.db -m serializable --fault-interval 50ms --fault {fault}");
    let ran = Lab::new().run_with(&words, &["--start", "exec sleep 600"]);
    ran.assert(4, "found no data; the store must write its files in $TRIBUNAL_DIR");
}

#[test]
#[ignore = "needs FUSE"]
fn a_power_loss_that_finds_no_data_is_no_pass() {
    finds_no_data("power-loss");
}

#[test]
#[ignore = "slow: waits for faults"]
fn corruption_that_finds_no_data_is_no_pass() {
    finds_no_data("corrupt --max-damaged 1");
}

#[test]
#[ignore = "needs cmp"]
fn only_a_minority_is_damaged_and_it_may_refuse_to_start() {
    let server = r#"cd "$TRIBUNAL_DIR"; [ -e data ] || { echo intact >new; mv new data; }
        echo intact | cmp -s - data && exec sleep 600; exit 1"#;
    let mut lab = Lab::new();
    lab.share(&["sqlite:test.db", "-m", "serializable", "--start", server, "--start", server]);
    lab.run("--fault corrupt").assert(2, "--max-damaged 1 allows it");

    lab.share(&["--start", server]);
    for (fault, place) in [("corrupt", "byte "), ("truncate", "data from 7 to ")] {
        let words = format!("operations=30 --rate 100 --fault-interval 400ms --fault {fault}");
        let ran = lab.until(&words, &[], |ran| ran.code != 4 && ran.text.contains("undone"));
        ran.assert(0, "server 3 did not run with a damaged file, which is no violation");
        let mut annotations = ran.history.lines().filter(|line| line.contains("annotation"));
        assert!(annotations.all(|line| line.contains(" server 3") || line.contains("end_of_run")));
        assert!(ran.history.contains(&format!("{fault} server 3: {place}")), "{}", ran.text);
    }
}

#[test]
#[ignore = "slow: waits for faults"]
fn all_servers_die_together() {
    let mut lab = Lab::new();
    lab.share(&["--start", "echo >>one; exec sleep 600", "--start", "echo >>two; exec sleep 600"]);
    let words =
        "sqlite:test.db -m serializable --duration 1h --rate 50 --fault kill-all --fault-interval 300ms";
    let run = lab.command(words, &[]).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();

    let starts = |name| std::fs::read(lab.path().join(name)).map_or(0, |lines| lines.len());
    wait_for("a restart of both", || starts("one") > 1 && starts("two") > 1);
    shell(&format!("kill -INT {}", run.id()));

    let ran = lab.ran(&output_of(run));
    assert!(ran.history.contains(r#""text":"kill-all""#) && ran.history.contains(r#""event":"crash""#));
    lab.run("sqlite:test.db --fault kill-all --overlap").assert(2, "--overlap needs two kinds");
}

#[test]
#[ignore = "needs FUSE"]
fn no_mount_or_folder_is_left_however_a_run_ends() {
    let lab = Lab::new();
    let server = [
        "--start",
        r#"exec 3>"$TRIBUNAL_DIR/open"; echo "$TRIBUNAL_DIR" >new; mv new folder; exec sleep 600"#,
    ];
    let words = "sqlite:test.db -m serializable --duration 1h --rate 200 --fault power-loss";
    let is_mounted = || std::fs::read_to_string("/proc/mounts").unwrap().contains(lab.read("folder").trim());
    let assert_gone = || assert!(!is_mounted() && !Path::new(lab.read("folder").trim()).exists());

    let run = lab.command(words, &server).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    wait_for("the server", || lab.path().join("folder").exists());
    let was_mounted = is_mounted();
    shell(&format!("kill -INT {}", run.id()));
    output_of(run);
    assert!(was_mounted);
    assert_gone();

    lab.run_with(&format!("{words} --history /dev/full"), &server).assert(2, "cannot write the history");
    assert_gone();
}
