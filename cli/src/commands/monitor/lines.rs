//! Reads lines on a separate thread, so that the caller can look at signals and limits while it waits. The lines are UTF-8,
//! whatever the encoding of the input.

use super::tail::{Anew, Tail};
use std::fs::File;
use std::io::{self, BufRead, ErrorKind, Read};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::thread;
use std::time::Duration;
use tribunal_formats::{TextStream, decompressed};

/// How many bytes are asked for at a time.
const CHUNK: usize = 64 << 10;

/// Reading pauses when this many pieces wait to be checked.
const WAITING: usize = 16;

/// The longest line.
const LONGEST: usize = 64 << 20;

/// How often a file that has ended is looked at again.
const PERIOD: Duration = Duration::from_millis(50);

/// A message from the reader.
pub(super) enum Came {
    /// Lines; the last one had its line feed unless the input ended within it.
    Lines(Vec<u8>, bool),
    /// Nothing, yet.
    Nothing,
    /// The file has new content, which follows from its beginning.
    Anew(Anew),
    /// The end of the input.
    End,
    /// Reading failed.
    Failed(String),
}

/// Where lines come from.
enum Input<R> {
    Stream(R),
    /// A file that may grow after its end is reached.
    Followed(Tail),
}

impl<R: Read> Input<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self {
            Self::Stream(reader) => reader.read(buffer),
            Self::Followed(tail) => tail.read(buffer),
        }
    }
}

/// See the module.
pub(super) struct Lines {
    receiver: Receiver<Came>,
    waiting: Arc<AtomicUsize>,
}

impl Lines {
    /// The lines of a stream.
    pub(super) fn of_stream(reader: Box<dyn Read + Send>) -> Result<Self, String> {
        Self::start(Input::Stream(reader))
    }

    /// The lines of a file. With `follow`, waits for more lines at its end.
    pub(super) fn of_file(path: &Path, follow: bool) -> Result<Self, String> {
        let input = if follow {
            Tail::open(path).map(Input::Followed)
        } else {
            File::open(path).map(|file| Input::Stream(Box::new(file) as _))
        };
        Self::start(input.map_err(|error| format!("cannot read {}: {error}", path.display()))?)
    }

    fn start(input: Input<Box<dyn Read + Send>>) -> Result<Self, String> {
        let (sender, receiver) = sync_channel(WAITING);
        let waiting = Arc::new(AtomicUsize::new(0));
        let counter = Arc::clone(&waiting);
        thread::Builder::new()
            .name("reader".into())
            .spawn(move || read(input, &sender, &counter))
            .map_err(|error| format!("cannot start a thread: {error}"))?;
        Ok(Self { receiver, waiting })
    }

    /// Waits up to `time` for the next message.
    pub(super) fn wait(&self, time: Duration) -> Came {
        match self.receiver.recv_timeout(time) {
            Ok(came) => {
                self.waiting.fetch_sub(1, Ordering::Relaxed);
                came
            }
            Err(RecvTimeoutError::Timeout) => Came::Nothing,
            Err(RecvTimeoutError::Disconnected) => Came::End,
        }
    }

    /// Whether more is there already.
    pub(super) fn has_more(&self) -> bool {
        self.waiting.load(Ordering::Relaxed) > 0
    }
}

/// The lines of a piece, without their line feeds.
pub(super) fn split(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut rest = bytes;
    std::iter::from_fn(move || {
        // This searches a word at a time, which a split of the slice does not.
        let start = rest;
        let line = &start[..rest.skip_until(b'\n').ok().filter(|&length| length > 0)?];
        Some(line.strip_suffix(b"\n").unwrap_or(line))
    })
}

/// The reader's thread: ends with the caller.
fn read(input: Input<Box<dyn Read + Send>>, sender: &SyncSender<Came>, waiting: &AtomicUsize) {
    let send = |came| {
        waiting.fetch_add(1, Ordering::Relaxed);
        sender.send(came).is_ok()
    };
    let mut input = match input {
        Input::Followed(tail) => Input::Followed(tail),
        Input::Stream(reader) => match decompressed(reader) {
            Ok(reader) => Input::Stream(reader),
            Err(error) => {
                send(Came::Failed(reason(&error)));
                return;
            }
        },
    };
    let mut held: Vec<u8> = Vec::new();
    let mut text = TextStream::new();
    loop {
        let from = held.len();
        held.resize(from + CHUNK, 0);
        let read = input.read(&mut held[from..]);
        held.truncate(from + read.as_ref().copied().unwrap_or(0));
        let read = match read {
            Ok(1..) if !text.is_plain() => {
                let raw = held.split_off(from);
                text.push(&raw, &mut held).map(|()| raw.len())
            }
            Ok(0) if matches!(input, Input::Stream(_)) => text.finish(&mut held).map(|()| 0),
            read => read,
        };
        match read {
            Ok(0) => {
                let Input::Followed(tail) = &mut input else {
                    if held.is_empty() || send(Came::Lines(held, false)) {
                        send(Came::End);
                    }
                    return;
                };
                thread::sleep(PERIOD);
                match tail.begin_anew() {
                    Ok(None) => {}
                    Ok(Some(what)) => {
                        // An incomplete line is dropped.
                        held.clear();
                        text = TextStream::new();
                        if !send(Came::Anew(what)) {
                            return;
                        }
                    }
                    Err(error) => {
                        send(Came::Failed(reason(&error)));
                        return;
                    }
                }
            }
            Ok(_) => {
                let Some(last) = held[from.min(held.len())..].iter().rposition(|&byte| byte == b'\n') else {
                    if held.len() > LONGEST {
                        send(Came::Failed(format!("a line of more than {} MiB", LONGEST >> 20)));
                        return;
                    }
                    continue;
                };
                let rest = held.split_off(from.min(held.len()) + last + 1);
                if !send(Came::Lines(std::mem::replace(&mut held, rest), true)) {
                    return;
                }
            }
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => {
                send(Came::Failed(reason(&error)));
                return;
            }
        }
    }
}

fn reason(error: &io::Error) -> String {
    format!("cannot read on: {error}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_end_with_lines() {
        let lines = Lines::of_stream(Box::new(&b"\xef\xbb\xbfone\ntwo\n\nthr"[..])).unwrap();
        let mut all = Vec::new();
        let whole = loop {
            match lines.wait(Duration::from_secs(10)) {
                Came::Lines(bytes, true) => all.extend(split(&bytes).map(<[u8]>::to_vec)),
                Came::Lines(bytes, false) => break bytes,
                Came::Nothing | Came::Anew(_) | Came::End | Came::Failed(_) => panic!("lines come"),
            }
        };
        assert_eq!(all, [&b"one"[..], b"two", b""]);
        assert_eq!(whole, b"thr");
        assert!(matches!(lines.wait(Duration::from_secs(10)), Came::End));
    }
}
