//! Edits a stored result, which may have fields that this release does not know.

use serde_json::value::RawValue;
use serde_json::{Value, json};
use std::collections::HashMap;

/// An object with some fields replaced, or removed where they have no value. The others keep their text and their order.
pub(super) fn with_fields(object: &str, changes: &[(&str, Option<&Value>)]) -> String {
    let mut kept: HashMap<String, &RawValue> = serde_json::from_str(object).unwrap_or_default();
    kept.retain(|name, _| changes.iter().all(|(changed, _)| changed != name));
    let mut kept = Vec::from_iter(kept);
    kept.sort_by_key(|(_, value)| value.get().as_ptr());

    let mut fields = Vec::from_iter(kept.iter().map(|(name, value)| format!("{}:{value}", json!(name))));
    fields.extend(changes.iter().filter_map(|&(name, value)| Some(format!("{}:{}", json!(name), value?))));
    format!("{{{}}}", fields.join(","))
}
