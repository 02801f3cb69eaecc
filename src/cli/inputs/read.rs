//! Reads the histories of one input, or of inputs one after the other for commands that keep their order.

use super::{Input, Timer};
use crate::cli::host::Stdin;
use crate::cli::progress::Meter;
use crate::cli::watchdog::Watchdog;
use std::fs::File;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};
use std::time::Duration;
use tribunal_checker::limits::Stop;
use tribunal_formats::{FormatError, ReadOptions, Recording, read_counted, read_path, read_stream};

type Sink<'a, T> = &'a mut dyn FnMut(T) -> ControlFlow<()>;

/// A history, or the error of an input.
type Item = Result<Recording, FormatError>;

impl Input {
    /// Passes each history to `sink`. Standard input is taken if it is read.
    ///
    /// # Errors
    /// If the input cannot be read, or the timer has stopped the reading.
    pub(in crate::cli) fn read(
        &self,
        stdin: &mut Option<Stdin>,
        options: &ReadOptions,
        (timer, meter): (&Timer, &Meter),
        sink: Sink<'_, Recording>,
    ) -> Result<(), FormatError> {
        let (name, count) = (self.name(), meter.bytes(self.length()));
        let read_file = |path: &Path, sink: Sink<'_, Recording>| {
            let file = File::open(path).map_err(|error| FormatError::io(&name, 0, &error))?;
            if self.length().is_some() || path.is_file() {
                read_counted(&file, &name, options, &|| timer.go_on(), &count, sink)
            } else {
                read_stream(timer.pipe(file), &name, options, sink)
            }
        };
        let read = match self {
            Self::Stdin => {
                stdin.take().map_or(Ok(()), |stdin| stdin.read(|bytes| timer.pipe(bytes), options, sink))
            }
            Self::File(path, _) => read_file(path, sink),
            Self::Listed(path, _, folder) => {
                let read = read_file(path, &mut |mut recording| {
                    folder.admit(path, &mut recording);
                    sink(recording)
                });
                folder.settle(path, read)
            }
            Self::Report(path) => read_path(path, options, sink),
            Self::End(_) => return Ok(()),
        };
        meter.input_ends();
        read
    }

    /// Records that the input was not read to its end, so that it counts as a history of its folder.
    pub(in crate::cli) fn give_up(&self) {
        if let Self::Listed(.., folder) = self {
            folder.has_history();
        }
    }
}

/// Passes each history, or the error of an input, to `sink`. A break stops the reading. Returns remarks about folders.
pub(in crate::cli) fn read(
    inputs: &[Input],
    stdin: Stdin,
    options: &ReadOptions,
    sink: Sink<'_, Item>,
) -> Vec<String> {
    let (meter, mut stdin) = (Arc::clone(&stdin.meter), Some(stdin));
    _ = inputs
        .iter()
        .try_for_each(|input| items(input, &mut stdin, options, (&Timer::default(), &meter), sink));
    remarks(inputs)
}

/// Like [`read`], within limits. Also returns the name of each input that a limit has ended.
pub(in crate::cli) fn read_within(
    inputs: &[Input],
    stdin: Stdin,
    options: &ReadOptions,
    (watchdog, timeout): (&Arc<Watchdog>, Option<Duration>),
    sink: Sink<'_, Item>,
) -> (Vec<String>, Vec<(String, Stop)>) {
    let (meter, mut stdin, mut unread) = (Arc::clone(&stdin.meter), Some(stdin), Vec::new());
    for input in inputs {
        let timer = Timer::start(watchdog, timeout);
        let mut stdin = stdin.take_if(|_| matches!(input, Input::Stdin));
        let (own, options, own_timer, meter) =
            (input.clone(), options.clone(), Arc::clone(&timer), Arc::clone(&meter));
        let read = move |send: &dyn Fn((Item, Sender<ControlFlow<()>>))| {
            items(&own, &mut stdin, &options, (&own_timer, &meter), &mut |item| {
                let (reply, flow) = channel();
                send((item, reply));
                flow.recv().unwrap_or(ControlFlow::Break(()))
            })
        };

        let flow = timer.run(read, &mut |(item, reply)| _ = reply.send(sink(item)));
        if let Some(stop) = timer.stopped() {
            input.give_up();
            unread.push((input.name(), stop));
        } else if flow == Ok(ControlFlow::Break(())) {
            break;
        }
    }
    (remarks(inputs), unread)
}

/// Reads one input. An error that only says that the timer has stopped is left out.
fn items(
    input: &Input,
    stdin: &mut Option<Stdin>,
    options: &ReadOptions,
    (timer, meter): (&Timer, &Meter),
    sink: Sink<'_, Item>,
) -> ControlFlow<()> {
    let mut deliver = |item| match timer.stopped() {
        Some(_) => ControlFlow::Break(()),
        None => timer.deliver(|| sink(item)).unwrap_or(ControlFlow::Break(())),
    };
    let mut flow = ControlFlow::Continue(());
    let read = input.read(stdin, options, (timer, meter), &mut |recording| {
        meter.history_found();
        flow = deliver(Ok(recording));
        meter.history_done();
        flow
    });
    flow?;

    let error = if let Input::End(folder) = input { folder.fault() } else { read.err() };
    error.map_or(ControlFlow::Continue(()), |error| deliver(Err(error)))
}

fn remarks(inputs: &[Input]) -> Vec<String> {
    inputs
        .iter()
        .flat_map(|input| if let Input::End(folder) = input { folder.remarks() } else { Vec::new() })
        .collect()
}
