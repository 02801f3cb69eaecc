//! Members whose names are not tribunal's own. The meaning of each is looked up once, and unknown members are counted.

use super::{Member, is_remark};

/// The meaning of a member whose name is not tribunal's own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Means {
    /// A member, under another name.
    Member(Member),
    /// A remark.
    Remark,
    /// An unknown member, with the row of its name.
    Nothing(u32),
}

/// What names were found to mean, so that each is looked up once.
#[derive(Clone, Default, Debug)]
pub(crate) struct Called(Vec<(Box<str>, Means)>);

impl Called {
    /// What people mean by a name, and its row.
    #[cold]
    pub(crate) fn look_up(&mut self, name: &str) -> (Means, u32) {
        let index = |row| u32::try_from(row).unwrap_or(u32::MAX);
        if let Some(row) = self.0.iter().position(|(known, _)| **known == *name) {
            return (self.0[row].1, index(row));
        }
        let row = index(self.0.len());
        let means = match Member::called(name) {
            Some(member) => Means::Member(member),
            None if is_remark(name) => Means::Remark,
            None => Means::Nothing(row),
        };
        self.0.push((name.into(), means));
        (means, row)
    }

    /// The name of a row.
    pub(crate) fn name(&self, row: u32) -> &str {
        self.0.get(row as usize).map_or("", |(name, _)| name)
    }
}

/// Unknown members: the name of each, and on how many lines it appeared.
#[derive(Clone, Default, Debug)]
pub(crate) struct Strangers(Vec<(Box<str>, u64)>);

impl Strangers {
    /// Counts a member on this many more lines.
    #[cold]
    pub(crate) fn note(&mut self, name: &str, lines: u64) {
        match self.0.iter_mut().find(|(known, _)| **known == *name) {
            Some((_, count)) => *count += lines,
            None => self.0.push((name.into(), lines)),
        }
    }

    /// Adds the counts of `other`.
    pub(crate) fn absorb(&mut self, other: &Self) {
        other.0.iter().for_each(|(name, lines)| self.note(name, *lines));
    }

    /// A note about them for the reader of the verdict.
    pub(crate) fn into_note(self) -> Option<String> {
        let shown: Vec<_> = self
            .0
            .iter()
            .take(SHOWN)
            .map(|(name, lines)| {
                let plural = if *lines == 1 { "" } else { "s" };
                format!("\"{}\" (on {lines} line{plural})", crate::error::shorten(name))
            })
            .collect();
        let more = match self.0.len().saturating_sub(SHOWN) {
            0 => String::new(),
            more => format!(" and {more} more"),
        };
        (!shown.is_empty())
            .then(|| format!("members that mean nothing here were ignored: {}{more}", shown.join(", ")))
    }
}

/// At most this many unknown members are named.
const SHOWN: usize = 8;
