//! One form as a flat list of tokens, so that an event costs no allocation.
//!
//! A collection is a token that knows where its content ends, followed by its content. Values that are rare in histories (maps,
//! floats, texts with escapes, …) are stored as data next to the tape.

use crate::json::is_unusual_float;
use tribunal_history::history::{Datum, HistoryBuilder, KeyId, Value};

/// What a collection is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Kind {
    /// A vector or list.
    List,
    /// A set. Its order has no meaning.
    Set,
    /// A pair that is tagged as key and value of `jepsen.independent`.
    Tuple,
}

/// A value, or the beginning of one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Token {
    /// `nil`, `null`.
    Nil,
    /// `true`, `false`.
    Bool(bool),
    /// An integer of 64 bits.
    Int(i64),
    /// A text, keyword or symbol: the range of its bytes.
    Text(u32, u32),
    /// A list of integers inside a step of a transaction: the range of its digits and blanks. It has no nodes of its own.
    Ints(u32, u32),
    /// A collection, with the node after its content.
    List(Kind, Node),
    /// Any other value: its row.
    Other(u32),
}

/// The index of a token.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Node(u32);

/// The values of a form; [`Token::Text`] refers to the bytes of the form.
#[derive(Clone, Default, Debug)]
pub(crate) struct Tape {
    tokens: Vec<Token>,
    others: Vec<Datum>,
    /// The unusual floats among these, by their rows, as they were written. One of them may be a name.
    spellings: Vec<(u32, Box<str>)>,
}

impl Tape {
    /// Forgets everything.
    #[inline]
    pub(crate) fn clear(&mut self) {
        self.tokens.clear();
        if !self.others.is_empty() {
            self.others.clear();
            self.spellings.clear();
        }
    }

    /// The node that will be pushed next.
    pub(crate) fn next(&self) -> Node {
        Node(index(self.tokens.len()))
    }

    /// Takes back the tokens from this node on.
    pub(crate) fn truncate(&mut self, node: Node) {
        self.tokens.truncate(node.0 as usize);
    }

    /// Appends a token.
    #[inline]
    pub(crate) fn push(&mut self, token: Token) {
        self.tokens.push(token);
    }

    /// Appends the text at `bytes[start..end]`.
    #[inline]
    pub(crate) fn push_text(&mut self, start: usize, end: usize) {
        self.push(Token::Text(index(start), index(end)));
    }

    /// Appends a value that no token holds.
    pub(crate) fn push_other(&mut self, datum: Datum) {
        let token = match datum {
            Datum::Null => Token::Nil,
            Datum::Bool(bool) => Token::Bool(bool),
            Datum::Int(int) => Token::Int(int),
            datum => {
                self.others.push(datum);
                Token::Other(index(self.others.len() - 1))
            }
        };
        self.push(token);
    }

    /// Like [`push_other`](Self::push_other), with the text of the value.
    pub(crate) fn push_spelled(&mut self, datum: Datum, text: &str) {
        if matches!(datum, Datum::Float(_)) && is_unusual_float(text) {
            self.spellings.push((index(self.others.len()), text.into()));
        }
        self.push_other(datum);
    }

    /// How a node was written, if it is an unusual float.
    fn spelling(&self, node: Node) -> Option<&str> {
        let Token::Other(row) = self.token(node) else { return None };
        let at = self.spellings.binary_search_by_key(&row, |spelling| spelling.0).ok()?;
        Some(&self.spellings[at].1)
    }

    /// Like [`datum`](Self::datum), for a key or another [name](crate::identifiers).
    pub(crate) fn name(&self, bytes: &[u8], node: Node) -> Datum {
        match (self.token(node), self.spelling(node)) {
            (_, Some(spelling)) => Datum::text(spelling),
            (Token::List(Kind::List | Kind::Tuple, _), _) => {
                Datum::List(self.items(node).map(|item| self.name(bytes, item)).collect())
            }
            _ => self.datum(bytes, node),
        }
    }

    /// Like [`intern`](Self::intern), for a name.
    #[inline]
    pub(crate) fn intern_name(&self, bytes: &[u8], node: Node, builder: &mut HistoryBuilder) -> Value {
        if self.spellings.is_empty() {
            self.intern(bytes, node, builder)
        } else {
            builder.datum(&self.name(bytes, node))
        }
    }

    /// Ends the collection that began at `node`. Its content is everything after that node.
    pub(crate) fn close(&mut self, node: Node) {
        let end = self.next();
        if let Token::List(_, content_end) = &mut self.tokens[node.0 as usize] {
            *content_end = end;
        }
    }

    /// The token of a node.
    #[inline]
    pub(crate) fn token(&self, node: Node) -> Token {
        self.tokens[node.0 as usize]
    }

