//! Lists and strings with append, replace and whole reads.
//!
//! # Problem
//! Appends, puts and reads of one list or string that starts empty. A piece is the argument of an append or put. In a string no
//! piece is a prefix of another, so a content splits into pieces in only one way. Pending changes may have happened or not. Is
//! there a view, and which?
//!
//! # Algorithm
//! The object is treated as a register whose values are the contents. A `put` writes a value. An append whose result was read is
//! a compare-and-set from the content without the piece to the content with it; the read shows both. An append that no read saw
//! is a write that is not read. [`Contents`] finds out which operation read which value. Then blocks and zones decide, as they do
//! for a [register](super::register). If a piece was appended more than once, [`schedule`] matches the appends to the places
//! where they were seen. If there are puts, all ways to do that are tried, if there are few ([`WAYS`]).
//!
//! ```text
//! append(a)       ├──┤                      as a register: a write of [a]
//! append(b)            ├──┤                 a compare-and-set from [a] to [a, b]
//! read = [a, b]             ├──┤            a read of [a, b]
//! ```
//!
//! # Why it is correct
//! **Soundness.** The pieces of a read's result show the last put before it and the appends since then, in order. So a put, the
//! appends that were read after it and their reads form a block without other changes in between, in the order of the contents.
//! (If an unseen append were between two of them, the reader of the later one would see it.) The first piece of a content comes
//! from a put if there is a put of that piece. The case where an append of it may have come before all puts is not covered.
//! **Completeness.** Blocks in an order that fits form a legal view. Changes that no read saw stand between blocks, and after
//! them a read can only read from a put. The block that begins without a put comes first, like the block of the initial value.
//!
//! Not covered: lists that are put as a whole, a piece that is put twice, an object that does not start empty.
//!
//! # Complexity
//! Time: O(n log n) for each way, plus the length of the distinct reads times log n. Memory: the longest read of each block.

mod contents;
mod schedule;
mod ways;

use super::register::{Cluster, Clusters, involved, view};
use super::stuck;
use super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::{Answer, Clue};
use crate::history::{Function, OpId, Value};
use crate::spec::{
    AppendList, AppendListOp, Decoder, Element, Object, Piece, RecordedSpec, Sequence, object_of,
};
use contents::{Contents, Elements, Pieces, Texts};
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_base::sort::Sort;
use ways::Ways;

/// The maximum number of ways to match equal appends that are tried.
const WAYS: usize = 4096;

/// The operations that change an object. Clusters are numbered from 1, as in a register.
#[derive(Default)]
struct Changes {
    clusters: Vec<Cluster>,
    /// Each item's cluster.
    of: Vec<u32>,
    elements: Vec<(Value, u32)>,
    texts: Vec<(Arc<str>, u32)>,
    /// The clusters that are puts, ascending.
    puts: Vec<u32>,
}

/// All changes that have the same piece.
#[derive(Clone, Default, Debug)]
struct Class {
    /// The put's cluster; 0 if there is no put.
    put: u32,
    appends: Vec<u32>,
}

/// The last piece that a read saw: the index of a block of contents, and of a piece in it; `None` if it saw nothing.
type Seen = Option<(usize, usize)>;

/// Decides a list or string; `None` where pieces cannot be told apart.
pub(super) fn decide(decoder: &mut Decoder<'_>, line: &Timeline) -> Option<Answer> {
    let object = line.op.first().and_then(|&op| object_of(decoder.history(), AppendList::KIND, op));
    let initial = AppendList::of_object(decoder.history(), object.unwrap_or(Object::Whole)).ok()?.initial;
    if initial != Sequence::default() {
        return None;
    }
    let mut changes = changes(decoder, line)?;
    let (mut elements, mut texts) =
        (std::mem::take(&mut changes.elements), std::mem::take(&mut changes.texts));
    match (elements.is_empty(), texts.is_empty()) {
        (false, false) => None,
        (true, false) => {
            let classes = classes(&mut texts, &changes, line)?;
            judge(decoder, line, &changes, &classes, Texts::new(texts)?)
        }
        (_, true) => {
            let classes = classes(&mut elements, &changes, line)?;
            judge(decoder, line, &changes, &classes, Elements::new(elements)?)
        }
    }
}

/// The changes; `None` where they do not fit, or replace a list.
fn changes(decoder: &mut Decoder<'_>, line: &Timeline) -> Option<Changes> {
    let mut changes =
        Changes { clusters: vec![Cluster::of(NONE)], of: vec![NONE; line.op.len()], ..Changes::default() };
    for (item, &op) in (0_u32..).zip(&line.op) {
        if decoder.history().function(op) == Function::Read {
            continue;
        }
        let cluster = changes.clusters.len() as u32;
        match AppendList::decode(decoder, op).ok()?.0 {
            AppendListOp::Append(Piece::Element(Element::Value(value))) => {
                changes.elements.push((value, cluster));
            }
            AppendListOp::Append(Piece::Text(text)) => changes.texts.push((text, cluster)),
            AppendListOp::Put(content) => {
                changes.texts.push((content.as_text()?.clone(), cluster));
                changes.puts.push(cluster);
            }
            _ => return None,
        }
        changes.of[item as usize] = cluster;
        changes.clusters.push(Cluster::of(item));
    }
    Some(changes)
}

