//! Checks an anomaly that one read shows. The verifier of certificates knows its definition. This adds that the cited steps are
//! the ones that meet it.

use super::names::of_read;
use crate::bank;
use crate::claim::transactions::{Access, ReadFault};
use crate::numbered::Transactions;
use crate::verifier::facts::{Checked, refuted, require};
use tribunal_history::history::History;
use tribunal_history::isolation::{Level, Proof, Violation};
use tribunal_transactions::history::{Action, Op, TransactionOutcome};
use tribunal_transactions::verify::violation;

pub(super) fn check(
    recorded: &History,
    numbered: &Transactions,
    level: Level,
    read: Access,
    fault: ReadFault,
) -> Checked {
    let (reader, position, op) =
        numbered.resolve(read).ok_or_else(|| refuted("no such read was recorded"))?;
    require(cites_its_steps(recorded, numbered, read, fault) == Some(true), "it cites the wrong steps")?;

    let other = match fault {
        ReadFault::WrongTotal { other, .. } => other,
        fault => fault.other().map(|other| other.operation),
    };
    let with = other.and_then(|other| numbered.number(other)).into_iter().collect();
    let proof = Proof::Read { reader, position: position as u32, with };
    let claimed = Violation { anomaly: of_read(fault), level: level.of_items(), key: Some(op.key), proof };
    Ok(violation(&numbered.history, level.of_items(), &claimed)?)
}

fn cites_its_steps(
    recorded: &History,
    numbered: &Transactions,
    read: Access,
    fault: ReadFault,
) -> Option<bool> {
    let history = &numbered.history;
    let (reader, position, op) = numbered.resolve(read)?;

    if let ReadFault::WrongTotal { other, found, total } = fault {
        let right = match other {
            Some(other) => bank::balances(recorded, other)?,
            None => bank::initial(recorded, read.operation)?,
        };
        let own = bank::balances(recorded, read.operation)?;
        return Some((bank::total(&own)?, bank::total(&right)?) == (found, total) && found != total);
    }
    let Some(other) = fault.other() else { return Some(true) };
    let (t, at, step) = numbered.resolve(other).filter(|other| other.2.key == op.key)?;

    let is_write = |step: &Op| step.key == op.key && step.writes();
    let is_shown = step.writes()
        && step.value().is_some_and(|value| op.value() == Some(value) || history.list(op).contains(&value));
    // What others had left when a transaction read: the value, or the list without its own elements.
    let version = |t: u32, at: usize, read: Op| {
        let own = history.ops(t)[..at].iter().filter(|step| is_write(step)).count();
        let list = history.list(read);
        let is_external = !read.writes() && (own == 0 || read.action == Action::ReadList);
        is_external.then(|| (read.value(), &list[..list.len().saturating_sub(own)]))
    };

    Some(match fault {
        ReadFault::Internal { .. } => {
            t == reader && history.ops(t)[..position].iter().rposition(is_write) == Some(at)
        }
        ReadFault::Future { .. } => t == reader && at > position && is_shown,
        ReadFault::Aborted { .. } => is_shown && history.outcome(t) == TransactionOutcome::Aborted,
        ReadFault::Intermediate { .. } => {
            let next = history.ops(t)[at + 1..].iter().find(|step| is_write(step));
            let list = history.list(op);
            let is_followed = |next: &Op| {
                list.windows(2).any(|two| (Some(two[0]), Some(two[1])) == (step.value(), next.value()))
            };
            t != reader && is_shown && next.is_some_and(|next| !is_followed(next))
        }
        ReadFault::IncompatibleOrder { .. } => {
            history.list(op).iter().zip(history.list(step)).any(|(a, b)| a != b)
        }
        ReadFault::NonRepeatable { .. } => {
            t == reader && at < position && version(t, at, step)? != version(t, position, op)?
        }
        ReadFault::LostUpdate { .. } => {
            t != reader && version(t, at, step)? == version(reader, position, op)?
        }
        ReadFault::ThinAir | ReadFault::Duplicate | ReadFault::WrongTotal { .. } => true,
    })
}
