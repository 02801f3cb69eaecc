//! Computes everything that is reported about a quorum configuration.

use std::mem::discriminant;
use std::time::{Duration, Instant};

use tribunal_formats::quorum_config::{QuorumConfig, Staleness, Subject, Value, decode};
use tribunal_quorum::caveats::{Caveats, Figure, Side, accept_full_load};
use tribunal_quorum::dialect::{self, Dialect, DialectReport};
use tribunal_quorum::staleness::{fresh_after, t_visibility};
use tribunal_quorum::{
    Change, FailProne, Formula, Judgement, Limits, MembershipChange, Protocol, QuorumError, QuorumSystem,
    Rules, Stopped, Verdict, WhatIf, Workload, judge, measure, minimal_quorums, what_ifs,
};
use tribunal_report::quorum::clients::Clients;
use tribunal_report::quorum::{
    Listing, ONE_LEADER, OWN_TERMS, Product, QuorumResult, SIGNED_DATA, Stale, Visibility,
};

use crate::supervisor::Guard;

mod durability;
mod guarantees;
mod sizes;

pub use sizes::safe_sizes;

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

/// What the caller asks for, beside the configuration.
#[derive(Clone, Copy)]
pub struct Request {
    pub timeout: Duration,
    /// How many minimal quorums to list.
    pub quorums: usize,
    /// The report shows the load, even if the configuration does not ask for it.
    pub shows_load: bool,
}

/// Checks first and measures afterwards, so that there is a verdict even if time runs out.
///
/// `on_step` gets the name of each step that begins, and the time that is left.
///
/// # Errors
/// If the configuration is not valid, or its rules or settings do not fit the replicas.
pub fn evaluate(
    configuration: &Value,
    request: Request,
    on_step: &dyn Fn(&str, Option<Duration>) -> Guard,
) -> Result<QuorumResult, QuorumError> {
    let config = &decode(configuration)?;
    let work = Work { limits: Limits::within(request.timeout), on_step };

    let change = match &config.old {
        Some(old) => Some(work.step("checking the change", |limits| check_change(old, config, limits))?),
        None => None,
    };
    let mut result = evaluate_subject(config, change.as_ref(), request, &work)?;
    result.asks_for_staleness = configuration.get("staleness").is_some();

    if let Some(change) = change {
        if let Some(Subject::Product(old)) = &config.old {
            result.caveats.include(&old.caveats());
        }
        result.caveats.assumptions.extend(&change.assumptions);
        result.change = Some(change);
    }
    Ok(result)
}

fn check_change(old: &Subject, config: &QuorumConfig, limits: &Limits) -> Result<Change, QuorumError> {
    match (old, &config.subject) {
        (Subject::Product(old), Subject::Product(new)) => {
            Change::of_products([old, new], [&config.old_zones, &config.zones], limits)
        }
        (Subject::System { system: old, rules: old_rules }, Subject::System { system: new, rules })
            if discriminant(&old_rules.protocol) == discriminant(&rules.protocol) =>
        {
            Change::of_systems([old, new], rules, limits)
        }
        _ => {
            Err(QuorumError::new("new", "it has another protocol than old", "check each configuration alone"))
        }
    }
}

/// The result for the only configuration, or for the new one of a change, with the verdict of the whole change.
fn evaluate_subject(
    config: &QuorumConfig,
    change: Option<&Change>,
    request: Request,
    work: &Work<'_>,
) -> Result<QuorumResult, QuorumError> {
    // Guarantees and neighbours would ignore the old configuration.
    let is_alone = change.is_none();

    match &config.subject {
        Subject::System { system, rules } => {
            let judgement = match change {
                Some(change) => change.judgement.clone(),
                None => work.step("checking that the quorums meet", |limits| judge(system, rules, limits))?,
            };
            let clients = match rules.protocol {
                Protocol::Register if is_alone => guarantees::of(system, &judgement.checks[0], &work.limits),
                _ => Clients::default(),
            };

            let has_load =
                (request.shows_load || asks_for_load(config)) && system.replicas().len() <= MOST_UNASKED;
            // Stand-ins answer in the replicas' place, whatever the thresholds are.
            let sloppy = matches!(rules.protocol, Protocol::Sloppy);
            let caveats = if sloppy { Caveats::sloppy(Side::BOTH) } else { Caveats::default() };
            let mut result = measured(config, system, judgement, has_load, caveats, request.quorums, work)?;

            if is_alone && !sloppy {
                result.what_ifs =
                    work.step("trying other configurations", |limits| what_ifs(system, rules, limits));
                result.safe_protocol = safe_protocol(system, rules, &result.judgement, &work.limits);
            }

            // Replicas that lie or stand in may hold nothing, and a change of members has no single set of
            // write quorums.
            if matches!(
                rules.protocol,
                Protocol::Register
                    | Protocol::FlexiblePaxos
                    | Protocol::Raft { change: MembershipChange::None }
            ) {
                add_durability(&mut result, work);
            }
            Ok(QuorumResult { clients, ..result })
        }
        Subject::Product(settings) => {
            let DialectReport { product, mut system, judgement, statements, pairs } =
                work.step("checking the settings", |limits| dialect::judge(settings, limits))?;
            let judgement = change.map_or(judgement, |change| change.judgement.clone());
            for (index, replica) in system.replicas_mut().iter_mut().enumerate() {
                replica.fail_p = config.fail_p;
                if let Some(zone) = config.zones.get(index) {
                    replica.zone = Some(zone.clone());
                }
            }

            let (has_load, caveats) = (asks_for_load(config), settings.caveats());
            let mut result = measured(config, &system, judgement, has_load, caveats, request.quorums, work)?;
            if config.down.is_empty() {
                result.requirements.iter_mut().for_each(accept_full_load);
            }

            // The writes of the other products also model elections, or have their own statement on this.
            if matches!(settings, Dialect::Cassandra(_) | Dialect::Etcd(_) | Dialect::Zookeeper(_)) {
                add_durability(&mut result, work);
            }
            Ok(QuorumResult { product: Some(Product { name: product, statements, pairs }), ..result })
        }
    }
}

