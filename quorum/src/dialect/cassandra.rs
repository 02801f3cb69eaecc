//! Cassandra and ScyllaDB: replication factors of data centres, and consistency levels.
//!
//! `QUORUM` is `floor(sum of the replication factors / 2) + 1` replicas wherever they are, `LOCAL_QUORUM` is
//! `floor(RF / 2) + 1` of one data centre, `EACH_QUORUM` that of every data centre. Concurrent writes are settled by
//! timestamps, so only reads against writes are a question of quorums.
//!
//! Sources: Cassandra's documentation (4.0), "Dynamo", "Tunable Consistency", and `ConsistencyLevel.java`; ScyllaDB's
//! documentation, "Consistency Levels", and `db/consistency_level.cc` (5.x to 2025.x). Sentences that rest on others name them.

use super::{DialectReport, choose, plural, report};
use crate::caveats::{Caveats, Figure, Side};
use crate::check::{Amount, Check, Inequality};
use crate::error::{Limits, QuorumError, Stopped};
use crate::fault;
use crate::formula::Formula;
use crate::intersect::disjoint_quorums;
use crate::protocol::meeting_check;
use crate::system::{MAX_REPLICAS, QuorumSystem, Replica};

/// With more data centres than this, the table of all pairs is left out.
const MOST_CENTRES: usize = 4;

/// A consistency level without its data centre.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConsistencyLevel {
    /// A hint is enough (writes only).
    Any,
    /// One replica.
    One,
    /// Two replicas.
    Two,
    /// Three replicas.
    Three,
    /// A majority of all replicas.
    Quorum,
    /// Every replica.
    All,
    /// One replica of the coordinator's data centre.
    LocalOne,
    /// A majority of the coordinator's data centre.
    LocalQuorum,
    /// A majority of every data centre.
    EachQuorum,
}

impl ConsistencyLevel {
    // The serial levels wait for as many replicas as their quorum levels (`ConsistencyLevel.java`, `blockFor`).
    const NAMES: [(&'static str, Self); 11] = [
        ("ANY", Self::Any),
        ("ONE", Self::One),
        ("TWO", Self::Two),
        ("THREE", Self::Three),
        ("QUORUM", Self::Quorum),
        ("ALL", Self::All),
        ("LOCAL_ONE", Self::LocalOne),
        ("LOCAL_QUORUM", Self::LocalQuorum),
        ("EACH_QUORUM", Self::EachQuorum),
        ("SERIAL", Self::Quorum),
        ("LOCAL_SERIAL", Self::LocalQuorum),
    ];

    /// The level of a name, in any case; the serial levels wait for the replicas of their quorum levels.
    #[must_use]
    pub fn of_name(name: &str) -> Option<Self> {
        Self::NAMES.iter().find(|(own, _)| own.eq_ignore_ascii_case(name)).map(|(_, level)| *level)
    }

    /// The product's name of the level.
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::NAMES.iter().find(|(_, level)| *level == self).map_or("", |(name, _)| name)
    }

    fn is_local(self) -> bool {
        matches!(self, Self::LocalOne | Self::LocalQuorum)
    }
}

/// A consistency level and the data centre of its coordinator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Level {
    /// The level.
    pub level: ConsistencyLevel,
    /// The data centre of the coordinator. Only the local levels use it.
    pub centre: Option<String>,
}

impl Level {
    /// Whether both wait for the same replicas: the coordinator's data centre matters to the local levels only.
    pub(super) fn same(&self, other: &Self) -> bool {
        self.level == other.level && (!self.level.is_local() || self.centre == other.centre)
    }
}

impl std::fmt::Display for Level {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.level.name())?;
        match &self.centre {
            Some(centre) if self.level.is_local() => write!(f, "@{centre}"),
            _ => Ok(()),
        }
    }
}

