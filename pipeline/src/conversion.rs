//! Whether a history keeps its verdicts and its doubts when it is written in a format.
//!
//! The writer says which fields it leaves out. This module says which of those a result can depend on.

use crate::pipeline::{Case, Pipeline};
use crate::supervisor::allowance_for;
use crate::{RecorderFacts, conclusion};
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::history::{Function, History, HistoryField};
use tribunal_checker::isolation::has_transactions;
use tribunal_checker::model::{Model, implied};
use tribunal_checker::spec::infer;
use tribunal_formats::{Assumption, Format, dropped_fields};
use tribunal_report::{CORE, CheckStatus, Note, WarningKind};

impl Pipeline {
    /// Why a check of the written history could have another result, if it could.
    pub fn loss_in(&self, format: Format, case: Case<'_>) -> Option<Message> {
        let refusal = |cause: Message| cause.after(format!("{} cannot hold this history: ", format.name()));
        // The parser's own warnings are about input that is in no field.
        if let Some(doubt) = case.notes.iter().map(Note::from).find(is_about_input) {
            return Some(refusal(doubt.message()));
        }
        dropped_fields(case.history, format)
            .into_iter()
            .find_map(|field| self.need_for(field, case))
            .map(refusal)
    }

    fn need_for(&self, field: HistoryField, case: Case<'_>) -> Option<Message> {
        use HistoryField::*;
        let history = case.history;
        let in_jsonl = |cause: &str| Some(Message::new(cause.to_owned()).help("write jsonl instead"));
        let has_field = || in_jsonl(&format!("it has {}", field.words()));

        match field {
            Doubts => self.open_question(case),
            Spec if infer(history) == infer(&history.clone().without_spec()) => None,
            Spec => in_jsonl("its operations do not show their data type"),
            RunSettings => in_jsonl(&conclusion::read(history).first()?.message.to_string()),
            Annotations => RecorderFacts::of(history)
                .warnings()
                .first()
                .map(|doubt| doubt.message().help("write jsonl instead")),
            Replicas if !has_moving_client(history) => None,
            TimeUnit | TimeNotation if history.ticks_per_second().is_none() => None,
            TimeUnit | TimeNotation => in_jsonl("its times have a unit"),
            Lanes if history.lanes().is_empty() => None,
            Skew => Some(
                Message::new("it has a clock error")
                    .help(say("give ") + Setting::CLOCK_ERROR + " to the check instead"),
            ),
            // The output says that its times only count the events, so nothing is measured in them.
            EventTimes | CountsEvents => None,
            // Only reports and the verifier use these.
            Name | Original | Sources | Retries | LineNumbers | Resolution | MadeUp | Hints => None,
            // The output has the calls and the transactions, and the user has the spec.
            CustomType | Protocol => None,
            Replicas | Lanes | NoClients | Excerpt | SparseVersions | SupposedVersions | RankedVersions
            | RankedFences | Store | Offsets | Stream | Initial | InitialOf | Guards | VersionOrders
            | LogicalTimes | Results | Deadlines | LeaseEnds | Levels | Versions | SettledVersions
            | Impossibilities | Deletes | Drains | CutOff | Crashes | ReplicaLogs | SessionOrder => {
                has_field()
            }
        }
    }

    /// What a check would say about an assumption of the parser. The output has only the interpretation that was taken.
    fn open_question(&self, case: Case<'_>) -> Option<Message> {
        let assumptions = Assumption::all(case.history);
        if assumptions.iter().all(|assumption| assumption.others.is_empty()) {
            return None;
        }

        // Under a model that holds in every interpretation, the weaker ones hold too.
        let mut holding: Vec<Model> = Vec::new();
        for model in main_models(case.history) {
            if holding.iter().any(|stronger| implies(*stronger, model, case.history)) {
                continue;
            }
            let mut result = allowance_for(case.history.len()).during(|| self.decide(case, model));
            match result.status {
                CheckStatus::Consistent(_) => holding.push(model),
                CheckStatus::Violated(_) => {}
                CheckStatus::Unknown { .. } => match assumptions.iter().find_map(|one| untried(one, model)) {
                    Some(question) => return Some(question),
                    None => continue,
                },
                CheckStatus::Error { .. } | CheckStatus::Inapplicable { .. } => continue,
            }

            if let Err(CheckStatus::Error { message, .. }) = self.confirm(&mut result, case) {
                return Some(message);
            }
            if let Some(doubt) = result.notes.iter().find(|note| is_about_input(note)) {
                return Some(doubt.message());
            }
        }
        None
    }
}

/// The core models and `eventual`, and the isolation levels for transactions. Stronger ones come first.
fn main_models(history: &History) -> impl Iterator<Item = Model> {
    let has_levels = has_transactions(history) || history.has(Function::Transfer);
    CORE.into_iter().chain([Model::Eventual]).chain(Model::levels().filter(move |_| has_levels))
}

fn implies(stronger: Model, weaker: Model, history: &History) -> bool {
    match (stronger, weaker) {
        (Model::Isolation(stronger), Model::Isolation(weaker)) => stronger.implies(weaker),
        _ => implied(stronger, |condition| condition.holds(history)).contains(&weaker),
    }
}

/// The question about an assumption that could hide a violation of a model without a verdict.
fn untried(assumption: &Assumption, model: Model) -> Option<Message> {
    let other = assumption.others.iter().find(|other| other.concerns(false, Some(model)))?;
    let cause = format!("whether {model} holds may depend on what {} means", assumption.subject);
    Some(Message::new(cause).with(assumption.entries([other])))
}

fn is_about_input(note: &Note) -> bool {
    matches!(note.warning_kind(), Some(WarningKind::Assumption | WarningKind::UnusedInput))
}

/// Whether a process uses several replicas. Otherwise its name stands for its replica.
fn has_moving_client(history: &History) -> bool {
    let mut replicas = vec![None; history.process_count()];
    history.ops().any(|op| {
        *replicas[history.process(op).index()].get_or_insert(history.replica(op)) != history.replica(op)
    })
}
