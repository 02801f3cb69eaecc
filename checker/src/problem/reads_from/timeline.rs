//! The operations in the order in which they probably happened, as a graph.
//!
//! Operations that concern each other are close on a timeline. So a procedure that follows its edges pays for the clients that
//! were active at that time, whereas a vector clock has a counter for every process name that was ever used.
//!
//! A *place* is an index into the timeline. A *version* is the place of a write, or a number beyond all places for the initial
//! value of a key.

use super::{INITIAL, Kind, NONE, Registers, UNKNOWN};
use crate::history::OpId;
use tribunal_base::csr::Csr;
use tribunal_base::threads;

/// An operation on a timeline.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    pub(crate) node: u32,
    pub(crate) key: u32,
    pub(crate) kind: Kind,
    /// The place of its predecessor in program order, or [`NONE`].
    pub(crate) previous: u32,
    /// The place of its other predecessor, or [`NONE`]: the write that it read, or the release that it synchronised with.
    pub(crate) cause: u32,
    /// The version that it read, or [`NONE`].
    pub(crate) source: u32,
}

impl Step {
    #[inline]
    pub(crate) fn predecessors(&self) -> impl Iterator<Item = u32> + use<> {
        [self.previous, self.cause].into_iter().filter(|&place| place != NONE)
    }
}

/// Steps in an order that extends program order. A read with several possible sources has none here.
#[derive(Debug)]
pub(crate) struct Timeline {
    pub(crate) steps: Vec<Step>,
    /// The place of each node.
    pub(crate) places: Vec<u32>,
    /// Whether every step comes after its cause. Otherwise the predecessors have a cycle.
    pub(crate) is_acyclic: bool,
    /// By version: its first reader, and the next write to its key.
    first_reader: Vec<u32>,
    next_write: Vec<u32>,
    /// By place: the next reader of the same version.
    next_reader: Vec<u32>,
    /// By place: the writes that its recorded version puts just before it.
    older_versions: Option<Csr>,
}

impl Timeline {
    /// The bytes for each operation, with those of a procedure that walks the timeline.
    pub(crate) const BYTES: usize = 64;

    /// The timeline of program order and reads-from. It follows `likely`, except that a write is moved before its readers.
    pub(crate) fn causal(registers: &Registers, likely: &[u32]) -> Self {
        let (order, places, is_acyclic) = causes_first(registers, likely);
        let place = |node: u32| if node < UNKNOWN { places[node as usize] } else { NONE };
        let link = |at: usize| {
            let node = order[at];
            (node, place(registers.chains.previous(node)), place(registers.source(node)))
        };

        let steps = steps(registers, &places, order.len(), link);
        Self { is_acyclic, ..Self::of_steps(steps, places, registers) }
    }

    /// The timeline of another order. Each link has a node and the places of its two predecessors, which come before it.
    pub(crate) fn linked(registers: &Registers, places: Vec<u32>, links: &[(u32, u32, u32)]) -> Self {
        Self::of_steps(steps(registers, &places, links.len(), |at| links[at]), places, registers)
    }

    fn of_steps(steps: Vec<Step>, places: Vec<u32>, registers: &Registers) -> Self {
        let keys = registers.keys;
        let backwards = || (0..steps.len() as u32).zip(&steps).rev();
        let readers = || {
            let mut first = vec![NONE; steps.len() + keys];
            let mut next = vec![NONE; steps.len()];
            for (place, step) in backwards().filter(|(_, step)| step.source != NONE) {
                next[place as usize] = std::mem::replace(&mut first[step.source as usize], place);
            }
            (first, next)
        };
        let writes = || {
            let mut next = vec![NONE; steps.len() + keys];
            for (place, step) in backwards().filter(|(_, step)| step.kind.writes()) {
                next[place as usize] = std::mem::replace(&mut next[steps.len() + step.key as usize], place);
            }
            next
        };

        let ((first_reader, next_reader), next_write) = threads::join_for(steps.len(), readers, writes);
        let mut pairs = registers.version_order();
        pairs.iter_mut().for_each(|pair| *pair = (places[pair.0 as usize], places[pair.1 as usize]));
        let older_versions = if pairs.is_empty() { None } else { Some(Csr::incoming(steps.len(), &pairs)) };
        Self { steps, places, is_acyclic: true, first_reader, next_write, next_reader, older_versions }
    }

