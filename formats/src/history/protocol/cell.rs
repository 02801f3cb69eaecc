//! What one member of a row says.

use crate::clock::Typed;
use crate::json::{self, Token};
use std::borrow::Cow;
use tribunal_history::history::Datum;

/// A name: a text or a fraction as it is, anything else as JSON.
#[inline]
pub(super) fn name(token: Token<'_>) -> Option<Cow<'_, str>> {
    match token {
        Token::Absent | Token::Null => None,
        Token::Text(text) => Some(text.into()),
        Token::Raw(raw) if json::is_unusual_float(raw) && integral(raw).is_none() => Some(raw.into()),
        _ => token.text().ok().flatten().or_else(|| value(token).map(Cow::Owned)),
    }
}

/// A value as JSON, in one spelling. A data frame writes `7.0` for 7 in a column with gaps.
pub(super) fn value(token: Token<'_>) -> Option<String> {
    Some(match token {
        Token::Absent => return None,
        Token::Null => "null".into(),
        Token::Bool(bool) => bool.to_string(),
        Token::Int(int) => int.to_string(),
        Token::Text(text) => Datum::text(text).to_string(),
        Token::Raw(raw) => match integral(raw) {
            Some(int) => int.to_string(),
            None => json::datum(raw).map_or_else(|_| raw.into(), |datum| datum.to_string()),
        },
    })
}

/// The integer that a number such as `7.0` or `1.2E+01` is exactly.
fn integral(number: &str) -> Option<i64> {
    let (digits, exponent) = number.split_once(['e', 'E']).unwrap_or((number, "0"));
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    let fraction = fraction.trim_end_matches('0');
    let zeros = exponent.parse::<u32>().ok()?.checked_sub(u32::try_from(fraction.len()).ok()?)?;
    format!("{whole}{fraction}").parse::<i64>().ok()?.checked_mul(10_i64.checked_pow(zeros)?)
}

/// The elements of a list; anything else is a list of one.
pub(super) fn elements(token: Token<'_>) -> Vec<Token<'_>> {
    token.array().map_or_else(|| vec![token], |mut all| std::iter::from_fn(|| all.element().ok()?).collect())
}

/// An integer, also where a program wrote it in quotes or with a point.
#[inline]
pub(super) fn whole(token: Token<'_>) -> Token<'_> {
    match token {
        Token::Text(text) | Token::Raw(text) if text.starts_with(|c: char| c.is_ascii_digit()) => {
            match Typed::parse(text) {
                Some(Typed::Whole(number) | Typed::Fraction(number, 0)) => Token::Int(number),
                _ => token,
            }
        }
        _ => token,
    }
}
