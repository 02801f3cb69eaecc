//! The annotations and the summary of GitHub show every warning that the terminal and JSON show.

use crate::markdown::prose;
use crate::support::{CONSISTENT, NO_TIME, UNTIMED, VIOLATED, folder, objects, run_in, slow, tribunal};
use fastrand::Rng;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;
use tempfile::TempDir;

/// Text that GitHub would take for a mention, HTML, a link, the end of code, or a command.
const MARKUP: &str = "@someone [a](b) ``` %0A ##[error]";

/// What GitHub shows of a step.
struct Step {
    log: String,
    /// The kind and the message of each annotation.
    annotations: Vec<(String, String)>,
    summary: String,
}

impl Step {
    fn run(folder: &Path, args: &[&str]) -> Self {
        let summary = tempfile::NamedTempFile::new().unwrap();
        let mut command = tribunal(&[args, &["--format", "github"]].concat());
        let output = command.current_dir(folder).env("GITHUB_STEP_SUMMARY", summary.path()).output().unwrap();
        let log = String::from_utf8(output.stdout).unwrap();

        let mut annotations = Vec::new();
        for command in log.lines().filter_map(|line| line.strip_prefix("::")) {
            let (head, message) = command.split_once("::").unwrap();
            let message = message.replace("%0A", "\n").replace("%25", "%");
            annotations.push((head.split(' ').next().unwrap().to_owned(), message));
        }
        Self { log, annotations, summary: fs::read_to_string(summary.path()).unwrap() }
    }

    fn annotated(&self) -> String {
        String::from_iter(self.annotations.iter().map(|(_, message)| format!("{message}\n")))
    }

    fn assert_within_limits(&self) {
        for (kind, message) in &self.annotations {
            assert!(["error", "warning", "notice"].contains(&&**kind), "{}", self.log);
            assert!(self.annotations.iter().filter(|other| other.0 == *kind).count() <= 10, "{}", self.log);
            assert!(message.encode_utf16().count() <= 4096);
        }
        assert!(self.summary.len() <= 1 << 20);
    }
}

/// A text without what differs between formats: line breaks, and the joiner that disarms a command.
fn bare(text: &str) -> String {
    text.chars().filter(|&letter| !letter.is_whitespace() && letter != '\u{2060}').collect()
}

