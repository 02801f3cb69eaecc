//! The append-only file of a killed server is checked against what the server holds after its restart.

use std::io;
use tribunal_example_protocols::violation;
use tribunal_example_redis::{Client, Disk, Server};

#[test]
#[ignore = "needs redis-server"]
fn a_restart_redoes_the_log_unless_it_is_switched_off() -> io::Result<()> {
    let directory = tempfile::tempdir()?;
    let server = Server::start(directory.path(), Disk::Log)?;
    let mut client = Client::connect(server.address())?;
    (0..6).try_for_each(|value| client.set(["A", "B"][value as usize % 2], value))?;
    drop(server);
    let read = |name| std::fs::read(directory.path().join(name));
    let log = read("appendonlydir/appendonly.aof.1.incr.aof").or_else(|_| read("appendonly.aof"))?;
    for (disk, expected) in [
        (Disk::Log, None),
        (Disk::Nothing, Some("After recovery A is nothing and should be 4: T5 wrote that and committed")),
    ] {
        let server = Server::start(directory.path(), disk)?;
        let mut client = Client::connect(server.address())?;
        let [a, b] = [client.get("A")?, client.get("B")?]
            .map(|value| value.map_or("null".into(), |value| value.to_string()));
        let whole = [&log, format!("recovered A={a} B={b}\n").as_bytes()].concat();
        assert_eq!(violation(&whole, "correct-recovery").as_deref(), expected);
    }
    Ok(())
}
