//! The constructors of [`Driver`] with a fixed seed. Tests use these, so that every run tries the same scenarios. `TRIBUNAL_SEED`
//! tries others.

use proptest::strategy::Strategy;
use tribunal::Driver;
use tribunal::spec::SequentialSpec;
use tribunal::testing::Workload;

const SEED: u64 = 1;

pub(super) fn driver<S: Workload<Op: 'static> + 'static>(spec: S) -> Driver<S> {
    Driver::new(spec).seed(SEED)
}

pub(super) fn with_operations<S: SequentialSpec<Op: 'static, Ret: 'static>>(
    spec: S,
    operations: impl IntoIterator<Item = S::Op>,
) -> Driver<S> {
    Driver::with_operations(spec, operations).seed(SEED)
}

pub(super) fn with_strategy<S: SequentialSpec<Op: 'static, Ret: 'static>>(
    spec: S,
    strategy: impl Strategy<Value = S::Op> + 'static,
) -> Driver<S> {
    Driver::with_strategy(spec, strategy).seed(SEED)
}
