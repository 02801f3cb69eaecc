//! Answers a configuration that leaves out `r`, `w` or both: which sizes make it safe?
//!
//! Larger quorums never miss each other where smaller ones meet. So the safe pairs lie above a staircase, and
//! bisection finds its corners. Each pair is checked by the same rules as a whole configuration.

use super::durability::fewest_copies;
use std::ops::Range;
use tribunal_formats::quorum_config::{Subject, Value, decode};
use tribunal_quorum::{
    Limits, Protocol, QuorumError, QuorumSystem, ReplicaSet, Resilience, Rules, Stopped, Verdict, judge,
    resilience,
};
use tribunal_report::quorum::sizes::{SafePair, SafeSizes};

/// The fields of such a question.
const SECTIONS: [&str; 4] = ["n", "nodes", "quorum", "rules"];
/// These ask about a single pair, and must not be ignored.
const OF_ONE_PAIR: [&str; 5] = ["fail_p", "down", "workload", "require", "staleness"];
const QUORUM_FIELDS: [&str; 4] = ["n", "votes", "r", "w"];

/// Enough for any number of replicas with one vote each.
const MOST_PAIRS: usize = tribunal_quorum::MAX_REPLICAS;

/// The safe sizes, or `None` if the configuration is no such question.
///
/// # Errors
/// If the replicas, the given size or the rules are not valid, or if a field needs the size that is left out.
pub fn safe_sizes(configuration: &Value, limits: &Limits) -> Result<Option<SafeSizes>, QuorumError> {
    let quorum = configuration.get("quorum");
    let is_given = |field| quorum.is_some_and(|quorum| quorum.get(field).is_some());
    let has_replicas = ["n", "nodes"].iter().any(|field| configuration.get(field).is_some());
    if is_given("r") && is_given("w")
        || !(has_replicas || is_given("n") || is_given("votes"))
        || !has_only(configuration, &[&SECTIONS[..], &OF_ONE_PAIR].concat())
        || !quorum.is_none_or(|quorum| has_only(quorum, &QUORUM_FIELDS))
        || !has_plain_rules(configuration)
    {
        return Ok(None);
    }
    if let Some(field) = OF_ONE_PAIR.into_iter().find(|field| configuration.get(field).is_some()) {
        let missing = if is_given("r") { "quorum.w" } else { "quorum.r" };
        let mend = format!("give both r and w (-r and -w), or leave out {field} to list the safe sizes");
        return Err(QuorumError::new(missing, format!("{field} needs one pair of sizes"), mend));
    }

    let mut whole = configuration.clone();
    for field in ["r", "w"].into_iter().filter(|field| !is_given(field)) {
        whole.set(&["quorum", field], Value::Text("all".into()));
    }
    let Subject::System { system, rules } = decode(&whole)?.subject else { return Ok(None) };
    let Some(voting) = system.voting() else { return Ok(None) };

    let search = SizeSearch { system: &system, votes: voting.votes(), total: voting.total(), rules, limits };
    let mut sizes = SafeSizes {
        system: (*system).clone(),
        votes: voting.total(),
        given_r: is_given("r").then_some(voting.r()),
        given_w: is_given("w").then_some(voting.w()),
        pairs: Vec::new(),
        is_complete: true,
        stopped: None,
        least_w: None,
        r_with_leader: None,
        copies: None,
    };
    sizes.stopped = search.answer(&mut sizes).err();
    sizes.is_complete &= sizes.stopped.is_none();
    Ok(Some(sizes))
}

fn has_only(table: &Value, fields: &[&str]) -> bool {
    let Value::Table(entries) = table else { return false };
    entries.iter().all(|(name, value)| *value == Value::Null || fields.contains(&name.as_str()))
}

/// The other protocols also bound quorums from above, or have further ones.
fn has_plain_rules(configuration: &Value) -> bool {
    let Some(rules) = configuration.get("rules") else { return true };
    let is_plain =
        |name: &Value| matches!(name, Value::Text(name) if name == "register" || name == "flexible-paxos");
    has_only(rules, &["protocol", "data_copies"]) && rules.get("protocol").is_none_or(is_plain)
}

#[derive(Clone)]
struct SizeSearch<'a> {
    system: &'a QuorumSystem,
    votes: &'a [u64],
    total: u64,
    rules: Rules,
    limits: &'a Limits,
}

