//! The claims about a violation of an object: the smallest proof that is found, and what helps to read it.
//!
//! Where real time does not count, the proof for registers is a [path](super::path).
//!
//! Otherwise a simple reason is the smallest proof, because it needs only the operations that it names. Without one, the proof is the minimal
//! counterexample, read as a cycle of forced orders or as the one order that leads up to a misfit.

use super::path::{self, Proven};
use super::{Claims, blame, counterexample, legal, order, orders, proof, reasons, row, split, transfers};
use crate::explanation::{in_time, nearest};
use crate::minimise::{LONG, Smallest, part_of_steps, postponed_steps};
use crate::missed;
use crate::subject::{SHOWN, Subject};
use tribunal_base::sort::Sort;
use tribunal_checker::certificate::{Branch, Edge, Refutation, Why};
use tribunal_checker::history::{Function, History, OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::model::clocks::HappenedBefore;
use tribunal_checker::shrink::Shrunk;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::steps::Steps;
use tribunal_claims::{Arrow, At, Because, Claim, Counterexample, Reason, Rule};

/// Of each shown operation, this many steps are repeated in the claims.
const STEPS: usize = 4;

/// Adds the claims, and returns the operation that they blame.
pub(super) fn find(
    subject: Subject<'_>,
    refutation: &Refutation,
    smallest: &Smallest,
    claims: &mut Claims<'_>,
) -> Option<OpId> {
    let part = smallest.part.as_ref();
    if let Refutation::Clocked { operations, .. } = refutation {
        return by_clocks(subject, part.map_or(operations, |part| &part.operations), claims);
    }

    let own = part.and_then(Shrunk::refutation);
    let own = own.map(|own| blame::against_older_read(subject.history, subject.spec, own));
    let mut search = Search {
        subject,
        refutation: own.as_ref().unwrap_or(refutation),
        part: part.filter(|part| part.operations.len() <= SHOWN),
        steps: smallest.steps.as_ref(),
        about: part.map_or_else(|| refutation.named(), |part| part.operations.clone()),
        claims,
    };
    if let Some(proven) = path::add(subject, &search.about, refutation, search.claims) {
        return search.beside_path(proven);
    }

    let postponed = postponed_steps(subject, smallest);
    search.steps = search.steps.or(postponed.as_ref());
    search.about.extend(search.steps.iter().flat_map(|steps| &steps.telling));
    let reason = search.reason();
    let needs_part = || {
        reason.as_ref().is_none_or(|reason| {
            subject.spec == SpecKind::Register
                && !counterexample::is_closed(named_by(subject, reason), search.claims)
        })
    };
    let is_elsewhere = |steps: &&Steps| match search.part {
        Some(part) => !part.operations.contains(&steps.misfit),
        None => part.is_none() && subject.history.len() <= LONG,
    };
    let Some(steps) = search.steps.filter(is_elsewhere).filter(|_| needs_part()) else {
        return search.run(reason);
    };

    // The steps and the counterexample must be about the same violation, so one of them gives way.
    let first = part_of_steps(subject, steps, &search.claims.verifier().options().limits)
        .filter(|part| part.operations.len() <= SHOWN && part.operations.contains(&steps.misfit));
    let mut search = match &first {
        Some(part) => Search { part: Some(part), about: part.operations.clone(), ..search },
        None => Search { steps: (search.part.is_none() || reason.is_some()).then_some(steps), ..search },
    };
    search.run(search.reason())
}

struct Search<'a, 'b> {
    subject: Subject<'a>,
    /// That of the minimal counterexample, or else of the whole history.
    refutation: &'a Refutation,
    /// The minimal counterexample, if it is small enough to be shown.
    part: Option<&'a Shrunk>,
    steps: Option<&'a Steps>,
    /// The operations that are known to take part.
    about: Vec<OpId>,
    claims: &'a mut Claims<'b>,
}

impl Search<'_, '_> {
    fn run(&mut self, reason: Option<Reason>) -> Option<OpId> {
        let subject = self.subject;
        let reason = reason.filter(|reason| self.claims.assert(Claim::Reason(reason.clone())));

        // Two holds that overlap are the fault together, and so are two winners. An order that ends at one does not show that.
        self.steps = self.steps.filter(|steps| {
            reason.as_ref().is_none_or(|reason| {
                reason.operation == steps.misfit
                    && !matches!(reason.because, Because::Held { is_later: false, .. })
            })
        });

        let (mut shown, counterexample) = self.proof(reason.as_ref());
        let blamed =
            self.forced_orders(&shown, reason.is_none() && self.steps.is_none(), counterexample.as_ref());
        let stuck = self.stuck().filter(|stuck| shown.contains(stuck));
        let suspects = [
            reason.as_ref().map(|reason| reason.operation),
            self.steps.map(|steps| steps.misfit),
            blamed,
            stuck,
        ];
        let wrong = blame::of_object(suspects, self.steps, self.part, &shown, self.claims);
        self.steps = self.steps.filter(|steps| wrong == Some(steps.misfit));

        if let Some(Reason {
            operation,
            because: Because::Replaced { source: Some(source), .. } | Because::Reverted { source, .. },
        }) = reason
        {
            self.precede([Edge { from: source, to: operation, why: Why::ReadsFrom }]);
        }
        if let Some(wrong) = wrong {
            legal::add(subject, wrong, self.steps, counterexample.as_ref(), self.claims);
            if let Some(Reason { because: Because::WrongTotal { total, .. }, .. }) = reason {
                shown.extend(transfers::add(subject.history, wrong, total, self.claims));
            }
        }

        let shown = nearest(&shown, wrong);
        self.claims
            .show(shown.iter().flat_map(|&op| At::each(subject.history, op).take(STEPS).map(|step| step.0)));

        let has_order = self.steps.is_some_and(|steps| order::add(subject, steps, &shown, self.claims));
        if let Some(wrong) = wrong.filter(|&wrong| !has_order || subject.is_by_value(wrong)) {
            row::add(subject, wrong, None, &shown, self.claims);
        }
        wrong
    }

    /// Adds what helps to read a proof by paths.
    fn beside_path(&mut self, Proven { mut shown, suspects }: Proven) -> Option<OpId> {
        let subject = self.subject;

        let cited = tribunal_claims::cited(self.claims.kept());
        let part = counterexample::around(subject, &cited, self.part, self.claims);
        let counterexample = part.and_then(|(operations, pending)| {
            shown = operations;
            counterexample::claim(subject, (&shown, &pending), true, self.claims)
        });
        self.claims.show(shown.iter().flat_map(|&op| At::each(subject.history, op).map(|step| step.0)));

        let wrong = blame::of_object(suspects.into_iter().map(Some), None, None, &shown, self.claims)?;
        legal::add(subject, wrong, None, counterexample.as_ref(), self.claims);
        row::add(subject, wrong, None, &shown, self.claims);
        Some(wrong)
    }

    /// The simple reason that names the fewest operations.
    fn reason(&self) -> Option<Reason> {
        let history = self.subject.history;
        let about = nearest(&self.about, self.stuck());
        if self.subject.model.is_synchronised() {
            let mut guesses = about.iter().flat_map(|&call| reasons::guesses_for_lock(history, call, &about));
            return guesses
                .find(|reason| self.claims.verifier().check(&Claim::Reason(reason.clone())).is_ok());
        }

        // In a long history, a read may have a source that the search does not look at.
        let is_true = |reason: &Reason| {
            !is_reverted(reason) || self.claims.verifier().check(&Claim::Reason(reason.clone())).is_ok()
        };
        let of = |op: OpId| reasons::of(self.subject, op, &about).filter(is_true);

        let Some(steps) = self.steps else {
            let mut suspects = self.part.map_or_else(Vec::new, |part| part.operations.clone());
            suspects.sort_by_rank_of(|&op| std::cmp::Reverse((history.end(op), op)));
            let is_cycle = matches!(self.refutation, Refutation::Cycle { edges, .. } if edges.len() < SHOWN);
            return self.stuck().into_iter().chain(suspects).filter(|_| !is_cycle).find_map(of);
        };

        // The first result that does not fit is often a read. Two changes may exclude each other without it.
        let changes =
            |op: &&OpId| **op != steps.misfit && history.finds_out(**op) && !history.changed_nothing(**op);
        let rivals = steps.pending.iter().chain(&about).filter(changes).take(SHOWN).filter_map(|&op| of(op));
        let rivals = rivals.filter(|reason| {
            use Because::{SameId, SameSum, TakenTooOften, TwoWinners};
            matches!(
                reason.because,
                TakenTooOften { .. } | TwoWinners { .. } | SameId { .. } | SameSum { .. }
            )
        });

        // Where reads go back and forth between two values, a later one may show more plainly which is the older.
        let own = of(steps.misfit);
        let part =
            self.part.filter(|part| own.iter().any(is_reverted) && part.operations.contains(&steps.misfit));
        let later = part.into_iter().flat_map(|part| &part.operations).filter_map(|&op| of(op));
        own.into_iter().chain(rivals).chain(later).min_by_key(|reason| reason.because.operations().len())
    }

    /// The operation at which the engine stopped.
    fn stuck(&self) -> Option<OpId> {
        let stuck = match *self.refutation {
            Refutation::Core { stuck, .. } => stuck,
            Refutation::OneStep { read, .. } => Some(read),
            _ => None,
        };
        // A write has no result that could be wrong.
        self.steps
            .map(|steps| steps.misfit)
            .or(stuck.filter(|&op| self.subject.history.function(op) != Function::Write))
    }

    /// The operations that prove the violation, and the claim that they do if that could be checked.
    fn proof(&mut self, reason: Option<&Reason>) -> (Vec<OpId>, Option<Counterexample>) {
        let wrong = reason.map(|reason| reason.operation).or(self.steps.map(|steps| steps.misfit));
        let part = self.part.filter(|part| wrong.is_none_or(|wrong| part.operations.contains(&wrong)));

        // These reasons count operations without naming them.
        let needs_part = |reason: &&Reason| {
            use Because::{NobodyHeld, NotFull, NotHeld, Overdraft};
            part.is_some()
                && matches!(reason.because, NotFull { .. } | NotHeld | NobodyHeld | Overdraft { .. })
        };
        match (reason.filter(|reason| !needs_part(reason)), part) {
            (Some(reason), _) => self.proof_by(reason),
            (None, Some(part)) => {
                let shown = with_sources(self.subject, part.operations.clone());
                let mut claim = |operations: &[OpId], is_closed| {
                    counterexample::claim(self.subject, (operations, &part.pending), is_closed, self.claims)
                };
                let counterexample = claim(&shown, true)
                    .or_else(|| (shown != part.operations).then(|| claim(&part.operations, true))?)
                    .or_else(|| reason.and_then(|_| claim(&part.operations, false)));
                (if shown.len() > SHOWN { part.operations.clone() } else { shown }, counterexample)
            }
            (None, None) => (self.surroundings(), None),
        }
    }

    /// The same for the operations that a reason names.
    fn proof_by(&mut self, reason: &Reason) -> (Vec<OpId>, Option<Counterexample>) {
        let subject = self.subject;
        let named = named_by(subject, reason);
        if named.len() > SHOWN {
            let latest = in_time(subject.history, &named).into_iter().rev().take(SHOWN / 4);
            return (latest.chain([reason.operation]).collect(), None);
        }
        if let Some(closed) = counterexample::claim(subject, (&named, &[]), true, self.claims) {
            return (named, Some(closed));
        }

        // Where values repeat, the engine's part knows which other writes matter. A search would take all the earlier ones.
        if let Some(part) = self
            .part
            .filter(|part| subject.spec == SpecKind::Register && part.operations.contains(&reason.operation))
        {
            let writes = part.operations.iter().filter(|&&op| !subject.history.changed_nothing(op));
            let both = with_sources(subject, named.iter().chain(writes).copied().collect());
            if let Some(closed) = counterexample::claim(subject, (&both, &[]), true, self.claims) {
                return (both, Some(closed));
            }
        }

        // No transfer could explain a wrong total, and more of them would hide those that led to it.
        let may_be_explained = !matches!(reason.because, Because::WrongTotal { .. });
        let whole = may_be_explained.then(|| counterexample::around(subject, &named, self.part, self.claims));
        let whole = whole.flatten().filter(|(_, pending)| !pending.contains(&reason.operation));
        let (shown, pending) = whole.unwrap_or_else(|| (named.clone(), Vec::new()));

        // The claim need not be closed, because the reason speaks for the other operations.
        let mut claim =
            |is_closed| counterexample::claim(subject, (&shown, &pending), is_closed, self.claims);
        let counterexample = (shown != named).then(|| claim(true)).flatten().or_else(|| claim(false));
        (shown, counterexample)
    }

    /// Some operations around the violation, where its proof is too large to be shown.
    fn surroundings(&self) -> Vec<OpId> {
        let Some(steps) = self.steps else {
            return match self.refutation {
                Refutation::Core { .. } => self
                    .stuck()
                    .map_or_else(|| self.about.clone(), |stuck| around(self.subject.history, stuck)),
                other => other.named(),
            };
        };

        // A change that was still under way counts because a later operation had seen it.
        let last_before = steps.behind.checked_sub(1).filter(|_| {
            steps.telling.last().is_some_and(|&change| {
                !reasons::object::precedes(self.subject.history, self.subject.model, change, steps.misfit)
            })
        });
        let last_change = (0..steps.order.len()).rfind(|&step| steps.changes(step));
        let rival = (steps.unfit > steps.behind && steps.unfit <= steps.order.len()).then(|| steps.unfit - 1);
        let beside = (steps.unfit..steps.order.len()).filter(|&step| steps.changes(step)).take(3);

        let places = last_before.into_iter().chain(last_change).chain(rival).chain(beside);
        let named =
            places.map(|step| steps.order[step]).chain(steps.telling.iter().copied()).chain([steps.misfit]);
        with_sources(self.subject, named.collect())
    }

    /// Claims the orders among the shown operations. If they are the whole proof, returns the operation that they blame.
    fn forced_orders(
        &mut self,
        shown: &[OpId],
        is_proof: bool,
        counterexample: Option<&Counterexample>,
    ) -> Option<OpId> {
        let Subject { history, model, spec } = self.subject;
        let is_shown = |edge: &Edge| shown.contains(&edge.from) && shown.contains(&edge.to);

        if let Refutation::OneStep { kind, read, with } = self.refutation
            && is_proof
            && !kind.is_count()
            && self.claims.attempt(Claim::Rule(Rule {
                rule: kind.name().into(),
                operation: *read,
                with: with.clone(),
            }))
        {
            self.precede(
                orders::of_one_step(history, model, *kind, *read, with).into_iter().filter(is_shown),
            );
            return Some(*read);
        }
        if let Refutation::Cycle { edges, lemmas } = self.refutation
            && edges.iter().all(is_shown)
            && self.cycle(edges, lemmas)
        {
            return missed::blamed(edges, &missed::named(history, edges.iter().chain(lemmas)))
                .map(|blamed| blamed.1);
        }

        let part = counterexample.filter(|_| model != Model::BufferedDurableLinearizable)?;
        let cases = split::split(history, model, spec, &part.operations)
            .filter(|_| part.pending.is_empty() && part.is_closed && !self.claims.has_reason())
            .filter(|cases| self.claims.assert(Claim::Split(cases.clone())));

        let whole = |op: OpId| part.operations[op.index()];
        let own = history.subset(&part.operations, &part.pending);
        let is_in_time = spec == SpecKind::Register && matches!(model, Model::Strict | Model::Linearizable);
        let cycle = is_in_time.then(|| proof::directly(&own, model, &Vec::from_iter(own.ops()))).flatten();
        let cycle = cycle.map(|cycle| (renamed(cycle.edges, &whole), renamed(cycle.lemmas, &whole)));

        let blamed = match cycle {
            Some((edges, lemmas)) if self.cycle(&edges, &lemmas) => {
                missed::blamed(&edges, &missed::named(history, edges.iter().chain(&lemmas)))
                    .map(|blamed| blamed.1)
            }
            _ => {
                self.precede(renamed(orders::of_all(&own, model), &whole));
                None
            }
        };
        cases.map(|cases| cases.cases[1].1).or(blamed)
    }

    fn cycle(&mut self, edges: &[Edge], lemmas: &[Edge]) -> bool {
        let branch = Branch { given: Vec::new(), edges: edges.to_vec(), lemmas: lemmas.to_vec() };
        self.claims.attempt(Claim::of_branches(&[branch]))
    }

    fn precede(&mut self, edges: impl IntoIterator<Item = Edge>) {
        for edge in edges {
            let claim = Claim::Precedes(Arrow::from(&edge));
            if !self.claims.kept().contains(&claim) {
                self.claims.attempt(claim);
            }
        }
    }
}

fn named_by(subject: Subject<'_>, reason: &Reason) -> Vec<OpId> {
    with_sources(subject, [reason.because.operations(), vec![reason.operation]].concat())
}

fn is_reverted(reason: &Reason) -> bool {
    matches!(reason.because, Because::Reverted { .. })
}

/// The operations, ascending, with the arrival of every value that one of them took out or read from a register.
fn with_sources(subject: Subject<'_>, mut operations: Vec<OpId>) -> Vec<OpId> {
    let history = subject.history;
    let finds = |op: &OpId| {
        let function = history.function(*op);
        matches!(function, Function::Dequeue | Function::Pop | Function::Poll)
            || subject.spec == SpecKind::Register && matches!(function, Function::Read | Function::Cas)
    };

    let finders: Vec<OpId> = operations.iter().copied().filter(finds).take(SHOWN).collect();
    for finder in finders
        .into_iter()
        .filter(|&op| history.outcome(op) == Outcome::Ok && history.answer(op) != Some(false))
    {
        let found = history.micro(finder);
        if found.key().is_some_and(|key| history.initial(key) != found.value) {
            operations.extend(legal::source(history, finder, (found.key(), found.value), &operations));
        }
    }

    operations.sort_by_rank();
    operations.dedup();
    operations
}

fn renamed(edges: Vec<Edge>, name: &dyn Fn(OpId) -> OpId) -> Vec<Edge> {
    match (Refutation::Cycle { edges, lemmas: Vec::new() }).renamed(name) {
        Refutation::Cycle { edges, .. } => edges,
        _ => Vec::new(),
    }
}

/// The operations on the same object that overlap `op` or are next to it.
fn around(history: &History, op: OpId) -> Vec<OpId> {
    let object = |op: OpId| history.micros(op).next().map(|micro| (micro.key(), micro.lock()));
    let is_neighbour = |&other: &OpId| history.outcome(other) != Outcome::Fail && object(other) == object(op);
    let distance = |other: &OpId| {
        let before = history.start(op).saturating_sub(history.end(*other)).max(0);
        let after = history.start(*other).saturating_sub(history.end(op)).max(0);
        (before.max(after), other.0.abs_diff(op.0))
    };

    let mut near: Vec<OpId> = history.ops().filter(is_neighbour).collect();
    near.sort_by_rank_of(distance);
    near.truncate(SHOWN - 1);
    near
}

/// For a violation that only vector clocks show: which of its operations happened before which.
fn by_clocks(subject: Subject<'_>, operations: &[OpId], claims: &mut Claims<'_>) -> Option<OpId> {
    let history = subject.history;
    let whole = |op: &OpId| operations[op.index()];
    let before = HappenedBefore::of(&history.stamped_subset(operations, &[])).ok();

    let latest = before.as_ref().map(|before| before.order.iter().rev().map(whole).take(SHOWN).collect());
    let shown: Vec<OpId> = latest.unwrap_or_else(|| nearest(operations, None));
    claims.show(shown.iter().copied().map(At::first));

    for (before, to) in before.iter().flat_map(|before| before.order.iter().map(move |to| (before, to))) {
        let edges =
            before.sources(*to).iter().map(|from| Edge { from: whole(from), to: whole(to), why: Why::Sync });
        for edge in edges.filter(|edge| shown.contains(&edge.from) && shown.contains(&edge.to)) {
            claims.assert(Claim::Precedes(Arrow::from(&edge)));
        }
    }

    let wrong = blame::first_guilty(shown, claims)?;
    row::add(subject, wrong, None, &claims.shown(), claims);
    Some(wrong)
}
