//! The program's check, as a call.

use crate::harness::{Calls, Context, entry};
use crate::report::{Report, WarningKind};
use crate::{Datum, History, Model};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;
use tribunal_base::threads::{in_pool, on_large_stack};
use tribunal_checker::engine::CallRecording;
use tribunal_checker::history::units::Length;
use tribunal_checker::limits::Limits;
use tribunal_checker::spec::{SequentialSpec, SpecKind};
#[cfg(feature = "formats")]
use tribunal_formats::{Format, Mapping};
use tribunal_pipeline::read::DataType;
use tribunal_pipeline::{Case, Detail, HistoryReport, INLINE, Pipeline, Question, caught, error};

/// Checks histories as `tribunal check` does, and returns a [`Report`].
///
/// It never prints or exits. Input that cannot be read or checked gives a report with an error. There are no limits unless you set
/// them, and `tribunal.toml` is not read.
///
/// # Examples
/// ```
/// use std::time::Duration;
/// use tribunal::report::Verdict;
/// use tribunal::{Check, Model};
///
/// let check = Check::new(Model::Sequential).models(["causal".parse()?]).timeout(Duration::from_secs(10));
/// let report = check.bytes("P1: W(x)1 R(y)NIL\nP2: W(y)1 R(x)NIL\n");
///
/// let verdicts: Vec<Verdict> = report.results().map(|result| result.verdict()).collect();
/// assert_eq!(verdicts, [Verdict::Violated, Verdict::Consistent]);
/// assert_eq!(report.exit_code(), 1);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
#[must_use]
pub struct Check {
    pipeline: Pipeline,
    limits: Limits,
    has_sparse_versions: bool,
}

impl Check {
    /// A check by this model.
    pub fn new(model: Model) -> Self {
        Self::asking(Question::of_models(&[model]))
    }

    /// A check by all models, as `tribunal profile` makes it. A violation counts for the exit code only if you require its model
    /// with [`models`](Self::models).
    ///
    /// # Examples
    /// ```
    /// use tribunal::{Check, Model};
    ///
    /// let report = Check::profile().models([Model::Fifo]).bytes("P1: W(x)1 R(y)NIL\nP2: W(y)1 R(x)NIL\n");
    /// report.assert_ok();
    /// assert!(report.results().any(|result| result.is_strongest() && result.model() == Model::Causal));
    /// ```
    pub fn profile() -> Self {
        Self::asking(Question::Profile { required: Vec::new(), has_instants: true })
    }

    fn asking(question: Question) -> Self {
        let pipeline = Pipeline { witnesses_up_to: Some(INLINE), ..Pipeline::new(question) };
        Self { pipeline, limits: Limits::default(), has_sparse_versions: false }
    }

    /// Checks these models too. Each gets one result for each history.
    pub fn models(mut self, models: impl IntoIterator<Item = Model>) -> Self {
        let (Question::Models(all) | Question::Profile { required: all, .. }) = &mut self.pipeline.question;
        all.extend(models);
        self
    }

    /// Sets the data type. By default it is the one in the header, or else inferred from the functions.
    pub fn spec(mut self, spec: SpecKind) -> Self {
        self.pipeline.reader.spec = Some(DataType::BuiltIn(spec));
        self
    }

    /// Sets the initial value of every key. By default it is the one in the header, or else null.
    pub fn initial(mut self, value: Datum) -> Self {
        self.pipeline.reader.initial = Some(value);
        self
    }

    /// Names the lock that guards each key under [`Model::Entry`], as in `guards([("x", "L1"), ("y", "L2")])`. The keys of
    /// typed calls go by their `Debug` form, without quotes. A guard that matches nothing gives a warning.
    pub fn guards(mut self, guards: impl IntoIterator<Item = (impl ToString, impl ToString)>) -> Self {
        let names = guards.into_iter().map(|(key, lock)| (key.to_string(), lock.to_string()));
        self.pipeline.reader.guards.extend(names);
        self
    }

    /// Says what the fields, functions and results of a file mean.
    #[cfg(feature = "formats")]
    pub fn mapping(mut self, mapping: Mapping) -> Self {
        self.pipeline.reader.parsing = self.pipeline.reader.parsing.mapping(mapping);
        self
    }

    /// Sets the format of files. By default it is detected.
    #[cfg(feature = "formats")]
    pub fn format(mut self, format: Format) -> Self {
        self.pipeline.reader.parsing.format = Some(format);
        self
    }

    /// Refuses unused fields, unmet `expect:` lines, and each history in which no result could have been wrong.
    pub fn strict(mut self) -> Self {
        self.pipeline.reader.is_strict = true;
        self
    }

    /// Makes the exit code 4 if a history has fewer operations than this.
    pub fn require_ops(mut self, operations: usize) -> Self {
        self.pipeline.require_ops = operations;
        self
    }

