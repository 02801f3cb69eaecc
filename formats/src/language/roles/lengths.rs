//! Compares an unused field with the lengths that a list, a string, a queue or a stack can have had.
//!
//! These data types have no place for a length, so no reading can try it. But the length after an operation
//! counts all changes that ended before it began, and none that began after it ended. An append also has a
//! length of its own, and the place at which reads show its element. Positions, which are smaller by 1, fit too.
//!
//! # Complexity
//! O(n log n), and one pass over the last list that was read from each key.

use super::column::{Column, Context};
use crate::words::unused::{names_length, own_name};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;
use tribunal_history::history::{Datum, Function, OpId, Outcome, Value};

/// What a field has to do with lengths.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Lengths {
    Unrelated,
    Right,
    /// It looks like a length, and this operation has a wrong one.
    Wrong(OpId),
}

/// Without a name that says so, it takes this many numbers to look like lengths.
const FEWEST: usize = 3;

pub(crate) fn compare(field: &Column, is_result: bool, context: &Context<'_>) -> Lengths {
    let history = context.history;
    let mut lengths = Vec::new();
    for (op, value) in field.values().filter(|cell| context.is_ok(cell.0)) {
        match value {
            Datum::Int(length) if direction(op, context).is_some() => lengths.push((op, *length)),
            Datum::Int(_) if history.function(op).returns_value() => {}
            _ => return Lengths::Unrelated,
        }
    }
    // Go writes a zero where it has nothing to say.
    let adds = |op| direction(op, context) == Some(1);
    if lengths.iter().all(|&(op, length)| adds(op) || length == 0) {
        lengths.retain(|&(op, _)| adds(op));
    }
    let is_own_size = |&(op, length): &(OpId, i64)| Some(length) == bytes(op, context);
    // One number on all of many operations is a setting or a count of rows.
    let is_constant = lengths.len() >= FEWEST && lengths.iter().all(|length| length.1 == lengths[0].1);
    if lengths.is_empty()
        || is_constant && !names_length(&field.name)
        || lengths.iter().all(is_own_size) && !history.has(Function::Append)
    {
        return Lengths::Unrelated;
    }

    let has_lists = history.ops().any(|op| reads_list(op, context));
    let may_be_bytes = history.has(Function::Append) && !has_lists;
    let by_count = Changes::of(context, false);
    let by_bytes = if may_be_bytes { Some(Changes::of(context, true)) } else { None };
    let scales =
        [(&by_count, 0), (&by_count, 1)].into_iter().chain(by_bytes.iter().map(|changes| (changes, 0)));
    let wrong = scales.map(|(changes, shift)| changes.wrong(&lengths, shift, context));
    let wrong = wrong.min_by_key(Vec::len).unwrap_or_default();
    let Some(&first) = wrong.first() else { return Lengths::Right };

    // The size of a message soon exceeds the number of all operations.
    let is_large =
        |&(_, length): &(OpId, i64)| usize::try_from(length).is_ok_and(|length| length > history.len());
    let is_of_messages = own_name(&field.name).to_lowercase().ends_with("size")
        && 2 * wrong.len() > lengths.len()
        && lengths.iter().any(is_large);
    let is_named = is_result || names_length(&field.name);
    let looks_like_lengths = if is_named {
        !is_of_messages && !lengths.iter().all(is_own_size)
    } else {
        lengths.len() >= FEWEST && FEWEST * wrong.len() <= lengths.len() && !field.is_on_reads(context)
    };
    if looks_like_lengths { Lengths::Wrong(first) } else { Lengths::Unrelated }
}

/// 1 if an operation may add to its object, and -1 if it may take from it.
fn direction(op: OpId, context: &Context<'_>) -> Option<i64> {
    use Function::{Append, Dequeue, Enqueue, Insert, Poll, Pop, Push};
    match context.history.function(op) {
        Append | Enqueue | Push | Insert => Some(1),
        Dequeue | Pop | Poll => Some(-1),
        _ => None,
    }
}

fn reads_list(op: OpId, context: &Context<'_>) -> bool {
    let (history, value) = (context.history, context.value(op));
    history.function(op) == Function::Read && value.is_known() && history.values().is_list(value)
}

fn bytes(op: OpId, context: &Context<'_>) -> Option<i64> {
    context.history.values().with_text(context.value(op), <[u8]>::len)?.try_into().ok()
}

