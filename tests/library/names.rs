//! The names that the manual mentions outside its examples. The test is that this file compiles.

#![expect(unused_imports, reason = "importing a name shows that it exists")]

use tribunal::checker::Decision;
use tribunal::checker::engine::check_calls;
#[cfg(feature = "formats")]
use tribunal::formats::{Mapping, read_path};
#[cfg(feature = "quorum")]
use tribunal::quorum::{self, QuorumSystem, judge, measure};
use tribunal::record::{Call, Calls, Client, Pending};
use tribunal::report::{self, WarningKind};
use tribunal::spec::{
    BoundedQueue, Cells, Channel, Counter, Lock, Map, Memory, Plain, PriorityQueue, Queue, Registers, RwLock,
    Semaphore, SequentialSpec, Set, Stack, Transactions,
};
use tribunal::testing::{Failure, Require, Role, Scenario, Trial, Workload, check};
use tribunal::{Check, Driver, HistoryBuilder, Log, Model, Recorder, Report, Verdict, assert_consistent};

type Store = Registers<String, u32>;

#[test]
fn the_manual_names_methods_of_checks() {
    let _ = (Check::profile, Check::strict, Check::timeout, Check::memory, Check::explain, Check::history);
    let _ = (Check::spec, Check::initial, Check::clock_error, Check::sparse_versions);
    let _ = (Check::deny_warnings, Check::allow, WarningKind::NoOverlap, Report::exit_code);
    let _ = |check: Check| check.guards([("key", "lock")]);
    let _ =
        [Model::Sequential, Model::Causal, Model::Fifo, Model::Release, Model::Entry, Model::CLIENT_CENTRIC];

    #[cfg(feature = "formats")]
    {
        let _ = |check: Check| (check.file("run.jsonl"), check.bytes(""));
        let _ = |text: &str| Mapping::from_toml(text, "mapping.toml").map(|it| Check::profile().mapping(it));
    }
    #[cfg(feature = "quorum")]
    let _ = || quorum::check(5, 3, 3).map(|report| (report.is_safe(), report.judgement().checks[0].holds()));
}

#[test]
fn the_manual_names_methods_of_recorders() {
    let _ = (Calls::<Store>::new, Recorder::<Store>::crash);
    let _ = (Pending::<Store>::ok_at, Pending::<Store>::fail, Pending::<Store>::unknown);
    let _ = || Recorder::<Store>::streaming(|| 0, "calls.jsonl");
    let _ = |recorder: Recorder<Store>| recorder.watch(Store::new());
    let _ = |mut client: Client<Store>, op, ret| drop(client.record_async(op, async { ret }));
}

#[test]
fn the_manual_names_methods_of_specs() {
    type Cell = Plain<u32, u32, u32>;

    let _ = (Store::partition, Store::can_wait);
    let _ = |spec: Cell| spec.partition_by(|op| *op).reads(|_| true).waits_while(|_, _| false);
    let _ = |spec: Cell| spec.registers::<u32, u32>(0, |_, _| unreachable!());
}

#[test]
fn the_manual_names_methods_of_tests() {
    let _ = (Trial::allow, Trial::limits, Require::nothing);
    let _ = |failure: Failure| matches!(failure, Failure::Vacuous { .. });
    let _ = || Role::<u32, u32>::local(1, || (), |_| true, |(), op| op);

    let _ = (Driver::<Store>::prefill, Driver::<Store>::scenario, Driver::<Store>::hang_after);
    let _ = || Driver::with_operations(Store::new(), []).only(|_| true).once(|_| true);
    let _ = |driver: Driver<Store>| driver.run_async(|| (), async |(), _| unreachable!());

    #[cfg(feature = "proptest")]
    let _ = |op| Driver::with_strategy(Store::new(), proptest::strategy::Just(op));
    #[cfg(feature = "shuttle")]
    let _ = |driver: Driver<Store>| driver.run_with_shuttle(|| (), |(), _| unreachable!());
}
