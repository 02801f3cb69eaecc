//! How a field of the standard form is made of the data of a record.

use crate::identifiers::name_of_client;
use crate::json::Token;
use std::fmt::Write;
use tribunal_history::history::{Datum, HistoryBuilder, Value};

/// A value in which places among the data stand for that data.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Shape {
    Fixed(Datum),
    Data(usize),
    /// The integer that a string spells.
    Unquoted(usize),
    List(Vec<Shape>),
    /// The name of a client that a mapping combines from these parts.
    Client(Vec<Shape>),
    Object(Vec<(Box<str>, Shape)>),
}

impl Shape {
    /// The shape of a value. `find` gets each part of it with the path inside it, and says whether that part is data.
    pub(crate) fn of(value: &Datum, find: &dyn Fn(&str, &Datum) -> Option<Self>) -> Self {
        Self::of_part("", value, find)
    }

    /// The parsers limit the depth of a value.
    fn of_part(path: &str, value: &Datum, find: &dyn Fn(&str, &Datum) -> Option<Self>) -> Self {
        if let Some(found) = find(path, value) {
            return found;
        }

        let inner =
            |name: &dyn std::fmt::Display, value| Self::of_part(&format!("{path}.{name}"), value, find);
        let shape = match value {
            Datum::List(items) => Self::List((0..).zip(items).map(|(at, item)| inner(&at, item)).collect()),
            Datum::Map(fields) => {
                Self::Object(fields.iter().map(|(name, value)| (name.clone(), inner(name, value))).collect())
            }
            _ => return Self::Fixed(value.clone()),
        };
        if shape.places().is_empty() { Self::Fixed(value.clone()) } else { shape }
    }

    /// The places of the data in it.
    pub(crate) fn places(&self) -> Vec<usize> {
        match self {
            Self::Fixed(_) => Vec::new(),
            Self::Data(place) | Self::Unquoted(place) => vec![*place],
            Self::List(items) | Self::Client(items) => items.iter().flat_map(Self::places).collect(),
            Self::Object(fields) => fields.iter().flat_map(|(_, shape)| shape.places()).collect(),
        }
    }

    /// Its value, if that needs no JSON to be written.
    #[inline]
    pub(crate) fn token<'a>(&'a self, data: &[Token<'a>]) -> Option<Token<'a>> {
        match self {
            Self::Fixed(value) => Token::of_scalar(value),
            Self::Data(place) => Some(data[*place]),
            Self::Unquoted(place) => match data[*place] {
                Token::Text(text) => text.parse().ok().map(Token::Int),
                _ => None,
            },
            Self::List(_) | Self::Client(_) | Self::Object(_) => None,
        }
    }

    /// Its value. `None` if a number or an escape is out of range.
    pub(crate) fn datum(&self, data: &[Token<'_>]) -> Option<Datum> {
        match self {
            Self::Fixed(value) => Some(value.clone()),
            Self::Data(_) | Self::Unquoted(_) => self.token(data)?.datum().ok(),
            Self::List(items) => {
                items.iter().map(|item| item.datum(data)).collect::<Option<_>>().map(Datum::List)
            }
            Self::Client(parts) => {
                parts.iter().map(|part| part.datum(data)).collect::<Option<_>>().map(name_of_client)
            }
            Self::Object(fields) => {
                let field = |(name, shape): &(Box<str>, Self)| Some((name.clone(), shape.datum(data)?));
                fields.iter().map(field).collect::<Option<_>>().map(Datum::Map)
            }
        }
    }

    /// The handle of its value. `None` as for [`datum`](Self::datum).
    #[inline(always)]
    pub(crate) fn intern(&self, data: &[Token<'_>], builder: &mut HistoryBuilder) -> Option<Value> {
        match self {
            Self::Data(place) => match data[*place] {
                Token::Int(int) => Some(builder.int(int)),
                Token::Text(text) => Some(builder.text(text)),
                _ => self.intern_any(data, builder),
            },
            Self::Fixed(Datum::Null) => Some(Value::NULL),
            Self::Fixed(Datum::Int(int)) => Some(builder.int(*int)),
            _ => self.intern_any(data, builder),
        }
    }

    fn intern_any(&self, data: &[Token<'_>], builder: &mut HistoryBuilder) -> Option<Value> {
        Some(match self {
            Self::Fixed(value) => builder.datum(value),
            _ => builder.datum(&self.datum(data)?),
        })
    }

    /// Appends its value as JSON on one line.
    pub(crate) fn write(&self, data: &[Token<'_>], json: &mut String) -> Option<()> {
        write!(json, "{}", self.datum(data)?).ok()
    }
}
