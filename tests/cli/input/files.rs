//! What is read and written where: folders, `-o`, certificates, conversion.

use crate::support::{CONSISTENT, UNTIMED, VIOLATED, folder, objects, run_in, timeless};
use std::fs::read_to_string;

#[test]
fn a_folder_is_its_files_in_order() {
    let folder = folder(&[("b.jsonl", VIOLATED), ("a.jsonl", CONSISTENT), (".hidden", "no history")]);
    std::fs::create_dir(folder.path().join("inner")).unwrap();
    std::fs::create_dir(folder.path().join("void")).unwrap();
    let ran = run_in(folder.path(), &["check", "--format", "jsonl", "."]);
    let names: Vec<_> = objects(&ran.out).iter().map(|result| result["history"].clone()).collect();
    assert_eq!(names, ["./a.jsonl", "./b.jsonl"]);
    let ran = run_in(folder.path(), &["check", "void"]);
    assert_eq!(ran.code, 2);
    assert!(ran.out.contains("holds no files"), "{}", ran.out);
}

const EDN: &str = "{:process 0, :type :invoke, :f :write, :value 5}
{:process 0, :type :ok, :f :write, :value 5}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 5}
";
const TEXT: &str = "0\t:invoke\t:write\t5\n0\t:ok\t:write\t5\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t5\n";

/// One history in three forms, beside what the checker said of it.
#[test]
fn of_a_jepsen_test_the_best_form_is_read() {
    let log: String = TEXT
        .lines()
        .map(|line| format!("2025-01-02 03:04:05,678{{GMT}}\tINFO\t[jepsen worker 0] jepsen.util: {line}\n"))
        .collect();
    let log = format!(
        "2025-01-02 03:04:05,000{{GMT}}\tINFO\t[main] jepsen.core: Running test:\n {{:nodes []}}\n{log}"
    );
    let folder = folder(&[
        ("test.jepsen", "JEPSEN\u{0}\u{0}"),
        ("results.edn", "{:stats {:valid? true, :count 1}, :valid? true}\n"),
        ("jepsen.log", &log),
        ("history.txt", TEXT),
        ("history.edn", EDN),
    ]);
    let check = || {
        let ran = run_in(folder.path(), &["check", "--format", "jsonl", "."]);
        let results = objects(&ran.out);
        assert_eq!((ran.code, results.len()), (0, 1), "{}{}", ran.out, ran.err);
        assert_eq!((&results[0]["verdict"], &results[0]["operations"]), (&"consistent".into(), &2.into()));
        assert_eq!(ran.err, "");
        (results[0]["history"].as_str().unwrap().to_owned(), results[0]["notes"].to_string())
    };
    let (name, notes) = check();
    assert_eq!(name, "./history.edn");
    assert!(notes.contains("history.txt and jepsen.log"), "{notes}");
    // A test that was killed leaves an empty one.
    std::fs::write(folder.path().join("history.edn"), "").unwrap();
    assert_eq!(check().0, "./history.txt");
    std::fs::remove_file(folder.path().join("history.edn")).unwrap();
    std::fs::remove_file(folder.path().join("history.txt")).unwrap();
    assert_eq!(check().0, "./jepsen.log");
    std::fs::remove_file(folder.path().join("jepsen.log")).unwrap();
    let ran = run_in(folder.path(), &["check", "test.jepsen", "."]);
    assert_eq!(ran.code, 2);
    assert_eq!(ran.out.matches("give history.edn, history.txt or jepsen.log").count(), 2, "{}", ran.out);
}

/// The calls and answers of a workload of Maelstrom, as its `history.edn` has them.
fn workload(events: &[(u32, &str, &str, &str)]) -> String {
    let line = |(index, (process, kind, f, value)): (usize, &(u32, &str, &str, &str))| {
        let time = 7_000_000 + 1000 * index;
        format!(
            "{{:process {process}, :type :{kind}, :f :{f}, :value {value}, :index {index}, :time {time}}}\n"
        )
    };
    events.iter().enumerate().map(line).collect()
}

