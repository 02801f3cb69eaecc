//! Records a history worth checking. Threads read, write and compare-and-set registers of a server on the loopback interface, and
//! record their calls and the results.
//!
//! ```text
//! cargo run --release --example record > history.jsonl
//! cargo run --release --example record -- --stale-cache > stale-cache.jsonl
//! ```
//!
//! The server is correct: it is one map behind one lock. With `--stale-cache` each connection remembers the values that it last
//! read or wrote, and sometimes answers a read from that memory. This is the classic cache that is never invalidated. Sometimes
//! the server is also slower than the timeout of its clients. Such a call is recorded as `info`, because it may or may not have
//! taken effect. The client then goes on with a new connection, as a new process.
//!
//! Copy `Client::call` into your own harness. Call `invoke` **before** the request is sent, and `ok` **after** the answer has
//! arrived. Never guess an outcome: a call without an answer is `unknown`.

use std::collections::HashMap;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use std::{env, io, thread};
use tribunal::Recorder;
use tribunal::spec::{Registers, RegistersOp, RegistersRet};

const CLIENTS: u64 = 5;
const CALLS: u64 = 120;
const KEYS: [&str; 2] = ["x", "y"];
/// How long a client waits for an answer, and how long the server sometimes takes.
const PATIENCE: Duration = Duration::from_millis(4);
const NAP: Duration = Duration::from_millis(12);

/// The model of the server: registers by key. Each holds a number or nothing.
type Store = Registers<String, u64>;

fn main() -> io::Result<()> {
    let stale_cache = env::args().any(|arg| arg == "--stale-cache");
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let address = listener.local_addr()?;
    thread::spawn(move || serve(&listener, stale_cache));

    let recorder = Recorder::<Store>::default();
    let clients: Vec<_> = (0..CLIENTS)
        .map(|seed| {
            let history = recorder.client();
            thread::spawn(move || Client { address, connection: connect(address)?, history }.run(seed))
        })
        .collect();
    for client in clients {
        client.join().expect("a client panicked")?;
    }
    recorder.finish().write_to(&mut io::stdout().lock())
}

/// A client. At any time it has one connection and is one process of the history.
struct Client {
    address: SocketAddr,
    connection: BufReader<TcpStream>,
    history: tribunal::Client<Store>,
}

fn connect(address: SocketAddr) -> io::Result<BufReader<TcpStream>> {
    let connection = TcpStream::connect(address)?;
    connection.set_read_timeout(Some(PATIENCE))?;
    connection.set_nodelay(true)?;
    Ok(BufReader::new(connection))
}

impl Client {
    /// Makes the calls.
    fn run(mut self, seed: u64) -> io::Result<()> {
        let mut random = Random(seed * 0x9e37_79b9 + 1);
        for call in 0..CALLS {
            let key = KEYS[random.below(2)];
            // Each write has a unique value, so it is clear which write a read saw.
            let new = seed * CALLS + call + 1;
            let op = match random.below(10) {
                0..5 => RegistersOp::read(key),
                5..8 => RegistersOp::write(key, new),
                _ => RegistersOp::cas(key, random.below(usize::try_from(new).unwrap_or(1)) as u64, new),
            };
            self.call(&op)?;
            thread::sleep(Duration::from_micros(random.below(300) as u64));
        }
        Ok(())
    }

    /// One call. It is recorded before it is sent, and again after its answer has arrived.
    fn call(&mut self, op: &RegistersOp<String, u64>) -> io::Result<()> {
        let number = |value: &Option<u64>| value.map_or("null".to_owned(), |value| value.to_string());
        let request = match op {
            RegistersOp::Read { key } => format!("read {key}"),
            RegistersOp::Write { key, value } => format!("write {key} {}", number(value)),
            RegistersOp::Cas { key, value: (old, new) } => {
                format!("cas {key} {} {}", number(old), number(new))
            }
        };
        let call = self.history.invoke(op.clone());
        match ask(&mut self.connection, &request) {
            Ok(answer) => call.ok(match op {
                RegistersOp::Read { .. } => RegistersRet::read(answer.parse().ok()),
                RegistersOp::Write { .. } => RegistersRet::Written,
                RegistersOp::Cas { .. } => RegistersRet::Cas { ok: answer == "true" },
            }),
            // The call may or may not have taken effect. Record that, and never use the connection again. The recorder starts a
            // new process by itself.
            Err(_) => {
                call.unknown();
                self.connection = connect(self.address)?;
            }
        }
        Ok(())
    }
}

/// Sends a request, and waits for its answer.
fn ask(connection: &mut BufReader<TcpStream>, request: &str) -> io::Result<String> {
    writeln!(connection.get_mut(), "{request}")?;
    let mut answer = String::new();
    match connection.read_line(&mut answer)? {
        0 => Err(io::ErrorKind::UnexpectedEof.into()),
        _ => Ok(answer.trim().to_owned()),
    }
}

type Contents = Arc<Mutex<HashMap<String, String>>>;

/// The server, with one thread per connection.
fn serve(listener: &TcpListener, stale_cache: bool) {
    let registers: Contents = Arc::default();
    for (seed, connection) in listener.incoming().flatten().enumerate() {
        let registers = Arc::clone(&registers);
        let random = Random(seed as u64 * 0x51_7c_c1 + 7);
        thread::spawn(move || answer(connection, &registers, stale_cache, random));
    }
}

/// Answers the requests of one connection.
fn answer(
    connection: TcpStream,
    registers: &Contents,
    stale_cache: bool,
    mut random: Random,
) -> io::Result<()> {
    connection.set_nodelay(true)?;
    let mut cache: HashMap<String, String> = HashMap::new();
    let mut out = connection.try_clone()?;
    for line in BufReader::new(connection).lines() {
        let line = line?;
        let words: Vec<&str> = line.split(' ').collect();
        if random.below(100) == 0 {
            thread::sleep(NAP);
        }
        let key = words[1].to_owned();
        let current = || registers.lock().expect("no panics").get(&key).cloned().unwrap_or("null".into());
        let answer = match words[0] {
            "read" => {
                let from_cache = cache.get(&key).filter(|_| stale_cache && random.below(8) == 0).cloned();
                let value = from_cache.unwrap_or_else(current);
                cache.insert(key, value.clone());
                value
            }
            "write" => {
                registers.lock().expect("no panics").insert(key.clone(), words[2].into());
                cache.insert(key, words[2].into());
                "true".into()
            }
            _ => {
                let mut registers = registers.lock().expect("no panics");
                let matches = registers.get(&key).is_some_and(|value| value == words[2]);
                if matches {
                    registers.insert(key, words[3].into());
                }
                matches.to_string()
            }
        };
        writeln!(out, "{answer}")?;
    }
    Ok(())
}

/// A small generator of random numbers (xorshift).
struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from(self.0 >> 33).unwrap_or(0) % bound.max(1)
    }
}
