//! Values as the errors of Maelstrom's services print them.

use serde_json::Value;

/// The EDN of a value in JSON.
pub(super) fn of(json: &str) -> String {
    match serde_json::from_str(json) {
        // A number keeps all its digits.
        Ok(Value::Number(_)) | Err(_) => json.into(),
        Ok(value) => printed(&value),
    }
}

fn printed(value: &Value) -> String {
    match value {
        Value::Null => "nil".into(),
        Value::Array(items) => format!("[{}]", items.iter().map(printed).collect::<Vec<_>>().join(" ")),
        Value::Object(fields) => {
            let fields =
                fields.iter().map(|(name, value)| format!("{} {}", Value::from(&**name), printed(value)));
            format!("{{{}}}", fields.collect::<Vec<_>>().join(", "))
        }
        scalar => scalar.to_string(),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn lists_have_no_commas() {
        assert_eq!(super::of(r#"[7,null,{"a":"x,y","b":[]}]"#), r#"[7 nil {"a" "x,y", "b" []}]"#);
    }
}
