//! Finds steps that make a change safe.
//!
//! Every plan has one outline. Clients move to interim settings, the replication changes, and clients move to the new settings.
//! Earlier writes may be copied before or after the replication changes. A step is complete before the next begins, so only
//! neighbouring stages are in use together. The plans are tried from the shortest to the longest.

use rustc_hash::FxHashMap;

use super::Scheme;
use crate::caveats::Side;
use crate::error::{Limits, Stopped};
use crate::formula::Formula;
use crate::intersect::disjoint_quorums;

/// Where [`Controls::settings`] has the settings of the two configurations.
const OLD: usize = 0;
const NEW: usize = 1;

/// What clients can wait for on one side.
pub(crate) struct Setting {
    /// Such as `read at ALL`. Equal instructions mean equal settings.
    pub(crate) instruction: String,
    /// Its quorums before the replication changes, if it is valid then.
    pub(crate) before: Option<Formula>,
    pub(crate) after: Option<Formula>,
}

/// What an operator can change.
pub(crate) struct Controls {
    /// For reads and for writes: the old setting, the new one, and then others, from weak to strong.
    pub(crate) settings: [Vec<Setting>; 2],
    /// The instruction that changes the replication, if that is separate from the settings.
    pub(crate) replication: Option<&'static str>,
    /// The instruction that puts every earlier write on one of the write quorums that are in use.
    pub(crate) copy: &'static str,
}

/// One of the settings, under the old or the new replication.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Choice {
    side: usize,
    setting: usize,
    is_after: bool,
}

struct Plan {
    /// The settings of reads and writes while the replication changes.
    interim: [usize; 2],
    copies_before: bool,
    copies_after: bool,
}

/// The instructions of the shortest plan that was shown to be safe, or `None` if no plan is safe.
///
/// # Errors
///
/// If none was shown to be safe, and the limits left one undecided.
pub(crate) fn find(
    scheme: &Scheme,
    controls: &Controls,
    limits: &Limits,
) -> Result<Option<Vec<String>>, Stopped> {
    let mut plans = Vec::new();
    for (copies_before, copies_after) in [(false, false), (false, true), (true, false), (true, true)] {
        for read in 0..controls.settings[0].len() {
            for write in 0..controls.settings[1].len() {
                let plan = Plan { interim: [read, write], copies_before, copies_after };
                plans.push((instructions(&plan, controls), plan));
            }
        }
    }
    plans.sort_by_key(|(instructions, _)| instructions.len());

    let mut checker = PlanChecker { scheme, controls, limits, known: FxHashMap::default() };
    if let Some((instructions, _)) = plans.into_iter().find(|(_, plan)| checker.is_safe(plan)) {
        return Ok(Some(instructions));
    }
    checker.known.into_values().find_map(Result::err).map_or(Ok(None), Err)
}

fn instructions(plan: &Plan, controls: &Controls) -> Vec<String> {
    let switch = |from: [usize; 2], to: [usize; 2]| {
        let sides = controls.settings.iter().enumerate();
        let pairs = sides.map(|(side, all)| (&*all[from[side]].instruction, &*all[to[side]].instruction));
        let changed = Vec::from_iter(pairs.filter(|(from, to)| from != to).map(|(_, to)| to));
        if changed.is_empty() { None } else { Some(format!("on all clients, {}", changed.join(", and "))) }
    };
    let copy = |is_wanted: bool| if is_wanted { Some(controls.copy.to_owned()) } else { None };

    let steps = [
        switch([OLD; 2], plan.interim),
        copy(plan.copies_before),
        controls.replication.map(str::to_owned),
        copy(plan.copies_after),
        switch(plan.interim, [NEW; 2]),
    ];
    steps.into_iter().flatten().collect()
}

struct PlanChecker<'a> {
    scheme: &'a Scheme,
    controls: &'a Controls,
    limits: &'a Limits,
    /// The plans share most of their pairs.
    known: FxHashMap<[Choice; 2], Result<bool, Stopped>>,
}

impl PlanChecker<'_> {
    fn is_safe(&mut self, plan: &Plan) -> bool {
        let stage = |settings: [usize; 2], is_after: bool| {
            [0, 1].map(|side| Choice { side, setting: settings[side], is_after })
        };
        let later = [
            (stage(plan.interim, false), plan.copies_before),
            (stage(plan.interim, true), plan.copies_after),
            (stage([NEW; 2], true), false),
        ];

        let mut previous = stage([OLD; 2], false);
        // The write quorums on which an acknowledged write may still be.
        let mut stored = vec![previous[Side::Write as usize]];
        for (current, copies) in later {
            let writes = current[Side::Write as usize];
            stored.push(writes);
            if !self.all_meet(&[&stored[..], &previous, &current].concat(), &current) {
                return false;
            }
            if copies {
                stored = vec![writes];
            }
            previous = current;
        }
        true
    }

    fn all_meet(&mut self, in_use: &[Choice], current: &[Choice; 2]) -> bool {
        in_use.iter().all(|&other| current.iter().all(|&own| self.is_harmless([other, own])))
    }

    fn is_harmless(&mut self, pair: [Choice; 2]) -> bool {
        let [Some(first), Some(second)] = pair.map(|choice| {
            let setting = &self.controls.settings[choice.side][choice.setting];
            if choice.is_after { setting.after.as_ref() } else { setting.before.as_ref() }
        }) else {
            return false;
        };

        let [a, b] = pair.map(|choice| Side::BOTH[choice.side]);
        let must_meet =
            self.scheme.conflicts.iter().any(|conflict| [[a, b], [b, a]].contains(&conflict.sides));
        let meet = || disjoint_quorums(first, second, self.limits).map(|disjoint| disjoint.is_none());
        !must_meet || *self.known.entry(pair).or_insert_with(meet) == Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::change::STALE_READS;
    use crate::system::{QuorumSystem, Replica};
    use std::time::Duration;

    #[test]
    fn the_time_limit_is_not_taken_for_the_lack_of_a_plan() {
        let system = QuorumSystem::from_votes(vec![Replica::new("a")], &[1], 1, 1).unwrap();
        let setting = |_| Setting {
            instruction: "wait for a".to_owned(),
            before: Some(system.reads().clone()),
            after: Some(system.reads().clone()),
        };
        let settings = Side::BOTH.map(|_| [OLD, NEW].map(setting).into());
        let controls = Controls { settings, replication: None, copy: "copy" };
        let scheme = Scheme { roles: ["read", "write"], conflicts: &[STALE_READS] };

        assert_eq!(find(&scheme, &controls, &Limits::default()), Ok(Some(Vec::new())));
        assert_eq!(find(&scheme, &controls, &Limits::within(Duration::ZERO)), Err(Stopped::Timeout));
    }
}
