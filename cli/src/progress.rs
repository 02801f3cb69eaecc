//! Shows how far the work is, after a second: on a terminal, or in a line that a host shows.
//!
//! The working threads count on a [`Meter`]. While a [`Progress`] lives, a thread of its own draws these counts.

use crate::report::count;
use crate::text::clip;
use indicatif::{HumanBytes, HumanDuration, ProgressBar, ProgressDrawTarget, ProgressStyle, TermLike};
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};
use tribunal_checker::limits::Procedures;

const PATIENCE: Duration = Duration::from_secs(1);
const TICK: Duration = Duration::from_millis(200);

/// The counts of a run.
#[derive(Default, Debug)]
pub(crate) struct Meter {
    is_shown: AtomicBool,
    /// The work is not about histories: only its steps are shown.
    has_only_steps: AtomicBool,
    bytes: AtomicU64,
    /// Inputs that are read to their end.
    inputs: AtomicUsize,
    /// Histories that are read, and histories that are done.
    found: AtomicUsize,
    done: AtomicUsize,
    steps: Mutex<Vec<Weak<Step>>>,
    bar: Mutex<Option<ProgressBar>>,
}

/// Work that is shown for as long as this lives.
#[derive(Debug)]
pub(crate) struct Step {
    text: String,
    procedures: Option<Arc<Procedures>>,
    limit: Option<Instant>,
    begin: Instant,
    /// How many parts are done, and how many there are; 0 if that is not known.
    parts: [AtomicU64; 2],
}

impl Step {
    /// Says how many parts of all are done.
    #[cfg(feature = "check")]
    pub(crate) fn reach(&self, done: u64, all: u64) {
        self.parts[0].store(done.min(all), Relaxed);
        self.parts[1].store(all, Relaxed);
    }

    /// `writing the history, 40%, about 3s left`.
    fn line(&self, elapsed: Duration) -> String {
        let [done, all] = self.parts.each_ref().map(|parts| parts.load(Relaxed));
        let mut parts = vec![clip(&self.text, 80)];
        parts.extend(done.saturating_mul(100).checked_div(all).map(|share| format!("{share}%")));
        parts.extend(
            left(elapsed, done, all).map(|left| format!("about {left:#} left")).or_else(|| self.timeout()),
        );
        parts.join(", ")
    }

    fn timeout(&self) -> Option<String> {
        Some(format!("timeout in {:#}", HumanDuration(self.limit?.saturating_duration_since(Instant::now()))))
    }
}

/// The time that the rest takes at the same speed.
fn left(elapsed: Duration, done: u64, all: u64) -> Option<HumanDuration> {
    let seconds = elapsed.as_secs_f64() * all.checked_sub(done)? as f64 / done as f64;
    Duration::try_from_secs_f64(seconds).ok().map(HumanDuration)
}

impl Meter {
    pub(crate) fn is_shown(&self) -> bool {
        self.is_shown.load(Relaxed)
    }

