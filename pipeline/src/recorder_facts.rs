//! What only a recorder can know about its calls, and the warnings that follow from it.
//!
//! A recorder states such a fact in an annotation, which every release accepts and `convert` keeps:
//!
//! ```text
//! {"event":"annotation","open_calls":2}
//! {"event":"annotation","shared_client":"ann"}
//! ```

use serde::{Deserialize, Deserializer};
use serde_json::Value;
use tribunal_checker::history::{Event, EventKind, History};
use tribunal_report::{Note, WarningKind, count};

/// How an annotation begins where another format has quoted it as a string.
const QUOTED: &str = r#""{\"event\":"#;

/// The facts of one annotation, or of all.
#[derive(Clone, Default, Deserialize, Debug)]
pub struct RecorderFacts {
    /// The calls that nobody had ended when the history was taken.
    #[serde(default, deserialize_with = "as_count")]
    pub open_calls: usize,
    /// A client that began a call while its last one was in flight.
    shared_client: Option<Value>,
}

impl RecorderFacts {
    pub(crate) fn of(history: &History) -> Self {
        let mut facts = Self::default();
        facts.take_all(history.events());
        facts
    }

    /// Adds what the annotations among some events state.
    pub fn take_all(&mut self, events: &[Event]) {
        for event in events {
            if let EventKind::Annotation(annotation) = &event.kind {
                self.take(annotation);
            }
        }
    }

    /// Adds what an annotation states. Returns whether it states any such fact.
    pub fn take(&mut self, annotation: &str) -> bool {
        let Some(stated) = Self::parse(annotation) else { return false };
        let is_stated = stated.open_calls > 0 || stated.shared_client.is_some();

        self.open_calls = self.open_calls.saturating_add(stated.open_calls);
        self.shared_client = self.shared_client.take().or(stated.shared_client);
        is_stated
    }

    fn parse(annotation: &str) -> Option<Self> {
        // A run has many annotations of faults, which are not worth parsing.
        if !annotation.contains("open_calls") && !annotation.contains("shared_client") {
            return None;
        }
        if let Ok(facts) = serde_json::from_str(annotation) {
            return Some(facts);
        }

        let quoted = &annotation[annotation.find(QUOTED)?..];
        let line = String::deserialize(&mut serde_json::Deserializer::from_str(quoted)).ok()?;
        serde_json::from_str(&line).ok()
    }

    /// The annotations for a file, each with its line break.
    pub fn lines(&self) -> String {
        let mut lines = String::new();
        if self.open_calls > 0 {
            lines += &format!("{{\"event\":\"annotation\",\"open_calls\":{}}}\n", self.open_calls);
        }
        if let Some(client) = &self.shared_client {
            lines += &format!("{{\"event\":\"annotation\",\"shared_client\":{client}}}\n");
        }
        lines
    }

    pub fn warnings(&self) -> Vec<Note> {
        let mut warnings = Vec::new();
        if self.open_calls > 0 {
            let calls = count(self.open_calls, "call");
            let message =
                format!("the recording ends with {calls} still in flight, whose outcome counts as unknown");
            warnings.push(Note::warn(WarningKind::OpenCalls, message));
        }
        if let Some(client) = &self.shared_client {
            let message = format!(
                "the client {client} began a call while its last one was in flight, so a result or a part of \
                 its order was not checked; give each thread its own client"
            );
            warnings.push(Note::warn(WarningKind::SharedClient, message));
        }
        warnings
    }
}

/// A data frame writes a column with gaps as floats and nulls.
fn as_count<'de, D: Deserializer<'de>>(deserializer: D) -> Result<usize, D::Error> {
    Ok(Option::<f64>::deserialize(deserializer)?.map_or(0, |count| count as usize))
}
