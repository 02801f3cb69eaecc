//! Logs and streams mean the same in every syntax, and none of their fields is dropped in silence.

use proptest::prelude::*;
use serde_json::{Map, Value, json};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{Mapping, ReadOptions, Recording, read_bytes};

const HEADER: &str = "{\"tribunal\":1,\"spec\":\"log\"}\n";

type Record = Map<String, Value>;

fn config() -> ProptestConfig {
    let rng_seed = proptest::test_runner::RngSeed::Fixed(1);
    ProptestConfig {
        failure_persistence: None,
        rng_seed,
        ..ProptestConfig::with_cases(tribunal_tiers::cases(10, 40))
    }
}

/// One client writes, and another reads all. In a wrong history, the first record is missing from that read.
fn history(count: usize, is_stream: bool, is_wrong: bool) -> Vec<Record> {
    let write = |at: usize| match is_stream {
        true => json!({"process": 0, "f": "append", "key": "t", "value": [at], "match": at, "tail": at + 1}),
        false => json!({"process": 0, "f": "send", "key": "t", "value": at, "offset": at}),
    };
    let seen = usize::from(is_wrong)..count;
    let read = match is_stream {
        true => json!({"process": 1, "f": "read", "key": "t", "from": 0, "value": Vec::from_iter(seen)}),
        false => json!({"process": 1, "f": "poll", "value": {"t": Vec::from_iter(seen.map(|at| [at, at]))}}),
    };
    let timed = |(at, record): (usize, Value)| {
        let mut record = record.as_object().unwrap().clone();
        record.extend([("start".into(), json!(2 * at)), ("end".into(), json!(2 * at + 1))]);
        record
    };
    (0..count).map(write).chain([read]).enumerate().map(timed).collect()
}

fn changed(records: &[Record], change: impl Fn(&str, &Value) -> (String, Value)) -> Vec<Record> {
    records.iter().map(|record| record.iter().map(|(name, value)| change(name, value)).collect()).collect()
}

fn lines(records: &[Record]) -> String {
    records.iter().map(|record| json!(record).to_string() + "\n").collect()
}

fn table(records: &[Record]) -> String {
    let names: std::collections::BTreeSet<&str> =
        records.iter().flat_map(Map::keys).map(|name| &**name).collect();
    let cell = |value: &Value| {
        format!("\"{}\"", value.as_str().map_or(value.to_string(), Into::into).replace('"', "\"\""))
    };
    let row = |record: &Record| {
        Vec::from_iter(names.iter().map(|&name| record.get(name).map(cell).unwrap_or_default()))
    };
    let rows: String = records.iter().map(|record| row(record).join(";") + "\n").collect();
    format!("Nightly run\n{}\n{rows}", Vec::from_iter(names.clone()).join(";"))
}

fn edn(records: &[Record]) -> String {
    let field =
        |(name, value): (&String, &Value)| format!(":{name} {} ", value.to_string().replace(':', " "));
    records.iter().map(|record| format!("{{{}}}\n", record.iter().map(field).collect::<String>())).collect()
}

fn syntaxes(records: &[Record]) -> [String; 6] {
    let array = serde_json::to_string_pretty(records).unwrap();
    [
        HEADER.to_owned() + &lines(records),
        lines(records),
        array,
        table(records),
        table(records).replace("\"\"t\"\"", "'t'"),
        edn(records),
    ]
}

fn read(text: &str, mapping: &str, is_strict: bool) -> Recording {
    let mapping = Mapping::from_toml(mapping, "mapping").unwrap();
    let mut all =
        read_bytes(text.as_bytes(), "run", &ReadOptions::new().mapping(mapping).strict(is_strict)).unwrap();
    assert_eq!(all.len(), 1, "{text}");
    all.remove(0)
}

