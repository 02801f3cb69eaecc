//! Arguments and answers: when two are the same, and their parts.

use crate::history::Datum;

/// Whether two values count as one. An integer is the same as its digits, because many clients return texts only.
#[inline]
pub(crate) fn same(a: &Datum, b: &Datum) -> bool {
    match (a, b) {
        (Datum::Int(_), Datum::Text(_)) | (Datum::Text(_), Datum::Int(_)) => number(a) == number(b),
        (Datum::List(a), Datum::List(b)) => a.len() == b.len() && a.iter().zip(b).all(|(a, b)| same(a, b)),
        _ => a == b,
    }
}

/// One form for all values that are the same.
pub fn normal(value: &Datum) -> Datum {
    match value {
        Datum::List(items) => Datum::List(items.iter().map(normal).collect()),
        value => number(value).map_or_else(|| value.clone(), Datum::Int),
    }
}

/// The integer that a value is or spells.
#[inline]
pub fn number(value: &Datum) -> Option<i64> {
    match value {
        Datum::Int(number) => Some(*number),
        Datum::Text(text) => text.parse().ok().filter(|number: &i64| number.to_string() == **text),
        _ => None,
    }
}

/// A length as a value.
pub(crate) fn int(length: usize) -> Datum {
    Datum::Int(length as i64)
}

/// A member of an object.
pub fn member<'a>(object: &'a Datum, name: &str) -> Option<&'a Datum> {
    let Datum::Map(members) = object else { return None };
    members.iter().find(|member| *member.0 == *name).map(|member| &member.1)
}

/// A list of two.
pub(crate) fn pair(first: &Datum, second: &Datum) -> Datum {
    Datum::List(vec![first.clone(), second.clone()])
}

/// The items of a list; other values have none.
pub fn items(list: &Datum) -> &[Datum] {
    if let Datum::List(items) = list { items } else { &[] }
}

/// A value for people. A text is shown without its quotes.
pub(crate) fn plain(value: &Datum) -> String {
    match value {
        Datum::Text(text) if !text.is_empty() => text.to_string(),
        other => other.to_string(),
    }
}

/// A process as reports name it.
pub(crate) fn client(process: &Datum) -> String {
    if let Datum::Int(number) = process { format!("P{number}") } else { plain(process) }
}
