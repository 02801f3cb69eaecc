//! One view of typed calls: the same problems and searches, without a history.

use super::answer::{Answer, DeadEnd};
use super::chain_search::order;
use super::chain_search::problem::Component;
use super::chain_search::search as frontier;
use super::factored;
use super::interval_search::context::Context;
use super::interval_search::lost_values::Tokens;
use super::interval_search::portfolio::{NO_EARLY_REFUTATION, Searched, search_within, without_late_effects};
use crate::engine::Call;
use crate::evidence::{Refutation, Witness};
use crate::history::{OpId, Outcome};
use crate::limits::{Limits, Meter, Stop, is_left_out};
use crate::model::Model;
use crate::problem::{Item, Problem, number};
use crate::sort;
use crate::spec::{CellMachine, Interned, Machine, SequentialSpec};
use crate::sync;
use crate::verdict::{Unknown, Verdict};
use hashbrown::HashMap;
use rustc_hash::{FxBuildHasher, FxHashMap};
use std::collections::BTreeMap;
use tribunal_base::sort::Sort;

const FACTORED: &str = "factored-search";
const RECENT: &str = "recent-search";

/// Well-formed calls to be checked.
pub(crate) struct TypedProblem<'a, S: SequentialSpec> {
    pub spec: &'a S,
    pub calls: &'a [Call<S::Op, S::Ret>],
    pub model: Model,
    /// The calls that may have taken effect, by process, in program order.
    pub order: &'a [u32],
    pub limits: &'a Limits,
    /// About how many steps the search of each part may take.
    pub budget: u64,
}

/// Distinct operations with their results.
type Actions<S> = Vec<(<S as SequentialSpec>::Op, Option<<S as SequentialSpec>::Ret>)>;

/// Checks the calls.
pub(crate) fn decide<S: SequentialSpec>(typed: &TypedProblem<'_, S>) -> Verdict {
    let meter = Meter::start(typed.limits);
    let (actions, action) = typed.actions();
    let observer: Vec<bool> =
        actions.iter().map(|(op, ret)| typed.spec.is_trusted_read(op, ret.as_ref())).collect();
    let parts = if typed.model == Model::Sequential { vec![typed.order.to_vec()] } else { typed.parts() };
    let answers: Vec<_> = sync::map_numbers(parts.len(), |part| {
        let stopped = |reason| (reason, String::new());
        let machine = Interned::new(typed.spec, &actions, &meter).map_err(stopped)?;
        match typed.model {
            Model::Sequential => typed.sequential(&machine, &action, &observer, &meter),
            _ => {
                let cells = typed.spec.cell_machine(&actions).filter(|_| !is_left_out(FACTORED));
                let problem = typed.problem(&parts[part], &action);
                search_in_time(&problem, (&machine, cells), &observer, &meter, typed.budget)
            }
        }
    });
    typed.assemble(&parts, answers)
}

