//! Adds the orders that the results of reads force, until there are no more or they contradict each other.
//!
//! # Algorithm
//! A read has an edge from each update that its result needs. Then the [past] of each read is searched for an update that
//! contradicts its result. If nothing undoes that update, the read has missed it, and the path between them is the proof. If one
//! other update undoes it, the read saw that one too, and later. A list orders its appends, and a process its updates of an element.
//!
//! ```text
//! P   add p ─┐
//! Q          └→ read {p} ── add r ─┐
//! R                                └→ read {r}     the read missed p
//! ```
//!
//! The models differ in who shares the orders of updates. With one arbitration all reads do, and in causal-weak none. In a view the
//! reads of one process do, and these orders also make updates visible.
//!
//! # Why it is correct
//! Every edge is in every witness. If no result leaves a choice and no edge is left to add, each order that extends the edges gives
//! the reads that share it.
//!
//! # Complexity
//! Linear in the elements that are read, plus a search for each process, back to the oldest update that it missed. With removals
//! that search goes back to the first update of the key, and is repeated until no edge is new.

mod graph;
mod past;
mod proof;

use super::results::Sources;
use crate::engine::finding::{Finding, MOST_ENTRIES};
use crate::evidence::{UpdateOrder, Visibility, Witness};
use crate::limits::{Charged, Meter, Stop};
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::{NONE, UNKNOWN};
use crate::problem::replicated::{Program, ops, pairs};
use crate::spec::SpecKind;
use crate::spec::replicated::{Events, guarantees};
use graph::{Graph, Link, Overlay};
use past::{Derived, Past};
use proof::{Conflict, Flaw};
use rustc_hash::FxHashSet;
use tribunal_base::csr::Csr;
use tribunal_base::threads;

/// The work for each event, where saturation can only refute, or is slow and only one of many checks.
const REFUTING: u64 = 1 << 11;

/// The verdict, unless a choice is left.
///
/// # Errors
/// The limit that was reached.
pub(super) fn decide(
    events: &Events,
    model: Model,
    wants_witness: bool,
    meter: &Meter,
) -> Result<Option<Finding>, Stop> {
    let set = guarantees(model);
    let sources = &Sources::new(events, set);
    if let Some(finding) = sources.sums.out_of_bounds(events, set) {
        return Ok(Some(finding));
    }

    // Without monotonic reads, each read needs edges of its own from all removals. The four guarantees together are cheaper.
    let is_quadratic = sources.has_removals && !set.contains(Guarantees::MONOTONIC_READS);
    if is_quadratic {
        let strongest = decide(events, Model::Session(Guarantees::ALL), wants_witness, meter)?;
        if strongest.as_ref().is_none_or(|finding| finding.evidence.is_ok()) {
            return Ok(strongest);
        }
    }

    let is_open = sources.leave_a_choice();
    let is_bounded = is_open || is_quadratic && meter.purpose().is_brief;
    let own = &meter.with_work(if is_bounded { REFUTING * events.all.len() as u64 } else { u64::MAX });
    let program = &Program::new(events, set);
    let mut saturation = Saturation::new(events, model, sources, program, own);

    Ok(match saturation.run() {
        Ok(_) if is_open => None,
        Ok(groups) if wants_witness => Some(Finding::holds(saturation.witness(&groups))),
        Ok(_) => Some(Finding::holds(Witness::Omitted)),
        Err(End::Conflict(_)) if saturation.has_guessed => None,
        Err(End::Conflict(mut conflict)) => {
            conflict.links.splice(0..0, saturation.derived);
            Some(Finding::broken(proof::of(events, model, sources, program, &conflict)))
        }
        Err(End::Stop(Stop::Budget)) if own.work_left() == 0 => None,
        Err(End::Stop(stop)) => return Err(stop),
    })
}

enum End {
    Conflict(Conflict),
    Stop(Stop),
}

impl From<Stop> for End {
    fn from(stop: Stop) -> Self {
        Self::Stop(stop)
    }
}

impl End {
    fn of(flaw: Flaw, links: Vec<Link>, viewer: Option<u32>) -> Self {
        Self::Conflict(Conflict { flaw, links, viewer })
    }
}

/// Reads that share an order of updates, and the edges that only they have.
struct Group {
    reads: Vec<u32>,
    links: Vec<Link>,
}

struct Saturation<'a> {
    events: &'a Events,
    model: Model,
    sources: &'a Sources<'a>,
    program: &'a Program,
    meter: &'a Meter,
    /// By process: the edges to its reads from the updates that their results need.
    needed: Vec<Vec<(u32, u32)>>,
    /// Further edges to reads. Each follows from earlier ones, unless one was guessed.
    derived: Vec<Link>,
    has_guessed: bool,
}

impl<'a> Saturation<'a> {
    fn new(
        events: &'a Events,
        model: Model,
        sources: &'a Sources<'a>,
        program: &'a Program,
        meter: &'a Meter,
    ) -> Self {
        let needed = needed_edges(events, sources, guarantees(model));
        Self { events, model, sources, program, meter, needed, derived: Vec::new(), has_guessed: false }
    }

