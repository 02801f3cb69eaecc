//! Splits the clients of a history into short sessions.

use super::case::Temporary;
use serde_json::Value;
use std::collections::HashMap;

#[derive(Default)]
struct Client {
    session: usize,
    operations: usize,
    locks: usize,
}

/// Gives each client a new name after so many operations, once it holds no lock. That only removes constraints.
pub(crate) fn in_sessions(file: Temporary, length: usize) -> Temporary {
    let text = std::fs::read_to_string(file.path()).expect("the file was just written");
    drop(file);

    let mut clients: HashMap<u64, Client> = HashMap::new();
    Temporary::new("jsonl", |out| {
        for line in text.lines() {
            let record: Value = serde_json::from_str(line).expect("it is JSON Lines");
            let Some(process) = record["process"].as_u64() else {
                writeln!(out, "{line}").expect("room for a temporary file");
                continue;
            };

            let client = clients.entry(process).or_default();
            if client.operations >= length && client.locks == 0 {
                *client = Client { session: client.session + 1, ..Client::default() };
            }
            client.operations += 1;
            client.locks += usize::from(record["f"] == "acquire");
            client.locks -= usize::from(record["f"] == "release");

            let renamed = format!(r#""process":{}{process:04}"#, client.session + 1);
            let line = line.replacen(&format!(r#""process":{process}"#), &renamed, 1);
            assert!(line.contains(&renamed), "the line has no spaces");
            writeln!(out, "{line}").expect("room for a temporary file");
        }
    })
}
