//! The page of one history that this program has not checked: a failure of a Rust test, or a history to look at.

use super::cause::cause;
use super::{clients, clip, document, overview, section};
use crate::notation::count;
use maud::html;
use tribunal_explain::{Explanation, Overview};
use tribunal_history::history::History;

/// The page. A violation comes with the name of its model.
pub fn page(name: &str, history: &History, violation: Option<(&str, &Explanation)>) -> String {
    let name = clip(name);
    let (colour, verdict) = violation.map_or_else(
        || ("none", "not checked".into()),
        |(model, _)| ("bad", format!("violated: {}", clip(model))),
    );

    let explanation = violation.map(|violation| violation.1);
    let cause = explanation.map(|explanation| cause(explanation, history));
    let near = Overview::around(history, explanation.map_or(&[], |explanation| &explanation.operations));

    let article = html! {
        article #h0 aria-label=(name) {
            header .history {
                h1 { (name) " " span class={ "word " (colour) } { (verdict) } }
                p .facts { span { (count(history.len(), "operation")) } " " span { (count(history.process_count(), "process")) } }
            }
            @if let Some(cause) = &cause { section .violation aria-label="The violation" { (section::violation(cause, history)) } }
            (clients::draw(explanation.as_slice(), None, history, &near))
            (overview::draw(history, cause.as_ref()))
        }
    };
    document(&format!("{name}: {verdict}"), &article)
}
