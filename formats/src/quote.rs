//! Pieces of the input, as messages show them.

/// A message shows at most this many characters of the input.
const SHOWN: usize = 48;

/// The text in one line, and short enough for a message.
pub(crate) fn shorten(text: &str) -> String {
    one_line(text, SHOWN)
}

pub(crate) fn one_line(text: &str, shown: usize) -> String {
    let mut out = String::new();
    for (i, c) in text.chars().enumerate() {
        if i == shown {
            out.push('…');
            break;
        }
        if c.is_control() { out.extend(c.escape_default()) } else { out.push(c) }
    }
    out
}

/// The start of these bytes, as a message shows it.
pub(crate) fn found(bytes: &[u8]) -> String {
    if bytes.is_empty() {
        return "the end of the line".into();
    }
    let head = &bytes[..bytes.len().min(4 * SHOWN)];
    format!("`{}`", shorten(&String::from_utf8_lossy(head)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_found_is_short_and_on_one_line() {
        assert_eq!(found(b"a\nb\x00"), "`a\\nb\\u{0}`");
        assert_eq!(found(&[b'y'; 1000]).chars().count(), SHOWN + 3);
        assert_eq!(found(&[0xff]), "`\u{fffd}`");
    }
}
