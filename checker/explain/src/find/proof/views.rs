//! What reads say about the order of writes, until one of them contradicts it.
//!
//! A read contradicts the orders if it comes before its source, or if another write lies between the two. Otherwise each write
//! before the read is also before its source. Where reads have a place among the writes, each write after the source is also after
//! the read. The orders of one read are added together, so they cannot close a cycle unnoticed.

use super::graph::{Cycle, Fact, Graph, Paths};
use super::ground::Ground;
use super::scene::{Node, Scene, Sources};
use std::collections::BTreeSet;
use std::rc::Rc;
use tribunal_checker::certificate::Why;
use tribunal_checker::certificate::rules::{
    FROM_READ, LOWER_VERSION, OVERWRITTEN, READS_INITIAL, READS_OLDER,
};
use tribunal_checker::model::{Guarantees, Model};

/// Derives all orders, unless they form a cycle. Returns the pairs of writes that the model must order, and that stay open.
pub(super) fn saturate<'a>(
    scene: &'a Scene<'a>,
    ground: &Ground<'a>,
    sources: &Sources,
) -> Result<Vec<(Node, Node)>, Cycle> {
    if scene.is_versioned {
        check_versions(scene, ground, sources)?;
    }
    let views = audiences(scene, sources).into_iter().map(|reads| View::new(scene, ground, sources, reads));
    let mut views: Vec<View<'_, '_>> = views.collect::<Result<_, _>>()?;

    // A contradiction is easier to follow the fewer kinds of derived order it needs.
    let plain = views
        .iter()
        .flat_map(|view| view.reads.iter().filter_map(|&read| view.look_at(read).contradiction()));
    if let Some(cycle) = plain.min_by_key(|cycle| cycle.branch().named().len()) {
        return Err(cycle);
    }
    if scene.model != Model::CausalWeak {
        while round(scene, &mut views, Rule::Overwritten)? || round(scene, &mut views, Rule::Overtaken)? {}
    }

    Ok(unordered(scene, sources, &views))
}

/// Checks that no read had to see a write with a greater version than its own, which needs no source of the read. Also
/// checks that the writes alone can follow their versions.
fn check_versions<'a>(scene: &'a Scene<'a>, ground: &Ground<'a>, sources: &Sources) -> Result<(), Cycle> {
    let is_plain_read =
        |&node: &Node| scene.members[node].reads.is_some() && scene.members[node].writes.is_none();
    let reads_beside =
        |read: Node| sources.of.keys().copied().filter(|&other| agrees(scene, read, other)).collect();
    let mut cycles = Vec::new();
    for read in scene.nodes().filter(is_plain_read).take_while(|_| !scene.is_spent()) {
        let view = View::unversioned(scene, ground, sources, reads_beside(read))?;
        let visible = view.visibility().before(read);
        let newer = sources
            .writes_beside(scene, read)
            .filter(|&write| visible.has(write) && scene.is_older(read, write));
        cycles.extend(newer.min_by_key(|&write| visible.length(write)).map(|write| {
            let fact = Fact::derived(scene, (read, write), READS_OLDER, &[], Vec::new());
            Cycle::new(fact, view.visibility().facts(&visible.path(write)))
        }));
    }
    if let Some(cycle) = cycles.into_iter().min_by_key(|cycle| cycle.branch().named().len()) {
        return Err(cycle);
    }
    View::new(scene, ground, sources, Vec::new()).map(drop)
}

/// The pairs of writes to one key on whose order the views must agree, and do not yet.
fn unordered(scene: &Scene<'_>, sources: &Sources, views: &[View<'_, '_>]) -> Vec<(Node, Node)> {
    // In a single view, the order of two writes that nobody read makes no difference.
    let relevant: BTreeSet<Node> = match scene.model {
        Model::Processor => sources.writes(scene).collect(),
        model if model.is_one_view() || model == Model::Cache => {
            sources.of.values().flatten().copied().collect()
        }
        _ => BTreeSet::new(),
    };

    let mut pairs = BTreeSet::new();
    for write in relevant {
        let older: Vec<Paths> = views.iter().map(|view| view.order.before(write)).collect();
        let newer: Vec<Paths> = views.iter().map(|view| view.order.after(write)).collect();
        let is_agreed =
            |other: Node| [&older, &newer].iter().any(|side| side.iter().all(|paths| paths.has(other)));

        let open = sources.writes_beside(scene, write).filter(|&other| !is_agreed(other));
        pairs.extend(open.map(|other| (write.min(other), write.max(other))));
    }
    pairs.into_iter().collect()
}

