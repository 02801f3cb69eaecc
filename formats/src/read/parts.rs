//! An input whose objects are of several data types, as the rules of a mapping say. Each type is a history of its own.

use crate::error::FormatError;
use crate::format::{Part, ReadOptions};
use crate::input::Input;
use crate::recording::{Parsed, Sink};
use std::ops::ControlFlow;
use tribunal_history::history::History;

const NOTE: &str = "the mapping splits the input by data type; each part is checked by itself, which is all that linearizable asks";

/// Passes on the histories of each data type, called `NAME#SPEC`, and then those of the other operations. `read` reads one part.
pub(super) fn read(
    mut input: Input<'_>,
    name: &str,
    options: &ReadOptions,
    sink: Sink<'_>,
    read: &dyn Fn(Input<'_>, &ReadOptions, Sink<'_>) -> Result<(), FormatError>,
) -> Result<(), FormatError> {
    let mut bytes = Vec::new();
    while !input.peek(1)?.is_empty() {
        bytes.extend_from_slice(input.bytes());
        input.consume(input.bytes().len());
    }

    let (mut flow, mut is_empty) = (ControlFlow::Continue(()), true);
    for spec in options.mapping.specs().into_iter().map(Some).chain([None]) {
        let part = Some(Part { spec: spec.map(Into::into) });
        let own = ReadOptions {
            spec: spec.map(Into::into).or_else(|| options.spec.clone()),
            part,
            ..options.clone()
        };
        let mut pass_on = |mut recording: Parsed| {
            if recording.history.as_ref().is_ok_and(History::is_empty) && !(spec.is_none() && is_empty) {
                return ControlFlow::Continue(());
            }
            if let Some(spec) = spec {
                let renamed = format!("{}#{spec}", recording.name);
                options.survey.iter().for_each(|survey| {
                    survey
                        .take(&recording.name)
                        .into_iter()
                        .for_each(|found| survey.add(renamed.clone(), found));
                });
                recording.name = renamed;
            }
            recording.notes.push(NOTE);
            is_empty = false;
            flow = sink(recording);
            flow
        };
        read(Input::new(&bytes[..], name)?, &own, &mut pass_on)?;
        if flow.is_break() {
            break;
        }
    }
    Ok(())
}
