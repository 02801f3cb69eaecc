//! What each model and each data type of tribunal means, in code: by enumeration, from the recorded lines of JSON.
//!
//! This crate shares nothing with the engine, its readers or its verifier. Its only purpose is to find their mistakes. It is
//! small and slow, and meant for histories of a few operations. `docs/models.md` and `docs/data-types.md` say the same in words.

pub mod anomalies;
pub mod differences;
pub mod generate;
pub mod levels;
mod lists;
pub mod logs;
pub mod named;
pub mod objects;
pub mod orders;
pub mod record;
pub mod registers;
pub mod replicated;
pub mod search;
pub mod serial;

use record::History;

/// Whether a history satisfies a model; `None` for models that have no definition here.
///
/// # Examples
/// ```
/// use tribunal_definitions::{record::History, satisfies};
///
/// let history = History::read(r#"{"tribunal":1,"spec":"register"}
/// {"process":0,"f":"write","key":"x","value":1,"start":0,"end":9}
/// {"process":1,"f":"read","key":"x","value":null,"start":10,"end":19}"#);
/// assert_eq!(satisfies(&history, "sequential"), Some(true));
/// assert_eq!(satisfies(&history, "linearizable"), Some(false));
/// ```
#[must_use]
pub fn satisfies(history: &History, model: &str) -> Option<bool> {
    let names_sources = history.spec == "register"
        && history.versions != record::Versions::None
        && history.ops.iter().chain(&history.failed).any(|op| op.version.is_some())
        && history.ops.iter().all(|op| op.until.is_none());
    match model {
        "sequential" if names_sources => registers::explains(history, model),
        "strict"
        | "linearizable"
        | "sequential"
        | "strict-linearizable"
        | "persistent-atomic"
        | "recoverable-linearizable"
        | "transient-atomic"
        | "durable-linearizable"
        | "buffered-durable-linearizable" => Some(orders::explains(history, model)),
        _ if model.contains("-atomic=") => {
            // Only linearizable and the crash models use levels and versions. Nothing expires here.
            let plain = |op: &record::Op| {
                op.level == record::Level::Linearizable && op.version.is_none() && op.until.is_none()
            };
            let applies = history.spec == "register" && history.ops.iter().all(plain);
            applies.then(|| orders::explains(history, model))
        }
        // The history needs at least one read through a cursor.
        _ if model.ends_with("cursor-stability") && !levels::has_cursors(history) => None,
        _ if history.spec == "transactions" => Some(levels::explains(history, model)),
        "eventual" if history.spec == "append-list" => lists::converge(history),
        _ if ["set", "append-list", "counter"].contains(&history.spec.as_str()) => {
            replicated::explains(history, model)
        }
        _ => registers::explains(history, model),
    }
}
