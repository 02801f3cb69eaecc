//! causal-weak and causal-convergent: one causal order, and perhaps an arbitration.
//!
//! A candidate w of a reader r is ruled out if r co w, or w co w' co r for another write w' to the key. With arbitration ar, it
//! is also ruled out if w ar w' and w' co r. If only w is left, then w co r, and every other w' co r has w' ar w. When every
//! reader has one candidate and co (and ar, which contains it) has no cycle, any linear extension of ar is an arbitration.

use super::branching::{Problem, search};
use super::order::Order;
use super::part::{Part, Reader, certain};
use super::rules::{extension, prune};
use super::trailed::{Trailed, ones};
use crate::bits::{common, meet};
use crate::evidence::{ReadsFrom, Witness};
use crate::history::Mixer;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::Registers;

/// A witness of causal-weak, or with `convergent` of causal-convergent; `None` if there is none.
///
/// # Errors
/// The limit that was reached.
pub(super) fn past(registers: &Registers, convergent: bool, meter: &Meter) -> Result<Option<Witness>, Stop> {
    let mut store = Trailed::new(meter);
    let part = Part::new(registers, &mut store, |_| true, certain(registers))?;
    let co = Order::new(&mut store, part.len(), meter)?;
    co.fill(&mut store, |a, b| part.ordered(a, b));
    let ar = convergent.then(|| Order::new(&mut store, part.len(), meter)).transpose()?;
    if let Some(ar) = &ar {
        ar.fill(&mut store, |a, b| part.ordered(a, b));
    }
    let mut problem = Past { part, co, ar };
    if !search(&mut problem, &mut store, meter)? {
        return Ok(None);
    }
    let Past { part, ar, .. } = problem;
    let reads_from: ReadsFrom = part.reads_from(&store);
    Ok(Some(match ar {
        None => Witness::ReadsFrom(reads_from),
        Some(ar) => Witness::Arbitrated { reads_from, arbitration: arbitration(&part, &store, &ar) },
    }))
}

/// Every write that happened, in an order that extends the given one.
pub(super) fn arbitration(part: &Part<'_>, store: &Trailed, ar: &Order) -> Vec<crate::history::OpId> {
    let alive = store.words(part.alive, part.words).to_vec();
    let order = extension(store, ar, &alive);
    order.into_iter().filter(|&node| part.kind(node).writes()).map(|node| part.op(node)).collect()
}

#[derive(Clone)]
struct Past<'a> {
    part: Part<'a>,
    co: Order,
    ar: Option<Order>,
}

impl Past<'_> {
    fn reader(&self, store: &mut Trailed, reader: &Reader) -> bool {
        let Self { part, co, ar } = self;
        if !prune(part, store, co, reader) {
            return false;
        }
        let seen = common(&part.rivals(store, reader), co.before(store, reader.node));
        if let Some(ar) = ar {
            let left: Vec<usize> = reader.left(store).collect();
            for candidate in left {
                let source = reader.candidates[candidate];
                if source != Reader::INITIAL && meet(&seen, ar.after(store, source)) {
                    reader.remove(store, candidate);
                }
            }
        }
        let source = match reader.source(store) {
            None => return reader.count(store) > 0,
            Some(Reader::INITIAL) => return true,
            Some(source) => source,
        };
        part.settle(store, reader);
        if !co.add(store, source, reader.node) {
            return false;
        }
        let Some(ar) = ar else { return true };
        ar.add(store, source, reader.node)
            && ones(&seen).filter(|&rival| rival != source).all(|rival| ar.add(store, rival, source))
    }
}

impl Problem for Past<'_> {
    fn part(&self) -> &Part<'_> {
        &self.part
    }

    fn describe(&self, name: &mut Mixer) {
        name.add_bytes(b"one causal order");
    }

    fn conclude(&mut self, store: &mut Trailed) -> bool {
        self.part.each_reader(store, |store, reader| self.reader(store, reader))
    }
}
