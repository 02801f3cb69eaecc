//! JSON values in and out of scripts.

use rhai::{Array, Dynamic, FLOAT, INT, ImmutableString, Map};
use tribunal_history::history::Datum;

/// The maximum nesting depth of a state.
const DEEPEST: usize = 64;

/// The unknown result of a call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Unknown;

/// Several states, any of which a call may leave.
#[derive(Clone, Debug)]
pub(crate) struct AnyOf(pub(crate) Array);

/// A value as scripts see it. Integers of more than 64 bits become texts.
pub(crate) fn dynamic(datum: &Datum) -> Dynamic {
    match datum {
        Datum::Null => Dynamic::UNIT,
        Datum::Bool(value) => (*value).into(),
        Datum::Int(int) => Dynamic::from_int(*int as INT),
        Datum::Float(float) => Dynamic::from_float(*float as FLOAT),
        Datum::Big(text) | Datum::Text(text) => ImmutableString::from(&**text).into(),
        Datum::List(items) => items.iter().map(dynamic).collect::<Array>().into(),
        Datum::Map(pairs) => {
            pairs.iter().map(|(name, value)| ((&**name).into(), dynamic(value))).collect::<Map>().into()
        }
    }
}

/// A value that a script made.
///
/// # Errors
/// If the value cannot be stored: a function, an iterator, a float that is not a number, or a value nested too deeply.
pub(crate) fn datum(value: Dynamic) -> Result<Datum, String> {
    shallow(value, DEEPEST)
}

fn shallow(value: Dynamic, deepest: usize) -> Result<Datum, String> {
    let Some(deeper) = deepest.checked_sub(1) else {
        return Err(format!("a value is nested more than {DEEPEST} deep"));
    };
    let value = value.flatten();
    if value.is_unit() {
        return Ok(Datum::Null);
    }
    if let Ok(value) = value.as_bool() {
        return Ok(Datum::Bool(value));
    }
    if let Ok(int) = value.as_int() {
        return Ok(Datum::Int(int));
    }
    if let Ok(float) = value.as_float() {
        return match float.is_finite() {
            true => Ok(Datum::Float(float)),
            false => Err(format!("{float} is no value to remember")),
        };
    }
    if let Ok(letter) = value.as_char() {
        return Ok(Datum::text(letter.encode_utf8(&mut [0; 4])));
    }
    if value.is_array() {
        let items = value.into_array().unwrap_or_default();
        return items
            .into_iter()
            .map(|item| shallow(item, deeper))
            .collect::<Result<_, _>>()
            .map(Datum::List);
    }
    if value.is_map() {
        let pairs = value.cast::<Map>().into_iter();
        let pairs = pairs.map(|(name, value)| Ok((Box::from(name.as_str()), shallow(value, deeper)?)));
        return pairs.collect::<Result<_, String>>().map(Datum::map);
    }
    if value.is::<Unknown>() {
        return Err(
            "the result is not known, so it cannot be remembered: ask `is_known(result)` first".into()
        );
    }
    let kind = value.type_name();
    value
        .into_immutable_string()
        .map(|text| Datum::text(&text))
        .map_err(|_| format!("{kind} is no value to remember"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_come_back_as_they_went() {
        let list = Datum::List(vec![Datum::Null, Datum::Bool(true), Datum::Int(-3), Datum::Float(0.5)]);
        let map = Datum::map(vec![("b".into(), list.clone()), ("a".into(), Datum::text("ß"))]);
        for value in [list, map, Datum::Int(i64::MIN)] {
            assert_eq!(datum(dynamic(&value)), Ok(value));
        }
    }

    #[test]
    fn what_cannot_be_remembered_is_refused() {
        assert!(datum(Dynamic::from_float(f64::NAN)).is_err());
        assert!(datum(Dynamic::from(Unknown)).is_err());
        let deep = (0..100).fold(Dynamic::UNIT, |inner, _| vec![inner].into());
        assert!(datum(deep).unwrap_err().contains("nested"));
    }
}
