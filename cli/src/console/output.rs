//! Where results go: standard output, or the file of `-o`.

use super::Console;
use super::file::{self, NewFile};
use super::ownership::{self, Purpose};
use super::stream::{Pipe, Stream};
use crate::Failure;
use crate::args::OutputArgs;
use crate::heads::Heads;
use crate::paths::is_an_input;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

/// Where results go.
pub(crate) struct Output<'a> {
    writer: BufWriter<Sink<'a>>,
    /// A person looks at it.
    pub(crate) terminal: bool,
    purpose: Purpose,
    heads: Heads,
}

enum Sink<'a> {
    Stream(Stream<'a>),
    /// With its name, for errors.
    File(Pipe<NewFile>, PathBuf),
}

impl<'a> Output<'a> {
    /// Standard output, or the file that the options name, which [`finish`](Self::finish) puts in its place.
    pub(crate) fn open(args: &OutputArgs, console: &Console<'a>) -> Result<Self, Failure> {
        Self::open_for(Purpose::Report, args, console)
    }

    /// Like [`open`](Self::open), for an output that need not be a report.
    pub(crate) fn open_for(
        purpose: Purpose,
        args: &OutputArgs,
        console: &Console<'a>,
    ) -> Result<Self, Failure> {
        let (sink, terminal) = match args.output.as_deref().filter(|path| !is_stdout(path)) {
            None => (Sink::Stream(console.stdout.clone()), console.stdout.is_terminal()),
            Some(path) => {
                let file = NewFile::create(path, purpose).map_err(|error| file::unwritable(path, &error))?;
                (Sink::File(Pipe::new(file), path.to_owned()), false)
            }
        };
        Ok(Self { writer: BufWriter::new(sink), terminal, purpose, heads: console.heads.clone() })
    }

    /// Writes text through to the sink.
    pub(crate) fn print(&mut self, text: &str) -> io::Result<()> {
        self.writer.write_all(text.as_bytes())?;
        self.writer.flush()
    }

    /// Whether its reader has left. A command that stops for that reason must not pass.
    pub(crate) fn is_closed(&self) -> bool {
        match self.writer.get_ref() {
            Sink::Stream(stream) => stream.is_closed(),
            Sink::File(pipe, _) => pipe.is_closed,
        }
    }

    /// Whether it is about to replace a file that came by standard input or another pipe.
    pub(crate) fn replaces_piped(&self) -> bool {
        match self.writer.get_ref() {
            Sink::Stream(_) => false,
            Sink::File(pipe, path) => pipe.writer.is_draft() && self.heads.include(path),
        }
    }

    /// Moves the file into place now, so that users who follow it see the output so far.
    pub(crate) fn publish(&mut self) -> io::Result<()> {
        self.writer.flush()?;
        let replaces_piped = self.replaces_piped();

        match self.writer.get_mut() {
            Sink::Stream(_) => Ok(()),
            Sink::File(_, path) if replaces_piped => Err(io::Error::other(is_an_input(path))),
            Sink::File(pipe, path) => {
                pipe.writer.put_in_place().map_err(|error| file::unwritable(path, &error))
            }
        }
    }

    /// Ends the output and moves the file into place. Without this call the old file stays.
    pub(crate) fn finish(mut self) -> io::Result<()> {
        self.writer.flush()?;
        if let (Sink::File(pipe, _), Purpose::Report) = (self.writer.get_mut(), self.purpose) {
            let signature = ownership::signature(pipe.writer.head());
            pipe.write_all(signature.as_bytes())?;
        }
        self.publish()
    }

    /// Like [`finish`](Self::finish), for a file that is an input. `confirm` gets the old and the new content, and may refuse.
    #[cfg(feature = "check")]
    pub(crate) fn finish_in_place(
        mut self,
        confirm: impl FnOnce(&[u8], &[u8]) -> Result<(), String>,
    ) -> io::Result<()> {
        self.writer.flush()?;
        if let Sink::File(pipe, path) = self.writer.get_mut()
            && pipe.writer.is_draft()
        {
            let (old, new) = (std::fs::read(&path)?, pipe.writer.content()?);
            confirm(&old, &new).map_err(|loss| file::unwritable(path, &io::Error::other(loss)))?;
        }

        self.heads = Heads::default();
        self.publish()
    }
}

/// Whether a path means standard output.
fn is_stdout(path: &Path) -> bool {
    ["-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"].iter().any(|name| path == Path::new(name))
}

impl Write for Sink<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Self::Stream(stream) => stream.write(bytes),
            Self::File(file, _) => file.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Self::Stream(stream) => stream.flush(),
            Self::File(file, _) => file.flush(),
        }
    }
}

impl Write for Output<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.writer.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.writer.flush()
    }
}
