//! Finds out what a store has, by trying each schema and each form alone, and how it treats two writers.

use crate::event::{Event, one_line};
use crate::form::{self, FORMS, Form, Repertoire, SCHEMAS};
use crate::lane::{Attempt, Ground, Lane};
use crate::player::Pace;
use crate::report::Tally;
use crate::scenario::Scenario;
use crate::script::Script;
use crate::{Settings, Watch};
use tribunal_drivers::sql::lacks_syntax;
use tribunal_runner::Error;

/// A second writer must be late this often in a row. Otherwise the machine was only busy.
const DELAYS: usize = 5;

/// What a store can do.
pub(crate) struct Abilities {
    pub(crate) repertoire: Repertoire,
    /// What it lacks, each with the reason.
    pub(crate) skipped: Vec<String>,
    /// The forms that it has, but that fail, each with the error.
    pub(crate) failing: Vec<String>,
    /// The scenarios of one form in which it crashed or hung.
    pub(crate) breaking: Vec<Scenario>,
    /// A second writer of a row waits, and does not fail at once.
    pub(crate) may_wait: bool,
    /// Only one transaction can write at a time, even to different tables.
    pub(crate) has_one_writer: bool,
}

pub(crate) fn probe(lane: &mut Lane, settings: &Settings, watch: Watch<'_>) -> Result<Abilities, String> {
    let mut trials = Trials { lane, watch, skipped: Vec::new(), failing: Vec::new(), breaking: Vec::new() };

    let mut schemas = Vec::new();
    for (schema, sql) in SCHEMAS.iter().enumerate() {
        match trials.failure(Scenario::alone(schema, None))? {
            None => schemas.push(schema),
            Some(reason) if schema == 0 => return Err(format!("cannot create and read a table: {reason}")),
            Some(reason) => {
                trials.skipped.push(format!("the schema `{}` ({reason})", sql.replace("{t}", "t")));
            }
        }
    }

    let mut forms = Vec::new();
    for name in form::form_names().into_iter().filter(|name| settings.forms.contains(name)) {
        forms.extend(trials.variants(name)?);
    }

    let Trials { lane, skipped, failing, breaking, .. } = trials;
    if forms.is_empty() {
        return Err(format!("the store has none of the forms: {}", [skipped, failing].concat().join("; ")));
    }

    let failed = |error: Error| format!("cannot run two transactions: {error}");
    // Where the server tells who waits, there is no need to know.
    let may_wait = lane.database.find_waiting("").is_none() && second_writer_waits(lane).map_err(failed)?;
    let has_one_writer =
        lane.database.dialect.name == "sqlite" && writers_exclude_each_other(lane).map_err(failed)?;
    Ok(Abilities {
        repertoire: Repertoire { forms, schemas },
        skipped,
        failing,
        breaking,
        may_wait,
        has_one_writer,
    })
}

/// Runs of one transaction each, and what they have shown for [`Abilities`].
struct Trials<'a> {
    lane: &'a mut Lane,
    watch: Watch<'a>,
    skipped: Vec<String>,
    failing: Vec<String>,
    breaking: Vec<Scenario>,
}

impl Trials<'_> {
    /// The forms of one name that the run can use.
    fn variants(&mut self, name: &str) -> Result<Vec<&'static Form>, String> {
        let dialect = self.lane.database.dialect.name;
        let is_of_dialect = |form: &&Form| {
            form.name == name && (form.dialects.is_empty() || form.dialects.contains(&dialect))
        };

        let (mut working, mut reasons) = (Vec::new(), Vec::new());
        for form in FORMS.iter().filter(is_of_dialect) {
            match self.failure(Scenario::alone(0, Some(form)))? {
                None => working.push(form),
                Some(reason) => reasons.push(reason),
            }
        }

        let part = if working.is_empty() { "" } else { "a part of " };
        if let Some(reason) = reasons.iter().find(|reason| !lacks_syntax(reason)) {
            self.failing.push(format!("{part}{name} ({reason})"));
        } else if let Some(reason) = reasons.last() {
            self.skipped.push(format!("{part}{name} ({reason})"));
        } else if working.is_empty() {
            self.skipped.push(format!("{name} (not in the dialect {dialect})"));
        }
        Ok(working)
    }

    /// Why a scenario fails twice, although it runs alone. Wrong results, crashes and hangs are left to the run.
    fn failure(&mut self, scenario: Scenario) -> Result<Option<String>, String> {
        if !(self.watch)(&Tally::default()) {
            return Err("the run has ended".into());
        }

        let mut reason = None;
        for ground in [Ground::Reused, Ground::Fresh] {
            reason = match self.lane.run(&scenario, ground) {
                Ok(Some(attempt)) if attempt.breakdown.is_some() => {
                    self.breaking.push(scenario);
                    return Ok(None);
                }
                Ok(attempt) => attempt.as_ref().and_then(first_error),
                Err(error) => Some(error.to_string()),
            };
            if reason.is_none() {
                break;
            }
        }
        Ok(reason)
    }
}

fn first_error(attempt: &Attempt) -> Option<String> {
    let event = attempt.events.iter().find(|event| event.result.is_err() && !event.is_duplicate())?;
    Some(attempt.shown(&one_line(&event.result.as_ref().err()?.to_string())))
}

fn second_writer_waits(lane: &mut Lane) -> Result<bool, Error> {
    lane.player.may_wait = true;
    for _ in 0..DELAYS {
        if !second_write(lane, false, Pace::Careful)?.is_some_and(|write| write.has_waited) {
            return Ok(false);
        }
    }
    Ok(true)
}

fn writers_exclude_each_other(lane: &mut Lane) -> Result<bool, Error> {
    Ok(second_write(lane, true, Pace::Patient)?.is_none_or(|write| write.has_waited || write.result.is_err()))
}

/// What becomes of a write while another transaction has written.
fn second_write(lane: &mut Lane, has_own_table: bool, pace: Pace) -> Result<Option<Event>, Error> {
    let first = lane.new_name();
    let second = if has_own_table { lane.new_name() } else { first.clone() };
    let create = |table: &str| {
        format!("{};\nINSERT INTO {table} VALUES (1, 1, 10);\n", SCHEMAS[0].replace("{t}", table))
    };
    let text = format!(
        "{}{}/* A */ BEGIN; UPDATE {first} SET v = 41 WHERE k = 1;\n/* B */ BEGIN; UPDATE {second} SET v = 42 WHERE k = 1;",
        create(&first),
        if has_own_table { create(&second) } else { String::new() }
    );

    let script =
        Script::parse(&text, lane.database.syntax()).map_err(|error| Error::Fatal(error.to_string()))?;
    Ok(lane.play(script, false, pace)?.events.into_iter().find(|event| event.line == Some(3)))
}
