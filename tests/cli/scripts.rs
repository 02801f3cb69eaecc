//! Sends names and values in many scripts through every report, including some that would break out of a format.

use crate::support::{folder, objects, run_in};
use serde_json::{Value, json};
use std::path::Path;
use tribunal_tiers::cases;
use unicode_width::UnicodeWidthStr;

const TEXTS: &[&str] = &[
    "plain",
    "日本語のキー",
    "السلام لا",
    "שלום",
    "हिन्दी",
    "ภาษาไทย",
    "한국어",
    "Ελληνικά",
    "ключ",
    "e\u{301}e\u{301}",
    "👩\u{200d}👩\u{200d}👧",
    "👍🏽👍🏿",
    "🇩🇪🇫🇷",
    "☝\u{fe0f}❤\u{fe0f}",
    "\u{202e}gnp.exe",
    "\u{2067}א",
    "<script>alert(1)</script>",
    "]]><x>&amp;",
    "\"'`\\",
    "::error::x",
    "##[error]y",
    "%0A::set-env name=X::1",
    "\u{1b}[31mred",
    "a\nb\r\nc\td",
    "\u{0}\u{7f}\u{85}",
    "\u{2028}\u{feff}\u{ffff}",
    "{\"a\":[1]}",
    "#!;|$(x)",
    " ",
    "",
];

/// A generator of its own: the same texts in every run.
struct Dice(u64);

impl Dice {
    fn text(&mut self) -> String {
        let mut roll = |sides: usize| {
            self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (self.0 >> 33) as usize % sides
        };
        match roll(4) {
            0 => format!("{}{}", TEXTS[roll(TEXTS.len())], TEXTS[roll(TEXTS.len())]),
            1 => TEXTS[roll(TEXTS.len())].repeat(12),
            _ => TEXTS[roll(TEXTS.len())].to_owned(),
        }
    }
}

/// A read of a value that was replaced. All names and values are random.
fn history(dice: &mut Dice) -> String {
    let (key, old, other) = (dice.text(), dice.text() + "1", dice.text());
    let op = |process: &str, f: &str, value: &str, start: u32| {
        json!({"process": process, "f": f, "key": key, "value": value, "start": start, "end": start + 5})
            .to_string()
    };
    let lines = [
        json!({"history": dice.text() + "h"}).to_string(),
        op(&(dice.text() + "p"), "write", &old, 0),
        json!({"event": "annotation", "time": 8, "text": dice.text()}).to_string(),
        op(&(dice.text() + "q"), "write", &(other + "2"), 10),
        op(&(dice.text() + "r"), "read", &old, 20),
    ];
    lines.join("\n") + "\n"
}

/// No character controls a terminal or an XML parser.
#[track_caller]
fn still(text: &str) {
    let acts = |c: char| {
        c != '\n' && c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2028}' | '\u{ffff}')
    };
    assert!(!text.contains(acts), "{text:?}");
}

/// No character controls a log reader either.
#[track_caller]
fn calm(text: &str) {
    still(text);
    let command = |line: &str| line.trim_start().starts_with("::") || line.contains("##[");
    assert!(!text.lines().any(command), "{text}");
}

fn read(folder: &Path, name: &str) -> String {
    std::fs::read_to_string(folder.join(name)).unwrap()
}

#[track_caller]
fn is_xml(text: &str) {
    let mut reader = quick_xml::Reader::from_str(text);
    let mut depth = 0;
    loop {
        match reader.read_event().unwrap_or_else(|error| panic!("{error}: {text}")) {
            quick_xml::events::Event::Start(_) => depth += 1,
            quick_xml::events::Event::End(_) => depth -= 1,
            quick_xml::events::Event::Eof => return assert_eq!(depth, 0),
            _ => {}
        }
    }
}

#[test]
fn every_text_is_text_in_every_report() {
    let mut dice = Dice(7);
    let folder = folder(&[]);
    let folder = folder.path();
    let run = |args: &[&str], code: i32| {
        let ran = run_in(folder, args);
        assert_eq!(ran.code, code, "{args:?}: {}{}", ran.out, ran.err);
        assert!(!ran.err.contains("panicked"), "{}", ran.err);
        ran
    };
    for round in 0..cases(1, 15) {
        std::fs::write(folder.join("h.jsonl"), history(&mut dice)).unwrap();
        let check = |format: &str| run(&["check", "--format", format, "h.jsonl"], 1).out;
        let human = check("human");
        calm(&human);
        // A row is as wide as it was drawn: every bar that ends at the picture's last time ends in its last column.
        let rows: Vec<&str> = human.lines().filter(|line| line.contains('┤') || line.contains('┫')).collect();
        assert!(!rows.is_empty() && rows.iter().all(|row| row.width() <= 100), "round {round}: {human}");
        let results = check("jsonl");
        assert_eq!(objects(&results)[0]["verdict"], "violated");
        assert!(serde_json::from_str::<Value>(&check("json")).is_ok());
        let junit = check("junit");
        still(&junit);
        is_xml(&junit);
        let github = check("github");
        assert_eq!(github.lines().count(), 2, "{github}");
        assert!(github.starts_with("::error file=h.jsonl,"), "{github}");
        calm(github.lines().next_back().unwrap());
        let html = check("html");
        assert!(!html.contains("<script>alert") && !html.contains("]]>"), "{html}");
        calm(&run(&["profile", "h.jsonl"], 0).out);
        let exports = ["--export", "dot=x.dot", "--export", "svg=x.svg", "--export", "trace=x.json"];
        let ran = run(
            &[&["shrink", "-o", "small.jsonl", "--format", "jsonl", "h.jsonl"][..], &exports].concat(),
            1,
        );
        calm(&ran.err);
        is_xml(&read(folder, "x.svg"));
        assert!(serde_json::from_str::<Value>(&read(folder, "x.json")).is_ok());
        assert!(!read(folder, "x.dot").contains('\u{1b}'));
        run(&["check", "small.jsonl"], 1);
        std::fs::write(folder.join("results"), results).unwrap();
        calm(&run(&["merge", "results"], 1).out);
        calm(&run(&["certify", "h.jsonl", "results"], 0).out);
        run(&["convert", "--format", "jsonl", "-o", "copy.jsonl", "h.jsonl"], 0);
        run(&["check", "copy.jsonl"], 1);
    }
}

/// Bars that begin and end together do so in every row, whatever is written in them.
#[test]
fn pictures_are_straight() {
    for text in TEXTS.iter().filter(|text| !text.trim().is_empty()) {
        let op = |process: &str, f: &str, value: &str, start: u32| {
            json!({"process": process, "f": f, "value": value, "start": start, "end": start + 50}).to_string()
                + "\n"
        };
        let history =
            op("a", "write", &format!("{text}1"), 0) + &op("b", "write", "x", 0) + &op("c", "read", "y", 100);
        let folder = folder(&[("h.jsonl", &history)]);
        let out = run_in(folder.path(), &["check", "h.jsonl"]).out;
        let ends: Vec<usize> = out
            .lines()
            .filter(|line| line.starts_with("    a ") || line.starts_with("    b "))
            .map(|line| line.trim_end().width())
            .collect();
        assert!(ends.windows(2).all(|pair| pair[0] == pair[1]), "{text}:\n{out}");
    }
}
