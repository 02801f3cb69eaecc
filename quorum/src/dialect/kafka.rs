//! Kafka: the replication factor, `min.insync.replicas`, `acks`, and unclean leader election.
//!
//! `acks=all` waits for every replica that is in sync at the time, and is refused while fewer than
//! `min.insync.replicas` are: that setting is a floor under the in-sync set, not a number of acknowledgements. A clean
//! election takes only a leader that has every committed record. Sources are sections of Apache Kafka's documentation and its own
//! code, of versions 3.0 to 4.1 unless a sentence names others.

use super::{DialectReport, choose, named, plural, report};
use crate::caveats::{Caveats, Figure};
use crate::check::{Amount, Check, Inequality, Witness};
use crate::error::QuorumError;
use crate::set::ReplicaSet;
use crate::system::QuorumSystem;

/// The producer's `acks`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acks {
    /// `acks=0`: nothing is waited for.
    None,
    /// `acks=1`: the leader alone.
    Leader,
    /// `acks=all`: every in-sync replica.
    All,
}

/// A topic's settings and its producer's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Kafka {
    /// `replication.factor`.
    pub replication_factor: usize,
    /// `min.insync.replicas`.
    pub min_insync_replicas: usize,
    /// `acks`.
    pub acks: Acks,
    /// `unclean.leader.election.enable`.
    pub unclean_leader_election: bool,
}

impl Kafka {
    /// The least size of the in-sync set at which writes with `acks=all` succeed: since 3.7 the setting is capped at the
    /// replication factor (`Partition.scala`, `effectiveMinIsr`).
    pub(super) fn floor(&self) -> usize {
        self.min_insync_replicas.min(self.replication_factor)
    }

    /// The fewest brokers that certainly have an acknowledged record ("Producer Configs", acks).
    fn copies(&self) -> usize {
        match self.acks {
            Acks::None => 0,
            Acks::Leader => 1,
            Acks::All => self.floor(),
        }
    }
}

pub(super) fn declare(caveats: &mut Caveats) {
    // KIP-966, "Motivation"; "Operations", "Eligible Leader Replicas"; "Design", "Replication".
    caveats.assumptions.extend([
        "the last in-sync replica loses no unflushed records in an unclean shutdown, since it would lead again without them; \
         eligible leader replicas (KIP-966, on in new clusters since 4.1) tolerate min.insync.replicas - 1 such shutdowns",
        "the brokers that remain after a failure were in sync, and the controller keeps its own quorum",
        "a request touches one partition",
    ]);
    caveats.unknown.push((Figure::Minimality, "Kafka has an in-sync set in place of fixed quorums"));
}

pub(super) fn judge(settings: &Kafka) -> Result<DialectReport, QuorumError> {
    let rf = settings.replication_factor;
    let replicas = named("kafka.replication_factor", "broker", rf)?;
    if settings.min_insync_replicas == 0 {
        return Err(QuorumError::new("kafka.min_insync_replicas", "0", "write 1 or more"));
    }

    let mut checks = vec![as_many_as_asked(settings), survives_leader_change(settings), durable(settings)];
    for check in checks.iter_mut().filter(|check| check.exact == Ok(false)) {
        check.fix = fixes(settings);
    }

    // The in-sync set shrinks as brokers fail, down to the leader. Only writes with acks=all are refused below the floor
    // (`Partition.scala`, `appendRecordsToLeader`).
    let (reads, writes) = (choose(1, 0..rf)?, choose(settings.copies().max(1), 0..rf)?);
    let system = QuorumSystem::new(replicas, reads, writes)?;
    Ok(report("Kafka", system, checks, statements(settings)))
}

