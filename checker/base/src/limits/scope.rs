//! The limits under which a thread works, for code that has no [`Meter`](super::Meter) at hand.
//!
//! A search checks its meter between two steps, and ends with what it has found so far. The code before, between and after
//! searches (tables, sorts, small parts, explanations) has many callers, and each would have to remember to pass a limit on. To
//! avoid that, [`within`] sets the limits once, where work enters the crate, and every shared building block [checks](ask) them.
//! When a limit is reached, the work unwinds like a panic, but silently, and `within` returns the limit. Helper threads take the
//! limits with them ([`Here`]).
//!
//! A program that is built to abort on a panic cannot be stopped this way. There, only the meters of the searches are checked.

use super::{Allowance, Limits, Procedures, Stop, Watch};
use std::any::Any;
use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

/// A search is stopped from here this much later than by its meter, so that it has time to report and save its state.
const LATER: Duration = Duration::from_millis(250);

thread_local! {
    static HERE: RefCell<Here> = const {
        RefCell::new(Here { scope: None, procedures: None, allowance: None, notebook: None })
    };
}

#[derive(Debug)]
struct Scope {
    watch: Watch,
    /// When somebody first saw that the work was interrupted.
    interrupted: OnceLock<Instant>,
}

/// What ended the work: the payload of the panic.
struct Ended(Stop);

impl Scope {
    fn over(&self) -> Option<Stop> {
        let stop = self.watch.over()?;
        let since = match stop {
            Stop::Timeout => self.watch.deadline?,
            _ => *self.interrupted.get_or_init(Instant::now),
        };
        (since.elapsed() >= LATER).then_some(stop)
    }
}

/// The context that a thread works under, to be passed to a helper thread.
#[derive(Clone, Default, Debug)]
pub struct Here {
    scope: Option<Arc<Scope>>,
    procedures: Option<Arc<Procedures>>,
    allowance: Option<Allowance>,
    notebook: Option<Arc<dyn Any + Send + Sync>>,
}

/// Restores the previous context of a thread.
pub struct Entered(Here);

impl Here {
    /// The context of this thread.
    pub fn new() -> Self {
        HERE.with_borrow(Clone::clone)
    }

    /// This thread works under this context until the result is dropped.
    pub fn enter(&self) -> Entered {
        Entered(HERE.replace(self.clone()))
    }

    /// Runs work under this context.
    pub(crate) fn during<T>(&self, work: impl FnOnce() -> T) -> T {
        let _entered = self.enter();
        work()
    }
}

impl Drop for Entered {
    fn drop(&mut self) {
        HERE.set(std::mem::take(&mut self.0));
    }
}

/// This thread uses these procedures until the result is dropped.
pub(super) fn entered(procedures: Arc<Procedures>) -> Entered {
    Here { procedures: Some(procedures), ..Here::new() }.enter()
}

/// The procedures that this thread may run, if they are being tracked.
pub(super) fn procedures() -> Option<Arc<Procedures>> {
    HERE.with_borrow(|here| here.procedures.clone())
}

impl Allowance {
    /// Runs work whose meters share this allowance.
    pub fn during<T>(&self, work: impl FnOnce() -> T) -> T {
        let _entered = Here { allowance: Some(self.clone()), ..Here::new() }.enter();
        work()
    }
}

/// The allowance of this thread, if it has one.
pub(super) fn allowance() -> Option<Allowance> {
    HERE.with_borrow(|here| here.allowance.clone())
}

/// Runs work whose threads can leave notes in a [`notebook`], which outlasts the work however that ends.
pub fn with_notebook<T>(notebook: Arc<dyn Any + Send + Sync>, work: impl FnOnce() -> T) -> T {
    Here { notebook: Some(notebook), ..Here::new() }.during(work)
}

/// The notebook of this thread, if it has one of this type.
pub fn notebook<T: Any + Send + Sync>() -> Option<Arc<T>> {
    HERE.with_borrow(|here| here.notebook.clone())?.downcast().ok()
}

/// Whether the work of this thread must [stay on it](Allowance::alone).
pub(crate) fn is_alone() -> bool {
    HERE.with_borrow(|here| here.allowance.as_ref().is_some_and(Allowance::is_alone))
}

/// Runs `work`. A call of `ask` inside it stops it soon after a time limit or an interruption.
///
/// # Errors
/// The limit that stopped it.
pub fn within<T>(limits: &Limits, work: impl FnOnce() -> T) -> Result<T, Stop> {
    if limits.timeout.is_none() && limits.interrupt.is_none() {
        return Ok(work());
    }
    let scope = Scope { watch: Watch::start(limits), interrupted: OnceLock::new() };
    let _entered = Here { scope: Some(Arc::new(scope)), ..Here::new() }.enter();
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| match panic.downcast::<Ended>() {
        Ok(ended) => ended.0,
        Err(panic) => resume_unwind(panic),
    })
}

/// Runs work that is unrelated to this thread's current work, so that the limits of one do not stop the other. This is needed
/// because a thread that waits for others takes on any available work.
pub fn apart<T>(work: impl FnOnce() -> T) -> T {
    let _entered = Here::default().enter();
    work()
}

/// Stops the work of this thread if its limits are reached. Costs a few dozen nanoseconds, so use it for steps of microseconds or
/// more.
pub fn ask() {
    let over = HERE.with_borrow(|here| here.scope.as_ref().and_then(|scope| scope.over()));
    if let Some(stop) = over.filter(|_| cfg!(panic = "unwind")) {
        resume_unwind(Box::new(Ended(stop)));
    }
}

/// Like [`ask`], at every 4,096th step. For loops with shorter steps.
#[inline]
pub fn ask_at(step: usize) {
    if step & 0xfff == 0xfff {
        ask();
    }
}

/// Like [`ask`], but only if `items` is large. Call it before working on that many items.
#[inline]
pub fn ask_for(items: usize) {
    if items > 0xfff {
        ask();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn forever() {
        loop {
            ask();
        }
    }

    #[test]
    fn whatever_asks_is_ended() {
        let limits = Limits { timeout: Some(Duration::ZERO), ..Limits::default() };
        assert_eq!(within(&limits, forever), Err(Stop::Timeout));
        let interrupt = Some(Arc::new(true.into()));
        let limits = Limits { interrupt, ..Limits::default() };
        assert_eq!(within(&limits, forever), Err(Stop::Interrupted));
        ask();
    }

    #[test]
    fn a_panic_stays_one() {
        let limits = Limits { timeout: Some(Duration::MAX / 4), ..Limits::default() };
        let work = || within(&limits, || -> () { panic!("on purpose") });
        assert!(catch_unwind(work).is_err());
        assert_eq!(within(&limits, || 7), Ok(7));
    }
}
