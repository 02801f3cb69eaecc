//! Follows a [`Plan`]. One `match` on the model leads to the table of procedures that decides it.

use super::extensions::{isolation, protocols, versioned};
use super::finding::Finding;
use super::judgement::{CheckError, Judgement, Options};
use super::monitors::SuspectKeys;
use super::procedures::COLUMNS;
use super::reads_from::{self, Table};
use super::related::{self, buffered, convergence, staleness};
use super::scope::{Scope, fits, locks_fit};
use super::total_order::Subject;
use super::{causal, client_centric, linearizable, release, replicated, sequential, versioned_registers};
use crate::evidence::Witness;
use crate::history::{History, OpId};
use crate::isolation::{CoreCheck, has_lists};
use crate::limits::{Meter, Purpose, SavedSearches, Stop, is_left_out};
use crate::model::{Guarantees, Model, clocks};
use crate::problem::contains::Lattice;
use crate::problem::plan::{Family, Plan, Task};
use crate::problem::refusals;
use crate::spec::{self, SpecKind};
use crate::verdict::{Decision, Unknown};
use std::sync::Arc;
use tribunal_base::threads::{in_pool, join_for};

/// The procedures that decide a model on plain operations.
pub(super) enum Route {
    Linearizable,
    Sequential,
    Registers(&'static Table),
    /// Sets, lists and counters under a weak model.
    Replicated,
    Convergence,
    Staleness,
}

pub(super) fn route(model: Model, spec: SpecKind) -> Route {
    match model {
        Model::Linearizable | Model::Strict => Route::Linearizable,
        Model::Sequential => Route::Sequential,
        _ if spec::replicated::applies(model, spec) => Route::Replicated,
        Model::Causal | Model::CausalWeak | Model::CausalConvergent | Model::Fifo => {
            Route::Registers(&causal::TABLE)
        }
        Model::Session(_) => Route::Registers(&client_centric::TABLE),
        Model::Release | Model::Entry | Model::Weak => Route::Registers(&release::TABLE),

        Model::Processor | Model::Cache | Model::Slow => Route::Registers(&related::MEMORIES),
        Model::Regular | Model::Safe => Route::Registers(&related::ONE_WRITER),
        Model::Eventual if spec::converges(spec) => Route::Convergence,
        Model::Eventual => Route::Registers(&related::EVENTUAL),
        _ if model.is_stale_view() => Route::Staleness,
        _ => unreachable!("the plan turns {model} into another model, or gives it to an extension"),
    }
}

/// The table of a model whose reads [name their sources](Family::NamedSources).
fn table_with_versions(model: Model) -> &'static Table {
    match route(model, SpecKind::Register) {
        Route::Registers(table) if !crate::model::versions::is_cas_atomic(model) => table,
        _ => &versioned_registers::views::TABLE,
    }
}

/// A [smallest violated part](versioned_registers::smallest) of registers with versions.
pub(crate) fn smallest_with_versions(
    history: &History,
    model: Model,
    operations: Vec<OpId>,
    kept: &[OpId],
    meter: &Meter,
) -> Option<Vec<OpId>> {
    versioned_registers::smallest(
        table_with_versions(model),
        Scope::new(history, model),
        operations,
        kept,
        meter,
    )
}

/// A procedure that decides registers by a table.
type ByTable = fn(&Table, Scope<'_>, &Meter) -> Result<Finding, Stop>;

/// Checks the refused cas calls, and then everything else.
pub(super) fn with_refusals(
    decide: ByTable,
    table: &Table,
    scope: Scope<'_>,
    meter: &Meter,
) -> Result<Finding, Stop> {
    match refusals::first_wrong(scope.history, scope.model, meter)? {
        Some(refutation) => Ok(Finding::broken(refutation).by("values")),
        None => decide(table, scope, meter),
    }
}

/// What the caller of a check wants.
#[derive(Clone, Copy)]
pub struct Request<'a> {
    /// The data type and the limits.
    pub options: &'a Options,
    /// How much evidence and work is needed.
    pub purpose: Purpose,
    /// Long searches continue from their state here. They store it when they reach a limit, or when the caller
    /// [asks](SavedSearches::ask). That never changes the result.
    pub saved: Option<&'a Arc<SavedSearches>>,
}

impl<'a> From<&'a Options> for Request<'a> {
    fn from(options: &'a Options) -> Self {
        Self::new(options, Purpose::FULL)
    }
}

impl<'a> Request<'a> {
    /// A request whose searches are not saved.
    pub fn new(options: &'a Options, purpose: Purpose) -> Self {
        Self { options, purpose, saved: None }
    }

    fn meter(&self) -> Meter {
        Meter::start(&self.options.limits).for_purpose(self.purpose)
    }

    fn unsaved(self) -> Self {
        Self { saved: None, ..self }
    }
}

