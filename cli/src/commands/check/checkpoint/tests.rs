//! A run continues from a file exactly as it was written, or refuses the file and names it.

#[path = "../../../../../tests/released/archives.rs"]
mod archives;

use super::*;

fn header(model: &str) -> Header {
    Header::new(serde_json::from_value(serde_json::json!([["model", model]])).unwrap())
}

fn open(path: &Path, model: &str) -> (Checkpoint, Earlier, Option<String>) {
    match Checkpoint::with_header(path, Duration::ZERO, header(model)) {
        Ok(opened) => opened,
        Err(_) => panic!("{} is refused", path.display()),
    }
}

#[test]
fn what_was_judged_is_found_again_and_whatever_else_is_refused_by_name() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("run.checkpoint");
    let (mut checkpoint, earlier, warning) = open(&path, "a");
    assert!(earlier.lines.is_empty() && warning.is_none());
    let known = ("a.jsonl".to_owned(), 7);
    let results = || vec![Piece::Text("{}".into())];
    let mut judged = Judged { results: results(), known: Some(known.clone()), ..Judged::default() };
    checkpoint.add(&mut judged);
    assert_eq!(judged.results.len(), 1);
    checkpoint.write().unwrap();

    let (_, earlier, warning) = open(&path, "a");
    assert!(warning.is_none());
    assert!(matches!(&earlier.of(&known).unwrap().results[..], [Piece::Text(text)] if text == "{}"));
    let (checkpoint, earlier, _) = open(&path, "a");
    assert!(earlier.of(&("b.jsonl".to_owned(), 8)).is_none() && checkpoint.remark().is_none());
    assert!(earlier.of(&("a.jsonl".to_owned(), 8)).is_none(), "another history of that name");
    assert!(checkpoint.remark().unwrap().contains("another history by the name of a.jsonl"));

    let whole = std::fs::read(&path).unwrap();
    let refused = |bytes: &[u8], why: &str| {
        std::fs::write(&path, bytes).unwrap();
        let (_, earlier, warning) = open(&path, "a");
        assert!(earlier.lines.is_empty());
        let warning = warning.unwrap();
        assert!(warning.contains(why) && warning.contains("run.checkpoint"), "{warning}");
    };
    for length in (1..whole.len()).filter(|length| *length > 14) {
        refused(&whole[..length], "is torn");
    }
    let replaced = |from: &str, to: &str| {
        assert_eq!(from.len(), to.len());
        let at = whole.windows(from.len()).position(|bytes| bytes == from.as_bytes()).unwrap();
        [&whole[..at], to.as_bytes(), &whole[at + to.len()..]].concat()
    };
    refused(&replaced("a.jsonl", "b.jsonl"), "is torn");
    refused(&replaced("\"model\",\"a\"", "\"model\",\"b\""), "other options");
    refused(&replaced("\"checkpoint\":2", "\"checkpoint\":9"), "another version");

    std::fs::write(&path, "{\"process\":0,\"f\":\"read\"}\n").unwrap();
    assert!(
        Checkpoint::with_header(&path, Duration::ZERO, header("a")).is_err(),
        "a history is not replaced"
    );
}

#[test]
fn the_searches_of_another_release_resume_without_its_verdicts() {
    let mut earlier_header = serde_json::json!(header("a"));
    earlier_header["judged_by"].take();
    let judged = ("done.jsonl".to_owned(), 7);
    let line = Line {
        history: judged.0.clone(),
        fingerprint: format!("{:032x}", judged.1),
        tally: Tally::default(),
        results: Vec::new(),
        files: Vec::new(),
    };
    let state = (5, Arc::new(vec![1, 2, 3]));

    let mut file = tempfile::NamedTempFile::new().unwrap();
    let (header, lines) =
        (serde_json::from_value(earlier_header).unwrap(), format!("{}\n", serde_json::json!(line)));
    form::write(&mut file, &header, &lines, &vec![(("long.jsonl".into(), 8), vec![state.clone()])]).unwrap();

    let (checkpoint, earlier, warning) = open(file.path(), "b");
    assert!(warning.unwrap().contains("is of another release"));
    assert!(earlier.of(&judged).is_none());
    assert!(earlier.of(&("long.jsonl".to_owned(), 9)).is_none());
    assert_eq!(earlier.searches.of("long.jsonl").unwrap().states(), [state]);
    assert_eq!(checkpoint.remark(), None);
}

#[test]
fn a_much_later_version_opens_the_stored_file_of_each_release() {
    let mut later = serde_json::json!(header("a"));
    (later["version"], later["judged_by"]) = ("3.7.0".into(), "3.7.0".into());
    let later: Header = serde_json::from_value(later).unwrap();

    let stored = archives::unpack(concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/released/stored"));
    let pattern = format!("{}/**/*.checkpoint", stored.path().display());
    let files = Vec::from_iter(glob::glob(&pattern).unwrap().map(Result::unwrap));
    assert!(files.len() > 40);
    for file in files {
        let content = form::read(&std::fs::read(&file).unwrap(), &later);
        assert!(content.is_ok_and(|content| content.is_of_other_release), "{}", file.display());
    }
}
