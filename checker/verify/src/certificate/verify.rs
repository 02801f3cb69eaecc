//! Checks certificates with code that shares nothing with the engine.
//!
//! Problem: a fast engine is hard to trust. With a certificate, a check replaces trust. This module gets the history, the model's
//! name, the data type and the certificate, and answers whether the certificate proves its verdict. It shares only three things
//! with the engine: the history types, the data types and the certificate format.
//!
//! - A **witness** is checked in full. Each view must hold the right operations, extend the orders that the model demands, and be
//!   legal for the data type. For other witnesses, the conditions on reads-from and arbitration are checked.
//! - A **core** is a part of the history that violates the model by itself, and the operations left out must not be able to repair
//!   it. `core` has the proof. [`naive`](crate::naive) enumerates a small core, and `core::search` searches a larger one.
//! - A **cycle** is checked edge by edge. Its rules are in [`rules`](super::rules). A proof by **cases** has one for each case.
//! - A **one-step** violation is looked up in the history.
//!
//! A certificate that only reports a complete search (`exhausted`) has that search repeated. If the verifier's budget ends first,
//! the certificate is [`Verification::Unverified`]: neither accepted nor refuted.
//!
//! # Complexity
//! Views, reads-from and arbitrations take time O(n log n) in the length of the history and of the certificate, and a few
//! words an operation; nothing recurses. Cores take exponential time, within a budget of steps.

mod banks;
mod commit_order;
mod converged;
mod core;
mod cycle;
mod facts;
mod fault;
mod finals;
mod impossible;
mod levels;
mod logs;
mod named_sources;
mod one_step;
mod one_view;
mod one_writer;
mod pasts;
mod process_views;
mod protocols;
mod recovery;
mod replicated;
mod sessions;
mod staleness;
mod synchronised;
mod versions;

pub use fault::{SWAPS_OWN_WRITES, Unchecked, VerifyError};
pub use replicated::sum_bounds;

use super::earlier::translations;
use super::{Certificate, Refutation, Witness};
use crate::evidence::OneStep;
use crate::history::History;
use crate::isolation::{declaring, explains, meant_by, refutes};
use crate::limits::{self, Allowance, Limits, Stop};
use crate::model::Model;
use crate::model::versions::name_sources;
use crate::spec::replicated::{applies as is_replicated, as_operations};
use crate::spec::{SpecKind, as_register, converges, infer, judged_as, one_writer as check_one_writer};
use facts::orders::Orders;
use facts::{causal, clocks, flow, orders, reads_from, registers, replay};
use fault::Fault;
use tribunal_transactions::verify::{Allowance as SearchAllowance, Fault as Unexplained};

/// An enumeration looks at its meter once for each choice, which costs about so many steps of a search.
const STEPS_PER_CHOICE: u64 = 16;

/// How to check a certificate.
#[derive(Clone, Default, Debug)]
pub struct VerifyOptions {
    /// eventual: how long after the last write's end a read must start to be final, in the history's clock.
    pub settle: i64,
    /// The limits for enumerating a core.
    pub limits: Limits,
    /// About the most steps of each search. `None` leaves the searches their own budgets, which take seconds.
    pub steps: Option<u64>,
}

/// The result of checking a certificate.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verification {
    /// It proves its verdict.
    Verified,
    /// It says something untrue. Holds the reason.
    Refuted(String),
    /// It may be right, but cannot be checked. Holds the reason.
    Unverified(String),
}

/// Like [`verify_as_given`], but an outdated witness is unverified.
///
/// # Errors
/// If the history itself cannot be checked against the model.
pub fn verify(
    history: &History,
    model: Model,
    spec: SpecKind,
    certificate: &Certificate,
    options: &VerifyOptions,
) -> Result<Verification, VerifyError> {
    verify_as_given(history, model, spec, certificate, options).or_else(Unchecked::into_verification)
}

