//! Typical recordings. Each means the same in every format.

use crate::{EventOrder, Format, ReadOptions, Recording, read_bytes};
use tribunal_history::history::{History, MicroOp, NEVER};
use tribunal_history::spec::{SpecKind, infer};

fn read(text: &str, options: &ReadOptions) -> Recording {
    read_bytes(text.as_bytes(), "h", options).unwrap().remove(0)
}

fn history(text: &str) -> History {
    read(text, &ReadOptions::new()).history.unwrap_or_else(|error| panic!("{text}: {error}"))
}

fn error(text: &str) -> String {
    read(text, &ReadOptions::new()).history.expect_err(text).to_string()
}

/// Describes a history with one word per operation: `write(x)1`. A transaction's steps are joined.
fn words(history: &History) -> String {
    let plain = |value| history.values().plain(value);
    let micro = |micro: MicroOp| {
        let name = micro.key().map(|key| history.key_name(key));
        let name = name.or_else(|| micro.lock().map(|lock| history.lock_name(lock))).unwrap();
        format!("{}({}){}", micro.function, plain(name), plain(micro.value))
    };
    let op = |op| history.micros(op).map(micro).collect::<Vec<_>>().join("+");
    history.ops().map(op).collect::<Vec<_>>().join(" ")
}

#[test]
fn what_people_write_is_understood() {
    for (lines, expected, spec) in [
        // Keys and values as a key-value store has them.
        (
            r#"{"Client":"a","Op":"PUT","Key":"cup","Value":"red","Start":1,"End":2}
               {"Client":"b","Op":"Get","Key":"cup","Value":"red","Start":3,"End":4}
               {"Client":"b","Op":"DEL","Key":"cup","Start":5,"End":6}"#,
            "write(cup)red read(cup)red write(cup)null",
            SpecKind::Register,
        ),
        (
            r#"{"worker":1,"operation":"set","k":"cup","v":5,"call":1,"return":2}
               {"worker":1,"operation":"compare-and-set","k":"cup","old":5,"new":6,"call":3,"return":4}
               {"worker":2,"operation":"get","k":"cup","output":6,"call":5,"return":6,"status":"OK"}"#,
            "write(cup)5 read(cup)5+write(cup)6 read(cup)6",
            SpecKind::Register,
        ),
        // Strings that grow stay strings.
        (
            r#"{"process":1,"f":"put","value":"a"}
               {"process":1,"f":"append","value":"b"}"#,
            "put(null)a append(null)b",
            SpecKind::AppendList,
        ),
        (
            r#"{"process":1,"f":"append","value":"b"}
               {"process":1,"f":"delete"}"#,
            "append(null)b put(null)null",
            SpecKind::AppendList,
        ),
        (
            r#"{"tribunal":1,"spec":"register"}
               {"process":1,"f":"put","value":[1]}"#,
            "write(null)[1]",
            SpecKind::Register,
        ),
        (
            r#"{"process":1,"f":"increment"}
               {"process":1,"f":"decrement","value":3}"#,
            "inc(null)1 inc(null)-3",
            SpecKind::Counter,
        ),
        (
            r#"{"process":1,"f":"lock","lock":"door"}
               {"process":1,"f":"unlock","value":"door"}"#,
            "acquire(door)? release(door)?",
            SpecKind::Mutex,
        ),
        (
            r#"{"process":1,"f":"put-if-absent","key":"cup","value":3,"ok":true}"#,
            "read(cup)null+write(cup)3",
            SpecKind::Register,
        ),
        // Micro-operations are a transaction, whatever the name of the call.
        (
            r#"{"process":1,"f":"read","value":[["r","cup",1],["r","pan",null]]}
               {"process":1,"f":"transfer","value":[["w","cup",2]]}"#,
            "read(cup)1+read(pan)null write(cup)2",
            SpecKind::MultiRegister,
        ),
        (
            r#"{"process":1,"f":"txn","value":[["inc","cup",2],["d","pan"],["rp",null,{"cup":2}]]}
               {"process":1,"f":"txn","value":{"from":"cup","to":"pan","amount":5}}
               {"process":1,"f":"insert","value":[3,[null,4]]}"#,
            "inc(cup)2+write(pan)null+read({\"scan\":null}){\"cup\":2} inc(cup)-5+inc(pan)5 \
             read({\"scan\":3}){}+write([3,\"b\"])4",
            SpecKind::MultiRegister,
        ),
        (
            "{:process 1 :type :invoke :f :write :value [[:w 7 1]]} {:process 1 :type :ok :f :write :value [[:w 7 1]]}
             {:process 2 :type :invoke :f :read :value [[:r 7 nil] [:r 8 nil]]}
             {:process 2 :type :ok :f :read :value [[:r 7 1] [:r 8 nil]]}",
            "write(7)1 read(7)1+read(8)null",
            SpecKind::MultiRegister,
        ),
        (
            "{:process 1 :type :invoke :f :write :value [:cup 1]} {:process 1 :type :ok :f :write :value [:cup 1]}
             {:process 1 :type :invoke :f :cas :value [:cup 1 2]} {:process 1 :type :ok :f :cas :value [:cup 1 2]}",
            "write(cup)1 read(cup)1+write(cup)2",
            SpecKind::Register,
        ),
        (
            "{:client 1 :type :INVOKE :f :DELETE :key :cup} {:client 1 :type :OK :f :DELETE :key :cup}
             {:process 1 :type :invoke :f :put :key :cup :value 3} {:process 1 :type :ok :f :put :key :cup :result true}",
            "write(cup)null write(cup)3",
            SpecKind::Register,
        ),
        (
            "{:process 1 :type :invoke :f :acquire :value \"door\"} {:process 1 :type :ok :f :acquire :value {:fence 4}}
             {:process 2 :type :invoke :f :acquire :value \"gate\"} {:process 2 :type :ok :f :acquire :value \"gate\"}",
            "acquire(door)? acquire(gate)?",
            SpecKind::Mutex,
        ),
    ] {
        let history = history(lines);
        assert_eq!(words(&history), expected);
        assert_eq!(infer(&history), Ok(spec), "{lines}");
    }
}

#[test]
fn what_is_answered_beside_the_argument() {
    for (lines, expected) in [
        (r#"{"process":1,"f":"inc","value":2,"result":7}"#, [Some(7), None]),
        (r#"{"process":1,"f":"fetch-add","value":2,"result":7}"#, [Some(9), None]),
        (r#"{"process":1,"f":"acquire","lock":"door","fence":4}"#, [Some(4), None]),
        // An amount that comes back may be the sum.
        (
            "{:process 1 :type :invoke :f :inc :value 1} {:process 1 :type :ok :f :inc :value 1}
             {:process 1 :type :invoke :f :inc :value 1} {:process 1 :type :ok :f :inc :value 1}",
            [None, None],
        ),
        (
            "{:process 1 :type :invoke :f :inc :value 1} {:process 1 :type :ok :f :inc :value 1}
             {:process 1 :type :invoke :f :inc :value 1} {:process 1 :type :ok :f :inc :value 2}",
            [Some(1), Some(2)],
        ),
        (
            "{:process 1 :type :invoke :f :acquire :value \"door\"} {:process 1 :type :ok :f :acquire :value {:fence 4}}",
            [Some(4), None],
        ),
    ] {
        let history = history(lines);
        let mut returned = history.ops().map(|op| history.returned(op).as_small_int());
        assert_eq!([returned.next().flatten(), returned.next().flatten()], expected, "{lines}");
    }
}

#[test]
fn a_drain_is_a_dequeue_for_each_value() {
    let lines = "{:process 1 :type :invoke :f :enqueue :value 5} {:process 1 :type :ok :f :enqueue :value 5}
                 {:process 1 :type :invoke :f :drain} {:process 1 :type :ok :f :drain :value [5]}";
    let history = history(lines);
    assert_eq!(words(&history), "enqueue(null)5 dequeue(null)5 dequeue(null)null");
    assert_eq!(infer(&history), Ok(SpecKind::Bag));
}

#[test]
fn a_delete_leaves_nothing() {
    let text = "{\"tribunal\":1,\"initial\":0,\"initial_of\":{\"pan\":9}}\n\
                {\"process\":1,\"f\":\"delete\",\"key\":\"cup\"}\n{\"process\":1,\"f\":\"delete\",\"key\":\"pan\"}\n";
    let history = history(text);
    assert_eq!(words(&history), "write(cup)null write(pan)null");
    // Where a missing key reads as an empty text, so does a deleted one.
    let blank = tribunal_history::history::Datum::text("");
    assert_eq!(words(&history.with_initial(&blank)), "write(cup) write(pan)");
}

#[test]
fn what_would_change_a_verdict_is_asked_about() {
    for (line, expected) in [
        (r#"{"process":1,"f":"acquire","value":3}"#, "a number may be a lock's name"),
        (r#"{"process":1,"f":"read","value":1,"result":2}"#, "its value and its result differ"),
        (
            r#"{"process":1,"f":"read","value":1,"outcome":"ok","status":"timeout"}"#,
            "leave the wrong one out",
        ),
        (r#"{"process":1,"f":"enque","value":1}"#, "the nearest is `enqueue` (queue, bag"),
        ("{:process 1 :type :invoke :f :transfer :value {:from 1 :to 2}}", "a transfer such as"),
        ("{:process 1 :type :invoke :f :shuffle}", "add its standard name"),
    ] {
        let error = error(line);
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn members_that_nobody_understands_are_named_once() {
    let write =
        |shard| format!("{{\"process\":1,\"f\":\"write\",\"value\":1,\"shard\":{shard},\"error\":null}}\n");
    let text = [3, 4, 5].map(write).concat() + "{\"process\":1,\"f\":\"read\",\"value\":1}\n";
    let notes = read(&text, &ReadOptions::new()).notes;
    assert!(
        matches!(&notes[..], [note] if note.to_string().contains("does not use \"shard\" (on 3 lines);")),
        "{notes:?}"
    );
    let text =
        "{:process 1 :type :invoke :f :read :shard 3 :error nil} {:process 1 :type :ok :f :read :value 1}";
    let notes = read(text, &ReadOptions::new()).notes;
    assert!(
        matches!(&notes[..], [note] if note.to_string().contains("does not use \"shard\" (on 1 line);")),
        "{notes:?}"
    );
}

/// Two clients' logs, one after the other. The second client ran first.
fn logs(format: Format, clocks: [&str; 4]) -> String {
    let event = |(i, clock): (usize, &str)| {
        let (process, kind) = (i / 2, ["invoke", "ok"][i % 2]);
        match format {
            Format::JepsenEdn => format!("{{:process {process}, :type :{kind}, :f :sync, {clock}}}\n"),
            _ => {
                let clock = clock.replace(':', "\"").replace(' ', "\":");
                format!("{{\"process\":{process},\"type\":\"{kind}\",\"f\":\"sync\",{clock}}}\n")
            }
        }
    };
    clocks.into_iter().enumerate().map(event).collect()
}

#[test]
fn events_are_in_one_order_in_every_format() {
    let late = [":time 700", ":time 900", ":time 100", ":time 250"];
    let indexed = [":time 1,:index 2", ":time 2,:index 3", ":time 3,:index 0", ":time 4,:index 1"];
    for format in [Format::Native, Format::JepsenEdn, Format::JepsenJson] {
        let read = |clocks, order| {
            let mut options = ReadOptions::new().format(format);
            options.order = order;
            let Recording { history, notes, .. } = read(&logs(format, clocks), &options);
            let history = history.unwrap();
            let spans: Vec<_> = history.ops().map(|op| (history.start(op), history.end(op))).collect();
            (spans, notes.len(), history.has_clock())
        };
        assert_eq!(read(late, None), (vec![(700, 900), (100, 250)], 1, false), "{format}");
        assert_eq!(read(late, Some(EventOrder::Position)), (vec![(0, 1), (2, 3)], 0, true), "{format}");
        assert_eq!(read(indexed, None), (vec![(2, 3), (0, 1)], 1, true), "{format}");
        assert_eq!(read(indexed, Some(EventOrder::Time)).0, [(1, 2), (3, 4)], "{format}");
    }
}

#[test]
fn the_newest_may_come_first() {
    for (text, expected) in [
        (
            r#"{"type":"ok","process":1,"f":"read","value":2,"time":40.5}
               {"type":"ok","process":0,"f":"write","value":2,"time":40}
               {"type":"invoke","process":1,"f":"read","time":30}
               {"type":"invoke","process":0,"f":"write","value":2,"time":10}"#,
            [(0, 2), (1, 3)],
        ),
        (
            "{:process 1 :type :ok :f :read :value 2 :index 3} {:process 0 :type :ok :f :write :value 2 :index 2}
             {:process 1 :type :invoke :f :read :index 1} {:process 0 :type :invoke :f :write :value 2 :index 0}",
            [(0, 2), (1, 3)],
        ),
    ] {
        let Recording { history, notes, .. } = read(text, &ReadOptions::new());
        let history = history.unwrap();
        assert_eq!(words(&history), "write(null)2 read(null)2");
        let spans: Vec<_> = history.ops().map(|op| (history.start(op), history.end(op))).collect();
        assert_eq!(spans, expected);
        assert!(notes[0].to_string().contains("were put in the order of their"), "{notes:?}");
    }
}

#[test]
fn times_as_they_are_typed() {
    for (clocks, expected) in [
        (["17", "\"18\"", "19", "null"], [(17, 18), (19, NEVER)]),
        (["5", "6.25", "7.5", "null"], [(5_000_000_000, 6_250_000_000), (7_500_000_000, NEVER)]),
        (
            [
                "\"1970-01-01T00:00:01Z\"",
                "\"1970-01-01 00:00:01.5\"",
                "\"1970-01-01T01:00:02+01:00\"",
                "null",
            ],
            [(1_000_000_000, 1_500_000_000), (2_000_000_000, NEVER)],
        ),
    ] {
        let [a, b, c, d] = clocks;
        let text = format!(
            "{{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":{a},\"end\":{b}}}\n\
             {{\"process\":1,\"f\":\"write\",\"value\":2,\"start\":{c},\"end\":{d},\"outcome\":\"timeout\"}}\n"
        );
        let history = history(&text);
        let spans: Vec<_> = history.ops().map(|op| (history.start(op), history.end(op))).collect();
        assert_eq!(spans, expected, "{text}");
    }
    let mixed = "{\"process\":0,\"f\":\"read\",\"start\":5,\"end\":\"2026-12-20T05:00:00Z\"}";
    assert!(error(mixed).contains("in one unit"));
    let floats = "{\"process\":7.0,\"f\":\"read\"}\n{\"process\":7,\"f\":\"read\"}";
    assert_eq!(history(floats).process_count(), 1);
}
