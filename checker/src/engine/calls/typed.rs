//! One view of typed calls: the same problems and searches, without a history.

use crate::engine::Call;
use crate::engine::linearizable::shape::Shape;
use crate::engine::linearizable::table::{self, Search};
use crate::engine::linearizable::{self, factored};
use crate::engine::sequential;
use crate::engine::total_order::answer::{Answer, DeadEnd};
use crate::engine::total_order::chain_search::order;
use crate::engine::total_order::chain_search::problem::Component;
use crate::engine::total_order::chain_search::search as frontier;
use crate::engine::total_order::interval_search::context::Context;
use crate::engine::total_order::interval_search::lost_values::Tokens;
use crate::engine::total_order::interval_search::portfolio::{
    NO_EARLY_REFUTATION, Searched, search_within, without_late_effects,
};
use crate::engine::total_order::part::Ask;
use crate::evidence::{Refutation, Witness};
use crate::history::{OpId, Outcome};
use crate::limits::{Limits, Meter, Stop};
use crate::model::Model;
use crate::problem::calls::{ByParts, Timing};
use crate::problem::parts::merge;
use crate::problem::{Item, Problem, number};
use crate::sort;
use crate::spec::{CellMachine, Interned, Machine, SequentialSpec, SpecKind};
use crate::sync;
use crate::verdict::Decision;
use hashbrown::HashMap;
use rustc_hash::{FxBuildHasher, FxHashMap};
use std::collections::BTreeMap;
use tribunal_base::sort::Sort;

/// A search for a linearization gets this many brief budgets before the search for a sequential order.
const LINEARIZATION: u64 = 16;

/// Well-formed calls to be checked.
pub(crate) struct TypedProblem<'a> {
    pub calls: &'a [Timing],
    pub model: Model,
    /// The calls that may have taken effect, by process, in program order.
    pub order: &'a [u32],
    pub limits: &'a Limits,
    /// About how many steps the search of each part may take.
    pub budget: u64,
    /// What the spec declares as a read is placed as soon as it is legal.
    pub trusts_reads: bool,
}

/// Distinct operations with their results.
type Actions<S> = Vec<(<S as SequentialSpec>::Op, Option<<S as SequentialSpec>::Ret>)>;

type MachineFor<'a> = dyn Fn(&[u32]) -> Result<Box<dyn Machine + 'a>, Stop> + Sync + 'a;

/// What the searches need to know of a spec.
struct Meaning<'a> {
    /// The number of each call's action.
    action: Vec<u32>,
    /// Whether each action only reads.
    observer: Vec<bool>,
    /// The part of the object that a call works on.
    partition: &'a (dyn Fn(u32) -> Option<u64> + Sync),
    /// The machine for a search of these calls.
    machine: &'a MachineFor<'a>,
    cells: &'a (dyn Fn() -> Option<Box<dyn CellMachine + 'a>> + Sync),
}

/// Checks the calls.
pub(crate) fn decide<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    typed: &TypedProblem<'_>,
) -> Decision {
    let meter = Meter::start(typed.limits);
    let (actions, action) = actions::<S>(calls);
    let partition = |call: u32| spec.partition(&calls[call as usize].op);
    let product = ByParts::of_calls(spec, calls);
    let spans_parts = |calls: &[u32]| {
        let mut parts = calls.iter().copied().map(partition);
        product.is_split() && parts.next().is_some_and(|first| parts.any(|part| part != first))
    };

    let meaning = Meaning {
        action,
        observer: actions
            .iter()
            .map(|(op, ret)| typed.trusts_reads && spec.is_trusted_read(op, ret.as_ref()))
            .collect(),
        partition: &partition,
        machine: &|calls| match spans_parts(calls) {
            true => Ok(Box::new(Interned::new(&product, &actions, &meter)?)),
            false => Ok(Box::new(Interned::new(spec, &actions, &meter)?)),
        },
        cells: &|| spec.cell_machine(&actions),
    };

    // Most recordings are better than sequential, and real time makes their order far easier to find.
    if typed.model == Model::Sequential {
        let budget = typed.budget.min(LINEARIZATION * brief_budget(calls.len()));
        let in_time = TypedProblem { model: Model::Linearizable, budget, ..*typed };
        if let verdict @ Decision::Consistent(_) = in_time.decide(&meaning, &meter) {
            return verdict;
        }
    }
    typed.decide(&meaning, &meter)
}

/// The steps of a search that another procedure follows.
pub(super) fn brief_budget(calls: usize) -> u64 {
    4_096 + 16 * calls as u64
}

/// The actions, and for each call its action's number.
fn actions<S: SequentialSpec>(calls: &[Call<S::Op, S::Ret>]) -> (Actions<S>, Vec<u32>) {
    let mut ids: HashMap<_, u32, FxBuildHasher> = HashMap::default();
    let mut actions = Actions::<S>::new();
    let numbers = calls.iter().map(|call| {
        let ret = call.ret.as_ref().filter(|_| call.outcome == Outcome::Ok);
        *ids.entry((&call.op, ret)).or_insert_with(|| {
            actions.push((call.op.clone(), ret.cloned()));
            number(actions.len() - 1)
        })
    });
    let numbers = numbers.collect();
    (actions, numbers)
}

