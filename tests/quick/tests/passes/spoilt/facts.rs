//! For each field of a history, twins whose result depends on it.

use super::{Twins, all_models};
use tribunal::Model;
use tribunal_checker::history::HistoryField;

const HEADER: &str = r#"{"tribunal":1}
"#;

/// A client reads its own write.
const FRESH: &str = r#"{"process":0,"f":"write","key":"x","value":1,"start":0,"end":10}
{"process":0,"f":"write","key":"x","value":2,"start":20,"end":30}
{"process":0,"f":"read","key":"x","value":2,"start":40,"end":50}
"#;

/// Another client reads an old value, 70 ticks after it was replaced.
const STALE: &str = r#"{"process":0,"f":"write","key":"x","value":1,"start":0,"end":10}
{"process":0,"f":"write","key":"x","value":2,"start":20,"end":30}
{"process":0,"f":"read","key":"x","value":2,"start":40,"end":50}
{"process":1,"f":"read","key":"x","value":1,"start":100,"end":110}
"#;

const EVENTS: &str = r#"{"type":"invoke","process":0,"f":"write","key":"x","value":1,"time":0}
{"type":"ok","process":0,"f":"write","key":"x","value":1,"time":10}
{"type":"invoke","process":1,"f":"read","key":"x","time":20}
{"type":"ok","process":1,"f":"read","key":"x","value":null,"time":1000}
{"type":"invoke","process":1,"f":"read","key":"x","time":2000}
{"type":"ok","process":1,"f":"read","key":"x","value":1,"time":2010}
"#;

const RUN: &str = r#"{"tribunal":1,"run":{"workload":"register","clients":1,"op_timeout":1,"marks_end":true}}
"#;
const END: &str = r#"{"event":"annotation","end_of_run":true}
"#;

const LOCKED: &str = r#"{"tribunal":1,"guards":{"x":"L"}}
{"process":0,"f":"acquire","lock":"L","start":0,"end":1}
{"process":0,"f":"write","key":"x","value":1,"start":2,"end":3}
{"process":0,"f":"release","lock":"L","start":4,"end":5}
{"process":1,"f":"acquire","lock":"L","start":6,"end":7}
{"process":1,"f":"read","key":"x","value":1,"start":8,"end":9}
{"process":1,"f":"release","lock":"L","start":10,"end":11}
"#;

const LEASED: &str = r#"{"tribunal":1,"spec":"mutex"}
{"process":0,"f":"acquire","lock":"L","fence":5,"until":15,"start":0,"end":10}
{"process":1,"f":"acquire","lock":"L","fence":6,"start":20,"end":30}
"#;

const CRASHED: &str = r#"{"process":0,"f":"write","key":"x","value":1,"start":0,"outcome":"info"}
{"event":"crash","time":45}
{"process":1,"f":"read","key":"x","value":null,"start":20,"end":30}
{"process":1,"f":"read","key":"x","value":1,"start":50,"end":60}
"#;

const CLOCKED: &str = r#"{"process":"a","f":"write","key":"x","value":1,"clock":{"a":1}}
{"process":"a","f":"read","key":"x","value":1,"clock":{"a":2}}
{"process":"b","f":"read","key":"x","value":null,"clock":{"b":1}}
"#;

const ORDERED: &str = r#"{"tribunal":1,"versions":{"x":[0,1]}}
{"process":0,"f":"txn","value":[["w","x",1]],"start":0,"end":10}
{"process":1,"f":"txn","value":[["r","x",1],["w","x",2]],"start":20,"end":30}
{"process":1,"f":"txn","value":[["r","x",2]],"start":40,"end":50}
"#;

const REPLICATED: &str = r#"{"process":0,"f":"write","key":"x","value":1,"replica":"east","start":0,"end":10}
{"process":1,"f":"write","key":"x","value":2,"replica":"west","start":5,"end":15}
{"process":2,"f":"read","key":"x","value":2,"replica":"east","start":9000,"end":9010}
{"process":2,"f":"read","key":"x","value":2,"replica":"west","start":9020,"end":9030}
"#;

const LOGGED: &str = r#"{"process":0,"f":"write","key":"x","value":1,"replica":"east"}
{"process":0,"f":"write","key":"y","value":2,"replica":"east"}
{"replica":"east","log":[0,1]}
{"replica":"west","log":[0,1]}
{"process":1,"f":"read","key":"y","value":2,"replica":"west"}
"#;

