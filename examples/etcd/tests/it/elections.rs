//! The elections of a server are read from its own messages.

use std::io;
use tribunal_example_etcd::Server;
use tribunal_example_protocols::violation;

#[test]
#[ignore = "needs etcd"]
fn terms_grow_over_a_crash_unless_the_disk_is_lost() -> io::Result<()> {
    let directory = tempfile::tempdir()?;
    let data = directory.path().join("data");
    let check =
        || std::fs::read(data.with_extension("log")).map(|log| violation(&log, "one-leader+growing-terms"));
    Server::start(&data)?.crash()?;
    assert_eq!(check()?, None);
    std::fs::remove_dir_all(&data)?;
    drop(Server::start(&data)?);
    assert!(check()?.is_some_and(|text| text.contains("erm 2")));
    Ok(())
}
