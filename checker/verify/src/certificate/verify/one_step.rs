//! Violations that one operation shows by itself.

mod outdated;
mod used_up;

use super::Case;
use super::fault::{Fault, refuted};
use super::finals;
use super::logs;
use super::registers::{read_of, write_of};
use crate::evidence::OneStep;
use crate::history::{Function, KeyId, OpId, Outcome, Value};
use crate::model::{Guarantees, Model};
use crate::spec::{SpecKind, kept};

/// Checks that the violation is in the history.
pub(super) fn check(case: &Case<'_>, kind: OneStep, read: OpId, with: &[OpId]) -> Result<(), Fault> {
    case.orders.known(with.iter().chain([&read]))?;
    match kind {
        OneStep::ThinAir => thin_air(case, read),
        OneStep::StaleInitial => stale_initial(case, read, with),
        OneStep::StaleRead => stale_read(case, read, with),
        OneStep::Diverged => diverged(case, read, with),
        OneStep::MissingWrite => logs::missing(case, read, with),
        OneStep::FutureRead => outdated::future(case, read, with),
        OneStep::Outdated => outdated::outdated(case, read, with),
        OneStep::UsedUp => used_up::check(case, read, with),
        OneStep::WrongVersion | OneStep::Refused if case.spec != SpecKind::Register => {
            refuted(format!("{} is a rule of registers", kind.name()))
        }
        OneStep::WrongVersion => super::named_sources::wrong_version(case, read, with),
        OneStep::Refused => refused(case, read, with),
        OneStep::Torn => torn(case, read),
        OneStep::Impossible => refuted("an impossible response is looked up before all else"),
        OneStep::Lost | OneStep::Returned | OneStep::Repeated | OneStep::WrongSum => {
            refuted(format!("{} is a rule of sets and counters that converge", kind.name()))
        }
    }
}

/// Nothing wrote (or enqueued, pushed, inserted) the value. This violates every model, because an operation never reads from
/// itself and failed operations took no effect.
fn thin_air(case: &Case<'_>, read: OpId) -> Result<(), Fault> {
    let history = case.history;
    if history.outcome(read) != Outcome::Ok {
        return refuted(format!("operation {read} is not known to have taken effect"));
    }
    let inserts = match (case.spec, history.function(read)) {
        (SpecKind::Register, _) => return thin_air_read(case, read),
        (SpecKind::Queue | SpecKind::Bag | SpecKind::AtLeastOnce, Function::Dequeue) => Function::Enqueue,
        (SpecKind::Stack, Function::Pop) => Function::Push,
        (SpecKind::PriorityQueue | SpecKind::PriorityBag, Function::Poll) => Function::Insert,
        (spec, function) => {
            return Err(Fault::Unverified(format!("thin-air is not checked for the {function} of a {spec}")));
        }
    };
    let taken = history.micro(read);
    let key = taken.key().expect("a function on keys");
    let inserted = history.ops().any(|op| {
        let micro = history.micro(op);
        history.function(op) == inserts
            && history.outcome(op) != Outcome::Fail
            && (micro.key(), micro.value) == (Some(key), taken.value)
    });
    if !taken.value.is_known()
        || taken.value == Value::NULL
        || inserted
        || history.initial(key) != Value::NULL
    {
        return refuted(format!("what operation {read} took may have been there"));
    }
    Ok(())
}

/// The refused cas could only have seen the value that it expected. `with` names writes that it had to see.
fn refused(case: &Case<'_>, refusal: OpId, with: &[OpId]) -> Result<(), Fault> {
    let history = case.history;
    let refusals = crate::refusals::Refusals::new(history, case.model);
    let is_on_key = |&write: &OpId| {
        write_of(history, write).is_some_and(|(key, _)| Some(key) == history.micro(refusal).key())
    };
    if refusals.is_some_and(|all| all.is_wrong(refusal)) && with.iter().all(is_on_key) {
        Ok(())
    } else {
        refuted(format!("operation {refusal} may have seen another value than it expected"))
    }
}

/// The transaction is one step, and took effect, but a key that it accesses changed within it.
fn torn(case: &Case<'_>, read: OpId) -> Result<(), Fault> {
    let history = case.history;
    if case.spec != SpecKind::MultiRegister || history.outcome(read) != Outcome::Ok {
        return refuted(format!("operation {read} is no transaction on registers that took effect"));
    }
    let micros: Vec<_> = history.micros(read).collect();
    let changes = micros.iter().enumerate().any(|(at, found)| {
        let before = micros[..at].iter().rfind(|micro| micro.key() == found.key() && micro.value.is_known());
        let is_read = found.function == Function::Read && found.value.is_known();
        is_read && before.is_some_and(|before| before.value != found.value)
    });
    if changes { Ok(()) } else { refuted(format!("operation {read} agrees with itself")) }
}