    /// The number of places.
    #[inline]
    pub(crate) fn len(&self) -> u32 {
        self.steps.len() as u32
    }

    /// The versions of the initial values, key by key.
    pub(crate) fn initial_versions(&self) -> std::ops::Range<u32> {
        self.len()..self.next_write.len() as u32
    }

    #[inline]
    pub(crate) fn step(&self, place: u32) -> &Step {
        &self.steps[place as usize]
    }

    /// The key of a version.
    #[inline]
    pub(crate) fn key(&self, version: u32) -> u32 {
        self.steps.get(version as usize).map_or_else(|| version - self.len(), |step| step.key)
    }

    /// The first write to the key after a version, or [`NONE`].
    #[inline]
    pub(crate) fn next_write(&self, version: u32) -> u32 {
        self.next_write[version as usize]
    }

    /// The writes that must be arbitrated just before this one, because the store has given them lower versions.
    #[inline]
    pub(crate) fn older_versions(&self, place: u32) -> &[u32] {
        self.older_versions.as_ref().map_or(&[], |older| older.of(place))
    }

    /// The first reader of a version, or [`NONE`].
    #[inline]
    pub(crate) fn first_reader(&self, version: u32) -> u32 {
        self.first_reader[version as usize]
    }

    /// The readers of a version, ascending.
    #[inline]
    pub(crate) fn readers(&self, version: u32) -> impl Iterator<Item = u32> {
        self.readers_from(self.first_reader(version))
    }

    /// A reader, unless it is [`NONE`], and the later readers of its version.
    #[inline]
    pub(crate) fn readers_from(&self, mut reader: u32) -> impl Iterator<Item = u32> {
        std::iter::from_fn(move || {
            let next = *self.next_reader.get(reader as usize)?;
            Some(std::mem::replace(&mut reader, next))
        })
    }

    /// The operations at some places.
    pub(crate) fn ops(&self, registers: &Registers, places: &[u32]) -> Vec<OpId> {
        threads::tabulate(places.len(), |at| registers.op(self.step(places[at]).node))
    }
}

fn steps(
    registers: &Registers,
    places: &[u32],
    count: usize,
    link: impl Fn(usize) -> (u32, u32, u32) + Sync,
) -> Vec<Step> {
    threads::tabulate(count, |at| {
        let (node, previous, cause) = link(at);
        let key = registers.key(node);
        let source = match registers.source(node) {
            INITIAL => count as u32 + key,
            NONE | UNKNOWN => NONE,
            write => places[write as usize],
        };
        Step { node, key, kind: registers.kind(node), previous, cause, source }
    })
}

/// The nodes in the likely order, each after its predecessor in program order and after its source; the place of each node; and
/// whether that was possible. In a cycle, some read comes before its source.
fn causes_first(registers: &Registers, likely: &[u32]) -> (Vec<u32>, Vec<u32>, bool) {
    const WAITING: u32 = NONE - 1;

    let mut order = Vec::with_capacity(likely.len());
    let mut places = vec![NONE; likely.len()];
    let mut stack = Vec::new();
    let mut is_acyclic = true;

    for &goal in likely {
        stack.extend((places[goal as usize] == NONE).then_some(goal));
        while let Some(&node) = stack.last() {
            let source = if is_acyclic { registers.source(node) } else { NONE };
            let is_missing = |&cause: &u32| places.get(cause as usize).is_some_and(|&place| place >= WAITING);

            match [registers.chains.previous(node), source].into_iter().find(is_missing) {
                None => {
                    places[node as usize] = order.len() as u32;
                    order.push(node);
                    stack.pop();
                }
                Some(cause) if places[cause as usize] == NONE => {
                    places[node as usize] = WAITING;
                    stack.push(cause);
                }
                Some(_) => {
                    is_acyclic = false;
                    stack.drain(1..).for_each(|waiting| places[waiting as usize] = NONE);
                }
            }
        }
    }
    (order, places, is_acyclic)
}
