//! The page of `tribunal maelstrom test`, in the browser.

use super::browser::Browser;
use crate::support::{folder, run_in};
use std::path::{Path, PathBuf};

/// Runs a test that is invalid, and returns its page. On a busy machine a short one may miss the bug.
fn page(folder: &Path, words: &str) -> PathBuf {
    let node = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/run/node.py");
    let is_violated = |seconds: &str| {
        let words = format!(
            "--rate 100 --time-limit {seconds} --recovery-time 0.2 --op-timeout 60 --start-timeout 60 {words}"
        );
        let words: Vec<&str> =
            ["maelstrom", "test", "--bin", node].into_iter().chain(words.split(' ')).collect();
        run_in(folder, &words).out.contains("VIOLATED")
    };
    assert!(["0.5", "3", "15"].into_iter().any(is_violated), "{words}");
    folder.join("store/latest/report.html")
}

#[test]
#[ignore = "needs chromium, python3"]
fn the_page_has_the_violation_its_messages_and_the_partitions() {
    let mut browser = Browser::start();
    let folder = folder(&[]);

    let words = "-w broadcast --node-count 3 --nemesis partition --nemesis-interval 100000 --seed 1 broadcast no-retry";
    let mut tab = browser.open(&page(folder.path(), words));
    assert!(tab.text("document.querySelector('h1').textContent").contains("violated: eventual"));
    assert!(tab.text("document.querySelector('.violation .sentence').textContent").contains("was lost"));
    assert!(tab.text("document.querySelector('#figures').textContent").contains("messages per op"));

    let messages = tab.text("document.querySelector('#messages svg').textContent");
    assert!(
        messages.contains("LOST in a partition") && messages.contains(r#"{"type":"broadcast""#),
        "{messages}"
    );
    let wrong =
        tab.text("[...document.querySelectorAll('#messages .in-bad text')].map(e => e.textContent).join()");
    assert!(wrong.contains("read_ok") && wrong.matches('✗').count() == 1, "{wrong}");

    // The partition is shaded where the operations are, and the final reads come after it.
    let edges = "(selector => { const r = document.querySelector(selector).getBoundingClientRect(); return [r.left, r.right]; })";
    let overhang = format!(
        "{edges}('#latency [data-outcome=ok]').map((x, i) => Math.round(x - {edges}('#latency .partition')[i]))"
    );
    assert!(tab.number(&format!("{overhang}[0]")).abs() < 60 && tab.number(&format!("{overhang}[1]")) > 0);

    for (width, scheme) in [(1200, "light"), (380, "dark")] {
        tab.width(width);
        tab.media("screen", scheme);
        assert_eq!(
            tab.number("document.documentElement.scrollWidth - document.documentElement.clientWidth"),
            0
        );
        assert_ne!(
            tab.text("getComputedStyle(document.querySelector('#latency .partition')).fill"),
            "rgb(0, 0, 0)"
        );
    }
    assert_eq!(tab.faults(), Vec::<String>::new());

    let mut tab = browser.open(&page(folder.path(), "-w echo --node-count 1 --seed 1 echo markup"));
    assert!(tab.text("document.querySelector('#messages').textContent").contains("<img src=x"));
    assert_eq!(tab.number("document.images.length + (window.pwned ?? 0)"), 0);
    assert_eq!(tab.faults(), Vec::<String>::new());
}
