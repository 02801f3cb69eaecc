//! All output formats report the same verdicts, and none shows a verdict where there was nothing to check.

use crate::support::{CONSISTENT, UNTIMED, VIOLATED, folder, objects, run_in};
use quick_xml::events::Event;
use std::collections::BTreeMap;
use std::path::Path;

/// The verdict for each history and model.
type Verdicts = BTreeMap<(String, String), String>;

const WRITES: &str = "{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":0,\"end\":9}\n";
const UNREAD: &str = "{\"process\":0,\"f\":\"read\",\"start\":10,\"end\":19}\n";
const LOCKS: &str = "spec: mutex\nP1: Acq(L)@[0,9] Rel(L)@[10,19]\n";

const VACUOUS: &str = "consistent, but no result could have been wrong";

/// What a program reads.
fn of_json(text: &str) -> Verdicts {
    let verdict = |result: &serde_json::Value| match (&result["vacuous"], result["reason"].as_str()) {
        (serde_json::Value::Bool(true), _) => {
            assert_eq!((&result["verdict"], &result["summary"]), (&"consistent".into(), &VACUOUS.into()));
            "vacuous".to_owned()
        }
        (_, Some("nothing to judge")) => "nothing to check".to_owned(),
        _ => result["verdict"].as_str().unwrap().to_owned(),
    };
    let text = text.trim_start_matches('[').replace(",\n {", "\n{").replace("]\n", "\n");
    let results = objects(&text);
    let named = results.iter().map(|result| {
        let name = |field: &str| result[field].as_str().unwrap().to_owned();
        ((name("history"), name("model")), verdict(result))
    });
    named.collect()
}

/// What a CI system reads.
fn of_junit(text: &str) -> Verdicts {
    let mut reader = quick_xml::Reader::from_str(text);
    let (mut verdicts, mut suite, mut case) = (Verdicts::new(), String::new(), None);
    loop {
        let event = reader.read_event().expect("XML");
        let (Event::Start(element) | Event::Empty(element)) = &event else {
            if let Event::Eof = event { return verdicts } else { continue }
        };
        let attribute = |name: &str| {
            let mut all = element.attributes().map(Result::unwrap);
            let found = all.find(|found| found.key.as_ref() == name)?;
            Some(quick_xml::escape::unescape(&found.value).unwrap().into_owned())
        };
        match element.name().as_ref() {
            "testsuite" => suite = attribute("name").unwrap(),
            "testcase" => {
                case = Some((suite.clone(), attribute("name").unwrap()));
                verdicts.insert(case.clone().unwrap(), "consistent".into());
            }
            "failure" | "error" => {
                verdicts.insert(case.clone().unwrap(), attribute("type").unwrap());
            }
            "skipped" => panic!("a skipped case would look like a pass: {text}"),
            _ => {}
        }
    }
}

/// What GitHub reads. Consistent histories are not mentioned.
fn of_github(text: &str, all: &Verdicts) -> Verdicts {
    let mut verdicts: Verdicts = all.keys().map(|key| (key.clone(), "consistent".to_owned())).collect();
    for line in text.lines().filter(|line| line.starts_with("::error") || line.starts_with("::warning")) {
        let title = line.split_once("title=").unwrap().1.split("::").next().unwrap();
        // The warnings of the job have no verdict.
        if title == "tribunal" || title == "tribunal%3A no pass" {
            continue;
        }
        let title = title.replace("%3A", ":").replace("%2C", ",").replace("%25", "%");
        let mut parts = title.rsplitn(3, ": ");
        let (verdict, model, history) = (parts.next().unwrap(), parts.next().unwrap(), parts.next().unwrap());
        let told = verdicts.insert((history.to_owned(), model.to_owned()), verdict.to_owned());
        assert!(told.is_some(), "{line}");
    }
    verdicts
}

/// What a person reads in a browser: in the list of histories, and in what is said of each.
fn of_html(text: &str) -> Verdicts {
    let mut verdicts = Verdicts::new();
    let index = text
        .split("<section class=\"index\"")
        .nth(1)
        .map_or("", |index| index.split("</table>").next().unwrap());
    for row in index.split("<th scope=\"row\">").skip(1) {
        // What stands between the tags.
        let marked = format!(">{row}");
        let words = marked.split('<').filter_map(|part| part.split_once('>')).map(|part| part.1);
        let words: Vec<&str> = words.filter(|word| !word.trim().is_empty()).collect();
        for gist in words[1].split("; ") {
            let (verdict, models) = gist.split_once(": ").unwrap();
            verdicts.extend(
                models.split(", ").map(|model| ((words[0].to_owned(), model.to_owned()), verdict.to_owned())),
            );
        }
    }
    for article in text.split("<article ").skip(1) {
        let name = article.split("aria-label=\"").nth(1).unwrap().split('"').next().unwrap();
        let table =
            article.split("<table class=\"verdicts\"").nth(1).unwrap().split("</table>").next().unwrap();
        for row in table.split("<th scope=\"row\">").skip(1) {
            let model = row.split('<').next().unwrap();
            let verdict = row.split("</span>").nth(1).unwrap().split('<').next().unwrap();
            verdicts.insert((name.to_owned(), model.to_owned()), verdict.trim().to_owned());
        }
    }
    verdicts
}

