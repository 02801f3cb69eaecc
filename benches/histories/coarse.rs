//! Clocks of milliseconds: most operations begin at the instant at which their client's last one ended.

/// The number of events in one tick.
const TICK: u64 = 8;

/// A history in the native format as a coarse clock would have recorded it.
pub(crate) fn coarse(history: &str) -> String {
    let mut out = String::with_capacity(history.len());
    let mut rest = history;
    while let Some(at) =
        ["\"start\":", "\"end\":"].iter().filter_map(|name| Some(rest.find(name)? + name.len())).min()
    {
        let digits = rest[at..].bytes().take_while(u8::is_ascii_digit).count();
        let time: u64 = rest[at..at + digits].parse().expect("a time");
        out.push_str(&rest[..at]);
        out.push_str(&(time / TICK).to_string());
        rest = &rest[at + digits..];
    }
    out + rest
}
