//! Where to look if a check ends without a verdict. No verdict rests on any of this.
//!
//! A limit may end a check anywhere, so searches leave their leads in the [notebook] of their thread. They also check parts of the history
//! and other models, and leads from those are ignored.

use crate::advice::{Message, Phrase, at_line, say};
use crate::history::{History, OpId, Outcome};
use crate::limits::{Allowance, notebook};
use crate::model::Model;
use crate::sort;
use std::sync::Arc;
use tribunal_base::threads::Mutex;

/// The responses in the shortest and in the longest prefix that is checked. A longer one is rarely easier than the whole.
const SHORTEST_PREFIX: usize = 1 << 7;
const LONGEST_PREFIX: usize = 1 << 13;

/// What all prefixes may take together.
const LOOKS: i64 = 1 << 15;
const STEPS: i64 = 1 << 21;

/// Whether a shorter history violates the model, if that is decided.
pub(super) type PrefixCheck = Box<dyn Fn(&History) -> Option<bool> + Send>;

/// The leads of one check.
pub(super) struct Leads {
    model: Model,
    length: usize,
    stuck: Mutex<Vec<OpId>>,
    /// It is taken when the prefixes are checked, which happens once.
    prefix_check: Mutex<Option<PrefixCheck>>,
    /// The operation whose response ends a violated prefix.
    prefix_end: Mutex<Option<OpId>>,
}

impl Leads {
    pub(super) fn new(history: &History, model: Model, prefix_check: Option<PrefixCheck>) -> Arc<Self> {
        Arc::new(Self {
            model: model.on(history),
            length: history.len(),
            stuck: Mutex::new(Vec::new()),
            prefix_check: Mutex::new(prefix_check),
            prefix_end: Mutex::new(None),
        })
    }

    fn about(history: &History, model: Model) -> Option<Arc<Self>> {
        notebook::<Self>().filter(|leads| leads.model == model && leads.length == history.len())
    }

    /// The best lead, as a note for the verdict `unknown`.
    pub(super) fn hint(&self, history: &History) -> Option<Message> {
        if let Some(last) = *self.prefix_end.lock() {
            let rest = " ended, unless a read saw a write that began after it";
            return Some(Message::new(
                say("where to look: no order explains what had happened when ") + name(history, last) + rest,
            ));
        }

        let furthest = self.stuck.lock().iter().copied().max_by_key(|&op| (history.start(op), op))?;
        let rest = "; a violation, if there is one, may be near it";
        Some(Message::new(
            say("where to look: the search did not get past ") + name(history, furthest) + rest,
        ))
    }
}

fn name(history: &History, op: OpId) -> Phrase {
    match history.line(op) {
        0 => say(format!("operation {}", op.index())),
        line => say("the operation at ") + at_line(line),
    }
}

/// A search for this model has not got past an operation.
pub(super) fn stuck_at(history: &History, model: Model, op: OpId) {
    if let Some(leads) = Leads::about(history, model) {
        leads.stuck.lock().push(op);
    }
}

/// These operations have been found consistent after all.
pub(super) fn clear(history: &History, model: Model, ops: &[OpId]) {
    if let Some(leads) = Leads::about(history, model) {
        let mut stuck = leads.stuck.lock();
        stuck.dedup();
        stuck.retain(|op| !ops.contains(op));
    }
}

/// Looks for a violated prefix in time, for a model that ignores time.
///
/// In such a model a read may return a write that began long after the read ended, and so many of them may explain it that no search
/// ends. A real store cannot do that. Without such reads, each prefix of a consistent history is consistent.
pub(super) fn check_prefixes(history: &History, model: Model) {
    let Some(leads) = Leads::about(history, model).filter(|_| history.is_timed()) else { return };
    let Some(is_violated) = leads.prefix_check.lock().take() else { return };

    let responses =
        sort::sorted(history.ops().filter(|&op| history.outcome(op) == Outcome::Ok), |op| history.end(op));
    let lengths = std::iter::successors(Some(SHORTEST_PREFIX), |length| Some(length + length / 2));
    let lasts = lengths
        .take_while(|&length| length < responses.len().min(LONGEST_PREFIX))
        .map(|length| responses[length]);

    let mut verdicts = lasts.map(|last| (last, is_violated(&prefix(history, history.end(last)))));
    let first =
        Allowance::with_steps(LOOKS, STEPS).alone().during(|| verdicts.find(|found| found.1 != Some(false)));
    if let Some((last, Some(true))) = first {
        *leads.prefix_end.lock() = Some(last);
    }
}

/// The operations that have begun by some time. Those in flight have an unknown outcome.
fn prefix(history: &History, until: i64) -> History {
    let called = Vec::from_iter(history.ops().filter(|&op| history.start(op) <= until));
    let is_in_flight = |&op: &OpId| history.outcome(op) == Outcome::Ok && history.end(op) > until;
    history.subset(&called, &Vec::from_iter(called.iter().copied().filter(is_in_flight)))
}
