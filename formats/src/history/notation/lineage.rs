//! Figures of replicas in which a write names the versions that it follows.
//!
//! ```text
//! L1: W1(x1)            R1(x1)
//! L2:        W2(x1;x2)          R1(x2)
//! ```
//!
//! `W2(x1;x2)` is process 2's write of x2 at a replica that has applied x1. In `W2(x1|x2)` the replica has not. Both are rewritten with
//! `WS(…)`, which is all that [`super::replica`] knows.

use super::item::{Item, What};
use super::replica::version;
use super::row::Row;
use crate::error::FormatError;
use crate::recording::Source;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function};

/// A read or a write of a version.
struct Access {
    is_write: bool,
    version: String,
    follows: Vec<String>,
    concurrent: Vec<String>,
}

impl Access {
    fn of(item: &Item) -> Option<Self> {
        let What::Operation(operation) = &item.what else { return None };
        let (Datum::Text(text), None) = (&operation.object, &operation.value) else { return None };

        let (concurrent, chain) = text.rsplit_once('|').unwrap_or(("", text));
        let mut follows = versions(chain)?;
        let version = follows.pop()?;
        let concurrent = versions(concurrent)?;

        let is_write = operation.function == Function::Write;
        (is_write || operation.function == Function::Read).then_some(Self {
            is_write,
            version,
            follows,
            concurrent,
        })
    }
}

fn versions(text: &str) -> Option<Vec<String>> {
    let names = text.split([';', '|']).map(str::trim).filter(|name| !name.is_empty());
    names.map(|name| version(name).map(|_| name.to_owned())).collect()
}

/// Puts before each access the versions that its replica must have applied.
pub(super) fn expand(rows: &mut [Row], source: &Source<'_>) -> Result<(), FormatError> {
    let has_write_sets = rows.iter().any(Row::has_applied);
    let accesses =
        rows.iter().filter(|row| row.may_be_replica()).flat_map(|row| &row.items).filter_map(Access::of);
    let parents: BTreeMap<String, Vec<String>> =
        accesses.filter(|access| access.is_write).map(|write| (write.version, write.follows)).collect();
    if parents.is_empty() && !has_write_sets {
        return Ok(());
    }

    for row in rows.iter_mut().filter(|row| row.may_be_replica()) {
        let mut applied: BTreeSet<String> = BTreeSet::new();
        for mut item in std::mem::take(&mut row.items) {
            applied.extend(item.versions().map(str::to_owned));

            if let Some(Access { is_write, version, mut follows, concurrent }) = Access::of(&item) {
                // Without write sets, only the read itself shows that its version has arrived.
                if !is_write && !has_write_sets && parents.contains_key(&version) {
                    follows.push(version.clone());
                }
                let arrived = apply(&follows, &parents, &mut applied);
                if let Some(other) = concurrent.iter().find(|other| applied.contains(*other)) {
                    return Err(row.wrong(
                        source,
                        &item,
                        format!("`;`, because this replica has applied {other}"),
                    ));
                }

                row.items.push(Item { what: What::Applied(arrived), unknown: false, ..item });
                item.operations_mut()[0].object = Datum::text(&version);
                applied.extend(is_write.then_some(version));
            }
            row.items.push(item);
        }
    }
    Ok(())
}

/// Applies some versions and all that they follow. Returns those that are new, oldest first.
fn apply(
    versions: &[String],
    parents: &BTreeMap<String, Vec<String>>,
    applied: &mut BTreeSet<String>,
) -> Vec<String> {
    let mut arrived = Vec::new();
    let mut stack: Vec<(&String, bool)> = versions.iter().rev().map(|version| (version, false)).collect();

    while let Some((version, has_parents)) = stack.pop() {
        if has_parents {
            arrived.push(version.clone());
        } else if applied.insert(version.clone()) {
            stack.push((version, true));
            stack.extend(parents.get(version).into_iter().flatten().rev().map(|parent| (parent, false)));
        }
    }
    arrived
}
