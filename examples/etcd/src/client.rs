//! A client of etcd's JSON gateway, with one connection per request.

use serde_json::{Value, json};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

/// How long a client waits for an answer.
const PATIENCE: Duration = Duration::from_millis(500);

/// What a client asks.
#[derive(Clone, Debug)]
pub enum Ask {
    /// Sets a key if it was last changed at this revision. 0 means that the key must be new.
    Put(String, String, i64),
    /// Deletes a key.
    Delete(String),
    /// Reads a key.
    Get(String),
    /// Reads all keys with this prefix.
    List(String),
}

/// A key as the server reported it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Entry {
    /// The key.
    pub key: String,
    /// Its value.
    pub value: String,
    /// The revision that changed it last.
    pub modified: i64,
    /// How often it was put since it was created.
    pub version: i64,
}

/// An answer.
#[derive(Clone, Debug)]
pub struct Told {
    /// The store's revision after it.
    pub revision: i64,
    /// For a put: whether its condition held.
    pub succeeded: bool,
    /// What was read.
    pub entries: Vec<Entry>,
    /// How many keys were deleted.
    pub deleted: i64,
}

/// A change that a watcher received: the key as it is now (a deleted key has no value), and as it was before.
type Event = (Entry, bool, Option<Entry>);

/// The events of one message.
pub type Message = Vec<Event>;

/// Sends a request.
fn post(address: SocketAddr, path: &str, body: &Value) -> io::Result<BufReader<TcpStream>> {
    let mut stream = TcpStream::connect_timeout(&address, PATIENCE)?;
    stream.set_read_timeout(Some(PATIENCE))?;
    let body = body.to_string();
    // The server ends an answer in HTTP/1.0 by closing the connection.
    write!(stream, "POST {path} HTTP/1.0\r\nContent-Length: {}\r\n\r\n{body}", body.len())?;
    let mut stream = BufReader::new(stream);
    let mut line = String::new();
    stream.read_line(&mut line)?;
    if !line.contains(" 200 ") {
        return Err(io::Error::other(line));
    }
    while line.trim() != "" {
        line.clear();
        stream.read_line(&mut line)?;
    }
    Ok(stream)
}

/// Asks, and waits for the answer.
///
/// # Errors
/// If there is no answer. The outcome of the request is then unknown.
pub fn ask(address: SocketAddr, ask: &Ask) -> io::Result<Told> {
    let (path, body) = match ask {
        Ask::Put(key, value, modified) => (
            "/v3/kv/txn",
            json!({
                "compare": [{"key": encode(key), "target": "MOD", "mod_revision": modified.to_string()}],
                "success": [{"request_put": {"key": encode(key), "value": encode(value)}}],
            }),
        ),
        Ask::Delete(key) => ("/v3/kv/deleterange", json!({"key": encode(key)})),
        Ask::Get(key) => ("/v3/kv/range", json!({"key": encode(key)})),
        Ask::List(prefix) => {
            ("/v3/kv/range", json!({"key": encode(prefix), "range_end": encode(&after(prefix))}))
        }
    };
    let mut text = String::new();
    post(address, path, &body)?.read_to_string(&mut text)?;
    let answer: Value = serde_json::from_str(&text)?;
    let revision = number(&answer["header"]["revision"]);
    if revision == 0 {
        return Err(io::Error::other(text));
    }
    Ok(Told {
        revision,
        succeeded: answer["succeeded"] == true,
        entries: answer["kvs"].as_array().map_or_else(Vec::new, |all| all.iter().map(entry).collect()),
        deleted: number(&answer["deleted"]),
    })
}

/// Watches all keys with a prefix, starting at a revision. Passes on each message until the connection breaks or `told` says
/// stop.
///
/// # Errors
/// The error that broke the connection.
pub fn watch(
    address: SocketAddr,
    prefix: &str,
    from: i64,
    told: &mut dyn FnMut(Option<Message>) -> bool,
) -> io::Result<()> {
    let request = json!({"create_request": {
        "key": encode(prefix), "range_end": encode(&after(prefix)), "start_revision": from.to_string(), "prev_kv": true,
    }});
    let mut stream = post(address, "/v3/watch", &request)?;
    let mut line = String::new();
    loop {
        match stream.read_line(&mut line) {
            Ok(0) => return Err(io::ErrorKind::UnexpectedEof.into()),
            Ok(_) => {
                let message: Value = serde_json::from_str(&line)?;
                line.clear();
                let events = message["result"]["events"].as_array().map_or_else(Vec::new, |all| {
                    let event = |event: &Value| {
                        let previous = event.get("prev_kv").map(entry);
                        (entry(&event["kv"]), event["type"] == "DELETE", previous)
                    };
                    all.iter().map(event).collect()
                });
                if !told(Some(events)) {
                    return Ok(());
                }
            }
            // No new data. The part of the line that was already read is kept.
            Err(error) if matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut) => {
                if !told(None) {
                    return Ok(());
                }
            }
            Err(error) => return Err(error),
        }
    }
}

/// The first string that sorts after all strings with this prefix.
fn after(prefix: &str) -> String {
    let mut bytes = prefix.as_bytes().to_vec();
    if let Some(last) = bytes.last_mut() {
        *last += 1;
    }
    String::from_utf8(bytes).expect("an ASCII prefix")
}

/// The gateway writes 64-bit numbers as strings, and leaves out 0.
fn number(value: &Value) -> i64 {
    value.as_str().and_then(|text| text.parse().ok()).unwrap_or(0)
}

fn entry(value: &Value) -> Entry {
    let text = |name: &str| value[name].as_str().map_or_else(String::new, decode);
    let (modified, version) = (number(&value["mod_revision"]), number(&value["version"]));
    Entry { key: text("key"), value: text("value"), modified, version }
}

const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// Base 64 (RFC 4648).
fn encode(text: &str) -> String {
    let mut out = String::new();
    for chunk in text.as_bytes().chunks(3) {
        let bits = (0..3).fold(0_u32, |bits, i| bits << 8 | u32::from(chunk.get(i).copied().unwrap_or(0)));
        for digit in 0..4 {
            let place = (bits >> (18 - 6 * digit) & 63) as usize;
            out.push(if digit <= chunk.len() { char::from(DIGITS[place]) } else { '=' });
        }
    }
    out
}

fn decode(text: &str) -> String {
    let (mut bits, mut held, mut out) = (0_u32, 0, Vec::new());
    for byte in text.bytes().filter(|&byte| byte != b'=') {
        let place = DIGITS.iter().position(|&digit| digit == byte).unwrap_or(0);
        bits = bits << 6 | place as u32;
        held += 6;
        if held >= 8 {
            held -= 8;
            out.push((bits >> held & 255) as u8);
        }
    }
    String::from_utf8_lossy(&out).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn base_64_there_and_back() {
        for (text, code) in [("", ""), ("a", "YQ=="), ("ab", "YWI="), ("abc", "YWJj"), ("k/17", "ay8xNw==")] {
            assert_eq!((encode(text).as_str(), decode(code).as_str()), (code, text));
        }
    }
}
