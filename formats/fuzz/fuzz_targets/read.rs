//! Reading returns histories or errors, in every format. A history that was read can be written and read again.
//! `cargo fuzz run read fuzz/corpus/read tests/seeds` begins with a history of each format.
#![no_main]

#[path = "../../tests/it/mangled/property.rs"]
mod property;

use libfuzzer_sys::fuzz_target;
use tribunal_formats::Format;

fuzz_target!(|bytes: &[u8]| {
    let formats = Format::ALL.iter().copied().map(Some).chain([None]);
    formats.for_each(|format| property::holds(bytes, format));
});
