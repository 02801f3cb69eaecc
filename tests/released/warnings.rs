//! A program that uses the named warnings that 7ec78ab1 added to the library.
//!
//! As with `checks.rs`, `add` runs it against a release, so it keeps to that API.

use std::path::Path;
use tribunal::report::{Note, ProblemKind, WarningKind};
use tribunal::spec::{Registers, RegistersOp, RegistersRet};
use tribunal::{Check, Log, Model, Report};

/// `inputs` is the folder of that name beside this file.
pub(crate) fn hold(inputs: &Path) {
    for (kind, name) in [
        (WarningKind::Untested, "untested"),
        (WarningKind::NoOverlap, "no-overlap"),
        (WarningKind::UnreadWrites, "unread-writes"),
    ] {
        let history = inputs.join(format!("warnings/{name}.csv"));
        assert_name(kind, name);
        assert_policy(kind, &|check| check.file(&history));
    }

    // The program never gives these two, so no stored result has them.
    assert_name(WarningKind::SpecDeclaration, "spec-declaration");
    assert_name(WarningKind::OpenCalls, "open-calls");
    open_calls();

    let violated = Check::new(Model::Linearizable).deny_warnings().file(inputs.join("histories/stale.csv"));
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

/// A warning fails a check only if it is denied and not allowed. The report has it in any case.
fn assert_policy(kind: WarningKind, run: &dyn Fn(Check) -> Report) {
    let plain = || Check::new(Model::Linearizable);

    // A later release may add warnings, so all others are allowed.
    let mut others = warning_kinds(&run(plain()));
    others.retain(|other| *other != kind);
    let denying = || others.iter().copied().fold(plain().deny_warnings(), Check::allow);

    for (check, is_denied) in [
        (plain(), false),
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

fn open_calls() {
    let mut log = Log::<Registers<String, u32>>::new();
    let write = log.invoke("ann", RegistersOp::write("x", 1), 0);
    log.ok(write, RegistersRet::Written, 5);
    let read = log.invoke("bob", RegistersOp::read("x"), 10);
    log.invoke("ann", RegistersOp::read("x"), 12);
    log.ok(read, RegistersRet::read(1), 15);

    let calls = log.finish();
    assert_policy(WarningKind::OpenCalls, &|check| check.calls(&calls, &Registers::new()));
}
