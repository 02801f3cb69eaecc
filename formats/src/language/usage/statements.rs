//! Rows of statements as transactions.
//!
//! Statements belong together by the field `txn`, or by the `begin`, `commit` and `abort` of their client.
//!
//! | a transaction | its outcome |
//! | --- | --- |
//! | ends in `commit` | that of the commit |
//! | ends in `abort` | `fail` |
//! | has no end | `info`; but `ok` if it only reads, and lacks the `begin` that others have |
//! | in a history without any `begin`, `commit` or `abort` | that of its statements; `info` if these differ |

mod merge;

pub(super) use merge::{merge, step_name};

use super::{Op, Record, reshape};
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::{ErrorKind, FormatError};
use crate::mapping::{MARKERS, Mapping, Place, TXN};
use crate::names::Member;
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Outcome};

const BEGIN: &str = MARKERS[0];
const ABORT: &str = MARKERS[2];

/// The standard name of a statement that begins or ends a transaction, as SQL spells it.
pub(super) fn marker(name: &str) -> Option<&'static str> {
    let mut words = name.split([' ', ';']).filter(|word| !word.is_empty());
    let (first, second) = (words.next()?, words.next().unwrap_or_default());
    let is = |word: &str, wanted: &str| word.eq_ignore_ascii_case(wanted);
    match () {
        () if is(first, "start") && is(second, "transaction") => Some(BEGIN),
        // A rollback to a savepoint does not end the transaction.
        () if is(first, "rollback") => (!is(second, "to")).then_some(ABORT),
        () => MARKERS.into_iter().find(|marker| is(first, marker)),
    }
}

/// The standard names of the markers.
pub(super) fn markers(rows: &[Record]) -> Assumption {
    let names: FxHashSet<&str> =
        rows.iter().filter(|row| row.called.is_none()).filter_map(Record::function).collect();
    let markers = names
        .into_iter()
        .filter_map(|name| Some((name.into(), marker(name).filter(|&to| to != name)?.into())));
    Assumption::new(
        AssumptionKind::FunctionName,
        Mapping { functions: markers.collect(), ..Mapping::default() },
    )
}

/// The marker that a record is, by its standard name.
pub(super) fn marker_of(row: &Record) -> Option<&'static str> {
    MARKERS.into_iter().find(|&marker| row.function() == Some(marker))
}

/// The id of the transaction that a record belongs to.
pub(super) fn id(row: &Record) -> Option<&Datum> {
    row.named(TXN).filter(|id| matches!(id, Datum::Int(_) | Datum::Big(_) | Datum::Float(_) | Datum::Text(_)))
}

/// The field whose values are the ids of the transactions that the markers show, if there is one.
pub(super) fn id_field(rows: &[Record], ops: &[Op]) -> Option<Assumption> {
    let calls = || ops.iter().map(|op| &rows[op.call]);
    let names: BTreeSet<&str> =
        calls().find(|row| marker_of(row).is_some())?.open_fields().map(|said| &*said.name).collect();

    let count_groups = |name: &str| {
        let (mut open, mut closed, mut current) =
            (FxHashSet::default(), FxHashSet::default(), FxHashMap::default());
        for row in calls() {
            let (process, marker) = (row.get(Member::Process), marker_of(row));
            let Some(value) = row.named(name).filter(|value| matches!(value, Datum::Int(_) | Datum::Text(_)))
            else {
                marker.is_none().then_some(())?;
                continue;
            };
            let is_new = open.insert((process, value));
            let goes_back = process.is_some() && current.insert(process, value) != Some(value) && !is_new;
            let fits = marker.is_none_or(|marker| (marker == BEGIN) == is_new);
            (fits && !goes_back && !closed.contains(&(process, value))).then_some(())?;
            closed.extend(marker.filter(|&marker| marker != BEGIN).map(|_| (process, value)));
        }
        (open.len() < ops.len()).then_some(open.len())
    };
    let (_, name) = names.into_iter().filter_map(|name| Some((count_groups(name)?, name))).min()?;
    Some(Assumption::new(
        AssumptionKind::FieldName,
        Mapping { fields: vec![Place::new(TXN, name)], ..Mapping::default() },
    ))
}

