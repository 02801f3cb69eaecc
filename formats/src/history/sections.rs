//! JSON Lines with several named histories. Operations on objects, operations on logs and events of protocols have a reader each, and
//! each history goes to the reader that it would get alone.

use crate::error::{ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::input::Input;
use crate::recording::{Parsed, Sink, Source};
use crate::{logs, native, protocol};
use memchr::{memchr, memmem};
use rustc_hash::FxHashSet;
use std::cell::Cell;

/// This many bytes of a history show its format.
const HEAD: usize = 16 << 10;

/// The line that names a history begins with this.
const MARKER: &str = "{\"history\"";

/// Whether an input in this format has named histories whose readers are open.
pub(crate) fn are_several(format: Format, head: &[u8], options: &ReadOptions) -> bool {
    matches!(format, Format::Native | Format::Log | Format::Protocol)
        && options.format.is_none()
        && options.spec.is_none()
        && head.starts_with(b"{\"")
        && memmem::find_iter(head, MARKER)
            .any(|at| (at == 0 || head[at - 1] == b'\n') && name(&head[at..]).is_some())
}

/// The name on a first line that has nothing else, and the lines after it.
fn name(head: &[u8]) -> Option<(&[u8], &[u8])> {
    let (line, rest) = head.split_at(memchr(b'\n', head)?);
    let name = line
        .strip_prefix(MARKER.as_bytes())?
        .trim_ascii()
        .strip_prefix(b":")?
        .strip_suffix(b"}")?
        .trim_ascii();
    (name.len() > 2 && name[0] == b'"' && memmem::find(name, b"\":").is_none()).then_some((name, &rest[1..]))
}

/// The format of the history that begins with its name here. If its lines do not show one, it is that of the history before it.
fn format_of(head: &[u8], before: Format) -> Option<Format> {
    let (_, rest) = name(head)?;
    let own = &rest[..memmem::find(rest, MARKER.as_bytes()).unwrap_or(rest.len())];
    Some(match protocol::shows_events(own) {
        _ if logs::begins(own.trim_ascii_start()) => Format::Log,
        Some(true) => Format::Protocol,
        None if before == Format::Protocol => Format::Protocol,
        _ => Format::Native,
    })
}

/// Reads all histories.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let (mut names, is_over) = (FxHashSet::default(), Cell::new(false));
    let mut deliver = |mut recording: Parsed, line: u64| {
        if !names.insert(recording.name.clone()) && recording.history.is_ok() {
            let error =
                FormatError::new(source.name, line, 0, &recording.name, "a name that no other history has");
            recording.history = Err(error.kind(ErrorKind::DuplicateName));
        }
        let flow = sink(recording);
        is_over.set(flow.is_break());
        flow
    };

    let mut next = Some(format_of(input.peek(HEAD)?, source.format).unwrap_or(source.format));
    while let Some(format) = next.take().filter(|_| !is_over.get()) {
        let (source, line) = (Source { format, ..*source }, input.place().line);
        // Only the reader of logs takes one history at a time.
        let mut is_end = |head: &[u8]| {
            next = format_of(head, format).filter(|&other| other != format || format == Format::Log);
            next.is_some()
        };
        let sink: Sink<'_> = &mut |recording| deliver(recording, line);
        input.section(MARKER, &mut is_end, |section| match format {
            Format::Log => read_log(section, &source, sink),
            Format::Protocol => protocol::read(section, &source, sink),
            _ => native::read(section, &source, sink),
        })?;
    }
    Ok(())
}

fn read_log(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let own = name(input.peek(HEAD)?).and_then(|(name, _)| serde_json::from_slice::<String>(name).ok());
    let mut prefix = source.name.to_owned();
    if let Some(own) = own {
        input.next_line()?;
        prefix = format!("{prefix}#{own}");
    }
    logs::read(input, source, &mut |mut recording| {
        recording.name.replace_range(..source.name.len(), &prefix);
        sink(recording)
    })?;

    // The reader stops at an error, and the next history begins after this one.
    while input.next_line()?.is_some() {}
    Ok(())
}
