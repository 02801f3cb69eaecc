//! Every model's verdict on one history.
//!
//! Models are checked cheapest first. A verdict that follows from the lattice is not computed again: a history that satisfies a
//! model satisfies all weaker ones, and a history that violates a model violates all stronger ones. If evidence for such a
//! verdict is requested, it is converted from the evidence of the model that was checked ([`weaken`](super::weaken)).
//!
//! A model that is hard for this history waits for the next of the [`rounds`].

mod rounds;

pub use rounds::ProfileBudget;

use super::check::applies;
use super::judgement::{CheckError, Judgement, Options};
use super::weaken::weaken;
use crate::evidence::Certificate;
use crate::history::History;
use crate::isolation::{has_transactions, level_of, meant_by};
use crate::model::{Guarantees, Model};
use crate::problem::contains::Lattice;
use crate::problem::crashes;
use crate::sort;
use crate::spec::replicated;
use crate::verdict::{Decision, Unknown};
use std::time::{Duration, Instant};

/// What a profile says of one model.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProfileVerdict {
    /// The history satisfies it.
    Holds,
    /// It does not.
    Breaks,
    /// A limit was reached first.
    Unknown(Unknown),
    /// The model does not apply, for this reason.
    Inapplicable(CheckError),
}

/// One model's entry.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Entry {
    /// The model.
    pub model: Model,
    /// The answer.
    pub answer: ProfileVerdict,
    /// The model from whose verdict this one follows, if this model was not checked itself.
    pub because: Option<Model>,
    /// The result with its evidence, if the model was checked.
    pub judgement: Option<Judgement>,
    /// How long that took.
    pub elapsed: Duration,
}

/// The models' verdicts on one history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Profile {
    /// In the order of [`Model::NAMED`], then of [`Model::RECOVERY`], then the other models that were asked for.
    pub entries: Vec<Entry>,
    /// The strongest models that hold: no other model that holds implies them. Those that had nothing to check are left out.
    pub strongest: Vec<Model>,
    /// The weakest models that are violated: they imply no other violated model.
    pub weakest: Vec<Model>,
}

/// Checks a model. It is also told the other models that have proved hard and are still open.
type JudgeBeside<'a> = dyn FnMut(Model, &[Model]) -> Result<Judgement, CheckError> + 'a;

/// The order of the checks: linear procedures, then polynomial ones, then searches. At equal cost, the model that implies more
/// comes first.
const ORDER: &[Model] = &[
    Model::Eventual,
    Model::CausalConvergent,
    Model::CausalWeak,
    Model::Cache,
    Model::Session(Guarantees::ALL),
    Model::Session(Guarantees::MONOTONIC_READS),
    Model::Session(Guarantees::MONOTONIC_WRITES),
    Model::Session(Guarantees::READ_YOUR_WRITES),
    Model::Session(Guarantees::WRITES_FOLLOW_READS),
    Model::Strict,
    Model::Linearizable,
    Model::Regular,
    Model::Safe,
    Model::KAtomic(None),
    Model::DeltaAtomic(None),
    Model::Causal,
    Model::Fifo,
    Model::Slow,
    Model::Sequential,
    Model::Processor,
    Model::Weak,
    Model::Release,
    Model::Entry,
];

/// From this length on, a pass over the history costs more than anything else. So the models come first that settle most others:
/// linearizable and sequential if they hold, and causal-convergent either way.
const LONG: usize = 10_000;
const FIRST_IF_LONG: &[Model] = &[Model::Linearizable, Model::CausalConvergent, Model::Sequential];

/// Whether a profile should check a model only briefly. A hard counter is hard for nine weak models, so only those that were `asked`
/// for get their whole budget.
#[must_use]
pub fn is_aside(history: &History, model: Model, asked: &[Model], options: &Options) -> bool {
    model.is_replicated()
        && !asked.contains(&model)
        && applies(history, model, options).is_ok_and(|spec| replicated::applies(model, spec))
}

