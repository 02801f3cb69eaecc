//! Lists and dictionaries as Python prints them, which is what pandas writes into a cell: `{'a': [(0, None)]}`.

use crate::json::Token;

/// The JSON for such a cell, unless it is JSON already or something else.
pub(crate) fn as_json(cell: &str) -> Option<String> {
    let mut rest = cell.trim();
    if !rest.starts_with(['[', '{']) || !matches!(Token::of_cell(rest), Token::Text(_)) {
        return None;
    }

    let mut json = String::with_capacity(rest.len());
    while let Some(first) = rest.chars().next() {
        let word = &rest
            [..rest.bytes().take_while(|byte| byte.is_ascii_alphanumeric() || b"+-.".contains(byte)).count()];
        let (part, length) = match (first, word) {
            ('\'' | '"', _) => {
                // Python's escapes are not JSON's, so a cell with any is left as it is.
                let string = rest[1..].split_once(first).filter(|parts| !parts.0.contains('\\'))?.0;
                (serde_json::Value::from(string).to_string(), string.len() + 2)
            }
            ('(', _) => ("[".into(), 1),
            (')', _) => ("]".into(), 1),
            (_, "") => (first.into(), first.len_utf8()),
            (_, "None") => ("null".into(), word.len()),
            (_, "True" | "False") => (word.to_lowercase(), word.len()),
            _ if rest[word.len()..].starts_with(':') => {
                (format!("\"{}\"", word.parse::<i64>().ok()?), word.len())
            }
            _ => (word.into(), word.len()),
        };
        json.push_str(&part);
        rest = &rest[length..];
    }
    matches!(Token::of_cell(&json), Token::Raw(_)).then_some(json)
}

#[cfg(test)]
mod tests {
    use super::as_json;

    #[test]
    fn only_whole_literals_are_converted() {
        for (cell, json) in [
            (
                "{'a': [(0, None)], 5: [True, \"it's\"]}",
                Some(r#"{"a": [[0, null]], "5": [true, "it's"]}"#.into()),
            ),
            ("['None', -1.5e-3]", Some(r#"["None", -1.5e-3]"#.into())),
            ("[1, 2]", None),
            ("[a]", None),
            ("['a", None),
            (r"['a\', 'b']", None),
        ] {
            assert_eq!(as_json(cell), json, "{cell}");
        }
    }
}
