//! Registers that transactions read and write together, or lists that they read and append to.

use super::super::Generate;
use super::super::draft::{ABSENT, Access, Draft, NIL, Row};
use super::super::plans::Event;
use super::super::random::Random;
use super::{Effect, Fresh, Object};
use tribunal_checker::history::{Function, Outcome};
use tribunal_checker::spec::SpecKind;

/// How many accesses a transaction has at most.
const ACCESSES: usize = 4;

/// The registers.
#[derive(Debug)]
pub(super) struct MultiRegister {
    state: Vec<i64>,
    kept: Vec<i64>,
    fresh: Fresh,
    reads: f64,
    accesses: Vec<Access>,
    /// For lists, the state is their length. This holds the elements appended to each list, without a real row.
    lists: Option<Vec<Vec<(i64, u32)>>>,
}

impl MultiRegister {
    pub(super) fn new(options: &Generate) -> Self {
        Self {
            state: vec![NIL; options.keys],
            kept: vec![NIL; options.keys],
            fresh: Fresh::new(options.values),
            reads: options.reads,
            accesses: Vec::new(),
            lists: (options.spec == SpecKind::AppendList).then(|| vec![Vec::new(); options.keys]),
        }
    }
}

impl Object for MultiRegister {
    fn choose(&mut self, _: u32, _: usize, random: &mut Random) -> Option<Row> {
        let first = self.accesses.len();
        let count = 1 + random.index(ACCESSES);
        for _ in 0..count {
            let key = u32::try_from(random.index(self.state.len())).expect("checked with the options");
            self.accesses.push(if random.chance(self.reads) {
                Access { function: Function::Read, key, value: ABSENT }
            } else {
                let function = if self.lists.is_some() { Function::Append } else { Function::Write };
                Access { function, key, value: self.fresh.next(random) }
            });
        }
        let position = |at: usize| i64::try_from(at).expect("a position in a table");
        Some(Row { b: position(count), ..Row::new(Function::Txn, 0, position(first)) })
    }

    fn apply(&mut self, row: &mut Row, _: Event) -> Effect {
        let range = row.a..row.a + row.b;
        for at in range {
            let access = &mut self.accesses[usize::try_from(at).expect("a position in a table")];
            let state = &mut self.state[access.key as usize];
            match access.function {
                Function::Write => *state = access.value,
                Function::Append => {
                    if let Some(lists) = &mut self.lists {
                        lists[access.key as usize].push((access.value, 0));
                    }
                }
                // The reads of a transaction of unknown outcome are not recorded.
                _ if row.outcome == Outcome::Info => {}
                _ => {
                    let length = self.lists.as_ref().map(|lists| lists[access.key as usize].len());
                    access.value = length.map_or(*state, |length| i64::try_from(length).expect("a length"));
                }
            }
        }
        Effect::Done
    }

    fn keep(&mut self) {
        self.kept.clone_from(&self.state);
    }

    fn fall_back(&mut self) {
        self.state.clone_from(&self.kept);
    }

    fn hand_over(self: Box<Self>, draft: &mut Draft) {
        draft.accesses = self.accesses;
        draft.lists = self.lists.unwrap_or_default();
    }
}
