//! The order in which a store reports that it installed values.

use crate::support::{folder, run_in};

#[test]
fn the_versions_of_each_key_may_stand_in_the_header() {
    let text = |orders: &str| {
        format!(
            "{{\"tribunal\":1,\"versions\":{orders}}}\n\
             {{\"process\":0,\"f\":\"txn\",\"value\":[[\"w\",\"x\",1],[\"w\",\"y\",1]],\"start\":1,\"end\":5}}\n\
             {{\"process\":1,\"f\":\"txn\",\"value\":[[\"w\",\"x\",2],[\"w\",\"y\",2]],\"start\":2,\"end\":6}}\n\
             {{\"process\":2,\"f\":\"txn\",\"value\":[[\"r\",\"x\",2]],\"start\":7,\"end\":8}}\n"
        )
    };
    for (orders, code, what) in [
        (r#"{"x":[0,1],"y":[0,1]}"#, 0, "consistent"),
        (r#"{"x":[0,1],"y":[1,0]}"#, 1, "dirty write"),
        (r#"{"x":[0,7]}"#, 2, "names operation 7, which does not exist"),
        (r#"{"x":[0,2]}"#, 2, "names operation 2, which does not write it"),
        (r#"{"x":[0,0]}"#, 2, "names operation 0, which stands there before"),
    ] {
        let folder = folder(&[("a.jsonl", &text(orders))]);
        let ran = run_in(folder.path(), &["check", "-m", "serializable", "a.jsonl"]);
        let said = (ran.out + &ran.err).replace("\n  ", " ");
        assert!(ran.code == code && said.contains(what), "{orders}: {said}");
    }
}
