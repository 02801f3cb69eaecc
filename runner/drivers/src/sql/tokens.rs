//! Cuts SQL into tokens as its server does, to tell code from strings and comments. The tokens of a text add up to that text.
//!
//! | | PostgreSQL | MySQL | SQLite |
//! | --- | --- | --- | --- |
//! | line comments | `--` | `#`, and `--` before white space | `--` |
//! | block comments | nest | `/*!` and `/*M!` are code | |
//! | quotes beside `'` and `"` | `$tag$` | `` ` `` | `` ` ``, `[` |
//! | a backslash escapes | in `E'…'` | in `'…'` and `"…"` | never |
//!
//! The tokenizer of the crate `sqlparser` (0.64) cannot take its place: it reads `>--` and `||/*` as operators of PostgreSQL, and so
//! finds a `;` inside a comment.

/// The lexical rules of a dialect.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Syntax {
    /// With `standard_conforming_strings`, which is the default.
    Postgres,
    /// MySQL and MariaDB.
    MySql {
        /// The `sql_mode` lacks `NO_BACKSLASH_ESCAPES`.
        has_escapes: bool,
    },
    /// SQLite.
    Sqlite,
}

/// What a token is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TokenKind {
    /// White space.
    Space,
    /// A comment up to the end of its line, with the line break.
    LineComment,
    /// A comment between `/*` and `*/`.
    BlockComment,
    /// A comment whose content the server may run.
    ExecutableComment,
    /// A keyword, a name or a number.
    Word,
    /// A string or a name, with its quotes.
    Quoted,
    /// Any other character.
    Sign,
}

/// A part of a text.
#[derive(Clone, Copy, Debug)]
pub struct Token<'a> {
    /// What it is.
    pub kind: TokenKind,
    /// It as it is written.
    pub text: &'a str,
}

/// A string, a comment or a block that the text does not close.
#[derive(Clone, Copy, Debug)]
pub struct Unclosed<'a> {
    /// The text from its beginning on.
    pub rest: &'a str,
    /// How it begins.
    pub opening: &'a str,
    /// How it would end.
    pub closing: &'a str,
}

impl Token<'_> {
    /// Whether it is neither white space nor a comment.
    #[must_use]
    pub fn is_code(&self) -> bool {
        !matches!(self.kind, TokenKind::Space | TokenKind::LineComment | TokenKind::BlockComment)
    }

    /// Whether it is this keyword or sign.
    #[must_use]
    pub fn is(&self, word: &str) -> bool {
        self.text.eq_ignore_ascii_case(word)
    }

    /// Whether it is one of these keywords or signs.
    #[must_use]
    pub fn is_any(&self, words: &[&str]) -> bool {
        words.iter().any(|word| self.is(word))
    }
}

impl Syntax {
    /// The rules of a session that has run these statements. [`Self::escape_test`] tells whether the server agrees.
    #[must_use]
    pub fn after(self, init: &[String]) -> Self {
        let has_escapes = !init.iter().any(|sql| sql.to_ascii_uppercase().contains("NO_BACKSLASH_ESCAPES"));
        if matches!(self, Self::MySql { .. }) { Self::MySql { has_escapes } } else { self }
    }

    /// The first token of a text.
    ///
    /// # Errors
    /// If it does not end.
    pub fn token(self, text: &str) -> Result<Token<'_>, Unclosed<'_>> {
        let is_mysql = matches!(self, Self::MySql { .. });
        let is_postgres = self == Self::Postgres;
        let has_escapes = self == Self::MySql { has_escapes: true };

        let (kind, length) = match text.as_bytes() {
            [b'-', b'-', b'!'..=b'~' | 0x80.., ..] if is_mysql => (TokenKind::Sign, 1),
            [b'-', b'-', ..] => (TokenKind::LineComment, self.line(text)),
            [b'#', ..] if is_mysql => (TokenKind::LineComment, self.line(text)),
            [b'/', b'*', b'!', ..] | [b'/', b'*', b'M', b'!', ..] if is_mysql => {
                (TokenKind::ExecutableComment, self.executable_comment(text)?)
            }
            [b'/', b'*', ..] if is_postgres => (TokenKind::BlockComment, nested_comment(text)?),
            [b'/', b'*', ..] => (TokenKind::BlockComment, enclosed(text, "/*", "*/")?),

            [b'\'' | b'"', ..] => (TokenKind::Quoted, quoted(text, has_escapes)?),
            [b'`', ..] if !is_postgres => (TokenKind::Quoted, quoted(text, false)?),
            [b'[', ..] if self == Self::Sqlite => (TokenKind::Quoted, enclosed(text, "[", "]")?),
            [b'e' | b'E', b'\'', ..] if is_postgres => (TokenKind::Quoted, escape_string(text)?),
            [b'$', ..] if is_postgres => match dollar_tag(text) {
                Some(tag) => (TokenKind::Quoted, enclosed(text, tag, tag)?),
                None => (TokenKind::Sign, 1),
            },

            [first, ..] if is_of_word(*first) => (TokenKind::Word, span(text, is_of_word)),
            [first, ..] if !is_space(*first) => (TokenKind::Sign, 1),
            _ => (TokenKind::Space, span(text, is_space)),
        };
        Ok(Token { kind, text: &text[..length] })
    }

