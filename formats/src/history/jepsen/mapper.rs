//! What Jepsen's formats specify about an event: who is a client, and whether values have keys. The reader of all formats does the rest.
//!
//! - The position of an event in the list is its time, unless [its index or its time](crate::order) says
//!   otherwise.
//! - A client is a process that is an integer, or a name other than `nemesis` whose function is one of a data type.
//! - `:fail` did not happen, `:info` is indeterminate, and so is a call without a response.
//! - The value of a read, dequeue, pop or poll comes from its response. Other functions give their value in the call. If their
//!   response has another value, that is an error, and nothing is guessed.

use super::kind::function;
pub(super) use super::kind::{Kind, outcome};
use crate::clock::JEPSEN_NONE;
use crate::edn::Members;
use crate::error::FormatError;
use crate::event::{Event, Field, Held, Name};
use crate::format::{Format, NilRead};
use crate::keyed::{Evidence, evidence};
use crate::meaning::is_steps;
use crate::names::{self, Verb};
use crate::native::{Rows, Scanned};
use crate::notes::Notes;
use crate::order::events::Backwards;
use crate::recording::{Mode, Parsed, Source};
use crate::scan::Token;
use crate::usage::{Nameless, Usage};
use tribunal_history::advice::Phrase;
use tribunal_history::history::{Datum, Function, History, HistoryBuilder, Micro, Value};
use tribunal_history::spec::SpecKind;

/// The differences between formats of events.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Rules {
    /// A `:fail` of a cas is its answer "mismatch": it took effect and found another value. Elsewhere it did not
    /// happen.
    pub(crate) failed_cas_is_mismatch: bool,
    /// Values are never `[key value]`, and nil is an ordinary result.
    pub(crate) plain: bool,
    /// Keys begin as the empty string.
    pub(crate) begins_empty: bool,
}

/// Makes a history of events.
pub(crate) struct Mapper<'a> {
    pub(super) source: &'a Source<'a>,
    pub(super) rules: Rules,
    pub(super) reader: Rows<'a>,
    pub(super) keys: Keys,
    /// `add` adds an amount to a counter.
    pub(super) adds_amounts: bool,
    nameless: Nameless,
    /// The events, if the first client event is an answer, and whether they have been sorted since.
    pub(super) backwards: Option<Backwards<Held>>,
    pub(super) is_sorted: bool,
    /// All events, if their words are interpreted together.
    pub(super) told: Option<Box<Usage>>,
    /// Scratch: the members of such an event.
    pub(super) members: Members,
    /// Scratch: the micro-operations of the event.
    pub(super) micros: Vec<Micro>,
    /// Scratch: the results of the event.
    pub(super) values: Vec<Option<Value>>,
    pub(super) notes: Notes,
}

/// What is known about the values of the history; see [`super::keys`].
#[derive(Debug)]
pub(super) enum Keys {
    /// Nothing yet: the events since the first call that fits both.
    Undecided(Vec<Held>),
    /// Values have no keys. Either the caller `forced` this, or a call showed it.
    Plain { forced: bool },
    /// Values are `[key value]`.
    Keyed,
}

/// At most this many events are held back before values count as keyed.
const HELD: usize = 1 << 16;

/// An event of a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct Client {
    /// If no event names a process, each call is a process of its own.
    pub(super) process: Option<Field>,
    pub(super) kind: Kind,
    pub(super) verb: Verb,
}

impl<'a> Mapper<'a> {
    /// Begins a history.
    pub(crate) fn new(source: &'a Source<'a>, rules: Rules) -> Self {
        let keys = match source.options.keyed {
            _ if rules.plain => Keys::Plain { forced: true },
            Some(true) => Keys::Keyed,
            Some(false) => Keys::Plain { forced: true },
            // Nothing is known of its values.
            None if source.options.takes_any_call() => Keys::Plain { forced: true },
            None => Keys::Undecided(Vec::new()),
        };
        let is_named = source.options.asked().is_some();
        Self {
            source,
            rules,
            reader: Rows::of_events(source),
            keys,
            adds_amounts: source.options.spec.as_deref() == Some("counter"),
            nameless: Nameless::default(),
            backwards: None,
            is_sorted: false,
            told: (is_named || matches!(source.mode, Mode::Together) && source.format != Format::EtcdLog)
                .then(|| Box::new(Usage::new(source.options))),
            members: Members::default(),
            micros: Vec::new(),
            values: Vec::new(),
            notes: Notes::default(),
        }
    }

    /// The history so far, so that its format can change settings.
    pub(crate) fn builder(&mut self) -> &mut HistoryBuilder {
        self.reader.open().0
    }

    /// Adds a remark about the recording.
    pub(crate) fn note(&mut self, note: String) {
        self.notes.push(note);
    }

