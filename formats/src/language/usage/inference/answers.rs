//! Infers the rules that say what statuses, errors and results mean. Each function here only looks at the records, and returns assumptions.
//!
//! | recorded | on | rule |
//! | --- | --- | --- |
//! | 412, `conflict` | a cas, put-if-absent, acquire, add, remove | `ok = false` |
//! | 404, nothing in any word | what reads or takes out | `result = "none"` |
//! | 5xx, `timeout` | any function | `outcome = "info"` |
//! | yes and no in any word, 1 and 0 | what may be refused | `ok` |
//! | values that were written | a write, a delete, a cas, a put-if-absent | `result = "previous"` |
//! | an object around the value | any function | `take` |
//!
//! What no rule explains is left over, and the [ledger](crate::ledger) decides about it.

mod nested;
pub(in crate::language::usage) mod old_values;
mod previous;
mod results;
mod statuses;

pub(in crate::language::usage) use crate::words::answers::{is_error, yes_or_no};
pub(in crate::language::usage) use nested::of_nested_previous;
pub(in crate::language::usage) use results::{of_error_words, of_results};
pub(in crate::language::usage) use statuses::{
    coded, of_outcomes, of_refusing_errors, of_refusing_words, of_unclear_statuses,
};

use crate::assumption::{Assumption, AssumptionKind};

use super::written::written;
use crate::error::{ErrorKind, FormatError, shorten};
use crate::language::risk::Risk;
use crate::usage::{Field, Op, Record};

use crate::mapping::{Effect, Hint, Mapping, Meaning, Rule, Test};
use crate::names::{Member, Verb, local};
use crate::words::answers::{Tells, tells};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::{Answer, answers};

/// A hint lists at most this many values.
const LISTED: usize = 8;

/// Whether a text describes the outcome of a call.
pub(in crate::language::usage) fn tells_of(text: &str) -> bool {
    tells(text).is_some()
}

/// Whether appends could have built a string, because one of the strings that were passed begins it.
pub(in crate::language::usage) fn is_built_of(value: &Datum, is_passed: &dyn Fn(&Datum) -> bool) -> bool {
    let Datum::Text(text) = value else { return false };
    tells(text).is_some()
        && text.char_indices().skip(1).take(64).any(|(at, _)| is_passed(&Datum::text(&text[..at])))
}

/// Rules as they are found. Those that differ only in a value become one, so their number does not grow with the history.
#[derive(Default)]
struct Rules<'r> {
    /// By function, outcome, field and effect. A rule without values is for any value, and comes last.
    found: BTreeMap<(bool, &'r str, &'static str, &'r str, Effect), BTreeSet<Datum>>,
}

impl<'r> Rules<'r> {
    /// Says what a field of a response means where it has this value, or any value.
    fn add(&mut self, row: &'r Record, field: &'r Field, value: Option<&Datum>, then: Effect) {
        let outcome = row.outcome().unwrap_or(Outcome::Ok).name();
        let key = (value.is_none(), row.function().unwrap_or_default(), outcome, &*field.name, then);
        let values = self.found.entry(key).or_default();
        values.extend(value.filter(|value| !values.contains(value)).cloned());
    }

    fn finish(self, kind: AssumptionKind) -> Assumption {
        let rule = |((_, function, outcome, field, then), values): (
            (bool, &str, &str, &str, Effect),
            BTreeSet<Datum>,
        )| {
            let mut when = vec![("f".into(), Test::is(Datum::text(function)))];
            if field != Member::Outcome.name() {
                when.push((Member::Outcome.name().into(), Test::is(Datum::text(outcome))));
            }
            when.push((
                field.into(),
                if values.is_empty() { Test::Present(true) } else { Test::OneOf(values) },
            ));
            Rule { when, then }
        };
        Assumption::of_rules(kind, self.found.into_iter().map(rule))
    }

