//! A single entry point to the engine. It takes a history, its specification, a model and limits.

use crate::announce::warn;
use crate::harness::Calls;
use crate::{History, Model};
use tribunal_checker::engine;
use tribunal_checker::engine::{Call, CallError, CheckError, Options};
use tribunal_checker::limits::{Limits, Meter};
use tribunal_checker::spec::{SequentialSpec, SpecKind};
use tribunal_checker::verdict::Decision;
use tribunal_pipeline::{verified, verified_calls};
use tribunal_report::{Warning, WarningKind};

/// A history that can be checked by specifications of type `S`: [`Calls`] and slices of [`Call`] by their own
/// [`SequentialSpec`], a [`History`] by a [`SpecKind`].
pub trait Judged<S: ?Sized> {
    /// The error if the history cannot be checked.
    type Error;

    /// Checks the history.
    ///
    /// # Errors
    /// If it cannot be checked.
    fn judge(&self, spec: &S, model: Model, limits: &Limits) -> Result<Decision, Self::Error>;
}

impl<S: SequentialSpec> Judged<S> for [Call<S::Op, S::Ret>] {
    type Error = CallError;

    #[track_caller]
    fn judge(&self, spec: &S, model: Model, limits: &Limits) -> Result<Decision, CallError> {
        let features = engine::CallFeatures::default();
        announced(engine::with_recording(spec, self, &features, |recording| {
            verdict(&recording, model, limits)
        }))
    }
}

impl<S: SequentialSpec> Judged<S> for Calls<S> {
    type Error = CallError;

    #[track_caller]
    fn judge(&self, spec: &S, model: Model, limits: &Limits) -> Result<Decision, CallError> {
        announced(self.erased(spec, |recording| verdict_on_large_stack(&recording, model, limits)))
    }
}

/// A verdict, and the warning about its partition.
type Doubted = Result<(Decision, Option<String>), CallError>;

fn verdict(recording: &engine::CallRecording<'_>, model: Model, limits: &Limits) -> Doubted {
    let meter = Meter::start(limits);
    let found = engine::check_recording(recording, model, limits)?;
    let verdict = verified_calls(recording, model, found, limits);
    let doubt = engine::doubt_partition(recording, model, &verdict, &meter.rest_of(limits));
    Ok((verdict, doubt))
}

fn verdict_on_large_stack(recording: &engine::CallRecording<'_>, model: Model, limits: &Limits) -> Doubted {
    tribunal_base::threads::on_large_stack(|| verdict(recording, model, limits))
}

/// A bare verdict has no room for a warning, but a wrong partition must not pass in silence.
#[track_caller]
fn announced(doubted: Doubted) -> Result<Decision, CallError> {
    let (verdict, doubt) = doubted?;
    if let Some(doubt) = doubt {
        warn(&Warning::new(WarningKind::SpecDeclaration, doubt));
    }
    Ok(verdict)
}

impl Judged<SpecKind> for History {
    type Error = CheckError;

    fn judge(&self, spec: &SpecKind, model: Model, limits: &Limits) -> Result<Decision, CheckError> {
        let options = Options { spec: Some(*spec), settle: 0, limits: limits.clone() };
        let found = engine::check(self, model, &options)?;
        Ok(verified(self, model, options.settle, found, limits).verdict)
    }
}

/// Returns the engine's decision on a history. Prefer [`Check`](crate::Check), unless you need only the
/// evidence.
///
/// This function explains nothing, and accepts a pass that proves nothing. Its only warning, about a doubtful
/// partition, goes to standard error.
///
/// Typed calls can be checked against the one-view models (strict, linearizable, sequential). They can be checked against every
/// other model if their specification says that they are calls on [registers](SequentialSpec::registers), as
/// [`Registers`](crate::spec::Registers) does. A recorded [`History`] of registers can be checked against any model.
///
/// [`Decision::Violated`] has a refutation that names the operations. [`Decision::Unknown`] comes from [`Limits`], or replaces a
/// violation that the verifier refutes; never treat it as a pass.
///
/// # Errors
/// If the history cannot be checked: it is malformed, or the model does not apply to its data type.
///
/// # Complexity
/// As the engine's: NP-complete in general for the one-view models.
///
/// # Examples
/// ```
/// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
/// use tribunal::testing::{Limits, check};
/// use tribunal::checker::Decision;
/// use tribunal::{Model, Recorder};
///
/// let recorder = Recorder::<Registers<String, u32>>::default();
/// let mut client = recorder.client();
/// client.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
/// client.invoke(RegistersOp::read("x")).ok(RegistersRet::read(None));
/// let verdict = check(&recorder.finish(), &Registers::new(), Model::Linearizable, &Limits::default())?;
/// assert!(matches!(verdict, Decision::Violated(_)), "the write is lost");
/// # Ok::<(), tribunal::record::CallError>(())
/// ```
#[track_caller]
pub fn check<S: ?Sized, H: Judged<S> + ?Sized>(
    history: &H,
    spec: &S,
    model: Model,
    limits: &Limits,
) -> Result<Decision, H::Error> {
    history.judge(spec, model, limits)
}
