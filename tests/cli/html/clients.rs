//! The timeline of all clients, used with mouse and keyboard.

use super::{Browser, folder, page, sound};

/// Four clients take turns to write the next number and read it. The read in the middle is stale.
fn line(i: usize, all: usize) -> String {
    let (f, value) = (["write", "read"][i % 2], i / 2 - usize::from(i == all / 2 + 1));
    let (process, start, end) = (i % 4, 10 * i, 10 * i + 7);
    format!(
        r#"{{"process":{process},"f":"{f}","key":"x","value":{value},"start":{start},"end":{end},"request_id":"r{i}z"}}"#
    )
}

/// A folder with the page of so many operations, which must keep its limit of size.
fn bounded_page(all: usize) -> tempfile::TempDir {
    let mut text: String = (0..all).map(|i| line(i, all) + "\n").collect();
    for (time, rest) in [
        (100, r#""start-partition""#),
        (150, r#""kill""#),
        (200, r#""start""#),
        (900, r#""stop-partition""#),
        (950, r#""slow disk","until":990"#),
    ] {
        text += &format!("{{\"event\":\"annotation\",\"time\":{time},\"text\":{rest}}}\n");
    }
    let folder = folder(&[("h.jsonl", &text)]);
    assert!(page(folder.path(), &["h.jsonl"], 1).len() < 2_000_000);
    folder
}

fn explore(all: usize) {
    let folder = bounded_page(all);
    let mut browser = Browser::start();
    let mut tab = browser.open(&folder.path().join("report.html"));
    sound(&mut tab);
    let stale = all / 2 + 1;
    assert!(
        tab.text("document.querySelector('.story .guilty').textContent")
            .contains(&format!("request_id r{stale}z"))
    );
    tab.run("window.t = document.querySelector('.clients').timeline; t.canvas.scrollIntoView({behavior: 'instant'})");
    assert_eq!(tab.number("t.data.counts.flat().reduce((a, b) => a + b)"), all as i64);
    assert_eq!(
        tab.text("t.data.faults.filter(f => f[1] > f[0]).join(' ')"),
        "100,900,start-partition 150,200,kill 950,990,slow disk"
    );

    let place = |op: usize| {
        format!(
            "((b, c) => [c.x + b.x + 9, c.y + b.y + 9])(t.boxes.find(b => b.row.id == {op}), t.canvas.getBoundingClientRect())"
        )
    };
    let recorded = "document.querySelector('.recorded').textContent";
    tab.drag(&place(stale - 1), 0);
    let (old, new) = (all / 4 - 1, all / 4);
    assert_eq!(
        tab.text(recorded),
        format!(
            "P0 write {new}, ok, took 7 ticks\nx holds: {old} before, {new} after\nline {stale}: {}",
            line(stale - 1, all)
        )
    );
    tab.key("j");
    assert!(tab.text(recorded).ends_with(&line(stale, all)));

    let (from, length) = ("Math.round(t.from)", "Math.round(t.length)");
    let first = (tab.number(from), tab.number(length));
    tab.drag(&place(stale), -200);
    assert!(tab.number(from) > first.0);
    tab.key("v");
    tab.key("ArrowLeft");
    assert!(tab.number(from) < first.0);
    tab.key("-");
    assert_eq!(tab.number(length), 2 * first.1);
    tab.click("[data-key='0']");
    assert_eq!(tab.number(length), 10 * all as i64 - 3);
    tab.key("/");
    tab.write(&format!("r{stale}z"));
    assert_eq!(tab.text("document.querySelector('.found').textContent"), "1 found");

    let ground = "t.pen.getImageData(1, 1, 1, 1).data.join()";
    tab.media("", "dark");
    tab.wait(ground, "21,24,29,255");
    tab.media("print", "dark");
    tab.wait(ground, "255,255,255,255");
    tab.media("", "light");
    tab.width(420);
    tab.wait("String(t.canvas.width < 420 && document.documentElement.scrollWidth <= 420)", "true");
    assert_eq!(tab.faults(), Vec::<String>::new());
}

#[test]
#[ignore = "needs chromium"]
fn only_a_history_with_a_clock_has_latencies() {
    let events = r#"{:type :invoke, :f :write, :value 1, :process 0}
{:type :ok, :f :write, :value 1, :process 0}
{:type :invoke, :f :read, :value nil, :process 1}
{:type :ok, :f :read, :value 2, :process 1}
"#;
    let figure = "P1: W(x)1\nP2:        R(x)2\n";
    let drawn = "((t, texts) => (t.write = (colour, text) => texts.push(text), t.draw(),
        [...texts, t.describe(t.table.rows[0])].join()))(document.querySelector('.clients').timeline, [])";
    let mut browser = Browser::start();

    for (history, has_clock) in [(super::VIOLATED, true), (figure, false), (events, false)] {
        let folder = folder(&[("h", history)]);
        page(folder.path(), &["h"], 1);
        let texts = browser.open(&folder.path().join("report.html")).text(drawn);
        assert_eq!(["latency", "/tick", "took"].map(|word| texts.contains(word)), [has_clock; 3], "{texts}");
    }
}

#[test]
#[ignore = "slow: only a large input reaches the limit"]
fn the_page_of_a_long_history_is_bounded() {
    bounded_page(24_000);
}

#[test]
#[ignore = "needs chromium"]
fn more_operations_than_a_page_holds_in_full() {
    explore(24_000);
}

#[test]
#[ignore = "manual: takes a minute in a debug build"]
fn a_million_operations() {
    explore(1_000_000);
}