    /// The tokens of a text, up to the first that does not end.
    pub fn tokens(self, mut text: &str) -> impl Iterator<Item = Token<'_>> {
        std::iter::from_fn(move || {
            let token = self.token(text).ok().filter(|_| !text.is_empty())?;
            text = &text[token.text.len()..];
            Some(token)
        })
    }

    /// A statement with one space for each run of white space and comments. It is for reading its meaning.
    #[must_use]
    pub fn without_comments(self, statement: &str) -> String {
        let mut code = String::new();
        for token in self.tokens(statement) {
            if token.is_code() {
                code.push_str(token.text);
            } else if !code.ends_with(' ') {
                code.push(' ');
            }
        }
        code.trim_matches(' ').into()
    }

    /// If a setting of the server decides where a token ends: a query, and what it gives on a server that follows these rules.
    #[must_use]
    pub fn escape_test(self, token: Token<'_>) -> Option<(&'static str, &'static str)> {
        let query = match (self, token.text.as_bytes()) {
            (Self::Postgres | Self::MySql { .. }, [b'\'', ..]) => r"SELECT '\\'",
            (Self::MySql { .. }, [b'"', ..]) => r#"SELECT "\\""#,
            _ => return None,
        };

        let result = if self == (Self::MySql { has_escapes: true }) { r"\" } else { r"\\" };
        (quoted(token.text, true).ok() != quoted(token.text, false).ok()).then_some((query, result))
    }

    /// The length of the first line. Only PostgreSQL ends one at a lone carriage return.
    fn line(self, text: &str) -> usize {
        let end = text.find(|c| c == '\n' || c == '\r' && self == Self::Postgres);
        end.map_or(text.len(), |end| end + if text[end..].starts_with("\r\n") { 2 } else { 1 })
    }

    /// Its content is code, so a `*/` in a string does not end it.
    fn executable_comment(self, text: &str) -> Result<usize, Unclosed<'_>> {
        let mut rest = &text[2..];
        while !rest.starts_with("*/") {
            let length = match rest.as_bytes() {
                [] => return Err(Unclosed { rest: text, opening: "/*", closing: "*/" }),
                [b'/', b'*', ..] => enclosed(rest, "/*", "*/")?,
                _ => self.token(rest)?.text.len(),
            };
            rest = &rest[length..];
        }
        Ok(text.len() - rest.len() + 2)
    }
}

fn is_space(byte: u8) -> bool {
    byte.is_ascii_whitespace() || byte == 0x0b
}

fn is_of_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'$' | 0x80..)
}

fn span(text: &str, belongs: impl Fn(u8) -> bool) -> usize {
    text.bytes().take_while(|&byte| belongs(byte)).count()
}

fn enclosed<'a>(text: &'a str, opening: &'a str, closing: &'a str) -> Result<usize, Unclosed<'a>> {
    let inside = text[opening.len()..].find(closing).ok_or(Unclosed { rest: text, opening, closing })?;
    Ok(opening.len() + inside + closing.len())
}

fn nested_comment(text: &str) -> Result<usize, Unclosed<'_>> {
    let (mut depth, mut at) = (1, 2);
    while depth > 0 {
        (depth, at) = match text.as_bytes()[at..] {
            [] => return Err(Unclosed { rest: text, opening: "/*", closing: "*/" }),
            [b'/', b'*', ..] => (depth + 1, at + 2),
            [b'*', b'/', ..] => (depth - 1, at + 2),
            _ => (depth, at + 1),
        };
    }
    Ok(at)
}

/// The first character is the quote. Inside, it is written twice.
fn quoted(text: &str, has_escapes: bool) -> Result<usize, Unclosed<'_>> {
    let quote = text.as_bytes()[0];
    let mut at = 1;
    loop {
        at += match text.as_bytes()[at..] {
            [] => return Err(Unclosed { rest: text, opening: &text[..1], closing: &text[..1] }),
            [b'\\', _, ..] if has_escapes => 2,
            [first, second, ..] if first == quote && second == quote => 2,
            [first, ..] if first == quote => return Ok(at + 1),
            _ => 1,
        };
    }
}

/// `E'…'`. A string on a later line continues it, with its escapes.
fn escape_string(text: &str) -> Result<usize, Unclosed<'_>> {
    let mut next = 1;
    loop {
        let end = next + quoted(&text[next..], true)?;

        next = end + span(&text[end..], is_space);
        while text[next..].starts_with("--") {
            next += Syntax::Postgres.line(&text[next..]);
            next += span(&text[next..], is_space);
        }
        if !text[end..next].contains(['\n', '\r']) || !text[next..].starts_with('\'') {
            return Ok(end);
        }
    }
}

/// `$$` or `$tag$`, but not the parameter `$1`.
fn dollar_tag(text: &str) -> Option<&str> {
    let end = 1 + span(&text[1..], |byte| is_of_word(byte) && byte != b'$');
    let is_tag = text[end..].starts_with('$') && !text[1..].starts_with(|c: char| c.is_ascii_digit());
    is_tag.then(|| &text[..=end])
}