impl TypedProblem<'_> {
    fn decide(&self, meaning: &Meaning<'_>, meter: &Meter) -> Decision {
        let Meaning { action, observer, .. } = meaning;
        let parts = if self.model == Model::Sequential {
            vec![self.order.to_vec()]
        } else {
            self.parts(meaning.partition)
        };

        let answers: Vec<_> = sync::map_numbers(parts.len(), |part| {
            let machine = match (meaning.machine)(&parts[part]) {
                Ok(machine) => machine,
                Err(reason) => return Answer::Open(reason, String::new()),
            };

            if self.model == Model::Sequential {
                return sequential::decide_typed(|| {
                    let answer = self.sequential(&*machine, action, observer, meter, self.budget);
                    answer.unwrap_or_else(|reason| Answer::Open(reason, String::new()))
                });
            }

            let (problem, tokens) = (self.problem(&parts[part], action), Tokens::default());
            let cx = Context::new(&problem, &*machine, observer, &tokens, meter);
            search_in_time(self.shape(&parts[part]), cx, (meaning.cells)())
        });
        self.assemble(&parts, answers)
    }

    /// The calls by part of the object, smallest part first; one part where some call works on all of the object, or
    /// where program order joins touching calls.
    fn parts(&self, partition: &dyn Fn(u32) -> Option<u64>) -> Vec<Vec<u32>> {
        let mut parts: BTreeMap<u64, Vec<u32>> = BTreeMap::new();
        for &call in self.order {
            match partition(call) {
                Some(part) => parts.entry(part).or_default().push(call),
                None => return vec![self.order.to_vec()],
            }
        }
        if self.touching().any(|(a, b)| partition(a) != partition(b)) {
            return vec![self.order.to_vec()];
        }
        let mut parts: Vec<Vec<u32>> = parts.into_values().collect();
        let order = sort::sorted(0..parts.len(), |part| parts[part].len());
        order.into_iter().map(|part| std::mem::take(&mut parts[part])).collect()
    }

    fn shape(&self, part: &[u32]) -> Shape<'static> {
        Shape {
            has_unknown_outcomes: part.iter().any(|&call| self.calls[call as usize].outcome == Outcome::Info),
            ..Shape::plain(
                SpecKind::Custom,
                self.model,
                Ask::Within(self.budget),
                part.len(),
                &linearizable::BUDGETS,
            )
        }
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
        budget: u64,
    ) -> Result<Answer<DeadEnd>, Stop> {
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
        let order = order::saturate(&component, meter)?.ok_or(Stop::Budget)?;
        let numbers: Vec<(u32, u32)> = (0..number(observer.len())).map(|action| (0, action)).collect();
        let machines: [&dyn Machine; 1] = [machine];
        frontier::search(&component, &numbers, observer, &machines, &order, meter, (budget, None))
    }

    fn assemble(&self, parts: &[Vec<u32>], answers: Vec<Answer<DeadEnd>>) -> Decision {
        let answers =
            parts.iter().zip(answers).map(|(part, answer)| answer.map_conflict(|end| self.core(part, end)));

        Answer::of_all(answers).verdict(|mut views| match views.len() {
            1 => Witness::View(views.swap_remove(0)),
            _ => Witness::View(merge(&views, |op| self.interval(op.0).0)),
        })
    }

    fn core(&self, part: &[u32], DeadEnd { op, longest }: DeadEnd) -> Refutation {
        let op = op.or(longest.last().copied()).unwrap_or(OpId(0));
        let operations = self.up_to(part, op);
        Refutation::Core { operations, pending: Vec::new(), stuck: Some(op), longest, exhausted: true }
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

/// Runs the searches in real time that the table asks for.
fn search_in_time(
    shape: Shape<'_>,
    cx: Context<'_>,
    mut cells: Option<Box<dyn CellMachine + '_>>,
) -> Answer<DeadEnd> {
    table::decide_typed(Shape { has_footprints: cells.is_some(), ..shape }, &mut |search, budget| {
        let searched = match search {
            Search::Factored => {
                let searched = factored::search(cx.problem, cells.as_deref_mut()?, cx.meter, budget, &mut 0);
                searched.map_err(|stop| (stop, "in the factored search".to_owned())).transpose()?
            }
            // The complete search reports a limit, with its progress.
            Search::Recent => Ok(Searched::Found(without_late_effects(cx, budget).ok()??)),
            Search::Complete => search_within(cx, NO_EARLY_REFUTATION, budget),
        };

        Some(match searched {
            Ok(Searched::Found(view)) => Answer::Order(view),
            Ok(Searched::Stuck { op, longest, .. }) => Answer::Conflict(DeadEnd { op: Some(op), longest }),
            Err((reason, progress)) => Answer::Open(reason, progress),
        })
    })
}