fn thin_air_read(case: &Case<'_>, read: OpId) -> Result<(), Fault> {
    let (key, value) = certain_read(case, read)?;
    if value == case.history.initial(key) {
        return refuted(format!("operation {read} reads the initial value"));
    }
    match case.writers(key, value).find(|&write| write != read) {
        Some(write) => refuted(format!("operation {read} may read from {write}")),
        None => Ok(()),
    }
}

/// The read returns the initial value, which nothing wrote, after a write to its key: `with` names the write.
fn stale_initial(case: &Case<'_>, read: OpId, with: &[OpId]) -> Result<(), Fault> {
    let (key, value) = certain_read(case, read)?;
    let &[write] = with else { return refuted("stale-initial names one write") };
    if value != case.history.initial(key) {
        return refuted(format!("operation {read} does not read the initial value"));
    }
    let may_see = case.source_rule(read);
    if let Some(write) = case.writers(key, value).find(|&write| write != read && may_see(Some(write))) {
        return refuted(format!("operation {read} may read from {write}"));
    }
    sees(case, key, write, read)
}

/// The read returns a value that only `with[0]` wrote, which `with[1]` overwrote before the read.
fn stale_read(case: &Case<'_>, read: OpId, with: &[OpId]) -> Result<(), Fault> {
    let (key, value) = certain_read(case, read)?;
    let &[source, later] = with else { return refuted("stale-read names two writes") };
    let may_see = case.source_rule(read);
    let sources = case.writers(key, value).filter(|&w| w != read && may_see(Some(w)));
    if value == case.history.initial(key) && may_see(None) || !sources.eq([source]) {
        return refuted(format!("operation {read} need not read from {source}"));
    }
    if source == later || !overwrites(case, source, later) {
        return refuted(format!("{} does not put operation {source} before {later}", case.model));
    }
    sees(case, key, later, read)
}

/// Two final reads of a key differ, or one returns a value that nothing wrote although there was a write. The key must have no
/// `info` write: if that write had happened, there would be no final read.
fn diverged(case: &Case<'_>, read: OpId, with: &[OpId]) -> Result<(), Fault> {
    let (key, value) = certain_read(case, read)?;
    if case.model != Model::Eventual {
        return refuted(format!("{} asks nothing of final reads", case.model));
    }
    let finals = finals::of_key(case, key)?;
    if let Some(stranger) = with.iter().chain([&read]).find(|read| !finals.contains(read)) {
        return refuted(format!("operation {stranger} is not a final read of the key"));
    }
    let differs = match *with {
        [] => {
            let certain = |&write: &OpId| case.history.outcome(write) == Outcome::Ok;
            case.writes_to(key).any(|write| certain(&write))
                && !case.writers(key, value).any(|write| certain(&write))
        }
        [other] => read_of(case.history, other).is_some_and(|(_, found)| found != value),
        _ => return refuted("diverged names one other read, or none"),
    };
    if differs { Ok(()) } else { refuted(format!("the final read {read} is as it should be")) }
}

/// The key and value of a read that took effect and whose value is known.
fn certain_read(case: &Case<'_>, read: OpId) -> Result<(KeyId, Value), Fault> {
    let known = case.history.outcome(read) == Outcome::Ok && kept(case.history, SpecKind::Register, read);
    match read_of(case.history, read).filter(|_| known && case.spec == SpecKind::Register) {
        Some(read) => Ok(read),
        None => refuted(format!("operation {read} is not a read of a register with a known result")),
    }
}

/// Checks that the read must see the write: the write took effect, and by program order or the model's order of time it is before
/// the read in every view, causal past or visible set of the model.
fn sees(case: &Case<'_>, key: KeyId, write: OpId, read: OpId) -> Result<(), Fault> {
    let on_key = write_of(case.history, write).is_some_and(|(other, _)| other == key);
    if !on_key || case.history.outcome(write) != Outcome::Ok {
        return refuted(format!("operation {write} is not a write to the key that took effect"));
    }
    let before = match case.model {
        Model::Eventual | Model::KAtomic(_) | Model::Regular | Model::Safe => false,
        Model::DeltaAtomic(_) => case.one_view_order(write, read),
        Model::Session(guarantees) => {
            guarantees.contains(Guarantees::READ_YOUR_WRITES) && case.orders.program(write, read)
        }
        model if model.is_one_view() => case.one_view_order(write, read),
        _ => case.orders.program(write, read),
    };
    if before { Ok(()) } else { refuted(format!("{} does not let {read} see {write}", case.model)) }
}

/// Every order of the key's writes puts the first before the second: by program order or the model's order of time.
fn overwrites(case: &Case<'_>, first: OpId, second: OpId) -> bool {
    match case.model {
        Model::Eventual | Model::KAtomic(_) | Model::Regular | Model::Safe => false,
        Model::DeltaAtomic(_) => case.one_view_order(first, second),
        Model::Session(guarantees) => {
            guarantees.contains(Guarantees::MONOTONIC_WRITES) && case.orders.program(first, second)
        }
        model if model.is_one_view() => case.one_view_order(first, second),
        _ => case.orders.program(first, second),
    }
}
