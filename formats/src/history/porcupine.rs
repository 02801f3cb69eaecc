//! Operations as the checker porcupine has them, written as JSON.
//!
//! In Go such an operation is `{ClientId, Input, Call, Output, Return}`, where input and output are whatever the harness and its
//! model agree on. This module knows those of key-value stores. An input has an operation, a key, and one or two values. An
//! output has a value, and perhaps a status. Both are split up, and the result is an ordinary row of named members.
//!
//! Functions may be numbers, as in the models that come with porcupine: 0 gets (or reads), 1 puts (or writes), 2 appends, or
//! compares and sets if there are two values. Go writes members that were never set as `""` or 0. So only the value that belongs
//! to the function is used: the input of a write and the output of a read. If a `""` or 0 was read but never written, it is the
//! initial value of a key.

pub(crate) mod picture;

use crate::format::ReadOptions;
use crate::json::object::members;
use crate::json::{Fault, Token};
use crate::names::{self, Member, Verb};
use crate::native::{Cell, Rows};
use crate::record::RawRecord;
use crate::recording::Parsed;
use rustc_hash::FxHashMap;
use tribunal_history::advice::{Setting, say};
use tribunal_history::history::{Datum, Function, Outcome, Value};

/// The functions by their numbers.
const CODES: [&str; 3] = ["get", "put", "append"];

