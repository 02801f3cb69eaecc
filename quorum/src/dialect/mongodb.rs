//! MongoDB: a replica set's voting members, its arbiters and a write concern.
//!
//! Sections of MongoDB's manual are named where they are used. They apply to versions 5.0 to 8.0, unless a sentence names other
//! versions.

use super::{DialectReport, choose, named, plural, report};
use crate::caveats::Caveats;
use crate::check::Check;
use crate::error::{Limits, QuorumError};
use crate::fault;
use crate::formula::Formula;
use crate::protocol::meeting_check;
use crate::system::{QuorumSystem, Replica};

/// The most voting members of a set ("Replica Set Deployment Architectures", "Maximum Number of Voting Members").
const MOST_VOTERS: usize = 7;

/// A write concern's `w`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteConcern {
    /// Not given: MongoDB's implicit default.
    Default,
    /// `"majority"`.
    Majority,
    /// This many data-bearing members.
    Members(usize),
}

/// A replica set and a write concern.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mongodb {
    /// Data-bearing voting members.
    pub members: usize,
    /// Arbiters.
    pub arbiters: usize,
    /// The write concern.
    pub write_concern: WriteConcern,
}

pub(super) fn declare(settings: &Mongodb, caveats: &mut Caveats) {
    // "Write Concern", "Acknowledgment Behavior".
    caveats.assumptions.push(match settings.write_concern {
        WriteConcern::Members(_) => "every member has a vote, and writes are journaled (j: true)",
        WriteConcern::Majority => "writes are journaled (writeConcernMajorityJournalDefault is true)",
        WriteConcern::Default => "writes are journaled, and setDefaultRWConcern has not changed the default",
    });
    caveats
        .assumptions
        .push("every data-bearing voter can become primary: none is hidden, delayed or of priority 0");

    // "Write Concern for Replica Sets".
    if matches!(settings.write_concern, WriteConcern::Members(2..)) {
        caveats.warnings.push(
            "a non-voting member also counts towards a numeric w, and a failover can then roll the write back; \
             use w: \"majority\"",
        );
    }

    // "Server Parameters", allowMultipleArbiters.
    if settings.arbiters > 1 {
        caveats
            .warnings
            .push("MongoDB 5.3 and later refuse more than one arbiter, unless allowMultipleArbiters is set");
    }
}

pub(super) fn judge(settings: &Mongodb, limits: &Limits) -> Result<DialectReport, QuorumError> {
    let replicas = settings.replicas()?;
    let (w, shown) = settings.waits();
    if w > settings.members {
        let problem = format!("w: {w} of {}", plural(settings.members, "data-bearing member"));
        return Err(QuorumError::new(
            "mongodb.w",
            problem,
            "the voters cannot acknowledge that; write \"majority\"",
        ));
    }
    let election = settings.election()?;
    let acknowledged = choose(w.max(1), 0..settings.members)?;
    let check = failover(w, [&acknowledged, &election], limits);
    // Without a primary no write is accepted, whatever w is ("Consider Fault Tolerance").
    let writes = acknowledged.and(&election);
    let statements = statements(settings, w, &shown, &writes, limits);
    let system = QuorumSystem::new(replicas, election, writes)?;
    Ok(report("MongoDB", system, vec![check], statements))
}

impl Mongodb {
    fn voters(&self) -> usize {
        self.members.saturating_add(self.arbiters)
    }

    /// The votes that elect a primary.
    fn majority(&self) -> usize {
        self.voters() / 2 + 1
    }

    fn replicas(&self) -> Result<Vec<Replica>, QuorumError> {
        if self.voters() > MOST_VOTERS {
            let mend = format!("MongoDB allows at most {MOST_VOTERS} voting members");
            return Err(QuorumError::new("mongodb.members", plural(self.voters(), "voter"), mend));
        }
        let mut replicas = named("mongodb.members", "data", self.members)?;
        if self.arbiters > 0 {
            let arbiters = named("mongodb.arbiters", "arbiter", self.arbiters)?;
            replicas.extend(arbiters.into_iter().map(|arbiter| Replica { data: false, ..arbiter }));
        }
        Ok(replicas)
    }

