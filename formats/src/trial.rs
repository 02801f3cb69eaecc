//! The history of another reading.

mod rebuilt;
mod runs;
mod siblings;
mod violations;
mod warnings;

use crate::assumption::{ALL_LINES, Alternative, AssumptionKind, Assumptions, Method};
use crate::inspection::Inspection;
use crate::language::risk::Risk;
use crate::mapping::Hint;
use crate::{absent, numerals};
use rustc_hash::FxHashSet;
use tribunal_history::advice::Remedy;
use tribunal_history::history::{Function, History, OpId, Value};
use tribunal_history::spec::SpecKind;

/// At most this many fields are tried as times.
const CLOCKS: usize = 4;

impl Alternative {
    /// The history under this reading. `None` if it cannot be read so. `checked` is the data type of the verdict in question.
    pub fn read(&self, history: &History, checked: Option<SpecKind>) -> Option<History> {
        let records = Assumptions::of(history).and_then(|assumptions| assumptions.records.get());
        let entries = self.unabridged.as_deref().unwrap_or(&self.hint.mapping);
        let replay = || records?.read(&ALL_LINES, entries).history.ok();

        let other = match &self.method {
            Method::Records(known) => {
                return Some(with_initial_of(history, known.get_or_init(replay).clone()?));
            }
            Method::InOrder(order, known) => {
                let other = known.get_or_init(|| records?.read_in(*order).history.ok());
                return Some(with_initial_of(history, other.clone()?));
            }
            // The times of statements are not in their transactions.
            Method::Role(_) if self.risk == Risk::LosesTimes && records.is_some() => replay()?,
            Method::Role(role) => rebuilt::with_role(history, role)?.history.ok()?,
            Method::Outcomes(changes) => {
                let other = rebuilt::with_outcomes(history, changes)?.history.ok()?;
                if other.len() == history.len() { other.with_doubts_of(history) } else { other }
            }
            Method::Refused(ops) => with_failed(history, ops),
            Method::NoEffect(ops) if history.log().is_some() || history.stream().is_some() => {
                with_failed(history, ops)
            }
            Method::NoEffect(ops) => history.supposing(ops.iter().map(|&op| (op, Some(false)))),
            Method::Timeouts(changes) => violations::with_timeouts(history, changes)?,
            Method::Versions(versions, ranks) => history
                .clone()
                .with_versions(versions.iter().copied(), true)
                .with_version_ranks(ranks.clone()),
            Method::NoLevels => history.clone().with_levels([]),
            Method::Expiry if checked == Some(SpecKind::Register) => {
                with_failed(history, &may_find_expired(history))
            }
            // In other data types, any result may come from an expiry.
            Method::Expiry => history.subset(&[], &[]),
            Method::Nothing { steps, .. } => absent::fill(history.clone(), steps, &[]),
            Method::NumeralsApart => numerals::apart(history.clone()),
            Method::ByClock => history.by_clock(),
            Method::Like(other) => history.ordered_like(other)?,
            Method::Detached(ops) => rebuilt::with_detached(history, ops)?.history.ok()?,
            Method::Reversed(ties) => rebuilt::with_reversed(history, ties)?.history.ok()?,
            Method::Unit | Method::Runs(_) | Method::DataType { functions: [], is_reversed: false, .. } => {
                history.clone()
            }
            &Method::DataType { spec, functions, is_reversed } => {
                rebuilt::as_type(history, spec, functions, is_reversed)?.history.ok()?
            }
        };
        let is_retimed =
            self.risk == Risk::LosesTimes || matches!(self.method, Method::ByClock | Method::Like(_));
        let other = other.with_facts_of(history, |field| rebuilt::is_restored(field, is_retimed));
        Some(other.with_time_unit(self.hint.mapping.units.start))
    }

    /// The parts of the history that this reading has [made](Self::read), if they are to be checked one by one.
    pub fn runs(&self, history: &History) -> Option<Vec<History>> {
        if let Method::Runs(firsts) = &self.method { Some(runs::split(history, firsts)) } else { None }
    }

