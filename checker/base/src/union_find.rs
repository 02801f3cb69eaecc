//! Disjoint sets of numbers, as a forest with path halving. Amortised O(log n) for each operation.
//!
//! There is no union by rank, because the results of callers depend on which element is the root.

/// For each element its parent. A root is its own.
#[derive(Debug)]
pub struct UnionFind(Vec<u32>);

impl UnionFind {
    /// Each of `0..elements` in a set of its own.
    pub fn new(elements: u32) -> Self {
        Self((0..elements).collect())
    }

    /// The element that represents the set of this one.
    #[inline]
    pub fn root(&mut self, mut element: u32) -> u32 {
        while self.0[element as usize] != element {
            self.0[element as usize] = self.0[self.0[element as usize] as usize];
            element = self.0[element as usize];
        }
        element
    }

    /// Joins the sets of two elements under the lesser of their roots.
    #[inline]
    pub fn join(&mut self, a: u32, b: u32) {
        let (a, b) = (self.root(a), self.root(b));
        self.link(a.max(b), a.min(b));
    }

    /// Adds the set of `root` to that of `parent`, whose root stays. `parent` must be in another set, or be `root` itself.
    #[inline]
    pub fn link(&mut self, root: u32, parent: u32) {
        debug_assert_eq!(self.0[root as usize], root);
        self.0[root as usize] = parent;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn roots_agree_with_relabelling(steps in prop::collection::vec((0..12_u32, 0..12_u32, any::<bool>()), 0..16)) {
            let mut sets = UnionFind::new(12);
            let mut labels: Vec<u32> = (0..12).collect();
            for (a, b, links) in steps {
                let roots = [labels[a as usize], labels[b as usize]];
                let kept = if links && roots[0] != roots[1] {
                    sets.link(roots[0], b);
                    roots[1]
                } else {
                    sets.join(a, b);
                    roots[0].min(roots[1])
                };
                labels.iter_mut().filter(|label| roots.contains(label)).for_each(|label| *label = kept);
            }

            prop_assert_eq!((0..12).map(|element| sets.root(element)).collect::<Vec<_>>(), labels);
        }
    }
}
