//! Which values are data. The general path must treat all values of one sort alike, so each test of a value there has its counterpart
//! here. A value that such a test could single out is a word.

use super::fields::is_empty;
use super::roles::{Description, Purpose, Role};
use crate::clock::{JEPSEN_NONE, Typed};
use crate::json::{Token, is_unusual_float, python};
use crate::ledger::says_done;
use crate::names::{self, Member};
use crate::survey::token_may_be_word;
use crate::words::answers::{mentions_error, status, tells};
use tribunal_history::history::Datum;

/// The kind of a piece of data.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Sort {
    Integer,
    /// An integer that could be an HTTP status.
    Status,
    Fraction,
    /// A time such as `7.0`.
    WholeFloat,
    Text,
    /// A string with escapes.
    Escaped,
    QuotedInteger,
    QuotedFraction,
    Date,
    /// A list without lists in it.
    FlatList,
    NestedList,
    Object,
}

/// No integer from this one on is a status of HTTP.
const ABOVE_STATUSES: i64 = 1000;

impl Description {
    /// Finds the data that needs no [closer look](Self::sort).
    pub(super) fn find_plain_data(&mut self) {
        if matches!(self.role, Role::Word | Role::Ignored) {
            return;
        }

        let is_for_mapping = matches!(self.purpose, Purpose::Mapping { .. });
        let least = match self.role {
            Role::Value(Member::Result) if !is_for_mapping => ABOVE_STATUSES,
            _ if self.purpose == Purpose::Survey => ABOVE_STATUSES,
            Role::Value(_) => 2,
            Role::Name(Member::Key | Member::Lock) if !is_for_mapping => 1,
            _ => 0,
        };
        let above_listed = self.listed_integers.iter().map(|listed| listed.saturating_add(1)).max();
        self.least_plain_integer = self.parts.is_empty().then(|| least.max(above_listed.unwrap_or(0)));

        let has_special_texts =
            self.is_tested || self.may_confirm || self.is_unquoted || self.role == Role::Time;
        self.has_plain_texts = is_for_mapping && !has_special_texts;
    }

    /// A number that is a name keeps its spelling.
    #[inline(always)]
    pub(super) fn spelled<'a>(&self, token: Token<'a>) -> Token<'a> {
        if matches!(token, Token::Raw(_)) && self.is_name { token.as_name() } else { token }
    }

    /// `None` for a word.
    #[inline(always)]
    pub(super) fn sort(&self, token: Token<'_>) -> Option<Sort> {
        match (self.role, token) {
            (Role::Word, _) | (_, Token::Absent | Token::Null | Token::Bool(_)) => None,
            // These may be a no, a yes, or the zero of a field that was never set.
            (Role::Value(_), Token::Int(0 | 1)) => None,
            // This is the end of a call that never returned.
            (Role::Time, Token::Int(i64::MAX)) => None,
            (_, Token::Int(int)) if self.least_plain_integer.is_some_and(|least| int >= least) => {
                Some(Sort::Integer)
            }
            _ => self.sort_in_full(token),
        }
    }

    fn sort_in_full(&self, token: Token<'_>) -> Option<Sort> {
        match self.purpose {
            Purpose::Mapping { is_table } => self.sort_for_mapping(token, is_table),
            Purpose::Survey if token_may_be_word(token) => None,
            Purpose::Inference | Purpose::Survey => match token {
                Token::Text(_) if self.is_spare => Some(Sort::Text),
                Token::Raw(list) if self.is_spare && list.starts_with('[') => Some(Sort::FlatList),
                _ => self.role.sort_for_inference(token),
            },
        }
    }

    #[inline(always)]
    fn is_data(&self, text: &str) -> bool {
        match (self.role, text.as_bytes()) {
            (_, []) => false,
            (Role::Time, [first, ..]) => first.is_ascii_digit(),
            _ => text != "nemesis",
        }
    }

    fn sort_for_mapping(&self, token: Token<'_>, is_table: bool) -> Option<Sort> {
        match token {
            Token::Int(int) => {
                (self.parts.is_empty() && !self.listed_integers.contains(&int)).then_some(Sort::Integer)
            }
            Token::Text(text) if !self.is_data(text) || self.listed_texts.contains(text) => None,
            // Python prints its collections so.
            Token::Text(text) if is_table && python::is_bracketed(text) => None,
            Token::Text(text)
                if self.may_confirm && !has_digit(text) && says_done("", &Datum::text(text)) =>
            {
                None
            }
            Token::Text(text) if self.is_unquoted && text.parse::<i64>().is_ok() => Some(Sort::QuotedInteger),
            Token::Text(text) if self.is_unquoted && text.parse::<f64>().is_ok() => None,
            Token::Text(_) => Some(Sort::Text),
            Token::Raw(raw) if token.is_collection() => {
                (self.collections.are_data && !is_empty(raw)).then(|| sort_of_collection(raw))
            }
            _ if self.is_tested || self.is_unquoted || self.may_confirm => None,
            Token::Raw(raw) if raw.starts_with('"') => {
                let is_data = token.text().is_ok_and(|text| text.is_some_and(|text| self.is_data(&text)));
                (is_data && !is_table && self.role != Role::Time).then_some(Sort::Escaped)
            }
            Token::Raw(raw) => {
                // A whole float may be an integer that a data frame has changed.
                let is_exact = matches!(self.role, Role::Time | Role::Unused) || !is_unusual_float(raw);
                let is_whole = self.role != Role::Time && raw.trim_end_matches('0').ends_with('.');
                (is_decimal(raw) && is_exact && !is_whole).then_some(Sort::Fraction)
            }
            Token::Absent | Token::Null | Token::Bool(_) => None,
        }
    }
}

