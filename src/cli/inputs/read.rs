//! Reads the histories of inputs one after the other, for commands that keep their order.

use super::Input;
use crate::cli::host::Stdin;
use std::ops::ControlFlow;
use tribunal_formats::{FormatError, ReadOptions, Recording, read_counted, read_path};

/// Passes each history, or the error of an input, to `sink`. A break stops the reading. Returns remarks about folders.
pub(in crate::cli) fn read(
    inputs: &[Input],
    stdin: Stdin,
    options: &ReadOptions,
    sink: &mut dyn FnMut(Result<Recording, FormatError>) -> ControlFlow<()>,
) -> Vec<String> {
    let meter = std::sync::Arc::clone(&stdin.meter);
    let (mut stdin, mut remarks) = (Some(stdin), Vec::new());
    for input in inputs {
        let mut flow = ControlFlow::Continue(());
        let mut pass_on = |recording: Recording| {
            meter.history_found();
            flow = sink(Ok(recording));
            meter.history_done();
            flow
        };
        let read_file = |path, sink: &mut dyn FnMut(Recording) -> ControlFlow<()>| {
            let file =
                std::fs::File::open(path).map_err(|error| FormatError::io(&input.name(), 0, &error))?;
            read_counted(&file, &input.name(), options, &|| Ok(()), &meter.bytes(input.length()), sink)
                .inspect(|()| meter.input_ends())
        };
        let result = match input {
            Input::Stdin => {
                stdin.take().map_or(Ok(()), |stdin| stdin.read(|bytes| bytes, options, &mut pass_on))
            }
            Input::File(path, Some(_)) => read_file(path, &mut pass_on),
            Input::File(path, None) | Input::Report(path) => read_path(path, options, &mut pass_on),
            Input::Listed(path, _, folder) => {
                let result = read_file(path, &mut |mut recording| {
                    folder.has_history();
                    recording.notes.extend(folder.note(path));
                    pass_on(recording)
                });
                folder.settle(path, result)
            }
            Input::End(folder) => {
                remarks.extend(folder.remark());
                folder.fault().map_or(Ok(()), Err)
            }
        };
        if let (ControlFlow::Continue(()), Err(error)) = (flow, result) {
            flow = sink(Err(error));
        }
        if flow.is_break() {
            break;
        }
    }
    remarks
}
