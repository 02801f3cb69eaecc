//! Small histories whose reports once misled a reader.

use crate::support::{folder, run_in};

fn counts(steps: [&str; 2]) -> String {
    let line = |(at, steps)| {
        format!("{{\"process\":{at},\"f\":\"txn\",\"value\":[{steps}],\"start\":0,\"end\":9}}\n")
    };
    steps.into_iter().enumerate().map(line).collect()
}

#[test]
fn reports_blame_the_right_thing() {
    let long = |middle| format!("order-2026-aaaaaaaaaaaa-{middle}-bbbbbbbbbbbbbbbb");
    let cases: [(&str, String, &[&str]); 9] = [
        (
            "linearizable",
            "a: Acq(L)@[1,6] Rel(L)@[12,14]\nb: Acq(L)@[3,8] Rel(L)@[9,13]\nc: Acq(L)@[5,6] Rel(L)@[7,10]"
                .into(),
            &["a and c both held L", "c acquired L (a held it too)"],
        ),
        (
            "serializable",
            "P1: {W(x)1} {W(x)2} {R(x)1 R(x)2}".into(),
            &["T3 read x = 1, but then read x = 2."],
        ),
        (
            "strong-session-serializable",
            "P1: {R(x)1} {W(x)1}".into(),
            &["T1 read x = 1 from T2, which can only come after T1."],
        ),
        ("serializable", "P1: {R(x)9 R(x)1}\nP2: {W(x)1}".into(), &["(nobody wrote 9 there)"]),
        (
            "serializable",
            "P1: {App(l)1} {App(l)2}\nP2: {R(l)[1,2]}\nP3: {R(l)[2,1]}".into(),
            &["neither list is the beginning of the other"],
        ),
        (
            "sequential",
            "P1: W(x)1, R(y)0\nP2: W(y)1; R(x)=0".into(),
            &["so it is the initial value", "P2 wrote 1 to y, then read 0 from x", "column"],
        ),
        (
            "sequential",
            format!("P1: W(x){} W(x){} R(x){}", long(1), long(2), long(1)),
            &["only look alike", "aaaa-2-bbbb"],
        ),
        (
            "serializable",
            counts([r#"["w","a",2]"#, r#"["count",null,2]"#]),
            &["T2 counted all rows and found 2, but no rows that it may have seen give that number."],
        ),
        (
            "serializable",
            counts([r#"["count",true,0],["w","a",1]"#, r#"["count",true,0],["w","b",1]"#]),
            &["no order explains that together with what T1 counted"],
        ),
    ];
    for (model, history, parts) in cases {
        let ran = run_in(folder(&[("history", &history)]).path(), &["check", "-m", model, "history"]);
        let report = ran.out.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(
            ran.code == 1 && parts.iter().all(|part| report.contains(part)),
            "{history}\n{}{}",
            ran.out,
            ran.err
        );
    }
}