    /// The nodes in a collection; none for other values.
    pub(crate) fn items(&self, node: Node) -> impl Iterator<Item = Node> + '_ {
        let (mut next, end) = match self.token(node) {
            Token::List(_, end) => (Node(node.0 + 1), end),
            _ => (node, node),
        };
        std::iter::from_fn(move || {
            let item = (next < end).then_some(next)?;
            next = self.after(item);
            Some(item)
        })
    }

    /// The two items of a vector or list of two.
    pub(crate) fn pair(&self, node: Node) -> Option<[Node; 2]> {
        let Token::List(Kind::List | Kind::Tuple, end) = self.token(node) else { return None };
        let first = Node(node.0 + 1);
        let second = (first < end).then(|| self.after(first)).filter(|&second| second < end)?;
        (self.after(second) == end).then_some([first, second])
    }

    /// The node after a value.
    fn after(&self, node: Node) -> Node {
        match self.token(node) {
            Token::List(_, end) => end,
            _ => Node(node.0 + 1),
        }
    }

    /// The text of a node, if it is a text. `bytes` is the form. It is UTF-8, and so is the text.
    #[inline]
    pub(crate) fn text<'a>(&'a self, bytes: &'a [u8], node: Node) -> Option<&'a [u8]> {
        match self.token(node) {
            Token::Text(start, end) => Some(&bytes[start as usize..end as usize]),
            Token::Other(row) => match &self.others[row as usize] {
                Datum::Text(text) => Some(text.as_bytes()),
                _ => None,
            },
            _ => None,
        }
    }

    /// The handle of a value that was read from a key. A growing list is compared with the previous read of that key.
    #[inline]
    pub(crate) fn intern_read(
        &self,
        bytes: &[u8],
        node: Node,
        key: KeyId,
        builder: &mut HistoryBuilder,
    ) -> Value {
        let read = match self.token(node) {
            Token::Ints(start, end) => builder.ints_of(key, &bytes[start as usize..end as usize]),
            Token::List(Kind::List, end) => {
                let text = decimals(&self.tokens[node.0 as usize + 1..end.0 as usize]);
                text.and_then(|text| builder.ints_of(key, &text))
            }
            _ => None,
        };
        read.unwrap_or_else(|| self.intern(bytes, node, builder))
    }

    /// The handle of a value in a history that is being built.
    pub(crate) fn intern(&self, bytes: &[u8], node: Node, builder: &mut HistoryBuilder) -> Value {
        match self.token(node) {
            Token::Nil => Value::NULL,
            Token::Bool(false) => Value::FALSE,
            Token::Bool(true) => Value::TRUE,
            Token::Int(int) => builder.int(int),
            Token::Text(start, end) => builder.text(text_at(bytes, start, end)),
            Token::Other(row) => builder.datum(&self.others[row as usize]),
            Token::Ints(start, end) => {
                let ints: Vec<i64> = ints(&bytes[start as usize..end as usize]).collect();
                builder.ints(ints.into_iter())
            }
            Token::List(kind, end) => {
                // Most lists that are read are of integers, and long.
                let items = &self.tokens[node.0 as usize + 1..end.0 as usize];
                if kind == Kind::Set || !items.iter().all(|item| matches!(item, Token::Int(_))) {
                    return builder.datum(&self.datum(bytes, node));
                }
                builder.ints(items.iter().map(|item| if let Token::Int(int) = item { *int } else { 0 }))
            }
        }
    }

    /// The value as data: a set is the sorted list of its elements.
    pub(crate) fn datum(&self, bytes: &[u8], node: Node) -> Datum {
        match self.token(node) {
            Token::Nil => Datum::Null,
            Token::Bool(bool) => Datum::Bool(bool),
            Token::Int(int) => Datum::Int(int),
            Token::Text(start, end) => Datum::text(text_at(bytes, start, end)),
            Token::Other(row) => self.others[row as usize].clone(),
            Token::Ints(start, end) => {
                Datum::List(ints(&bytes[start as usize..end as usize]).map(Datum::Int).collect())
            }
            Token::List(kind, _) => {
                let mut items: Vec<_> = self.items(node).map(|item| self.datum(bytes, item)).collect();
                if kind == Kind::Set {
                    items.sort();
                }
                Datum::List(items)
            }
        }
    }
}

/// A list as the text of [`Token::Ints`], if it is one of such integers.
fn decimals(items: &[Token]) -> Option<Vec<u8>> {
    let mut text = Vec::with_capacity(4 * items.len());
    // The text is built backwards, as the digits come.
    for item in items.iter().rev() {
        let &Token::Int(mut int @ 0..) = item else { return None };
        while int >= 10 {
            text.push(b'0' + (int % 10) as u8);
            int /= 10;
        }
        text.extend_from_slice(&[b'0' + int as u8, b' ']);
    }

    text.pop();
    text.reverse();
    (!text.is_empty()).then_some(text)
}

/// The integers of [`Token::Ints`].
fn ints(text: &[u8]) -> impl Iterator<Item = i64> + '_ {
    let int = |text: &[u8]| text.iter().fold(0, |int, digit| int * 10 + i64::from(digit - b'0'));
    text.split(|&byte| byte == b' ').map(int)
}

fn text_at(bytes: &[u8], start: u32, end: u32) -> &str {
    std::str::from_utf8(&bytes[start as usize..end as usize]).expect("the form is UTF-8, and texts are whole")
}

/// Positions in a form and on its tape: both are bounded by the longest form.
#[inline]
pub(crate) fn index(at: usize) -> u32 {
    u32::try_from(at).expect("a form is shorter than 4 GiB")
}
