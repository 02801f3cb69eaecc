//! The weak models on sets, lists and counters as a formula.
//!
//! The first graph says what is visible: a read sees an update iff a path leads from the update to it. Each further graph contains the
//! first, and is an order of updates that some reads share. A view of fifo needs only the first graph, and so does a counter, whose
//! updates commute.

use super::formula::Formula;
use crate::evidence::{UpdateOrder, Visibility};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::replicated::{Program, ops, pairs};
use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Events, guarantees};
use batsat::Lit;
use std::collections::BTreeMap;

/// A formula may take at most this share of the work to build, and at most so much. A larger one would not be solved.
const BUILDING: u64 = 4;
const MOST_BUILDING: u64 = 1 << 26;

/// About the work for one literal with its clauses.
const LITERAL: usize = 64;

/// A witness, or `None` if there is none.
///
/// # Errors
/// The limit that was reached.
pub(in crate::engine) fn solve(
    events: &Events,
    model: Model,
    meter: &Meter,
) -> Result<Option<Visibility>, Stop> {
    let program = &Program::new(events, guarantees(model));
    let attempt = |groups: &[Vec<u32>]| Encoding::new(events, model, program, groups, meter)?.solve(groups);

    let mut together = vec![Vec::from_iter(events.reads())];
    together.retain(|reads| !reads.is_empty());
    let mut by_process: Vec<Vec<u32>> =
        events.processes().map(|process| events.reads_of(process).collect()).collect();
    by_process.retain(|reads| !reads.is_empty());

    if model == Model::Fifo {
        let mut orders = Vec::new();
        for view in by_process.chunks(1) {
            let Some(Visibility { seen, orders: own, .. }) = attempt(view)? else { return Ok(None) };
            orders.extend(own.into_iter().next().map(|order| UpdateOrder { seen, ..order }));
        }
        return Ok(Some(Visibility { model, seen: Vec::new(), orders }));
    }

    // These two models let each read have its own order. Shared orders mostly suffice, and their formula is much smaller.
    let found = attempt(if model == Model::Causal { &by_process } else { &together })?;
    if found.is_none()
        && matches!(model, Model::Causal | Model::CausalWeak)
        && events.spec != SpecKind::Counter
    {
        return attempt(&Vec::from_iter(events.reads().map(|read| vec![read])));
    }
    Ok(found)
}

/// An edge between events, which a witness has if both literals hold.
type Conditional = ((u32, u32), [Lit; 2]);

struct Encoding<'a> {
    events: &'a Events,
    model: Model,
    formula: Formula<'a>,
    nodes: u32,
    has_one_graph: bool,
    /// By graph, update and read: whether the update is before the read.
    visible: BTreeMap<(u32, u32, u32), Lit>,
    /// The orders of updates that the group at hand may need.
    orders: Vec<Conditional>,
    meter: &'a Meter,
    /// Building ends when the meter has counted this much work.
    most_work: u64,
}

impl<'a> Encoding<'a> {
    /// The graphs with program order, for groups of reads that share an order.
    fn new(
        events: &'a Events,
        model: Model,
        program: &Program,
        groups: &[Vec<u32>],
        meter: &'a Meter,
    ) -> Result<Self, Stop> {
        let has_one_graph = model == Model::Fifo || events.spec == SpecKind::Counter;
        let (graphs, nodes) = (if has_one_graph { 1 } else { 1 + groups.len() }, program.nodes() as u32);

        let literals: u64 = groups.iter().flatten().map(|&read| events.relevant(read).len() as u64).sum();
        let size = (LITERAL as u64 * literals + u64::from(nodes).pow(2) / 16).saturating_mul(graphs as u64);
        let building = MOST_BUILDING.min(meter.work_left() / BUILDING);
        if size > building {
            return Err(Stop::Budget);
        }

        let mut formula = Formula::new(graphs, 1, &Vec::from_iter(0..nodes), meter)?;
        for first in (0..graphs as u32).map(|graph| graph * nodes) {
            for node in events.numbers().flat_map(|event| (event..nodes).step_by(events.all.len())) {
                program.before(node).for_each(|earlier| formula.edge(first + earlier, first + node));
            }
        }

        // These order updates, and make none visible.
        for (earlier, later) in events.replacements(guarantees(model)) {
            (1..graphs as u32).for_each(|graph| formula.edge(graph * nodes + earlier, graph * nodes + later));
        }

        let (visible, orders, most_work) = (BTreeMap::new(), Vec::new(), meter.worked() + building);
        Ok(Self { events, model, formula, nodes, has_one_graph, visible, orders, meter, most_work })
    }

