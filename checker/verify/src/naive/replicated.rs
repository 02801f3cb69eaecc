//! The weak models on sets, lists and counters: each choice of what the reads saw, and then each order of the updates.

use super::NaiveError;
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Events, guarantees};
use std::collections::BTreeSet;

/// A set of events, a bit each.
type Mask = u64;

/// The enumeration gives up after so many steps.
const STEPS: u64 = 1 << 21;

pub(super) fn holds(events: &Events, model: Model, meter: &Meter) -> Result<bool, NaiveError> {
    if events.all.len() > Mask::BITS as usize {
        return Err(NaiveError::TooLarge { operations: events.all.len(), limit: Mask::BITS as usize });
    }
    let updates = mask(events.of_key.items().iter().copied());
    let replaced = |later| mask(events.numbers().filter(|&event| events.is_replaced_by(event, later)));
    let replaced = events.numbers().map(replaced).collect();
    let world = World { events, model, updates, replaced, meter: &meter.with_work(STEPS) };

    let earlier =
        |later| mask(events.numbers().filter(|&event| events.is_guaranteed(guarantees(model), event, later)));
    let program = closed(events.numbers().map(earlier).collect());
    if model == Model::Fifo {
        let views = events.processes().map(|process| updates | mask(events.reads_of(process)));
        return Ok(world.have_orders(views, &program)?);
    }
    Ok(world.choose(&Vec::from_iter(events.reads()), 0, &program)?)
}

fn mask(events: impl IntoIterator<Item = u32>) -> Mask {
    events.into_iter().fold(0, |mask, event| mask | 1 << event)
}

fn members(mask: Mask) -> impl Iterator<Item = u32> {
    (0..Mask::BITS - mask.leading_zeros()).filter(move |event| mask >> event & 1 == 1)
}

/// The transitive closure of the predecessors of each event.
fn closed(mut pasts: Vec<Mask>) -> Vec<Mask> {
    for middle in 0..pasts.len() {
        let earlier = pasts[middle];
        pasts.iter_mut().filter(|past| **past >> middle & 1 == 1).for_each(|past| *past |= earlier);
    }
    pasts
}

struct World<'a> {
    events: &'a Events,
    model: Model,
    updates: Mask,
    /// By update: the earlier ones of its process and element.
    replaced: Vec<Mask>,
    meter: &'a Meter,
}

impl World<'_> {
    /// The updates for which it matters whether a read sees them. In causal, a removal on any key may explain an earlier read.
    fn optional(&self, read: u32) -> Mask {
        let removes = self.events.all.iter().any(|event| matches!(event.action, Action::Remove(_)));
        if self.model == Model::Causal && removes {
            self.updates
        } else {
            mask(self.events.relevant(read).iter().copied())
        }
    }

    /// Tries all that the reads from the index `next` on may have seen.
    fn choose(&self, reads: &[u32], next: usize, pasts: &[Mask]) -> Result<bool, Stop> {
        let events = self.events;
        let Some(&read) = reads.get(next) else {
            let is_decided =
                events.spec == SpecKind::Counter || matches!(self.model, Model::Causal | Model::CausalWeak);
            let of_read = reads.iter().map(|&read| self.view(read, pasts));
            return Ok(self.have_orders(of_read, pasts)?
                && (is_decided || self.have_orders([mask(events.numbers())], pasts)?));
        };

        let open = self.optional(read) & !pasts[read as usize];
        for seen in std::iter::successors(Some(open), |&seen| (seen != 0).then(|| (seen - 1) & open)) {
            self.meter.spend(1)?;
            let mut chosen = pasts.to_vec();
            chosen[read as usize] |= seen;
            let after = closed(chosen.clone());

            // What follows for a read is another of its choices, and that is tried anyway.
            let is_kept =
                |&read: &u32| (after[read as usize] ^ chosen[read as usize]) & self.optional(read) == 0;
            let sees_itself = |read: &u32| {
                after[*read as usize] & mask(events.of_op(events[*read].op).iter().copied()) != 0
            };
            let by_itself = after[read as usize] & mask(events.relevant(read).iter().copied()) | 1 << read;

            if reads[..=next].iter().all(is_kept)
                && !reads.iter().any(sees_itself)
                && self.have_orders([by_itself], &after)?
                && self.choose(reads, next + 1, &after)?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The events that a read needs an order of.
    fn view(&self, read: u32, pasts: &[Mask]) -> Mask {
        let events = self.events;
        let counts = match self.model {
            Model::Causal => self.updates | mask(events.reads_of(events[read].process)),
            _ => mask(events.relevant(read).iter().copied()),
        };
        pasts[read as usize] & counts | 1 << read
    }

    fn have_orders(&self, sets: impl IntoIterator<Item = Mask>, pasts: &[Mask]) -> Result<bool, Stop> {
        for set in sets {
            if !self.has_order(set, pasts, &mut Vec::new(), &mut BTreeSet::new())? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Whether an order continues with the events `left`, respects the pasts, and gives each read. Orders that agree on all updates
    /// that do not commute are `tried` only once.
    fn has_order(
        &self,
        left: Mask,
        pasts: &[Mask],
        order: &mut Vec<u32>,
        tried: &mut BTreeSet<Vec<u32>>,
    ) -> Result<bool, Stop> {
        self.meter.spend(1)?;
        if left & !self.updates == 0 {
            return Ok(true);
        }

        let mut state = order.clone();
        state.sort_by_key(|&event| match self.events[event].change() {
            Some(_) if self.events.spec == SpecKind::AppendList => (0, self.events[event].key),
            Some((element, _)) => (0, element),
            None => (1, event),
        });
        if !tried.insert(state) {
            return Ok(false);
        }

        let is_view = matches!(self.model, Model::Fifo | Model::Causal);
        for event in
            members(left).filter(|&event| (pasts[event as usize] | self.replaced[event as usize]) & left == 0)
        {
            let seen =
                order.iter().copied().filter(|earlier| is_view || pasts[event as usize] >> earlier & 1 == 1);
            if self.events[event].is_update() || self.gives(seen, event) {
                order.push(event);
                if self.has_order(left & !(1 << event), pasts, order, tried)? {
                    return Ok(true);
                }
                order.pop();
            }
        }
        Ok(false)
    }

    fn gives(&self, order: impl Iterator<Item = u32>, read: u32) -> bool {
        let (events, key) = (self.events, self.events[read].key);
        let (mut elements, mut sum) = (events.initial.of(key).to_vec(), 0);

        for event in order.map(|event| &events[event]).filter(|event| event.key == key) {
            sum += event.amount();
            if let Some((element, is_there)) = event.change() {
                elements.retain(|&other| other != element || events.spec == SpecKind::AppendList);
                elements.extend(is_there.then_some(element));
            }
        }

        match &events[read].action {
            Action::Sum(found) => *found == sum,
            Action::Contains(element, is_there) => elements.contains(element) == *is_there,
            Action::Elements(found) if events.spec == SpecKind::AppendList => **found == elements,
            Action::Elements(found) => {
                found.len() == elements.len() && elements.iter().all(|element| found.contains(element))
            }
            _ => false,
        }
    }
}
