//! What a page opens with: counts that add up, the doubts about a pass, and the reason that the terminal gives.

use super::{CONSISTENT, VIOLATED, folder, page, run_in};
use regex_lite::Regex;
use std::collections::BTreeSet;
use tribunal_tiers::{Random, cases};

/// A history for each outcome of `linearizable`: also vacuous, empty, unreadable, and without times.
const OUTCOMES: [&str; 6] = [
    CONSISTENT,
    VIOLATED,
    r#"{"process":0,"f":"write","value":1,"start":0,"end":9}"#,
    "",
    r#"{"process":0,"f":"write","value":1,"start":9,"end":0}"#,
    crate::support::UNTIMED,
];

/// The class and the text of each badge in the main heading.
fn badges(page: &str) -> Vec<(String, String)> {
    let heading = page.split_once("<h1>").unwrap().1.split_once("</h1>").unwrap().0;
    let badge = Regex::new(r#"<span class="word (?:whole )?(\w+)">([^<]*)</span>"#).unwrap();
    badge.captures_iter(heading).map(|found| (found[1].to_owned(), found[2].to_owned())).collect()
}

/// The numbers of histories and of verdicts that a line of totals states, and its counts.
fn totals(text: &str) -> (usize, usize, BTreeSet<String>) {
    let line = Regex::new(r"(\d+) histories(?:, (\d+) verdicts)?: ([^)\n]*)").unwrap();
    let found = line.captures(text).unwrap_or_else(|| panic!("no totals in {text}"));
    let verdicts = found.get(2).map_or(&found[1], |number| number.as_str());
    (found[1].parse().unwrap(), verdicts.parse().unwrap(), found[3].split(", ").map(Into::into).collect())
}

#[test]
fn the_counts_of_several_histories_add_up() {
    for seed in 0..cases(15, 200) {
        let mut random = Random::new(seed);
        let histories = 2 + random.index(4);
        let file: String = (0..histories)
            .map(|i| format!("{{\"history\":\"h{i}\"}}\n{}\n", OUTCOMES[random.index(OUTCOMES.len())]))
            .collect();
        let folder = folder(&[("all.jsonl", &file)]);
        // A skipped folder is a doubt about the job, which gets a result but is no history.
        if random.chance(40) {
            std::fs::create_dir(folder.path().join("more")).unwrap();
            std::fs::write(folder.path().join("more/left.jsonl"), VIOLATED).unwrap();
        }
        let models = &["linearizable", "sequential"][..=random.index(2)];
        let run =
            |format| run_in(folder.path(), &["check", "-m", &models.join(","), ".", "--format", format]);

        let html = run("html");
        let (colour, answer) = &badges(&html.out)[0];
        let (stated, verdicts, counts) = totals(answer);
        let sum: usize =
            counts.iter().map(|count| count.split(' ').next().unwrap().parse::<usize>().unwrap()).sum();
        let context = format!("seed {seed}: {answer}\n{file}");

        assert_eq!((stated, verdicts, sum), (histories, histories * models.len(), verdicts), "{context}");
        assert_eq!(totals(&run("human").out), (stated, verdicts, counts.clone()), "{context}");
        assert!(run("markdown").out.contains(&format!(" of {histories} histories passed")), "{context}");

        let is_plain_pass = html.code == 0 && counts.iter().all(|count| count.ends_with(" consistent"));
        assert_eq!((colour == "good", colour == "bad"), (is_plain_pass, html.code == 1), "{context}");
    }
}

#[test]
fn the_headline_counts_each_history_as_its_row_names_it() {
    let folder = folder(&[("empty.jsonl", ""), ("foreign.jsonl", r#"{"process":0,"f":"frob"}"#)]);
    let html = page(folder.path(), &["empty.jsonl", "foreign.jsonl"], 2);
    let (index, articles) = html.split_once("</table>").unwrap();

    assert_eq!(badges(&html)[0].1, "error (2 histories: 1 in error, 1 inconclusive)");
    assert!(index.contains(">inconclusive: linearizable<") && index.contains(" …</td>"), "{index}");
    assert_eq!(articles.matches("<b>0</b> operations").count(), 1, "only the empty history has a size");
}

#[test]
fn a_page_of_certificates_counts_them() {
    let folder = folder(&[("bad.jsonl", VIOLATED)]);
    let check = ["check", "-m", "linearizable,sequential", "--format", "jsonl", "-o", "results", "bad.jsonl"];
    run_in(folder.path(), &check);

    let ran = run_in(folder.path(), &["certify", "--format", "html", "bad.jsonl", "results"]);
    assert_eq!(badges(&ran.out), [("good".to_owned(), "2 certificates: 2 verified".to_owned())]);
}

#[test]
fn a_warning_about_the_job_stands_beside_the_answer() {
    let folder = folder(&[("h.jsonl", CONSISTENT)]);
    let html =
        page(folder.path(), &["h.jsonl", "--timeout", crate::support::NO_TIME, "--unknown", "warn"], 0);

    assert_eq!(badges(&html)[1], ("doubt".to_owned(), "1 warning".to_owned()));
    assert!(html.contains("Warning: 1 verdict is unknown, and --unknown warn lets that pass"));
}

#[test]
fn a_profile_unfolds_the_reason_of_the_terminal() {
    let in_terminal = Regex::new(r"why not ([\w-]+):").unwrap();
    let unfolded = Regex::new(r"<details [^>]*open[^>]*><summary><h3>Why it is not ([\w-]+)").unwrap();
    let mut models = BTreeSet::new();

    for seed in 0..cases(20, 300) {
        let mut random = Random::new(seed);
        let mut figure = "untimed\nP0: W(x)1 W(y)1\nP1: R(y)1 W(x)2\nP2: W(y)2\n".to_owned();
        for process in 3..5 {
            let reads = (0..3).map(|_| format!(" R({}){}", ["x", "y"][random.index(2)], 1 + random.index(2)));
            figure += &format!("P{process}:{}\n", String::from_iter(reads));
        }
        let folder = folder(&[("h.hist", &figure)]);
        let mut args = vec!["profile", "h.hist", "--report", "page.html"];
        if random.chance(25) {
            args.extend(["--require", "sequential"]);
        }

        let terminal = run_in(folder.path(), &args).out;
        let Some(said) = in_terminal.captures(&terminal) else { continue };
        let html = std::fs::read_to_string(folder.path().join("page.html")).unwrap();
        assert_eq!(&unfolded.captures(&html).unwrap()[1], &said[1], "seed {seed}:\n{figure}");
        models.insert(said[1].to_owned());
    }
    assert!(models.len() > 2, "only {models:?} occurred");
}

#[test]
fn all_numbers_below_the_headline_have_separators() {
    let read = |i| {
        format!("{{\"process\":1,\"f\":\"read\",\"key\":\"x\",\"value\":2,\"start\":{i}0,\"end\":{i}5}}\n")
    };
    let history = CONSISTENT.to_owned() + &String::from_iter((5..1_005).map(read));
    let html = page(folder(&[("h.jsonl", &history)]).path(), &["h.jsonl"], 0);

    assert!(html.contains("<b>1,003</b> operations") && html.contains("<b>1,001 of 1,001</b> reads checked"));
}
