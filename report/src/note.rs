//! What a result says beside its verdict.

use crate::notation::count;
use crate::warning::{Warning, WarningKind};
use serde::{Serialize, Serializer};
use std::fmt;
use tribunal_base::limits::Stop;
use tribunal_history::advice::{Audience, Message, Notice, Setting, say};
use tribunal_history::history::{Datum, Files};
use tribunal_history::remark::Remark;

/// The marks by which stored results say how a note is shown.
pub(crate) const WARNING: &str = "warning: ";
pub(crate) const GUESSED: &str = "the data type was guessed to be ";

/// What a result says beside its verdict. It displays and serialises as a sentence, whose wording may change.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Note {
    /// A part of the input or an option was not used, so the check may have missed something.
    Unused(Message),
    /// What the engine saw in the history, although the model allows it.
    Observed(Remark),
    /// In an excerpt, this many results depend on operations that are left out.
    Excused(usize),
    /// All operations share an instant, so real time was not tested.
    CoarseClock,
    /// No two operations overlap, so concurrency was not tested.
    NoOverlap,
    /// This many writes began after the last read, so their loss could not show.
    UnreadWrites(usize),
    /// This many operations should have a result, but none was recorded.
    MissingResults(usize),
    /// Each process has one operation, and no times order them.
    NoOrder,
    /// An excerpt has no update that its reads could contradict.
    NoUpdates,
    /// The clock error is longer than the recording, so real time was not tested.
    LongClockError,
    /// A length of time is a duration, and the recording does not name the unit of its times.
    AssumedTimeUnit,
    /// Clients have several calls in flight, and the order of their other calls was tested only in part.
    Lanes,
    /// A bank has one read, from which its initial balances were computed.
    OnlyInitialBalances,
    /// Locks are taken, but none guards a key. These keys were used under these locks.
    Unguarded(Vec<(String, String)>),
    /// The data type was inferred, and the history is consistent as another one.
    GuessedType(Message),
    /// The violation looks like this mistake in recording. A real bug can look the same.
    Mistake(Mistake, Message),
    /// How much of the history is wrong, beyond the first counterexample.
    Extent {
        /// The number of failing keys, or of separate anomalies.
        found: usize,
        /// The sentence that lists them.
        text: String,
        /// What to type to see an example of each, if some are not shown.
        more: Option<&'static str>,
    },
    /// An `expect:` line predicts another verdict.
    UnmetExpectation(Message),
    /// The run that recorded the history did not reach its end.
    IncompleteRun(Message),
    /// How the history was read or checked, or advice.
    Info(Message),
    /// The model orders reads by time alone, so the clock error also counted between the operations of one process.
    ClockErrorWithinProcess,
    /// This many processes end in a timeout before a new one begins, as when a recorder renames its clients.
    SplitClients(usize),
    /// How many reads are anomalies of the kinds that belong to the violated model.
    Anomalies(Message),
    /// Session guarantees hold, although some reads are anomalies of their kinds.
    AllowedAnomalies(Message),
    /// Any other warning, with its sentence.
    Warning(WarningKind, Message),
}

impl Note {
    /// What is wrong if all operations share an instant.
    pub const NO_REAL_TIME: &str = "no operation ends before another begins, so real time was not tested";

    /// A [`Note::Info`].
    pub fn info(message: impl Into<Message>) -> Self {
        Self::Info(message.into())
    }

    /// A [`Note::Warning`].
    pub fn warn(kind: WarningKind, message: impl Into<Message>) -> Self {
        Self::Warning(kind, message.into())
    }

    /// A [`Note::GuessedType`]. `guess` begins with the name of the type.
    pub fn guessed_type(guess: Message) -> Self {
        Self::GuessedType(guess.after(GUESSED))
    }

    /// The same note with another sentence. A variant whose sentence is fixed becomes the general one of its kind.
    pub(crate) fn saying(&self, message: Message) -> Self {
        match self {
            Self::Unused(_) => Self::Unused(message),
            Self::GuessedType(_) => Self::GuessedType(message),
            Self::Mistake(mistake, _) => Self::Mistake(*mistake, message),
            _ => match self.warning_kind() {
                Some(kind) => Self::Warning(kind, message),
                None => Self::Info(message),
            },
        }
    }

