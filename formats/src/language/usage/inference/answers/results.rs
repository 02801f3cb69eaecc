//! Infers what the results of each function mean, from all of them together. Where they fit two meanings, it asks.

use super::super::functions::plain;
use super::old_values::Stored;
use super::previous::{self, Update};
use super::{
    Functions, Rules, as_recorded, is_built_of, may, means, ok, outcome, reply, responses, rule_for,
};
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::FormatError;
use crate::language::risk::Risk;
use crate::ledger::{Question, question};
use crate::mapping::{Effect, Hint, Meaning, Test, Warning};
use crate::names::{Member, Verb};
use crate::recording::Source;
use crate::usage::inference::written::arguments_of_updates;
use crate::usage::{Field, Op, Record};
use crate::words::answers::{Tells, as_result, may_be_void, tells, yes_or_no};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::Answer;

/// A result that is the same this many times, and never another, says nothing about any one operation.
const CONSTANT: usize = crate::usage::EXAMPLES;

/// The result of an operation.
#[derive(Clone, Copy)]
struct Reply<'r> {
    call: &'r Record,
    row: &'r Record,
    said: &'r Field,
    /// What it says, if it is a word and not a value.
    tells: Option<Tells>,
}

/// The results of one function.
struct Replies<'r> {
    verb: Verb,
    all: Vec<Reply<'r>>,
    /// How many of its operations succeeded.
    successes: usize,
    /// The recorded names of those that have a result.
    names: BTreeSet<&'r str>,
}

/// What the whole history shows.
struct Context<'r> {
    source: &'r Source<'r>,
    functions: Functions<'r>,
    /// Without the updates that return old values.
    by_function: BTreeMap<&'r str, Replies<'r>>,
    /// There are such updates, by inference or by a rule.
    has_old_values: bool,
    has_header: bool,
}

/// The rules for results. `initial` are the values that keys begin with.
///
/// # Errors
/// If the results of a function fit two meanings that give different verdicts.
pub(in crate::language::usage) fn of_results(
    rows: &[Record],
    ops: &[Op],
    source: &Source<'_>,
    (has_header, initial): (bool, &[Datum]),
) -> Result<Vec<Assumption>, FormatError> {
    let stored: Stored<'_> = arguments_of_updates(rows, ops).chain(initial).collect();
    let appends = rows.iter().any(|row| row.function() == Some("append"));
    let is_value = |value: &Datum| {
        stored.contains(value) || appends && is_built_of(value, &|part| stored.contains(part))
    };

    let open = previous::open_responses(rows, ops);
    let updates = previous::updates(&open, &stored);
    let returning: BTreeSet<&str> =
        updates.iter().filter(|update| update.returns_old_values()).map(|update| update.name).collect();

    let mut by_function: BTreeMap<&str, Replies<'_>> = BTreeMap::new();
    for (call, row, verb) in responses(rows, ops).filter(|&(_, _, verb)| verb != Verb::Drain) {
        let name = call.recorded().unwrap_or_default();
        if returning.contains(name) {
            continue;
        }

        let new = || Replies { verb, all: Vec::new(), successes: 0, names: BTreeSet::new() };
        let replies = by_function.entry(call.function().unwrap_or_default()).or_insert_with(new);
        replies.successes += usize::from(row.outcome() == Some(Outcome::Ok));
        if let Some(said) = reply(call, row, verb) {
            let tells = if let Datum::Text(text) = &said.value {
                // An update may say "OK" although that is stored too.
                tells(text).filter(|&told| {
                    !is_value(&said.value) || told == Tells::Done && !may(verb, Answer::Value)
                })
            } else {
                None
            };
            replies.names.insert(name);
            replies.all.push(Reply { call, row, said, tells });
        }
    }

    let functions = Functions::of(rows, ops);
    let mut assumptions = Vec::new();
    // Under a header, an absent result was not recorded.
    let is_none = source.options.mapping.absent_is_none.or(if has_header { Some(false) } else { None });
    for (name, responses) in &open {
        let update = updates.iter().find(|update| update.name == *name);
        assumptions.extend(previous::of_absent(name, responses, &functions, (update, is_none)));
    }
    let of_update = |update: &Update<'_>| update.assumptions(&functions, &stored, has_header);
    assumptions.extend(updates.iter().flat_map(of_update));

    let has_old_values =
        !returning.is_empty() || rows.iter().any(|row| row.meaning == Some(Meaning::Previous));
    let context = Context { source, functions, by_function, has_old_values, has_header };
    if let [update] = &updates[..] {
        context.nulls_are_old_values(update)?;
    }
    for replies in context.by_function.values().filter(|replies| !replies.all.is_empty()) {
        match replies.verb {
            verb if may(verb, Answer::Value) => assumptions.extend(of_words(replies, has_header)),
            Verb::Is(Function::Echo) => {}
            _ => assumptions.push(context.changes(replies)?),
        }
    }
    Ok(assumptions)
}

