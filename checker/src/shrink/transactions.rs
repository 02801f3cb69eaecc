//! Transactions that violate an isolation level by themselves.
//!
//! A part is sound if, for each read that counts, it holds all transactions that may have written the result. Then adding
//! transactions back adds no source, and no order depends on the absence of a transaction. To keep everything from depending on
//! everything else, the reads of some transactions do not count. These transactions are there because others read what they
//! wrote. Their own results are cut off, as if their outcome were unknown.
//!
//! ```text
//! T1 → T2 → T3 → T4 ⇄ T5        the evidence names T4 and T5; T3 wrote what T4 read, and what T3 itself read from T2 does not matter
//! ```
//!
//! The part begins with the transactions that the evidence names, and grows if its steps depend on more. Then each transaction
//! whose reads count is left out, as long as the rest violates the level. The steps of all these checks are limited to a few
//! times those of the verdict. When they are used up, the smallest part so far is the result.

use super::{ShrinkOptions, Shrunk};
use crate::engine::{Options, Request, check};
use crate::evidence::Refutation;
use crate::history::{Datum, Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use crate::isolation::{Level, Prepared, Proof, meant_by};
use crate::limits::{Meter, Purpose};
use crate::minimise::delta::{self, Attempt};
use crate::model::Model;
use crate::problem::levels;
use crate::spec::SpecKind;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;
use tribunal_transactions::engine::Limits;

/// How many times the part may grow through the transactions whose results were cut off.
const GROWTH: usize = 8;

/// All checks of parts may take this many times the steps of the verdict, and a second's worth in addition.
const TIMES: u64 = 16;
const FREE: u64 = 1 << 28;
/// The limit of one check is this share of the steps that are left, and at most `MOST`. Its unit is about sixteen steps.
const SHARES: u64 = 256;
const MOST: u64 = 1 << 24;

pub(super) fn shrink(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    options: &ShrinkOptions,
) -> Shrunk {
    let meter = Meter::start(&options.check.limits);
    let judge = |part: &History| {
        let limits = meter.rest_of(&options.check.limits);
        check(
            part,
            model,
            Request::new(
                &Options { spec: Some(spec), limits, ..options.check.clone() },
                Purpose::FULL.briefly(),
            ),
        )
        .ok()
    };
    let needs = Needs::new(history);
    let named = match refutation {
        Refutation::Transactions(refuted) => refuted.witnesses(),
        other => other.named(),
    };
    let over = || meter.check().is_err();
    let level = levels::isolation(history, model);
    let mut shrinking = Shrinking {
        needs: &needs,
        model,
        level,
        over: &over,
        effort: options.effort,
        steps: u64::MAX,
        is_sure: true,
    };
    // The verdict on the whole history tells how hard its parts may be.
    shrinking.is_violated(history);
    shrinking.steps = FREE + TIMES * (u64::MAX - shrinking.steps);
    shrinking.is_sure = true;
    if is_summed(history) {
        let is_searched =
            matches!(refutation, Refutation::Transactions(one) if matches!(one.0.proof, Proof::Core { .. }));
        let (operations, pending) = shrinking.summed(&named, is_searched);
        let part = history.subset(&operations, &pending);
        let judgement = judge(&part);
        return Shrunk { operations, pending, history: part, judgement, minimal: false };
    }
    let counts = delta::smallest(shrinking.grown(named), &mut |counts, range| {
        let rest = [&counts[..range.start], &counts[range.end..]].concat();
        match shrinking.is_over() {
            true => Attempt::Over,
            false if !rest.is_empty() && shrinking.violates(&rest) => Attempt::Violated(rest),
            false => Attempt::Needed,
        }
    });
    let minimal = shrinking.is_sure && !shrinking.is_over();
    let (operations, pending) = needs.part(&counts);
    let part = history.subset(&operations, &pending);
    let judgement = judge(&part);
    Shrunk { operations, pending, history: part, judgement, minimal }
}

struct Shrinking<'a> {
    needs: &'a Needs<'a>,
    model: Model,
    level: Option<Level>,
    over: &'a (dyn Fn() -> bool + Sync),
    /// What is left: operations of all parts together, and steps of their checks.
    effort: u64,
    steps: u64,
    /// Every check had a verdict.
    is_sure: bool,
}