/// The groups of reads that must agree with each other.
fn audiences(scene: &Scene<'_>, sources: &Sources) -> BTreeSet<Vec<Node>> {
    let reads = || sources.of.keys().copied();
    reads().map(|read| reads().filter(|&other| agrees(scene, read, other)).collect()).collect()
}

/// Whether the view of a read also has another one.
fn agrees(scene: &Scene<'_>, read: Node, other: Node) -> bool {
    match scene.model {
        Model::Fifo | Model::Slow | Model::Processor | Model::Causal => {
            let is_cas = scene.members[other].writes.is_some();
            is_cas || scene.members[read].process == scene.members[other].process
        }
        model => !model.is_synchronised() || scene.share_key(read, other),
    }
}

#[derive(Clone, Copy)]
enum Rule {
    /// A write before the read is before its source.
    Overwritten,
    /// A write after the source is after the read.
    Overtaken,
}

/// Applies a rule to each read. Returns whether anything new followed.
fn round(scene: &Scene<'_>, views: &mut [View<'_, '_>], rule: Rule) -> Result<bool, Cycle> {
    let mut has_grown = false;

    for at in 0..views.len() {
        if matches!(rule, Rule::Overtaken) && views[at].visibility.is_some() {
            continue;
        }

        for read in views[at].reads.clone().into_iter().take_while(|_| !scene.is_spent()) {
            let sight = views[at].look_at(read);
            sight.contradiction().map_or(Ok(()), Err)?;

            for fact in sight.consequences(rule) {
                has_grown = true;
                if scene.model == Model::Processor && matches!(rule, Rule::Overwritten) {
                    views.iter_mut().try_for_each(|view| view.order.try_add(Rc::clone(&fact)))?;
                }
                views[at].order.add(fact);
            }
        }
    }
    Ok(has_grown)
}

/// Reads that agree on one order of the writes.
struct View<'a, 'b> {
    scene: &'a Scene<'a>,
    sources: &'b Sources,
    reads: Vec<Node>,
    order: Graph<'a>,
    /// The paths by which a write reaches a read, in the models where an order of two writes makes nothing visible.
    visibility: Option<Graph<'a>>,
}

impl<'a, 'b> View<'a, 'b> {
    fn new(
        scene: &'a Scene<'a>,
        ground: &Ground<'a>,
        sources: &'b Sources,
        reads: Vec<Node>,
    ) -> Result<Self, Cycle> {
        let mut view = Self::unversioned(scene, ground, sources, reads)?;
        for first in sources.writes(scene).filter(|_| scene.is_versioned) {
            let newer = sources.writes_beside(scene, first).filter(|&second| scene.is_older(first, second));
            for second in newer.take_while(|_| !scene.is_spent()) {
                view.order.try_add(Fact::derived(scene, (first, second), LOWER_VERSION, &[], Vec::new()))?;
            }
        }
        Ok(view)
    }

    /// The view without the orders that versions give the writes.
    fn unversioned(
        scene: &'a Scene<'a>,
        ground: &Ground<'a>,
        sources: &'b Sources,
        reads: Vec<Node>,
    ) -> Result<Self, Cycle> {
        let mut order = ground.graph.clone();
        for (&read, &source) in &sources.of {
            let Some(source) = source.filter(|_| scene.model == Model::Causal || reads.contains(&read))
            else {
                continue;
            };
            let fact = Fact::recorded(scene, (source, read), Why::ReadsFrom);

            // Without synchronisation a read orders nothing, but it cannot see the future either.
            if scene.model.is_synchronised() && scene.members[read].writes.is_none() {
                ground.graph.allows(&fact)?;
            } else {
                order.try_add(fact)?;
            }
        }

        let visibility = match scene.model {
            Model::CausalWeak | Model::CausalConvergent | Model::Session(_) => Some(order.clone()),
            model => model.is_synchronised().then(|| ground.graph.clone()),
        };

        // Without monotonic writes, a client's writes to one key keep their order, but that makes none of them visible.
        if matches!(scene.model, Model::Session(set) if !set.contains(Guarantees::MONOTONIC_WRITES)) {
            for first in sources.writes(scene) {
                for second in sources
                    .writes_beside(scene, first)
                    .filter(|&second| scene.in_program_order(first, second))
                {
                    order.try_add(Fact::recorded(scene, (first, second), Why::ProgramOrder))?;
                }
            }
        }
        Ok(Self { scene, sources, reads, order, visibility })
    }

