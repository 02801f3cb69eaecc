//! Some nodes of a history as registers of their own, with their own sources or with assumed ones.

use super::draft::Kind;
use super::{Chains, NONE, Registers, Sources, UNKNOWN};
use std::sync::Arc;

/// Takes parts out of one history, and reuses its working data from part to part.
pub(crate) struct Parts<'a> {
    registers: &'a Registers,
    /// The source of each node. It is not always the one that the values indicate.
    sources: &'a [u32],
    /// The number of each node in the part at hand, or [`NONE`].
    number: Vec<u32>,
}

impl<'a> Parts<'a> {
    /// Parts of these registers, in which each node reads from the given source.
    pub(crate) fn new(registers: &'a Registers, sources: &'a [u32]) -> Self {
        Self { registers, sources, number: vec![NONE; registers.len()] }
    }

    /// The registers of some nodes, ascending. The source of each node must be among them, too. If the source is [`UNKNOWN`], all
    /// its possible sources must be. Node `i` of the part is `nodes[i]`.
    ///
    /// # Complexity
    /// Linear in the part, and in what its open reads may have read from.
    pub(crate) fn take(&mut self, nodes: &[u32]) -> Registers {
        let sources = self.sources;
        self.take_with(nodes, |node| sources[node as usize])
    }

    /// The same with other sources. A cas without one becomes a plain write.
    pub(crate) fn assuming(&mut self, nodes: &[u32], source: impl Fn(u32) -> Option<u32>) -> Registers {
        let mut part = self.take_with(nodes, |node| source(node).unwrap_or(NONE));
        part.sources.optional.clear();

        for (kind, &source) in part.kind.iter_mut().zip(part.sources.all()) {
            if *kind == Kind::Cas && source == NONE {
                *kind = Kind::Write;
                part.cas -= 1;
            }
        }
        part
    }

    #[expect(clippy::cast_possible_truncation, reason = "a history has fewer than 2^32 operations")]
    fn take_with(&mut self, nodes: &[u32], source: impl Fn(u32) -> u32) -> Registers {
        let registers = self.registers;
        for (number, &node) in (0..).zip(nodes) {
            self.number[node as usize] = number;
        }
        let number = |node: u32| if node >= UNKNOWN { node } else { self.number[node as usize] };
        let chains = nodes.chunk_by(|&a, &b| registers.chains.of(a) == registers.chains.of(b));
        let chains = chains.map(|own| {
            let chain = registers.chains.of(own[0]);
            (own.len() as u32, registers.chains.process(chain), self.parent(nodes, chain))
        });
        let open: Vec<(u32, u32)> = (0..)
            .zip(nodes)
            .filter(|&(_, &node)| source(node) == UNKNOWN)
            .filter_map(|(number, &node)| Some((number, registers.sources.class_of(node)?)))
            .collect();
        let sources = nodes.iter().map(|&node| number(source(node))).collect();
        let optional = nodes.iter().filter(|&&node| registers.is_optional(node));
        let optional = optional.map(|&node| number(node)).collect();
        let part = Registers {
            chains: Chains::new(chains),
            op: registers.ops(nodes),
            kind: nodes.iter().map(|&node| registers.kind(node)).collect(),
            key: nodes.iter().map(|&node| registers.key(node)).collect(),
            sources: registers.sources.part(sources, open, optional, number),
            unanswered: nodes.iter().map(|&node| registers.is_unanswered(node)).collect(),
            versions: nodes
                .iter()
                .filter_map(|&node| registers.versions.get(node as usize).copied())
                .collect(),
            keys: registers.keys,
            set_aside: 0,
            holds: Arc::clone(&registers.holds),
            cas: nodes.iter().filter(|&&node| registers.kind(node) == Kind::Cas).count(),
        };
        for &node in nodes {
            self.number[node as usize] = NONE;
        }
        part
    }

    /// The last of the nodes before a chain in program order, as a number.
    fn parent(&self, nodes: &[u32], chain: usize) -> u32 {
        let chains = &self.registers.chains;
        let parent = chains.parent(chain);
        if parent == NONE {
            return NONE;
        }
        let before = nodes.partition_point(|&node| node <= parent).checked_sub(1);
        let own = before.filter(|&at| chains.of(nodes[at]) == chains.of(parent));
        #[expect(clippy::cast_possible_truncation, reason = "a history has fewer than 2^32 operations")]
        own.map_or(NONE, |at| at as u32)
    }
}

impl Registers {
    /// The certain writes and the reads with known sources. Only the kinds that `is_checked` selects keep a source.
    pub(crate) fn known_part(&self, is_checked: fn(Kind) -> bool) -> Self {
        let source = |node: u32| {
            Some(self.source(node)).filter(|&source| source != UNKNOWN && is_checked(self.kind(node)))
        };
        let stays = |&node: &u32| match self.kind(node) {
            Kind::Read => source(node).is_some(),
            _ => !self.is_optional(node),
        };

        let nodes: Vec<u32> = self.nodes().filter(stays).collect();
        Parts::new(self, self.sources.all()).assuming(&nodes, source)
    }

    /// The same operations, with a known source for each.
    pub(crate) fn with_sources(&self, sources: Vec<u32>) -> Self {
        debug_assert!(!sources.contains(&UNKNOWN));
        Self {
            chains: self.chains.clone(),
            op: self.op.clone(),
            kind: self.kind.clone(),
            key: self.key.clone(),
            unanswered: self.unanswered.clone(),
            sources: Sources::known(sources),
            versions: self.versions.clone(),
            holds: Arc::clone(&self.holds),
            ..*self
        }
    }
}
