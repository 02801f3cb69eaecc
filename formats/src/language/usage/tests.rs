//! Compares the usual forms of answers with the same operations in tribunal's words, both on one line and as a call and its
//! answer.

use crate::{Format, ReadOptions, Recording, read_bytes, write};

fn read(text: &str) -> Recording {
    let mut read = read_bytes(text.as_bytes(), "a.jsonl", &ReadOptions::new()).expect("it is a history");
    assert_eq!(read.len(), 1);
    read.remove(0)
}

/// The operations as tribunal writes them.
fn plain(text: &str) -> String {
    let history = read(text).history.unwrap_or_else(|error| panic!("{error}\n{text}"));
    let mut out = Vec::new();
    write(&history, Format::Native, &mut out).expect("it can be written");
    String::from_utf8(out).expect("it is text")
}

/// Lines with these members, one after the other; `events`: each as a call and its answer.
fn told(operations: &[&str], events: bool) -> String {
    let mut text = String::new();
    for (at, members) in operations.iter().enumerate() {
        if !events {
            text +=
                &format!("{{\"process\":{at},{members},\"start\":{},\"end\":{}}}\n", 10 * at, 10 * at + 5);
            continue;
        }
        let of: serde_json::Map<String, serde_json::Value> =
            serde_json::from_str(&format!("{{{members}}}")).expect("members");
        let takes = ["read", "dequeue", "pop", "poll", "acquire", "lock", "tryLock", "take"]
            .contains(&of["f"].as_str().expect("a function"));
        let call: Vec<String> = of
            .iter()
            .filter(|(name, _)| matches!(&***name, "f" | "key" | "lock") || *name == "value" && !takes)
            .map(|(name, value)| format!("\"{name}\":{value}"))
            .collect();
        let outcome = of.get("outcome").and_then(|outcome| outcome.as_str()).unwrap_or("ok");
        let answer: Vec<String> = of
            .iter()
            .filter(|(name, _)| *name != "outcome")
            .map(|(name, value)| format!("\"{name}\":{value}"))
            .collect();
        text += &format!("{{\"type\":\"invoke\",\"process\":{at},{}}}\n", call.join(","));
        text += &format!("{{\"type\":\"{outcome}\",\"process\":{at},{}}}\n", answer.join(","));
    }
    text
}

const WROTE: &str = r#""f":"write","value":3"#;
const PUT: &str = r#""f":"enqueue","value":3"#;

