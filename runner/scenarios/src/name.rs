//! The name of a table, as `CREATE TABLE` has it.

use std::fmt;
use tribunal_drivers::sql::{Syntax, Token, TokenKind};

/// The parts of a name as they are written, with their quotes. The last is that of the table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct TableName(pub(crate) Vec<String>);

/// A statement that creates a table which outlasts its session.
pub(crate) struct Creation {
    pub(crate) name: TableName,
    /// It has nothing but the name after `CREATE TABLE`, so it fails if the table exists.
    pub(crate) is_plain: bool,
}

impl Creation {
    pub(crate) fn of(sql: &str, syntax: Syntax) -> Option<Self> {
        let mut tokens = syntax.tokens(sql).filter(Token::is_code).peekable();
        tokens.next_if(|token| token.is("CREATE"))?;

        let mut is_plain = true;
        while tokens
            .next_if(|token| token.is_any(&["OR", "REPLACE", "UNLOGGED", "VIRTUAL", "FOREIGN"]))
            .is_some()
        {
            is_plain = false;
        }
        tokens.next_if(|token| token.is("TABLE"))?;
        while tokens.next_if(|token| token.is_any(&["IF", "NOT", "EXISTS"]) || is_executable(token)).is_some()
        {
            is_plain = false;
        }

        let mut parts = Vec::new();
        while parts.is_empty() || tokens.next_if(|token| token.is(".")).is_some() {
            let part = tokens.next_if(|token| matches!(token.kind, TokenKind::Word | TokenKind::Quoted))?;
            parts.push(part.text.to_owned());
        }

        // Otherwise the name may go on, as in `U&"t"`.
        is_plain &= tokens.next().is_some_and(|token| token.is("(") || token.kind == TokenKind::Word);
        Some(Self { name: TableName(parts), is_plain })
    }
}

fn is_executable(token: &Token<'_>) -> bool {
    token.kind == TokenKind::ExecutableComment
}

impl TableName {
    /// Its parts without their quotes.
    pub(crate) fn unquoted(&self) -> Vec<String> {
        self.0.iter().map(|part| unquoted(part)).collect()
    }
}

impl fmt::Display for TableName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.join("."))
    }
}

fn unquoted(part: &str) -> String {
    match part.get(..1) {
        Some("[") => part[1..part.len() - 1].into(),
        Some(quote @ ("\"" | "'" | "`")) => part[1..part.len() - 1].replace(&quote.repeat(2), quote),
        _ => part.into(),
    }
}

/// A text between quotes.
pub(crate) fn quoted(text: &str, quote: &str) -> String {
    format!("{quote}{}{quote}", text.replace(quote, &quote.repeat(2)))
}