/// Checks a history against every named model, against the crash models if it records crashes, and against `others` (sets of
/// guarantees).
///
/// `judge` checks each model, so the caller can give each one its own limits. It is asked up to three times for a hard model. A model
/// that uses up its budget is left unknown, with [`Stop::Budget`](crate::limits::Stop::Budget).
///
/// # Errors
/// If the history does not fit its data type.
pub fn profile(
    history: &History,
    others: &[Model],
    options: &Options,
    budget: Option<ProfileBudget<'_>>,
    judge: &mut JudgeBeside<'_>,
) -> Result<Profile, CheckError> {
    let lattice = Lattice::of(history);
    // For transactions, check the strongest level first. Most histories satisfy it, and so all others.
    let transactions = has_transactions(history);
    let levels = Model::levels().filter(|_| transactions);
    // The crash models are shown only if there was a crash.
    let crashed = crashes::are_there(history);
    let recovery = Model::RECOVERY.iter().copied().filter(|_| crashed);
    let first = if history.len() >= LONG { FIRST_IF_LONG } else { &[] };
    let named = first
        .iter()
        .chain(ORDER)
        .copied()
        .filter(|&model| !history.is_protocol() && model.on(history) == model);
    // A log that no promise fits must not pass in silence.
    let nothing =
        (history.is_protocol() && Model::promises(history).next().is_none()).then_some(Model::Linearizable);
    let rest = Model::promises(history).chain(others.iter().map(|model| model.on(history))).chain(nothing);
    let models = levels.chain(named).chain(recovery).chain(rest).collect();
    let mut entries = rounds::entries(history, models, (options, &lattice), budget, judge)?;
    let named = Model::NAMED.iter().chain(Model::RECOVERY).copied();
    let all: Vec<Model> = named.chain(Model::levels()).collect();
    let place = |model: Model| all.iter().position(|&named| model == named).unwrap_or(usize::MAX);
    sort::by(&mut entries, |a, b| place(a.model).cmp(&place(b.model)));
    let with = |answer: &ProfileVerdict| -> Vec<Model> {
        let named = entries.iter().filter(|entry| entry.answer == *answer).map(|entry| entry.model);
        // For transactions the older model names add nothing.
        named
            .filter(|model| !transactions || matches!(model, Model::Isolation(_) | Model::Protocol(_)))
            .collect()
    };
    let (holding, breaking) = (with(&ProfileVerdict::Holds), with(&ProfileVerdict::Breaks));
    // Promises are cheap, so each was checked by itself, with evidence of its own.
    let implies = |stronger, weaker| match (stronger, weaker) {
        (Model::Protocol(stronger), Model::Protocol(weaker)) => stronger.imply(weaker),
        _ => lattice.implies(stronger, weaker),
    };
    // On some histories two models mean the same. Then neither hides the other.
    let is_stronger = |stronger, weaker| implies(stronger, weaker) && !implies(weaker, stronger);
    let implied_by_holding = |model: &Model| holding.iter().any(|&other| is_stronger(other, *model));
    let implies_breaking = |model: &Model| breaking.iter().any(|&other| is_stronger(*model, other));
    let strongest = holding.iter().copied().filter(|model| !implied_by_holding(model)).collect();
    let weakest = breaking.iter().copied().filter(|model| !implies_breaking(model)).collect();
    Ok(Profile { entries, strongest, weakest })
}

/// The entry of a model whose verdict follows from one that has been checked.
fn implied(model: Model, entries: &[Entry], lattice: &Lattice) -> Option<Entry> {
    let known =
        entries.iter().filter(|known| known.judgement.is_some()).find(|known| match known.answer {
            ProfileVerdict::Holds => lattice.implies(known.model, model),
            ProfileVerdict::Breaks => lattice.implies(model, known.model),
            _ => false,
        })?;
    let (answer, because) = (known.answer.clone(), Some(known.model));
    Some(Entry { model, answer, because, judgement: None, elapsed: Duration::ZERO })
}

/// Whether a model is an older name of a level.
fn is_name_of(history: &History, model: Model, level: Model, lattice: &Lattice) -> bool {
    // A model with one order of everything may check things that a level sets aside.
    level != model
        && replicated::as_operations(history, model).is_none()
        && meant_by(history, model).map(Model::Isolation) == Some(level)
        && (level_of(history, model).is_some() || lattice.fingerprint(model) == lattice.fingerprint(level))
}

/// The entry of an older model that means the same as a level that has been checked.
fn same(history: &History, model: Model, entries: &[Entry], lattice: &Lattice) -> Option<Entry> {
    let level = Model::Isolation(meant_by(history, model)?);
    let entry = entries.iter().find(|entry| entry.model == level)?;
    if !is_name_of(history, model, level, lattice) {
        return None;
    }
    let because = entry
        .because
        .or(Some(level))
        .filter(|_| matches!(entry.answer, ProfileVerdict::Holds | ProfileVerdict::Breaks));
    Some(Entry { model, because, judgement: None, elapsed: Duration::ZERO, ..entry.clone() })
}

