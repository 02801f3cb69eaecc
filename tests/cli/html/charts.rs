//! The charts of a profile, in a browser.

use super::browser::Browser;
use super::sound;
use crate::support::{folder, run_in};

/// Lets the first button save its chart, and parses that file as `saved`.
const SAVE: &str = "HTMLAnchorElement.prototype.click = function () {
    window.file = this.download;
    window.saved = new DOMParser().parseFromString(decodeURIComponent(this.href.split(',')[1]), 'image/svg+xml');
}; 0";

/// The labels in all timelines that overlap an earlier one, when everything is in sight.
const OVERLAPS: &str = "[...document.querySelectorAll('.clients')].flatMap(({ timeline }) => {
    const texts = [];
    timeline.pen.fillText = (text, x, y, room) => texts.push({ text, x, y, end: x + Math.min(room, timeline.pen.measureText(text).width) });
    timeline.key('0');
    return texts.filter((a, at) => texts.slice(0, at).some(b => a.y === b.y && a.x < b.end && b.x < a.end));
}).map(label => label.text).join()";

#[test]
#[ignore = "needs chromium"]
fn a_chart_is_saved_as_a_file_that_needs_no_page_and_no_colour() {
    let folder = folder(&[]);
    let run = |words: &str| run_in(folder.path(), &Vec::from_iter(words.split(' '))).code;
    for seed in 0..4 {
        assert_eq!(
            run(&format!("generate -n 200 --violation stale-read --seed {seed} -o a&{seed}.jsonl")),
            0
        );
    }
    assert_eq!(run("profile . -o report.html"), 0);

    let mut browser = Browser::start();
    let mut tab = browser.open(&folder.path().join("report.html"));
    sound(&mut tab);
    assert_eq!(tab.text(OVERLAPS), "");

    tab.run(SAVE);
    tab.click(".chart .save");
    assert_eq!(
        tab.text("file + ' ' + saved.documentElement.namespaceURI"),
        "staleness.svg http://www.w3.org/2000/svg"
    );
    assert_eq!(tab.number("saved.querySelectorAll('parsererror, script, style, [href]').length"), 0);
    assert!(tab.text("saved.documentElement.textContent").contains("a&3 (n = "));

    let dashes = "[...saved.querySelectorAll('.series [stroke-dasharray]')].map(line => line.getAttribute('stroke-dasharray'))";
    assert_eq!(tab.number(&format!("new Set({dashes}).size")), 4);
    assert_eq!(tab.faults(), [""; 0]);
}
