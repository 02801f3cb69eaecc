//! Text for people explains the first ten violated histories of a job, and names the others.

use crate::support::{CONSISTENT, VIOLATED, folder, objects, run_in, said, timeless};
use std::cell::Cell;
use std::fs;
use std::time::Duration;
use tempfile::TempDir;
use tribunal::Model;
use tribunal_checker::limits::Limits;
use tribunal_formats as formats;
use tribunal_pipeline::{Case, Guard, Pipeline, Question, Supervisor};
use tribunal_report::Severity;

/// Each explanation of `VIOLATED` has this once.
const SENTENCE: &str = "had replaced it by 2";

/// The files `runs/00.jsonl` to `runs/44.jsonl`, and the same histories in `all.jsonl`. Every third passes.
fn job() -> TempDir {
    let job = folder(&[]);
    fs::create_dir(job.path().join("runs")).unwrap();

    let mut all = String::new();
    for number in 0..45 {
        let history = if number % 3 == 0 { CONSISTENT } else { VIOLATED };
        fs::write(job.path().join(format!("runs/{number:02}.jsonl")), history).unwrap();
        all += &format!("{{\"history\":\"{number:02}\"}}\n{history}");
    }
    fs::write(job.path().join("all.jsonl"), all).unwrap();
    job
}

fn output(job: &TempDir, command: &str) -> String {
    timeless(&run_in(job.path(), &Vec::from_iter(command.split(' '))).out)
}

#[test]
fn the_first_ten_are_explained_on_any_number_of_threads() {
    let job = job();
    for (input, eleventh) in [("runs", "runs/16.jsonl"), ("all.jsonl", "all.jsonl#16")] {
        let text = output(&job, &format!("check {input} --threads 1"));
        let (first, rest) = text.split_once(&format!("{eleventh}: linearizable: VIOLATED\n")).expect(&text);

        let all = output(&job, &format!("check {input} --all"));
        assert!(all.starts_with(first), "{text}");
        assert_eq!([first, rest, &all].map(|text| text.matches(SENTENCE).count()), [10, 0, 30]);
        assert_eq!(text.matches("VIOLATED").count(), 30);
        assert_eq!(text.matches(": consistent").count(), 15);
        assert!(rest.contains("20 more histories") && rest.contains("--all") && !all.contains("--all"));

        for threads in [2, 7] {
            assert_eq!(output(&job, &format!("check {input} --threads {threads}")), text);
        }
    }
}

#[test]
fn formats_for_programs_keep_everything_beside_the_text() {
    let job = job();
    assert_eq!(output(&job, "check runs --report all.json --report more.jsonl"), output(&job, "check runs"));

    let results = objects(&fs::read_to_string(job.path().join("more.jsonl")).unwrap());
    assert_eq!(results.iter().filter(|result| result["explanation"].is_object()).count(), 30);

    let merged = output(&job, "merge more.jsonl");
    assert_eq!([SENTENCE, "VIOLATED"].map(|text| merged.matches(text).count()), [10, 30]);
}

#[test]
fn a_late_history_keeps_its_other_verdicts_and_the_names_of_its_warnings() {
    let job = job();
    let odd = format!("{VIOLATED}{{\"event\":\"annotation\",\"shared_client\":1}}\n");
    fs::write(job.path().join("odd.jsonl"), odd).unwrap();

    let text = output(&job, "check -m linearizable,sequential --allow untested runs odd.jsonl");
    assert!(text.contains("odd.jsonl: linearizable: VIOLATED (warning: shared-client)\n"), "{text}");
    assert_eq!(text.matches("sequential: consistent").count(), 45, "{text}");
    assert!(text.contains("odd.jsonl: sequential: inconclusive"), "{text}");
}

#[test]
fn known_violations_do_not_take_the_place_of_a_new_one() {
    let job = job();
    let config = "[[history]]\nname = 'runs/*'\nviolates = ['linearizable']\nreason = 'an old bug'\n";
    fs::write(job.path().join("tribunal.toml"), config).unwrap();
    fs::write(job.path().join("new.jsonl"), VIOLATED).unwrap();

    let text = output(&job, "check runs new.jsonl");
    let (known, new) = text.split_once("new.jsonl: linearizable: VIOLATED").expect(&text);
    assert_eq!([known, new].map(|text| text.matches(SENTENCE).count()), [10, 1]);
}

#[test]
fn a_checkpoint_can_explain_what_its_run_only_named() {
    let job = job();
    assert_eq!(output(&job, "check runs --checkpoint saved"), output(&job, "check runs"));
    assert!(output(&job, "check runs/44.jsonl --checkpoint saved").contains(SENTENCE));
}

#[test]
#[ignore = "slow: draws hundreds of histories"]
fn a_page_lists_the_worst_of_many_histories_also_after_a_checkpoint() {
    let job = folder(&[]);
    fs::create_dir(job.path().join("runs")).unwrap();
    let file = |number: usize| job.path().join(format!("runs/{number:03}.jsonl"));
    for number in 0..700 {
        fs::write(file(number), if number == 699 { VIOLATED } else { CONSISTENT }).unwrap();
    }
    let listed = |options: &str| {
        output(&job, &format!("check runs --report page.html {options}"));
        let page = fs::read_to_string(job.path().join("page.html")).unwrap();
        Vec::from_iter((0..700).filter(|number| page.contains(&format!("{number:03}.jsonl"))))
    };

    let first = Vec::from_iter((0..499).chain([699]));
    assert_eq!(listed("--threads 8"), first);
    assert_eq!(listed("--threads 1 --checkpoint saved"), first);
    assert_eq!(listed("--checkpoint saved"), first);

    // The checkpoint has no drawings of the histories that now move up.
    (0..100).for_each(|number| fs::remove_file(file(number)).unwrap());
    assert_eq!(listed("--checkpoint saved"), Vec::from_iter((100..599).chain([699])));
}

#[test]
fn profiles_keep_their_matrix() {
    let job = job();
    for command in ["profile runs", "profile runs --require linearizable"] {
        let text = output(&job, &format!("{command} --threads 1"));
        assert_eq!(text.matches(": profile: ").count(), 45, "{text}");
        assert!(text.contains("20 more histories"), "{text}");

        // A second report needs every explanation.
        assert_eq!(output(&job, &format!("{command} --threads 3 --report all.md")), text);
    }
    let ran = run_in(job.path(), &["profile", "runs"]);
    assert_eq!(said(&ran).matches(SENTENCE).count(), 10);
}

/// Counts the explanations that begin.
struct Counting {
    only_names: bool,
    explanations: Cell<usize>,
}

impl Supervisor for Counting {
    fn begin(&self) -> (Limits, Guard) {
        (Limits::default(), None)
    }

    fn only_names(&self, _: Severity) -> bool {
        self.only_names
    }

    fn explaining(&self, _: Option<Duration>) -> Guard {
        self.explanations.set(self.explanations.get() + 1);
        None
    }
}

#[test]
fn what_is_only_named_is_not_explained() {
    let recording = formats::read_bytes(VIOLATED.as_bytes(), "h", &Default::default()).unwrap().remove(0);
    let history = &recording.history.unwrap();
    let profile = Question::Profile { required: Vec::new(), has_instants: true };

    for question in [Question::of_models(&[Model::Linearizable]), profile] {
        for only_names in [false, true] {
            let supervisor = &Counting { only_names, explanations: Cell::new(0) };
            Pipeline::new(question.clone()).results(Case { name: "h", history, notes: &[], supervisor });
            assert_eq!(supervisor.explanations.get() == 0, only_names, "{question:?}");
        }
    }
}
