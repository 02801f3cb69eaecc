//! The steps of a path that a model takes from the history, before any read is considered.

use super::graph::{Cycle, Fact, Graph};
use super::locks::SyncOrder;
use super::scene::{Node, Scene};
use crate::paths::guarantees_between;
use tribunal_checker::certificate::rules::ASSUMED;
use tribunal_checker::certificate::{Assumption, Why};
use tribunal_checker::model::Model;

pub(super) struct Ground<'a> {
    pub(super) graph: Graph<'a>,
    unordered: Vec<(Node, Node)>,
}

impl<'a> Ground<'a> {
    /// The steps under the assumed orders, unless they contradict each other already.
    pub(super) fn new(scene: &'a Scene<'a>, given: &[Assumption]) -> Result<Self, Cycle> {
        let justify = |a, b| {
            let why = if scene.in_program_order(a, b) { Why::ProgramOrder } else { Why::RealTime };
            Fact::recorded(scene, (a, b), why)
        };
        let mut graph = Graph::new(scene, |a, b| is_recorded(scene, a, b), justify);

        for assumption in given {
            if let Assumption::Order { first, second } = *assumption {
                graph.try_add(Fact::derived(
                    scene,
                    (scene.node(first), scene.node(second)),
                    ASSUMED,
                    &[],
                    Vec::new(),
                ))?;
            }
        }
        if !scene.model.is_synchronised() {
            return Ok(Self { graph, unordered: Vec::new() });
        }

        let order = SyncOrder::new(scene, graph)?;
        Ok(Self { unordered: order.unordered(), graph: order.happens_before() })
    }

    /// Pairs of synchronisation operations whose order matters and is open.
    pub(super) fn unordered(&self) -> &[(Node, Node)] {
        &self.unordered
    }
}

/// Whether the model keeps a recorded order. For the synchronised models, this is about synchronisation operations alone.
fn is_recorded(scene: &Scene<'_>, a: Node, b: Node) -> bool {
    let is_own = scene.in_program_order(a, b);
    let [first, second] = [a, b].map(|node| scene.members[node].function);

    match scene.model {
        Model::Strict | Model::Linearizable => is_own || scene.in_real_time(a, b),
        Model::Cache | Model::Slow => is_own && scene.share_key(a, b),
        Model::Session(required) => {
            is_own && guarantees_between(first, second).any(|one| required.contains(one))
        }
        model if model.is_synchronised() => {
            first.is_sync() && second.is_sync() && (is_own || scene.in_real_time(a, b))
        }
        _ => is_own,
    }
}
