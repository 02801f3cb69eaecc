//! The figures of textbooks, in every form that is read.

use super::{config, read, verdict};
use proptest::prelude::*;
use tribunal_checker::protocols::Promise;
use tribunal_formats::{ReadOptions, read_bytes};

#[test]
fn each_example_keeps_its_promise_and_breaks_it_with_one_change() {
    for promise in Promise::ALL {
        let (about, name) = (promise.about(), promise.name());
        let changed = about.example.replacen(about.change.0, about.change.1, 1);
        for (text, holds) in [(about.example, true), (&changed, false)] {
            let mut forms = vec![
                text.to_owned(),
                format!("\u{feff}\n{}", text.replace('\n', "\r\n")),
                text.trim().into(),
            ];
            if text.starts_with('{') {
                let objects: Vec<serde_json::Value> =
                    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
                forms.extend([
                    serde_json::to_string_pretty(&objects).unwrap(),
                    serde_json::to_string(&objects).unwrap(),
                ]);
            }
            forms.iter().for_each(|form| assert_eq!(verdict(form, name), Ok(holds), "{name}\n{form}"));
        }
    }
}

#[test]
fn other_forms_are_read() {
    let govector = "a {\"a\":1}\nsends\nb {\"b\":1}\nbegins\nb {\"a\":1, \"b\":2}\nreceives\n";
    let angles = "<T1 start> <T1, A, 5, 6> <T1 commit>\n<checkpoint>\n<START T2> <T2,B,1,2> <COMMIT T2> <T3,A,6,9>\ncrash\nrecovered A=6, B=2";
    let array = "{\"tribunal\":1,\"processes\":[1,2]}\n{\"from\":1,\"to\":[2],\"type\":\"SEND\",\"msg\":7,\"vc\":[1,0]}\n{\"node\":2,\"type\":\"recv\",\"msg\":7,\"vc\":[1,1]}";
    let json = r#"{"f":"update","txn":1,"key":"x","old":"a","new":"b"} {"f":"commit","txn":1} {"f":"crash","disk":{"x":"a"}} {"f":"recovered","value":{"x":"b"}}"#;
    for (text, right, wrong) in [
        (govector, "\"a\":1, ", "\"a\":2, "),
        (&format!("(?<host>\\S*) (?<clock>{{.*}})\\n(?<event>.*)\n\n{govector}"), "\"b\":2", "\"b\":3"),
        ("sends\na {\"a\":1}\ngets\nb {\"a\":1,\"b\":1}\n", "{\"a\":1}", "{\"a\":1,\"b\":1}"),
        (include_str!("../../seeds/shiviz.log"), "\"a\":1,", "\"a\":5,"),
        (include_str!("../../seeds/raft.log"), "leader at term 3", "leader at term 2"),
        (include_str!("../../seeds/redis.aof"), "x=6", "x=9"),
        (angles, "B=2", "B=1"),
        (angles, "A=6", "A=9"),
        (array, "[1,1]", "[0,1]"),
        (json, "{\"x\":\"b\"}", "{\"x\":\"a\"}"),
        (json, "{\"x\":\"a\"}", "{\"x\":\"c\"}"),
        ("Node;Event;Term;Time\na;elected;1;2\nb;elected;2.0;2.5\n", "2.5", "1.5"),
    ] {
        assert_eq!(verdict(text, "linearizable"), Ok(true), "{text}");
        assert_eq!(verdict(&text.replacen(right, wrong, 1), "linearizable"), Ok(false), "{text}");
    }
}

