//! Columns mean the same as the same cells in a CSV file, and as the same objects in lines of JSON.

use super::*;
use crate::{ReadOptions, read_bytes, write};
use tribunal_history::history::History;

const NAMES: [&str; 8] = ["client", "Op", "key", "value", "start", "end", "outcome", "rack"];

type Row<'a> = [Cell<'a>; 8];

fn recording(names: &[&str], rows: &[Vec<Cell<'_>>], options: &ReadOptions) -> Recording {
    let mut heading = Heading::new(names.iter().copied());
    let mut table = Table::new("frame", options);
    for (row, number) in rows.iter().zip(1..) {
        table.push(&mut heading, number, row);
    }
    table.finish(&heading)
}

fn of(rows: &[Row<'_>]) -> Recording {
    let rows: Vec<_> = rows.iter().map(|row| row.to_vec()).collect();
    recording(&NAMES, &rows, &ReadOptions::new())
}

fn lines(history: &History) -> String {
    let mut out = Vec::new();
    write(history, Format::Native, &mut out).unwrap();
    String::from_utf8(out).unwrap()
}

/// The result for the same operations as lines of JSON.
fn native(text: &str) -> String {
    lines(read_bytes(text.as_bytes(), "a.jsonl", &ReadOptions::new()).unwrap()[0].history.as_ref().unwrap())
}

#[test]
fn columns_say_what_lines_say() {
    use Cell::{Int, Json, Missing, Text};
    let recording = of(&[
        [Int(0), Text("set"), Text("x"), Int(1), Int(10), Int(25), Missing, Text("a")],
        [Text("c2"), Text("cas"), Text("x"), Text("[1,2]"), Int(26), Int(30), Text("ok"), Missing],
        [Text("3"), Text("GET"), Text("x"), Json("2"), Int(31), Int(40), Missing, Missing],
        [Int(3), Text("write"), Text("nice"), Text("7"), Int(41), Missing, Text("timeout"), Missing],
        // Missing values are null, except for unknown results.
        [Int(4), Text("read"), Text("y"), Missing, Int(41), Int(42), Missing, Missing],
        [Int(5), Text("read"), Text("y"), Missing, Int(41), Missing, Text("info"), Missing],
        [Int(6), Text("write"), Text("y"), Missing, Int(41), Int(43), Missing, Missing],
        [Int(7), Text("dequeue"), Missing, Missing, Int(41), Missing, Text("info"), Missing],
    ]);
    let expected = native(
        r#"{"process":0,"f":"write","key":"x","value":1,"start":10,"end":25}
{"process":"c2","f":"cas","key":"x","value":[1,2],"start":26,"end":30}
{"process":3,"f":"read","key":"x","value":2,"start":31,"end":40}
{"process":3,"f":"write","key":"nice","value":7,"start":41,"outcome":"info"}
{"process":4,"f":"read","key":"y","value":null,"start":41,"end":42}
{"process":5,"f":"read","key":"y","start":41,"outcome":"info"}
{"process":6,"f":"write","key":"y","value":null,"start":41,"end":43}
{"process":7,"f":"dequeue","start":41,"outcome":"info"}"#,
    );
    assert_eq!(lines(&recording.history.unwrap()), expected);
    assert!(
        matches!(&recording.notes[..], [note] if note.to_string().ends_with("ignore = [\"rack\"]")),
        "{:?}",
        recording.notes
    );
}

#[test]
fn a_result_beside_the_argument_is_the_result() {
    use Cell::{Int, Missing, Text};
    let names = ["process", "f", "arg", "result", "old", "new", "start", "end"];
    let rows = [
        vec![Int(0), Text("write"), Int(1), Missing, Missing, Missing, Int(1), Int(2)],
        vec![Int(0), Text("read"), Missing, Int(1), Missing, Missing, Int(3), Int(4)],
        vec![Int(0), Text("cas"), Missing, Cell::Bool(true), Int(1), Int(2), Int(5), Int(6)],
        vec![Int(0), Text("read"), Missing, Missing, Missing, Missing, Int(7), Int(8)],
    ];
    let expected = native(
        r#"{"process":0,"f":"write","value":1,"start":1,"end":2}
{"process":0,"f":"read","value":1,"start":3,"end":4}
{"process":0,"f":"cas","value":[1,2],"ok":true,"start":5,"end":6}
{"process":0,"f":"read","value":null,"start":7,"end":8}"#,
    );
    assert_eq!(lines(&recording(&names, &rows, &ReadOptions::new()).history.unwrap()), expected);
    let any = ReadOptions { nil_read: Some(NilRead::Any), ..ReadOptions::new() };
    let history = recording(&names, &rows, &any).history.unwrap();
    assert!(!lines(&history).contains("null"), "the result was not recorded");
}

#[test]
fn calls_of_a_type_of_one_s_own_return_null_too() {
    use Cell::{Int, Missing, Text};
    let options = ReadOptions { spec: Some("custom".into()), ..ReadOptions::new() };
    let names = ["process", "f", "value", "result", "start", "end"];
    let rows = [vec![Int(0), Text("buy"), Int(2), Missing, Int(1), Int(2)]];
    let text = br#"{"process":0,"f":"buy","value":2,"result":null,"start":1,"end":2}"#;
    let expected = read_bytes(text, "a.jsonl", &options).unwrap().remove(0).history.unwrap();
    assert_eq!(lines(&recording(&names, &rows, &options).history.unwrap()), lines(&expected));
}

#[test]
fn calls_and_answers_are_lines_too() {
    use Cell::{Int, Missing, Text};
    let names = ["type", "process", "f", "value", "time"];
    let rows = [
        vec![Text("invoke"), Int(0), Text("write"), Int(1), Int(1)],
        vec![Text("invoke"), Int(1), Text("read"), Missing, Int(2)],
        vec![Text("ok"), Int(1), Text("read"), Missing, Int(3)],
        vec![Text("info"), Int(0), Text("write"), Int(1), Int(4)],
        vec![Text("info"), Text("nemesis"), Text("kill"), Text("n1"), Int(5)],
    ];
    let history = recording(&names, &rows, &ReadOptions::new()).history.unwrap();
    assert_eq!((history.len(), history.events().len()), (2, 1));
    assert_eq!(history.outcome(tribunal_history::history::OpId(0)), Outcome::Info);
    assert_eq!(
        history.micro(tribunal_history::history::OpId(1)).value,
        tribunal_history::history::Value::NULL
    );
}

#[test]
fn errors_name_row_and_column() {
    use Cell::{Int, Missing, Text};
    let good = [Int(0), Text("write"), Text("x"), Int(1), Int(10), Int(25), Missing, Missing];
    let wrong = |at: usize, cell| {
        let mut row = good;
        row[at] = cell;
        let error = of(&[good, row]).history.unwrap_err();
        (error.line, error.column, error.found)
    };
    assert_eq!(wrong(1, Text("shuffle")), (2, 2, "`shuffle`".into()));
    assert_eq!(wrong(4, Text("soon")), (2, 5, "`soon`".into()));
    assert_eq!(wrong(6, Int(200)), (2, 7, "`200`".into()));
    assert_eq!(wrong(0, Missing), (2, 0, "no \"process\"".into()));
    for rows in [vec![], vec![vec![Int(1), Int(2)]]] {
        let error = recording(&["a", "b"], &rows, &ReadOptions::new()).history.unwrap_err();
        assert!(error.line == 0 && error.to_string().contains("the columns a, b"), "{error}");
    }
}
