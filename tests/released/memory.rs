//! The spec `Memory`, which came with c46b4817: its saved calls, and what the models of locks say of them.

use crate::calls::Files;
use tribunal::report::WarningKind;
use tribunal::spec::{Memory, MemoryOp, MemoryRet};
use tribunal::{Calls, Check, Model, Recorder};

type Shared = Memory<String, u32>;

pub(crate) fn hold(files: Files<'_>) {
    let recorder = Recorder::default();
    missed_write(&recorder);
    assert_answers(&recorder.finish());

    for opened in files.hold("memory", &Shared::new(), "release", missed_write) {
        assert_answers(&opened);
    }
}

/// Under a shared lock, the second client sees the write of `x`, and misses that of `y`.
fn missed_write(recorder: &Recorder<Shared>) {
    let mut writer = recorder.client();
    writer.invoke(MemoryOp::acquire("table")).ok(MemoryRet::Done);
    writer.invoke(MemoryOp::write("x", 1)).ok(MemoryRet::Done);
    writer.invoke(MemoryOp::write("y", 2)).ok(MemoryRet::Done);
    writer.invoke(MemoryOp::write("z", None)).ok(MemoryRet::Done);
    writer.invoke(MemoryOp::release("table")).ok(MemoryRet::Done);

    let mut reader = recorder.client();
    reader.invoke(MemoryOp::acquire("table")).fail();
    reader.invoke(MemoryOp::acquire_shared("table")).ok(MemoryRet::Done);
    reader.invoke(MemoryOp::read("x")).ok(MemoryRet::read(1));
    reader.invoke(MemoryOp::read("y")).ok(MemoryRet::read(None));
    reader.invoke(MemoryOp::release("table")).ok(MemoryRet::Done);
}

fn assert_answers(calls: &Calls<Shared>) {
    for (check, code) in [
        (Check::new(Model::Release), 1),
        (Check::new(Model::Entry).guards([("x", "table"), ("y", "table")]), 1),
        (Check::new(Model::Entry).guards([("x", "table")]), 4),
        (Check::new(Model::Entry).guards([("x", "table")]).allow(WarningKind::UncheckedLocks), 0),
        (Check::new(Model::Sequential).allow(WarningKind::Untested), 0),
    ] {
        let report = check.calls(calls, &Shared::new());
        assert_eq!(report.exit_code(), code, "{report}");
    }
}
