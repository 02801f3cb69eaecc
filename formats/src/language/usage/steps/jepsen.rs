//! What Jepsen's formats specify beyond the others.

use super::super::{Record, clients, keys};
use super::Steps;
use crate::clock::{Typed, Unit};
use crate::names::{Member, Verb};
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::SpecKind;

impl Steps<'_> {
    pub(super) fn follow_jepsen(&mut self) {
        if !self.source.is_jepsen() {
            return;
        }
        let is_basic = self.findings.kind.is_none();
        if is_basic && self.spec != Some(SpecKind::Custom.name()) {
            clients::set_aside_others(&mut self.rows);
        }

        let has_clock = has_clock(&self.rows);
        let is_paired_by_ids = self.findings.lacks_clients || self.mapping().overlap;
        for event in self.rows.iter_mut().filter(|row| row.get(Member::Type).is_some()) {
            if is_paired_by_ids {
                event.leave_out(Member::Id);
            }
            release_other_fields(event, has_clock);
            if is_basic {
                settle_call(event, self.spec);
            }
        }
    }
}

/// Whether all times are in one unit.
fn has_clock(rows: &[Record]) -> bool {
    let mut unit = Unit::default();
    let mut times = rows.iter().filter_map(|row| row.some(Member::Time));
    times.all(|time| Typed::of(time).and_then(|time| unit.take(time)).is_some())
}

/// Tests add any fields to their events, also with the names that whole operations use.
fn release_other_fields(event: &mut Record, has_clock: bool) {
    for field in event.fields.iter_mut().filter(|field| !field.is_placed) {
        let is_integer = matches!(field.value, Datum::Int(_));
        let fits = |member: Member| match member {
            Member::Process => is_integer || matches!(field.value, Datum::Text(_)),
            Member::Index => is_integer,
            Member::Time => is_integer || has_clock,
            _ => member.is_of_event(),
        };
        field.member = field.member.filter(|&member| fits(member));
    }
}

fn settle_call(event: &mut Record, spec: Option<&str>) {
    // Jepsen's bank uses transactions. Accounts are keys, and other operations may write them too.
    if event.function() == Some("transfer") && spec != Some(SpecKind::Bank.name()) {
        event.rename(Function::Txn.name());
    }

    let reads = event.verb().map(Verb::function).is_some_and(Function::returns_value);
    if event.event() == Some(None) && reads && !keys::has_steps(event) {
        event.leave_out(Member::Value);
    }
}
