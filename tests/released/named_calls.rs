//! Saved calls of clients that have names: the sessions of a `Recorder`, and the clients of a `Log`. Both came with 40b8b5e0.

use crate::calls::{Files, Store};
use std::path::Path;
use std::sync::atomic::{AtomicI64, Ordering};
use tribunal::spec::{RegistersOp, RegistersRet};
use tribunal::{Calls, Check, Log, Model, Outcome, Recorder};

pub(crate) fn hold(files: Files<'_>) {
    let (Files::Write(folder) | Files::Read(folder)) = files;
    let sessions_file = folder.join("sessions.jsonl");
    let streamed_file = folder.join("sessions-streamed.jsonl");
    let log_file = folder.join("log.jsonl");

    let sessions = stale_after_a_timeout(&Recorder::new(ticking_clock()));
    let logged = stale_within_a_tick();

    if let Files::Write(_) = files {
        sessions.save(&sessions_file).expect("a file");
        stale_after_a_timeout(&Recorder::streaming(ticking_clock(), &streamed_file).expect("a file"));
        logged.save(&log_file).expect("a file");
    }

    compare(&sessions_file, &sessions, Model::READ_YOUR_WRITES);
    compare(&streamed_file, &sessions, Model::READ_YOUR_WRITES);
    compare(&log_file, &logged, Model::Linearizable);
}

/// It never repeats a time, so the files do not depend on how a recorder breaks ties.
fn ticking_clock() -> impl Fn() -> i64 {
    let time = AtomicI64::new(0);
    move || time.fetch_add(10, Ordering::Relaxed)
}

fn compare(file: &Path, recorded: &Calls<Store>, violated: Model) {
    let opened = Calls::<Store>::open(file).expect("it opens");
    assert_eq!(lines(&opened), lines(recorded), "{}", file.display());

    let report = Check::new(violated).calls(&opened, &Store::new());
    assert_eq!(report.exit_code(), 1, "{}", file.display());
}

/// What a file holds of each call. It has the name of a client in place of its number.
fn lines(calls: &Calls<Store>) -> Vec<String> {
    let lines = calls.iter().map(|call| {
        let name = calls.name(call.process).expect("a name");
        let end = (call.outcome != Outcome::Info).then_some(call.end);
        format!("{:?}", (name, &call.op, &call.ret, call.outcome, call.start, end))
    });
    lines.collect()
}

/// A violation only if the file keeps the session across its timeout.
fn stale_after_a_timeout(recorder: &Recorder<Store>) -> Calls<Store> {
    let (mut ann, mut bob) = (recorder.session("ann"), recorder.session("bob"));
    ann.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
    bob.invoke(RegistersOp::read("x")).ok(RegistersRet::read(1));

    ann.invoke(RegistersOp::read("y")).unknown();
    ann.invoke(RegistersOp::read("x")).ok(RegistersRet::read(None));

    recorder.finish()
}

/// A violation only if the file keeps the order of events with equal times.
fn stale_within_a_tick() -> Calls<Store> {
    let mut log = Log::<Store>::new();
    let refused = log.invoke("ann", RegistersOp::write("y", 2), 1);
    let timed_out = log.invoke("bob", RegistersOp::write("y", 3), 2);
    log.fail(refused, 3);
    log.unknown(timed_out, 4);

    let write = log.invoke("ann", RegistersOp::write("x", 1), 7);
    log.ok(write, RegistersRet::Written, 7);
    let read = log.invoke("bob", RegistersOp::read("x"), 7);
    log.ok(read, RegistersRet::read(None), 7);

    log.finish()
}
