//! The tokens of the notation. Each function looks at the beginning of a text.
//!
//! ```text
//! operation = name [process] "(" key [link value] ")" [[link] value]
//! process   = ["_"] digits
//! value     = number | word | a JSON string
//! word      = letters {joiner letters} {"'"}
//! gap       = {space | "," | ";" | arrow | a stroke of a time line}
//! ```

use super::names::named;
use crate::json::Scanner;
use std::borrow::Cow;

/// What may stand before a value. Of two with the same beginning, the longer comes first.
const LINKS: [&str; 13] = ["-->", "->", "=>", "==", ":=", "<-", "=", ":", "→", "⟶", "⇒", "↦", "←"];
const JOINERS: [char; 6] = ['_', '-', '.', '/', ':', '+'];
const STROKES: [char; 7] = ['-', '_', '.', '–', '—', '─', '…'];

/// A line with ASCII for the full-width punctuation that East Asian keyboards type. Strings and the names of histories keep theirs.
pub(super) fn narrowed(line: &str) -> Cow<'_, str> {
    const FROM_ASCII: u32 = '！' as u32 - '!' as u32;

    if line.is_ascii() || line.trim_start().starts_with("history:") {
        return Cow::Borrowed(line);
    }

    let (mut is_quoted, mut is_escaped) = (false, false);
    let narrow = |c: char| {
        is_quoted ^= c == '"' && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
        let ascii = u32::from(c).checked_sub(FROM_ASCII).and_then(char::from_u32);
        ascii.filter(|ascii| !is_quoted && ascii.is_ascii_punctuation()).unwrap_or(c)
    };
    line.chars().map(narrow).collect()
}

/// The length of the link before a value, or 0.
pub(super) fn link(text: &str) -> usize {
    LINKS.iter().find(|link| text.starts_with(**link)).map_or(0, |link| link.len())
}

/// Where the key ends in `x,1` or `x=1`.
pub(super) fn end_of_key(text: &str) -> Option<usize> {
    text.char_indices().find(|&(at, c)| c == ',' || link(&text[at..]) > 0).map(|(at, _)| at)
}

/// The length of a number or a word, or 0.
pub(super) fn bare_value(text: &str) -> usize {
    number(text).max(word(text))
}

fn number(text: &str) -> usize {
    let mut scanner = Scanner::new(text);
    let may_be_one = text.starts_with(|c: char| c == '-' || c.is_ascii_digit());
    if may_be_one && scanner.token().is_ok() { scanner.at() } else { 0 }
}

fn word(text: &str) -> usize {
    let mut rest = text.trim_start_matches(is_letter);
    if rest.len() == text.len() {
        return 0;
    }

    while let Some(part) = rest.strip_prefix(JOINERS).filter(|part| part.starts_with(is_letter)) {
        rest = part.trim_start_matches(is_letter);
    }
    text.len() - rest.trim_start_matches(['\'', '′']).len()
}

fn is_letter(c: char) -> bool {
    c.is_alphanumeric() || matches!(c, '⊥' | '∅')
}

/// Whether a time line is drawn through this line: `---W(x)a---`. A single `-` may belong to a value.
pub(super) fn has_time_line(line: &str) -> bool {
    ["--", "__", "..", " - ", "–", "—", "─", "…"].iter().any(|strokes| line.contains(strokes))
}

/// Whether a line only separates two rows.
pub(super) fn is_rule(line: &str) -> bool {
    has_time_line(line) && gap(line, true) == line.len()
}

/// The length of what may stand between two operations.
pub(super) fn gap(text: &str, has_time_line: bool) -> usize {
    let fills =
        |c: char| c.is_whitespace() || matches!(c, ',' | ';' | '→') || has_time_line && STROKES.contains(&c);

    let mut rest = text;
    while let Some(next) = rest.strip_prefix("->").or_else(|| rest.strip_prefix(fills)) {
        rest = next;
    }
    text.len() - rest.len()
}

/// A digit, which may be a subscript, in ASCII.
pub(super) fn digit(c: char) -> Option<char> {
    match c {
        '0'..='9' => Some(c),
        '₀'..='₉' => char::from_digit(u32::from(c) - u32::from('₀'), 10),
        _ => None,
    }
}

/// Splits the number off the end of a name: `x1`, `x₁`.
pub(super) fn numbered(name: &str) -> (&str, String) {
    let stem = name.trim_end_matches(|c| digit(c).is_some());
    (stem, name[stem.len()..].chars().filter_map(digit).collect())
}

/// The name of an operation with its process: `W`, `W2`, `W_2`.
pub(super) fn head(text: &str) -> &str {
    let rest = text.trim_start_matches(|c: char| c.is_ascii_alphabetic());
    let number = rest.strip_prefix('_').unwrap_or(rest);
    let after = number.trim_start_matches(|c| digit(c).is_some());

    &text[..text.len() - if after.len() < number.len() { after.len() } else { rest.len() }]
}

/// Whether an item begins here, even one whose name is unknown.
pub(super) fn begins_item(text: &str) -> bool {
    let head = head(text);
    matches!(head, "S" | "crash" | "flush") || !head.is_empty() && text[head.len()..].starts_with('(')
}

/// Where an operation begins inside a text that has no gap before it.
pub(super) fn glued_operation(text: &str) -> Option<usize> {
    text.match_indices('(').find_map(|(parenthesis, _)| {
        let before = numbered(&text[..parenthesis]).0.trim_end_matches('_');
        let letters = before.trim_end_matches(|c: char| c.is_ascii_alphabetic()).len();
        (letters..before.len()).find(|&start| named(&before[start..]).is_some())
    })
}
