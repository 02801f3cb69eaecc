//! Transactions on counters, one bank at a time. A *bank* is a set of counters that no transaction connects to the others.
//!
//! # Algorithm
//! A search of subsets finds a serial order in real time for most banks, which satisfies every level. Each other bank is checked by
//! itself. The commit orders of all banks are then merged, by time as far as they and the sessions allow.
//!
//! # Why it is correct
//! No read depends on another bank, so a violation of one bank is a violation of the history. Sessions and real time do connect the
//! banks, so a merged witness counts only if it is verified.

use crate::engine::heuristic::{self, BySubsets};
use crate::isolation::{Level, Strength, Witness};
use crate::limits::Meter;
use crate::sort;
use tribunal_base::csr::Csr;
use tribunal_base::graph::least_toposort;
use tribunal_transactions::certificate::{Names, ReadFrom, Violation};
use tribunal_transactions::engine::{IsolationDecision, Limits, Stop, Trial};
use tribunal_transactions::history::History;
use tribunal_transactions::verify;

/// After a bank without a verdict only a violation can be found. The search for one ends after this many such banks.
const UNDECIDED: usize = 16;

/// The verdict, if there are several banks and each search needs at most `steps` for one of them.
pub(super) fn decide(
    history: &History,
    trial: &Trial<'_>,
    level: Level,
    steps: u64,
    meter: &Meter,
) -> Option<IsolationDecision> {
    let (orders, open) = match heuristic::order_of_groups(history, meter)? {
        BySubsets::Order(order) => return trial.witness_of(level, order).map(IsolationDecision::Consistent),
        BySubsets::Groups { orders, open } => (orders, open),
    };
    (orders.len() + open.len() > 1).then_some(())?;

    let ordered = trial.witness_of(level, orders.concat());
    let mut banks = Banks { level, steps, meter, orders, reads_from: Vec::new(), undecided: 0 };
    if let Err(violation) = banks.check_all(history, &Vec::from_iter(history.transactions()), &open) {
        return Some(IsolationDecision::Violated(violation));
    }
    (banks.undecided == 0).then_some(())?;

    let mut reads_from = [ordered?.reads_from, banks.reads_from].concat();
    sort::by_key(&mut reads_from, |read| (read.reader, read.position));
    let witness = Witness { commit_order: merge(history, level, &banks.orders), reads_from };
    verify::witness(history, level, &witness).is_ok().then_some(IsolationDecision::Consistent(witness))
}

/// The witnesses of the banks so far.
struct Banks<'a> {
    level: Level,
    steps: u64,
    meter: &'a Meter,
    orders: Vec<Vec<u32>>,
    reads_from: Vec<ReadFrom>,
    undecided: usize,
}

impl Banks<'_> {
    /// Checks some banks of a part whose transactions have the ascending `numbers` in the whole history. Cutting out a part takes a
    /// pass over the transactions, so the banks are halved until one is left.
    fn check_all(
        &mut self,
        part: &History,
        numbers: &[u32],
        banks: &[Vec<u32>],
    ) -> Result<(), Box<Violation>> {
        if banks.is_empty() || self.undecided >= UNDECIDED {
            return Ok(());
        }
        let members = sort::sorted(banks.concat(), |one| one);
        let (part, _) = part.part(|one| members.binary_search(&numbers[one as usize]).is_ok());
        if banks.len() > 1 {
            return banks
                .chunks(banks.len().div_ceil(2))
                .try_for_each(|half| self.check_all(&part, &members, half));
        }

        let name = |one: u32| members[one as usize];
        match self.check_one(&part) {
            IsolationDecision::Consistent(Witness { commit_order, reads_from }) => {
                let renamed = |read: ReadFrom| ReadFrom {
                    reader: name(read.reader),
                    source: read.source.map(name),
                    ..read
                };
                self.orders.push(commit_order.into_iter().map(name).collect());
                self.reads_from.extend(reads_from.into_iter().map(renamed));
            }
            IsolationDecision::Violated(found) => {
                let transaction = &|one: u32| members.get(one as usize).copied();
                match found.renamed(&Names {
                    transaction,
                    position: &|_, position| position,
                    key: &|key| key,
                }) {
                    Some(violation) => return Err(Box::new(violation)),
                    None => self.undecided += 1,
                }
            }
            IsolationDecision::Unknown(_) => self.undecided += 1,
        }
        Ok(())
    }

    fn check_one(&self, bank: &History) -> IsolationDecision {
        let Self { level, steps, meter, .. } = *self;
        let Ok(trial) = Trial::new(bank) else { return IsolationDecision::Unknown(Stop::Work) };

        let guessed = heuristic::order_of_transactions(bank, level, steps, meter);
        match guessed.and_then(|order| trial.witness_of(level, order)) {
            Some(witness) => IsolationDecision::Consistent(witness),
            None => trial.for_purpose(meter.purpose()).judge(
                level,
                Limits { work: Some(steps), stop: Some(&|| meter.check().is_err()), memory: None },
            ),
        }
    }
}

/// One order that extends those of the banks, and of the sessions if the level asks for that. It is incomplete if they form a cycle.
fn merge(history: &History, level: Level, orders: &[Vec<u32>]) -> Vec<u32> {
    // Always taking the earliest start that is ready respects real time, if any order does.
    let by_start = sort::sorted(orders.concat(), |one| history.start(one));
    let mut node = vec![0; history.len()];
    (0..).zip(&by_start).for_each(|(rank, &one)| node[one as usize] = rank);

    let edge = |pair: &[u32]| (node[pair[0] as usize], node[pair[1] as usize]);
    let mut edges: Vec<_> = orders.iter().flat_map(|order| order.windows(2)).map(edge).collect();
    if level.strength() != Strength::Free {
        let by_session = sort::sorted(orders.concat(), |one| (history.session(one), one));
        let sessions = by_session.chunk_by(|&a, &b| history.session(a) == history.session(b));
        edges.extend(sessions.flat_map(|session| session.windows(2)).map(edge));
    }

    let order = least_toposort(&Csr::outgoing(by_start.len(), &edges));
    order.into_iter().map(|rank| by_start[rank as usize]).collect()
}
