//! Objects with many clients, repeated values and timeouts. Their work must stay in proportion to their
//! length.

use super::super::{Generate, Values, generate};
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::limits::Allowance;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_tiers::{by_tier, cases};

#[test]
fn timeouts_do_not_pile_up() {
    let operations = by_tier(4_000, 20_000);
    for spec in [SpecKind::Register, SpecKind::Queue, SpecKind::PriorityQueue, SpecKind::Bag] {
        for seed in 0..cases(2_u64, 6) {
            let options = Generate {
                operations,
                processes: 100,
                values: Values::Few([40, 5, 15, 90][seed as usize % 4]),
                info: 0.02,
                cas: if spec == SpecKind::Register { 0.3 } else { 0.0 },
                mismatches: spec == SpecKind::Register,
                seed,
                ..Generate::new(spec)
            };
            let history = generate(&options).expect("a history").history;

            let allowance = Allowance::new(operations as i64).alone();
            let judgement = allowance.during(|| check(&history, Model::Linearizable, &Options::default()));
            let Decision::Consistent(witness) = judgement.expect("it fits").verdict else {
                panic!("no order for {options:?}");
            };
            let certificate = Certificate::Witness(witness);
            let verified =
                verify(&history, Model::Linearizable, spec, &certificate, &VerifyOptions::default());
            assert_eq!(verified, Ok(Verification::Verified), "{options:?}");
        }
    }
}
