//! The lines of data types with named calls.

use super::Op;
use serde_json::{Value, json};

/// The names of these data types.
pub const NAMED: &[&str] = &[
    "versioned-register",
    "tagged-register",
    "deque",
    "work-queue",
    "message-group",
    "map",
    "ordered-map",
    "hash",
    "ordered-set",
    "rw-lock",
    "barrier",
    "latch",
    "heap",
];

pub(crate) fn is_among(word: &str, words: &str) -> bool {
    words.split(' ').any(|other| other == word)
}

/// Whether a call never changes anything.
#[must_use]
pub fn looks(spec: &str, f: &str) -> bool {
    is_among(
        f,
        "read get contains scan keys count size is-empty first last peek-front peek-back peek-greatest to-list hget hexists hgetall hkeys hlen",
    ) || (spec, f) == ("latch", "await")
}

/// The operations of a line. Their function is `call`, their value is the line, and `ok` is false where they changed nothing.
#[must_use]
pub(super) fn operations(spec: &str, line: &Value, op: &Op) -> Vec<Op> {
    let result = op.result.clone().filter(|_| op.is_answered());
    let is_no = result.as_ref().is_some_and(|result| {
        let is_zero = *result == 0 && op.f == "delete-range";
        result.is_null()
            || *result == false
            || *result == json!([])
            || result.get("found").is_some()
            || is_zero
    });
    let always_counts =
        spec == "barrier" || is_among(&op.f, "push-back push-front get-and-set get-or-set hset");
    let call = |f: &str| {
        let mut line = line.clone();
        line["f"] = json!(f);
        Op {
            f: "call".into(),
            key: if spec == "ordered-map" { String::new() } else { op.key.clone() },
            value: Some(line),
            result: result.clone(),
            ok: (looks(spec, f) || is_no && !always_counts).then_some(false),
            until: None,
            ..op.clone()
        }
    };
    match (spec, op.f.as_str()) {
        ("barrier", "await") if op.is_answered() => vec![call("arrive"), call("leave")],
        ("barrier", "await") => vec![call("arrive")],
        (_, f) => vec![call(f)],
    }
}