    /// The same for the records whose function passes a test, in place of all that have its standard name.
    fn finish_for(self, functions: &Test, kind: AssumptionKind) -> Assumption {
        let mut assumption = self.finish(kind);
        for rule in &mut assumption.taken.mapping.rules {
            rule.when[0].1 = functions.clone();
        }
        assumption
    }
}

/// The recorded names of the functions of a history, each with its standard name.
struct Functions<'r>(BTreeSet<(&'r str, &'r str)>);

impl<'r> Functions<'r> {
    fn of(rows: &'r [Record], ops: &[Op]) -> Self {
        let calls = ops.iter().map(|op| &rows[op.call]);
        Self(calls.filter_map(|call| call.recorded().zip(call.function())).collect())
    }

    /// The test that only the functions with these recorded names pass. A test for `write` would also take
    /// the `getset` that has become a write.
    fn only(&self, names: &BTreeSet<&str>) -> Test {
        let others = || self.0.iter().filter(|(recorded, _)| !names.contains(recorded));
        if others().any(|(_, standard)| names.contains(standard)) {
            Test::NoneOf(others().map(|(recorded, _)| Datum::text(recorded)).collect())
        } else {
            Test::OneOf(names.iter().map(|name| Datum::text(name)).collect())
        }
    }
}

/// The doubt about results that inference has replaced. Whoever writes tribunal's header knows how to say
/// null, so these may be what a store has really returned.
pub(in crate::language::usage) fn as_recorded<'r>(
    replaced: impl IntoIterator<Item = (&'r Record, &'r Field)>,
) -> Option<Assumption> {
    let replaced: Vec<(&Record, &Field)> = replaced.into_iter().collect();
    let &(first, said) = replaced.first()?;
    let values: BTreeSet<&Datum> = replaced.iter().map(|(_, said)| &said.value).collect();
    let rule = |count: usize| {
        let listed = Test::OneOf(values.iter().take(count).map(|&value| value.clone()).collect());
        rule_for(replaced.iter().map(|&(row, _)| row), &said.name, listed, means(Meaning::Value))
    };

    let subject = format!("the result {}", shorten(&said.value.to_string()));
    let taken = Hint::new("it stands for something else", Mapping::default());
    let mut assumption = Assumption::about(AssumptionKind::ResultWord, subject, first.line, taken)
        .or(Hint::rule("it is the value as recorded", rule(LISTED)), Risk::MayHide)
        .by_default();
    if values.len() > LISTED {
        assumption.others[0].unabridged = Some(Mapping::of_rules([rule(usize::MAX)]).into());
    }
    Some(assumption)
}

/// A rule for the functions of some records. It has their recorded names, so that a user's mapping can have it too.
pub(in crate::language::usage) fn rule_for<'r>(
    rows: impl IntoIterator<Item = &'r Record>,
    path: &str,
    test: Test,
    then: Effect,
) -> Rule {
    let functions: BTreeSet<&str> = rows.into_iter().filter_map(Record::recorded).collect();
    let functions = Test::OneOf(functions.into_iter().map(Datum::text).collect());
    Rule { when: vec![(Member::F.name().into(), functions), (path.into(), test)], then }
}

pub(in crate::language::usage) fn outcome(outcome: Outcome) -> Effect {
    Effect { outcome: Some(outcome.name()), ..Effect::default() }
}

pub(in crate::language::usage) fn ok(yes: bool) -> Effect {
    Effect { ok: Some(yes), ..Effect::default() }
}

pub(in crate::language::usage) fn means(meaning: Meaning) -> Effect {
    Effect { result: Some(meaning), ..Effect::default() }
}

pub(in crate::language::usage) fn may(verb: Verb, answer: Answer) -> bool {
    answers(verb.function()).contains(&answer) && verb != Verb::Drain
}

