//! A single entry point to the engine. It takes a history, its specification, a model and limits.

use crate::checker::engine;
use crate::{
    Call, CallError, Calls, CheckError, History, Limits, Model, Options, SequentialSpec, SpecKind, Verdict,
    check_calls,
};

/// A history that can be checked by specifications of type `S`: [`Calls`] and slices of [`Call`] by their own
/// [`SequentialSpec`], a [`History`] by a [`SpecKind`] or by [`Options`].
pub trait Judged<S: ?Sized> {
    /// The error if the history cannot be checked.
    type Error;

    /// Checks the history.
    ///
    /// # Errors
    /// If it cannot be checked.
    fn judge(&self, spec: &S, model: Model, limits: &Limits) -> Result<Verdict, Self::Error>;
}

impl<S: SequentialSpec> Judged<S> for [Call<S::Op, S::Ret>] {
    type Error = CallError;

    fn judge(&self, spec: &S, model: Model, limits: &Limits) -> Result<Verdict, CallError> {
        check_calls(spec, self, model, limits)
    }
}

impl<S: SequentialSpec> Judged<S> for Calls<S> {
    type Error = CallError;

    fn judge(&self, spec: &S, model: Model, limits: &Limits) -> Result<Verdict, CallError> {
        self.erased(spec, |recording| verdict(&recording, model, limits))
    }
}

fn verdict(recording: &engine::Recording<'_>, model: Model, limits: &Limits) -> Result<Verdict, CallError> {
    tribunal_base::threads::on_large_stack(|| engine::check_recording(recording, model, limits))
}

impl Judged<SpecKind> for History {
    type Error = CheckError;

    fn judge(&self, spec: &SpecKind, model: Model, limits: &Limits) -> Result<Verdict, CheckError> {
        let options = Options { spec: Some(*spec), limits: limits.clone(), ..Options::default() };
        Ok(engine::check(self, model, &options)?.verdict)
    }
}

impl Judged<Options> for History {
    type Error = CheckError;

    /// Uses the limits given here and ignores the limits in the options.
    fn judge(&self, options: &Options, model: Model, limits: &Limits) -> Result<Verdict, CheckError> {
        let options = Options { limits: limits.clone(), ..options.clone() };
        Ok(engine::check(self, model, &options)?.verdict)
    }
}

/// Checks a history by a consistency model, and returns the engine's bare verdict. For the program's answer, which also explains a
/// violation and refuses a pass that proves nothing, use [`Check`](crate::Check).
///
/// Typed calls can be checked against the one-view models (strict, linearizable, sequential). They can be checked against every
/// other model if their specification says that they are calls on [registers](SequentialSpec::registers), as
/// [`Registers`](crate::spec::Registers) does. A recorded [`History`] of registers can be checked against any model.
/// [`checker::engine::check`] returns more than the verdict.
///
/// [`Verdict::Violated`] has a refutation that names the operations. [`Verdict::Unknown`] comes only from [`Limits`]; never treat it as a
/// pass. [`verify`](crate::checker::certificate::verify) checks the evidence of either verdict without the engine.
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
/// use tribunal::{Model, Recorder, Verdict};
///
/// let recorder = Recorder::<Registers<String, u32>>::default();
/// let mut client = recorder.client();
/// client.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
/// client.invoke(RegistersOp::read("x")).ok(RegistersRet::read(None));
/// let verdict = check(&recorder.finish(), &Registers::new(), Model::Linearizable, &Limits::default())?;
/// assert!(matches!(verdict, Verdict::Violated(_)), "the write is lost");
/// # Ok::<(), tribunal::CallError>(())
/// ```
///
/// Registers, queues, sets, locks and the other types of [`SpecKind`] need no specification, and registers are checked by
/// every model. Build the history with a [`HistoryBuilder`](crate::HistoryBuilder), or read it from a file with `formats` (feature `formats`):
/// ```
/// use tribunal::checker::history::{Function, Micro, Operation};
/// use tribunal::spec::SpecKind;
/// use tribunal::testing::{Limits, check};
/// use tribunal::{HistoryBuilder, Model, Verdict};
///
/// let mut builder = HistoryBuilder::new();
/// let (x, one) = (builder.key_text("x"), builder.int(1));
/// let (writer, reader) = (builder.process_text("writer"), builder.process_text("reader"));
/// for (process, function, start, end) in [(writer, Function::Write, 0, 9), (reader, Function::Read, 3, 5)] {
///     let micros = [Micro::new(function, x, one)];
///     builder.push(&Operation { start: Some(start), end: Some(end), ..Operation::new(process, function, &micros) })?;
/// }
/// let verdict = check(&builder.finish()?, &SpecKind::Register, Model::Causal, &Limits::default())?;
/// assert!(matches!(verdict, Verdict::Consistent(_)));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// [`checker::engine::check`]: crate::checker::engine::check
pub fn check<S: ?Sized, H: Judged<S> + ?Sized>(
    history: &H,
    spec: &S,
    model: Model,
    limits: &Limits,
) -> Result<Verdict, H::Error> {
    history.judge(spec, model, limits)
}