/// The words that reads return in place of a value.
fn of_words(replies: &Replies<'_>, has_header: bool) -> Vec<Assumption> {
    let (mut nothing, mut refusals, mut errors) = (Vec::new(), Vec::new(), Vec::new());
    for &reply in replies.all.iter().filter(|reply| reply.tells.is_some()) {
        match as_result(&reply.said.value, has_header) {
            Some(Tells::Nothing) => nothing.push((reply.row, reply.said)),
            _ if reply.row.meaning.is_some() => {}
            // A removal that would have to wait is refused.
            Some(Tells::No) if replies.verb.function() != Function::Read => {
                refusals.push((reply.row, reply.said));
            }
            Some(_) => errors.push((reply.row, reply.said)),
            None => {}
        }
    }

    let mut assumptions = Vec::new();
    if !nothing.is_empty() {
        let mut rules = Rules::default();
        for (row, field) in &nothing {
            rules.add(row, field, Some(&field.value), means(Meaning::None));
        }
        assumptions.push(
            rules.finish(AssumptionKind::ResultWord).noted(format!("read {} as null", listed(&nothing))),
        );
        if has_header {
            assumptions.extend(as_recorded(nothing));
        }
    }

    if let Some((first, _)) = refusals.first() {
        let taken = hint_for(&refusals, "nothing was there", means(Meaning::None));
        let assumption = Assumption::about(AssumptionKind::ErrorWord, listed(&refusals), first.line, taken)
            .or(hint_for(&refusals, "it is a value", means(Meaning::Value)), Risk::MayHide)
            .or(hint_for(&refusals, "the outcome is unknown", outcome(Outcome::Info)), Risk::MayAccuse);
        assumptions.push(assumption.noted(format!("read {} as null", listed(&refusals))));
    }
    assumptions.extend(of_error_words(&errors));
    assumptions
}