impl Profile {
    /// The entry of a model.
    #[must_use]
    pub fn entry(&self, model: Model) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.model == model)
    }

    /// Evidence for a model's verdict. If the verdict follows from another model, that model's evidence is used. A witness is
    /// converted into one of the weaker model. A refutation is returned unchanged, and
    /// [`verify`](crate::certificate::verify::verify) must decide whether it also refutes the stronger model.
    #[must_use]
    pub fn evidence(&self, history: &History, model: Model) -> Option<Certificate> {
        let entry = self.entry(model)?;
        let source = entry.because.map_or(Some(entry), |because| self.entry(because))?;
        let judgement = source.judgement.as_ref()?;
        match &judgement.verdict {
            Decision::Consistent(witness) if source.model == model => {
                Some(Certificate::Witness(witness.clone()))
            }
            // On sets, lists and counters, the verifier accepts the witness of a stronger model as it is.
            Decision::Consistent(witness) if replicated::applies(model, judgement.spec) => {
                Some(Certificate::Witness(witness.clone()))
            }
            Decision::Consistent(witness) => {
                let operations = replicated::as_operations(history, model);
                weaken(operations.as_ref().unwrap_or(history), witness, source.model, model)
                    .map(Certificate::Witness)
            }
            Decision::Violated(refutation) => Some(Certificate::Refutation(refutation.clone())),
            Decision::Unknown(_) => None,
        }
    }
}

