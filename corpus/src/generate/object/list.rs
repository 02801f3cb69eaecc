//! Append-lists: appended to, read whole, and replaced where the options say so.

use super::super::Generate;
use super::super::draft::{ABSENT, Draft, Range, Row};
use super::super::plans::Event;
use super::super::random::Random;
use super::{Effect, Fresh, Object};
use tribunal_checker::history::Function;

/// A list of this length is replaced, or clients move to a new key, because reads return the whole list.
const LONG: usize = 32;

/// Lists by key.
#[derive(Debug)]
pub(super) struct Lists {
    /// By key: what was appended and put, in that order, and where the content begins now.
    lists: Vec<(Vec<(i64, u32)>, u32)>,
    /// By key: where the content to which a crash goes back begins and ends.
    kept: Vec<(u32, u32)>,
    /// The keys in use.
    live: Vec<u32>,
    fresh: Fresh,
    reads: f64,
    puts: f64,
}

impl Lists {
    pub(super) fn new(options: &Generate) -> Self {
        let keys = u32::try_from(options.keys).expect("checked with the options");
        Self {
            lists: vec![(Vec::new(), 0); options.keys],
            kept: Vec::new(),
            live: (0..keys).collect(),
            fresh: Fresh::new(options.values),
            reads: options.reads,
            puts: options.puts,
        }
    }
}

impl Object for Lists {
    fn choose(&mut self, _: u32, _: usize, random: &mut Random) -> Option<Row> {
        let place = random.index(self.live.len());
        let mut key = self.live[place];
        if random.chance(self.reads) {
            return Some(Row::new(Function::Read, key, ABSENT));
        }
        let (order, from) = &self.lists[key as usize];
        let long = order.len() - *from as usize >= LONG;
        let put = self.puts > 0.0 && (long || random.chance(self.puts));
        if long && !put {
            key = u32::try_from(self.lists.len()).expect("fewer keys than operations");
            self.lists.push((Vec::new(), 0));
            self.live[place] = key;
        }
        let function = if put { Function::Put } else { Function::Append };
        Some(Row::new(function, key, self.fresh.next(random)))
    }

    fn apply(&mut self, row: &mut Row, event: Event) -> Effect {
        let (order, from) = &mut self.lists[row.object as usize];
        let length = u32::try_from(order.len()).expect("fewer elements than operations");
        if row.function == Function::Read {
            row.a = row.object.into();
            row.b = Range { from: *from, to: length }.pack();
            return Effect::Done;
        }
        if row.function == Function::Put {
            *from = length;
        }
        order.push((row.a, event.op));
        Effect::Done
    }

    fn keep(&mut self) {
        let end = |order: &Vec<_>| u32::try_from(order.len()).expect("fewer elements than operations");
        self.kept = self.lists.iter().map(|(order, from)| (*from, end(order))).collect();
    }

    fn fall_back(&mut self) {
        self.kept.resize(self.lists.len(), (0, 0));
        for ((order, from), &(begin, end)) in self.lists.iter_mut().zip(&self.kept) {
            // The current content is stored in one piece, after all earlier elements.
            *from = u32::try_from(order.len()).expect("fewer elements than operations");
            order.extend_from_within(begin as usize..end as usize);
        }
    }

    fn hand_over(self: Box<Self>, draft: &mut Draft) {
        draft.lists = self.lists.into_iter().map(|(order, _)| order).collect();
    }
}
