//! Proves a violation of registers by paths: a write reaches a read, and the read returned something older.
//!
//! The search looks only at a few operations that violate the model, and at those that they depend on. It derives orders by the
//! [rules](tribunal_checker::certificate::rules) of certificates until a cycle closes. If none does, it distinguishes cases: the
//! sources of a repeated value, or the two orders of a pair of operations. The result holds in the whole history.

mod graph;
mod ground;
mod locks;
mod scene;
mod views;

use crate::subject::SHOWN;
use graph::Cycle;
use ground::Ground;
use scene::{Scene, Sources};
use tribunal_checker::certificate::rules::ASSUMED;
use tribunal_checker::certificate::{Assumption, Branch, Edge, Why};
use tribunal_checker::history::{History, OpId, Outcome};
use tribunal_checker::model::Model;

/// The most assumptions of one case.
const DEPTH: usize = 64;

/// The most pairs of operations that are considered for the next distinction.
const PAIRS: usize = 48;

/// All answers to something that the history leaves open.
type Question = Vec<Assumption>;

/// The answers to a question, each with the cycle that it closes at once, if it does.
type Cases = Vec<(Assumption, Option<Cycle>)>;

/// A cycle for each case, if the operations `about` lead to a proof within the budget.
pub(super) fn by_cases(history: &History, model: Model, about: &[OpId]) -> Option<Vec<Branch>> {
    search(history, model, about, DEPTH)
}

/// A cycle that needs no assumption.
pub(super) fn directly(history: &History, model: Model, about: &[OpId]) -> Option<Branch> {
    search(history, model, about, 0)?.pop()
}

fn search(history: &History, model: Model, about: &[OpId], depth: usize) -> Option<Vec<Branch>> {
    let scene = Scene::around(history, model, about)?;
    Search { scene: &scene, ground: Ground::new(&scene, &[]), depth }.prove(&[], &[])
}

struct Search<'a> {
    scene: &'a Scene<'a>,
    /// It serves all cases that assume no order.
    ground: Result<Ground<'a>, Cycle>,
    depth: usize,
}

impl Search<'_> {
    /// The branches below a case. They list only the assumptions that they add to `given`. The `refuted` answers closed a cycle in
    /// an enclosing case, so they do here.
    fn prove(&self, given: &[Assumption], refuted: &[(Assumption, Cycle)]) -> Option<Vec<Branch>> {
        let questions = match self.derive(given) {
            Err(cycle) => return Some(vec![cycle.branch()]),
            Ok(_) if given.len() >= self.depth => return None,
            Ok(questions) => questions,
        };

        let (mut all, mut refuted) = (Vec::new(), refuted.to_vec());
        for (answer, cycle) in self.most_telling(given, questions, &mut refuted)? {
            let mut branches = match cycle {
                Some(cycle) => vec![cycle.branch()],
                None => self.prove(&[given, &[answer]].concat(), &refuted)?,
            };
            if !branches.iter().any(|branch| self.rests_on(branch, answer)) {
                return Some(branches);
            }

            branches.iter_mut().for_each(|branch| branch.given.insert(0, answer));
            all.append(&mut branches);
        }
        Some(all)
    }

    /// Derives the orders of a case. Returns what is still open, unless they contradict each other.
    fn derive(&self, given: &[Assumption]) -> Result<Vec<Question>, Cycle> {
        let scene = self.scene;
        let assumes_order = given.iter().any(|assumption| matches!(assumption, Assumption::Order { .. }));
        let own = assumes_order.then(|| Ground::new(scene, given));
        let ground = own.as_ref().unwrap_or(&self.ground).as_ref().map_err(Cycle::clone)?;

        let sources = Sources::new(scene, given);
        let writes = views::saturate(scene, ground, &sources)?;

        let pairs = ground.unordered().iter().chain(&writes).take(PAIRS);
        let orders = pairs.map(|&(a, b)| {
            let order =
                |first, second| Assumption::Order { first: scene.op(first), second: scene.op(second) };
            vec![order(a, b), order(b, a)]
        });
        Ok(sources.questions(scene).chain(orders).collect())
    }

    /// The question that leaves the fewest answers without a cycle. `None` if the budget is spent.
    fn most_telling(
        &self,
        given: &[Assumption],
        mut questions: Vec<Question>,
        refuted: &mut Vec<(Assumption, Cycle)>,
    ) -> Option<Cases> {
        let inherited = refuted.len();
        let known = |refuted: &[(Assumption, Cycle)], answer: Assumption| {
            refuted[..inherited].iter().position(|earlier| earlier.0 == answer)
        };
        questions.sort_by_cached_key(|answers| {
            answers.iter().filter(|&&answer| known(refuted, answer).is_none()).count()
        });

        // Few cases matter most in a proof that is shown whole. In a larger one, any question will do that opens no second case.
        let enough = usize::from(self.scene.members.len() > SHOWN && !given.is_empty());

        let (mut best, mut fewest) = (None, usize::MAX);
        for question in questions {
            let (mut cases, mut open) = (Cases::new(), 0);
            for answer in question {
                if open == fewest || self.scene.is_spent() {
                    break;
                }
                let cycle = known(refuted, answer).map(|at| refuted[at].1.clone()).or_else(|| {
                    let cycle = self.derive(&[given, &[answer]].concat()).err()?;
                    refuted.push((answer, cycle.clone()));
                    Some(cycle)
                });
                open += usize::from(cycle.is_none());
                cases.push((answer, cycle));
            }

            if open < fewest {
                (best, fewest) = (Some(cases), open);
            }
            if fewest <= enough {
                break;
            }
        }
        best.filter(|_| !self.scene.is_spent())
    }

    /// Whether a branch may need an assumption.
    fn rests_on(&self, branch: &Branch, assumption: Assumption) -> bool {
        match assumption {
            Assumption::Source { read, write } => {
                // Only its reader shows that a write without an answer happened.
                let is_unanswered = |&op: &OpId| self.scene.history.outcome(op) == Outcome::Info;
                let named = branch.named();
                named.contains(&read) || write.iter().any(is_unanswered) && named.iter().any(is_unanswered)
            }
            Assumption::Order { first, second } => {
                let edge = Edge {
                    from: first,
                    to: second,
                    why: Why::Derived { rule: ASSUMED, because: Vec::new() },
                };
                branch.edges.contains(&edge) || branch.lemmas.contains(&edge)
            }
        }
    }
}

#[cfg(test)]
mod tests;
