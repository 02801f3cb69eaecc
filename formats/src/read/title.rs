//! A title above a write-ahead log or a schedule, as exercises and exports have it.

use crate::error::{FormatError, found};
use crate::format::Format;
use crate::input::Input;
use crate::{protocol, schedule};

/// A title has at most this many lines that are not blank.
const LINES: usize = 3;

/// This many bytes show a title and what follows it.
const HEAD: usize = 4 << 10;

fn format_of(head: &[u8]) -> Option<Format> {
    let log = || protocol::is_in_words(head).then_some(Format::Protocol);
    schedule::is_schedule(head).then_some(Format::Notation).or_else(log)
}

/// Whether a line may be a misspelt record or step, which must get its error: it has a word such as `T1`, `r1(A)` or `A=1`.
fn may_be_record(line: &[u8]) -> bool {
    let is_record = |word: &[u8]| match word {
        [b'T' | b't', b'0'..=b'9', ..] => true,
        _ => word.windows(2).any(|two| two[0].is_ascii_alphanumeric() && b"([=".contains(&two[1])),
    };
    matches!(line, [b'{' | b'[' | b'<', ..]) || line.split(|byte| b" \t,;".contains(byte)).any(is_record)
}

/// Passes over the title of such an input, if it has one. Returns the format of the rest, and a note.
///
/// # Errors
/// If the input cannot be read.
pub(super) fn skip(
    input: &mut Input<'_>,
    asked: Option<Format>,
) -> Result<Option<(Format, String)>, FormatError> {
    let head = input.peek(HEAD)?;
    let head = &head[..head.len().min(HEAD)];
    let lines = head.split_inclusive(|&byte| byte == b'\n').filter(|line| !line.trim_ascii().is_empty());
    let mut title = lines.take(LINES).take_while(|line| !may_be_record(line.trim_ascii())).peekable();
    let Some(first) = title.peek().map(|line| found(line.trim_ascii())) else { return Ok(None) };
    if format_of(head).is_some() || protocol::shows_events(head.trim_ascii_start()) == Some(true) {
        return Ok(None);
    }

    let mut ends = title.map(|line| line.as_ptr().addr() - head.as_ptr().addr() + line.len());
    let rest = ends.find_map(|end| Some((end, format_of(&head[end..])?)));
    let Some((end, format)) = rest.filter(|rest| asked.is_none_or(|asked| asked == rest.1)) else {
        return Ok(None);
    };
    input.consume(end);
    Ok(Some((format, format!("the title {first} was ignored"))))
}
