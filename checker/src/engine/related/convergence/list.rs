//! Lists that converge, to any order of their appends.
//!
//! # Rules
//! 1. A read shows the initial list, and then each element at most as often as appends of it had begun.
//! 2. A final read has each successful append.
//! 3. Two final reads have the same order. An append of unknown outcome may have reached only one of them, so the elements that
//!    they do not have equally often are not compared.
//!
//! # Complexity
//! Linear in the lists that were read. Final reads that differ are compared in pairs.

use super::{Broken, Found, Halt, by_observer, looks_by_key};
use crate::evidence::OneStep;
use crate::history::History;
use crate::limits::Meter;
use crate::sort;
use crate::spec::replicated::{Action, Event, Events};
use rustc_hash::FxHashMap;

pub(super) fn judge(
    history: &History,
    events: &Events,
    settle: i64,
    meter: &Meter,
    found: &mut Found,
) -> Result<(), Halt> {
    only_begun_appends(history, events, meter)?;

    for (key, looks) in (0..).zip(looks_by_key(history)) {
        let appends = events.of_key.of(key).iter().map(|&append| &events[append]);
        let certain: Vec<&Event> = appends.filter(|append| append.is_certain).collect();
        let settled =
            certain.iter().map(|append| i128::from(history.end(append.op)) + i128::from(settle)).max();

        let last = by_observer(&looks).filter_map(|looks| Some(&events[events.read_of(looks[0].1)?]));
        let mut distinct: Vec<&Event> = Vec::new();
        for read in last.filter(|read| settled < Some(history.start(read.op).into())) {
            found.finals.push(read.op);
            if distinct.iter().any(|other| other.found() == read.found()) {
                continue;
            }

            meter.check()?;
            has_all(read, &certain)?;
            if let Some(other) = distinct.iter().find(|other| !agree(read, other)) {
                return Err(Broken(OneStep::Diverged, read.op, vec![other.op]).into());
            }
            distinct.push(read);
        }
    }
    Ok(())
}

/// Rule 1.
fn only_begun_appends(history: &History, events: &Events, meter: &Meter) -> Result<(), Halt> {
    let start = |append: u32| history.start(events[append].op);
    let mut appends = events.of_element.clone();
    for element in 0..appends.rows() as u32 {
        sort::by_key(appends.of_mut(element), start);
    }

    let mut copies = vec![0; appends.rows()];
    for read in events.reads().map(|read| &events[read]) {
        meter.check()?;
        if read.action == Action::Unexplained {
            return Err(Broken(OneStep::ThinAir, read.op, Vec::new()).into());
        }

        read.found().iter().for_each(|&element| copies[element as usize] = 0);
        for &element in read.found() {
            let copy = &mut copies[element as usize];
            if appends.of(element).get(*copy).is_none_or(|&append| start(append) > history.end(read.op)) {
                let rule = if *copy == 0 { OneStep::ThinAir } else { OneStep::Repeated };
                return Err(Broken(rule, read.op, Vec::new()).into());
            }
            *copy += 1;
        }
    }
    Ok(())
}

/// Rule 2.
fn has_all(read: &Event, appends: &[&Event]) -> Result<(), Broken> {
    let mut left = counts(read);
    for append in appends {
        let Action::Insert(element) = append.action else { continue };
        let copies = left.entry(element).or_default();
        *copies = copies.checked_sub(1).ok_or_else(|| Broken(OneStep::Lost, read.op, vec![append.op]))?;
    }
    Ok(())
}

/// Rule 3.
fn agree(one: &Event, other: &Event) -> bool {
    let [in_one, in_other] = [one, other].map(counts);
    let is_common = |element: &&u32| in_one.get(element) == in_other.get(element);
    one.found().iter().filter(is_common).eq(other.found().iter().filter(is_common))
}

/// How often a read has each element.
fn counts(read: &Event) -> FxHashMap<u32, usize> {
    let mut counts = FxHashMap::default();
    read.found().iter().for_each(|&element| *counts.entry(element).or_default() += 1);
    counts
}
