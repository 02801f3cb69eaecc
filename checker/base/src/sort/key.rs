//! Keys: values that fit into a number of the same order.

use std::cmp::Reverse;

/// What items are sorted by.
pub trait Key: Copy + Ord {
    /// The width of its rank. A key of more than 128 bits has none, and is sorted by comparisons.
    const BITS: u32;

    /// A number below 2^`BITS` that is less than another one iff the key is.
    fn rank(self) -> u128;

    /// The key whose rank is in the low bits.
    fn from_rank(rank: u128) -> Self;

    /// Sorts keys. A type that is sorted often has its own sort, which needs no copy.
    fn sort(keys: &mut [Self]) {
        if Self::BITS <= u128::BITS { super::as_ranks(keys) } else { keys.sort_unstable() }
    }
}

/// Implements [`Key`] for a struct with one unnamed field, which is a key.
#[macro_export]
macro_rules! key_of_field {
    ($name:ident($field:ty)) => {
        impl $crate::sort::Key for $name {
            const BITS: u32 = <$field as $crate::sort::Key>::BITS;

            #[inline]
            fn rank(self) -> u128 {
                $crate::sort::Key::rank(self.0)
            }

            #[inline]
            fn from_rank(rank: u128) -> Self {
                Self($crate::sort::Key::from_rank(rank))
            }
        }
    };
}

/// The least value has rank 0.
macro_rules! integers {
    ($($integer:ty as $unsigned:ty $(, $own_sort:ident)?;)*) => {$(
        impl Key for $integer {
            const BITS: u32 = <$integer>::BITS;

            #[inline]
            fn rank(self) -> u128 {
                self.wrapping_sub(Self::MIN) as $unsigned as u128
            }

            #[inline]
            fn from_rank(rank: u128) -> Self {
                (rank as Self).wrapping_add(Self::MIN)
            }

            $(fn $own_sort(keys: &mut [Self]) {
                super::shared(keys);
            })?
        }
    )*};
}

integers! {
    u8 as u8;
    u16 as u16;
    u32 as u32, sort;
    u64 as u64, sort;
    usize as usize;
    i32 as u32;
    i64 as u64, sort;
}

impl Key for bool {
    const BITS: u32 = 1;

    #[inline]
    fn rank(self) -> u128 {
        self.into()
    }

    #[inline]
    fn from_rank(rank: u128) -> Self {
        rank & 1 == 1
    }
}

/// The number with the low `bits` bits set.
#[inline]
fn ones(bits: u32) -> u128 {
    !u128::MAX.unbounded_shl(bits)
}

impl<K: Key> Key for Reverse<K> {
    const BITS: u32 = K::BITS;

    #[inline]
    fn rank(self) -> u128 {
        self.0.rank() ^ ones(K::BITS)
    }

    #[inline]
    fn from_rank(rank: u128) -> Self {
        Self(K::from_rank(!rank))
    }
}

impl<K: Key> Key for Option<K> {
    const BITS: u32 = 1 + K::BITS;

    #[inline]
    fn rank(self) -> u128 {
        match self {
            Some(key) => 1_u128.unbounded_shl(K::BITS) | key.rank(),
            None => 0,
        }
    }

    #[inline]
    fn from_rank(rank: u128) -> Self {
        if bool::from_rank(rank.unbounded_shr(K::BITS)) { Some(K::from_rank(rank)) } else { None }
    }
}

impl<K: Key> Key for [K; 2] {
    const BITS: u32 = 2 * K::BITS;

    #[inline]
    fn rank(self) -> u128 {
        (self[0], self[1]).rank()
    }

    #[inline]
    fn from_rank(rank: u128) -> Self {
        <(K, K)>::from_rank(rank).into()
    }
}

/// The first field has the highest bits.
macro_rules! tuple {
    ($($field:tt $key:ident),+) => {
        impl<$($key: Key),+> Key for ($($key,)+) {
            const BITS: u32 = 0 $(+ $key::BITS)+;

            #[inline]
            fn rank(self) -> u128 {
                let mut rank = 0_u128;
                $(rank = rank.unbounded_shl($key::BITS) | self.$field.rank();)+
                rank
            }

            #[inline]
            fn from_rank(rank: u128) -> Self {
                let mut below = Self::BITS;
                ($({
                    below -= $key::BITS;
                    $key::from_rank(rank.unbounded_shr(below))
                },)+)
            }
        }
    };
}

tuple!(0 A, 1 B);
tuple!(0 A, 1 B, 2 C);
tuple!(0 A, 1 B, 2 C, 3 D);
tuple!(0 A, 1 B, 2 C, 3 D, 4 E);
