//! Lays out an error about the meaning of records for a terminal: the problem, and a line for each remedy.
//!
//! Stored results have the message on one line, and are shown alike, so this works on its text.

/// What comes before the entries of a mapping.
const ENTRIES: &str = "add to [read] in tribunal.toml or --mapping FILE";

/// The message with each clause after the first on a line of its own, if it points to a mapping or has
/// several remedies.
#[doc(hidden)]
#[must_use]
pub fn with_remedies(message: &str) -> String {
    let clauses = clauses(message);
    let has_choice = clauses[1..].iter().any(|clause| clause.starts_with("or "));
    if !has_choice && !message.contains("`tribunal inspect`") && !message.contains(ENTRIES) {
        return message.into();
    }

    // Each line begins with our own words, so that recorded text cannot become a command for GitHub.
    let mut clauses = clauses.into_iter();
    let mut text = clauses.next().unwrap_or_default().to_owned();
    let mut is_entry = false;
    for clause in clauses {
        let clause = clause.strip_prefix("or ").unwrap_or(clause);
        match clause.split_once(", if ").filter(|_| clause.starts_with("add to ")) {
            Some((place, entry)) => {
                text.extend(["\n  help: ", place, ",\n    if ", entry]);
                is_entry = true;
            }
            None if is_entry && clause.starts_with("if ") => text.extend([";\n    ", clause]),
            None => text.extend(["\n  help: ", clause]),
        }
    }
    text
}

/// Splits a message at the semicolons that are neither in the input that it has found, nor in a string.
fn clauses(message: &str) -> Vec<&str> {
    let after_input = message.find("found ").and(message.find(", expected ")).unwrap_or(0);
    let mut clauses = Vec::new();
    let mut start = 0;
    let mut is_quoted = false;

    let mut bytes = message.bytes().enumerate().skip(after_input);
    while let Some((at, byte)) = bytes.next() {
        match byte {
            b'\\' => _ = bytes.next(),
            b'"' => is_quoted = !is_quoted,
            b';' if !is_quoted && message[at..].starts_with("; ") => {
                clauses.push(&message[start..at]);
                start = at + 2;
            }
            _ => {}
        }
    }
    clauses.push(&message[start..]);
    clauses
}
