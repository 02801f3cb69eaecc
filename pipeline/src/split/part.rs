//! The facts of one part of a history.

use super::slice::{SliceWriter, SlicedCall, UniqueName};
use super::{Obstacle, WIDENED, objects};
use crate::qualify::ambiguous_reads::AmbiguousReads;
use crate::qualify::coverage;
use crate::qualify::lost_order::LostOrder;
use crate::qualify::written_values::WrittenValues;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use tribunal_checker::history::{Datum, History, HistoryField, KeyId, LockId, Outcome, ProcessId, Value};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_formats::columns::outline::{Inferences, digest};
use tribunal_report::{Record, VerdictKind, is_warning_of};

/// The result of a part, and what it rests on.
#[derive(Serialize, Deserialize, Debug)]
pub struct PartFacts {
    pub(super) record: Record,
    pub obstacle: Option<Obstacle>,
    /// How its times were read.
    pub(super) clock: String,
    pub(super) inferred: BTreeSet<String>,
    pub(super) has_doubts: bool,
    /// These three are counted only for a pass.
    pub(super) lost_order: LostOrder,
    pub(super) values: WrittenValues,
    pub(super) ambiguous_reads: AmbiguousReads,
}

impl PartFacts {
    /// `history` is `None` if the part could not be read. Its operations go to the `slicer`.
    pub fn new(mut record: Record, history: Option<&History>, model: Model, slicer: &mut Slicer<'_>) -> Self {
        let Inferences { applied, has_doubts } = history.map(Inferences::of).unwrap_or_default();
        let spec = record.spec.as_deref().and_then(SpecKind::from_name);

        let obstacle = match (history, spec, record.error_with_line()) {
            (_, _, Some(error)) => Some(Obstacle::total(format!("a part of it has an error ({error})"))),
            (Some(history), Some(spec), None) => match objects(history, spec) {
                Ok(objects) => {
                    slicer.add_operations(history, &objects);
                    obstacle_of_features(history)
                }
                Err(reason) => Some(Obstacle::total(reason)),
            },
            _ => Some(Obstacle::total("a part of it was not read to its end")),
        };
        let clock = history.map(|history| clock(history, model)).unwrap_or_default();

        let passed = history.filter(|_| record.verdict == VerdictKind::Consistent);
        let lost_order = passed.filter(|_| model.needs_times()).map(LostOrder::of).unwrap_or_default();
        let values = passed.map(WrittenValues::of).unwrap_or_default();
        let by_values = passed.filter(|history| AmbiguousReads::matter(history, model));
        let ambiguous_reads = by_values.map(AmbiguousReads::of).unwrap_or_default();
        // The sums decide whether the whole history has this warning, which shares its name with another.
        if let Some(counted) = values.warning() {
            record.warnings.retain(|warning| !is_warning_of(warning, &counted));
        }
        Self { record, obstacle, clock, inferred: applied, has_doubts, lost_order, values, ambiguous_reads }
    }
}

fn obstacle_of_features(history: &History) -> Option<Obstacle> {
    if history.allows_overlap() {
        Some(Obstacle::total("a client has several calls in flight"))
    } else if history.widened_by().is_some() {
        Some(Obstacle::total(WIDENED))
    } else if HistoryField::RankedVersions.is_in(history) || HistoryField::RankedFences.is_in(history) {
        // Each part has ranked its own, and has not seen whether the others have the same form.
        Some(Obstacle::total("its versions or fencing tokens are not plain integers"))
    } else if history.has_levels() {
        Some(Obstacle::to_a_pass("at a weaker level, the order of a client's calls joins its keys"))
    } else {
        None
    }
}

fn clock(history: &History, model: Model) -> String {
    let unit = (history.is_timed(), history.clock(), history.ticks_per_second());
    let lengths = (model.in_ticks(history), history.clock_error());
    format!("{unit:?} {lengths:?} {}", history.lacks_clients())
}

/// Cuts the operations of a part into slices of time.
pub struct Slicer<'a> {
    /// Where each slice but the first begins.
    borders: &'a [i64],
    /// If the part's times are the places of its events: the instant of each place in the whole history.
    instants: Option<&'a [i64]>,
    slices: Vec<SliceWriter>,
}

impl<'a> Slicer<'a> {
    pub fn new(borders: &'a [i64], instants: Option<&'a [i64]>) -> Self {
        Self { borders, instants, slices: vec![SliceWriter::default(); borders.len() + 1] }
    }

    /// Adds the digest of a name that must not occur again in the whole history.
    pub fn claim(&mut self, kind: UniqueName, digest: u64) {
        let slice = digest % self.slices.len() as u64;
        self.slices[slice as usize].name(kind, digest);
    }

    /// What the part has in each slice, for [`SliceFacts::new`](super::SliceFacts::new).
    pub fn finish(self) -> impl Iterator<Item = Vec<u8>> + use<> {
        self.slices.into_iter().map(SliceWriter::finish)
    }

    fn add_operations(&mut self, history: &History, objects: &[u32]) {
        self.claim_objects(history, objects);
        if !history.is_timed() {
            return;
        }

        let processes = (0..history.process_count()).map(ProcessId::from_index);
        let processes =
            Vec::from_iter(processes.map(|process| match datum(history, history.process_name(process)) {
                Datum::Int(number) => (number.cast_unsigned(), true),
                name => (digest(&name), false),
            }));
        for (op, &object) in history.ops().zip(objects) {
            let (process, is_numbered) = processes[history.process(op).index()];
            let outcome = history.outcome(op);
            let line = history.line(op);
            let start = self.instant(history.start(op));
            self.add_call(SlicedCall {
                start,
                end: if outcome == Outcome::Info { start } else { self.instant(history.end(op)) },
                line,
                // Each part numbers its made-up processes from 0.
                process: if history.lacks_clients() { line } else { process },
                object: object.into(),
                outcome,
                is_numbered,
                has_result: coverage::has_result(history, op),
                is_write: outcome == Outcome::Ok && coverage::changes(history, op),
                is_continued: false,
            });
        }
    }

    fn claim_objects(&mut self, history: &History, objects: &[u32]) {
        let keys = (0..history.key_count()).map(|key| history.key_name(KeyId::from_index(key)));
        let locks = (0..history.lock_count()).map(|lock| history.lock_name(LockId::from_index(lock)));
        let mut names = Vec::from_iter(keys.map(|key| digest(&datum(history, key))));
        // A lock is another object than the key of its name.
        names.extend(locks.map(|lock| digest(&Datum::List(vec![Datum::text("lock"), datum(history, lock)]))));

        // Options may name keys that have no operation here.
        let mut is_claimed = vec![false; names.len()];
        for &object in objects {
            if !std::mem::replace(&mut is_claimed[object as usize], true) {
                self.claim(UniqueName::Object, names[object as usize]);
            }
        }
    }

    fn instant(&self, time: i64) -> i64 {
        self.instants.map_or(time, |instants| instants[time as usize])
    }

    /// A call goes to each slice that it reaches into, so any two calls that share an instant meet.
    fn add_call(&mut self, call: SlicedCall) {
        let mut slice = self.borders.partition_point(|&border| border <= call.start);
        self.slices[slice].call(call);
        while self.borders.get(slice).is_some_and(|&border| border <= call.end) {
            slice += 1;
            self.slices[slice].call(SlicedCall { is_continued: true, ..call });
        }
    }
}

fn datum(history: &History, value: Value) -> Datum {
    history.values().get(value).unwrap_or(Datum::Null)
}
