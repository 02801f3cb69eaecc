//! A regular expression of the entry `pattern`.

use super::skeleton::Skeleton;
use regex::{Regex, bytes};
use std::sync::{Arc, OnceLock};

/// Its named groups are the fields of a record. Copies share the compiled form and its caches.
#[derive(Clone, Debug)]
pub(crate) struct Pattern(Arc<Compiled>);

#[derive(Debug)]
struct Compiled {
    regex: Regex,
    /// The same for lines of ASCII, if it has no other characters. Its small classes let the library find the groups in one pass.
    ascii: Option<bytes::Regex>,
    /// Only a log with skipped text needs it.
    skeleton: OnceLock<Option<Skeleton>>,
}

impl Pattern {
    /// # Errors
    /// What is wrong with the expression, in one line.
    pub(crate) fn new(text: &str) -> Result<Self, String> {
        let regex = Regex::new(text).map_err(|error| {
            // The lines before the last one draw the expression.
            let message = error.to_string();
            message.lines().last().unwrap_or_default().trim_start_matches("error: ").to_owned()
        })?;
        if regex.capture_names().flatten().next().is_none() {
            return Err(r"name a group for each field, as in (?<process>\d+)".into());
        }
        let ascii =
            text.is_ascii().then(|| bytes::RegexBuilder::new(text).unicode(false).build().ok()).flatten();
        Ok(Self(Arc::new(Compiled { regex, ascii, skeleton: OnceLock::new() })))
    }

    pub(crate) fn regex(&self) -> &Regex {
        &self.0.regex
    }

    pub(crate) fn for_ascii(&self) -> Option<&bytes::Regex> {
        self.0.ascii.as_ref()
    }

    pub(crate) fn skeleton(&self) -> Option<&Skeleton> {
        self.0.skeleton.get_or_init(|| Skeleton::new(self.text())).as_ref()
    }

    pub(crate) fn text(&self) -> &str {
        self.regex().as_str()
    }
}

impl PartialEq for Pattern {
    fn eq(&self, other: &Self) -> bool {
        self.text() == other.text()
    }
}

impl Eq for Pattern {}