/// The result of a plan, on the threads that the limits allow.
pub(super) fn follow(plan: Plan<'_>, request: Request<'_>) -> Result<Judgement, CheckError> {
    let with_witness = Request { purpose: Purpose { wants_witness: true, ..request.purpose }, ..request };

    in_pool(request.options.limits.threads, || {
        let (mut judgement, task) = match plan {
            Plan::Direct(task) => (solve(&task, request)?, task),
            Plan::Clocked(task) => (solve_with_clocks(&task, with_witness)?, task),
            Plan::Supposed(task) => (solve_by_supposing(&task, with_witness)?, task),
        };
        judgement.add_notes(task.notes);
        Ok(judgement)
    })
}

fn solve(task: &Task<'_>, request: Request<'_>) -> Result<Judgement, CheckError> {
    let &Task { ref history, model, spec, family, .. } = task;
    let (Request { options, saved, .. }, meter) = (request, request.meter());
    let saving = &request.meter().saving(saved);
    let subject = Subject { history, kind: spec, model, meter: saving };
    let of_verdict = |(verdict, method)| Judgement::new(model, spec, verdict, method);

    match family {
        Family::Plain if is_implied_by_columns(subject) => {
            let judgement = of_verdict((Decision::Consistent(Witness::Omitted), COLUMNS));
            Ok(Judgement { vacuous: reads_from::is_vacuous_without_cas(model), ..judgement })
        }
        Family::Plain if let Some(ops) = on_suspect_keys(subject) => solve_part(task, &ops, request),
        Family::Plain => match route(model, spec) {
            Route::Linearizable => linearizable::decide(subject, &linearizable::BUDGETS).map(of_verdict),
            Route::Sequential => {
                sequential::decide(subject, Some(causal::refute_sequential), &sequential::BUDGETS)
                    .map(of_verdict)
            }
            Route::Registers(table) => solve_registers(reads_from::decide, table, task, options, saving),
            Route::Replicated => replicated::judge(history, model, spec, options, &meter),
            Route::Convergence => convergence::judge(history, spec, options.settle, &meter),
            Route::Staleness => staleness::judge(history, model, spec, options, &meter),
        },
        Family::Protocol(promises, log) => {
            protocols::judge(history, log, promises, spec, options.settle, &meter)
        }
        Family::Store(store) => versioned::judge(store, history, model, &meter),
        Family::Log(log) => Ok(versioned::judge_log(log, model, &meter)),
        Family::Stream(stream) => Ok(versioned::judge_stream(stream, history, model, &meter)),
        Family::Buffered => buffered::decide(subject, &linearizable::BUDGETS).map(of_verdict),
        Family::Versioned => versioned::judge_counted(history, model, spec, &meter).map(of_verdict),
        Family::NamedSources => {
            solve_registers(versioned_registers::decide, table_with_versions(model), task, options, &meter)
        }
        Family::Levels => {
            linearizable::decide(Subject { meter: &meter, ..subject }, &linearizable::BUDGETS).map(of_verdict)
        }
        Family::Isolation(level) => {
            let found = isolation::judge(history, model, level, spec, saved, &meter)?;
            let check_core = |core: CoreCheck, purpose| {
                let options = Options { limits: meter.rest_of(&options.limits), ..options.clone() };
                solve(&Task::new(history, core.model, core.spec)?, Request::new(&options, purpose))
            };
            isolation::details::judge(history, level, found, &check_core, &meter)
        }
    }
}

/// A shorter history takes no time, even without the pass over its columns.
const LONG: usize = 1 << 12;

/// The operations on the keys that may not be linearizable, if they are few and the model checks each key by itself.
fn on_suspect_keys(Subject { history, kind, model, meter }: Subject<'_>) -> Option<Vec<OpId>> {
    let is_local = matches!(model, Model::Linearizable | Model::KAtomic(_) | Model::DeltaAtomic(_));
    let may_skip_keys = is_local && kind == SpecKind::Register && !meter.purpose().wants_witness;
    if !may_skip_keys || history.len() < LONG || is_left_out("columns") {
        return None;
    }
    Some(history.ops_on_keys(SuspectKeys::of(history, meter)?)).filter(|ops| ops.len() <= history.len() / 4)
}

/// The result of a history, if these operations have all that can be wrong with it.
fn solve_part(task: &Task<'_>, ops: &[OpId], request: Request<'_>) -> Result<Judgement, CheckError> {
    let part = task.history.subset(ops, &[]);
    let found = solve(&Task::new(&part, task.model, task.spec)?, request.unsaved())?;
    let verdict = match found.verdict {
        Decision::Consistent(_) => Decision::Consistent(Witness::Omitted),
        Decision::Violated(refutation) => Decision::Violated(refutation.renamed(&|op| ops[op.index()])),
        unknown @ Decision::Unknown(_) => unknown,
    };
    Ok(Judgement { verdict, ..found })
}

/// Whether a model holds because one pass shows that the history is linearizable. That pass costs a small part of any other procedure.
fn is_implied_by_columns(Subject { history, kind, model, meter }: Subject<'_>) -> bool {
    // A pass of the other models also tells a bound, or whether the history is properly labelled.
    let is_weaker = matches!(
        model,
        Model::Sequential
            | Model::Causal
            | Model::CausalWeak
            | Model::CausalConvergent
            | Model::Fifo
            | Model::Session(_)
    );

    is_weaker
        && history.len() >= LONG
        && !meter.purpose().wants_witness
        && linearizable::holds_by_columns(history, Model::Linearizable, Some(kind), meter) == Ok(true)
        && Lattice::of(history).implies(Model::Linearizable, model)
}

