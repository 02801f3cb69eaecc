//! Paths and holds, drawn from explanations that no prover made.

use crate::support::holds;
use tribunal::{Check, History, Model, OpId, SpecKind};
use tribunal_checker::certificate::{Edge, Why};
use tribunal_explain::{Explanation, Lane, State};
use tribunal_report::{Look, draw, svg};

const WIDE: Look = Look { color: false, unicode: true, width: 100 };

/// A figure, and an explanation in which the first of the `shown` operations is wrong.
fn explained(figure: &str, model: Model, shown: &[u32], path: &[(u32, Why, u32)]) -> (History, Explanation) {
    let report = Check::new(model).no_explain().bytes(figure);
    let history = report.results().next().and_then(|result| result.history()).expect(figure).clone();

    let mut operations: Vec<OpId> = shown.iter().copied().map(OpId).collect();
    operations.sort_unstable();
    let edge = |(from, why, to): (u32, Why, u32)| Edge { from: OpId(from), to: OpId(to), why };

    let explanation = Explanation {
        guilty: vec![OpId(shown[0])],
        orders: path.iter().cloned().map(edge).collect(),
        about: Some((model, SpecKind::Register)),
        lane: Some(Lane { name: "x".into(), held: vec![(0, State::Hidden)], lists_writes: true }),
        ..Explanation::of_operations("", operations)
    };
    (history, explanation)
}

/// The reader is on the first line, so only the path puts it second.
fn handover(lock: &str) -> (History, Explanation) {
    let figure = format!("untimed\nP1: Acq({lock}) R(x)NIL Rel({lock})\nP2: Acq({lock}) W(x)a Rel({lock})");
    explained(&figure, Model::Release, &[1, 0, 4, 5], &[(4, Why::ProgramOrder, 5), (5, Why::Sync, 0)])
}

fn examples() -> Vec<(History, Explanation)> {
    let causal = "untimed\nP1: W(x)a\nP2: R(x)a W(x)b\nP3: R(x)b R(x)a";
    let nested = "untimed\nP1: Acq(A) Acq(B) W(x)a Rel(A) Rel(B)\nP2: AcqS(B) R(x)NIL";
    let overlap = "P1: Acq(L)@[0,1] W(x)a@[4,5] Rel(L)@[8,9]\nP2: Acq(L)@[2,3] Rel(L)@[6,7]";
    let ended = "P1: Acq(L)@[0,1] Rel(L)@[2,3]\nP2: R(x)a@[4,5]";
    let crowded = "P1: W(x)a@[2,3]\nP2: W(y)b@[0,4]\nP3: R(x)a@[6,7]";
    let read = |write, read| (write, Why::ReadsFrom, read);

    vec![
        handover("L"),
        explained(causal, Model::Causal, &[4, 0, 1, 2, 3], &[read(0, 1), read(2, 3), read(0, 4)]),
        explained(nested, Model::Release, &[6, 0, 1, 2, 3, 4, 5], &[(4, Why::Sync, 5)]),
        explained("untimed\nP1: W(x)a S\nP2: S R(x)NIL", Model::Weak, &[3, 0, 1, 2], &[(1, Why::Sync, 2)]),
        explained(overlap, Model::Entry, &[3, 0], &[]),
        explained(ended, Model::Release, &[2, 0], &[]),
        explained(crowded, Model::Fifo, &[2, 0, 1], &[read(0, 2)]),
    ]
}

#[test]
fn the_terminal_shows_arrows_and_holds() {
    let diagram = |(history, explanation): &(History, Explanation)| {
        draw(history, explanation, &WIDE).join("\n") + "\n\n"
    };
    holds("paths.txt", &examples().iter().map(diagram).collect::<String>());
}

#[test]
fn a_path_fits_every_terminal() {
    for (history, explanation) in examples() {
        for width in 24..110 {
            let lines = draw(&history, &explanation, &Look { unicode: false, width, ..WIDE });
            assert!(lines.iter().all(|line| line.is_ascii() && line.len() <= width), "{width}: {lines:#?}");
        }
    }
}

#[test]
fn every_edge_between_processes_is_an_arrow() {
    for (history, explanation) in examples() {
        let edges = explanation.orders.iter().filter(|edge| edge.why != Why::ProgramOrder).count();
        assert_eq!(svg(&history, &explanation).matches("marker-end=").count(), edges);

        // The hint beside a wrong operation may have a head of its own.
        let unmarked = Explanation { guilty: Vec::new(), ..explanation };
        assert_eq!(draw(&history, &unmarked, &WIDE).concat().matches(['▼', '▲']).count(), edges);
    }
}

#[test]
fn an_acquire_stands_after_the_release_that_reaches_it() {
    let (history, explanation) = handover("L");
    assert_eq!(explanation.in_time(&history), [4, 5, 0, 1].map(OpId));
}

#[test]
fn the_page_shows_holds_with_their_open_ends_as_text() {
    let (history, explanation) = handover("\"<b>\"");
    let picture = svg(&history, &explanation);

    assert!(picture.contains(">… holds &lt;b&gt;<") && picture.contains(">holds &lt;b&gt; …<"), "{picture}");
    assert!(!picture.contains("<b>"));
}
