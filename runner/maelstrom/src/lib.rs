//! Runs programs that speak Maelstrom's protocol on a simulated network, and records the history. It has no stable API.
//!
//! | part | knows |
//! | --- | --- |
//! | `network` | the nodes' processes, the services, latency, and which links are cut |
//! | `clients` | which requests a workload makes, and what their replies mean |
//! | `nemesis` | when to cut which links |
//! | `phases` | the order of a test. One thread drives the three parts above; only the nodes' pipes have threads of their own |
//! | `requirements` | what a test must show besides a consistent history |
//!
//! Processes, the recorder, the operations on registers and the live status are those of [`tribunal_runner`].

mod clients;
mod nemesis;
mod network;
mod phases;
mod requirements;
mod settings;
mod store;
mod summary;
mod topology;

pub use network::journal::{Entry, Focus, around};
pub use network::message::check_names;
pub use phases::{Event, run};
pub use requirements::{Gates, Requirement, RequirementStatus};
pub use settings::{Distribution, Logging, Settings, Workload};
pub use store::Store;
pub use summary::{Call, Ending, Mistake, Partition, QUANTILES, Summary, Traffic};
pub use topology::Topology;

use std::time::Duration;

/// A duration on the clock of a test, which counts nanoseconds. Sums of a few never overflow.
fn nanos(duration: Duration) -> i64 {
    duration.as_nanos().min(1 << 56) as i64
}

/// The beginning of a text, at most `bytes` long.
fn head(text: &str, bytes: usize) -> &str {
    let end = (0..=bytes.min(text.len())).rfind(|&end| text.is_char_boundary(end));
    &text[..end.unwrap_or(0)]
}

/// Something that a node wrote, short enough for a message.
fn excerpt(text: &str) -> String {
    let shown = head(text, 200);
    format!("{shown}{}", if shown.len() < text.len() { "..." } else { "" })
}
