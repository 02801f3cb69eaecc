//! The example of the guide to measuring, on a real PostgreSQL with a delayed standby.

use crate::support::{csv_rows, folder, objects, run_in};
use serde_json::Value;
use std::process::Command;

/// The staleness of each stale read, and the number of reads that miss their client's own write. It tries all pairs.
fn by_definition(lines: &[Value]) -> (Vec<i64>, usize) {
    let start = |line: &Value| line["start_us"].as_i64().unwrap();
    let end = |line: &Value| line["end_us"].as_i64().unwrap();
    let (mut staleness, mut own) = (Vec::new(), 0);

    for read in lines.iter().filter(|line| line["f"] == "read") {
        let writes = || lines.iter().filter(|line| line["f"] == "write" && line["key"] == read["key"]);
        let source = writes().find(|write| write["value"] == read["value"]);
        let newer = writes().filter(|write| source.is_none_or(|source| end(source) < start(write)));
        let missed = Vec::from_iter(newer.filter(|write| end(write) < start(read)));

        staleness.extend(missed.iter().map(|write| start(read) - end(write)).max());
        own += usize::from(missed.iter().any(|write| write["process"] == read["process"]));
    }
    (staleness, own)
}

/// Nothing here depends on the speed of the machine, except that a read of some routing must come within the delay of a write.
#[test]
#[ignore = "needs python3, postgres, psql"]
fn the_counts_of_a_real_standby_are_those_of_the_definitions() {
    let folder = folder(&[]);
    let mut script = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/examples/standby.py"));
    script.args(["runs", "--operations", "240", "--delay", "250ms"]).current_dir(folder.path());
    assert!(script.status().unwrap().success());

    let ran = run_in(folder.path(), &["profile", "--format", "csv", "runs"]);
    let rows = csv_rows(&ran.out);
    assert_eq!((ran.code, rows.len()), (0, 6), "{}{}", ran.out, ran.err);

    for row in &rows {
        let lines = objects(&std::fs::read_to_string(folder.path().join(&row["history"])).unwrap());
        let (staleness, own) = by_definition(&lines);

        assert_eq!(row["anomalies_stale"], staleness.len().to_string(), "{row:?}");
        assert_eq!(row["anomalies_read_your_writes"], own.to_string(), "{row:?}");
        assert_eq!(row["staleness_max"].parse().ok(), staleness.into_iter().max(), "{row:?}");
        assert_eq!((&*row["time_unit"], &row["reads_counted"]), ("us", &row["reads"]));
    }
    assert!(rows.iter().any(|row| row["anomalies_stale"] != "0"), "{}", ran.out);

    // What PostgreSQL promises under these routings.
    let of = |routing: &str| rows.iter().find(|row| row["history"].contains(routing)).unwrap();
    assert_eq!(of("primary")["linearizable"], "consistent");
    assert_eq!(of("token")["sequential"], "consistent");
    assert_eq!(of("token")["anomalies_causal"], "0");
    assert_eq!(of("standby")["anomalies_monotonic_reads"], "0");
}
