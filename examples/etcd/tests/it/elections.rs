//! The elections of a server are read from its own messages.

use std::io::{self, Write};
use tribunal_example_etcd::{Server, is_installed};
use tribunal_example_protocols::violation;

#[test]
fn terms_grow_over_a_crash_unless_the_disk_is_lost() -> io::Result<()> {
    if !is_installed() {
        _ = writeln!(std::io::stderr(), "\nSKIPPED: etcd is not installed\n");
        return Ok(());
    }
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
