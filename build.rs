//! Links the unoptimised program at a fixed address. The loader then has no relocations to apply, and tests start it thousands of times.

use std::env;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");

    let is = |variable: &str, value: &str| env::var(variable).is_ok_and(|found| found == value);
    if is("OPT_LEVEL", "0") && is("TARGET", "x86_64-unknown-linux-gnu") && !is_static() {
        println!("cargo::rustc-link-arg-bins=-no-pie");
    }
}

/// A static program is linked with other start-up code.
fn is_static() -> bool {
    env::var("CARGO_CFG_TARGET_FEATURE").is_ok_and(|features| features.contains("crt-static"))
}
