//! Histories, in people's own words, of the data types whose calls are identified by name.
//!
//! Such a type is chosen if the history names it, or if no other type has the history's functions. Each word then stands for the
//! first call of the type that fits all its arguments and answers. For example, a `put` that returns old values is a
//! `get-and-set`.
//!
//! | file | job |
//! | --- | --- |
//! | `types` | the types that a history may be of: built-in ones, and the user's |
//! | `heard` | collects what the lines of an operation say |
//! | `deletes` | whether the results of deletes need a type that checks them |
//! | `entries` | what the entries of the user's mapping do to such calls |
//! | `errors` | what errors and codes say |
//! | `versions` | finds conditional writes, and which version a member is |
//! | `guesses` | the other readings of those versions |
//! | `results` | whether results are values, flags or batches |
//! | `sets` | whether an ordered set is used as a plain one |
//! | `fit` | reads an operation as one call of a type |

mod deletes;
mod entries;
mod errors;
mod fit;
mod guesses;
mod heard;
mod members;
mod results;
mod sets;
mod types;
mod versions;

pub(super) use deletes::have_results as deletes_have_results;
pub(crate) use types::nearer;
pub(super) use types::{claim_members, near, own_types};

use super::entries::IdleEntry;
use super::meanings::Meanings;
use super::{Op, Record, answers, flags, functions};
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::{ErrorKind, FormatError};
use crate::header::Header;
use crate::mapping::{Mapping, Meaning};
use crate::names::Member;
use heard::Heard;
use rustc_hash::FxHashMap;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::advice::{Message, Phrase, Setting, at_line, say};
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::{Call, Returns};
use types::Type;

/// The error about an operation that fits no call. The caller adds the file.
fn wrong_call(line: u64, found: impl AsRef<str>, expected: impl Into<Phrase>) -> FormatError {
    FormatError::new("", line, 0, found.as_ref(), expected).kind(ErrorKind::Call)
}

