//! Reads the histories of one input.

use super::{Input, Timer};
use crate::host::Stdin;
use crate::progress::Meter;
use std::fs::File;
use std::ops::ControlFlow;
use std::path::Path;
use tribunal_formats::{FormatError, ReadOptions, Recording};

pub(super) type Sink<'a, T> = &'a mut dyn FnMut(T) -> ControlFlow<()>;

impl Input {
    /// Passes each history to `sink`. Standard input is taken if it is read.
    ///
    /// # Errors
    /// If the input cannot be read, or the timer has stopped the reading.
    pub(crate) fn read(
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
                tribunal_formats::read_file(&file, &name, options, &|| timer.go_on(), &count, sink)
            } else {
                tribunal_formats::read_stream(timer.pipe(file), &name, options, sink)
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
            Self::Report(path) => tribunal_formats::read_path(path, options, sink),
            Self::Joined(joined) => joined.read(stdin, options, timer, sink),
            Self::End(_) => return Ok(()),
        };
        meter.input_ends();
        read
    }

    /// Records that the input was not read to its end, so that it counts as a history of its folder.
    pub(crate) fn give_up(&self) {
        if let Self::Listed(.., folder) = self {
            folder.has_history();
        }
    }
}
