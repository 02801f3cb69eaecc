//! The timeline of all clients: its markup, and the data from which `clients.js` draws it.
//!
//! Two megabytes leave 12 bits for each of a million operations. So all operations are counted, by client and time interval, and
//! only the operations around the violation are stored in full. The data is compressed JSON.

use super::{faults, rows, states};
use crate::notation::{Ruler, clip, count, process};
use base64::Engine as _;
use maud::{Html, html};
use serde_json::{Value, json};
use std::io::Write as _;
use tribunal_base::sort::Sort;
use tribunal_base::threads;
use tribunal_explain::{Explanation, Name, Overview};
use tribunal_formats::Lines;
use tribunal_history::history::{Clock, History, NEVER, OpId, Outcome as Effect, ProcessId};

/// Bytes of the data.
const BYTES: usize = 1_000_000;
/// With more processes than this, processes that do not run at the same time share lanes. Then the maximum number of lanes.
const APART: usize = 24;
const LANES: usize = 200;
/// Counts of all lanes together, and stretches of the latency graph.
const CELLS: usize = 200_000;
const STRETCHES: usize = 2_000;

/// The timeline and the table of a history.
pub(super) fn draw(
    explanations: &[&Explanation],
    lines: Option<&Lines>,
    history: &History,
    overview: &Overview,
) -> Html {
    if history.is_empty() {
        return html! {};
    }
    let told = || explanations.iter();
    let called: Vec<&Name> = told().take(1).flat_map(|told| &told.names).collect();
    let matter: Vec<OpId> = told().flat_map(|told| told.operations.iter().copied()).collect();
    let wrong: Vec<OpId> = told().flat_map(|told| told.guilty.iter().copied()).collect();
    let mut taken = overview.near.clone();
    let ops: Vec<OpId> = taken.iter().map(|row| row.1).collect();
    let is_partial = taken.len() < history.len();
    let of_all = || {
        let axis = rows::Axis::of(history);
        let (lane_of, names) = lanes(history, &axis);
        let counts = if is_partial { Some(counted(history, &axis, &lane_of, names.len())) } else { None };
        (axis, lane_of, names, counts)
    };
    let lines = || lines.map(|lines| lines.of(history, &ops)).unwrap_or_default();
    let (lines, (axis, lane_of, names, mut counts)) =
        if is_partial { threads::beside(lines, of_all) } else { (lines(), of_all()) };
    let objects = &overview.objects;
    // Short numbers are shown as they stand in the log.
    let origin = history.shown(axis.first);
    let ruler = Ruler::of_diagram(history);
    let origin = (history.is_timed() && origin < 1 << 40).then_some(origin);
    let mut data = json!({
        "origin": origin,
        "n": history.len(), "span": axis.span, "lanes": names, "timed": history.is_timed(),
        "second": ruler.ticks_per_second, "durations": has_durations(history),
        "faults": faults::of(history, &axis), "wrong": wrong.iter().map(|op| op.0).collect::<Vec<_>>(),
    });
    let packed = loop {
        if taken.len() < history.len() && data["counts"].is_null() {
            (data["counts"], data["latency"]) =
                counts.take().unwrap_or_else(|| counted(history, &axis, &lane_of, names.len()));
        }
        (data["p"], data["r"]) = rows::json(history, &axis, &taken, (&matter, &called), &lane_of, &lines);
        data["objects"] = states::json(history, &axis, objects, &taken);
        let mut packer = flate2::write::ZlibEncoder::new(Vec::new(), flate2::Compression::new(3));
        let bytes = packer.write_all(data.to_string().as_bytes()).and_then(|()| packer.finish());
        let packed = base64::engine::general_purpose::STANDARD.encode(bytes.expect("memory takes all bytes"));
        if packed.len() <= BYTES || taken.len() <= 1 {
            break packed;
        }
        taken.truncate((taken.len() * (BYTES / 1_200) / (packed.len() / 1_000)).max(1));
    };
    html! {
        section .clients aria-label="All clients over time" hidden {
            h3 { "All clients over time" }
            div .bar {
                @for (key, text) in [("+", "Zoom in"), ("-", "Zoom out"), ("0", "Everything")] { button data-key=(key) { (text) } }
                @if !matter.is_empty() { button data-key="v" { "The violation" } }
                span .range {}
            }
            div .lanes { canvas tabindex="0" role="img" aria-label="Timeline. Arrows pan, plus and minus zoom. The table below has the same operations." {} }
            p .legend {
                span .key.plain { "ok" } " " span .key.failed { "failed" } " " span .key.unknown { "outcome unknown" }
                @if !matter.is_empty() { " " span .key.part { "part of the violation" } " " span .key.guilty { "does not fit" } }
                @if data["faults"].as_array().is_some_and(|faults| !faults.is_empty()) { " " span .key.mark { "fault" } }
            }
            pre .recorded aria-live="polite" { "Click an operation to see its recorded line. Drag to pan. Hold Ctrl and turn the wheel to zoom." }
            p .faint {
                @if history.is_timed() && origin.is_none() { "Times count from " (ruler.origin(axis.first)) ". " }
                @if let Some(caption) = ruler.caption() { "Note: " (caption) ". " }
                @if !history.is_timed() { "There are no times: operations stand in the order of the input. " }
                @if taken.len() < history.len() { (count(taken.len(), "operation")) " are here in full. The others are counted, and drawn as pale bands. " }
                @if !objects.is_empty() { "Green rows show the objects: the last write, or the state in one order that explains the results, as far as there is one." }
            }
        }
        (rows::table(history, taken.len(), &matter, &packed))
    }
}

