//! Counts anomalies: all of them for a profile, and for a check those of its models and its bounds.

mod safeguards;

use crate::pipeline::{Case, Detail, Pipeline, Question};
use crate::{caught, clock_error, times};
use tribunal_base::threads::beside;
use tribunal_checker::advice::{Message, Remedy, Setting, say};
use tribunal_checker::anomalies::{self, Request};
use tribunal_checker::engine::{COLUMNS, Options};
use tribunal_checker::history::{Function, History, OpId};
use tribunal_checker::limits::Stop;
use tribunal_checker::model::versions::name_sources;
use tribunal_checker::model::{Guarantees, Model};
use tribunal_checker::spec::SpecKind;
use tribunal_explain::notation::{who, words};
use tribunal_report::{Anomalies, AnomalyKind, CheckResult, Note, Severity, VerdictKind, WarningKind, rates};

/// Fewer operations are counted before another thread has woken up.
const LONG: usize = 1 << 14;

const GUARANTEES: [(Guarantees, AnomalyKind); 4] = [
    (Guarantees::READ_YOUR_WRITES, AnomalyKind::ReadYourWrites),
    (Guarantees::MONOTONIC_READS, AnomalyKind::MonotonicReads),
    (Guarantees::MONOTONIC_WRITES, AnomalyKind::MonotonicWrites),
    (Guarantees::WRITES_FOLLOW_READS, AnomalyKind::WritesFollowReads),
];

impl Pipeline {
    fn is_measured(&self) -> bool {
        self.counts_anomalies && !self.are_registers_encoded
    }

    /// Makes the results of a profile, and counts all anomalies. In a long history, another thread counts meanwhile.
    pub(crate) fn with_all_counts(
        &self,
        case: Case<'_>,
        profile: impl FnOnce() -> Vec<CheckResult>,
    ) -> (Vec<CheckResult>, Option<Anomalies>) {
        if !self.is_measured() {
            return (profile(), None);
        }
        if case.history.len() < LONG {
            return (profile(), self.count(case, Request::FULL));
        }

        let ((limits, _guard), history) = (case.supervisor.begin(), case.history);
        let options = &Options { spec: self.reader.spec(), settle: 0, limits };
        let (results, counted) =
            beside(profile, || caught(|| anomalies::count(history, Request::FULL, options)));
        (results, completed(counted, case, Request::FULL))
    }

    /// Explains a result. In a long history, another thread finds the sources of the reads for its counts meanwhile.
    pub(crate) fn explain_beside_counts(&self, result: &mut CheckResult, case: Case<'_>, looks: i64) {
        let history = case.history;
        let is_of_registers = result.spec == Some(SpecKind::Register) && history.len() >= LONG;
        if is_of_registers && self.is_measured() && !self.kinds_to_show(result, history).is_empty() {
            beside(|| self.explain(result, case, looks), || anomalies::prepare(history));
        } else {
            self.explain(result, case, looks);
        }
    }

    /// Adds the counts to the results of one history. A profile brings [its own](Self::with_all_counts).
    pub(crate) fn measure(&self, results: &mut [CheckResult], of_profile: Option<Anomalies>, case: Case<'_>) {
        if !self.is_measured() || results.iter().all(|result| result.status.kind() == VerdictKind::Error) {
            return;
        }

        let mut bounds = self.bounds_for(case.name);
        bounds.sort_by_key(|bound| bound.kind());
        if let Question::Models(_) = self.question {
            self.measure_models(results, case, &Vec::from_iter(bounds.iter().map(|bound| bound.kind())));
        } else if let Some(all) = of_profile {
            self.measure_profile(results, all, case);
        }

        #[cfg(feature = "formats")]
        self.question_bounds(&bounds, results, case);

        let Some(anomalies) = results.iter().find_map(|result| result.anomalies.as_deref()) else {
            return;
        };
        let by_kind = bounds.chunk_by(|one, next| one.kind() == next.kind());
        let warnings =
            Vec::from_iter(by_kind.flat_map(|bounds| self.safeguards(bounds, anomalies, results, case)));
        for result in results.iter_mut().filter(|result| self.answers_for_bounds(result, case)) {
            warnings.iter().for_each(|warning| add_note(result, warning.clone()));
        }
    }

    /// Whether a result gets the warnings about bounds. In a profile, those of a required model fail the job.
    fn answers_for_bounds(&self, result: &CheckResult, case: Case<'_>) -> bool {
        result.anomalies.is_some() || result.standing.is_some() && self.asks_for(case.name, result.model)
    }