/// Each workload, with one answer that is wrong at its place, and the right one.
#[test]
fn maelstrom_s_workloads_are_judged_on_its_own_files() {
    let body = |echo: &str| format!("{{:type \"echo_ok\", :echo \"{echo}\", :msg_id 2, :in_reply_to 1}}");
    let (right, wrong) = (body("Please echo 5"), body("Please echo 6"));
    let echo = [(0, "invoke", "echo", "\"Please echo 5\""), (0, "ok", "echo", "?")];
    let ids = [
        (0, "invoke", "generate", "nil"),
        (0, "ok", "generate", "\"n0-1\""),
        (1, "invoke", "generate", "nil"),
        (1, "ok", "generate", "?"),
    ];
    let kv = [
        (0, "invoke", "write", "[4 1]"),
        (0, "ok", "write", "[4 1]"),
        (1, "invoke", "cas", "[4 [1 2]]"),
        (1, "ok", "cas", "[4 [1 2]]"),
        (0, "invoke", "read", "[4 nil]"),
        (0, "ok", "read", "?"),
    ];
    let set = |add| {
        [
            (0, "invoke", add, "0"),
            (0, "ok", add, "0"),
            (1, "invoke", add, "1"),
            (1, "info", add, "1"),
            (2, "invoke", "read", "nil"),
            (2, "ok", "read", "[]"),
            (2, "invoke", "read", "nil"),
            (2, "ok", "read", "?"),
        ]
    };
    let (g_set, broadcast) = (set("add"), set("broadcast"));
    let counter = [
        (0, "invoke", "add", "3"),
        (0, "ok", "add", "3"),
        (1, "invoke", "add", "-4"),
        (1, "ok", "add", "-4"),
        (0, "invoke", "read", "nil"),
        (0, "ok", "read", "?"),
    ];
    for (name, model, events, right, wrong) in [
        ("echo", "linearizable", &echo[..], &*right, &*wrong),
        ("unique-ids", "linearizable", &ids, "\"n1-1\"", "\"n0-1\""),
        ("lin-kv", "linearizable", &kv, "[4 2]", "[4 1]"),
        ("g-set", "eventual", &g_set, "[1 0]", "[1]"),
        ("broadcast", "eventual", &broadcast, "[0]", "[]"),
        ("pn-counter", "eventual", &counter, "-1", "3"),
    ] {
        for (answer, code) in [(right, 0), (wrong, 1)] {
            let mut events = events.to_vec();
            events.last_mut().expect("an answer").3 = answer;
            let folder = folder(&[]);
            let run = folder.path().join("store").join(name).join("20260102T030405.678Z");
            std::fs::create_dir_all(&run).unwrap();
            std::fs::write(run.join("history.edn"), workload(&events)).unwrap();
            std::fs::write(run.join("results.edn"), "{:valid? true}\n").unwrap();
            let ran = run_in(folder.path(), &["check", "-m", model, run.to_str().unwrap()]);
            assert_eq!(ran.code, code, "{name} {answer}: {}{}", ran.out, ran.err);
        }
    }
}

/// The levels of operations and the listings of keys survive in every format that can hold them.
#[test]
fn levels_and_listings_go_from_form_to_form() {
    let lines = r#"{"process":0,"f":"write","key":"x","value":1,"start":0,"end":9}
{"process":0,"f":"write","key":"x","value":2,"start":14,"end":25}
{"process":1,"f":"read","key":"x","value":1,"start":29,"end":41,"level":"LEVEL"}
{"process":1,"f":"read","key":"x","value":2,"start":42,"end":43,"level":"info"}
"#;
    let listing = r#"{"process":0,"f":"write","key":"x","value":1,"start":0,"end":9}
{"process":0,"f":"write","key":"y","value":2,"start":14,"end":25}
{"process":0,"f":"delete","key":"x","start":26,"end":27}
{"process":1,"f":"keys","value":["KEY"],"start":29,"end":41}
"#;
    for (text, code, told) in [
        (lines.replace("LEVEL", "follower"), 0, ""),
        (lines.replace("LEVEL", "session"), 0, ""),
        (lines.replace("LEVEL", "strong"), 1, "P1 read 1 from x"),
        (listing.replace("KEY", "y"), 0, ""),
        (listing.replace("KEY", "x"), 1, "lacks y"),
    ] {
        let folder = folder(&[("h.jsonl", &text)]);
        let ran = run_in(folder.path(), &["check", "h.jsonl"]);
        assert!(ran.code == code && ran.out.contains(told), "{text}{}{}", ran.out, ran.err);
        let forms: &[&str] = if text.contains("keys") { &["jsonl"] } else { &["jsonl", "edn"] };
        for form in forms {
            let ran = run_in(folder.path(), &["convert", "h.jsonl", "--format", form, "-o", "again"]);
            assert_eq!(ran.code, 0, "{form}: {}{}", ran.out, ran.err);
            let ran = run_in(folder.path(), &["check", "again"]);
            assert_eq!(ran.code, code, "{form}: {}{}", ran.out, ran.err);
        }
    }
}

