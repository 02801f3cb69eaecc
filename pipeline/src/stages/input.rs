//! All stages for the histories of one file or buffer, one after the other on the calling thread.

use crate::caught;
use crate::decide::{error, unfinished, unreadable};
use crate::explain::attach_lines;
use crate::pipeline::{Case, Pipeline};
use crate::report::HistoryReport;
use crate::supervisor::Supervisor;
use std::fs::File;
use std::io;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use tribunal_checker::limits::{Limits, Meter, Stop};
use tribunal_formats::{FormatError, Join, Lines, ReadOptions, Recording, RecordingSink};

type Parse<'a> = &'a dyn Fn(&ReadOptions, &Timer, RecordingSink<'_>) -> Result<(), FormatError>;

impl Pipeline {
    /// The reports of the histories in a file, or of a folder that is one history.
    pub fn file(&self, path: &Path, supervisor: &dyn Supervisor) -> Vec<HistoryReport> {
        let name = path.to_string_lossy();
        let lines = if path.is_file() { Lines::of_file(path.into()) } else { Lines::default() };

        self.input(&name, &Arc::new(lines), supervisor, &|options, timer, sink| {
            if path.is_dir() {
                return tribunal_formats::read_path(path, options, sink);
            }
            let file = File::open(path).map_err(|error| FormatError::io(&name, 0, &error))?;
            tribunal_formats::read_file(&file, &name, options, &|| timer.go_on(), &|_| {}, sink)
        })
    }

    /// The report of the history that these files are together.
    pub fn joined(&self, paths: &[PathBuf], supervisor: &dyn Supervisor) -> Vec<HistoryReport> {
        let names: Vec<String> = paths.iter().map(|path| path.to_string_lossy().into()).collect();
        let name = Join::name(&names);

        self.input(&name, &Arc::default(), supervisor, &|options, timer, sink| {
            let go_on = &|| timer.go_on();
            match Join::of(&names, &mut |at| Ok(Box::new(File::open(&paths[at])?)), options, go_on) {
                Ok(join) => join.read(&name, go_on, sink)?,
                Err(error) => _ = sink(Join::failed(error)),
            }
            Ok(())
        })
    }

    /// The reports of the histories in a buffer.
    pub fn bytes(&self, bytes: &[u8], name: &str, supervisor: &dyn Supervisor) -> Vec<HistoryReport> {
        let lines = Lines::default();
        lines.keep(bytes);

        self.input(name, &Arc::new(lines), supervisor, &|options, timer, sink| {
            tribunal_formats::read_slice(bytes, name, options, &|| timer.go_on(), sink)
        })
    }

    fn input(
        &self,
        name: &str,
        lines: &Arc<Lines>,
        supervisor: &dyn Supervisor,
        parse: Parse<'_>,
    ) -> Vec<HistoryReport> {
        let (limits, _guard) = supervisor.begin();
        let mut options = self.reader.options();
        options.threads = limits.threads.and_then(std::num::NonZero::new).or(options.threads);
        let timer = Timer::start(limits);

        let mut reports = Vec::new();
        let parsed = caught(|| {
            parse(&options, &timer, &mut |recording| {
                reports.push(match timer.stopped.get().filter(|_| recording.history.is_err()) {
                    Some(&stop) => self.without_history(&recording.name, &unfinished(stop)),
                    None => self.recording(recording, lines, supervisor),
                });
                timer.restart();
                ControlFlow::Continue(())
            })
        });

        let status = match (parsed, timer.stopped.get()) {
            (Ok(Ok(())), _) => return reports,
            (Ok(Err(_)), Some(&stop)) => unfinished(stop),
            (Ok(Err(error)), None) => unreadable(&error),
            (Err(fault), _) => error(fault),
        };
        reports.push(self.without_history(name, &status));
        reports
    }

    /// The report of what a parser has found in these lines.
    pub fn recording(
        &self,
        recording: Recording,
        lines: &Arc<Lines>,
        supervisor: &dyn Supervisor,
    ) -> HistoryReport {
        let Recording { name, history, notes, .. } = recording;
        let history = match history {
            Ok(history) => history,
            Err(error) => return self.without_history(&name, &unreadable(&error)),
        };

        let report = caught(|| {
            let history = self.reader.adapt(history);
            let mut results =
                self.results(Case { name: &name, history: &history, notes: &notes, supervisor });
            attach_lines(&mut results, &history, lines);
            self.conclude(results, Some(history))
        });
        report.unwrap_or_else(|fault| self.without_history(&name, &error(fault)))
    }
}

/// The limits on parsing, which hold for each history anew.
struct Timer {
    limits: Limits,
    meter: Mutex<Meter>,
    stopped: OnceLock<Stop>,
}

impl Timer {
    fn start(mut limits: Limits) -> Self {
        limits.timeout = limits.timeout.map(|timeout| timeout.max(crate::read::LEAST_TIME));
        Self { meter: Mutex::new(Meter::start(&limits)), limits, stopped: OnceLock::new() }
    }

    fn restart(&self) {
        *self.meter.lock().unwrap_or_else(PoisonError::into_inner) = Meter::start(&self.limits);
    }

    /// Returns an error once a limit is reached, and from then on.
    fn go_on(&self) -> io::Result<()> {
        if let Err(stop) = self.meter.lock().unwrap_or_else(PoisonError::into_inner).check() {
            _ = self.stopped.set(stop);
        }
        self.stopped.get().map_or(Ok(()), |stop| Err(io::Error::other(stop.reason())))
    }
}
