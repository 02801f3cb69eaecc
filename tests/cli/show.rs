//! `show` draws histories that it cannot check.

use crate::support::{VIOLATED, folder, run_in};
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use tribunal::spec::Plain;
use tribunal::testing::Trial;
use tribunal::{Model, Recorder, assert_consistent};

#[derive(Clone, PartialEq, Eq, Hash, Debug, serde::Serialize, serde::Deserialize)]
enum Op {
    Reserve(u8, String),
    Count,
}

#[test]
fn a_failed_test_leaves_a_page_and_a_history_that_shows_its_violation() {
    let seats = Plain::<u8, Op, u8>::new(0, |taken, op| {
        *taken += if let Op::Reserve(seats, _) = op { *seats } else { 0 };
        *taken
    });
    let recorder = Recorder::<Plain<u8, Op, u8>>::default();
    recorder.client().invoke(Op::Reserve(2, "<b>".into())).ok(2);
    recorder.client().invoke(Op::Count).ok(0);

    let folder = folder(&[]);
    let trial = Trial::new().report_dir(folder.path());
    let failed = catch_unwind(AssertUnwindSafe(|| {
        assert_consistent!(recorder.finish(), seats, Model::Linearizable, trial)
    }));
    let message = *failed.unwrap_err().downcast::<String>().unwrap();
    let named =
        |what: &str| message.lines().find_map(|line| line.trim().strip_prefix(what)).expect(what).trim();

    let shown = run_in(folder.path(), &["show", named("history:")]);
    assert_eq!(shown.code, 0, "{}", shown.err);
    for text in
        ["its test found them not linearizable", "Reserve(2, \"<b>\") → 2", "✗ #1, by P1, called Count() → 0"]
    {
        assert!(shown.out.contains(text), "{text}: {}", shown.out);
    }

    let checked = run_in(folder.path(), &["check", named("history:")]);
    assert!(checked.code == 2 && checked.out.contains("`tribunal show FILE`"), "{}", checked.out);

    assert_eq!(run_in(folder.path(), &["show", named("history:"), "-o", "shown.html"]).code, 0);
    for page in [folder.path().join("shown.html"), named("page:").into()] {
        let page = fs::read_to_string(page).unwrap();
        assert!(
            page.contains("violated: linearizable")
                && page.contains("op guilty")
                && page.contains("&lt;b&gt;")
        );
    }
}

#[test]
fn a_killed_test_shows_what_it_had_recorded() {
    let saved = r#"{"tribunal":1,"rust":"Seats"}
{"type":"invoke","process":0,"f":"reserve","seats":2,"time":1}
{"type":"invoke","process":1,"f":"call","op":"Count","time":2}
{"type":"ok","process":0,"f":"reserve","value":2,"time":3}
{"type":"ok","process":1,"f":"ca"#;
    let shown = run_in(folder(&[("h.jsonl", saved)]).path(), &["show", "h.jsonl"]);

    assert!(
        shown.out.contains("reserve(seats: 2) → value: 2") && shown.out.contains("Count() ?"),
        "{}{}",
        shown.out,
        shown.err
    );
}

#[test]
fn any_history_is_shown_without_a_verdict() {
    let folder = folder(&[("h.jsonl", VIOLATED), ("bad.jsonl", "{\"tribunal\":1,\"rust\":\"S\"}\n[1]\n")]);

    let shown = run_in(folder.path(), &["show", "h.jsonl"]);
    assert!(
        shown.code == 0 && shown.out.contains("not checked") && shown.out.contains("P0 wrote 1 to x"),
        "{}",
        shown.out
    );

    let refused = run_in(folder.path(), &["show", "bad.jsonl"]);
    assert!(refused.code == 2 && refused.err.contains("bad.jsonl:2: "), "{}", refused.err);
}
