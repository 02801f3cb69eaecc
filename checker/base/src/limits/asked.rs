//! Which procedures a check may run, and which it ran. This is for people who want to know how an answer was found, and for tests
//! of whether an answer depends on a single procedure.
//!
//! A thread carries its [`Procedures`] in the same way as its limits ([`Here`](super::Here)).

use super::Procedures;
use super::scope::{entered, procedures};
use std::sync::{Arc, PoisonError};
use std::time::{Duration, Instant};

impl Procedures {
    /// Runs `work` with these procedures.
    ///
    /// # Examples
    /// ```
    /// use tribunal_checker::engine::{Options, check};
    /// use tribunal_checker::history::HistoryBuilder;
    /// use tribunal_checker::limits::Procedures;
    /// use tribunal_checker::model::Model;
    /// use tribunal_checker::verdict::Decision;
    ///
    /// let history = HistoryBuilder::new().finish()?;
    /// let procedures = Procedures::without(vec!["saturation".into()]);
    /// let judgement = procedures.during(|| check(&history, Model::Causal, &Options::default())).unwrap();
    /// assert!(matches!(judgement.verdict, Decision::Consistent(_)));
    /// assert!(procedures.asked().iter().all(|asked| asked.name != "saturation"));
    /// # Ok::<(), tribunal_checker::history::HistoryError>(())
    /// ```
    pub fn during<T>(self: &Arc<Self>, work: impl FnOnce() -> T) -> T {
        let _entered = entered(Arc::clone(self));
        work()
    }
}

/// Runs a procedure that may have no answer. A procedure that is turned off has none.
pub fn ask_for_answer<T>(name: &'static str, procedure: impl FnOnce() -> Option<T>) -> Option<T> {
    if is_left_out(name) { None } else { search_by(name, Option::is_some, procedure) }
}

/// Like `ask_for_answer`, for a procedure that may fail.
///
/// # Errors
/// The error of the procedure.
pub fn try_ask<T, E>(
    name: &'static str,
    procedure: impl FnOnce() -> Result<Option<T>, E>,
) -> Result<Option<T>, E> {
    if is_left_out(name) {
        Ok(None)
    } else {
        search_by(name, |found| matches!(found, Ok(Some(_))), procedure)
    }
}

/// Runs a complete search. It comes last, so it cannot be turned off.
pub fn search_by<T>(name: &'static str, has_answer: impl Fn(&T) -> bool, search: impl FnOnce() -> T) -> T {
    let Some(procedures) = procedures() else { return search() };
    let begin = Instant::now();
    let running = || procedures.running.lock().unwrap_or_else(PoisonError::into_inner);
    running().push(name);
    let found = search();
    let mut running = running();
    if let Some(at) = running.iter().rposition(|&other| other == name) {
        running.remove(at);
    }
    drop(running);
    procedures.note(name, has_answer(&found), begin.elapsed());
    found
}

/// Whether a part of a search is to be used.
pub fn is_used(name: &'static str) -> bool {
    let is_used = !is_left_out(name);
    if let Some(procedures) = procedures().filter(|_| is_used) {
        procedures.note(name, false, Duration::ZERO);
    }
    is_used
}

/// A condition under which a procedure is asked. `check --trace` names the first one that does not hold.
pub struct Premise<Test> {
    /// Whether it holds.
    pub holds: Test,
    /// What is the case if it does not hold.
    pub otherwise: &'static str,
}

/// Whether all premises of a procedure hold. If one does not, the trace says so.
pub fn applies<Test>(name: &'static str, premises: &[Premise<Test>], holds: impl Fn(&Test) -> bool) -> bool {
    let Some(broken) = premises.iter().find(|premise| !holds(&premise.holds)) else { return true };
    pass(name, broken.otherwise);
    false
}

/// Notes why a procedure is not run.
fn pass(name: &'static str, why: &'static str) {
    let Some(procedures) = procedures() else { return };
    let mut passed = procedures.passed.lock().unwrap_or_else(PoisonError::into_inner);
    if passed.iter().all(|passed| passed.0 != name) {
        passed.push((name, why));
    }
}

/// Whether the user has turned a procedure off.
pub fn is_left_out(name: &str) -> bool {
    procedures().is_some_and(|procedures| procedures.without.iter().any(|without| without == name))
}
