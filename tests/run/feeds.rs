//! The workloads `log` and `watch`, on real servers and through adapters.

use crate::adapters::adapter;
use crate::servers::{self, shell};
use crate::support::{Lab, program, wait_for};

const WITH_FAULTS: &str = "faults=2 --op-timeout 500ms --fault-interval 250ms";

/// A lab with the example for NATS. `NATS_PYTHON` may name the interpreter that has its package.
fn jetstream() -> Lab {
    program("nats-server");
    let mut lab = Lab::new();
    lab.example = Some("jetstream.sh");
    lab
}

#[test]
#[ignore = "needs redis-server"]
fn redis_streams_lose_records_only_without_the_append_only_file() {
    let mut lab = Lab::new();
    let server = servers::redis(&lab, "--appendonly yes --appendfsync always");
    server.add_to(&mut lab);

    let ran = lab.passes(&format!("--workload log --fault kill,cut --value-size 100 {WITH_FAULTS}"), &[]);
    assert!(ran.history.contains(r#""event":"crash""#) && !ran.text.contains("never polled"), "{}", ran.text);
    lab.check("").assert(0, "consistent");

    let mut lab = Lab::new();
    servers::redis(&lab, "--save ''").add_to(&mut lab);
    lab.finds("--workload log --fault kill", &[], "VIOLATED").assert(1, "");
    lab.check("").assert(1, "VIOLATED");
}

#[test]
#[ignore = "needs nats-server, nats-py"]
fn jetstream_survives_a_kill() {
    jetstream().passes("--fault kill --rate 300 faults=2 operations=50", &[]);
}

#[test]
#[ignore = "needs nats-server, nats-py, FUSE"]
fn jetstream_loses_records_in_a_power_loss() {
    jetstream().finds("--fault power-loss --rate 300 operations=50", &[], "power-loss ").assert(1, "");
}

#[test]
#[ignore = "needs python3"]
fn an_adapter_has_logs_and_must_give_their_offsets() {
    let lab = adapter("none");
    lab.passes_each(&["log"], "");
    lab.run("--workload log -m sequential").assert(2, "has only the model linearizable");
    lab.run("--workload watch").assert(2, "needs a URL of etcd");

    adapter("no-offset").run("--workload log").assert(2, r#"an integer from 0 on in "offset""#);
    let lab = adapter("polls-from-0");
    lab.until("--workload log --keys 1", &[], |ran| ran.code == 2).assert(2, "the adapter is probably wrong");
}

#[test]
#[ignore = "needs etcd"]
fn watches_of_etcd_survive_kills_and_cuts() {
    let mut lab = Lab::new();
    let members = servers::etcd(&lab, 3);
    members.iter().for_each(|member| member.add_to(&mut lab));

    let ran = lab.passes(&format!("--workload watch --deletes --fault kill,cut {WITH_FAULTS}"), &[]);
    assert!(ran.history.contains(r#""PrevValue":"#), "{}", ran.text);
    lab.check("").assert(0, "consistent");
}

#[test]
#[ignore = "needs etcd, curl"]
fn etcd_is_not_blamed_for_its_past_for_compaction_or_for_other_writers() {
    let mut lab = Lab::new();
    let (members, curl) = (servers::etcd(&lab, 1), program("curl"));
    let _running = members[0].start();
    lab.share(&[&members[0].url, "--workload", "watch", "--heal-command", "true"]);

    let call = |method: &str, body: &str| {
        let url = format!("http://127.0.0.1:{}/v3/kv/{method}", members[0].port);
        format!("{} -s --noproxy '*' {url} -d \"{body}\"", curl.display())
    };
    let put = call("put", r#"{\"key\":\"eA==\"}"#);
    wait_for("etcd", || shell(&format!("{put} || true")).contains("header"));

    let revision =
        format!(r#"{} | sed 's/.*"revision":"\([0-9]*\)".*/\1/'"#, call("range", r#"{\"key\":\"eA==\"}"#));
    let compact = format!("r=$({revision}); {} >>compactions", call("compaction", r#"{\"revision\":$r}"#));
    lab.passes("faults=2 --fault-interval 200ms", &["--fault-command", &compact]);
    assert!(lab.read("compactions").contains("header"));

    let ran = lab.run_with("--duration 1m --fault-interval 50ms", &["--fault-command", &put]);
    ran.assert(2, "a cluster that nobody else writes to");
}
