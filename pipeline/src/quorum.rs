//! Computes everything that is reported about a quorum configuration.

use std::time::{Duration, Instant};

use tribunal_formats::quorum_config::{QuorumConfig, Staleness, Subject};
use tribunal_quorum::dialect::{self, DialectReport};
use tribunal_quorum::staleness::{fresh_after, t_visibility};
use tribunal_quorum::{
    Formula, Judgement, Limits, Protocol, QuorumError, QuorumSystem, Stopped, WhatIf, Workload, judge,
    measure, minimal_quorums, what_ifs,
};
use tribunal_report::quorum::{Listing, Outcome, Product, Stale, Visibility};

use crate::supervisor::Guard;

/// The load of a system with more replicas is computed only if a workload is given.
const MOST_UNASKED: usize = 128;
/// The probability of freshness whose time is given.
const NEARLY_SURE: f64 = 0.999;

/// The limits of the work, and where it shows how far it is.
struct Work<'a> {
    limits: Limits,
    on_step: &'a dyn Fn(&str, Option<Duration>) -> Guard,
}

impl Work<'_> {
    /// Does one step, and shows `text` meanwhile.
    fn step<T>(&self, text: &str, work: impl FnOnce(&Limits) -> T) -> T {
        let left = self.limits.deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()));
        let _step = (self.on_step)(text, left);
        work(&self.limits)
    }
}

/// Checks first and measures afterwards, so that there is a verdict even if time runs out.
///
/// It lists up to `quorums` minimal quorums. `on_step` gets the name of each step that begins, and the time that is left.
///
/// # Errors
/// If the rules or the settings do not fit the replicas.
pub fn evaluate(
    config: &QuorumConfig,
    timeout: Duration,
    quorums: usize,
    on_step: &dyn Fn(&str, Option<Duration>) -> Guard,
) -> Result<Outcome, QuorumError> {
    let work = Work { limits: Limits::within(timeout), on_step };
    match &config.subject {
        Subject::System { system, rules } => {
            let judgement =
                work.step("checking that the quorums meet", |limits| judge(system, rules, limits))?;
            let asked = config.workload.clone();
            let unasked = || (system.replicas().len() <= MOST_UNASKED).then(|| Workload::reads(0.5));
            // Stand-ins answer in the replicas' place, whatever the thresholds are.
            let sloppy = matches!(rules.protocol, Protocol::Sloppy);
            let mut outcome = measured(
                config,
                system,
                judgement,
                asked.or_else(unasked).as_ref(),
                [sloppy; 2],
                quorums,
                &work,
            )?;
            if !sloppy {
                outcome.what_ifs =
                    work.step("trying other configurations", |limits| what_ifs(system, rules, limits));
            }
            Ok(outcome)
        }
        Subject::Product(settings) => {
            let DialectReport { product, mut system, judgement, statements, pairs } =
                work.step("checking the settings", |limits| dialect::judge(settings, limits))?;
            for replica in system.replicas_mut() {
                replica.fail_p = config.fail_p;
            }
            // Real products choose the replicas to contact themselves. A strategy is hypothetical, so it is computed only on
            // request.
            let require = &config.require;
            let wanted = [require.max_load, require.min_capacity, require.max_latency_ms];
            let unasked = || wanted.iter().any(Option::is_some).then(|| Workload::reads(0.5));
            let workload = config.workload.clone().or_else(unasked);
            let outlives = settings.outlives_replicas();
            let mut outcome =
                measured(config, &system, judgement, workload.as_ref(), outlives, quorums, &work)?;
            outcome.product = Some(Product { name: product, statements, pairs });
            Ok(outcome)
        }
    }
}

fn measured(
    config: &QuorumConfig,
    system: &QuorumSystem,
    judgement: Judgement,
    workload: Option<&Workload>,
    outlives: [bool; 2],
    quorums: usize,
    work: &Work<'_>,
) -> Result<Outcome, QuorumError> {
    let down = system.set_of("down", &config.down)?;
    let mut measures = work.step("computing resilience, availability and load", |limits| {
        measure(system, workload, &down, limits)
    });
    for (tolerance, outlives) in [&mut measures.reads, &mut measures.writes].into_iter().zip(outlives) {
        if outlives {
            *tolerance = tolerance.unbounded(system);
        }
    }
    let listed = |formula: &Formula| -> Option<Result<Listing, Stopped>> {
        let list = || work.step("listing quorums", |limits| minimal_quorums(formula, quorums, limits));
        (quorums > 0).then(|| list().map(|(quorums, all)| Listing { quorums, all }))
    };
    Ok(Outcome {
        requirements: config.require.hold(&measures),
        what_ifs: Vec::<WhatIf>::new(),
        listings: [listed(system.reads()), listed(system.writes())],
        staleness: config
            .staleness
            .as_ref()
            .map(|asked| work.step("simulating stale reads", |limits| stale(asked, limits))),
        product: None,
        system: system.clone(),
        judgement,
        measures,
        down,
    })
}

fn stale(asked: &Staleness, limits: &Limits) -> Stale {
    let thresholds = asked.thresholds;
    Stale {
        versions: asked.versions.iter().map(|&k| (k, thresholds.k_stale(k as f64))).collect(),
        non_monotonic: asked.writes_per_read.map(|rate| thresholds.non_monotonic(rate, 1.0)),
        visibility: asked.wars.as_ref().map(|wars| {
            let fresh = t_visibility(wars, &asked.times, limits)?;
            Ok(Visibility {
                trials: wars.trials,
                seed: wars.seed,
                fresh: asked.times.iter().copied().zip(fresh).collect(),
                nearly_sure: (NEARLY_SURE, fresh_after(wars, NEARLY_SURE, limits)?),
            })
        }),
    }
}
