//! Tests a concurrent object in this process: generates scenarios, runs them on threads, checks each run, and shrinks what fails.
//!
//! [`exploring`] is the loop of one test. [`generating`] makes scenarios from [`workloads`], and [`shrinking`] makes them smaller,
//! within the rules of [`admission`].
//! [`checking`] gives one to an [`executor`], which is [`threads`] or shuttle, and checks its runs. If calls do not return, [`stall`]
//! says whether they are only slow, and [`waiting`] whether the spec lets them wait. All but the executors work on [`erased`] types.

mod admission;
mod checking;
mod crew;
mod doubts;
mod erased;
mod executor;
mod exploring;
mod generating;
mod orders;
mod procfs;
mod report;
mod roles;
mod scenario;
mod shrinking;
#[cfg(feature = "shuttle")]
mod shuttle;
mod source;
mod stall;
#[cfg(feature = "proptest")]
mod strategy;
mod threads;
mod waiting;
mod workloads;

pub use roles::Role;
pub use scenario::Scenario;
pub use workloads::Workload;

use crate::Model;
use crate::harness::{Failure, Trial};
use erased::{Boxed, Boxing, Unbox};
use executor::Executor;
use generating::{Drawn, Freedom, Request, fixed};
use report::SEED;
use roles::{Filter, Roles, Shared};
use std::any::type_name;
use std::fmt;
use std::hash::{BuildHasher, RandomState};
use std::time::Duration;
use threads::Threads;
use tribunal_checker::engine::Adapter;
use tribunal_checker::spec::{BuiltInType, SequentialSpec};

/// Tests a concurrent object against a spec.
///
/// A scenario has a few operations for each of two or three threads, and some before and after them. Each scenario runs hundreds of
/// times on new objects, and each run is checked. The driver prints the first failure at once, shrinks its scenario, and panics with
/// the smallest one, its code, and the path of its history. Set `TRIBUNAL_SEED` to run the same scenarios again.
/// A pass prints a warning if no run could have failed.
///
/// # Calls that wait
/// A spec says which calls block, and when ([`SequentialSpec::can_wait`]). Calls that have not returned at the end of a run are right
/// if some order of the others leaves none of them able to return. Otherwise the run fails with a lost wake-up or a deadlock.
///
/// A thread cannot be ended from outside. So the driver generates scenarios in which a correct object lets every call return, and a
/// test that passes leaves no thread behind. A fixed [`Scenario`] may end with calls that wait. It is then repeated only until 16
/// threads are left behind, and shrinking stops at 64. Futures are dropped instead.
///
/// # Examples
/// ```
/// use std::sync::Mutex;
/// use tribunal::Driver;
/// use tribunal::spec::{Stack, StackOp};
///
/// Driver::new(Stack::new()).seed(1).scenarios(10).run(Mutex::<Vec<u64>>::default, |stack, op| match op {
///     StackOp::Push { value } => { stack.lock().unwrap().push(value); None }
///     StackOp::Pop => stack.lock().unwrap().pop(),
/// });
/// ```
pub struct Driver<S: SequentialSpec> {
    spec: S,
    draw: Box<DrawFor<S>>,
    settings: Settings,
}

