//! Operations of different levels: the engine against the definition, and small examples.

use crate::engine::Options;
use crate::engine::tests::small::check;
use crate::evidence::Certificate;
use crate::history::{History, OpId, OperationLevel};
use crate::model::Model;
use crate::naive::{NaiveOptions, judge};
use crate::shrink::{ShrinkOptions, shrink};
use crate::spec::SpecKind;
use crate::testing::{Registers, history, of_kind, registers};
use crate::verdict::Decision;
use proptest::prelude::*;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

/// Assigns levels to the operations of a history. Operations that change something are mostly strong.
fn with_levels(history: History, levels: &[u8]) -> History {
    let level = |op: OpId| {
        let number = levels.get(op.index()).copied().unwrap_or(0);
        let level = OperationLevel::ALL[usize::from(number) % OperationLevel::ALL.len()];
        let is_strong = !history.finds_out(op) && number < 200;
        (op, if is_strong { OperationLevel::Linearizable } else { level })
    };
    let levels: Vec<_> = history.ops().map(level).collect();
    history.with_levels(levels)
}

fn levels() -> impl Strategy<Value = Vec<u8>> {
    prop::collection::vec(any::<u8>(), 10)
}

/// The engine agrees with the definition, and its evidence is right.
fn agree(history: &History, kind: SpecKind) -> Result<(), TestCaseError> {
    let model = Model::Linearizable;
    let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
    let expected = judge(history, model, &options).expect("it fits").is_consistent();
    let options = Options { spec: Some(kind), ..Options::default() };
    let certificate = match check(history, model, &options).expect("it fits").verdict {
        Decision::Consistent(witness) => Certificate::Witness(witness),
        Decision::Violated(refutation) => Certificate::Refutation(refutation),
        Decision::Unknown(unknown) => return Err(TestCaseError::fail(format!("{unknown:?}"))),
    };
    let found = matches!(certificate, Certificate::Witness(_));
    prop_assert_eq!(found, expected, "{}: {:?}", kind, certificate);
    let verified = verify(history, model, kind, &certificate, &VerifyOptions::default());
    prop_assert_eq!(verified, Ok(Verification::Verified), "{}: {:?}", kind, certificate);
    if let Certificate::Refutation(refutation) = &certificate {
        let options = ShrinkOptions { check: options, ..ShrinkOptions::default() };
        let shrunk = shrink(history, model, kind, refutation, &options);
        let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
        let part = judge(&shrunk.history, model, &options).expect("it fits").is_consistent();
        prop_assert!(!part, "{:?} is violated by itself", shrunk.operations);
    }
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(cases(60, 300)) })]

    #[test]
    fn registers_agree_with_the_definition(
        history in registers(Registers { operations: 7, timed: Some(true), ..Registers::default() }),
        unique in registers(Registers { operations: 8, values: 30, timed: Some(true), ..Registers::default() }),
        levels in levels(),
    ) {
        agree(&with_levels(history, &levels), SpecKind::Register)?;
        agree(&with_levels(unique, &levels), SpecKind::Register)?;
    }

    #[test]
    fn other_types_agree_with_the_definition(
        (kind, history) in prop::sample::select(vec![
            SpecKind::Counter, SpecKind::Set, SpecKind::Queue, SpecKind::MultiRegister, SpecKind::AppendList,
        ]).prop_flat_map(|kind| (Just(kind), of_kind(kind, 7, Some(true)))),
        levels in levels(),
    ) {
        agree(&with_levels(history, &levels), kind)?;
    }
}

/// What one reader may see after two writes, for each level.
#[test]
fn each_level_by_itself() {
    use OperationLevel::{Eventual, Linearizable, MonotonicReads, Sequential};
    let judged = |text: &str, level: OperationLevel| {
        let history = history(text);
        let reads: Vec<_> = history.ops().filter(|&op| history.finds_out(op)).map(|op| (op, level)).collect();
        let judged = check(&history.with_levels(reads), Model::Linearizable, &Options::default());
        matches!(judged.expect("it fits").verdict, Decision::Consistent(_))
    };
    for (text, weakest) in [
        // Up to date.
        ("A: W(x)1@0-1 W(x)2@2-3\nB: R(x)2@4-5", Linearizable),
        // Stale, but never older than its own earlier read.
        ("A: W(x)1@0-1 W(x)2@2-3\nB: R(x)1@4-5 R(x)2@6-7", Sequential),
        // Older than its own write.
        ("A: W(x)1@0-1\nB: W(x)2@2-3 R(x)1@4-5", MonotonicReads),
        // Older than what it had read.
        ("A: W(x)1@0-1 W(x)2@2-3\nB: R(x)2@4-5 R(x)1@6-7", Eventual),
    ] {
        for &level in OperationLevel::ALL {
            assert_eq!(judged(text, level), level >= weakest, "{level}: {text}");
        }
    }
    assert!(!judged("A: W(x)1@4-5\nB: R(x)1@0-1", Eventual), "nobody sees what had not begun");
}