/// Checks a certificate of a history and a model. `spec` is the data type that the history was checked as.
///
/// # Errors
/// If the history itself cannot be checked against the model: times that the model needs are missing, or operations do not fit.
/// Also if the witness is outdated.
pub fn verify_as_given(
    history: &History,
    model: Model,
    spec: SpecKind,
    certificate: &Certificate,
    options: &VerifyOptions,
) -> Result<Verification, Unchecked> {
    let own = (history.clone(), certificate.clone(), options.clone());
    let work = move || {
        let (history, certificate, options) = &own;
        limits::within(&options.limits, || {
            let verify = |certificate: &Certificate| verified(history, model, spec, certificate, options);
            let proves = |earlier: &Certificate| verify(earlier) == Ok(Verification::Verified);
            match verify(certificate) {
                decided @ (Ok(Verification::Verified) | Err(Unchecked::Input(_))) => decided,
                _ if translations(history, certificate).iter().any(proves) => Ok(Verification::Verified),
                other => other,
            }
        })
    };
    let stopped = |stop: Stop| Ok(Verification::Unverified(format!("a limit came first: {stop}")));
    let done = match options.steps {
        Some(steps) => Allowance::new((steps / STEPS_PER_CHOICE) as i64)
            .during(|| limits::in_time(&options.limits, work)),
        None => limits::in_time(&options.limits, work),
    };
    done.and_then(|done| done).unwrap_or_else(stopped)
}

/// The history in which each operation that a crash cut off has the deadline that the model gives it.
#[must_use]
pub fn after_crashes(history: &History, model: Model, spec: SpecKind) -> Option<History> {
    crate::naive::recovery::after_crashes(history, model, spec).ok()
}

fn verified(
    history: &History,
    model: Model,
    spec: SpecKind,
    certificate: &Certificate,
    options: &VerifyOptions,
) -> Result<Verification, Unchecked> {
    if let Some(verification) = impossible::check(history, certificate) {
        return Ok(verification);
    }
    let model = model.on(history);
    if let Some(verification) = protocols::check(history, model, spec, certificate, options) {
        return verification;
    }
    if model.needs_times() && !history.is_timed() && !history.is_empty() {
        return Err(VerifyError::NoTimes { model }.into());
    }
    let spec = judged_as(spec, model == Model::Eventual);

    // Both histories have the same legal orders, operation by operation, so evidence about one is evidence about the other.
    let Some(register) = as_register(history) else {
        return of_operations(history, model, spec, certificate, options);
    };
    let of_register = verified(register, model, SpecKind::Register, certificate, options);

    // A core may leave out what the rules of either data type allow.
    let is_core = matches!(certificate, Certificate::Refutation(Refutation::Core { .. }));
    let needs_own_rules = is_core && of_register != Ok(Verification::Verified);
    match needs_own_rules.then(|| of_operations(history, model, spec, certificate, options)) {
        Some(Ok(own @ (Verification::Verified | Verification::Unverified(_)))) => Ok(own),
        _ => of_register,
    }
}

