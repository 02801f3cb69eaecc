//! Compares the reports of the core models with the definitions in `tests/definitions`. That crate's own tests go further, but
//! most of them call only the engine.

use tribunal::report::{Note, Verdict, WarningKind};
use tribunal::{Check, Model};
use tribunal_definitions::generate::{Random, Replicas, critical_sections, history, session};
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;
use tribunal_tiers::cases;

/// Short histories: registers with all features, a client's own writes, critical sections, and replicated collections.
fn histories(random: &mut Random) -> [String; 4] {
    [
        history(random, "register"),
        session(random),
        critical_sections(random),
        Replicas::any(random, 6).history(random),
    ]
}

fn is_about_the_test(note: &Note<'_>) -> bool {
    matches!(
        note.warning_kind(),
        Some(WarningKind::Untested | WarningKind::UncheckedLocks | WarningKind::WrongLock)
    )
}

fn assert_agrees(name: &str) {
    let check = Check::new(Model::from_name(name).expect("a model")).threads(1);
    let (mut passes, mut violations) = (0, 0);

    for text in (0..cases(40, 200)).flat_map(|seed| histories(&mut Random(seed))) {
        // Without times the program refuses this model, but the oracle does not.
        if name == "linearizable" && !text.contains("\"start\"") {
            continue;
        }

        let Some(holds) = satisfies(&History::read(&text), name) else { continue };
        let report = check.bytes(&text);
        let result = report.results().next().expect("a result");

        // Sequential consistency cannot check versions beside leases, and must say so.
        let has_unchecked_versions = name == "sequential"
            && text.contains("\"until\"")
            && result.notes().iter().any(|note| note.warning_kind() == Some(WarningKind::UnusedInput));

        match (holds, result.verdict(), report.exit_code()) {
            (true, Verdict::Consistent, 0) => passes += 1,
            (true, Verdict::Vacuous, 4) => {}
            (true, Verdict::Consistent, 4) if result.notes().iter().any(is_about_the_test) => {}
            (true, Verdict::Consistent, 4) if has_unchecked_versions => {}
            (false, Verdict::Violated, 1) => violations += 1,
            (_, _, code) => {
                panic!("by the definition, {name} is {holds}; the exit code is {code}\n{text}\n{report}")
            }
        }
    }

    assert!(passes >= 5 && violations >= 5, "only {passes} passes and {violations} violations");
}

#[test]
fn linearizable() {
    assert_agrees("linearizable");
}

#[test]
fn sequential() {
    assert_agrees("sequential");
}

#[test]
fn causal() {
    assert_agrees("causal");
}

#[test]
fn fifo() {
    assert_agrees("fifo");
}

#[test]
fn release() {
    assert_agrees("release");
}

#[test]
fn entry() {
    assert_agrees("entry");
}

#[test]
fn client_centric() {
    assert_agrees("client-centric");
}