/// The responses of operations with a known function: the invocation, the response, and the function.
pub(in crate::language::usage) fn responses<'r>(
    rows: &'r [Record],
    ops: &'r [Op],
) -> impl Iterator<Item = (&'r Record, &'r Record, Verb)> + Clone {
    ops.iter().filter_map(|op| {
        let call = &rows[op.call];
        let verb = if crate::usage::keys::has_steps(call) { Verb::Is(Function::Txn) } else { call.verb()? };
        Some((call, &rows[op.answer?], verb))
    })
}

/// The field with the result of a successful operation, if it has one.
pub(super) fn reply<'r>(call: &Record, row: &'r Record, verb: Verb) -> Option<&'r Field> {
    let function = verb.function();
    let (result, value) = (row.field(Member::Result), row.field(Member::Value));
    if row.outcome() != Some(Outcome::Ok) || row.meaning.is_some_and(|meaning| meaning != Meaning::Value) {
        return None;
    }
    match (result, value) {
        // Two results that differ are an error.
        (Some(result), Some(value))
            if function.returns_value() && ![&Datum::Null, &result.value].contains(&&value.value) =>
        {
            None
        }
        (Some(result), _) => Some(result),
        (None, value) if function.returns_value() => value,
        (None, Some(value)) if row.event().is_none() => {
            let is_answer = matches!(&value.value, Datum::Bool(_))
                || matches!(&value.value, Datum::Text(text) if tells_of(text));
            (function.is_sync() && is_answer).then_some(value)
        }
        // A response repeats the argument of its invocation, or says something else.
        (None, value) => {
            let differs =
                |value: &&Field| value.value != Datum::Null && Some(&value.value) != call.get(Member::Value);
            value.filter(differs).filter(|_| !matches!(function, Function::Txn | Function::Echo))
        }
    }
}

/// The rules for results that are objects, as the clients of databases return them. `initial` are values
/// although nobody wrote them.
pub(in crate::language::usage) fn of_objects(
    rows: &[Record],
    ops: &[Op],
    has_header: bool,
    initial: &[Datum],
) -> Vec<Assumption> {
    let replies =
        responses(rows, ops).filter_map(|(call, row, verb)| Some((row, reply(call, row, verb)?, verb)));
    let mut objects = replies.filter(|(_, field, _)| matches!(field.value, Datum::Map(_))).peekable();
    if objects.peek().is_none() {
        return Vec::new();
    }

    let known = written(rows, ops);
    let initial: BTreeSet<&Datum> = initial.iter().collect();
    let is_value = |value: &Datum| known.contains(value) || initial.contains(value);
    let mut replaced = Vec::new();
    let writes_objects = known.iter().any(|value| matches!(value, Datum::Map(_)));
    let stores_scalars = !writes_objects && responses(rows, ops).any(|(.., verb)| may(verb, Answer::Refused));
    let mut rules = Rules::default();
    for (row, field, verb) in
        objects.filter(|(_, field, verb)| !is_value(&field.value) && verb.function() != Function::Echo)
    {
        let Datum::Map(fields) = &field.value else { continue };
        let member = |names: &[&str]| {
            fields
                .iter()
                .find(|(name, _)| names.contains(&&*local(name).trim_start_matches('_').to_lowercase()))
        };
        // A struct whose fields are all omitted has neither a value nor a yes.
        let is_empty = fields.is_empty() && may(verb, Answer::Value) && stores_scalars;
        let is_nothing = is_empty
            || matches!(member(&["type"]), Some((_, Datum::Text(kind))) if tells(kind) == Some(Tells::Nothing))
            || matches!(member(&["found", "exists"]), Some((_, Datum::Bool(false))));
        let inner = member(&["value", "val", "v", "current", "actual", "previous", "prev", "existing"]);
        let done = member(&["ok", "success", "applied", "acquired", "swapped", "succeeded"]);

        match (inner, done.and_then(|done| yes_or_no(&done.1))) {
            _ if is_nothing && (may(verb, Answer::Value) || verb == Verb::Delete) => {
                rules.add(row, field, Some(&field.value), means(Meaning::None));
            }
            (Some((name, _)), _) if !writes_objects => {
                rules.add(row, field, None, Effect { take: Some(name.clone()), ..Effect::default() });
            }
            (None, Some(false)) if may(verb, Answer::Value) => {
                rules.add(row, field, Some(&field.value), means(Meaning::None));
            }
            (None, Some(yes)) if !may(verb, Answer::Value) && verb.function() != Function::Txn => {
                rules.add(row, field, Some(&field.value), ok(yes));
            }
            _ => continue,
        }
        if has_header && (may(verb, Answer::Value) || is_nothing && writes_objects) {
            replaced.push((row, field));
        }
    }
    [rules.finish(AssumptionKind::Layout)].into_iter().chain(as_recorded(replaced)).collect()
}

