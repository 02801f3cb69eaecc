//! The program inside another one: an interpreter, a notebook, a test runner.

use super::progress::Meter;
use std::io::Read;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use tribunal_formats::{FormatError, Lines, ReadOptions, Recording, RecordingSink};

/// The data that a host provides when it embeds this program.
///
/// The host keeps its signals, its standard streams and its settings. No handler is installed, and no `tribunal.toml` is read.
#[derive(Clone, Default, Debug)]
pub struct Host {
    /// Histories in the host's memory. They are the input `-`. If there are none, `-` is standard input.
    pub histories: Vec<Recording>,
    /// Stops the work when it is set. Verdicts that are not decided by then are unknown, because of the interruption.
    pub interrupt: Arc<AtomicBool>,
    /// The text that `histories` were read from, for the ids in reports.
    pub lines: Arc<Lines>,
    /// Gets the line that says how far long work is. The host looks at it now and then, and shows it.
    pub progress: Option<Arc<Mutex<String>>>,
}

impl Host {
    #[cfg(feature = "check")]
    pub(crate) fn has_histories(&self) -> bool {
        !self.histories.is_empty()
    }

    /// Takes all its histories out.
    pub(crate) fn take_histories(&mut self) -> Vec<Recording> {
        std::mem::take(&mut self.histories)
    }
}

/// The input `-`: the histories that a host provides, or else the bytes of standard input.
pub(crate) struct Stdin {
    pub(crate) histories: Vec<Recording>,
    pub(crate) bytes: Box<dyn Read + Send>,
    /// Keeps the bytes for reports.
    pub(crate) lines: Arc<Lines>,
    /// The meter of the run.
    pub(crate) meter: Arc<Meter>,
    /// Takes the first bytes of the pipes that are read beside it.
    #[cfg(feature = "check")]
    pub(crate) heads: super::heads::Heads,
}

impl Read for Stdin {
    fn read(&mut self, out: &mut [u8]) -> std::io::Result<usize> {
        let read = self.bytes.read(out)?;
        self.lines.keep(&out[..read]);
        self.meter.bytes(None)(read);
        Ok(read)
    }
}

impl Stdin {
    /// Hands on all histories; `through` is what the bytes pass through.
    ///
    /// # Errors
    /// If the bytes cannot be read, or no format fits them.
    pub(crate) fn read<R: Read>(
        self,
        through: impl FnOnce(Box<dyn Read + Send>) -> R,
        options: &ReadOptions,
        sink: RecordingSink<'_>,
    ) -> Result<(), FormatError> {
        if self.histories.is_empty() {
            return tribunal_formats::read_stream(through(Box::new(self)), "-", options, sink);
        }
        // The sink already knows if the caller wants no more.
        _ = self.histories.into_iter().try_for_each(sink);
        Ok(())
    }
}
