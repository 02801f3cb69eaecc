//! Identifiers, with one counter per key. Unique identifiers are the counter's numbers in a scattered order.

use super::super::Generate;
use super::super::draft::{ABSENT, Row};
use super::super::plans::Event;
use super::super::random::Random;
use super::container::scatter;
use super::{Effect, Object};
use tribunal_checker::history::Function;
use tribunal_checker::spec::SpecKind;

/// How many identifiers each counter has given out.
#[derive(Debug)]
pub(super) struct Ids {
    given: Vec<i64>,
    kept: Vec<i64>,
    grows: bool,
}

impl Ids {
    pub(super) fn new(options: &Generate) -> Self {
        Self {
            given: vec![0; options.keys],
            kept: vec![0; options.keys],
            grows: options.spec == SpecKind::GrowingIds,
        }
    }
}

impl Object for Ids {
    fn choose(&mut self, _: u32, _: usize, random: &mut Random) -> Option<Row> {
        let object = u32::try_from(random.index(self.given.len())).expect("checked with the options");
        Some(Row::new(Function::Generate, object, ABSENT))
    }

    fn apply(&mut self, row: &mut Row, _: Event) -> Effect {
        let given = &mut self.given[row.object as usize];
        *given += 1;
        row.a = if self.grows { *given } else { scatter(*given) };
        Effect::Done
    }

    fn keep(&mut self) {
        self.kept.clone_from(&self.given);
    }

    fn fall_back(&mut self) {
        self.given.clone_from(&self.kept);
    }
}
