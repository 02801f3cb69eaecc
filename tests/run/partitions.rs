//! Partitions between servers. They listen only inside the namespaces of their run.

use crate::support::{Lab, ROOT, program};
use std::process::Command;

fn etcd() -> Lab {
    program("etcd");
    let mut lab = Lab::new();
    lab.example = Some("etcd.sh");
    lab.share(&["--op-timeout", "300ms", "--start-timeout", "10m"]);
    lab
}

#[test]
#[ignore = "needs etcd, ip, network namespaces, FUSE"]
fn etcd_is_linearizable_under_partitions_and_power_losses() {
    let faults = "--fault split,one-way,power-loss-all --overlap --fault-interval 300ms";
    let ran = etcd().passes(&format!("--rate 300 {faults}"), &[]);
    assert!(
        ran.history.contains("split servers ") && ran.history.contains("one-way: no packets from server ")
    );
}

#[test]
#[ignore = "needs etcd, ip, network namespaces"]
fn an_isolated_member_of_etcd_serves_stale_serializable_reads() {
    let words =
        "faults=2 operations=50 --fault-interval 500ms --rate 300 --fault isolate --isolation serializable";
    etcd().finds(words, &[], "isolate server ");
}

/// A server that greets all servers again and again, and logs whom it has heard in each round.
const GOSSIP: &str = r#"
import os, socket, time
own = os.environ["TRIBUNAL_ADDRESS"]
link = socket.socket(type=socket.SOCK_DGRAM)
link.bind((own, 7000))
link.setblocking(False)
while True:
    for peer in os.environ["TRIBUNAL_PEERS"].split():
        link.sendto(b"", (peer, 7000))
    heard = set()
    for _ in range(4):
        time.sleep(0.01)
        try:
            while True:
                heard.add(link.recvfrom(1)[1][0][-1])
        except BlockingIOError:
            pass
    with open(own, "a") as log:
        print("".join(sorted(heard)), file=log)
"#;

#[test]
#[ignore = "needs python3, ip, network namespaces"]
fn a_partition_cuts_the_servers_that_it_names() {
    let mut lab = Lab::new();
    std::fs::write(lab.path().join("gossip.py"), GOSSIP).unwrap();
    (0..3).for_each(|_| lab.share(&["--start", "exec python3 -S gossip.py"]));
    lab.share(&["--clients", "2", "--", "python3", "-S", &format!("{ROOT}/tests/run/adapter.py"), "none"]);

    // A server that is late also goes unheard, but not for several rounds while its peers keep their pace.
    let is_cut_off = |server: usize| {
        let log =
            std::fs::read_to_string(lab.path().join(format!("198.51.100.{server}"))).unwrap_or_default();
        let alone = format!("{server}\n").repeat(5);
        log.split_once("123\n")
            .and_then(|(_, rest)| rest.split_once(&format!("\n{alone}")))
            .is_some_and(|(_, rest)| rest.contains("123\n"))
    };
    let is_shown = |history: &str| {
        (1..=3).any(|server| history.contains(&format!("isolate server {server}")) && is_cut_off(server))
    };

    let words = "-m linearizable faults=2 operations=30 --rate 100 --fault isolate --fault-interval 700ms";
    let ran = lab.until(words, &[], |ran| ran.code != 4 && is_shown(&ran.history));
    ran.assert(0, "consistent");
    assert!(is_shown(&ran.history), "{}", ran.text);
}

#[test]
fn a_partition_needs_servers_and_their_addresses() {
    let lab = Lab::new();
    lab.run("sqlite:test.db --fault split --start true").assert(2, "two servers of --start");
    lab.run("sqlite:test.db --fault bridge --start true --start true").assert(2, "three servers of --start");
    lab.run("sqlite:test.db --fault split --start true --start true").assert(2, "private network");
}

#[test]
#[ignore = "needs unshare, mount, user namespaces"]
fn a_machine_that_cannot_do_a_fault_says_so_before_any_server_starts() {
    // The restrictions hold only inside these namespaces.
    let restrict = "mount -t tmpfs none /dev && echo 0 >/proc/sys/user/max_net_namespaces";
    let script = format!(r#"{restrict} && touch /dev/null && exec "$@""#);

    let lab = Lab::new();
    for (fault, advice) in
        [("power-loss", "needs access to /dev/fuse"), ("isolate", "either root or user namespaces")]
    {
        let run = lab.command(
            &format!("--fault {fault}"),
            &["--start", "touch up", "--start", "touch up", "--", "true"],
        );
        let mut command = Command::new(program("unshare"));
        command.args(["-Urm", "sh", "-c", &script, "sh"]);
        command.arg(run.get_program()).args(run.get_args()).current_dir(lab.path()).env("TMPDIR", lab.path());

        lab.ran(&command.output().unwrap()).assert(2, advice);
        assert_eq!(std::fs::read_dir(lab.path()).unwrap().count(), 0);
    }
}
