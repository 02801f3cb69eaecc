//! One object, or several that ties join: the operations, and between them the keeps and the crashes.

use super::machine::{Action, Recovering};
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::interval_search::context::Context;
use crate::engine::total_order::interval_search::lost_values::Tokens;
use crate::engine::total_order::interval_search::portfolio::{self, NO_EARLY_REFUTATION, Searched};
use crate::engine::total_order::part::Part;
use crate::engine::total_order::saving::Saving;
use crate::engine::total_order::saving::traced::Traced;
use crate::history::{History, OpId, Outcome};
use crate::limits::{Meter, Stop};
use crate::problem::eras::Era;
use crate::problem::interval;
use crate::problem::leases::end_by_themselves;
use crate::problem::transitions::counted::{Count, counted};
use crate::problem::transitions::{Actions, actions};
use crate::problem::{Item, Problem, number};
use crate::spec::{Decoder, SpecError};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// The first and last moment at which the state that a crash restores may have been kept.
pub(super) type Window = (i64, i64);

/// See the module.
pub(super) struct Object<'a> {
    part: Part<'a>,
    /// The eras in which one of its operations was running. Other eras change nothing.
    eras: Vec<usize>,
    actions: Box<dyn Actions>,
    /// The action of each item. The operations come first, in their order.
    list: Vec<Action>,
    observer: Vec<bool>,
    action: Vec<u32>,
}

/// An order of the events on an object.
#[derive(Clone, Debug)]
pub(super) struct Sequence {
    /// The operations, each with the number of the mark that it follows: 2 · era after a crash, and one more after the state for
    /// the next crash was kept.
    pub ops: Vec<(OpId, usize)>,
    /// For each era of the object, the window in which the state may have been kept.
    pub kept: Vec<(usize, Window)>,
}

impl<'a> Object<'a> {
    /// Prepares a part. `just_flushed` has the operations that a crash must not undo, although the times do not show this.
    ///
    /// # Errors
    /// If an operation does not fit the data type.
    pub(super) fn new(
        part: Part<'a>,
        decoder: &mut Decoder<'_>,
        eras: &[Era],
        just_flushed: &FxHashMap<OpId, usize>,
    ) -> Result<Self, SpecError> {
        let own = eras_of(part.history, part.ops, eras);
        let mut actions = match end_by_themselves(part.history) {
            true => counted(part.history, part.kind, Count::Nothing),
            false => actions(part.kind),
        };
        let (mut list, mut observer, mut ids) = (Vec::new(), Vec::new(), FxHashMap::default());
        let mut numbered = |does: Action, observes: bool| {
            *ids.entry(does).or_insert_with(|| {
                list.push(does);
                observer.push(observes);
                number(list.len() - 1)
            })
        };
        let mut action = Vec::with_capacity(part.ops.len() + 2);
        for &op in part.ops {
            let id = actions.number(decoder, op)?;
            let crash = just_flushed.get(&op).and_then(|era| own.binary_search(era).ok());
            let does = Action::Does { action: id, before: crash.map(number) };
            action.push(numbered(does, crash.is_none() && actions.observers()[id as usize]));
        }
        action.push(numbered(Action::Keeps, false));
        action.push(numbered(Action::Crashes, false));
        Ok(Self { part, eras: own, actions, list, observer, action })
    }

    /// Looks for an order in which the states were kept within the windows, one for each era of the history. Takes about `budget`
    /// steps at most, if a budget is given.
    pub(super) fn search(
        &self,
        eras: &[Era],
        windows: &[Window],
        budget: Option<u64>,
    ) -> Answer<(), Sequence> {
        let problem = self.problem(eras, windows);
        let nothing = |stop| Answer::Open(stop, String::new());
        let view = match budget {
            None => match self.search_long(&problem, windows) {
                Ok(Searched::Found(view)) => view,
                Ok(Searched::Stuck { .. }) => return Answer::Conflict(()),
                Err((stop, progress)) => return Answer::Open(stop, progress),
            },
            Some(budget) => match self.search_a_little(&problem, budget) {
                Ok(Some(view)) => view,
                Ok(None) => return Answer::Conflict(()),
                Err(stop) => return nothing(stop),
            },
        };
        Answer::Order(self.sequence(&view, eras, windows))
    }

    /// The complete search.
    fn search_long(&self, problem: &Problem, windows: &[Window]) -> Result<Searched, (Stop, String)> {
        let (part, meter) = (self.part, self.part.meter);
        let (own, tokens) = (Meter::unlimited(), Tokens::default());
        let tables = if meter.saved().is_some() { &own } else { meter };
        let machine = self.machine(tables).map_err(|stop| (stop, String::new()))?;
        let cx = Context::new(problem, &machine, &self.observer, &tokens, tables).at(part.pace);
        let Some(searches) = meter.saved() else { return portfolio::search(cx, NO_EARLY_REFUTATION) };
        let machine = [Traced::new(Box::new(machine), &self.observer, tables)];
        let windows: Vec<i64> = windows.iter().flat_map(|&(from, to)| [from, to]).collect();
        let name = || part.name("buffered", &windows);
        let saving = Saving::new(meter, tables, searches, &machine, (&name, part.history.len()), part.pace);
        let cx = Context {
            saving: Some(&saving),
            ..Context::new(problem, &machine[0], &self.observer, &tokens, tables).at(part.pace)
        };
        portfolio::search(cx, NO_EARLY_REFUTATION)
    }