#[test]
fn only_a_file_that_is_named_must_be_a_history() {
    let torn = &VIOLATED[..VIOLATED.len() - 9];
    let folder = folder(&[
        ("README.md", "# Runs\n\nNote: from Monday\n"),
        ("a.jsonl", CONSISTENT),
        ("app.log", "2026-12-20T05:00:00Z client-3 READ x 5 ok 12ms\n"),
        ("server.log", "listening on port 80\n"),
        ("config.json", "{\"nodes\": 3}\n"),
        ("ops.csv", "process,f,value,start,end\n0,write,1,1,2\n1,read,1,3,4\n"),
        ("run.yaml", "name: nightly\nspec: {}\n"),
        ("torn.jsonl", torn),
    ]);
    let verdicts = |args: &[&str]| {
        let ran = run_in(folder.path(), &[&["check", "--format", "jsonl"], args].concat());
        let told = objects(&ran.out).into_iter().map(|result| {
            format!("{} {}", result["history"].as_str().unwrap(), result["verdict"].as_str().unwrap())
        });
        let told: Vec<String> = told.collect();
        (told, ran)
    };
    let (told, ran) = verdicts(&["."]);
    assert_eq!(
        told,
        ["./a.jsonl consistent", "./ops.csv consistent", "./torn.jsonl error", "(job) inapplicable"],
        "{}",
        ran.err
    );
    assert_eq!(ran.code, 2, "what was a history and is torn is not ignored");
    assert!(ran.err.ends_with("were not checked: app.log\n"), "{}", ran.err);
    let (told, ran) = verdicts(&["app.log"]);
    assert_eq!((told, ran.code), (vec!["app.log error".to_owned()], 2));
    assert!(ran.out.contains("describe the lines with `pattern`"), "{}", ran.out);
    let converted = run_in(folder.path(), &["convert", "."]);
    assert!(converted.err.contains("app.log") && converted.out.contains("ops.csv"), "{}", converted.err);
    for name in ["a.jsonl", "ops.csv", "torn.jsonl"] {
        std::fs::remove_file(folder.path().join(name)).unwrap();
    }
    std::fs::create_dir(folder.path().join("latest")).unwrap();
    let (told, ran) = verdicts(&["."]);
    assert_eq!((told, ran.code), (vec![". error".to_owned()], 2));
    assert!(ran.out.contains("holds no history, but README.md") && ran.out.contains("latest"), "{}", ran.out);
}

#[test]
fn output_goes_to_a_file() {
    let folder = folder(&[("bad.jsonl", VIOLATED)]);
    let straight = run_in(folder.path(), &["check", "bad.jsonl"]);
    let ran = run_in(folder.path(), &["check", "-o", "report.txt", "bad.jsonl"]);
    assert_eq!((ran.code, ran.out.as_str()), (1, ""));
    let report = read_to_string(folder.path().join("report.txt")).unwrap();
    assert_eq!(timeless(&report), timeless(&straight.out));
}

#[test]
fn certificates_are_inline_in_files_or_left_out() {
    let folder = folder(&[("bad.jsonl", VIOLATED), ("good.jsonl", CONSISTENT)]);
    let run = |options: &[&str]| {
        let args = [&["check", "--format", "jsonl", "bad.jsonl", "good.jsonl"][..], options].concat();
        objects(&run_in(folder.path(), &args).out)
    };
    assert!(run(&[]).iter().all(|result| result["certificate"].is_object()), "short ones have theirs");
    assert!(run(&["--certificates", "none"]).iter().all(|result| result["certificate"].is_null()));
    assert!(run(&["--certificates", "inline"]).iter().all(|result| result["certificate"].is_object()));
    assert!(run(&["--certificates", "evidence"]).iter().all(|result| result["certificate"].is_null()));
    for name in ["bad.jsonl", "good.jsonl"] {
        let file = format!("evidence/{name}.linearizable.json");
        let ran = run_in(folder.path(), &["certify", name, &file]);
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    }
}

#[test]
fn long_histories_have_certificates_on_demand() {
    let folder = folder(&[]);
    let ran = run_in(folder.path(), &["generate", "-n", "1001", "-o", "long.jsonl"]);
    assert_eq!(ran.code, 0, "{}", ran.err);
    let certificate = |options: &[&str]| {
        let args = [&["check", "--format", "jsonl", "long.jsonl"][..], options].concat();
        objects(&run_in(folder.path(), &args).out)[0]["certificate"].clone()
    };
    assert!(certificate(&[]).is_null());
    assert!(certificate(&["--certificates", "inline"]).is_object());
}

