//! Finds the entries for a log that has one line for a call and another for its response, in its own words.
//!
//! No word list can know these words, but their order shows them. Some field has a few values, and each
//! client alternates between two sets of them:
//!
//! ```text
//! ann  PutSent   k  1      ann is idle, so `PutSent` is an invocation
//! bob  GetSent   k
//! ann  PutAcked  k         ann is busy, so `PutAcked` is a response
//! bob  GetAcked  k  1      and it has a result, which its invocation lacks
//! ```
//!
//! A client that writes and reads in turn alternates too. So the two lines must also agree on their function
//! and their key. The entries are only offered, and never applied.

use super::functions;
use crate::mapping::{Effect, Hint, Mapping, Rule, Test, last_part};
use crate::names::units::words;
use crate::names::{self, Member, Verb};
use crate::usage::apply::key_name;
use crate::usage::zeros::is_zero;
use crate::usage::{Record, overlap};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, History, OpId, Outcome, Value};

/// This many records or operations are examined.
const EXAMINED: usize = 1 << 10;

/// This many fields are tried, and each may have this many values.
const MOST: usize = 16;

/// One call in this many may lack its response.
const ABANDONED_ONE_IN: usize = 4;

/// A value at any depth of a record.
#[derive(Clone)]
struct Leaf<'r> {
    member: Option<Member>,
    value: &'r Datum,
}

/// The values of a record, by their paths.
type Line<'r> = BTreeMap<String, Leaf<'r>>;

/// For each word of an invocation, how often each word follows it as a response.
type Responses<'r> = BTreeMap<&'r Datum, BTreeMap<&'r Datum, usize>>;

/// Whether most operations of a history come in twos, as they do if each line was taken for an operation.
pub(crate) fn come_in_twos(history: &History) -> bool {
    if history.is_timed() || history.is_picture() {
        return false;
    }

    let mut open: BTreeMap<_, OpId> = BTreeMap::new();
    let mut pairs = 0;
    let mut has_late_result = false;
    for op in history.ops().take(EXAMINED) {
        let client = if history.lacks_clients() { None } else { Some(history.client(op)) };
        let Some(call) = open.insert(client, op) else { continue };
        let (Some(first), Some(second)) = (history.micros(call).next(), history.micros(op).next()) else {
            continue;
        };

        let is_late = first.value != second.value && !holds_data(first.value);
        let is_same_call = history.function(call) == history.function(op) && first.key() == second.key();
        if is_same_call && (is_late || first.value == second.value || !holds_data(second.value)) {
            open.remove(&client);
            pairs += 1;
            has_late_result |= is_late;
        }
    }
    has_late_result && is_mostly_paired(pairs, history.len().min(EXAMINED) - 2 * pairs)
}

fn holds_data(value: Value) -> bool {
    value.is_known() && value != Value::NULL
}

fn is_mostly_paired(pairs: usize, singles: usize) -> bool {
    pairs >= 2 && ABANDONED_ONE_IN * singles <= pairs + singles
}

/// The entries that make events of these records, which `given` has been applied to.
pub(in crate::language::usage) fn hint(rows: &[Record], given: &Mapping) -> Option<Hint> {
    let rows = &rows[..rows.len().min(EXAMINED)];
    if rows.iter().any(|row| row.event() == Some(None) || row.some(Member::End).is_some()) {
        return None;
    }

    // A field that only tells the two lines apart comes before one that also names the function.
    let lines = Vec::from_iter(rows.iter().map(line));
    let mut markers = Vec::from_iter(lines.first()?.iter().filter(|(_, leaf)| may_mark(leaf)).take(MOST));
    markers.sort_by_key(|(_, leaf)| leaf.member == Some(Member::F));

    for (process, clients) in groupings(rows, &lines) {
        for &(path, leaf) in &markers {
            let Some(pairs) = alternate(&lines, &clients, path) else { continue };
            let Some(mut mapping) = entries(&pairs, path, leaf.member, given) else { continue };
            if let Some(process) = process.filter(|&process| process != path) {
                mapping.add_field(Member::Process.name(), process);
            }
            return Some(Hint::new("a call and its response have a line each", mapping));
        }
    }
    None
}

