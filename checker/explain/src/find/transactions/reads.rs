//! Candidates for an anomaly that one or two reads show.

use tribunal_checker::history::{History, OpId};
use tribunal_checker::isolation::{Anomaly, Proof, Violation};
use tribunal_claims::{Access, Evidence, ReadFault, Transactions, bank};
use tribunal_transactions::history::{Action, Op, TransactionOutcome};

/// The most candidates of one kind, and the most transactions and steps that are compared in pairs.
const CANDIDATES: usize = 64;
const COMPARED: usize = 32;

/// The steps of a transaction, with their positions.
fn steps(numbered: &Transactions, t: u32) -> impl DoubleEndedIterator<Item = (usize, Op)> + Clone {
    numbered.history.ops(t).iter().copied().enumerate()
}

/// The reads and steps that may meet the definition of the anomaly that the engine found.
pub(super) fn of_engine(numbered: &Transactions, violation: &Violation) -> Vec<Evidence> {
    let Proof::Read { reader, position, with } = &violation.proof else { return Vec::new() };
    let Some(reader) = numbered.number(OpId(*reader)) else { return Vec::new() };
    let others: Vec<u32> =
        with.iter().filter_map(|&other| numbered.number(OpId(other))).chain([reader]).collect();

    let is_suspect = |(_, op): &(usize, Op)| !op.writes() && violation.key.is_none_or(|key| key == op.key);
    let mut reads: Vec<(usize, Op)> = steps(numbered, reader).filter(is_suspect).collect();
    reads.sort_by_key(|read| read.0 != *position as usize);

    let history = &numbered.history;
    let faults = |(at, read): (usize, Op)| -> Vec<ReadFault> {
        let on_key =
            others.iter().flat_map(|&t| steps(numbered, t).map(move |(position, op)| (t, position, op)));
        let on_key = on_key.filter(|&(t, position, op)| op.key == read.key && (t, position) != (reader, at));
        let cited = |is_it: &dyn Fn(u32, usize, Op) -> bool, fault: fn(Access) -> ReadFault| {
            let steps = on_key.clone().filter(|&(t, position, op)| is_it(t, position, op));
            steps.map(|(t, position, _)| fault(numbered.access(t, position))).collect()
        };
        let is_shown = |op: Op| {
            op.writes()
                && op
                    .value()
                    .is_some_and(|value| read.value() == Some(value) || history.list(read).contains(&value))
        };
        let last_write = steps(numbered, reader)
            .rfind(|&(position, op)| position < at && op.key == read.key && op.writes());

        match violation.anomaly {
            Anomaly::ThinAir => vec![ReadFault::ThinAir],
            Anomaly::Duplicate => vec![ReadFault::Duplicate],
            Anomaly::Internal => last_write
                .map(|write| ReadFault::Internal { write: numbered.access(reader, write.0) })
                .into_iter()
                .collect(),
            Anomaly::FutureRead => cited(&|_, _, op| is_shown(op), |write| ReadFault::Future { write }),
            Anomaly::AbortedRead => cited(&|_, _, op| is_shown(op), |write| ReadFault::Aborted { write }),
            Anomaly::IntermediateRead => {
                cited(&|_, _, op| is_shown(op), |write| ReadFault::Intermediate { write })
            }
            Anomaly::IncompatibleOrder => cited(
                &|_, _, op| history.list(op).iter().zip(history.list(read)).any(|(a, b)| a != b),
                |other| ReadFault::IncompatibleOrder { other },
            ),
            _ => Vec::new(),
        }
    };

    let evidence = |read: (usize, Op)| {
        faults(read)
            .into_iter()
            .map(move |fault| Evidence::Read { read: numbered.access(reader, read.0), fault })
    };
    reads.into_iter().flat_map(evidence).take(CANDIDATES).collect()
}

/// A read of what other transactions had left.
#[derive(Clone, Copy)]
struct External<'a> {
    transaction: u32,
    position: usize,
    key: u32,
    /// The value, or the list without the transaction's own elements.
    version: (Option<u64>, &'a [u64]),
    /// The transaction writes the key later.
    is_replaced: bool,
}

