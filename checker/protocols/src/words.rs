//! Events in words.

use crate::log::{Action, Log, NONE};

/// The most characters that are shown of a name, and the most members of a list.
const LONGEST: usize = 48;
const LISTED: usize = 8;

/// A recorded text on one short line.
fn tidy(text: &str) -> String {
    let shown = text.chars().take(LONGEST).map(|c| if c.is_control() { ' ' } else { c });
    shown.chain(text.chars().nth(LONGEST).map(|_| '…')).collect()
}

/// A recorded value in a sentence.
pub(crate) fn shown(value: &str) -> String {
    if value == "null" { "nothing".into() } else { tidy(value) }
}

/// `a, b, c`, and how many more there are.
pub(crate) fn listing(items: &mut dyn Iterator<Item = String>) -> String {
    let shown = items.take(LISTED).collect::<Vec<_>>().join(", ");
    match items.count() {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

impl Log {
    /// The name of a process in reports. A number gets a letter in front.
    pub(crate) fn called(&self, process: u32) -> String {
        let has_transactions = self.has(Action::Update) || self.is_schedule();
        match self.process_name(process) {
            _ if process == NONE => if has_transactions { "disk" } else { "all" }.into(),
            name if name.parse::<u64>().is_err() => tidy(name),
            name => format!("{}{name}", if has_transactions { 'T' } else { 'P' }),
        }
    }

    pub(crate) fn who(&self, event: u32) -> String {
        self.called(self[event].process)
    }

    pub(crate) fn what(&self, event: u32) -> String {
        tidy(self.names.get(self[event].subject))
    }

    /// The message of a send. Where messages have no names, its place tells it.
    pub(crate) fn message(&self, send: u32) -> String {
        if self[send].action.sends() {
            self.what(send)
        } else {
            format!("the message of {}", self.place(send))
        }
    }

    /// The transaction of an event behind some words, if it names one.
    fn transaction(&self, event: u32, words: &str) -> String {
        match self.what(event) {
            _ if self[event].subject == NONE => String::new(),
            name if name.parse::<u64>().is_ok() => format!("{words} T{name}"),
            name => format!("{words} {name}"),
        }
    }

    /// A value as it was recorded.
    pub(crate) fn value(&self, value: u32) -> &str {
        if value == NONE { "null" } else { self.names.get(value) }
    }

    pub(crate) fn shown(&self, value: u32) -> String {
        shown(self.value(value))
    }

    pub(crate) fn place(&self, event: u32) -> String {
        match (self[event].line, &self.files.0) {
            (0, _) => format!("event {event}"),
            (line, None) => format!("line {line}"),
            (line, Some(files)) => files.place(line.into()),
        }
    }

    pub(crate) fn vector_text(&self, vector: &[(u32, u32)]) -> String {
        let mut entries = vector.iter().map(|&(process, count)| format!("{}:{count}", self.called(process)));
        format!("{{{}}}", listing(&mut entries))
    }

    /// The logical clock of an event; empty if it has none.
    pub(crate) fn clock_text(&self, event: u32) -> String {
        let vector = self.vector(event).map(|vector| self.vector_text(vector));
        vector.or_else(|| Some(self.clock(event)?.to_string())).unwrap_or_default()
    }

    /// The action of an event without its process: `sent m1`.
    pub(crate) fn deed(&self, event: u32) -> String {
        let (of, what) = (&self[event], self.what(event));
        let number =
            |word: &str| self.number(event).map_or(String::new(), |number| format!(" {word} {number}"));
        let group = if of.subject == NONE { String::new() } else { format!(" of {what}") };
        let lock = if of.subject == NONE { "the critical section" } else { &what };
        let new = self.shown(of.new);
        match of.action {
            Action::Local if of.subject == NONE => "took a step".into(),
            Action::Local => format!("logged \"{what}\""),
            Action::Send => format!("sent {what}"),
            Action::Broadcast => format!("broadcast {what}"),
            Action::Receive => format!("received {what}"),
            Action::Deliver => format!("delivered {what}"),
            Action::Crash if of.process == NONE => "the system crashed".into(),
            Action::Crash => "crashed".into(),
            Action::End => "the run ended".into(),
            Action::Lead => format!("became leader{group}{}", number("in term")),
            Action::StepDown => "stepped down".into(),
            Action::Act => format!("acted as leader{group}{}", number("in term")),
            Action::Request => format!("asked for {lock}{}", number("with timestamp")),
            Action::Enter => format!("entered {lock}"),
            Action::Exit => format!("left {lock}"),
            Action::Begin => "began".into(),
            Action::Update if of.old == NONE => format!("set {what} to {new}"),
            Action::Update => format!("changed {what} from {} to {new}", self.shown(of.old)),
            Action::Commit => "committed".into(),
            Action::Abort => "aborted".into(),
            Action::Answer => "was confirmed to its client".into(),
            Action::Force => "the log reached the disk".into(),
            Action::Flush => format!("{what} reached the disk"),
            Action::Checkpoint if of.process == NONE => "a checkpoint was taken".into(),
            Action::Checkpoint if of.subject == NONE => "took a checkpoint".into(),
            Action::Checkpoint => format!("took a checkpoint for snapshot {what}"),
            Action::OnDisk => format!("the disk had {what} = {new}"),
            Action::Recovered => format!("recovery left {what} = {new}"),
            Action::Read => format!("read {what}"),
            Action::Write => format!("wrote {what}"),
            Action::VoteYes => format!("voted yes{}", self.transaction(event, " on")),
            Action::VoteNo => format!("voted no{}", self.transaction(event, " on")),
            Action::Precommit => format!("precommitted{}", self.transaction(event, "")),
            Action::DecideCommit => format!("decided to commit{}", self.transaction(event, "")),
            Action::DecideAbort => format!("decided to abort{}", self.transaction(event, "")),
            Action::Timeout => format!("timed out{}", self.transaction(event, " in")),
            Action::Recover if of.process == NONE => "the system recovered".into(),
            Action::Recover => "recovered".into(),
        }
    }

    /// An event as a sentence without its full stop: `p1 sent m1`.
    ///
    /// # Panics
    /// If there is no such event.
    #[must_use]
    pub fn did(&self, event: u32) -> String {
        match self[event].process {
            NONE => self.deed(event),
            _ => format!("{} {}", self.who(event), self.deed(event)),
        }
    }
}
