//! What the reads of a bank return: an integer for each account. Rows, pairs and wrapped objects need a rule with `take`.

use crate::assumption::{Assumption, AssumptionKind};
use crate::error::{ErrorKind, FormatError, shorten};
use crate::mapping::{Effect, Hint, Rule, Test};
use crate::names::{Member, Verb};
use crate::usage::apply::{by_key, inside, key_name};
use crate::usage::{Record, keys};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Function, Outcome};

/// The accounts that transfers name.
pub(in crate::language::usage) type Accounts = BTreeSet<Box<str>>;

pub(in crate::language::usage) fn accounts(rows: &[Record]) -> Accounts {
    let transfers =
        rows.iter().filter(|row| row.function() == Some("transfer")).filter_map(|row| row.get(Member::Value));
    transfers
        .flat_map(|value| ["from", "to"].map(|end| inside(value, Some(end))))
        .flatten()
        .map(key_name)
        .collect()
}

/// The reads of all accounts whose results are not balances yet.
fn odd_reads(rows: &[Record]) -> impl Iterator<Item = (&Record, &Datum)> {
    reads(rows)
        .filter(|(_, result)| matches!(result, Datum::List(_) | Datum::Map(_)) && !are_balances(result))
}

/// The first read, if none returns anything like an account.
fn read_of_no_account<'r>(rows: &'r [Record], accounts: &Accounts) -> Option<(&'r Record, &'r Datum)> {
    let is_other = |name: &str| !accounts.contains(name) && !name.bytes().any(|byte| byte.is_ascii_digit());
    let has_none = |result: &Datum| matches!(result, Datum::Map(fields) if !fields.is_empty() && fields.iter().all(|field| is_other(&field.0)));
    reads(rows).next().filter(|_| reads(rows).all(|read| has_none(read.1)))
}

/// The successful reads with their results.
fn reads(rows: &[Record]) -> impl Iterator<Item = (&Record, &Datum)> {
    let is_read = |row: &&Record| {
        row.verb() == Some(Verb::Is(Function::Read))
            && row.outcome() == Some(Outcome::Ok)
            && !keys::has_steps(row)
    };
    rows.iter()
        .filter(is_read)
        .filter_map(|row| Some((row, row.some(Member::Result).or(row.some(Member::Value))?)))
}

/// Whether a value has an amount for each account, by its name or its number. Jepsen records null for a row that is missing.
pub(in crate::language::usage) fn are_balances(value: &Datum) -> bool {
    let is_amount = |value: &Datum| matches!(value, Datum::Int(_) | Datum::Null);
    match value {
        Datum::Map(accounts) => accounts.iter().all(|account| is_amount(&account.1)),
        Datum::List(amounts) => amounts.iter().all(is_amount),
        _ => false,
    }
}

/// The rules for the results that hold their balances in only one way.
pub(in crate::language::usage) fn infer(rows: &[Record], accounts: &Accounts) -> Assumption {
    let only = |(row, result)| {
        <[Effect; 1]>::try_from(ways(result, accounts)).ok().map(|[then]| (Record::function(row), then))
    };
    let found: BTreeSet<_> = odd_reads(rows).filter_map(only).collect();
    Assumption::of_rules(
        AssumptionKind::Layout,
        found.into_iter().map(|(function, then)| rule(function, then)),
    )
}

/// Makes sure that all reads return balances.
///
/// # Errors
/// If one does not. The error has a rule for each way to find them in it.
pub(in crate::language::usage) fn confirm(
    rows: &[Record],
    accounts: &Accounts,
    file: &str,
) -> Result<(), FormatError> {
    let Some((row, result)) = odd_reads(rows).next().or_else(|| read_of_no_account(rows, accounts)) else {
        return Ok(());
    };
    let ways: Vec<Hint> = ways(result, accounts)
        .into_iter()
        .map(|then| Hint::rule("these are the balances", rule(row.recorded(), then)))
        .collect();
    let help = match &ways[..] {
        [] if are_balances(result) => {
            "no transfer has such an account; record the balance of each, and not their total"
        }
        [] => {
            "record whole amounts, such as cents; a rule with `take` finds them in rows or in a nested object"
        }
        _ => "",
    };
    let found = format!("`{}`", shorten(&result.to_string()));
    let error =
        FormatError::new(file, row.line, 0, "", "the balances of a bank: an integer for each account");
    Err(FormatError { found, ..error }.kind(ErrorKind::Unexplained).help(help).hints(ways))
}

fn rule(function: Option<&str>, then: Effect) -> Rule {
    Rule { when: vec![("f".into(), Test::is(Datum::text(function.unwrap_or_default())))], then }
}

/// The ways to take balances from a result.
fn ways(result: &Datum, accounts: &Accounts) -> Vec<Effect> {
    let Datum::Map(fields) = result else { return of_rows(result, accounts) };
    let mut ways = Vec::new();
    for (name, value) in fields {
        let inner = if are_balances(value) { vec![Effect::default()] } else { of_rows(value, accounts) };
        ways.extend(inner.into_iter().map(|then| Effect { take: Some(name.clone()), ..then }));
    }
    ways
}

/// The pairs of columns that may be the account and its balance.
fn of_rows(rows: &Datum, accounts: &Accounts) -> Vec<Effect> {
    let names: Vec<Box<str>> = match inside(rows, Some("0")) {
        Some(Datum::Map(fields)) => fields.iter().map(|field| field.0.clone()).collect(),
        Some(Datum::List(items)) => (0..items.len()).map(|at| at.to_string().into()).collect(),
        _ => return Vec::new(),
    };
    let names = &names[..names.len().min(COLUMNS)];

    // The accounts are the column that has most of those which transfers name.
    let mut found = Vec::new();
    for (key, value) in names
        .iter()
        .flat_map(|key| names.iter().map(move |value| (key, value)))
        .filter(|(key, value)| key != value)
    {
        let columns = [key.clone(), value.clone()];
        if let Some(Datum::Map(balances)) = by_key(rows, &columns).filter(are_balances) {
            found.push((balances.iter().filter(|balance| accounts.contains(&balance.0)).count(), columns));
        }
    }
    let most = found.iter().map(|found| found.0).max().unwrap_or(0).max(1);
    found
        .into_iter()
        .filter(|found| found.0 == most)
        .map(|(_, columns)| Effect { columns: Some(columns), ..Effect::default() })
        .collect()
}

/// At most this many columns of a row are tried.
const COLUMNS: usize = 8;
