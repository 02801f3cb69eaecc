//! The units of time in the names of fields. The list is frozen.

/// Units at the end of a name.
const UNITS: [(&str, i64); 22] = [
    ("ns", 1),
    ("nanos", 1),
    ("nanosec", 1),
    ("nanoseconds", 1),
    ("us", 1_000),
    ("µs", 1_000),
    ("usec", 1_000),
    ("micros", 1_000),
    ("microsec", 1_000),
    ("microseconds", 1_000),
    ("ms", 1_000_000),
    ("msec", 1_000_000),
    ("millis", 1_000_000),
    ("millisec", 1_000_000),
    ("milliseconds", 1_000_000),
    ("s", 1_000_000_000),
    ("sec", 1_000_000_000),
    ("secs", 1_000_000_000),
    ("second", 1_000_000_000),
    ("seconds", 1_000_000_000),
    ("unix", 1_000_000_000),
    ("epoch", 1_000_000_000),
];

/// The words of a name: `startedAtNs`, `started_at_ns` and `started at ns` have the same.
pub(crate) fn words(name: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let mut was_small = false;
    for c in name.chars() {
        let joint = matches!(c, '_' | '-' | ' ' | '.' | ':' | '(' | ')' | '[' | ']');
        if (joint || c.is_uppercase() && was_small) && words.last().is_some_and(|word| !word.is_empty()) {
            words.push(String::new());
        }
        if !joint {
            words.last_mut().expect("there is one").extend(c.to_lowercase());
        }
        was_small = c.is_lowercase();
    }
    words.retain(|word| !word.is_empty());
    words
}

/// The nanoseconds in the unit that ends a name such as `start_ms`.
pub(crate) fn time_unit(name: &str) -> Option<i64> {
    last_unit(&words(name))
}

/// The same for the words of a name.
pub(crate) fn last_unit(words: &[String]) -> Option<i64> {
    let last = words.last()?;
    UNITS.iter().find(|unit| unit.0 == last).map(|unit| unit.1)
}
