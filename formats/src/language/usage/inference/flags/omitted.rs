//! Flags that have their standard meaning by now, and that some records lack or contradict.

use super::super::answers::{may, ok, outcome, reply, responses, rule_for};
use crate::assumption::{Assumption, AssumptionKind};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Test};
use crate::names::{Member, Verb};
use crate::roles::is_blank;
use crate::usage::zeros::{is_zero, reads, result};
use crate::usage::{Field, Op, Record};
use crate::words::fields::may_be_remark;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::Answer;

/// That an update without a flag succeeded, where others of its function say yes and none says no. Go's `omitempty` and protobuf's
/// JSON leave out every no.
pub(in crate::language::usage) fn omitted(rows: &[Record], ops: &[Op]) -> Vec<Assumption> {
    let updates = responses(rows, ops).filter(|&(_, row, verb)| {
        let may_be_refused = matches!(
            verb.function(),
            Function::Cas | Function::Acquire | Function::Inc | Function::Add | Function::Remove
        ) || may(verb, Answer::Refused);
        may_be_refused && verb != Verb::Delete && row.outcome() == Some(Outcome::Ok)
    });

    let mut flags: BTreeMap<&str, BTreeSet<Option<&str>>> = BTreeMap::new();
    for (_, row, verb) in updates.clone() {
        if let Some(flag) = row.field(Member::Ok).filter(|flag| is_true(flag))
            && (may(verb, Answer::Done) || !may_be_remark(&flag.name))
        {
            flags.entry(&flag.name).or_default().insert(row.recorded());
        }
    }
    flags.retain(|name, _| rows.iter().all(|row| row.named(name) != Some(&Datum::Bool(false))));

    let mut assumptions = Vec::new();
    for (name, functions) in flags {
        let is_silent = |row: &&Record| {
            functions.contains(&row.recorded()) && row.some(Member::Ok).is_none() && row.meaning.is_none()
        };
        let silent: Vec<&Record> = updates.clone().map(|(_, row, _)| row).filter(is_silent).collect();
        let Some(first) = silent.first() else { continue };

        // A table has null there, and a struct without its flag is an empty object.
        let test = first.named(name).cloned().map_or(Test::Present(false), Test::is);
        let hint = |case, is_done| {
            Hint::rule(case, rule_for(silent.iter().copied(), name, test.clone(), ok(is_done)))
        };

        let subject = format!("an update without {}", quoted(name));
        let assumption =
            Assumption::about(AssumptionKind::OmittedFlag, &subject, first.line, hint("it succeeded", true));
        let note = format!("treated {subject} as successful");
        assumptions.push(assumption.or(hint("it was refused", false), Risk::Both).noted(note).by_default());
    }
    assumptions.extend(without_token(rows, ops));
    assumptions
}

/// That an acquire with an empty result got its lock, where others return a token.
fn without_token(rows: &[Record], ops: &[Op]) -> Option<Assumption> {
    let granted = responses(rows, ops).filter(|&(_, row, verb)| {
        let is_silent = row.some(Member::Ok).is_none() && row.meaning.is_none();
        verb.function() == Function::Acquire && row.outcome() == Some(Outcome::Ok) && is_silent
    });
    let mut results = granted.clone().filter_map(|(call, row, verb)| reply(call, row, verb));
    let name = &*results.find(|result| !is_blank(&result.value) && result.value != Datum::Bool(true))?.name;
    let empty = granted.map(|(_, row, _)| row).filter(|row| row.named(name).is_none_or(is_blank));
    let first = empty.clone().next()?;

    let test = first.named(name).cloned().map_or(Test::Present(false), Test::is);
    let hint = |case, is_done| Hint::rule(case, rule_for(empty.clone(), name, test.clone(), ok(is_done)));
    let subject = format!("an acquire with nothing in {}", quoted(name));
    let assumption =
        Assumption::about(AssumptionKind::OmittedFlag, subject, first.line, hint("it succeeded", true));
    Some(assumption.or(hint("it was refused", false), Risk::MayAccuse).by_default())
}

/// Whether a yes was recorded in a form whose no is a zero.
fn is_true(flag: &Field) -> bool {
    flag.value == Datum::Bool(true)
        && matches!(flag.recorded.as_deref(), None | Some(Datum::Int(1) | Datum::Map(_)))
}

/// That the result of a read counts although the read says no, where others say yes. It may be a placeholder, such as -1.
pub(in crate::language::usage) fn contradicted(rows: &[Record]) -> Option<Assumption> {
    let saying =
        |yes| rows.iter().filter(move |row| row.get(Member::Ok) == Some(&Datum::Bool(yes)) && reads(row));
    let has_result = |row: &&Record| {
        row.outcome() == Some(Outcome::Ok) && result(row).is_some_and(|result| !is_zero(result))
    };
    let denied: Vec<&Record> = saying(false).filter(has_result).collect();
    let flag = saying(true).next().and(denied.first())?.field(Member::Ok)?;

    let no = Test::is(flag.recorded.as_deref().unwrap_or(&flag.value).clone());
    let hint = |case, then| Hint::rule(case, rule_for(denied.iter().copied(), &flag.name, no.clone(), then));
    let subject = format!("{} on a read", quoted(&flag.name));
    let taken = Assumption::about(
        AssumptionKind::Failure,
        subject,
        denied[0].line,
        hint("the result counts", ok(true)),
    );
    Some(taken.or(hint("the read failed", outcome(Outcome::Fail)), Risk::MayAccuse).by_default())
}
