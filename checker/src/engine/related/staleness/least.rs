//! Finds the least number that satisfies a condition, if every greater number satisfies it too.

use crate::limits::Stop;

/// What is known when a limit is reached: the least number that may satisfy it, and one that does.
type Known = (u64, Option<u64>);

/// The least number from `low` to `high` that `holds`; `None` if `high` does not. `low` is asked first.
///
/// # Complexity
/// At most 66 questions.
pub(super) fn between(
    low: u64,
    high: u64,
    holds: &mut dyn FnMut(u64) -> Result<bool, Stop>,
) -> Result<Option<u64>, (Stop, Known)> {
    if holds(low).map_err(|stop| (stop, (low, None)))? {
        return Ok(Some(low));
    }
    if low >= high || !holds(high).map_err(|stop| (stop, (low.saturating_add(1), None)))? {
        return Ok(None);
    }
    // `low` does not, `high` does.
    let (mut low, mut high) = (low, high);
    while high - low > 1 {
        let middle = low + (high - low) / 2;
        match holds(middle).map_err(|stop| (stop, (low + 1, Some(high))))? {
            true => high = middle,
            false => low = middle,
        }
    }
    Ok(Some(high))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_the_least() {
        for (low, high, answer, expected) in [
            (0, 0, 0, Some(0)),
            (0, 10, 0, Some(0)),
            (0, 10, 10, Some(10)),
            (3, 10, 7, Some(7)),
            (3, 10, 11, None),
            (0, u64::MAX, u64::MAX - 1, Some(u64::MAX - 1)),
            (5, 4, 9, None),
        ] {
            let mut questions = 0;
            let found = between(low, high, &mut |number| {
                questions += 1;
                Ok(number >= answer)
            });
            assert_eq!(found, Ok(expected), "{low} {high} {answer}");
            assert!(questions <= 66, "{questions}");
        }
    }
}
