//! Nested records take the fast paths, and read as they do without these, whatever stands late in a log.

use super::repeats::size_of_sample;
use super::{inspected, read, reused};
use crate::{Format, Mapping, ReadOptions};
use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

const OPERATIONS: usize = 300;

/// The records of a write and of a read, and a mapping for them. `C`, `K`, `V`, `S` and `E` stand for data.
struct NestedLayout {
    records: [&'static str; 2],
    mapping: &'static str,
    /// Inference understands it too.
    is_inferred: bool,
}

const PATHS: &str = r#"fields = { key = "input.key", value = "input.value", result = "output.value" }"#;

const LAYOUTS: [NestedLayout; 9] = [
    NestedLayout {
        records: [
            r#"{"client":C,"op":"put","input":{"key":K,"value":V},"output":{},"start":S,"end":E}"#,
            r#"{"client":C,"op":"get","input":{"key":K},"output":{"value":V},"start":S,"end":E}"#,
        ],
        mapping: PATHS,
        is_inferred: true,
    },
    NestedLayout {
        records: [
            r#"{"client":C,"op":"put","input":{"key":K,"value":"vV"},"output":null,"start":S,"end":E}"#,
            r#"{"client":C,"op":"get","input":{"key":K},"output":{"value":"vV"},"start":S,"end":E}"#,
        ],
        mapping: r#"fields = { key = "input.key", value = "input.value", result = ["output.value", "output"] }"#,
        is_inferred: true,
    },
    NestedLayout {
        records: [
            r#"{"client":C,"op":"put","input":{"key":K,"value":V},"output":{"ok":true},"start":S,"end":E}"#,
            r#"{"client":C,"op":"get","input":{"key":K},"output":{"found":true,"value":V},"start":S,"end":E}"#,
        ],
        mapping: r#"fields = { key = "input.key", value = "input.value", result = "output.value", ok = "output.ok" }
            rules = [{ when = { "output.found" = false }, result = "none" },
                     { when = { "output.found" = true }, result = "value" }]"#,
        is_inferred: true,
    },
    NestedLayout {
        records: [
            r#"{"client":C,"op":"put","key":K,"value":V,"status":200,"meta":{"span":S,"on":{"rack":"rC"}}}"#,
            r#"{"client":C,"op":"get","key":K,"value":V,"status":200,"meta":{"span":S,"on":{"rack":"rC"}}}"#,
        ],
        mapping: r#"ignore = ["meta", "status"]"#,
        is_inferred: true,
    },
    NestedLayout {
        records: [
            r#"{"client":C,"op":{"Put":{"key":K,"value":V}},"result":{"Ok":null},"start":S,"end":E}"#,
            r#"{"client":C,"op":{"Get":{"key":K}},"result":{"Ok":V},"start":S,"end":E}"#,
        ],
        mapping: "",
        is_inferred: true,
    },
    NestedLayout {
        records: [
            r#"{"type":"invoke","client":C,"op":"put","input":{"key":K,"value":V}}
               {"type":"ok","client":C,"op":"put","input":{"key":K,"value":V}}"#,
            r#"{"type":"invoke","client":C,"op":"get","input":{"key":K}}
               {"type":"ok","client":C,"op":"get","input":{"key":K},"output":{"value":V}}"#,
        ],
        mapping: PATHS,
        is_inferred: true,
    },
    NestedLayout {
        records: [
            r#"{"meta":{"who":C},"input":{"op":"put","key":K,"value":V},"at":{"start":S,"end":E}}"#,
            r#"{"meta":{"who":C},"input":{"op":"get","key":K},"output":{"value":V},"at":{"start":S,"end":E}}"#,
        ],
        mapping: r#"[fields]
            process = "meta.who"
            f = "input.op"
            key = "input.key"
            value = "input.value"
            result = "output.value"
            start = "at.start"
            end = "at.end""#,
        is_inferred: false,
    },
    NestedLayout {
        records: [
            r#"{"client":C,"op":"cas","input":{"key":K,"old":S,"value":V},"output":{"ok":true},"start":S,"end":E}"#,
            r#"{"client":C,"op":"get","input":{"key":K},"output":{"value":V},"start":S,"end":E}"#,
        ],
        mapping: r#"[fields]
            key = "input.key"
            old = "input.old"
            new = "input.new"
            value = "input.value"
            ok = "output.ok"
            result = "output.value""#,
        is_inferred: false,
    },
    NestedLayout {
        records: [
            r#"{"client":C,"op":"put","input":[K,V],"start":S,"end":E,"trace_id":"tS","rack":C}"#,
            r#"{"client":C,"op":"get","input":[K],"output":V,"start":S,"end":E,"trace_id":"tS","rack":C}"#,
        ],
        mapping: r#"fields = { key = "input.0", value = "input.1" }"#,
        is_inferred: false,
    },
];

const FIELDS: &str = "input input.key input.value input.old input.new input.ttl output output.value output.result \
    output.ok output.found output.error output.prev output.prev_kv.value output.version output.type meta meta.who \
    meta.span meta.key meta.on.rack meta.error result result.Ok result.Err at.end error status op rack \
    request_id addr txn";

/// A dash leaves the field out, `#` is a number that varies, and `%` is one that was written.
const VALUES: &str = r##"- null true false 0 1 # % #.0 #.5 "#" "%" "v%" 404 "" "nil" "timeout" "lost-#" "delete"
    "cas" {} [#,1] {"value":%} {"a.b":#}"##;

/// A change of one late record, or of every fifth from there on.
#[derive(Clone, Debug)]
struct NestedSurprise {
    at: usize,
    recurs: bool,
    path: &'static str,
    value: &'static str,
}

fn surprise() -> impl Strategy<Value = NestedSurprise> {
    let word = |words: &'static str| select(Vec::from_iter(words.split_whitespace()));
    (OPERATIONS / 3..OPERATIONS, any::<bool>(), word(FIELDS), word(VALUES))
        .prop_map(|(at, recurs, path, value)| NestedSurprise { at, recurs, path, value })
}

impl NestedSurprise {
    fn apply(&self, records: &mut [Value]) {
        for at in (self.at..records.len()).step_by(if self.recurs { 5 } else { usize::MAX }) {
            let (objects, name) = self.path.rsplit_once('.').unwrap_or(("", self.path));
            let mut object = &mut records[at];
            for outer in objects.split_terminator('.') {
                object = &mut object[outer];
                if !object.is_object() {
                    *object = json!({});
                }
            }

            let value =
                self.value.replace('#', &(7 * at + 1).to_string()).replace('%', &written(at - 9).to_string());
            match serde_json::from_str(&value) {
                Ok(value) => object[name] = value,
                Err(_) => _ = object.as_object_mut().unwrap().remove(name),
            }
        }
    }
}

/// Above the numbers that may be statuses.
fn written(at: usize) -> usize {
    1000 + at / 2
}

impl NestedLayout {
    fn log(&self) -> Vec<Value> {
        let mut records = Vec::new();
        for at in 0..OPERATIONS {
            let text = self.records[at % 2]
                .replace('C', &(at % 7).to_string())
                .replace('K', &format!("\"k{}\"", at / 2 % 13))
                .replace('V', &written(at).to_string())
                .replace('S', &(1000 + 10 * at).to_string())
                .replace('E', &(1005 + 10 * at).to_string());
            records.extend(text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()));
        }
        records
    }

    fn options(&self, is_mapped: bool) -> ReadOptions {
        let mapping = Mapping::from_toml(if is_mapped { self.mapping } else { "" }, "m").unwrap();
        ReadOptions::new().format(Format::Native).mapping(mapping)
    }
}

fn lines(records: &[Value]) -> String {
    records.iter().map(|record| format!("{record}\n")).collect()
}

#[test]
fn nested_logs_are_inferred_from_few_records() {
    for layout in LAYOUTS.iter().filter(|layout| layout.is_inferred) {
        let size = size_of_sample(&lines(&layout.log()), &layout.options(false));
        assert!(size.is_some_and(|size| size < OPERATIONS / 3), "{:?}: {size:?}", layout.records);
    }
}

#[test]
fn nested_lines_with_a_mapping_are_plain() {
    for layout in LAYOUTS.iter().filter(|layout| !layout.mapping.is_empty()) {
        let records = layout.log();
        assert!(reused(&lines(&records), &layout.options(true)) > records.len() - 12, "{:?}", layout.records);
    }
}

#[test]
fn a_name_that_an_object_has_twice_means_the_later_value() {
    let text =
        lines(&LAYOUTS[0].log()).replace(r#""output":{"value":"#, r#""output":{"value":1016,"value":"#);
    for is_mapped in [false, true] {
        let options = LAYOUTS[0].options(is_mapped);
        assert_eq!(read(&text, &options, false), read(&text, &options, true));
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(tribunal_tiers::cases(20, 300)))]

    #[test]
    fn late_surprises_in_objects_are_noticed(
        layout in 0..LAYOUTS.len(),
        is_mapped: bool,
        inspects in prop::bool::weighted(0.2),
        surprises in prop::collection::vec(surprise(), 1..3),
    ) {
        let layout = &LAYOUTS[layout];
        let mut records = layout.log();
        surprises.iter().for_each(|surprise| surprise.apply(&mut records));

        let text = lines(&records);
        let options = layout.options(is_mapped || !layout.is_inferred);
        let findings = if inspects { inspected } else { read };
        prop_assert_eq!(findings(&text, &options, false), findings(&text, &options, true));
    }
}
