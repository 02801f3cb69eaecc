//! A replicated register: Gifford's two rules; and the same register with sloppy quorums.
//!
//! Source: Gifford, "Weighted voting for replicated data" (SOSP 1979); for sloppy quorums, DeCandia and others,
//! "Dynamo: Amazon's highly available key-value store" (SOSP 2007), section 4.6.

use super::meeting_check;
use crate::check::{Amount, Check, Inequality, Witness, WitnessQuorum};
use crate::error::Limits;
use crate::set::ReplicaSet;
use crate::system::QuorumSystem;
use crate::voting::Voting;

/// A condition that quorums must meet.
#[derive(Clone, Copy)]
struct Rule {
    id: &'static str,
    text: &'static str,
    /// The trouble that it prevents.
    prevents: &'static str,
}

const READ_WRITE: Rule = Rule {
    id: "read-write",
    text: "every read quorum meets every write quorum",
    prevents: "read-write conflicts",
};
const WRITE_WRITE: Rule =
    Rule { id: "write-write", text: "any two write quorums meet", prevents: "write-write conflicts" };
const ONLY_SUFFICIENT: &str = "inequality violated; no concrete disjoint pair exists";

pub(super) fn checks(system: &QuorumSystem, limits: &Limits) -> Vec<Check> {
    vec![read_write(system, limits), write_write(system, limits)]
}

/// N_R + N_W > N, and whether reads really meet writes.
pub(super) fn read_write(system: &QuorumSystem, limits: &Limits) -> Check {
    let Rule { id, text, prevents } = READ_WRITE;
    let Some(voting) = system.voting() else {
        let systems = [system.reads(), system.writes()];
        let mut check = meeting_check(id, text, prevents, ["read", "write"], systems, limits);
        if check.exact == Ok(false) {
            check.fix = vec!["writes = \"dual\"".to_owned()];
        }
        return check;
    };
    let inequality = Inequality::more(
        "N_R + N_W > N",
        Amount::whole(i128::from(voting.r()) + i128::from(voting.w())),
        Amount::whole(i128::from(voting.total())),
    );
    let mut check = voting_check(READ_WRITE, ["read", "write"], system, voting, inequality, limits);
    if check.exact != Ok(true) {
        check.fix = read_write_fixes(voting, limits);
    }
    check
}

/// N_W > N/2, and whether writes really meet.
fn write_write(system: &QuorumSystem, limits: &Limits) -> Check {
    let Rule { id, text, prevents } = WRITE_WRITE;
    let roles = ["write", "other write"];
    let Some(voting) = system.voting() else {
        return meeting_check(id, text, prevents, roles, [system.writes(), system.writes()], limits);
    };
    let inequality =
        Inequality::more("N_W > N/2", Amount::whole(i128::from(voting.w())), Amount::half_of(voting.total()));
    let mut check = voting_check(WRITE_WRITE, roles, system, voting, inequality, limits);
    if check.exact != Ok(true) {
        let enough = voting.total() / 2 + 1;
        let least = voting.least_self_meeting(voting.w(), limits).unwrap_or(enough);
        check.fix = thresholds("w", least, enough);
    }
    check
}

/// Tests the inequality first, because it is sufficient. Then tests the sums of votes, and then finds a concrete pair.
fn voting_check(
    Rule { id, text, prevents }: Rule,
    roles: [&str; 2],
    system: &QuorumSystem,
    voting: &Voting,
    inequality: Inequality,
    limits: &Limits,
) -> Check {
    let writes = [system.writes(), system.writes()];
    let (first, systems) = if id == "read-write" {
        (voting.r(), [system.reads(), system.writes()])
    } else {
        (voting.w(), writes)
    };
    let safe = inequality.holds || voting.disjoint_exists(first, voting.w(), limits) == Ok(false);
    let check = if safe {
        Check::new(id, text, prevents, Ok(true))
    } else {
        meeting_check(id, text, prevents, roles, systems, limits)
    };
    let note = (check.exact == Ok(true) && !inequality.holds).then(|| ONLY_SUFFICIENT.to_owned());
    Check { inequality: Some(inequality), note, ..check }
}

/// The least N_R and the least N_W that each alone make reads meet writes.
fn read_write_fixes(voting: &Voting, limits: &Limits) -> Vec<String> {
    let (r, w, total) = (voting.r(), voting.w(), voting.total());
    let sure = |raised, other| (raised, total - other + 1);
    let least = |raised, other| match voting.least_meeting(raised, other, limits) {
        Ok(Some(least)) => Some(least),
        Ok(None) => None,
        Err(_) => Some(sure(raised, other).1),
    };
    let mut fixes = Vec::new();
    for (name, raised, other) in [("r", r, w), ("w", w, r)] {
        if let Some(least) = least(raised, other) {
            fixes.extend(thresholds(name, least, total - other + 1));
        }
    }
    fixes
}

/// The least threshold that fixes the rule, and the one that also satisfies the inequality, if that is different.
fn thresholds(name: &str, least: u64, by_inequality: u64) -> Vec<String> {
    let mut fixes = vec![format!("{name}={least}")];
    if by_inequality > least {
        fixes.push(format!("{name}={by_inequality} (satisfies the inequality too)"));
    }
    fixes
}

/// Sloppy quorums promise no overlap, whatever N_R + N_W is, because nodes outside the system may take every write.
pub(super) fn sloppy(system: &QuorumSystem) -> Check {
    let rule = "a read meets the latest write even when nodes outside the preference list stand in";
    let everyone = ReplicaSet::full(system.replicas().len());
    let read = crate::intersect::shrunk(system.reads(), &everyone);
    let write = crate::intersect::shrunk(system.writes(), &everyone);
    let quorum = |role: &str, members, stand_ins| WitnessQuorum { role: role.to_owned(), members, stand_ins };
    let fix = match system.voting() {
        Some(voting) if voting.reads_meet_writes() => {
            format!(
                "strict quorums: count only the replicas of the preference list (in Riak, pr={}, pw={})",
                voting.r(),
                voting.w()
            )
        }
        Some(voting) => format!(
            "strict quorums whose sum exceeds {} (in Riak, pr={}, pw={})",
            voting.total(),
            voting.r(),
            voting.total() - voting.r() + 1
        ),
        None => "count only the replicas of the preference list (strict quorums)".to_owned(),
    };
    Check {
        inequality: system.voting().map(|voting| {
            Inequality::more(
                "N_R + N_W > N",
                Amount::whole(i128::from(voting.r()) + i128::from(voting.w())),
                Amount::whole(i128::from(voting.total())),
            )
        }),
        witness: Some(Witness {
            quorums: vec![quorum("read", read, 0), quorum("write", ReplicaSet::new(), write.len())],
            common: ReplicaSet::new(),
            smallest: false,
        }),
        fix: vec![fix],
        note: Some(
            "with sloppy quorums N_R + N_W > N only makes stale reads rarer: hinted handoff may store a write on \
             stand-ins alone until its replicas return"
                .to_owned(),
        ),
        ..Check::new("sloppy-overlap", rule, "stale reads and lost updates after a partition", Ok(false))
    }
}
