//! Arrays and indented objects mean the same as their lines would, and errors point into the file.

use crate::{Format, FormatError, ReadOptions, Recording, read_bytes};
use tribunal_history::history::OpId;

fn record(text: &str) -> Recording {
    read_bytes(text.as_bytes(), "a.json", &ReadOptions::new()).unwrap().remove(0)
}

fn error(text: &str) -> FormatError {
    record(text).history.expect_err("it is malformed")
}

const WRITE: &str = r#"{"process":0,"f":"write","key":"x","value":1,"start":10,"end":25}"#;
const READ: &str = r#"{"process":"b}]","f":"read","key":"x","value":1,"start":12,"end":14}"#;

#[test]
fn layout_does_not_count() {
    let lines = record(&format!("{WRITE}\n{READ}\n")).history.unwrap();
    let indented = |text: &str| text.replace("{", "{\n  ").replace(",\"", ",\r\n  \"").replace('}', "\n}");
    // The name of a process with brackets in it stays as it is.
    let (write, read) = (indented(WRITE), READ.replace(",\"f\"", ",\n\"f\""));
    for text in [
        format!("[{WRITE},{READ}]"),
        format!("\n[\n {WRITE},\n {READ},\n]\n"),
        format!("[{write},\n{read}]"),
        format!("{write}\n{read}\n"),
        format!("{write},\n{read}"),
        format!("{WRITE}{READ}"),
        format!("{WRITE} {READ}\n"),
        format!("{WRITE},\n{READ},\n"),
        format!("{WRITE}\n{READ}{}", "\n".repeat(9_999)),
    ] {
        let recording = record(&text);
        assert_eq!(recording.format, Format::Native, "{text}");
        let history = recording.history.unwrap();
        assert_eq!(history.len(), 2, "{text}");
        for op in [OpId(0), OpId(1)] {
            assert_eq!(history.process_name(history.process(op)), lines.process_name(lines.process(op)));
            assert_eq!(history.function(op), lines.function(op));
            assert_eq!((history.start(op), history.end(op)), (lines.start(op), lines.end(op)));
        }
    }
    let open = record(&format!("[{WRITE},\n{READ},\n"));
    assert!(
        open.notes[0].to_string().contains("line 1 is not closed")
            && open.history.is_ok_and(|history| history.len() == 2)
    );
    let events =
        r#"[{"type":"invoke","process":0,"f":"read"},{"type":"ok","process":0,"f":"read","value":null}]"#;
    assert_eq!(record(events).format, Format::JepsenJson);
}

#[test]
fn errors_name_line_and_column_of_the_file() {
    let wrong = READ.replace("\"read\"", "\"shake\"");
    for (text, line, column) in [
        (format!("[{WRITE},{wrong}]"), 1, 89),
        (format!("[\n {WRITE},\n {wrong}]"), 3, 23),
        ("[{\n\"process\":0,\n\"f\":\n  \"shake\"}]".to_string(), 4, 3),
        (format!("[{WRITE},\n {{\"process\" 0}}]"), 2, 13),
        (format!("[{WRITE}\n 7]"), 2, 2),
        (format!("[{WRITE}] x"), 1, 69),
        (format!("[{WRITE},\n {{\"process\":0,"), 2, 2),
    ] {
        let error = error(&text);
        assert_eq!((error.line, error.column), (line, column), "{text}: {error}");
    }
}

#[test]
fn maps_of_clojure_are_operations() {
    let lines = record(&format!("{WRITE}\n{READ}\n")).history.unwrap();
    let maps = "{:process 0, :f :write, :key \"x\", :value 1, :start 10, :end 25}\n\
                #my.Op{:worker \"b}]\" :op :read :key \"x\" :value 1\n :start 12 :end 14, :latency ##Inf}";
    for text in [maps.to_owned(), format!("[{maps}]"), format!("; a run\n({maps})\n")] {
        let recording = record(&text);
        assert_eq!(recording.format, Format::JepsenEdn, "{text}");
        let history = recording.history.unwrap();
        let written = |history| {
            let mut text = Vec::new();
            crate::write(history, Format::Native, &mut text).unwrap();
            String::from_utf8(text).unwrap()
        };
        assert_eq!(written(&history), written(&lines));
    }
    for (text, line, column) in [
        ("[{:process 0 :f :read}\n {:process 1\n  :f :shuffle}]", 3, 6),
        ("{:process 0 :f :read}\n{:process 1 :f}", 2, 15),
        ("{:process 0 :f :read}\n{:process 1 :f :read", 2, 1),
        ("{:process 0 :f :read}\n7", 2, 1),
    ] {
        let error = error(text);
        assert_eq!((error.line, error.column), (line, column), "{text}: {error}");
    }
}