/// A sum over the changes up to each time.
#[derive(Default)]
struct Sums(Vec<(i64, i64)>);

impl Sums {
    fn accumulate(&mut self) {
        self.0.sort_by_rank();
        let mut sum = 0;
        for (_, amount) in &mut self.0 {
            sum += *amount;
            *amount = sum;
        }
    }

    fn until(&self, time: i64) -> i64 {
        self.0[..self.0.partition_point(|change| change.0 <= time)].last().map_or(0, |change| change.1)
    }
}

/// The changes of one object: those that may have happened by their starts, the certain ones by their ends.
#[derive(Default)]
struct Object {
    may_add: Sums,
    added: Sums,
    may_take: Sums,
    taken: Sums,
    /// The length after each element that the last read has once.
    places: FxHashMap<Datum, Option<i64>>,
}

struct Changes {
    objects: FxHashMap<Option<Value>, Object>,
    counts_bytes: bool,
}

impl Changes {
    fn of(context: &Context<'_>, counts_bytes: bool) -> Self {
        let history = context.history;
        let mut changes = Self { objects: FxHashMap::default(), counts_bytes };
        let mut last_reads = FxHashMap::default();

        for op in context.by_start().filter(|&op| history.outcome(op) != Outcome::Fail) {
            let amount = changes.amount(op, context);
            if reads_list(op, context) {
                last_reads.insert(context.object(op), context.value(op));
            }
            let object = changes.objects.entry(context.object(op)).or_default();
            let (possible, certain) = match direction(op, context) {
                Some(1) => (&mut object.may_add, &mut object.added),
                Some(_) => (&mut object.may_take, &mut object.taken),
                None => continue,
            };
            let [start, end] = interval(op, context);
            possible.0.push((start, amount));
            if context.is_ok(op) && context.value(op).is_known() {
                certain.0.push((end, amount));
            }
        }

        for (name, object) in &mut changes.objects {
            for sums in [&mut object.may_add, &mut object.added, &mut object.may_take, &mut object.taken] {
                sums.accumulate();
            }
            let list = last_reads.get(name).and_then(|&list| history.values().get(list));
            let Some(Datum::List(elements)) = list else { continue };
            for (length, element) in (1..).zip(elements) {
                object.places.entry(element).and_modify(|twice| *twice = None).or_insert(Some(length));
            }
        }
        changes
    }

    /// By how much an operation changes the length.
    fn amount(&self, op: OpId, context: &Context<'_>) -> i64 {
        match direction(op, context) {
            Some(-1) if context.is_ok(op) && context.value(op) == Value::NULL => 0,
            Some(_) if context.history.answer(op) == Some(false) => 0,
            Some(_) if self.counts_bytes => bytes(op, context).unwrap_or(1),
            _ => 1,
        }
    }

    /// The operations whose numbers are no possible lengths, once `shift` is added to them.
    fn wrong(&self, lengths: &[(OpId, i64)], shift: i64, context: &Context<'_>) -> Vec<OpId> {
        let mut appended = FxHashSet::default();
        let mut is_possible = |op: OpId, length: i64| {
            let object = &self.objects[&context.object(op)];
            let [start, end] = interval(op, context);
            let before = start.saturating_sub(1);
            let own = self.amount(op, context);
            let (adds, takes) = if direction(op, context) == Some(1) { (own, 0) } else { (0, own) };

            let least = (object.added.until(before) - object.may_take.until(end)).max(-takes) + adds;
            let most = object.may_add.until(end) - object.taken.until(before) - takes;
            if context.history.function(op) != Function::Append {
                return (least.max(adds)..=most).contains(&length);
            }

            let element = context.history.values().get(context.value(op));
            let place = element.and_then(|element| *object.places.get(&element)?);
            let is_new = own == 0 || appended.insert((context.object(op), length));
            is_new && place.map_or((least..=most).contains(&length), |place| place == length)
        };
        let wrong = lengths.iter().filter(|&&(op, length)| !is_possible(op, length.saturating_add(shift)));
        wrong.map(|&(op, _)| op).collect()
    }
}

/// Without times, all operations overlap.
fn interval(op: OpId, context: &Context<'_>) -> [i64; 2] {
    let history = context.history;
    if history.is_timed() { [history.start(op), history.end(op)] } else { [0, 0] }
}