/// Sorts the pieces, removes duplicates, and replaces the cluster of each piece by its class.
fn classes<K: Ord>(pieces: &mut Vec<(K, u32)>, changes: &Changes, line: &Timeline) -> Option<Vec<Class>> {
    let writer = |cluster: u32| changes.clusters[cluster as usize].writer as usize;
    let first_put = changes.puts.iter().map(|&put| line.ret[writer(put)]).min().unwrap_or(NONE);
    pieces.sort_unstable();
    let mut classes: Vec<Class> = Vec::with_capacity(pieces.len());
    let mut unique: Vec<(K, u32)> = Vec::with_capacity(pieces.len());
    for (piece, cluster) in pieces.drain(..) {
        if unique.last().is_none_or(|last| last.0 != piece) {
            unique.push((piece, classes.len() as u32));
            classes.push(Class::default());
        }
        let class = classes.last_mut()?;
        if changes.puts.binary_search(&cluster).is_err() {
            class.appends.push(cluster);
        } else if class.put == 0 {
            class.put = cluster;
        } else {
            return None;
        }
    }
    *pieces = unique;
    let early = |&append: &u32| line.call[writer(append)] <= first_put;
    let is_clear = |class: &Class| class.put == 0 || !class.appends.iter().any(early);
    classes.iter().all(is_clear).then_some(classes)
}

/// Finds out which change each read saw, and decides.
fn judge<P: Pieces>(
    decoder: &mut Decoder<'_>,
    line: &Timeline,
    changes: &Changes,
    classes: &[Class],
    pieces: P,
) -> Option<Answer> {
    let mut contents = Contents::new(pieces, classes);
    let (mut free, mut reads) = (Vec::new(), Vec::new());
    let mut known: FxHashMap<Value, Seen> = FxHashMap::default();
    for (item, &op) in (0_u32..).zip(&line.op) {
        if decoder.history().function(op) != Function::Read {
            continue;
        }
        let Some(value) = decoder.result(op) else {
            AppendList::decode(decoder, op).ok()?;
            free.push(item);
            continue;
        };
        let seen = if let Some(&seen) = known.get(&value) {
            seen
        } else {
            AppendList::decode(decoder, op).ok()?;
            match contents.add(item, P::symbols(decoder, op, value)?) {
                Ok(seen) => *known.entry(value).or_insert(seen),
                Err(conflict) => return Some(refused(line, &conflict)),
            }
        };
        reads.push((item, seen));
    }
    let mut ways = match Ways::new(&contents, classes, WAYS) {
        Ok(ways) => ways,
        Err(conflict) => return Some(refused(line, &conflict)),
    };
    if let ([block], []) = (&contents.blocks[..], &changes.puts[..])
        && classes.iter().any(|class| class.appends.len() > 1)
    {
        let seen_at = schedule::earliest_deadline_first(line, changes, (classes, &block.pieces), &reads)?;
        match one_way(line, changes, &contents, &[seen_at], &reads, &free) {
            Ok(view) => return Some(Answer::Order(view)),
            // Any operation may have been the reason for a choice. If there are few ways, their conflicts name fewer.
            Err(conflict) if ways.is_none() => {
                let (stuck, all) = (line.op[last(line, &conflict) as usize], || line.op.clone());
                return Some(Answer::Conflict(Clue::Conflicting { stuck, conflict: all(), within: all() }));
            }
            Err(_) => {}
        }
    }
    let (ways, mut conflicts) = (ways.as_mut()?, Vec::new());
    while let Some(append) = ways.next() {
        match one_way(line, changes, &contents, &append, &reads, &free) {
            Ok(view) => return Some(Answer::Order(view)),
            Err(conflict) => conflicts.extend(conflict),
        }
    }
    conflicts.sort_by_rank();
    conflicts.dedup();
    Some(refused(line, &conflicts))
}

/// Decides once it is known which change was seen where. The error holds the items that conflict.
fn one_way<P: Pieces>(
    line: &Timeline,
    changes: &Changes,
    contents: &Contents<'_, P>,
    seen_at: &[Vec<u32>],
    reads: &[(u32, Seen)],
    free: &[u32],
) -> Result<Vec<OpId>, Vec<u32>> {
    let (mut clusters, mut of) = (changes.clusters.clone(), changes.of.clone());
    let mut witness = vec![NONE; clusters.len()];
    for (block, seen) in contents.blocks.iter().zip(seen_at) {
        let mut before = if block.is_put { NONE } else { 0 };
        for (&cluster, &item) in seen.iter().zip(&block.witness) {
            clusters[cluster as usize].from = before;
            witness[cluster as usize] = item;
            before = cluster;
        }
    }
    for &(item, seen) in reads {
        let index = seen.map_or(0, |(block, at)| seen_at[block][at]);
        of[item as usize] = index;
        let cluster = &mut clusters[index as usize];
        cluster.first_return = cluster.first_return.min(line.ret[item as usize]);
        cluster.last_call = line.call[item as usize];
        cluster.reads += 1;
    }
    let clusters = Clusters::of_known(clusters, of, free.to_vec(), line);
    match view(&clusters, line) {
        Ok(view) => Ok(line.ops(&line.with_free(view, free))),
        Err(conflict) => {
            let mut items = involved(line, &conflict);
            // The reads that saw the appends among these items show where those appends belong.
            let seen = |&item: &u32| witness.get(clusters.of[item as usize] as usize).copied();
            let witnesses: Vec<u32> = items.iter().filter_map(seen).filter(|&item| item != NONE).collect();
            items.extend(witnesses);
            Err(items)
        }
    }
}

/// The violation that these items show.
fn refused(line: &Timeline, conflict: &[u32]) -> Answer {
    stuck(line, last(line, conflict), conflict)
}

/// The item that returns last.
fn last(line: &Timeline, items: &[u32]) -> u32 {
    let returns = |item: &&u32| (!line.is_pending(**item)).then(|| line.ret[**item as usize]);
    items.iter().max_by_key(returns).copied().unwrap_or(0)
}
