//! Logs and streams as they appear in files, with their verdicts.

use crate::{Format, ReadOptions, Recording, read_bytes};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::verdict::Decision;
use tribunal_history::evidence::Refutation;
use tribunal_history::model::Model;

fn read(text: &str) -> Vec<Recording> {
    read_bytes(text.as_bytes(), "history", &ReadOptions::new()).unwrap()
}

/// The messages of the verdicts on the histories in a text; empty if all are consistent.
fn told(text: &str) -> String {
    let mut told = String::new();
    for recording in read(text) {
        let history = recording.history.unwrap_or_else(|error| panic!("{error}"));
        match check(&history, Model::Linearizable, &Options::default()).unwrap().verdict {
            Decision::Consistent(_) => {}
            Decision::Violated(Refutation::Versions { text, .. }) => told.push_str(&text),
            verdict => panic!("{verdict:?}"),
        }
    }
    told
}

const JEPSEN: &str = "{:process 0, :type :invoke, :f :send, :value [[:send 5 1]]}
{:process 0, :type :ok, :f :send, :value [[:send 5 [3 1]]]}
{:process 0, :type :ok, :f :txn, :value [[:send 5 [4 2]] [:poll {}]]}
{:process :nemesis, :type :info, :f :kill, :value nil}
{:process 1, :type :ok, :f :assign, :value [5]}\n";

const LOG: &str = r#"{"tribunal":1,"spec":"log"}
{"process":0,"f":"send","key":"orders","value":"a","offset":0,"start":1,"end":4}
{"process":0,"f":"txn","value":[["send","orders",[1,"b"]],["poll",{}]],"start":5,"end":6}
{"process":1,"f":"subscribe","group":"g","value":["orders"],"start":1,"end":2}
"#;

const STREAM: &str = r#"{"tribunal":1,"spec":"log"}
{"process":0,"f":"append","key":"journal","value":["a","b"],"match":0,"set_fence":"one","tail":2,"start":1,"end":4}
{"process":0,"f":"append","key":"journal","value":["c"],"fence":"one","start":5,"type":"info"}
"#;

const S2: &str = r#"{"event":{"Start":{"Append":{"num_records":1,"record_hashes":[10457265594366419360],"set_fencing_token":null,"fencing_token":null,"match_seq_num":0}}},"client_id":1,"op_id":0}
{"event":{"Finish":{"AppendSuccess":{"tail":1}}},"client_id":1,"op_id":0}
{"event":{"Start":"Read"},"client_id":2,"op_id":1}
{"event":{"Finish":{"ReadSuccess":{"tail":1,"stream_hash":4005005278388174431}}},"client_id":2,"op_id":1}
"#;

#[test]
fn anomalies_are_told_by_name() {
    for (before, line, what) in [
        (JEPSEN, "{:process 1, :type :ok, :f :poll, :value [[:poll {5 [[3 1] [4 2]]}]]}", ""),
        (
            JEPSEN,
            "{:process 1, :type :ok, :f :poll, :value [[:poll {5 [[4 2]]}]]}",
            "lost-write: P0's send of record 1 at offset 3 of partition 5",
        ),
        (
            JEPSEN,
            "{:process 1, :type :ok, :f :poll, :value [[:poll {5 [[3 1] [3 2]]}]]}",
            "inconsistent-offsets",
        ),
        (LOG, r#"{"process":1,"f":"poll","value":{"orders":[[0,"a"],[1,"b"]]},"start":7,"end":9}"#, ""),
        (LOG, r#"{"process":1,"f":"poll","value":{"orders":[[1,"b"]]},"start":7,"end":9}"#, "lost-write"),
        (
            LOG,
            r#"{"process":1,"f":"poll","value":{"orders":[[0,"a"],[1,"b"]]},"start":2,"end":3}"#,
            "G1c-realtime",
        ),
        (
            STREAM,
            r#"{"process":1,"f":"read","key":"journal","value":["a","b"],"tail":2,"start":6,"end":9}"#,
            "",
        ),
        (
            STREAM,
            r#"{"process":1,"f":"read","key":"journal","value":["a","b","c"],"tail":3,"start":6,"end":9}"#,
            "",
        ),
        (
            STREAM,
            r#"{"process":1,"f":"read","key":"journal","value":["a","d"],"tail":2,"start":6,"end":9}"#,
            "P1's read got another record at place 1 than P0's append of 2 records put there",
        ),
        (
            STREAM,
            r#"{"process":1,"f":"tail","key":"journal","tail":0,"start":6,"end":9}"#,
            "check of the tail answered tail 0",
        ),
        (
            STREAM,
            r#"{"process":1,"f":"append","key":"journal","value":["x"],"fence":"two","tail":3,"start":6,"end":9}"#,
            "with the fencing token two, but P0 had set the token to one",
        ),
        (S2, "", ""),
    ] {
        let found = told(&format!("{before}{line}\n"));
        assert!(found.contains(what) && found.is_empty() == what.is_empty(), "{line}: {found}");
    }
    assert!(told(&S2.replace("4005005278388174431", "7")).contains("by its digest"));
    assert!(told(&S2.replace("\"match_seq_num\":0", "\"match_seq_num\":4")).contains("expected tail 4"));
    assert_eq!(read(S2)[0].format, Format::Log);
}

#[test]
fn each_stream_is_a_history() {
    let other = STREAM.lines().nth(1).unwrap().replace("journal", "ledger");
    let recordings = read(&format!("{STREAM}{other}\n"));
    let names: Vec<&str> = recordings.iter().map(|recording| &*recording.name).collect();
    assert_eq!(names, ["history#journal", "history#ledger"]);
}

#[test]
fn what_is_no_operation_is_told_with_its_place() {
    for (line, what) in [
        (r#"{"process":0,"f":"push","start":1,"end":2}"#, "send, poll"),
        (r#"{"process":0,"f":"append","value":["a"],"start":1,"end":2}"#, "the \"tail\""),
        (r#"{"process":0,"f":"append","value":["a"],"tail":1,"start":5,"end":2}"#, "not before"),
        (r#"{"f":"tail","tail":1,"start":5,"end":6}"#, "\"process\""),
        (r#"{"event":{"Finish":"ReadFailure"},"client_id":1,"op_id":3}"#, "Start of operation 3"),
    ] {
        let error = read(&format!("{LOG}{line}\n"))[0].history.clone().unwrap_err();
        assert_eq!(error.line, 5, "{error}");
        assert!(error.to_string().contains(what), "{error} tells {what}");
    }
}