    /// Warns of bounds that rest on an assumption. If one is exceeded only for that reason, its kind has no count.
    #[cfg(feature = "formats")]
    fn question_bounds(&self, bounds: &[&crate::Bound], results: &mut [CheckResult], case: Case<'_>) {
        for bound in bounds {
            let Some(anomalies) = results.iter().find_map(|result| result.anomalies.as_deref()) else {
                return;
            };
            let questioned = self.question_bound(bound, anomalies, case);

            for result in &mut *results {
                let is_warned = self.answers_for_bounds(result, case);
                match (&questioned, &mut result.anomalies) {
                    (Ok(warnings), _) if is_warned => {
                        warnings.iter().for_each(|warning| add_note(result, warning.clone()));
                    }
                    (Err(question), Some(anomalies)) => {
                        let others =
                            Vec::from_iter(AnomalyKind::ALL.into_iter().filter(|&kind| kind != bound.kind()));
                        **anomalies = only(std::mem::take(anomalies), &others);
                        anomalies.leave_unmeasured(bound.kind(), question);
                    }
                    _ => {}
                }
            }
        }
    }

    fn measure_profile(&self, results: &mut [CheckResult], all: Anomalies, case: Case<'_>) {
        // A required model warns as its check would.
        for result in results.iter_mut().filter(|result| self.asks_for(case.name, result.model)) {
            if result.status.kind() == VerdictKind::Consistent {
                result.notes.extend(warning(&all, &self.kinds_to_show(result, case.history), case.history));
            }
        }

        let at = results.iter().position(|result| result.model == Model::Linearizable).unwrap_or(0);
        results[at].anomalies = Some(Box::new(all));
    }

    fn measure_models(&self, results: &mut [CheckResult], case: Case<'_>, bounded: &[AnomalyKind]) {
        let only_names = bounded.is_empty() && case.supervisor.only_names(Severity::Failing);
        let own = Vec::from_iter(results.iter().map(|result| match result.status.kind() {
            VerdictKind::Violated if only_names => Vec::new(),
            _ => self.kinds_to_show(result, case.history),
        }));
        let mut kinds = AnomalyKind::ALL.to_vec();
        kinds.retain(|kind| bounded.contains(kind) || own.iter().any(|own| own.contains(kind)));

        let request = Request { kinds: &kinds, is_detailed: false, is_brief: bounded.is_empty() };
        let Some(all) = (!kinds.is_empty()).then(|| self.count(case, request)).flatten() else { return };

        for (result, own) in results.iter_mut().zip(own) {
            let line = match result.status.kind() {
                VerdictKind::Consistent => warning(&all, &own, case.history),
                _ => rates::sentence(&all, &own, case.history).map(|text| Note::Anomalies(text.into())),
            };
            if line.is_none() && bounded.is_empty() {
                continue;
            }

            // A result does not depend on the other models of its check.
            result.anomalies = Some(Box::new(only(all.clone(), &[&own, bounded].concat())));
            if let Some(line) = line {
                add_note(result, line);
                continue;
            }

            let uncounted = rates::uncounted(&all).map(|text| Note::warn(WarningKind::UncountedReads, text));
            for note in uncounted.into_iter().chain(rates::lower_bounds(&all).map(Note::info)) {
                add_note(result, note);
            }
        }
    }

    /// The kinds for the line of a result. Most passes have none, and so cost nothing.
    fn kinds_to_show(&self, result: &CheckResult, history: &History) -> Vec<AnomalyKind> {
        let is_of_sessions = matches!(result.model, Model::Session(_));
        let is_shown = match result.status.kind() {
            // The verdict rests on the order in the logs of replicas, which the counts do not know.
            _ if is_of_sessions && !history.logs().is_empty() => false,
            VerdictKind::Violated => self.detail != Detail::Verdicts && !self.ends_at_violation,
            // That procedure has shown that the history is linearizable.
            VerdictKind::Consistent => {
                is_of_sessions && result.method != Some(COLUMNS) && !are_writes_ordered(history, result.model)
            }
            _ => false,
        };
        if is_shown { kinds_of(result.model) } else { Vec::new() }
    }

    pub(crate) fn count(&self, case: Case<'_>, request: Request<'_>) -> Option<Anomalies> {
        let (limits, _guard) = case.supervisor.begin();
        let options = Options { spec: self.reader.spec(), settle: 0, limits };
        completed(caught(|| anomalies::count(case.history, request, &options)), case, request)
    }
}