    fn seen(&self) -> impl Iterator<Item = (u32, u32)> + Clone {
        self.needed.iter().flatten().copied().chain(self.derived.iter().map(Link::ends))
    }

    fn run(&mut self) -> Result<Vec<Group>, End> {
        if self.model == Model::Fifo {
            let graph = Graph::of_program(self.events, self.program, self.seen());
            let own = |edges: &Vec<(u32, u32)>| {
                edges.iter().map(|&(update, read)| Link::seen(update, read)).collect()
            };
            return Ok(self.views(&graph, &Vec::from_iter(self.needed.iter().map(own)))?.0);
        }

        loop {
            let (graph, orders) = self.saturate_pasts()?;
            match self.model {
                Model::Causal => {}
                Model::CausalWeak => return self.order_for_each_read(&graph, &orders.concat()),
                _ => return self.one_order(&graph, orders.concat()).map(|group| vec![group]),
            }

            // A view may put an update before a read that does not have it in its causal past. Each read also needs a view of
            // that past alone. The simplest way to get one is to assume that the read saw the update.
            let (views, early) = self.views(&graph, &orders)?;
            if early.is_empty() || !self.sources.has_removals || self.sources.leave_a_choice() {
                return Ok(views);
            }
            self.has_guessed = true;
            self.derived.extend(early);
        }
    }

