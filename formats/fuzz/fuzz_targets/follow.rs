//! Any input can be read line by line as a stream of events.
#![no_main]

#[path = "../../tests/it/mangled/property.rs"]
mod property;

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| property::follows(bytes));
