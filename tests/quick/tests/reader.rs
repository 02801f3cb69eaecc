//! How records get their meaning, and what happens to input that has none.

mod assumptions;
mod bad_input;
mod cases;
mod completions;
mod declared;
mod folders;
mod layouts;
mod listed;
mod mapping;
mod names;
mod one_object;
mod orders;
mod porcupine_pages;
mod retries;
mod several_runs;
mod signs;
mod simulated;
mod swaps;
mod values;
mod versions;
