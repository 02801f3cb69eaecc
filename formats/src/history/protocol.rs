//! Logs of protocols: events as JSON or in a table, write-ahead logs in words, and the logs of ShiViz, etcd's Raft and Redis.
//!
//! Each reader takes its input apart into [rows](row::Row), and [`draft`] makes events of them.

mod aof;
mod cell;
mod compose;
mod draft;
mod govector;
mod lines;
mod raft;
mod row;
mod shiviz;
mod table;
mod textbook;
mod wal;

use crate::error::FormatError;
use crate::format::{Format, ReadOptions};
use crate::input::{Input, binary};
use crate::recording::{Sink, Source};
use draft::Draft;
pub use govector::govector_files;
pub(crate) use govector::read as read_govector;
pub(crate) use lines::shows_events;
use tribunal_history::spec::SpecKind;

/// This many bytes show whether lines have a prefix.
const HEAD: usize = 64 << 10;

/// The format of an input that begins like the log of a protocol, unless another data type was asked for.
pub(crate) fn detect(head: &[u8], options: &ReadOptions) -> Option<Format> {
    let is_asked = match options.spec.as_deref() {
        Some(spec) if spec != SpecKind::Protocol.name() => return None,
        spec => spec.is_some(),
    };
    if let Some(format) = binary::format(head) {
        return (format == Format::RedisAof).then_some(format);
    }
    let head = head.trim_ascii_start();
    [
        (has_events as fn(&[u8]) -> bool, Format::Protocol),
        (shiviz::begins, Format::ShiViz),
        (raft::begins, Format::RaftLog),
        (is_composed, Format::Protocol),
    ]
    .into_iter()
    .find_map(|(begins, format)| begins(head).then_some(format))
    .or(is_asked.then_some(Format::Protocol))
}

/// Whether an input begins with events as JSON, in a table, or in words.
fn has_events(head: &[u8]) -> bool {
    shows_events(head) == Some(true) || wal::begins(head)
}

/// Whether an input begins with a write-ahead log in words.
pub(crate) fn is_in_words(head: &[u8]) -> bool {
    wal::begins(head)
}

/// Whether it begins with events behind the prefixes of Docker Compose.
fn is_composed(head: &[u8]) -> bool {
    compose::strip(head).is_some_and(|lines| has_events(lines.trim_ascii_start()))
        && !has_events(head.trim_ascii_start())
}

/// Reads the logs of an input.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut draft = Draft::new(source, sink);
    match source.format {
        Format::ShiViz => shiviz::read(input, &mut draft),
        Format::RaftLog => raft::read(input, &mut draft),
        Format::RedisAof => aof::read(input, &mut draft),
        _ if is_composed(input.peek(HEAD)?) => {
            let lines = compose::strip(&input.rest()?).unwrap_or_default();
            read_events(&mut Input::new(&lines[..], source.name)?, &mut draft)
        }
        _ => read_events(input, &mut draft),
    }?;
    draft.finish();
    Ok(())
}

fn read_events(input: &mut Input<'_>, draft: &mut Draft<'_, '_>) -> Result<(), FormatError> {
    if wal::begins(input.peek(4 << 10)?) { wal::read(input, draft) } else { lines::read(input, draft) }
}