    /// Counts the bytes of one input. A file that is read twice counts with its length only.
    pub(crate) fn bytes(&self, length: Option<u64>) -> impl Fn(usize) + Sync + '_ {
        let own = AtomicU64::new(0);
        move |bytes| {
            let left = length.unwrap_or(u64::MAX).saturating_sub(own.fetch_add(bytes as u64, Relaxed));
            self.bytes.fetch_add(left.min(bytes as u64), Relaxed);
        }
    }

    /// From now on the line has no count of histories.
    #[cfg(feature = "check")]
    pub(crate) fn show_only_steps(&self) {
        self.has_only_steps.store(true, Relaxed);
    }

    pub(crate) fn input_ends(&self) {
        self.inputs.fetch_add(1, Relaxed);
    }

    pub(crate) fn history_found(&self) {
        self.found.fetch_add(1, Relaxed);
    }

    pub(crate) fn history_done(&self) {
        self.done.fetch_add(1, Relaxed);
    }

    /// Begins a step that may take `time`.
    pub(crate) fn step(
        &self,
        text: std::fmt::Arguments<'_>,
        procedures: Option<Arc<Procedures>>,
        time: Option<Duration>,
    ) -> Option<Arc<Step>> {
        self.is_shown().then(|| {
            let begin = Instant::now();
            let limit = time.and_then(|time| begin.checked_add(time));
            let step = Arc::new(Step {
                text: text.to_string(),
                procedures,
                limit,
                begin,
                parts: Default::default(),
            });
            let mut steps = lock(&self.steps);
            steps.retain(|step| step.strong_count() > 0);
            steps.push(Arc::downgrade(&step));
            step
        })
    }

    /// Takes the line away while `print` writes to the same terminal.
    pub(crate) fn aside<T>(&self, print: impl FnOnce() -> T) -> T {
        match &*lock(&self.bar) {
            Some(bar) => bar.suspend(print),
            None => print(),
        }
    }

    /// The text of the line. `lengths` are those of all inputs, where they are known.
    fn line(&self, lengths: &[Option<u64>], elapsed: Duration) -> String {
        let step = lock(&self.steps).iter().find_map(Weak::upgrade);
        if self.has_only_steps.load(Relaxed) {
            return step.map(|step| step.line(step.begin.elapsed())).unwrap_or_default();
        }
        let [inputs, found, done] = [&self.inputs, &self.found, &self.done].map(|count| count.load(Relaxed));
        let (bytes, all_bytes) = (self.bytes.load(Relaxed), lengths.iter().copied().sum::<Option<u64>>());
        let unread = lengths.len().saturating_sub(inputs);
        // A file may hold any number of histories. So far, did each hold one?
        let is_countable = unread == 0 || all_bytes.is_some() && found <= 2 * inputs + 1;
        let all = (is_countable && !lengths.is_empty())
            .then(|| found.max(if unread > 0 { lengths.len() } else { done }));
        let mut parts = vec![match all {
            Some(all) => format!("{done} of {}", count(all, "history")),
            None => format!("{} done", count(done, "history")),
        }];
        let reading = all_bytes.filter(|&all| unread > 0 && bytes < all);
        match reading {
            Some(all) => parts.push(format!("{} of {} read", HumanBytes(bytes), HumanBytes(all))),
            None if bytes > 0 && unread > 0 => parts.push(format!("{} read", HumanBytes(bytes))),
            None => {}
        }
        let left = |done: u64, all: u64| left(elapsed, done, all);
        parts.extend(match (all, reading) {
            (Some(all), _) if done > 1 && done + 1 < all => {
                left(done as u64, all as u64).map(|left| format!("about {left:#} left"))
            }
            (_, Some(all)) if done > 0 || step.is_none() => {
                left(bytes, all).map(|left| format!("about {left:#} left to read"))
            }
            _ => step.as_ref().and_then(|step| step.timeout()),
        });
        if let Some(step) = step {
            let procedure = step.procedures.as_ref().and_then(|procedures| procedures.running());
            parts.extend(procedure.map(|name| format!("trying {name}")));
            parts.push(clip(&step.text, 80));
        }
        parts.join(", ")
    }
}

/// A writer that tells a step how many of the expected lines it has got.
#[cfg(feature = "check")]
pub(crate) struct Lines<W> {
    pub(crate) to: W,
    pub(crate) step: Option<Arc<Step>>,
    pub(crate) done: u64,
    pub(crate) all: u64,
}

#[cfg(feature = "check")]
impl<W: io::Write> io::Write for Lines<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.to.write(bytes)?;
        if let Some(step) = &self.step {
            self.done += bytes[..written].iter().map(|&byte| u64::from(byte == b'\n')).sum::<u64>();
            step.reach(self.done, self.all);
        }
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.to.flush()
    }
}

/// Where progress is shown.
pub(crate) enum Screen {
    Terminal,
    Host(Arc<Mutex<String>>),
}

/// Shows a meter until it is dropped.
pub(crate) struct Progress {
    meter: Arc<Meter>,
    /// The drawing thread ends with it.
    _alive: Sender<()>,
}

