//! The transitive closures of some acyclic graphs of one size. Edges can be added and taken back.
//!
//! The vertices of graph `g` are `g * size..(g + 1) * size`. Each vertex has a row of bits for the vertices before it.

use batsat::Lit;
use std::collections::VecDeque;

#[derive(Clone, Copy)]
struct Edge {
    from: u32,
    /// Its index among all edges.
    number: u32,
    /// What made it, unless it is permanent.
    cause: Option<Lit>,
}

/// A state to return to.
#[derive(Clone, Copy)]
pub(super) struct Mark {
    edges: usize,
    changes: usize,
}

pub(super) struct Closure {
    size: u32,
    words: usize,
    before: Vec<u64>,
    /// The bits of `before` that are reported when they are set.
    watched: Vec<u64>,
    incoming: Vec<Vec<Edge>>,
    outgoing: Vec<Vec<u32>>,
    edges: Vec<(u32, u32)>,
    /// Words of `before` with their old contents.
    changes: Vec<(usize, u64)>,
    /// The bits that the edge at hand adds to its target, by word.
    added: Vec<(usize, u64)>,
    stack: Vec<u32>,
    /// For paths: by vertex, the search that last reached it, and the next vertex with the cause of the edge to it.
    reached: Vec<(u64, u32, Option<Lit>)>,
    searches: u64,
    queue: VecDeque<(u32, u32, Option<Lit>)>,
    /// Words and edges that were looked at.
    pub(super) work: usize,
}

impl Closure {
    /// The bytes of graphs without edges.
    pub(super) fn bytes_for(graphs: usize, size: usize) -> usize {
        (graphs * size).saturating_mul(16 * size.div_ceil(64) + 192)
    }

    pub(super) fn new(graphs: usize, size: usize) -> Self {
        let (vertices, words) = (graphs * size, size.div_ceil(64));
        Self {
            size: size as u32,
            words,
            before: vec![0; vertices * words],
            watched: vec![0; vertices * words],
            incoming: vec![Vec::new(); vertices],
            outgoing: vec![Vec::new(); vertices],
            edges: Vec::new(),
            changes: Vec::new(),
            added: Vec::new(),
            stack: Vec::new(),
            reached: vec![(0, 0, None); vertices],
            searches: 0,
            queue: VecDeque::new(),
            work: vertices * (words + 8),
        }
    }

    /// The bytes that edges take.
    pub(super) fn grown_bytes(&self) -> usize {
        16 * self.changes.capacity() + 32 * self.edges.capacity()
    }

    /// The word of a row that has a vertex, and its bit there.
    #[inline]
    fn column(&self, vertex: u32) -> (usize, u64) {
        let column = vertex % self.size;
        (column as usize / 64, 1 << (column % 64))
    }

    #[inline]
    pub(super) fn reaches(&self, from: u32, to: u32) -> bool {
        let (word, bit) = self.column(from);
        self.before[to as usize * self.words + word] & bit != 0
    }

    pub(super) fn watch(&mut self, from: u32, to: u32) {
        let (word, bit) = self.column(from);
        self.watched[to as usize * self.words + word] |= bit;
    }

    pub(super) fn edge_count(&self) -> u32 {
        self.edges.len() as u32
    }

    /// Adds an edge that closes no cycle. Appends the watched pairs that it connects to `connected`.
    pub(super) fn add(&mut self, from: u32, to: u32, cause: Option<Lit>, connected: &mut Vec<(u32, u32)>) {
        if self.reaches(from, to) {
            return;
        }
        let number = self.edge_count();
        self.incoming[to as usize].push(Edge { from, number, cause });
        self.outgoing[from as usize].push(to);
        self.edges.push((from, to));

        let (own_word, own_bit) = self.column(from);
        self.added.clear();
        for word in 0..self.words {
            let bits =
                self.before[from as usize * self.words + word] | if word == own_word { own_bit } else { 0 };
            let new = bits & !self.before[to as usize * self.words + word];
            self.added.extend((new != 0).then_some((word, new)));
        }

        let first_vertex = from - from % self.size;
        self.stack.push(to);
        while let Some(vertex) = self.stack.pop() {
            let row = vertex as usize * self.words;
            if self.before[row + own_word] & own_bit != 0 {
                continue;
            }

            for &(word, bits) in &self.added {
                let old = self.before[row + word];
                if bits & !old == 0 {
                    continue;
                }
                self.before[row + word] |= bits;
                self.changes.extend(cause.map(|_| (row + word, old)));

                let mut watched = bits & !old & self.watched[row + word];
                while watched != 0 {
                    connected.push((first_vertex + 64 * word as u32 + watched.trailing_zeros(), vertex));
                    watched &= watched - 1;
                }
            }

            let lacks = |&&next: &&u32| self.before[next as usize * self.words + own_word] & own_bit == 0;
            self.stack.extend(self.outgoing[vertex as usize].iter().filter(lacks));
            self.work += 1 + self.added.len() / 2;
        }
    }

    pub(super) fn mark(&self) -> Mark {
        Mark { edges: self.edges.len(), changes: self.changes.len() }
    }

    pub(super) fn undo(&mut self, mark: Mark) {
        for (word, old) in self.changes.drain(mark.changes..).rev() {
            self.before[word] = old;
        }
        for (from, to) in self.edges.drain(mark.edges..) {
            self.outgoing[from as usize].pop();
            self.incoming[to as usize].pop();
        }
    }

    /// Appends the causes of a path among the first `edges` edges. Of all such paths it has the fewest.
    pub(super) fn path(&mut self, from: u32, to: u32, edges: u32, causes: &mut Vec<Lit>) {
        let (word, bit) = self.column(from);
        self.searches += 1;
        self.queue.clear();
        self.queue.push_back((to, to, None));

        loop {
            let (vertex, next, cause) = self.queue.pop_front().expect("the closure has a path");
            if self.reached[vertex as usize].0 == self.searches {
                continue;
            }
            self.reached[vertex as usize] = (self.searches, next, cause);
            if vertex == from {
                break;
            }

            for edge in self.incoming[vertex as usize].iter().take_while(|edge| edge.number < edges) {
                self.work += 1;
                if edge.from == from || self.before[edge.from as usize * self.words + word] & bit != 0 {
                    match edge.cause {
                        None => self.queue.push_front((edge.from, vertex, None)),
                        cause => self.queue.push_back((edge.from, vertex, cause)),
                    }
                }
            }
        }

        let mut vertex = from;
        while vertex != to {
            let (_, next, cause) = self.reached[vertex as usize];
            causes.extend(cause);
            vertex = next;
        }
    }

    /// Numbers all vertices in an order that extends the graphs, and otherwise follows `likely`.
    pub(super) fn linearize(&mut self, likely: &[u32], positions: &mut [u32]) {
        positions.fill(u32::MAX);
        let mut next = 0;

        for &goal in likely {
            self.stack.extend((positions[goal as usize] == u32::MAX).then_some(goal));
            while let Some(&vertex) = self.stack.last() {
                match self.incoming[vertex as usize]
                    .iter()
                    .find(|edge| positions[edge.from as usize] == u32::MAX)
                {
                    Some(edge) => self.stack.push(edge.from),
                    None => {
                        positions[vertex as usize] = next;
                        next += 1;
                        self.stack.pop();
                    }
                }
            }
        }
        self.work += likely.len();
    }
}
