//! The results of reading, and the context that every format's reader gets.

use crate::error::{Cause, ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::mapping::Warning;
use crate::notes::Notes;
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};
use tribunal_history::advice::{Message, Notice};
use tribunal_history::history::{History, HistoryBuilder};
use tribunal_history::spec::named::{split_waits, unchecked};

/// One history of an input, or its error.
#[derive(Clone, Debug)]
pub struct Recording {
    /// The path, or `PATH#NAME` inside an input of several.
    pub name: String,
    /// The format it was read from.
    pub format: Format,
    /// The history, or its first error.
    pub history: Result<History, FormatError>,
    /// Notes for the reader of the verdict: lines that were ignored, and choices that were made.
    pub notes: Vec<Notice>,
}

/// A [`Recording`] while it is inside the reader, where the hints of its warnings have not been tried.
#[derive(Clone, Debug)]
pub(crate) struct Parsed {
    pub(crate) name: String,
    pub(crate) format: Format,
    pub(crate) history: Result<History, FormatError>,
    pub(crate) notes: Notes,
    pub(crate) warnings: Vec<Warning>,
    pub(crate) needs: Option<OrderNeeds>,
    /// It has records, and they were not interpreted together from the start.
    pub(crate) is_by_line: bool,
}

/// What a second reading needs in order to follow the times, which the first one could not.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum OrderNeeds {
    /// All records, even if their words need no inference.
    Records,
    /// To know from the start that the times decide.
    Times,
}

impl From<Recording> for Parsed {
    fn from(Recording { name, format, history, notes }: Recording) -> Self {
        Self { notes: Notes(notes), ..Self::new(name, format, history) }
    }
}

impl Parsed {
    pub(crate) fn new(name: String, format: Format, history: Result<History, FormatError>) -> Self {
        Self {
            name,
            format,
            history,
            notes: Notes::default(),
            warnings: Vec::new(),
            needs: None,
            is_by_line: false,
        }
    }

    pub(crate) fn warn(&mut self, text: impl Into<Message>) {
        self.warnings.push(Warning::new(text));
    }

    /// Adds a note about what its data type leaves unchecked.
    pub(crate) fn noted(mut self, options: &ReadOptions) -> Self {
        if let Ok(history) = &self.history {
            self.notes
                .extend(options.definition(history.declared_spec()).and_then(|of| unchecked(of, history)));
        }
        self
    }

    /// Chooses between this recording of a whole history and the one that was read line by line. An error on a line is reported
    /// in the words of that line.
    pub(crate) fn or_by_line(self, by_line: Option<Self>) -> Self {
        let is_broken = |error: &FormatError| {
            matches!(
                error.kind,
                ErrorKind::Syntax | ErrorKind::Encoding | ErrorKind::Limit | ErrorKind::Io(_)
            )
        };
        let is_better = |by_line: &Self| match (&self.history, &by_line.history) {
            (Err(error), Err(first)) if [&error.kind, &first.kind].contains(&&ErrorKind::Unexplained) => {
                false
            }
            (Err(error), Err(_)) if error.is(Cause::SeveralRuns) => false,
            // The records were taken for whole operations, which the first reading does not try.
            (Err(error), Err(first))
                if first.may_be_of_whole_response() && !error.may_be_of_whole_response() =>
            {
                false
            }
            // The error has entries for a mapping.
            (Err(error), Err(_)) if error.has_hints() && matches!(error.kind, ErrorKind::History(_)) => false,
            // The first reading stopped at a word, before it came to the broken syntax.
            (Err(error), Err(first))
                if is_broken(error)
                    && !is_broken(first)
                    && (error.line, error.column) > (first.line, first.column) =>
            {
                false
            }
            // The whole history has explained the line at which the first reading stopped, or the field that it lacked.
            (Err(error), Err(first))
                if first.kind == ErrorKind::Content && error.kind == ErrorKind::Content =>
            {
                let is_found = matches!(first.advice.cause, Some(Cause::Lacks(_)))
                    && error.advice.cause != first.advice.cause;
                error.line <= first.line && !is_found
            }
            // The lines were understood, which the first reading did not manage.
            (Err(FormatError { kind: ErrorKind::History(_), .. }), Err(first)) => {
                matches!(first.kind, ErrorKind::History(_))
            }
            (Err(error), Err(_)) => error.kind != ErrorKind::Call,
            (Err(_), Ok(_)) => by_line.needs == Some(OrderNeeds::Times),
            _ => false,
        };
        let Some(mut by_line) = by_line.filter(is_better) else { return self };

        // Only the reading of the whole history has tried its hints.
        if let (Err(first), Err(error)) = (&mut by_line.history, self.history) {
            first.advice.hints.clear();
            let has_advice = error.has_hints() || !error.advice.remedies.is_empty();
            if first.line == error.line && first.expected == error.expected && has_advice {
                first.advice = error.advice;
            }
        }
        by_line
    }
}