/// Whether an object with these members is a porcupine operation on a key-value store. etcd's requests have their own members for
/// each kind, and [`crate::etcd_report`] reads them.
pub(crate) fn is_operation(cells: &[Cell<'_>]) -> bool {
    let has = |member| cells.iter().any(|cell| is(cell, member));
    let requests = |input: &Cell<'_>| matches!(input.name, "Range" | "Txn" | "LeaseGrant");
    let input = cells.iter().any(|cell| {
        let input = cell.value.object().is_some() && is(cell, Member::Value);
        input && !inner(*cell).is_ok_and(|members| members.iter().any(requests))
    });
    input && !has(Member::F) && !has(Member::Type) && (has(Member::Start) || has(Member::End))
}

/// Whether an object with these members is a porcupine event: a call, or its return.
pub(crate) fn is_event(cells: &[Cell<'_>]) -> bool {
    let named = |name: &str| cells.iter().find(|cell| cell.name.eq_ignore_ascii_case(name));
    named("kind").is_some_and(|kind| matches!(kind.value, Token::Bool(_)))
        && named("id").is_some()
        && named("value").is_some()
}

fn is(cell: &Cell<'_>, member: Member) -> bool {
    Member::called(cell.name) == Some(member)
}

/// What the operations so far say about all of them.
#[derive(Default, Debug)]
pub(crate) struct Operations {
    /// The user says where the arguments are.
    is_mapped: bool,
    /// The two fields of inputs that were taken for the arguments, in their order.
    positional: Option<[String; 2]>,
    /// Functions are numbers.
    coded: bool,
    texts: Zero,
    numbers: Zero,
    /// A read returned null.
    null: bool,
    /// The function that each event called, by the event's id.
    calls: FxHashMap<i64, Verb>,
}

/// Whether Go's zero value was read, and whether it was written.
#[derive(Clone, Copy, Default, Debug)]
struct Zero {
    read: bool,
    written: bool,
}

impl Operations {
    pub(crate) fn new(options: &ReadOptions) -> Self {
        Self {
            is_mapped: options.mapping.all_paths().next().is_some() && !options.mapping.is_complete,
            ..Self::default()
        }
    }

    /// Adds the next operation, which is on this line and at this offset.
    pub(crate) fn take(
        &mut self,
        line: u64,
        offset: u64,
        text: &str,
        rows: &mut Rows<'_>,
    ) -> Result<(), Fault> {
        let cells = self.cells(text)?;
        rows.take(&RawRecord::new(line, offset, text, &cells));
        Ok(())
    }

    /// The members of a call or a return, in one row.
    fn event<'a>(&mut self, of: &[Cell<'a>]) -> Result<Vec<Cell<'a>>, Fault> {
        let find = |name: &str| of.iter().find(|cell| cell.name.eq_ignore_ascii_case(name)).copied();
        let (Some(kind), Some(id), Some(value)) = (find("kind"), find("id"), find("value")) else {
            return Ok(Vec::new());
        };
        let number = if let Token::Int(id) = id.value { id } else { 0 };
        let say = |member: Member, value, at| Cell { name: member.name(), value, at };
        let process = find("clientid").unwrap_or(id);
        let mut cells =
            vec![say(Member::Process, process.value, process.at), say(Member::Id, id.value, id.at)];
        if kind.value == Token::Bool(false) {
            let mut input = inner(value)?;
            let verb = self.function(&mut input);
            self.calls.extend(verb.map(|verb| (number, verb)));
            cells.push(say(Member::Type, Token::Text("invoke"), kind.at));
            let reads = verb.is_some_and(|verb| verb.function().returns_value());
            cells.extend(input.into_iter().filter(|cell| !(reads && is(cell, Member::Value))));
            return Ok(cells);
        }
        let verb = self.calls.remove(&number);
        let reads = verb.is_some_and(|verb| verb.function().returns_value());
        let output = match value.value.object() {
            Some(_) => inner(value)?,
            None => vec![say(Member::Value, value.value, value.at)],
        };
        self.output(&output, verb, reads, &mut cells);
        let outcome = cells
            .iter()
            .position(|cell| cell.name == Member::Outcome.name())
            .map(|at| cells.remove(at).value);
        cells.push(say(Member::Type, outcome.unwrap_or(Token::Text("ok")), kind.at));
        cells.extend(verb.map(|verb| say(Member::F, Token::Text(verb.function().name()), kind.at)));
        Ok(cells)
    }

    /// The members of an operation, in one row.
    fn cells<'a>(&mut self, text: &'a str) -> Result<Vec<Cell<'a>>, Fault> {
        let (mut cells, mut input, mut output) = (Vec::new(), Vec::new(), Vec::new());
        let all = members(text)?;
        if is_event(&all) {
            return self.event(&all);
        }
        for cell in all {
            match Member::called(cell.name) {
                Some(Member::Value) => input = inner(cell)?,
                Some(Member::Result) if cell.value.object().is_some() => output = inner(cell)?,
                Some(Member::Result) => output.push(Cell { name: Member::Value.name(), ..cell }),
                // An operation that never returned.
                Some(Member::End) if matches!(cell.value, Token::Null | Token::Int(i64::MAX)) => {
                    cells.push(Cell { name: Member::Outcome.name(), value: Token::Text("info"), ..cell });
                }
                _ => cells.push(cell),
            }
        }
        self.name_arguments(&mut input);
        let verb = self.function(&mut input);
        let reads = matches!(
            verb,
            Some(Verb::Is(Function::Read | Function::Dequeue | Function::Pop | Function::Poll))
        );
        // The key-value server of MIT 6.5840: a put names the version that it expects, and a get the one that it found.
        let is_version = |cell: &Cell<'_>| is(cell, Member::Version);
        if let Some(at) = input.iter().position(is_version)
            && let Some(error) = output.iter().find(|cell| cell.name.eq_ignore_ascii_case("err"))
        {
            let expected = Cell { name: "expected_version", ..input.remove(at) };
            cells.extend(input.into_iter().filter(|cell| !(reads && is(cell, Member::Value))));
            if reads {
                cells.extend(output);
            } else {
                cells.extend([expected, *error]);
            }
            return Ok(cells);
        }
        for cell in input {
            match is(&cell, Member::Value) {
                true if reads => {}
                true => {
                    self.written(cell.value);
                    cells.push(Cell { name: Member::Value.name(), ..cell });
                }
                false => cells.push(cell),
            }
        }
        self.output(&output, verb, reads, &mut cells);
        Ok(cells)
    }

    /// The registers that come with porcupine number their functions, and have two arguments: what a write writes or a cas expects,
    /// and what a cas writes. Gives these their names.
    fn name_arguments(&mut self, input: &mut Vec<Cell<'_>>) {
        let code = input.iter().find(|cell| is(cell, Member::F)).map(|cell| cell.value);
        let has_value = input
            .iter()
            .any(|cell| [Member::Value, Member::Old, Member::New].iter().any(|&member| is(cell, member)));
        let unknown: Vec<usize> =
            (0..input.len()).filter(|&at| Member::called(input[at].name).is_none()).collect();
        let (Some(Token::Int(code @ 0..=2)), &[first, second], false) =
            (code, &unknown[..], has_value || self.is_mapped)
        else {
            return;
        };

        self.positional.get_or_insert_with(|| [first, second].map(|at| input[at].name.into()));
        if code == 2 {
            (input[first].name, input[second].name) = (Member::Old.name(), Member::New.name());
            return;
        }
        input[first].name = Member::Value.name();
        if matches!(input[second].value, Token::Null | Token::Int(0) | Token::Text("")) {
            input.remove(second);
        }
    }

    /// Finds the function among the members of an input, and gives it its usual name.
    fn function(&mut self, input: &mut [Cell<'_>]) -> Option<Verb> {
        let two = input.iter().any(|cell| is(cell, Member::New));
        let called = |member| input.iter().position(|cell| is(cell, member));
        let at = called(Member::F).or_else(|| called(Member::Type))?;
        let cell = &mut input[at];
        cell.name = Member::F.name();
        if let Token::Int(code) = cell.value
            && let Some(name) = usize::try_from(code).ok().and_then(|code| CODES.get(code))
        {
            self.coded = true;
            cell.value = Token::Text(if two && code == 2 { "cas" } else { name });
        }
        Verb::called(&cell.value.text().ok()??)
    }

    /// What an output says about the operation.
    fn output<'a>(
        &mut self,
        output: &[Cell<'a>],
        verb: Option<Verb>,
        reads: bool,
        cells: &mut Vec<Cell<'a>>,
    ) {
        // A struct has all its flags, so the gravest counts.
        let statuses = output.iter().filter_map(|cell| Some((Status::of(cell)?, cell.at)));
        let (status, at) = statuses.max_by_key(|status| status.0).unwrap_or((Status::Good, 0));
        let says_if_found = reads && output.iter().any(|cell| Status::is_presence(cell.name));
        let mut say = |member: Member, value, at| cells.push(Cell { name: member.name(), value, at });
        match status {
            Status::Missing if reads => {
                self.null = true;
                say(Member::Value, Token::Null, at);
            }
            Status::Failed(outcome) => say(Member::Outcome, Token::Text(outcome), at),
            Status::Good | Status::Missing => {}
        }
        for cell in output {
            match Member::called(cell.name) {
                Some(Member::Value | Member::Result) if reads && status == Status::Good => {
                    self.read(cell.value);
                    cells.push(Cell { name: Member::Value.name(), ..*cell });
                }
                // Go writes a value that was never set as its zero.
                Some(Member::Value | Member::Result)
                    if reads || matches!(cell.value, Token::Null | Token::Int(0) | Token::Text("")) => {}
                Some(Member::Value | Member::Result) if verb == Some(Verb::Is(Function::Append)) => {
                    cells.push(Cell { name: "Output", ..*cell });
                }
                Some(Member::Value | Member::Result) => cells.push(Cell { name: "Output.Value", ..*cell }),
                Some(Member::Ok) if says_if_found => {}
                _ if Status::of(cell).is_some() => {}
                _ => cells.push(*cell),
            }
        }
    }

    fn written(&mut self, value: Token<'_>) {
        self.texts.written |= value == Token::Text("");
        self.numbers.written |= value == Token::Int(0);
    }

    fn read(&mut self, value: Token<'_>) {
        self.null |= value == Token::Null;
        self.texts.read |= value == Token::Text("");
        self.numbers.read |= value == Token::Int(0);
    }

    /// Applies to the history what was inferred from all operations.
    pub(crate) fn settle(&self, mut recording: Parsed) -> Parsed {
        if self.coded {
            let note = "functions are numbers: 0 was read as get, 1 as put, 2 as append (as cas, where it has two values)";
            recording.notes.push(note);
        }
        if let Some([first, second]) = &self.positional {
            recording.notes.push(format!("\"{first}\" was read as the value of a write and the old value of a cas, \"{second}\" as its new value"));
        }
        // A zero beside a no has become null.
        let finds_null = recording.history.as_ref().is_ok_and(|history| {
            history
                .ops()
                .any(|op| history.function(op).returns_value() && history.micro(op).value == Value::NULL)
        });
        let unwritten = |zero: Zero| zero.read && !zero.written && !self.null && !finds_null;
        let initial = match (unwritten(self.texts), unwritten(self.numbers)) {
            (true, false) => Datum::text(""),
            (false, true) => Datum::Int(0),
            _ => return recording,
        };
        if let Ok(history) = recording.history {
            let note =
                say(format!("{initial} was read and never written: it was taken for the initial value"));
            recording.notes.push(note.aside(Setting::INITIAL));
            recording.history = Ok(history.with_initial(&initial));
        }
        recording
    }
}

