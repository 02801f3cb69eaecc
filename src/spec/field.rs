//! Reads a key or a value of the user's type inside one of our operations.
//!
//! serde buffers the fields of an enum that has an internal tag, or none. That buffer cannot give integers of
//! 128 bits, or maps with integer keys, although JSON can.

use serde::de::Error;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

/// The direct way comes first, because only it can borrow, and read what JSON has no form for.
#[derive(Deserialize)]
#[serde(untagged)]
enum Buffered<T> {
    Direct(T),
    Json(Value),
}

pub(super) fn read<'de, D: Deserializer<'de>, T: Deserialize<'de>>(deserializer: D) -> Result<T, D::Error> {
    match Buffered::deserialize(deserializer)? {
        Buffered::Direct(field) => Ok(field),
        Buffered::Json(json) => T::deserialize(json).map_err(D::Error::custom),
    }
}
