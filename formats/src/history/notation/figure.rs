//! Makes a history of a figure's lines.

use super::item::{Item, Operation as Written, What};
use super::line::Line;
use super::replica::Replicas;
use super::row::{Clock, Row, micro_operations, operation};
use super::{Expectation, Wrong, lineage, tokens, values, waiting};
use crate::error::FormatError;
use crate::header::Header;
use crate::notes::Notes;
use crate::recording::{Parsed, Source};
use std::collections::BTreeSet;
use std::sync::Arc;
use tribunal_history::history::{
    Datum, EventKind, Function, History, HistoryBuilder, KeyId, Micro, Operation, Outcome, ProcessId, Value,
};

const WAITING: &str = "processes share columns, so an acquire waits for its lock, and the rest of its row \
                       waits with it; acquires in one column go in either order";
const ZERO: &str = "nobody wrote the 0 that was read, so it is the initial value; a line `initial: NIL` \
                    turns that off";

/// A figure being read.
#[derive(Debug)]
pub(super) struct Figure {
    name: String,
    builder: HistoryBuilder,
    header: Header,
    untimed: bool,
    /// By `guards: default`, only `Lx` guards x by its name, as in the other formats.
    has_default_guards: bool,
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
            has_default_guards: false,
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
            Line::Guards(guards) if guards.is_empty() => self.has_default_guards = true,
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
    pub(super) fn finish(mut self, source: &Source<'_>) -> Parsed {
        let name = std::mem::take(&mut self.name);
        let mut notes = Notes::default();
        let history = match self.error.take() {
            Some(error) => Err(error),
            None => self.interpret(&mut notes, source).and_then(|()| self.build(source)),
        };
        Parsed { notes, ..source.recording(&name, history) }
    }

    /// Applies the conventions of textbooks, and notes those that the reader may not expect.
    fn interpret(&mut self, notes: &mut Notes, source: &Source<'_>) -> Result<(), FormatError> {
        if self.tabbed {
            self.rows.iter_mut().flat_map(|row| &mut row.items).for_each(|item| item.column = item.field);
        }
        if self.has_columns() && waiting::wait_for_locks(&mut self.rows) {
            notes.push(WAITING);
        }
        lineage::expand(&mut self.rows, source)?;

        let mut stored = self.stored_values(source);
        values::settle_nil(&mut self.rows, &stored);
        if self.start_at_zero(source) {
            stored.insert(Datum::Int(0));
            notes.push(ZERO);
        }
        values::refuse_strange(&self.rows, &stored, source)
    }

    fn has_columns(&self) -> bool {
        !self.untimed && self.rows.iter().flat_map(|row| &row.items).all(|item| item.interval.is_none())
    }

    /// The initial values, and those that operations store.
    fn stored_values(&self, source: &Source<'_>) -> BTreeSet<Datum> {
        let initial = self.header.initial.iter().chain(self.header.initial_of.iter().map(|(_, value)| value));
        let initial = initial.filter_map(|&value| self.builder.values().get(value));

        let written = self.rows.iter().flat_map(Row::operations).filter_map(Written::stored);
        written.chain(&source.options.initial).cloned().chain(initial).collect()
    }

    /// Makes a 0 that nobody wrote the initial value, unless the user has given initial values. Returns whether there is such a 0.
    fn start_at_zero(&mut self, source: &Source<'_>) -> bool {
        let spec = source.options.spec.as_deref().or(self.header.spec.as_deref());
        let has_initial = self.header.initial.is_some()
            || !self.header.initial_of.is_empty()
            || !source.options.initial.is_empty();
        if has_initial || !matches!(spec, None | Some("register" | "multi-register")) {
            return false;
        }

        let keys = values::with_unwritten_zero(&self.rows);
        for key in &keys {
            self.header.initial_of.push((spelled(key), self.builder.int(0)));
        }
        values::read_nil_as_zero(&mut self.rows, keys);
        !self.header.initial_of.is_empty()
    }

    /// The locks `L_x` and `x` guard x, unless the figure has `Lx`. The header overrides that.
    fn guard_by_names(&mut self) {
        for key in (0..self.builder.key_count()).map(KeyId::from_index) {
            let (builder, name) = (&self.builder, self.builder.key_name(key));
            let prefixed = |prefix: &str| {
                let lock = Datum::text(&format!("{prefix}{}", builder.values().plain(name)));
                builder.find_lock(builder.values().find(&lock)?)
            };

            if prefixed("L").is_none()
                && name != Value::NULL
                && let Some(lock) = prefixed("L_").or(builder.find_lock(name))
            {
                self.builder.set_guard(key, lock);
            }
        }
    }

    fn build(mut self, source: &Source<'_>) -> Result<History, FormatError> {
        let clock = Clock { untimed: self.untimed };
        if self.has_columns() {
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
        if !self.has_default_guards {
            self.guard_by_names();
        }
        self.header.apply(&mut self.builder);
        Ok(source.finish(self.builder)?.with_doubts(Arc::new(self.expectations)))
    }
}

/// A name as a header line has it.
fn spelled(name: &Datum) -> String {
    match name {
        Datum::Text(text) => text.to_string(),
        other => other.to_string(),
    }
}

/// Refuses `W2(x)a` on the line of P1.
fn confirm_process(row: &Row, item: &Item, source: &Source<'_>) -> Result<(), FormatError> {
    for process in item.operations().iter().filter_map(|operation| operation.process.as_ref()) {
        let label = row.label.as_ref().map(spelled).unwrap_or_default();
        let (_, own) = tokens::numbered(&label);

        if !own.is_empty() && own != *process {
            return Err(row.wrong(
                source,
                item,
                format!("an operation of process {own} on the line of {label}"),
            ));
        }
    }
    Ok(())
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
    confirm_process(row, item, source)?;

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
        return Err(row.wrong(source, item, format!("a value after each {}, `W(x)a`", step.function)));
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
