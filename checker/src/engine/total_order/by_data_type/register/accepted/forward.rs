//! The forward zones of all keys, sorted by several threads. Each thread has one part.

use std::sync::OnceLock;

/// The key of a forward zone, and its ends.
pub(super) type Forward = (u32, i64, i64);

/// The part of one thread, once each thread has one sorted list: the entries of all lists that lie between two marks.
pub(super) fn part(lists: &[OnceLock<Vec<Forward>>], part: usize) -> Vec<Forward> {
    let all = || lists.iter().filter_map(OnceLock::get);
    let regular = |list: &Vec<Forward>| list.iter().step_by(list.len() / 64 + 1).copied().collect::<Vec<_>>();
    let mut marks: Vec<Forward> = all().flat_map(regular).collect();
    marks.sort();
    let begins = |list: &[Forward], part: usize| {
        let mark = marks.get(part * marks.len() / lists.len()).filter(|_| part > 0);
        mark.map_or(if part > 0 { list.len() } else { 0 }, |mark| list.partition_point(|zone| zone < mark))
    };
    let pieces: Vec<&[Forward]> =
        all().map(|list| &list[begins(list, part)..begins(list, part + 1)]).collect();
    let mut own = pieces.concat();
    // This sort makes use of runs that are already sorted.
    own.sort();
    own
}

/// All parts, one after the other.
pub(super) struct Ordered<'a>(Vec<&'a [Forward]>);

impl<'a> Ordered<'a> {
    pub(super) fn new(parts: &'a [OnceLock<Vec<Forward>>]) -> Self {
        let parts = parts.iter().filter_map(|part| part.get().map(Vec::as_slice));
        Self(parts.filter(|part| !part.is_empty()).collect())
    }

    /// Whether no two zones of a key overlap.
    pub(super) fn are_apart(&self) -> bool {
        let follow = |one: &Forward, next: &Forward| one.0 != next.0 || next.1 >= one.2;
        let within = |part: &&[Forward]| part.windows(2).all(|pair| follow(&pair[0], &pair[1]));
        let between = |pair: &[&[Forward]]| follow(&pair[0][pair[0].len() - 1], &pair[1][0]);
        self.0.iter().all(within) && self.0.windows(2).all(between)
    }

    /// The last zone that begins before an instant of a key, or belongs to an earlier key. `near` is where the last lookup ended.
    #[inline]
    pub(super) fn before(&self, key: u32, instant: i64, near: &mut usize) -> Option<&Forward> {
        let begins_before = |other: &Forward| (other.0, other.1) < (key, instant);
        let part = self.0[..self.0.partition_point(|part| begins_before(&part[0]))].last()?;
        let is_next = |at: usize| {
            part[..at].last().is_none_or(begins_before) && !part.get(at).is_some_and(begins_before)
        };
        let next = (*near..=part.len()).take(4).find(|&at| is_next(at));
        *near = next.unwrap_or_else(|| part.partition_point(begins_before));
        part[..*near].last()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn lists_in_order_make_one(lists in prop::collection::vec(prop::collection::vec((0..3_u32, 0..9_i64, 0..9_i64), 0..200), 1..5), asked in prop::collection::vec((0..4_u32, 0..10_i64), 9)) {
            let mut expected = lists.concat();
            expected.sort();
            let slots = |lists: Vec<Vec<Forward>>| lists.into_iter().map(OnceLock::from).collect::<Vec<_>>();
            let in_order = |mut list: Vec<Forward>| { list.sort(); list };
            let lists = slots(lists.into_iter().map(in_order).collect());
            let parts: Vec<Vec<Forward>> = (0..lists.len()).map(|own| part(&lists, own)).collect();
            prop_assert_eq!(&parts.concat(), &expected);
            let apart = expected.windows(2).all(|pair| pair[0].0 != pair[1].0 || pair[0].2 <= pair[1].1);
            let (parts, mut near) = (slots(parts), 0);
            let ordered = Ordered::new(&parts);
            prop_assert_eq!(ordered.are_apart(), apart);
            for (key, instant) in asked {
                let last = expected.iter().rfind(|zone| (zone.0, zone.1) < (key, instant));
                prop_assert_eq!(ordered.before(key, instant, &mut near), last);
            }
        }
    }
}