/// Checks a certificate about the operations of clients.
fn of_operations(
    history: &History,
    model: Model,
    spec: SpecKind,
    certificate: &Certificate,
    options: &VerifyOptions,
) -> Result<Verification, Unchecked> {
    if let Some(store) = history.store() {
        return Ok(versions::check(store, certificate));
    }
    if let Some(log) = history.log() {
        return Ok(versions::offsets(log, certificate));
    }
    if let Some(stream) = history.stream() {
        return Ok(versions::stream(stream, certificate));
    }
    if model.is_recovery() {
        let settled = recovery::after_crashes(history, model, spec, certificate)?;
        // Without a crash nothing can have been lost.
        let is_recovered = matches!(certificate, Certificate::Witness(Witness::Recovered { .. }));
        let is_lossy = model.may_lose(history) || is_recovered;
        if !is_lossy {
            return verified(&settled, Model::Linearizable, spec, certificate, options);
        }
        let orders = Orders::new(&settled);
        return Case { history: &settled, model, spec, orders, options }.verify(certificate);
    }
    if let Certificate::Refutation(refutation) = certificate
        && let Some(core) = refutation.core_check(history, model, spec)
    {
        return verified(history, core.model, core.spec, certificate, options);
    }
    let is_clash = matches!(certificate, Certificate::Refutation(Refutation::Versions { .. }));
    let is_of_level = matches!(
        certificate,
        Certificate::Witness(Witness::Transactions(_)) | Certificate::Refutation(Refutation::Transactions(_))
    );
    if model == Model::Linearizable
        && history.has_versions()
        && (is_clash || !crate::isolation::has_lists(history))
    {
        return with_versions(history, spec, certificate, options);
    }
    if let Some(level) = meant_by(history, model).filter(|_| is_of_level) {
        if let Err(why) = banks::check(history) {
            return Ok(Verification::Refuted(why));
        }
        let history = &*declaring(history, spec);
        let found = match certificate {
            Certificate::Witness(super::Witness::Transactions(witnessed)) => {
                explains(history, level, witnessed)
                    .and_then(|()| commit_order::check_details(history, level, witnessed))
            }
            Certificate::Refutation(super::Refutation::Transactions(refuted)) => {
                let steps = options.steps.unwrap_or(u64::MAX);
                refutes(history, level, refuted, SearchAllowance { steps, poll: &limits::ask })
            }
            _ => Ok(()),
        };
        return Ok(match found {
            Ok(()) => Verification::Verified,
            Err(Unexplained::Refuted(why)) => Verification::Refuted(why),
            Err(Unexplained::Unverified(why)) => Verification::Unverified(why),
        });
    }
    if let Some(operations) = as_operations(history, model) {
        let spec = if spec == SpecKind::MultiRegister { infer(&operations)? } else { spec };
        return of_operations(&operations, model, spec, certificate, options);
    }
    if model == Model::Eventual && converges(spec) {
        return Ok(converged::check(history, spec, options.settle, certificate)?);
    }
    let about_transactions = matches!(model, Model::Isolation(_));
    if !model.is_one_view()
        && !about_transactions
        && spec != SpecKind::Register
        && !is_replicated(model, spec)
    {
        return Err(VerifyError::NotRegisters { model, spec }.into());
    }
    if model.is_one_writer() {
        check_one_writer(history)?;
    }
    Case { history, model, spec, orders: Orders::new(history), options }.verify(certificate)
}

/// Linearizability where operations have versions. An order must agree with the versions, and they may refute the history.
fn with_versions(
    history: &History,
    spec: SpecKind,
    certificate: &Certificate,
    options: &VerifyOptions,
) -> Result<Verification, Unchecked> {
    if let Certificate::Refutation(Refutation::OneStep { kind: OneStep::WrongVersion, .. }) = certificate {
        let orders = Orders::new(history);
        return Case { history, model: Model::Linearizable, spec, orders, options }.verify(certificate);
    }
    let plain = verified(&history.without_versions(), Model::Linearizable, spec, certificate, options);
    let settled = history.settled();
    match certificate {
        Certificate::Witness(super::Witness::View(order)) if plain == Ok(Verification::Verified) => {
            Ok(versions::agree(history, order))
        }
        Certificate::Witness(_) => plain,
        Certificate::Refutation(Refutation::Versions { .. }) => Ok(match settled {
            Some(Err(clash)) => versions::clash(clash, certificate),
            _ => {
                Verification::Unverified("all orders were tried, and versions are not enumerated here".into())
            }
        }),
        // A violation without the versions is also one with them. Otherwise the versions say more.
        Certificate::Refutation(_) => match settled {
            Some(Ok(settled)) if plain != Ok(Verification::Verified) => {
                verified(&settled, Model::Linearizable, spec, certificate, options)
            }
            _ => plain,
        },
    }
}

/// What a certificate is checked against.
struct Case<'a> {
    history: &'a History,
    model: Model,
    spec: SpecKind,
    orders: Orders<'a>,
    options: &'a VerifyOptions,
}

impl<'a> Case<'a> {
    fn verify(&self, certificate: &Certificate) -> Result<Verification, Unchecked> {
        let checked = match certificate {
            _ if is_replicated(self.model, self.spec) => replicated::check(self, certificate),
            Certificate::Witness(witness) => {
                self.witness(witness).and_then(|()| self.recorded_details(witness))
            }
            Certificate::Refutation(refutation) => self.refutation(refutation),
        };
        match checked {
            Ok(()) => Ok(Verification::Verified),
            Err(Fault::Refuted(why)) => Ok(Verification::Refuted(why)),
            Err(Fault::Unverified(why)) => Ok(Verification::Unverified(why)),
            Err(Fault::SwapsOwnWrites) => Err(Unchecked::SwapsOwnWrites),
            Err(Fault::Input(error)) => Err(error.into()),
        }
    }

