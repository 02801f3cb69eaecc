//! Every text file opens in each encoding that a history may have.

use crate::support::{CONSISTENT, VIOLATED, folder, run_in, said, timeless};

/// A machine that gives out the tickets 0, 1, 2, …
const SPEC: &str =
    "fn initial() { 0 }\nfn step(state, f, value, result) { if result == state { state + 1 } }\n";

const TICKETS: &str = r#"{"process":0,"f":"take","result":0,"start":1,"end":2}
{"process":1,"f":"take","result":0,"start":3,"end":4}
"#;

/// A text as Notepad, PowerShell and spreadsheets save it.
fn saved_forms(text: &str) -> [Vec<u8>; 3] {
    let marked = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let utf16 = |bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(bytes).collect();
    [utf16(u16::to_le_bytes), utf16(u16::to_be_bytes), marked.clone().into_bytes()]
}

#[test]
fn a_file_means_the_same_in_each_encoding_and_malformed_text_is_refused() {
    let renamed = VIOLATED.replace("\"process\"", "\"wér\"");
    let project = folder(&[("run.jsonl", VIOLATED), ("own.jsonl", &renamed), ("tickets.jsonl", TICKETS)]);
    let run = |command: &str| run_in(project.path(), &Vec::from_iter(command.split(' ')));
    let result = run("check run.jsonl --format jsonl --certificates inline").out;

    for (file, text, command, code) in [
        (
            "own.toml",
            "[read]\nfields = { process = \"wér\" }\n",
            "check --mapping own.toml own.jsonl --strict",
            1,
        ),
        (
            "ci.toml",
            "[check]\nrequire-ops = 100\nmodel = \"sequential\"\n",
            "--config ci.toml check run.jsonl",
            4,
        ),
        ("tickets.rhai", SPEC, "check --spec tickets.rhai tickets.jsonl", 1),
        ("quorum.toml", "n = 3\n[quorum]\nr = 1\nw = 1\n", "quorum quorum.toml", 1),
        ("result.jsonl", &result, "certify run.jsonl result.jsonl", 0),
        ("result.jsonl", &result, "merge result.jsonl", 1),
    ] {
        let ending = |bytes: &[u8]| {
            std::fs::write(project.path().join(file), bytes).unwrap();
            let ran = run(command);
            (ran.code, timeless(&ran.out), ran.err)
        };
        let plain = ending(text.as_bytes());
        assert_eq!(plain.0, code, "{command}: {plain:?}");
        for bytes in saved_forms(text) {
            assert_eq!(ending(&bytes), plain, "{command}");
        }

        let (code, _, error) = ending(&[b"\n\xe9", text.as_bytes()].concat());
        assert!(code == 2 && error.contains(file) && error.contains("line 2 is not valid UTF-8"), "{error}");
    }
}

#[test]
fn wide_text_that_cannot_be_decoded_is_an_error_also_in_a_folder() {
    let table = "process,f,key,value\n0,write,x,1\n0,read,x,2\n";
    let marked = format!("\u{feff}{table}");
    let utf16 = |bytes: fn(u16) -> [u8; 2]| Vec::from_iter(table.encode_utf16().flat_map(bytes));
    let utf32 = |bytes: fn(u32) -> [u8; 4]| Vec::from_iter(marked.chars().map(u32::from).flat_map(bytes));

    for bytes in
        [utf16(u16::to_le_bytes), utf16(u16::to_be_bytes), utf32(u32::to_le_bytes), utf32(u32::to_be_bytes)]
    {
        let runs = folder(&[("a.jsonl", CONSISTENT)]);
        std::fs::write(runs.path().join("b.csv"), bytes).unwrap();
        let ran = run_in(runs.path(), &["check", "."]);
        assert!(ran.code == 2 && said(&ran).contains("save it as UTF-8"), "{}", said(&ran));
    }
}