/// Translates the history to tribunal's words if it is of such a type, and returns the type's name. `own` are the candidates
/// among the user's types.
///
/// # Errors
/// If it is of such a type and an operation fits no call, or if it fits two types.
pub(super) fn settle(
    rows: &mut [Record],
    ops: &[Op],
    own: &[Type<'_>],
    spec: Option<&str>,
    (header, initial): (Option<&Header>, &[Datum]),
    meanings: &mut Meanings,
    (notes, advice, idle): (&mut Vec<String>, &mut Vec<Message>, &mut Vec<IdleEntry>),
) -> Result<Option<String>, FormatError> {
    let named = spec.and_then(SpecKind::named);
    let (is_asked, has_header) = (named.is_some() || spec.is_some() && !own.is_empty(), header.is_some());
    let built_in = match spec {
        None => SpecKind::NAMED,
        // A header with a capacity means this unless the calls say more.
        Some("bounded-queue") if has_header => &[SpecKind::Deque],
        Some("set") => &[SpecKind::OrderedSet],
        Some(_) => named.as_slice(),
    };
    let ops: Vec<Op> = ops.iter().copied().filter(|op| rows[op.call].is_of_client()).collect();
    let mut words = types::words(ops.iter().map(|op| &rows[op.call]));
    if let Some(kind) = named.and_then(Type::built_in).filter(|kind| !kind.has_all(&words)) {
        kind.replace_aliases(rows, &words);
        words = types::words(ops.iter().map(|op| &rows[op.call]));
    }
    let built_in = built_in
        .iter()
        .filter_map(|&kind| Type::built_in(kind))
        .filter(|kind| is_asked || kind.knows(&words));
    let mut kinds: Vec<Type<'_>> = if own.is_empty() { built_in.collect() } else { own.to_vec() };
    // The plain types have no place for the lengths that Redis' pushes answer, or for Java's `replace(key, old, new)`.
    let says_more = |op: &Op| {
        let is = |name: &str| rows[op.call].function().is_some_and(|own| own.eq_ignore_ascii_case(name));
        match op.answer.and_then(|at| rows[at].get(Member::Result)) {
            Some(Datum::Int(_)) => is("lpush") || is("rpush"),
            Some(Datum::Bool(_)) => {
                is("replace") && matches!(rows[op.call].get(Member::Value), Some(Datum::List(_)))
            }
            _ => false,
        }
    };
    let needs_deletes = spec.is_none() && deletes::contradict(rows, &ops);
    if needs_deletes {
        // A deque has `put` and `remove` too.
        kinds.retain(|kind| kind.name != SpecKind::Deque.name());
    }
    let is_new = is_asked
        || needs_deletes
        || spec.is_none() && ops.iter().any(says_more)
        || !own.is_empty()
        || !functions::have_a_type(&words, spec) && !ops.iter().any(|op| heard::has_steps(&rows[op.call]));
    let may_be_versioned = kinds.iter().any(Type::has_versions)
        && (is_new
            || !header.is_some_and(|header| header.versions)
                && meanings.mapping().versions.is_none()
                && versions::occur(rows));
    if kinds.is_empty() || !is_new && !may_be_versioned {
        return Ok(None);
    }
    versions::choose_field(rows);
    heard::confirm_keys(rows, &ops)?;
    let definitions: Vec<_> = own.iter().map(|own| own.definition).collect();
    let mut heard = heard::all(rows, &ops, &words, &definitions, meanings.mapping().keyed.is_none());
    for heard in &mut heard {
        heard.is_strange &= heard.meaning != Some(Meaning::Value)
            && !heard.result.as_ref().or(heard.value.as_ref()).is_some_and(|told| initial.contains(told));
    }
    if meanings.mapping().zeros == Some(true) {
        entries::drop_zeros(
            &mut heard,
            *kinds.iter().find(|kind| !kind.has_versions()).unwrap_or(&kinds[0]),
            &words,
        );
    }
    let is_sure = kinds.iter().all(Type::has_versions) && is_new;
    let mut expects_version = meanings.mapping().expects_version;
    let is_open = expects_version.is_none();
    match may_be_versioned
        .then(|| versions::settle(&mut heard, is_sure, has_header, &mut expects_version, notes))
        .transpose()?
        .flatten()
    {
        Some(_) if !own.is_empty() => kinds.retain(Type::has_versions),
        Some(shown) => {
            kinds = vec![*kinds.iter().find(|kind| kind.name == shown.name()).unwrap_or(&kinds[0])];
        }
        None if is_new => kinds.retain(|kind| !kind.has_versions()),
        None => return Ok(None),
    }
    let mut doubts = results::choose(&mut heard, &kinds, (rows, &ops), initial)?;
    let (kind, mut calls) = choose(&kinds, &heard, &words)?;
    doubts.extend(results::doubts(&heard, (kind, &calls), (rows, &ops), (has_header, initial)));
    doubts.into_iter().for_each(|doubt| meanings.list(doubt));
    if matches!(SpecKind::named(kind.name), Some(SpecKind::MessageGroup | SpecKind::WorkQueue)) {
        same_keys(&heard)?;
    }
    if is_open && expects_version == Some(true) {
        guesses::of_expected(&heard, rows).into_iter().for_each(|assumption| meanings.list(assumption));
    }
    if spec.is_none() && own.is_empty() && kind.has_versions() {
        guesses::of_type(&heard, rows, kind.name)
            .into_iter()
            .for_each(|assumption| meanings.list(assumption));
    }

    let is_set = !is_asked && own.is_empty() && sets::is_plain(kind, &heard, &calls, initial);
    if spec == Some(SpecKind::Set.name()) && !is_asked && !is_set {
        return Ok(None);
    }

    results::fill_missing_cells(&mut heard, &calls, rows, &ops);
    idle.extend(entries::apply_meanings(&mut heard, &mut calls, kind, rows, &ops)?);
    if meanings.mapping().quoted_numbers == Some(true) {
        entries::unquote(&mut heard, &calls);
    }

    // The steps for plain types do not run, and these two only propose other readings.
    meanings.infer(rows, |rows, _| answers::of_unclear_statuses(rows, &ops));
    if !has_header {
        meanings.infer(rows, |rows, _| flags::omitted(rows, &ops));
    }

    let mut renamed = BTreeSet::new();
    for ((heard, call), op) in heard.iter().zip(calls).zip(&ops) {
        let (argument, result) = fit::arguments(kind.definition, call.0, heard)?;
        let (outcome, result) = fit::answer(call, heard, result)?;
        // A read without its answer gives no information, and its arguments could be mistaken for an answer.
        let is_empty = call.0.looks() && result.is_none() && call.0.takes(&Datum::Null);
        heard.write(rows, *op, call.0, if is_empty { Datum::Null } else { argument }, outcome, result);

        let name = if is_set && call.0.name == "scan" { Function::Read.name() } else { call.0.name };
        if name != call.0.name {
            op.answer.into_iter().chain([op.call]).for_each(|at| rows[at].rename(name));
        }
        renamed.insert((heard.word, name));
    }
    advice.extend(heard::unclear(&heard).map(Message::new));
    if kind.definition.is_own && !is_asked {
        notes.push(format!("its functions show that it is of {kind}"));
    }
    let (name, kind) = if is_set {
        (SpecKind::Set.name(), SpecKind::Set.with_article())
    } else {
        (kind.name, kind.to_string())
    };
    renamed.retain(|(word, name)| *word != functions::plain(name));
    if !renamed.is_empty() {
        let renamed: Vec<String> = renamed.iter().map(|(word, name)| format!("{word} as {name}")).collect();
        notes.push(format!("functions were read as those of {kind}: {}", renamed.join(", ")));
    }
    meanings.list(Assumption::new(
        AssumptionKind::DataType,
        Mapping { spec: Some(name.into()), expects_version, ..Mapping::default() },
    ));
    Ok(Some(name.into()))
}

/// Clients name the queue or the group when they send, but often not when they receive. Those would be two queues here.
fn same_keys(heard: &[Heard<'_>]) -> Result<(), FormatError> {
    match (heard.iter().find(|op| op.key.is_some()), heard.iter().find(|op| op.key.is_none())) {
        (Some(with), Some(without)) => Err(wrong_call(
            without.line,
            format!("{} without a key", without.word),
            say("its queue or group in \"key\", as on ") + at_line(with.line),
        )),
        _ => Ok(()),
    }
}

/// A call, and whether all its recorded answers are null because it returns nothing.
type Reading = (&'static Call, bool);

/// The one type that fits, with the call of each operation. If several built-in types read everything alike, the first is the
/// simplest.
fn choose<'a>(
    kinds: &[Type<'a>],
    heard: &[Heard<'_>],
    words: &BTreeSet<String>,
) -> Result<(Type<'a>, Vec<Reading>), FormatError> {
    let (mut chosen, mut wrong): (Option<(Type<'a>, Vec<Reading>)>, Option<FormatError>) = (None, None);
    for &kind in kinds {
        match (read_as(kind, heard, words), &chosen) {
            // The type that fits longest is most likely meant.
            (Err(error), _) => wrong = wrong.filter(|first| first.line >= error.line).or(Some(error)),
            (Ok(calls), None) => chosen = Some((kind, calls)),
            (Ok(calls), Some((_, first)))
                if !kind.definition.is_own && calls.iter().zip(first).all(|(a, b)| a.0.name == b.0.name) => {}
            (Ok(_), Some((first, _))) => {
                let found = format!("calls that fit {first} and {kind}");
                let either =
                    Setting::spec_named(first.option()) + " or " + Setting::spec_named(kind.option());
                return Err(wrong_call(heard[0].line, found, say("the name of the type: ") + either));
            }
        }
    }
    chosen.ok_or_else(|| wrong.expect("a type was tried"))
}

/// The call of each operation. Operations that have the same word and the same kind of arguments are the same call.
fn read_as(
    kind: Type<'_>,
    heard: &[Heard<'_>],
    words: &BTreeSet<String>,
) -> Result<Vec<Reading>, FormatError> {
    let definition = kind.definition;
    let named = |error: FormatError| FormatError {
        expected: error.expected + format!("; see `tribunal specs {}`", kind.option()),
        ..error
    };
    let meanings: FxHashMap<&str, _> = words.iter().map(|word| (&**word, kind.calls(word, words))).collect();
    let mut groups: BTreeMap<(&str, Vec<&str>), Vec<usize>> = BTreeMap::new();
    for (at, op) in heard.iter().enumerate() {
        let calls = &meanings[op.word];
        let Some(first) = calls.first() else {
            let all: Vec<&str> = definition.calls().map(|call| call.name).collect();
            return Err(named(wrong_call(
                op.line,
                format!("`{}`", op.word),
                format!("a function: {}", all.join(", ")),
            )));
        };
        let fitting: Vec<&str> = calls
            .iter()
            .filter(|call| fit::arguments(definition, call, op).is_ok())
            .map(|call| call.name)
            .collect();
        if fitting.is_empty() {
            let nearest = calls
                .iter()
                .find(|call| op.members.iter().all(|(name, _)| members::place(call, name).is_some()));
            fit::arguments(definition, nearest.unwrap_or(first), op).map_err(named)?;
        }
        groups.entry((op.word, fitting)).or_default().push(at);
    }
    let mut readings = vec![None; heard.len()];
    for ((_, names), group) in groups {
        let calls = || names.iter().filter_map(|name| definition.call(name));
        let fits = |reading: Reading| {
            let fits = |op| fit::answer(reading, op, fit::arguments(definition, reading.0, op)?.1).map(drop);
            group.iter().try_for_each(|&at| fits(&heard[at])).map(|()| reading)
        };
        let is_void = group.iter().all(|&at| matches!(heard[at].result, None | Some(Datum::Null)));
        // Any answer fits a call that returns a value, so a call that says yes or no is more likely.
        let is_yes_or_no = group.iter().all(|&at| matches!(heard[at].result, None | Some(Datum::Bool(_))));
        let is_likely = |call: &&Call| is_yes_or_no && !is_void && call.returns == Returns::Done;
        let is_previous = group.iter().any(|&at| heard[at].meaning == Some(Meaning::Previous));
        let known =
            if is_previous { Some(Returns::Value) } else { group.iter().find_map(|&at| heard[at].returns) };
        let mut tried = calls()
            .filter(|call| known == Some(call.returns))
            .chain(calls().filter(is_likely))
            .chain(calls().filter(|call| !is_likely(call)))
            .chain(calls().filter(|_| is_previous).filter_map(|call| entries::returning_previous(kind, call)))
            .map(|call| (call, false))
            .chain(calls().filter(|_| is_void).map(|call| (call, true)))
            .map(fits);
        let reading = tried
            .next()
            .expect("a call fits")
            .or_else(|error| tried.flatten().next().ok_or(error))
            .map_err(named)?;
        group.iter().for_each(|&at| readings[at] = Some(reading));
    }
    Ok(readings.into_iter().flatten().collect())
}