impl Shrinking<'_> {
    fn violates(&mut self, counts: &[OpId]) -> bool {
        let (ops, cut) = self.needs.part(counts);
        self.effort = self.effort.saturating_sub(ops.len() as u64);
        self.is_violated(&self.needs.history.subset(&ops, &cut))
    }

    fn is_violated(&mut self, part: &History) -> bool {
        // `causal-convergent` means a level only while a transaction is left. Without one, `check` would refuse the part.
        if !self.model.is_one_view() && meant_by(part, self.model).is_none() {
            return false;
        }

        let (Ok(prepared), Some(level)) = (Prepared::of(part), self.level) else { return false };
        let limits =
            Limits { work: Some((self.steps / SHARES).min(MOST)), stop: Some(self.over), memory: None };
        let (is_violated, steps) = prepared.trial().is_violated(level, limits);
        self.steps = self.steps.saturating_sub(steps);
        self.is_sure &= is_violated.is_some();
        is_violated == Some(true)
    }

    /// A violated part of a history with sums or scans, and its transactions whose results are cut off. If only a search showed the
    /// violation, the part needs every transaction that changed what the named ones read.
    fn summed(&mut self, named: &[OpId], is_searched: bool) -> (Vec<OpId>, Vec<OpId>) {
        let history = self.needs.history;
        let reads =
            || named.iter().flat_map(|&op| history.micros(op)).filter(|step| step.function == Function::Read);
        let has_scans = reads().any(|read| history.values().is_map(read.value));
        let keys: FxHashSet<Option<KeyId>> = reads().map(MicroOp::key).collect();

        let is_named = |op: &OpId| named.binary_search(op).is_ok();
        let changes = |op: &OpId, any_key: bool| {
            history
                .micros(*op)
                .any(|step| step.function != Function::Read && (any_key || keys.contains(&step.key())))
        };
        let sources: Vec<OpId> = history.ops().filter(|op| is_named(op) || changes(op, has_scans)).collect();
        let has_results = |&op: &OpId| {
            history.outcome(op) == Outcome::Ok
                && history.micros(op).any(|step| step.function == Function::Read)
        };
        let cut = sources.iter().copied().filter(|op| !is_named(op) && has_results(op)).collect();
        let writers = history.ops().filter(|op| is_named(op) || changes(op, true)).collect();

        let parts = [(named.to_vec(), Vec::new()), (sources, cut), (writers, Vec::new())];
        let mut parts = parts.into_iter().skip(is_searched.into());
        let found = parts.find(|(ops, cut)| self.is_violated(&history.subset(ops, cut)));
        found.unwrap_or_else(|| (history.ops().collect(), Vec::new()))
    }

    /// Lets the reads of more transactions count, until the part violates the level. Returns these transactions, ascending.
    fn grown(&mut self, mut counts: Vec<OpId>) -> Vec<OpId> {
        for _ in 0..GROWTH {
            if self.violates(&counts) {
                return counts;
            }
            let more = self.needs.part(&counts).0;
            if more == counts || self.is_over() {
                break;
            }
            counts = more;
        }
        self.needs.history.ops().collect()
    }

    fn is_over(&self) -> bool {
        self.effort == 0 || self.steps == 0 || (self.over)()
    }
}

/// Whether somebody adds to a counter, or looks at all keys of a table.
fn is_summed(history: &History) -> bool {
    let summed = |micro: MicroOp| micro.function == Function::Inc || history.values().is_map(micro.value);
    history.ops().flat_map(|op| history.micros(op)).any(summed)
}

/// Who may have written what.
struct Needs<'a> {
    history: &'a History,
    writers: FxHashMap<(KeyId, Value), Vec<OpId>>,
}

impl<'a> Needs<'a> {
    fn new(history: &'a History) -> Self {
        let mut writers: FxHashMap<_, Vec<OpId>> = FxHashMap::default();
        // An aborted transaction is needed, too. Otherwise nobody would have written the values that were read from it.
        for op in history.ops() {
            for micro in history.micros(op).filter(|micro| micro.function != Function::Read) {
                if let Some(key) = micro.key() {
                    writers.entry((key, micro.value)).or_default().push(op);
                }
            }
        }
        Self { history, writers }
    }

    fn of(&self, op: OpId) -> Vec<OpId> {
        let mut found = Vec::new();
        if self.history.outcome(op) != Outcome::Ok {
            return found;
        }
        let values = self.history.values();
        for micro in self.history.micros(op).filter(|micro| micro.function == Function::Read) {
            let Some(key) = micro.key() else { continue };
            let mut add = |value| found.extend(self.writers.get(&(key, value)).into_iter().flatten());
            add(micro.value);
            if micro.value.interned().is_some()
                && let Some(Datum::List(list)) = values.get(micro.value)
            {
                list.iter().filter_map(|element| values.find(element)).for_each(add);
            }
        }
        found
    }

    /// The part in which the reads of `counts` count, ascending, and its transactions whose results are cut off.
    fn part(&self, counts: &[OpId]) -> (Vec<OpId>, Vec<OpId>) {
        let mut ops = counts.to_vec();
        ops.extend(counts.iter().flat_map(|&op| self.of(op)));
        ops.sort_by_rank();
        ops.dedup();
        let has = |op: &OpId| ops.binary_search(op).is_ok();
        // Results for which nothing is missing need not be cut off.
        let whole = |op: &OpId| counts.binary_search(op).is_ok() || self.of(*op).iter().all(has);
        let cut = ops.iter().copied().filter(|op| !whole(op)).collect();
        (ops, cut)
    }
}