    /// Does some work for each process, side by side.
    fn by_process<T: Send>(
        &self,
        graph: &Graph<'_>,
        work: impl Fn(&mut Past<'_>, u32) -> Result<T, End> + Sync,
    ) -> Result<Vec<T>, End> {
        let past = || Past::new(self.events, self.sources, graph, guarantees(self.model), self.meter);
        threads::try_map_with(self.events.of_process.rows(), past, |past, process| work(past, process as u32))
    }

    /// Derives what each read saw. Returns the graph of that, and for each process the orders of updates that its reads force.
    fn saturate_pasts(&mut self) -> Result<(Graph<'a>, Vec<Vec<Link>>), End> {
        let mut memory = Charged::new(self.meter);
        loop {
            memory.now(size_of_val(&self.derived[..]))?;
            let graph = Graph::new(self.events, self.program, self.seen())
                .map_err(|cycle| End::of(Flaw::Cycle(cycle), Vec::new(), None))?;

            let links = self.by_process(&graph, |past, process| match past.search(process)? {
                Derived { missed: Some(flaw), links, .. } => Err(End::of(flaw.into(), links, None)),
                Derived { links, .. } => Ok(links),
            })?;

            let known = self.derived.len();
            self.derived.extend(links.iter().flatten().filter(|link| !link.is_order()));
            if self.derived.len() == known {
                return Ok((graph, links));
            }
        }
    }

    /// The orders that the lists of some reads show. Most repetitions are left out.
    fn list_orders(&self, reads: &[u32], overlay: &mut Overlay, links: &mut Vec<Link>) {
        for &read in reads.iter().filter(|_| self.events.spec == SpecKind::AppendList) {
            let appends =
                self.events[read].found().iter().map(|&element| self.sources.only(read, element, true));
            let mut from = NONE;

            for to in appends.filter(|&append| append < UNKNOWN) {
                if from != NONE && overlay.before(to).next() != Some(from) {
                    overlay.add(from, to);
                    links.push(Link { from, to, read, undone: NONE });
                }
                from = to;
            }
        }
    }

    /// Puts the edges of some reads into an overlay.
    fn group(&self, reads: Vec<u32>, mut links: Vec<Link>, overlay: &mut Overlay) -> Group {
        overlay.clear();
        links.iter().for_each(|link| overlay.add(link.from, link.to));
        self.list_orders(&reads, overlay, &mut links);
        Group { reads, links }
    }

    fn one_order(&self, graph: &Graph<'_>, mut orders: Vec<Link>) -> Result<Group, End> {
        let own = self.events.replacements(guarantees(self.model));
        orders.extend(own.into_iter().map(|(from, to)| Link { from, to, read: NONE, undone: NONE }));

        let mut overlay = Overlay::new(graph);
        let group = self.group(self.events.reads().collect(), orders, &mut overlay);
        match overlay.cycle(graph) {
            Some(cycle) => Err(End::of(Flaw::Cycle(cycle), group.links, None)),
            None => Ok(group),
        }
    }

    /// causal-weak. Reads mostly agree by key or by process, and one order for many reads costs less than one for each.
    fn order_for_each_read(&self, graph: &Graph<'_>, orders: &[Link]) -> Result<Vec<Group>, End> {
        if let Ok(group) = self.one_order(graph, orders.to_vec()) {
            return Ok(vec![group]);
        }

        let events = self.events;
        let (mut overlay, mut groups) = (Overlay::new(graph), Vec::new());
        let mut left: Vec<u32> = events.reads().collect();
        let orders_of = Csr::new(events.all.len(), orders.iter().map(|&link| (link.read, link)));
        let ways: [&dyn Fn(u32) -> u32; 2] = [&|read| events[read].key, &|read| events[read].process];

        for shared in ways {
            let reads = crate::sort::sorted(std::mem::take(&mut left), shared);
            for reads in reads.chunk_by(|&a, &b| shared(a) == shared(b)) {
                self.meter.check()?;
                let links = reads.iter().flat_map(|&read| orders_of.of(read)).copied().collect();
                let group = self.group(reads.to_vec(), links, &mut overlay);
                match overlay.cycle(graph) {
                    Some(_) => left.extend(reads),
                    None => groups.push(group),
                }
            }
        }

        // An order of a set is recorded only for the first read of a process that forces it.
        let session = |read: u32| (events[read].process, events[read].key);
        let mut memory = (Charged::new(self.meter), 0);
        for reads in left.chunk_by(|&a, &b| session(a) == session(b)) {
            let mut earlier: Vec<Link> = Vec::new();
            for &read in reads {
                earlier.extend(orders_of.of(read));
                let links = earlier
                    .iter()
                    .filter(|link| agrees(events, read, link.to))
                    .map(|&link| Link { read, ..link });

                let group = self.group(vec![read], links.collect(), &mut overlay);
                if let Some(cycle) = overlay.cycle(graph) {
                    return Err(End::of(Flaw::Cycle(cycle), group.links, None));
                }
                memory.1 += size_of_val(&group.links[..]);
                memory.0.now(memory.1).and(self.meter.check())?;
                groups.push(group);
            }
        }
        Ok(groups)
    }

    /// Saturates the view of each process, which begins with some edges. Also returns where those make an update visible.
    fn views(&self, graph: &Graph<'_>, links: &[Vec<Link>]) -> Result<(Vec<Group>, Vec<Link>), End> {
        let views = self.by_process(graph, |past, process| {
            let reads = self.events.reads_of(process).collect();
            let mut view = self.group(reads, links[process as usize].clone(), &mut past.overlay);
            if view.links.is_empty() && self.model == Model::Causal {
                return Ok((view, Vec::new()));
            }
            let mut known: FxHashSet<_> =
                view.links.iter().filter(|link| link.undone != NONE).map(Link::ends).collect();

            loop {
                if let Some(cycle) = past.overlay.cycle(graph) {
                    return Err(End::of(Flaw::Cycle(cycle), view.links, Some(process)));
                }

                let Derived { mut links, early, missed } = past.search(process)?;
                links.retain(|link| known.insert(link.ends()));
                links.iter().for_each(|link| past.overlay.add(link.from, link.to));
                view.links.extend(&links);

                match missed {
                    Some(flaw) => return Err(End::of(flaw.into(), view.links, Some(process))),
                    None if links.is_empty() => return Ok((view, early)),
                    None => {}
                }
            }
        })?;

        let (views, early): (Vec<_>, Vec<_>) = views.into_iter().unzip();
        Ok((views, early.concat()))
    }

    fn witness(&self, groups: &[Group]) -> Witness {
        if groups.iter().map(|group| group.links.len()).sum::<usize>() > MOST_ENTRIES {
            return Witness::Omitted;
        }

        let events = self.events;
        let order = |Group { reads, links }: &Group| {
            let edges = |is_order| {
                pairs(events, links.iter().filter(|link| link.is_order() == is_order).map(Link::ends))
            };
            UpdateOrder { reads: ops(events, reads.iter().copied()), before: edges(true), seen: edges(false) }
        };
        Witness::Visibility(Visibility {
            model: self.model,
            seen: pairs(events, self.seen().filter(|_| self.model != Model::Fifo)),
            orders: groups.iter().filter(|group| !group.reads.is_empty()).map(order).collect(),
        })
    }
}

/// Whether a read of a set finds an element as an update leaves it.
fn agrees(events: &Events, read: u32, update: u32) -> bool {
    let is_as_left = |(element, is_there)| events[read].found().contains(&element) == is_there;
    events.relevant(read).binary_search(&update).is_ok() && events[update].change().is_some_and(is_as_left)
}

/// For each process, the edges from the updates that its reads need. Most edges that follow from others are left out.
fn needed_edges(events: &Events, sources: &Sources<'_>, set: Guarantees) -> Vec<Vec<(u32, u32)>> {
    // The updates of a chain become visible in their order.
    let processes = events.of_process.rows();
    let chain = |update: u32| match events[update].is_certain && set.contains(Guarantees::MONOTONIC_WRITES) {
        true => events[update].process,
        false => processes as u32 + update,
    };
    let chains: Vec<u32> = events.numbers().map(chain).collect();

    // By chain: the last reader that has an edge from it, and its latest such update.
    let clock = || vec![(NONE, 0); processes + events.all.len()];
    threads::map_with(processes, clock, |clock, process| {
        let mut edges = Vec::new();
        for read in events.reads_of(process as u32) {
            let reader = if set.contains(Guarantees::MONOTONIC_READS) { process as u32 } else { read };
            sources.needed(read, |update| {
                let known = &mut clock[chains[update as usize] as usize];
                if known.0 != reader || known.1 < update {
                    *known = (reader, update);
                    edges.push((update, read));
                }
            });
        }
        edges
    })
}
