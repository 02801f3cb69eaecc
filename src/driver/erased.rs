//! Operations and results without their types. Generating, checking and shrinking are then compiled once, and not for each spec.
//!
//! Only the executors keep the types, because an allocation between two calls would hide races.

use super::executor::{Batch, Executor, Job, MayWait, Run, Timed};
use super::roles::Filter;
use super::scenario::{Scenario, Step};
use crate::spec::SpecValue;
use std::any::{Any, type_name};
use std::fmt::{self, Debug};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::mem::discriminant;
use std::sync::Arc;
use tribunal_checker::engine::Lens;
use tribunal_checker::spec::SequentialSpec;

/// An operation or a result of any type.
#[derive(Clone)]
pub(super) struct Boxed(Arc<dyn DynValue>);

trait DynValue: Any + Debug + Send + Sync {
    fn equals(&self, other: &dyn Any) -> bool;
    fn hash_into(&self, hasher: &mut dyn Hasher);
    fn hash_variant(&self, hasher: &mut dyn Hasher);
    fn type_name(&self) -> &'static str;
}

impl<T: SpecValue + 'static> DynValue for T {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }

    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }

    fn hash_variant(&self, mut hasher: &mut dyn Hasher) {
        discriminant(self).hash(&mut hasher);
    }

    fn type_name(&self) -> &'static str {
        type_name::<T>()
    }
}

impl Boxed {
    pub(super) fn new(value: impl SpecValue + 'static) -> Self {
        Self(Arc::new(value))
    }

    pub(super) fn any(&self) -> &dyn Any {
        &*self.0
    }

    pub(super) fn get<T: 'static>(&self) -> &T {
        self.any().downcast_ref().expect("a driver has one spec")
    }

    /// Equal for the values of one variant of an enum.
    pub(super) fn variant(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        self.0.hash_variant(&mut hasher);
        hasher.finish()
    }

    pub(super) fn type_name(&self) -> &'static str {
        self.0.type_name()
    }
}

impl PartialEq for Boxed {
    fn eq(&self, other: &Self) -> bool {
        self.0.equals(other.any())
    }
}

impl Eq for Boxed {}

impl Hash for Boxed {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.hash_into(hasher);
    }
}

impl Debug for Boxed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

pub(super) struct Unbox;

impl<S: SequentialSpec<Op: 'static, Ret: 'static>> Lens<S, Boxed> for Unbox {
    fn op<'a>(&'a self, op: &'a Boxed) -> &'a S::Op {
        op.get()
    }

    fn ret<'a>(&'a self, ret: &'a Boxed) -> &'a S::Ret {
        ret.get()
    }
}

pub(super) fn filter<Op: 'static>(accepts: impl Fn(&Op) -> bool + Send + Sync + 'static) -> Filter<Boxed> {
    Arc::new(move |op| accepts(op.get()))
}

/// The same scenario with operations of another type.
pub(super) fn convert<From, To>(scenario: &Scenario<From>, convert: fn(&From) -> To) -> Scenario<To> {
    let mut steps = Vec::with_capacity(scenario.steps.len());
    for &Step { phase, thread, ref op } in &scenario.steps {
        steps.push(Step { phase, thread, op: convert(op) });
    }
    Scenario { steps }
}

/// An executor that takes and returns boxed values.
pub(super) struct Boxing<'a, Op, Ret>(pub(super) &'a dyn Executor<Op, Ret>);

impl<Op: SpecValue + 'static, Ret: SpecValue + 'static> Executor<Boxed, Boxed> for Boxing<'_, Op, Ret> {
    fn owners(&self) -> Option<Vec<Filter<Boxed>>> {
        let mut owners = Vec::new();
        for owns in self.0.owners()? {
            owners.push(filter(move |op| owns(op)));
        }
        Some(owners)
    }

    fn run(&self, job: &Job<'_, Boxed, Boxed>) -> Batch<Boxed> {
        let &Job { scenario, seed, can_wait, may_wait, is_hasty } = job;
        let scenario = &convert(scenario, |op| op.get::<Op>().clone());
        let typed: &MayWait<'_, Ret> = &|run| may_wait.is_some_and(|may_wait| may_wait(&boxed(run, None)));
        let batch =
            self.0.run(&Job { scenario, seed, can_wait, may_wait: may_wait.and(Some(typed)), is_hasty });

        let mut runs = Vec::with_capacity(batch.runs.len());
        for run in &batch.runs {
            runs.push(boxed(run, runs.last()));
        }
        let unfinished = batch.unfinished.map(|(run, stop)| (boxed(&run, None), stop));
        Batch { runs, unfinished, left_behind: batch.left_behind }
    }

    fn is_deterministic(&self) -> bool {
        self.0.is_deterministic()
    }
}

/// Most results are those of the previous run, and share its boxes.
fn boxed<Ret: SpecValue + 'static>(run: &Run<Ret>, previous: Option<&Run<Boxed>>) -> Run<Boxed> {
    let mut boxed = Vec::with_capacity(run.len());
    for &Timed { start, end, ref ret } in run {
        let earlier = previous.and_then(|previous| previous.get(boxed.len())?.ret.as_ref());
        let ret = ret.as_ref().map(|ret| match earlier {
            Some(earlier) if earlier.get::<Ret>() == ret => earlier.clone(),
            _ => Boxed::new(ret.clone()),
        });
        boxed.push(Timed { start, end, ret });
    }
    boxed
}
