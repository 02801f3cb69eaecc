//! Faults on the timeline: stretches to shade, and instants to mark.
//!
//! An annotation with `until` says how long it lasted. Others are paired by their words, as Jepsen's nemesis writes them: `start-partition` and
//! `stop-partition`, `kill` and `start`, `pause` and `resume`.

use super::rows::Axis;
use crate::crashes::crash_text;
use crate::notation::clip;
use crate::problem::is_end_of_run;
use serde_json::Value;
use tribunal_history::history::{Clock, EventKind, History, OpId};

const MOST: usize = 1_000;
/// The words that begin a kind of fault, and the words that end it.
const KINDS: [(&[&str], &[&str]); 4] = [
    (&["partition", "isolate"], &["stop", "heal", "healed", "end"]),
    (&["kill", "crash"], &["start", "restart", "recover"]),
    (&["pause"], &["resume"]),
    (&["start"], &["stop", "heal", "end"]),
];

/// The start, end and text of each fault. A fault without an end is an instant.
pub(super) fn of(history: &History, axis: &Axis) -> Vec<(i64, i64, String)> {
    let (mut faults, mut open) = (Vec::<(i64, i64, String)>::new(), [None::<usize>; KINDS.len()]);
    let mut previous = None;
    for event in history.events().iter().take(MOST) {
        let next = OpId::from_index((event.position as usize).min(history.len() - 1));
        let time = event.time.filter(|_| history.is_timed());
        let at = time.map_or_else(|| axis.place(history, next).0, |time| axis.at(history, time));
        let line = match &event.kind {
            EventKind::Annotation(text) => text.to_string(),
            kind => crash_text(history, kind),
        };
        let object: Value = serde_json::from_str(&line).unwrap_or_default();
        // The conclusion of a run is no fault.
        if history.is_of_run() && (object["problem"].is_string() || is_end_of_run(&line)) {
            continue;
        }
        let function = || line.split(":f :").nth(1)?.split([',', ' ', '}']).next();
        let text = object["text"].as_str().or(object["f"].as_str()).or_else(function).unwrap_or(&line);
        let length = object["until"]
            .as_i64()
            .zip(object["time"].as_i64())
            .filter(|_| history.clock() == Clock::Integers);
        let length = length.map(|(until, from)| until.saturating_sub(from).max(0));
        let lower = text.to_lowercase();
        let has =
            |words: &[&str]| lower.split(|c: char| !c.is_alphabetic()).any(|word| words.contains(&word));
        let named = KINDS.iter().position(|kind| has(kind.0));
        // `start-partition` does not end a kill.
        let may_end = |kind: usize| named.is_none_or(|named| named == kind || named == KINDS.len() - 1);
        let ended =
            (0..KINDS.len()).find(|&kind| open[kind].is_some() && has(KINDS[kind].1) && may_end(kind));
        // Jepsen records a fault twice: when it is asked for, and when it is done.
        if length.is_none() && previous.replace(lower.clone()).as_ref() != Some(&lower) {
            match (ended.and_then(|kind| open[kind].take()), named) {
                (Some(begun), _) => faults[begun].1 = at.max(faults[begun].0),
                (None, Some(kind)) if !has(KINDS[kind].1) => _ = open[kind].get_or_insert(faults.len()),
                _ => {}
            }
        }
        faults.push((at, at.saturating_add(length.unwrap_or(0)).min(axis.span), clip(text, 60)));
    }
    faults
}
