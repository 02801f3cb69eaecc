//! Hints for names that are nearly right.

use super::{Member, plain};
use strsim::levenshtein;

/// A hint for a missing member: which of these names is nearly one of its names.
#[cold]
pub(crate) fn nearly<'a>(member: Member, mut names: impl Iterator<Item = &'a str>) -> Option<String> {
    let near = |name: &&str| {
        let name = plain(name);
        let allowed = if name.len() < 5 { 1 } else { 2 };
        let is_near = |own: &&str| own.len() > 2 && levenshtein(&name, own) <= allowed;
        Member::called(&name).is_none() && member.names().iter().any(is_near)
    };
    let found = names.find(near)?;
    Some(format!("is it \"{}\"? Then call it \"{}\"", crate::quote::shorten(found), member.name()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_of_the_pen_is_named() {
        let found = nearly(Member::Process, ["f", "proces"].into_iter());
        assert_eq!(found.as_deref(), Some("is it \"proces\"? Then call it \"process\""));
        assert_eq!(nearly(Member::F, ["key", "process"].into_iter()), None);
    }
}