impl Progress {
    /// Nothing is shown without a screen. `lengths` is called only if the work takes long, because it lists folders.
    pub(crate) fn new(
        meter: &Arc<Meter>,
        screen: Option<Screen>,
        lengths: Box<dyn FnOnce() -> Vec<Option<u64>> + Send>,
    ) -> Self {
        let (alive, ended) = channel();
        if let Some(screen) = screen {
            meter.is_shown.store(true, Relaxed);
            let (meter, begin) = (Arc::clone(meter), Instant::now());
            // Without threads, as in WebAssembly, the work goes on unseen.
            _ = std::thread::Builder::new().name("progress".into()).spawn(move || {
                let goes_on = |time| ended.recv_timeout(time) == Err(RecvTimeoutError::Timeout);
                let lengths = if goes_on(PATIENCE - TICK) { lengths() } else { return };
                while goes_on(TICK) {
                    let mut bar = lock(&meter.bar);
                    if meter.is_shown() {
                        let bar = bar.get_or_insert_with(|| screen.bar().with_elapsed(begin.elapsed()));
                        bar.set_message(meter.line(&lengths, begin.elapsed()));
                    }
                }
            });
        }
        Self { meter: Arc::clone(meter), _alive: alive }
    }
}

impl std::ops::Deref for Progress {
    type Target = Meter;

    fn deref(&self) -> &Meter {
        &self.meter
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        let mut bar = lock(&self.meter.bar);
        self.meter.is_shown.store(false, Relaxed);
        bar.take().iter().for_each(ProgressBar::finish_and_clear);
    }
}

impl Screen {
    fn bar(&self) -> ProgressBar {
        let target = match self {
            Self::Terminal => ProgressDrawTarget::stderr(),
            Self::Host(line) => ProgressDrawTarget::term_like(Box::new(HostLine(Arc::clone(line)))),
        };
        let style = ProgressStyle::with_template("[{elapsed}] {wide_msg}").expect("a valid template");
        ProgressBar::with_draw_target(None, target).with_style(style)
    }
}

/// A terminal of one line, which keeps the last text that was drawn.
#[derive(Debug)]
struct HostLine(Arc<Mutex<String>>);

impl TermLike for HostLine {
    fn width(&self) -> u16 {
        200
    }
    fn write_str(&self, text: &str) -> io::Result<()> {
        if !text.trim().is_empty() {
            text.trim().clone_into(&mut lock(&self.0));
        }
        Ok(())
    }
    fn write_line(&self, text: &str) -> io::Result<()> {
        self.write_str(text)
    }
    fn move_cursor_up(&self, _: usize) -> io::Result<()> {
        Ok(())
    }
    fn move_cursor_down(&self, _: usize) -> io::Result<()> {
        Ok(())
    }
    fn move_cursor_right(&self, _: usize) -> io::Result<()> {
        Ok(())
    }
    fn move_cursor_left(&self, _: usize) -> io::Result<()> {
        Ok(())
    }
    fn clear_line(&self) -> io::Result<()> {
        Ok(())
    }
    fn flush(&self) -> io::Result<()> {
        Ok(())
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_follows_from_bytes_and_then_from_histories() {
        let (meter, lengths, elapsed) = (Meter::default(), [Some(100); 4], Duration::from_secs(10));
        meter.bytes(Some(100))(250);
        assert_eq!(
            meter.line(&lengths, elapsed),
            "0 of 4 histories, 100 B of 400 B read, about 30s left to read"
        );
        (0..4).for_each(|_| meter.input_ends());
        (0..6).for_each(|_| meter.history_found());
        (0..2).for_each(|_| meter.history_done());
        assert_eq!(meter.line(&lengths, elapsed), "2 of 6 histories, about 20s left");
    }

    #[test]
    fn the_time_left_of_a_step_follows_from_its_parts() {
        let meter = Meter::default();
        meter.is_shown.store(true, Relaxed);
        let step = meter.step(format_args!("writing"), None, None).unwrap();
        assert_eq!(step.line(Duration::from_secs(10)), "writing");
        step.reach(1, 4);
        assert_eq!(step.line(Duration::from_secs(10)), "writing, 25%, about 30s left");
    }
}
