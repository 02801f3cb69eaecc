//! Versions and fencing tokens: values of which only the order matters.
//!
//! The engine takes integers. Any other values are collected while a history is read, each with a [key](key) whose bytes sort as
//! the value does. At the end they are sorted once, and each gets a [rank](Ranks).

mod decimal;
mod key;

pub(crate) use decimal::integer;

use crate::json::Token;
use key::Encoder;
use std::ops::Range;
use tribunal_history::history::{Datum, OpId, Ranks};

/// The distance between two ranks, unless their values are integers that lie closer together. A write that timed out needs a free
/// version between those of its neighbours, so this is more than any history has writes.
const GAP: i64 = 1 << 30;

/// What an error expects in place of a value without an order.
pub(crate) const FORMS: &str =
    "a number, a list, an RFC 3339 date, a stream id (1700-0) or an LSN (0/16B3748)";

/// The versions or the fencing tokens of some operations.
#[derive(Default, Debug)]
pub(crate) struct Ordinals {
    entries: Vec<Entry>,
    /// The entries point into its buffers.
    encoded: Encoder,
}

#[derive(Debug)]
struct Entry {
    op: OpId,
    line: u64,
    /// It is empty if the value has no order.
    key: Range<usize>,
    form: Range<usize>,
    json: Range<usize>,
    is_placeholder: bool,
}

/// A value as it was recorded.
#[derive(Debug)]
pub(crate) struct Recorded {
    pub(crate) line: u64,
    pub(crate) json: String,
}

/// Why some values have no ranks.
#[derive(Debug)]
pub(crate) enum Unranked {
    NoOrder(Recorded),
    /// The value cannot be compared with an earlier one.
    OtherForm {
        value: Recorded,
        earlier: Recorded,
    },
}

/// The rank of each operation, and the value of each rank.
#[derive(Debug)]
pub(crate) struct Ranking {
    pub(crate) of_operations: Vec<(OpId, i64)>,
    pub(crate) ranks: Ranks,
}

/// Whether recorders write this integer where they got none.
pub(crate) fn is_placeholder(integer: i64) -> bool {
    integer <= 0 || integer == i64::MAX
}