/// The rules for Redis' blocking pops, which return the name of the list with the value.
pub(in crate::language::usage) fn of_blocking_pops(rows: &[Record]) -> Assumption {
    let mut rules = Rules::default();
    let pops = |row: &&Record| {
        row.recorded().is_some_and(|name| ["blpop", "brpop"].iter().any(|pop| name.eq_ignore_ascii_case(pop)))
    };
    for row in rows.iter().filter(pops).filter(|row| row.outcome() == Some(Outcome::Ok)) {
        if let Some(field) = row.field(Member::Result).or(row.field(Member::Value))
            && matches!(&field.value, Datum::List(two) if two.len() == 2 && row.get(Member::Key) == two.first())
        {
            rules.add(row, field, None, Effect { take: Some("1".into()), ..Effect::default() });
        }
    }
    rules.finish(AssumptionKind::Layout)
}

/// The rules for functions such as `create` and `insert`, which fail where the key exists. One that says that it succeeded has written.
/// So has one that returned before any other update of its key began, if the store `begins_empty`.
///
/// # Errors
/// If two on one key say nothing about how they went.
pub(in crate::language::usage) fn of_creates(
    rows: &[Record],
    ops: &[Op],
    file: &str,
    begins_empty: bool,
) -> Result<Assumption, FormatError> {
    let creates = responses(rows, ops).filter(|&(call, row, verb)| {
        let is_named_so = call.recorded().and_then(Verb::called) == Some(Verb::PutIfAbsent);
        let has_answer = row.get(Member::Ok).or(row.some(Member::Result)).is_some() || row.meaning.is_some();
        verb == Verb::PutIfAbsent && !is_named_so && !has_answer && row.outcome() == Some(Outcome::Ok)
    });
    let rule = |function: &str| {
        let is = |name: &str, value| (name.into(), Test::is(Datum::text(value)));
        Rule {
            when: vec![is("f", function), is("outcome", "ok"), ("result".into(), Test::Present(false))],
            then: ok(true),
        }
    };

    let (mut functions, mut keys) = (BTreeSet::new(), BTreeSet::new());
    let mut silent = Vec::new();
    for (call, row, _) in creates {
        let function = call.recorded().unwrap_or_default();
        if row.get(Member::Outcome).or(row.get(Member::Type)).is_some() {
            functions.insert(function);
            continue;
        }

        silent.push(call);
        if !keys.insert(call.get(Member::Key))
            && Verb::called(function).is_none_or(|verb| verb.function() == Function::Insert)
        {
            let found = format!("a second `{function}` of a key");
            let error =
                FormatError::new(file, row.line, 0, &found, "an \"ok\" that says whether each one wrote");
            return Err(error.kind(ErrorKind::Unexplained).hints([Hint::rule("all did", rule(function))]));
        }
    }

    if begins_empty && come_first(&silent, rows) {
        functions.extend(silent.iter().filter_map(|create| create.recorded()));
    }
    Ok(Assumption::of_rules(AssumptionKind::ResultWord, functions.into_iter().map(rule)))
}

