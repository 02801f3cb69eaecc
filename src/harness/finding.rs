//! A failure with what can be drawn of it.

use super::trial::Failure;
use crate::{History, Model};
use serde_json::{Value, json};
use tribunal_explain::Explanation;

/// Why a history did not pass.
pub(crate) struct Finding {
    pub(crate) failure: Failure,
    pub(crate) violation: Option<Box<Violation>>,
}

/// The ids of its operations are the indices of the calls.
pub(crate) struct Violation {
    pub(super) model: Model,
    #[cfg_attr(not(feature = "html"), expect(dead_code, reason = "only the page draws it"))]
    pub(super) history: History,
    pub(super) explanation: Explanation,
}

impl Finding {
    pub(super) fn into_failure(self) -> Failure {
        self.failure
    }
}

impl From<Failure> for Finding {
    fn from(failure: Failure) -> Self {
        Self { failure, violation: None }
    }
}

impl Violation {
    /// For the header of the saved history, from which `tribunal show` draws it.
    pub(super) fn json(&self) -> Value {
        let Explanation { operations, guilty, names, .. } = &self.explanation;
        let name = |op| {
            names
                .iter()
                .find(|name| name.op == op)
                .map_or_else(|| format!("#{op}"), |name| name.label.clone())
        };
        json!({
            "model": self.model.to_string(),
            "text": self.explanation.text(),
            "calls": operations.iter().map(|&op| json!([op.0, name(op)])).collect::<Vec<_>>(),
            "wrong": guilty.iter().map(|op| op.0).collect::<Vec<_>>(),
        })
    }

    /// The HTML page, if the feature `html` is on.
    #[cfg(feature = "html")]
    pub(super) fn page(&self, test: &str) -> Option<String> {
        let model = self.model.to_string();
        let violation = (model.as_str(), &self.explanation);
        Some(tribunal_base::threads::on_large_stack(|| {
            tribunal_report::page(test, &self.history, Some(violation))
        }))
    }

    #[cfg(not(feature = "html"))]
    pub(super) fn page(&self, _: &str) -> Option<String> {
        None
    }
}
