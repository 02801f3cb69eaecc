//! Finds the writer of a value: a table of values that occur once.

use super::timeline::NONE;
use crate::history::Value;
use tribunal_base::sort::Sort;

/// From values to numbers.
#[derive(Debug)]
pub(super) enum Numbering {
    /// Small integers close to each other, as counters produce them: a table that starts at the least one, with [`NONE`] in gaps,
    /// and the number for null.
    Direct { least: i64, table: Vec<u32>, null: u32 },
    /// Anything else: ascending.
    Sorted(Vec<(Value, u32)>),
}

impl Numbering {
    /// The numbering of these values; `None` if one of them occurs twice.
    ///
    /// # Complexity
    /// O(n) for integers close to each other, else O(n log n).
    pub(super) fn new(mut pairs: Vec<(Value, u32)>) -> Option<Self> {
        if let Some((least, most)) = range(&pairs)
            && most.abs_diff(least) < 4 * pairs.len() as u64 + 64
        {
            let (mut table, mut null) = (vec![NONE; most.abs_diff(least) as usize + 1], NONE);
            for (value, number) in pairs {
                let slot = match value.as_small_int() {
                    Some(int) => &mut table[int.abs_diff(least) as usize],
                    None => &mut null,
                };
                if *slot != NONE {
                    return None;
                }
                *slot = number;
            }
            return Some(Self::Direct { least, table, null });
        }
        pairs.sort_by_rank();
        let repeats = pairs.windows(2).any(|pair| pair[0].0 == pair[1].0);
        (!repeats).then_some(Self::Sorted(pairs))
    }

    /// The number of a value; [`NONE`] if it has none.
    #[inline]
    pub(super) fn get(&self, value: Value) -> u32 {
        match self {
            Self::Direct { null, .. } if value == Value::NULL => *null,
            Self::Direct { least, table, .. } => value
                .as_small_int()
                .filter(|int| int >= least)
                .and_then(|int| table.get(int.abs_diff(*least) as usize).copied())
                .unwrap_or(NONE),
            Self::Sorted(pairs) => {
                pairs.binary_search_by_key(&value, |pair| pair.0).map_or(NONE, |at| pairs[at].1)
            }
        }
    }
}

/// The least and the greatest value, if all are small integers or null. An unwritten value is usually null.
fn range(pairs: &[(Value, u32)]) -> Option<(i64, i64)> {
    let (mut least, mut most) = (i64::MAX, i64::MIN);
    for (value, _) in pairs.iter().filter(|pair| pair.0 != Value::NULL) {
        let int = value.as_small_int()?;
        (least, most) = (least.min(int), most.max(int));
    }
    (least <= most).then_some((least, most))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_lead_to_their_numbers() {
        let int = |int| Value::small_int(int).unwrap();
        let text = |text| Value::short_text(text).unwrap();
        for values in [
            vec![int(-3), int(5), int(0)],
            vec![Value::NULL, int(2)],
            vec![Value::NULL],
            vec![int(-1 << 60), int(7)],
            vec![text("a"), int(1)],
            vec![],
        ] {
            let pairs: Vec<_> = values.iter().copied().zip(0..).collect();
            let numbering = Numbering::new(pairs.clone()).unwrap();
            for (value, number) in pairs {
                assert_eq!(numbering.get(value), number);
            }
            assert_eq!(numbering.get(int(1 << 50)), NONE);
            assert_eq!(numbering.get(int(-4)), NONE);
            assert_eq!(numbering.get(text("b")), NONE);
            if let Some(&again) = values.first() {
                assert!(Numbering::new(vec![(again, 0), (int(1), 1), (again, 2)]).is_none());
            }
        }
    }
}
