//! What the lines of an operation say, before it is known which call it is.

use super::super::answers::{is_built_of, is_error, yes_or_no};
use super::super::functions::{is_known, plain};
use super::super::{Field, Op, Record, keys};
use super::errors::{Status, blames_version};
use super::members::{known, place};
use super::wrong_call;
use crate::error::FormatError;
use crate::mapping::Meaning;
use crate::names::Member;
use crate::words::answers::{CODES, Tells};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;
use tribunal_history::advice::{Phrase, at_line, say};
use tribunal_history::history::{Datum, Outcome};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::{Call, Definition, Returns};

/// An operation.
#[derive(Debug)]
pub(super) struct Heard<'a> {
    pub(super) line: u64,
    /// Its function, in lower case and without separators.
    pub(super) word: &'a str,
    pub(super) key: Option<Datum>,
    pub(super) value: Option<Datum>,
    /// The members that are arguments of some call of some type, or versions.
    pub(super) members: Vec<(&'static str, Datum)>,
    /// Such members of an answer that do not repeat those of its call.
    pub(super) answer_members: Vec<(&'static str, Datum)>,
    pub(super) has_until: bool,
    /// Call and answer are one line, so `value` may belong to either.
    pub(super) is_one_line: bool,
    pub(super) outcome: Outcome,
    pub(super) result: Option<Datum>,
    /// The result is a value that nobody passed as an argument, so it may be a word such as `nil`.
    pub(super) is_strange: bool,
    pub(super) ok: Option<bool>,
    /// What a rule said that its result is.
    pub(super) meaning: Option<Meaning>,
    /// What all results of its function show that they are, if its word names calls that differ in this.
    pub(super) returns: Option<Returns>,
    /// What a status or an error says.
    pub(super) tells: Option<Tells>,
    /// A status or an error says explicitly that a version did not fit.
    pub(super) blames_version: bool,
    /// An error that was not understood, and that has made its outcome unknown.
    unclear: Option<Datum>,
    /// The version that it found or made.
    pub(super) version: Option<Datum>,
    /// The places of the members that were taken, in the call and in the answer.
    taken: [Vec<usize>; 2],
}

/// Members that name the key in some systems.
const KEYS: &[&str] = &["path", "znode", "messagegroupid"];

/// A note about the errors that were not understood.
pub(super) fn unclear(all: &[Heard<'_>]) -> Option<Phrase> {
    let mut unclear = all.iter().filter_map(|op| Some((op.line, op.unclear.as_ref()?)));
    let (line, error) = unclear.next()?;
    let error: String = error.to_string().chars().take(60).collect();
    let note = say(format!("errors that mean nothing here count as an unknown outcome: {error}"));
    Some(note.aside(at_line(line) + format!(", {} in all", 1 + unclear.count())))
}

/// Whether the value of a line has the steps of a transaction, which may have any name.
pub(super) fn has_steps(row: &Record) -> bool {
    let is_step =
        |step: &Datum| matches!(step, Datum::List(parts) if matches!(&parts[..], [Datum::Text(_), _, _]));
    if row.function().is_some_and(is_known) {
        return keys::has_steps(row) && row.some(Member::Key).is_none();
    }
    matches!(row.get(Member::Value), Some(Datum::List(steps)) if steps.iter().any(is_step))
}

/// Makes sure that each response repeats the key of its invocation, or leaves it out.
pub(super) fn confirm_keys(rows: &[Record], ops: &[Op]) -> Result<(), FormatError> {
    for op in ops {
        let Some(response) = op.answer.map(|at| &rows[at]) else { continue };
        if let (Some(called), Some(key)) = (rows[op.call].some(Member::Key), response.some(Member::Key))
            && called != key
        {
            return Err(wrong_call(
                response.line,
                format!("the key {key}"),
                format!("the key of its call, {called}"),
            ));
        }
    }
    Ok(())
}

/// All operations. `own` are the candidates among the user's types. If there are none, the type is built in.
pub(super) fn all<'a>(
    rows: &[Record],
    ops: &[Op],
    words: &'a BTreeSet<String>,
    own: &[&Definition],
    may_be_keyed: bool,
) -> Vec<Heard<'a>> {
    let types: Vec<&Definition> = match own {
        [] => SpecKind::NAMED.iter().filter_map(|kind| kind.definition()).collect(),
        own => own.to_vec(),
    };
    let (mut names, mut spellings) = (FxHashMap::default(), FxHashMap::default());
    // Jepsen's independent keys: each value is `[key value]`, and a call without an argument shows it.
    let values = || ops.iter().filter_map(|op| rows[op.call].some(Member::Value));
    let is_keyed = may_be_keyed
        && ops.iter().all(|op| op.answer != Some(op.call) && rows[op.call].some(Member::Key).is_none())
        && values().all(|value| matches!(value, Datum::List(two) if two.len() == 2))
        && values().any(|value| matches!(value, Datum::List(two) if two[1] == Datum::Null));
    let (mut all, mut statuses) = (Vec::with_capacity(ops.len()), FxHashMap::default());
    for op in ops {
        let (call, is_one_line) = (&rows[op.call], op.answer == Some(op.call));
        let spelled = call.function().unwrap_or_default();
        let lines = [Some(call), op.answer.filter(|_| !is_one_line).map(|at| &rows[at])];
        let mut heard = Heard {
            line: call.line,
            word: spellings
                .entry(spelled)
                .or_insert_with(|| words.get(&plain(spelled)).map_or("", String::as_str)),
            key: lines
                .iter()
                .flatten()
                .find_map(|row| row.some(Member::Key).or(row.some(Member::Lock)))
                .cloned(),
            value: call.get(Member::Value).cloned(),
            members: Vec::new(),
            answer_members: Vec::new(),
            has_until: lines.iter().flatten().any(|row| row.some(Member::Until).is_some()),
            is_one_line,
            outcome: Outcome::Info,
            result: None,
            is_strange: false,
            ok: None,
            meaning: op.answer.and_then(|at| rows[at].meaning),
            returns: None,
            tells: None,
            blames_version: false,
            unclear: None,
            version: None,
            taken: Default::default(),
        };
        let mut codes = Vec::new();
        for (side, row) in lines.into_iter().flatten().enumerate() {
            for (at, said) in row.fields.iter().enumerate().filter(|(_, said)| may_be_argument(said)) {
                let role = said.member.filter(|_| said.is_placed).map_or(&*said.name, |member| member.name());
                let (name, is_key, is_code) = *names.entry(role).or_insert_with(|| {
                    let is = |names: &[&str]| names.contains(&&*plain(role));
                    (known(role, &types), is(KEYS), is(CODES))
                });
                let Some(name) = name else {
                    if is_code && matches!(said.value, Datum::Int(_)) {
                        codes.push(&said.value);
                        heard.taken[side].push(at);
                    } else if is_key && heard.key.as_ref().is_none_or(|key| *key == said.value) {
                        heard.key = Some(said.value.clone());
                        heard.taken[side].push(at);
                    }
                    continue;
                };
                heard.taken[side].push(at);
                let member = match (name, &said.value) {
                    // HTTP's way to write only where the key is missing.
                    ("ifnonematch", Datum::Text(any)) if **any == *"*" => ("ifmatch", Datum::Int(0)),
                    (name, value) => (name, value.clone()),
                };
                if !heard.members.contains(&member) {
                    let members = if side == 0 { &mut heard.members } else { &mut heard.answer_members };
                    // Most lines have one such member, and memory is most of the cost of a long history.
                    members.reserve_exact(1);
                    members.push(member);
                }
            }
        }
        if let Some(answer) = op.answer {
            heard.hear_answer(&rows[answer], &codes, &mut statuses);
        }
        all.push(heard);
    }
    // An answer's value is a result, unless all answers of its function repeat their calls.
    let told = |(heard, op): (&Heard<'a>, &Op)| {
        let value = rows[op.answer.filter(|_| !heard.is_one_line && heard.outcome == Outcome::Ok)?]
            .get(Member::Value)?;
        let is_empty = *value == Datum::Null
            || is_keyed && matches!(value, Datum::List(two) if two.last() == Some(&Datum::Null));
        Some((
            value,
            is_empty || heard.value.as_ref() != Some(value) || heard.meaning == Some(Meaning::Previous),
        ))
    };
    let answering: FxHashSet<&str> =
        all.iter().zip(ops).filter(|&op| told(op).is_some_and(|told| told.1)).map(|op| op.0.word).collect();
    for (heard, op) in all.iter_mut().zip(ops) {
        if heard.result.is_none() && answering.contains(heard.word) {
            heard.result = told((heard, op)).map(|told| told.0.clone());
        }
        if is_keyed {
            heard.split_key(&types);
        }
    }
    mark_strange(&mut all, &types);
    all
}

