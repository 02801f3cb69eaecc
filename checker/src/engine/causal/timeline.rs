//! fifo and causal (CM) where reads-from is known and there is no cas: every process's view as a [window] of one timeline.
//! The cost does not grow with the number of processes that have ended.

mod graph;
mod trace;
mod window;

use super::vector_clocks::causal_cycle;
use crate::engine::finding::{Finding, MOST_ENTRIES};
use crate::engine::reads_from::saturation::explain::{self, reads_from, stale_initial};
use crate::engine::reads_from::{Found, Question};
use crate::engine::scope::Scope;
use crate::evidence::{View, Witness};
use crate::limits::{Charged, Stop};
use crate::model::Model;
use crate::problem::reads_from::{INITIAL, Kind, Moments, Registers, Timeline};
use crate::sync;
use graph::Graph;
use std::sync::atomic::{AtomicUsize, Ordering};
use trace::trace;
use tribunal_base::threads;
use window::Window;

/// Windows with more entries than this are omitted from a witness.
const MOST_IN_WINDOWS: usize = 4 * MOST_ENTRIES;

/// Decides the scope's model, which is fifo or causal.
pub(crate) fn decide(Question { table, scope, registers, meter }: Question<'_>) -> Found {
    let mut memory = Charged::new(meter);
    memory.now(registers.len() * (Timeline::BYTES + Graph::BYTES))?;

    let views = Views::new(scope, registers);
    if views.graph.is_causal && !views.timeline.is_acyclic {
        return causal_cycle(registers, meter).map(Some);
    }

    let entries = AtomicUsize::new(0);
    let built = threads::try_map_for(
        registers.len(),
        views.readers.len(),
        || views.window(),
        |window, reader| {
            meter.check().map_err(Failure::Stopped)?;
            if !window.has_view(views.reads(reader)) {
                return Err(Failure::NoView(if scope.evidence {
                    trace(registers, window)
                } else {
                    Vec::new()
                }));
            }

            let length = window.range.len();
            let is_kept = scope.wants_witness()
                && entries.fetch_add(length, Ordering::Relaxed) + length <= MOST_IN_WINDOWS;
            Ok(is_kept.then(|| window.view()))
        },
    );

    let windows: Option<Vec<Vec<u32>>> = match built {
        Ok(windows) => windows.into_iter().collect(),
        Err(Failure::NoView(nodes)) => return Ok(Some(views.refutation(&nodes))),
        Err(Failure::Stopped(stop)) => return Err(stop),
    };
    let witness = windows.map(|windows| views.witness(&windows, table.budgets.most_in_views));
    Ok(Some(Finding::holds(witness.unwrap_or(Witness::Omitted))))
}

enum Failure {
    /// It follows from these nodes.
    NoView(Vec<u32>),
    Stopped(Stop),
}

struct Views<'a> {
    registers: &'a Registers,
    timeline: Timeline,
    graph: Graph,
    /// The chains that have reads.
    readers: Vec<usize>,
}

impl<'a> Views<'a> {
    fn new(scope: Scope<'_>, registers: &'a Registers) -> Self {
        let chains = &registers.chains;
        let reads = |&chain: &usize| chains.range(chain).any(|node| registers.kind(node) == Kind::Read);
        let timeline = Timeline::causal(registers, &Moments::new(scope.history, registers).order());
        let is_causal = scope.model == Model::Causal;

        Self {
            registers,
            graph: Graph::new(registers, &timeline, is_causal),
            timeline,
            readers: (0..chains.len()).filter(reads).collect(),
        }
    }

    fn window(&self) -> Window<'_> {
        Window::new(&self.timeline, &self.graph)
    }

    /// The places of a reader's reads.
    fn reads(&self, reader: usize) -> impl Iterator<Item = u32> {
        let nodes = self.registers.chains.range(self.readers[reader]);
        nodes
            .filter(|&node| self.registers.kind(node) == Kind::Read)
            .map(|node| self.timeline.places[node as usize])
    }

    /// Whole views if they are short enough, and otherwise the timeline and its windows.
    fn witness(&self, windows: &[Vec<u32>], most_entries: usize) -> Witness {
        let Self { registers, timeline, .. } = self;
        let view = |reader: usize, places: &[u32]| View {
            process: Some(registers.chains.process(self.readers[reader])),
            key: None,
            order: timeline.ops(registers, places),
        };

        let writes = registers.kind.iter().filter(|kind| kind.writes()).count();
        if writes.saturating_mul(windows.len()) > most_entries {
            return Witness::Windows {
                order: timeline.steps.iter().map(|step| registers.op(step.node)).collect(),
                views: sync::map_numbers(windows.len(), |reader| view(reader, &windows[reader])),
                reads_from: reads_from(registers),
            };
        }

        let writes: Vec<u32> =
            (0..timeline.len()).filter(|&place| timeline.step(place).kind.writes()).collect();
        let views = sync::map_numbers(windows.len(), |reader| {
            let (window, own) = (&windows[reader], registers.chains.range(self.readers[reader]));
            let is_member = |&&place: &&u32| {
                timeline.step(place).kind.writes() || own.contains(&timeline.step(place).node)
            };
            let start = window.iter().copied().min().unwrap_or(0);

            let mut places = writes[..writes.partition_point(|&write| write < start)].to_vec();
            places.extend(window.iter().filter(is_member));
            places.extend(&writes[writes.partition_point(|&write| write < start + window.len() as u32)..]);
            view(reader, &places)
        });
        if self.graph.is_causal {
            Witness::Causal { views, reads_from: reads_from(registers) }
        } else {
            Witness::Views(views)
        }
    }

    /// The evidence for a violation that follows from these nodes. A write before a read of the initial value is a path by itself.
    fn refutation(&self, nodes: &[u32]) -> Finding {
        let registers = self.registers;
        let precedes = |write: u32, read: u32| {
            registers.chains.ordered(write, read)
                || self.graph.is_causal && explain::find_path(registers, write, read).is_some()
        };

        for &read in nodes.iter().filter(|&&node| registers.source(node) == INITIAL) {
            let is_rival =
                |&&node: &&u32| registers.kind(node).writes() && registers.key(node) == registers.key(read);
            if let Some(&write) = nodes.iter().filter(is_rival).find(|&&write| precedes(write, read)) {
                return stale_initial(registers, read, write);
            }
        }
        Finding::suspects(registers.ops(nodes))
    }
}