    /// The same in the terms of this audience.
    #[must_use]
    pub fn addressed_to(&self, audience: Audience) -> Self {
        let message = self.message();
        if message.is_plain() { self.clone() } else { self.saying(message.addressed_to(audience)) }
    }

    /// Names each line of a joined history by its file and its line there.
    pub fn name_files(&mut self, files: &Files) {
        if let Self::Unused(message) | Self::Info(message) | Self::Warning(_, message) = self {
            *message = std::mem::take(message).in_files(files);
        }
    }

    /// Whether it is a reason to trust the verdict less.
    #[must_use]
    pub fn is_warning(&self) -> bool {
        self.warning_kind().is_some()
    }

    /// Its kind, if it is a warning.
    #[must_use]
    pub fn warning_kind(&self) -> Option<WarningKind> {
        Some(match self {
            Self::Warning(kind, _) => *kind,
            Self::Unused(_) => WarningKind::UnusedInput,
            Self::Excused(_) => WarningKind::Excerpt,
            Self::NoOrder | Self::NoUpdates => WarningKind::Vacuous,
            Self::SplitClients(_) => WarningKind::SplitClients,
            Self::LongClockError => WarningKind::Untested,
            Self::Lanes | Self::ClockErrorWithinProcess => WarningKind::PartialOrder,
            Self::CoarseClock => WarningKind::CoarseClock,
            Self::NoOverlap => WarningKind::NoOverlap,
            Self::UnreadWrites(_) => WarningKind::UnreadWrites,
            Self::UnmetExpectation(_) => WarningKind::UnmetExpectation,
            Self::IncompleteRun(_) => WarningKind::IncompleteRun,
            Self::AllowedAnomalies(_) => WarningKind::AllowedAnomalies,
            Self::Observed(_)
            | Self::AssumedTimeUnit
            | Self::MissingResults(_)
            | Self::OnlyInitialBalances
            | Self::Unguarded(_)
            | Self::GuessedType(_)
            | Self::Mistake(..)
            | Self::Extent { .. }
            | Self::Info(_)
            | Self::Anomalies(_) => return None,
        })
    }

    /// The warning that it is, if any.
    pub fn warning(&self) -> Option<Warning> {
        Some(Warning::new(self.warning_kind()?, self.message().to_string()))
    }

    /// The sentence as reports show it. That of a warning begins with its name.
    pub fn labelled(&self) -> String {
        self.warning().map_or_else(|| self.to_string(), |warning| format!("{WARNING}{warning}"))
    }

    /// Says that the explanation of a violation has reached a limit.
    pub fn cut_short(stop: Stop) -> Self {
        Self::info(format!(
            "the explanation was cut short ({}); the verdict stands",
            limit_in_words(stop.reason())
        ))
    }
}

/// The reason of an unknown verdict, as a sentence says it.
pub(crate) fn limit_in_words(reason: &str) -> &str {
    match reason {
        "timeout" => "the time was up",
        "memory" => "the memory limit was reached",
        "budget" => "the search used up its steps",
        "killed" => "the run was killed",
        "bug" => "a bug in tribunal",
        other => other,
    }
}

