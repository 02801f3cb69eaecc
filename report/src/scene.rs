//! What the diagram of a violation has, in the terminal and on the page: its rows, the bars in them, and the holds of locks.
//!
//! A row is a process. In a history with logs it is a replica, and clients move between the rows.

mod holds;

pub(crate) use holds::Hold;

use crate::crashes;
use crate::notation::versions::replica;
use crate::notation::{process, who};
use tribunal_explain::{Explanation, home};
use tribunal_history::history::{History, OpId, ProcessId, ReplicaId};

/// A diagram without its geometry.
pub(crate) struct Scene {
    /// The names of the rows, from the top.
    pub(crate) rows: Vec<String>,
    /// The operations of the explanation in its order, and then the arrivals of writes at replicas.
    pub(crate) bars: Vec<Bar>,
    pub(crate) holds: Vec<Hold>,
    pub(crate) moves: Vec<Move>,
    /// Whether bars stand at recorded times. If not, only their order means something.
    pub(crate) is_timed: bool,
}

/// An operation, or the arrival of a write at a replica.
pub(crate) struct Bar {
    pub(crate) op: OpId,
    pub(crate) row: usize,
    pub(crate) start: i64,
    /// `None`: it never returned.
    pub(crate) end: Option<i64>,
    /// The label of an arrival.
    pub(crate) arrival: Option<String>,
    /// What stands before the label, where the row does not say whose the operation is: `P1: `.
    prefix: String,
}

impl Bar {
    /// Its label, given that of its operation.
    pub(crate) fn label(&self, operation: &str) -> String {
        self.arrival.clone().unwrap_or_else(|| format!("{}{operation}", self.prefix))
    }
}

/// A client goes from one bar to its next, which is at another replica.
pub(crate) struct Move {
    pub(crate) from: usize,
    pub(crate) to: usize,
    /// `P1 moves`.
    pub(crate) label: String,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Row {
    Process(ProcessId),
    Replica(ReplicaId),
}

impl Scene {
    pub(crate) fn of(history: &History, explanation: &Explanation) -> Self {
        let shown = &explanation.operations;
        let row =
            |op: OpId, at: Option<ReplicaId>| at.map_or(Row::Process(history.process(op)), Row::Replica);
        let arrivals = || explanation.placed_events().filter(|(event, _)| event.arrival.is_some());

        let mut rows: Vec<Row> = shown.iter().map(|&op| row(op, home(history, op))).collect();
        rows.extend(arrivals().map(|(event, _)| row(event.op, event.replica)));
        rows.sort_unstable();
        rows.dedup();

        let bar = |op: OpId, at: Option<ReplicaId>, (start, end): (i64, Option<i64>)| {
            let row = rows.partition_point(|&other| other < row(op, at));
            Bar { op, row, start, end, arrival: None, prefix: String::new() }
        };
        let spans = explanation.spans(history);
        let mut bars = Vec::new();
        for &op in shown {
            bars.push(Bar { prefix: prefix(history, shown, op), ..bar(op, home(history, op), spans[&op]) });
        }

        let (holds, moves) = (holds::of(history, explanation, &bars), moves(history, &bars));
        for (event, span) in arrivals() {
            bars.push(Bar { arrival: event.arrival.clone(), ..bar(event.op, event.replica, span) });
        }

        let name = |row: &Row| match *row {
            Row::Process(id) => process(history, id),
            Row::Replica(id) => replica(history, id),
        };
        let is_timed = explanation.is_drawn_in_time(history);
        Self { rows: rows.iter().map(name).collect(), bars, holds, moves, is_timed }
    }

    /// The bars that an arrow between two operations joins. It starts where the first arrived in the row of the second, if it did.
    pub(crate) fn ends(&self, from: OpId, to: OpId) -> Option<(usize, usize)> {
        let to = self.bar_of(to)?;
        let in_row = self.bars.iter().rposition(|bar| bar.op == from && bar.row == self.bars[to].row);
        Some((in_row.or_else(|| self.bar_of(from))?, to))
    }

    /// The bar of each write with the bar of its arrival.
    pub(crate) fn deliveries(&self) -> impl Iterator<Item = (usize, usize)> {
        let arrivals = self.bars.iter().enumerate().filter(|(_, bar)| bar.arrival.is_some());
        arrivals.filter_map(|(arrival, bar)| Some((self.bar_of(bar.op)?, arrival)))
    }

    /// The time of each crash, with the rows that it crosses.
    pub(crate) fn crashes(&self, history: &History) -> Vec<(i64, Vec<usize>)> {
        if !self.is_timed {
            return Vec::new();
        }
        let shown: Vec<OpId> = self.bars.iter().map(|bar| bar.op).collect();

        let crossed = |line: &crashes::Line| {
            let ended = self.bars.iter().filter(|bar| line.ends.contains(&history.process(bar.op)));
            (line.time, ended.map(|bar| bar.row).collect())
        };
        crashes::among(history, &shown).iter().map(crossed).collect()
    }

    /// How many lines the holds above a row take.
    pub(crate) fn levels(&self, row: usize) -> usize {
        self.holds.iter().filter(|hold| hold.row == row).map(|hold| hold.level + 1).max().unwrap_or(0)
    }

    fn bar_of(&self, op: OpId) -> Option<usize> {
        self.bars.iter().position(|bar| bar.op == op)
    }
}

/// Whether a client is known to have run an operation at the replica on whose row it is drawn.
fn is_at_replica(history: &History, op: OpId) -> bool {
    history.replica(op).and(home(history, op)).is_some()
}

fn prefix(history: &History, shown: &[OpId], op: OpId) -> String {
    // The client goes without saying if the only other bars are implicit writes, which have a home but no replica.
    let raises_doubt = |&other: &OpId| match history.replica(other) {
        Some(_) => history.process(other) != history.process(op),
        None => home(history, other).is_none(),
    };

    match is_at_replica(history, op) && shown.iter().any(raises_doubt) {
        true => format!("{}: ", who(history, op)),
        false => String::new(),
    }
}

fn moves(history: &History, bars: &[Bar]) -> Vec<Move> {
    let mut visits: Vec<(usize, &Bar)> = bars.iter().enumerate().collect();
    visits.retain(|(_, bar)| is_at_replica(history, bar.op));
    visits.sort_by_key(|(_, bar)| (history.process(bar.op), history.start(bar.op), bar.op));

    let mut moves = Vec::new();
    for (&(from, first), &(to, second)) in visits.iter().zip(visits.iter().skip(1)) {
        if history.process(first.op) == history.process(second.op) && first.row != second.row {
            moves.push(Move { from, to, label: format!("{} moves", who(history, first.op)) });
        }
    }
    moves
}
