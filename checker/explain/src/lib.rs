//! Turns a violation into an [`Explanation`]: its operations, the [`State`]s of their object, the [`Correction`] of the wrong one,
//! and the edges of a cycle. It is made once, here, from claims that a verifier has checked; the terminal, the page, JSON and
//! assertions only draw it. A pass gets a [`Justification`] in the same way, from its verified witness.
//!
//! Everything that runs a check is in [`make`], which reports do not use. Its budgets count steps and bytes, so only the user's own
//! timeout can make a message depend on the clock.
//!
//! This crate is internal, and has no stable API.
#![expect(missing_docs, reason = "the crate is internal")]

mod calls;
mod census;
mod culprit;
mod explain;
mod explanation;
mod find;
mod holds;
mod justification;
mod justify;
mod minimise;
mod missed;
pub mod notation;
mod one_step;
mod overview;
mod paths;
mod replicas;
pub mod self_check;
mod state;
mod subject;
pub mod text;
mod used_up;
mod wording;

pub use calls::{Outline, OutlinedCall, call_text, saved_explanation};
pub use explanation::{Case, Dependency, Event, Explanation, Lane, Name, Walk, correction, label, said};
pub use holds::{Hold, holds};
pub use justification::{Item, Justification, Listing};
pub use overview::{Overview, States};
pub use replicas::home;
pub use state::{Correction, State};
pub use tribunal_claims::Claim;
// Results of the engine that reports show as they are.
pub use tribunal_checker::engine::{Labelling, Lattice, Missing};

/// Makes explanations.
pub mod make {
    pub use crate::calls::{
        explain_calls, has_legal_order, in_own_words, justify_in_own_words, outline, without_ranks,
    };
    pub use crate::census::Census;
    pub use crate::explain::explain;
    pub use crate::justify::{JUSTIFIED, justify};
    pub use crate::minimise::{Numbered, Smallest, smallest};
    pub use crate::overview::{Findings, overview};
    pub use tribunal_claims::{afresh, cited, settled};
}
