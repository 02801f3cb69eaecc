//! Facts from a few operations alone, for a violation that no single order leads up to.

use crate::engine::{Options, Request, check};
use crate::history::{History, OpId, Value};
use crate::limits::Limits;
use crate::limits::Purpose;
use crate::model::Model;
use crate::spec::SpecKind;
use crate::verdict::Verdict;

/// Bytes for the tables of one search. They bound its work.
const TABLES: u64 = 1 << 20;

/// The `values` that `read` could have returned so that `part` satisfies the model. `part` is in ascending order. The result is
/// empty if the part is not violated as it is.
///
/// # Complexity
/// One bounded check of the part for each value.
#[must_use]
pub fn allowed(
    history: &History,
    (model, spec): (Model, SpecKind),
    part: &[OpId],
    read: OpId,
    values: &[Value],
) -> Vec<Value> {
    let limits = Limits { memory: Some(TABLES), ..Limits::default() };
    let options = Options { spec: Some(spec), limits, ..Options::default() };
    let verdict = |history: &History| {
        check(history, model, Request::new(&options, Purpose::ANSWER)).ok().map(|found| found.verdict)
    };
    let (Ok(read), part) = (part.binary_search(&read), history.subset(part, &[])) else { return Vec::new() };
    if !matches!(verdict(&part), Some(Verdict::Violated(_))) {
        return Vec::new();
    }
    let fits = |value: &Value| {
        matches!(verdict(&part.with_found(OpId::from_index(read), *value)), Some(Verdict::Consistent(_)))
    };
    values.iter().copied().filter(fits).collect()
}
