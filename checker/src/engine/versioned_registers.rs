//! The models below linearizability, on registers whose operations have versions.
//!
//! # Definition
//! A read with a version returns a write of its key that has the greatest version up to its own. Where all processes share an
//! order of a key's writes, that order follows the versions. A write without a version takes the least version of its reads.
//!
//! # Algorithm
//! Most stores are better than the model asks for, so [one order](one_order) of everything is tried first. Otherwise each
//! [slot](crate::problem::versions::slots) needs a write. Then every read with a version names its source, and the model's table
//! decides as it does for unique values.
//!
//! The writes are [guessed](matching). If the guess is violated, the few operations that show it are checked with every choice and
//! with [stand-ins](crate::problem::versions::parts). If they fail with all, the history is violated. Otherwise the guess is
//! repaired there. If that fails, a read gets a [twin](twins) of its write. When no repair is left, all choices for the whole history are tried.
//!
//! # Complexity
//! That of the model with unique values, once for each repair. The last step is exponential in the number of slots.

mod enumeration;
mod matching;
mod nearby;
pub(super) mod one_order;
pub(super) mod views;

use super::finding::Finding;
use super::reads_from::{self, Table};
use super::scope::Scope;
use crate::evidence::{ENUMERABLE, Refutation};
use crate::history::{Function, History, OpId, Outcome};
use crate::limits::{Meter, Stop, try_ask};
use crate::minimise::delta::{self, Attempt};
use crate::model::Model;
use crate::model::versions::order_writes;
use crate::problem::holds::Holds;
use crate::problem::versions::parts::VersionedParts;
use crate::problem::versions::slots::Slots;
use crate::problem::versions::twins::{self, Twin};
use crate::problem::versions::{self, VersionIndex};
use enumeration::Enumeration;
use matching::{Matching, Style};
use rustc_hash::FxHashSet;
use std::cell::LazyCell;

/// The name of the procedure in reports.
const METHOD: &str = "versions";
/// The choices that are tried for a part.
const CHOICES_OF_PART: u64 = 1 << 9;
/// The work of the solver for each of them.
const WORK_OF_PART: u64 = 1 << 20;
/// A part with more operations is not made smaller.
const SHRINKABLE: usize = 400;

/// Checks registers by the table of a model whose reads [name their sources](crate::model::versions::name_sources).
///
/// # Errors
/// The limit that was reached.
pub(super) fn decide(table: &Table, scope: Scope<'_>, meter: &Meter) -> Result<Finding, Stop> {
    if let Some(finding) = one_order::holds(scope, meter)? {
        return Ok(finding);
    }

    let index = &VersionIndex::new(scope.history, scope.model);
    let slots = &Slots::new(scope.history, index);
    if let Some(read) = slots.without_source {
        return Ok(Finding::broken(versions::without_source(scope.history, index, read)).by(METHOD));
    }

    let search = Search::new(table, scope, index, meter);
    if (!slots.all.is_empty() || index.may_tie)
        && let Some(finding) = try_ask("supposed-versions", || search.guess(slots))?
    {
        return Ok(finding);
    }
    match search.try_all(slots, scope, u64::MAX, meter)? {
        Ok(finding) => Ok(finding),
        Err(suspects) => search.refutation(suspects),
    }
}

/// A smallest part of some operations that is violated whatever the others did, and has the ascending operations `kept`.
/// `None` if that cannot be shown for these operations.
pub(super) fn smallest(
    table: &Table,
    scope: Scope<'_>,
    operations: Vec<OpId>,
    kept: &[OpId],
    meter: &Meter,
) -> Option<Vec<OpId>> {
    let index = &VersionIndex::new(scope.history, scope.model);
    let search = Search::new(table, scope, index, meter);
    let part = search.closed(operations);
    Some(search.smallest(part.clone(), kept)).filter(|_| search.is_violated(&part) == Ok(true))
}

type LazyHolds<'a> = LazyCell<Holds, Box<dyn FnOnce() -> Holds + 'a>>;

struct Search<'a> {
    table: &'a Table,
    scope: Scope<'a>,
    index: &'a VersionIndex<'a>,
    parts: VersionedParts<'a>,
    holds: LazyHolds<'a>,
    meter: &'a Meter,
}

impl<'a> Search<'a> {
    fn new(table: &'a Table, scope: Scope<'a>, index: &'a VersionIndex<'a>, meter: &'a Meter) -> Self {
        let holds = move || {
            if scope.model.is_synchronised() {
                Holds::new(scope.history, &|_| true)
            } else {
                Holds::default()
            }
        };
        let parts = VersionedParts::new(scope.history, index);
        Self { table, scope, index, parts, holds: LazyCell::new(Box::new(holds)), meter }
    }