/// A keyspace's replication, and the levels that an application uses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cassandra {
    /// Whether the product is ScyllaDB.
    pub scylla: bool,
    /// Data centres with their replication factors.
    pub replication: Vec<(String, usize)>,
    /// The level of writes.
    pub write: Level,
    /// The level of reads.
    pub read: Level,
    /// That level was given as `SERIAL` or `LOCAL_SERIAL`.
    pub has_serial_reads: bool,
}

/// One pair of levels: do reads at the one always see writes at the other?
#[derive(Clone, Debug, PartialEq)]
pub struct Pair {
    /// The level of writes.
    pub write: Level,
    /// The level of reads.
    pub read: Level,
    /// Whether every read quorum meets every write quorum.
    pub safe: Result<bool, Stopped>,
    /// The fewest replicas that both levels together wait for.
    pub waits: usize,
}

impl Cassandra {
    /// The section of the configuration that describes it.
    pub(super) fn section(&self) -> &'static str {
        if self.scylla { "scylla" } else { "cassandra" }
    }

    fn product(&self) -> &'static str {
        if self.scylla { "ScyllaDB" } else { "Cassandra" }
    }

    /// Whether the product takes reads at a level: neither takes ANY, and ScyllaDB has EACH_QUORUM for writes only
    /// (`validateForRead`, `validate_for_read`).
    pub(super) fn reads_at(&self, level: ConsistencyLevel) -> bool {
        level != ConsistencyLevel::Any && !(self.scylla && level == ConsistencyLevel::EachQuorum)
    }

    /// Whether a factor applies to every data centre, however many there are ("Data Definition", `NetworkTopologyStrategy`).
    pub(super) fn has_default_factor(&self) -> bool {
        self.replication.iter().any(|(centre, _)| centre == "replication_factor")
    }

    /// Whether a level may wait for a data centre without replicas. Cassandra's `localQuorumFor` gives 1 for a factor of 0, and
    /// ScyllaDB's `local_quorum_for` gives 0. Since 4.0, `prepareOptions` drops such a factor when a keyspace is created or altered.
    pub(super) fn may_never_succeed(&self, level: &Level) -> bool {
        let has_empty_centre = self.replication.iter().any(|&(_, factor)| factor == 0);
        level.level == ConsistencyLevel::EachQuorum && has_empty_centre && !self.scylla
    }
}

pub(super) fn declare(settings: &Cassandra, caveats: &mut Caveats) {
    // "Dynamo", "Data Versioning"; `cassandra.yaml`, commitlog_sync.
    caveats.assumptions.extend([
        "clocks agree, so that a later write has a greater timestamp",
        "no replica loses a write; by default, the commit log is synced after the acknowledgement",
        "a request touches one partition, whose replicas do not move to other nodes",
    ]);

    let levels = [&settings.read, &settings.write];
    if settings.replication.len() > 1 && levels.iter().any(|level| level.level.is_local()) {
        caveats
            .assumptions
            .push("every request at a local level has its coordinator in the given data centre");
    }

    if settings.has_default_factor() {
        caveats.warnings.push(
            "replication_factor was checked as one data centre, but NetworkTopologyStrategy applies it to each data centre, \
             and with several the same levels may allow stale reads; name each one",
        );
        for side in Side::BOTH {
            let reason = "the data centres are not named";
            caveats.unknown.extend([(Figure::Zones(side), reason), (Figure::Availability(side), reason)]);
        }
    }

    for (side, level) in Side::BOTH.into_iter().zip(levels) {
        if settings.may_never_succeed(level) {
            caveats
                .unknown
                .push((Figure::Quorums(side), "EACH_QUORUM may wait for a data centre without replicas"));
            caveats.overestimated.push(side);
        }
    }
    if !caveats.overestimated.is_empty() {
        caveats.warnings.push(
            "EACH_QUORUM is unavailable while the keyspace lists a data centre with a factor of 0, as one from before \
             Cassandra 4.0 can; remove that entry",
        );
    }
}