    /// Appends the next event.
    ///
    /// # Errors
    /// If it is not an event, or does not fit the events before it.
    #[inline]
    pub(crate) fn event(&mut self, event: &Event<'_>) -> Result<(), FormatError> {
        if self.told.is_some() {
            return self.tell(event);
        }
        if (!self.reader.has_operations() || self.backwards.is_some()) && self.hold(event)? {
            return Ok(());
        }
        match self.keys {
            Keys::Undecided(_) => self.undecided(event),
            _ => self.take(event),
        }
    }

    /// Records something that is not a client event, at the current time.
    fn annotate(&mut self, event: &Event<'_>) {
        let (time, index) = (clock(event, Name::Time), clock(event, Name::Index));
        self.remark(event.bytes, time, index);
    }

    /// Records a remark at the current time.
    pub(crate) fn remark(&mut self, bytes: &[u8], time: Option<i64>, index: Option<i64>) {
        let text = String::from_utf8_lossy(bytes);
        if let Some(told) = &mut self.told {
            return told.add_remark(&text);
        }
        self.reader.annotate(&text, time, index);
    }

    /// Ends the history.
    pub(crate) fn finish(mut self) -> Parsed {
        if let Some(records) = self.told.take() {
            self.reader = Rows::of_records(self.source, records);
        } else {
            let released = self.release();
            self.assume_keyed();
            if let Err(error) = released.and_then(|()| self.decide(Keys::Keyed)) {
                return Parsed { notes: self.notes, ..self.source.recording("", Err(error)) };
            }
        }

        if self.rules.begins_empty {
            let empty = self.builder().text("");
            self.builder().set_initial(empty);
        }
        let mut parsed = self.reader.finish();
        if self.rules.begins_empty {
            parsed.history = parsed.history.map(unless_reads_say_nil);
        }
        parsed.notes.splice(..0, self.notes.0);
        parsed
    }

    /// Appends an event while it is still unknown whether values are keyed.
    fn undecided(&mut self, event: &Event<'_>) -> Result<(), FormatError> {
        let Keys::Undecided(held) = &self.keys else { return self.take(event) };
        let (count, mut says) = (held.len(), Evidence::Either);
        let client = self.client(event)?;
        if let Some(Client { kind: Kind::Invoke, verb, .. }) = client {
            says = match event.field(Name::Key).or(event.field(Name::Lock)) {
                Some(_) => Evidence::Plain,
                None => evidence(event.tape(), event.bytes, verb.shape(), event.node(Name::Value)),
            };
        } else if count == 0 {
            return self.take(event);
        }
        match says {
            Evidence::Either if count < HELD => {
                if let Keys::Undecided(held) = &mut self.keys {
                    held.push(Held::new(event));
                }
                return Ok(());
            }
            Evidence::Plain => self.decide(Keys::Plain { forced: false })?,
            Evidence::Keyed => self.decide(Keys::Keyed)?,
            Evidence::Either => {
                self.assume_keyed();
                self.decide(Keys::Keyed)?;
            }
        }
        self.take(event)
    }

    /// If events were held back, notes that nothing has shown whether values are keyed.
    fn assume_keyed(&mut self) {
        if matches!(&self.keys, Keys::Undecided(held) if !held.is_empty()) {
            self.note("every value is a pair: read as [key value] of independent keys".into());
        }
    }

    /// Decides whether values are keyed, and appends the events that were held back.
    fn decide(&mut self, keys: Keys) -> Result<(), FormatError> {
        if !matches!(self.keys, Keys::Undecided(_)) {
            return Ok(());
        }
        if let Keys::Undecided(held) = std::mem::replace(&mut self.keys, keys) {
            held.iter().try_for_each(|held| self.take(&held.event()))?;
        }
        Ok(())
    }

    /// Appends an event.
    fn take(&mut self, event: &Event<'_>) -> Result<(), FormatError> {
        let Some(client) = self.client(event)? else {
            self.annotate(event);
            return Ok(());
        };
        let function = client.verb.function();
        self.nameless.is_over |= client.process.is_some();
        let process =
            client.process.is_none().then(|| self.nameless.process(client.kind == Kind::Invoke, function));

        if process.is_some() && event.unknown_fields().any(|(name, _)| name == "id") {
            self.source.ask_for_all_records();
        }

        let has_pair = || event.node(Name::Value).is_some_and(|value| event.tape().pair(value).is_some());
        let is_mismatch = self.rules.failed_cas_is_mismatch
            && (function, client.kind) == (Function::Cas, Kind::Fail)
            && has_pair();
        let kind = if is_mismatch { Kind::Ok } else { client.kind };
        // A failed operation may still report what it found: `:fail :dequeue :error :exhausted`.
        if kind == Kind::Fail && function.returns_value() && event.extra().is_some() {
            self.source.ask_for_all_records();
        }

        self.reader.event(&Scanned {
            event,
            outcome: (kind != Kind::Invoke).then(|| outcome(kind)),
            verb: client.verb,
            parts: self.parts(event, client)?,
            process,
            answer: is_mismatch.then_some(false),
        })?;
        Ok(())
    }

