//! Sets of small numbers, one bit for each number. `bitvec` provides the operations on them. This is the only module that works
//! on whole words. It is for sets that are queried, joined and compared at every step of a search. With `bitvec`, the searches
//! of registers and of queues are much slower.

use bitvec::prelude::{BitSlice, Lsb0};
use bitvec::view::BitView;
use std::ops::{BitAnd, BitOr, Not};
use word::{Word, of};

/// `bitvec` does not accept words that are longer than the machine's words.
#[cfg(not(target_pointer_width = "32"))]
mod word {
    pub(super) type Word = u64;

    pub(super) fn of(words: &[u64]) -> &[Word] {
        words
    }
}

/// Words of half the length, the lower half first, so that the members keep their positions.
#[cfg(target_pointer_width = "32")]
mod word {
    pub(super) use bytemuck::cast_slice as of;
    pub(super) type Word = u32;
}

/// A set of any size; member `i` is bit `i % 64` of word `i / 64`.
pub type Bits = BitSlice<Word, Lsb0>;

/// The set that these words hold.
#[inline]
pub fn bits(words: &[u64]) -> &Bits {
    of(words).view_bits()
}

/// Whether a set contains a number. Gives the same answer as [`bits`], for callers that ask at every step.
#[inline]
pub fn contains(words: &[u64], member: usize) -> bool {
    has(words[member / 64], member % 64)
}

/// Inserts a number, working on whole words.
#[inline]
pub fn insert(words: &mut [u64], member: usize) {
    words[member / 64] = with(words[member / 64], member % 64);
}

/// Removes a number, working on whole words.
#[inline]
pub fn remove(words: &mut [u64], member: usize) {
    words[member / 64] = without(words[member / 64], member % 64);
}

/// A set of numbers below 128. Sweeps use it for the slots of the operations in flight.
pub type Slots = u128;

/// A set that fits in one integer. `&`, `|` and `!` intersect, join and invert such sets.
pub trait Small: Copy + Eq + BitAnd<Output = Self> + BitOr<Output = Self> + Not<Output = Self> {
    /// The set without members.
    const EMPTY: Self;

    /// The set with this member alone.
    fn only(member: usize) -> Self;

    /// The set of all numbers below `count`.
    fn below(count: usize) -> Self;

    /// Takes the least member out.
    fn pop(&mut self) -> Option<usize>;
}

macro_rules! small {
    ($($word:ty),*) => {$(
        impl Small for $word {
            const EMPTY: Self = 0;

            #[inline]
            fn only(member: usize) -> Self {
                1 << member
            }

            #[inline]
            fn below(count: usize) -> Self {
                !Self::MAX.unbounded_shl(count as u32)
            }

            #[inline]
            fn pop(&mut self) -> Option<usize> {
                let least = (*self != 0).then(|| self.trailing_zeros() as usize)?;
                *self &= *self - 1;
                Some(least)
            }
        }
    )*};
}
small!(u64, u128);

/// Whether a set contains `member`.
#[inline]
pub fn has<S: Small>(set: S, member: usize) -> bool {
    set & S::only(member) != S::EMPTY
}

/// The set with `member` added.
#[inline]
pub fn with<S: Small>(set: S, member: usize) -> S {
    set | S::only(member)
}

/// The set with `member` removed.
#[inline]
pub fn without<S: Small>(set: S, member: usize) -> S {
    set & !S::only(member)
}

/// The set with `member` added or removed.
#[inline]
pub fn with_if<S: Small>(set: S, member: usize, is_in: bool) -> S {
    if is_in { with(set, member) } else { without(set, member) }
}

/// Its members, ascending.
#[inline]
pub fn members<S: Small>(mut set: S) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || set.pop())
}

/// Visits the members of a set in ascending order, for callers that do this at every step.
#[inline]
pub fn each(words: &[u64], mut visit: impl FnMut(usize)) {
    for (index, &word) in words.iter().enumerate() {
        members(word).for_each(|member| visit(index * 64 + member));
    }
}

/// The number of members of a set, counted on whole words.
#[inline]
pub fn size(words: &[u64]) -> u32 {
    words.iter().map(|word| word.count_ones()).sum()
}

/// Puts every member of the other set into this one.
#[inline]
pub fn join(set: &mut [u64], other: &[u64]) {
    for (word, &more) in set.iter_mut().zip(other) {
        *word |= more;
    }
}

/// Whether every member of `a` is in `b`. Both sets have the same size.
#[inline]
pub fn is_within(a: &[u64], b: &[u64]) -> bool {
    // No early exit, because the sets are short. No `zip`, because a release build calls it instead of inlining it.
    (0..a.len().min(b.len())).fold(0, |all, at| all | a[at] & !b[at]) == 0
}

/// Calls `visit` with every member of `a` that is not in `b`, in ascending order, until it returns an error.
#[inline]
pub fn each_apart<E>(a: &[u64], b: &[u64], mut visit: impl FnMut(u32) -> Result<(), E>) -> Result<(), E> {
    for (index, (&a, &b)) in (0_u32..).zip(a.iter().zip(b)) {
        let mut rest = a & !b;
        while rest != 0 {
            visit(index * 64 + rest.trailing_zeros())?;
            rest &= rest - 1;
        }
    }
    Ok(())
}

/// The set, plus each of its members increased by `by`. Members that do not fit in the words are left out.
pub fn with_shifted(set: &[u64], by: usize, words: usize) -> Vec<u64> {
    let mut all = set.to_vec();
    all.resize(words, 0);
    let (skipped, shift) = (by / 64, by % 64);
    for (at, &word) in set.iter().enumerate() {
        if let Some(all) = all.get_mut(at + skipped) {
            *all |= word << shift;
        }
        if let Some(all) = all.get_mut(at + skipped + 1).filter(|_| shift > 0) {
            *all |= word >> (64 - shift);
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sets_have_what_was_put_in() {
        let mut set = vec![0; 3];
        for member in [0, 63, 64, 190] {
            insert(&mut set, member);
        }
        assert_eq!(bits(&set).iter_ones().collect::<Vec<_>>(), [0, 63, 64, 190]);
        assert_eq!(
            bits(&with_shifted(&set, 1, 3)).iter_ones().collect::<Vec<_>>(),
            [0, 1, 63, 64, 65, 190, 191]
        );
        assert_eq!(bits(&with_shifted(&set, 64, 2)).iter_ones().collect::<Vec<_>>(), [0, 63, 64, 127]);
        assert_eq!(members(with(without(u64::below(3), 1), 9)).collect::<Vec<_>>(), [0, 2, 9]);
        assert_eq!(members(with_if(!Slots::below(126), 127, false)).collect::<Vec<_>>(), [126]);
        assert_eq!((Slots::below(128), u64::below(0)), (Slots::MAX, 0));
        let mut apart = Vec::new();
        each_apart(&set, &[1, 1, 0], |member| {
            apart.push(member);
            Ok::<_, ()>(())
        })
        .unwrap();
        assert_eq!(apart, [63, 190]);
        assert!(is_within(&[1, 1, 0], &set) && !is_within(&[2, 0, 0], &set));
    }
}
