//! Infers what the results of each function mean, from all of them together. Where they fit two meanings, it asks.

use super::super::functions::{gives_back, plain};
use super::super::{Field, Op, Record};
use super::{Rules, is_built_of, may, means, ok, outcome, reply, responses, rule_for};
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::ReadError;
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::ledger::{Question, question};
use crate::mapping::{Effect, Hint, Meaning, Test, Warning};
use crate::names::{Member, Verb};
use crate::recording::Source;
use crate::usage::written::written;
use crate::words::answers::{Tells, as_result, may_be_void, tells, yes_or_no};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::Answer;

/// A result that is the same this many times, and never another, says nothing about any one operation.
const CONSTANT: usize = super::super::EXAMPLES;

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
}

/// What the whole history shows.
struct Context<'r> {
    source: &'r Source<'r>,
    written: BTreeSet<&'r Datum>,
    by_function: BTreeMap<&'r str, Replies<'r>>,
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
) -> Result<Vec<Assumption>, ReadError> {
    let mut rules = Rules::default();
    let written = written(rows, ops);
    let appends = rows.iter().any(|row| row.function() == Some("append"));
    let is_value = |value: &Datum| {
        written.contains(value)
            || initial.contains(value)
            || appends && is_built_of(value, &|part| written.contains(part))
    };

    let mut by_function: BTreeMap<&str, Replies<'_>> = BTreeMap::new();
    for (call, row, verb) in responses(rows, ops).filter(|&(_, _, verb)| verb != Verb::Drain) {
        if let Some(said) = row.field(Member::Ok).filter(|said| !matches!(said.value, Datum::Bool(_))) {
            yes_or_no(&said.value)
                .into_iter()
                .for_each(|yes| rules.add(row, said, Some(&said.value), ok(yes)));
        }
        let new = || Replies { verb, all: Vec::new(), successes: 0 };
        let replies = by_function.entry(call.function().unwrap_or_default()).or_insert_with(new);
        replies.successes += usize::from(row.outcome() == Some(Outcome::Ok));
        if let Some(said) = reply(call, row, verb) {
            let tells = if let Datum::Text(text) = &said.value {
                tells(text).filter(|_| !is_value(&said.value))
            } else {
                None
            };
            replies.all.push(Reply { call, row, said, tells });
        }
    }

    let context = Context { source, written, by_function, has_header };
    let mut assumptions = vec![rules.finish(AssumptionKind::ResultWord)];
    for replies in context.by_function.values().filter(|replies| !replies.all.is_empty()) {
        match replies.verb {
            verb if may(verb, Answer::Value) => assumptions.extend(of_words(replies, has_header)),
            Verb::Is(Function::Echo) => {}
            _ => assumptions.extend(context.changes(replies)?),
        }
    }
    Ok(assumptions)
}

/// The words that reads return in place of a value.
fn of_words(replies: &Replies<'_>, has_header: bool) -> Vec<Assumption> {
    let (mut nothing, mut refusals, mut errors) = (Vec::new(), Vec::new(), Vec::new());
    for &reply in replies.all.iter().filter(|reply| reply.tells.is_some()) {
        match as_result(&reply.said.value, has_header) {
            Some(Tells::Nothing) => nothing.push(reply),
            _ if reply.row.meaning.is_some() => {}
            // A removal that would have to wait is refused.
            Some(Tells::No) if replies.verb.function() != Function::Read => refusals.push(reply),
            Some(_) => errors.push(reply),
            None => {}
        }
    }

    let mut assumptions = Vec::new();
    if !nothing.is_empty() {
        let mut rules = Rules::default();
        for Reply { row, said, .. } in &nothing {
            rules.add(row, said, Some(&said.value), means(Meaning::None));
        }
        assumptions.push(
            rules.finish(AssumptionKind::ResultWord).noted(format!("read {} as null", listed(&nothing))),
        );
    }

    let as_value = |replies| hint_for(replies, "it is a value", means(Meaning::Value));
    let as_null = |replies| hint_for(replies, "nothing was there", means(Meaning::None));
    let as_unknown = |replies| hint_for(replies, "the outcome is unknown", outcome(Outcome::Info));
    if let Some(first) = refusals.first() {
        let taken = Assumption::about(
            AssumptionKind::ErrorWord,
            listed(&refusals),
            first.row.line,
            as_null(&refusals),
        );
        let note = format!("read {} as null", taken.subject);
        assumptions.push(
            taken
                .or(as_value(&refusals), Risk::MayHide)
                .or(as_unknown(&refusals), Risk::MayAccuse)
                .noted(note),
        );
    }
    if let Some(first) = errors.first() {
        let taken =
            Assumption::about(AssumptionKind::ErrorWord, listed(&errors), first.row.line, as_value(&errors));
        assumptions.push(
            taken.or(as_null(&errors), Risk::MayAccuse).or(as_unknown(&errors), Risk::MayAccuse).by_default(),
        );
    }
    assumptions
}

