//! Splits a spec that compiles into tokens. Rhai's own tokenizer is not part of its stable API.

/// The tokens with their offsets: words, strings, comments, `=>`, `#{`, and single characters. Together they are the source.
///
/// The text of a template includes the `${` and `}` around its interpolations, whose code has tokens of its own.
pub(crate) fn tokens(source: &str) -> Vec<(usize, &str)> {
    let mut tokens = Vec::new();
    // For each open brace, whether it begins an interpolation.
    let mut braces = Vec::new();

    let mut start = 0;
    while let Some(first) = source[start..].chars().next() {
        let rest = &source[start..];
        let is_template = first == '`' || first == '}' && braces.pop() == Some(true);
        let length = if is_template { template_length(rest) } else { token_length(rest, first) };
        let token = &rest[..length.unwrap_or(rest.len())];

        if token.ends_with('{') && !is_blank(token) {
            braces.push(is_template);
        }
        tokens.push((start, token));
        start += token.len();
    }
    tokens
}

/// Whether a token is white space or a comment.
pub(crate) fn is_blank(token: &str) -> bool {
    token.trim().is_empty() || token.starts_with("//") || token.starts_with("/*")
}

/// `None` if the token reaches to the end.
fn token_length(rest: &str, first: char) -> Option<usize> {
    let is_in_word = |c: char| c.is_alphanumeric() || c == '_';
    match first {
        _ if rest.starts_with("//") => rest.find('\n'),
        _ if rest.starts_with("/*") => comment_length(rest),
        _ if rest.starts_with("#{") || rest.starts_with("=>") => Some(2),
        '#' => raw_string_length(rest),
        '"' | '\'' => quoted_length(rest, first),
        _ if is_in_word(first) => rest.find(|c| !is_in_word(c)),
        _ => Some(first.len_utf8()),
    }
}

/// Block comments nest.
fn comment_length(rest: &str) -> Option<usize> {
    let (mut length, mut depth) = (2, 1);
    while depth > 0 {
        (length, depth) = match rest.as_bytes().get(length..length + 2)? {
            b"/*" => (length + 2, depth + 1),
            b"*/" => (length + 2, depth - 1),
            _ => (length + 1, depth),
        };
    }
    Some(length)
}

fn raw_string_length(rest: &str) -> Option<usize> {
    let (hashes, text) = rest.split_once('"')?;
    let end = format!("\"{hashes}");
    Some(text.find(&end)? + 2 * end.len())
}

fn quoted_length(rest: &str, quote: char) -> Option<usize> {
    let mut is_escaped = false;
    for (at, c) in rest.char_indices().skip(1) {
        if c == quote && !is_escaped {
            return Some(at + 1);
        }
        is_escaped = c == '\\' && !is_escaped;
    }
    None
}

/// Up to the end of a template, or into its next interpolation.
fn template_length(rest: &str) -> Option<usize> {
    let mut ends = rest.match_indices(['`', '{']).map(|(at, _)| &rest[..=at]).filter(|text| text.len() > 1);
    ends.find(|text| text.ends_with('`') || text.ends_with("${") && !text.ends_with("\\${")).map(str::len)
}