/// Whether each of these operations precedes all other updates of its key.
fn come_first(creates: &[&Record], rows: &[Record]) -> bool {
    let by_key: BTreeMap<_, _> = creates.iter().map(|&create| (create.get(Member::Key), create)).collect();
    let precedes =
        |create: &Record, other: &Record| match (create.some(Member::End), other.some(Member::Start)) {
            (Some(end), Some(start)) => end < start,
            _ => create.line < other.line && create.get(Member::Process) == other.get(Member::Process),
        };

    by_key.len() == creates.len()
        && rows.iter().all(|row| {
            let create = by_key.get(&row.get(Member::Key));
            create.is_none_or(|&create| {
                std::ptr::eq(create, row) || precedes(create, row) || crate::usage::zeros::reads(row)
            })
        })
}

/// Makes sure that removals return one value, and no list of the values that were put in one by one.
///
/// # Errors
/// If all return lists, and not only the rows of one column.
pub(in crate::language::usage) fn refuse_batches(
    rows: &[Record],
    ops: &[Op],
    file: &str,
) -> Result<(), FormatError> {
    let removals = responses(rows, ops)
        .filter(|(.., verb)| matches!(verb, Verb::Is(Function::Dequeue | Function::Pop | Function::Poll)));
    let mut results = removals.filter_map(|(call, row, verb)| Some((row, reply(call, row, verb)?)));
    let is_list = |value: &Datum| matches!(value, Datum::List(_));

    let batch =
        results.clone().find(|(_, field)| matches!(&field.value, Datum::List(items) if items.len() != 1));
    let Some((row, field)) = batch else { return Ok(()) };
    if !results.all(|(_, field)| is_list(&field.value) || field.value == Datum::Null)
        || written(rows, ops).into_iter().any(is_list)
    {
        return Ok(());
    }

    let when = vec![("f".into(), Test::is(Datum::text(row.recorded().unwrap_or_default())))];
    let rule = Rule { when, then: Effect { each: Some((*field.name).into()), ..Effect::default() } };

    let error = FormatError::new(
        file,
        row.line,
        0,
        &format!("`{}`", field.value),
        "one value, because no list was put in",
    );
    Err(error
        .kind(ErrorKind::Unexplained)
        .help("record each value of a batch as an operation")
        .hints([Hint::rule("it is a batch", rule)]))
}

pub(in crate::language::usage) fn quoted_numbers(
    rows: &[Record],
    ops: &[Op],
    has_header: bool,
    initial: &[Datum],
) -> Option<Assumption> {
    if !quotes_numbers(rows, ops) || initial.iter().any(|value| crate::usage::spelled_number(value).is_some())
    {
        return None;
    }

    let note = "numbers were written, and read back as strings: these count as the same, unless [read] has quoted_numbers = false";
    let (_, first, _) = responses(rows, ops)
        .find(|&(_, row, verb)| may(verb, Answer::Value) && crate::usage::zeros::result(row).is_some())?;
    Some(crate::numerals::assumption(first.line, has_header).noted(note))
}

/// Whether numbers were written, and all reads return them as strings.
fn quotes_numbers(rows: &[Record], ops: &[Op]) -> bool {
    let reads = responses(rows, ops)
        .filter(|&(_, row, verb)| may(verb, Answer::Value) && row.outcome() == Some(Outcome::Ok));
    let mut read =
        reads.filter_map(|(_, row, _)| row.some(Member::Result).or(row.some(Member::Value))).peekable();
    if read.peek().is_none() || !read.all(|value| crate::usage::spelled_number(value).is_some()) {
        return false;
    }
    let known = written(rows, ops);
    let counts = || rows.iter().any(|row| row.verb().map(Verb::function) == Some(Function::Inc));
    known.iter().all(|value| matches!(value, Datum::Int(_) | Datum::Float(_) | Datum::Null))
        && (!known.is_empty() || counts())
}
