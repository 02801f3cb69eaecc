//! An error in one history does not stop the others.

pub(super) mod false_violations;

use super::evidence::file_name;

/// A fault, for a history whose name asks for it.
pub(super) fn trip(name: &str, when: &str) {
    assert!(!name.contains(&format!("panics when {when}")), "as its name says");
}

/// A check that never looks at its stop flag, for a history whose name asks for it.
pub(super) fn hang(name: &str) {
    while name.contains("never ends") {
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
}

#[test]
fn histories_have_files_of_their_own() {
    assert_eq!(file_name("a/b.jsonl#x y", ".json"), "a%2fb.jsonl%23x%20y.json");
    assert_ne!(file_name("a/b", ""), file_name("a_b", ""));
}

/// Small files are checked by the thread that reads them. The histories of a large file are checked by other threads.
#[test]
fn a_panic_is_the_error_of_its_history() {
    let write =
        |value: u32| format!("{{\"process\":0,\"f\":\"write\",\"value\":{value},\"start\":0,\"end\":9}}\n");
    let read = "{\"process\":1,\"f\":\"read\",\"value\":1,\"start\":10,\"end\":19}\n";
    let names = ["one", "panics when judged", "panics when told", "four"];
    let histories = names.map(|name| {
        let value = if name == "four" || name == "panics when told" { 2 } else { 1 };
        format!("{{\"history\":\"{name}\"}}\n{}{read}", write(value))
    });
    let folder = tempfile::tempdir().unwrap();
    for padding in [0, 1 << 19] {
        let path = folder.path().join("histories.jsonl");
        std::fs::write(&path, histories.concat() + &"\n".repeat(padding)).unwrap();
        for format in ["human", "jsonl", "junit", "github", "html"] {
            let (mut out, mut err) = (Vec::new(), Vec::new());
            let args = ["tribunal", "check", "--format", format, path.to_str().unwrap()];
            let code = crate::run(args, std::io::empty(), &mut out, &mut err);
            let out = String::from_utf8(out).unwrap();
            assert_eq!(code, 1, "the last one is violated: {out}");
            assert_eq!(
                out.matches("a fault in tribunal itself, please report it: as its name says").count()
                    / faults(format),
                2,
                "{out}"
            );
            assert!(out.contains("the verdict was violated"), "{out}");
        }
    }
}

/// Histories that are checked beside it, or after it in the same file, still get their results.
#[test]
#[ignore = "slow: waits for a timeout"]
fn a_check_that_does_not_end_is_left_behind() {
    let write = "{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":0,\"end\":9}\n";
    let read = "{\"process\":1,\"f\":\"read\",\"value\":2,\"start\":10,\"end\":19}\n";
    let histories =
        ["one", "never ends", "three"].map(|name| format!("{{\"history\":\"{name}\"}}\n{write}{read}"));
    let folder = tempfile::tempdir().unwrap();
    for padding in [0, 1 << 19] {
        let path = folder.path().join("histories.jsonl");
        // One long line, because reading has a time limit too.
        std::fs::write(&path, histories.concat() + &" ".repeat(padding)).unwrap();
        for more in [&[][..], &["--retry-unknown", "1"]] {
            let args = ["tribunal", "check", "--threads", "1", "--timeout", "200ms", "--format", "jsonl"];
            let args = [&args[..], more, &[path.to_str().unwrap()]].concat();
            let (mut out, mut err) = (Vec::new(), Vec::new());
            let code = crate::run(args, std::io::empty(), &mut out, &mut err);
            let out = String::from_utf8(out).unwrap();
            let mut verdicts: Vec<&str> =
                out.split("\"verdict\":\"").skip(1).filter_map(|rest| rest.split('"').next()).collect();
            // Histories that are checked again come last.
            verdicts.sort_unstable();
            assert_eq!((code, verdicts), (1, vec!["unknown", "violated", "violated"]), "{out}");
            assert!(out.contains("\"reason\":\"timeout\""), "{out}");
        }
    }
}

/// How often an output format reports an error.
fn faults(format: &str) -> usize {
    match format {
        "junit" | "html" => 2,
        _ => 1,
    }
}
