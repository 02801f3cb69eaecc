//! Passes options to the linker of the program.

use std::env;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");

    let is = |variable: &str, value: &str| env::var(variable).is_ok_and(|found| found == value);

    // At a fixed address, the loader has no relocations to apply. They would take longer than the check of a
    // small history.
    if is("TARGET", "x86_64-unknown-linux-gnu") && !is_static() {
        println!("cargo::rustc-link-arg-bins=-no-pie");
    }

    // The main thread gets the stack that it has on Linux, where deeply nested input is tested. MSVC's default is 1 MiB.
    if is("CARGO_CFG_TARGET_OS", "windows") {
        let option = if is("CARGO_CFG_TARGET_ENV", "msvc") { "/STACK:" } else { "-Wl,--stack," };
        println!("cargo::rustc-link-arg-bins={option}{}", 8 << 20);
    }
}

/// A static program is linked with other start-up code.
fn is_static() -> bool {
    env::var("CARGO_CFG_TARGET_FEATURE").is_ok_and(|features| features.contains("crt-static"))
}
