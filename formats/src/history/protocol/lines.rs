//! Events as JSON objects, in any layout, or as the rows of a table.

use super::draft::Draft;
use super::row::{Field, Row};
use super::table;
use crate::error::FormatError;
use crate::input::Input;
use crate::json::object;
use crate::json::{Scanner, Token};
use crate::usage;
use memchr::memchr;
use tribunal_history::spec::SpecKind;
use tribunal_protocols::Action;

/// This many bytes of JSON are read at once.
const CHUNK: usize = 64 << 10;

/// The bytes that may separate two objects.
fn is_between(byte: u8) -> bool {
    byte.is_ascii_whitespace() || b",[]".contains(&byte)
}

/// Whether a row shows that its input is, or is not, the log of a protocol. Queues have `send`, too, but with a value.
fn tells(row: &Row<'_>) -> Option<bool> {
    let has_clock = row.has(Field::Clock) || row.has(Field::Vector);
    match row.action() {
        _ if row.has(Field::Spec) => Some(row.get(Field::Spec) == Token::Text(SpecKind::Protocol.name())),
        _ if row.has(Field::Tribunal) || row.has(Field::History) => {
            [Field::Promises, Field::Coordinator, Field::Participants]
                .iter()
                .any(|&one| row.has(one))
                .then_some(true)
        }
        _ if row.get(Field::Event) == Token::Text("invoke") => Some(false),
        Some(Action::Send | Action::Broadcast)
            if !row.has(Field::Value) && (row.has(Field::Message) || has_clock) =>
        {
            Some(true)
        }
        Some(Action::Send | Action::Receive | Action::Local) if has_clock && !row.has(Field::End) => {
            Some(true)
        }
        Some(Action::Receive) if row.has(Field::Message) && !row.has(Field::Value) => Some(true),
        Some(Action::Deliver | Action::Enter) if !row.has(Field::End) => Some(true),
        Some(Action::Lead | Action::Act | Action::Request | Action::Recovered) => Some(true),
        Some(Action::Update) if row.has(Field::Transaction) && row.get(Field::Old) != Token::Absent => {
            Some(true)
        }
        _ if row.is_ballot() && row.has(Field::Transaction) => Some(true),
        Some(
            Action::VoteYes | Action::VoteNo | Action::Precommit | Action::DecideCommit | Action::DecideAbort,
        ) => Some(!row.has(Field::End)),
        Some(Action::Checkpoint) if row.has(Field::Snapshot) => Some(true),
        Some(_) => None,
        None if !has_clock || row.has(Field::Value) || row.has(Field::Key) => Some(false),
        None => (!row.has(Field::F)).then_some(true),
    }
}

/// What the rows so far show. Statements have commits, too, so these show a write-ahead log only if no row says what was read, or if
/// some row is about the disk.
#[derive(Default)]
struct Signs {
    told: Option<bool>,
    has_commit: bool,
    has_read: bool,
    has_disk: bool,
}

impl Signs {
    /// Returns whether later rows matter.
    fn add(&mut self, row: &Row<'_>) -> bool {
        use Action::{Answer, Checkpoint, Commit, Crash, Flush, Force, Local, OnDisk};
        let is_function = matches!(row.get(Field::F), Token::Text(name) if usage::is_function(name));
        self.has_read |= is_function && matches!(row.action(), None | Some(Local)) && row.has(Field::Value);
        self.has_disk |= matches!(row.action(), Some(Answer | Checkpoint | Crash | Flush | Force | OnDisk));
        self.has_commit |= row.action() == Some(Commit) && !row.has(Field::End);

        self.told = match self.has_commit {
            true => (self.has_disk || tells(row) == Some(true)).then_some(true),
            false => tells(row),
        };
        self.told.is_none()
    }
}

/// Whether the first rows are events of a protocol; `None` if they do not show it.
pub(crate) fn shows_events(mut head: &[u8]) -> Option<bool> {
    let mut signs = Signs::default();
    if !matches!(head, [b'{' | b'[', ..]) {
        _ = table::rows(head, &[], &mut |row, _| signs.add(row));
    }
    while let (None, Some(start)) = (signs.told, head.iter().position(|&byte| !is_between(byte))) {
        head = &head[start..];
        let Some(length) = object::extent(head).filter(|_| head[0] == b'{') else { break };
        let mut row = Row::default();
        _ = row.scan(&mut Scanner::new(std::str::from_utf8(&head[..length]).unwrap_or_default()));
        signs.add(&row);
        head = &head[length..];
    }
    signs.told.or(signs.has_commit.then_some(!signs.has_read))
}

pub(super) fn read(input: &mut Input<'_>, draft: &mut Draft<'_, '_>) -> Result<(), FormatError> {
    if matches!(input.peek(CHUNK)?.trim_ascii_start(), [] | [b'{' | b'[', ..]) {
        return json(input, draft);
    }
    table::read(&input.rest()?, draft);
    Ok(())
}

fn json(input: &mut Input<'_>, draft: &mut Draft<'_, '_>) -> Result<(), FormatError> {
    let ignored = &draft.source.options.mapping.ignore;
    while !draft.is_over && !input.peek(CHUNK)?.is_empty() {
        let (bytes, mut line, mut at) = (input.bytes(), input.place().line, 0);
        let text = std::str::from_utf8(bytes)
            .unwrap_or_else(|_| bytes.utf8_chunks().next().map_or("", |chunk| chunk.valid()));
        let mut ends = memchr::memchr_iter(b'\n', bytes).peekable();
        let fault = loop {
            at += bytes[at..].iter().take_while(|&&byte| is_between(byte)).count();
            while ends.next_if(|&end| end < at).is_some() {
                line += 1;
            }
            let (mut scanner, mut row) = (Scanner::new(&text[at..]), Row::ignoring(ignored));
            if let Err(fault) = row.scan(&mut scanner) {
                break fault;
            }
            let object = &bytes[at..at + scanner.at()];
            draft.take(&row, line, object);
            at += object.len();
        };
        if at > 0 {
            input.consume(at);
            continue;
        }
        // The object is cut off by the end of the buffer, or it is wrong.
        let error = fault.error(draft.source.name, line, 0, text);
        let is_cut = memchr(b'\n', &bytes[fault.at.min(bytes.len())..]).is_none();
        let is_torn = bytes[0] == b'{' && memchr(b'\n', bytes).is_none() && object::extent(bytes).is_none();
        if is_cut && input.more()? {
            continue;
        }
        match input.next_line()?.map(|line| line.text(draft.source.name).map(drop)) {
            _ if is_torn => draft.note(format!("line {line} is cut off, and was left out")),
            Some(Err(no_text)) => draft.fail(no_text),
            _ => draft.fail(error),
        }
    }
    Ok(())
}
