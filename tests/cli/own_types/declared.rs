//! Definitions that declare their calls, and notes about what was not checked.

use crate::support::{Ran, folder, run_in};

/// Its arguments have names that mean something else to the readers.
const BANK: &str = r#"
fn calls() {[
    #{ name: "openAccount", takes: ["id"], answers: "done", effect: "tries", beside: #{ add: "balance" } },
    #{ name: "deposit", also: "pay_in add", takes: ["account", #{ name: "amount", also: "sum", optional: true }], answers: "done" },
    #{ name: "balance", takes: ["account"], answers: "number", effect: "looks" },
    #{ name: "accounts", answers: "set", effect: "looks" },
]}
fn initial() { #{} }
fn step(state, f, id, account, amount, result) {
    switch f {
        "openAccount" => if result == !(id in state) { state[id] = state[id] ?? 0; state },
        "deposit" => if result == (account in state) { if account in state { state[account] += amount ?? 1; } state },
        "balance" => if result == state[account] { state },
        "accounts" => if result == state.keys() { state },
    }
}
"#;

/// The lines of calls that one client makes, one after the other.
fn calls(calls: &[&str]) -> String {
    let line = |(at, call): (usize, &&str)| {
        format!("{{\"process\":1,\"start\":{},\"end\":{},\"f\":{call}}}\n", 10 * at, 10 * at + 5)
    };
    calls.iter().enumerate().map(line).collect()
}

fn check(definition: &str, args: &[&str], history: &str) -> Ran {
    let folder = folder(&[("accounts.rhai", definition), ("other.rhai", definition), ("h.jsonl", history)]);
    run_in(folder.path(), &[&["check", "h.jsonl"], args].concat())
}

fn says(ran: &Ran, code: i32, text: &str) {
    let said = format!("{}{}", ran.out, ran.err).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(ran.code == code && said.contains(text), "{}: {said}", ran.code);
}

#[test]
fn calls_are_read_by_what_a_definition_declares() {
    let history = |balance: i64| {
        calls(&[
            r#""open_account","id":"b""#,
            r#""add","id":"a""#,
            r#""open_account","id":"a","error":"AlreadyExists""#,
            r#""payIn","account":"a","sum":5"#,
            r#""payIn","account":"b""#,
            r#""deposit","account":"c","status":404"#,
            r#""accounts","value":["b","a"]"#,
            &format!(r#""balance","account":"a","result":{balance}"#),
        ])
    };
    says(&check(BANK, &["--spec", "accounts.rhai"], &history(5)), 0, "payin as deposit");
    says(&check(BANK, &["--types", "accounts.rhai"], &history(5)), 0, "it is of the type in accounts.rhai");
    says(&check(BANK, &["--types", "accounts.rhai"], &history(6)), 1, "balance(a) → 6");
    let both = ["--types", "accounts.rhai", "--types", "other.rhai"];
    says(&check(BANK, &both, &history(5)), 2, "--spec accounts.rhai or --spec other.rhai");
    says(
        &check(BANK, &both, &("{\"tribunal\":1,\"spec\":\"other\"}\n".to_owned() + &history(6))),
        1,
        "VIOLATED",
    );
    says(&check(BANK, &both, &calls(&[r#""write","value":1"#, r#""read","value":1"#])), 0, "(register");
    says(
        &check(BANK, &["--spec", "accounts.rhai"], &calls(&[r#""deposit","sum":1"#])),
        2,
        "deposit with no \"account\"",
    );
}

#[test]
fn faults_of_a_declaration_are_told() {
    let history = calls(&[r#""openAccount","id":"a""#, r#""accounts","result":["a"]"#]);
    for (old, new, said) in [
        ("effect: \"tries\"", "efect: \"tries\"", "call 1: found `efect`"),
        ("\"number\"", "\"int\"", "call 3: `answers` is \"int\""),
        ("name: \"accounts\"", "name: \"balance\"", "two calls named balance"),
        ("[\"id\"]", "[\"id\", \"state\"]", "cannot be named state"),
        ("also: \"sum\"", "also: \"client\"", "that one means \"process\""),
        ("effect: \"tries\"", "effect: \"looks\"", "changes the state in a call that only looks"),
    ] {
        says(&check(&BANK.replace(old, new), &["--spec", "accounts.rhai"], &history), 2, said);
    }
    says(
        &check("fn initial() { 0 } fn step(state) { state }", &["--types", "other.rhai"], &history),
        2,
        "declares no calls",
    );
}

#[test]
fn what_was_not_checked_is_told() {
    let expiring = |more: &str| {
        calls(&[
            &format!(r#""SETEX","key":"k","value":1,"ttl":60{more}"#),
            r#""GET","key":"k","result":null"#,
        ])
    };
    says(&check("", &[], &expiring("")), 4, "ttl was not checked");
    let early = check("", &[], &expiring(",\"until\":60"));
    assert!(early.code == 1 && !early.out.contains("ttl was not checked"), "{}", early.out);
    let odd = calls(&[r#""offer","value":1,"error":"disk on fire""#, r#""size","result":0"#]);
    says(&check("", &[], &odd), 4, "the outcome of 1 operation is unknown, because of an error");
}

#[test]
fn schedules_are_read_as_courses_write_them() {
    for schedule in
        ["r₁(A) w₂(A) c₂ w₁(A) c₁", "T1:R(A), T2:W(A), T2:Commit, T1:W(A)", "r1(A,0) w2(A,5) w1(A,6)"]
    {
        says(&check("", &["-m", "conflict-serializable"], schedule), 1, "T1 read A before T2 wrote A");
    }
    says(&check("", &[], "r1(A) a1 w1(A) c1"), 2, "a step of T1 behind its commit or abort");
}
