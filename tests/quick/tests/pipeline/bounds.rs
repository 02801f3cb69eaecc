//! The line of anomalies in `check`, and `--at-most`.

use super::formats::assert_formats_agree;
use crate::support::{CONSISTENT, NO_TIME, UNTIMED, folder, objects, run_in, said, slow, timeless};
use tempfile::TempDir;

/// One of two reads returns the set-up write, 10 ticks after the client's own write.
const LAGGING: &str = r#"{"process":0,"f":"write","value":1,"start":0,"end":10}
{"process":1,"f":"write","value":2,"start":20,"end":30}
{"process":2,"f":"read","value":2,"start":25,"end":35}
{"process":1,"f":"read","value":1,"start":40,"end":50}
"#;

/// The read may have seen the initial value, or the delete.
const DELETED: &str = r#"{"process":3,"f":"delete","start":60,"end":70}
{"process":3,"f":"read","value":null,"start":80,"end":90}
"#;

const EVENTS: &str = r#"{"type":"invoke","process":0,"f":"write","value":1}
{"type":"ok","process":0,"f":"write"}
{"type":"invoke","process":1,"f":"read"}
{"type":"ok","process":1,"f":"read","value":1}
"#;

const QUEUE: &str = r#"{"process":0,"f":"enqueue","value":1}
{"process":1,"f":"dequeue","value":1}
"#;

fn project(config: &str) -> TempDir {
    folder(&[
        // These histories are too short to test most models.
        ("tribunal.toml", &format!("{config}\n[[history]]\nname = '*'\nallow = 'untested'\n")),
        ("overlap.toml", "overlap = true"),
        ("good", CONSISTENT),
        ("lagging", LAGGING),
        ("millis", &LAGGING.replace("start", "start_ms").replace("end", "end_ms")),
        ("fractions", &LAGGING.replace(":40", ":30.1")),
        ("deleted", &format!("{LAGGING}{DELETED}")),
        ("lanes", &LAGGING.replace("\"process\":2", "\"process\":1")),
        ("lag-events", EVENTS),
        ("untimed", UNTIMED),
        ("queue", QUEUE),
        ("slow", &slow()),
        ("other", &slow()),
    ])
}

#[track_caller]
fn assert_ends(project: &TempDir, command: &str, code: i32, text: &str) {
    let ran = run_in(project.path(), &Vec::from_iter(command.split(' ')));
    let said = said(&ran);
    assert!(ran.code == code && said.contains(text), "{command} ends with {}: {said}", ran.code);
}

#[test]
fn a_check_counts_the_kinds_of_its_model() {
    let project = project("");
    assert_ends(&project, "check lagging", 1, "note: 1 of 2 reads (50.0 %) is stale");
    assert_ends(&project, "check deleted", 1, "is stale; another 1 read cannot be counted");
    assert_ends(
        &project,
        "check deleted -m fifo --at-most stale=2",
        0,
        "warning: [uncounted-reads] 1 read cannot be counted",
    );

    for command in ["check lagging -m read-your-writes", "profile lagging --require client-centric"] {
        assert_ends(
            &project,
            command,
            0,
            "warning: [allowed-anomalies] 1 of 2 reads (50.0 %) misses the client's own write",
        );
        assert_ends(&project, command, 0, "(line 4)");
    }

    let ran = run_in(project.path(), &["check", "lagging", "-m", "ryw,mr", "--format", "jsonl"]);
    assert!(objects(&ran.out)[1].get("anomalies").is_none(), "{}", ran.out);
}

