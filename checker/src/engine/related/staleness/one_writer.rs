//! regular and safe: registers that one process writes.
//!
//! # Algorithm
//! The `ok` writes to a key are in the writer's program order, so their starts and ends ascend. The writes before a read are a
//! prefix of them, and the writes that overlap it come next. To see whether one of these writes a value, we look up the places of
//! that value's writes. A write of unknown outcome has no end, so it overlaps every read that ends after its start. It is always
//! best to assume that all such writes happened, because they never make a read wrong.
//!
//! ```text
//! writer   ├W(1)┤    ├───W(2)───┤
//! reader                ├──┤             regular: 1 or 2; safe: any value
//! reader                            ├──┤     2
//! ```
//!
//! safe: a read that overlaps a write may return any value that is written at some time, or the initial one.
//!
//! # Complexity
//! O(n log n).
//!
//! # Reference
//! Lamport: On Interprocess Communication, Distributed Computing 1, 1986.

use super::{may_write, reads};
use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::evidence::{OneStep, Witness};
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome, ProcessId, Value};
use crate::model::Model;
use crate::sort;
use rustc_hash::FxHashMap;

/// The writes to a key, in program order.
#[derive(Default)]
struct Writes {
    certain: Vec<OpId>,
    /// The first write of unknown outcome, and its place in program order.
    unknown: Option<(OpId, usize)>,
}

/// The writes of a value, in program order.
#[derive(Default)]
struct OfValue {
    /// Places among the key's certain writes.
    places: Vec<u32>,
    /// The first of unknown outcome, and its place in program order.
    unknown: Option<(OpId, usize)>,
}

/// Everything that is written.
struct Book<'a> {
    history: &'a History,
    keys: FxHashMap<KeyId, Writes>,
    values: FxHashMap<(KeyId, Value), OfValue>,
}

/// Checks a history in which each key has one writer.
pub(crate) fn decide(scope: Scope<'_>) -> Finding {
    let history = scope.history;
    let book = Book::of(scope);
    let mut reads_from = Vec::new();
    let mut set_aside = 0;
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        // For each key how many of the process's own writes came before.
        let mut own: FxHashMap<KeyId, usize> = FxHashMap::default();
        for (place, &op) in history.program_order(process).iter().enumerate() {
            let key = history.micros(op).next().and_then(MicroOp::key);
            let Some(key) = key.filter(|_| scope.keeps(op)) else { continue };
            if history.function(op) == Function::Cas {
                set_aside += usize::from(history.outcome(op) == Outcome::Ok);
            } else if may_write(history, op) {
                *own.entry(key).or_default() += usize::from(history.outcome(op) == Outcome::Ok);
            } else if reads(history, op) {
                let own = own.get(&key).copied().unwrap_or(0);
                match book.source(scope.model, op, place, key, own) {
                    Ok(source) => reads_from.push((op, source)),
                    Err((kind, with)) => return Finding::one_step(kind, op, with),
                }
            }
        }
    }
    sort::by_key(&mut reads_from, |(read, _)| read);
    let mut finding = Finding::holds(Witness::ReadsFrom(reads_from));
    finding.notes = match set_aside {
        0 => Vec::new(),
        1 => vec!["1 mismatched cas was set aside: regular and safe are about reads and writes".into()],
        some => {
            vec![format!("{some} mismatched cas were set aside: regular and safe are about reads and writes")]
        }
    };
    finding
}

impl<'a> Book<'a> {
    fn of(scope: Scope<'a>) -> Self {
        let history = scope.history;
        let mut book = Self { history, keys: FxHashMap::default(), values: FxHashMap::default() };
        for process in (0..history.process_count()).map(ProcessId::from_index) {
            let all = history.program_order(process).iter().enumerate();
            for (place, &op) in all.filter(|(_, op)| scope.keeps(**op)) {
                let Some(value) = history.effect(op).left else { continue };
                let Some(key) = history.micro(op).key() else { continue };
                let writes = book.keys.entry(key).or_default();
                let of_value = book.values.entry((key, value)).or_default();
                if history.outcome(op) == Outcome::Ok {
                    of_value.places.push(writes.certain.len() as u32);
                    writes.certain.push(op);
                } else {
                    writes.unknown.get_or_insert((op, place));
                    of_value.unknown.get_or_insert((op, place));
                }
            }
        }
        book
    }

    /// What a read, at a place in its program order, may read from, or the rule that it breaks; `own`: how many of its
    /// process's own writes to the key came before.
    fn source(
        &self,
        model: Model,
        read: OpId,
        read_place: usize,
        key: KeyId,
        own: usize,
    ) -> Result<Option<OpId>, (OneStep, Vec<OpId>)> {
        let history = self.history;
        let value = history.micro(read).value;
        let initial = value == history.initial(key);
        let (no_writes, no_value) = (Writes::default(), OfValue::default());
        let writes = self.keys.get(&key).unwrap_or(&no_writes);
        let of_value = self.values.get(&(key, value)).unwrap_or(&no_value);
        let (begin, end) = (history.start(read), history.end(read));
        // Writes up to `before` are before the read, those up to `until` are not after it.
        let writer = writes.certain.first().copied().or(writes.unknown.map(|unknown| unknown.0));
        let is_own = writer.is_some_and(|write| history.process(write) == history.process(read));
        let before = match is_own {
            true => own,
            false => writes.certain.partition_point(|&write| history.end(write) < begin),
        };
        let until = match is_own {
            true => before,
            false => writes.certain.partition_point(|&write| history.start(write) <= end),
        };
        // The write had begun when the read ended, and does not follow the read in the same process.
        let is_open = |unknown: Option<(OpId, usize)>| {
            let begun = |&(write, place): &(OpId, usize)| {
                history.start(write) <= end && (!is_own || place < read_place)
            };
            unknown.filter(begun).map(|unknown| unknown.0)
        };
        let first = of_value.places.partition_point(|&place| (place as usize) + 1 < before);
        let place = of_value.places.get(first).map(|&place| place as usize).filter(|&place| place < until);
        if let Some(place) = place {
            return Ok(Some(writes.certain[place]));
        }
        if let Some(write) = is_open(of_value.unknown) {
            return Ok(Some(write));
        }
        if initial && before == 0 {
            return Ok(None);
        }
        let certain = of_value.places.first().map(|&place| writes.certain[place as usize]);
        let anybody = certain.or(of_value.unknown.map(|unknown| unknown.0));
        let overlapped = before < until || is_open(writes.unknown).is_some();
        if anybody.is_none() && !initial {
            return Err((OneStep::ThinAir, Vec::new()));
        }
        if model == Model::Safe && overlapped {
            return Ok(anybody);
        }
        let in_the_past = of_value.places.first().is_some_and(|&place| (place as usize) < until);
        match before.checked_sub(1) {
            Some(last) if in_the_past || initial => Err((OneStep::Outdated, vec![writes.certain[last]])),
            _ => Err((OneStep::FutureRead, anybody.into_iter().collect())),
        }
    }
}
