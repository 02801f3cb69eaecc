//! A run whose clients belong to its caller. It has the servers, the commands and the clean-up of any other.

use super::{Run, Settings, Stop, Summary, System};
use crate::About;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

/// The work of a hosted run. It gets what the store says about itself, and a function that tells whether the run goes on.
pub type Work<'a> = &'a mut dyn FnMut(&About, &mut dyn FnMut() -> bool) -> Result<(), String>;

/// Sets a system up, does `work`, and tears the system down, however that ends. The summary has no counts and no doubts.
pub fn host(settings: &Settings, system: System, interrupt: &AtomicBool, work: Work<'_>) -> Summary {
    let display = &mut |_: super::Status<'_>| {};
    let mut run = Run::new(settings, system, Box::new(std::io::sink()), interrupt, display);

    let result = run.set_up().and_then(|()| {
        let about = run.summary.about.clone();
        run.end = Some(Instant::now() + settings.duration);

        let mut stop = Ok(());
        let worked = work(&about, &mut || {
            if stop.is_ok() {
                stop = run.keep_servers_up();
            }
            stop.is_ok()
        });
        stop.and(worked.map_err(Into::into))
    });
    run.note(result);
    run.note_adapter_crashes();
    run.tear_down();

    let mut summary = run.finish();
    summary.doubts.clear();
    summary.was_serial = false;
    summary
}

impl Run<'_> {
    /// Starts a server again after a crash, because the work may want to repeat that.
    fn keep_servers_up(&mut self) -> Result<(), Stop> {
        match self.tick("running") {
            Err(Stop::Failed(crash)) => {
                if self.summary.failures.is_empty() {
                    self.summary.failures.push(crash);
                }
                Ok(self.system.targets.restart_servers()?)
            }
            result => result,
        }
    }
}