/// Where recordings go, one by one; a break ends the reading.
pub(crate) type Sink<'s> = &'s mut dyn FnMut(Parsed) -> ControlFlow<()>;

/// What a format's reader knows besides the bytes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Source<'a> {
    /// The input's name.
    pub(crate) name: &'a str,
    /// The format it is in.
    pub(crate) format: Format,
    /// How to read it.
    pub(crate) options: &'a ReadOptions,
    /// How words are interpreted.
    pub(crate) mode: Mode<'a>,
}

/// How a reader interprets words that are not tribunal's own.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Mode<'a> {
    /// Each word by itself. Nothing is read twice.
    Alone,
    /// Each word by itself. The flag is set if the whole history could reveal more.
    First(&'a AtomicBool),
    /// By what the whole history says: see [`usage`](crate::usage).
    Together,
}

impl<'a> Source<'a> {
    /// A source whose words are interpreted one by one.
    pub(crate) fn new(name: &'a str, format: Format, options: &'a ReadOptions) -> Self {
        Self { name, format, options, mode: Mode::Alone }
    }

    /// Notes that the whole history could reveal more about its words than one line.
    #[cold]
    pub(crate) fn ask_for_all_records(&self) {
        if let Mode::First(met) = self.mode {
            met.store(true, Ordering::Relaxed);
        }
    }

    /// Whether a first reading takes the names of clocks that only inference knows. If a record then does not fit, or two fields claim one meaning,
    /// the history is read again as a whole.
    pub(crate) fn infers_early(&self) -> bool {
        let options = self.options;
        let is_open = !options.is_mapped && options.mapping.ignore.is_empty() && options.types.is_empty();
        // A survey of names shows what the first reading has done.
        let is_first = matches!(self.mode, Mode::First(_)) || options.surveys_names();
        is_first && is_open && !options.takes_any_call()
    }

    /// Whether its events are Jepsen's, which specifies more than the other formats.
    pub(crate) fn is_jepsen(&self) -> bool {
        matches!(
            self.format,
            Format::JepsenEdn | Format::JepsenJson | Format::JepsenLog | Format::EtcdLog | Format::Kv
        )
    }

    /// The name of a history in results; `name` is its name inside this source, or empty.
    pub(crate) fn name_of(&self, name: &str) -> String {
        if name.is_empty() { self.name.into() } else { format!("{}#{name}", self.name) }
    }

    /// A recording of this source; `name` is the history's name inside it, or empty.
    pub(crate) fn recording(&self, name: &str, history: Result<History, FormatError>) -> Parsed {
        Parsed::new(self.name_of(name), self.format, history)
    }

    /// Finishes a history. The options override its header.
    pub(crate) fn finish(&self, mut builder: HistoryBuilder) -> Result<History, FormatError> {
        if let Some(spec) = &self.options.spec {
            builder.set_spec(spec);
        }
        if self.options.mapping.overlap {
            builder.allow_overlap();
        }
        builder.settle_puts();
        let definition = self.options.definition(builder.spec());
        let split = definition.map_or(Ok(()), |definition| split_waits(definition, &mut builder));
        let history = split.and_then(|()| builder.finish()).map_err(|error| {
            let line = error.line();
            FormatError::history(self.name, line, error)
        })?;
        if definition.is_some_and(|of| of.is_own && of.waits()) && !history.is_timed() && !history.is_empty()
        {
            let expected = "\"start\" and \"end\", because an operation of this data type waits for others";
            return Err(
                FormatError::new(self.name, 0, 0, "operations without times", expected).kind(ErrorKind::Call)
            );
        }
        Ok(history.with_guards(&self.options.mapping.guards))
    }
}
