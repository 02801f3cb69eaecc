//! Finds the anomaly of a violated isolation level, with evidence from observed reads and writes.
//!
//! The engine's refutation only says where to look: its orders of versions may be derived from the very assumption that it
//! refutes. The smallest evidence wins: one or two reads, then a cycle, then a cycle in each of a few cases, and last the search.

mod cycles;
mod edges;
mod long_cycle;
mod reads;

use super::{Claims, blame, row, transfers};
use crate::explanation::nearest;
use crate::minimise::violated_part;
use crate::subject::{LISTED_EDGES, Subject};
use edges::{Graph, NODES};
use std::cell::LazyCell;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::history::{History, OpId, Value};
use tribunal_checker::isolation::{self, Isolation, Level, Proof, Refuted, has_looks, meant_by};
use tribunal_claims::{
    Access, Anomaly, At, Claim, Dependency, Evidence, ReadFault, Transactions, Verifier, forbids,
    name_by_definition,
};
use tribunal_transactions::verify::has_order;

/// For at most this many transactions, a search is repeated for the weaker levels.
const SEARCHED_AGAIN: usize = 10;

/// Of a transaction that no step is cited of, this many steps are repeated in the claims.
const STEPS: usize = 4;

/// Of a long cycle, this many transactions are shown on each side of the wrong one.
const AROUND: usize = 3;

/// So many transactions fit into a [`Graph`], even if each has read from another one.
const FEW: usize = NODES / 2;

/// The search of all orders of more transactions than this must be short.
const SEARCHED: usize = 256;

/// The steps of a short search, as for an anomaly that is only counted.
const SHORT_SEARCH: u64 = 1 << 18;

/// What may be spent on an anomaly that no read or cycle among the named transactions shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Effort {
    Nothing,
    ShortSearch,
    Full,
}

/// Adds the claims about the first anomaly, and returns the transaction that they blame.
pub(super) fn first(subject: Subject<'_>, refuted: &Refuted, claims: &mut Claims<'_>) -> Option<OpId> {
    let verifier = claims.verifier();
    let found = verifier
        .transactions()
        .and_then(|numbered| anomaly(subject, numbered, refuted, verifier, Effort::Full));

    match found {
        Some(anomaly) => add(subject, &anomaly, claims),
        None => {
            claims.give_up();
            let shown = nearest(&refuted.operations(), None);
            claims.show(shown.into_iter().flat_map(|op| first_steps(subject.history, op)));
            None
        }
    }
}

/// Claims an anomaly, and shows its transactions. Returns the one that it blames.
pub(crate) fn add(subject: Subject<'_>, anomaly: &Anomaly, claims: &mut Claims<'_>) -> Option<OpId> {
    let history = subject.history;
    claims.assert(Claim::Anomaly(anomaly.clone()));
    let blamed = blame::of_anomaly(history, anomaly, claims);
    let wrong = blamed.map(|at| at.operation);

    let mut cited: Vec<At> =
        anomaly.evidence.accesses().iter().chain(&anomaly.commits).map(|step| step.at()).collect();
    cited.extend(blamed);
    let mut named = anomaly.operations();
    let total = match anomaly.evidence {
        Evidence::Read { fault: ReadFault::WrongTotal { total, .. }, .. } => Some(total),
        _ => None,
    };
    if let (Evidence::Read { read, fault: ReadFault::NonRepeatable { other } }, Some(numbered)) =
        (&anomaly.evidence, claims.verifier().transactions())
    {
        named.extend([*other, *read].into_iter().filter_map(|read| reads::writer(numbered, read)));
    }
    let missed = anomaly.evidence.edges().into_iter().find_map(|edge| match edge.why {
        Dependency::Rw { read, write, .. } | Dependency::Wr { read, write } if Some(read.at()) == blamed => {
            Some(write.at())
        }
        _ => None,
    });

    if let Some((read, total)) = wrong.zip(total) {
        named.extend(transfers::add(history, read, total, claims));
    }
    let shown = around_in_long_cycle(&anomaly.evidence, wrong).unwrap_or_else(|| nearest(&named, wrong));
    for &op in &shown {
        let own: Vec<At> = cited.iter().copied().filter(|at| at.operation == op).collect();
        claims.show(if own.is_empty() { first_steps(history, op).collect() } else { own });
    }

    // A scan has no row of its own, but the key that it got wrong has one.
    let is_scan = |at: At| {
        let step = at.get(history).and_then(|step| Some((history.key_name(step.key()?), step.value)));
        step.is_some_and(|(name, value)| {
            history.values().is_map(name) || name == Value::NULL && history.values().is_map(value)
        })
    };
    match (blamed, missed) {
        (Some(at), _) if !is_scan(at) && total.is_none() => {
            row::add(subject, at.operation, Some(at), &shown, claims);
        }
        (_, Some(write)) => row::add_shown(subject, write, &shown, claims),
        _ => {}
    }
    wrong
}

/// The transactions before and after the `wrong` one, in a cycle that is too long to be listed.
fn around_in_long_cycle(evidence: &Evidence, wrong: Option<OpId>) -> Option<Vec<OpId>> {
    let Evidence::Cycle(edges) = evidence else { return None };
    if edges.len() <= LISTED_EDGES {
        return None;
    }

    let centre = edges.iter().position(|edge| Some(edge.from) == wrong).unwrap_or(0);
    let from_before = edges.iter().cycle().skip(centre + edges.len() - AROUND);
    let near: Vec<OpId> = from_before.take(2 * AROUND + 1).map(|edge| edge.from).collect();
    Some(nearest(&near, wrong))
}