impl SizeSearch<'_> {
    fn answer(&self, sizes: &mut SafeSizes) -> Result<(), Stopped> {
        if sizes.given_w.is_some() {
            sizes.copies = Some(fewest_copies(self.system, self.system.writes(), self.limits)?);
        }

        match (sizes.given_r, sizes.given_w) {
            (Some(r), _) => {
                let pair = self.least_w(r)?.map(|w| self.pair(r, w));
                sizes.pairs.extend(pair.transpose()?);
            }
            (_, Some(w)) => match self.least_r(w)? {
                Some(r) => sizes.pairs.push(self.pair(r, w)?),
                None => {
                    let rules = Rules { protocol: Protocol::FlexiblePaxos, ..self.rules.clone() };
                    sizes.least_w = self.least_w(self.total)?;
                    sizes.r_with_leader = Self { rules, ..self.clone() }.least_r(w)?;
                }
            },
            (None, None) => self.staircase(sizes)?,
        }
        Ok(())
    }

    /// The minimal pairs, from the smallest write quorum to the smallest read quorum.
    fn staircase(&self, sizes: &mut SafeSizes) -> Result<(), Stopped> {
        let Some(mut w) = self.least_w(self.total)? else { return Ok(()) };
        let mut most_r = self.total;

        loop {
            // With one vote each, the next corner is one step away.
            let r = least(0..most_r, most_r - 1, |r| self.is_safe(r, w))?;
            sizes.pairs.push(self.pair(r, w)?);

            most_r = r - 1;
            if most_r == 0 || !self.is_safe(most_r, self.total)? {
                return Ok(());
            }
            if sizes.pairs.len() == MOST_PAIRS {
                sizes.is_complete = false;
                return Ok(());
            }
            w = least(w..self.total, w + 1, |w| self.is_safe(most_r, w))?;
        }
    }

    fn least_r(&self, w: u64) -> Result<Option<u64>, Stopped> {
        self.least_of_all(|r| self.is_safe(r, w))
    }

    fn least_w(&self, r: u64) -> Result<Option<u64>, Stopped> {
        self.least_of_all(|w| self.is_safe(r, w))
    }

    fn least_of_all(&self, is_safe: impl Fn(u64) -> Result<bool, Stopped>) -> Result<Option<u64>, Stopped> {
        is_safe(self.total)?.then(|| least(0..self.total, self.total / 2, is_safe)).transpose()
    }

    fn is_safe(&self, r: u64, w: u64) -> Result<bool, Stopped> {
        self.limits.check()?;
        let judgement = judge(&self.with(r, w), &self.rules, self.limits).expect("these rules fit any votes");
        let stopped = judgement.checks.iter().find_map(|check| check.exact.err());
        match stopped {
            Some(stopped) if judgement.verdict == Verdict::Undecided => Err(stopped),
            _ => Ok(judgement.verdict == Verdict::Safe),
        }
    }

    fn with(&self, r: u64, w: u64) -> QuorumSystem {
        QuorumSystem::from_votes(self.system.replicas().to_vec(), self.votes, r, w)
            .expect("the replicas were valid, and both sizes lie between one vote and all")
    }

    fn pair(&self, r: u64, w: u64) -> Result<SafePair, Stopped> {
        let system = self.with(r, w);
        let survives = |found: Resilience| found.survives;
        let copies = fewest_copies(&system, system.writes(), self.limits)?;

        Ok(SafePair {
            r,
            w,
            read_resilience: resilience(system.reads(), self.limits).map(survives)?,
            write_resilience: resilience(system.writes(), self.limits).map(survives)?,
            write_copies: copies.disks.len(),
            write_copy_zones: copies.zones.as_ref().map(ReplicaSet::len),
        })
    }
}

/// The least safe size, where `bounds.start` is too small and `bounds.end` is safe. `guess` is tried first.
fn least(
    mut bounds: Range<u64>,
    mut guess: u64,
    is_safe: impl Fn(u64) -> Result<bool, Stopped>,
) -> Result<u64, Stopped> {
    while bounds.end - bounds.start > 1 {
        if is_safe(guess)? {
            bounds.end = guess;
        } else {
            bounds.start = guess;
        }
        guess = bounds.start.midpoint(bounds.end);
    }
    Ok(bounds.end)
}
