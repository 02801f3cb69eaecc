//! `--no-explain`, and `expect:` lines.

use crate::support::{VIOLATED, folder, objects, run_in};

#[test]
fn no_explain_gives_only_verdicts_and_their_certificates() {
    let folder = folder(&[("stale", VIOLATED), ("tribunal.toml", "[check]\nexplain = true\nall = true\n")]);

    let ran = run_in(folder.path(), &["check", "--no-explain", "stale", "--report", "r.jsonl"]);
    // The verdict, and its facts in parentheses.
    assert_eq!((ran.code, ran.out.lines().count()), (1, 2), "{}{}", ran.out, ran.err);
    assert_eq!(run_in(folder.path(), &["certify", "stale", "r.jsonl"]).code, 0);

    let profile =
        objects(&run_in(folder.path(), &["profile", "--no-explain", "--format", "jsonl", "stale"]).out);
    assert!(profile.iter().any(|result| result["verdict"] == "violated"));
    assert!(profile.iter().all(|result| result["explanation"].is_null()));
}

#[test]
fn strict_holds_each_history_to_all_its_expectations() {
    // Store buffering is causal, but not sequential.
    let figure = "P1: W(x)1 R(y)NIL\nP2: W(y)1 R(x)NIL\n";
    let folder = folder(&[]);

    for (expected, strict_code, warns) in [
        ("causal yes, sequential no", 0, false),
        ("causal no", 2, true),
        ("causal yes, sequential yes", 2, false),
        ("casual yes", 2, false),
    ] {
        let text = format!("history: a\nexpect: {expected}\n{figure}history: b\n{figure}");
        std::fs::write(folder.path().join("h"), text).unwrap();

        let lenient = run_in(folder.path(), &["check", "-m", "causal", "h"]);
        assert_eq!(
            (lenient.code, lenient.out.contains("warning: [unmet-expectation]")),
            (if warns { 4 } else { 0 }, warns),
            "{expected}"
        );

        // The checkpoint has the same operations with the expectations before.
        let strict =
            run_in(folder.path(), &["check", "-m", "causal", "--strict", "--checkpoint", "saved", "h"]);
        assert_eq!(strict.code, strict_code, "{expected}: {}", strict.out);
        assert_eq!(strict.out.matches("is not met").count(), usize::from(strict_code == 2));
    }
}
