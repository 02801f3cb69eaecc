//! Single lines of an input, looked up again for a report.
//!
//! A history keeps only the number of each operation's line, because the text would take ten times its memory.

use crate::input::Input;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{Cursor, Read, Seek, SeekFrom};
use std::path::PathBuf;
use std::sync::{Mutex, OnceLock, PoisonError};
use tribunal_base::sort::Sort;
use tribunal_history::history::{History, OpId};

/// Bytes of a stream that are kept.
const KEPT: usize = 8 << 20;
/// Longer lines are cut.
const LONGEST: usize = 4 << 10;
/// The distance, in lines, between remembered offsets.
const STRIDE: u64 = 256;
/// This many lines are cheap to skip.
const NEAR: u64 = 20_000;
/// Lines at the beginning that show what an input looks like.
const HEAD: usize = 32;

/// The ids on a line: each name as it is written, and its value.
pub type Ids = Vec<(String, String)>;

/// The text that histories were read from. A line that cannot be read again is left out of the answers.
///
/// # Examples
/// ```
/// use tribunal_formats::{Lines, ReadOptions, read_bytes};
///
/// let text = br#"{"process":0,"f":"read","value":1,"request_id":"r-7"}"#;
/// let history = read_bytes(text, "-", &ReadOptions::new())?.remove(0).history?;
/// let lines = Lines::default();
/// lines.keep(text);
/// let ops: Vec<_> = history.ops().collect();
/// assert_eq!(lines.ids(&history, &ops)[&ops[0]], [("request_id".into(), "r-7".into())]);
/// # Ok::<(), tribunal_formats::FormatError>(())
/// ```
#[derive(Default, Debug)]
pub struct Lines {
    file: Option<PathBuf>,
    kept: Mutex<Vec<u8>>,
    /// Where some lines begin, so that a file of many histories is not read from its start for each of them.
    offsets: Mutex<BTreeMap<u64, u64>>,
    /// The header of a file is the same for all its histories. A stream may not have reached it yet.
    header: OnceLock<Option<(u8, Vec<String>)>>,
}

impl Lines {
    /// The lines of a regular file.
    #[must_use]
    pub fn of_file(path: PathBuf) -> Self {
        Self { file: Some(path), ..Self::default() }
    }

    /// The part of a stream that follows this many `lines`.
    pub(crate) fn behind(lines: u64, mut text: Vec<u8>) -> Self {
        text.truncate(KEPT);
        Self { kept: Mutex::new(text), offsets: Mutex::new([(lines + 1, 0)].into()), ..Self::default() }
    }

    /// Keeps the next bytes of a stream, up to 8 MiB in all.
    pub fn keep(&self, bytes: &[u8]) {
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        let room = KEPT - kept.len();
        kept.extend_from_slice(&bytes[..bytes.len().min(room)]);
    }

    /// The lines of these operations, by line number. It takes one pass over the input up to the last of them.
    #[must_use]
    pub fn of(&self, history: &History, ops: &[OpId]) -> BTreeMap<u64, String> {
        let begins = history.ops().next().map_or(0, |op| history.line(op));
        self.numbered(ops.iter().map(|&op| history.line(op)).collect(), begins)
    }

    /// The members `id`, `request_id` and `trace_id` of these operations, in any spelling, from JSON, EDN or a table.
    #[must_use]
    pub fn ids(&self, history: &History, ops: &[OpId]) -> BTreeMap<OpId, Ids> {
        let find_header =
            || self.numbered((1..=HEAD as u64).collect(), 0).values().find_map(|line| header(line));
        let header = match self.file {
            Some(_) => self.header.get_or_init(find_header),
            None => &find_header(),
        };
        let find = |ops: &[OpId]| -> BTreeMap<OpId, Ids> {
            let lines = self.of(history, ops);
            let of = |&op: &OpId| Some((op, ids(lines.get(&history.line(op))?, header.as_ref())));
            let mut found: BTreeMap<OpId, Ids> = ops.iter().filter_map(of).collect();
            // Ids that only count the operations say no more than the lines do.
            let counts =
                found.iter().all(|(op, ids)| ids.iter().all(|id| id.0 == "id" && id.1 == op.to_string()));
            found.retain(|_, ids| !counts && !ids.is_empty());
            found
        };
        // A long history that begins without ids is not read a second time.
        if history.len() as u64 > NEAR && find(&history.ops().take(HEAD).collect::<Vec<_>>()).is_empty() {
            return BTreeMap::new();
        }
        find(ops)
    }

    fn numbered(&self, mut wanted: Vec<u64>, begins: u64) -> BTreeMap<u64, String> {
        wanted.retain(|&line| line > 0);
        wanted.sort_by_rank();
        wanted.dedup();
        let found = match &self.file {
            Some(path) => File::open(path).ok().and_then(|file| self.scan(file, &wanted, begins)),
            None => self.kept.lock().ok().and_then(|kept| self.scan(Cursor::new(&**kept), &wanted, begins)),
        };
        found.unwrap_or_default()
    }