    fn visibility(&self) -> &Graph<'a> {
        self.visibility.as_ref().unwrap_or(&self.order)
    }

    fn look_at(&self, read: Node) -> Sight<'a, '_> {
        let source = self.sources.of[&read].map(|source| (source, self.order.after(source)));
        Sight { view: self, read, visible: self.visibility().before(read), source }
    }

    /// The writes to the key of a read that happened, apart from its source.
    fn rivals(&self, read: Node) -> impl Iterator<Item = Node> {
        let source = self.sources.of[&read];
        self.sources.writes_beside(self.scene, read).filter(move |&write| Some(write) != source)
    }
}

/// A read with the paths to it, and the paths from its source.
struct Sight<'a, 'b> {
    view: &'b View<'a, 'b>,
    read: Node,
    visible: Paths,
    /// `None` for the initial value.
    source: Option<(Node, Paths)>,
}

impl Sight<'_, '_> {
    fn is_newer(&self, write: Node) -> bool {
        self.source.as_ref().is_none_or(|(_, newer)| newer.has(write))
    }

    /// The shortest cycle through a newer write that the read had to see.
    fn contradiction(&self) -> Option<Cycle> {
        let Self { view, read, visible, source } = self;
        let members = &view.scene.members;

        // Nobody would believe that a read missed a value that gives the same result.
        let compared = Some(view.scene.history.micro(members[*read].op).value);
        let has_same_result =
            |write: Node| (members[write].writes == compared) == members[*read].reads.is_some();
        let cost = |&write: &Node| {
            let since_source = source.as_ref().map_or(0, |(_, newer)| newer.length(write));
            (has_same_result(write), visible.length(write) + since_source)
        };
        let missed = view
            .rivals(*read)
            .filter(|&write| visible.has(write) && self.is_newer(write))
            .min_by_key(cost)?;

        Some(match source {
            Some((source, newer)) => {
                Cycle::new(self.overwritten(missed, *source), view.order.facts(&newer.path(missed)))
            }
            None => Cycle::new(self.overtaken(missed), view.visibility().facts(&visible.path(missed))),
        })
    }

    /// The orders that follow by a rule, and are not known yet.
    fn consequences(&self, rule: Rule) -> Vec<Rc<Fact>> {
        let rivals = self.view.rivals(self.read);

        match (rule, &self.source) {
            (Rule::Overwritten, &Some((source, _))) => {
                let known = self.view.order.before(source);
                let older = rivals.filter(|&write| self.visible.has(write) && !known.has(write));
                older.map(|write| self.overwritten(write, source)).collect()
            }
            (Rule::Overtaken, _) => {
                let known = self.view.order.after(self.read);
                let newer = rivals.filter(|&write| self.is_newer(write) && !known.has(write));
                newer.map(|write| self.overtaken(write)).collect()
            }
            (Rule::Overwritten, None) => Vec::new(),
        }
    }

    fn overwritten(&self, write: Node, source: Node) -> Rc<Fact> {
        let path = self.visible.path(write);
        Fact::derived(
            self.view.scene,
            (write, source),
            OVERWRITTEN,
            &path[1..],
            self.view.visibility().facts(&path),
        )
    }

    fn overtaken(&self, write: Node) -> Rc<Fact> {
        let (scene, ends) = (self.view.scene, (self.read, write));
        let Some((_, newer)) = &self.source else {
            return Fact::derived(scene, ends, READS_INITIAL, &[], Vec::new());
        };

        let path = newer.path(write);
        Fact::derived(scene, ends, FROM_READ, &path[..path.len() - 1], self.view.order.facts(&path))
    }
}