fn solve_registers(
    decide: ByTable,
    table: &Table,
    task: &Task<'_>,
    options: &Options,
    meter: &Meter,
) -> Result<Judgement, CheckError> {
    let &Task { ref history, model, spec, .. } = task;
    fits(history)?;
    if model.is_synchronised() {
        locks_fit(history)?;
    }

    let scope = Scope {
        settle: options.settle,
        witness: meter.purpose().wants_witness,
        ..Scope::new(history, model)
    };
    let (decided, mut notes) = join_for(
        history.len(),
        || with_refusals(decide, table, scope, meter),
        || if model.is_synchronised() { release::notes(history, model) } else { Vec::new() },
    );

    let mut judgement = match decided {
        Ok(finding) => {
            let verdict = finding.evidence.map_or_else(Decision::Violated, Decision::Consistent);
            let judgement = Judgement::new(model, spec, verdict, finding.method);
            notes.extend(finding.notes);
            Judgement { vacuous: finding.vacuous, labelling: finding.labelling, ..judgement }
        }
        Err(reason) => {
            let progress = format!("{} operations, {} bytes of tables", history.len(), meter.spent());
            let verdict = Decision::Unknown(Unknown { reason, progress });
            Judgement::new(model, spec, verdict, "search")
        }
    };
    judgement.add_notes(notes);
    Ok(judgement)
}

/// Checks registers by an encoding of their vector clocks, or without them if they do not count.
fn solve_with_clocks(plain: &Task<'_>, request: Request<'_>) -> Result<Judgement, CheckError> {
    let model = plain.model;
    let is_violated = |found: &Judgement| matches!(found.verdict, Decision::Violated(_));

    // All four guarantees have a much smaller encoding than any single one.
    let first = if let Model::Session(_) = model { Model::Session(Guarantees::ALL) } else { model };
    let Some(found) = solve_encoded(&plain.history, first, request) else {
        return solve(plain, request);
    };
    if !is_violated(&found) {
        return Ok(found);
    }

    // A violation that shows without the clocks is easier to understand. But one order of everything would need a search.
    if !model.is_one_view()
        && let Some(found) = solve(plain, request.unsaved()).ok().filter(is_violated)
    {
        return Ok(found);
    }
    if first == model {
        return Ok(found);
    }
    solve_encoded(&plain.history, model, request).map_or_else(|| solve(plain, request), Ok)
}

/// The result of the encoding for a model, with its evidence in terms of the history. `None` if the clocks do not count.
fn solve_encoded(history: &History, model: Model, request: Request<'_>) -> Option<Judgement> {
    let (encoded, encoded_model) = clocks::encode(history, model)?;
    let task = Task::new(&encoded, encoded_model, SpecKind::Register).ok()?;
    let found = solve(&task, request).ok()?;

    let verdict = match found.verdict {
        Decision::Consistent(witness) => {
            Decision::Consistent(Witness::Clocked { model, encoded: Box::new(witness) })
        }
        Decision::Violated(refutation) => Decision::Violated(refutation.clocked(history, model)),
        unknown @ Decision::Unknown(_) => unknown,
    };
    Some(Judgement { verdict, ..found })
}

/// Checks transactions, some of which were ended by crashes. Isolation levels know no latest instants, so those are supposed.
fn solve_by_supposing(task: &Task<'_>, request: Request<'_>) -> Result<Judgement, CheckError> {
    let &Task { ref history, model, spec, .. } = task;
    let solve_supposed = |supposed: &History| solve(&Task::new(supposed, model, spec)?, request.unsaved());

    // Give them unlimited time to take effect. If that is not consistent, no other choice is.
    let doubtful: Vec<OpId> = history.ops().filter(|&op| history.is_doubtful(op)).collect();
    let judgement = solve_supposed(&history.supposing(doubtful.iter().map(|&op| (op, None))))?;
    if !matches!(judgement.verdict, Decision::Consistent(_)) {
        return Ok(judgement);
    }

    let find_witness = |supposed: &History| match solve_supposed(supposed).ok()?.verdict {
        Decision::Consistent(witness) => Some(witness),
        _ => None,
    };
    if let Some(witness) = linearizable::in_doubt::guess(history, find_witness) {
        return Ok(Judgement { verdict: Decision::Consistent(witness), ..judgement });
    }

    // The search for one order knows latest instants, but only transactions of registers.
    if has_lists(history) {
        let progress = format!("{} transactions that a crash ended are in doubt", doubtful.len());
        return Ok(Judgement {
            verdict: Decision::Unknown(Unknown { reason: Stop::Budget, progress }),
            ..judgement
        });
    }
    let subject = Subject { history, kind: spec, model, meter: &request.meter() };
    let (verdict, method) = linearizable::decide(subject, &linearizable::BUDGETS)?;
    Ok(Judgement::new(model, spec, verdict, method))
}
