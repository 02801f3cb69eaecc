//! Steps in chains, and for each read the one write that it can have read from.

/// Nothing was read.
pub(crate) const NOTHING: u32 = u32::MAX;
/// The initial value of the key was read.
pub(crate) const START: u32 = u32::MAX - 1;

/// What a step does to a key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Access {
    pub item: u32,
    pub key: u32,
    /// The access whose value it read; [`START`] or [`NOTHING`].
    pub source: u32,
    pub writes: bool,
}

/// Steps to be interleaved. Items are numbered chain by chain, accesses item by item. An item has at most one access per key.
#[derive(Debug, Default)]
pub(crate) struct Known {
    /// The first item of each chain, and the end of the last.
    pub chains: Vec<u32>,
    /// The first access of each item, and the end of the last.
    pub items: Vec<u32>,
    pub accesses: Vec<Access>,
    pub keys: usize,
    /// Pairs of items of which the first must come before the second, though not by the order of a chain.
    pub edges: Vec<(u32, u32)>,
}

impl Known {
    /// The number of items.
    pub(crate) fn len(&self) -> usize {
        self.items.len() - 1
    }

    /// The number of chains.
    pub(crate) fn width(&self) -> usize {
        self.chains.len() - 1
    }

    /// The accesses of an item, as numbers.
    #[inline]
    pub(crate) fn of(&self, item: u32) -> std::ops::Range<usize> {
        self.items[item as usize] as usize..self.items[item as usize + 1] as usize
    }
}

/// Lists of numbers, stored one after the other.
#[derive(Debug)]
pub(crate) struct Lists {
    begin: Vec<u32>,
    members: Vec<u32>,
}

impl Lists {
    /// From pairs of (list, member); members keep their order.
    pub(crate) fn new(lists: usize, pairs: impl Iterator<Item = (u32, u32)> + Clone) -> Self {
        let mut begin = vec![0_u32; lists + 1];
        pairs.clone().for_each(|(list, _)| begin[list as usize + 1] += 1);
        for list in 0..lists {
            begin[list + 1] += begin[list];
        }
        let (mut next, mut members) = (begin.clone(), vec![0; begin[lists] as usize]);
        for (list, member) in pairs {
            members[next[list as usize] as usize] = member;
            next[list as usize] += 1;
        }
        Self { begin, members }
    }

    /// The members of a list.
    #[inline]
    pub(crate) fn of(&self, list: u32) -> &[u32] {
        &self.members[self.range(list)]
    }

    /// Where a list's members are.
    #[inline]
    pub(crate) fn range(&self, list: u32) -> std::ops::Range<usize> {
        self.begin[list as usize] as usize..self.begin[list as usize + 1] as usize
    }

    /// The member at an index.
    #[inline]
    pub(crate) fn at(&self, index: usize) -> u32 {
        self.members[index]
    }
}
