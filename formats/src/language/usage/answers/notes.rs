//! Notes about answers for the user.

use std::collections::{BTreeMap, BTreeSet};

/// Counts for the notes.
#[derive(Default)]
pub(super) struct Notes {
    pub(super) before: u64,
    pub(super) refused: u64,
    pub(super) ignored: BTreeMap<String, u64>,
    pub(super) lost: u64,
    /// Outcomes that were given as HTTP status codes.
    pub(super) statuses: u64,
    /// Texts that appear instead of a value and say that there was none.
    pub(super) nothing: BTreeSet<String>,
}

impl Notes {
    pub(super) fn tell(self, notes: &mut Vec<String>) {
        let times =
            |count: u64| if count == 1 { "1 operation".into() } else { format!("{count} operations") };
        if self.before > 0 {
            notes.push(format!(
                "{} answered what was there, which counts as read at that moment",
                times(self.before)
            ));
        }
        if self.refused > 0 {
            notes.push(
                format!("{} were refused and had no effect", times(self.refused))
                    .replace("1 operation were", "1 operation was"),
            );
        }
        if self.lost > 0 {
            notes.push(
                format!("{} have an error in the place of a result: it is not known", times(self.lost))
                    .replace("1 operation have", "1 operation has"),
            );
        }
        if self.statuses > 0 {
            notes.push("outcomes were read as HTTP status codes: 2xx is ok; 404 and 410 found nothing; 408, 499 and 5xx are unknown; other 4xx were refused".into());
        }
        if !self.nothing.is_empty() {
            let texts: Vec<String> = self.nothing.iter().take(3).map(|text| format!("{text:?}")).collect();
            notes.push(format!("as an answer {} counts as: nothing was there", texts.join(" or ")));
        }
        for (name, count) in self.ignored {
            notes.push(format!("answers of {name} that no data type checks were ignored ({count})"));
        }
    }
}
