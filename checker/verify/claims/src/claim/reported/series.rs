//! Rows of a diagram that follow from reported numbers. Each is defined here, by look-ups alone.

use super::store::text;
use serde::{Deserialize, Serialize};
use tribunal_history::history::{History, OpId, Outcome};
use tribunal_versions::facts::{Effect, effects, place};
use tribunal_versions::log::{self, Log, Record};
use tribunal_versions::stream::{self, Action};

/// The states of a series at some instants.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Timeline {
    #[serde(flatten)]
    pub series: Series,
    /// The operations of the diagram.
    pub shown: Vec<OpId>,
    /// The one whose result does not count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub without: Option<OpId>,
    pub states: Vec<(i64, Mark)>,
}

/// What a row shows at an instant.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(tag = "series", rename_all = "kebab-case")]
pub enum Series {
    /// The greatest revision or tail that a client was told.
    Position,
    /// The greatest version that a shown operation was told.
    Version,
    /// What the shown operations left in a key of a store.
    Key { key: String },
    /// The fencing token that the shown operations set.
    Token,
    /// The acknowledged records of a partition, by offset. Only those of the shown operations with these values are named.
    Partition { partition: String, values: Vec<String> },
    /// The offset of a group whose commit was acknowledged last.
    Committed { partition: String, group: String },
}

/// A state in a row.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Mark {
    Number(i64),
    /// A version that is no plain integer, as it was recorded.
    Version(String),
    /// `None` after a delete.
    Value(Option<String>),
    /// No commit has been acknowledged.
    Unchanged,
    /// `None` stands for one or more records that are not named.
    Records(Vec<Option<String>>),
}

/// When the effect of an operation is drawn: at its response, or else at its start.
pub fn moment(history: &History, op: OpId) -> i64 {
    if history.outcome(op) == Outcome::Ok { history.end(op) } else { history.start(op) }
}

/// The revision, the tail or the version that an operation was told.
fn position(history: &History, op: OpId) -> Option<i64> {
    match (history.store(), history.stream()) {
        (Some(store), _) => place(&store.operation(op.index())),
        (_, Some(of)) => match of.operation(op.index()).outcome {
            stream::StreamOutcome::Done(tail) => Some(tail),
            _ => None,
        },
        _ => history.version(op),
    }
}

impl Timeline {
    /// The row at the starts and the responses of the shown operations, which the history must have.
    pub fn of(history: &History, series: Series, shown: Vec<OpId>, without: Option<OpId>) -> Self {
        let mut times: Vec<i64> =
            shown.iter().flat_map(|&op| [history.start(op), moment(history, op)]).collect();
        times.sort_unstable();

        let mut row = Self { series, shown, without, states: Vec::new() };
        let changes = row.changes(history);
        let state = |time: i64| Some((time, row.state(history, &changes, time)?));
        let mut states: Vec<(i64, Mark)> = times.into_iter().filter_map(state).collect();

        states.dedup_by(|later, earlier| later.1 == earlier.1);
        row.states = states;
        row
    }

    fn state(&self, history: &History, changes: &[Change], time: i64) -> Option<Mark> {
        let mut so_far = changes.iter().filter(|change| change.since <= time).map(|change| &change.mark);
        match self.series {
            Series::Partition { .. } => {
                let named = |mark: &Mark| if let Mark::Value(value) = mark { value.clone() } else { None };
                let mut records: Vec<Option<String>> = so_far.map(named).collect();
                records.dedup_by(|a, b| a.is_none() && b.is_none());
                Some(Mark::Records(records))
            }
            // An empty store has revision 1.
            Series::Position => {
                Some(so_far.next_back().cloned().unwrap_or(Mark::Number(history.store().is_some().into())))
            }
            Series::Committed { .. } => Some(so_far.next_back().cloned().unwrap_or(Mark::Unchanged)),
            _ => so_far.next_back().cloned(),
        }
    }

