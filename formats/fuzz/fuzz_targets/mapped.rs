//! As `read`, for a mapping and a log with a form feed between them. The lines of the log are repeated, so that its templates are
//! learned and used.
#![no_main]

#[path = "../../tests/it/mangled/property.rs"]
mod property;

use libfuzzer_sys::fuzz_target;
use tribunal_formats::{Mapping, ReadOptions};

const COPIES: usize = 8;

fuzz_target!(|text: &str| {
    let Some((mapping, log)) = text.split_once('\u{c}') else { return };
    let Ok(mapping) = Mapping::from_toml(mapping, "mapping") else { return };
    let options = ReadOptions::new().threads(1).mapping(mapping);
    property::holds_with(log.repeat(COPIES).as_bytes(), &options);
});
