//! Special key names: a look at all rows that match a condition, or a read through a cursor.
//!
//! | name | is |
//! | --- | --- |
//! | `{"scan": null}`, `{"scan": true}` | all keys |
//! | `{"scan": T}` | the keys `[T, …]`: a table |
//! | `{"scan": ["=", 2]}` | the keys that hold 2; see [`Condition`] |
//! | `{"scan": {"table": T, "where": ["<", 9]}}` | those of a table |
//! | `{"count": …}` | how many rows the same scan would return |
//! | `{"cursor": K}` | the key K, read through a cursor |
//!
//! If a look did not return a row, the row did not match. So "the row matches" is a register of its own, which the same
//! transactions write together with the row. Then every level treats this register as it treats the row.

use crate::history::{Datum, History, KeyId, Value};
use rustc_hash::FxHashMap;
use std::cmp::Ordering;
use std::fmt;

/// A condition on a row. A missing row never matches.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Condition {
    All,
    /// `["=", V]`, `["!=", V]`, `["<", V]`, `["<=", V]`, `[">", V]`, `[">=", V]`: numbers are compared with numbers, texts with texts.
    Compares(Vec<Ordering>, Datum),
    /// `["mod", M, R]`
    Modulo(i64, i64),
    /// `["in", V, …]`
    In(Vec<Datum>),
    /// `["key", P]`: the key matches, not the value.
    Key(Box<Condition>),
    /// `["and", P, …]`
    Every(Vec<Condition>),
    /// `["or", P, …]`
    Some(Vec<Condition>),
    /// `["not", P]`
    Not(Box<Condition>),
}

/// The rows that a look covers.
#[derive(Clone, PartialEq, Debug)]
pub struct Look {
    /// `null`: all keys.
    table: Datum,
    pub(super) condition: Condition,
}

impl Condition {
    /// Parses a list as a condition, if it is one.
    fn read(datum: &Datum) -> Option<Self> {
        let Datum::List(parts) = datum else { return None };
        let [Datum::Text(name), rest @ ..] = &parts[..] else { return None };
        let all = |rest: &[Datum]| rest.iter().map(Self::read).collect::<Option<Vec<_>>>();
        let is = |orders: &[Ordering], value: &Datum| Some(Self::Compares(orders.to_vec(), value.clone()));
        match (&**name, rest) {
            ("=", [value]) => is(&[Ordering::Equal], value),
            ("!=" | "not=" | "<>", [value]) => is(&[Ordering::Less, Ordering::Greater], value),
            ("<", [value]) => is(&[Ordering::Less], value),
            ("<=", [value]) => is(&[Ordering::Less, Ordering::Equal], value),
            (">", [value]) => is(&[Ordering::Greater], value),
            (">=", [value]) => is(&[Ordering::Greater, Ordering::Equal], value),
            ("mod", [Datum::Int(modulus), Datum::Int(rest)]) if *modulus != 0 => {
                Some(Self::Modulo(*modulus, *rest))
            }
            ("in", [_, ..]) => Some(Self::In(rest.to_vec())),
            ("key", [condition]) => Some(Self::Key(Box::new(Self::read(condition)?))),
            ("and", [_, ..]) => all(rest).map(Self::Every),
            ("or", [_, ..]) => all(rest).map(Self::Some),
            ("not", [condition]) => Some(Self::Not(Box::new(Self::read(condition)?))),
            _ => None,
        }
    }

    /// Whether a row matches. Conditions nest no deeper than values do.
    fn holds(&self, key: &Datum, value: &Datum) -> bool {
        match self {
            Self::All => true,
            Self::Compares(orders, other) => {
                let number = |datum: &Datum| matches!(datum, Datum::Int(_) | Datum::Big(_) | Datum::Float(_));
                let alike = number(value) == number(other)
                    && (number(value) || std::mem::discriminant(value) == std::mem::discriminant(other));
                match orders[..] {
                    // Values of two different kinds are unequal, and neither is greater.
                    [Ordering::Less, Ordering::Greater] => value != other,
                    _ => alike && orders.contains(&value.cmp(other)),
                }
            }
            Self::Modulo(modulus, rest) => {
                matches!(value, Datum::Int(value) if value.checked_rem_euclid(*modulus) == Some(*rest))
            }
            Self::In(values) => values.contains(value),
            Self::Key(condition) => condition.holds(key, key),
            Self::Every(all) => all.iter().all(|condition| condition.holds(key, value)),
            Self::Some(all) => all.iter().any(|condition| condition.holds(key, value)),
            Self::Not(condition) => !condition.holds(key, value),
        }
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let list = |f: &mut fmt::Formatter<'_>, name: &str, all: &[Self]| {
            for (at, condition) in all.iter().enumerate() {
                write!(f, "{}{condition}", if at == 0 { "(" } else { name })?;
            }
            f.write_str(")")
        };
        match self {
            Self::All => f.write_str("anything"),
            Self::Compares(orders, value) => {
                let name = match orders[..] {
                    [Ordering::Equal] => "=",
                    [Ordering::Less, Ordering::Greater] => "!=",
                    [Ordering::Less] => "<",
                    [Ordering::Less, _] => "<=",
                    [Ordering::Greater] => ">",
                    _ => ">=",
                };
                write!(f, "{name} {value}")
            }
            Self::Modulo(modulus, rest) => write!(f, "mod {modulus} = {rest}"),
            Self::In(values) => write!(f, "in {}", Datum::List(values.clone())),
            Self::Key(condition) => write!(f, "key {condition}"),
            Self::Every(all) => list(f, " and ", all),
            Self::Some(all) => list(f, " or ", all),
            Self::Not(condition) => write!(f, "not {condition}"),
        }
    }
}