/// The operations before, the call as it was recorded, and what it means.
const USUAL: &[(&str, &str, &str)] = &[
    // What was there before.
    (WROTE, r#""f":"write","value":4,"result":3"#, r#""f":"cas","value":[3,4],"ok":true"#),
    (WROTE, r#""f":"write","value":4,"previous":3"#, r#""f":"cas","value":[3,4],"ok":true"#),
    (WROTE, r#""f":"getset","value":4,"result":3"#, r#""f":"cas","value":[3,4],"ok":true"#),
    (WROTE, r#""f":"write","value":4,"result":"OK""#, r#""f":"write","value":4"#),
    (WROTE, r#""f":"write","value":4,"result":true"#, r#""f":"write","value":4"#),
    (WROTE, r#""f":"write","value":4,"result":null"#, r#""f":"write","value":4"#),
    (WROTE, r#""f":"write","value":4,"result":4"#, r#""f":"write","value":4"#),
    (WROTE, r#""f":"delete","result":3"#, r#""f":"cas","value":[3,null],"ok":true"#),
    (WROTE, r#""f":"delete","result":false"#, r#""f":"read","value":null"#),
    // What a compare-and-set found.
    (r#""f":"write","value":1"#, r#""f":"cas","value":[5,6],"result":1"#, r#""f":"read","value":1"#),
    (WROTE, r#""f":"cas","value":[5,6],"result":3"#, r#""f":"read","value":3"#),
    (WROTE, r#""f":"cas","value":[3,6],"result":3"#, r#""f":"cas","value":[3,6],"ok":true"#),
    (WROTE, r#""f":"cas","value":[5,6],"applied":false,"current":3"#, r#""f":"read","value":3"#),
    (WROTE, r#""f":"cas","value":[5,6],"result":false"#, r#""f":"cas","value":[5,6],"ok":false"#),
    (WROTE, r#""f":"cas","value":[5,6],"result":0"#, r#""f":"cas","value":[5,6],"ok":false"#),
    (WROTE, r#""f":"cas","value":[5,6],"swapped":false"#, r#""f":"cas","value":[5,6],"ok":false"#),
    (WROTE, r#""f":"cas","value":[5,6],"status":412"#, r#""f":"cas","value":[5,6],"ok":false"#),
    (WROTE, r#""f":"put-if-absent","value":4,"result":3"#, r#""f":"read","value":3"#),
    (
        WROTE,
        r#""f":"put-if-absent","value":4,"created":false"#,
        r#""f":"put-if-absent","value":4,"ok":false"#,
    ),
    // Refused, full.
    (PUT, r#""f":"enqueue","value":4,"ok":false"#, r#""f":"enqueue","value":4,"outcome":"fail""#),
    (PUT, r#""f":"enqueue","value":4,"result":false"#, r#""f":"enqueue","value":4,"outcome":"fail""#),
    (PUT, r#""f":"enqueue","value":4,"accepted":false"#, r#""f":"enqueue","value":4,"outcome":"fail""#),
    (PUT, r#""f":"enqueue","value":4,"ok":true"#, r#""f":"enqueue","value":4"#),
    (PUT, r#""f":"enqueue","value":4,"result":17"#, r#""f":"enqueue","value":4"#),
    (r#""f":"inc""#, r#""f":"inc","value":2,"ok":false"#, r#""f":"inc","value":2,"outcome":"fail""#),
    // Nothing there.
    (PUT, r#""f":"dequeue","value":"EmptyException""#, r#""f":"dequeue","value":null"#),
    (PUT, r#""f":"dequeue","value":"java.util.NoSuchElementException""#, r#""f":"dequeue","value":null"#),
    (PUT, r#""f":"dequeue","value":{"type":"nil"}"#, r#""f":"dequeue","value":null"#),
    (PUT, r#""f":"dequeue","value":null,"error":"empty""#, r#""f":"dequeue","value":null"#),
    (PUT, r#""f":"take","result":3"#, r#""f":"dequeue","value":3"#),
    (WROTE, r#""f":"read","value":null,"status":404"#, r#""f":"read","value":null"#),
    (WROTE, r#""f":"read","value":3,"status":200"#, r#""f":"read","value":3"#),
    (WROTE, r#""f":"read","value":"3""#, r#""f":"read","value":3"#),
    // Locks.
    (r#""f":"acquire""#, r#""f":"acquire","value":false"#, r#""f":"acquire","ok":false"#),
    (r#""f":"acquire""#, r#""f":"tryLock","result":false"#, r#""f":"acquire","ok":false"#),
    (r#""f":"acquire""#, r#""f":"lock","acquired":false"#, r#""f":"acquire","ok":false"#),
    (r#""f":"acquire""#, r#""f":"release","result":true"#, r#""f":"release""#),
    // Elements.
    (r#""f":"add","value":3"#, r#""f":"add","value":3,"result":0"#, r#""f":"add","value":3,"ok":false"#),
    (
        r#""f":"add","value":3"#,
        r#""f":"contains","value":3,"result":1"#,
        r#""f":"contains","value":3,"ok":true"#,
    ),
    (
        r#""f":"add","value":3"#,
        r#""f":"remove","value":3,"removed":true"#,
        r#""f":"remove","value":3,"ok":true"#,
    ),
];

#[test]
fn what_calls_answer_in_the_usual_ways() {
    let mut wrong = Vec::new();
    for &(before, usual, meant) in USUAL {
        for events in [false, true] {
            let (usual, meant) = (told(&[before, usual], events), told(&[before, meant], events));
            let (found, expected) = (plain(&usual), plain(&meant));
            if found != expected {
                wrong.push(format!("{usual}is read as\n{found}not as\n{expected}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{} of {}:\n{}", wrong.len(), 2 * USUAL.len(), wrong.join("\n"));
}

/// Some harnesses write down everything when the answer comes.
#[test]
fn what_only_the_answer_says_is_said_of_the_call() {
    const CALLS: &[[&str; 2]] = &[
        [r#""f":"write","key":"x","value":3"#, r#""f":"read","key":"y","value":null"#],
        [r#""f":"write","key":"x","value":3"#, r#""f":"cas","key":"x","value":[3,4]"#],
        [r#""f":"enqueue","key":"x","value":3"#, r#""f":"dequeue","key":"x","value":3"#],
        [r#""f":"acquire","lock":"x""#, r#""f":"acquire","lock":"y""#],
        [r#""f":"acquire","lock":"x","mode":"shared""#, r#""f":"acquire","lock":"x","mode":"shared""#],
        [r#""f":"acquire","key":"x""#, r#""f":"release","key":"x""#],
    ];
    for calls in CALLS {
        let whole = told(calls, true);
        let late = whole.lines().map(|line| {
            match line.split_once(",\"f\":\"").filter(|_| line.contains("invoke")) {
                Some((before, rest)) => {
                    let name = rest.split('"').next().expect("a name");
                    format!("{before},\"f\":\"{name}\"}}\n")
                }
                None => format!("{line}\n"),
            }
        });
        let late: String = late.collect();
        assert_ne!(late, whole);
        assert_eq!(plain(&late), plain(&whole), "{late}");
    }
    let other = told(&[WROTE], true).replace(r#""ok","process":0,"#, r#""ok","process":0,"key":"other","#);
    let other = other.replace(r#""invoke","process":0,"#, r#""invoke","process":0,"key":"own","#);
    let error = read(&other).history.expect_err("two keys").to_string();
    assert!(error.contains("the key of its call"), "{error}");
}

#[test]
fn a_number_of_rows_is_not_what_was_there_before() {
    let write = |value: i64, more: &str| format!("\"f\":\"write\",\"value\":{value}{more}");
    for events in [false, true] {
        let text = |more: &str| {
            let calls: Vec<String> = (1..5).map(|value| write(value, more)).collect();
            told(&calls.iter().map(String::as_str).collect::<Vec<_>>(), events)
        };
        assert_eq!(plain(&text(",\"result\":1")), plain(&text("")));
    }
    let swap = told(&[&write(1, ""), r#""f":"getset","value":5,"result":1"#], false);
    assert!(plain(&swap).contains(r#""f":"cas","value":[1,5]"#), "{}", plain(&swap));
}

#[test]
fn an_error_in_the_place_of_a_result_leaves_it_open() {
    let text = told(&[WROTE, r#""f":"read","value":null,"error":"connection refused by peer""#], false);
    assert!(plain(&text).contains("\"outcome\":\"info\""), "{}", plain(&text));
}

#[test]
fn a_text_that_counts_as_nothing_is_named() {
    let text = told(&[r#""f":"write","value":null"#, r#""f":"read","value":"null""#], false);
    let notes = read(&text).notes;
    assert!(notes.iter().any(|note| note.to_string().contains(r#"read "null" as null"#)), "{notes:?}");
}

#[test]
fn what_could_be_an_answer_marks_its_operation() {
    let marked = |fields: &str| {
        let Recording { history, notes, .. } = read(&told(&[WROTE, fields], false));
        assert!(notes.iter().any(|note| note.to_string().contains("\"worked\"")), "{notes:?}");
        let history = history.unwrap();
        crate::Assumption::all(&history)
            .iter()
            .filter(|assumption| assumption.kind == crate::AssumptionKind::UnusedRefusal)
            .count()
    };
    assert_eq!(marked(r#""f":"cas","value":[5,6],"result":true,"worked":false"#), 0, "the answer is known");
    assert_eq!(marked(r#""f":"cas","value":[5,6],"worked":false"#), 1);
}
