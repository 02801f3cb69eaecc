//! Logs of protocols: events as JSON or in a table, write-ahead logs in words, and the logs of ShiViz, etcd's Raft and Redis.
//!
//! Each reader takes its input apart into [rows](row::Row), and [`draft`] makes events of them.

mod aof;
mod cell;
mod draft;
mod lines;
mod raft;
mod row;
mod shiviz;
mod wal;

use crate::error::FormatError;
use crate::format::{Format, ReadOptions};
use crate::input::Input;
use crate::recording::{Sink, Source};
use draft::Draft;
use tribunal_checker::spec::SpecKind;

/// The format of an input that begins like the log of a protocol, unless another data type was asked for.
pub(crate) fn detect(head: &[u8], options: &ReadOptions) -> Option<Format> {
    let is_asked = match options.spec.as_deref() {
        Some(spec) if spec != SpecKind::Protocol.name() => return None,
        spec => spec.is_some(),
    };
    let head = head.trim_ascii_start();
    [
        (aof::begins as fn(&[u8]) -> bool, Format::RedisAof),
        (lines::begins, Format::Protocol),
        (wal::begins, Format::Protocol),
        (shiviz::begins, Format::ShiViz),
        (raft::begins, Format::RaftLog),
    ]
    .into_iter()
    .find_map(|(begins, format)| begins(head).then_some(format))
    .or(is_asked.then_some(Format::Protocol))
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
        _ if wal::begins(input.peek(4 << 10)?) => wal::read(input, &mut draft),
        _ => lines::read(input, &mut draft),
    }?;
    draft.finish();
    Ok(())
}