/// That results such as `timeout` are values, although nobody stored them.
pub(in crate::language::usage) fn of_error_words(words: &[Word<'_>]) -> Option<Assumption> {
    let line = words.first()?.0.line;
    let taken = hint_for(words, "it is a value", means(Meaning::Value));
    let assumption = Assumption::about(AssumptionKind::ErrorWord, listed(words), line, taken)
        .or(hint_for(words, "nothing was there", means(Meaning::None)), Risk::MayAccuse)
        .or(hint_for(words, "the outcome is unknown", outcome(Outcome::Info)), Risk::MayAccuse);
    Some(assumption.by_default())
}

/// A response, and its field with a word in place of a result.
type Word<'r> = (&'r Record, &'r Field);

/// The entry that gives these results a meaning.
fn hint_for(words: &[Word<'_>], case: &str, then: Effect) -> Hint {
    let test = Test::OneOf(words.iter().map(|(_, field)| field.value.clone()).collect());
    Hint::rule(case, rule_for(words.iter().map(|&(row, _)| row), &words[0].1.name, test, then))
}

/// A few of these results, for a message.
fn listed(words: &[Word<'_>]) -> String {
    let words: BTreeSet<&Datum> = words.iter().map(|(_, field)| &field.value).collect();
    Vec::from_iter(words.iter().take(3).map(|word| crate::error::shorten(&word.to_string()))).join(" or ")
}

fn is_bit(value: &Datum) -> bool {
    matches!(value, Datum::Bool(_) | Datum::Int(0 | 1))
}

impl<'r> Replies<'r> {
    /// The results that are neither words, nor null, nor booleans.
    fn values(&self) -> impl Iterator<Item = &Reply<'r>> + Clone {
        self.all.iter().filter(|reply| {
            reply.tells.is_none() && !matches!(reply.said.value, Datum::Null | Datum::Bool(_))
        })
    }

    /// Whether some are in the field for results, and not in that for values.
    fn has_results(&self) -> bool {
        self.all.iter().any(|reply| reply.said.member == Some(Member::Result))
    }

    fn observes(&self) -> bool {
        may(self.verb, Answer::Value) || may(self.verb, Answer::Done)
    }

    fn with(&self, value: &Datum) -> Option<&Reply<'r>> {
        self.all.iter().find(|reply| reply.said.value == *value)
    }

    /// Whether each operation returned another string.
    fn are_distinct(&self) -> bool {
        let texts =
            self.values().map(|reply| &reply.said.value).filter(|value| matches!(value, Datum::Text(_)));
        texts.collect::<BTreeSet<_>>().len() >= CONSTANT.max(self.all.len())
    }

    /// Whether a function without a yes or no returns its argument, which may be `false` too.
    fn are_echoes(&self) -> bool {
        let is_echo = |reply: &Reply<'_>| reply.call.get(Member::Value) == Some(&reply.said.value);
        !may(self.verb, Answer::Done)
            && self.all.iter().all(is_echo)
            && self.all.iter().any(|reply| reply.said.value != self.all[0].said.value)
    }

    fn is_constant(&self) -> bool {
        let is_same = |reply: &Reply<'_>| reply.said.value == self.all[0].said.value;
        self.all.len() >= CONSTANT.max(self.successes) && self.all.iter().all(is_same)
    }
}

impl<'r> Context<'r> {
    /// The rules for a function that changes or tests its object.
    fn changes(&self, replies: &Replies<'r>) -> Result<Assumption, FormatError> {
        let mut rules = Rules::default();
        let verb = replies.verb;
        let function = verb.function();
        let has_bits = self.has_bits(replies)?;
        // Redis' SET NX returns nothing if another client has the lock.
        let null_is_no = function == Function::Acquire && replies.values().next().is_some();
        if !null_is_no {
            self.nulls_say_nothing(replies)?;
        }
        if function == Function::Append {
            self.lengths_fit(replies)?;
        }

        let is_noise = !has_bits && !self.source.options.is_strict && !may(verb, Answer::Sum);
        let is_constant = replies.is_constant();
        let counts = replies.values().any(|reply| matches!(reply.said.value, Datum::Int(2..)));
        let are_ids = replies.are_distinct();
        let is_unchecked = |value: &Datum| match value {
            Datum::Int(0) => (is_constant || counts) && function != Function::Acquire,
            // The ledger knows the ids that have digits.
            Datum::Text(text) => (is_constant || are_ids) && !text.bytes().any(|byte| byte.is_ascii_digit()),
            _ => false,
        };
        let mut ignored = 0;
        let telling = if replies.are_echoes() { &[][..] } else { &replies.all };
        for &Reply { call, row, said, tells } in telling {
            let bit = yes_or_no(&said.value)
                .filter(|_| matches!(said.value, Datum::Bool(_)) || has_bits && is_bit(&said.value));
            let then = match (tells, &said.value) {
                (Some(Tells::Lost), _) => outcome(Outcome::Info),
                _ if bit.is_some_and(|bit| row.get(Member::Ok) == Some(&Datum::Bool(!bit))) => continue,
                _ if function == Function::Txn && (bit == Some(false) || tells == Some(Tells::No)) => {
                    continue;
                }
                (Some(Tells::Done), _) => ok(true),
                (Some(Tells::No), _) => ok(false),
                (Some(Tells::Nothing), Datum::Text(word)) if verb == Verb::Delete && !may_be_void(word) => {
                    ok(false)
                }
                (_, Datum::Null) if null_is_no => ok(false),
                // What a delete found is left over, because a register does not check it.
                _ if verb == Verb::Delete && bit == Some(true) && said.member == Some(Member::Result) => {
                    continue;
                }
                _ if bit.is_some() => ok(bit == Some(true)),
                _ if said.member != Some(Member::Result) || call.get(Member::Value) == Some(&said.value) => {
                    continue;
                }
                (Some(Tells::Nothing), _) if self.is_void(replies) => means(Meaning::Ignored),
                (_, value) if is_noise && is_unchecked(value) => {
                    ignored += row.weight;
                    means(Meaning::Ignored)
                }
                _ => continue,
            };
            rules.add(row, said, Some(&said.value), then);
        }
        let mut assumption = if self.has_old_values {
            rules.finish_for(&self.functions.only(&replies.names), AssumptionKind::ResultWord)
        } else {
            rules.finish(AssumptionKind::ResultWord)
        };
        if ignored > 0 {
            let Reply { call, said, .. } = replies.all[0];
            let (name, field) = (call.recorded().unwrap_or_default(), Datum::text(&said.name));
            assumption.warning =
                Some(Warning::remark(format!("the check does not use {field} of {name} ({ignored} times)")));
        }
        Ok(assumption)
    }

    /// Whether 1 and 0 are yes and no.
    fn has_bits(&self, replies: &Replies<'_>) -> Result<bool, FormatError> {
        let verb = replies.verb;
        let only_bits = replies.values().all(|reply| is_bit(&reply.said.value));
        let (zero, count) = (replies.with(&Datum::Int(0)).filter(|_| only_bits), replies.values().count());
        let name = plain(replies.all[0].call.recorded().unwrap_or_default());
        let unclear = match verb {
            // Under a header, the standard fields of standard functions have their standard meaning.
            Verb::Is(function) if self.has_header && name == function.name() => None,
            Verb::Is(Function::Inc) if !self.by_function.contains_key(Verb::Decrement.name()) => {
                let adds =
                    |reply: &Reply<'_>| !matches!(reply.call.get(Member::Value), Some(Datum::Int(..=0)));
                zero.filter(|zero| zero.row.meaning.is_none() && replies.all.iter().all(adds))
            }
            // Fences do not repeat.
            Verb::Is(Function::Acquire) if !only_bits || replies.all[0].row.meaning.is_some() => {
                return Ok(false);
            }
            Verb::Is(Function::Acquire) if count < CONSTANT && !name.contains("try") => zero,
            _ => None,
        };
        match unclear {
            Some(reply) => Err(self.ask(reply)),
            None => Ok(verb == Verb::Delete || may(verb, Answer::Done)),
        }
    }

    /// Whether a function returns nothing, as far as the records show. Its field for results is then null only because all records have
    /// that field, or because a recorder wrote down whatever was returned.
    fn is_void(&self, replies: &Replies<'_>) -> bool {
        let mut others = self.by_function.values().filter(|other| other.verb != replies.verb);
        self.has_header
            || self.has_old_values
            || replies.is_constant()
            || others.any(Replies::has_results)
            || self.by_function.len() == 1 && replies.all.len() == replies.successes
            || !self.by_function.values().any(Replies::observes) && replies.verb != Verb::Is(Function::Txn)
    }

    /// Null may say that the function returns nothing, that it was refused, or that nothing was there.
    fn nulls_say_nothing(&self, replies: &Replies<'_>) -> Result<(), FormatError> {
        let is_null =
            |reply: &&Reply<'_>| reply.said.value == Datum::Null && reply.row.get(Member::Ok).is_none();
        let Some(null) = replies.all.iter().find(is_null) else { return Ok(()) };
        let says_done = replies.all.iter().any(|reply| reply.tells == Some(Tells::Done));
        let is_clear = !says_done && (replies.values().next().is_some() || self.is_void(replies));
        if is_clear { Ok(()) } else { Err(self.ask(null)) }
    }

    /// Where the reads have their results elsewhere, a field that holds only null is there to say something.
    fn nulls_are_old_values(&self, update: &Update<'_>) -> Result<(), FormatError> {
        let Some((row, said)) = update.unclear_null() else { return Ok(()) };
        let mut others = self.by_function.values();
        if self.has_header || others.clone().any(Replies::has_results) || !others.any(Replies::observes) {
            return Ok(());
        }
        Err(question(self.source.name, row.line, update.name, &said.name, &said.value, Question::Result))
    }

    /// Numbers that appends return are left unchecked only if they are the places at which reads show the elements.
    fn lengths_fit(&self, replies: &Replies<'_>) -> Result<(), FormatError> {
        let mut by_element: BTreeMap<_, Option<(&Reply<'_>, i64)>> = BTreeMap::new();
        for reply in replies.values() {
            let Datum::Int(number) = reply.said.value else { continue };
            let element = (reply.call.get(Member::Key), reply.call.get(Member::Value));
            by_element.entry(element).and_modify(|twice| *twice = None).or_insert(Some((reply, number)));
        }
        if replies.values().all(|reply| reply.said.value == Datum::Int(1)) {
            return Ok(());
        }

        let mut offsets = BTreeMap::new();
        for read in self.by_function.get("read").into_iter().flat_map(|reads| &reads.all) {
            let (Datum::List(elements), key) = (&read.said.value, read.call.get(Member::Key)) else {
                continue;
            };
            for (place, element) in (0..).zip(elements) {
                let Some(&Some((reply, number))) = by_element.get(&(key, Some(element))) else { continue };
                let offset = number.saturating_sub(place);
                if *offsets.entry(key).or_insert(offset) != offset {
                    return Err(self.ask(reply));
                }
            }
        }
        Ok(())
    }

    fn ask(&self, Reply { call, row, said, .. }: &Reply<'_>) -> FormatError {
        let function = call.recorded().unwrap_or_default();
        question(self.source.name, row.line, function, &said.name, &said.value, Question::Result)
    }
}
