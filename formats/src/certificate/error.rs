//! Why a text is not a certificate.

use thiserror::Error;
use tribunal_history::evidence::rules;

/// A text that is not a certificate for a history.
#[derive(Debug, Error)]
pub enum CertificateError {
    /// Not JSON, or not of a certificate's shape.
    #[error("this is no certificate: {0}")]
    Json(#[from] serde_json::Error),
    /// An object with none of the fields that certificates have.
    #[error(
        "this is no certificate: it has none of view, views, reads_from, sync_order, final_reads, logs, omitted and kind"
    )]
    Shape,
    /// A kind of violation that is not known.
    #[error(
        "`{0}` is no kind of violation; known are cycle, core and the one-step violations such as thin-air"
    )]
    Kind(String),
    /// A field that this kind of certificate needs.
    #[error("a certificate of kind `{kind}` needs the field `{field}`")]
    Missing {
        /// The kind.
        kind: String,
        /// The field.
        field: &'static str,
    },
    /// An operation that the history does not have.
    #[error("operation {op} is none of the history's, which has {operations}; is it the same history?")]
    NoOperation {
        /// Its id.
        op: u32,
        /// The number of operations.
        operations: usize,
    },
    /// A process or key that the history does not have.
    #[error("the history has no {what} {name}; is it the same history?")]
    NoName {
        /// `process` or `key`.
        what: &'static str,
        /// As written.
        name: String,
    },
    /// A reason for an edge that is not known.
    #[error(
        "`{0}` is no reason for an order; known are program-order, real-time, reads-from, sync and derived (with \
         `because`: the rule's name, then operations)"
    )]
    Reason(String),
    /// A rule that is not known.
    #[error("`{0}` is no rule by which orders are derived; known are {known}", known = rules::ALL.join(", "))]
    Rule(String),
}
