//! Accounts, between which amounts are transferred.

use super::super::Generate;
use super::super::draft::{ABSENT, ACCOUNTS, Access, Draft, FIRST, Row};
use super::super::plans::Event;
use super::super::random::Random;
use super::{Effect, Object};
use tribunal_checker::history::Function;

/// One bank per key.
#[derive(Debug)]
pub(super) struct Banks {
    held: Vec<[i64; ACCOUNTS as usize]>,
    kept: Vec<[i64; ACCOUNTS as usize]>,
    reads: f64,
    /// For a transfer: both accounts, with the amount. For a read: the balance of each account.
    accesses: Vec<Access>,
}

impl Banks {
    pub(super) fn new(options: &Generate) -> Self {
        let held = vec![[FIRST; ACCOUNTS as usize]; options.keys];
        Self { kept: held.clone(), held, reads: options.reads, accesses: Vec::new() }
    }
}

impl Object for Banks {
    fn choose(&mut self, _: u32, _: usize, random: &mut Random) -> Option<Row> {
        let bank = u32::try_from(random.index(self.held.len())).expect("checked with the options");
        let first = self.accesses.len();
        let function = if random.chance(self.reads) { Function::Read } else { Function::Transfer };
        if function == Function::Read {
            self.accesses.extend((0..ACCOUNTS).map(|key| Access { function, key, value: ABSENT }));
        } else {
            let from = u32::try_from(random.index(ACCOUNTS as usize)).expect("few");
            let other = 1 + u32::try_from(random.index(ACCOUNTS as usize - 1)).expect("few");
            let value = 1 + i64::try_from(random.index(9)).expect("few");
            self.accesses.extend([from, (from + other) % ACCOUNTS].map(|key| Access {
                function,
                key,
                value,
            }));
        }
        let position = |at: usize| i64::try_from(at).expect("a position in a table");
        Some(Row { b: position(self.accesses.len() - first), ..Row::new(function, bank, position(first)) })
    }

    fn apply(&mut self, row: &mut Row, _: Event) -> Effect {
        let held = &mut self.held[row.object as usize];
        let first = usize::try_from(row.a).expect("a position in a table");
        let count = usize::try_from(row.b).expect("a number of accesses");
        let accesses = &mut self.accesses[first..first + count];
        if row.function == Function::Read {
            accesses.iter_mut().for_each(|access| access.value = held[access.key as usize]);
            return Effect::Done;
        }
        // Clients never transfer more than the account holds.
        let [from, to] = [0, 1].map(|at| accesses[at].key as usize);
        let amount = accesses[0].value.min(held[from]);
        accesses.iter_mut().for_each(|access| access.value = amount);
        held[from] -= amount;
        held[to] += amount;
        Effect::Done
    }

    fn keep(&mut self) {
        self.kept.clone_from(&self.held);
    }

    fn fall_back(&mut self) {
        self.held.clone_from(&self.kept);
    }

    fn hand_over(self: Box<Self>, draft: &mut Draft) {
        draft.accesses = self.accesses;
    }
}
