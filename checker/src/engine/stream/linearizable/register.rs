//! A register on a stream: [zones](super::zones) as long as values identify their writes, and a
//! [search](super::searched) after that.
//!
//! The switch happens when a cas is called, or when a value is written that may still be read from an earlier
//! write. The zones are then replayed to the search as a short history. Their answers depend only on the
//! first return and the last call of each cluster, so the history has just these, and the search continues
//! from the same past. A retired cluster is replayed with a value that no call writes, because its own value
//! may have been written again.
//!
//! When the search is down to one state and no call is in flight, the past is just that value, and zones take
//! over again.

use super::cell::{Cell, Ending, Turn};
use super::log::{Log, Row};
use super::reads::OpenReads;
use super::searched::Searched;
use super::zones::{BEGINNING, Cluster, Zones};
use crate::engine::stream::status::{Step, Token};
use crate::history::{Function, KeyId, MicroOp, ProcessId, Value};
use crate::limits::Stop;
use crate::spec::{Object, Register, RegisterOp, RegisterRet};
use tribunal_base::sort::Sort;

/// A search goes on for at least this many operations, so that the switches do not take most of the time.
const LEAST_SEARCHED: usize = 64;

/// The first token of the replayed calls that no process has in flight.
const STAND_IN: Token = 1 << 32;

/// One register.
pub(super) enum RegisterCell {
    /// With the bytes that are charged for them.
    Zones(Zones, usize),
    /// With the reads that were in flight at the switch.
    Searched(Box<Searched<Register>>, OpenReads),
}

impl Cell for RegisterCell {
    type Spec = Register;

    fn new(register: Register) -> Self {
        Self::Zones(Zones::new(register.initial), 0)
    }

    fn renew(&mut self, _: Register) {}

    fn call(&mut self, op: RegisterOp, ret: Option<RegisterRet>, turn: &mut Turn<'_>) -> Result<(), Stop> {
        let zones = match self {
            Self::Zones(zones, _) => zones,
            Self::Searched(searched, _) => return searched.call(op, ret, turn),
        };

        match op {
            RegisterOp::Read => zones.reads.begin(turn.token, turn.now),
            RegisterOp::Write(value) if zones.write(turn.token, value, turn.now) => {}
            _ => return self.leave_zones(turn)?.call(op, ret, turn),
        }
        Ok(())
    }

    fn end(&mut self, ending: Ending<Register>, turn: &mut Turn<'_>) -> Result<Step, Stop> {
        let seen = match ending {
            Ending::Ok(_, Some(RegisterRet::Value(value))) if value.is_known() => Some(value),
            _ => None,
        };

        match self {
            Self::Zones(zones, charged) => {
                let mut step = Step::Fine;
                match (&ending, seen) {
                    (_, Some(value)) => step = zones.saw(turn.since, value, turn.now),
                    (&Ending::Ok(RegisterOp::Write(value), _), _) => {
                        if !zones.written(turn.since, value, turn.now) {
                            return self.leave_zones(turn)?.end(ending, turn);
                        }
                    }
                    (Ending::Fail, _) => step = zones.fail(turn.since),
                    _ => zones.info(turn.since),
                }
                if *charged != zones.bytes() {
                    turn.meter.recharge(charged, zones.bytes())?;
                }
                Ok(step)
            }
            Self::Searched(searched, reads) => {
                // A read of a retired cluster tells nothing.
                let is_explained = reads.end(turn.since, seen) == Some(true);
                let step = searched.end(if is_explained { Ending::Abandoned } else { ending }, turn)?;

                if let Some(&initial) = searched.settled_after(LEAST_SEARCHED) {
                    searched.release(turn);
                    *self = Self::new(Register { initial });
                }
                Ok(step)
            }
        }
    }

    fn deferred(&self) -> Option<&Log> {
        match self {
            Self::Zones(..) => None,
            Self::Searched(searched, _) => searched.deferred(),
        }
    }
}

