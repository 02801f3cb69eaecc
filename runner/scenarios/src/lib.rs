//! SQL scenarios: a few small transactions, run statement by statement in a fixed order. It checks nothing, and has no stable API.
//!
//! ```text
//!  form ─► scenario ─► script ─► player ─► events ─► history ─► the caller's `Checker`
//!              ▲         ▲                    └─► transcript, which is a script again
//!           shrinking   a file
//! ```
//!
//! A scenario becomes text before it runs, and its meaning is read from that text. So a printed script means what its scenario meant.
//! `lane` gives a script its table, `probe` finds what a store has, `hunt` and `replay` are the two kinds of run, and `investigate`
//! leads from a failure to a finding. `serial` tests each violation against serial runs on the store.

mod cause;
mod event;
mod expectation;
mod form;
mod history;
mod hunt;
mod investigate;
mod known;
mod lane;
mod name;
mod player;
mod probe;
mod replay;
mod report;
mod scenario;
mod script;
mod serial;
mod serial_check;
mod session;
mod statement;
mod transcript;

pub use cause::Cause;
pub use form::form_names;
pub use history::History;
pub use hunt::hunt;
pub use replay::replay;
pub use report::{Finding, ScenarioReport, Tally};
pub use script::{MAIN as MAIN_SESSION, Script, ScriptError};
pub use serial::Precedence;
pub use serial_check::SerialCheck;
pub use tribunal_drivers::sql::Syntax;

use std::num::NonZeroU32;
use std::time::Duration;

/// How often a failure is run again, to tell how reliable its script is.
const REPLAYS: u64 = 10;

/// What to run.
#[derive(Debug)]
pub struct Settings {
    /// With the forms, it decides the scenarios.
    pub seed: u64,
    /// The names of the forms.
    pub forms: Vec<&'static str>,
    /// The most rows of a table.
    pub keys: usize,
    /// How many scenarios run at a time.
    pub lanes: usize,
    /// For how long new scenarios begin.
    pub duration: Duration,
    /// The most scenarios, or the number of replays.
    pub count: Option<u64>,
    /// The most scenarios a second.
    pub rate: Option<NonZeroU32>,
    /// Transactions run one after another.
    pub is_serial: bool,
    /// A scenario is abandoned if no statement ends for this long.
    pub timeout: Duration,
    /// Leave the last tables in the store.
    pub keeps_data: bool,
    /// The scripts of known bugs.
    pub known: Vec<Known>,
}

/// The script of a known bug.
#[derive(Debug)]
pub struct Known {
    /// Its file.
    pub name: String,
    /// Its statements.
    pub script: Script,
    /// The names of the models that it may violate.
    pub models: Vec<String>,
}

/// A model that a history violates.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The model's name.
    pub model: String,
    /// The name of the anomaly.
    pub anomaly: String,
    /// No earlier history has violated it.
    pub is_first: bool,
}

/// Whoever gives verdicts.
pub trait Checker: Sync {
    /// Takes the history of a scenario or a replay, and returns the violations that deserve a script. A violation counts only after
    /// `correct` has had the history.
    ///
    /// # Errors
    /// If the run cannot go on.
    fn check(
        &self,
        number: u64,
        history: &mut History,
        correct: Correct<'_>,
    ) -> Result<Vec<Violation>, String>;

    /// If a history violates the model: the name of the anomaly, and the serial orders that would satisfy the model. The history does
    /// not count as a part of the run.
    fn anomaly(&self, history: &History, model: &str) -> Option<(String, Precedence)>;
}

/// It looks for a serial order with the same results. If there is one, it corrects the history and returns true.
pub type Correct<'a> = &'a mut dyn FnMut(&mut History, Precedence) -> bool;

/// It is called many times a second, and returns whether the run goes on.
pub type Watch<'a> = &'a mut dyn FnMut(&Tally) -> bool;