    /// Guesses the write of each slot, and repairs the guess while there is a choice that has not failed.
    fn guess(&self, slots: &Slots<'_>) -> Result<Option<Finding>, Stop> {
        let (mut last, mut has_tried_named_reads) = (None, false);
        for &(style, is_repaired) in Style::plan(self.scope.model, slots) {
            let mut matching = Matching::new(slots, style);
            let mut twins = Vec::new();
            while let Some(supposed) = matching.choices().and_then(|choices| slots.supposing(choices)) {
                let supposed = twins::supposing(supposed, &twins);
                self.meter.spend(supposed.len())?;
                let suspects = match self.check(&supposed, self.scope, self.meter)? {
                    Ok(finding) => return Ok(Some(finding)),
                    Err(suspects) => self.closed(matching.with_choices(suspects)),
                };
                if self.is_violated(&suspects)? {
                    return Ok(Some(self.violation(suspects)));
                }
                // Most violations need no slot, and would otherwise wait for all the repairs before them.
                if !std::mem::replace(&mut has_tried_named_reads, true) {
                    let open: Vec<OpId> = supposed.ops().filter(|&op| slots.of_read(op).is_some()).collect();
                    if let Some(finding) =
                        self.look_elsewhere(&matching, supposed.clone().with_failed(&open))?
                    {
                        return Ok(Some(finding));
                    }
                }
                if is_repaired && matching.avoid(&suspects) {
                    continue;
                }
                if is_repaired && let Some(twin) = self.helpful_twin(&supposed, &suspects)? {
                    twins.push(twin);
                    continue;
                }
                last = Some((matching, supposed));
                break;
            }
        }
        last.map_or(Ok(None), |(matching, supposed)| self.look_elsewhere(&matching, supposed))
    }

    /// A twin with which one of the suspected reads is no longer part of the first violation.
    fn helpful_twin(&self, supposed: &History, suspects: &[OpId]) -> Result<Option<Twin>, Stop> {
        if !self.index.may_tie {
            return Ok(None);
        }
        let scope = Scope { witness: false, ..self.scope };
        for twin in twins::of(supposed, scope.model, suspects) {
            self.meter.spend(supposed.len())?;
            match self.check(&twins::supposing(supposed.clone(), &[twin]), scope, self.meter)? {
                Err(suspects) if suspects.contains(&twin.read) => {}
                _ => return Ok(Some(twin)),
            }
        }
        Ok(None)
    }

    /// Looks for a violation that holds with any choice, and leaves out the reads of each one that does not.
    fn look_elsewhere(&self, matching: &Matching<'_>, mut rest: History) -> Result<Option<Finding>, Stop> {
        let scope = Scope { witness: false, ..self.scope };
        while let Err(mut suspects) = self.check(&rest, scope, self.meter)? {
            self.meter.spend(rest.len())?;
            let part = self.closed(matching.with_choices(suspects.clone()));
            if self.is_violated(&part)? {
                return Ok(Some(self.violation(part)));
            }
            suspects.retain(|&op| rest.function(op) == Function::Read && rest.outcome(op) == Outcome::Ok);
            if suspects.is_empty() {
                break;
            }
            rest = rest.with_failed(&suspects);
        }
        Ok(None)
    }

    /// Tries every choice for the slots, with every set of twins. Returns a witness, or the operations that the violations name.
    ///
    /// # Errors
    /// [`Stop::Budget`] after the `most` choices.
    fn try_all(
        &self,
        slots: &Slots<'_>,
        scope: Scope<'_>,
        mut most: u64,
        meter: &Meter,
    ) -> Result<Result<Finding, Vec<OpId>>, Stop> {
        let mut suspects: FxHashSet<OpId> = slots.all.iter().map(|slot| slot.read).collect();
        let mut choices = Enumeration::new(slots);
        while let Some(supposed) = choices.next(meter)? {
            let mut all_twins = Vec::new();
            if self.index.may_tie || slots.index.may_tie {
                all_twins = twins::of(&supposed, scope.model, &Vec::from_iter(supposed.ops()));
            }
            // Each entry has a history, and the twins that may still be added to it.
            let mut open = vec![(supposed, &all_twins[..])];
            while let Some((supposed, later)) = open.pop() {
                most = most.checked_sub(1).ok_or(Stop::Budget)?;
                match self.check(&supposed, scope, meter)? {
                    Ok(finding) => return Ok(Ok(finding)),
                    Err(more) => suspects.extend(more),
                }
                for (at, twin) in later.iter().enumerate().rev() {
                    if twin.is_free_in(&supposed) {
                        meter.spend(supposed.len())?;
                        open.push((twins::supposing(supposed.clone(), &[*twin]), &later[at + 1..]));
                    }
                }
            }
        }
        Ok(Err(suspects.into_iter().collect()))
    }

