//! Numbers at the ends of their range overflow nothing. A debug build would panic there, and a release build would continue with a wrong
//! number.

use crate::support::{folder, objects, run_in};
use serde_json::Value;
use tribunal::SpecKind;
use tribunal_tiers::by_tier;

const EXTREMES: [i64; 6] = [i64::MIN, i64::MIN + 1, 1 << 32, 1 << 62, i64::MAX - 1, i64::MAX];

/// Replaces some integers, and equal ones alike.
fn exaggerate(value: &mut Value, seed: u64) {
    if let Some(number) = value.as_u64() {
        let choice = fastrand::Rng::with_seed(seed << 32 ^ number).usize(..2 * EXTREMES.len());
        *value = EXTREMES.get(choice).map_or(number.into(), |&extreme| extreme.into());
    } else if let Value::Array(items) = value {
        items.iter_mut().for_each(|item| exaggerate(item, seed));
    }
}

/// A line with extreme values. With an odd seed, its times move to both ends of their range, and keep their order.
fn exaggerated(mut line: Value, last_time: i64, seed: u64) -> String {
    for (name, value) in line.as_object_mut().unwrap() {
        match (name.as_str(), value.as_i64()) {
            ("start" | "end", Some(time)) if seed % 2 == 1 => {
                *value = if time < last_time / 2 {
                    i64::MIN + 1 + time
                } else {
                    i64::MAX - 1 - (last_time - time)
                }
                .into();
            }
            ("tribunal" | "process" | "start" | "end", _) => {}
            _ => exaggerate(value, seed),
        }
    }
    format!("{line}\n")
}

#[test]
fn no_data_type_overflows() {
    let folder = folder(&[]);
    for kind in SpecKind::ALL.iter().chain(SpecKind::NAMED) {
        let lines = objects(&run_in(folder.path(), &["generate", "--spec", kind.name(), "-n", "8"]).out);
        let Some(last_time) = lines.iter().filter_map(|line| line["end"].as_i64()).max() else { continue };

        for seed in 0..by_tier(2, 8) {
            let history: String =
                lines.iter().map(|line| exaggerated(line.clone(), last_time, seed)).collect();
            std::fs::write(folder.path().join(format!("{kind}-{seed}.jsonl")), history).unwrap();
        }
    }

    let ran = run_in(folder.path(), &["check", "--all", "."]);
    assert!(ran.out.contains("VIOLATED") && !ran.err.contains("panicked"), "{}", ran.err);
}

#[test]
fn ids_grow_by_size_whatever_kind_of_number_they_are() {
    let ascending =
        ["-99999999999999999999", "-9223372036854775807", "-1", "0.5", "1", "9223372036854775807"];
    for (first, second) in (0..ascending.len()).flat_map(|a| (0..ascending.len()).map(move |b| (a, b))) {
        let line = |at: usize, start: u8| {
            format!(
                r#"{{"process":0,"f":"generate","value":{},"start":{start},"end":{start}}}"#,
                ascending[at]
            )
        };
        let mut histories = vec![
            [r#"{"tribunal":1,"spec":"growing-ids"}"#.into(), line(first, 1), line(second, 3)].join("\n"),
        ];
        if let Ok(initial) = ascending[first].parse::<i8>() {
            histories.push(format!(
                "{{\"tribunal\":1,\"spec\":\"growing-ids\",\"initial\":{initial}}}\n{}",
                line(second, 3)
            ));
        }

        for history in histories {
            let ran = run_in(
                folder(&[("ids.jsonl", &history)]).path(),
                &["check", "-m", "linearizable,sequential", "ids.jsonl"],
            );
            assert_eq!(ran.code == 1, first >= second, "{history}\n{}{}", ran.out, ran.err);
        }
    }
}

#[test]
fn the_greatest_indices_and_times_get_a_verdict() {
    let indices = "{:index 9223372036854775806 :process 0 :type :invoke :f :write :value 1}
        {:index 9223372036854775807 :process 0 :type :ok :f :write :value 1}
        {:index 0 :process 1 :type :invoke :f :read}
        {:index 1 :process 1 :type :ok :f :read :value 1}";
    let times = r#"{"tribunal":1,"spec":"log"}
        {"process":0,"f":"send","key":"t","value":"a","offset":0,"start":1,"end":9223372036854775805}
        {"process":0,"f":"send","key":"t","value":"b","offset":0,"start":9223372036854775806,"end":9223372036854775807}"#;

    for file in [("indices.edn", indices), ("times.jsonl", times)] {
        let ran = run_in(folder(&[file]).path(), &["check", file.0]);
        assert_eq!(ran.code, 1, "{}{}", ran.out, ran.err);
    }
}