/// The records of one transaction.
#[derive(Default, Debug)]
pub(super) struct Transaction {
    begin: Option<Op>,
    statements: Vec<Op>,
    end: Option<Op>,
    /// It is one statement outside any transaction.
    is_alone: bool,
}

impl Transaction {
    fn ops(&self) -> impl DoubleEndedIterator<Item = Op> + Clone {
        self.begin.into_iter().chain(self.statements.iter().copied()).chain(self.end)
    }
}

/// The transactions of a history.
#[derive(Debug)]
pub(super) struct Transactions {
    all: Vec<Transaction>,
    has_markers: bool,
    has_begins: bool,
}

impl Transactions {
    pub(super) fn of(rows: &[Record], ops: &[Op]) -> Self {
        let mut ops = ops.to_vec();
        let start = |op: &Op| rows[op.call].get(Member::Start);
        if ops.iter().all(|op| matches!(start(op), Some(Datum::Int(_) | Datum::Float(_)))) {
            ops.sort_by_key(start);
        }
        let has = |wanted: &[&str]| {
            ops.iter().any(|op| marker_of(&rows[op.call]).is_some_and(|marker| wanted.contains(&marker)))
        };
        let (has_markers, has_begins) = (has(&MARKERS), has(&[BEGIN]));
        let has_ids = ops.iter().any(|op| id(&rows[op.call]).is_some());

        let mut all: Vec<Transaction> = Vec::new();
        let (mut by_id, mut by_process) = (FxHashMap::default(), FxHashMap::<_, usize>::default());
        let mut outside: FxHashMap<_, Vec<usize>> = FxHashMap::default();
        for op in ops {
            let row = &rows[op.call];
            let (process, marker) = (row.get(Member::Process), marker_of(row));
            let id = id(row).or_else(|| id(&rows[op.answer?]));

            // A statement without an id runs by itself, unless its client has begun a transaction.
            let is_open = |at: &usize| all[*at].end.is_none() && marker != Some(BEGIN);
            let is_begun = |at: &usize| all[*at].begin.is_some() || marker.is_some() || !has_ids;
            let current = by_process.get(&process).copied().filter(is_open);
            let known = match id {
                Some(id) => {
                    let has_no_id = |at: &usize| {
                        all[*at].statements.is_empty()
                            && all[*at].begin.is_some_and(|begin| self::id(&rows[begin.call]).is_none())
                    };
                    by_id.get(&(process, id)).copied().filter(is_open).or(current.filter(has_no_id))
                }
                None => current.filter(is_begun),
            };
            let is_alone = known.is_none() && id.is_none() && marker.is_none() && (has_ids || has_begins);

            let at = known.unwrap_or_else(|| {
                all.push(Transaction { is_alone, ..Transaction::default() });
                all.len() - 1
            });
            by_id.extend(id.map(|id| ((process, id), at)));
            by_process.extend((!is_alone).then_some((process, at)));

            // An end without a beginning is that of the statements before it, as where autocommit is off.
            let outside = outside.entry(process).or_default();
            if is_alone {
                outside.push(at);
            } else if known.is_none() && marker.is_some_and(|marker| marker != BEGIN) && !has_ids {
                all[at].statements =
                    outside.drain(..).filter_map(|alone| all[alone].statements.pop()).collect();
            } else {
                outside.clear();
            }

            match marker {
                Some(BEGIN) => all[at].begin = Some(op),
                Some(_) => all[at].end = Some(op),
                None => all[at].statements.push(op),
            }
        }
        all.retain(|transaction| !transaction.statements.is_empty());
        Self { all, has_markers, has_begins }
    }

    /// Whether they say anything that single operations do not.
    pub(super) fn are_telling(&self) -> bool {
        self.has_markers || self.all.iter().any(|transaction| transaction.statements.len() > 1)
    }

