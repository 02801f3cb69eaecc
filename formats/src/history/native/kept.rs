//! The lines of a followed history whose calls go by name. Such a history is read as a whole, because what a word means may depend on
//! all others. So the lines are kept, and read again for each check.

use super::line::{Draft, Scratch};
use super::scan;
use super::turns::Held;
use crate::input::{Line, LineEnd};
use crate::recording::{Mode, Parsed, Source};
use crate::usage::could_tell_more;
use std::sync::atomic::{AtomicBool, Ordering};

/// The history of these lines, as it would be read from a file.
pub(super) fn read(source: Source<'_>, name: &str, lines: &[Held]) -> Parsed {
    let read = |mode: Mode<'_>| {
        let source = Source { mode, ..source };
        let (mut draft, mut scratch) = (Draft::new(source, name), Scratch::default());
        for Held { bytes, number, offset, .. } in lines {
            let line = Line { bytes, number: *number, offset: *offset, end: LineEnd::Newline };
            match scan(&line, &source, &mut scratch) {
                Ok(Some(row)) => draft.take(&row, &mut scratch),
                Ok(None) => {}
                Err(fault) => draft.reject(*fault.error),
            }
        }
        draft.finish().noted(source.options)
    };
    if source.options.rewrites() {
        return read(Mode::Together);
    }
    let met = AtomicBool::new(false);
    let by_line = read(Mode::First(&met));
    let is_odd =
        met.load(Ordering::Relaxed) || could_tell_more(by_line.history.as_ref().map_err(|error| &error.kind));
    if is_odd && !source.options.takes_any_call() {
        read(Mode::Together).or_by_line(Some(by_line))
    } else {
        by_line
    }
}
