//! Signs in where a returned value came from: only a failed write, a write in another form, a later write, or none.

use super::{IF_RETRIED, Mistake, Signs, place};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_checker::anomalies::unexplained_reads;
use tribunal_checker::history::{Datum, Function, History, KeyId, MicroOp, NEVER, OpId, Outcome, Value};
use tribunal_checker::spec::SpecKind;
use tribunal_explain::text::embed;

/// At most this many values are traced, each element of a list counted.
const MOST: usize = 1 << 18;

/// Fewer operations are traced sooner than the sources of all reads are found.
const MANY: usize = 1 << 12;

/// The places of the argument and the result among the micro-operations of a [`Function::Call`].
const ARGUMENT: usize = 2;
const RESULT: usize = 3;

/// A value under a key. The key is `None` for calls by name, where only the data type knows which object is meant.
type Cell = (Option<KeyId>, Value);

/// A value that an operation returned.
struct Returned {
    op: OpId,
    key: Option<KeyId>,
    value: Datum,
}

/// Who wrote a value, and who returned it.
#[derive(Clone, Copy, Debug)]
struct Origin {
    /// Of the writes that may have taken effect, the one that began first.
    writer: Option<OpId>,
    writes: usize,
    failed_writer: Option<OpId>,
    /// How often it was taken out of a container.
    removals: usize,
    /// When the first operation that returned it began.
    first_returned: i64,
}

/// How a key is changed.
#[derive(Clone, Copy, Debug)]
struct Changes {
    /// When its first change was acknowledged.
    first_end: i64,
    /// Its reads return the elements that were added.
    has_elements: bool,
    /// Its values are sums, or strings that appends built. Nobody writes these as a whole.
    is_computed: bool,
}

/// The origins of some values.
struct Index<'h> {
    history: &'h History,
    origins: FxHashMap<Cell, Origin>,
    changes: Vec<Changes>,
    /// The data type allows a value to be taken out twice.
    may_redeliver: bool,
}

/// Adds the signs in what these operations returned.
///
/// # Complexity
/// One pass over the history, and the size of these results.
pub(super) fn find(history: &History, spec: Option<SpecKind>, operations: &[OpId], signs: &mut Signs) {
    // Among many operations on registers, the engine's table of sources clears nearly all.
    let returned = if spec == Some(SpecKind::Register) && operations.len() >= MANY {
        let mut unexplained = unexplained_reads(history);
        unexplained.retain(|read| operations.binary_search(read).is_ok());
        returned(history, &unexplained)
    } else {
        returned(history, operations)
    };
    if returned.is_empty() {
        return;
    }

    // The twin of a value matters only if nobody wrote the value, which is rare except for lists.
    let has_lists = returned.iter().any(|one| !elements(&one.value).is_empty());
    let mut index = Index::new(history, spec, &returned, has_lists);
    if !has_lists && index.origins.values().any(|origin| origin.writer.is_none()) {
        index = Index::new(history, spec, &returned, true);
    }

    for Returned { op, key, value } in &returned {
        let has_elements = key.is_some_and(|key| index.changes[key.index()].has_elements);
        match value {
            Datum::List(elements) if has_elements && index.origin(*key, value).writer.is_none() => {
                index.trace_elements(*op, *key, elements, signs);
            }
            _ => index.trace(*op, *key, value, false, signs),
        }
    }
}

/// The distinct results of successful operations, without null and the initial values.
fn returned(history: &History, operations: &[OpId]) -> Vec<Returned> {
    let mut returned = Vec::new();
    let mut seen = FxHashSet::default();
    let mut size = 0;

    for &op in operations {
        for (key, value) in results(history, op) {
            let is_initial = key.is_some_and(|key| history.initial(key) == value);
            if is_initial || value == Value::NULL || !seen.insert((key, value)) {
                continue;
            }
            let Some(value) = history.values().get(value) else { continue };

            size += 1 + elements(&value).len();
            returned.push(Returned { op, key, value });
        }
        if size > MOST {
            break;
        }
    }
    returned
}

/// What an operation returned that another may have written.
fn results(history: &History, op: OpId) -> impl Iterator<Item = Cell> + '_ {
    let has_results = history.outcome(op) == Outcome::Ok && history.answer(op) != Some(false);
    let result = move |(at, micro): (usize, MicroOp)| match micro.function {
        Function::Call => (at == RESULT).then_some((None, micro.value)),
        // A scan or a count has an object as its name.
        Function::Read if micro.key().is_some_and(|key| history.values().is_map(history.key_name(key))) => {
            None
        }
        Function::Read | Function::Dequeue | Function::Pop | Function::Poll => {
            Some((micro.key(), micro.value))
        }
        _ => None,
    };
    history.micros(op).enumerate().filter(move |_| has_results).filter_map(result)
}

