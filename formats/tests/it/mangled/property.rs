//! Properties of reading that hold for any bytes. The tests and the fuzz targets share them.

use tribunal_formats::{Followed, Follower, Format, ReadOptions, TextStream, read_bytes, write};

/// Reading ends with histories or errors; errors point into the input; and what was read can be written, and is then read again.
pub(crate) fn holds(bytes: &[u8], format: Option<Format>) {
    let mut options = ReadOptions::new().threads(1);
    options.format = format;
    holds_with(bytes, &options);
}

/// Like [`holds`], with any options.
pub(crate) fn holds_with(bytes: &[u8], options: &ReadOptions) {
    let mut text = Vec::new();
    let mut stream = TextStream::new();
    let plain = stream.push(bytes, &mut text).and_then(|()| stream.finish(&mut text)).is_ok();
    let packed = bytes.starts_with(b"\x1f\x8b") || bytes.starts_with(b"\x28\xb5");
    let lines = text.split(|byte| matches!(byte, b'\n' | b'\r')).count() as u64;
    let recordings = match read_bytes(bytes, "mangled", options) {
        Ok(recordings) => recordings,
        Err(error) => {
            assert!(error.to_string().starts_with("mangled"), "{error}");
            return;
        }
    };
    for recording in recordings {
        let history = match recording.history {
            Ok(history) => history,
            Err(error) => {
                assert!(error.line <= lines || packed || !plain, "{error}");
                assert!(error.to_string().starts_with("mangled:"), "{error}");
                assert!(!error.to_string().contains('\n'), "{error}");
                continue;
            }
        };
        for format in [Format::Native, Format::Notation, Format::JepsenEdn] {
            let mut text = Vec::new();
            if write(&history, format, &mut text).is_err() {
                continue;
            }
            let shown = || String::from_utf8_lossy(&text).into_owned();
            let back = read_bytes(&text, "back", &ReadOptions::new().format(format)).expect("a format");
            let last = back.into_iter().next_back().expect("a history").history;
            let last = last.unwrap_or_else(|error| panic!("{error}\n{}", shown()));
            assert_eq!(last.len(), history.len(), "{}", shown());
        }
    }
}

/// Any input can be read line by line as a stream of events.
pub(crate) fn follows(bytes: &[u8]) {
    let options = ReadOptions::new();
    let mut follower = Follower::new("mangled", &options, None).in_order();
    let mut passing = false;
    for line in bytes.split(|&byte| byte == b'\n') {
        let mut read = Some(if passing { follower.pass(line, true) } else { follower.line(line, true) });
        while let Some(found) = read {
            passing = match found {
                Ok(Followed::History) => follower.begin().is_err(),
                Ok(_) => passing,
                Err(_) => true,
            };
            read = follower.due(false, passing);
        }
    }
    while follower.due(true, passing).is_some() {}
    assert!(follower.line_number() <= bytes.len() as u64 + 1);
}
