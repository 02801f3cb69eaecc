//! Registers that one process alone writes.

use crate::history::{Function, History, KeyId, OpId, Outcome, mention};
use rustc_hash::FxHashMap;
use thiserror::Error;

/// Why a history is not one of registers with one writer each.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[error("{}", self.message(None))]
pub enum NotOneWriter {
    /// Two processes write a key.
    SeveralWriters {
        /// The key's name, as JSON.
        key: String,
        /// The process that writes first.
        first: String,
        /// Its write.
        first_op: OpId,
        /// Another process.
        second: String,
        /// Its write.
        second_op: OpId,
    },
    /// A read and a write in one step.
    Cas {
        /// The cas.
        op: OpId,
    },
}

impl NotOneWriter {
    /// What is wrong, in a word or two.
    #[must_use]
    pub fn reason(&self) -> &'static str {
        match self {
            Self::SeveralWriters { .. } => "several writers",
            Self::Cas { .. } => "cas",
        }
    }

    /// What it says. With its history, it names operations by their lines.
    pub fn message(&self, history: Option<&History>) -> String {
        let registers = match self {
            Self::SeveralWriters { key, first, first_op, second, second_op } => format!(
                "one process writes, but both {first} ({}) and {second} ({}) write {key}",
                mention::place(history, *first_op),
                mention::place(history, *second_op)
            ),
            Self::Cas { op } => {
                format!("are read and written, but {} is a cas", mention::operation(history, *op))
            }
        };
        format!(
            "regular and safe are about registers that {registers}; ask for linearizable, k-atomic or \
             delta-atomic"
        )
    }
}

/// Checks that each key of a register history is written by one process, with plain writes. Failed operations do not count, and
/// neither does a cas that answered "mismatch". Writes of unknown outcome do count.
///
/// # Errors
/// The first operation, in the order of the input, that shows the contrary.
///
/// # Complexity
/// O(n).
pub fn one_writer(history: &History) -> Result<(), NotOneWriter> {
    let mut writers: FxHashMap<KeyId, OpId> = FxHashMap::default();
    for op in history.ops().filter(|&op| history.outcome(op) != Outcome::Fail) {
        match history.function(op) {
            Function::Cas if history.outcome(op) == Outcome::Info || history.answer(op) != Some(false) => {
                return Err(NotOneWriter::Cas { op });
            }
            Function::Write => {
                let Some(key) = history.micro(op).key() else { continue };
                let first_op = *writers.entry(key).or_insert(op);
                if history.process(first_op) != history.process(op) {
                    let name = |value| history.values().display(value);
                    let process = |op| format!("process {}", name(history.process_name(history.process(op))));
                    return Err(NotOneWriter::SeveralWriters {
                        key: name(history.key_name(key)),
                        first: process(first_op),
                        first_op,
                        second: process(op),
                        second_op: op,
                    });
                }
            }
            _ => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::history;

    #[test]
    fn writers_are_counted_by_key() {
        assert_eq!(one_writer(&history("A: W(x)1 W(y)2\nB: W(z)1 R(x)1 C(x)1!2 W(x)3#")), Ok(()));
        let several = one_writer(&history("A: W(x)1\nB: W(y)1 W(x)2?")).unwrap_err();
        assert_eq!(several.reason(), "several writers");
        let text = several.to_string();
        assert!(text.contains("\"A\" (operation 0)") && text.contains("\"B\" (operation 2)"), "{text}");
        assert_eq!(one_writer(&history("A: C(x)1>2")), Err(NotOneWriter::Cas { op: OpId(0) }));
    }
}
