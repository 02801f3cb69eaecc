//! Steps as accesses to cells that hold integers: registers, accounts, and the elements of sets.

use super::beam::{Fit, World};
use rustc_hash::FxBuildHasher;
use std::hash::BuildHasher;

/// What a step does to a cell.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Access {
    /// It finds this value.
    Read(u64),
    /// It finds another value.
    Differs(u64),
    /// It leaves this value.
    Write(u64),
    /// It adds this amount, modulo 2^64.
    Add(u64),
    /// It subtracts this amount, and the cell must hold at least that much.
    Take(u64),
}

/// Cells, and what each step does to them.
#[derive(Default)]
pub(super) struct Cells {
    /// The initial value of each cell. `None` means that the cell is *free*: its first read shows what it holds.
    pub initial: Vec<Option<u64>>,
    pub accesses: Vec<(u32, Access)>,
    /// Where the accesses of each step end.
    pub ends: Vec<usize>,
}

impl Cells {
    pub(super) fn of(&self, step: u32) -> &[(u32, Access)] {
        let from = step.checked_sub(1).map_or(0, |before| self.ends[before as usize]);
        &self.accesses[from..self.ends[step as usize]]
    }

    pub(super) fn has_sums(&self) -> bool {
        self.accesses.iter().any(|(_, access)| matches!(access, Access::Add(_) | Access::Take(_)))
    }
}

/// A state is the value of each cell, followed by the cells that are still free.
impl World for Cells {
    fn initial(&self) -> Vec<u64> {
        let free = (0..).zip(&self.initial).filter(|(_, value)| value.is_none()).map(|(cell, _)| cell);
        self.initial.iter().map(|value| value.unwrap_or(0)).chain(free).collect()
    }

    fn action(&self, step: u32) -> u64 {
        FxBuildHasher.hash_one(self.of(step))
    }

    fn fit(&self, step: u32, state: &[u64]) -> Fit {
        let (free, mut distance, mut fit) = (&state[self.initial.len()..], 0, Fit::Yes);
        for &(cell, access) in self.of(step) {
            let Access::Read(value) = access else { return if distance > 0 { Fit::No } else { Fit::Maybe } };
            if !free.is_empty() && free.contains(&cell.into()) {
                fit = Fit::Maybe;
                continue;
            }
            let apart = state[cell as usize].wrapping_sub(value).cast_signed().unsigned_abs();
            distance += u32::from(apart != 0) * 6 + (u64::BITS - apart.leading_zeros()) * 4;
        }
        if distance > 0 { Fit::Misses(distance) } else { fit }
    }

    fn apply(&self, step: u32, state: &mut Vec<u64>) -> bool {
        let cells = self.initial.len();
        for &(cell, access) in self.of(step) {
            if let Access::Read(value) | Access::Write(value) = access
                && let Ok(at) = state[cells..].binary_search(&cell.into())
            {
                state.remove(cells + at);
                state[cell as usize] = value;
            }
            let held = &mut state[cell as usize];
            match access {
                Access::Read(value) if *held == value => {}
                Access::Differs(value) if *held != value => {}
                Access::Write(value) => *held = value,
                Access::Add(amount) => *held = held.wrapping_add(amount),
                Access::Take(amount) if *held >= amount => *held -= amount,
                _ => return false,
            }
        }
        true
    }
}
