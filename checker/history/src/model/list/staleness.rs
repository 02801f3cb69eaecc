//! The names of models with a bound on staleness.

use super::Model;
use crate::history::units::{Length, SECOND, nanoseconds_in};
use crate::history::{Clock, History};
use std::time::Duration;

/// `k-atomic=2`, `k-atomic(2)` or `2-atomic`; `delta-atomic=50`, `delta-atomic(5ms)`, or with `Δ`.
pub(super) fn bounded(name: &str) -> Option<Model> {
    if let Some(k) = name.strip_suffix("-atomic") {
        return Some(Model::KAtomic(Some(digits(k)?.parse().ok()?)));
    }
    let (of, bound) = match name.strip_suffix(')') {
        Some(name) => name.split_once('(')?,
        None => name.split_once('=')?,
    };
    match (Model::from_name(of)?, digits(bound)) {
        (Model::KAtomic(None), Some(k)) => Some(Model::KAtomic(Some(k.parse().ok()?))),
        (Model::DeltaAtomic(None), Some(delta)) => Some(Model::DeltaAtomic(Some(delta.parse().ok()?))),
        (Model::DeltaAtomic(None), None) => as_written(bound),
        _ => None,
    }
}

/// Delta-atomic with a bound that has a unit or a fraction. No float is used, so a delta that was printed is taken exactly.
fn as_written(bound: &str) -> Option<Model> {
    let (number, name) = bound.split_at(bound.find(char::is_alphabetic).unwrap_or(bound.len()));
    let unit = nanoseconds_in(name)?;

    let number = number.trim_end();
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let amount: i128 = digits(&format!("{whole}{fraction}"))?.parse().ok()?;
    let billionths =
        amount.checked_mul(unit.into())? / 10_i128.checked_pow(fraction.len().try_into().ok()?)?;

    let (billionths, has_unit) = (i64::try_from(billionths).ok()?, !name.is_empty());
    Some(match has_unit || billionths % SECOND != 0 {
        true => Model::DeltaAtomicAsWritten { billionths, has_unit },
        false => Model::DeltaAtomic(Some((billionths / SECOND).cast_unsigned())),
    })
}

/// The text of such a bound.
pub(super) fn spelled(billionths: i64, has_unit: bool) -> String {
    let clock = if has_unit { Clock::Dates } else { Clock::Fractions(SECOND) };
    clock.duration(billionths).replace(' ', "")
}

impl Model {
    /// The bound of delta-atomic, as a user means it.
    pub fn delta(self) -> Option<Length> {
        match self {
            Self::DeltaAtomic(delta) => Some(Length::Written(i128::from(delta?) * i128::from(SECOND))),
            Self::DeltaAtomicAsWritten { billionths, has_unit: false } => {
                Some(Length::Written(billionths.into()))
            }
            Self::DeltaAtomicAsWritten { billionths, has_unit: true } => {
                Some(Length::Duration(Duration::from_nanos(billionths.cast_unsigned())))
            }
            _ => None,
        }
    }

    /// The model that a user has named, with its bound in the clock of a history. This must be applied only once.
    #[must_use]
    pub fn in_ticks(self, history: &History) -> Self {
        self.delta().map_or(self, |delta| Self::DeltaAtomic(Some(delta.ticks(history).cast_unsigned())))
    }
}

/// The text, if it has only digits. Numbers have no signs here.
fn digits(text: &str) -> Option<&str> {
    text.bytes().all(|byte| byte.is_ascii_digit()).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::num::NonZeroU32;

    #[test]
    fn bounds_are_parts_of_names() {
        let k = |k| Some(Model::KAtomic(NonZeroU32::new(k)));
        let delta = |delta| Some(Model::DeltaAtomic(Some(delta)));
        for (name, model) in [
            ("k-atomic=2", k(2)),
            ("k-atomic(3)", k(3)),
            ("12-atomic", k(12)),
            ("delta-atomic=0", delta(0)),
            ("Δ-atomic(7)", delta(7)),
            ("delta-atomic=2.0", delta(2)),
            (
                "delta-atomic=0.25",
                Some(Model::DeltaAtomicAsWritten { billionths: 250_000_000, has_unit: false }),
            ),
            (
                "delta-atomic=1.5 ms",
                Some(Model::DeltaAtomicAsWritten { billionths: 1_500_000, has_unit: true }),
            ),
            ("delta-atomic=ms", None),
            ("delta-atomic=-1s", None),
            ("delta-atomic=9999999h", None),
            ("k-atomic=2s", None),
            ("k-atomic=0", None),
            ("0-atomic", None),
            ("-atomic", None),
            ("k-atomic=", None),
            ("k-atomic=+2", None),
            ("k-atomic=2)", None),
            ("k-atomic=2=2", None),
            ("causal=2", None),
            ("delta-atomic=99999999999999999999", None),
        ] {
            assert_eq!(Model::from_name(name), model, "{name}");
            if let Some(model) = model {
                assert_eq!(Model::from_name(&model.to_string()), Some(model));
            }
        }
    }
}
