//! For a store that reports timestamps: which transactions count, and the position of each.

use super::bridge::{Look, counted, has_cursors, looked_at};
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome, Timestamp, Value, mention};
use rustc_hash::FxHashMap;
use tribunal_protocols::{Promise, Promises, Topic};

/// A transaction that committed.
#[derive(Clone, Copy, Debug)]
pub struct Committed {
    pub op: OpId,
    /// Its `start_ts` and its `commit_ts`. Where only one was recorded, it stands for both.
    pub start: Timestamp,
    pub commit: Timestamp,
    pub writes: bool,
}

/// The transactions of a history with timestamps.
pub struct Stamped<'a> {
    pub history: &'a History,
    /// By commit timestamp.
    pub committed: Vec<Committed>,
    /// The changes of transactions of unknown outcome. They have no position, so a read may or may not show them.
    pub unknown: Vec<(KeyId, Value)>,
    /// How each key is changed: by `Write`, `Append` or `Inc`; `Read` if never.
    pub kinds: Vec<Function>,
    /// The keys that stand for a scan, or for a count if the flag is set.
    pub looks: FxHashMap<KeyId, (Look, bool)>,
}

impl<'a> Stamped<'a> {
    /// # Errors
    /// If the history cannot be checked for these promises: the text says why.
    pub fn of(history: &'a History, promises: Promises) -> Result<Self, String> {
        if !history.has_timestamps() || promises.iter().any(|promise| promise.topic() != Topic::Timestamps) {
            let lacks =
                |&promise: &Promise| promise.topic() != Topic::Timestamps || !history.has_timestamps();
            let why = promises
                .iter()
                .find(lacks)
                .and_then(|one| tribunal_protocols::applies(&Default::default(), one).err());
            return Err(why.map_or_else(|| "no promise was named".into(), |why| why.0));
        }
        let look = |key| {
            Some((
                key,
                looked_at(history, key)
                    .map(|look| (look, false))
                    .or_else(|| Some((counted(history, key)?, true)))?,
            ))
        };
        let looks = (0..history.key_count()).map(KeyId::from_index).filter_map(look).collect();
        let kinds = vec![Function::Read; history.key_count()];
        let mut all = Self { history, committed: Vec::new(), unknown: Vec::new(), kinds, looks };
        for op in history.ops().filter(|&op| history.outcome(op) != Outcome::Fail) {
            let added = all.add(op, promises.contains(Promise::TimestampSnapshot));
            added.map_err(|why| format!("{} {why}", mention::operation(Some(history), op)))?;
        }
        let is_table = |(key, micro): (KeyId, MicroOp)| {
            all.kinds[key.index()] == Function::Read
                && !all.looks.contains_key(&key)
                && history.values().is_map(micro.value)
                && micro.value != history.initial(key)
        };
        let has_others = all.kinds.iter().any(|kind| matches!(kind, Function::Append | Function::Inc));
        if has_cursors(history)
            || history.values().is_map(history.default_initial())
            || has_others && !all.looks.is_empty()
            || all.committed.iter().flat_map(|one| all.steps(one.op)).any(is_table)
        {
            return Err("timestamps are checked on registers, lists and counters by key, and on scans and counts of registers; ask for an isolation level".into());
        }
        all.committed.sort_unstable_by_key(|one| (one.commit, one.op));
        Ok(all)
    }

    fn add(&mut self, op: OpId, needs_start: bool) -> Result<(), &'static str> {
        let (history, mut writes) = (self.history, false);
        let is_known = |function| {
            matches!(function, Function::Read | Function::Write | Function::Append | Function::Inc)
        };
        if history.answer(op) == Some(false)
            || history.returned(op).is_known()
            || !history.micros(op).all(|micro| is_known(micro.function))
        {
            return Err("is no transaction of reads, writes, appends and increments");
        }
        for (key, micro) in self.steps(op).filter(|step| step.1.function != Function::Read) {
            if ![Function::Read, micro.function]
                .contains(&std::mem::replace(&mut self.kinds[key.index()], micro.function))
            {
                return Err(
                    "uses a key in another way than others do; a key is a register, a list or a counter",
                );
            }
            if micro.function == Function::Inc && micro.value.as_small_int().is_none() {
                return Err("adds something that is no small integer");
            }
            self.unknown.extend((history.outcome(op) == Outcome::Info).then_some((key, micro.value)));
            writes = true;
        }
        let stamp = history.stamp(op);
        match stamp.start.or(stamp.commit) {
            _ if history.outcome(op) == Outcome::Info => {}
            _ if writes && stamp.commit.is_none() => return Err("writes and has no \"commit_ts\""),
            Some(start) if stamp.start.is_some() || !(writes && needs_start) => {
                self.committed.push(Committed { op, start, commit: stamp.commit.unwrap_or(start), writes });
            }
            _ => return Err("has no \"start_ts\""),
        }
        Ok(())
    }

    /// The steps of a transaction, except reads whose result was not recorded.
    pub fn steps(&self, op: OpId) -> impl Iterator<Item = (KeyId, MicroOp)> + use<'a> {
        self.history
            .micros(op)
            .filter(|micro| micro.value.is_known())
            .filter_map(|micro| Some((micro.key()?, micro)))
    }
}