/// The entry that gives these results a meaning.
fn hint_for(replies: &[Reply<'_>], case: &str, then: Effect) -> Hint {
    let words = Test::OneOf(replies.iter().map(|reply| reply.said.value.clone()).collect());
    Hint::rule(case, rule_for(replies.iter().map(|reply| reply.row), &replies[0].said.name, words, then))
}

/// A few of these results, for a message.
fn listed(replies: &[Reply<'_>]) -> String {
    let words: BTreeSet<&Datum> = replies.iter().map(|reply| &reply.said.value).collect();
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

    fn with(&self, value: &Datum) -> Option<&Reply<'r>> {
        self.all.iter().find(|reply| reply.said.value == *value)
    }

    /// Whether each operation returned another string.
    fn are_distinct(&self) -> bool {
        let texts =
            self.values().map(|reply| &reply.said.value).filter(|value| matches!(value, Datum::Text(_)));
        texts.collect::<BTreeSet<_>>().len() >= CONSTANT.max(self.all.len())
    }

    fn is_constant(&self) -> bool {
        let is_same = |reply: &Reply<'_>| reply.said.value == self.all[0].said.value;
        self.all.len() >= CONSTANT.max(self.successes) && self.all.iter().all(is_same)
    }
}

impl<'r> Context<'r> {
    /// The rules for a function that changes or tests its object.
    fn changes(&self, replies: &Replies<'r>) -> Result<Vec<Assumption>, ReadError> {
        let mut rules = Rules::default();
        let verb = replies.verb;
        let function = verb.function();
        let returns_written = self.returns_written(replies);
        let is_previous = returns_written || self.returns_previous(replies);
        let has_bits = self.has_bits(replies, returns_written)?;
        // Redis' SET NX returns nothing if another client has the lock.
        let null_is_no = function == Function::Acquire && replies.values().next().is_some();
        if !is_previous && !null_is_no {
            self.nulls_say_nothing(replies)?;
        }
        if function == Function::Append {
            self.lengths_fit(replies)?;
        }

        let is_noise = !is_previous && !has_bits && !self.source.options.is_strict && !may(verb, Answer::Sum);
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
        for &Reply { call, row, said, tells } in &replies.all {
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
                (Some(Tells::Nothing), _) if is_previous => means(Meaning::None),
                (Some(Tells::Nothing), Datum::Text(word)) if verb == Verb::Delete && !may_be_void(word) => {
                    ok(false)
                }
                (_, Datum::Null) if null_is_no => ok(false),
                // What a delete found is left over, because a register does not check it.
                _ if verb == Verb::Delete
                    && bit == Some(true)
                    && said.member == Some(Member::Result)
                    && !is_previous =>
                {
                    continue;
                }
                _ if bit.is_some() => ok(bit == Some(true)),
                _ if is_previous => {
                    rules.add(row, said, None, means(Meaning::Previous));
                    continue;
                }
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
        let mut assumption = rules.finish(if is_previous {
            AssumptionKind::PreviousValue
        } else {
            AssumptionKind::ResultWord
        });
        if ignored > 0 {
            let Reply { call, said, .. } = replies.all[0];
            let (name, field) = (call.recorded().unwrap_or_default(), Datum::text(&said.name));
            assumption.warning =
                Some(Warning::new(format!("the check does not use {field} of {name} ({ignored} times)")));
        }

        let mut assumptions = vec![assumption];
        if returns_written {
            assumptions.extend(self.may_be_counts(replies));
        }
        Ok(assumptions)
    }

    /// The other reading of numbers that are taken for previous values, although one was never written, or is the write's own.
    /// Revisions and sizes are often among the written values by chance.
    fn may_be_counts(&self, replies: &Replies<'_>) -> Option<Assumption> {
        if !matches!(replies.verb, Verb::Is(Function::Write | Function::Put))
            || is_named_previous(replies)
            || self.has_header
        {
            return None;
        }

        let stray = replies.values().find(|reply| {
            matches!(reply.said.value, Datum::Int(_))
                && (!self.written.contains(&reply.said.value)
                    || reply.call.get(Member::Value) == Some(&reply.said.value))
        })?;
        let hint = |case, meaning| {
            Hint::rule(
                case,
                rule_for(
                    replies.all.iter().map(|reply| reply.row),
                    &stray.said.name,
                    Test::Present(true),
                    means(meaning),
                ),
            )
        };

        let subject = format!("{} on a write", quoted(&stray.said.name));
        let taken = Assumption::about(
            AssumptionKind::PreviousValue,
            subject,
            stray.row.line,
            hint("it is the previous value", Meaning::Previous),
        );
        Some(taken.or(hint("it does not matter", Meaning::Ignored), Risk::MayAccuse).by_default())
    }

    /// Whether some results are values that other operations wrote. If all are 1 or 0, they are more likely counts of rows.
    fn returns_written(&self, replies: &Replies<'_>) -> bool {
        let verb = replies.verb;
        let is_other = |reply: &&Reply<'_>| reply.call.get(Member::Value) != Some(&reply.said.value);
        let is_known = |reply: &Reply<'_>| self.written.contains(&reply.said.value);
        if !may(verb, Answer::Before) && !may(verb, Answer::Found)
            || !replies.values().filter(is_other).any(is_known)
        {
            return false;
        }
        let writes_bits = || self.written.iter().all(|value| is_bit(value));
        replies.values().any(|reply| !is_bit(&reply.said.value))
            || replies.values().all(is_known)
                && (may(verb, Answer::Found) || is_named_previous(replies) || writes_bits())
    }

    /// Whether results are previous values although nobody wrote them, as the initial value is.
    fn returns_previous(&self, replies: &Replies<'_>) -> bool {
        // A word is more likely a status.
        let is_value = |reply: &Reply<'_>| match &reply.said.value {
            Datum::Text(text) => text.bytes().any(|byte| byte.is_ascii_digit()),
            value => {
                !is_bit(value)
                    && (!matches!(value, Datum::Map(_))
                        || self.written.iter().any(|one| matches!(one, Datum::Map(_))))
            }
        };
        let in_result = |reply: &&Reply<'_>| {
            reply.said.member == Some(Member::Result) || replies.verb != Verb::Is(Function::Cas)
        };
        match replies.verb {
            verb if verb == Verb::Delete || may(verb, Answer::Found) => {
                replies.values().filter(in_result).take(CONSTANT * CONSTANT).any(is_value)
            }
            verb if may(verb, Answer::Before) => {
                // Such a result counts even if it fits no write, because that is when it shows a violation.
                let are_null = replies.all.iter().all(|reply| reply.said.value == Datum::Null);
                is_named_previous(replies) && (are_null || replies.values().any(is_value))
            }
            _ => false,
        }
    }

    /// Whether 1 and 0 are yes and no.
    fn has_bits(&self, replies: &Replies<'_>, returns_written: bool) -> Result<bool, ReadError> {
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
            // Java's returns the value that is there, Redis' SETNX whether it wrote.
            Verb::PutIfAbsent
                if name == "putifabsent"
                    && only_bits
                    && count < CONSTANT
                    && zero.is_none()
                    && !returns_written =>
            {
                replies.with(&Datum::Int(1))
            }
            _ => None,
        };
        match unclear {
            Some(reply) => Err(self.ask(reply)),
            None => Ok(!returns_written && (verb == Verb::Delete || may(verb, Answer::Done))),
        }
    }

    /// Whether a function returns nothing, as far as the records show. Its field for results is then null only because all records have
    /// that field, or because a recorder wrote down whatever was returned.
    fn is_void(&self, replies: &Replies<'_>) -> bool {
        let has_results =
            |replies: &Replies<'_>| replies.all.iter().any(|reply| reply.said.member == Some(Member::Result));
        let mut others = self.by_function.values().filter(|other| other.verb != replies.verb);
        let observes = |other: &Replies<'_>| may(other.verb, Answer::Value) || may(other.verb, Answer::Done);
        self.has_header
            || replies.is_constant()
            || others.any(has_results)
            || self.by_function.len() == 1 && replies.all.len() == replies.successes
            || !self.by_function.values().any(observes) && replies.verb != Verb::Is(Function::Txn)
    }

    /// Null may say that the function returns nothing, that it was refused, or that nothing was there.
    fn nulls_say_nothing(&self, replies: &Replies<'_>) -> Result<(), ReadError> {
        let is_null =
            |reply: &&Reply<'_>| reply.said.value == Datum::Null && reply.row.get(Member::Ok).is_none();
        let Some(null) = replies.all.iter().find(is_null) else { return Ok(()) };
        let says_done = replies.all.iter().any(|reply| reply.tells == Some(Tells::Done));
        let is_clear = !says_done && (replies.values().next().is_some() || self.is_void(replies));
        if is_clear { Ok(()) } else { Err(self.ask(null)) }
    }

    /// Numbers that appends return are left unchecked only if they are the places at which reads show the elements.
    fn lengths_fit(&self, replies: &Replies<'_>) -> Result<(), ReadError> {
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

    fn ask(&self, Reply { call, row, said, .. }: &Reply<'_>) -> ReadError {
        let function = call.recorded().unwrap_or_default();
        question(self.source.name, row.line, function, &said.name, &said.value, Question::Result)
    }
}

/// Whether the name of the function, or of the field, says that the result is the previous value.
fn is_named_previous(replies: &Replies<'_>) -> bool {
    replies.all.iter().take(CONSTANT).any(|Reply { call, said, .. }| {
        call.recorded().is_some_and(gives_back)
            || plain(&said.name).starts_with("prev")
            || *said.name == *"before"
    })
}