    /// For the role of an unused field: what it makes of a part of the history, whose operations are
    /// ascending.
    pub fn read_part(&self, part: &History, ops: &[OpId]) -> Option<History> {
        let other = match &self.method {
            Method::Role(role) if self.risk != Risk::LosesTimes => {
                rebuilt::with_role(part, &role.within(ops))?.history.ok()?
            }
            Method::Refused(refused) => {
                let refused = refused.iter().filter_map(|op| ops.binary_search(op).ok());
                with_failed(part, &Vec::from_iter(refused.map(OpId::from_index)))
            }
            _ => return None,
        };
        Some(other.with_facts_of(part, |field| rebuilt::is_restored(field, false)))
    }

    /// Whether it gives all reads other results, so that nothing was checked as it was recorded.
    pub fn replaces_results(&self) -> bool {
        matches!(&self.method, Method::Role(role) if role.replaces_results)
    }

    /// The data type to check that history as. `asked` is the one that the user has named.
    pub fn spec(&self, asked: Option<SpecKind>, checked: Option<SpecKind>) -> Option<SpecKind> {
        match self.method {
            Method::DataType { spec, .. } => Some(spec),
            Method::Records(_) | Method::Role(_) | Method::Outcomes(_) | Method::Timeouts(_) => {
                asked.filter(|_| self.hint.mapping.spec.is_none())
            }

            _ => checked,
        }
    }

    /// For a history without times: the entries for the unused fields that may be its times.
    pub fn entries_for_times(history: &History) -> Vec<Remedy> {
        Hint::offer(&[], &hints_for_times(history))
    }

    /// For a history without clients: the entries for the unused fields that may name them.
    pub fn entries_for_clients(history: &History) -> Vec<Remedy> {
        Hint::offer(&[], Assumptions::of(history).into_iter().flat_map(|known| &known.clients))
    }
}

impl Inspection {
    /// The text of its mapping, with a comment for each open question. The entries for times are tried first.
    pub fn draft(&self) -> Option<String> {
        self.draft_with(hints_for_times)
    }
}

/// The readings that give a history without times some.
fn hints_for_times(history: &History) -> Vec<Hint> {
    let Some(assumptions) = Assumptions::of(history) else { return Vec::new() };

    // If an operation has two lines, the time of one line is not that of the operation.
    if let Some(doubt) = assumptions.list.iter().find(|doubt| doubt.kind == AssumptionKind::TwoLines) {
        return doubt.others.iter().map(|other| other.hint.clone()).collect();
    }

    let clocks = assumptions.alternatives().filter(|other| other.risk == Risk::LosesTimes).take(CLOCKS);
    let timed = clocks.filter(|other| other.read(history, None).is_some_and(|other| other.is_timed()));
    timed.map(|other| other.hint.clone()).collect()
}

/// Some formats infer the initial value after the records are read.
fn with_initial_of(history: &History, other: History) -> History {
    let is_unset = history.default_initial() == Value::NULL && other.default_initial() == Value::NULL;
    match history.values().get(history.default_initial()) {
        Some(initial) if !is_unset => other.with_initial(&initial),
        _ => other,
    }
}

/// The operations on registers whose results an expiry could explain: those that found nothing, or not what they expected. A cas from
/// nothing also writes, so the reads of its value go with it.
fn may_find_expired(history: &History) -> Vec<OpId> {
    let finds_nothing = |op: OpId| {
        let first = history.micros(op).next();
        first.is_some_and(|first| first.function == Function::Read && first.value == Value::NULL)
    };
    let written = history.ops().filter(|&op| finds_nothing(op)).flat_map(|op| history.micros(op).skip(1));
    let written: FxHashSet<_> = written.map(|write| (write.key(), write.value)).collect();
    let depends = |op: OpId| history.micros(op).any(|micro| written.contains(&(micro.key(), micro.value)));

    history
        .ops()
        .filter(|&op| finds_nothing(op) || history.answer(op) == Some(false) || depends(op))
        .collect()
}

fn with_failed(history: &History, failed: &[OpId]) -> History {
    // The operations on a log or a stream only stand for its records.
    let numbers = failed.iter().map(|op| op.index());
    if let Some(log) = history.log() {
        return history.clone().with_log(log.with_failed(numbers).into());
    }
    if let Some(stream) = history.stream() {
        return history.clone().with_stream(stream.with_failed(numbers).into());
    }

    history.clone().with_failed(failed)
}
