//! What the values of a field already mean. A field may be used on some operations and left over on others, as a yes that a cas
//! needs and a delete does not. There it gets no opposite meaning.

use crate::mapping::{Effect, Mapping, Test};
use crate::names::Member;
use crate::words::answers::yes_or_no;
use tribunal_history::history::{Datum, Outcome};

/// Whether this value of a field says elsewhere in the recording that an operation took effect.
pub(crate) fn means_success(mapping: &Mapping, name: &str, value: &Datum) -> bool {
    let by_opposite = || match value {
        Datum::Bool(flag) => by_rules(mapping, name, &Datum::Bool(!flag)).map(|success| !success),
        _ => None,
    };
    let is_answer = matches!(mapping.member_of(name), Some(Member::Ok | Member::Result | Member::Outcome));

    by_rules(mapping, name, value).or_else(by_opposite).unwrap_or(is_answer && yes_or_no(value) == Some(true))
}

/// Whether the rules for this value all say success; `None` if they say nothing about it.
fn by_rules(mapping: &Mapping, name: &str, value: &Datum) -> Option<bool> {
    let tests_value = |(path, test): &(Box<str>, Test)| **path == *name && test.accepts(Some(value));
    let rules = mapping.rules.iter().filter(|rule| rule.when.iter().any(tests_value));
    rules.filter_map(|rule| says_success(&rule.then)).reduce(|all, one| all && one)
}

fn says_success(effect: &Effect) -> Option<bool> {
    let outcome = effect.outcome.filter(|&outcome| outcome != Outcome::Info.name());
    effect.ok.or(outcome.map(|outcome| outcome == Outcome::Ok.name()))
}