type DrawFor<S> = dyn Fn(&S, &Request<'_>) -> Vec<Box<dyn Drawn<Boxed>>>;

/// The part of a driver that does not depend on its types.
struct Settings {
    /// The type of the spec.
    spec: &'static str,
    built_in: Option<BuiltInType>,
    freedom: Freedom,
    only: Vec<Filter<Boxed>>,
    once: Vec<Filter<Boxed>>,
    fixed: Vec<Scenario<Boxed>>,
    model: Model,
    trial: Trial,
    threads: Option<usize>,
    operations: usize,
    prefill: usize,
    scenarios: usize,
    seed: Option<u64>,
    hang: Option<Duration>,
    shrink_for: Option<Duration>,
}

impl<S: Workload<Op: 'static> + 'static> Driver<S> {
    /// A driver with the built-in workload of a spec.
    #[must_use]
    pub fn new(spec: S) -> Self {
        let mut driver = Self::drawing(spec, |spec, request| {
            spec.draw(request).into_iter().map(|op| fixed(Boxed::new(op))).collect()
        });
        driver.settings.freedom =
            if S::IS_UNCONSTRAINED { Freedom::Unconstrained } else { Freedom::OwnThread };
        driver.prefill(S::PREFILL)
    }
}

impl<S: SequentialSpec<Op: 'static, Ret: 'static>> Driver<S> {
    /// A driver that chooses among these operations.
    ///
    /// # Panics
    /// If there are none.
    #[must_use]
    #[track_caller]
    pub fn with_operations(spec: S, operations: impl IntoIterator<Item = S::Op>) -> Self {
        let operations: Vec<Boxed> = operations.into_iter().map(Boxed::new).collect();
        assert!(!operations.is_empty(), "the driver needs at least one operation");

        Self::drawing(spec, move |_, request| generating::choose(&operations, request))
    }

    fn drawing(spec: S, draw: impl Fn(&S, &Request<'_>) -> Vec<Box<dyn Drawn<Boxed>>> + 'static) -> Self {
        let settings = Settings {
            spec: type_name::<S>(),
            built_in: S::built_in_type(),
            freedom: Freedom::AnyThread,
            only: Vec::new(),
            once: Vec::new(),
            fixed: Vec::new(),
            model: Model::Linearizable,
            trial: Trial::new(),
            threads: None,
            operations: 4,
            prefill: 0,
            scenarios: 100,
            seed: None,
            hang: None,
            shrink_for: None,
        };
        Self { spec, draw: Box::new(draw), settings }
    }

    /// Generates only the operations that `filter` accepts.
    #[must_use]
    pub fn only(mut self, filter: impl Fn(&S::Op) -> bool + Send + Sync + 'static) -> Self {
        self.settings.only.push(erased::filter(filter));
        self
    }

    /// Generates at most one of the operations that `filter` accepts in each scenario, such as one that consumes a handle. Each
    /// call of this method makes a separate group.
    #[must_use]
    pub fn once(mut self, filter: impl Fn(&S::Op) -> bool + Send + Sync + 'static) -> Self {
        self.settings.once.push(erased::filter(filter));
        self
    }

    /// Runs this scenario instead of generated ones, as often as all of those would run. It is not shrunk. Further calls add more.
    #[must_use]
    #[expect(clippy::needless_pass_by_value, reason = "the signature is released")]
    pub fn scenario(mut self, scenario: Scenario<S::Op>) -> Self {
        self.settings.fixed.push(erased::convert(&scenario, |op| Boxed::new(op.clone())));
        self
    }

    /// Sets the model. The default is linearizability.
    #[must_use]
    pub fn model(mut self, model: Model) -> Self {
        self.settings.model = model;
        self
    }

    /// Sets the number of threads, at least 2. By default, scenarios have 2 and 3 in turn. Roles bring their own threads.
    #[must_use]
    pub fn threads(mut self, threads: usize) -> Self {
        self.settings.threads = Some(threads.max(2));
        self
    }

    /// Sets the number of operations of each thread, at least 1. The default is 4.
    #[must_use]
    pub fn operations(mut self, operations: usize) -> Self {
        self.settings.operations = operations.max(1);
        self
    }

    /// Starts a third of the scenarios with up to this many operations that fill the object, so that tables resize and trees split.
    /// The default is 128 for [`Map`](crate::spec::Map) and [`Set`](crate::spec::Set), and 0 otherwise. With 0, their
    /// scenarios use only the keys 0 and 1, which suits an object of limited capacity. Your own operations are drawn for this as for
    /// the rest.
    #[must_use]
    pub fn prefill(mut self, prefill: usize) -> Self {
        self.settings.prefill = prefill;
        self
    }

    /// Sets the number of scenarios. The default is 100.
    #[must_use]
    pub fn scenarios(mut self, scenarios: usize) -> Self {
        self.settings.scenarios = scenarios;
        self
    }

    /// Sets the seed of the scenarios. By default it is random. `TRIBUNAL_SEED` overrides it.
    #[must_use]
    pub fn seed(mut self, seed: u64) -> Self {
        self.settings.seed = Some(seed);
        self
    }

    /// Sets after how long without progress the object counts as deadlocked. On Linux, the time that any thread of the process waits
    /// for a processor does not count, so a busy machine causes no false alarm.
    ///
    /// The default is a minute, or 10 s in a scenario with blocking calls. Linux also tells whether the threads sleep without a
    /// timeout. Then it is 3 s with blocking calls, and under a second if no other thread of the process could wake them. Set this if
    /// a call may have to wait longer for a background thread.
    #[must_use]
    pub fn hang_after(mut self, hang: Duration) -> Self {
        self.settings.hang = Some(hang);
        self
    }

    /// Sets how long a failure is shrunk at most. The default is 20 s. Under shuttle it is a number of runs, so that a seed always
    /// gives the same scenario.
    #[must_use]
    pub fn shrink_for(mut self, time: Duration) -> Self {
        self.settings.shrink_for = Some(time);
        self
    }

    /// Tests objects made by `new`. `apply` does one operation, and returns its result.
    ///
    /// # Panics
    /// If [`check`](Self::check) fails.
    #[track_caller]
    pub fn run<T: Send + Sync + 'static>(
        &self,
        new: impl Fn() -> T,
        apply: impl Fn(&T, S::Op) -> S::Ret + Send + Sync + 'static,
    ) {
        let factory = Shared::new(new, move |object, op, _| Some(apply(object, op)));
        self.assert(&Threads::new(&factory, self.settings.hang));
    }

    /// Like [`run`](Self::run), for an async `apply`. Each thread polls its own futures, so they must not need the timers or the
    /// sockets of a runtime. If they do, call that runtime's `block_on` in `run`.
    ///
    /// # Panics
    /// As `run`.
    #[track_caller]
    pub fn run_async<T: Send + Sync + 'static>(
        &self,
        new: impl Fn() -> T,
        apply: impl AsyncFn(&T, S::Op) -> S::Ret + Send + Sync + 'static,
    ) {
        let factory =
            Shared::new(new, move |object, op, block_on| roles::finish(apply(object, op), block_on));
        self.assert(&Threads::new(&factory, self.settings.hang));
    }

    /// Like [`run`](Self::run), for an object whose threads have different [roles](Role). `new` makes an object, and returns its
    /// roles: the same ones each time.
    ///
    /// # Panics
    /// If [`check_roles`](Self::check_roles) fails.
    ///
    /// # Examples
    /// ```
    /// use tribunal::spec::{Channel, ChannelOp::*, ChannelRet::*};
    /// use tribunal::testing::Role;
    /// use tribunal::Driver;
    ///
    /// Driver::new(Channel::bounded(2)).seed(1).scenarios(10).run_roles(|| {
    ///     let (sender, receiver) = std::sync::mpsc::sync_channel(2);
    ///     let senders = Role::new([sender.clone(), sender], |op| matches!(op, Send { .. }), |sender, op| match op {
    ///         Send { value } => sender.send(value).map_or(Closed, |()| Sent),
    ///         _ => unreachable!(),
    ///     });
    ///     [senders, Role::new([receiver], |op| *op == Recv, |receiver, _| receiver.recv().map_or(Closed, Received))]
    /// });
    /// ```
    #[track_caller]
    pub fn run_roles<const N: usize>(&self, new: impl Fn() -> [Role<S::Op, S::Ret>; N]) {
        self.assert(&Threads::new(&Roles(new), self.settings.hang));
    }

    /// Like [`run`](Self::run), but returns the failure. It prints and saves nothing.
    ///
    /// # Errors
    /// If a run violates the model, panics or hangs, if a check has no verdict, or if no operations ever overlapped.
    pub fn check<T: Send + Sync + 'static>(
        &self,
        new: impl Fn() -> T,
        apply: impl Fn(&T, S::Op) -> S::Ret + Send + Sync + 'static,
    ) -> Result<(), Failure> {
        let factory = Shared::new(new, move |object, op, _| Some(apply(object, op)));
        self.verdict(&Threads::new(&factory, self.settings.hang))
    }

    /// Like [`run_roles`](Self::run_roles), but returns the failure.
    ///
    /// # Errors
    /// As [`check`](Self::check), and if a role never gets an operation.
    pub fn check_roles<const N: usize>(
        &self,
        new: impl Fn() -> [Role<S::Op, S::Ret>; N],
    ) -> Result<(), Failure> {
        self.verdict(&Threads::new(&Roles(new), self.settings.hang))
    }

    #[track_caller]
    fn assert(&self, executor: &dyn Executor<S::Op, S::Ret>) {
        if let Err(failure) = self.test(executor, true) {
            panic!("{failure}");
        }
    }

    fn verdict(&self, executor: &dyn Executor<S::Op, S::Ret>) -> Result<(), Failure> {
        self.test(executor, false)
    }

    fn test(&self, executor: &dyn Executor<S::Op, S::Ret>, is_loud: bool) -> Result<(), Failure> {
        let adapter = Adapter::new(&self.spec, &Unbox);
        let draw = |request: &Request<'_>| (self.draw)(&self.spec, request);
        exploring::test(&self.settings, &adapter.erased(), &draw, &Boxing(executor), is_loud)
    }
}

impl Settings {
    fn chosen_seed(&self) -> Result<u64, Failure> {
        let Ok(text) = std::env::var(SEED) else {
            return Ok(self.seed.unwrap_or_else(|| RandomState::new().hash_one(()) >> 32));
        };
        text.trim().parse().map_err(|_| Failure::Unknown {
            message: format!("{SEED} is {text:?}, which is no seed: write a number"),
        })
    }
}

impl<S: SequentialSpec> fmt::Debug for Driver<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Driver")
            .field("model", &self.settings.model)
            .field("scenarios", &self.settings.scenarios)
            .finish_non_exhaustive()
    }
}
