//! Logs with offsets: what an operation did, and what it should have done.

use crate::notation::{LONGEST, embed, found, value};
use crate::subject::FEW;
use tribunal_checker::history::{Function, History, MicroOp, OpId};
use tribunal_versions::log::{Anomaly, FirstAnomaly, Log, LogOutcome, Record, Value};

/// A record without its quotes.
pub(super) fn bare(text: &str) -> String {
    let bare = text.strip_prefix('"').and_then(|text| text.strip_suffix('"')).filter(|bare| !bare.is_empty());
    embed(bare.unwrap_or(text), LONGEST)
}

fn text(log: &Log, value: Value) -> String {
    bare(&log.value(value))
}

/// The offsets that an operation committed or received, each with its partition.
fn offsets(history: &History, op: usize) -> impl Iterator<Item = (String, MicroOp)> {
    history.micros(OpId::from_index(op)).filter_map(|micro| {
        let key = value(history, history.key_name(micro.key()?), usize::MAX);
        Some((key.strip_prefix("offset of ")?.to_owned(), micro))
    })
}

/// If `went_past`, it is about the poll that passed a lost record.
pub(super) fn instead(log: &Log, finding: &FirstAnomaly, went_past: bool) -> Option<String> {
    let FirstAnomaly { anomaly, partition, value, before, .. } = *finding;
    let (this, before) = (text(log, value), before.map(|before| text(log, before)));
    let is_it = |record: &Record| (record.partition, record.value) == (partition, value);

    Some(match anomaly {
        _ if went_past => format!("should get {this} first"),
        Anomaly::LostWrite | Anomaly::TornTransaction => format!("{this} should have been polled"),
        Anomaly::InconsistentOffsets if finding.before == Some(value) => {
            "should get an offset of its own".into()
        }
        Anomaly::InconsistentOffsets => format!("others got {} there", before?),
        Anomaly::Duplicate => {
            let all =
                (0..log.len()).map(|op| log.operation(op)).filter(|one| one.outcome != LogOutcome::Fail);
            match all.flat_map(|one| one.sent).filter(|record| is_it(record)).count() {
                0 | 1 => format!("{this} should be in the log once"),
                sends => format!("{this} should be in the log at most {sends} times"),
            }
        }
        Anomaly::AbortedRead | Anomaly::UnexplainedRead => format!("should not get {this}"),
        Anomaly::UnwrittenRead => format!("nobody sent {this}"),
        Anomaly::Cycle | Anomaly::RealtimeCycle | Anomaly::PrecommittedRead => {
            format!("should not get {this} yet")
        }
        Anomaly::NonmonotonicPoll | Anomaly::InternalNonmonotonicPoll => {
            format!("should go on after {}", before?)
        }
        Anomaly::PollSkip | Anomaly::InternalPollSkip | Anomaly::GroupSkip => match finding.skipped(log) {
            Some(skipped) => format!("should get {} first", text(log, skipped)),
            None => "should skip nothing".into(),
        },
        Anomaly::NonmonotonicSend | Anomaly::InternalNonmonotonicSend => {
            format!("should be stored after {}", before?)
        }
        Anomaly::DuplicateConsumption => format!("consumed {this} again"),
        Anomaly::CommitSkip => format!("should consume {this} first"),
        Anomaly::AbortedCommit => "should not see a commit that failed".into(),
        Anomaly::LostCommit => {
            let is_lost = |(op, at): &(usize, Record)| finding.operations.get(1) == Some(op) && is_it(at);
            format!("should be {} or newer", log.group_offsets(true).filter(is_lost).last()?.1.offset?)
        }
    })
}

/// `a (offset 0), b (offset 1) from orders`, or as a label `a b`.
fn list(log: &Log, records: &[Record], preposition: &str) -> [String; 2] {
    let of_partition = |records: &[Record]| {
        let one = |record: &Record| match record.offset {
            Some(offset) => format!("{} (offset {offset})", text(log, record.value)),
            None => text(log, record.value),
        };
        let partition = embed(&log.partition(records[0].partition), LONGEST);
        format!("{} {preposition} {partition}", ends(records.iter().map(one), FEW).join(", "))
    };
    let partitions = records.chunk_by(|a, b| a.partition == b.partition).map(of_partition);
    [
        ends(records.iter().map(|record| text(log, record.value)), 3).join(" "),
        ends(partitions, FEW).join("; "),
    ]
}

/// All items, or the first and the last if there are more than `most`.
fn ends(items: impl Iterator<Item = String>, most: usize) -> Vec<String> {
    let mut items: Vec<String> = items.collect();
    if items.len() > most {
        items.splice(1..items.len() - 1, ["…".to_owned()]);
    }
    items
}

pub(super) fn words(history: &History, log: &Log, op: usize) -> Option<(String, String)> {
    let (operation, mut labels, mut steps) = (log.operation(op), Vec::new(), Vec::new());
    for (records, label, did, preposition) in
        [(operation.polled, "poll", "polled", "from"), (operation.sent, "send", "sent", "to")]
    {
        if !records.is_empty() {
            let [short, long] = list(log, records, preposition);
            labels.push(format!("{label} {short}"));
            steps.push(format!("{did} {long}"));
        }
    }
    for (partition, micro) in offsets(history, op).take(FEW) {
        let is_commit = micro.function == Function::Write;
        let (label, did) =
            if is_commit { ("commit", "committed") } else { ("offset", "was told the committed") };
        let offset = found(history, micro.value);
        labels.push(format!("{label} {offset}"));
        steps.push(format!("{did} offset {offset} in {}", embed(&partition, LONGEST)));
    }
    (!steps.is_empty()).then(|| {
        (if labels.len() > 1 { "transaction".into() } else { labels.concat() }, steps.join(", and "))
    })
}