impl<S: SequentialSpec> TypedProblem<'_, S> {
    /// The actions, and for each call its action's number.
    fn actions(&self) -> (Actions<S>, Vec<u32>) {
        let mut ids: HashMap<_, u32, FxBuildHasher> = HashMap::default();
        let mut actions = Actions::<S>::new();
        let numbers = self.calls.iter().map(|call| {
            let ret = call.ret.as_ref().filter(|_| call.outcome == Outcome::Ok);
            *ids.entry((&call.op, ret)).or_insert_with(|| {
                actions.push((call.op.clone(), ret.cloned()));
                number(actions.len() - 1)
            })
        });
        let numbers = numbers.collect();
        (actions, numbers)
    }

    /// The calls by part of the object, smallest part first; one part where some call works on all of the object, or
    /// where program order joins touching calls.
    fn parts(&self) -> Vec<Vec<u32>> {
        let mut parts: BTreeMap<u64, Vec<u32>> = BTreeMap::new();
        for &call in self.order {
            match self.spec.partition(&self.calls[call as usize].op) {
                Some(part) => parts.entry(part).or_default().push(call),
                None => return vec![self.order.to_vec()],
            }
        }
        if self.touching().any(|(a, b)| self.partition(a) != self.partition(b)) {
            return vec![self.order.to_vec()];
        }
        let mut parts: Vec<Vec<u32>> = parts.into_values().collect();
        let order = sort::sorted(0..parts.len(), |part| parts[part].len());
        order.into_iter().map(|part| std::mem::take(&mut parts[part])).collect()
    }

    fn partition(&self, call: u32) -> Option<u64> {
        self.spec.partition(&self.calls[call as usize].op)
    }

    fn interval(&self, call: u32) -> (i64, Option<i64>) {
        let call = &self.calls[call as usize];
        match call.outcome {
            Outcome::Ok if self.model == Model::Strict => (call.start, Some(call.start)),
            Outcome::Ok => (call.start, Some(call.end)),
            _ => (call.start, None),
        }
    }

    /// Pairs of calls of one process that only program order orders.
    fn touching(&self) -> impl Iterator<Item = (u32, u32)> {
        let mut last: Option<u32> = None;
        self.order.iter().filter_map(move |&call| {
            let process = self.calls[call as usize].process;
            let before = last.filter(|&before| {
                self.calls[before as usize].process == process
                    && self.interval(before).1 >= Some(self.interval(call).0)
            });
            if self.calls[call as usize].outcome == Outcome::Ok {
                last = Some(call);
            }
            before.map(|before| (before, call))
        })
    }

    fn problem(&self, part: &[u32], action: &[u32]) -> Problem {
        let mut part = part.to_vec();
        part.sort_by_rank();
        let place = |call: u32| part.binary_search(&call).ok().map(number);
        let after: FxHashMap<u32, u32> =
            self.touching().filter_map(|(before, call)| Some((place(call)?, place(before)?))).collect();
        let item = |(index, &call): (usize, &u32)| {
            let (start, end) = self.interval(call);
            let after = after.get(&number(index)).copied();
            Item { op: OpId(call), action: action[call as usize], start, end, after }
        };
        let items: Vec<Item> = part.iter().enumerate().map(item).collect();
        Problem::new(&items)
    }

    fn sequential(
        &self,
        machine: &dyn Machine,
        action: &[u32],
        observer: &[bool],
        meter: &Meter,
    ) -> Result<Searched, (Stop, String)> {
        let (mut chains, mut open): (Vec<Vec<(OpId, u32)>>, Vec<_>) = (Vec::new(), Vec::new());
        let mut last = None;
        for &call in self.order {
            let of = &self.calls[call as usize];
            if last != Some(of.process) {
                chains.push(Vec::new());
                last = Some(of.process);
            }
            let chain = chains.len() - 1;
            if of.outcome == Outcome::Info {
                open.push((OpId(call), action[call as usize], number(chain), number(chains[chain].len())));
            } else {
                chains[chain].push((OpId(call), action[call as usize]));
            }
        }
        let component = Component::of_chains(&chains, &open);
        let stopped = |reason| (reason, String::new());
        let order = order::saturate(&component, meter).map_err(stopped)?;
        let Some(order) = order else { return Err((Stop::Budget, String::new())) };
        let numbers: Vec<(u32, u32)> = (0..number(observer.len())).map(|action| (0, action)).collect();
        let machines: [&dyn Machine; 1] = [&Shared(machine)];
        let outcome =
            frontier::search(&component, &numbers, observer, &machines, &order, meter, (self.budget, None));
        match outcome.map_err(stopped)? {
            Answer::Order(view) => Ok(Searched::Found(view)),
            Answer::Conflict(DeadEnd { op, longest }) => {
                let op = op.or(longest.last().copied()).unwrap_or(OpId(0));
                Ok(Searched::Stuck { op, event: u32::MAX, longest, early: false })
            }
            Answer::Open(reason, progress) => Err((reason, progress)),
        }
    }

    fn assemble(&self, parts: &[Vec<u32>], answers: Vec<Result<Searched, (Stop, String)>>) -> Verdict {
        let (mut views, mut unknown) = (Vec::new(), None);
        for (part, answer) in parts.iter().zip(answers) {
            match answer {
                Ok(Searched::Found(view)) => views.push(view),
                Ok(Searched::Stuck { op, longest, .. }) => {
                    return Verdict::Violated(Refutation::Core {
                        operations: self.up_to(part, op),
                        pending: Vec::new(),
                        stuck: Some(op),
                        longest,
                        exhausted: true,
                    });
                }
                Err((reason, progress)) => {
                    unknown.get_or_insert(Unknown { reason, progress });
                }
            }
        }
        match unknown {
            Some(unknown) => Verdict::Unknown(unknown),
            None if views.len() == 1 => Verdict::Consistent(Witness::View(views.swap_remove(0))),
            None => Verdict::Consistent(Witness::View(super::merge(&views, |op| self.interval(op.0).0))),
        }
    }

    /// The calls of a part that started before the stuck one returned; all of them where time does not matter.
    fn up_to(&self, part: &[u32], stuck: OpId) -> Vec<OpId> {
        let end = if self.model == Model::Sequential { None } else { self.interval(stuck.0).1 };
        let early = |&&call: &&u32| end.is_none_or(|end| self.calls[call as usize].start <= end);
        let mut ops: Vec<OpId> = part.iter().filter(early).map(|&call| OpId(call)).collect();
        ops.sort_by_rank();
        ops
    }
}

/// The searches in real time, in the order that [`strategy`](super::strategy) has for user-defined types.
fn search_in_time(
    problem: &Problem,
    (machine, cells): (&dyn Machine, Option<Box<dyn CellMachine + '_>>),
    observer: &[bool],
    meter: &Meter,
    budget: u64,
) -> Result<Searched, (Stop, String)> {
    let tokens = Tokens::default();
    let cx = Context::new(problem, machine, observer, &tokens, meter);
    let general = |budget| search_within(cx, NO_EARLY_REFUTATION, budget);
    let recent = || {
        let view = (!is_left_out(RECENT)).then(|| without_late_effects(cx, budget).ok());
        view.flatten().flatten().map(|view| Ok(Searched::Found(view)))
    };
    let Some(mut cells) = cells else { return recent().unwrap_or_else(|| general(budget)) };

    let mut by_footprints = |allowance: u64| {
        let searched = factored::search(problem, &mut *cells, meter, allowance.min(budget), &mut 0);
        searched.map_err(|stop| (stop, "in the factored search".to_owned())).transpose()
    };
    if let Some(searched) = by_footprints(factored::BRIEF) {
        return searched;
    }

    let short_turn = 8 * problem.op.len() as u64 + (1 << 14);
    match general(short_turn.min(budget)) {
        Err((Stop::Budget, _)) if short_turn < budget => {
            recent().or_else(|| by_footprints(factored::PATIENT)).unwrap_or_else(|| general(budget))
        }
        searched => searched,
    }
}

/// A machine that the caller owns.
struct Shared<'a>(&'a dyn Machine);

impl Machine for Shared<'_> {
    fn initial(&self) -> u32 {
        self.0.initial()
    }

    fn step(&self, state: u32, action: u32) -> Result<crate::spec::NextStates, Stop> {
        self.0.step(state, action)
    }
}
