//! The page that porcupine draws of a history. It is all that a failed test leaves. It has the operations, each as its model
//! describes it.
//!
//! ```text
//! const data = {"Partitions":[{"History":[{"ClientId":0,"Start":1,"End":5,"Description":"put('x', 'a') -> OK"},…],…}],…}
//! ```
//!
//! A page that was made from events has no clock: its times are places in the list of one partition. Partitions are
//! independent objects, and linearizability is local, so they may be laid end to end. That makes up an order for the
//! operations of a client, so the history counts as one without clients, and the models that need them refuse it.

mod description;

use crate::error::{ErrorKind, FormatError, found};
use crate::input::Input;
use crate::native;
use crate::recording::{Mode, Sink, Source};
use description::{Call, Conventions};
use serde::Deserialize;
use serde_json::json;
use tribunal_history::advice::{Setting, say};
use tribunal_history::history::History;

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Data {
    partitions: Vec<Partition>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Partition {
    history: Vec<Element>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Element {
    client_id: i64,
    start: i64,
    end: i64,
    /// The recorded times. Since porcupine 1.0.2, `start` and `end` are their ranks, multiplied by [`RANK_STEP`].
    original_start: Option<String>,
    original_end: Option<String>,
    description: String,
}

const RANK_STEP: i64 = 100;

impl Data {
    /// Whether there are several partitions, and each has a clock of its own.
    fn lacks_shared_clock(&self) -> bool {
        self.partitions.len() > 1 && self.partitions.iter().all(Partition::counts_events)
    }

    /// Moves each partition behind the one before it.
    fn lay_end_to_end(&mut self) {
        let mut offset = 0_i64;
        for Partition { history } in &mut self.partitions {
            for element in &mut *history {
                element.start = element.start.saturating_add(offset);
                element.end = element.end.saturating_add(offset);
            }
            offset = history.iter().map(|element| element.end).fold(offset, i64::max).saturating_add(1);
        }
    }
}

impl Partition {
    /// Whether its times are 0, 1, 2 and so on, each once.
    fn counts_events(&self) -> bool {
        let has_originals = self.history.iter().any(|element| element.original_start.is_some());
        let mut times = Vec::from_iter(self.history.iter().flat_map(Element::recorded_times));
        times.sort_unstable();

        let counts_by = |step: i64| times.iter().zip(0_i64..).all(|(&time, place)| time == place * step);
        counts_by(1) || !has_originals && counts_by(RANK_STEP)
    }
}

impl Element {
    fn recorded_times(&self) -> [i64; 2] {
        let parsed = |time: &Option<String>| time.as_deref()?.parse::<i64>().ok();
        [parsed(&self.original_start).unwrap_or(self.start), parsed(&self.original_end).unwrap_or(self.end)]
    }
}

/// Whether a page is such a picture.
pub(crate) fn is_picture(head: &[u8]) -> bool {
    head.starts_with(b"<") && memchr::memmem::find(head, b"Porcupine").is_some()
}

/// Reads the history in a page.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    while input.more()? {}
    let page = String::from_utf8_lossy(input.bytes());
    let data = page.find("{\"Partitions\"").map(|at| &page[at..]);
    let data =
        data.and_then(|text| serde_json::Deserializer::from_str(text).into_iter::<Data>().next()?.ok());
    let Some(mut data) = data else {
        let error = FormatError::new(
            source.name,
            1,
            0,
            "a page without the data of a history",
            "{\"Partitions\":[…]}",
        );
        _ = sink(source.recording("", Err(error.kind(ErrorKind::Content))));
        return Ok(());
    };

    data.partitions.retain(|partition| !partition.history.is_empty());
    let lacks_shared_clock = data.lacks_shared_clock();
    if lacks_shared_clock {
        data.lay_end_to_end();
    }

    let elements: Vec<Element> =
        data.partitions.into_iter().flat_map(|partition| partition.history).collect();
    let calls: Vec<Call> = elements.iter().map(|element| Call::parse(&element.description)).collect();
    let conventions = Conventions::of(&calls);

    let mut lines = Vec::new();
    for ((element, call), number) in elements.iter().zip(&calls).zip(1..) {
        let Some(mut line) = call.record(&conventions) else {
            let expected = "a description such as put('x', 'a') or get('x') -> 'a'";
            let error =
                FormatError::new(source.name, number, 0, &found(element.description.as_bytes()), expected);
            _ = sink(source.recording("", Err(error.kind(ErrorKind::Content))));
            return Ok(());
        };
        line["process"] = json!(element.client_id);
        line["start"] = json!(element.start);
        line["end"] = json!(element.end);
        lines.push(line.to_string());
    }

    let text = lines.join("\n");
    let source = Source { mode: Mode::Together, ..*source };
    native::read(&mut Input::new(text.as_bytes(), source.name)?, &source, &mut |mut recording| {
        if let Some(initial) = &conventions.initial {
            let note = say(format!("{initial}, Go's zero value, was taken for the initial value"));
            recording.notes.push(note.aside(Setting::INITIAL));
            recording.history = recording.history.map(|history| history.with_initial(initial));
        }
        if lacks_shared_clock {
            recording.notes.push(
                "each partition numbers its own events, so the order between keys is lost and clients are \
                 ignored; to keep them, save the events as JSON",
            );
            recording.history = recording.history.map(History::without_clients);
        }
        sink(recording)
    })
}

#[cfg(test)]
mod tests;
