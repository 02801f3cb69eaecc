//! The store as a process: `wal-store LOG last|first|later`. It prints the port of the loopback interface on which it listens, and
//! answers lines: `write x=1 y=1`, `read x y`, `flush`, and `tear x=1 y=1`, which stops in the middle of a page and prints `torn`.
//!
//! `wal-store LOG print | tribunal check -` checks the log itself.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use tribunal_example_wal::{Commit, Store};

fn main() -> io::Result<()> {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, log, commit] = &arguments[..] else {
        return Err(io::Error::other("usage: wal-store LOG last|first|later|print"));
    };
    if commit == "print" {
        return io::stdout().write_all(tribunal_example_wal::print(Path::new(log))?.as_bytes());
    }
    let commit = Commit::from_name(commit).ok_or_else(|| io::Error::other("last, first or later"))?;
    let store = Arc::new(Mutex::new(Store::open(Path::new(log), commit)?));
    let listener = TcpListener::bind("127.0.0.1:0")?;
    println!("{}", listener.local_addr()?.port());
    for connection in listener.incoming() {
        let (connection, store) = (connection?, Arc::clone(&store));
        std::thread::spawn(move || serve(&connection, &store));
    }
    Ok(())
}

fn serve(connection: &TcpStream, store: &Mutex<Store>) -> io::Result<()> {
    connection.set_nodelay(true)?;
    for line in BufReader::new(connection).lines() {
        let answer = answer(&line?, store)?;
        (&*connection).write_all(format!("{answer}\n").as_bytes())?;
    }
    Ok(())
}

fn answer(line: &str, store: &Mutex<Store>) -> io::Result<String> {
    let mut words = line.split_whitespace();
    let command = words.next().unwrap_or_default();
    let mut store = store.lock().unwrap_or_else(PoisonError::into_inner);
    match command {
        "read" => {
            let keys: Vec<String> = words.map(Into::into).collect();
            let values = store.read(&keys).into_iter();
            Ok(values
                .map(|value| value.map_or("-".into(), |value| value.to_string()))
                .collect::<Vec<_>>()
                .join(" "))
        }
        "write" => store.write(&writes(words)?).map(|()| "ok".into()),
        "flush" => store.flush().map(|()| "ok".into()),
        "tear" => {
            store.tear(&writes(words)?)?;
            println!("torn");
            // Stop answering, as if the power had failed.
            loop {
                std::thread::park();
            }
        }
        _ => Err(io::Error::other("write, read, flush or tear")),
    }
}

fn writes<'a>(words: impl Iterator<Item = &'a str>) -> io::Result<Vec<(String, u64)>> {
    let write = |word: &str| {
        let (key, value) = word.split_once('=')?;
        Some((key.to_owned(), value.parse().ok()?))
    };
    words.map(|word| write(word).ok_or_else(|| io::Error::other("KEY=NUMBER"))).collect()
}
