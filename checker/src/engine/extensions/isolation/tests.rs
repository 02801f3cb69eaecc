//! On transactions of registers the levels agree with the views of everything, which other code decides.

use super::judge_within;
use super::strategy::{BUDGETS, Budgets};
use crate::engine::{Options, check};
use crate::evidence::Certificate;
use crate::history::{Function, History, HistoryBuilder, Micro, Operation, Outcome};
use crate::isolation::Level;
use crate::limits::{Meter, Procedures};
use crate::model::Model;
use crate::spec::SpecKind;
use crate::testing::{history, of_kind};
use crate::verdict::Decision;
use proptest::prelude::*;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

fn level(name: &str) -> Model {
    Model::Isolation(Level::from_name(name).expect("a level"))
}

/// The complete searches get no early turn, in which they would decide small histories before any other procedure runs.
const SEARCH_LAST: Budgets = Budgets {
    short_turn: 0,
    short_turn_each: 0,
    serial_order: 0,
    serial_order_if_long: 0,
    short: 0,
    ..BUDGETS
};

/// Whether a model holds. For a level, that must not depend on the budgets.
fn holds(history: &History, model: Model) -> bool {
    let spec = SpecKind::MultiRegister;
    let options = Options { spec: Some(spec), ..Options::default() };
    let holds = is_consistent(history, model, spec, check(history, model, &options).unwrap().verdict);

    if let Model::Isolation(level) = model {
        let judgement =
            judge_within(history, model, level, spec, None, &Meter::unlimited(), &SEARCH_LAST).unwrap();
        assert_eq!(is_consistent(history, model, spec, judgement.verdict), holds, "{model}");
    }
    holds
}

/// The evidence of the verdict must be verified.
fn is_consistent(history: &History, model: Model, spec: SpecKind, verdict: Decision) -> bool {
    let (holds, certificate) = match verdict {
        Decision::Consistent(witness) => (true, Certificate::Witness(witness)),
        Decision::Violated(refutation) => (false, Certificate::Refutation(refutation)),
        Decision::Unknown(unknown) => panic!("{model}: {unknown:?}"),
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

/// Twenty banks of two accounts. In every fifth, the last read finds the balances that `stale` names, long after the transfers.
fn banks(stale: [i64; 2]) -> History {
    let mut builder = HistoryBuilder::new();
    let zero = builder.int(0);
    builder.set_initial(zero);

    for moment in 0..200 {
        let (bank, step) = (moment / 10, moment % 10);
        let (function, values, process) = match step {
            9 if bank % 5 == 0 => (Function::Read, stale, 10 + bank),
            _ if step % 2 == 1 => (Function::Read, [-(step + 1) / 2, (step + 1) / 2], moment % 3),
            _ => (Function::Inc, [-1, 1], moment % 3),
        };
        let micros = [0, 1].map(|account| {
            Micro::new(function, builder.key_text(&format!("{bank}/{account}")), builder.int(values[account]))
        });
        let operation = Operation::new(builder.process_int(process), Function::Txn, &micros);
        builder.push(&Operation { start: Some(2 * moment), end: Some(2 * moment + 1), ..operation }).unwrap();
    }
    builder.finish().unwrap()
}

#[test]
fn banks_that_are_not_linearizable_are_checked_alone() {
    for (stale, name, expected) in [
        ([-2, 2], "strong-session-serializable", true),
        ([-2, 2], "strict-serializable", false),
        ([-2, 3], "read-committed", true),
        ([-2, 3], "serializable", false),
    ] {
        let procedures = Procedures::without(Vec::new());
        assert_eq!(procedures.during(|| holds(&banks(stale), level(name))), expected, "{name}");
        assert!(
            procedures.asked().iter().any(|asked| asked.name == "subset-search" && asked.answers > 0),
            "{name}"
        );
    }
}
