//! Finds out whether files that were checked apart are one history: one has read a value that only another wrote.

use crate::batch::{Position, read_again};
use crate::inputs::{Input, Timer};
use crate::progress::Meter;
use crate::report::{CheckResult, EXPLAINED, VerdictKind};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use tribunal_checker::history::{Datum, Function, History, OpId, Value};
use tribunal_formats::ReadOptions;

/// At most this many values are traced, in this many files of this many bytes together.
const VALUES: usize = 256;
const FILES: usize = 64;
const BYTES: u64 = 256 << 20;

/// The keys and values of counterexamples that nobody wrote in their own files. Only the first violated files
/// count, because threads decide whether the later ones have counterexamples.
#[derive(Default)]
pub(super) struct Unwritten(Mutex<BTreeMap<(Position, PathBuf), Vec<KeyAndValue>>>);

type KeyAndValue = (Datum, Datum);

impl Unwritten {
    /// Takes in the results of a file.
    pub(super) fn add(&self, position: Position, file: &Path, history: &History, results: &[CheckResult]) {
        let is_violated = |result: &&CheckResult| result.status.kind() == VerdictKind::Violated;
        let Some(result) =
            results.iter().find(is_violated).filter(|result| file == Path::new(&result.history))
        else {
            return;
        };

        let shown = result.explanation.iter().flat_map(|explanation| explanation.operations.iter().copied());
        let read = shown.chain(history.ops()).take(VALUES).flat_map(|op| accesses(history, op, true));
        let read = read.filter_map(|(key, value)| history.values().get(key).zip(history.values().get(value)));
        let mut values: Vec<(Datum, Datum)> =
            read.flat_map(elements).filter(|read| read.1 != Datum::Null).take(VALUES).collect();

        let own = written(history, values.iter());
        values.retain(|read| {
            !own.contains(read) && history.values().find(&read.1) != Some(history.default_initial())
        });

        let mut files = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        files.insert((position, file.into()), values);
        if files.len() > EXPLAINED {
            files.pop_last();
        }
    }

    /// Takes the least values, each with the first file that has read it.
    fn take_readers(&self) -> BTreeMap<KeyAndValue, PathBuf> {
        let files = std::mem::take(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner));
        let mut readers = BTreeMap::new();
        for ((_, file), values) in files {
            for value in values {
                readers.entry(value).or_insert_with(|| file.clone());
            }
        }
        readers.into_iter().take(VALUES).collect()
    }

    /// The advice to join the inputs, if one of them wrote such a value.
    pub(super) fn advice(
        &self,
        inputs: impl Iterator<Item = Input>,
        options: &ReadOptions,
        timer: &Timer,
    ) -> Option<String> {
        let all = self.take_readers();
        if all.is_empty() {
            return None;
        }

        let mut bytes = 0;
        let files = inputs.filter_map(|input| input.file().zip(input.length()));
        let others = files.filter(|(file, _)| all.values().any(|reader| reader != file)).take(FILES);
        for (file, length) in others {
            bytes += length;
            (bytes <= BYTES).then_some(())?;

            let mut found = None;
            _ = read_again(&file, options, (timer, &Meter::default()), &mut |read| {
                found = read
                    .content
                    .ok()
                    .and_then(|(history, _)| written(&history, all.keys()).into_iter().min());
                ControlFlow::Break(())
            });
            if let Some(value) = found {
                let (reader, writer) = (all[&value].display(), file.display());
                return Some(format!(
                    "{reader} has read a value that only {writer} wrote; if the files are one history, add --join"
                ));
            }
        }
        None
    }
}

/// Those of these keys and values that a history writes.
fn written<'v>(
    history: &History,
    wanted: impl Iterator<Item = &'v (Datum, Datum)>,
) -> HashSet<(Datum, Datum)> {
    let find = |datum| history.values().find(datum);
    let mut wanted: HashMap<_, _> =
        wanted.filter_map(|pair| Some((find(&pair.0).zip(find(&pair.1))?, pair))).collect();

    let writes = history.ops().flat_map(|op| accesses(history, op, false));
    writes.filter_map(|write| wanted.remove(&write)).cloned().collect()
}

/// The keys and values that an operation reads, or those that it writes. The amount of an increment is no value.
fn accesses(history: &History, op: OpId, reads: bool) -> impl Iterator<Item = (Value, Value)> {
    let call = history
        .call_values(op)
        .map(|[_, key, argument, result]| (key, if reads { result } else { argument }));
    let steps = history.micros(op).filter(move |step| {
        !matches!(step.function, Function::Call | Function::Inc) && step.function.returns_value() == reads
    });
    steps.filter_map(|step| Some((history.key_name(step.key()?), step.value))).chain(call)
}

/// The elements of a list that was read, or else the value itself.
fn elements((key, value): (Datum, Datum)) -> impl Iterator<Item = (Datum, Datum)> {
    let elements = if let Datum::List(elements) = value { elements } else { vec![value] };
    elements.into_iter().map(move |element| (key.clone(), element))
}
