//! The predecessors of each item, as vectors of counters that can grow and be rolled back.
//!
//! # Problem
//! Which items must precede an item in every legal order, given the order of the steps taken so far?
//!
//! # Algorithm
//! The predecessors of an item are closed under the order of the chains, so they are a vector: how many items of each chain. The
//! growth of a counter propagates along the chain, from a write to its readers, and along derived edges: (1) a write to the key
//! that precedes a reader precedes the reader's source; (2) if a write precedes another write to the key, its readers precede
//! that write too. In each chain only the last such write matters. An edge that the vectors imply is not kept. The log of growths
//! is both the queue of growths that are still to be propagated and the undo log.
//!
//! ```text
//! (1)  W(x)2 before R(x)1   gives   W(x)2 → W(x)1
//! (2)  W(x)1 before W(x)2   gives   R(x)1 → W(x)2
//! ```
//!
//! # Why it is correct
//! Each rule holds in every legal order that begins with the steps taken. Counters that the steps taken already satisfy add
//! nothing new, so they may be left too low. It is a contradiction if an item that was not taken must come before a step that was
//! taken.
//!
//! # Complexity
//! O(n · k) memory for k chains; each growth costs O(1 + edges) and a search among the chain's writes to the key.
//!
//! # References
//! Manovit & Hangal, HPCA 2006 (TSOtool); Biswas & Enea, OOPSLA 2019.

use super::problem::{Known, Lists, NOTHING, START};
use super::writes::Writes;
use crate::limits::{Meter, Stop};

/// No edge.
const END: u32 = u32::MAX;

/// No legal order exists that begins with the steps taken.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Contradiction;

/// A counter before it grew.
#[derive(Clone, Copy, Debug)]
struct Growth {
    counter: u32,
    before: u32,
}

/// A derived precedence, in the list of those from one item.
#[derive(Clone, Copy, Debug)]
struct Edge {
    from: u32,
    to: u32,
    next: u32,
}

/// A moment to come back to.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Mark {
    growths: usize,
    edges: usize,
}

#[derive(Debug)]
pub(crate) struct Order<'a> {
    pub known: &'a Known,
    pub width: usize,
    /// For each item its chain.
    pub chain: Vec<u32>,
    /// For each item and chain how many items must come before.
    pub(crate) vectors: Vec<u32>,
    /// How many items of each chain have been taken.
    pub taken: Vec<u32>,
    /// Whether the vector of an item includes the vectors of its predecessors.
    pub(crate) ready: Vec<bool>,
    pub writes: Writes,
    /// For each access, the accesses that read from it.
    pub readers: Lists,
    /// For each item the latest of its edges.
    pub(crate) first_edge: Vec<u32>,
    edges: Vec<Edge>,
    growths: Vec<Growth>,
    /// How many growths have been propagated.
    drawn: usize,
    /// The bytes charged for growths and edges.
    charged: usize,
}

impl<'a> Order<'a> {
    /// Vectors that hold nothing yet.
    pub(crate) fn new(known: &'a Known) -> Self {
        let (items, width) = (known.len(), known.width());
        let mut chain = vec![0; items];
        for (of, range) in (0..).zip(known.chains.windows(2)) {
            chain[range[0] as usize..range[1] as usize].fill(of);
        }
        let reading = (0..).zip(&known.accesses).filter(|(_, access)| access.source < START);
        Self {
            known,
            width,
            vectors: vec![0; items * width],
            taken: vec![0; width],
            ready: vec![false; items],
            writes: Writes::new(known, &chain),
            readers: Lists::new(known.accesses.len(), reading.map(|(index, access)| (access.source, index))),
            first_edge: vec![END; items],
            edges: Vec::new(),
            growths: Vec::new(),
            drawn: 0,
            charged: 0,
            chain,
        }
    }

    /// The bytes that an order takes at the start.
    pub(crate) fn bytes(known: &Known) -> usize {
        let (items, accesses) = (known.len(), known.accesses.len());
        (items * (known.width() + 4) + 6 * accesses) * size_of::<u32>()
    }

    /// Counts the memory that has grown.
    pub(crate) fn charge(&mut self, meter: &Meter) -> Result<(), Stop> {
        let bytes = self.growths.capacity() * size_of::<Growth>() + self.edges.capacity() * size_of::<Edge>();
        if bytes > self.charged {
            meter.charge(bytes - std::mem::replace(&mut self.charged, bytes))?;
        }
        Ok(())
    }

    /// Refunds the memory that was charged.
    pub(crate) fn refund(&self, meter: &Meter) {
        meter.refund(self.charged);
    }

    /// How many items of each chain must come before the item.
    #[inline]
    pub(crate) fn before(&self, item: u32) -> &[u32] {
        &self.vectors[item as usize * self.width..][..self.width]
    }

    /// The place of an item in its chain.
    #[inline]
    pub(crate) fn place(&self, item: u32) -> u32 {
        item - self.known.chains[self.chain[item as usize] as usize]
    }

    #[inline]
    fn is_taken(&self, item: u32) -> bool {
        self.place(item) < self.taken[self.chain[item as usize] as usize]
    }

