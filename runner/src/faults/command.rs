//! A fault that the user defines by two commands.

use crate::process::{Process, shell};
use std::process::Stdio;
use std::time::Duration;

/// How long each command may take.
const LIMIT: Duration = Duration::from_secs(60);

/// One command that breaks the system and one that heals it. Dropping them heals.
#[derive(Debug)]
pub struct Commands {
    fault: String,
    heal: String,
    is_active: bool,
}

impl Commands {
    /// Both are command lines for the shell.
    #[must_use]
    pub fn new(fault: String, heal: String) -> Self {
        Self { fault, heal, is_active: false }
    }

    pub(super) fn inject(&mut self) -> Result<(), String> {
        // A command that fails may have done a part of its work.
        self.is_active = true;
        execute(&self.fault).map_err(|what| format!("the fault command {what}"))
    }

    pub(super) fn heal(&mut self) -> Result<(), String> {
        if !std::mem::take(&mut self.is_active) {
            return Ok(());
        }
        execute(&self.heal)
            .map_err(|what| format!("the heal command {what}, so the system may still be broken"))
    }
}

impl Drop for Commands {
    fn drop(&mut self) {
        _ = self.heal();
    }
}

fn execute(line: &str) -> Result<(), String> {
    // Standard output belongs to the results.
    let process = Process::start(shell(line).stdin(Stdio::null()).stdout(std::io::stderr()));
    let mut process = process.map_err(|error| format!("cannot be started ({error})"))?;

    match process.wait_leaving_others(LIMIT) {
        Some(status) if status.success() => Ok(()),
        Some(status) => Err(format!("failed ({status})")),
        None => Err(format!("did not end within {} s", LIMIT.as_secs())),
    }
}
