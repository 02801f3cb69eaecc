//! Finds out what a store has, by trying each schema and each form alone, and how it treats two writers.

use crate::event::{Event, one_line};
use crate::form::{self, FORMS, Form, Repertoire, SCHEMAS};
use crate::lane::{Ground, Lane};
use crate::player::Pace;
use crate::report::Tally;
use crate::scenario::Scenario;
use crate::script::Script;
use crate::{Settings, Watch};
use tribunal_runner::Error;

/// After this many statements that hang although they run alone, the store is given up.
const HANGS: u32 = 3;

/// A second writer must be late this often in a row. Otherwise the machine was only busy.
const DELAYS: usize = 5;

/// What a store can do.
pub(crate) struct Abilities {
    pub(crate) repertoire: Repertoire,
    /// What it lacks, each with the reason.
    pub(crate) skipped: Vec<String>,
    /// A second writer of a row waits, and does not fail at once.
    pub(crate) may_wait: bool,
    /// Only one transaction can write at a time, even to different tables.
    pub(crate) has_one_writer: bool,
}

pub(crate) fn probe(lane: &mut Lane, settings: &Settings, watch: Watch<'_>) -> Result<Abilities, String> {
    let mut go_on = |lane: &Lane, skipped: &[String]| match lane.hangs {
        _ if !watch(&Tally::default()) => Err("the run has ended".to_owned()),
        HANGS.. => Err(format!("statements that run alone have no outcome: {}", skipped.join("; "))),
        _ => Ok(()),
    };

    let mut skipped = Vec::new();
    let mut schemas = Vec::new();
    for (schema, sql) in SCHEMAS.iter().enumerate() {
        match failure(lane, &Scenario::alone(schema, None)) {
            None => schemas.push(schema),
            Some(reason) if schema == 0 => return Err(format!("cannot create and read a table: {reason}")),
            Some(reason) => skipped.push(format!("the schema `{}` ({reason})", sql.replace("{t}", "t"))),
        }
        go_on(lane, &skipped)?;
    }

    let mut forms = Vec::new();
    for name in form::form_names().into_iter().filter(|name| settings.forms.contains(name)) {
        let (working, lack) = variants(lane, name);
        skipped.extend(lack);
        forms.extend(working);
        go_on(lane, &skipped)?;
    }
    if forms.is_empty() {
        return Err(format!("the store has none of the forms: {}", skipped.join("; ")));
    }

    let failed = |error: Error| format!("cannot run two transactions: {error}");
    // Where the server tells who waits, there is no need to know.
    let may_wait = lane.database.find_waiting("").is_none() && second_writer_waits(lane).map_err(failed)?;
    let has_one_writer =
        lane.database.dialect.name == "sqlite" && writers_exclude_each_other(lane).map_err(failed)?;
    Ok(Abilities { repertoire: Repertoire { forms, schemas }, skipped, may_wait, has_one_writer })
}

/// The forms of one name that the store has, and what to say about the others.
fn variants(lane: &mut Lane, name: &str) -> (Vec<&'static Form>, Option<String>) {
    let dialect = lane.database.dialect.name;
    let is_of_dialect =
        |form: &&Form| form.name == name && (form.dialects.is_empty() || form.dialects.contains(&dialect));

    let mut working = Vec::new();
    let mut reason = None;
    let hangs = lane.hangs;
    for form in FORMS.iter().filter(is_of_dialect) {
        if lane.hangs > hangs {
            break;
        }
        match failure(lane, &Scenario::alone(0, Some(form))) {
            None => working.push(form),
            failure => reason = failure,
        }
    }

    let lack = match (reason, working.is_empty()) {
        (Some(reason), true) => Some(format!("{name} ({reason})")),
        (Some(reason), false) => Some(format!("a part of {name} ({reason})")),
        (None, true) => Some(format!("{name} (not in the dialect {dialect})")),
        (None, false) => None,
    };
    (working, lack)
}

/// Why a scenario hangs, or fails twice, although it runs alone. Wrong results are left to the run.
fn failure(lane: &mut Lane, scenario: &Scenario) -> Option<String> {
    let once = |lane: &mut Lane| match lane.run(scenario, Ground::Reused) {
        Ok(attempt) => attempt.and_then(|attempt| {
            let event = attempt.events.iter().find(|event| event.result.is_err() && !event.is_duplicate())?;
            Some(attempt.shown(&one_line(&event.result.as_ref().err()?.to_string())))
        }),
        Err(error) => Some(error.to_string()),
    };
    let hangs = lane.hangs;
    let reason = once(lane)?;
    if lane.hangs > hangs { Some(reason) } else { once(lane) }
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
