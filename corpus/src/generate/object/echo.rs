//! Echoes: nothing is remembered.

use super::super::Generate;
use super::super::draft::Row;
use super::super::plans::Event;
use super::super::random::Random;
use super::{Effect, Fresh, Object};
use tribunal_checker::history::Function;

/// The values that clients send.
#[derive(Debug)]
pub(super) struct Echoes {
    fresh: Fresh,
    keys: usize,
}

impl Echoes {
    pub(super) fn new(options: &Generate) -> Self {
        Self { fresh: Fresh::new(options.values), keys: options.keys }
    }
}

impl Object for Echoes {
    fn choose(&mut self, _: u32, _: usize, random: &mut Random) -> Option<Row> {
        let object = u32::try_from(random.index(self.keys)).expect("checked with the options");
        Some(Row::new(Function::Echo, object, self.fresh.next(random)))
    }

    fn apply(&mut self, row: &mut Row, _: Event) -> Effect {
        row.b = row.a;
        Effect::Done
    }
}