    /// Makes the exit code 4 also for the warnings that are only advice. Later releases may add warnings.
    pub fn deny_warnings(mut self) -> Self {
        self.pipeline.warnings.denies = true;
        self
    }

    /// Accepts one kind of warning. The report still shows it.
    ///
    /// # Examples
    /// The only write was refused, so a store that stores nothing would pass:
    /// ```
    /// use tribunal::report::WarningKind;
    /// use tribunal::{Check, Model};
    ///
    /// let log = r#"{"process":1,"f":"write","value":7,"outcome":"fail"}
    /// {"process":1,"f":"read","value":null}"#;
    ///
    /// let check = Check::new(Model::Causal);
    /// assert_eq!(check.bytes(log).exit_code(), 4);
    /// check.allow(WarningKind::Untested).bytes(log).assert_ok();
    /// ```
    pub fn allow(mut self, kind: WarningKind) -> Self {
        self.pipeline.warnings.allowed.push(kind);
        self
    }

    /// Makes the exit code 1 above a bound on anomalies, such as `stale=1%` or `read-your-writes=0`, whatever the verdict.
    ///
    /// # Errors
    /// If the text is no such bound.
    ///
    /// # Examples
    /// ```
    /// use tribunal::report::AnomalyKind;
    ///
    /// let report = tribunal::Check::profile().at_most("read-your-writes=0")?.bytes("P1: W(x)1 R(x)NIL R(x)1\n");
    /// let (_, anomalies) = report.anomalies().next().unwrap();
    /// assert_eq!((anomalies.count(AnomalyKind::ReadYourWrites), anomalies.reads), (Some(1), 2));
    /// assert_eq!(report.exit_code(), 1);
    /// # Ok::<(), String>(())
    /// ```
    pub fn at_most(mut self, bound: &str) -> Result<Self, String> {
        self.pipeline.at_most.push(bound.parse()?);
        Ok(self)
    }

    /// For `eventual`: how long after the last write a read must start to be final, in the history's clock.
    pub fn settle(mut self, time: i64) -> Self {
        self.pipeline.settle = Length::Ticks(time);
        self
    }

    /// Says that the clocks of two processes differ by at most this much, in the history's clock. That counts nanoseconds for dates
    /// and for seconds with a fraction.
    pub fn clock_error(mut self, time: u64) -> Self {
        self.pipeline.reader.clock_error = Some(Length::Ticks(time.try_into().unwrap_or(i64::MAX)));
        self
    }

    /// Allows the versions of typed [`calls`](Self::calls) to skip numbers, because the system counts more than these calls.
    ///
    /// A call that is answered by [`ok_at`](crate::record::Pending::ok_at) created a version, or saw everything up to
    /// it. Each version is created by one call. Versions never go back in real time. No version is skipped
    /// unless a call of unknown outcome can have created it.
    ///
    /// # Examples
    /// ```
    /// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
    /// use tribunal::{Check, Model, Recorder};
    ///
    /// let recorder = Recorder::<Registers<String, u64>>::default();
    /// let mut client = recorder.client();
    /// client.invoke(RegistersOp::write("x", 1)).ok_at(RegistersRet::Written, 7);
    /// client.invoke(RegistersOp::write("x", 2)).ok_at(RegistersRet::Written, 7);
    /// let check = Check::new(Model::Linearizable).sparse_versions();
    /// let report = check.calls(&recorder.finish(), &Registers::new());
    /// assert_eq!(report.exit_code(), 1, "both made version 7");
    /// ```
    pub fn sparse_versions(mut self) -> Self {
        self.has_sparse_versions = true;
        self
    }

    /// Makes the report show why a short history passes, and the steps that lead to each violation.
    ///
    /// # Examples
    /// ```
    /// use tribunal::{Check, Model};
    ///
    /// let report = Check::new(Model::Causal).explain().bytes("P1: W(x)1 R(y)NIL\nP2: W(y)1 R(x)NIL\n");
    /// assert!(report.to_string().contains("The view of P2"));
    /// ```
    pub fn explain(mut self) -> Self {
        self.pipeline.detail = Detail::FirstViolation;
        self.pipeline.trusts_engine = false;
        self.pipeline.explains_passes = true;
        self
    }

    /// Gives only verdicts, without the search for a small counterexample or the verification of violations.
    pub fn no_explain(mut self) -> Self {
        self.pipeline.detail = Detail::Verdicts;
        self.pipeline.trusts_engine = true;
        self.pipeline.explains_passes = false;
        self
    }

