//! Calls that a test harness has saved. `add` compiles this file against a release, which writes them; today's library must read the
//! same calls from those files.
//!
//! So this file keeps to the API of the oldest release, and the other `*_calls.rs` have the rest.

use serde::{Deserialize, Serialize};
use std::path::Path;
use tribunal::record::{Call, SavedSpec};
use tribunal::spec::{Plain, Registers, RegistersOp, RegistersRet};
use tribunal::testing::{Limits, check};
use tribunal::{Calls, Model, Outcome, Recorder};
use tribunal_checker::verdict::Decision;

/// What is done with the files in a folder.
#[derive(Clone, Copy)]
pub(crate) enum Files<'a> {
    #[cfg_attr(test, expect(dead_code, reason = "`add` writes"))]
    Write(&'a Path),
    Read(&'a Path),
}

impl Files<'_> {
    /// Saves a run, or compares its files with it. Each run violates its model. Returns what was read.
    pub(crate) fn hold<S: SavedSpec + 'static>(
        self,
        name: &str,
        spec: &S,
        model: &str,
        run: fn(&Recorder<S>),
    ) -> Vec<Calls<S>> {
        let (Self::Write(folder) | Self::Read(folder)) = self;
        let saved = folder.join(format!("{name}.jsonl"));
        let streamed = folder.join(format!("{name}-streamed.jsonl"));

        // With this clock, every release counts events, so their times can be compared.
        let recorder = match self {
            Self::Write(_) => Recorder::streaming(|| 0, &streamed).expect("a file"),
            Self::Read(_) => Recorder::new(|| 0),
        };
        run(&recorder);
        let calls = recorder.finish();
        if let Self::Write(_) = self {
            calls.save(&saved).expect("a file");
            return Vec::new();
        }

        let mut read = Vec::new();
        for file in [saved, streamed] {
            let opened = Calls::<S>::open(&file).expect("it opens");
            assert_eq!(lines(&opened), lines(&calls), "{}", file.display());
            assert_eq!(opened.annotations(), calls.annotations(), "{}", file.display());

            let verdict = check(&opened, spec, Model::from_name(model).expect("a model"), &Limits::default());
            assert!(matches!(verdict, Ok(Decision::Violated(_))), "{}", file.display());
            read.push(opened);
        }
        read
    }
}

/// What a file holds of each call. A call of unknown outcome has no end there, and a transaction has only the steps of its result.
fn lines<S: SavedSpec>(calls: &Calls<S>) -> Vec<String> {
    let line = |call: &Call<S::Op, S::Ret>| {
        let end = (call.outcome != Outcome::Info).then_some(call.end);
        let op = (!std::any::type_name::<S>().contains("Transactions")).then_some(&call.op);
        format!("{:?}", (call.process, op, &call.ret, call.outcome, call.start, end))
    };
    calls.iter().map(line).collect()
}

pub(crate) type Store = Registers<String, u32>;

fn stale_read(recorder: &Recorder<Store>) {
    let (mut one, mut two) = (recorder.client(), recorder.client());
    let start = recorder.now();
    one.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);

    let write = one.invoke(RegistersOp::write("x", 2));
    two.invoke(RegistersOp::write("y", 3)).fail();
    write.ok(RegistersRet::Written);
    recorder.annotate("partition", start..recorder.now());

    two.invoke(RegistersOp::read("x")).ok(RegistersRet::read(1));
    one.invoke(RegistersOp::write("y", 4)).unknown();
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
enum Op {
    Push(u32),
    Pop,
}

type Stack = Plain<Vec<u32>, Op, Option<u32>>;

fn stack() -> Stack {
    Stack::new(Vec::new(), |stack, op| match op {
        Op::Push(value) => {
            stack.push(*value);
            None
        }
        Op::Pop => stack.pop(),
    })
}

fn popped_twice(recorder: &Recorder<Stack>) {
    let (mut one, mut two) = (recorder.client(), recorder.client());
    one.invoke(Op::Push(3)).ok(None);

    let (first, second) = (one.invoke(Op::Pop), two.invoke(Op::Pop));
    first.ok(Some(3));
    second.ok(Some(3));
}

/// The runs that every release can record.
pub(crate) fn hold(files: Files<'_>) {
    files.hold("registers", &Store::new(), "linearizable", stale_read);
    files.hold("own-type", &stack(), "linearizable", popped_twice);
}
