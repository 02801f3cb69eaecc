//! The cache gives the same result as the general path.

mod entries;
mod habits;
mod lines;
mod nested;
mod repeats;
mod syntaxes;

use super::switch::{IS_OFF, REUSED};
use crate::{Assumption, ReadOptions, Recording, inspect, read_bytes};

/// What a reading returns, and for how many records it has used the template of another.
fn counted<T>(is_off: bool, read: impl FnOnce() -> T) -> (T, usize) {
    IS_OFF.set(is_off);
    REUSED.set(0);
    let found = read();
    IS_OFF.set(false);
    (found, REUSED.get())
}

/// All that some recordings say.
fn findings(recordings: &[Recording]) -> String {
    let assumptions = recordings.iter().map(|found| found.history.as_ref().map(Assumption::all));
    without_scratch(&format!("{:?} {recordings:?}", Vec::from_iter(assumptions)))
}

/// The buffer in which a history has encoded its last value is no finding.
fn without_scratch(debug: &str) -> String {
    let mut pieces = debug.split("scratch: [");
    let first = pieces.next();
    first.into_iter().chain(pieces.map(|piece| piece.split_once(']').unwrap().1)).collect()
}

fn read(text: &str, options: &ReadOptions, is_off: bool) -> String {
    let (found, _) = counted(is_off, || read_bytes(text.as_bytes(), "a", options));
    found.map_or_else(|error| format!("{error:?}"), |found| findings(&found))
}

/// All that an inspection finds.
fn inspected(text: &str, options: &ReadOptions, is_off: bool) -> String {
    without_scratch(&format!("{:?}", counted(is_off, || inspect(text.as_bytes(), "a", options)).0))
}

/// How many records of a valid text did not need the general path.
fn reused(text: &str, options: &ReadOptions) -> usize {
    let (found, count) = counted(false, || read_bytes(text.as_bytes(), "a", options).unwrap());
    assert!(found[0].history.is_ok(), "{:?}", found[0].history);
    count
}
