//! Replays an order, and compares the states with those that are claimed.

use super::Verifier;
use super::facts::{Checked, Fault, are_distinct, refuted, require};
use super::parts::unless_it_fails;
use crate::claim::objects::{Held, Order};
use rustc_hash::FxHashSet;
use tribunal_history::history::{Datum, History, OpId};
use tribunal_history::model::Model;
use tribunal_history::spec::{
    AnyOp, AnySpec, AnyState, Decoder, SpecError, SpecKind, has_result, object_of, on_object_of,
};

/// A data type that is not deterministic is followed through at most this many states at once.
const STATES: usize = 4_096;

impl Verifier<'_> {
    pub(super) fn order(&self, claim: &Order) -> Checked {
        let Order { misfit, steps, unused, pending, .. } = claim;
        let mut others = [&steps[..], unused].concat();
        self.known(others.iter().chain(pending).chain([misfit]).copied())?;
        require(are_distinct(others.iter().chain([misfit])), "an operation occurs twice")?;
        others.sort_unstable();
        require(has_result(&self.history, self.spec, *misfit), "the misfit has no result")?;
        require(
            pending.iter().all(|op| others.binary_search(op).is_ok()),
            "a pending operation is not listed",
        )?;

        let is_due =
            |&op: &OpId| self.history.is_timed() && self.history.end(op) < self.history.start(*misfit);
        require(!pending.iter().any(is_due), "it ignores the result of an earlier operation")?;
        self.is_view(&self.history.subset(&others, pending), &others, steps)?;

        self.extent(claim, &others)?;
        self.instants(claim)?;

        let mut all = others;
        all.insert(all.partition_point(|op| op < misfit), *misfit);
        let part = self.history.subset(&all, pending);
        let own = |op: &OpId| OpId::from_index(all.partition_point(|other| other < op));
        let order: Vec<OpId> = steps.iter().map(own).collect();

        unless_it_fails(&part, |part| {
            Replay::new(part, self.spec, own(misfit))?.run(claim, &order)?;
            refusal(part, claim, &order, own(misfit))
        })
    }

    /// Checks what is said about the operations outside the order, and about the misfit's place.
    fn extent(&self, claim: &Order, others: &[OpId]) -> Checked {
        let (history, misfit) = (&*self.history, claim.misfit);
        let on_object = on_object_of(history, self.spec, misfit);
        let is_on_object = |op: &OpId| on_object.binary_search(op).is_ok();
        require(
            object_of(history, self.spec, misfit).is_some() && others.iter().all(is_on_object),
            "it mixes objects",
        )?;

        let in_time = history.is_timed() && self.model != Model::Sequential;
        let is_due = |&op: &OpId| {
            op != misfit && self.happened(op) && (!in_time || history.end(op) < history.start(misfit))
        };
        let has_all = || on_object.iter().copied().filter(is_due).all(|op| others.binary_search(&op).is_ok());
        require(!claim.is_whole || has_all(), "the order lacks an operation")?;

        if claim.is_only {
            let begun = on_object.iter().copied().filter(|&op| history.start(op) <= history.end(misfit));
            let mut spans: Vec<_> = begun.map(|op| (history.start(op), history.end(op))).collect();
            spans.sort_unstable();
            let are_apart = spans.windows(2).all(|two| two[0].1 < two[1].0);
            require(in_time && claim.is_whole && are_apart, "there are other orders")?;
        }

        let length = claim.steps.len();
        let are_positions =
            claim.from <= claim.behind && claim.behind <= length && claim.behind <= claim.unfit;
        require(are_positions && claim.unfit <= length + 1, "a position is outside the order")?;

        let is_earlier = |&op: &OpId| match self.model {
            Model::Sequential => history.process(op) == history.process(misfit) && op < misfit,
            Model::Strict => history.start(op) < history.start(misfit),
            _ => history.end(op) < history.start(misfit),
        };
        let behind = claim.steps.iter().rposition(is_earlier).map_or(0, |last| last + 1);
        require(claim.behind == behind, "the misfit comes after other steps")
    }

    /// Checks that the changes are in order, each within its operation.
    fn instants(&self, claim: &Order) -> Checked {
        let (mut first, mut earliest) = (claim.from, i64::MIN);
        for change in &claim.changes {
            let &op = claim.steps.get(change.step).ok_or_else(|| refuted("a change is outside the order"))?;
            require(first <= change.step, "the changes are out of order")?;
            first = change.step + 1;

            if let Some(at) = change.at {
                let is_inside = (self.history.start(op)..=self.history.end(op)).contains(&at);
                require(earliest <= at && is_inside, "a change is outside its operation")?;
                earliest = at;
            }
        }
        Ok(())
    }
}

/// The object of the misfit, in the part of the history that the order has.
struct Replay<'a> {
    part: &'a History,
    spec: SpecKind,
    machine: AnySpec,
    decoder: Decoder<'a>,
    misfit: AnyOp,
}