/// The outcome of an operation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Status {
    /// It took effect.
    Good,
    /// It found no such key.
    Missing,
    /// Its outcome, by the name that the native format has for it.
    Failed(&'static str),
}

impl Status {
    /// Whether a flag of this name says that the key was there.
    fn is_presence(name: &str) -> bool {
        ["exists", "found"].iter().any(|known| name.eq_ignore_ascii_case(known))
    }

    /// The status in a member of an output, if it has one.
    fn of(cell: &Cell<'_>) -> Option<Self> {
        // A reply's `Err`, in Go's way.
        let error = ["err", "error"].iter().any(|name| cell.name.eq_ignore_ascii_case(name));
        let known = error || is(cell, Member::Outcome);
        match cell.value {
            Token::Text("") | Token::Null if known => None,
            Token::Text(status) if known => Some(match names::outcome(status) {
                _ if names::is_missing(status) => Self::Missing,
                Some(Outcome::Ok) => Self::Good,
                Some(Outcome::Fail) => Self::Failed("fail"),
                // An error without further information leaves the outcome unknown.
                _ => Self::Failed("info"),
            }),
            Token::Bool(there) if Self::is_presence(cell.name) => {
                Some(if there { Self::Good } else { Self::Missing })
            }
            Token::Bool(unknown) if names::outcome(cell.name) == Some(Outcome::Info) => {
                Some(if unknown { Self::Failed("info") } else { Self::Good })
            }
            _ => None,
        }
    }
}

/// The members of an object in an operation.
fn inner(cell: Cell<'_>) -> Result<Vec<Cell<'_>>, Fault> {
    let Token::Raw(text) = cell.value else { return Ok(Vec::new()) };
    let mut inner = members(text).map_err(|fault| Fault { at: fault.at + cell.at, ..fault })?;
    inner.iter_mut().for_each(|member| member.at += cell.at);
    Ok(inner)
}

#[cfg(test)]
mod tests;
