//! Cuts the text of a script into statements, and reads the comments between them. A statement is a part of that text, unchanged.

use super::ScriptError;
use crate::expectation::is_result;
use std::ops::Range;
use tribunal_drivers::sql::{Syntax, Token, TokenKind, Unclosed, first_statement};

/// A statement as it is written.
pub(super) struct Piece<'a> {
    pub(super) line: usize,
    pub(super) label: Option<&'a str>,
    pub(super) sql: &'a str,
    pub(super) expected: Option<String>,
}

/// The statements, and the line and the text of the comment `-- model:`.
pub(super) type Pieces<'a> = (Vec<Piece<'a>>, Option<(usize, String)>);

pub(super) fn split(text: &str, syntax: Syntax) -> Result<Pieces<'_>, ScriptError> {
    let mut splitter = Splitter {
        syntax,
        rest: text,
        line: 1,
        pieces: Vec::new(),
        model: None,
        label: None,
        is_label_used: false,
        last_end: None,
        first_of_line: 0,
        trailing: Vec::new(),
    };
    while !splitter.rest.is_empty() {
        splitter.take()?;
    }

    if splitter.pieces.iter().all(|piece| piece.label.is_none()) {
        for (pieces, label) in splitter.trailing {
            splitter.pieces[pieces].iter_mut().for_each(|piece| piece.label = Some(label));
        }
    }
    Ok((splitter.pieces, splitter.model))
}

struct Splitter<'a> {
    syntax: Syntax,
    rest: &'a str,
    /// The line on which `rest` begins.
    line: usize,
    pieces: Vec<Piece<'a>>,
    model: Option<(usize, String)>,
    /// It holds for all statements that begin on its line, or else for the next one.
    label: Option<&'a str>,
    is_label_used: bool,
    /// The line on which the last statement ended; `None` inside a statement.
    last_end: Option<usize>,
    /// The first of the statements that have followed each other without a line break between them.
    first_of_line: usize,
    /// Labels after their statements, as Hermitage writes them. They count in a script that has no others.
    trailing: Vec<(Range<usize>, &'a str)>,
}

impl<'a> Splitter<'a> {
    /// Takes a statement, or a token between two.
    fn take(&mut self) -> Result<(), ScriptError> {
        let token = self.next_token()?;
        match token.kind {
            TokenKind::LineComment => self.line_comment(token)?,
            // An optimiser's hint belongs to its statement.
            TokenKind::BlockComment if token.text.starts_with("/*+") => return self.statement(),
            _ if token.is_code() && !token.is(";") => return self.statement(),
            _ => {}
        }

        if let Some(label) = label(token) {
            (self.label, self.is_label_used) = (Some(label), false);
        }
        if let Some(label) = trailing_label(token).filter(|_| self.last_end == Some(self.line)) {
            self.trailing.push((self.first_of_line..self.pieces.len(), label));
        }
        if ends_line(token) && std::mem::take(&mut self.is_label_used) {
            self.label = None;
        }
        self.advance(token);
        Ok(())
    }

    /// No statement begins with a no-break space or with `--`, so every dialect is lenient about them here.
    fn next_token(&self) -> Result<Token<'a>, ScriptError> {
        let spaces = self.rest.len() - self.rest.trim_start().len();
        if spaces > 0 {
            return Ok(Token { kind: TokenKind::Space, text: &self.rest[..spaces] });
        }

        let syntax = if self.rest.starts_with("--") { Syntax::Sqlite } else { self.syntax };
        syntax.token(self.rest).map_err(|unclosed| self.unclosed(unclosed))
    }

    fn statement(&mut self) -> Result<(), ScriptError> {
        let text = first_statement(self.rest, self.syntax).map_err(|unclosed| self.unclosed(unclosed))?;
        let line = self.line;
        if self.last_end.take() != Some(line) {
            self.first_of_line = self.pieces.len();
        }

        // It ends where a `;` can follow, which is not inside a line comment.
        let (mut taken, mut length) = (0, 0);
        let mut is_line_start = false;
        for token in self.syntax.tokens(text) {
            if let Some(label) = label(token).filter(|_| is_line_start) {
                return Err(ScriptError::new(
                    line,
                    format!("this statement has no `;` before `/* {label} */`"),
                ));
            }
            if token.kind == TokenKind::LineComment {
                self.line_comment(token)?;
            }

            taken += token.text.len();
            length = match token.kind {
                TokenKind::Space => length,
                TokenKind::LineComment if !ends_line(token) => length,
                _ => taken,
            };
            is_line_start = ends_line(token) || is_line_start && token.kind == TokenKind::Space;
            self.advance(token);
        }

        self.pieces.push(Piece { line, label: self.label, sql: &text[..length], expected: None });
        self.is_label_used = true;
        self.last_end = Some(self.line);
        Ok(())
    }

    fn line_comment(&mut self, token: Token<'_>) -> Result<(), ScriptError> {
        let text = token.text.strip_prefix("--").unwrap_or(&token.text[1..]);
        let Some((word, argument)) = text.split_once(':') else { return Ok(()) };
        let argument = argument.trim().to_owned();

        match word.trim().to_ascii_lowercase().as_str() {
            "model" if self.model.is_some() => {
                return Err(self.error("this is the second `-- model:`".into()));
            }
            "model" => self.model = Some((self.line, argument)),
            "expect" | "expected" | "expects" => {
                if !is_result(&argument) {
                    return Err(self.error(format!(
                        "`{argument}` is no result; write rows as in `(1, 10), (2, 20)`, or `no rows`, `1 changed`, `ok` or `error`"
                    )));
                }
                match self.pieces.last_mut().filter(|_| self.last_end == Some(self.line)) {
                    Some(piece) => piece.expected = Some(argument),
                    None => {
                        return Err(self.error(
                            "`-- expect:` must follow the `;` of its statement, on the same line".into(),
                        ));
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn advance(&mut self, token: Token<'_>) {
        self.line += token.text.matches('\n').count();
        self.rest = &self.rest[token.text.len()..];
    }

    fn unclosed(&self, Unclosed { rest, opening, closing }: Unclosed<'_>) -> ScriptError {
        let before = &self.rest[..self.rest.len() - rest.len()];
        ScriptError::new(
            self.line + before.matches('\n').count(),
            format!("{opening} is not closed by {closing}"),
        )
    }

    fn error(&self, message: String) -> ScriptError {
        ScriptError::new(self.line, message)
    }
}

/// A comment of one word names a session.
fn label(token: Token<'_>) -> Option<&str> {
    let word = token.text.strip_prefix("/*")?.strip_suffix("*/")?.trim();
    (!word.is_empty() && word.chars().all(|c| c.is_alphanumeric() || c == '_')).then_some(word)
}

/// `-- T1`, perhaps with a remark after it.
fn trailing_label(token: Token<'_>) -> Option<&str> {
    let word = token.text.strip_prefix("--")?.trim_start().split(|c: char| !c.is_alphanumeric()).next()?;
    word.strip_prefix('T')?.parse::<u8>().ok().map(|_| word)
}

fn ends_line(token: Token<'_>) -> bool {
    matches!(token.kind, TokenKind::Space | TokenKind::LineComment) && token.text.contains('\n')
}
