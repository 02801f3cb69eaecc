//! A change from an old configuration to a new one, made in one step.
//!
//! Both may be safe while the change is not. Clients and servers switch one by one, so for a while both kinds of quorum are in use.
//! And a write stays on its old quorum until something copies it. So every pair of quorums that must meet within one configuration
//! must also meet across the two. Replicas of the same name are the same replica, unless their zones differ.

use crate::caveats::Side;
use crate::check::{Check, Judgement, Verdict, Witness};
use crate::error::{Limits, QuorumError, Stopped};
use crate::formula::Formula;
use crate::protocol::{MembershipChange, Protocol, Rules, judge, meeting_check};
use crate::set::ReplicaSet;
use crate::system::{QuorumSystem, Replica};

pub(crate) mod interim;
pub(crate) mod plan;

use plan::{Controls, Setting};

const EARLIER_CHANGES: &str =
    "every earlier change is complete, so that each write is on an old write quorum";

/// The result for a change.
#[derive(Clone, Debug)]
pub struct Change {
    /// The new system, followed by the replicas that only the old one has. The checks number their replicas by it.
    pub system: QuorumSystem,
    /// The verdict of the old configuration alone.
    pub old: Verdict,
    /// The verdict of the new configuration alone.
    pub new: Verdict,
    /// The verdict of old quorums against new ones.
    pub mixed: Verdict,
    /// The checks of all three.
    pub judgement: Judgement,
    /// If only the mixture is unsafe: a safe way from the old configuration to the new one, or why none is known.
    pub steps: Result<Vec<String>, Stopped>,
    /// Each continues "assumes that".
    pub assumptions: Vec<&'static str>,
}

impl Change {
    /// Checks a change of read and write quorums.
    ///
    /// # Errors
    ///
    /// If the protocol asks more of its quorums than that pairs of them meet, or the two systems have too many replicas together.
    pub fn of_systems(
        [old, new]: [&QuorumSystem; 2],
        rules: &Rules,
        limits: &Limits,
    ) -> Result<Self, QuorumError> {
        let scheme = Scheme::of(&rules.protocol)?;
        let union = Union::of(old, new)?;
        let before = Quorums { reads: union.moved(old.reads()), writes: union.moved(old.writes()) };
        let after = Quorums { reads: new.reads().clone(), writes: new.writes().clone() };

        let alone = [judge(old, rules, limits)?, judge(new, rules, limits)?];
        let steps = || {
            let copy = match rules.protocol {
                Protocol::Register => "read every key and write it back",
                _ => "commit every earlier entry again",
            };
            let controls =
                Controls { settings: joint_settings(&scheme, &before, &after), replication: None, copy };
            plan::find(&scheme, &controls, limits).map(Option::unwrap_or_default)
        };
        Ok(union.change(alone, scheme.mixed(&before, &after, limits), steps))
    }
}

/// On each side, a client can use the old quorums, the new ones, or wait for one of each.
fn joint_settings(scheme: &Scheme, old: &Quorums, new: &Quorums) -> [Vec<Setting>; 2] {
    let setting = |side: Side, quorums: Formula, kind: &str| Setting {
        instruction: format!("wait for {kind} {} quorum", scheme.role(side)),
        before: Some(quorums.clone()),
        after: Some(quorums),
    };
    Side::BOTH.map(|side| {
        let (old, new) = (old.of(side), new.of(side));
        vec![
            setting(side, old.clone(), "only an old"),
            setting(side, new.clone(), "only a new"),
            setting(side, old.and(new), "both an old and a new"),
        ]
    })
}

/// The quorums of one configuration. The empty set is a quorum of a side that waits for no replica.
pub(crate) struct Quorums {
    pub(crate) reads: Formula,
    pub(crate) writes: Formula,
}

impl Quorums {
    fn of(&self, side: Side) -> &Formula {
        match side {
            Side::Read => &self.reads,
            Side::Write => &self.writes,
        }
    }
}

/// Two sides whose quorums must meet.
pub(crate) struct Conflict {
    pub(crate) sides: [Side; 2],
    pub(crate) prevents: &'static str,
}

pub(crate) const STALE_READS: Conflict =
    Conflict { sides: [Side::Write, Side::Read], prevents: "stale reads" };
pub(crate) const LOST_COMMITS: Conflict =
    Conflict { sides: [Side::Write, Side::Read], prevents: "a leader that lacks an acknowledged write" };
pub(crate) const TWO_LEADERS: Conflict = Conflict { sides: [Side::Read; 2], prevents: "two leaders at once" };
const TWO_WRITERS: Conflict = Conflict { sides: [Side::Write; 2], prevents: "write-write conflicts" };

/// What a protocol or a product asks of its quorums, in its own words.
pub(crate) struct Scheme {
    /// The names of the read and the write quorums.
    pub(crate) roles: [&'static str; 2],
    pub(crate) conflicts: &'static [Conflict],
}

impl Scheme {
    fn of(protocol: &Protocol) -> Result<Self, QuorumError> {
        Ok(match protocol {
            Protocol::Register => Self { roles: ["read", "write"], conflicts: &[STALE_READS, TWO_WRITERS] },
            Protocol::FlexiblePaxos => Self { roles: ["phase-1", "phase-2"], conflicts: &[LOST_COMMITS] },
            Protocol::Raft { change: MembershipChange::None } => {
                Self { roles: ["election", "commit"], conflicts: &[LOST_COMMITS, TWO_LEADERS] }
            }
            _ => {
                return Err(QuorumError::new(
                    "old",
                    "a change can be checked only for strict quorums of register, flexible-paxos and raft",
                    "check each configuration alone",
                ));
            }
        })
    }

