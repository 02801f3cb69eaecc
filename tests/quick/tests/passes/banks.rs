//! Banks under isolation levels, and the verifier's own look at their recording.

use crate::support::{folder, objects, run_in, said};
use tribunal::{Model, SpecKind};
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, Request, check};
use tribunal_checker::history::History;
use tribunal_checker::limits::Purpose;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{ReadOptions, read_bytes};

const BALANCES: &str = r#"{"ann":9,"bob":9,"idle":4,"empty":0}"#;

fn events(read: &str) -> String {
    format!(
        r#"{{:type :invoke, :f :transfer, :value {{:from :ann, :to :bob, :amount 2}}, :process 0}}
{{:type :ok, :f :transfer, :value {{:from :ann, :to :bob, :amount 2}}, :process 0}}
{{:type :invoke, :f :read, :process 0}}
{{:type :ok, :f :read, :value {{:ann 7, :bob 11, {read}}}, :process 0}}
"#
    )
}

#[test]
fn an_idle_account_keeps_its_balance_however_that_is_given() {
    for option in ["--initial", "--initial-of"] {
        for (read, code) in [
            (":idle 4", 0),
            (":idle 4, :empty 0", 0),
            (":idle 5", 1),
            (":empty 0", 1),
            (":idle 4, :empty 1", 1),
        ] {
            let folder = folder(&[("h.edn", &events(read))]);
            let ran = run_in(
                folder.path(),
                &["check", "h.edn", option, BALANCES, "-m", "serializable,read-committed"],
            );
            assert_eq!(ran.code, code, "{option} {read}: {}{}", ran.out, ran.err);
        }
    }
}

#[test]
fn a_transfer_that_a_killed_run_did_not_record_is_no_violation() {
    let text = format!(
        r#"{{"tribunal":1,"spec":"bank","initial":{BALANCES},"run":{{"workload":"bank","clients":4,"op_timeout":1,"marks_end":true}}}}
{{"process":0,"f":"transfer","value":{{"from":"ann","to":"bob","amount":2}},"start":5,"end":8}}
{{"process":1,"f":"read","value":{{"ann":4,"bob":14,"idle":4}},"start":9,"end":12}}
"#
    );
    let ran = run_in(
        folder(&[("h", &text)]).path(),
        &["check", "h", "-m", "linearizable,serializable", "--format", "jsonl"],
    );
    let verdicts = Vec::from_iter(objects(&ran.out).into_iter().map(|result| result["verdict"].clone()));
    assert_eq!(verdicts, ["unknown"; 2]);
}

#[test]
fn a_bank_whose_total_is_too_large_is_refused() {
    let half = 1_i64 << 60;
    let text = format!(
        r#"{{"tribunal":1,"spec":"bank","initial":{{"ann":{half},"bob":{half}}}}}
{{"process":0,"f":"transfer","value":{{"from":"ann","to":"bob","amount":{half}}},"start":5,"end":8}}
"#
    );
    let ran = run_in(folder(&[("h", &text)]).path(), &["check", "h"]);
    assert!(ran.code == 2 && said(&ran).contains("total below 2^61"), "{}{}", ran.out, ran.err);
}

fn read(text: &str) -> History {
    read_bytes(text.as_bytes(), "h", &ReadOptions::new()).unwrap().remove(0).history.unwrap()
}

#[test]
fn the_verifier_refutes_evidence_about_a_wrong_rewriting() {
    let recorded = |amount: u32, idle: u32| {
        read(&format!(
            r#"{{"tribunal":1,"spec":"bank","initial":{{"ann":9,"bob":9,"idle":{idle}}}}}
{{"process":0,"f":"transfer","value":{{"from":"ann","to":"bob","amount":{amount}}}}}
{{"process":0,"f":"read","value":{{"ann":7,"bob":11,"idle":4}}}}
"#
        ))
    };
    // It is violated, because the idle account has lost its balance.
    let rewritten = read(
        r#"{"tribunal":1,"initial":{"ann":9,"bob":9}}
{"process":0,"f":"txn","value":[["inc","ann",-2],["inc","bob",2]]}
{"process":0,"f":"read","value":{"ann":7,"bob":11,"idle":4}}
"#,
    );
    let model: Model = "serializable".parse().unwrap();
    let judgement = check(&rewritten, model, Request::new(&Options::default(), Purpose::FULL)).unwrap();
    let Decision::Violated(refutation) = judgement.verdict else { panic!("{judgement:?}") };

    let certificate = Certificate::Refutation(refutation);
    let is_verified = |recorded: History| {
        let history = rewritten.clone().with_original(&recorded);
        verify(&history, model, SpecKind::MultiRegister, &certificate, &VerifyOptions::default())
            == Ok(Verification::Verified)
    };
    assert!(is_verified(recorded(2, 0)));
    assert!(!is_verified(recorded(2, 4)));
    assert!(!is_verified(recorded(3, 0)));
}
