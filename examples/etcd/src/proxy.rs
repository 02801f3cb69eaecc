//! A proxy with a cache that is never invalidated. Sometimes it answers a read with an old answer.

use std::collections::HashMap;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

/// One read in this many is answered from the cache.
const STALE: usize = 10;

/// The first answer to each read, and how often it was asked.
type Cache = Mutex<HashMap<Vec<u8>, (Vec<u8>, usize)>>;

/// A proxy; it lives as long as the process.
#[derive(Clone, Copy, Debug)]
pub struct Proxy {
    address: SocketAddr,
}

impl Proxy {
    /// Starts a proxy in front of a server.
    ///
    /// # Errors
    /// If it cannot listen.
    pub fn start(server: SocketAddr) -> io::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let address = listener.local_addr()?;
        let cache: Arc<Cache> = Arc::default();
        std::thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let cache = Arc::clone(&cache);
                std::thread::spawn(move || _ = pass_on(client, server, &cache));
            }
        });
        Ok(Self { address })
    }

    /// Where it listens.
    #[must_use]
    pub fn address(self) -> SocketAddr {
        self.address
    }
}

fn pass_on(client: TcpStream, server: SocketAddr, cache: &Cache) -> io::Result<()> {
    let mut client = BufReader::new(client);
    let (mut request, mut length) = (Vec::new(), 0);
    loop {
        let before = request.len();
        client.read_until(b'\n', &mut request)?;
        let line = String::from_utf8_lossy(&request[before..]).to_ascii_lowercase();
        if let Some(value) = line.strip_prefix("content-length:") {
            length = value.trim().parse().unwrap_or(0);
        }
        if line.trim().is_empty() {
            break;
        }
    }
    let mut body = vec![0; length];
    client.read_exact(&mut body)?;
    request.extend(body);
    let is_read = request.starts_with(b"POST /v3/kv/range");
    let old = || {
        let mut cache = cache.lock().ok()?;
        let (answer, asked) = cache.get_mut(&request)?;
        *asked += 1;
        (*asked % STALE == 0).then(|| answer.clone())
    };
    let answer = match is_read.then(old).flatten() {
        Some(old) => old,
        None => {
            let mut server = TcpStream::connect(server)?;
            server.write_all(&request)?;
            let mut answer = Vec::new();
            server.read_to_end(&mut answer)?;
            if is_read && let Ok(mut cache) = cache.lock() {
                cache.entry(request).or_insert_with(|| (answer.clone(), 0));
            }
            answer
        }
    };
    client.get_mut().write_all(&answer)
}