    /// Whether the first item is known to precede the second.
    #[inline]
    pub(crate) fn precedes(&self, from: u32, to: u32) -> bool {
        self.before(to)[self.chain[from as usize] as usize] > self.place(from)
    }

    pub(crate) fn mark(&self) -> Mark {
        Mark { growths: self.growths.len(), edges: self.edges.len() }
    }

    /// Goes back to a moment at which all growths were propagated.
    pub(crate) fn undo(&mut self, to: Mark) {
        for growth in self.growths.drain(to.growths..).rev() {
            self.vectors[growth.counter as usize] = growth.before;
        }
        self.drawn = to.growths;
        for edge in self.edges.drain(to.edges..).rev() {
            self.first_edge[edge.from as usize] = edge.next;
        }
    }

    /// Makes everything derived so far final.
    pub(crate) fn keep(&mut self) {
        self.growths.clear();
        self.drawn = 0;
    }

    /// The first item comes before the second.
    pub(crate) fn add_edge(&mut self, from: u32, to: u32) -> Result<(), Contradiction> {
        if self.is_taken(from) || self.precedes(from, to) {
            return Ok(());
        }
        self.edges.push(Edge { from, to, next: self.first_edge[from as usize] });
        self.first_edge[from as usize] = self.edges.len() as u32 - 1;
        self.follow(from, to)
    }

    /// The first item and all its predecessors precede the second.
    fn follow(&mut self, from: u32, to: u32) -> Result<(), Contradiction> {
        self.raise(to, self.chain[from as usize], self.place(from) + 1)?;
        if self.ready[from as usize] {
            for chain in 0..self.width {
                let (count, known) = (self.before(from)[chain], self.before(to)[chain]);
                if count > known {
                    self.raise(to, chain as u32, count)?;
                }
            }
        }
        Ok(())
    }

    /// Follows the edges of an item whose vector has just been made.
    pub(crate) fn follow_edges(&mut self, item: u32) -> Result<(), Contradiction> {
        let mut edge = self.first_edge[item as usize];
        while let Some(&Edge { to, next, .. }) = self.edges.get(edge as usize) {
            self.follow(item, to)?;
            edge = next;
        }
        Ok(())
    }

    /// Records that `count` items of the chain come before the item.
    #[inline]
    fn raise(&mut self, item: u32, chain: u32, count: u32) -> Result<(), Contradiction> {
        let counter = item as usize * self.width + chain as usize;
        let before = self.vectors[counter];
        if count <= before || count <= self.taken[chain as usize] {
            return Ok(());
        }
        if self.is_taken(item) || chain == self.chain[item as usize] && count > self.place(item) {
            return Err(Contradiction);
        }
        self.vectors[counter] = count;
        if self.ready[item as usize] {
            self.growths.push(Growth { counter: counter as u32, before });
        }
        Ok(())
    }

    /// Propagates all growths.
    pub(crate) fn close(&mut self) -> Result<(), Contradiction> {
        while let Some(&Growth { counter, before }) = self.growths.get(self.drawn) {
            self.drawn += 1;
            let (item, chain) = (counter / self.width as u32, counter % self.width as u32);
            let count = self.vectors[counter as usize];
            let next = item + 1;
            if next < self.known.chains[self.chain[item as usize] as usize + 1] && self.ready[next as usize] {
                self.raise(next, chain, count)?;
            }
            let mut edge = self.first_edge[item as usize];
            while let Some(&Edge { to, next, .. }) = self.edges.get(edge as usize) {
                self.raise(to, chain, count)?;
                edge = next;
            }
            for access in self.known.of(item) {
                for reader in self.readers.range(access as u32) {
                    let reader = self.known.accesses[self.readers.at(reader) as usize].item;
                    if self.ready[reader as usize] {
                        self.raise(reader, chain, count)?;
                    }
                }
            }
            self.derive(item, chain, before, count)?;
        }
        Ok(())
    }

    /// Applies the rules to an item and the chain's writes at these places, which have come to precede it.
    #[inline]
    pub(crate) fn derive(
        &mut self,
        item: u32,
        chain: u32,
        from: u32,
        until: u32,
    ) -> Result<(), Contradiction> {
        let from = from.max(self.taken[chain as usize]);
        if from >= until {
            return Ok(());
        }
        for index in self.known.of(item) {
            let access = self.known.accesses[index];
            let Some(write) = self.writes.last(access.key, chain, from, until) else { continue };
            let writer = self.known.accesses[write as usize].item;
            if access.source == START {
                return Err(Contradiction);
            }
            // Rule 1.
            if access.source != NOTHING && access.source != write {
                self.add_edge(writer, self.known.accesses[access.source as usize].item)?;
            }
            // Rule 2.
            if access.writes {
                for reader in self.readers.range(write) {
                    let reader = self.known.accesses[self.readers.at(reader) as usize].item;
                    if reader != item {
                        self.add_edge(reader, item)?;
                    }
                }
            }
        }
        Ok(())
    }
}
