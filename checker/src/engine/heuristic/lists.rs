//! Lists that only grow. The longest read of a list tells all that it ever held, so its state is its length.

use super::beam::{Fit, World};

/// What a step does to its list. Elements are numbers.
#[derive(Clone, Copy)]
pub(super) enum ListStep {
    Append(u32),
    /// It finds so many elements.
    Read(usize),
    /// A read whose result is not known.
    Nothing,
}

/// Lists that begin empty, and what each step does to which of them.
#[derive(Default)]
pub(super) struct Lists {
    pub does: Vec<(u32, ListStep)>,
    /// For each list its longest read, and for each length how many reads found it.
    pub longest: Vec<Vec<u32>>,
    pub reads: Vec<Vec<u64>>,
    /// Whether there are two reads of a list of which neither begins with the other.
    pub is_forked: bool,
}

/// A state has two words for each list: its length, and how many reads have found this length.
impl World for Lists {
    fn initial(&self) -> Vec<u64> {
        vec![0; 2 * self.longest.len()]
    }

    fn action(&self, step: u32) -> u64 {
        step.into()
    }

    fn fit(&self, step: u32, state: &[u64]) -> Fit {
        let (list, does) = (self.does[step as usize].0 as usize, self.does[step as usize].1);
        let length = state[2 * list] as usize;
        let fits = match does {
            // A length never comes back, so all its reads must be done.
            ListStep::Append(element) => {
                self.reads[list].get(length).is_none_or(|&reads| reads == state[2 * list + 1])
                    && self.longest[list].get(length).is_none_or(|&next| next == element)
            }
            ListStep::Read(found) => found == length && !self.is_forked,
            ListStep::Nothing => true,
        };
        if fits { Fit::Yes } else { Fit::No }
    }

    fn apply(&self, step: u32, state: &mut Vec<u64>) -> bool {
        let (fits, at) = (self.fit(step, state) == Fit::Yes, 2 * self.does[step as usize].0 as usize);
        match self.does[step as usize].1 {
            ListStep::Append(_) => (state[at], state[at + 1]) = (state[at] + 1, 0),
            ListStep::Read(_) => state[at + 1] += 1,
            ListStep::Nothing => {}
        }
        fits
    }
}