fn elements(value: &Datum) -> &[Datum] {
    if let Datum::List(elements) = value { elements } else { &[] }
}

/// The number that a string spells, or the string of a number.
fn twin(value: &Datum) -> Option<Datum> {
    match value {
        Datum::Text(text) => text.parse().ok().map(Datum::Int),
        Datum::Int(int) => Some(Datum::text(&int.to_string())),
        _ => None,
    }
}

/// The one value of a row.
fn only_column(value: &Datum) -> Option<&Datum> {
    match value {
        Datum::List(columns) if columns.len() == 1 => columns.first(),
        Datum::Map(columns) if columns.len() == 1 => Some(&columns[0].1),
        _ => None,
    }
}

impl Origin {
    const NONE: Self =
        Self { writer: None, writes: 0, failed_writer: None, removals: 0, first_returned: NEVER };
}

impl<'h> Index<'h> {
    fn new(history: &'h History, spec: Option<SpecKind>, returned: &[Returned], has_twins: bool) -> Self {
        let may_redeliver = spec == Some(SpecKind::AtLeastOnce);
        let unchanged = Changes { first_end: NEVER, has_elements: false, is_computed: false };
        let changes = vec![unchanged; history.key_count()];
        let mut index = Self { history, origins: FxHashMap::default(), changes, may_redeliver };

        index.origins.reserve(returned.len());
        for Returned { key, value, .. } in returned {
            for value in elements(value).iter().chain([value]) {
                let twin = has_twins.then(|| twin(value)).flatten();
                let forms = [Some(value), twin.as_ref(), only_column(value)];
                let handles = forms.into_iter().flatten().filter_map(|form| history.values().find(form));
                index.origins.extend(handles.map(|handle| ((*key, handle), Origin::NONE)));
            }
        }

        match returned.iter().map(|one| one.key).collect::<Option<Vec<KeyId>>>() {
            Some(keys) => history.ops_on_keys(keys).into_iter().for_each(|op| index.enter(op)),
            None => history.ops().for_each(|op| index.enter(op)),
        }
        index
    }

    /// Notes what an operation wrote and returned.
    fn enter(&mut self, op: OpId) {
        let history = self.history;
        for (at, micro) in history.micros(op).enumerate() {
            match (micro.function, micro.key()) {
                (Function::Call, _) if at == ARGUMENT && !history.shared(op) => {
                    self.written(op, (None, micro.value));
                }
                (Function::Read | Function::Dequeue | Function::Pop | Function::Poll, key) => {
                    let origin = self.origins.get_mut(&(key, micro.value));
                    if let Some(origin) = origin.filter(|_| history.outcome(op) == Outcome::Ok) {
                        origin.first_returned = origin.first_returned.min(history.start(op));
                        origin.removals += usize::from(micro.function != Function::Read);
                    }
                }
                (Function::Inc | Function::Transfer, Some(key)) => {
                    self.changes[key.index()].is_computed = true;
                }
                (Function::Append | Function::Add, Some(key)) => {
                    self.changes[key.index()].has_elements = true;
                    self.written(op, (Some(key), micro.value));
                }
                (
                    Function::Write | Function::Put | Function::Enqueue | Function::Push | Function::Insert,
                    key,
                ) => {
                    self.written(op, (key, micro.value));
                }
                _ => {}
            }
        }
    }

    fn written(&mut self, op: OpId, cell: Cell) {
        let history = self.history;
        let has_failed = history.outcome(op) == Outcome::Fail;
        if history.answer(op) == Some(false) && history.function(op) == Function::Cas {
            return;
        }
        if let Some(key) = cell.0.filter(|_| !has_failed) {
            let first_end = &mut self.changes[key.index()].first_end;
            *first_end = history.end(op).min(*first_end);
        }

        let Some(origin) = self.origins.get_mut(&cell) else { return };
        if has_failed {
            origin.failed_writer.get_or_insert(op);
            return;
        }
        origin.writes += 1;
        if origin.writer.is_none_or(|writer| history.start(op) < history.start(writer)) {
            origin.writer = Some(op);
        }
    }

    fn origin(&self, key: Option<KeyId>, value: &Datum) -> Origin {
        let origin = self.history.values().find(value).and_then(|handle| self.origins.get(&(key, handle)));
        origin.copied().unwrap_or(Origin::NONE)
    }