fn first_steps(history: &History, op: OpId) -> impl Iterator<Item = At> {
    At::each(history, op).take(STEPS).map(|step| step.0)
}

/// An anomaly that the verifier accepts. `numbered` are the transactions of the refuted history, which may lack some results.
pub(crate) fn anomaly(
    subject: Subject<'_>,
    numbered: &Transactions,
    refuted: &Refuted,
    verifier: &Verifier<'_>,
    effort: Effort,
) -> Option<Anomaly> {
    let (history, violation) = (subject.history, &*refuted.0);
    let has_scans = has_looks(history);
    let meant = |level: Level| if has_scans { level } else { level.of_items() };
    let (level, asked) = (meant(violation.level), meant(meant_by(history, subject.model)?));

    let checked = |level: Level, (evidence, commits): (Evidence, Vec<Access>)| {
        let claim = Anomaly { name: None, level: String::new(), is_weakest: false, evidence, commits };
        weakest(history, numbered, level, claim, has_scans)
            .find(|claim| verifier.check(&Claim::Anomaly(claim.clone())).is_ok())
    };
    let of_reads = |candidates: Vec<Evidence>| {
        candidates.into_iter().find_map(|read| checked(level, (read, Vec::new())))
    };

    if let (isolation::Anomaly::WrongCount, Proof::Read { reader, position, with }) =
        (violation.anomaly, &violation.proof)
    {
        let count = At { operation: OpId(*reader), step: *position as usize };
        let with = with.iter().copied().map(OpId).collect();
        let is_alone = violation.key.is_some();
        return checked(violation.level, (Evidence::Count { count, with, is_alone }, Vec::new()));
    }

    let numbers = |ops: &[OpId]| -> Vec<u32> { ops.iter().filter_map(|&op| numbered.number(op)).collect() };
    let among = |ops: Vec<OpId>| {
        let named = numbers(&ops);
        let of_cycles =
            |level: Level| checked(level, cycles::proof(&Graph::around(numbered, &named, level))?);

        // A cycle of a stronger level is better if only that one has a name.
        let cycle = match of_cycles(level) {
            Some(anomaly) if anomaly.name.is_some() => Some(anomaly),
            weaker => {
                let stronger = Some(asked).filter(|&asked| asked != level).and_then(of_cycles);
                stronger.filter(|stronger| stronger.name.is_some() || weaker.is_none()).or(weaker)
            }
        };
        let search = |level: Level| {
            let is_affordable = match effort {
                Effort::Nothing => false,
                Effort::Full if named.len() <= SEARCHED => true,
                _ => has_order(&numbered.history, level, &named, SHORT_SEARCH).is_some(),
            };
            is_affordable.then(|| checked(level, (Evidence::Search(ops.clone()), Vec::new())))?
        };
        cycle
            .or_else(|| search(level))
            .or_else(|| Some(asked).filter(|&asked| asked != level).and_then(search))
    };

    let witnesses: Vec<OpId> = violation.witnesses().into_iter().map(OpId).collect();
    // The engine's cycle may rest on orders that it derived from other transactions, which it does not name.
    let part = LazyCell::new(|| {
        let refutation = (effort != Effort::Nothing).then(|| Refutation::Transactions(refuted.clone()))?;
        Some(violated_part(subject, &refutation, &verifier.options().limits))
    });
    let of_long_cycle = || match &violation.proof {
        Proof::Cycle(steps) if witnesses.len() > FEW => {
            let shorter = part.clone().filter(|part| part.len() <= FEW).and_then(among);
            shorter.or_else(|| checked(level, long_cycle::proof(numbered, steps)?))
        }
        _ => None,
    };

    of_reads(reads::wrong_totals(history, numbered, violation))
        .or_else(|| of_reads(reads::of_engine(numbered, violation)))
        .or_else(|| of_reads(reads::of_one_version(numbered, &numbers(&witnesses))))
        .or_else(of_long_cycle)
        .or_else(|| among(witnesses.clone()))
        .or_else(|| among(part.clone().filter(|part| *part != witnesses)?))
}

/// The anomaly with its name and with the weakest level that it refutes, at most `level`. The strongest claim comes first.
fn weakest(
    history: &History,
    numbered: &Transactions,
    mut level: Level,
    mut anomaly: Anomaly,
    has_scans: bool,
) -> impl Iterator<Item = Anomaly> {
    let is_level = |weaker: &Level| has_scans || weaker.of_items() == *weaker;
    // Of two levels that do not imply each other, parallel snapshot isolation is the one that defines G-single.
    let rank = |weaker: &Level| {
        (weaker.strength(), weaker.isolation() == Isolation::PrefixConsistency, weaker.isolation())
    };
    while let Some(weaker) =
        level.below().filter(is_level).filter(|&weaker| forbids(numbered, weaker, &anomaly)).min_by_key(rank)
    {
        level = weaker;
    }

    anomaly.level = level.name().to_owned();
    anomaly.name = name_by_definition(history, numbered, level, &anomaly.evidence).map(str::to_owned);
    let choices: &[bool] = match &anomaly.evidence {
        Evidence::Search(named) if named.len() <= SEARCHED_AGAIN => &[true, false],
        Evidence::Search(_) | Evidence::Count { .. } => &[false],
        _ => &[true],
    };
    choices.iter().map(move |&is_weakest| Anomaly { is_weakest, ..anomaly.clone() })
}
