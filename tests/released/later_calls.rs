//! Saved calls with transactions, versions, levels and crashes, which the oldest release lacks.

use crate::calls::{Files, Store};
use tribunal::spec::{RegistersOp, RegistersRet, Step, Transaction, Transactions};
use tribunal_checker::history::OperationLevel;

pub(crate) fn hold(files: Files<'_>) {
    files.hold("transactions", &Transactions::<String, u32>::new(), "serializable", |recorder| {
        let (mut one, mut two) = (recorder.client(), recorder.client());
        let first = one.invoke(Transaction::new([Step::read("x"), Step::write("y", 1)]));
        let second = two.invoke(Transaction::new([Step::read("y"), Step::write("x", 2)]));
        first.ok(Transaction::done([Step::saw("x", None), Step::write("y", 1)]));
        second.ok(Transaction::done([Step::saw("y", None), Step::write("x", 2)]));
    });

    let read = files.hold("features", &Store::new(), "linearizable", |recorder| {
        let mut client = recorder.client();
        client.invoke(RegistersOp::write("x", 1)).ok_at(RegistersRet::Written, 1);
        client.invoke(RegistersOp::read("x")).at(OperationLevel::Sequential).ok(RegistersRet::read(1));
        recorder.crash();
        client.invoke(RegistersOp::read("x")).ok(RegistersRet::read(None));
    });
    for calls in read {
        assert_eq!((calls.version(0), calls.level(1)), (Some(1), OperationLevel::Sequential));
        assert_eq!(calls.crashes().len(), 1);
    }
}