/// One client that writes and reads in turn.
fn serial(count: usize) -> String {
    let mut text = String::new();
    for step in 0..count {
        let function = ["write", "read"][step % 2];
        let (value, start) = (step / 2, 10 * step);
        let times = format!(r#""start":{start},"end":{}"#, start + 5);
        writeln!(text, r#"{{"process":{},"f":"{function}","key":"y","value":{value},{times}}}"#, step % 2)
            .unwrap();
    }
    text
}

fn draw_history(random: &mut Rng) -> String {
    let one_write = CONSISTENT.lines().next().unwrap().to_owned() + "\n";
    let texts = [CONSISTENT.into(), VIOLATED.into(), UNTIMED.into(), one_write, serial(60), "{".into()];
    let text: String = random.choice(texts).unwrap();
    match random.usize(..5) {
        0 => text.replace("{\"process", &format!("{{\"{MARKUP}\":{},\"process", random.usize(..3))),
        1 => format!("{{\"history\":\"{MARKUP}\\n::error::x\"}}\n{text}"),
        2 => {
            text.replace("\"f\":\"write\"", &format!("\"f\":\"write\",\"{MARKUP}\":{{\"result\":\"other\"}}"))
        }
        _ => text,
    }
}

fn draw_job(random: &mut Rng) -> (TempDir, Vec<&'static str>) {
    let job = folder(&[]);
    let histories = job.path().join("runs");
    fs::create_dir(&histories).unwrap();
    for number in 0..random.choice([1, 1, 2, 4, 30]).unwrap() {
        fs::write(histories.join(format!("{number}.jsonl")), draw_history(random)).unwrap();
    }

    if random.bool() {
        fs::create_dir(histories.join(MARKUP)).unwrap();
        fs::write(histories.join(MARKUP).join("a.jsonl"), VIOLATED).unwrap();
    }
    if random.usize(..3) == 0 {
        let entry = format!("[[history]]\nname = \"{MARKUP}\"\nmodel = [\"strict\"]\n");
        fs::write(job.path().join("tribunal.toml"), entry.replace("[a](b)", "").replace("##[error]", ""))
            .unwrap();
    }

    let commands: [&[&str]; 4] =
        [&["check"], &["check"], &["check", "-m", "linearizable,sequential,causal"], &["profile"]];
    let options: [&[&str]; 5] = [
        &[],
        &[],
        &["--deny-warnings"],
        &["--allow", "skipped-files", "--allow", "no-overlap"],
        &["--require-ops", "4"],
    ];
    (job, [random.choice(commands).unwrap(), random.choice(options).unwrap(), &["runs"]].concat())
}

/// The paragraphs of a terminal that begin with `warning: `, without that. JSON has their lines of help.
fn terminal_warnings(text: &str) -> Vec<String> {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let mut warnings = Vec::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let Some(mut warning) = line.trim_start().strip_prefix("warning: ").map(str::to_owned) else {
            continue;
        };
        let goes_on = |next: &&str| indent(next) > indent(line) && !next.trim_start().starts_with("help: ");
        while let Some(next) = lines.next_if(goes_on) {
            warning += next;
        }
        warnings.push(warning);
    }
    warnings
}

/// The warnings of the terminal and of JSON. A vacuous result has a headline instead.
fn expected_warnings(job: &Path, args: &[&str]) -> BTreeSet<String> {
    let terminal = run_in(job, args);
    let mut warnings = terminal_warnings(&(terminal.out + &terminal.err));

    for result in objects(&run_in(job, &[args, &["--format", "jsonl"]].concat()).out) {
        for warning in result["warnings"].as_array().into_iter().flatten() {
            let [name, message] = ["name", "message"].map(|field| warning[field].as_str().unwrap());
            warnings.push(format!("[{name}] {message}"));
        }
    }
    let bare = warnings.iter().map(|warning| bare(warning));
    bare.filter(|warning| !warning.starts_with("[vacuous]")).collect()
}

/// The name of a warning, if it has one.
fn kind(warning: &str) -> Option<&str> {
    Some(warning.strip_prefix('[')?.split_once(']')?.0)
}

#[test]
fn drawn_jobs_show_every_warning() {
    let mut kinds = BTreeSet::new();
    for seed in 0..tribunal_tiers::cases(40, 200) {
        let (job, args) = draw_job(&mut Rng::with_seed(seed));
        let step = Step::run(job.path(), &args);
        let context = format!("seed {seed}, {args:?}:\n{}\n{}", step.log, step.summary);
        let [log, annotated, summary] = [&step.log, &step.annotated(), &step.summary].map(|text| bare(text));

        for warning in expected_warnings(job.path(), &args) {
            let kind = kind(&warning).unwrap_or_default();
            if args.contains(&kind) {
                assert!(!annotated.contains(&warning), "{warning} is allowed; {context}");
                continue;
            }
            let has_stand_in = log.contains(&warning) && annotated.contains(&format!("[{kind}]"));
            assert!(annotated.contains(&warning) || has_stand_in, "{warning} is in no annotation; {context}");
            assert!(summary.contains(&warning), "{warning} is not in the summary; {context}");
            kinds.insert(kind.to_owned());
        }

        step.assert_within_limits();
        assert!(!prose(&step.summary).contains("someone"), "{context}");
        for line in step.log.lines() {
            assert!(line.starts_with("::") || !line.contains("##[") && !line.trim_start().starts_with("::"));
        }
        assert!(step.annotations.iter().all(|(_, message)| message != "x"), "{context}");
    }
    for kind in ["skipped-files", "unmatched-entry", "no-overlap", "untested", "unused-input"] {
        assert!(kinds.contains(kind), "no job had {kind}: {kinds:?}");
    }
}

#[test]
fn warnings_without_a_name_show_too() {
    let job = folder(&[("slow.jsonl", &slow())]);
    let args = ["check", "-m", "sequential", "--timeout", NO_TIME, "--unknown", "warn", "slow.jsonl"];
    let warnings = terminal_warnings(&run_in(job.path(), &args).err);
    let step = Step::run(job.path(), &args);

    assert_eq!(warnings.len(), 1);
    assert!(step.annotated().contains(&warnings[0]), "{}", step.log);
    assert!(step.summary.contains(&warnings[0]), "{}", step.summary);
}

#[test]
fn many_skipped_folders_leave_room_for_results() {
    let job = folder(&[("serial.jsonl", &serial(60))]);
    let names = Vec::from_iter((0..150).map(|number| format!("{number}{}", "x".repeat(200))));
    for name in &names {
        fs::create_dir_all(job.path().join(name).join("sub")).unwrap();
        for file in ["a.jsonl", "sub/a.jsonl"] {
            fs::write(job.path().join(name).join(file), CONSISTENT).unwrap();
        }
    }
    let args = Vec::from_iter(["check", "serial.jsonl"].into_iter().chain(names.iter().map(String::as_str)));
    let step = Step::run(job.path(), &args);

    step.assert_within_limits();
    assert!(["[skipped-files]", "[no-overlap]", "(cut;"].iter().all(|text| step.annotated().contains(text)));
    assert_eq!(step.summary.matches("[skipped-files]").count(), names.len());
}