impl Look {
    /// All keys.
    pub(super) const ALL: Self = Self { table: Datum::Null, condition: Condition::All };

    fn read(datum: Datum) -> Self {
        if datum == Datum::Bool(true) || datum == Datum::text("true") {
            return Self::ALL;
        }
        if let Some(condition) = Condition::read(&datum) {
            return Self { table: Datum::Null, condition };
        }
        if let Datum::Map(pairs) = &datum
            && let [(table, of), (name, condition)] = &pairs[..]
            && (&**table, &**name) == ("table", "where")
            && let Some(condition) = Condition::read(condition)
        {
            return Self { table: of.clone(), condition };
        }
        Self { table: datum, condition: Condition::All }
    }

    /// The name of a key among the rows, or `None` if it is not one of the rows.
    pub fn row(&self, key: &Datum) -> Option<Box<str>> {
        let text = |datum: &Datum| match datum {
            Datum::Text(text) => text.clone(),
            other => other.to_string().into(),
        };
        match (&self.table, key) {
            (Datum::Null, key) => Some(text(key)),
            (table, Datum::List(parts)) => match &parts[..] {
                [of, id] if of == table => Some(text(id)),
                _ => None,
            },
            _ => None,
        }
    }

    /// Whether the look returns a row with this key and value.
    pub fn matches(&self, key: &Datum, value: &Datum) -> bool {
        let id = match key {
            Datum::List(parts) if self.table != Datum::Null && parts.len() == 2 => &parts[1],
            key => key,
        };
        *value != Datum::Null && self.condition.holds(id, value)
    }
}

/// The rows that `{"scan": …}` covers, if the key has such a name.
pub(crate) fn looked_at(history: &History, key: KeyId) -> Option<Look> {
    named(history, key, "scan").map(Look::read)
}

/// Which rows `{"count": …}` counts, if a key is such a name.
pub(crate) fn counted(history: &History, key: KeyId) -> Option<Look> {
    named(history, key, "count").map(Look::read)
}

/// For each name that reads another key through a cursor: that other key.
pub(super) fn cursors(history: &History) -> FxHashMap<KeyId, KeyId> {
    let keys = || (0..history.key_count() as u32).map(KeyId);
    let named = keys().filter_map(|key| Some((key, named(history, key, "cursor")?))).collect::<Vec<_>>();
    if named.is_empty() {
        return FxHashMap::default();
    }
    let by_name: FxHashMap<Value, KeyId> = keys().map(|key| (history.key_name(key), key)).collect();
    let meant = |name: &Datum| history.values().find(name).and_then(|name| by_name.get(&name).copied());
    // A name that nobody writes is a key of its own.
    named.into_iter().map(|(key, name)| (key, meant(&name).unwrap_or(key))).collect()
}

/// Whether some key has a special name, which says more than which key it is.
pub fn has_looks(history: &History) -> bool {
    (0..history.key_count() as u32)
        .any(|key| ["scan", "count"].iter().any(|how| named(history, KeyId(key), how).is_some()))
        || has_cursors(history)
}

/// Whether anything is read through a cursor.
pub fn has_cursors(history: &History) -> bool {
    (0..history.key_count() as u32).any(|key| named(history, KeyId(key), "cursor").is_some())
}

fn named(history: &History, key: KeyId, member: &str) -> Option<Datum> {
    let name = history.key_name(key);
    if !history.values().is_map(name) {
        return None;
    }
    match history.values().get(name)? {
        Datum::Map(pairs) => match <[_; 1]>::try_from(pairs) {
            Ok([(name, of)]) if &*name == member => Some(of),
            _ => None,
        },
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conditions_mean_what_they_say() {
        let int = Datum::Int;
        let list = |parts: &[Datum]| Datum::List(parts.to_vec());
        let is = |name: &str, value: Datum| list(&[Datum::text(name), value]);
        for (condition, matching, others) in [
            (is("=", int(2)), vec![int(2)], vec![int(3), Datum::text("2")]),
            (is("!=", int(2)), vec![int(3), Datum::text("2")], vec![int(2)]),
            (
                is("<", int(2)),
                vec![int(1), Datum::Float(1.5)],
                vec![int(2), Datum::text("1"), Datum::Bool(true)],
            ),
            (
                is(">=", Datum::text("b")),
                vec![Datum::text("b"), Datum::text("c")],
                vec![Datum::text("a"), int(9)],
            ),
            (list(&[Datum::text("mod"), int(2), int(1)]), vec![int(3), int(-1)], vec![int(2)]),
            (list(&[Datum::text("in"), int(1), int(5)]), vec![int(5)], vec![int(2)]),
            (is("not", is("=", int(2))), vec![int(3)], vec![int(2)]),
            (is("key", is("=", Datum::text("k"))), vec![int(3)], vec![]),
            (
                list(&[Datum::text("and"), is(">", int(1)), is("<", int(4))]),
                vec![int(2), int(3)],
                vec![int(1), int(4)],
            ),
            (
                list(&[Datum::text("or"), is("<", int(1)), is(">", int(4))]),
                vec![int(0), int(5)],
                vec![int(3)],
            ),
        ] {
            let look = Look::read(condition.clone());
            let key = Datum::text("k");
            assert!(matching.iter().all(|value| look.matches(&key, value)), "{condition}");
            assert!(!others.iter().any(|value| look.matches(&key, value)), "{condition}");
            assert!(!look.matches(&key, &Datum::Null), "nothing matches nothing: {condition}");
        }
        // Anything that is not a condition is a table.
        let table = Look::read(Datum::text("accounts"));
        assert_eq!(table.row(&list(&[Datum::text("accounts"), int(7)])), Some("7".into()));
        assert_eq!((table.row(&int(7)), table.condition), (None, Condition::All));
    }
}