/// Non-repeatable reads, and then lost updates, among some transactions.
pub(super) fn of_one_version(numbered: &Transactions, transactions: &[u32]) -> Vec<Evidence> {
    let history = &numbered.history;
    let committed = || {
        transactions
            .iter()
            .copied()
            .filter(|&t| history.outcome(t) == TransactionOutcome::Committed)
            .take(COMPARED)
    };
    let is_written = |key: u32| {
        transactions
            .iter()
            .take(COMPARED)
            .any(|&t| history.ops(t).iter().any(|op| op.key == key && op.writes()))
    };

    let external = |transaction: u32, (position, read): (usize, Op)| {
        let writes = |ops: &[Op]| ops.iter().filter(|op| op.key == read.key && op.writes()).count();
        let (before, after) = history.ops(transaction).split_at(position);
        let (own, list) = (writes(before), history.list(read));
        let version = (read.value(), &list[..list.len().saturating_sub(own)]);
        (own == 0 || read.action == Action::ReadList).then(|| External {
            transaction,
            position,
            key: read.key,
            version,
            is_replaced: writes(after) > 0,
        })
    };
    let reads_of = |t: u32| {
        let reads = steps(numbered, t).filter(|(_, op)| !op.writes() && !history.is_counter(op.key));
        let is_long = history.ops(t).len() > COMPARED;
        reads
            .filter(move |(_, op)| !is_long || is_written(op.key))
            .take(COMPARED)
            .filter_map(move |read| external(t, read))
    };
    let mut reads: Vec<External<'_>> = committed().flat_map(reads_of).collect();
    reads.sort_by_key(|read| (read.key, history.start(read.transaction), read.transaction, read.position));

    let (mut torn, mut lost) = (Vec::new(), Vec::new());
    for on_key in reads.chunk_by(|a, b| a.key == b.key) {
        for (first, second) in on_key
            .iter()
            .enumerate()
            .flat_map(|(at, first)| on_key[at + 1..].iter().map(move |second| (first, second)))
        {
            let [other, read] = [first, second].map(|read| numbered.access(read.transaction, read.position));
            match (first.transaction == second.transaction, first.version == second.version) {
                (true, false) => {
                    torn.push(Evidence::Read { read, fault: ReadFault::NonRepeatable { other } });
                }
                (false, true) if first.is_replaced && second.is_replaced => {
                    lost.push(Evidence::Read { read, fault: ReadFault::LostUpdate { other } });
                }
                _ => {}
            }
        }
    }

    // The first few are enough: they differ only where values repeat.
    torn.truncate(2);
    lost.truncate(2);
    [torn, lost].concat()
}

/// The last other transaction that may have written what a read found: its value, or its last foreign element.
pub(super) fn writer(numbered: &Transactions, read: Access) -> Option<OpId> {
    let (history, (reader, _, read)) = (&numbered.history, numbered.resolve(read)?);
    let writes = |t: u32, value: u64| {
        history.ops(t).iter().any(|op| op.key == read.key && op.writes() && op.value() == Some(value))
    };
    let value = read
        .value()
        .or_else(|| history.list(read).iter().copied().rfind(|&element| !writes(reader, element)))?;

    let may_be = |&&t: &&u32| {
        t != reader
            && history.outcome(t) != TransactionOutcome::Aborted
            && history.start(t) <= history.end(reader)
    };
    numbered
        .touching(read.key)
        .iter()
        .filter(may_be)
        .rfind(|&&t| writes(t, value))
        .map(|&t| numbered.operation(t))
}

/// Reads of a bank with a wrong total. The earliest has the fewest transfers behind it.
pub(super) fn wrong_totals(
    history: &History,
    numbered: &Transactions,
    violation: &Violation,
) -> Vec<Evidence> {
    if !numbered.history.has_counters() || violation.anomaly < Anomaly::LostUpdate {
        return Vec::new();
    }

    let wrong = |read: OpId, other: Option<OpId>| {
        let found = bank::total(&bank::balances(history, read)?)?;
        let total = bank::total(
            &other.map_or_else(|| bank::initial(history, read), |other| bank::balances(history, other))?,
        )?;
        let t = numbered.number(read).filter(|&t| found != total && !numbered.history.ops(t).is_empty())?;
        Some(Evidence::Read {
            read: numbered.access(t, 0),
            fault: ReadFault::WrongTotal { other, found, total },
        })
    };

    let named: Vec<OpId> = violation.transactions().into_iter().take(COMPARED).map(OpId).collect();
    let own = named.iter().find_map(|&read| wrong(read, None));
    let earliest = own.as_ref().and_then(|_| history.ops().find_map(|read| wrong(read, None)));
    let of_two = match &violation.proof {
        Proof::Read { reader, with, .. } => {
            with.first().and_then(|&other| wrong(OpId(*reader), Some(OpId(other))))
        }
        _ => None,
    };
    [earliest, own, of_two].into_iter().flatten().collect()
}
