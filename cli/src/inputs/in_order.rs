//! Reads inputs one after the other, for commands that keep their order.

use super::read::Sink;
use super::{Input, Timer};
use crate::host::Stdin;
use crate::progress::Meter;
use crate::watchdog::Watchdog;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};
use std::time::Duration;
use tribunal_checker::limits::Stop;
use tribunal_formats::{FormatError, ReadOptions, Recording};

/// A history, or the error of an input.
type Item = Result<Recording, FormatError>;

/// Passes each history, or the error of an input, to `sink`. A break stops the reading. Returns remarks about folders.
pub(crate) fn read(
    inputs: &[Input],
    stdin: Stdin,
    options: &ReadOptions,
    sink: Sink<'_, Item>,
) -> Vec<String> {
    let timer = Timer::default();
    timer.heads.get_or_init(|| stdin.heads.clone());

    let (meter, mut stdin) = (Arc::clone(&stdin.meter), Some(stdin));
    _ = inputs.iter().try_for_each(|input| items(input, &mut stdin, options, (&timer, &meter), sink));
    remarks(inputs)
}

/// Like [`read`], within limits. Also returns the name of each input that a limit has ended.
pub(crate) fn read_within(
    inputs: &[Input],
    stdin: Stdin,
    options: &ReadOptions,
    (watchdog, timeout): (&Arc<Watchdog>, Option<Duration>),
    sink: Sink<'_, Item>,
) -> (Vec<String>, Vec<(String, Stop)>) {
    let heads = stdin.heads.clone();
    let (meter, mut stdin, mut unread) = (Arc::clone(&stdin.meter), Some(stdin), Vec::new());
    for input in inputs {
        let timer = Timer::start(watchdog, timeout);
        timer.heads.get_or_init(|| heads.clone());
        let mut stdin = stdin.take_if(|_| input.has_stdin());
        let (own, options, own_timer, meter) =
            (input.clone(), options.clone(), Arc::clone(&timer), Arc::clone(&meter));
        let read = move |send: &dyn Fn((Item, Sender<ControlFlow<()>>))| {
            items(&own, &mut stdin, &options, (&own_timer, &meter), &mut |item| {
                let (reply, flow) = channel();
                send((item, reply));
                flow.recv().unwrap_or(ControlFlow::Break(()))
            })
        };

        let flow = timer.run(read, &mut |(item, reply)| _ = reply.send(sink(item)));
        if let Some(stop) = timer.stopped() {
            input.give_up();
            unread.push((input.name(), stop));
        } else if flow == Ok(ControlFlow::Break(())) {
            break;
        }
    }
    (remarks(inputs), unread)
}

/// Reads one input. An error that only says that the timer has stopped is left out.
fn items(
    input: &Input,
    stdin: &mut Option<Stdin>,
    options: &ReadOptions,
    (timer, meter): (&Timer, &Meter),
    sink: Sink<'_, Item>,
) -> ControlFlow<()> {
    let mut deliver = |item| match timer.stopped() {
        Some(_) => ControlFlow::Break(()),
        None => timer.deliver(|| sink(item)).unwrap_or(ControlFlow::Break(())),
    };
    let mut flow = ControlFlow::Continue(());
    let read = input.read(stdin, options, (timer, meter), &mut |recording| {
        meter.history_found();
        flow = deliver(Ok(recording));
        meter.history_done();
        flow
    });
    flow?;

    let error = if let Input::End(folder) = input { folder.fault() } else { read.err() };
    error.map_or(ControlFlow::Continue(()), |error| deliver(Err(error)))
}

fn remarks(inputs: &[Input]) -> Vec<String> {
    inputs
        .iter()
        .flat_map(
            |input| if let Input::End(folder) = input { folder.skipped_histories() } else { Vec::new() },
        )
        .collect()
}
