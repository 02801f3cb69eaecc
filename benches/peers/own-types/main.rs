//! Checks a history of the file system or the cache with a spec in Rust: `own-types files|cache HISTORY`.

use serde::Deserialize;
use std::error::Error;
use tribunal::record::Call;
use tribunal::spec::{Cells, Footprint, Plain, View};
use tribunal::testing::{Limits, check};
use tribunal::{Model, Outcome};
use tribunal_checker::verdict::Decision;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Function {
    Create,
    Rename,
    Read,
    Get,
    Put,
}

type Op = (Function, [u32; 2]);

#[derive(Deserialize)]
struct Line {
    process: u64,
    f: Function,
    value: [u32; 2],
    result: Option<u32>,
    start: i64,
    end: Option<i64>,
}

fn footprint(&(function, [name, other]): &Op) -> Footprint<u32> {
    match function {
        Function::Rename => Footprint::writes([name, other]),
        Function::Create => Footprint::writes([name]),
        _ => Footprint::reads([name]),
    }
}

fn files(files: &mut View<u32, u32>, &(function, [name, other]): &Op) -> u32 {
    let content = files.get(&name).copied();
    match (function, content) {
        (Function::Create, None) => _ = files.insert(name, other),
        (Function::Rename, Some(content)) => {
            files.remove(&name);
            files.insert(other, content);
        }
        _ => {}
    }
    content.unwrap_or(0)
}

/// The newest entry is first. An empty place has the value 0.
fn cache(entries: &mut [[u32; 2]; 4], &(function, [key, value]): &Op) -> u32 {
    let place = entries.iter().position(|entry| entry[0] == key && entry[1] != 0);
    let found = place.map_or(0, |place| entries[place][1]);

    if function == Function::Put || found != 0 {
        entries[..=place.unwrap_or(3)].rotate_right(1);
        entries[0] = [key, if function == Function::Put { value } else { found }];
    }
    if function == Function::Put { 0 } else { found }
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, kind, path] = &arguments[..] else { return Err("usage: own-types files|cache HISTORY".into()) };

    let mut calls = Vec::new();
    for line in std::fs::read_to_string(path)?.lines() {
        let Line { process, f, value, result, start, end } = serde_json::from_str(line)?;
        let outcome = if end.is_some() { Outcome::Ok } else { Outcome::Info };
        calls.push(Call { process, op: (f, value), ret: result, outcome, start, end: end.unwrap_or(start) });
    }

    let limits = Limits::default();
    let verdict = match kind.as_str() {
        "files" => check(&calls[..], &Cells::new([], footprint, files), Model::Linearizable, &limits)?,
        _ => check(&calls[..], &Plain::new([[0; 2]; 4], cache), Model::Linearizable, &limits)?,
    };
    match verdict {
        Decision::Consistent(_) => println!("consistent"),
        Decision::Violated(_) => println!("violated"),
        _ => println!("unknown"),
    }
    Ok(())
}