fn line(row: &Record) -> Line<'_> {
    let mut line = Line::new();
    for field in &row.fields {
        let renamed = if field.member == Some(Member::F) { row.called.as_ref() } else { None };
        let leaf = Leaf { member: field.member, value: renamed.unwrap_or(&field.value) };
        add_leaves(&mut line, field.name.to_string(), leaf);
    }
    line
}

/// The parsers limit the depth of this recursion.
fn add_leaves<'r>(line: &mut Line<'r>, path: String, leaf: Leaf<'r>) {
    match leaf.value {
        Datum::Null => {}
        Datum::Map(fields) if leaf.member != Some(Member::Clock) => {
            for (name, value) in fields {
                let member = Member::called(last_part(name)).filter(|&member| member != Member::F);
                add_leaves(line, format!("{path}.{name}"), Leaf { member, value });
            }
        }
        _ => _ = line.insert(path, leaf),
    }
}

fn may_mark(leaf: &Leaf<'_>) -> bool {
    use Member::{Event, F, Outcome, Type};
    matches!(leaf.member, None | Some(Event | F | Outcome | Type))
        && matches!(leaf.value, Datum::Text(_) | Datum::Int(_) | Datum::Bool(_))
}

/// The ways to tell whose line each is, with the path of the client if no standard field has it.
fn groupings<'l, 'r>(
    rows: &'r [Record],
    lines: &'l [Line<'r>],
) -> Vec<(Option<&'l String>, Vec<Option<&'r Datum>>)> {
    let mut groupings = Vec::new();
    if rows[0].get(Member::Process).is_some() {
        groupings.push((None, rows.iter().map(|row| row.get(Member::Process)).collect()));
    } else {
        let names = lines[0].iter().filter(|(_, leaf)| leaf.member.is_none() && may_mark(leaf));
        for (path, _) in names.take(MOST) {
            let clients = Vec::from_iter(lines.iter().map(|line| Some(line.get(path)?.value)));
            groupings.push((Some(path), clients));
        }

        // A field that never changes may be anything, and one that always does is the id of a call.
        groupings.sort_by_cached_key(|(_, clients)| {
            let count = BTreeSet::from_iter(clients).len();
            (count == 1, count)
        });
    }

    // A client may have several calls in flight.
    if overlap::id(&rows[0]).is_some() {
        groupings.push((None, rows.iter().map(overlap::id).collect()));
    }
    groupings
}

/// The invocations with their responses, if the values at a path tell them apart.
fn alternate<'l, 'r>(
    lines: &'l [Line<'r>],
    clients: &[Option<&Datum>],
    path: &str,
) -> Option<Vec<[&'l Line<'r>; 2]>> {
    let mut is_call_by_word = BTreeMap::new();
    let mut open = BTreeMap::new();
    let mut pairs = Vec::new();
    let mut abandoned = 0;

    for (line, client) in lines.iter().zip(clients) {
        let call = open.remove(client);
        if *is_call_by_word.entry(line.get(path)?.value).or_insert(call.is_none()) {
            abandoned += usize::from(call.is_some());
            open.insert(client, line);
        } else {
            pairs.push([call?, line]);
        }
        if is_call_by_word.len() > MOST {
            return None;
        }
    }

    let is_plausible = is_mostly_paired(pairs.len(), abandoned)
        && pairs.iter().all(|&pair| are_of_one_call(pair, path))
        && pairs.iter().any(|&pair| has_late_result(pair));
    if is_plausible { Some(pairs) } else { None }
}

