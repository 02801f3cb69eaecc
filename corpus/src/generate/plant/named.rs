//! A wrong answer to a named call.
//!
//! No state returns a value that nobody put in, or a negative count. A type that answers only yes or no has no such answer. For
//! such a type, a call moves to a key of its own, with an answer that the initial state does not give. Nothing else changes that
//! key, so no order can explain the answer.

use super::Site;
use crate::generate::draft::Called;
use tribunal_checker::history::{Datum, Outcome};
use tribunal_checker::spec::named::Returns;

pub(super) fn thin_air(site: &mut Site<'_>) -> Option<Vec<usize>> {
    let ((definition, untouched), nobodys) = (site.draft.named.clone()?, Datum::text("nobody's"));
    let in_place = |called: &Called| {
        let result = match called.call.returns {
            Returns::Value => nobodys.clone(),
            Returns::List | Returns::Set => Datum::List(vec![nobodys.clone()]),
            Returns::Versioned => Datum::List(vec![nobodys.clone(), Datum::Null]),
            // A sum may be negative.
            Returns::Number if !called.call.looks() => return None,
            Returns::Number | Returns::DoneOrNumber => Datum::Int(-1),
            _ => return None,
        };
        Some(Called { result: Some(result), ..called.clone() })
    };
    let apart = |called: &Called| {
        let (Called { call, argument, .. }, yes) = (called, Datum::Bool(true));
        let is_wrong = !definition.is_whole
            && called.result == Some(Datum::Bool(false))
            && untouched.call(call, 0, &nobodys, argument, Some(&yes)).is_empty();
        is_wrong.then(|| Called { key: nobodys.clone(), result: Some(yes), ..called.clone() })
    };
    let find = |wrong: &dyn Fn(&Called) -> Option<Called>| {
        let mut answered = site.candidates().filter(|&op| site.row(op).outcome == Outcome::Ok);
        answered.find_map(|op| Some((op, wrong(&site.draft.calls[op])?)))
    };
    let (op, wrong) = find(&in_place).or_else(|| find(&apart))?;
    site.draft.calls[op] = wrong;
    Some(vec![op])
}
