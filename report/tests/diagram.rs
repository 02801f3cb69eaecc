//! The text diagram of generated violations fits its width, and has every operation of the explanation.

use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::History;
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_corpus::{Generate, Violation, generate};
use tribunal_explain::make::{explain, smallest};
use tribunal_explain::notation::short;
use tribunal_explain::{Explanation, label};
use tribunal_report::{Look, draw};

const MODELS: [Model; 5] =
    [Model::Linearizable, Model::Sequential, Model::Causal, Model::CausalConvergent, Model::Fifo];

fn explained(
    spec: SpecKind,
    model: Model,
    violation: Violation,
    seed: u64,
) -> Option<(History, Explanation)> {
    let plan =
        Generate { operations: 40, keys: 2, violation: Some(violation), model, seed, ..Generate::new(spec) };
    let history = generate(&plan).ok()?.history;

    let options = Options { spec: Some(spec), ..Options::default() };
    let Decision::Violated(refutation) = check(&history, model, &options).ok()?.verdict else { return None };
    let part = smallest(&history, model, spec, &refutation, 0, &Limits::default());
    let explanation = explain(&history, model, spec, &refutation, &part);
    Some((history, explanation))
}

fn assert_drawn(history: &History, explanation: &Explanation, width: usize) {
    let lines = draw(history, explanation, &Look { color: false, unicode: true, width });
    assert!(lines.iter().all(|line| line.chars().count() <= width), "{width}: {lines:#?}");

    // Long operations of a list are broken at spaces.
    let diagram = lines.join(" ").split_whitespace().collect::<Vec<_>>().join(" ");
    for &op in &explanation.operations {
        let words = |longest| label(history, &explanation.operations, &explanation.names, op, longest);
        let labels =
            [words(24), words(12).replace(" = ", "="), short(history, op, 12), short(history, op, 6)];
        assert!(labels.iter().any(|label| diagram.contains(label.as_str())), "#{op} {labels:?}:\n{diagram}");
    }
}

#[test]
fn a_diagram_fits_and_has_every_operation() {
    let mut drawn = 0;
    for &violation in Violation::ALL {
        for &spec in SpecKind::ALL {
            let runs = MODELS.into_iter().flat_map(|model| [(model, 1), (model, 2)]);
            for (model, seed) in runs.step_by(tribunal_tiers::by_tier(5, 1)) {
                let Some((history, explanation)) = explained(spec, model, violation, seed) else { continue };
                for width in [40, 60, 100] {
                    assert_drawn(&history, &explanation, width);
                }
                drawn += 1;
            }
        }
    }

    assert!(drawn > 50, "{drawn}");
}
