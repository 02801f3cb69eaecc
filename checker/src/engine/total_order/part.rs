//! A part of a history, and what can be asked about it.

use super::Pace;
use crate::engine::heuristic::Operations;
use crate::engine::work;
use crate::history::{History, Mixer, OpId};
use crate::limits::Meter;
use crate::minimise::total_order::{Oracle, Violation};
use crate::model::Model;
use crate::problem::parts::{Parts, merge, split};
use crate::problem::{Item, Problem, interval};
use crate::sort;
use crate::spec::{SpecError, SpecKind, kept, object_of};
use rustc_hash::{FxHashMap, FxHashSet};

/// A history that is checked against a model of one order.
#[derive(Clone, Copy)]
pub(crate) struct Subject<'a> {
    pub history: &'a History,
    pub kind: SpecKind,
    pub model: Model,
    pub meter: &'a Meter,
}

impl<'a> Subject<'a> {
    /// The objects. Those that an operation or touching times join are one part.
    pub(crate) fn split(self) -> Parts {
        split(self.history, self.model, &|op| kept(self.history, self.kind, op))
    }

    pub(crate) fn part(self, ops: &'a [OpId], after: &'a FxHashMap<OpId, OpId>, pace: &'a Pace) -> Part<'a> {
        let Self { history, kind, model, meter } = self;
        Part { history, kind, model, ops, after, meter, pace }
    }

    /// One view in real time, from such views of all parts.
    pub(crate) fn merge(self, views: &[Vec<OpId>]) -> Vec<OpId> {
        merge(views, |op| interval(self.history, self.model, op).0)
    }

    /// A violation among these operations, of which nothing more is known.
    pub(crate) fn violation(self, ops: &'a [OpId], violates: Oracle<'a>) -> Violation<'a> {
        let Self { history, kind, model, meter } = self;
        let (prefixes, longest) = (Vec::new(), Vec::new());
        Violation { history, kind, model, ops, prefixes, stuck: None, longest, violates, meter }
    }
}

/// Operations that can be checked separately, with all that any procedure needs to know about them.
#[derive(Clone, Copy)]
pub(crate) struct Part<'a> {
    pub history: &'a History,
    pub kind: SpecKind,
    pub model: Model,
    pub ops: &'a [OpId],
    /// The operation that program order puts directly before another one, where their intervals touch.
    pub after: &'a FxHashMap<OpId, OpId>,
    pub meter: &'a Meter,
    pub pace: &'a Pace,
}

impl<'a> Part<'a> {
    pub(crate) fn subject(&self) -> Subject<'a> {
        Subject { history: self.history, kind: self.kind, model: self.model, meter: self.meter }
    }

    /// Whether an operation may have taken effect by an instant, or not at all. Only the complete search handles such operations.
    pub(crate) fn is_in_doubt(&self) -> bool {
        self.history.has_latest() && self.ops.iter().any(|&op| self.history.is_doubtful(op))
    }

    /// The operations of each object, the smallest first.
    pub(crate) fn objects(&self) -> Vec<Vec<OpId>> {
        let mut objects: FxHashMap<_, Vec<OpId>> = FxHashMap::default();
        for &op in self.ops {
            objects.entry(object_of(self.history, self.kind, op)).or_default().push(op);
        }

        let mut objects: Vec<_> = objects.into_values().collect();
        sort::by(&mut objects, |a, b| (a.len(), a[0]).cmp(&(b.len(), b[0])));
        objects
    }

    /// How many full groups of this size its processes make.
    pub(crate) fn processes_in(&self, group: u64) -> u64 {
        if (self.history.process_count().min(self.ops.len()) as u64) < group {
            return 0;
        }
        self.ops.iter().map(|&op| self.history.process(op)).collect::<FxHashSet<_>>().len() as u64 / group
    }

    /// Its calls and returns.
    ///
    /// # Errors
    /// The errors of `action`, which numbers the action of an operation.
    pub(crate) fn problem(
        &self,
        action: &mut dyn FnMut(OpId) -> Result<u32, SpecError>,
    ) -> Result<Problem, SpecError> {
        let Self { history, model, ops, after, .. } = *self;
        let mut items = Vec::with_capacity(ops.len());
        let touching: FxHashMap<OpId, u32> =
            if after.is_empty() { FxHashMap::default() } else { ops.iter().copied().zip(0..).collect() };
        for &op in ops {
            let action = action(op)?;
            let (start, end) = interval(history, model, op);
            let after = after.get(&op).and_then(|before| touching.get(before)).copied();
            items.push(Item { op, action, start, end, after });
        }
        Ok(Problem::new(&items))
    }

    /// The part in the form that the incomplete procedures take.
    pub(crate) fn operations(&self) -> Operations<'_> {
        Operations { history: self.history, kind: self.kind, ops: self.ops, meter: self.meter }
    }

    /// A number that identifies a search of this part. It is the same in every run, and almost never the same for another search.
    /// `procedure` and `more` say which search it is.
    pub(crate) fn name(&self, procedure: &str, more: &[i64]) -> u128 {
        let mut mixer = Mixer::new();
        let whole = self.history.fingerprint();
        mixer.add_bytes(&whole.to_le_bytes());
        mixer.add_bytes(format!("{procedure} {:?} {:?}", self.kind, self.model).as_bytes());
        for &op in self.ops {
            mixer.add(op.0.into());
            // The end that a crash gives an operation is not part of the recorded data.
            if let Some(latest) = self.history.latest(op) {
                mixer.add(latest.cast_unsigned());
                mixer.add(self.history.is_doubtful(op).into());
            }
        }
        more.iter().for_each(|word| mixer.add(word.cast_unsigned()));
        mixer.sum()
    }
}

/// Whether no operation stands before an earlier one of its process.
pub(crate) fn keeps_order(view: &[OpId], after: &FxHashMap<OpId, OpId>) -> bool {
    let mut ahead: FxHashSet<OpId> = view.iter().filter_map(|op| after.get(op)).copied().collect();
    // Operations that are not in the view are ignored.
    let own: FxHashSet<OpId> = view.iter().copied().filter(|op| ahead.contains(op)).collect();
    ahead.retain(|op| own.contains(op));
    view.iter().all(|op| {
        ahead.remove(op);
        after.get(op).is_none_or(|before| !ahead.contains(before))
    })
}

/// The question about a part.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Ask {
    /// The answer with its evidence, at any cost within the limits.
    Verdict,
    /// The answer with its evidence, if each search needs at most about this many steps.
    Within(u64),
    /// Whether there is a view, if a few steps decide it. The returned order is empty.
    Existence,
    /// A view, if a few steps find one.
    View,
}

impl Ask {
    /// The steps that each search may take. `quick` is the work for a question without evidence.
    pub(crate) fn steps(self, quick: u64) -> u64 {
        match self {
            Self::Verdict => u64::MAX,
            Self::Within(steps) => steps,
            Self::Existence | Self::View => work::steps(quick),
        }
    }

    /// Whether the evidence for the answer is wanted.
    pub(crate) fn wants_evidence(self) -> bool {
        matches!(self, Self::Verdict | Self::Within(_))
    }
}
