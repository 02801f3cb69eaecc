//! Code spans and code blocks. Text inside them cannot become a link, a mention or HTML.

use crate::text::{abridge, clean, clean_lines};

/// The most bytes of text in a span, and in a block.
const SPAN: usize = 1 << 10;
const BLOCK: usize = 256 << 10;

/// More backticks than any run of them in the text.
fn fence(text: &str, least: usize) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    "`".repeat(least.max(longest + 1))
}

pub(super) fn span(text: &str) -> String {
    let text = clean(text);
    let text = abridge(&text, SPAN);

    let fence = fence(&text, 1);
    let space = if fence.len() > 1 || text.is_empty() { " " } else { "" };
    format!("{fence}{space}{text}{space}{fence}")
}

/// A span for each text, separated by commas.
pub(super) fn spans<'a>(texts: impl IntoIterator<Item = &'a str>) -> String {
    texts.into_iter().map(span).collect::<Vec<_>>().join(", ")
}

pub(super) fn block(language: &str, text: &str) -> String {
    let text = clean_lines(text.trim_start_matches('\n').trim_end());
    let text = abridge(&text, BLOCK);

    let fence = fence(&text, 3);
    format!("{fence}{language}\n{text}\n{fence}\n")
}

/// Markdown that the reader has to unfold.
pub(super) fn folded(title: &str, content: &str) -> String {
    format!("<details><summary>{title}</summary>\n\n{content}\n</details>\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_leave_its_code() {
        assert_eq!(span("a`b\n<i>"), "`` a`b\\n<i> ``");
        assert_eq!(block("text", "```\n# x"), "````text\n```\n# x\n````\n");
    }
}
