//! Members whose names are not tribunal's own. The meaning of each is looked up once.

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

/// A time, and the nanoseconds in its unit.
type Inferred = (Member, Option<i64>);

/// What names were found to mean, so that each is looked up once.
#[derive(Clone, Default, Debug)]
pub(crate) struct Called {
    /// Each name with its meaning, and the unit of time in it.
    rows: Vec<(Box<str>, Means, Option<i64>)>,
    by_name: FxHashMap<Box<str>, u32>,
    /// The meaning of a name that is no alias, with the unit of time in it.
    pub(crate) infer: Option<fn(&str) -> Option<Inferred>>,
    /// The unit in the first such name that has one.
    unit: Option<i64>,
}

impl Called {
    /// What people mean by a name, and its row.
    #[cold]
    pub(crate) fn look_up(&mut self, name: &str) -> (Means, u32) {
        if let Some(&row) = self.by_name.get(name) {
            return (self.rows[row as usize].1, row);
        }
        let row = u32::try_from(self.rows.len()).unwrap_or(u32::MAX);
        let (means, unit) =
            match Member::called(name).map(|member| (member, None)).or_else(|| self.clock(name)) {
                Some((member, unit)) => (Means::Member(member), unit),
                None => (Means::Nothing, None),
            };
        self.rows.push((name.into(), means, unit));
        self.by_name.insert(name.into(), row);
        (means, row)
    }

    /// The member of this name or alias.
    pub(crate) fn member(&mut self, name: &str) -> Option<Member> {
        Member::from_name(name).or_else(|| match self.look_up(name).0 {
            Means::Member(member) => Some(member),
            Means::Nothing => None,
        })
    }

    /// The time that a name stands for. One in a second unit stays unknown, so that the history is read as a whole.
    fn clock(&mut self, name: &str) -> Option<Inferred> {
        let (member, unit) = self.infer?(name)?;
        self.unit = self.unit.or(unit);
        (unit.is_none() || unit == self.unit).then_some((member, unit))
    }

    /// The unit of time in the name of a row.
    pub(crate) fn unit(&self, row: u32) -> Option<i64> {
        self.rows.get(row as usize)?.2
    }

    /// The name of a row.
    pub(crate) fn name(&self, row: u32) -> &str {
        self.rows.get(row as usize).map_or("", |(name, ..)| name)
    }
}
