//! When the elements of a set became stable, by the definitions of Jepsen's `set-full`.
//!
//! An element is *known* from the end of its add, or of the first read that has it. It is *stable* if the read that began last has it;
//! its latency runs from when it was known to the start of the last read without it. It is *lost* if that last read began after it was known.

use std::collections::HashSet;

/// A time, and the operation that it belongs to.
type Moment = (i64, usize);

#[derive(Clone, Copy, Default)]
struct Element {
    known: Option<Moment>,
    /// The starts of the last read with it, and of the last without.
    present: Option<Moment>,
    absent: Option<Moment>,
}

/// The elements are 0, 1, 2 and so on.
#[derive(Default)]
pub(super) struct Elements(Vec<Element>);

impl Elements {
    /// The add of the next element has begun.
    pub(super) fn begin_add(&mut self) {
        self.0.push(Element::default());
    }

    pub(super) fn acknowledge(&mut self, element: i64, call: usize, end: i64) {
        self.0[element as usize].known.get_or_insert((end, call));
    }

    pub(super) fn read(&mut self, found: &[i64], call: usize, start: i64, end: i64) {
        let mut is_there = vec![false; self.0.len()];
        for &element in found {
            if let Some(is_there) = usize::try_from(element).ok().and_then(|place| is_there.get_mut(place)) {
                *is_there = true;
            }
        }

        for (element, is_there) in self.0.iter_mut().zip(is_there) {
            if is_there {
                element.known.get_or_insert((end, call));
            }
            let last = if is_there { &mut element.present } else { &mut element.absent };
            *last = Some((start, call)).max(*last);
        }
    }

    /// How many known elements are not among these.
    pub(super) fn lacking(&self, found: &[i64]) -> usize {
        let found: HashSet<&i64> = found.iter().collect();
        (0..)
            .zip(&self.0)
            .filter(|(number, element)| element.known.is_some() && !found.contains(number))
            .count()
    }

    /// In milliseconds, ascending.
    pub(super) fn stable_latencies(&self) -> Vec<i64> {
        let stable = self.0.iter().filter(|element| element.present > element.absent);
        let latency = |element: &Element| {
            element.absent.zip(element.known).map_or(0, |(absent, known)| absent.0 - known.0)
        };
        let mut latencies: Vec<i64> = stable.map(|element| latency(element).max(0) / 1_000_000).collect();
        latencies.sort_unstable();
        latencies
    }

    /// The lost elements, each with the operation that made it known and the last read.
    pub(super) fn lost(&self) -> Vec<(i64, [usize; 2])> {
        let lost = |(number, element): (i64, &Element)| {
            let (known, absent) = element.known.zip(element.absent)?;
            (element.absent > element.present && absent > known).then_some((number, [known.1, absent.1]))
        };
        (0..).zip(&self.0).filter_map(lost).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: i64 = 1_000_000;

    #[test]
    fn a_latency_ends_with_the_last_read_that_lacks_the_element() {
        let mut elements = Elements::default();
        (0..5).for_each(|_| elements.begin_add());
        elements.acknowledge(0, 0, 10 * MS);
        elements.acknowledge(1, 1, 10 * MS);
        // 2 is seen before it is acknowledged, 3 is seen and never acknowledged, and 4 is neither.
        elements.read(&[0, 2, 3, 99, -1], 5, 15 * MS, 20 * MS);
        elements.acknowledge(2, 2, 40 * MS);
        elements.read(&[0], 7, 50 * MS, 51 * MS);
        // It ends later than the one before, but began earlier.
        elements.read(&[0], 6, 30 * MS, 60 * MS);
        elements.read(&[0, 1, 2], 8, 70 * MS, 71 * MS);

        assert_eq!(elements.stable_latencies(), [0, 30, 40]);
        assert_eq!(elements.lost(), [(3, [5, 8])]);
    }
}
