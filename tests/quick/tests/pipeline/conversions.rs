//! What `convert` and `shrink` keep of a history, and what they say when they cannot. `passes/spoilt.rs` guards the verdicts.

use crate::support::{CONSISTENT, Ran, folder, objects, pipe_in, run_in, said};

fn convert(text: &str, options: &[&str]) -> Ran {
    let folder = folder(&[("h", text), ("ignore.toml", "ignore = [\"committed\"]\n")]);
    run_in(folder.path(), &[&["convert", "h"], options].concat())
}

/// The line of the result that says how stale the reads were.
fn staleness(text: &str) -> String {
    let ran = pipe_in(folder(&[]).path(), &["check", "-", "-m", "delta-atomic"], text);
    let report = said(&ran);
    let (_, bound) = report.split_once("delta = ").unwrap_or_else(|| panic!("{report}"));
    bound.split([',', ';', '(']).next().unwrap().trim().to_owned()
}

#[test]
fn a_refusal_names_its_cause_and_writes_nothing() {
    let run = r#"{"tribunal":1,"run":{"workload":"register","op_timeout":1,"marks_end":true}}"#;
    let ids = "{\"tribunal\":1,\"spec\":\"growing-ids\"}\n{\"process\":0,\"f\":\"generate\",\"value\":1,\"start\":0,\"end\":1}\n";
    for (text, options, cause) in [
        (format!("{run}\n{CONSISTENT}"), ["--format", "edn"], "stops before the end of its run"),
        (
            format!("{{\"tribunal\":1,\"excerpt\":true}}\n{CONSISTENT}"),
            ["--format", "hist"],
            "the mark of an excerpt",
        ),
        (
            CONSISTENT.replace("start", "start_ms").replace("end", "end_ms"),
            ["--format", "hist"],
            "its times have a unit",
        ),
        (CONSISTENT.into(), ["--clock-error", "5"], "give --clock-error to the check"),
        (ids.into(), ["--format", "edn"], "do not show their data type"),
    ] {
        let ran = convert(&text, &options);
        assert!(
            ran.code == 2 && ran.out.is_empty() && ran.err.contains(cause),
            "{cause}: {}{}",
            ran.out,
            ran.err
        );
    }
}

#[test]
fn an_unused_field_is_dropped_unless_a_result_depends_on_it() {
    let flagged = |read: u32| {
        format!(
            r#"{{"process":0,"f":"write","key":"x","value":1,"start":0,"end":5,"committed":true}}
{{"process":0,"f":"write","key":"x","value":2,"start":10,"end":15,"committed":false}}
{{"process":2,"f":"write","key":"x","value":3,"start":12,"end":16,"committed":true}}
{{"process":1,"f":"read","key":"x","value":{read},"start":20,"end":25}}
"#
        )
    };

    let refused = convert(&flagged(2), &[]);
    assert!(refused.code == 2 && refused.err.contains("committed"), "{}", refused.err);
    assert_eq!(convert(&flagged(2), &["--mapping", "ignore.toml"]).code, 0);
    assert_eq!(convert(&flagged(3), &[]).code, 0);
}

#[test]
fn times_keep_their_unit() {
    let table = |unit: &str, times: [&str; 6]| {
        let [a, b, c, d, e, f] = times;
        format!(
            "client,op,key,value,start{unit},end{unit}\n0,write,x,a,{a},{b}\n0,write,x,b,{c},{d}\n1,read,x,a,{e},{f}\n"
        )
    };
    let dates = ["01", "02", "03", "04", "11", "12"].map(|second| format!("2026-03-01T10:00:{second}Z"));

    for (text, last_end) in [
        (table("_s", ["1", "2", "3", "4", "11", "12"]), 12_000_000_000_u64),
        (table("_ms", ["1000.5", "2000.5", "3000.5", "4000.5", "11000.5", "12000.5"]), 12_000_500_000),
        (table("", dates.each_ref().map(String::as_str)), 1_772_359_212_000_000_000),
    ] {
        let expected = staleness(&text);
        assert!(expected.starts_with("7 s"), "{expected}");
        assert_eq!(staleness(&convert(&text, &[]).out), expected, "{text}");
        assert!(
            convert(&text, &["--format", "edn"]).out.contains(&format!(":time {last_end}, :index 5")),
            "{text}"
        );
    }
}

#[test]
fn events_keep_their_times_or_say_that_they_have_none() {
    let events = |read: u32| {
        format!(
            "{{:type :invoke, :f :write, :value 1, :process 0, :time 100}}\n{{:type :ok, :f :write, :value 1, :process 0, :time 200}}\n\
             {{:type :invoke, :f :read, :process 1, :time {read}}}\n{{:type :ok, :f :read, :value nil, :process 1, :time 900}}\n"
        )
    };
    let timed = objects(&convert(&events(700), &[]).out);
    assert_eq!((&timed[2]["start"], timed[0].get("ticks_per_second")), (&700.into(), None));

    // By their times alone, the two would overlap, and the read would be correct.
    let tied = convert(&events(200), &[]).out;
    let check = |options: &[&str]| pipe_in(folder(&[]).path(), &[&["check", "-"], options].concat(), &tied);
    assert_eq!(check(&[]).code, 1);
    assert_eq!(check(&["-m", "sequential", "--at-most", "staleness-max=5"]).code, 2);
}

#[test]
fn a_header_with_a_wrong_unit_or_overlap_is_an_error() {
    for field in [
        "\"ticks_per_second\":60",
        "\"ticks_per_second\":\"ms\"",
        "\"ticks_per_second\":-10",
        "\"overlap\":1",
    ] {
        let ran = convert(&format!("{{\"tribunal\":1,{field}}}\n{CONSISTENT}"), &[]);
        assert!(ran.code == 2 && ran.err.contains(field.split('"').nth(1).unwrap()), "{field}: {}", ran.err);
    }
    let in_two_units = CONSISTENT.replace("start", "start_ms").replace("end", "end_ms");
    assert_eq!(convert(&format!("{{\"tribunal\":1,\"ticks_per_second\":1}}\n{in_two_units}"), &[]).code, 2);
}

#[test]
fn the_counterexamples_of_several_histories_keep_their_names() {
    let history = |name: &str| {
        format!(
            r#"{{"history":"{name}"}}
{{"process":0,"f":"txn","value":[["w","stock",4],["w","log",1]],"start":1,"end":2}}
{{"process":1,"f":"txn","value":[["r","stock",null],["r","price",null]],"start":3,"end":4}}
"#
        )
    };
    let folder = folder(&[("h", &[history("first"), history("second")].concat())]);
    run_in(folder.path(), &["shrink", "h", "-o", "few.jsonl"]);

    let results = objects(&run_in(folder.path(), &["check", "few.jsonl", "--format", "jsonl"]).out);
    let found =
        Vec::from_iter(results.iter().map(|result| format!("{} {}", result["history"], result["verdict"])));
    assert_eq!(found, [r#""few.jsonl#first" "violated""#, r#""few.jsonl#second" "violated""#]);
}