fn judge(
    model: Model,
    judge: &mut dyn FnMut(Model) -> Result<Judgement, CheckError>,
) -> Result<Entry, CheckError> {
    let begin = Instant::now();
    let (answer, judgement) = match judge(model) {
        Ok(judgement) => {
            let answer = match &judgement.verdict {
                Decision::Consistent(_) => ProfileVerdict::Holds,
                Decision::Violated(_) => ProfileVerdict::Breaks,
                Decision::Unknown(unknown) => ProfileVerdict::Unknown(unknown.clone()),
            };
            (answer, Some(judgement))
        }
        Err(error @ CheckError::Spec(_)) => return Err(error),
        Err(error) => (ProfileVerdict::Inapplicable(error), None),
    };
    Ok(Entry { model, answer, because: None, judgement, elapsed: begin.elapsed() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::check;
    use crate::limits::{Meter, Stop};
    use crate::spec::SpecKind;
    use crate::testing::full_profile;
    use crate::testing::{Registers, history, registers};
    use proptest::prelude::*;
    use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

    #[test]
    fn a_history_between_the_models() {
        // Two processes see two writes in different orders.
        let found = full_profile(
            &history("A: W(x)1\nB: W(x)2\nC: R(x)1 R(x)2\nD: R(x)2 R(x)1"),
            &[],
            &Options::default(),
        )
        .unwrap();
        assert_eq!(found.entries.len(), Model::NAMED.len());
        assert!(found.strongest.contains(&Model::Causal), "{:?}", found.strongest);
        assert!(found.weakest.contains(&Model::Session(Guarantees::MONOTONIC_READS)), "{:?}", found.weakest);
        assert!(matches!(found.entry(Model::Linearizable).unwrap().answer, ProfileVerdict::Inapplicable(_)));
        let every_named_model_has_a_place = Model::NAMED.iter().all(|model| ORDER.contains(model));
        assert!(every_named_model_has_a_place);
    }

    #[test]
    fn models_of_registers_say_nothing_of_queues() {
        let found = full_profile(&history("A: enqueue(q)1 dequeue(q)1"), &[], &Options::default());
        let found = found.unwrap();
        assert_eq!(found.entry(Model::Sequential).unwrap().answer, ProfileVerdict::Holds);
        let causal = &found.entry(Model::Causal).unwrap().answer;
        assert!(
            matches!(causal, ProfileVerdict::Inapplicable(CheckError::NotRegisters { .. })),
            "{causal:?}"
        );
    }

    #[test]
    fn sets_can_be_asked_for() {
        let set = Model::Session(Guarantees::MONOTONIC_READS | Guarantees::READ_YOUR_WRITES);
        let text = "A: W(x)1 R(x)NIL";
        let found = full_profile(&history(text), &[set, Model::Causal], &Options::default()).unwrap();
        assert_eq!(found.entries.len(), Model::NAMED.len() + 1);
        assert_eq!(found.entries.last().map(|entry| entry.model), Some(set));
        assert_eq!(found.entry(set).unwrap().answer, ProfileVerdict::Breaks);
    }

    #[test]
    fn a_hard_model_waits_until_another_one_settles_it() {
        let (history, options) = (history("A: W(x)1\nB: R(x)1"), Options::default());
        let mut asked = 0;
        let mut judge = |model, _: &[Model]| {
            if model != Model::Cache {
                return check(&history, model, &options);
            }
            asked += 1;
            let meter = Meter::start(&options.limits);
            let reason = std::iter::repeat_with(|| meter.check()).find_map(Result::err).unwrap();
            let verdict = Decision::Unknown(Unknown { reason, progress: String::new() });
            Ok(Judgement::new(model, SpecKind::Register, verdict, "endless"))
        };

        let found = profile(&history, &[], &options, None, &mut judge).unwrap();
        let cache = found.entry(Model::Cache).unwrap();
        assert_eq!(
            (&cache.answer, cache.because, asked),
            (&ProfileVerdict::Holds, Some(Model::Sequential), 1)
        );
    }

    /// A profile in which these models never end. Also returns each question about them, with the other open
    /// models.
    fn with_endless(endless: &[Model], budget: ProfileBudget<'_>) -> (Profile, Vec<(Model, Vec<Model>)>) {
        let history = history("A: W(x)1\nB: R(x)1");
        let options = Options::default();
        let mut asked = Vec::new();

        let mut judge = |model, open: &[Model]| {
            if !endless.contains(&model) {
                return Err(CheckError::NoInstants);
            }
            asked.push((model, open.to_vec()));
            let meter = Meter::start(&options.limits);
            // A search without a bound ends after far more looks than any budget has.
            let verdict = match (0..1 << 18).find_map(|_| meter.check().err()) {
                Some(reason) => Decision::Unknown(Unknown { reason, progress: String::new() }),
                None => return check(&history, model, &options),
            };
            Ok(Judgement::new(model, SpecKind::Register, verdict, "endless"))
        };
        let found = profile(&history, &[], &options, Some(budget), &mut judge).unwrap();
        (found, asked)
    }

    #[test]
    fn a_budget_leaves_hard_models_open_and_prefers_some() {
        let budget = ProfileBudget { unbounded: &[], preferred: &[Model::Causal] };
        let (found, asked) = with_endless(&[Model::Cache, Model::Causal], budget);

        for model in [Model::Cache, Model::Causal] {
            let answer = &found.entry(model).unwrap().answer;
            assert!(
                matches!(answer, ProfileVerdict::Unknown(Unknown { reason: Stop::Budget, .. })),
                "{answer:?}"
            );
        }
        let first_round = [(Model::Cache, vec![]), (Model::Causal, vec![Model::Cache])];
        let second_round = [(Model::Causal, vec![Model::Cache]), (Model::Cache, vec![])];
        assert_eq!(asked, [first_round, second_round].concat());
    }

    #[test]
    fn an_unbounded_model_is_searched_to_the_end_and_settles_the_open_ones() {
        let budget = ProfileBudget { unbounded: &[Model::Sequential], preferred: &[] };
        let (found, _) = with_endless(&[Model::Cache, Model::Sequential], budget);

        assert_eq!(found.entry(Model::Sequential).unwrap().answer, ProfileVerdict::Holds);
        assert_eq!(found.entry(Model::Cache).unwrap().because, Some(Model::Sequential));
    }

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(tribunal_tiers::cases(10, 60)) })]

        #[test]
        fn what_follows_is_what_would_have_been_judged(
            history in registers(Registers { locks: true, syncs: true, operations: 6, ..Registers::default() }),
            plain in registers(Registers { operations: 7, ..Registers::default() }),
        ) {
            let options = Options { spec: Some(SpecKind::Register), ..Options::default() };
            for history in [&history, &plain] {
                let found = full_profile(history, &[], &options).unwrap();
                for entry in found.entries.iter().filter(|entry| entry.because.is_some()) {
                    let judged = judge(entry.model, &mut |model| check(history, model, &options)).unwrap();
                    prop_assert_eq!(&judged.answer, &entry.answer, "{}", entry.model);
                    if entry.answer != ProfileVerdict::Holds {
                        continue;
                    }
                    let evidence = found.evidence(history, entry.model).expect("every witness can be made over");
                    let verified = verify(history, entry.model, SpecKind::Register, &evidence, &VerifyOptions::default());
                    prop_assert_eq!(
                        verified, Ok(Verification::Verified), "{} by {:?}: {:?}", entry.model, entry.because, evidence
                    );
                }
            }
        }
    }
}