fn sort_of_collection(raw: &str) -> Sort {
    match raw.strip_prefix('[') {
        None => Sort::Object,
        Some(items) if items.contains('[') => Sort::NestedList,
        Some(_) => Sort::FlatList,
    }
}

impl Role {
    /// Inference may ask more about a value than a mapping does.
    #[inline]
    fn sort_for_inference(self, token: Token<'_>) -> Option<Sort> {
        match (self, token) {
            (Self::Time, _) => match (time(token)?, token) {
                (Typed::Whole(whole), _) if !(0..i64::MAX).contains(&whole) => None,
                (Typed::Date(_) | Typed::Local(_), _) => {
                    matches!(token, Token::Text(_)).then_some(Sort::Date)
                }
                (Typed::Whole(_), Token::Int(_)) => Some(Sort::Integer),
                (Typed::Whole(_), Token::Text(_)) => Some(Sort::QuotedInteger),
                (Typed::Whole(_), _) => Some(Sort::WholeFloat),
                (Typed::Fraction(..), Token::Text(_)) => Some(Sort::QuotedFraction),
                (Typed::Fraction(..), _) => Some(Sort::Fraction),
            },
            (Self::Value(Member::Result), Token::Int(code)) if status(code).is_some() => Some(Sort::Status),
            (Self::Name(Member::Index), Token::Int(JEPSEN_NONE)) => None,
            // Go writes these where a response does not repeat its key.
            (Self::Name(Member::Key | Member::Lock), Token::Int(0) | Token::Text("")) => None,
            (_, Token::Int(_)) => Some(Sort::Integer),
            (_, Token::Text(text)) => self.sort_of_string(text),
            (_, Token::Raw(raw)) => {
                raw.parse().is_ok_and(|float: f64| float.fract().abs() > 0.0).then_some(Sort::Fraction)
            }
            _ => None,
        }
    }

    #[inline]
    fn sort_of_string(self, text: &str) -> Option<Sort> {
        let is_data = match self {
            _ if python::is_bracketed(text) => false,
            Self::Name(_) => text != "nemesis",
            Self::Value(_) if text.parse::<i64>().is_ok() => return Some(Sort::QuotedInteger),
            Self::Value(_) if has_digit(text) => tells(text).is_none() && text.parse::<f64>().is_err(),
            Self::Value(_) => !is_listed(text),
            // Without a digit it may be a function, an outcome or a type of event.
            _ => has_digit(text) && !mentions_error(text),
        };
        is_data.then_some(Sort::Text)
    }
}

/// Whether a value may say how an operation went. Inference never takes such an argument or result for data.
pub(crate) fn is_word(value: &Datum) -> bool {
    match value {
        Datum::Null | Datum::Bool(_) | Datum::Int(0 | 1) => true,
        Datum::Text(text) => !has_digit(text) && is_listed(text),
        _ => false,
    }
}

/// What [`Typed::of`] makes of a value.
#[inline]
pub(crate) fn time(token: Token<'_>) -> Option<Typed> {
    // A float keeps this many digits and a point, so it need not be printed.
    const EXACT: usize = 16;

    match token {
        Token::Int(int) => Some(Typed::Whole(int)),
        Token::Text(text) => Typed::parse(text),
        Token::Raw(raw) if !is_decimal(raw) => None,
        Token::Raw(raw) if raw.len() <= EXACT => Typed::parse(raw),
        Token::Raw(_) => Typed::of(&token.datum().ok()?),
        _ => None,
    }
}

/// Whether a number of JSON has a point, and neither a sign nor an exponent.
fn is_decimal(raw: &str) -> bool {
    raw.contains('.') && raw.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'.'))
}

fn is_listed(text: &str) -> bool {
    text.is_empty() || tells(text).is_some() || names::outcome(text).is_some()
}

fn has_digit(text: &str) -> bool {
    text.bytes().any(|byte| byte.is_ascii_digit())
}