/// Whether a response repeats the function and the key of its invocation, or leaves them out.
fn are_of_one_call([call, response]: [&Line<'_>; 2], marker: &str) -> bool {
    let mut naming = call
        .iter()
        .filter(|(path, leaf)| *path != marker && (leaf.member == Some(Member::Key) || names_function(leaf)));
    naming.all(|(path, leaf)| {
        response.get(path).is_none_or(|other| other.value == leaf.value || is_zero(other.value))
    })
}

fn names_function(leaf: &Leaf<'_>) -> bool {
    leaf.member == Some(Member::F)
        || leaf.member.is_none() && matches!(leaf.value, Datum::Text(word) if functions::is_known(word))
}

fn has_late_result([call, response]: [&Line<'_>; 2]) -> bool {
    response.iter().any(|(path, leaf)| {
        matches!(leaf.member, None | Some(Member::Value | Member::Result))
            && !is_zero(leaf.value)
            && call.get(path).is_none_or(|early| is_zero(early.value))
    })
}

/// The entries for the field at `path`, which stands for `member` so far.
fn entries(pairs: &[[&Line<'_>; 2]], path: &str, member: Option<Member>, given: &Mapping) -> Option<Mapping> {
    let mut responses = Responses::new();
    for [call, response] in pairs {
        *responses.entry(call[path].value).or_default().entry(response[path].value).or_default() += 1;
    }

    let has_function = pairs[0][0].iter().any(|(other, leaf)| other != path && names_function(leaf));
    let mut mapping = if has_function && member != Some(Member::F) {
        Mapping::of_rules([rule(path, responses.keys().copied().cloned().collect(), "invoke")])
    } else {
        with_functions(&responses, path, member, given)?
    };

    // Any word but the usual one may report a failure or a timeout, and an unknown outcome allows for both.
    let successes = BTreeSet::from_iter(responses.values().filter_map(usual_success).cloned());
    let all = responses.values().flat_map(BTreeMap::keys).copied();
    let others = BTreeSet::from_iter(all.filter(|word| !successes.contains(word)).cloned());
    for (words, outcome) in [(successes, Outcome::Ok), (others, Outcome::Info)] {
        if !words.is_empty() {
            mapping.rules.push(rule(path, words, outcome.name()));
        }
    }
    Some(mapping)
}

fn rule(path: &str, words: BTreeSet<Datum>, event: &'static str) -> Rule {
    let then = Effect { event: Some(event), ..Effect::default() };
    Rule { when: vec![(path.into(), Test::OneOf(words))], then }
}

fn usual_success<'r>(counts: &BTreeMap<&'r Datum, usize>) -> Option<&'r Datum> {
    let successes = counts.iter().filter(|(word, _)| {
        let parts = words(&key_name(word));
        parts.iter().all(|part| names::outcome(part).is_none_or(|outcome| outcome == Outcome::Ok))
    });
    successes.max_by_key(|(_, count)| **count).map(|(word, _)| *word)
}

/// The entries for the invocations, where their words also name the functions. With one such word, a client
/// may as well repeat two operations.
fn with_functions(
    responses: &Responses<'_>,
    path: &str,
    member: Option<Member>,
    given: &Mapping,
) -> Option<Mapping> {
    if responses.len() < 2 {
        return None;
    }

    // A word such as `done` answers several functions, so the field must name those of invocations only.
    let mut mapping = Mapping::default();
    let all = Vec::from_iter(responses.values().flat_map(BTreeMap::keys));
    if BTreeSet::from_iter(&all).len() < all.len() {
        mapping.add_field(Member::Type.name(), path);
        for &call in responses.keys() {
            let mut rule = rule(path, [call.clone()].into(), "invoke");
            rule.then.f = Some(meaning(&key_name(call), given)?.into());
            mapping.rules.push(rule);
        }
        return Some(mapping);
    }

    if member != Some(Member::F) {
        mapping.add_field(Member::F.name(), path);
    }
    for (call, answers) in responses {
        for response in answers.keys() {
            add_function(&mut mapping, [&key_name(call), &key_name(response)], given)?;
        }
    }
    mapping.rules.push(rule(path, responses.keys().copied().cloned().collect(), "invoke"));
    Some(mapping)
}

/// Gives both words of a pair the function that one of them, or a part of both, has. `None` if they have
/// different ones.
fn add_function(mapping: &mut Mapping, pair: [&str; 2], given: &Mapping) -> Option<()> {
    let [of_call, of_response] = pair.map(|word| meaning(word, given));
    if of_call.is_some() && of_response.is_some() && of_call != of_response {
        return None;
    }

    let [call, response] = pair.map(words);
    let shared = call.iter().filter(|part| response.contains(part)).find_map(|part| Verb::called(part));
    if let Some(meant) = of_call.or(of_response).or(shared.map(Verb::name)) {
        for word in pair.into_iter().filter(|word| meaning(word, given).is_none()) {
            mapping.functions.insert(word.into(), meant.into());
        }
    }
    Some(())
}

fn meaning<'m>(word: &str, given: &'m Mapping) -> Option<&'m str> {
    given.functions.get(word).map(|meant| &**meant).or_else(|| Verb::called(word).map(Verb::name))
}
