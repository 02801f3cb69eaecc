//! The client-centric guarantees in a history that records replicas: read off their logs, as Terry et al. (PDIS 1994)
//! define them.
//!
//! Problem: DB(S, r) is what replica S had applied when it answered the read r. The read depends on the last write to its key in
//! DB(S, r). It must return that write's value, or the initial value. Read-your-writes: the earlier writes of the process are in
//! DB(S, r). Monotonic-reads: the writes that its earlier reads depended on are in DB(S, r). Monotonic-writes: every log that
//! names a write names the earlier writes of its process before it. Writes-follow-reads: the same holds for the writes that the
//! earlier reads of its process depended on. A cas is a read and then a write.
//!
//! ```text
//! log of S   a  b  c           a, b and c are writes
//! P          r at S, behind b  DB(S, r) is a and b: r returns the last of them to its key
//! ```
//!
//! Algorithm: a log is a sequence, and DB(S, r) is a prefix of it. So one pass over each process is enough. For each replica, the
//! pass keeps the last place in its log of a required write (infinite if one is missing).
//!
//! Complexity: O(n R) time for R replicas, O(n R) words.

use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::evidence::{OneStep, Witness};
use crate::history::{History, KeyId, OpId, Outcome, ProcessId, ReplicaId};
use crate::model::Guarantees;
use rustc_hash::FxHashMap;

/// The place of a write that a log does not name.
const MISSING: usize = usize::MAX;

/// Whether the logs show the guarantees; every read must name its replica.
pub(crate) fn decide(scope: Scope<'_>, set: Guarantees) -> Finding {
    let logs = Logs::new(scope.history);
    for process in 0..scope.history.process_count() {
        if let Err(finding) = logs.process(ProcessId::from_index(process), set) {
            return *finding;
        }
    }
    Finding::holds(Witness::Logs)
}

/// A successful cas, or a read whose result is known.
fn is_read(history: &History, op: OpId) -> bool {
    let effect = history.effect(op);
    effect.certain && effect.found.is_some()
}

fn is_write(history: &History, op: OpId) -> bool {
    history.effect(op).left.is_some()
}

/// A replica's log, each write once.
#[derive(Default)]
struct Log {
    place: FxHashMap<OpId, usize>,
    /// By place: how many operation lines stood before the line that applied it.
    position: Vec<u32>,
    /// The places of the writes to each key.
    of_key: FxHashMap<KeyId, Vec<(usize, OpId)>>,
}

/// For each replica, the last place in its log of a required write, and the operation there.
type Needs = Vec<Option<(usize, OpId)>>;

struct Logs<'a> {
    history: &'a History,
    logs: Vec<Log>,
}

impl<'a> Logs<'a> {
    fn new(history: &'a History) -> Self {
        let mut logs: Vec<Log> = (0..history.replica_count()).map(|_| Log::default()).collect();
        for line in history.logs() {
            let log = &mut logs[line.replica.index()];
            for &write in line.writes.iter().filter(|&&op| is_write(history, op)) {
                let place = log.position.len();
                if log.place.contains_key(&write) {
                    continue;
                }
                log.place.insert(write, place);
                log.position.push(line.position);
                if let Some(key) = history.micro(write).key() {
                    log.of_key.entry(key).or_default().push((place, write));
                }
            }
        }
        Self { history, logs }
    }

    fn place(&self, replica: usize, write: OpId) -> usize {
        self.logs[replica].place.get(&write).copied().unwrap_or(MISSING)
    }

    /// How much of its replica's log a read saw.
    fn seen(&self, replica: usize, read: OpId) -> usize {
        self.logs[replica].position.partition_point(|&position| position <= read.0)
    }

    /// The last write to the read's key that it saw; never itself.
    fn depends_on(&self, replica: usize, read: OpId) -> Option<OpId> {
        let seen = self.seen(replica, read);
        let writes = self.logs[replica].of_key.get(&self.history.micro(read).key()?)?;
        let before = &writes[..writes.partition_point(|&(place, _)| place < seen)];
        before.iter().rev().map(|&(_, write)| write).find(|&write| write != read)
    }

    /// Adds a write to what must be in each replica.
    fn need(&self, needs: &mut Needs, write: OpId) {
        for (replica, need) in needs.iter_mut().enumerate() {
            let place = self.place(replica, write);
            if need.is_none_or(|(last, _)| place > last) {
                *need = Some((place, write));
            }
        }
    }

    fn process(&self, process: ProcessId, set: Guarantees) -> Result<(), Box<Finding>> {
        let history = self.history;
        let none = || vec![None; self.logs.len()];
        let (mut written_before, mut read_before, mut depended): (Needs, Needs, Vec<OpId>) =
            (none(), none(), Vec::new());
        let missing =
            |op: OpId, with: Vec<OpId>| Err(Box::new(Finding::one_step(OneStep::MissingWrite, op, with)));
        for &op in history.program_order(process) {
            if is_read(history, op) {
                let Some(replica) = history.replica(op).map(ReplicaId::index) else { continue };
                let on = self.depends_on(replica, op);
                let expected = match (on, history.micro(op).key()) {
                    (Some(write), _) => history.effect(write).left,
                    (None, Some(key)) => Some(history.initial(key)),
                    (None, None) => continue,
                };
                if Some(history.micro(op).value) != expected {
                    return missing(op, on.into_iter().collect());
                }
                let seen = self.seen(replica, op);
                let lacks = |needs: &Needs| needs[replica].filter(|&(place, _)| place >= seen);
                if let Some((_, write)) =
                    lacks(&written_before).filter(|_| set.contains(Guarantees::READ_YOUR_WRITES))
                {
                    return missing(op, vec![write]);
                }
                if set.contains(Guarantees::MONOTONIC_READS) {
                    if let Some((_, write)) = lacks(&read_before) {
                        return missing(op, vec![write]);
                    }
                    if is_write(history, op) && depended.contains(&op) {
                        return missing(op, vec![op]);
                    }
                }
                if let Some(on) = on {
                    self.need(&mut read_before, on);
                    depended.push(on);
                }
            }
            if is_write(history, op) {
                for replica in 0..self.logs.len() {
                    let place = self.place(replica, op);
                    let out_of_order = |needs: &Needs| needs[replica].filter(|&(last, _)| last >= place);
                    let wanted = [
                        (Guarantees::MONOTONIC_WRITES, &written_before),
                        (Guarantees::WRITES_FOLLOW_READS, &read_before),
                    ];
                    for (guarantee, needs) in wanted {
                        if let Some((_, write)) =
                            out_of_order(needs).filter(|_| place != MISSING && set.contains(guarantee))
                        {
                            return missing(op, vec![write]);
                        }
                    }
                }
                if history.outcome(op) == Outcome::Ok {
                    self.need(&mut written_before, op);
                }
            }
        }
        Ok(())
    }
}
