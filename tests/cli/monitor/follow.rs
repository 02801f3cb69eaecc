//! Files that are followed while others write them.

use super::{PREAMBLE, STALE, line, running, wait_for_preamble};
use crate::support::{folder, objects, run_in};
use std::io::Read;

#[test]
fn a_followed_file_may_be_written_anew() {
    let good: String = (1..=6).map(|number| line(STALE, number)).collect();
    // Cut and written anew; replaced by another file; each shorter or longer than it was.
    let torn = "{\"type\":\"ok\",\"pro";
    for (before, replaces) in [(good.as_str(), false), (torn, false), (good.as_str(), true)] {
        let folder = folder(&[("a.jsonl", &[PREAMBLE, before].concat())]);
        let path = folder.path().join("a.jsonl");
        // A monitor that misses the change must not wait for ever.
        let (mut child, mut out) = running(&["--follow", "--idle", "60s", path.to_str().expect("a name")]);
        wait_for_preamble(&mut out);
        if replaces {
            std::fs::write(folder.path().join("b"), STALE).expect("a file");
            std::fs::rename(folder.path().join("b"), &path).expect("it is replaced");
        } else {
            let anew = STALE.replace("\"value\":1", "\"value\":7");
            std::fs::write(&path, anew).expect("it is cut and written");
        }
        let mut told = String::new();
        out.read_to_string(&mut told).expect("results");
        let results = objects(&told);
        let last = results.last().expect("a result");
        assert_eq!(last["verdict"], "violated", "{told}");
        let notes = last["notes"].to_string();
        let told_of =
            if replaces { ["line 18", "went on in another file"] } else { ["line 8", "the file was"] };
        assert!(told_of.iter().all(|words| notes.contains(words)), "{notes}");
        assert!(
            results[..results.len() - 1].iter().all(|before| before["verdict"] == "consistent"),
            "{told}"
        );
        assert_eq!(child.wait().expect("it ends").code(), Some(1));
    }
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_log_that_is_rotated_is_one_history() {
    let write = line(STALE, 1) + &line(STALE, 2);
    let folder = folder(&[("a.jsonl", &[PREAMBLE, &write].concat())]);
    let path = folder.path().join("a.jsonl");
    let (mut child, mut out) = running(&["--follow", "--idle", "2s", path.to_str().expect("a name")]);
    wait_for_preamble(&mut out);
    std::fs::rename(&path, folder.path().join("a.jsonl.1")).expect("it has another name");
    let read = "{\"type\":\"invoke\",\"process\":1,\"f\":\"read\"}\n\
                {\"type\":\"ok\",\"process\":1,\"f\":\"read\",\"value\":1}\n";
    std::fs::write(&path, read).expect("a new file");
    let mut told = String::new();
    out.read_to_string(&mut told).expect("results");
    let results = objects(&told);
    assert_eq!((results.len(), &results[0]["verdict"]), (1, &serde_json::json!("consistent")), "{told}");
    assert_eq!(child.wait().expect("it ends").code(), Some(0));
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_quiet_file_ends_it_if_asked() {
    let folder = folder(&[("a.jsonl", &line(STALE, 1))]);
    let ran = run_in(folder.path(), &["monitor", "--follow", "--idle", "200ms", "a.jsonl"]);
    assert_eq!(ran.code, 4, "{}{}", ran.out, ran.err);
}