/// Whether its times measure anything. The columns of a figure and the positions of events only give an order.
fn has_durations(history: &History) -> bool {
    history.is_timed()
        && history.clock() != Clock::Columns
        && (history.has_clock() || !history.counts_events())
}

/// The lane of each process, and the names of the lanes.
fn lanes(history: &History, axis: &rows::Axis) -> (Vec<usize>, Vec<String>) {
    let mut lives = vec![(i64::MAX, 0); history.process_count()];
    for op in history.ops() {
        let ((start, end), life) = (axis.place(history, op), &mut lives[history.process(op).index()]);
        *life = (life.0.min(start), life.1.max(end.unwrap_or(start)));
    }
    let shares = lives.len() > APART;
    let mut order: Vec<usize> = (0..lives.len()).collect();
    order.sort_by_rank_of(|&id| {
        if shares {
            lives[id].0
        } else {
            history.process_name(ProcessId::from_index(id)).as_small_int().unwrap_or(NEVER)
        }
    });
    // For each lane: until when it is taken, its first process, and its number of processes.
    let (mut lane_of, mut lanes) = (vec![0; lives.len()], Vec::<(i64, usize, usize)>::new());
    for id in order {
        let free = lanes.iter().position(|lane| shares && lane.0 < lives[id].0);
        let lane = free.unwrap_or(if lanes.len() < LANES { lanes.len() } else { id % LANES });
        if lane == lanes.len() {
            lanes.push((0, id, 0));
        }
        lanes[lane] = (lanes[lane].0.max(lives[id].1), lanes[lane].1, lanes[lane].2 + 1);
        lane_of[id] = lane;
    }
    let name = |&(_, first, all): &(i64, usize, usize)| {
        let first = clip(&process(history, ProcessId::from_index(first)), 24);
        if all > 1 { format!("{first} +{}", all - 1) } else { first }
    };
    (lane_of, lanes.iter().map(name).collect())
}

/// How many operations began in each stretch of each lane; and the shortest and longest latency of each stretch.
fn counted(history: &History, axis: &rows::Axis, lane_of: &[usize], lanes: usize) -> (Value, Value) {
    let cells = (CELLS.min(history.len()) / lanes).max(1);
    let (mut counts, mut latency) = (vec![vec![0_u32; cells]; lanes], vec![None; STRETCHES]);
    for op in history.ops() {
        let (start, end) = axis.place(history, op);
        let among = |all: usize| ((start as f64 / axis.span as f64 * all as f64) as usize).min(all - 1);
        counts[lane_of[history.process(op).index()]][among(cells)] += 1;
        if let Some(took) = end.filter(|_| history.outcome(op) == Effect::Ok).map(|end| end - start) {
            let range = latency[among(STRETCHES)].get_or_insert((took, took));
            *range = (took.min(range.0), took.max(range.1));
        }
    }
    (json!(counts), json!(latency))
}
