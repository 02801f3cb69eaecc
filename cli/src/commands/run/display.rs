//! What a person sees of a run: a live line while it lasts, and its counts afterwards.

use crate::console::Console;
use crate::report::count;
use indicatif::{HumanCount, ProgressBar, ProgressStyle};
use std::time::{Duration, Instant};
use tribunal_runner::Counts;
use tribunal_runner::run::{Settings, Status, Summary};

/// How often the line changes. The rate is that of this last stretch.
const REFRESH: Duration = Duration::from_millis(250);

/// The number of different errors that the summary shows.
const ERRORS: usize = 3;

/// Dropping it clears the line.
pub(super) struct Display {
    bar: ProgressBar,
    duration: Duration,
    shown: Instant,
    operations: u64,
}

impl Display {
    pub(super) fn new(is_terminal: bool, duration: Duration) -> Self {
        let bar =
            if is_terminal { ProgressBar::new(duration.as_millis() as u64) } else { ProgressBar::hidden() };
        if let Ok(style) = ProgressStyle::with_template("{bar:10} {wide_msg}") {
            bar.set_style(style);
        }
        Self { bar, duration, shown: Instant::now(), operations: 0 }
    }

    pub(super) fn show(&mut self, status: Status<'_>) {
        if self.shown.elapsed() < REFRESH {
            return;
        }
        let rate = (status.counts.total() - self.operations) as f64 / self.shown.elapsed().as_secs_f64();
        self.shown = Instant::now();
        self.operations = status.counts.total();

        self.bar.set_position(self.duration.saturating_sub(status.time_left).as_millis() as u64);
        self.bar.set_message(format!(
            "{}s left, {} ops/s, {}; {}",
            status.time_left.as_secs_f64().ceil(),
            HumanCount(rate as u64),
            outcomes(status.counts),
            status.activity
        ));
    }
}

impl Drop for Display {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}

fn outcomes(counts: Counts) -> String {
    format!(
        "{} ok, {} fail, {} info",
        HumanCount(counts.ok),
        HumanCount(counts.fail),
        HumanCount(counts.info)
    )
}

/// Prints what a run did.
pub(super) fn summary(summary: &Summary, settings: &Settings, console: &mut Console<'_>) {
    if summary.elapsed.is_zero() {
        return;
    }

    let faults = match summary.faults.len() {
        0 => String::new(),
        faults => format!(", {}", count(faults, "fault")),
    };
    console.tell(&format!(
        "{}: {} for {:.1} s{faults}, seed {}",
        settings.workload.name(),
        count(settings.clients, "client"),
        summary.elapsed.as_secs_f64(),
        settings.seed
    ));

    let overlap = summary.counts.overlapping * 100 / summary.counts.ok.max(1);
    console.tell(&format!("  {}; {overlap}% of ok overlap another operation", outcomes(summary.counts)));
    for (error, times) in summary.errors.iter().take(ERRORS) {
        console.tell(&format!("  {} x {}", HumanCount(*times), error.replace('\n', " ")));
    }
    summary.warnings.iter().for_each(|warning| console.warn(warning));
}