    fn outcome(&self, transaction: &Transaction, rows: &[Record]) -> Outcome {
        let mut outcomes = transaction.statements.iter().map(|&op| outcome(rows, op));
        let reads = |op: &Op| rows[op.call].verb().is_some_and(|verb| verb.function().returns_value());
        let is_query =
            self.has_begins && transaction.begin.is_none() && transaction.statements.iter().all(reads);
        match transaction.end {
            Some(end) if marker_of(&rows[end.call]) == Some(ABORT) => Outcome::Fail,
            Some(commit) => outcome(rows, commit),
            None if self.has_markers && !transaction.is_alone && !is_query => Outcome::Info,
            None => {
                let first = outcomes.next().unwrap_or(Outcome::Ok);
                if outcomes.all(|outcome| outcome == first) { first } else { Outcome::Info }
            }
        }
    }

    /// The sentence about what was made of the statements.
    pub(super) fn note(&self, rows: &[Record]) -> String {
        let is_open = |one: &&Transaction| {
            self.has_markers && one.end.is_none() && self.outcome(one, rows) == Outcome::Info
        };
        let open = match self.all.iter().filter(is_open).count() {
            0 => String::new(),
            open => format!(", {open} without an end and so with an unknown outcome"),
        };
        let is_implicit = |one: &&Transaction| {
            self.has_begins && one.begin.is_none() && one.end.is_some_and(|end| id(&rows[end.call]).is_none())
        };
        let implicit = match self.all.iter().filter(is_implicit).count() {
            0 => String::new(),
            implicit => format!(", {implicit} with an end and no beginning"),
        };
        let plural = if self.all.len() == 1 { "" } else { "s" };
        format!("the statements were read as {} transaction{plural}{open}{implicit}", self.all.len())
    }

    /// For data types that have no transactions: each statement stays an operation. It has the outcome of its transaction, and may
    /// take effect until the commit has ended.
    ///
    /// # Errors
    /// If the records are invocations and responses.
    pub(super) fn share_outcomes(&self, rows: &mut Vec<Record>, file: &str) -> Result<(), FormatError> {
        if let Some(event) = rows.iter().find(|row| row.event() == Some(None)) {
            let error = FormatError::new(
                file,
                event.line,
                0,
                "events in transactions",
                "statements that read and write keys",
            );
            return Err(error
                .kind(ErrorKind::Unexplained)
                .help("for other data types, record each operation on one line"));
        }
        for transaction in self.all.iter().filter(|transaction| !transaction.is_alone) {
            let outcome = self.outcome(transaction, rows);
            let end = transaction.end.and_then(|end| rows[end.call].get(Member::End)).cloned();
            for (place, op) in transaction.statements.iter().enumerate() {
                let row = &mut rows[op.call];
                if outcome != Outcome::Ok && row.outcome() != Some(Outcome::Fail) {
                    row.set_outcome(outcome.name());
                } else if let Some(end) = end.clone() {
                    row.set(Member::End, end);
                    if place > 0 {
                        reshape::beside_its_process(row, place);
                    }
                }
            }
        }
        rows.retain(|row| marker_of(row).is_none());
        forget_ids(rows);
        Ok(())
    }
}

/// Takes the ids out of the records, and makes them the clients of records that name none.
pub(super) fn forget_ids(rows: &mut [Record]) {
    for row in rows {
        let Some(id) = id(row).cloned() else { continue };
        if row.get(Member::Process).is_none() {
            row.set(Member::Process, id);
        }
        row.fields.retain(|said| *said.name != *TXN);
    }
}

/// The outcome of one statement.
fn outcome(rows: &[Record], op: Op) -> Outcome {
    let Some(answer) = op.answer.map(|at| &rows[at]) else { return Outcome::Info };
    match answer.outcome().unwrap_or(Outcome::Info) {
        Outcome::Ok if answer.get(Member::Ok) == Some(&Datum::Bool(false)) => Outcome::Fail,
        outcome => outcome,
    }
}
