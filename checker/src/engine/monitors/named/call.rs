//! An operation in the form that these checks use.

use super::{NONE, Timeline};
use crate::history::{Datum, History, Value};
use crate::limits;
use crate::spec::Named;
use crate::spec::named::Invocation;
use rustc_hash::FxBuildHasher;
use std::cell::{Cell, RefCell};
use std::hash::BuildHasher;

/// This many decoded calls are kept.
const RECENT: usize = 256;

/// A call with its answer.
pub(in crate::engine::monitors) struct Call {
    pub name: &'static str,
    pub op: Invocation,
    pub result: Option<Datum>,
    /// A hash of the one part of the object that the call works on. Parts that share a hash count as one, which only costs time.
    pub part: Option<u64>,
    /// The call changed nothing.
    pub is_quiet: bool,
}

/// The calls of a timeline. Each is decoded on demand, because storing all of them takes longer than checking them.
pub(in crate::engine::monitors) struct Calls<'a> {
    history: &'a History,
    line: &'a Timeline,
    /// The names so far, each with its place among the calls of the type.
    rows: RefCell<Vec<(Value, usize)>>,
    /// Calls with their items.
    recent: RefCell<Vec<Option<(u32, Call)>>>,
    /// An operation did not fit the type. Then no result counts, and the search reports the error.
    pub is_misfit: Cell<bool>,
}

impl<'a> Calls<'a> {
    pub(in crate::engine::monitors) fn new(history: &'a History, line: &'a Timeline) -> Self {
        let recent = RefCell::new((0..RECENT.min(line.op.len())).map(|_| None).collect());
        Self { history, line, rows: RefCell::default(), recent, is_misfit: Cell::new(false) }
    }

    /// Shows a call to a function, which must not ask for another one.
    #[inline]
    pub(super) fn with<T>(&self, spec: &Named, item: u32, look: impl FnOnce(&Call) -> T) -> Option<T> {
        let kept = &mut self.recent.borrow_mut()[item as usize % RECENT];
        if kept.as_ref().is_none_or(|kept| kept.0 != item) {
            *kept = Some((item, self.decode(spec, item as usize)?));
        }
        kept.as_ref().map(|kept| look(&kept.1))
    }

    /// All calls in order, up to the first one that does not fit the type.
    pub(in crate::engine::monitors) fn iter(&self, spec: &Named) -> impl Iterator<Item = Call> {
        (0..self.line.op.len())
            .inspect(|&item| limits::ask_at(item))
            .map_while(|item| self.decode(spec, item))
    }

    /// Like `iter`, with the items. It leaves out a call that changed nothing if it only repeats a recent answer.
    pub(super) fn telling(&self, spec: &Named) -> impl Iterator<Item = (u32, Call)> {
        let mut recent = [Value::ABSENT; 4];
        let is_new = move |&item: &usize| {
            let op = self.line.op[item];
            let is_quiet = self.line.ret[item] != NONE && self.history.changed_nothing(op);
            let Some([.., result]) = self.history.call_values(op).filter(|_| is_quiet) else { return true };
            let is_new = !recent.contains(&result);
            recent.rotate_right(usize::from(is_new));
            recent[0] = if is_new { result } else { recent[0] };
            is_new
        };
        let items = (0..self.line.op.len()).inspect(|&item| limits::ask_at(item)).filter(is_new);
        items.map_while(|item| Some((item as u32, self.decode(spec, item)?)))
    }

    #[inline]
    pub(super) fn decode(&self, spec: &Named, item: usize) -> Option<Call> {
        let (history, id, definition) = (self.history, self.line.op[item], spec.definition);
        let Some((values, row)) =
            history.call_values(id).and_then(|values| Some((values, self.row(spec, values[0])?)))
        else {
            self.is_misfit.set(true);
            return None;
        };
        let (op, result) = definition.invocation(row, history, id, values);
        Some(Call {
            name: definition.row(row).name,
            part: spec.part_of(&op).map(|part| FxBuildHasher.hash_one(part)),
            op,
            result,
            is_quiet: history.changed_nothing(id),
        })
    }

    fn row(&self, spec: &Named, name: Value) -> Option<usize> {
        let mut rows = self.rows.borrow_mut();
        if let Some(known) = rows.iter().find(|known| known.0 == name) {
            return Some(known.1);
        }
        let row = spec.definition.row_of(self.history, name)?;
        rows.push((name, row));
        Some(row)
    }
}
