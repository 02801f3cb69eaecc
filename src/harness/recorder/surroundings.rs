//! What a recorder keeps beside its calls, and how that becomes their context.

use crate::harness::chunk::Copied;
use crate::harness::clock::Stamp;
use crate::harness::context::{Annotation, Context, Names};
use tribunal_base::sort::Sort;
use tribunal_checker::engine::CallCrash;
use tribunal_checker::history::Outcome;

#[derive(Default)]
pub(super) struct Surroundings {
    pub(super) names: Names,
    pub(super) annotations: Vec<Annotation>,
    /// Each with its process, unless it ended all.
    pub(super) crashes: Vec<(Stamp, Option<u64>)>,
}

impl Surroundings {
    /// The context of the calls that began before `cut`, once they are sorted by their starts.
    pub(super) fn before(&self, cut: i64, mut calls: Vec<Copied>, is_system_clock: bool) -> Context {
        let mut crashes = self.crashes.clone();
        crashes.retain(|(stamp, _)| stamp.time < cut);
        crashes.sort_by_rank_of(|(stamp, _)| stamp.time);

        let mut context = Context { annotations: self.annotations.clone(), ..Context::default() };
        context.annotations.sort_by_rank_of(|annotation| annotation.start);
        context.facts.open_calls = calls.iter().filter(|call| call.end.is_none()).count();
        context.set_details(calls.iter().map(|call| (call.start.time, call.version, call.level)).collect());

        context.features.names = self.names.by_number();
        context.features.is_in_nanoseconds = is_system_clock;
        context.features.crashes =
            crashes.iter().map(|&(stamp, process)| CallCrash { time: stamp.time, process }).collect();

        // An event takes longer than a nanosecond, so no recorder outruns the system's clock.
        if !is_system_clock {
            calls.sort_by_rank_of(|call| call.start.time);
            let span = |call: &Copied| {
                [call.start, call.end.filter(|_| call.outcome != Outcome::Info).unwrap_or(call.start)]
            };
            let spans = calls.iter().map(span).chain(crashes.iter().map(|&(stamp, _)| [stamp; 2]));
            restore_clock(&mut context, &Vec::from_iter(spans));
        }
        context
    }
}

/// Gives the events the times that the clock showed, if the recorder has run ahead of it.
fn restore_clock(context: &mut Context, spans: &[[Stamp; 2]]) {
    let mut events = spans.as_flattened().to_vec();
    if events.iter().all(|event| event.shown == event.time) || events.iter().all(|event| event.shown == 0) {
        return;
    }

    // A thread can be overtaken after it has read the clock, which has shown the later time by then.
    events.sort_by_rank_of(|event| event.time);
    for next in 1..events.len() {
        events[next].shown = events[next].shown.max(events[next - 1].shown);
    }
    let shown = |time: i64| {
        let place = events.partition_point(|event| event.time < time);
        (events.get(place).map_or(time, |next| next.shown.min(time)), place)
    };

    context.set_places(&Vec::from_iter(spans.iter().map(|span| span.map(|event| shown(event.time)))));
    for Annotation { start, end, .. } in &mut context.annotations {
        (*start, *end) = (shown(*start).0, end.map(|end| shown(end).0));
    }
}