fn unfit(error: &SpecError) -> Fault {
    Fault::Refuted(error.to_string())
}

impl<'a> Replay<'a> {
    fn new(part: &'a History, spec: SpecKind, misfit: OpId) -> Result<Self, Fault> {
        let object = object_of(part, spec, misfit).ok_or_else(|| refuted("the misfit has no object"))?;
        let machine = spec.object(part, object).map_err(|error| unfit(&error))?;
        let mut decoder = Decoder::new(part);
        let misfit = spec.operation(&mut decoder, misfit).map_err(|error| unfit(&error))?;
        Ok(Self { part, spec, machine, decoder, misfit })
    }

    fn run(mut self, claim: &Order, order: &[OpId]) -> Checked {
        let mut states = vec![self.machine.initial()];
        let mut answers = Vec::new();

        for position in 0..=order.len() {
            if position >= claim.from {
                self.compare(claim, position, &states, &mut answers)?;
            }

            let Some(&op) = order.get(position) else { break };
            let action = self.spec.operation(&mut self.decoder, op).map_err(|error| unfit(&error))?;
            let mut next = Vec::new();
            states.iter().for_each(|state| self.machine.step(state, &action, &mut next));
            if next.len() > 1 {
                let mut seen = FxHashSet::default();
                next.retain(|state| seen.insert(state.clone()));
            }
            if next.len() > STATES {
                return Err(Fault::Unverified("the object has too many possible states".into()));
            }
            states = next;
        }
        require(claim.answers.iter().all(|answer| answers.contains(answer)), "the call has no such answer")
    }

    /// Compares the possible states after so many steps with the claim, and collects the misfit's answers in them.
    fn compare(
        &self,
        claim: &Order,
        position: usize,
        states: &[AnyState],
        answers: &mut Vec<String>,
    ) -> Checked {
        let Some(claimed) = claim.state(position) else {
            return require(position + 1 < claim.unfit || position < claim.behind, "a state is missing");
        };
        let seen = states.iter().map(|state| self.focus(state));
        let alike: Vec<AnyState> =
            seen.filter(|state| Held::from(state.snapshot(self.spec, self.part)) == *claimed).collect();
        require(!alike.is_empty(), "the object held something else")?;

        let fits = |state: &AnyState| {
            let mut next = Vec::new();
            self.machine.step(state, &self.misfit, &mut next);
            !next.is_empty()
        };
        if position >= claim.unfit {
            require(!alike.iter().all(fits), "the misfit's result is legal there")?;
            answers.extend(alike.iter().flat_map(|state| self.answers(state)));
        } else if position + 1 == claim.unfit && claim.unfit > claim.behind {
            require(alike.iter().any(fits), "the misfit's result was not legal before that step")?;
        }
        Ok(())
    }

    /// The part of a state that the misfit works on.
    fn focus(&self, state: &AnyState) -> AnyState {
        let state = self.machine.focus(state, &self.misfit).unwrap_or_else(|| state.clone());
        match (&self.machine, &self.misfit, &state) {
            (AnySpec::Named(spec), AnyOp::Named(call, _), AnyState::Named(table)) => {
                let Some(part) = spec.part_of(call) else { return state };
                let entry = table.get(&part).map(|value| ((*part).clone(), value.clone()));
                AnyState::Named(entry.into_iter().collect())
            }
            _ => state,
        }
    }

    fn answers(&self, state: &AnyState) -> Vec<String> {
        match (&self.machine, &self.misfit, state) {
            (AnySpec::Named(spec), AnyOp::Named(call, _), AnyState::Named(table)) => {
                spec.answers(table, call)
            }
            _ => Vec::new(),
        }
    }
}

/// Checks that a user's spec says these words about the misfit, in a state that the order leads to.
fn refusal(part: &History, claim: &Order, order: &[OpId], misfit: OpId) -> Checked {
    let Some(words) = &claim.refusal else { return Ok(()) };
    let says = || {
        let spec = part.custom_type()?;
        let mut states =
            vec![spec.initial(&part.values().get(part.default_initial()).unwrap_or(Datum::Null))];
        for &op in order.iter().filter(|&&op| !part.changed_nothing(op)) {
            let (call, result, mut next) = (part.custom_call(op)?, part.custom_result(op), Vec::new());
            for state in &states {
                spec.timed_step(state, &call, part.call_times(op), result.as_ref(), &mut next);
            }
            next.sort_unstable();
            next.dedup();
            states = next;
        }

        let (call, result) = (part.custom_call(misfit)?, part.custom_result(misfit));
        Some(states.iter().any(|state| spec.explain(state, &call, result.as_ref()).as_ref() == Some(words)))
    };
    require(says() == Some(true), "the spec does not say that")
}
