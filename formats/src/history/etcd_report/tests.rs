//! Go's objects as they appear in files.

use crate::{Format, ReadOptions, Recording, read_bytes};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::verdict::Decision;
use tribunal_history::evidence::Refutation;
use tribunal_history::model::Model;

const PUT: &str = r#"{"ClientId":3,"Input":{"Type":"txn","Range":null,"Txn":{"Conditions":null,"OperationsOnSuccess":[{"Type":
"put-operation","Range":{"Start":"","End":"","Limit":0},"Put":{"Key":"a/1","Value":{"Value":"x"},"LeaseID":0},"Delete":{"Key":""}}],
"OperationsOnFailure":null}},"Call":10,"Output":{"Txn":{"Failure":false,"Results":[{"KVs":null}]},"Revision":2,"Error":""},"Return":20}"#;

const READ: &str = r#"{
  "ClientID": 4,
  "Input": { "Type": "range", "Range": { "Start": "a/", "End": "a0" } },
  "Call": 30,
  "Output": {
    "Range": { "KVs": [ { "Key": "a/1", "Value": { "Value": "x" }, "ModRevision": 2, "Version": 1 } ], "Count": 1 },
    "Revision": 2,
    "member-id": "8e9e05c52164694d"
  },
  "Return": 40,
  "Metadata": { "Revision": 2 }
}"#;

const WATCH: &str = r#"{"Request":{"Key":"a/","WithPrefix":true},"Responses":[{"Events":[{"Type":"put-operation","Key":"a/1",
"Value":{"Value":"x"},"Revision":2,"IsCreate":true}],"Revision":2,"Time":35},{"IsProgressNotify":true,"Revision":2,"Time":50}]}"#;

fn read(text: &str) -> Recording {
    read_bytes(text.as_bytes(), "operations.json", &ReadOptions::new()).unwrap().remove(0)
}

fn verdict(text: &str) -> Decision {
    let history = read(text).history.unwrap_or_else(|error| panic!("{error}"));
    check(&history, Model::Linearizable, &Options::default()).unwrap().verdict
}

#[test]
fn objects_on_lines_and_indented_ones_are_one_history() {
    let text = format!("{PUT}\n{READ}\n{WATCH}\n");
    let recording = read(&text);
    assert_eq!(recording.format, Format::EtcdReport);
    let history = recording.history.unwrap();
    assert_eq!((history.len(), history.store().unwrap().watch_count()), (2, 1));
    assert!(matches!(verdict(&text), Decision::Consistent(_)));
    assert!(matches!(verdict(PUT), Decision::Consistent(_)));
    for (right, wrong, told) in [
        ("\"Count\": 1", "\"Count\": 2", "counts 2 in a/*"),
        ("{ \"Value\": \"x\" }", "{ \"Value\": \"y\" }", "a/1 = \"y\""),
        ("{\"Value\":\"x\"},\"Revision\":2", "{\"Value\":\"z\"},\"Revision\":2", "a/1"),
        ("\"Time\":35", "\"Time\":5", "revision 2"),
        ("\"Call\": 30", "\"Call\": 1", ""),
    ] {
        let changed = text.replace(right, wrong);
        assert_ne!(changed, text);
        match verdict(&changed) {
            Decision::Consistent(_) if told.is_empty() => {}
            Decision::Violated(Refutation::Versions { text, .. }) => assert!(text.contains(told), "{text}"),
            other => panic!("{wrong}: {other:?}"),
        }
    }
}

#[test]
fn what_is_no_operation_is_told_with_its_place() {
    for (text, line, told) in [
        (format!("{PUT}\n{{\"ClientId\":1}}"), 4, "Input"),
        (format!("{PUT}\n{{\"ClientId\":1"), 4, "cut off"),
        (PUT.replace("\"txn\"", "\"move\""), 1, "`move`"),
        (PUT.replace("\"Call\":10", "\"Call\":\"10\""), 3, "i64"),
        (PUT.replace("\"Return\":20", "\"Return\":5"), 1, "ends before"),
        (format!("{PUT}\n[]"), 4, "object"),
    ] {
        let error = read(&text).history.unwrap_err();
        assert_eq!(error.line, line, "{error}");
        assert!(error.to_string().contains(told), "{error} tells {told}");
    }
}

#[test]
fn a_watch_from_a_negative_revision_is_refused() {
    let watch = WATCH.replace("\"WithPrefix\"", "\"Revision\":-3,\"WithPrefix\"");
    let error = read(&format!("{PUT}\n{watch}\n")).history.unwrap_err();
    assert!(error.to_string().contains("negative revision"), "{error}");
}