/// What a person reads in a terminal: an error once for all models.
fn of_text(text: &str, all: &Verdicts) -> Verdicts {
    let said = |history: &str, model: &str| {
        let begin = format!("{history}: {model}: ");
        let line = text.lines().find_map(|line| line.strip_prefix(&begin));
        let Some(line) = line else {
            let error = text
                .lines()
                .any(|line| line.starts_with(&format!("{history}:")) && line.contains(": error: "));
            return if error || text.contains(&format!("{history}: error: ")) { "error" } else { "silence" };
        };
        let words = [VACUOUS, "consistent", "VIOLATED", "UNKNOWN", "inconclusive"];
        match words.iter().find(|word| line.starts_with(**word)) {
            Some(&"VIOLATED") => "violated",
            Some(&"UNKNOWN") => "unknown",
            Some(&VACUOUS) => "vacuous",
            Some(word) => word,
            None => "other",
        }
    };
    all.keys().map(|key| (key.clone(), said(&key.0, &key.1).to_owned())).collect()
}

#[track_caller]
fn agree(folder: &Path, args: &[&str], exit: i32) -> Verdicts {
    let run = |format: &str| {
        let ran = run_in(folder, &[args, &["--format", format]].concat());
        assert_eq!(ran.code, exit, "{format}: {}{}", ran.out, ran.err);
        ran.out
    };
    let all = of_json(&run("jsonl"));
    assert_eq!(of_json(&run("json")), all);

    // The other formats have one word for all results that prove nothing.
    let with_word = |word: &str| {
        let mut verdicts = all.clone();
        let is_idle = |verdict: &&mut String| ["vacuous", "nothing to check"].contains(&verdict.as_str());
        verdicts.values_mut().filter(is_idle).for_each(|verdict| *verdict = word.into());
        verdicts
    };
    assert_eq!(of_junit(&run("junit")), with_word("no pass"));
    assert_eq!(of_github(&run("github"), &all), with_word("no pass"));

    let for_people = with_word("inconclusive");
    assert_eq!(of_html(&run("html")), for_people);
    assert_eq!(of_text(&run("human"), &all), for_people);
    all
}

#[test]
fn all_forms_say_the_same() {
    let files = [
        ("good.jsonl", CONSISTENT),
        ("bad.jsonl", VIOLATED),
        ("untimed.jsonl", UNTIMED),
        ("junk.txt", "{]\n"),
        ("empty.jsonl", ""),
        ("writes.jsonl", WRITES),
        ("unread.jsonl", UNREAD),
        ("locks.hist", LOCKS),
    ];
    let folder = folder(&files);
    for seed in ["1", "2", "3"] {
        let name = format!("random-{seed}.jsonl");
        let args = [
            "generate", "-n", "30", "-k", "2", "--values", "4", "--info", "0.1", "--seed", seed, "-o", &name,
        ];
        assert_eq!(run_in(folder.path(), &args).code, 0);
    }
    let check = ["check", "-m", "linearizable,causal", "--allow", "untested", "."];
    let verdicts = agree(folder.path(), &check, 1);
    assert_eq!(verdicts.len(), 20, "in a folder, what holds no history is a remark");
    let of = |file: &str, model: &str| verdicts[&(format!("./{file}"), model.to_owned())].clone();
    assert_eq!(of("bad.jsonl", "linearizable"), "violated");
    assert_eq!(of("untimed.jsonl", "linearizable"), "error");
    assert_eq!(of("untimed.jsonl", "causal"), "consistent");
    let nothing =
        [("empty.jsonl", "nothing to check"), ("writes.jsonl", "vacuous"), ("unread.jsonl", "vacuous")];
    for (file, verdict) in nothing {
        assert_eq!(
            (of(file, "linearizable"), of(file, "causal")),
            (verdict.into(), verdict.into()),
            "{file}"
        );
    }
    assert_eq!(of("locks.hist", "linearizable"), "consistent");
    assert_eq!(of("locks.hist", "causal"), "error", "a mutex is no register");
    // Merged results are the same, in every form.
    let ran = run_in(folder.path(), &[&check[..], &["--format", "jsonl", "-o", "../results.jsonl"]].concat());
    assert_eq!(ran.code, 1, "{}", ran.err);
    let results = folder.path().parent().unwrap().join("results.jsonl");
    assert_eq!(agree(folder.path(), &["merge", results.to_str().unwrap()], 1), verdicts);
    std::fs::remove_file(results).unwrap();
}