impl RegisterCell {
    fn leave_zones(&mut self, turn: &mut Turn<'_>) -> Result<&mut Self, Stop> {
        if let Self::Zones(zones, charged) = self {
            turn.meter.refund(*charged);
            let searched = Box::new(replay(zones, turn)?);
            *self = Self::Searched(searched, std::mem::take(&mut zones.reads));
        }
        Ok(self)
    }
}

/// A read or a write of the history that stands for the zones.
struct Replayed {
    /// The process that has it in flight.
    process: Option<u32>,
    function: Function,
    /// Absent for a read in flight.
    value: Value,
    start: i64,
    end: Option<i64>,
}

impl Replayed {
    fn decoded(&self) -> (RegisterOp, Option<RegisterRet>) {
        match self.function {
            Function::Write => (RegisterOp::Write(self.value), Some(RegisterRet::Written)),
            _ => (RegisterOp::Read, self.value.is_known().then_some(RegisterRet::Value(self.value))),
        }
    }

    fn row(&self, key: KeyId) -> Row {
        Row::of_register(self.process.map(ProcessId), self.function, key, self.value)
    }
}

/// A search that has the same past as the zones.
fn replay(zones: &mut Zones, turn: &mut Turn<'_>) -> Result<Searched<Register>, Stop> {
    let mut calls = Vec::new();
    for (number, cluster) in (1..).zip(zones.clusters()) {
        let value = if cluster.value.is_known() { cluster.value } else { Value::nameless(number) };
        add_cluster(&mut calls, cluster, value);
    }
    // The batches would begin with the initial value, which is overwritten.
    if calls.iter().all(|call| call.start != BEGINNING) {
        let value = Value::nameless(0);
        let end = Some(BEGINNING);
        calls.push(Replayed { process: None, function: Function::Write, value, start: BEGINNING, end });
    }
    // A write of the initial value would repeat it, and the batches could not tell the reads' sources.
    let key = turn.history.micros(turn.op).next().and_then(MicroOp::key).expect("a register has a key");
    let initial = Object::Key(key).initial(turn.history);
    calls.retain(|call| call.start != BEGINNING || call.value != initial);

    calls.extend(zones.reads.iter().map(|(start, token)| Replayed {
        process: Some(token as u32),
        function: Function::Read,
        value: Value::ABSENT,
        start,
        end: None,
    }));

    // (time, is an end, call). A write of unknown outcome ends at once, without a result.
    let mut events: Vec<(i64, bool, usize)> = Vec::new();
    for (at, call) in calls.iter().enumerate() {
        events.push((call.start, false, at));
        if call.process.is_none() {
            events.push((call.end.unwrap_or(call.start), true, at));
        }
    }
    events.sort_by_rank();

    let mut searched = Searched::new(Register { initial });
    for (now, is_end, at) in events {
        let call = &calls[at];
        let token = call.process.map_or(STAND_IN + at as Token, Token::from);
        let turn = &mut Turn { token, since: call.start, now, budget: &mut *turn.budget, ..*turn };

        let (op, ret) = call.decoded();
        match (is_end, call.end) {
            (false, _) => searched.call_as(call.row(key), op, ret, turn),
            (true, Some(_)) => _ = searched.end_as(Some(call.row(key)), Ending::Ok(op, ret), turn)?,
            (true, None) => _ = searched.end_as(None, Ending::Info, turn)?,
        }
    }
    Ok(searched)
}

/// Adds the fewest calls that have the first return and the last call of a cluster.
fn add_cluster(calls: &mut Vec<Replayed>, cluster: &Cluster, value: Value) {
    let &Cluster { call, first, last, writer, .. } = cluster;
    let mut add =
        |process, function, start, end| calls.push(Replayed { process, function, value, start, end });

    // A write in flight may still fail.
    let is_open = writer.is_some() || !cluster.has_return();
    if is_open {
        add(writer, Function::Write, call, None);
    }
    if cluster.has_return() {
        add(None, if is_open { Function::Read } else { Function::Write }, last.min(first), Some(first));
    }
    if last > first {
        add(None, Function::Read, last, Some(last));
    }
}
