//! Finds the subject and the labels of each `switch` in a spec that compiles.
//!
//! Only the body of a `switch` directly contains `=>`. It belongs to the last `switch` in the enclosing brackets that has no body yet.

use crate::tokens::{is_blank, tokens};
use std::ops::Range;

/// The places of the parts of a `switch` in the source.
pub(super) struct Switch {
    pub(super) subject: Range<usize>,
    /// All labels, and at times a part of a guard or of an arm that stands before a `|` or an `if`.
    pub(super) labels: Vec<Range<usize>>,
}

/// What stands directly in a pair of brackets.
#[derive(Default)]
struct Group {
    start: usize,
    is_block: bool,
    has_arms: bool,
    /// Where the subjects begin whose bodies are still to come.
    subjects: Vec<usize>,
    /// Where the current label begins, if one may stand here.
    label: Option<usize>,
    labels: Vec<Range<usize>>,
}

impl Group {
    fn read(&mut self, start: usize, token: &str) {
        let end = start + token.len();
        match token {
            "switch" => self.subjects.push(end),
            "," | ";" => self.label = Some(end),
            "|" | "if" | "=>" => {
                self.labels.extend(self.label.map(|label| label..start));
                self.label = self.label.and((token == "|").then_some(end));
                self.has_arms |= token == "=>";
            }
            _ => {}
        }
    }

    /// Continues after a group inside this one. Returns the `switch` whose body that was.
    fn resume(&mut self, inner: Self, end: usize) -> Option<Switch> {
        // An arm that ends in a block needs no comma.
        if inner.is_block {
            self.label = Some(end);
        }

        let subject = self.subjects.pop_if(|_| inner.has_arms)?;
        Some(Switch { subject: subject..inner.start, labels: inner.labels })
    }
}

pub(super) fn switches(source: &str) -> Vec<Switch> {
    let mut found = Vec::new();
    let mut enclosing: Vec<Group> = Vec::new();
    let mut group = Group::default();

    for (start, token) in tokens(source).into_iter().filter(|(_, token)| !is_blank(token)) {
        let end = start + token.len();
        group.read(start, token);

        // The text between two interpolations closes one group and opens the next.
        if token.starts_with([')', ']', '}']) {
            let inner = std::mem::replace(&mut group, enclosing.pop().unwrap_or_default());
            found.extend(group.resume(inner, end));
        }
        if token.ends_with(['(', '[', '{']) {
            let inner = Group { start, is_block: token == "{", label: Some(end), ..Group::default() };
            enclosing.push(std::mem::replace(&mut group, inner));
        }
    }
    found
}