/// Calls `look` with a value as a scanner would give it.
pub(crate) fn with_token<T>(value: &Datum, look: impl FnOnce(Token<'_>) -> T) -> T {
    match value {
        Datum::Int(integer) => look(Token::Int(*integer)),
        Datum::Text(text) => look(Token::Text(text)),
        other => look(Token::Raw(&other.to_string())),
    }
}

impl Ordinals {
    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Adds the value of an operation. Returns whether it has an order.
    pub(crate) fn push(&mut self, op: OpId, line: u64, value: Token<'_>) -> bool {
        let Encoder { keys, forms, json } = &self.encoded;
        let key_start = keys.len();
        let form_start = forms.len();
        let json_start = json.len();

        let is_placeholder = self.encoded.value(value);
        if is_placeholder.is_none() {
            self.encoded.keys.truncate(key_start);
            self.encoded.json.truncate(json_start);
            self.encoded.json.extend(value.datum().map(|value| value.to_string()));
        }
        self.entries.push(Entry {
            op,
            line,
            key: key_start..self.encoded.keys.len(),
            form: form_start..self.encoded.forms.len(),
            json: json_start..self.encoded.json.len(),
            is_placeholder: is_placeholder.unwrap_or(true),
        });
        is_placeholder.is_some()
    }

    /// Appends the values of a piece that was read elsewhere, and that follows so many operations and lines.
    pub(crate) fn absorb(&mut self, piece: Self, operations: usize, lines: u64) {
        let shifted = |range: Range<usize>, by: usize| range.start + by..range.end + by;
        let Encoder { keys, forms, json } = &mut self.encoded;
        self.entries.extend(piece.entries.into_iter().map(|entry| Entry {
            op: OpId::from_index(operations + entry.op.index()),
            line: lines + entry.line,
            key: shifted(entry.key, keys.len()),
            form: shifted(entry.form, forms.len()),
            json: shifted(entry.json, json.len()),
            is_placeholder: entry.is_placeholder,
        }));
        keys.extend(piece.encoded.keys);
        forms.extend(piece.encoded.forms);
        json.push_str(&piece.encoded.json);
    }

    /// Keeps the last value of each operation, because that of a response replaces that of its invocation. Of these, it keeps
    /// those that `keeps` accepts, given whether the value looks like a placeholder.
    pub(crate) fn retain(&mut self, keeps: impl Fn(OpId, bool) -> bool) {
        self.entries.reverse();
        self.entries.sort_by_key(|entry| entry.op);
        self.entries.dedup_by_key(|entry| entry.op);
        self.entries.retain(|entry| keeps(entry.op, entry.is_placeholder));
    }

    /// The first value that is no integer.
    pub(crate) fn first_non_integer(&self) -> Option<Recorded> {
        let others = self.entries.iter().filter(|entry| self.digits(entry).is_none());
        others.min_by_key(|entry| entry.line).map(|entry| self.recorded(entry))
    }

    /// Gives equal values one rank, and greater values greater ones. Integers keep their distances, up to [`GAP`].
    ///
    /// # Errors
    /// If the values do not have one order.
    pub(crate) fn rank(&mut self) -> Result<Ranking, Unranked> {
        self.entries.sort_by_key(|entry| entry.line);
        self.confirm_form()?;
        let are_integers = self.entries.iter().all(|entry| self.digits(entry).is_some());
        let key = |entry: &Entry| &self.encoded.keys[entry.key.clone()];
        self.entries.sort_by(|one, other| key(one).cmp(key(other)));

        let mut ranking =
            Ranking { of_operations: Vec::with_capacity(self.entries.len()), ranks: Ranks::default() };
        let mut rank = 0;
        let mut previous = None;
        for equal in self.entries.chunk_by(|one, other| key(one) == key(other)) {
            let digits = self.digits(&equal[0]).filter(|_| are_integers);
            rank += previous.zip(digits).map_or(GAP, |(low, high)| decimal::distance(low, high, GAP));
            previous = digits;
            ranking.ranks.push(rank, self.json(&equal[0]));
            ranking.of_operations.extend(equal.iter().map(|entry| (entry.op, rank)));
        }
        Ok(ranking)
    }

    fn confirm_form(&self) -> Result<(), Unranked> {
        let form = |entry: &Entry| &self.encoded.forms[entry.form.clone()];
        // A short list fits longer ones that do not fit each other.
        let Some(mut longest) = self.entries.first() else { return Ok(()) };
        for entry in &self.entries {
            if entry.key.is_empty() {
                return Err(Unranked::NoOrder(self.recorded(entry)));
            }
            if !key::are_comparable(form(longest), form(entry)) {
                return Err(Unranked::OtherForm {
                    value: self.recorded(entry),
                    earlier: self.recorded(longest),
                });
            }
            if entry.form.len() > longest.form.len() {
                longest = entry;
            }
        }
        Ok(())
    }

    fn json(&self, entry: &Entry) -> &str {
        &self.encoded.json[entry.json.clone()]
    }

    /// The digits of an integer, with its sign.
    fn digits(&self, entry: &Entry) -> Option<&str> {
        Some(self.json(entry).trim_matches('"')).filter(|text| decimal::is_digits(text))
    }

    fn recorded(&self, entry: &Entry) -> Recorded {
        Recorded { line: entry.line, json: self.json(entry).into() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::usage::token;

    /// The ranks of some values, which are separated by spaces.
    fn ranks(values: &str) -> Result<Vec<i64>, Unranked> {
        let mut ordinals = Ordinals::default();
        for (op, json) in (0..).zip(values.split(' ')) {
            ordinals.push(OpId(op), op.into(), token(json));
        }
        let mut ranked = ordinals.rank()?.of_operations;
        ranked.sort_unstable();
        Ok(ranked.into_iter().map(|(_, rank)| rank).collect())
    }

    #[test]
    fn each_form_has_its_order() {
        for ascending in [
            r#"-1e30 -10.5 -10 -9.99 -0.05 0 1e-9 0.05 "0.5" 9 9.0000000000000000001 "10" 99999999999999999999 1e30"#,
            r#"[9] [9,-1] [9,"9"] [9,10] [9,10,""] [9,10,"a"] [9,10,"a\u0000"] [9,10,"b"] [10,0,"a"]"#,
            "[[1],9] [[1,0],0] [[2],0]",
            r#""2026-03-01T10:00:00+02:00" "2026-03-01T09:00:00Z" "2026-03-01T09:00:00.5Z""#,
            r#""9-9" "9-10" "10-0""#,
            r#""0/FF" "0/100" "9/0" "a/0" "10/0""#,
        ] {
            assert!(ranks(ascending).unwrap().is_sorted_by(|low, high| low < high), "{ascending}");
        }
        assert_eq!(ranks(r#"1.50 "1.5" 15e-1 0.15E+1"#).unwrap(), [GAP; 4]);
    }

    #[test]
    fn integers_keep_short_distances() {
        let ranked = ranks(r#"-2 1 99999999999999999999 "100000000000000000001""#).unwrap();
        assert_eq!(ranked, [GAP, GAP + 3, 2 * GAP + 3, 2 * GAP + 5]);
    }

    #[test]
    fn values_without_one_order_are_refused() {
        for values in ["true", r#""abc""#, r#""""#, "[]", "[1,null]", r#"{"a":1}"#, "NaN", r#""1-2-3""#] {
            assert!(matches!(ranks(values), Err(Unranked::NoOrder(_))), "{values}");
        }
        for values in ["1 [1]", r#""1-0" "1/0""#, r#"[1] [1,2] [1,"a"]"#] {
            assert!(matches!(ranks(values), Err(Unranked::OtherForm { .. })), "{values}");
        }
    }
}
