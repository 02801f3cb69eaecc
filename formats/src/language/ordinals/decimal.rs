//! Decimal numbers of any length. They are never floats, in which neighbouring versions could become equal.

use crate::json::Token;

/// The number `0.DIGITS × 10^exponent`. Equal numbers have equal digits and exponents.
pub(super) struct Decimal<'a> {
    is_negative: bool,
    /// The significant digits are those of both parts. Zero has none.
    whole: &'a str,
    fraction: &'a str,
    exponent: i64,
}

impl<'a> Decimal<'a> {
    /// Reads a number as JSON writes it, or with leading zeros.
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let (mantissa, power) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (signed, fraction) = mantissa.split_once('.').unwrap_or((mantissa, "0"));
        if !is_digits(signed) || !is_unsigned(fraction) {
            return None;
        }
        let power = i64::from(power.parse::<i32>().ok()?);
        let is_negative = signed.starts_with('-');
        let whole = signed.trim_start_matches(['-', '0']);
        let fraction = fraction.trim_end_matches('0');

        if whole.is_empty() {
            let significant = fraction.trim_start_matches('0');
            let zeros = i64::try_from(fraction.len() - significant.len()).ok()?;
            return Some(Self { is_negative, whole, fraction: significant, exponent: power - zeros });
        }
        let exponent = power + i64::try_from(whole.len()).ok()?;
        let whole = if fraction.is_empty() { whole.trim_end_matches('0') } else { whole };
        Some(Self { is_negative, whole, fraction, exponent })
    }

    fn digits(&self) -> impl Iterator<Item = u8> {
        self.whole.bytes().chain(self.fraction.bytes())
    }

    fn is_zero(&self) -> bool {
        self.whole.is_empty() && self.fraction.is_empty()
    }

    pub(super) fn is_positive(&self) -> bool {
        !self.is_negative && !self.is_zero()
    }

    /// Appends bytes that sort as numbers do.
    pub(super) fn write_key(&self, key: &mut Vec<u8>) {
        if self.is_zero() {
            return key.push(1);
        }
        key.push(if self.is_negative { 0 } else { 2 });
        let magnitude = key.len();
        key.extend((self.exponent ^ i64::MIN).to_be_bytes());
        key.extend(self.digits());
        key.push(0);
        if self.is_negative {
            key[magnitude..].iter_mut().for_each(|byte| *byte = !*byte);
        }
    }

    fn to_integer(&self) -> Option<i64> {
        if self.is_zero() {
            return Some(0);
        }
        let length = self.whole.len() + self.fraction.len();
        let zeros = u32::try_from(self.exponent).ok()?.checked_sub(u32::try_from(length).ok()?)?;
        let append = |sum: i64, digit: u8| sum.checked_mul(10)?.checked_add(i64::from(digit - b'0'));
        let magnitude = self.digits().try_fold(0, append)?.checked_mul(10_i64.checked_pow(zeros)?)?;
        Some(if self.is_negative { -magnitude } else { magnitude })
    }
}

/// The integer of at most 64 bits that a value is, also in quotes or as a float: `41`, `"41"` or `41.0`.
#[inline]
pub(crate) fn integer(value: Token<'_>) -> Option<i64> {
    match value {
        Token::Int(integer) => Some(integer),
        Token::Text(text) | Token::Raw(text)
            if text.starts_with(|c: char| c.is_ascii_digit() || c == '-') =>
        {
            text.parse().ok().or_else(|| Decimal::parse(text)?.to_integer())
        }
        _ => None,
    }
}

/// Whether a text has only digits, perhaps after a minus.
pub(super) fn is_digits(text: &str) -> bool {
    is_unsigned(text.strip_prefix('-').unwrap_or(text))
}

fn is_unsigned(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// How much greater one [integer](is_digits) is than another, or `most` if that is less.
pub(super) fn distance(low: &str, high: &str, most: i64) -> i64 {
    let width = low.len().max(high.len());
    // The difference between the leading digits never shrinks with a further digit, so it can be capped early.
    let pairs = signed_digits(low, width).zip(signed_digits(high, width));
    pairs.fold(0, |difference, (low, high)| (10 * difference + high - low).min(most))
}

/// The digits of an integer after leading zeros, each with the sign of the whole.
fn signed_digits(integer: &str, width: usize) -> impl Iterator<Item = i64> {
    let digits = integer.trim_start_matches('-');
    let sign = if digits.len() < integer.len() { -1 } else { 1 };
    std::iter::repeat_n(0, width - digits.len())
        .chain(digits.bytes().map(move |digit| sign * i64::from(digit - b'0')))
}