    fn role(&self, side: Side) -> &'static str {
        self.roles[side as usize]
    }

    /// The checks of old quorums against new ones.
    pub(crate) fn mixed(&self, old: &Quorums, new: &Quorums, limits: &Limits) -> Vec<Check> {
        let mut checks = Vec::new();
        for conflict in self.conflicts {
            checks.push(self.across(conflict, [("old", old), ("new", new)], limits));
            if conflict.sides[0] != conflict.sides[1] {
                checks.push(self.across(conflict, [("new", new), ("old", old)], limits));
            }
        }
        checks
    }

    fn across(&self, conflict: &Conflict, ages: [(&str, &Quorums); 2], limits: &Limits) -> Check {
        let quorums = [0, 1].map(|i| ages[i].1.of(conflict.sides[i]));
        let mut check = self.meeting(conflict, ages.map(|(age, _)| age), quorums, limits);
        if check.witness.is_some() {
            let note = if ages[0].0 == "old" && conflict.sides[0] == Side::Write {
                "the risk remains after the change, while any write is only on its old quorum"
            } else {
                "the risk ends when nothing uses the old configuration"
            };
            check.note = Some(note.to_owned());
        }
        check
    }

    /// Whether the quorums of the two sides of a conflict meet. `ages` name their configurations.
    fn meeting(
        &self,
        conflict: &Conflict,
        ages: [&str; 2],
        quorums: [&Formula; 2],
        limits: &Limits,
    ) -> Check {
        let [first, mut second] = [0, 1].map(|i| format!("{} {}", ages[i], self.role(conflict.sides[i])));
        // A counterexample lists its quorums by these names.
        if first == second {
            second.insert_str(0, "other ");
        }
        let id = format!("{first} {second}").replace(' ', "-");
        let rule = format!("every {first} quorum meets every {second} quorum");

        if let Some(idle) = quorums.iter().position(|quorums| quorums.is_quorum(&ReplicaSet::new())) {
            let note = format!("the {} quorums need none of the replicas", [first, second][idle]);
            return Check { note: Some(note), ..Check::new(&id, &rule, conflict.prevents, Ok(false)) };
        }
        meeting_check(&id, &rule, conflict.prevents, [&first, &second], quorums, limits)
    }
}

/// The old zone of a replica that the new system has in another one. There it is another machine, which starts without data.
pub(crate) fn left_zone(old: &Replica, new: &QuorumSystem) -> Option<String> {
    let namesake = new.replicas().iter().find(|other| other.name == old.name)?;
    old.zone.clone().filter(|zone| namesake.zone.as_ref().is_some_and(|other| other != zone))
}

/// The replicas of two systems. The new ones keep their numbers.
pub(crate) struct Union {
    system: QuorumSystem,
    /// The number of each old replica in `system`.
    of_old: Vec<usize>,
}

impl Union {
    pub(crate) fn of(old: &QuorumSystem, new: &QuorumSystem) -> Result<Self, QuorumError> {
        let mut replicas = new.replicas().to_vec();
        let mut of_old = Vec::new();
        for replica in old.replicas() {
            let mut replica = replica.clone();
            if let Some(zone) = left_zone(&replica, new) {
                replica.name = format!("{}@{zone}", replica.name);
            }

            let number =
                replicas.iter().position(|other| other.name == replica.name).unwrap_or(replicas.len());
            if number == replicas.len() {
                replicas.push(replica);
            }
            of_old.push(number);
        }
        Ok(Self { system: QuorumSystem::new(replicas, new.reads().clone(), new.writes().clone())?, of_old })
    }

    /// Quorums of the old system, with the numbers of the union.
    pub(crate) fn moved(&self, quorums: &Formula) -> Formula {
        quorums.renamed(|replica| self.of_old[replica])
    }

    /// Joins the checks of the old and the new configuration with those of their mixture. `steps` is called only if they
    /// are needed.
    pub(crate) fn change(
        &self,
        [mut old, new]: [Judgement; 2],
        mixed: Vec<Check>,
        steps: impl FnOnce() -> Result<Vec<String>, Stopped>,
    ) -> Change {
        for witness in old.checks.iter_mut().filter_map(|check| check.witness.as_mut()) {
            self.renumber(witness);
        }
        let mixed = Judgement::of(mixed);
        // No order of steps helps if a configuration is unsafe by itself.
        let needs_steps =
            [old.verdict, new.verdict, mixed.verdict] == [Verdict::Safe, Verdict::Safe, Verdict::Unsafe];

        let mut checks = Vec::new();
        for (age, alone) in [("old", old.checks), ("new", new.checks)] {
            checks
                .extend(alone.into_iter().map(|check| Check { id: format!("{age}-{}", check.id), ..check }));
        }
        checks.extend(mixed.checks);

        Change {
            system: self.system.clone(),
            old: old.verdict,
            new: new.verdict,
            mixed: mixed.verdict,
            judgement: Judgement::of(checks),
            steps: if needs_steps { steps() } else { Ok(Vec::new()) },
            assumptions: vec![EARLIER_CHANGES],
        }
    }

    fn renumber(&self, witness: &mut Witness) {
        let members = witness.quorums.iter_mut().map(|quorum| &mut quorum.members);
        for set in members.chain([&mut witness.common]) {
            *set = set.iter().map(|replica| self.of_old[replica]).collect();
        }
    }
}
