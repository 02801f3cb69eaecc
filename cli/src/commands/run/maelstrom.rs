//! `tribunal maelstrom test`: runs nodes on a simulated network, and checks what their clients saw.

mod args;
mod files;
mod text;
mod verdict;

pub(in crate::commands) use args::MaelstromArgs;

use super::display::Display;
use crate::Failure;
use crate::console::Console;
use crate::report::Exit;
use crate::signals::stop_flag_of_run;
use crate::watchdog::{LATE, Watchdog};
use args::{Action, TestArgs};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tribunal_maelstrom::{Event, Logging, Settings, Store};
use verdict::TestResult;

/// Runs `maelstrom`.
pub(in crate::commands) fn run(args: &MaelstromArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    let Action::Test(args) = &args.action else {
        return Err(Failure::Usage(
            "`serve` is not supported, and not needed: open store/latest/report.html".into(),
        ));
    };
    let mut settings = args.settings().map_err(Failure::Usage)?;
    args.warnings(&settings).iter().for_each(|warning| console.warn(warning));

    let interrupt = console.host.as_ref().map_or_else(stop_flag_of_run, |host| Arc::clone(&host.interrupt));
    for _ in 0..args.test_count.get() {
        let exit = test(args, &settings, &interrupt, console)?;
        if exit != Exit::Good {
            return Ok(exit);
        }
        settings.seed = settings.seed.wrapping_add(1);
    }
    Ok(Exit::Good)
}

fn test(
    args: &TestArgs,
    settings: &Settings,
    interrupt: &Arc<AtomicBool>,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    let store = Store::create(&args.store, settings.workload).map_err(|error| {
        Failure::Usage(format!("cannot make a folder in {}: {error}", args.store.display()))
    })?;

    let shows_progress = console.stderr.is_terminal() && settings.logging == Logging::default();
    let mut display = Display::new(shows_progress, settings.duration);
    let summary = tribunal_maelstrom::run(
        settings,
        &store,
        &args.header(settings),
        interrupt,
        &mut |event| match event {
            Event::Status(status) => display.show(status),
            Event::Log(line) => console.tell(line),
        },
    );
    drop(display);
    let summary = summary.map_err(Failure::Usage)?;

    // What was recorded is checked, unless there is another signal.
    if summary.was_interrupted && console.host.is_none() {
        interrupt.store(false, Ordering::Relaxed);
    }
    let watchdog = Watchdog::start(args.limits.memory, Arc::clone(interrupt), LATE);
    let verdict = TestResult::of(args, settings, &store, summary, watchdog);
    if verdict.has_history() {
        super::conclusion::record(&verdict.problems(), &store.history(), console);
    }

    // The verdict is printed even if its files cannot be written.
    let written = files::write(&verdict);
    text::print(&verdict, console)?;
    written?;
    Ok(verdict.exit())
}
