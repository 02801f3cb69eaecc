//! The standard streams, as commands see them.
//!
//! A reader that leaves, as `head` does, is no error and takes no part in the exit code: what is written afterwards is discarded.

use crate::report::{Look, Role, plain};
use crate::text::clean_lines;
use std::cell::RefCell;
use std::io::{self, ErrorKind, IsTerminal, Stderr, Stdout, Write};
use std::rc::Rc;
use tribunal_checker::advice::Message;

/// An output stream that knows whether a person looks at it.
pub trait Terminal: Write {
    /// True if it is a terminal.
    fn is_terminal(&self) -> bool {
        false
    }
}

impl Terminal for Stdout {
    fn is_terminal(&self) -> bool {
        IsTerminal::is_terminal(self)
    }
}

impl Terminal for Stderr {
    fn is_terminal(&self) -> bool {
        IsTerminal::is_terminal(self)
    }
}

impl Terminal for Vec<u8> {}

/// A writer whose reader may leave.
pub(super) struct Pipe<W> {
    pub(super) writer: W,
    pub(super) is_closed: bool,
}

impl<W> Pipe<W> {
    pub(super) fn new(writer: W) -> Self {
        Self { writer, is_closed: false }
    }

    /// The result of `call`, or `discarded` if the reader has left.
    fn forward<T>(&mut self, discarded: T, call: impl FnOnce(&mut W) -> io::Result<T>) -> io::Result<T> {
        if !self.is_closed {
            match call(&mut self.writer) {
                Err(error) if error.kind() == ErrorKind::BrokenPipe => self.is_closed = true,
                result => return result,
            }
        }
        Ok(discarded)
    }
}

impl<W: Write> Write for Pipe<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.forward(bytes.len(), |writer| writer.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.forward((), Write::flush)
    }
}

/// An output stream. Its clones write to the same place.
#[derive(Clone)]
pub(crate) struct Stream<'a>(Rc<RefCell<Pipe<&'a mut dyn Terminal>>>);

impl<'a> Stream<'a> {
    pub(crate) fn new(terminal: &'a mut dyn Terminal) -> Self {
        Self(Rc::new(RefCell::new(Pipe::new(terminal))))
    }

    pub(crate) fn is_terminal(&self) -> bool {
        self.0.borrow().writer.is_terminal()
    }

    pub(super) fn is_closed(&self) -> bool {
        self.0.borrow().is_closed
    }
}

impl Write for Stream<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.borrow_mut().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.borrow_mut().flush()
    }
}

/// Standard error. GitHub reads workflow commands from it too, so it takes text only through [`print`](Self::print).
#[derive(Clone)]
pub(crate) struct Log<'a> {
    stream: Stream<'a>,
    warnings: Rc<RefCell<Vec<String>>>,
}

impl<'a> Log<'a> {
    pub(crate) fn new(terminal: &'a mut dyn Terminal) -> Self {
        Self { stream: Stream::new(terminal), warnings: Rc::default() }
    }

    pub(crate) fn is_terminal(&self) -> bool {
        self.stream.is_terminal()
    }

    /// Prints whole lines, which may have colours.
    pub(crate) fn print(&mut self, text: &str) {
        // If standard error fails, there is no way to report it.
        _ = self.stream.write_all(plain(text).as_bytes()).and_then(|()| self.stream.flush());
    }

    pub(crate) fn error(&mut self, message: impl Into<Message>) {
        self.labelled("error", Role::Bad, &tribunal_report::error_lines(&message.into()));
    }

    pub(crate) fn warn(&mut self, message: &str) {
        self.labelled("warning", Role::Doubt, message);
        self.warnings.borrow_mut().push(message.into());
    }

    /// The warnings so far, for reports.
    pub(crate) fn warnings(&self) -> Vec<String> {
        self.warnings.borrow().clone()
    }

    fn labelled(&mut self, label: &str, role: Role, message: &str) {
        let label = Look::detect(self.is_terminal()).paint(role, label);
        self.print(&format!("{label}: {}\n", clean_lines(message)));
    }
}
