//! Lays out a message for a terminal: its cause, and a line for each remedy.

use super::paragraph;
use crate::look::{Look, Role};
use crate::text::{clean, clean_lines};
use tribunal_history::advice::{Message, MessageParts};

/// An error. Its lines are not wrapped, so that entries can be pasted.
pub fn error_lines(message: &Message) -> String {
    let MessageParts { cause, remedies } = message.parts();
    let mut text = clean_lines(&cause).into_owned();

    for remedy in remedies {
        for (at, line) in remedy.lines().enumerate() {
            text.extend([if at == 0 { "\n  help: " } else { "\n    " }, &clean(line)]);
        }
    }
    text
}

/// A note after its label. A single remedy stays in its paragraph.
pub(super) fn note_lines(label: &str, message: &Message, look: &Look, role: Role) -> String {
    let parts = message.parts();
    if !parts.is_choice() {
        return paragraph(&clean(&format!("{label}{message}")), "  ", look, role);
    }

    let mut text = paragraph(&clean(&format!("{label}{}", parts.cause)), "  ", look, role);
    for remedy in &parts.remedies {
        for (at, line) in remedy.lines().enumerate() {
            text += &match at {
                0 => paragraph(&clean(&format!("help: {line}")), "    ", look, role),
                // An entry that is wrapped cannot be pasted.
                _ => format!("      {}\n", look.paint(role, &clean(line))),
            };
        }
    }
    text
}