    /// Whether the implicit default write concern is `w: 1`. The formula is that of 5.0 and later ("Default MongoDB Read
    /// Concerns/Write Concerns", "Default Write Concern"). In 4.4 and earlier, it always is ("Write Concern").
    pub(super) fn defaults_to_one(&self) -> bool {
        self.arbiters > 0 && self.members <= self.majority()
    }

    /// How many data-bearing members a write waits for, and the write concern as it is written.
    pub(super) fn waits(&self) -> (usize, String) {
        // "Write Concern", "Calculating Majority for Write Concern": the smaller of the voters' majority and the number of
        // data-bearing voters.
        let majority = self.majority().min(self.members);
        match self.write_concern {
            WriteConcern::Members(w) => (w, format!("w: {w}")),
            WriteConcern::Majority => (majority, "w: \"majority\"".to_owned()),
            WriteConcern::Default if self.defaults_to_one() => (1, "w: 1 (the implicit default)".to_owned()),
            WriteConcern::Default => {
                (majority, "w: \"majority\" (the implicit default since 5.0; before, w: 1)".to_owned())
            }
        }
    }

    /// The voters that may elect a primary: a majority with a data-bearing member, because an arbiter never becomes primary
    /// ("Replica Set Arbiter").
    pub(super) fn election(&self) -> Result<Formula, QuorumError> {
        let votes = choose(self.majority(), 0..self.voters())?;
        Ok(if self.arbiters < self.majority() { votes } else { votes.and(&choose(1, 0..self.members)?) })
    }
}

/// A write survives a failover iff every majority that may elect a primary has a member that acknowledged it.
fn failover(w: usize, quorums: [&Formula; 2], limits: &Limits) -> Check {
    let rule = "every majority that elects a primary has a member with the acknowledged write";
    let prevents = "acknowledged writes rolled back after a failover";
    let mut check = if w == 0 {
        // "Write Concern", "w Option".
        Check {
            note: Some("w: 0 acknowledges nothing".to_owned()),
            ..Check::new("failover", rule, prevents, Ok(false))
        }
    } else {
        meeting_check("failover", rule, prevents, ["write", "election"], quorums, limits)
    };

    // No number is safe in every set with these voters.
    if check.exact == Ok(false) {
        check.fix = vec!["w: \"majority\"".to_owned()];
    }
    check
}

fn statements(settings: &Mongodb, w: usize, shown: &str, writes: &Formula, limits: &Limits) -> Vec<String> {
    let mut statements = vec![match w {
        // "Write Concern", "w Option".
        0 => format!("{shown} waits for no acknowledgement."),
        _ => format!("{shown} waits for {}.", plural(w, "data-bearing member")),
    }];
    // "Replica Set Deployment Architectures", "Consider Fault Tolerance"; "Replica Set Arbiter".
    let arbiters = if settings.arbiters > 0 { "; an arbiter votes, and never becomes primary" } else { "" };
    let votes = plural(settings.voters(), "vote");
    statements.push(format!("A primary needs {} of {votes}{arbiters}.", settings.majority()));
    // The same table: of 3 members any 1 may be unavailable, of 5 any 2; without a primary no write is accepted.
    match fault::resilience(writes, limits).map(|found| found.survives) {
        Ok(0) => {
            statements.push("Such writes may wait for ever once one data-bearing member is down.".to_owned());
        }
        Ok(survives) => statements.push(format!(
            "Such writes go on with any {} down; without a primary nothing is written, whatever w is.",
            plural(survives, "member")
        )),
        Err(_) => {}
    }
    // "Write Concern", "Calculating Majority for Write Concern", its warning.
    if settings.arbiters > 0 && settings.members <= settings.majority() {
        statements.push(
            "Arbiters acknowledge nothing, so w: \"majority\" needs every data-bearing member.".to_owned(),
        );
    }

    // "Read Preference"; "Read Concern".
    statements.push(
        "Reads need a primary by default. The verdict is not about them: they may be stale, or return a write that is \
         later rolled back.".to_owned(),
    );
    statements
}