pub(super) fn judge(settings: &Cassandra, limits: &Limits) -> Result<DialectReport, QuorumError> {
    let replicas = replicas(settings)?;
    if !settings.reads_at(settings.read.level) {
        let problem = format!("{} refuses reads at {}", settings.product(), settings.read.level.name());
        let mend = "it is a level of writes only; read at QUORUM, or at ALL";
        return Err(QuorumError::new(format!("{}.read.cl", settings.section()), problem, mend));
    }
    // Only a local level uses its data centre, but any other may have a misspelt one.
    for (side, level) in [("write", &settings.write), ("read", &settings.read)] {
        let is_listed = |name: &String| settings.replication.iter().any(|(centre, _)| centre == name);
        if !level.centre.as_ref().is_none_or(is_listed) && !settings.has_default_factor() {
            centre(settings, side, level)?;
        }
    }
    let write = formula(settings, "write", &settings.write)?;
    let read = formula(settings, "read", &settings.read)?;
    let has_table = settings.replication.len() <= MOST_CENTRES && !settings.has_default_factor();
    let pairs = if has_table { pairs(settings, limits)? } else { Vec::new() };

    let (id, rule, prevents) =
        ("read-write", "a read sees every write that was acknowledged before", "stale reads");
    let mut check = if settings.write.level == ConsistencyLevel::Any {
        let note = Some("a hint that no replica has yet is enough for ANY".to_owned());
        Check { note, ..Check::new(id, rule, prevents, Ok(false)) }
    } else {
        meeting_check(id, rule, prevents, ["write", "read"], [&write, &read], limits)
    };
    check.inequality = inequality(settings);
    if check.exact == Ok(false) {
        check.fix = fixes(settings, &pairs);
    }

    let system = QuorumSystem::new(replicas, read, write)?;
    let statements = statements(settings, &system, limits);
    Ok(DialectReport { pairs, ..report(settings.product(), system, vec![check], statements) })
}

fn replicas(settings: &Cassandra) -> Result<Vec<Replica>, QuorumError> {
    let total = total(settings);
    if total.is_none_or(|total| total == 0 || total > MAX_REPLICAS) {
        let mend =
            format!("write factors that sum to between 1 and {MAX_REPLICAS}, such as {{ dc1 = 3, dc2 = 3 }}");
        let field = format!("{}.replication", settings.section());
        return Err(QuorumError::new(field, "no replicas, or too many", mend));
    }
    let of_centre = |(centre, factor): &(String, usize)| {
        let zone = centre.clone();
        let name = move |i| format!("{zone}-{i}");
        let zone = Some(centre.clone());
        (1..=*factor)
            .map(move |i| Replica { zone: zone.clone(), ..Replica::new(name(i)) })
            .collect::<Vec<_>>()
    };
    Ok(settings.replication.iter().flat_map(of_centre).collect())
}

fn total(settings: &Cassandra) -> Option<usize> {
    settings.replication.iter().try_fold(0_usize, |sum, (_, factor)| sum.checked_add(*factor))
}

/// The replicas of one data centre; `side` is the field of the level, `read` or `write`.
fn centre(settings: &Cassandra, side: &str, level: &Level) -> Result<std::ops::Range<usize>, QuorumError> {
    let field = format!("{}.{side}.dc", settings.section());
    let known: Vec<&str> = settings.replication.iter().map(|(centre, _)| centre.as_str()).collect();
    let name = match (&level.centre, known.as_slice()) {
        (Some(name), _) => name.as_str(),
        (None, [only]) => only,
        (None, _) => {
            let problem = format!("{} of which data centre?", level.level.name());
            return Err(QuorumError::new(field, problem, format!("use one of {}", known.join(", "))));
        }
    };
    let mut start = 0;
    for (centre, factor) in &settings.replication {
        if centre == name {
            if *factor == 0 {
                let problem = format!("{name} holds no replica");
                return Err(QuorumError::new(field, problem, "give it a replication factor"));
            }
            return Ok(start..start + factor);
        }
        start += factor;
    }
    let problem = format!("no data centre is called {name:?}");
    Err(QuorumError::new(field, problem, format!("use one of {}", known.join(", "))))
}

