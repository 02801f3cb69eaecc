//! Work that an interrupt ends.

use pyo3::exceptions::PyRuntimeError;
use pyo3::prelude::*;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, sync_channel};
use std::thread;
use std::time::Duration;

/// How often the interpreter is asked whether it was interrupted.
const TICK: Duration = Duration::from_millis(50);

/// The same stack size as the program's main thread.
const STACK: usize = 8 << 20;

/// Does some work on a thread of its own, while the interpreter's other threads go on. After Ctrl-C (or whatever else the
/// interpreter's handlers raise) `interrupt` is raised, and the error returned once the work has ended.
pub(crate) fn run<T: Send + 'static>(
    py: Python<'_>,
    interrupt: &Arc<AtomicBool>,
    work: impl FnOnce() -> T + Send + 'static,
) -> PyResult<T> {
    watched(py, interrupt, &mut || Ok(()), work)
}

/// Like `run`, and calls `look` many times a second. An error from `look` ends the work as an interrupt does.
pub(crate) fn watched<T: Send + 'static>(
    py: Python<'_>,
    interrupt: &Arc<AtomicBool>,
    look: &mut dyn FnMut() -> PyResult<()>,
    work: impl FnOnce() -> T + Send + 'static,
) -> PyResult<T> {
    let (sender, mut receiver) = sync_channel(1);
    thread::Builder::new().name("tribunal".into()).stack_size(STACK).spawn(move || {
        // The receiver is gone only when the interpreter ends.
        _ = sender.send(work());
    })?;
    let mut raised = None;
    loop {
        let result;
        (receiver, result) = py.detach(move || {
            let result = receiver.recv_timeout(TICK);
            (receiver, result)
        });
        match result {
            Ok(done) => return raised.map_or(Ok(done), Err),
            Err(RecvTimeoutError::Disconnected) => {
                return Err(PyRuntimeError::new_err("a fault in tribunal itself, please report it"));
            }
            Err(RecvTimeoutError::Timeout) => {
                if let Err(error) = py.check_signals().and_then(|()| look()) {
                    interrupt.store(true, Ordering::SeqCst);
                    raised.get_or_insert(error);
                }
            }
        }
    }
}
