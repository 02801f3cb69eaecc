//! A clash of versions in words, for certificates and reports alike.

use super::Clash;
use crate::history::{History, MicroOp, OpId, Value, mention};

/// Describes an operation for a message.
#[must_use]
pub fn name(history: &History, op: OpId) -> String {
    let process = mention::process(history, op);
    let place = mention::place(Some(history), op);
    let object = history.micros(op).next().and_then(MicroOp::key);
    // The only object of a history may have no name.
    let object = object.map(|key| history.key_name(key)).filter(|&name| name != Value::NULL);
    let object = object.map(|name| format!(" of {}", history.values().plain(name)));
    format!("{process}'s {}{} ({place})", history.function(op), object.unwrap_or_default())
}

impl Clash {
    /// Its two operations, with the wrong one first.
    #[must_use]
    pub fn operations(self) -> [OpId; 2] {
        match self {
            Self::SameVersion(right, wrong)
            | Self::RealTime(wrong, right)
            | Self::Skipped(right, wrong, _) => [wrong, right],
        }
    }

    /// One sentence, without its full stop.
    #[must_use]
    pub fn sentence(self, history: &History) -> String {
        let name = |op: OpId| name(history, op);
        let version = |op: OpId| history.version_text(history.version(op).unwrap_or_default());

        match self {
            Self::SameVersion(a, b) => {
                format!("{} and {} both made version {}", name(a), name(b), version(a))
            }
            Self::RealTime(late, early) => format!(
                "{} ended before {} began, but has version {}, which comes after version {}",
                name(late),
                name(early),
                version(late),
                version(early)
            ),
            Self::Skipped(before, after, skipped) => format!(
                "nobody can have made version {}, between {} of version {} and {} of version {}: no write of \
                 unknown outcome is left that began in time (where the system skips numbers, the header says \
                 \"versions\":\"sparse\")",
                history.version_text(skipped),
                name(before),
                version(before),
                name(after),
                version(after)
            ),
        }
    }
}