fn is_consistent(text: &str, mapping: &str) -> bool {
    let history = read(text, mapping, true).history.unwrap_or_else(|error| panic!("{error}\n{text}"));
    assert!(history.log().is_some() || history.stream().is_some(), "{text}");
    matches!(
        check(&history, Model::Linearizable, &Options::default()).unwrap().verdict,
        Decision::Consistent(_)
    )
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn the_spelling_does_not_matter(count in 2..6_usize, is_stream: bool, is_wrong: bool) {
        let records = history(count, is_stream, is_wrong);
        let upper = |name: &str, value: &Value| match value.as_str() {
            Some(f) if name == "f" => ("F".into(), json!(f.to_uppercase())),
            _ => (name.to_uppercase(), value.clone()),
        };
        let floats = |name: &str, value: &Value| (name.into(), value.as_f64().map_or(value.clone(), |float| json!(float)));
        for records in [changed(&records, upper), changed(&records, floats), records] {
            for text in syntaxes(&records) {
                prop_assert_eq!(is_consistent(&text, "spec = 'log'"), !is_wrong, "{}", text);
                prop_assert_eq!(is_consistent(&text, ""), !is_wrong, "{}", text);
            }
        }
    }

    #[test]
    fn a_mapping_applies(count in 2..6_usize, is_stream: bool, is_wrong: bool) {
        let mut records = changed(&history(count, is_stream, is_wrong), |name, value| match (name, value.as_str()) {
            ("f", Some("send" | "append")) => ("verb".into(), json!("emit")),
            ("f", _) => ("verb".into(), value.clone()),
            ("offset" | "tail", _) => ("place".into(), json!({"n": value})),
            _ => (name.into(), value.clone()),
        });
        let mut refused = records[0].clone();
        refused.extend([("process".into(), json!(7)), ("code".into(), json!(409)), ("value".into(), json!([99]))]);
        records.push(refused);

        let (f, place) = if is_stream { ("append", "tail") } else { ("send", "offset") };
        let mapping = format!(
            "spec = 'log'\nfields = {{ f = 'verb', {place} = 'place.n' }}\nfunctions = {{ emit = '{f}' }}\n\
             rules = [{{ when = {{ code = 409 }}, outcome = 'fail' }}]"
        );
        for text in syntaxes(&records) {
            prop_assert_eq!(is_consistent(&text, &mapping), !is_wrong, "{}", text);
        }
    }

    #[test]
    fn a_field_that_is_not_used_is_named(
        count in 2..6_usize,
        is_stream: bool,
        at: prop::sample::Index,
        name in prop::sample::select(&["rack", "version", "time", "lock", "offset", "match"][..]),
    ) {
        let mut records = history(count, is_stream, false);
        let at = at.index(records.len());
        // A zero says nothing, so only strict options name it.
        let value = if name == "rack" { 77 } else { 0 };
        if records[at].insert(name.into(), json!(value)).is_some() {
            return Ok(());
        }
        for text in syntaxes(&records) {
            let entry = format!("ignore = [\"{name}\"]");
            let notes = read(&text, "spec = 'log'", false).notes;
            prop_assert_eq!(notes.iter().any(|note| note.to_string().ends_with(&entry)), value != 0, "{:?}\n{}", notes, text);
            prop_assert!(read(&text, "spec = 'log'", true).history.unwrap_err().to_string().ends_with(&entry));
            let mapping = format!("spec = 'log'\n{entry}");
            prop_assert!(is_consistent(&text, &mapping));
        }
    }
}

#[test]
fn events_are_read_like_operations() {
    let event = |process: u8, kind: &str, rest: &str| {
        format!("{{\"process\":{process},\"type\":\"{kind}\",{rest}}}\n")
    };
    for (polled, expected) in [("a", true), ("b", false)] {
        let json = [
            event(0, "invoke", r#""f":"send","key":"t","value":"a""#),
            event(0, "ok", r#""f":"send","key":"t","value":"a","offset":0"#),
            event(1, "invoke", r#""f":"poll""#),
            event(1, "ok", &format!(r#""f":"poll","value":{{"t":[[0,"{polled}"]]}}"#)),
        ];
        let text = format!(
            "0 :invoke :send [[:send 1 :a]]\n0 :ok :send [[:send 1 [0 :a]]]\n:nemesis :info :kill nil\n\
             1 :invoke :poll [[:poll]]\n1 :ok :poll [[:poll {{1 [[0 :{polled}]]}}]]\n"
        );
        for text in [json.concat(), text] {
            assert_eq!(is_consistent(&text, "spec = 'log'"), expected, "{text}");
        }
    }
}

#[test]
fn a_record_that_cannot_be_used_is_an_error() {
    for (rest, expected) in [
        (r#""f":"send","value":"a","offset":0,"start":1,"end":2"#, "\"key\""),
        (r#""f":"send","key":"t","value":"a","offset":"0","start":1,"end":2"#, "an integer"),
        (r#""f":"send","key":"t","value":"a","status":503,"start":1,"end":2"#, "outcome = \"info\""),
        (r#""f":"send","key":"t","value":"a","offset":0,"error":"timeout","start":1,"end":2"#, "an error or"),
        (r#""f":"read","error":"no such stream","start":1,"end":2"#, "an error or"),
        (r#""f":"append","value":["a"],"tail":1,"nx":true,"start":1,"end":2"#, "condition"),
        (r#""f":"poll","value":"a","start":1,"end":2"#, "by partition"),
        (r#""f":"read","value":"a","start":1,"end":2"#, "records that were read"),
        (r#""f":"snd","type":"ok","value":1"#, "send, poll"),
    ] {
        let error = read(&format!("{HEADER}{{\"process\":0,{rest}}}\n"), "", false).history.unwrap_err();
        assert!(error.line == 2 && error.to_string().contains(expected), "{error}");
    }
}

#[test]
fn a_log_that_shows_late_is_not_accused_as_a_queue() {
    let (many, mut long) = (history(2_000, false, false), history(1, false, false));
    long[0].insert("note".into(), json!("x".repeat(20_000)));
    for text in [lines(&many), table(&many), lines(&long), table(&long)] {
        let error = read(&text, "", false).history.unwrap_err();
        assert!(error.to_string().contains("--spec log"), "{error}");
        assert!(is_consistent(&text, "spec = 'log'"));
    }
}