const DRAINED: &str = r#"{"tribunal":1,"spec":"queue"}
{"process":0,"f":"enqueue","value":1,"start":0,"end":10}
{"process":0,"f":"enqueue","value":2,"start":20,"end":30}
{"process":0,"f":"drain","value":[1,2],"start":40,"end":50}
"#;

/// The read is in another lane of the client than the write.
const OVERLAPPING: &str = r#"{"process":0,"f":"read","key":"y","value":null,"start":0,"end":25}
{"process":0,"f":"write","key":"x","value":1,"start":10,"end":20}
{"process":0,"f":"read","key":"x","value":1,"start":40,"end":50}
"#;

const STRONG: &str = "linearizable,sequential,causal,fifo,client-centric,strict-serializable";

/// A new field needs twins here, or a reason why no recording can get it wrong.
pub(super) fn twins(field: HistoryField) -> Vec<Twins> {
    use HistoryField::*;
    let headed = |fields: &str, lines: &str| format!("{{\"tribunal\":1,{fields}}}\n{lines}");
    let first_read = r#"{"process":0,"f":"read","key":"y","value":7,"start":60,"end":70}"#.to_owned() + "\n";
    let with_versions = FRESH.replace(":1,", ":1,\"version\":1,").replace(":2,", ":2,\"version\":2,");
    let stale_read = |field: &str| STALE.replace("\"start\":100", &format!("{field},\"start\":100"));

    match field {
        Spec => {
            let ids = FRESH
                .replace("write", "generate")
                .replace("\"read\",\"key\":\"x\",\"value\":2", "\"generate\",\"key\":\"x\",\"value\":3");
            vec![changed(
                &headed(r#""spec":"growing-ids""#, &ids),
                ["\"value\":1", "\"value\":4"],
                "linearizable",
            )]
        }
        RunSettings => vec![under_all(changed(&[RUN, FRESH, END].concat(), [END, ""], STRONG))],
        Annotations => {
            let crash = r#"{"event":"annotation","problem":"run-failed","text":"a server crashed"}"#
                .to_owned()
                + "\n"
                + END;
            let open = r#"{"event":"annotation","open_calls":0}"#.to_owned() + "\n";
            vec![
                under_all(changed(&[RUN, FRESH, END].concat(), [END, &crash], STRONG)),
                under_all(changed(&[HEADER, FRESH, &open].concat(), ["calls\":0", "calls\":2"], STRONG)),
            ]
        }
        Doubts => {
            let flagged = FRESH
                .replace("\"end\":10", "\"end\":10,\"committed\":true")
                .replace("\"end\":30", "\"end\":30,\"committed\":true");
            vec![changed(&flagged, ["30,\"committed\":true", "30,\"committed\":false"], STRONG)]
        }
        TimeUnit => {
            let named = STALE.replace("start", "start_us").replace("end", "end_us");
            vec![
                changed(&named, ["_us", "_ms"], "delta-atomic=1ms"),
                changed(
                    &headed(r#""ticks_per_second":1000000"#, STALE),
                    ["1000000", "1000"],
                    "delta-atomic=1ms",
                ),
            ]
        }
        TimeNotation => {
            let fractions = STALE
                .replace("start", "start_ms")
                .replace("end", "end_ms")
                .replace("0,\"end", "0.25,\"end")
                .replace("0}", "0.25}");
            vec![changed(&fractions, ["100.25", "109.25"], "delta-atomic=75ms")]
        }
        EventTimes => vec![changed(EVENTS, [":20}", ":900}"], "delta-atomic=100")],
        Skew => vec![Twins {
            options: &["--clock-error", "80"],
            ..changed(STALE, [":100,\"end\":110", ":200,\"end\":210"], "linearizable")
        }],
        Lanes => {
            let twins = changed(
                OVERLAPPING,
                ["1,\"start\":40", "null,\"start\":40"],
                "linearizable,sequential,causal",
            );
            vec![Twins { options: &["--mapping", "overlap.toml"], ..twins }]
        }
        NoClients => vec![changed(
            &FRESH.replace("\"process\":0,", ""),
            ["2,\"start\":40", "1,\"start\":40"],
            "linearizable",
        )],
        Excerpt => vec![changed(
            &headed(r#""excerpt":true"#, &[FRESH, &first_read].concat()),
            ["true", "false"],
            STRONG,
        )],
        SparseVersions => {
            let lines = with_versions.replace("\"version\":2", "\"version\":5");
            vec![changed(
                &headed(r#""versions":"sparse""#, &lines),
                ["\"sparse\"", "true"],
                "linearizable,strict-serializable",
            )]
        }
        Versions => vec![changed(
            &headed(r#""versions":"sparse""#, &with_versions),
            ["2,\"start\":40", "1,\"start\":40"],
            STRONG,
        )],
        Initial => {
            vec![changed(&headed(r#""initial":7"#, &[FRESH, &first_read].concat()), [":7}", ":8}"], STRONG)]
        }
        InitialOf => vec![changed(
            &headed(r#""initial_of":{"y":7}"#, &[FRESH, &first_read].concat()),
            [":7}", ":8}"],
            STRONG,
        )],
        Guards => vec![changed(LOCKED, ["1,\"start\":8", "null,\"start\":8"], "entry,release")],
        VersionOrders => vec![changed(
            ORDERED,
            ["[0,1]", "[1,0]"],
            "strict-serializable,serializable,snapshot-isolation,linearizable",
        )],
        Replicas => {
            vec![changed(REPLICATED, ["2,\"replica\":\"east\"", "1,\"replica\":\"east\""], "eventual")]
        }
        ReplicaLogs => vec![changed(
            LOGGED,
            ["west\",\"log\":[0,1]", "west\",\"log\":[1,0]"],
            "monotonic-writes,client-centric",
        )],
        LogicalTimes => {
            vec![changed(CLOCKED, ["{\"b\":1}", "{\"a\":1,\"b\":1}"], "sequential,causal,client-centric")]
        }
        Results => vec![changed(LEASED, ["\"fence\":6", "\"fence\":4"], "linearizable")],
        Deadlines | LeaseEnds => vec![changed(LEASED, ["\"until\":15", "\"until\":45"], "linearizable")],
        Levels => {
            vec![changed(&stale_read(r#""level":"eventual""#), ["eventual", "linearizable"], "linearizable")]
        }
        Impossibilities => {
            let impossible =
                r#"{"process":1,"f":"read","key":"x","start":60,"outcome":"impossible","reason":"two rows"}"#
                    .to_owned()
                    + "\n";
            let spoilt = [HEADER, FRESH, &impossible].concat();
            vec![under_all(Twins { spoilt, ..changed(&[HEADER, FRESH].concat(), [":2,", ":3,"], STRONG) })]
        }
        Deletes => {
            let deleted = FRESH
                .replace("write\",\"key\":\"x\",\"value\":2", "delete\",\"key\":\"x\"")
                .replace(":2,", ":null,");
            vec![changed(&deleted, ["null", "1"], STRONG)]
        }
        Drains => vec![changed(DRAINED, ["[1,2]", "[1]"], "linearizable,sequential")],
        Crashes => vec![changed(CRASHED, [":45", ":15"], "strict-linearizable")],
        SessionOrder => vec![changed(FRESH, ["2,\"start\":40", "1,\"start\":40"], STRONG)],

        // Only reports use these.
        Name | Sources | Retries | LineNumbers | Resolution | MadeUp | Hints | RankedVersions
        | RankedFences => Vec::new(),
        // It says what is not known.
        CountsEvents => Vec::new(),
        // Only the engine and the pipeline set these.
        SupposedVersions | SettledVersions | CutOff | Original => Vec::new(),
        // These are never rewritten, and have checkers and random tests of their own.
        CustomType | Store | Offsets | Stream | Protocol => Vec::new(),
    }
}

/// Twins that differ by a replacement in their text.
fn changed(correct: &str, [right, wrong]: [&str; 2], models: &str) -> Twins {
    assert!(correct.contains(right), "{right} is not in {correct}");
    let models = models.split(',').map(|name| name.parse::<Model>().unwrap()).collect();
    Twins { correct: correct.into(), spoilt: correct.replace(right, wrong), models, options: &[] }
}

/// For a fact that is about the whole run.
fn under_all(twins: Twins) -> Twins {
    Twins { models: all_models(), ..twins }
}
