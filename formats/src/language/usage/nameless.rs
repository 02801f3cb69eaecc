//! Events that name no process. If no event names one, each call is a process of its own.

use tribunal_history::history::Function;

/// The calls without a process.
#[derive(Default, Debug)]
pub(crate) struct Nameless {
    /// How many were made up.
    processes: i64,
    /// The calls without an answer, with their functions.
    unanswered: Vec<(i64, Function)>,
    /// An event has named its process, so all events must.
    pub(crate) is_over: bool,
}

impl Nameless {
    /// The process of the next event. The event is a call, or the answer to the last unanswered call of that function. An answer
    /// without such a call has a process of its own too.
    pub(crate) fn process(&mut self, is_call: bool, function: Function) -> i64 {
        let place = self.unanswered.iter().rposition(|&(_, called)| !is_call && called == function);
        if let Some(place) = place {
            return self.unanswered.remove(place).0;
        }

        self.processes += 1;
        if is_call {
            self.unanswered.push((self.processes - 1, function));
        }
        self.processes - 1
    }
}