    /// The witness of a history whose reads name their writes, or operations from which its violation follows.
    fn check(
        &self,
        supposed: &History,
        scope: Scope<'_>,
        meter: &Meter,
    ) -> Result<Result<Finding, Vec<OpId>>, Stop> {
        let scope = Scope { history: supposed, ..scope };
        let finding = if scope.model == Model::Sequential {
            views::sequential(scope, meter)?
        } else {
            reads_from::find(self.table, scope, meter)?
        };
        Ok(match &finding.evidence {
            Ok(_) => Ok(finding),
            Err(refutation) => Err(refutation.named()),
        })
    }

    /// The evidence after all choices have failed.
    fn refutation(&self, suspects: Vec<OpId>) -> Result<Finding, Stop> {
        let is_exact =
            !order_writes(self.scope.model) || !versions::has_crowded_ties(self.scope.history, self.index);
        if is_exact && !self.scope.evidence {
            return Ok(Finding::suspects(suspects).by(METHOD));
        }

        let suspects = self.closed(suspects);
        if self.is_violated(&suspects)? {
            return Ok(self.violation(suspects));
        }
        if !is_exact {
            return Err(Stop::Budget);
        }
        if self.scope.history.len() <= SHRINKABLE {
            return Ok(self.violation(self.scope.history.ops().collect()));
        }
        Ok(Finding::broken(Refutation::core(suspects, true)).by(METHOD))
    }

    /// The finding for closed operations that are violated with any choice.
    fn violation(&self, mut part: Vec<OpId>) -> Finding {
        if self.scope.evidence && self.meter.purpose().wants_small_evidence {
            part = self.smallest(part, &[]);
        }
        let is_large = part.len() > ENUMERABLE;
        Finding::broken(Refutation::core(part, is_large)).by(METHOD)
    }

    fn smallest(&self, part: Vec<OpId>, kept: &[OpId]) -> Vec<OpId> {
        if part.len() > SHRINKABLE {
            return part;
        }
        let part = delta::smallest(part, &mut |part, range| {
            let rest = [&part[..range.start], &part[range.end..]].concat();
            let is_kept = part[range].iter().any(|op| kept.binary_search(op).is_ok());
            if is_kept || self.closed(rest.clone()).len() > rest.len() {
                return Attempt::Needed;
            }
            match self.is_violated(&rest) {
                Ok(true) => Attempt::Violated(rest),
                Ok(false) => Attempt::Needed,
                Err(_) => Attempt::Over,
            }
        });
        self.with_sources(part)
    }

    /// A violated part with a source for each read, so that it makes sense to a reader, and so that it is still violated with
    /// its stand-ins.
    ///
    /// An added source frees the stand-in of its read for other reads, which the omitted write could not serve. Those writes are
    /// then added too.
    fn with_sources(&self, part: Vec<OpId>) -> Vec<OpId> {
        let mut grown = self.parts.with_sources(&part);
        while grown.len() > part.len() && self.is_violated(&grown) == Ok(false) {
            let omitted = self.parts.missing(&grown);
            if omitted.is_empty() {
                break;
            }
            grown = self.closed([grown, omitted].concat());
            if grown.len() > ENUMERABLE {
                return part;
            }
        }
        grown
    }

    fn closed(&self, operations: Vec<OpId>) -> Vec<OpId> {
        let mut all: FxHashSet<OpId> = operations.into_iter().collect();
        self.holds.close(self.scope.history, &mut all);
        self.parts.closed(all)
    }

    /// Whether a short search shows that closed operations are violated with any choice, and so the whole history.
    fn is_violated(&self, closed: &[OpId]) -> Result<bool, Stop> {
        let (history, model) = (&self.parts.history(closed), self.scope.model);
        let index = &VersionIndex::new(history, model);
        let slots = &Slots::new(history, index);
        if slots.without_source.is_some() {
            return Ok(true);
        }
        if versions::has_crowded_ties(history, index) {
            return Ok(false);
        }

        let scope = Scope { history, evidence: false, witness: false, ..self.scope };
        let meter = &self.meter.with_work(WORK_OF_PART + super::work::SOLVER_STEP * history.len() as u64);
        match self.try_all(slots, scope, CHOICES_OF_PART, meter) {
            Ok(found) => Ok(found.is_err()),
            Err(Stop::Budget | Stop::Memory) => self.meter.check().map(|()| false),
            Err(stop) => Err(stop),
        }
    }
}
