//! A successful read without a result has two readings: the result was not recorded, or nothing was there.
//!
//! Go's `omitempty`, serde's skipped `None` and an empty cell all mean the second. The first is the default, and nobody questions it
//! in a file that has tribunal's header or spells out a null result. The entry `absent` of a mapping and the trial of the second
//! reading share [`fill`], so the hint does what it says.

use super::risk::Risk;
use crate::assumption::{Assumption, AssumptionKind, Method};
use crate::mapping::{Hint, Mapping};
use tribunal_history::advice::Remedy;
use tribunal_history::history::{Datum, Function, History, HistoryBuilder, OpId, Outcome, Value};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::Returns;

/// The place of the result among the steps of a call by name.
const RESULT: usize = 3;

/// The assumption about the absent results of a history. The reader has made `implied` reads of null out of other operations,
/// which the file does not spell out.
pub(crate) fn assumption(history: &History, has_standard_names: bool, implied: usize) -> Option<Assumption> {
    if !history.has_absent_values() && !history.has(Function::Contains) {
        return None;
    }

    let (steps, nulls) = absent_and_null(history);
    let &(first, _) = steps.first().filter(|_| nulls <= implied)?;

    let [nothing, unrecorded] = hints();
    let subject = format!("{} without a result", super::count(steps.len() as u64, "read"));
    let assumption =
        Assumption::about(AssumptionKind::AbsentResult, subject, history.line(first), unrecorded);
    Some(assumption.or_by(Method::Nothing { steps, has_standard_names }, nothing, Risk::MayHide))
}

fn hints() -> [Hint; 2] {
    [("nothing was there", true), ("the results were not recorded", false)].map(|(case, is_none)| {
        Hint::new(case, Mapping { absent_is_none: Some(is_none), ..Mapping::default() })
    })
}

/// The absent results of a stream. They are counted as they come, because its operations may be forgotten.
#[derive(Clone, Copy, Default, Debug)]
pub struct AbsentCount {
    pub reads: usize,
    pub first_line: u64,
    /// The file's fields have the standard names, so its author may know the default.
    pub has_standard_names: bool,
    pub(crate) nulls: usize,
}

impl AbsentCount {
    /// The entries of a mapping for both readings.
    pub fn entries() -> Vec<Remedy> {
        Hint::offer(&[], &hints())
    }

    /// Adds an operation whose response is on this line.
    pub(crate) fn add(&mut self, stream: &mut HistoryBuilder, op: OpId, line: u64) {
        let may_be_nothing = stream.function(op) == Function::Contains
            || stream.micros(op).any(|micro| matches!(micro.value, Value::ABSENT | Value::NULL));
        if !may_be_nothing {
            return;
        }

        if self.reads == 0 {
            self.first_line = line;
        }
        stream.lend(|history| {
            for_each_result(history, [op].into_iter(), |_, _, value| {
                self.reads += usize::from(value == Value::ABSENT);
                self.nulls += usize::from(value == Value::NULL);
            });
        });
    }
}

/// Makes the absent `results` of a response say that nothing was there, as [`as_nothing`] does for a whole history.
pub(crate) fn fill_response(
    stream: &mut HistoryBuilder,
    op: OpId,
    results: &mut Vec<Option<Value>>,
    initial: &[Datum],
) {
    let steps = stream.micro_count(op);
    results.resize(results.len().max(steps), None);

    for (step, result) in results.iter_mut().enumerate().take(steps) {
        let micro = stream.micro(op, step);
        if micro.function.returns_value() && result.unwrap_or(micro.value) == Value::ABSENT {
            let nothing = match stream.function(op) {
                Function::Read | Function::Txn => stream.lend(|history| empty(history, initial)),
                _ => Datum::Null,
            };
            *result = Some(stream.datum(&nothing));
        }
    }
}

/// The history in which each read without a result found nothing. `initial` are the values that the options give its keys.
pub(crate) fn as_nothing(history: History, initial: &[Datum]) -> History {
    let (steps, _) = absent_and_null(&history);
    fill(history, &steps, initial)
}

/// The absent results, and the number of null ones.
fn absent_and_null(history: &History) -> (Vec<(OpId, usize)>, usize) {
    let (mut absent, mut nulls) = (Vec::new(), 0);
    for_each_result(history, history.ops(), |op, step, value| match value {
        Value::ABSENT => absent.push((op, step)),
        value => nulls += usize::from(value == Value::NULL),
    });
    (absent, nulls)
}

/// What a read returns if nothing is there.
pub(crate) fn empty(history: &History, initial: &[Datum]) -> Datum {
    // Recorders leave out zeros as they do nulls.
    let initial = initial.first().cloned().or_else(|| history.values().get(history.default_initial()));
    let zero = initial.filter(|initial| [Datum::Int(0), Datum::text("")].contains(initial));
    match zero {
        Some(zero) => zero,
        None if history.has(Function::Inc) => Datum::Int(0),
        None if history.has(Function::Add) => Datum::List(Vec::new()),
        None => Datum::Null,
    }
}

pub(crate) fn fill(mut history: History, absent: &[(OpId, usize)], initial: &[Datum]) -> History {
    let empty = empty(&history, initial);
    for &(op, step) in absent {
        history = match history.function(op) {
            Function::Contains => history.with_answer(op, false),
            Function::Read | Function::Txn => history.with_step(op, step, &empty),
            _ => history.with_step(op, step, &Datum::Null),
        };
    }
    history
}

/// Visits the results that may be nothing, each with its operation and step. A no counts as null.
fn for_each_result(
    history: &History,
    ops: impl Iterator<Item = OpId>,
    mut visit: impl FnMut(OpId, usize, Value),
) {
    let definition = history.declared_spec().and_then(SpecKind::named).and_then(SpecKind::definition);
    let calls = definition.iter().flat_map(|definition| definition.calls());
    let reads = calls.filter(|call| matches!(call.returns, Returns::Value | Returns::Versioned));
    let reads: Vec<Value> = reads.filter_map(|call| history.values().find(&Datum::text(call.name))).collect();

    for op in ops.filter(|&op| history.outcome(op) == Outcome::Ok) {
        match history.function(op) {
            Function::Read | Function::Dequeue | Function::Pop | Function::Poll | Function::Txn => {
                let steps = history.micros(op).enumerate().filter(|(_, step)| step.function.returns_value());
                steps.for_each(|(at, step)| visit(op, at, step.value));
            }
            Function::Contains if history.answer(op) != Some(true) => {
                visit(op, 0, history.answer(op).map_or(Value::ABSENT, |_| Value::NULL));
            }
            Function::Call if reads.contains(&history.micro(op).value) => {
                history.micros(op).skip(RESULT).for_each(|result| visit(op, RESULT, result.value));
            }
            _ => {}
        }
    }
}
