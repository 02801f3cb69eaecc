//! The page that porcupine draws of a history. It is all that a failed test leaves. It has the operations, each as its model
//! describes it.
//!
//! ```text
//! const data = {"Partitions":[{"History":[{"ClientId":0,"Start":1,"End":5,"Description":"put('x', 'a') -> OK"},…],…}],…}
//! ```

mod description;

use crate::error::{ErrorKind, FormatError, found};
use crate::input::Input;
use crate::native;
use crate::recording::{Mode, Sink, Source};
use description::{Call, Conventions};
use serde::Deserialize;
use serde_json::json;
use tribunal_history::advice::{Setting, say};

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
    description: String,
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
    let Some(data) = data else {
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
        sink(recording)
    })
}

#[cfg(test)]
mod tests;
