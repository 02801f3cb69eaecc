//! Both registers under many schedules, always the same ones.

use shuttle::scheduler::RandomScheduler;
use shuttle::{Config, Runner, thread};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use tribunal::record::Calls;
use tribunal::report::WarningKind;
use tribunal::spec::{Registers, RegistersOp, RegistersRet};
use tribunal::{Check, Model, Recorder};
use tribunal_example_shuttle::{Register, Swap};

type Store = Registers<String, u64>;

fn run(swap: Swap) -> Calls<Store> {
    // Time is the number of steps that the scheduler has made.
    let recorder = Recorder::<Store>::new(|| shuttle::current::context_switches() as i64);
    let register = Arc::new(Register::new(swap));
    let threads: Vec<_> = (1..=3)
        .map(|new| {
            let (mut client, register) = (recorder.client(), Arc::clone(&register));
            thread::spawn(move || {
                let old = client.record(RegistersOp::read("x"), || RegistersRet::read(register.read()));
                let RegistersRet::Read { value: old } = old else { unreachable!("a read reads") };
                client.record(RegistersOp::cas("x", old, new), || {
                    let ok = register.compare_and_set(old, new);
                    RegistersRet::Cas { ok }
                });
                client.record(RegistersOp::read("x"), || RegistersRet::read(register.read()));
            })
        })
        .collect();
    threads.into_iter().for_each(|thread| thread.join().expect("no panics"));
    recorder.finish()
}

fn under_schedules(schedules: usize, swap: Swap) {
    let runner = Runner::new(RandomScheduler::new_from_seed(7, schedules), Config::default());
    runner.run(move || {
        // Some schedules run one thread after the other. Such a run proves little by itself.
        let check = Check::new(Model::Linearizable).require_ops(9).allow(WarningKind::NoOverlap);
        check.calls(&run(swap), &Store::new()).assert_ok();
    });
}

#[test]
fn one_critical_section_is_linearizable() {
    under_schedules(300, Swap::Atomic);
}

#[test]
fn two_critical_sections_are_not() {
    let failed = catch_unwind(AssertUnwindSafe(|| under_schedules(300, Swap::InTwoSteps)));
    let message = failed.expect_err("the bug is found");
    let message = message.downcast_ref::<String>().expect("a message");
    assert!(message.contains("linearizable: VIOLATED"), "{message}");
}