#[test]
fn a_bound_passes_only_if_it_is_known_to_hold() {
    let project = project("");
    for (bound, code, text) in [
        ("stale=1,causal=50%,monotonic-reads=0,staleness-p50=10 lagging", 0, ""),
        ("read-your-writes=0 lagging", 1, "read-your-writes=0 is exceeded: 1 of 2 reads"),
        ("stale=49.999% lagging", 1, "is exceeded"),
        ("stale=0,stale=9 lagging", 1, "is exceeded"),
        ("stale=0%,staleness-max=0 good", 0, ""),
        ("staleness-max=9.5 lagging", 1, "it is 10"),
        ("staleness-p99=10ms millis", 0, ""),
        ("staleness-p99=9999us millis", 1, "it is 10 ms"),
        ("staleness-max=0.1,staleness-p50=1000 fractions", 0, ""),
        ("staleness-max=0.09 fractions", 1, "it is 0.1"),
        ("staleness-max=1s fractions", 0, "one was assumed"),
        ("staleness-max=1s lagging", 2, "the unit of the times is unknown"),
        ("stale=0 deleted", 1, "is exceeded"),
        ("stale=1 deleted", 2, "1 read cannot be counted"),
        ("stale=60% deleted", 2, "1 read cannot be counted"),
        ("staleness-max=99 deleted", 2, "1 read cannot be counted"),
        ("stale=2,causal=67% deleted", 0, ""),
        ("stale=0 lag-events", 0, ""),
        ("staleness-max=9 lag-events", 2, "the events have no"),
        ("stale=9 untimed", 2, "no times"),
        ("causal=0 untimed", 0, ""),
        ("causal=9 queue", 2, "no reads of registers"),
        ("causal=9 lanes --mapping overlap.toml", 2, "several calls in flight"),
        ("stale good", 2, "expected KIND=BOUND"),
        ("old=1 good", 2, "no kind of anomaly"),
        ("stale=0.5 good", 2, "a number of reads"),
        ("stale=101% good", 2, "a number of reads"),
    ] {
        for command in ["check -m sequential", "profile"] {
            assert_ends(&project, &format!("{command} --at-most {bound}"), code, text);
        }
    }
}

#[test]
fn an_entry_overrides_the_table_and_the_command_line_overrides_both() {
    let project = project(
        "[check]\nmodel = 'fifo'\nat-most = ['stale=0']\n[[history]]\nname = 'lag*'\nat-most = 'stale=1'\n\
         [[history]]\nname = 'millis'\nat-most = ['causal=0']",
    );
    assert_ends(&project, "check lagging", 0, "");
    assert_ends(&project, "check lagging --at-most stale=0", 1, "stale=0 is exceeded");
    assert_ends(&project, "check millis", 1, "stale=0 is exceeded");
    assert_ends(&project, "check millis --at-most stale=1", 1, "causal=0 is exceeded");
    assert_ends(&project, "profile millis", 1, "causal=0 is exceeded");
    assert_ends(&project, "monitor -m fifo lag-events", 0, "");
}

#[test]
fn an_entry_tolerates_unknown_for_its_files_alone() {
    let project =
        project(&format!("[check]\ntimeout = '{NO_TIME}'\n[[history]]\nname = 'slow'\nunknown = 'warn'"));
    assert_ends(&project, "check slow -o stored.jsonl", 0, "a [[history]] entry lets that pass");
    assert_ends(&project, "merge stored.jsonl --format junit", 0, "<skipped");
    assert_ends(&project, "check slow other", 3, "");
    assert_ends(&project, "check slow --unknown fail", 3, "");
}

#[test]
fn shards_and_checkpoints_keep_a_breach() {
    let project = project("");
    let run = |command: &str| run_in(project.path(), &Vec::from_iter(command.split(' ')));

    for (name, command) in [("c", "check -m fifo"), ("p", "profile")] {
        let command = format!("{command} good lagging fractions --format jsonl --at-most");
        let whole = timeless(&run(&format!("{command} stale=0")).out);
        (1..=2).for_each(|shard| _ = run(&format!("{command} stale=0 --shard {shard}/2 -o {name}{shard}")));
        assert_eq!(run(&format!("{command} stale=1 --checkpoint {name}")).code, 0);

        let resumed = format!("{command} stale=0 --checkpoint {name}");
        for command in [&format!("merge {name}1 {name}2 --format jsonl"), &resumed, &resumed] {
            let ran = run(command);
            assert_eq!((ran.code, &timeless(&ran.out)), (1, &whole), "{command}: {}", ran.err);
        }
        assert_formats_agree(
            project.path(),
            &["merge", &format!("{name}1"), &format!("{name}2")],
            1,
            "is exceeded",
        );
    }
}
