//! A real etcd on the loopback interface. This crate starts `etcd`, speaks enough of its JSON protocol for puts, reads and
//! watches, kills it, and records the answers that clients and watchers received.

mod client;
mod proxy;
mod record;

pub use client::{Ask, Entry, Message, Told, ask, watch};
pub use proxy::Proxy;
pub use record::{Called, Seen, history};

use std::fs::File;
use std::io;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// How long a server may take to start.
const START: Duration = Duration::from_secs(30);

/// A server; dropping it kills it.
#[derive(Debug)]
pub struct Server {
    process: Child,
    clients: SocketAddr,
    peers: SocketAddr,
    directory: PathBuf,
}

impl Server {
    /// Starts a server that keeps its files in `directory`. Its messages go to a file beside that directory, with the extension
    /// `log`.
    ///
    /// # Errors
    /// If it does not start.
    pub fn start(directory: &Path) -> io::Result<Self> {
        // The ports are free now. If another process takes them before the server does, the start fails with an error.
        let [clients, peers] = free_addresses()?;
        let process = spawn(directory, clients, peers)?;
        let server = Self { process, clients, peers, directory: directory.into() };
        server.wait()?;
        Ok(server)
    }

    /// Where it listens.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.clients
    }

    /// Kills it with SIGKILL, and starts it again on the same files.
    ///
    /// # Errors
    /// If it does not start again.
    pub fn crash(&mut self) -> io::Result<()> {
        self.process.kill()?;
        self.process.wait()?;
        self.process = spawn(&self.directory, self.clients, self.peers)?;
        self.wait()
    }

    fn wait(&self) -> io::Result<()> {
        let begun = Instant::now();
        loop {
            match ask(self.clients, &Ask::Get("ready".into())) {
                Ok(_) => return Ok(()),
                Err(error) if begun.elapsed() > START => return Err(error),
                Err(_) => std::thread::sleep(Duration::from_millis(20)),
            }
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        _ = self.process.kill();
        _ = self.process.wait();
    }
}

/// Two addresses that nobody listens on.
fn free_addresses() -> io::Result<[SocketAddr; 2]> {
    // Both are held until both are known, so they differ.
    let listeners = [TcpListener::bind("127.0.0.1:0")?, TcpListener::bind("127.0.0.1:0")?];
    Ok([listeners[0].local_addr()?, listeners[1].local_addr()?])
}

fn spawn(directory: &Path, clients: SocketAddr, peers: SocketAddr) -> io::Result<Child> {
    let (clients, peers) = (format!("http://{clients}"), format!("http://{peers}"));
    Command::new("etcd")
        .args(["--listen-client-urls", &clients, "--advertise-client-urls", &clients])
        .args(["--listen-peer-urls", &peers, "--initial-advertise-peer-urls", &peers])
        .args(["--initial-cluster", &format!("default={peers}"), "--data-dir"])
        .arg(directory)
        .stdout(Stdio::null())
        .stderr(File::options().create(true).append(true).open(directory.with_extension("log"))?)
        .spawn()
        .map_err(|error| io::Error::new(error.kind(), format!("cannot start etcd: {error}")))
}