    /// Adds the signs in a list or a set that `op` read.
    fn trace_elements(&self, op: OpId, key: Option<KeyId>, read: &[Datum], signs: &mut Signs) {
        let initial = key.and_then(|key| self.history.values().get(self.history.initial(key)));
        let initial: FxHashSet<&Datum> = initial.iter().flat_map(elements).collect();
        let mut counts: FxHashMap<&Datum, usize> = FxHashMap::default();
        let mut is_leading = true;

        for element in read.iter().filter(|element| !initial.contains(element)) {
            let origin = self.origin(key, element);
            is_leading &= origin.writer.is_none();
            self.trace(op, key, element, is_leading, signs);

            let count = counts.entry(element).or_default();
            *count += 1;
            if let Some(writer) = origin.writer.filter(|_| *count > origin.writes) {
                signs.add(Mistake::Retry, || self.twice(op, element, writer));
            }
        }
    }

    /// Adds the sign in one value that `op` returned. `is_leading` means that it is an element before all that were written.
    fn trace(&self, op: OpId, key: Option<KeyId>, value: &Datum, is_leading: bool, signs: &mut Signs) {
        let history = self.history;
        let origin = self.origin(key, value);
        let changes = key.map(|key| self.changes[key.index()]);
        let writer_of = |form: &Datum| self.origin(key, form).writer;
        // The data types with calls by name take a number and its string for the same.
        let twin = || twin(value).filter(|_| key.is_some());
        let returned = || format!("{} returned {}", place(history, op), shown(value));

        if changes.is_some_and(|changes| changes.is_computed) {
            return;
        }
        if let Some(writer) = origin.writer {
            // The result of a call by name may be a size that equals a later argument by chance.
            let is_later = key.is_some() && history.start(writer) > history.end(op);
            if is_later && history.process(writer) != history.process(op) {
                signs.add(Mistake::Clocks, || {
                    let (returned, writer) = (returned(), place(history, writer));
                    format!("{returned} before {writer} began to write it; if the clients have clocks of their own, take all times from one")
                });
            }
            if origin.removals > origin.writes && !self.may_redeliver {
                signs.add(Mistake::Retry, || self.twice(op, value, writer));
            }
        } else if let Some(writer) =
            origin.failed_writer.filter(|&writer| history.start(writer) <= history.end(op))
        {
            signs.add(Mistake::FailedTookEffect, || {
                let (returned, writer) = (returned(), place(history, writer));
                format!("{returned}, which only the failed operation of {writer} wrote; if that timed out, record its outcome as `info`")
            });
        } else if let Some((twin, writer)) = twin().and_then(|twin| Some((shown(&twin), writer_of(&twin)?))) {
            signs.add(Mistake::Quoted, || {
                let (returned, writer) = (returned(), place(history, writer));
                format!("{returned}, and {writer} wrote {twin}; if these are the same, record both alike")
            });
        } else if let Some((column, writer)) = only_column(value).and_then(|one| Some((one, writer_of(one)?)))
        {
            signs.add(Mistake::Tuples, || {
                let (returned, writer, column) = (returned(), place(history, writer), shown(column));
                format!("{returned}, and {writer} wrote {column}; if that is a row of one column, record the column")
            });
        } else if let Some(changes) = changes.filter(|_| is_scalar(value)) {
            if changes.has_elements && matches!(value, Datum::Text(_)) && origin.first_returned != NEVER {
                // Appends built this string.
                return;
            }
            let is_early =
                is_leading || origin.first_returned <= changes.first_end && origin.first_returned != NEVER;
            if is_early {
                signs.add(Mistake::OldData, || {
                    format!("{}, which no operation wrote; if it is left from an earlier run, start from an empty store", returned())
                });
            } else {
                signs.add(Mistake::LeftOut, || {
                    format!("{}, which no operation wrote; if operations that timed out were left out, record them as `info`; if it is left from an earlier run, start from an empty store", returned())
                });
            }
        }
    }

    fn twice(&self, op: OpId, value: &Datum, writer: OpId) -> String {
        let (reader, writer, value) = (place(self.history, op), place(self.history, writer), shown(value));
        format!("{reader} found {value} more often than it was written, by {writer}; {IF_RETRIED}")
    }
}

/// Lists and objects may be scans, counts or balances, which nobody writes as a whole.
fn is_scalar(value: &Datum) -> bool {
    !matches!(value, Datum::List(_) | Datum::Map(_))
}

pub(super) fn shown(value: &Datum) -> String {
    embed(&value.to_string(), 24)
}