    fn scan(
        &self,
        mut source: impl Read + Seek,
        wanted: &[u64],
        begins: u64,
    ) -> Option<BTreeMap<u64, String>> {
        let mut magic = [0; 4];
        source.read_exact(&mut magic).ok()?;
        let is_plain = magic.iter().all(|byte| byte.is_ascii_graphic() || byte.is_ascii_whitespace());
        // A compressed file can only be read from its start. Doing that for each of its histories takes quadratic time. Parquet
        // and Arrow have no lines.
        if !is_plain && begins > NEAR || matches!(&magic, b"PAR1" | b"ARRO") {
            return None;
        }
        let known = self.offsets.lock().ok()?.range(..=wanted.first()?).next_back().map(|(&a, &b)| (a, b));
        let (first, offset) = known.unwrap_or((1, 0));
        source.seek(SeekFrom::Start(offset)).ok()?;
        let mut input = Input::new(source, "").ok()?;
        let (mut found, mut wanted) = (BTreeMap::new(), wanted.iter().peekable());
        while wanted.peek().is_some()
            && let Ok(Some(line)) = input.next_line()
        {
            let number = first + line.number - 1;
            if is_plain && (number.is_multiple_of(STRIDE) || number == begins) {
                self.offsets.lock().ok()?.insert(number, offset + line.offset);
            }
            // Binary formats have rows, not lines.
            if wanted.next_if_eq(&&number).is_some() && !line.bytes.contains(&0) {
                let text = String::from_utf8_lossy(&line.bytes[..line.bytes.len().min(LONGEST)]);
                found.insert(number, format!("{text}{}", if line.bytes.len() > LONGEST { "…" } else { "" }));
            }
        }
        Some(found)
    }
}

fn is_id(name: &str) -> bool {
    matches!(&*name.to_lowercase().replace(['_', '-', ' '], ""), "id" | "requestid" | "traceid")
}

fn mentions_id(line: &str) -> bool {
    line.as_bytes().windows(2).any(|two| two.eq_ignore_ascii_case(b"id"))
}

fn cells(line: &str, separator: u8) -> Vec<String> {
    let reader =
        csv::ReaderBuilder::new().delimiter(separator).has_headers(false).from_reader(line.as_bytes());
    let record = reader.into_records().flatten().next().unwrap_or_default();
    record.iter().map(|cell| cell.trim().to_owned()).collect()
}

/// The separator and the names of a table's header that has a column of ids.
fn header(line: &str) -> Option<(u8, Vec<String>)> {
    // Most lines are no header, and making a reader for each would take longer than a check.
    if !mentions_id(line) {
        return None;
    }

    let separators =
        crate::table::SEPARATORS.iter().filter(|by| !line.contains('{') && line.as_bytes().contains(by));
    separators.map(|&by| (by, cells(line, by))).find(|(_, names)| names.iter().any(|name| is_id(name)))
}

fn ids(line: &str, header: Option<&(u8, Vec<String>)>) -> Ids {
    if header.is_none() && !mentions_id(line) {
        return Ids::new();
    }

    let object = serde_json::from_str::<BTreeMap<String, &serde_json::value::RawValue>>(
        line.trim_matches([',', '[', ']', ' ']),
    );
    let mut members: Ids = match (object, header) {
        (Ok(object), _) => object.into_iter().map(|(name, value)| (name, unquoted(value.get()))).collect(),
        (_, Some((separator, names))) => names.iter().cloned().zip(cells(line, *separator)).collect(),
        _ => edn_members(line),
    };
    members.retain(|(name, value)| is_id(name) && !matches!(value.as_str(), "" | "null" | "nil"));
    members
}

fn unquoted(text: &str) -> String {
    serde_json::from_str(text).unwrap_or_else(|_| text.to_owned())
}

/// The members of the only map on a line of EDN. A value that is a collection is empty.
fn edn_members(line: &str) -> Ids {
    let (mut words, mut word) = (Vec::new(), String::new());
    let (mut depth, mut quoted, mut escaped) = (0, false, false);
    for c in line.chars().skip_while(|&c| c != '{') {
        if quoted || !" \t,{}[]()".contains(c) {
            word.push(c);
            quoted ^= c == '"' && !escaped;
            escaped = c == '\\' && !escaped;
            continue;
        }
        let ended = std::mem::take(&mut word);
        words.extend((depth == 1 && !ended.is_empty() && !ended.starts_with('#')).then_some(ended));
        match c {
            '{' if depth == 0 && !words.is_empty() => return Vec::new(),
            '{' | '[' | '(' => {
                words.extend((depth == 1).then(String::new));
                depth += 1;
            }
            '}' | ']' | ')' => depth -= 1,
            _ => {}
        }
    }
    words
        .chunks(2)
        .filter_map(|pair| Some((pair[0].strip_prefix(':')?.to_owned(), unquoted(pair.get(1)?))))
        .collect()
}
