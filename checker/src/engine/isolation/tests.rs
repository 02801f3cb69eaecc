//! On transactions of registers the levels agree with the views of everything, which other code decides.

use crate::certificate::verify::{Verification, VerifyOptions, verify};
use crate::engine::{Options, check};
use crate::evidence::Certificate;
use crate::history::{Function, History, Outcome};
use crate::isolation::Level;
use crate::model::Model;
use crate::spec::SpecKind;
use crate::testing::{history, of_kind};
use crate::verdict::Verdict;
use proptest::prelude::*;
use tribunal_tiers::cases;

fn level(name: &str) -> Model {
    Model::Isolation(Level::from_name(name).expect("a level"))
}

/// Whether a model holds; its evidence must be verified.
fn holds(history: &History, model: Model) -> bool {
    let spec = SpecKind::MultiRegister;
    let judgement = check(history, model, &Options { spec: Some(spec), ..Options::default() }).unwrap();
    let (holds, certificate) = match judgement.verdict {
        Verdict::Consistent(witness) => (true, Certificate::Witness(witness)),
        Verdict::Violated(refutation) => (false, Certificate::Refutation(refutation)),
        Verdict::Unknown(unknown) => panic!("{model}: {unknown:?}"),
    };
    if matches!(model, Model::Isolation(_)) {
        let found = verify(history, model, spec, &certificate, &VerifyOptions::default());
        assert!(
            !matches!(found, Ok(Verification::Refuted(_)) | Err(_)),
            "{model}: {found:?} {certificate:?}"
        );
    }
    holds
}

/// A cas of unknown outcome, or one that answered "mismatch", is more than a read and a write. Also, no level supports listing
/// keys.
fn plain(history: &History) -> bool {
    let cas = |op| history.function(op) == Function::Cas;
    if history.ops().any(|op| history.function(op) == Function::Keys) {
        return false;
    }
    !history
        .ops()
        .any(|op| cas(op) && (history.outcome(op) == Outcome::Info || history.answer(op) == Some(false)))
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(cases(60, 300)) })]

    #[test]
    fn one_view_is_serializability(history in of_kind(SpecKind::MultiRegister, 7, Some(true))) {
        prop_assume!(plain(&history));
        for (model, name) in [(Model::Linearizable, "strict-serializable"), (Model::Sequential, "strong-session-serializable")] {
            prop_assert_eq!(holds(&history, model), holds(&history, level(name)), "{}", name);
        }
    }
}

#[test]
fn single_operations_are_transactions() {
    let stale = history("A: W(x)1\nB: R(x)1 R(x)NIL");
    assert!(holds(&stale, level("serializable")) && !holds(&stale, level("transactional-causal")));
}
