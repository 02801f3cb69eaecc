//! The engine's entry points.

mod hints;
mod limits;
#[cfg(feature = "testing")]
mod online;
mod oracle;
