//! Members whose names are not tribunal's own. The meaning of each is looked up once, and unknown members are counted.

use super::Member;
use rustc_hash::FxHashMap;

/// The meaning of a member whose name is not tribunal's own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Means {
    /// A member, under another name.
    Member(Member),
    /// An unknown member.
    Nothing,
}

/// What names were found to mean, so that each is looked up once.
#[derive(Clone, Default, Debug)]
pub(crate) struct Called {
    rows: Vec<(Box<str>, Means)>,
    by_name: FxHashMap<Box<str>, u32>,
}

impl Called {
    /// What people mean by a name, and its row.
    #[cold]
    pub(crate) fn look_up(&mut self, name: &str) -> (Means, u32) {
        if let Some(&row) = self.by_name.get(name) {
            return (self.rows[row as usize].1, row);
        }
        let row = u32::try_from(self.rows.len()).unwrap_or(u32::MAX);
        let means = match Member::called(name) {
            Some(member) => Means::Member(member),
            None => Means::Nothing,
        };
        self.rows.push((name.into(), means));
        self.by_name.insert(name.into(), row);
        (means, row)
    }

    /// The name of a row.
    pub(crate) fn name(&self, row: u32) -> &str {
        self.rows.get(row as usize).map_or("", |(name, _)| name)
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