    /// This case with another model.
    fn with_model(&self, model: Model) -> Case<'a> {
        Case { model, orders: self.orders.clone(), ..*self }
    }

    fn witness(&self, witness: &super::Witness) -> Result<(), Fault> {
        if *witness == super::Witness::Omitted {
            return Err(Fault::Unverified("the evidence was too large to be written down".into()));
        }
        match self.model {
            Model::Strict | Model::Linearizable | Model::Sequential => one_view::check(self, witness),
            model if model.is_recovery() => match witness {
                super::Witness::Recovered { view, crashes } => recovery::check(self, view, crashes),
                // Nothing was lost.
                _ => one_view::check(&self.with_model(Model::Linearizable), witness),
            },
            Model::Fifo | Model::Processor | Model::Cache | Model::Slow | Model::Causal => {
                process_views::check(self, witness)
            }
            Model::CausalWeak | Model::CausalConvergent => pasts::check(self, witness),
            Model::Weak | Model::Release | Model::Entry => synchronised::check(self, witness),
            Model::Session(set) if !self.history.logs().is_empty() => match witness {
                super::Witness::Logs => logs::check(self, set),
                _ => fault::refuted("the history records logs: they are the evidence"),
            },
            Model::Session(set) => sessions::check(self, set, witness),
            Model::Eventual => finals::check(self, witness),
            Model::KAtomic(_) | Model::DeltaAtomic(_) | Model::DeltaAtomicAsWritten { .. } => {
                staleness::check(self, witness)
            }
            Model::Regular | Model::Safe => one_writer::check(self, witness),
            _ => fault::refuted("a level of transactions needs their commit order"),
        }
    }

    /// Checks what the witnesses of the weaker models do not show: that versions agree with them, and that refusals are possible.
    fn recorded_details(&self, witness: &Witness) -> Result<(), Fault> {
        if self.spec != SpecKind::Register {
            return Ok(());
        }
        if name_sources(self.history, self.model) {
            named_sources::check_witness(self, witness)?;
        }
        match crate::refusals::first_wrong(self.history, self.model) {
            Some(refusal) => {
                fault::refuted(format!("operation {refusal} could only have seen the value that it expected"))
            }
            None => Ok(()),
        }
    }

    fn refutation(&self, refutation: &Refutation) -> Result<(), Fault> {
        levels::allows(self, refutation)?;
        match refutation {
            _ if matches!(self.model, Model::Isolation(_)) => {
                fault::refuted("a level of transactions is refuted by transactions")
            }
            // An overwritten value may come back.
            Refutation::Cycle { .. } | Refutation::Cases(_) if self.model.is_recovery() => {
                fault::refuted("no order is forced where a crash may take the store back")
            }
            Refutation::OneStep { kind, .. } if self.model.is_recovery() && !kind.is_timeless() => {
                fault::refuted(
                    "a crash may take the store back: one step shows no more than that nothing wrote a value",
                )
            }
            Refutation::Core { operations, pending, stuck, longest, exhausted } => {
                self.orders.known(operations.iter().chain(pending).chain(stuck).chain(longest))?;
                core::confirm(self, operations, pending, *stuck, *exhausted)
            }
            Refutation::OneStep { kind, read, with } => one_step::check(self, *kind, *read, with),
            Refutation::Versions { .. } => fault::refuted("the history is of no versioned store"),
            Refutation::Promise { .. } | Refutation::Clocked { .. } => {
                fault::refuted("it is about another model")
            }
            Refutation::Cycle { edges, lemmas } => cycle::check(self, edges, lemmas),
            Refutation::Cases(branches) => cycle::cases::check(self, branches),
            Refutation::Transactions(_) => fault::refuted("it is about transactions, the model is not"),
        }
    }
}

#[cfg(test)]
mod tests;