    /// Limits the time for reading a history, and for each of its models. After that the verdict is unknown.
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.limits.timeout = Some(timeout);
        self
    }

    /// Limits the bytes for the tables of one search. The histories themselves do not count.
    pub fn memory(mut self, bytes: u64) -> Self {
        self.limits.memory = Some(bytes);
        self
    }

    /// Sets the number of threads. By default rayon's current pool is used.
    pub fn threads(mut self, threads: usize) -> Self {
        self.limits.threads = Some(threads.max(1));
        self
    }

    /// Ends the check soon after the flag is set. Verdicts that are not decided by then are unknown.
    pub fn cancel_on(mut self, flag: Arc<AtomicBool>) -> Self {
        self.limits.interrupt = Some(flag);
        self
    }

    /// Checks the histories in a file. This needs the feature `formats`.
    #[cfg(feature = "formats")]
    pub fn file(&self, path: impl AsRef<std::path::Path>) -> Report {
        let path = path.as_ref();
        self.run(&|| self.pipeline.file(path, &self.limits))
    }

    /// Checks files as one history. A file without a process field is one process. This needs the feature `formats`.
    #[cfg(feature = "formats")]
    pub fn join(&self, paths: impl IntoIterator<Item = impl AsRef<std::path::Path>>) -> Report {
        let paths: Vec<_> = paths.into_iter().map(|path| path.as_ref().to_owned()).collect();
        self.run(&|| self.pipeline.joined(&paths, &self.limits))
    }

    /// Checks the histories in the content of a file, whose name in the report is `-`. This needs the feature `formats`.
    #[cfg(feature = "formats")]
    pub fn bytes(&self, bytes: impl AsRef<[u8]>) -> Report {
        let bytes = bytes.as_ref();
        self.run(&|| self.pipeline.bytes(bytes, "-", &self.limits))
    }

    /// Checks a history, such as one from a [`HistoryBuilder`](crate::HistoryBuilder).
    ///
    /// # Examples
    /// ```
    /// use tribunal::{Check, Function, HistoryBuilder, Micro, Model, Operation};
    ///
    /// let mut builder = HistoryBuilder::new();
    /// let ann = builder.process_text("ann");
    /// for function in [Function::Write, Function::Read] {
    ///     let micros = [Micro::new(function, builder.key_text("x"), builder.int(1))];
    ///     builder.push(&Operation::new(ann, function, &micros))?;
    /// }
    /// Check::new(Model::READ_YOUR_WRITES).history(&builder.finish()?).assert_ok();
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn history(&self, history: &History) -> Report {
        let Self { pipeline, limits, .. } = self;
        let name = if history.name().is_empty() { "history" } else { history.name() };

        self.run(&|| {
            let report = caught(|| {
                let history = pipeline.reader.adapt(history.clone());
                let results =
                    pipeline.results(Case { name, history: &history, notes: &[], supervisor: limits });
                pipeline.conclude(results, Some(history))
            });
            vec![report.unwrap_or_else(|fault| pipeline.without_history(name, &error(fault)))]
        })
    }

    /// Checks the calls of a [`Recorder`](crate::Recorder) or a [`Log`](crate::Log) against a built-in [spec](crate::spec) or your
    /// own. In the report, the id of an operation is the index of its call.
    ///
    /// [`spec`](Self::spec), [`initial`](Self::initial) and [`clock_error`](Self::clock_error) give an error where the steps of your
    /// own spec decide the model.
    ///
    /// # Panics
    /// If the spec does.
    ///
    /// # Examples
    /// Calls without a read prove nothing, so they are no pass:
    /// ```should_panic
    /// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
    /// use tribunal::{Check, Model, Recorder};
    ///
    /// let recorder = Recorder::<Registers<String, u64>>::default();
    /// let mut ann = recorder.session("ann");
    /// ann.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
    /// drop(ann);
    ///
    /// let report = Check::new(Model::READ_YOUR_WRITES).calls(&recorder.finish(), &Registers::new());
    /// report.assert_ok();
    /// ```
    pub fn calls<S: SequentialSpec>(&self, calls: &Calls<S>, spec: &S) -> Report {
        calls.erased(spec, |recording| self.recording(recording, &calls.context))
    }

    fn recording(&self, mut recording: CallRecording<'_>, context: &Context) -> Report {
        let Self { pipeline, limits, has_sparse_versions } = self;
        recording.has_sparse_versions = *has_sparse_versions;

        let (report, _) = entry::on_own_thread(recording.calls.len(), || {
            in_pool(limits.threads, || entry::report(pipeline.clone(), &mut recording, context, 1, limits))
        });
        Report::new(vec![report], pipeline.explains_passes)
    }

    fn run(&self, work: &(dyn Fn() -> Vec<HistoryReport> + Sync)) -> Report {
        Report::new(on_large_stack(|| in_pool(self.limits.threads, work)), self.pipeline.explains_passes)
    }
}