    fn solve(mut self, groups: &[Vec<u32>]) -> Result<Option<Visibility>, Stop> {
        let mut orders = Vec::new();
        for (graph, reads) in (1..).zip(groups) {
            self.group(if self.has_one_graph { 0 } else { graph }, reads)?;
            orders.push(std::mem::take(&mut self.orders));
        }

        let seen: Vec<Conditional> = self.seen(0).collect();
        for graph in 1..=if self.has_one_graph { 0 } else { groups.len() as u32 } {
            for &((update, read), [is_seen, _]) in &seen {
                let before = self.before(graph, update, read);
                self.add(&[!is_seen, before])?;
            }
        }
        if !self.formula.solve(&[])? {
            return Ok(None);
        }

        let order = |((graph, reads), before): ((u32, &Vec<u32>), Vec<Conditional>)| UpdateOrder {
            reads: ops(self.events, reads.iter().copied()),
            before: pairs(self.events, self.chosen(before)),
            seen: pairs(self.events, self.chosen(self.seen(graph))),
        };
        let orders = (1..).zip(groups).zip(orders).map(order).collect();
        Ok(Some(Visibility { model: self.model, seen: pairs(self.events, self.chosen(seen)), orders }))
    }

    fn seen(&self, graph: u32) -> impl Iterator<Item = Conditional> {
        let literals = self.visible.range((graph, 0, 0)..(graph + 1, 0, 0));
        literals.map(|(&(_, update, read), &literal)| ((update, read), [literal; 2]))
    }

    fn chosen(&self, edges: impl IntoIterator<Item = Conditional>) -> impl Iterator<Item = (u32, u32)> {
        let holds =
            |(_, conditions): &Conditional| conditions.iter().all(|&literal| self.formula.holds(literal));
        edges.into_iter().filter(holds).map(|(edge, _)| edge)
    }

    fn add(&mut self, clause: &[Lit]) -> Result<(), Stop> {
        self.formula.add(clause);
        self.formula.account(1)?;
        if self.meter.worked() > self.most_work { Err(Stop::Budget) } else { Ok(()) }
    }

    fn before(&mut self, graph: u32, from: u32, to: u32) -> Lit {
        self.formula.before(graph * self.nodes + from, graph * self.nodes + to)
    }

    /// A literal that the solver decides, and that says whether an update is before a read.
    fn sees(&mut self, graph: u32, update: u32, read: u32) -> Lit {
        if let Some(&literal) = self.visible.get(&(graph, update, read)) {
            return literal;
        }

        let (path, truth) = (self.before(graph, update, read), self.formula.truth);
        let literal = match path {
            _ if self.events[update].op == self.events[read].op => !truth,
            _ if path == truth || path == !truth => return path,
            _ => self.formula.choice(false),
        };
        self.formula.add(&[!literal, path]);
        self.formula.add(&[literal, !path]);
        self.visible.insert((graph, update, read), literal);
        literal
    }

    /// Requires that a graph gives a group of reads.
    fn group(&mut self, graph: u32, reads: &[u32]) -> Result<(), Stop> {
        let events = self.events;
        let is_view = self.model == Model::Causal && graph != 0;

        // The view of one read has its causal past, and gives the earlier reads wherever they stand in it.
        if let (true, &[last]) = (is_view, reads) {
            self.within_past(graph, events.of_key.items(), last)?;
            let mut earlier = events.reads_of(events[last].process).take_while(|&read| read <= last);
            return earlier.try_for_each(|read| self.give(graph, graph, read));
        }

        for &read in reads {
            self.give(0, graph, read)?;
            if is_view {
                self.within_past(graph, events.relevant(read), read)?;
            }
        }
        Ok(())
    }

    /// Requires that a view puts these updates before a read only if the read sees them.
    fn within_past(&mut self, view: u32, updates: &[u32], read: u32) -> Result<(), Stop> {
        updates.iter().try_for_each(|&update| {
            let clause = [!self.before(view, update, read), self.sees(0, update, read)];
            self.add(&clause)
        })
    }

    /// Requires that the updates before a read in the graph `past` give its result in the graph `order`.
    fn give(&mut self, past: u32, order: u32, read: u32) -> Result<(), Stop> {
        let (events, event) = (self.events, &self.events[read]);
        let updates: Vec<(u32, Lit)> =
            events.relevant(read).iter().map(|&update| (update, self.sees(past, update, read))).collect();

        let mut elements: BTreeMap<u32, Vec<(u32, Lit)>> = BTreeMap::new();
        for &(update, is_seen) in &updates {
            if let Some((element, _)) = events[update].change() {
                elements.entry(element).or_default().push((update, is_seen));
            }
        }

        match &event.action {
            &Action::Sum(sum) => self.give_sum(&updates, sum),
            &Action::Contains(element, is_there) => self.give_element(order, &updates, element, is_there),
            Action::Elements(found) if events.spec == SpecKind::AppendList => {
                self.give_list(order, &elements, found)
            }
            Action::Elements(found) => {
                found
                    .iter()
                    .chain(events.initial.of(event.key))
                    .for_each(|&element| _ = elements.entry(element).or_default());
                elements.iter().try_for_each(|(element, updates)| {
                    self.give_element(order, updates, *element, found.contains(element))
                })
            }
            _ => self.add(&[]),
        }
    }

