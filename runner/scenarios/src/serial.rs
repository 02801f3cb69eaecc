//! Tests a violation against the store itself: runs the committed transactions one after another, in each order that a model allows.
//!
//! A history is derived from results, and might say more than they show. If a serial order gives the same results, they are no
//! failure of isolation, and the history takes the steps of that serial run. An order counts only if its own history is correct, so a
//! result that is wrong without concurrency stays a violation.
//!
//! The search is depth-first, and begins with the order of the commits. The results of a transaction depend only on those before it.
//! So the first one with other results rules out all orders that begin in the same way.

use crate::Checker;
use crate::event::Reply;
use crate::history::{History, Outcome, Transaction, group};
use crate::lane::Attempt;
use crate::script::{Line, Script};
use crate::serial_check::{RUNS, SerialCheck};
use crate::statement::Statement;
use tribunal_drivers::sql::Database;

/// What a serial order must keep. The strictest comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Precedence {
    /// A transaction that ended before another began comes first.
    RealTime,
    /// The same within each session.
    Session,
    /// Nothing.
    Free,
}

/// Runs a script serially from the state of its set-up, unless that has become impossible.
pub(crate) type Rerun<'a> = &'a mut dyn FnMut(Script) -> Option<Attempt>;

pub(crate) struct SerialRuns<'a> {
    database: &'a Database,
    checker: &'a dyn Checker,
    /// The results that the last complete searches were about, and their ends. Replays mostly repeat these.
    known: Vec<(String, Precedence, SerialCheck)>,
}

impl<'a> SerialRuns<'a> {
    pub(crate) fn new(database: &'a Database, checker: &'a dyn Checker) -> Self {
        Self { database, checker, known: Vec::new() }
    }

    /// Tests the history of an attempt. Returns whether that was replaced, and so must be checked again.
    pub(crate) fn correct(
        &mut self,
        attempt: &Attempt,
        history: &mut History,
        precedence: Precedence,
        rerun: Rerun<'_>,
    ) -> bool {
        // No order of a correct store gives an impossible result.
        if history.impossible.is_some() {
            return false;
        }

        let results = attempt.transcript(self.database) + &history.text("");
        self.known.retain(|known| known.0 == results);
        if let Some(known) = self.known.iter().find(|known| known.1 == precedence) {
            history.serial_check = Some(known.2);
            return false;
        }

        match self.search(attempt, history, precedence, rerun) {
            Ok(corrected) => {
                *history = corrected;
                true
            }
            Err(check) => {
                history.serial_check = Some(check);
                if !matches!(check, SerialCheck::Incomplete(_)) {
                    self.known.push((results, precedence, check));
                }
                false
            }
        }
    }

    /// The anomaly of a history that violates a model even after that test.
    pub(crate) fn anomaly(
        &mut self,
        attempt: &Attempt,
        history: &mut History,
        model: &str,
        rerun: Rerun<'_>,
    ) -> Option<String> {
        let (anomaly, precedence) = self.checker.anomaly(history, model)?;
        if self.correct(attempt, history, precedence, rerun) {
            return self.checker.anomaly(history, model).map(|found| found.0);
        }
        Some(anomaly)
    }

    fn search(
        &self,
        attempt: &Attempt,
        history: &History,
        precedence: Precedence,
        rerun: Rerun<'_>,
    ) -> Result<History, SerialCheck> {
        let settings = opening_settings(&attempt.script)
            .ok_or(SerialCheck::Incomplete("a session changes its settings after it has begun"))?;

        let mut order = group(&attempt.script, &attempt.events);
        if attempt.is_incomplete() || order.iter().any(|transaction| transaction.outcome == Outcome::Unknown)
        {
            return Err(SerialCheck::Incomplete("the outcome of a statement is unknown"));
        }
        order.retain(|transaction| transaction.outcome == Outcome::Committed);
        order.sort_by_key(|transaction| transaction.end);

        // Why an order with the same results did not count.
        let mut objection = None;
        for _ in 0..RUNS {
            let statements = order.iter().flat_map(|transaction| &transaction.statements);
            let script = attempt
                .script
                .in_serial_order(settings.iter().copied().chain(statements.map(|sent| sent.line)));
            let serial = rerun(script).filter(|serial| !serial.is_incomplete());
            let serial = serial.ok_or(SerialCheck::Incomplete("one of them did not complete"))?;

            let again = group(&serial.script, &serial.events);
            let agreeing = order.iter().zip(&again).take_while(|(one, other)| agree(one, other)).count();
            if agreeing == order.len() {
                objection = Some(match serial.history(self.database) {
                    Ok(derived) if self.checker.anomaly(&derived, "strict-serializable").is_none() => {
                        return Ok(history.with_steps_of(&derived, order.iter().zip(&again)));
                    }
                    Ok(_) => SerialCheck::WrongAlone,
                    Err(_) => SerialCheck::Unclear,
                });
            }

            if !advance(&mut order, agreeing, precedence) {
                return Err(objection.unwrap_or(SerialCheck::NoOrder));
            }
        }
        Err(objection.unwrap_or(SerialCheck::TooMany))
    }
}

/// The settings of the sessions, if each has them before all else. Otherwise a transaction could mean something else in another order.
fn opening_settings(script: &Script) -> Option<Vec<&Line>> {
    let mut has_begun = vec![false; script.sessions.len()];
    let mut settings = Vec::new();
    for line in &script.lines {
        if line.may_change_session() {
            if has_begun[line.session] {
                return None;
            }
            settings.push(line);
        }
        has_begun[line.session] |= !matches!(line.statement, Statement::Setting);
    }
    Some(settings)
}

/// Whether two runs of a transaction have the same results.
fn agree(one: &Transaction<'_>, other: &Transaction<'_>) -> bool {
    results(one) == results(other)
}

fn results(transaction: &Transaction<'_>) -> Vec<Option<Reply>> {
    let mut results = Vec::new();
    for sent in
        transaction.statements.iter().filter(|sent| !matches!(sent.line.statement, Statement::Setting))
    {
        let mut reply = sent.event.result.clone().ok();
        if let Some(Reply::Rows(rows)) = &mut reply {
            rows.sort_unstable();
        }
        results.push(reply);
    }
    results
}

/// Moves to the next allowed order that differs at the place `failed` or earlier. Orders are sorted by their lists of ends.
fn advance(order: &mut [Transaction<'_>], failed: usize, precedence: Precedence) -> bool {
    for place in (0..order.len().min(failed + 1)).rev() {
        let rest = &mut order[place..];
        let tried = rest[0].end;

        // Every precedence allows the order of the ends.
        rest.sort_by_key(|transaction| transaction.end);
        let next = rest.iter().position(|next| {
            next.end > tried && !rest.iter().any(|other| precedence.puts_first(other, next))
        });
        if let Some(next) = next {
            rest[..=next].rotate_right(1);
            return true;
        }
    }
    false
}

impl Precedence {
    fn puts_first(self, one: &Transaction<'_>, other: &Transaction<'_>) -> bool {
        match self {
            Self::RealTime => one.end < other.start,
            Self::Session => one.end < other.start && one.session == other.session,
            Self::Free => false,
        }
    }
}
