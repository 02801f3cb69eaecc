//! The code that a failure prints compiles, and is the scenario that failed.

use super::injected::{Bug, under_shuttle};
use super::seeded;
use super::shrunk_to;
use std::fmt::Debug;
use std::hash::Hash;
use tribunal::spec::{self, Channel, Plain};
use tribunal::testing::Failure;

/// A driver with this code added, and the code without white space.
macro_rules! pasted {
    ($driver:expr, $($code:tt)*) => {
        ($driver$($code)*, stringify!($($code)*).replace(char::is_whitespace, ""))
    };
}

#[test]
fn the_code_of_a_lost_wake_up_is_a_regression_test() {
    let (regression, code) = pasted!(seeded::driver(Channel::bounded(1)), .scenario({
        use tribunal::spec::ChannelOp::*;
        tribunal::testing::Scenario::new().parallel(1, [Recv]).parallel(2, [TrySend { value: 7 }])
    }));
    let mirrored =
        code.replace("[Recv]).parallel(2,[TrySend{value:7}]", "[TrySend{value:7}]).parallel(2,[Recv]");

    let operations = [spec::ChannelOp::Recv, spec::ChannelOp::TrySend { value: 7 }];
    let generated = seeded::with_operations(Channel::bounded(1), operations).threads(2);
    let message = shrunk_to(2, under_shuttle(&generated, Bug::LostWakeUp)).replace(char::is_whitespace, "");
    assert!(message.contains(&code) || message.contains(&mirrored), "{message}");

    let regression = regression.scenarios(3);
    assert!(matches!(under_shuttle(&regression, Bug::LostWakeUp), Err(Failure::Violated { .. })));
    under_shuttle(&regression, Bug::None).unwrap();
}

/// Asserts that the failure of an object that gets every operation wrong prints `op` as `code`.
#[track_caller]
fn assert_printed<Op: Clone + Eq + Hash + Debug + Send + Sync + 'static>(op: Op, code: &str) {
    let driver = seeded::with_operations(Plain::new((), |(), _| true), [op]);
    let message = driver.check_with_shuttle(|| (), |(), _| false).unwrap_err().to_string();
    assert!(message.contains(&format!("(0, [{code}])\n")), "{message}");
}

#[test]
fn operations_are_printed_as_their_code() {
    use spec::{MapOp::Insert, QueueOp::Enqueue, RegistersOp::Cas};

    #[derive(Clone, PartialEq, Eq, Hash, Debug)]
    enum Op {
        Put(String, Vec<u8>, char),
    }

    #[derive(Clone, PartialEq, Eq, Hash, Debug)]
    struct Take(u32);

    macro_rules! round_trip {
        ($type:ty, $op:expr) => {
            assert_printed::<$type>($op, stringify!($op));
        };
    }
    round_trip!(spec::QueueOp<String>, Enqueue { value: "a".into() });
    round_trip!(spec::MapOp<u64, i8>, Insert { key: 1, value: -2 });
    round_trip!(spec::RegistersOp<u64, u64>, Cas { key: 1, value: (None, Some(2)) });
    round_trip!(Op, Op::Put("]\"\\".into(), [1, 2].into(), '"'));
    round_trip!(Take, Take(3));
    round_trip!((u8, Option<u8>), (1, None));
}

#[test]
fn the_debug_forms_of_operations_stay_short() {
    assert_eq!(format!("{:#?}", spec::QueueOp::Enqueue { value: 1 }), "Enqueue(\n    1,\n)");
    assert_eq!(format!("{:#?}", spec::RegistersOp::<u8, u8>::write(1, 2)), "write 1 2");
}
