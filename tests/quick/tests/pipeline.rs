//! Every entry point and every format gives the same answer.

mod bounds;
mod conversions;
mod entry_points;
mod formats;
mod histories;
mod known;
mod options;
mod recorders;
mod shards;