    fn order_if(&mut self, graph: u32, conditions: [Lit; 2], earlier: u32, later: u32) -> Result<(), Stop> {
        self.orders.push(((earlier, later), conditions));
        let before = self.before(graph, earlier, later);
        self.add(&[!conditions[0], !conditions[1], before])
    }

    /// An element of a set is like a register: the read has a source, which is after all opposite updates that it sees.
    fn give_element(
        &mut self,
        graph: u32,
        updates: &[(u32, Lit)],
        element: u32,
        is_there: bool,
    ) -> Result<(), Stop> {
        let (agreeing, opposite): (Vec<(u32, Lit)>, Vec<_>) = updates
            .iter()
            .partition(|&&(update, _)| self.events[update].change() == Some((element, is_there)));

        let mut sources = Vec::new();
        if self.events.is_initial(element) == is_there {
            let is_initial = self.formula.choice(true);
            sources.push(is_initial);
            opposite.iter().try_for_each(|&(_, is_seen)| self.add(&[!is_initial, !is_seen]))?;
        }

        for (source, is_seen) in agreeing {
            let is_source = self.formula.choice(false);
            sources.push(is_source);
            self.add(&[!is_source, is_seen])?;
            opposite.iter().try_for_each(|&(other, is_seen)| {
                self.order_if(graph, [is_source, is_seen], other, source)
            })?;
        }
        self.add(&sources)
    }

    /// Each position of a list has one append, these are in order, and the read sees no others.
    fn give_list(
        &mut self,
        graph: u32,
        appends: &BTreeMap<u32, Vec<(u32, Lit)>>,
        found: &[u32],
    ) -> Result<(), Stop> {
        let mut positions: BTreeMap<u32, Vec<Lit>> =
            appends.values().flatten().map(|&(append, is_seen)| (append, vec![!is_seen])).collect();
        let mut previous: Vec<(u32, Lit)> = Vec::new();

        for element in found {
            let mut choices: Vec<(u32, Lit)> = Vec::new();
            for &(append, is_seen) in appends.get(element).into_iter().flatten() {
                let is_here = self.formula.choice(false);
                self.add(&[!is_here, is_seen])?;
                choices.iter().try_for_each(|&(_, other)| self.add(&[!is_here, !other]))?;
                previous.iter().try_for_each(|&(earlier, was_there)| {
                    self.order_if(graph, [was_there, is_here], earlier, append)
                })?;

                positions.entry(append).or_default().push(is_here);
                choices.push((append, is_here));
            }

            self.add(&Vec::from_iter(choices.iter().map(|&(_, is_here)| is_here)))?;
            previous = choices;
        }
        positions.values().try_for_each(|clause| self.add(clause))
    }

    /// A decision diagram over the increments. Each of its literals says that the remaining ones add up to a certain sum.
    fn give_sum(&mut self, increments: &[(u32, Lit)], mut sum: i128) -> Result<(), Stop> {
        let truth = self.formula.truth;
        let mut open = Vec::new();
        for &(update, is_seen) in increments {
            if is_seen == truth {
                sum -= self.events[update].amount();
            } else if is_seen != !truth {
                open.push((self.events[update].amount(), is_seen));
            }
        }

        let mut least: i128 = open.iter().map(|&(amount, _)| amount.min(0)).sum();
        let mut most: i128 = open.iter().map(|&(amount, _)| amount.max(0)).sum();
        if !(least..=most).contains(&sum) {
            return self.add(&[]);
        }

        let mut layer = BTreeMap::from([(sum, truth)]);
        for (amount, is_seen) in open {
            (least, most) = (least - amount.min(0), most - amount.max(0));

            for (rest, is_reached) in std::mem::take(&mut layer) {
                let [with, without] =
                    [rest - amount, rest].map(|rest| match (least..=most).contains(&rest) {
                        true => *layer.entry(rest).or_insert_with(|| self.formula.choice(false)),
                        false => !truth,
                    });
                self.add(&[!is_reached, !is_seen, with])?;
                self.add(&[!is_reached, is_seen, without])?;
                self.add(&[!is_reached, with, without])?;
            }
        }
        Ok(())
    }
}