    /// Who did what; `None` for events that are not a client's.
    pub(super) fn client(&self, event: &Event<'_>) -> Result<Option<Client>, FormatError> {
        let process = event.field(Name::Process);
        let name = event.field(Name::F);
        let text = name.and_then(|name| event.text(name));
        let known = match text {
            Some(text) => self.verb(text, event),
            // Collections of transactions leave out fields that are the same in all events.
            None => has_steps(event).then_some(Verb::Is(Function::Txn)),
        };
        match process.map(|process| (process, event.tape().token(process.node))) {
            None if has_steps(event) || known.is_some() && !self.nameless.is_over => {}
            None => return Err(self.error(event, 0, "an event with a :process")),
            Some((_, Token::Int(_))) => {}
            Some((process, _)) => match event.text(process) {
                Some(b"nemesis") => {
                    // It may be a client with that name.
                    let kind = event.field(Name::Type).and_then(|kind| event.text(kind));
                    if known.is_some() && kind.and_then(Kind::called) == Some(Kind::Ok) {
                        self.source.ask_for_all_records();
                    }
                    return Ok(None);
                }
                Some(_) if known.is_none() => return Ok(None),
                Some(_) => {}
                None => return Err(self.error(event, process.at, "a process: an integer or a name")),
            },
        }
        let kind = event.field(Name::Type);
        let Some(kind) = kind.and_then(|kind| event.text(kind)).and_then(Kind::called) else {
            let expected = "a :type that is invoke, ok, fail or info";
            return Err(self.error(event, kind.map_or(0, |kind| kind.at), expected));
        };
        match known {
            Some(verb) => Ok(Some(Client { process, kind, verb })),
            None => {
                let (expected, help) =
                    names::unknown_function(&String::from_utf8_lossy(text.unwrap_or_default()));
                Err(self.error(event, name.map_or(0, |name| name.at), expected).remedied(help))
            }
        }
    }

    /// What a client does: a function under one of its names, or a call whose value is micro-operations.
    fn verb(&self, text: &[u8], event: &Event<'_>) -> Option<Verb> {
        if self.source.options.takes_any_call() {
            return Some(Verb::Is(Function::Call));
        }
        // Jepsen's bank uses transactions. Accounts are keys, and other operations may write them too.
        if text == b"transfer" && self.source.options.spec.as_deref() != Some(SpecKind::Bank.name()) {
            return Some(Verb::Is(Function::Txn));
        }
        if let Some(function) = function(text, self.adds_amounts) {
            return Some(Verb::Is(function));
        }
        std::str::from_utf8(text)
            .ok()
            .and_then(Verb::called)
            .or_else(|| has_steps(event).then_some(Verb::Is(Function::Txn)))
    }

    /// An error at a byte of the event.
    #[cold]
    pub(super) fn error(&self, event: &Event<'_>, at: usize, expected: impl Into<Phrase>) -> FormatError {
        event.error(self.source.name, at, expected)
    }

    /// An error about a missing or wrong field.
    #[cold]
    pub(super) fn wrong(
        &self,
        event: &Event<'_>,
        field: Option<Field>,
        expected: impl Into<Phrase>,
    ) -> FormatError {
        self.error(event, field.map_or(0, |field| field.at), expected)
    }

    /// What a read of nil returned.
    #[inline]
    pub(super) fn nil_read(&self) -> Value {
        if self.source.options.nil_read == Some(NilRead::Any) { Value::ABSENT } else { Value::NULL }
    }
}

/// Keys do not begin as the empty string after all, if reads of missing keys return nil and never that.
fn unless_reads_say_nil(history: History) -> History {
    let is_read = |value| {
        history.ops().any(|op| history.function(op) == Function::Read && history.micro(op).value == value)
    };
    if is_read(history.default_initial()) || !is_read(Value::NULL) {
        history
    } else {
        history.with_initial(&Datum::Null)
    }
}

/// The value of a clock, in whole units.
pub(super) fn clock(event: &Event<'_>, name: Name) -> Option<i64> {
    match event.tape().token(event.node(name)?) {
        Token::Int(time) if time != JEPSEN_NONE => Some(time),
        _ => None,
    }
}

/// Whether the value of an event is a list of micro-operations, with a key beside it or without.
fn has_steps(event: &Event<'_>) -> bool {
    let Some(value) = event.node(Name::Value) else { return false };
    let inner = event.tape().pair(value).map_or(value, |[_, inner]| inner);
    [value, inner].iter().any(|&value| is_steps(event.tape(), event.bytes, value))
}
