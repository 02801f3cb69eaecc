//! Release, entry and weak consistency on untimed logs that follow one another.

use super::agreement::{Random, show};
use crate::engine::scope::Scope;
use crate::engine::{Options, check, solver};
use crate::evidence::Certificate;
use crate::history::History;
use crate::limits::{Allowance, Meter};
use crate::model::Model;
use crate::spec::SpecKind;
use crate::testing::Draft;
use crate::verdict::Decision;
use tribunal_tiers::cases;
use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

const MODELS: [Model; 3] = [Model::Release, Model::Entry, Model::Weak];

/// Sections of two accesses, which run one at a time. So many percent of them begin with a stale value, and have no lock.
fn logs(random: &mut Random, clients: u64, sections: u64, stale: u64, unlocked: u64) -> Vec<Vec<String>> {
    let mut logs = vec![Vec::new(); clients as usize];
    let mut values = vec![0_u64; clients as usize];

    for _ in 0..sections {
        let log = &mut logs[random.below(clients) as usize];
        let key = random.below(clients) as usize;
        let is_locked = !random.chance(unlocked);
        let mut seen = values[key].saturating_sub(random.chance(stale).into());

        log.extend(is_locked.then(|| format!("Acq(Lk{key})")));
        for _ in 0..2 {
            let writes = random.chance(50);
            if writes {
                values[key] += 1;
                seen = values[key];
            }
            let value = if seen == 0 { "NIL".into() } else { seen.to_string() };
            log.push(format!("{}(k{key}){value}", if writes { 'W' } else { 'R' }));
        }
        log.extend(is_locked.then(|| format!("Rel(Lk{key})")));
    }
    logs
}

fn concatenated(logs: &[Vec<String>]) -> History {
    let mut draft = Draft::default();
    for (client, log) in logs.iter().enumerate() {
        for step in log {
            draft.step(&format!("P{client}"), step);
        }
    }
    draft.builder.finish().unwrap()
}

/// The verdict, within a number of steps that is linear in the history. A witness is verified.
fn holds(history: &History, model: Model) -> bool {
    let allowance = Allowance::new(20_000 + history.len() as i64);
    match allowance.during(|| check(history, model, &Options::default())).unwrap().verdict {
        Decision::Consistent(witness) => {
            let certificate = Certificate::Witness(witness);
            let verified =
                verify(history, model, SpecKind::Register, &certificate, &VerifyOptions::default());
            assert_eq!(verified.unwrap(), Verification::Verified, "{model}");
            true
        }
        Decision::Violated(_) => false,
        Decision::Unknown(unknown) => panic!("{model}: {unknown:?}"),
    }
}

#[test]
fn short_logs_get_the_verdict_of_the_solver() {
    let mut random = Random(7);
    for round in 0..cases::<u64>(8, 40) {
        let history = concatenated(&logs(&mut random, 3, 24, 10, 30 * (round % 2)));
        for model in MODELS {
            let (scope, meter) = (Scope::new(&history, model), &Meter::unlimited());
            let solved = solver::decide(scope, &scope.registers(meter).unwrap(), meter).unwrap();
            assert_eq!(holds(&history, model), solved.evidence.is_ok(), "{model}\n{}", show(&history));
        }
    }
}

#[test]
fn long_logs_are_decided() {
    for (seed, model) in (1..).zip(MODELS) {
        let mut logs = logs(&mut Random(seed), 16, 1_000, 0, 0);
        assert!(holds(&concatenated(&logs), model), "{model}");

        // A lost update: both sections find the initial value.
        for (log, write) in logs.iter_mut().zip(["W(z)1", "W(z)2"]) {
            log.splice(100..100, ["Acq(Lz)", "R(z)NIL", write, "Rel(Lz)"].map(String::from));
        }
        assert!(!holds(&concatenated(&logs), model), "{model}");
    }
}