/// For unsafe quorums: a protocol that asks less of them, and under which they are safe.
fn safe_protocol(
    system: &QuorumSystem,
    rules: &Rules,
    judgement: &Judgement,
    limits: &Limits,
) -> Option<&'static str> {
    if judgement.verdict != Verdict::Unsafe {
        return None;
    }
    let (protocol, sentence) = match rules.protocol.clone() {
        Protocol::Register => (Protocol::FlexiblePaxos, ONE_LEADER),
        // Raft has a leader already. Its elections must meet because two candidates may stand in one term.
        Protocol::Raft { change: MembershipChange::None } => (Protocol::FlexiblePaxos, OWN_TERMS),
        Protocol::ByzantineMasking { fail_prone } => {
            (Protocol::ByzantineDissemination { fail_prone }, SIGNED_DATA)
        }
        Protocol::ByzantineOpaque { faults } => {
            (Protocol::ByzantineDissemination { fail_prone: FailProne::Any(faults) }, SIGNED_DATA)
        }
        _ => return None,
    };

    let other = judge(system, &Rules { protocol, ..rules.clone() }, limits).ok()?;
    (other.verdict == Verdict::Safe).then_some(sentence)
}

fn add_durability(result: &mut QuorumResult, work: &Work<'_>) {
    if result.caveats.knows(Figure::Quorums(Side::Write)) {
        let found = work.step("counting the copies of a write", |limits| {
            durability::of(&result.system, &result.down, limits)
        });
        result.durability = Some(found);
    }
}

fn asks_for_load(QuorumConfig { workload, require, .. }: &QuorumConfig) -> bool {
    workload.is_some() || require.max_load.or(require.min_capacity).or(require.max_latency_ms).is_some()
}

/// With `has_load`, a configuration without a workload gets one of as many reads as writes.
fn measured(
    config: &QuorumConfig,
    system: &QuorumSystem,
    judgement: Judgement,
    has_load: bool,
    caveats: Caveats,
    quorums: usize,
    work: &Work<'_>,
) -> Result<QuorumResult, QuorumError> {
    let workload = config.workload.clone().or_else(|| has_load.then(|| Workload::reads(0.5)));
    let down = system.set_of("down", &config.down)?;
    let measures = work.step("computing resilience, availability and load", |limits| {
        measure(system, workload.as_ref().filter(|_| caveats.knows(Figure::Load)), &down, limits)
    });

    let mut requirements = config.require.hold(&measures);
    for requirement in &mut requirements {
        caveats.qualify(requirement);
    }

    let listed = |formula: &Formula| -> Option<Result<Listing, Stopped>> {
        let list = || work.step("listing quorums", |limits| minimal_quorums(formula, quorums, limits));
        (quorums > 0).then(|| list().map(|(quorums, all)| Listing { quorums, all }))
    };
    Ok(QuorumResult {
        requirements,
        unknown_load: workload.and(caveats.why_unknown(Figure::Load)),
        caveats,
        what_ifs: Vec::<WhatIf>::new(),
        listings: [listed(system.reads()), listed(system.writes())],
        staleness: config
            .staleness
            .as_ref()
            .map(|asked| work.step("simulating stale reads", |limits| stale(asked, limits))),
        asks_for_staleness: false,
        product: None,
        change: None,
        safe_protocol: None,
        durability: None,
        clients: Clients::default(),
        asks_for_load: asks_for_load(config),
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
