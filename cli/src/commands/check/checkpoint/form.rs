//! The form of the file.
//!
//! The file begins with lines of JSON. The first has the version and the options that results depend on. Then comes one line for
//! each fully checked history, with its results in the output format. The last line lists the saved searches and their sizes in
//! bytes. These bytes follow, and then a checksum of everything.

use super::Known;
use super::identity::Identity;
use super::searches::States;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::io::{self, Write};
use std::sync::Arc;

/// The first line.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub(super) struct Header {
    /// The version of this form.
    checkpoint: u8,
    /// The version of the program. Releases up to 0.1.4 need it to read the line.
    version: String,
    /// Releases up to 0.1.1 lack it.
    identity: Option<Identity>,
    /// The release whose verdicts it has. Another one may have corrected them. Those up to 0.1.4 lack this.
    judged_by: Option<String>,
}

const FORM: u8 = 2;

impl Header {
    pub(super) fn new(identity: Identity) -> Self {
        Self {
            checkpoint: FORM,
            version: env!("CARGO_PKG_VERSION").into(),
            identity: Some(identity),
            judged_by: Some(env!("CARGO_PKG_VERSION").into()),
        }
    }
}

/// The last line: an index of the bytes that follow it.
#[derive(Serialize, Deserialize, Debug)]
struct Index {
    searches: Vec<Entry>,
}

/// The index entry of one history.
#[derive(Serialize, Deserialize, Debug)]
struct Entry {
    history: String,
    fingerprint: String,
    /// Each search with its number of bytes.
    states: Vec<(String, usize)>,
}

/// The start of the last line. No other line starts like this.
const INDEX: &str = "{\"searches\":";

/// What a file holds.
#[derive(Default, Debug)]
pub(super) struct Content {
    /// The line of each history that was checked.
    pub(super) lines: HashMap<Known, String>,
    pub(super) searches: States,
    /// It then has no lines.
    pub(super) is_of_other_release: bool,
}

/// Why a run cannot continue from a file.
#[derive(PartialEq, Eq, Debug)]
pub(super) enum Unfit {
    /// It is no checkpoint.
    Other,
    /// It is a checkpoint, but cannot be used for this reason.
    Refused(String),
}

/// Writes a file.
///
/// # Errors
/// If writing to `out` fails.
pub(super) fn write(out: &mut dyn Write, header: &Header, lines: &str, searches: &States) -> io::Result<()> {
    let line = |of: serde_json::Result<String>| of.map(|text| text + "\n").map_err(io::Error::other);
    let entry = |((history, fingerprint), states): &(Known, Vec<(u128, _)>)| Entry {
        history: history.clone(),
        fingerprint: format!("{fingerprint:032x}"),
        states: states
            .iter()
            .map(|(name, state): &(u128, Arc<Vec<u8>>)| (format!("{name:032x}"), state.len()))
            .collect(),
    };
    let index = Index { searches: searches.iter().map(entry).collect() };
    let (header, index) = (line(serde_json::to_string(header))?, line(serde_json::to_string(&index))?);
    let mut sum = Checksum::default();
    let states = searches.iter().flat_map(|(_, states)| states).map(|(_, state)| state.as_slice());
    for piece in [header.as_bytes(), lines.as_bytes(), index.as_bytes()].into_iter().chain(states) {
        sum.add(piece);
        out.write_all(piece)?;
    }
    out.write_all(&sum.0.to_le_bytes())
}

/// Reads a file that was written for this header.
///
/// # Errors
/// Why it cannot be used.
pub(super) fn read(bytes: &[u8], header: &Header) -> Result<Content, Unfit> {
    let refused = |why: &str| Err(Unfit::Refused(why.into()));
    let first = bytes.split_inclusive(|&byte| byte == b'\n').next().unwrap_or_default();
    // This is all that we know about a later version of the form.
    #[derive(Deserialize)]
    struct Form {
        checkpoint: u8,
    }
    let Ok(Form { checkpoint }) = serde_json::from_slice(first) else {
        return if first.starts_with(br#"{"checkpoint":"#) { refused("is torn") } else { Err(Unfit::Other) };
    };
    let found = serde_json::from_slice::<Header>(first).ok().filter(|_| checkpoint == FORM);
    let judged_by = match found {
        None => return refused("is a checkpoint of another version"),
        // Only verdicts depend on the options.
        Some(found) if found.judged_by == header.judged_by && found.identity != header.identity => {
            return refused("is the checkpoint of a run with other options");
        }
        Some(found) => found.judged_by,
    };

    let Some(content) = content(first, &bytes[first.len()..]) else { return refused("is torn") };
    if judged_by == header.judged_by {
        return Ok(content);
    }
    Ok(Content { lines: HashMap::new(), is_of_other_release: true, ..content })
}

/// The content after the first line, if it is undamaged.
fn content(first: &[u8], rest: &[u8]) -> Option<Content> {
    let mut end = 0;
    let index = loop {
        let line = rest[end..].split_inclusive(|&byte| byte == b'\n').next()?;
        if line.starts_with(INDEX.as_bytes()) {
            break line;
        }
        end += line.len();
    };
    let (lines, mut states) = (&rest[..end], &rest[end + index.len()..]);
    let mut sum = Checksum::default();
    [first, lines, index].into_iter().for_each(|piece| sum.add(piece));
    let mut searches = States::new();
    for Entry { history, fingerprint, states: sizes } in serde_json::from_slice::<Index>(index).ok()?.searches
    {
        let mut of = Vec::with_capacity(sizes.len());
        for (name, size) in sizes {
            let (state, after) = states.split_at_checked(size)?;
            sum.add(state);
            of.push((number(&name)?, Arc::new(state.to_vec())));
            states = after;
        }
        searches.push(((history, number(&fingerprint)?), of));
    }
    if states != sum.0.to_le_bytes() {
        return None;
    }
    #[derive(Deserialize)]
    struct Name {
        history: String,
        fingerprint: String,
    }
    let lines = std::str::from_utf8(lines).ok()?.lines().map(|line| {
        let Name { history, fingerprint } = serde_json::from_str(line).ok()?;
        Some(((history, number(&fingerprint)?), line.to_owned()))
    });
    Some(Content { lines: lines.collect::<Option<_>>()?, searches, is_of_other_release: false })
}

fn number(text: &str) -> Option<u128> {
    u128::from_str_radix(text, 16).ok()
}

/// The 128-bit FNV-1a hash, but of eight bytes at a time.
struct Checksum(u128);

impl Default for Checksum {
    fn default() -> Self {
        Self(0x6c62_272e_07bb_0142_62b8_2175_6295_c58d)
    }
}

impl Checksum {
    fn add(&mut self, piece: &[u8]) {
        let mut add = |word: u64| {
            self.0 = (self.0 ^ u128::from(word)).wrapping_mul((1 << 88) + 0x13b).rotate_left(61);
        };
        let (words, rest) = piece.as_chunks::<8>();
        words.iter().for_each(|word| add(u64::from_le_bytes(*word)));
        rest.iter().for_each(|&byte| add(byte.into()));
        add(piece.len() as u64);
    }
}