    /// All changes of the row, by rank.
    fn changes(&self, history: &History) -> Vec<Change> {
        let told = |op: OpId| {
            let rank = position(history, op).filter(|_| history.outcome(op) == Outcome::Ok)?;
            let mark = match history.version_ranks() {
                Some(ranks) => Mark::Version(ranks.text(rank)),
                None => Mark::Number(rank),
            };
            Some(Change { rank, since: history.end(op), mark })
        };
        let counts = |op: &OpId| Some(*op) != self.without;
        let shown = self.shown.iter().copied().filter(counts);

        let mut changes: Vec<Change> = match (&self.series, history.log()) {
            (Series::Position, _) => history.ops().filter(counts).filter_map(told).collect(),
            (Series::Version, _) => shown.filter_map(told).collect(),
            (Series::Key { .. } | Series::Token, _) => {
                shown.filter_map(|op| self.write(history, op)).collect()
            }
            (Series::Partition { partition, values }, Some(log)) => {
                self.sends(history, log, partition, values)
            }
            (Series::Committed { partition, group }, Some(log)) => commits(history, log, partition, group),
            _ => Vec::new(),
        };
        changes.sort_by_key(|change| (change.rank, change.since));
        changes
    }

    /// The value or the token that an operation left. It was there by the first response with its position, or a later one.
    fn write(&self, history: &History, op: OpId) -> Option<Change> {
        let left = match (&self.series, history.store(), history.stream()) {
            (Series::Key { key }, Some(store), _) => {
                let key = store.find_key(key)?;
                match effects(&store.operation(op.index())).filter(|effect| effect.0 == key).last()?.1 {
                    Effect::Put(value) => Some(text(store, value)),
                    Effect::Delete => None,
                    Effect::Perhaps => return None,
                }
            }
            (Series::Token, _, Some(stream)) => match stream.operation(op.index()).action {
                Action::Append(append) => Some(stream.token(append.sets?)),
                _ => return None,
            },
            _ => return None,
        };

        let rank = position(history, op)?;
        let later = self.shown.iter().filter(|&&other| position(history, other) >= Some(rank));
        let since = later.map(|&other| moment(history, other)).min()?.max(history.start(op));
        Some(Change { rank, since, mark: Mark::Value(left) })
    }

    fn sends(&self, history: &History, log: &Log, partition: &str, values: &[String]) -> Vec<Change> {
        let partition = log.find_partition(partition);
        let values: Vec<_> = values.iter().filter_map(|value| log.find_value(value)).collect();
        let polled = || (0..log.len()).flat_map(|op| log.operation(op).polled);

        let mut changes = Vec::new();
        for op in history.ops().filter(|&op| history.outcome(op) == Outcome::Ok) {
            let operation = log.operation(op.index());
            let is_here =
                |one: &&Record| Some(one.partition) == partition && operation.outcome == log::LogOutcome::Ok;

            for record in operation.sent.iter().filter(is_here) {
                let is_named = values.contains(&record.value) && self.shown.contains(&op);
                let is_it = |one: &&Record| (one.partition, one.value) == (record.partition, record.value);
                let offset = record.offset.or_else(|| is_named.then(|| polled().find(is_it)?.offset)?);
                let mark = Mark::Value(is_named.then(|| log.value(record.value)));
                changes.push(Change { rank: offset.unwrap_or(i64::MAX), since: history.end(op), mark });
            }
        }
        changes
    }
}

/// A state, its place in the order of the row, and the instant from which it counts.
struct Change {
    rank: i64,
    since: i64,
    mark: Mark,
}

fn commits(history: &History, log: &Log, partition: &str, group: &str) -> Vec<Change> {
    let wanted = log.find_partition(partition).zip(log.find_value(group));
    let change = |(op, at): (usize, Record)| {
        let op = OpId::from_index(op);
        let counts = Some((at.partition, at.value)) == wanted && history.outcome(op) == Outcome::Ok;
        let mark = Mark::Number(at.offset.filter(|_| counts)?);
        Some(Change { rank: history.end(op), since: history.end(op), mark })
    };
    log.group_offsets(true).filter_map(change).collect()
}