/// Conflict-serializable, view-serializable, recoverable, cascadeless, strict.
#[test]
fn the_classes_of_schedules_differ() {
    for (schedule, classes) in [
        ("w1[x] w1[y] r2[u] w2[x] r2[y] w2[y] c2 w1[z] c1", "yynnn"),
        ("w1[x] w1[y] r2[u] w2[x] r2[y] w2[y] w1[z] c1 c2", "yyynn"),
        ("w1[x] w1[y] r2[u] w2[x] w1[z] c1 r2[y] w2[y] c2", "yyyyn"),
        ("w1[x] w1[y] r2[u] w1[z] c1 w2[x] r2[y] w2[y] c2", "yyyyy"),
        ("S1: r_1(A)r_2(A)w_1(A)c_1, w_2(A)c_2", "nnyyy"),
        ("W1(A)\nW2(A)\nW1(A)", "nyyyn"),
        ("r1(A) w2(A) r1(A) a2 c1", "yynnn"),
    ] {
        let found = ["csr", "vsr", "recoverable", "cascadeless", "strict"]
            .map(|model| verdict(schedule, model).unwrap());
        assert_eq!(found.map(|holds| if holds { "y" } else { "n" }).concat(), classes, "{schedule}");
    }
}

#[test]
fn what_is_unclear_is_an_error_that_says_so() {
    let send = "{\"process\":1,\"f\":\"send\",\"message\":\"m\",\"clock\":1}\n";
    for (more, says) in [
        (r#"{"process":2,"f":"recieve","message":"m","clock":2}"#, "such as send, receive"),
        (r#"{"process":2,"f":"receive","clock":2}"#, "\"message\""),
        (r#"{"f":"receive","message":"m"}"#, "\"process\""),
        (r#"{"process":2,"f":"send","message":"m","clock":1}"#, "line 1 sends it, too"),
        (r#"{"process":2,"f":"send","message":"n"}"#, "no \"clock\""),
        (r#"{"process":2,"f":"send","message":"n","outcome":"fail"}"#, "what failed"),
        (r#"{"process":2,"f":"local","clock":[1,1]}"#, "\"processes\""),
        (r#"{"process":2,"f":"write","value":1,"clock":2}"#, "a history of their own"),
        (r#"{"process":2,"f":"act"}"#, "\"term\""),
    ] {
        let error = verdict(&format!("{send}{more}"), "linearizable").unwrap_err();
        assert!(error.contains(says), "{more}: {error}");
    }
}

#[test]
fn a_bad_log_harms_no_other_and_long_ones_are_read_whole() {
    let lead = |term| format!("{{\"process\":\"é\",\"f\":\"lead\",\"term\":{term}}}\n");
    let long: String = (0..20_000).map(lead).collect();
    let text = format!("{}{{\"proc\n{{\"history\":\"b\"}}\n{long}{{\"process\":", lead(1));
    let all = read_bytes(text.as_bytes(), "test", &ReadOptions::new()).unwrap();
    assert_eq!(all[0].history.as_ref().unwrap_err().line, 2);
    assert_eq!(all[1].history.as_ref().unwrap().len(), 20_000);
    assert_eq!(all[1].notes, ["line 20004 is cut off, and was left out".into()]);
}

#[test]
fn what_clients_do_under_the_same_names_is_no_protocol() {
    for (first, second) in [("send", "receive"), ("broadcast", "contains"), ("update", "read")] {
        let line = |f, at| {
            format!(
                "{{\"process\":0,\"f\":\"{f}\",\"value\":1,\"message\":\"ok\",\"start\":{at},\"end\":{at}}}\n"
            )
        };
        assert!(!read(&(line(first, 1) + &line(second, 2))).unwrap().is_protocol());
    }
}

proptest! {
    #![proptest_config(config())]

    /// `verdict` verifies every result.
    #[test]
    fn lines_of_all_examples_may_be_mixed(picks in prop::collection::vec(any::<prop::sample::Index>(), 1..12), is_json: bool) {
        let lines = Promise::ALL.iter().flat_map(|promise| promise.about().example.lines());
        let lines: Vec<&str> = lines.filter(|line| line.starts_with('{') == is_json && !line.contains(['(', '['])).collect();
        let text: String = picks.iter().map(|pick| format!("{}\n", pick.get(&lines))).collect();
        Promise::ALL.iter().for_each(|promise| _ = verdict(&text, promise.name()));
    }
}