/// The counts, or the reason why there are none.
fn completed(
    counted: Result<Option<(Anomalies, Option<Stop>)>, String>,
    case: Case<'_>,
    request: Request<'_>,
) -> Option<Anomalies> {
    let (mut anomalies, failure) = match counted {
        Ok(counted) => {
            let (anomalies, stop) = counted?;
            (anomalies, stop.map(|stop| rates::stopped(case.supervisor.cause(stop))))
        }
        Err(fault) => (Anomalies::default(), Some(fault)),
    };

    if !times::are_measured(case.history) {
        mark_as_made_up(&mut anomalies);
    }

    // Real time orders the writes for every kind.
    if let Some(reason) =
        failure.map(Message::new).or_else(|| clock_error::refusal(case.history, Model::Linearizable))
    {
        anomalies = only(anomalies, &[]);
        request.kinds.iter().for_each(|&kind| anomalies.leave_unmeasured(kind, &reason));
    }
    Some(anomalies)
}

/// Whether a pass has kept the store's own order of the successful writes, so that it cannot have reordered any.
fn are_writes_ordered(history: &History, model: Model) -> bool {
    let lacks_version =
        |op| history.effect(op).certain && history.effect(op).left.is_some() && history.version(op).is_none();
    name_sources(history, model) && !history.ops().any(lacks_version)
}

/// Keeps the lengths of time from people. Programs still get the staleness.
fn mark_as_made_up(anomalies: &mut Anomalies) {
    if let Some(staleness) = &mut anomalies.staleness {
        staleness.made_up = true;
    }
    if anomalies.breakdown.is_timed {
        anomalies.breakdown = Default::default();
    }
}

/// The kinds that belong to a model.
fn kinds_of(model: Model) -> Vec<AnomalyKind> {
    match model {
        Model::Strict | Model::Linearizable | Model::KAtomic(_) | Model::DeltaAtomic(_) => {
            vec![AnomalyKind::Stale]
        }
        Model::Sequential | Model::Causal | Model::CausalWeak | Model::CausalConvergent => {
            vec![AnomalyKind::Causal]
        }
        Model::Fifo => {
            vec![AnomalyKind::ReadYourWrites, AnomalyKind::MonotonicReads, AnomalyKind::MonotonicWrites]
        }
        Model::Session(set) => GUARANTEES.iter().filter(|one| set.contains(one.0)).map(|one| one.1).collect(),
        _ => Vec::new(),
    }
}

/// The line of a pass, if it has anomalies of these kinds.
fn warning(anomalies: &Anomalies, kinds: &[AnomalyKind], history: &History) -> Option<Note> {
    let firsts = kinds.iter().filter_map(|kind| anomalies.first.get(kind).copied().map(OpId));
    let first = firsts.min_by_key(|&op| (history.start(op), op))?;
    let place = history.place(first).unwrap_or_else(|| format!("operation {first}"));

    let cause = say(rates::sentence(anomalies, kinds, history)?)
        + "; the model allows that, but "
        + Setting::AT_MOST
        + format!(" can forbid it; the first is {} ({place})", words(history, first));
    let mut message = Message::new(cause).with(set_up_advice(anomalies, kinds, history));
    if !times::is_figure(history) {
        message =
            message.help("recorded versions would show whether the store reordered these writes or lost one");
    }
    Some(Note::AllowedAnomalies(message))
}

/// After its own write, a client may read another one's, but not the initial value. Many tests write that.
fn set_up_advice(anomalies: &Anomalies, kinds: &[AnomalyKind], history: &History) -> Option<Remedy> {
    let kind = AnomalyKind::ReadYourWrites;
    let read = OpId(*anomalies.first.get(&kind).filter(|_| kinds.contains(&kind))?);
    let seen = history.micros(read).next()?;

    let written = |op: OpId| history.micros(op).next().filter(|micro| micro.key() == seen.key());
    let writes = history.ops().filter(|&op| history.function(op) == Function::Write && written(op).is_some());
    let earliest = writes.min_by_key(|&op| (history.start(op), op))?;
    (written(earliest)?.value == seen.value).then(|| {
        let writer = who(history, earliest);
        let action =
            format!("if {writer} only set the store up, leave its writes out and give their value with ");
        Remedy::new(say(action) + Setting::INITIAL)
    })
}

/// The counts of some kinds, without a breakdown.
fn only(mut anomalies: Anomalies, kinds: &[AnomalyKind]) -> Anomalies {
    anomalies.counts.retain(|kind, _| kinds.contains(kind));
    anomalies.unmeasured.retain(|kind, _| kinds.contains(kind));
    anomalies.first.retain(|kind, _| kinds.contains(kind));
    anomalies.staleness.take_if(|_| !kinds.contains(&AnomalyKind::Stale));
    anomalies.breakdown = Default::default();
    anomalies
}

/// A retry brings earlier results here again.
fn add_note(result: &mut CheckResult, note: Note) {
    if !result.notes.contains(&note) {
        result.notes.push(note);
    }
}
