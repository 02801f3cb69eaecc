//! Explains a contradiction: by the assumptions that it depends on, or by a cycle.

use super::topological::Part;
use super::{Contradiction, Inference, LONGEST, Link, Mending, Question, Reason};
use crate::graph::{Edge, Why};
use rustc_hash::FxHashSet;

impl Mending<'_> {
    /// Explains why these edges are impossible: collects the assumptions on the paths that lead back.
    pub(super) fn explain(&mut self, edges: &[Option<Edge>], mut found: Contradiction) -> Contradiction {
        let mut todo: Vec<(Edge, u32)> =
            edges.iter().flatten().map(|&edge| (edge, self.order.added())).collect();
        let mut known = FxHashSet::default();
        while let Some((Edge { from, to, .. }, count)) = todo.pop() {
            found.nodes.extend([from, to]);
            for part in self.order.way(to, from, count) {
                let number = match part {
                    Part::Known(Edge { from, to, .. }) => {
                        found.nodes.extend([from, to]);
                        continue;
                    }
                    Part::Added(number) => number,
                };
                if !known.insert(number) {
                    continue;
                }
                match self.reasons[number as usize].1 {
                    Reason::Instead(edge) => todo.extend(edge.map(|edge| (edge, number))),
                    Reason::Supposed(_) => found.supposed.push(number),
                    Reason::Refuted(at) => {
                        let before = &self.refuted[at as usize];
                        found.nodes.extend(&before.nodes);
                        found.supposed.extend(&before.supposed);
                    }
                }
            }
        }
        found
    }

    /// The cycle that a question without an answer leads to. Returns `None` if it depends on an assumption, or is too long.
    pub(super) fn story(&mut self, Question { first, second }: Question) -> Option<Vec<Link>> {
        let mut left = LONGEST;
        let count = self.order.added();
        let because = self.inference(first, second, count, &mut left)?;
        let mut cycle = self.links(first.to, first.from, count, &mut left)?;
        cycle.push(Link { edge: first, because: Some(because) });
        Some(cycle)
    }

    /// How an edge follows from the impossibility of another one, which the first `count` added edges show.
    fn inference(
        &mut self,
        edge: Edge,
        other: Option<Edge>,
        count: u32,
        left: &mut usize,
    ) -> Option<Inference> {
        let Some(other) = other else { return Some(Inference::First) };
        let way = self.links(other.to, other.from, count, left)?;
        Some(match (edge.why(), other.why()) {
            (Why::Version(_), Why::Replaces(read)) => Inference::Overwritten(read, way),
            _ => Inference::Way(way),
        })
    }

    fn links(&mut self, from: u32, to: u32, count: u32, left: &mut usize) -> Option<Vec<Link>> {
        let way = self.order.way(from, to, count);
        // A report shows a long path in part, and only a search could verify its transactions without it.
        *left = left.checked_sub(way.len().min(LONGEST / 4))?;

        let mut links = Vec::new();
        for part in way {
            links.push(match part {
                Part::Known(edge) => Link { edge, because: None },
                Part::Added(number) => {
                    let (edge, Reason::Instead(other)) = self.reasons[number as usize] else { return None };
                    let because = Some(self.inference(edge, other, number, left)?);
                    Link { edge, because }
                }
            });
        }
        Some(links)
    }
}