#[test]
fn conversion_keeps_the_history() {
    let folder = folder(&[("a.jsonl", VIOLATED), ("b.jsonl", UNTIMED)]);
    let run = |args: &[&str]| run_in(folder.path(), args);
    for (name, model) in [("a.jsonl", "linearizable"), ("b.jsonl", "sequential")] {
        for format in ["jsonl", "hist"] {
            let ran = run(&["convert", "--format", format, "-o", "out", name]);
            assert_eq!(ran.code, 0, "{}", ran.err);
            let before = run(&["check", "-m", model, "--format", "jsonl", name]);
            let after = run(&["check", "-m", model, "--format", "jsonl", "--input-format", format, "out"]);
            assert_eq!(before.code, after.code, "{format}: {}", after.out);
        }
    }
}

#[test]
fn converted_together_histories_stay_apart() {
    let folder = folder(&[("a.jsonl", VIOLATED), ("b.jsonl", CONSISTENT), ("c.jsonl", "{]\n")]);
    let ran = run_in(folder.path(), &["convert", "a.jsonl", "c.jsonl", "b.jsonl"]);
    assert_eq!(ran.code, 2, "one could not be read");
    assert!(ran.err.starts_with("error: c.jsonl:1"), "{}", ran.err);
    std::fs::write(folder.path().join("all.jsonl"), ran.out).unwrap();
    let ran = run_in(folder.path(), &["check", "--format", "jsonl", "all.jsonl"]);
    let told: Vec<_> = objects(&ran.out)
        .iter()
        .map(|result| (result["history"].clone(), result["verdict"].clone()))
        .collect();
    let expected = [("all.jsonl#a.jsonl", "violated"), ("all.jsonl#b.jsonl", "consistent")];
    assert_eq!(told, expected.map(|(name, verdict)| (name.into(), verdict.into())));
}

#[test]
fn options_beat_the_header() {
    let folder = folder(&[(
        "initial.jsonl",
        "{\"tribunal\":1,\"initial\":0}\n{\"process\":0,\"f\":\"read\",\"value\":5,\"start\":1,\"end\":2}\n",
    )]);
    assert_eq!(run_in(folder.path(), &["check", "initial.jsonl"]).code, 1);
    assert_eq!(
        run_in(folder.path(), &["check", "--initial", "5", "--allow=untested", "initial.jsonl"]).code,
        0
    );
    assert_eq!(run_in(folder.path(), &["check", "--initial", "-5", "initial.jsonl"]).code, 1);
    assert_eq!(
        run_in(
            folder.path(),
            &["check", "--spec", "counter", "--initial", "5", "--allow=untested", "initial.jsonl"]
        )
        .code,
        0
    );
}

#[test]
fn generated_histories_are_what_they_say() {
    let folder = folder(&[]);
    for spec in ["register", "queue", "mutex", "append-list"] {
        let ran = run_in(
            folder.path(),
            &["generate", "--spec", spec, "-n", "40", "--seed", "3", "-o", "valid.jsonl"],
        );
        assert_eq!(ran.code, 0, "{}", ran.err);
        assert_eq!(run_in(folder.path(), &["check", "valid.jsonl"]).code, 0, "{spec}");
    }
    let ran =
        run_in(folder.path(), &["generate", "--violation", "stale-read", "-n", "80", "-o", "planted.jsonl"]);
    assert!(ran.err.starts_with("planted stale-read: operations "), "{}", ran.err);
    assert_eq!(run_in(folder.path(), &["check", "planted.jsonl"]).code, 1);
    let ran = run_in(folder.path(), &["generate", "--spec", "queue", "--violation", "stale-read"]);
    assert_eq!((ran.code, ran.out.as_str()), (2, ""));
}

#[test]
fn pairs_are_keys_and_values_or_not() {
    let text = r#"{:type :invoke, :process 0, :f :write, :value [1 2]}
{:type :ok, :process 0, :f :write, :value [1 2]}
{:type :invoke, :process 0, :f :write, :value [2 3]}
{:type :ok, :process 0, :f :write, :value [2 3]}
{:type :invoke, :process 1, :f :read, :value nil}
{:type :ok, :process 1, :f :read, :value [1 2]}
"#;
    let folder = folder(&[("pairs.edn", text)]);
    let code = |keyed: &[&str]| run_in(folder.path(), &[&["check", "pairs.edn"], keyed].concat()).code;
    assert_eq!(code(&["--keyed", "yes"]), 2, "the call of a read names no key");
    assert_eq!(code(&["--keyed", "no"]), 1, "an old value of one register");
    let named = text.replace(":f :read, :value nil", ":f :read, :value [1 nil]");
    std::fs::write(folder.path().join("pairs.edn"), named).unwrap();
    assert_eq!((code(&[]), code(&["--keyed", "yes"]), code(&["--keyed", "no"])), (0, 0, 1));
}
