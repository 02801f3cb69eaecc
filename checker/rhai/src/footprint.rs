//! Footprints: the keys of a state that a call may touch.

use tribunal_history::history::Datum;

/// The sorted keys that `footprint` has named, or `None` for all of the state. A number stands for its digits.
///
/// # Errors
/// If that is no list of keys.
pub(crate) fn keys(footprint: Datum) -> Result<Option<Vec<Box<str>>>, String> {
    let key = |key| match key {
        Datum::Text(text) => Ok(text),
        Datum::Int(number) => Ok(number.to_string().into()),
        other => Err(format!(
            "{other} is no key of an object map: give a list of strings, or `()` for all of the state"
        )),
    };
    let mut keys = match footprint {
        Datum::Null => return Ok(None),
        Datum::List(keys) => keys.into_iter().map(key).collect::<Result<Vec<_>, _>>()?,
        one => vec![key(one)?],
    };

    keys.sort_unstable();
    keys.dedup();
    Ok(Some(keys))
}

/// What a step from `before` to `after` did that its footprint does not allow.
pub(crate) fn trespass(cells: &[Box<str>], writes: bool, before: &Datum, after: &Datum) -> Option<String> {
    let Datum::Map(pairs) = after else {
        return Some(format!("gives {after}; with `footprint`, the state must be an object map"));
    };

    match pairs.iter().find(|(key, _)| cells.binary_search(key).is_err()) {
        Some((key, _)) => Some(format!("writes the key {key:?}, which is not in the footprint {cells:?}")),
        None if !writes && after != before => {
            Some(format!("changes {before} to {after} in a call that only reads"))
        }
        None => None,
    }
}

/// A state in which the keys of a footprint have the values of `part`.
pub(crate) fn merged(state: &[(Box<str>, Datum)], cells: &[Box<str>], part: Datum) -> Datum {
    let mut merged = state.to_vec();
    for cell in cells {
        if let Ok(at) = merged.binary_search_by(|pair| pair.0.cmp(cell)) {
            merged.remove(at);
        }
    }

    if let Datum::Map(pairs) = part {
        pairs
            .into_iter()
            .for_each(|pair| merged.insert(merged.partition_point(|other| other.0 < pair.0), pair));
    }
    Datum::Map(merged)
}
