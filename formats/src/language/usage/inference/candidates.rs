//! Which of the unused fields of a record are proposed for a standard field that it lacks, and in which order.

use crate::names::Member;
use crate::usage::apply::{inside, locate};
use crate::usage::zeros::reads;
use crate::usage::{Field, Record};
use rustc_hash::FxHashSet;
use std::cmp::Reverse;
use tribunal_history::history::Datum;

/// At most this many are proposed for one meaning, because each is tried.
pub(super) const MOST: usize = 16;

/// They are judged by this many records.
const SAMPLE: usize = 1 << 12;

/// The fields of `row`, the likeliest first. `later` are the records after it.
pub(super) fn ranked<'r>(
    role: &str,
    fields: impl Iterator<Item = &'r Field>,
    row: &Record,
    later: &[Record],
) -> Vec<&'r Field> {
    let rows = || [row].into_iter().chain(later).take(SAMPLE);
    let is_value = role == Member::Value.name();

    // Whether it varies, and how many of its values were both written and read.
    let fit = |said: &Field| {
        let cells = |of_reads: bool| -> FxHashSet<_> {
            let rows = rows().filter(|row| reads(row) == of_reads);
            rows.filter_map(|row| {
                Some((row.get(Member::Key).filter(|_| is_value), at_path(row, &said.name)?))
            })
            .collect()
        };
        let (read, written) = (cells(true), cells(false));
        let mut keys = FxHashSet::default();
        let varies = read.is_empty() && is_value || read.union(&written).any(|cell| !keys.insert(cell.0));
        (varies, if is_value { read.intersection(&written).count() } else { 0 })
    };
    let mut fields: Vec<_> = fields.map(|said| (fit(said), said)).collect();
    fields.sort_by_key(|field| Reverse(field.0));

    // If all operations on a key had one value, no read could be stale.
    let mut keys = FxHashSet::default();
    let mut updates = rows().filter(|row| !reads(row) && !matches!(row.event(), Some(Some(_))));
    if is_value
        && (fields.iter().any(|field| field.0.0) || updates.any(|row| !keys.insert(row.get(Member::Key))))
    {
        fields.retain(|field| field.0.0);
    }
    fields.into_iter().map(|field| field.1).take(MOST).collect()
}

/// A field, and those inside it under their paths. The parsers limit the depth of this recursion.
pub(super) fn with_inner(field: &Field) -> Vec<Field> {
    let mut all = vec![field.clone()];
    if let Datum::Map(fields) = &field.value {
        for (name, value) in fields.iter().take(MOST) {
            all.extend(with_inner(&Field::named(
                &format!("{}.{name}", &*field.name),
                value.clone(),
                field.at,
            )));
        }
    }
    all
}

fn at_path<'r>(row: &'r Record, path: &str) -> Option<&'r Datum> {
    let (at, rest) = locate(row, path)?;
    inside(&row.fields[at].value, rest)
}