fn statements(settings: &Kafka) -> Vec<String> {
    // "Producer Configs", acks; "Design", "Availability and Durability Guarantees".
    let mut statements = vec![
        "min.insync.replicas is the least size of the in-sync set, not how many acknowledgements a producer waits for: \
         acks=all waits for every replica that is in sync."
            .to_owned(),
    ];
    let (rf, floor) = (settings.replication_factor, settings.floor());
    if settings.acks == Acks::All {
        // "Topic Configs", min.insync.replicas: below it producers get NotEnoughReplicas.
        statements.push(match rf - floor {
            0 => "Producers stop as soon as one broker is down: every replica must be in sync.".to_owned(),
            spare => format!("Producers go on with any {} down.", plural(spare, "broker")),
        });
        // "Producer Configs", acks: not lost as long as one in-sync replica remains alive; an unclean leader may lack it.
        let survives = match floor - 1 {
            _ if settings.unclean_leader_election => String::new(),
            0 => "; it may be lost with that broker".to_owned(),
            spare => format!("; it survives the loss of any {spare} of them"),
        };
        statements
            .push(format!("An acknowledged record is on {} at least{survives}.", plural(floor, "broker")));
    } else {
        statements
            .push("It refuses only writes with acks=all, so these producers need only a leader.".to_owned());

        if floor > 1 {
            // `Partition.scala`, `maybeIncrementLeaderHW`; "Design", "Replication".
            statements.push(format!(
                "Since Kafka 3.7, consumers do not see new records while fewer than {floor} brokers are in sync."
            ));
        }
    }

    // "Design", "Replication".
    statements.push("Consumers need only a leader.".to_owned());
    if settings.unclean_leader_election {
        // "Topic Configs", unclean.leader.election.enable.
        statements.push(
            "unclean.leader.election.enable lets a broker lead that lacks acknowledged records.".to_owned(),
        );
    }
    statements
}

/// Whether records are on as many brokers as `min.insync.replicas` asks for, which the replication factor bounds.
fn as_many_as_asked(settings: &Kafka) -> Check {
    let (rf, least) = (settings.replication_factor, settings.min_insync_replicas);
    let side = |amount: usize| Amount::whole(amount as i128);
    let holds = settings.acks != Acks::All || least <= rf;
    let mut check = Check::new(
        "accepts-writes",
        "as many brokers as min.insync.replicas asks for can be in sync",
        "acknowledged records on fewer brokers than was asked",
        Ok(holds),
    );
    check.inequality =
        Some(Inequality::at_least("replication.factor >= min.insync.replicas", side(rf), side(least)));
    if holds && least > rf {
        check.note = Some("only writes with acks=all ask for that many".to_owned());
    }
    if !holds {
        // `Partition.scala`: `effectiveMinIsr` came with 3.7; 3.6 and earlier compare with the setting itself.
        check.note = Some(format!(
            "Kafka 3.7 and later take min.insync.replicas for {rf} here, without a word; earlier versions refuse every \
             record with NOT_ENOUGH_REPLICAS"
        ));
    }
    check
}

/// Whether every broker that may become leader has every acknowledged record ("Design", "Unclean leader election").
pub(super) fn survives_leader_change(settings: &Kafka) -> Check {
    let (rf, sure) = (settings.replication_factor, settings.copies());
    let clean = settings.acks == Acks::All && !settings.unclean_leader_election;
    let safe = clean || (sure == rf && settings.acks != Acks::None);
    let mut check = Check::new(
        "leader-change",
        "whichever broker becomes leader has every acknowledged record",
        "acknowledged records lost when the leader changes",
        Ok(safe),
    );
    if !safe {
        let acknowledged: ReplicaSet = (0..sure).collect();
        let leader: ReplicaSet = std::iter::once(rf - 1).collect();
        check.witness =
            Some(Witness::new(["acknowledged by", "next leader"], vec![acknowledged, leader], true));
    }
    check
}

/// Whether an acknowledged record is on two brokers or more.
fn durable(settings: &Kafka) -> Check {
    let copies = settings.copies();
    let safe = copies >= 2;
    let mut check = Check::new(
        "durability",
        "an acknowledged record is on two brokers or more",
        "acknowledged records lost with one broker's disk",
        Ok(safe),
    );
    if !safe {
        check.witness = Some(Witness::new(["acknowledged by"], vec![(0..copies).collect()], true));
    }
    check
}

/// Each fix satisfies all three rules, because a change for one of them alone can still lose records.
fn fixes(settings: &Kafka) -> Vec<String> {
    let factor = if settings.replication_factor < 2 { 3 } else { settings.replication_factor };
    let least = settings.min_insync_replicas.max(2);

    if least <= factor {
        vec![changes(settings, factor, least)]
    } else {
        vec![changes(settings, least, least), changes(settings, factor, factor / 2 + 1)]
    }
}

/// The changes that lead to a safe topic of these sizes.
fn changes(settings: &Kafka, factor: usize, least: usize) -> String {
    let changes = [
        (settings.replication_factor != factor, format!("replication.factor={factor}")),
        (settings.acks != Acks::All, "acks=all".to_owned()),
        (settings.min_insync_replicas != least, format!("min.insync.replicas={least}")),
        (settings.unclean_leader_election, "unclean.leader.election.enable=false".to_owned()),
    ];
    let needed = changes.into_iter().filter(|&(is_needed, _)| is_needed).map(|(_, change)| change);
    Vec::from_iter(needed).join(", ")
}