    /// A view, if there is one.
    ///
    /// # Errors
    /// [`Stop::Budget`] if the budget is not enough, or the limit that was reached.
    fn search_a_little(&self, problem: &Problem, budget: u64) -> Result<Option<Vec<OpId>>, Stop> {
        let (meter, tokens) = (self.part.meter, Tokens::default());
        let machine = self.machine(meter)?;
        let cx = Context::new(problem, &machine, &self.observer, &tokens, meter).at(self.part.pace);
        match portfolio::exists(cx, budget)?.0 {
            Some(false) => Ok(None),
            Some(true) => portfolio::quick(cx, budget)?.map(Some).ok_or(Stop::Budget),
            None => Err(Stop::Budget),
        }
    }

    fn machine<'m>(&'m self, meter: &'m Meter) -> Result<Recovering<'m>, Stop> {
        Recovering::new(self.actions.machine(meter)?, &self.list, meter)
    }

    fn problem(&self, eras: &[Era], windows: &[Window]) -> Problem {
        let Part { history, model, ops, after, .. } = self.part;
        let place: FxHashMap<OpId, u32> =
            if after.is_empty() { FxHashMap::default() } else { ops.iter().copied().zip(0..).collect() };
        let mut items: Vec<Item> = Vec::with_capacity(ops.len() + 2 * self.eras.len());
        for (&op, &action) in ops.iter().zip(&self.action) {
            let (start, end) = interval(history, model, op);
            let after = after.get(&op).and_then(|before| place.get(before)).copied();
            items.push(Item { op, action, start, end, after });
        }
        let [keeps, crashes] = [self.action[ops.len()], self.action[ops.len() + 1]];
        let mut last = None;
        for &era in &self.eras {
            let ((from, to), crash) = (windows[era], eras[era].crash);
            for (action, start, end) in [(keeps, from, to), (crashes, crash, crash)] {
                let op = mark(items.len() - ops.len());
                items.push(Item { op, action, start, end: Some(end), after: last });
                last = Some(number(items.len() - 1));
            }
        }
        Problem::new(&items)
    }

    /// Reads the marks in a view.
    fn sequence(&self, view: &[OpId], eras: &[Era], windows: &[Window]) -> Sequence {
        let history = self.part.history;
        let phase = |marks: usize| {
            let behind = self.eras.get(marks / 2).copied().unwrap_or(eras.len());
            2 * behind + marks % 2
        };
        let (mut marks, mut ops) = (0, Vec::with_capacity(view.len()));
        // For each mark: the latest start before it, and the earliest end after it.
        let mut started = vec![i64::MIN; 2 * self.eras.len()];
        let mut latest = i64::MIN;
        for &op in view {
            if marks < 2 * self.eras.len() && op == mark(marks) {
                started[marks] = latest;
                marks += 1;
            } else {
                latest = latest.max(history.start(op));
                ops.push((op, phase(marks)));
            }
        }
        let (mut ended, mut earliest) = (vec![i64::MAX; 2 * self.eras.len()], i64::MAX);
        for &op in view.iter().rev() {
            if marks > 0 && op == mark(marks - 1) {
                marks -= 1;
                ended[marks] = earliest;
            } else if history.outcome(op) == Outcome::Ok {
                earliest = earliest.min(history.end(op));
            }
        }
        let kept = self.eras.iter().enumerate().map(|(place, &era)| {
            let (from, to) = windows[era];
            (era, (started[2 * place].max(from), ended[2 * place].min(to)))
        });
        Sequence { ops, kept: kept.collect() }
    }
}

/// The id of a mark. No operation has this id.
fn mark(place: usize) -> OpId {
    OpId(u32::MAX - number(place))
}

/// The eras in which some of the operations were under way.
fn eras_of(history: &History, ops: &[OpId], eras: &[Era]) -> Vec<usize> {
    let mut spans: Vec<(usize, usize)> = ops
        .iter()
        .map(|&op| {
            let first = eras.partition_point(|era| era.crash < history.start(op));
            (first, eras.partition_point(|era| era.begins <= history.last_instant(op)))
        })
        .collect();
    spans.sort_by_rank();
    let (mut own, mut next) = (Vec::new(), 0);
    for (first, end) in spans {
        own.extend(first.max(next)..end);
        next = next.max(end);
    }
    own
}
