//! Each built-in spec opens the keys and values that it has saved.

use super::mistakes::in_turn;
use std::collections::BTreeMap;
use tribunal::record::{Calls, SavedSpec};
use tribunal::spec::{
    BoundedQueue, BoundedQueueOp, BoundedQueueRet, Channel, ChannelOp, ChannelRet, Map, MapOp, Memory,
    MemoryOp, MemoryRet, Queue, QueueOp, Registers, RegistersOp, RegistersRet, Set, SetOp, Step, Transaction,
    Transactions,
};

/// serde can read neither half of this inside a tagged enum.
type Awkward = (i128, BTreeMap<u8, u128>);

fn opens<S: SavedSpec>(calls: Vec<(S::Op, S::Ret)>) {
    let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
    let calls = in_turn::<S>(calls);
    calls.save(&path).unwrap();
    assert_eq!(Calls::open(&path).unwrap(), calls);
}

#[test]
fn wide_integers_and_integer_keys_are_opened() {
    let it = || -> Awkward { (-3, BTreeMap::from([(2, 5)])) };

    opens::<Registers<Awkward, Awkward>>(vec![
        (RegistersOp::write(it(), it()), RegistersRet::Written),
        (RegistersOp::cas(it(), it(), None), RegistersRet::Cas { ok: true }),
        (RegistersOp::read(it()), RegistersRet::read(it())),
    ]);
    opens::<Memory<Awkward, Awkward>>(vec![
        (MemoryOp::acquire(it()), MemoryRet::Done),
        (MemoryOp::write(it(), it()), MemoryRet::Done),
        (MemoryOp::read(it()), MemoryRet::read(it())),
        (MemoryOp::release(it()), MemoryRet::Done),
    ]);
    opens::<Map<Awkward, Awkward>>(vec![
        (MapOp::Insert { key: it(), value: it() }, None),
        (MapOp::Get { key: it() }, Some(it())),
        (MapOp::Remove { key: it() }, Some(it())),
    ]);
    opens::<Transactions<Awkward, Awkward>>(vec![(
        Transaction::new([Step::write(it(), it())]),
        Transaction::done([Step::write(it(), it()), Step::saw(it(), it()), Step::saw_list(it(), [it()])]),
    )]);
    opens::<Queue<Awkward>>(vec![(QueueOp::Enqueue { value: it() }, None), (QueueOp::Dequeue, Some(it()))]);
    opens::<Set<Awkward>>(vec![(SetOp::Add { value: it() }, true), (SetOp::Contains { value: it() }, true)]);
    opens::<BoundedQueue<Awkward>>(vec![(BoundedQueueOp::Push { value: it() }, BoundedQueueRet::Pushed)]);
    opens::<Channel<Awkward>>(vec![(ChannelOp::Send { value: it() }, ChannelRet::Sent)]);
}

#[test]
fn a_key_may_be_borrowed_and_an_optional_one_missing() {
    let delete: RegistersOp<&str, u8> = serde_json::from_str(r#"{"key":"x","f":"write"}"#).unwrap();
    assert_eq!(delete, RegistersOp::write("x", None));

    let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
    std::fs::write(&path, r#"{"process":0,"f":"write","value":1,"start":0,"end":1}"#).unwrap();
    assert_eq!(Calls::<Registers<Option<u8>, u8>>::open(&path).unwrap()[0].op, RegistersOp::write(None, 1));
    assert!(Calls::<Registers<u8, u8>>::open(&path).unwrap_err().to_string().contains("missing field `key`"));
}
