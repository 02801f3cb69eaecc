//! What the inputs and outputs of key-value harnesses say.

use crate::{Format, ReadOptions, Recording, read_bytes};
use tribunal_history::history::{Function, History, OpId, Outcome};

fn record(text: &str) -> Recording {
    let recording = read_bytes(text.as_bytes(), "ops.json", &ReadOptions::new()).unwrap().remove(0);
    assert_eq!(recording.format, Format::Porcupine, "{text}");
    recording
}

/// Function, value (both values for a cas) and outcome of each operation.
fn told(history: &History) -> Vec<(Function, String, Outcome)> {
    let value = |op| {
        let values = history.micros(op).map(|micro| history.values().display(micro.value));
        values.collect::<Vec<_>>().join(">")
    };
    history.ops().map(|op| (history.function(op), value(op), history.outcome(op))).collect()
}

/// Operations of client 0, one after the other.
fn operations(parts: &[(&str, &str)]) -> String {
    let line = |(i, (input, output)): (usize, &(&str, &str))| {
        let (call, end) = (10 * i, 10 * i + 5);
        format!("{{\"ClientId\":0,\"Input\":{input},\"Call\":{call},\"Output\":{output},\"Return\":{end}}}\n")
    };
    parts.iter().enumerate().map(line).collect()
}

#[test]
fn inputs_and_outputs_become_operations() {
    use Function::{Append, Cas, Read, Write};
    use Outcome::{Fail, Info, Ok};
    for (input, output, expected) in [
        (r#"{"Op":"Put","Key":"k","Value":"a"}"#, r#"{"Value":""}"#, (Write, r#""a""#, Ok)),
        (r#"{"Op":"Get","Key":"k","Value":""}"#, r#"{"Value":"a"}"#, (Read, r#""a""#, Ok)),
        (r#"{"op":0,"key":"k","value":""}"#, r#"{"value":"a"}"#, (Read, r#""a""#, Ok)),
        (r#"{"op":1,"key":"k","value":"a"}"#, "null", (Write, r#""a""#, Ok)),
        (r#"{"type":"get","key":"k"}"#, r#"{"status":"not found","value":""}"#, (Read, "null", Ok)),
        (r#"{"Op":"Get","Key":"k"}"#, r#"{"Err":"ErrNoKey","Value":""}"#, (Read, "null", Ok)),
        (r#"{"Op":"Get","Key":"k"}"#, r#"{"Err":"","Value":"7"}"#, (Read, r#""7""#, Ok)),
        (r#"{"Op":"Get","Key":"k"}"#, r#"{"Found":false,"Value":0}"#, (Read, "null", Ok)),
        (r#"{"Op":"read"}"#, "5", (Read, "5", Ok)),
        (r#"{"Op":"put","Key":"k","Value":1}"#, r#"{"Err":"connection reset"}"#, (Write, "1", Info)),
        (r#"{"Op":"put","Key":"k","Value":1}"#, r#"{"status":"rejected"}"#, (Write, "1", Fail)),
        (r#"{"Op":"put","Key":"k","Value":1}"#, r#"{"Unknown":true}"#, (Write, "1", Info)),
        (r#"{"Op":"cas","Key":"k","From":1,"To":2}"#, r#"{"Ok":true}"#, (Cas, "1>2", Ok)),
        (r#"{"Op":2,"Old":1,"New":2}"#, r#"{"Ok":false}"#, (Cas, "1>2", Ok)),
    ] {
        let history =
            record(&operations(&[(input, output)])).history.unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(told(&history), [(expected.0, expected.1.to_owned(), expected.2)], "{input} {output}");
    }
    let text = operations(&[
        (r#"{"Op":2,"Key":"k","Value":"a"}"#, r#"{"Value":""}"#),
        (r#"{"Op":0,"Key":"k","Value":""}"#, r#"{"Value":"a"}"#),
    ]);
    let recording = record(&text);
    assert_eq!(recording.history.unwrap().function(OpId(0)), Append);
    assert!(recording.notes[0].to_string().contains("0 was read as get"), "{:?}", recording.notes);
}

#[test]
fn what_never_returned_is_of_unknown_outcome() {
    for end in ["null", "9223372036854775807"] {
        let text = operations(&[(r#"{"Op":"Put","Key":"k","Value":"a"}"#, "null")])
            .replace("\"Return\":5", &format!("\"Return\":{end}"));
        assert_eq!(told(&record(&text).history.unwrap())[0].2, Outcome::Info, "{end}");
    }
}

#[test]
fn what_go_writes_for_nothing_is_there_at_first() {
    for (zero, one) in [("0", "1"), ("\"\"", "\"a\"")] {
        let input = format!("{{\"Op\":\"Write\",\"Value\":{one}}}");
        let output = format!("{{\"Value\":{zero}}}");
        let recording = record(&operations(&[(r#"{"Op":"Read"}"#, &output), (&input, "null")]));
        let history = recording.history.unwrap();
        assert_eq!(history.values().display(history.initial(history.micro(OpId(0)).key().unwrap())), zero);
        assert!(recording.notes[0].to_string().contains("--initial"), "{:?}", recording.notes);
    }
}

#[test]
fn errors_point_into_the_input() {
    let text = operations(&[(r#"{"Op":"Frob","Key":"k","Value":"a"}"#, "null")]);
    let error = record(&text).history.unwrap_err();
    assert_eq!((error.line, error.column), (1, text.find("\"Frob").unwrap() as u64 + 1), "{error}");
}
