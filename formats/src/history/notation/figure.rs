//! Makes a history of a figure's lines.

use super::item::{Item, Operation as Written, What};
use super::line::Line;
use super::replica::Replicas;
use super::row::{Clock, Row, micro_operations, operation};
use super::{Expectation, Wrong};
use crate::error::FormatError;
use crate::header::Header;
use crate::recording::{Recording, Source};
use std::sync::Arc;
use tribunal_history::history::{
    EventKind, Function, History, HistoryBuilder, Micro, Operation, Outcome, ProcessId,
};

/// A figure being read.
#[derive(Debug)]
pub(super) struct Figure {
    name: String,
    builder: HistoryBuilder,
    header: Header,
    untimed: bool,
    /// Some line of operations holds a tab.
    tabbed: bool,
    rows: Vec<Row>,
    expectations: Vec<Expectation>,
    begun: bool,
    error: Option<FormatError>,
}

impl Figure {
    /// A figure without lines.
    pub(super) fn new(name: &str) -> Self {
        let mut builder = HistoryBuilder::new();
        builder.set_name(name);
        Self {
            name: name.into(),
            builder,
            header: Header::default(),
            untimed: false,
            tabbed: false,
            rows: Vec::new(),
            expectations: Vec::new(),
            begun: !name.is_empty(),
            error: None,
        }
    }

    /// True once it has a name or a line that is not a comment.
    pub(super) fn is_begun(&self) -> bool {
        self.begun
    }

    /// Rejects the figure. Only the first error is kept.
    pub(super) fn reject(&mut self, error: FormatError) {
        self.begun = true;
        self.error.get_or_insert(error);
    }

    /// Processes one more line.
    pub(super) fn take(&mut self, line: Line, text: &str, number: u64, source: &Source<'_>) {
        self.begun |= line != Line::Blank;
        match line {
            Line::Blank | Line::History(_) => {}
            Line::Expect(expectations) => self.expectations.extend(expectations),
            Line::Spec(spec) => self.header.spec = Some(spec),
            Line::Untimed => self.untimed = true,
            Line::Guards(guards) => {
                let guards = guards.into_iter().map(|(key, lock)| (key, self.builder.datum(&lock)));
                self.header.guards.extend(guards);
            }
            Line::Initial(values) => {
                for (key, value) in values {
                    let value = self.builder.datum(&value);
                    match key {
                        Some(key) => self.header.initial_of.push((key, value)),
                        None => self.header.initial = Some(value),
                    }
                }
            }
            Line::Operations(label, items) => {
                if label.is_some()
                    && let Some(row) = self.rows.iter().find(|row| row.label == label)
                {
                    let expected = format!("one line for each process (line {} is of this one)", row.line);
                    let wrong = Wrong::new(0, expected).help("join the lines");
                    return self.reject(wrong.error(source.name, number, text));
                }
                self.tabbed |= text.contains('\t');
                self.rows.push(Row { label, items, line: number, text: text.into() });
            }
        }
    }

    /// The history, or its first error.
    pub(super) fn finish(mut self, source: &Source<'_>) -> Recording {
        let name = std::mem::take(&mut self.name);
        let history = match self.error.take() {
            Some(error) => Err(error),
            None => self.build(source),
        };
        source.recording(&name, history)
    }

    fn build(mut self, source: &Source<'_>) -> Result<History, FormatError> {
        let clock = Clock { untimed: self.untimed, tabbed: self.tabbed };
        if !self.untimed && self.rows.iter().flat_map(|row| &row.items).all(|item| item.interval.is_none()) {
            self.builder.set_clock(tribunal_history::history::Clock::Columns);
        }
        let mut replicas = Replicas::new(&self.rows);
        for row in &self.rows {
            let is_replica = replicas.is_replica(row);
            let process = row.label.as_ref().filter(|_| !is_replica).map(|label| {
                let name = self.builder.datum(label);
                self.builder.process(name)
            });
            for item in &row.items {
                let done = match process {
                    _ if is_replica => replicas.take(row, item, clock, &mut self.builder, source),
                    Some(process) => take(process, row, item, clock, &mut self.builder, source),
                    None => crash(None, row, item, clock, &mut self.builder, source),
                };
                done?;
            }
        }
        self.header.apply(&mut self.builder);
        let history = source.finish(self.builder)?;
        Ok(if self.expectations.is_empty() {
            history
        } else {
            history.with_doubts(Arc::new(self.expectations))
        })
    }
}

/// A crash at its column. On the line of a process, only that process crashes.
fn crash(
    process: Option<ProcessId>,
    row: &Row,
    item: &Item,
    clock: Clock,
    builder: &mut HistoryBuilder,
    source: &Source<'_>,
) -> Result<(), FormatError> {
    if item.what != What::Crash {
        return Err(row.wrong(source, item, "a process's name in front of its operations"));
    }
    let (start, _) = clock.times(row, item, source)?;
    builder.push_event(process.map_or(EventKind::Crash, EventKind::ProcessCrash), start);
    Ok(())
}

/// An operation (or a crash) on a process's line.
fn take(
    process: ProcessId,
    row: &Row,
    item: &Item,
    clock: Clock,
    builder: &mut HistoryBuilder,
    source: &Source<'_>,
) -> Result<(), FormatError> {
    match &item.what {
        What::Operation(written) => {
            operation(process, written, row, item, clock, builder, source).map(|_| ())
        }
        What::Transaction(steps) => transaction(process, steps, row, item, clock, builder, source),
        _ => crash(Some(process), row, item, clock, builder, source),
    }
}

/// Pushes a transaction.
fn transaction(
    process: ProcessId,
    steps: &[Written],
    row: &Row,
    item: &Item,
    clock: Clock,
    builder: &mut HistoryBuilder,
    source: &Source<'_>,
) -> Result<(), FormatError> {
    let (start, end) = clock.times(row, item, source)?;
    if let Some(step) = steps.iter().find(|step| step.value.is_none() && !step.may_lack_value()) {
        return Err(row.wrong(source, item, format!("a value behind each {}, `W(x)a`", step.function)));
    }
    let micros: Vec<Micro> = steps.iter().flat_map(|step| micro_operations(step, builder)).collect();
    let outcome = match (item.unknown, item.aborted) {
        (true, _) => Outcome::Info,
        (_, true) => Outcome::Fail,
        _ => Outcome::Ok,
    };
    let transaction =
        Operation { outcome, start, end, line: row.line, ..Operation::new(process, Function::Txn, &micros) };
    let pushed = builder.push(&transaction).map(drop);
    pushed.map_err(|error| FormatError::history(source.name, row.line, error))
}
