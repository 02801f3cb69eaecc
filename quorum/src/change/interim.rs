//! A change of two things that no operator can change at once: the replicas, and a setting that counts them.
//!
//! Whichever comes first, there is an interim configuration, with one old half and one new half. Its quorums must meet each other,
//! the old ones and the new ones. If the replicas change while the setting spreads, both interim configurations are in use.

use super::{Quorums, Scheme};
use crate::caveats::Side;
use crate::check::Check;
use crate::error::Limits;
use crate::formula::Formula;

/// The quorums of one configuration, with the numbers of the union.
pub(crate) struct Stage {
    name: &'static str,
    /// For reads and for writes. A side has none if the product fails its requests.
    quorums: [Option<Formula>; 2],
}

impl Stage {
    pub(crate) fn interim(quorums: [Option<Formula>; 2]) -> Self {
        Self { name: "interim", quorums }
    }

    fn of(name: &'static str, quorums: &Quorums) -> Self {
        Self { name, quorums: Side::BOTH.map(|side| Some(quorums.of(side).clone())) }
    }
}

/// The two interim configurations, and what a product calls their halves.
pub(crate) struct Interims {
    pub(crate) setting: &'static str,
    pub(crate) replicas: &'static str,
    pub(crate) setting_first: Stage,
    pub(crate) replicas_first: Stage,
}

impl Interims {
    /// One check for each order, and one for their overlap.
    pub(crate) fn checks(
        &self,
        scheme: &Scheme,
        old: &Quorums,
        new: &Quorums,
        limits: &Limits,
    ) -> Vec<Check> {
        let Self { setting, replicas, setting_first, replicas_first } = self;
        let old = &Stage::of("old", old);
        let new = &Stage::of("new", new);

        let check = |id: &str, when: String, stage: &Stage, others: &[&Stage]| {
            let rule = format!("the quorums meet if {when}");
            let pairs = others.iter().flat_map(|&other| [[other, stage], [stage, other]]);
            let check = match worst(scheme, pairs, limits) {
                Some(check) => check,
                None => Check::new(id, &rule, scheme.conflicts[0].prevents, Ok(true)),
            };
            Check { id: id.to_owned(), rule, ..check }
        };

        vec![
            check(
                "setting-first",
                format!("the {setting} changes before the {replicas}"),
                setting_first,
                &[old, setting_first, new],
            ),
            check(
                "replicas-first",
                format!("the {setting} changes after the {replicas}"),
                replicas_first,
                &[old, replicas_first, new],
            ),
            check("overlap", "the two changes overlap".to_owned(), setting_first, &[replicas_first]),
        ]
    }
}

/// The check of a pair whose quorums miss each other, or else of one that is undecided.
fn worst<'a>(scheme: &Scheme, pairs: impl Iterator<Item = [&'a Stage; 2]>, limits: &Limits) -> Option<Check> {
    let mut undecided = None;
    for stages in pairs {
        for conflict in scheme.conflicts {
            let [Some(first), Some(second)] =
                [0, 1].map(|i| stages[i].quorums[conflict.sides[i] as usize].as_ref())
            else {
                continue;
            };
            let check = scheme.meeting(conflict, stages.map(|stage| stage.name), [first, second], limits);
            match check.exact {
                Ok(true) => {}
                Ok(false) => return Some(check),
                Err(_) => undecided = Some(check),
            }
        }
    }
    undecided
}
