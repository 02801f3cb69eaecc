//! Passes options to the linker of the program.

use std::env;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");

    let is = |variable: &str, value: &str| env::var(variable).is_ok_and(|found| found == value);

    // The main thread gets the stack that it has on Linux, where deeply nested input is tested. MSVC's default is 1 MiB.
    if is("CARGO_CFG_TARGET_OS", "windows") {
        let option = if is("CARGO_CFG_TARGET_ENV", "msvc") { "/STACK:" } else { "-Wl,--stack," };
        println!("cargo::rustc-link-arg-bins={option}{}", 8 << 20);
    }
}