pub(super) fn formula(settings: &Cassandra, side: &str, level: &Level) -> Result<Formula, QuorumError> {
    use ConsistencyLevel::{All, Any, EachQuorum, LocalOne, LocalQuorum, One, Quorum, Three, Two};
    let n = total(settings).unwrap_or(0);
    let some = |k: usize| {
        if k > n {
            let problem = format!("{} of {}", level.level.name(), plural(n, "replica"));
            return Err(QuorumError::new(
                format!("{}.{side}.cl", settings.section()),
                problem,
                "use a lower level, or raise the replication",
            ));
        }
        choose(k, 0..n)
    };
    match level.level {
        Any | One => some(1),
        Two => some(2),
        Three => some(3),
        Quorum => some(n / 2 + 1),
        All => some(n),
        LocalOne => choose(1, centre(settings, side, level)?),
        LocalQuorum => {
            let members = centre(settings, side, level)?;
            choose(members.len() / 2 + 1, members)
        }
        EachQuorum => {
            let mut all: Option<Formula> = None;
            let mut start = 0;
            for (_, factor) in settings.replication.iter().filter(|(_, factor)| *factor > 0) {
                let own = choose(factor / 2 + 1, start..start + factor)?;
                start += factor;
                all = Some(all.map_or_else(|| own.clone(), |all| all.and(&own)));
            }
            all.map_or_else(|| some(1), Ok)
        }
    }
}

/// The replicas that a level waits for, where it counts them wherever they are.
fn anywhere(settings: &Cassandra, level: ConsistencyLevel) -> Option<u64> {
    let n = total(settings)? as u64;
    let single = settings.replication.len() == 1;
    match level {
        ConsistencyLevel::One => Some(1),
        ConsistencyLevel::Two => Some(2),
        ConsistencyLevel::Three => Some(3),
        ConsistencyLevel::Quorum => Some(n / 2 + 1),
        ConsistencyLevel::All => Some(n),
        ConsistencyLevel::LocalOne if single => Some(1),
        ConsistencyLevel::LocalQuorum | ConsistencyLevel::EachQuorum if single => Some(n / 2 + 1),
        _ => None,
    }
}

fn inequality(settings: &Cassandra) -> Option<Inequality> {
    let w = anywhere(settings, settings.write.level)?;
    let r = anywhere(settings, settings.read.level)?;
    let n = total(settings)? as u64;
    Some(Inequality::more("W + R > RF", Amount::whole(i128::from(w + r)), Amount::whole(i128::from(n))))
}

/// The levels worth comparing: those that count anywhere, and the local ones of each data centre.
fn levels(settings: &Cassandra) -> Vec<Level> {
    let plain = |level| Level { level, centre: None };
    let mut levels = vec![plain(ConsistencyLevel::One)];
    for level in [ConsistencyLevel::LocalOne, ConsistencyLevel::LocalQuorum] {
        let centres = settings.replication.iter().filter(|(_, factor)| *factor > 0);
        levels.extend(centres.map(|(centre, _)| Level { level, centre: Some(centre.clone()) }));
    }
    levels.extend([ConsistencyLevel::Quorum, ConsistencyLevel::EachQuorum, ConsistencyLevel::All].map(plain));
    for used in [&settings.write, &settings.read] {
        if used.level != ConsistencyLevel::Any && !levels.iter().any(|level| level.same(used)) {
            levels.push(used.clone());
        }
    }
    levels
}

fn pairs(settings: &Cassandra, limits: &Limits) -> Result<Vec<Pair>, QuorumError> {
    let levels: Vec<(Level, Formula, usize)> = levels(settings)
        .into_iter()
        .map(|level| {
            let formula = formula(settings, "write", &level)?;
            let everyone = (0..total(settings).unwrap_or(0)).collect();
            let waits = crate::intersect::shrunk(&formula, &everyone).len();
            Ok((level, formula, waits))
        })
        .collect::<Result<_, QuorumError>>()?;
    let mut pairs = Vec::with_capacity(levels.len() * levels.len());
    for (write, writes, write_waits) in &levels {
        for (read, reads, read_waits) in levels.iter().filter(|(read, ..)| settings.reads_at(read.level)) {
            let safe = disjoint_quorums(writes, reads, limits).map(|pair| pair.is_none());
            pairs.push(Pair {
                write: write.clone(),
                read: read.clone(),
                safe,
                waits: write_waits + read_waits,
            });
        }
    }
    Ok(pairs)
}

