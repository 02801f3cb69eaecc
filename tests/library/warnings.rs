//! Named warnings, and the policy that denies or allows them.

use crate::checks::inputs;
use tribunal::report::{Note, ProblemKind, WarningKind};
use tribunal::spec::{Registers, RegistersOp, RegistersRet};
use tribunal::{Check, Log, Model, Report};

#[test]
fn a_warning_of_a_file_can_be_denied_and_allowed() {
    for (kind, name) in [
        (WarningKind::Untested, "untested"),
        (WarningKind::NoOverlap, "no-overlap"),
        (WarningKind::UnreadWrites, "unread-writes"),
    ] {
        let history = inputs().join(format!("warnings/{name}.csv"));
        assert_name(kind, name);
        assert_policy(kind, &|check| check.file(&history));
    }
}

#[test]
fn the_warnings_that_only_the_library_gives_have_names() {
    assert_name(WarningKind::SpecDeclaration, "spec-declaration");
    assert_name(WarningKind::OpenCalls, "open-calls");
}

#[test]
fn the_names_of_merged_warnings_still_parse() {
    for (name, kind) in [
        ("absent-results", WarningKind::Assumption),
        ("assumed-time-unit", WarningKind::Assumption),
        ("long-clock-error", WarningKind::Untested),
    ] {
        assert_eq!(name.parse(), Ok(kind));
    }
}

#[test]
fn a_violation_outweighs_a_denied_warning() {
    let violated = Check::new(Model::Linearizable).deny_warnings().file(inputs().join("histories/stale.csv"));
    assert_eq!(violated.exit_code(), 1);
}

fn assert_name(kind: WarningKind, name: &str) {
    assert_eq!(kind.name(), name);
    assert_eq!(kind.to_string(), name);
    assert_eq!(name.parse(), Ok(kind));
}

fn warning_kinds(report: &Report) -> Vec<WarningKind> {
    report.results().flat_map(|result| result.notes()).filter_map(Note::warning_kind).collect()
}

/// A warning fails a check if it is a doubt or denied, and not allowed. The report has it in any case.
fn assert_policy(kind: WarningKind, run: &dyn Fn(Check) -> Report) {
    let plain = || Check::new(Model::Linearizable);

    // The history may have other warnings too.
    let mut others = warning_kinds(&run(plain()));
    others.retain(|other| *other != kind);
    let allowing_others = || others.iter().copied().fold(plain(), Check::allow);
    let denying = || allowing_others().deny_warnings();

    for (check, is_denied) in [
        (allowing_others(), matches!(kind, WarningKind::Untested | WarningKind::OpenCalls)),
        (allowing_others().allow(kind), false),
        (denying(), true),
        (denying().allow(WarningKind::Excerpt), true),
        (denying().allow(kind), false),
    ] {
        let report = run(check);
        assert_eq!(report.exit_code(), if is_denied { 4 } else { 0 }, "{kind}: {report}");
        assert!(warning_kinds(&report).contains(&kind), "{kind}: {report}");

        let mut problems = report.results().flat_map(|result| result.problems());
        assert_eq!(problems.any(|problem| problem.kind == ProblemKind::DeniedWarning), is_denied, "{kind}");
    }
}

#[test]
fn open_calls_can_be_denied_and_allowed() {
    let mut log = Log::<Registers<String, u32>>::new();
    let write = log.invoke("ann", RegistersOp::write("x", 1), 0);
    log.ok(write, RegistersRet::Written, 5);
    let read = log.invoke("bob", RegistersOp::read("x"), 10);
    log.invoke("ann", RegistersOp::read("x"), 12);
    log.ok(read, RegistersRet::read(1), 15);

    let calls = log.finish();
    assert_policy(WarningKind::OpenCalls, &|check| check.calls(&calls, &Registers::new()));
}
