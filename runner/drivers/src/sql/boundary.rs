//! Finds the `;` that ends a statement. The body of a trigger, a routine or a rule has others before it.

use super::tokens::{Syntax, Token, Unclosed};

/// The first statement of a text, up to its `;` or the end of the text.
///
/// # Errors
/// If a string, a comment or a body in it is not closed.
pub fn first_statement(text: &str, syntax: Syntax) -> Result<&str, Unclosed<'_>> {
    let mut nesting = Nesting::default();
    let mut rest = text;
    while !rest.is_empty() {
        let token = syntax.token(rest)?;
        if token.is(";") && !nesting.is_in_body() {
            break;
        }

        rest = &rest[token.text.len()..];
        if token.is_code() {
            nesting.take(token, syntax.tokens(rest).find(Token::is_code), syntax);
        }
    }

    if nesting.blocks > 0 {
        return Err(Unclosed { rest: text, opening: "BEGIN", closing: "END" });
    }
    Ok(&text[..text.len() - rest.len()])
}

#[derive(Default)]
struct Nesting<'a> {
    class: Class,
    previous: Option<Token<'a>>,
    parentheses: usize,
    /// The `BEGIN`s without their `END`.
    blocks: usize,
}

/// What the first words say about a statement.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Class {
    #[default]
    Plain,
    /// A `CREATE` whose kind of object is still to come.
    Definition,
    /// It may have statements between `BEGIN` and `END`.
    Routine,
    /// It may have statements between parentheses.
    Rule,
}

impl<'a> Nesting<'a> {
    fn is_in_body(&self) -> bool {
        self.blocks > 0 || self.class == Class::Rule && self.parentheses > 0
    }

    fn take(&mut self, token: Token<'a>, next: Option<Token<'a>>, syntax: Syntax) {
        self.class = match (self.previous, self.class) {
            (None, _) if token.is("CREATE") => Class::Definition,
            (None, _) if token.is("BEGIN") && is(next, &["NOT"]) && syntax != Syntax::Postgres => {
                Class::Routine
            }
            (_, Class::Definition) if token.is_any(&["TRIGGER", "PROCEDURE", "FUNCTION", "EVENT"]) => {
                Class::Routine
            }
            (_, Class::Definition) if token.is("RULE") => Class::Rule,
            (_, Class::Definition) if token.is_any(&["TABLE", "VIEW", "INDEX", "AS"]) => Class::Plain,
            (_, class) => class,
        };

        if token.is("(") {
            self.parentheses += 1;
        } else if token.is(")") {
            self.parentheses = self.parentheses.saturating_sub(1);
        } else if token.is("BEGIN") && self.opens_block(next, syntax) {
            self.blocks += 1;
        } else if token.is("END") && self.closes_block(next) {
            self.blocks = self.blocks.saturating_sub(1);
        }
        self.previous = Some(token);
    }

    /// `begin` is not reserved, so it may also be the name of a column.
    fn opens_block(&self, next: Option<Token<'_>>, syntax: Syntax) -> bool {
        let fits = match syntax {
            Syntax::Postgres => is(next, &["ATOMIC"]),
            Syntax::MySql { .. } => !is(self.previous, &[".", "@", ",", "="]) && !is(next, &[",", "=", ";"]),
            Syntax::Sqlite => self.blocks == 0,
        };
        fits && self.class == Class::Routine && self.parentheses == 0
    }

    /// The `END` of a `CASE` expression follows a value, and that of a control statement names it.
    fn closes_block(&self, next: Option<Token<'_>>) -> bool {
        is(self.previous, &[";", "BEGIN", "ATOMIC"])
            && !is(next, &["IF", "CASE", "LOOP", "WHILE", "REPEAT", "FOR"])
    }
}

fn is(token: Option<Token<'_>>, words: &[&str]) -> bool {
    token.is_some_and(|token| token.is_any(words))
}