/// The cheapest read level that is safe with the same write level, and the other way round.
fn fixes(settings: &Cassandra, pairs: &[Pair]) -> Vec<String> {
    let mut safe = Vec::from_iter(pairs.iter().filter(|pair| pair.safe == Ok(true)));
    safe.retain(|pair| !settings.may_never_succeed(&pair.read) && !settings.may_never_succeed(&pair.write));
    safe.sort_by_key(|pair| pair.waits);

    let read = safe.iter().find(|pair| pair.write.same(&settings.write));
    let write = safe.iter().find(|pair| pair.read.same(&settings.read));
    let mut fixes = Vec::from_iter(read.map(|pair| format!("read at {}", pair.read)));
    fixes.extend(write.map(|pair| format!("write at {}", pair.write)));

    // Two majorities meet, whatever the data centres are.
    if fixes.is_empty() {
        return vec!["write at QUORUM, read at QUORUM".to_owned()];
    }
    fixes
}

fn statements(settings: &Cassandra, system: &QuorumSystem, limits: &Limits) -> Vec<String> {
    let read_name = match (settings.has_serial_reads, settings.read.level.is_local(), &settings.read.centre) {
        (false, ..) => settings.read.to_string(),
        (true, false, _) => "SERIAL".to_owned(),
        (true, true, None) => "LOCAL_SERIAL".to_owned(),
        (true, true, Some(centre)) => format!("LOCAL_SERIAL@{centre}"),
    };

    let mut statements = Vec::new();
    for (subject, level, formula) in [
        (format!("Writes at {}", settings.write), &settings.write, system.writes()),
        (format!("Reads at {read_name}"), &settings.read, system.reads()),
    ] {
        if level.level == ConsistencyLevel::Any {
            statements
                .push(format!("{subject} wait for one replica, or for a hint that the coordinator keeps."));
        } else if !settings.may_never_succeed(level) {
            statements.push(format!("{subject} {}.", waits_for(formula, limits)));
        }
    }

    if settings.has_serial_reads {
        statements.push(
            "Serial reads are linearizable only if all writes are lightweight transactions.".to_owned(),
        );
    } else {
        statements.extend(read_repair(settings));
    }

    // Cassandra's documentation (4.0), "Dynamo", "Data Versioning" and "Simple Query Model".
    statements.push(
        "Concurrent writes are settled by timestamps (the last one wins), whatever the level; use lightweight \
         transactions where a write depends on what was read."
            .to_owned(),
    );
    statements
}

fn waits_for(formula: &Formula, limits: &Limits) -> String {
    let waits = crate::intersect::shrunk(formula, &formula.replicas().into_iter().collect()).len();
    let survives = match fault::resilience(formula, limits).map(|found| found.survives) {
        Ok(0) => "and may fail as soon as one is down".to_owned(),
        Ok(survives) => format!("and are possible with any {} down", plural(survives, "replica")),
        Err(stopped) => format!("({stopped})"),
    };
    format!("wait for {} {survives}", plural(waits, "replica"))
}

/// Cassandra's documentation (4.0), "Read repair". That of ScyllaDB makes no such promise.
fn read_repair(settings: &Cassandra) -> Option<String> {
    let is_majority = matches!(settings.read.level, ConsistencyLevel::Quorum | ConsistencyLevel::LocalQuorum);

    (is_majority && !settings.scylla).then(|| {
        format!(
            "Reads at {} are monotonic with the default read_repair = 'BLOCKING', and not with 'NONE'. That alone does not \
             make them linearizable.",
            settings.read
        )
    })
}
