//! Cobra's logs, which PolySI and AWDIT read, too: a folder of `T0.log`, `T1.log`, …, one per session. Numbers are eight bytes,
//! big-endian.
//!
//! | | |
//! | --- | --- |
//! | `S` transaction | it begins |
//! | `W` write, key, hash of the value | |
//! | `R` writer, write, key, hash of the value | |
//! | `C` transaction | it commits |
//!
//! Each write has its own number, and reads refer to that number. Some versions put a time after the number of a transaction.
//! Aborted transactions are not logged.

use super::Sheet;
use crate::error::FormatError;
use crate::format::{Format, ReadOptions};
use crate::input::{Input, binary};
use crate::recording::{Sink, Source};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use tribunal_history::history::Outcome;

/// Numbers of writes that stand for the initial version, and for a key that was not there.
const INITIAL: [u64; 2] = [0xbebe_ebee, 0xdead_beef];
/// Numbers of the writes with which Cobra cuts its logs. They belong to no client's transaction.
const MARKS: [u64; 2] = [0x2333_2333, 0x6666_6666];

/// The logs of a folder with their numbers.
fn logs(folder: &Path) -> Vec<(u64, PathBuf)> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let number =
        |path: &Path| path.file_name()?.to_str()?.strip_prefix('T')?.strip_suffix(".log")?.parse().ok();
    let mut logs: Vec<(u64, PathBuf)> =
        entries.map(|entry| entry.path()).filter_map(|path| Some((number(&path)?, path))).collect();
    logs.sort_unstable();
    logs
}

/// Whether a folder holds such logs.
pub(crate) fn is_folder(folder: &Path) -> bool {
    use std::io::Read;
    let mut head = [0; 18];
    let mut begins = |path: &PathBuf| File::open(path).and_then(|mut file| file.read(&mut head)).is_ok();
    logs(folder).first().is_some_and(|(_, path)| begins(path)) && binary::format(&head) == Some(Format::Cobra)
}

/// Reads a folder of logs as one history.
///
/// # Errors
/// If one of them cannot be read, or is malformed.
pub(crate) fn read_folder(folder: &Path, options: &ReadOptions, sink: Sink<'_>) -> Result<(), FormatError> {
    let name = folder.to_string_lossy();
    let mut sheet = Sheet::default();
    for (session, path) in (0..).zip(logs(folder)) {
        let file_name = path.1.to_string_lossy();
        let file = File::open(&path.1).map_err(|error| FormatError::io(&file_name, 0, &error))?;
        add(&mut Input::new(file, &file_name)?, &file_name, session, &mut sheet)?;
    }
    sheet.finish(&Source::new(&name, Format::Cobra, options), sink)
}

/// Reads one log: a history of one session.
///
/// # Errors
/// If the input cannot be read, or is malformed.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut sheet = Sheet::default();
    add(input, source.name, 0, &mut sheet)?;
    sheet.finish(source, sink)
}

fn add(input: &mut Input<'_>, name: &str, session: i64, sheet: &mut Sheet) -> Result<(), FormatError> {
    let mut at = 0_u64;
    let transaction = binary::cobra_entry(input.peek(18)?).unwrap_or(9);
    let error = |at: u64, found: &str, expected: &str| FormatError::new(name, 1, at + 1, found, expected);
    while let Some(&tag) = input.peek(1)?.first() {
        let length = match tag {
            b'S' | b'C' => transaction,
            b'W' => 25,
            b'R' => 33,
            _ => return Err(error(at, &format!("the byte {tag}"), "an entry of Cobra's: S, W, R or C")),
        };
        let entry = input.peek(length)?;
        if entry.len() < length {
            return Err(error(at, "the end of the log", "the rest of an entry: it is cut off"));
        }
        let number = |place: usize| {
            let bytes = entry[1 + place * 8..9 + place * 8].try_into().unwrap_or_default();
            u64::from_be_bytes(bytes)
        };
        let value = |write: u64| if INITIAL.contains(&write) { 0 } else { write.cast_signed() };
        match tag {
            b'W' if !MARKS.contains(&number(0)) => {
                sheet.access(true, number(1).cast_signed(), value(number(0)));
            }
            b'R' if !MARKS.contains(&number(1)) => {
                sheet.access(false, number(2).cast_signed(), value(number(1)));
            }
            b'C' => sheet.end(session, Outcome::Ok, 1),
            _ => {}
        }
        input.consume(length);
        at += length as u64;
    }
    // A transaction that began but has no recorded commit.
    sheet.end(session, Outcome::Info, 1);
    Ok(())
}
