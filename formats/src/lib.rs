//! History formats of tribunal: bytes to [histories](tribunal_history::history::History) and back.
//!
//! Each format has a module in `history/`, and [`Format`] lists them. A file or a stream may hold many histories, so reading
//! passes each one to a sink as a [`Recording`] as soon as it is complete. A malformed history is a recording too (its `history`
//! is an error), and the histories after it are still read. Memory is bounded by the history being read, not by the file. `gzip`
//! and `zstd` are decompressed on the way, whatever the file is called.
//!
//! # Examples
//! ```
//! use tribunal_formats::{ReadOptions, read_bytes};
//!
//! let text = br#"{"process":0,"f":"write","value":1,"start":1,"end":2}
//! {"process":1,"f":"read","value":1,"start":3,"end":4}
//! "#;
//! let recordings = read_bytes(text, "a.jsonl", &ReadOptions::default())?;
//! let history = recordings[0].history.as_ref().unwrap();
//! assert_eq!(history.len(), 2);
//! # Ok::<(), tribunal_formats::FormatError>(())
//! ```
#![expect(missing_docs, reason = "the crate is internal")]

pub mod certificate;
pub mod columnar;
mod detect;
mod edn;
mod error;
mod event;
mod format;
mod glance;
mod header;
mod history;
mod input;
mod inspection;
mod json;
mod language;
mod lines;
mod mapping;
mod mapping_file;
mod names;
mod notes;
#[cfg(feature = "quorum")]
pub mod quorum_config;
mod quote;
mod read;
mod record;
mod recording;
mod scan;
mod survey;
mod trial;
mod value;
mod write;

use history::{
    etcd_log, etcd_report, jepsen, kv, logs, native, objects, porcupine, protocol, schedule, sheet, table,
};
use history::{of_run, research, sections, unused};
use language::{
    absent, assumption, clock, identifiers, keyed, ledger, meaning, numerals, order, roles, stamps,
    templates, usage, words,
};

pub use absent::AbsentCount;
pub use error::{ErrorKind, FormatError, WriteError};
pub use format::{EventOrder, Format, NilRead, ReadOptions};
pub use history::notation;
pub use history::protocol::govector_files;
pub use input::{TextStream, decode_text, decompressed, read_text};

pub use assumption::{Alternative, Assumption, AssumptionKind};
pub use inspection::Inspection;
pub use lines::{Ids, Lines};
pub use mapping::Mapping;
pub use names::returns_value;
pub use native::{Followed, Follower, Transcript, columns, native_order};
pub use read::{
    Join, RecordingSink, Reread, inspect, inspect_file, inspect_unknown, is_report, read_bytes, read_file,
    read_path, read_slice, read_stream,
};
pub use recording::Recording;
pub use survey::{ReadAs, Shape, Term};
pub use value::parse_value;
pub use write::{dropped_fields, write};
