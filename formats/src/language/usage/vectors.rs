//! Vector clocks that are written as lists. They become objects once it is known which entry is whose.

use super::Record;
use super::apply::key_name;
use crate::mapping::Warning;
use crate::names::Member;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::advice::Message;
use tribunal_history::history::Datum;

/// The place of each process in a list.
type Places = FxHashMap<Datum, usize>;

/// Names the entries of all such clocks, or warns that it cannot.
pub(super) fn name_entries(rows: &mut [Record], warnings: &mut Vec<Warning>) {
    if clocks(rows).next().is_none() {
        return;
    }
    let Some(places) = numberings(rows).into_iter().find(|places| counts_own_operations(rows, places)) else {
        let warning = "the check does not use the vector clocks, because it is not clear which entry of a list is whose";
        warnings.push(Warning::new(
            Message::new(warning).help("write each as an object with an entry for each process"),
        ));
        return;
    };

    let names: FxHashMap<usize, Box<str>> =
        places.iter().map(|(process, &at)| (at, key_name(process))).collect();
    for row in rows {
        if let Some(Datum::List(counts)) = row.get(Member::Clock) {
            let entry = |(at, count): (usize, &Datum)| Some((names.get(&at)?.clone(), count.clone()));
            row.set(Member::Clock, Datum::map(counts.iter().enumerate().filter_map(entry).collect()));
        }
    }
}

/// The clocks of operations and responses, or else those of invocations, each with its process.
fn clocks(rows: &[Record]) -> impl Iterator<Item = (&Datum, &[Datum])> {
    let of_calls = rows.iter().all(|row| row.event() == Some(None) || row.get(Member::Clock).is_none());
    rows.iter().filter(move |row| (row.event() == Some(None)) == of_calls).filter_map(|row| {
        let Datum::List(counts) = row.get(Member::Clock)? else { return None };
        Some((row.get(Member::Process)?, &counts[..]))
    })
}

/// The ways in which recorders number processes: from 0, from 1, by their names, or as they appear.
fn numberings(rows: &[Record]) -> Vec<Places> {
    let mut seen = FxHashSet::default();
    let appearing: Vec<&Datum> =
        clocks(rows).map(|clock| clock.0).filter(|&process| seen.insert(process)).collect();
    let mut sorted = appearing.clone();
    sorted.sort();

    let number = |process: &Datum| {
        key_name(process).trim_start_matches(|c: char| !c.is_ascii_digit()).parse::<usize>().ok()
    };
    let from = |first: usize| {
        appearing
            .iter()
            .map(|&process| Some((process.clone(), number(process)?.checked_sub(first)?)))
            .collect::<Option<Places>>()
    };
    let in_order = |processes: &[&Datum]| Some(processes.iter().copied().cloned().zip(0..).collect());

    let is_distinct = |places: &Places| places.values().collect::<FxHashSet<_>>().len() == places.len();
    [from(0), from(1), in_order(&sorted), in_order(&appearing)]
        .into_iter()
        .flatten()
        .filter(is_distinct)
        .collect()
}

fn counts_own_operations(rows: &[Record], places: &Places) -> bool {
    let mut seen = FxHashSet::default();
    clocks(rows).all(|(process, counts)| matches!(counts.get(places[process]), Some(&Datum::Int(own @ 1..)) if seen.insert((process, own))))
}
