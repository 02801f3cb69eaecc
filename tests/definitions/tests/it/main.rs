//! Holds the program to the definitions.

mod agree;
mod anomalies;
mod claims_of_logs;
mod counterexamples;
mod details;
mod doors;
mod faults;
mod hard;
mod implied;
mod locks;
mod machines;
mod medium;
mod medium_logs;
mod medium_transactions;
mod procedures;
mod reductions;
mod replicated;
mod sessions;
mod shortcuts;
mod versions;
