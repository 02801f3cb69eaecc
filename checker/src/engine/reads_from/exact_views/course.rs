//! The operations in the order in which the pass takes them: writes by their starts, and reads by their ends.
//!
//! So each write that a real store could return to a read comes before that read. A *place* is an index in this order.

use crate::history::History;
use crate::problem::reads_from::{INITIAL, Moments, NONE, Registers, UNKNOWN};
use rustc_hash::FxHashMap;
use std::ops::Range;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;
use tribunal_base::threads;

#[derive(Clone, Copy)]
pub(super) struct Step {
    pub(super) node: u32,
    pub(super) client: u32,
    pub(super) key: u32,
    /// The place before it in program order, or [`NONE`].
    pub(super) previous: u32,
    /// The list of the possible sources of a read. A write has [`NONE`].
    list: u32,
    pub(super) is_unanswered: bool,
}

impl Step {
    pub(super) fn is_read(self) -> bool {
        self.list != NONE
    }
}

pub(super) struct Course {
    steps: Vec<Step>,
    /// Lists of places, ascending. [`INITIAL`] comes last.
    pub(super) lists: Csr,
    /// By client: the key and the place of each read, ascending.
    reads: Csr<(u32, u32)>,
    pub(super) keys: usize,
}

impl Course {
    pub(super) fn new(history: &History, registers: &Registers) -> Self {
        let order = order(history, registers);
        let mut places = vec![NONE; order.len()];
        (0..).zip(&order).for_each(|(place, &node)| places[node as usize] = place);
        let place_of = |node: u32| places.get(node as usize).copied().unwrap_or(node);

        // Reads share a list if they have the same class of sources, or the same known source.
        let (mut numbers, mut listed) = (FxHashMap::default(), Vec::new());
        let mut list_of = |read: u32| {
            let (source, class) = (registers.source(read), registers.sources.class_of(read));
            let next = numbers.len() as u32;
            *numbers.entry((source, class)).or_insert_with(|| {
                let known = [source];
                let sources = class.map_or(&known[..], |class| registers.sources.class(class));
                listed.extend(sources.iter().map(|&source| (next, place_of(source))));
                next
            })
        };
        let step = |&node: &u32| Step {
            node,
            client: registers.chains.process(registers.chains.of(node)).0,
            key: registers.key(node),
            previous: place_of(registers.previous(node)),
            list: if registers.kind(node).reads() { list_of(node) } else { NONE },
            is_unanswered: registers.is_unanswered(node),
        };
        let steps = Vec::from_iter(order.iter().map(step));
        listed.sort_by_rank();

        let reads = (0..).zip(&steps).filter(|(_, step)| step.is_read());
        let mut reads =
            Csr::new(history.process_count(), reads.map(|(place, step)| (step.client, (step.key, place))));
        (0..reads.rows() as u32).for_each(|client| reads.of_mut(client).sort_by_rank());
        Self { lists: Csr::outgoing(numbers.len(), &listed), steps, reads, keys: registers.keys }
    }

    pub(super) fn len(&self) -> u32 {
        self.steps.len() as u32
    }

    pub(super) fn clients(&self) -> usize {
        self.reads.rows()
    }

    #[inline]
    pub(super) fn step(&self, place: u32) -> Step {
        self.steps[place as usize]
    }

    /// Where the possible sources before a read are among the items of all lists.
    pub(super) fn span_before(&self, read: u32) -> Range<usize> {
        let list = self.step(read).list;
        let start = self.lists.range(list).start;
        start..start + self.lists.of(list).partition_point(|&write| write < read)
    }

    pub(super) fn writers_before(&self, read: u32) -> &[u32] {
        &self.lists.items()[self.span_before(read)]
    }

    pub(super) fn may_be_initial(&self, read: u32) -> bool {
        self.lists.of(self.step(read).list).last() == Some(&INITIAL)
    }

    /// The first read of a key by a client from some place on.
    pub(super) fn next_read(&self, client: u32, key: u32, from: u32) -> Option<u32> {
        let reads = self.reads.of(client);
        let next = reads.get(reads.partition_point(|&read| read < (key, from)));
        next.filter(|read| read.0 == key).map(|read| read.1)
    }

    /// The source of each node, if the reads have the sources at these places.
    pub(super) fn by_node(&self, source: impl Fn(u32) -> u32) -> Vec<u32> {
        let mut sources = vec![NONE; self.steps.len()];
        for (place, step) in (0..).zip(&self.steps).filter(|(_, step)| step.is_read()) {
            let source = source(place);
            sources[step.node as usize] = if source < UNKNOWN { self.step(source).node } else { source };
        }
        sources
    }
}

fn order(history: &History, registers: &Registers) -> Vec<u32> {
    if !history.is_timed() {
        return Moments::new(history, registers).order();
    }

    let mut moments: Vec<i64> = Vec::with_capacity(registers.len());
    for node in registers.nodes() {
        let (op, reads) = (registers.op(node), registers.kind(node).reads());
        let time = if reads { history.end(op) } else { history.start(op) };
        let previous = moments.get(registers.previous(node) as usize).copied().unwrap_or(i64::MIN);
        moments.push(previous.max(time.saturating_mul(2).saturating_add(reads.into())));
    }
    threads::order_of(&moments)
}