#[test]
#[ignore = "slow: writes every format"]
fn what_proves_nothing_does_not_pass_by_itself() {
    let folder = folder(&[
        ("good.jsonl", CONSISTENT),
        ("empty.jsonl", ""),
        ("writes.jsonl", WRITES),
        ("unread.jsonl", UNREAD),
    ]);
    let nothing =
        [("empty.jsonl", "nothing to check"), ("writes.jsonl", "vacuous"), ("unread.jsonl", "vacuous")];
    for (file, verdict) in nothing {
        for model in ["linearizable", "sequential", "causal", "eventual"] {
            let verdicts = agree(folder.path(), &["check", "-m", model, file], 4);
            assert_eq!(verdicts.values().collect::<Vec<_>>(), [verdict], "{file}");
        }
        let profile = run_in(folder.path(), &["profile", file]);
        assert_eq!((profile.code, profile.out.contains("holds")), (4, false), "{file}");
        assert!(profile.out.starts_with(&format!("{file}: profile: inconclusive")), "{}", profile.out);
        assert_eq!(run_in(folder.path(), &["check", file, "good.jsonl"]).code, 4, "also beside others");
    }
    let ran = run_in(folder.path(), &["monitor", "--format", "jsonl", "empty.jsonl"]);
    assert!(ran.code == 4 && ran.out.contains("\"reason\":\"nothing to judge\""), "{}", ran.out);
    let events = concat!(
        "{\"type\":\"invoke\",\"process\":0,\"f\":\"write\",\"value\":1}\n",
        "{\"type\":\"ok\",\"process\":0,\"f\":\"write\"}\n"
    );
    std::fs::write(folder.path().join("events.jsonl"), events).unwrap();
    agree(folder.path(), &["monitor", "events.jsonl"], 4);
    // No read is final here, so the model had nothing to forbid. No format shows that as a verdict.
    let late = ["check", "-m", "eventual", "--settle", "1000", "good.jsonl"];
    let told = |format: &str| run_in(folder.path(), &[&late[..], &["--format", format]].concat()).out;
    assert!(told("human").contains(": inconclusive") && told("jsonl").contains("\"vacuous\":true"));
    assert!(told("junit").contains("<error ") && told("github").starts_with("::error "));
    assert!(told("html").contains("? </span>inconclusive<"));
}

#[test]
fn many_verdicts_end_with_what_matters() {
    let many: String = (0..40)
        .map(|i| format!("{{\"history\":\"h{i}\"}}\n{}", if i % 3 == 1 { VIOLATED } else { CONSISTENT }))
        .collect();
    let folder = folder(&[("many.jsonl", &many), ("good.jsonl", CONSISTENT)]);
    let text = run_in(folder.path(), &["check", "many.jsonl"]).out;
    let last: Vec<&str> = text.lines().rev().take(2).collect();
    assert_eq!(last[1], "40 histories: 27 consistent, 13 violated");
    let named = ["h1", "h4", "h7", "h10", "h13"].map(|name| format!("many.jsonl#{name}")).join(", ");
    assert_eq!(last[0], format!("violated: {named} and 8 more"));
    let quiet = run_in(folder.path(), &["check", "--quiet", "many.jsonl"]).out;
    assert!(
        !quiet.contains("#h0: ") && quiet.contains("#h1: ") && quiet.trim_end().ends_with(last[0]),
        "{quiet}"
    );
    assert_eq!(run_in(folder.path(), &["check", "-q", "good.jsonl"]).out, "");
    // GitHub keeps ten annotations of a step: the others are plain lines, and one notice says so.
    let text = run_in(folder.path(), &["check", "--format", "github", "many.jsonl"]).out;
    assert_eq!(text.lines().filter(|line| line.starts_with("::error ")).count(), 10, "{text}");
    assert_eq!(text.lines().filter(|line| line.starts_with("error: many.jsonl#h")).count(), 3, "{text}");
    assert!(text.contains("::notice title=tribunal::13 verdicts did not pass, or had a warning;"), "{text}");
    assert!(text.ends_with("tribunal: 27 of 40 verdicts are good\n"), "{text}");
}

/// A quoted part of a log. It lacks the writes of the values that were read.
#[test]
fn a_part_of_a_history_is_judged_by_what_it_shows() {
    let text = "{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":0,\"end\":1}\n\
                {\"process\":1,\"f\":\"read\",\"value\":7,\"start\":2,\"end\":3}\n\
                {\"process\":1,\"f\":\"read\",\"value\":1,\"start\":4,\"end\":5}\n";
    let folder = folder(&[("a.jsonl", text), ("b.jsonl", &text.replace("\"value\":7", "\"value\":null"))]);
    let ran = run_in(folder.path(), &["check", "a.jsonl"]);
    assert!(ran.code == 1 && !ran.out.contains("--excerpt"), "{}", ran.out);
    let ran = run_in(folder.path(), &["check", "--excerpt", "a.jsonl"]);
    assert!(ran.code == 0 && ran.out.contains("leaves 1 result unchecked"), "{}", ran.out);
    // A stale read is still a violation.
    assert_eq!(run_in(folder.path(), &["check", "--excerpt", "b.jsonl"]).code, 1);
}