pub(super) fn may_be_argument(said: &Field) -> bool {
    matches!(said.member, None | Some(Member::Old | Member::New | Member::Mode | Member::Version))
        && !said.is_spare
}

/// Finds the answers that are words and not values, because they were never passed to a call that takes a value.
fn mark_strange(all: &mut [Heard<'_>], types: &[&Definition]) {
    let mut passes = FxHashMap::default();
    let mut passed = FxHashSet::default();
    for heard in &*all {
        let has_value = *passes.entry(heard.word).or_insert_with(|| {
            let mut calls = types.iter().flat_map(|of| of.calls().map(move |call| (of, call)));
            calls.any(|(of, call)| {
                let is_meant =
                    [false, true].iter().any(|&has| of.meant(heard.word, &|_| has) == Some(call.name));
                (is_meant || call.is_called(heard.word))
                    && (place(call, "value").is_some() || of.is_own && !call.parameters.is_empty())
            })
        });
        let values =
            heard.value.iter().filter(|_| has_value).chain(heard.members.iter().map(|member| &member.1));
        let values = values.flat_map(|value| {
            if let Datum::List(items) = value { &items[..] } else { std::slice::from_ref(value) }
        });
        passed.extend(values.filter(|value| matches!(value, Datum::Text(_))).cloned());
    }
    let appends = all.iter().any(|heard| heard.word == "append");
    for heard in all {
        let is_built = |told: &Datum| appends && is_built_of(told, &|part| passed.contains(part));
        heard.is_strange = heard
            .result
            .as_ref()
            .or(heard.value.as_ref())
            .is_some_and(|told| !passed.contains(told) && !is_built(told));
    }
}

impl Heard<'_> {
    /// `statuses` are those that were understood so far. A long history repeats a few of them.
    fn hear_answer<'r>(
        &mut self,
        row: &'r Record,
        codes: &[&'r Datum],
        statuses: &mut FxHashMap<&'r Datum, Option<Status>>,
    ) {
        self.outcome = row.event().flatten().unwrap_or(Outcome::Ok);
        self.result = row.get(Member::Result).cloned();
        self.ok = row.get(Member::Ok).and_then(yes_or_no);
        let errors = row
            .fields
            .iter()
            .filter(|said| said.member.is_none() && is_error(&said.name))
            .map(|said| &said.value);
        let odd_ok = row.get(Member::Ok).filter(|_| self.ok.is_none());
        for said in
            row.get(Member::Outcome).into_iter().chain(odd_ok).chain(errors).chain(codes.iter().copied())
        {
            let said =
                if let Datum::List(words) = said { words.first().unwrap_or(&Datum::Null) } else { said };
            let Some(Status { code, named, tells, blames_version }) =
                *statuses.entry(said).or_insert_with(|| Status::of(said))
            else {
                continue;
            };
            self.blames_version |= blames_version;
            match (named, tells) {
                (Some(Outcome::Ok), _) | (_, Some(Tells::Done)) => {}
                (Some(Outcome::Fail), _) => self.outcome = Outcome::Fail,
                // Too many requests, or no right to ask: that says nothing about the object.
                (_, Some(Tells::No)) if code.is_some_and(|code| code > 0 && code != 409 && code != 412) => {
                    self.outcome = Outcome::Fail;
                }
                (_, Some(tells @ (Tells::No | Tells::Nothing))) => self.tells = Some(tells),
                // An unspecific error leaves the outcome unknown.
                (named, tells) => {
                    self.tells = self.tells.or(Some(Tells::Lost));
                    self.unclear = (named.is_none() && tells.is_none()).then(|| said.clone());
                }
            }
        }
        self.unclear.take_if(|_| self.outcome != Outcome::Ok || self.tells != Some(Tells::Lost));
        self.blames_version |= self.result.as_ref().is_some_and(blames_version);
    }

    fn split_key(&mut self, types: &[&Definition]) {
        let is_on_all = |call: &Call| call.is_on_all && call.is_called(self.word);
        let is_range = |two: &[Datum]| {
            two[1] != Datum::Null
                && types.iter().filter(|of| of.is_whole).flat_map(|of| of.calls()).any(is_on_all)
        };
        let Some(Datum::List(mut two)) =
            self.value.take_if(|value| matches!(value, Datum::List(two) if !is_range(two)))
        else {
            return;
        };
        (self.value, self.key) = (two.pop(), two.pop());
        if let Some(Datum::List(two)) = &mut self.result
            && two.len() == 2
            && two.first() == self.key.as_ref()
        {
            self.result = two.pop();
        }
    }

    /// Rewrites the lines of the operation in tribunal's words.
    pub(super) fn write(
        &self,
        rows: &mut [Record],
        op: Op,
        call: &Call,
        argument: Datum,
        became: Outcome,
        result: Option<Datum>,
    ) {
        let lines = [Some(op.call), op.answer.filter(|_| !self.is_one_line)];
        for (at, taken) in lines.into_iter().flatten().zip(&self.taken) {
            use Member::{Key, Lock, Ok, Outcome, Result, Value};
            let row = &mut rows[at];
            taken.iter().rev().for_each(|&place| _ = row.fields.remove(place));
            if row.event() == Some(None) {
                [Result, Ok, Outcome].into_iter().for_each(|member| row.release(member));
            } else if row.get(Outcome) == Some(&Datum::Bool(false)) {
                row.release(Outcome);
            }
            if at != op.call
                && row.function().is_some_and(|name| name != call.name && plain(name) != self.word)
            {
                row.release(Member::F);
            }
            if row.some(Key).is_some() && row.some(Lock).is_some() {
                row.release(Lock);
            }
            row.fields
                .retain(|said| !matches!(said.member, Some(Key | Lock | Value | Result | Ok | Outcome)));
            row.fields.retain(|said| !is_error(&said.name));
            row.fields.iter_mut().filter(|said| said.is_spare).for_each(|said| said.member = None);
            row.rename(call.name);
        }
        for (member, value) in [(Member::Key, self.key.clone()), (Member::Value, Some(argument))] {
            value
                .filter(|value| *value != Datum::Null)
                .into_iter()
                .for_each(|value| rows[op.call].set(member, value));
        }
        if let Some(at) = op.answer {
            result.into_iter().for_each(|result| rows[at].set(Member::Result, result));
            if became != Outcome::Ok || !self.is_one_line {
                rows[at].set_outcome(became.name());
            }
        }
    }
}
