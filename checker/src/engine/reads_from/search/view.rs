//! One view of some operations: fifo by process, slow by process and key, cache by key.

use super::branching::{Choice, Problem, search};
use super::order::Order;
use super::part::Part;
use super::rules::{greedy, open_pair, saturate};
use super::trailed::Trailed;
use crate::history::Mixer;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::Registers;

/// A legal order of the nodes that `member` selects, in program order, or `None` if there is none. Nodes that `happened` does not
/// select may or may not have happened. The order contains only those that it needs.
///
/// # Errors
/// The limit that was reached.
pub(super) fn view(
    registers: &Registers,
    member: impl Fn(u32) -> bool,
    happened: impl Fn(u32) -> bool,
    meter: &Meter,
) -> Result<Option<Vec<u32>>, Stop> {
    let mut store = Trailed::new(meter);
    let part = Part::new(registers, &mut store, member, happened)?;
    let order = Order::new(&mut store, part.len(), meter)?;
    order.fill(&mut store, |a, b| part.ordered(a, b));
    let mut problem = View { part, order, found: Vec::new() };
    let solved = search(&mut problem, &mut store, meter)?;
    let nodes = |order: &[usize]| order.iter().map(|&at| problem.part.nodes[at]).collect();
    Ok(solved.then(|| nodes(&problem.found)))
}

#[derive(Clone)]
struct View<'a> {
    part: Part<'a>,
    order: Order,
    found: Vec<usize>,
}

impl Problem for View<'_> {
    fn part(&self) -> &Part<'_> {
        &self.part
    }

    fn describe(&self, name: &mut Mixer) {
        name.add_bytes(b"one view");
    }

    fn conclude(&mut self, store: &mut Trailed) -> bool {
        self.part.each_reader(store, |store, reader| saturate(&self.part, store, &self.order, reader))
    }

    fn question(&mut self, store: &Trailed) -> Vec<Choice> {
        let sources = self.sources(store);
        if !sources.is_empty() {
            return sources;
        }
        let part = &self.part;
        let alive = store.words(part.alive, part.words);
        if let Some(found) = greedy(part, &part.readers, store, &self.order, alive) {
            self.found = found;
            return Vec::new();
        }
        let Some((a, b)) = open_pair(part, &part.readers, store, &self.order, alive) else {
            return Vec::new();
        };
        [(a, b), (b, a)].map(|(from, to)| Choice::Before { order: 0, from, to }).to_vec()
    }

    fn take(&mut self, store: &mut Trailed, answer: Choice) -> bool {
        match answer {
            Choice::Before { from, to, .. } => self.order.add(store, from, to),
            answer => self.choose(store, answer),
        }
    }
}