impl Note {
    /// Its sentence, without the mark of a warning.
    pub fn message(&self) -> Message {
        match self {
            Self::Unused(message)
            | Self::GuessedType(message)
            | Self::Mistake(_, message)
            | Self::Warning(_, message)
            | Self::UnmetExpectation(message)
            | Self::IncompleteRun(message)
            | Self::Info(message)
            | Self::Anomalies(message)
            | Self::AllowedAnomalies(message) => message.clone(),
            Self::Extent { text, more: None, .. } => Message::new(text),
            Self::Extent { text, more: Some(more), .. } => {
                Message::new(text).help(Setting::of_program(more) + " shows an example of each")
            }
            Self::Observed(remark) => Message::new(remark.to_string()),
            Self::Excused(results) => Message::new(format!(
                "the excerpt leaves {} unchecked, or the part with values that no operation here wrote",
                count(*results, "result")
            )),
            Self::CoarseClock => Message::new(Self::NO_REAL_TIME).help("record the times with a finer clock"),
            Self::NoOrder => Message::new(
                "each process has one operation, and no times order them, so no order was tested",
            ),
            Self::SplitClients(splits) => Message::new(format!(
                "{} may have split a client into two processes, so its order was not tested there",
                count(*splits, "timeout")
            ))
            .help("if clients go on after a timeout, record each under one name, as `session` does"),
            Self::NoUpdates => {
                Message::new("the excerpt has no update, so its reads may have returned anything")
            }
            Self::LongClockError => {
                Message::new("the clock error is longer than the recording, so real time was not tested")
                    .help("check its unit, or record for longer")
            }
            Self::AssumedTimeUnit => {
                Message::new("the times have no unit, so one was assumed to convert a duration")
                    .help("`tribunal inspect` shows which, and `units` in a mapping sets it")
            }
            Self::ClockErrorWithinProcess => Message::new(
                "only time orders reads here, so the clock error was also allowed within each process",
            ),
            Self::Lanes => Message::new(
                "a client with several calls in flight counts as several processes here, so its order was \
                 tested only in part",
            ),
            Self::NoOverlap => Message::new("no two operations overlap, so concurrency was not tested"),
            Self::UnreadWrites(writes) => Message::new(format!(
                "nothing was read after the last {}, so losing {} would not show",
                count(*writes, "write"),
                if *writes == 1 { "it" } else { "them" }
            ))
            .help("end the run with a read of everything"),
            Self::MissingResults(operations) => Message::new(format!(
                "{} gave no result to check: a result belongs in \"value\", and in an excerpt its write \
                 must be there too",
                count(*operations, "operation")
            )),
            Self::Unguarded(held) if held.is_empty() => Message::new("no lock guards a key")
                .help(say("name the guards with ") + Setting::GUARDS.with_placeholder("KEY=LOCK")),
            Self::Unguarded(held) => Message::new("no lock guards a key").help(
                say("judging by the locks that were held, try ") + Setting::guards(&guards_word(held), held),
            ),
            Self::OnlyInitialBalances => {
                Message::new("the only read defines the balances, so no total could be wrong")
                    .help(say("give them with ") + Setting::INITIAL + ", or read again")
            }
        }
    }
}

impl From<&Notice> for Note {
    fn from(notice: &Notice) -> Self {
        match notice.clone() {
            Notice::Note(message) => Self::Info(message),
            Notice::Warning(message) => Self::Unused(message),
            Notice::Observed(remark) => Self::Observed(remark),
        }
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_warning() {
            f.write_str(WARNING)?;
        }
        f.write_str(&self.message())
    }
}

impl Serialize for Note {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// A mistake in recording. Of two that fit, the earlier one says more.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Mistake {
    /// The order of the events contradicts their times.
    Order,
    /// The columns of a figure were not aligned to show time.
    Columns,
    /// Numbers come back as strings, or strings as numbers.
    Quoted,
    /// Values come back inside rows of one column.
    Tuples,
    /// An operation that timed out is recorded as failed.
    FailedTookEffect,
    /// The clients do not share a clock.
    Clocks,
    /// A lock expired, and its lease is not recorded.
    Lease,
    /// The initial values are not given.
    InitialValues,
    /// The store was not empty at the start.
    OldData,
    /// A client library sent an operation twice.
    Retry,
    /// An operation that timed out is not recorded.
    LeftOut,
}

/// The value of `--guards`: plain pairs, or a JSON object if a name would be misread in them.
fn guards_word(held: &[(String, String)]) -> String {
    let is_plain = |name: &str| {
        let has_plain_ends = !name.is_empty() && name.trim() == name && !name.starts_with(['-', '{']);
        has_plain_ends && !name.contains(|c: char| c == ',' || c == '=' || c.is_control())
    };
    if held.iter().all(|(key, lock)| is_plain(key) && is_plain(lock)) {
        Vec::from_iter(held.iter().map(|(key, lock)| format!("{key}={lock}"))).join(",")
    } else {
        Datum::map(held.iter().map(|(key, lock)| (key.as_str().into(), Datum::text(lock))).collect())
            .to_string()
    }
}
