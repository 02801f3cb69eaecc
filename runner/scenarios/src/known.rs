//! The scripts of known bugs. Each is run first, and excuses others only if it still fails on this store.

use crate::cause::Cause;
use crate::lane::Lane;
use crate::{Checker, Known, Settings, Tally, Watch};

/// How often a script may pass before it counts as fixed.
const TRIES: usize = 3;

/// The causes of those that fail, each with its name. The others get a warning.
pub(crate) fn causes<'a>(
    lane: &mut Lane,
    settings: &'a Settings,
    checker: &dyn Checker,
    watch: Watch<'_>,
    warnings: &mut Vec<String>,
) -> Result<Vec<(&'a str, Cause)>, String> {
    let mut causes = Vec::new();
    for known in &settings.known {
        if !watch(&Tally::default()) {
            return Err("the run has ended".into());
        }

        let found = (0..TRIES).find_map(|_| cause(lane, known, checker).transpose());
        match found.transpose().map_err(|error| format!("{}: {error}", known.name))? {
            Some(cause) => causes.push((&*known.name, cause)),
            None => warnings.push(format!(
                "{} did not fail, so it excuses nothing; remove it if its bug is fixed",
                known.name
            )),
        }
    }
    Ok(causes)
}

fn cause(lane: &mut Lane, known: &Known, checker: &dyn Checker) -> Result<Option<Cause>, String> {
    let attempt = lane.run_script(&known.script).map_err(|error| error.to_string())?;
    let attempt = attempt.ok_or(
        "--known takes scripts like those of scenarios: plain statements on one table with a plain name",
    )?;
    // Its settings must not last.
    lane.player.close(0..known.script.sessions.len());

    let history = attempt.history(&lane.database).map_err(|error| error.to_string())?;
    let anomaly = known.models.iter().find_map(|model| checker.anomaly(&history, model));
    Ok(anomaly.map(|(anomaly, _)| Cause::of(&attempt, &history, &anomaly)))
}
