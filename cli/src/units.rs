//! Amounts on the command line: durations, sizes, values.

use std::collections::BTreeMap;
use tribunal_checker::history::Datum;
use tribunal_checker::history::units::{Length, SECOND};
use tribunal_pipeline::lengths::split;
pub(crate) use tribunal_pipeline::lengths::{duration, length};

/// A [`length`] that a checkpoint can hold.
pub(crate) fn settle(text: &str) -> Result<Length, String> {
    let length = length(text)?;
    i64::try_from(as_number(length)).map(|_| length).map_err(|_| "that is too long".into())
}

/// The number by which earlier releases stored a settle time: an integer as it stands, and otherwise nanoseconds.
pub(crate) fn as_number(length: Length) -> i128 {
    match length {
        Length::Ticks(ticks) => ticks.into(),
        Length::Written(billionths) if billionths % i128::from(SECOND) == 0 => {
            billionths / i128::from(SECOND)
        }
        Length::Written(billionths) => billionths,
        Length::Duration(duration) => duration.as_nanos().cast_signed(),
    }
}

/// A size in bytes: `2GiB`, `500MB`, `64K`; a bare number is bytes, K, M, G and T alone are powers of 1024.
pub(crate) fn bytes(text: &str) -> Result<u64, String> {
    let (amount, unit) = split(text);
    let factor: u64 = match unit.to_ascii_lowercase().as_str() {
        "" | "b" => 1,
        "k" | "kib" => 1 << 10,
        "m" | "mib" => 1 << 20,
        "g" | "gib" => 1 << 30,
        "t" | "tib" => 1 << 40,
        "kb" => 1_000,
        "mb" => 1_000_000,
        "gb" => 1_000_000_000,
        "tb" => 1_000_000_000_000,
        _ => return Err(format!("`{unit}` is no unit of size; write KiB, MiB, GiB or TiB, as in 2GiB")),
    };
    let amount: f64 = amount.parse().map_err(|_| "expected a size such as 2GiB or 500MB".to_owned())?;
    #[expect(clippy::cast_precision_loss, reason = "the nearest size will do")]
    let size = amount * factor as f64;
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "in range, as checked")]
    let size = if (1.0..1e18).contains(&size) { size as u64 } else { 0 };
    if size == 0 { Err("expected a size from one byte up".into()) } else { Ok(size) }
}

/// A value: JSON, or else a text as it stands.
#[expect(clippy::unnecessary_wraps, reason = "the signature of a clap parser")]
pub(crate) fn value(text: &str) -> Result<Datum, String> {
    Ok(tribunal_formats::parse_value(text).unwrap_or_else(|| Datum::text(text)))
}

/// A JSON object.
pub(crate) fn object(text: &str) -> Result<Datum, String> {
    match tribunal_formats::parse_value(text) {
        Some(object @ Datum::Map(_)) => Ok(object),
        _ => Err("a JSON object, such as {\"x\":3}, is expected".into()),
    }
}

/// Keys with their locks: `x=L1,y=L2`, or a JSON object as in a header, which can hold any name.
pub(crate) fn guards(text: &str) -> Result<BTreeMap<String, String>, String> {
    if let Ok(guards) = serde_json::from_str(text) {
        return Ok(guards);
    }

    let mut guards = BTreeMap::new();
    for entry in text.split(',') {
        let (key, lock) = entry.split_once('=').map_or(("", ""), |(key, lock)| (key.trim(), lock.trim()));
        if key.is_empty() || lock.is_empty() {
            return Err("keys with their locks, such as x=L1,y=L2, are expected".into());
        }
        if guards.insert(key.to_owned(), lock.to_owned()).is_some_and(|other| other != lock) {
            return Err(format!("a key has one guard, but {key} is given two"));
        }
    }
    Ok(guards)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn durations() {
        assert_eq!(duration("30s"), Ok(Duration::from_secs(30)));
        assert_eq!(duration("1.5"), Ok(Duration::from_millis(1500)));
        assert_eq!(duration("250 ms"), Ok(Duration::from_millis(250)));
        // As Go prints them.
        assert_eq!(duration("1m30s"), Ok(Duration::from_secs(90)));
        assert_eq!(duration("1h0m0.5s"), Ok(Duration::from_millis(3_600_500)));
        assert_eq!(duration("2m"), Ok(Duration::from_secs(120)));
        for bad in ["", "s", "-1s", "0", "5 parsecs", "1e999h", "nan"] {
            assert!(duration(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn settle_times() {
        let settle = |text| settle(text).map(as_number);
        assert_eq!(settle("5s"), Ok(5_000_000_000));
        assert_eq!(settle("70"), Ok(70));
        assert_eq!(settle("0"), Ok(0));
        for bad in ["-1", "soon", "1e12h"] {
            assert!(settle(bad).is_err(), "{bad}");
        }
        assert!(length("10000000000.5").is_ok());
    }

    #[test]
    fn sizes() {
        assert_eq!(bytes("2GiB"), Ok(2 << 30));
        assert_eq!(bytes("2g"), Ok(2 << 30));
        assert_eq!(bytes("500MB"), Ok(500_000_000));
        assert_eq!(bytes("0.5K"), Ok(512));
        assert_eq!(bytes("17"), Ok(17));
        for bad in ["", "-1", "0", "3 apples", "1e30T", "inf"] {
            assert!(bytes(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn values() {
        assert_eq!(value("1"), Ok(Datum::Int(1)));
        assert_eq!(value("null"), Ok(Datum::Null));
        assert_eq!(value("abc"), Ok(Datum::text("abc")));
        assert_eq!(value("\"1\""), Ok(Datum::text("1")));
    }
}
