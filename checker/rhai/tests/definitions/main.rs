//! Definitions give the same verdicts as the built-in types that they describe, and their errors are reported.

mod as_written;

use tribunal_checker::engine::{CheckError, Judgement, Options, check};
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_corpus::{Generate, Values, Violation, generate};
use tribunal_formats::{Format, ReadOptions, read_bytes, write};
use tribunal_scripts::{Script, source};

/// Reads a history from lines, so that a definition checks its calls.
fn defined(lines: &str, script: &Script) -> History {
    let mut options = ReadOptions::new();
    options.spec = Some(SpecKind::Custom.name().into());
    let mut recordings = read_bytes(lines.as_bytes(), "h.jsonl", &options).expect("it can be read");
    recordings.remove(0).history.expect("it is a history").with_type(script.for_history())
}

fn judge(lines: &str, definition: &str, model: Model) -> Result<Judgement, CheckError> {
    let script = Script::new("my.rhai", definition).expect("a definition");
    check(&defined(lines, &script), model, &Options::default())
}

fn is_consistent(lines: &str, definition: &str) -> bool {
    match judge(lines, definition, Model::Linearizable).expect("it applies").verdict {
        Decision::Consistent(_) => true,
        Decision::Violated(_) => false,
        Decision::Unknown(why) => panic!("{why:?}"),
    }
}

#[test]
fn definitions_of_built_in_types_judge_as_these_do() {
    let kinds = SpecKind::ALL.iter().filter_map(|&kind| Some((kind, source(kind)?)));
    let (mut judged, mut violated) = (0, 0);
    for (kind, definition) in kinds {
        let script = Script::new(kind.name(), definition).expect("a definition");
        for seed in 0..tribunal_tiers::cases(8, 30) {
            let planted = Violation::of(kind);
            let wanted = Generate {
                operations: 14,
                processes: 3,
                keys: 2,
                values: if seed % 2 == 0 { Values::Unique } else { Values::Few(3) },
                info: 0.15,
                cas: 0.3,
                puts: 0.2,
                mismatches: seed % 4 < 2,
                seed,
                violation: planted.get(seed as usize % (2 * planted.len())).copied(),
                ..Generate::new(kind)
            };
            let Ok(generated) = generate(&wanted) else { continue };
            let mut lines = Vec::new();
            write(&generated.history, Format::Native, &mut lines).expect("it can be written");
            let lines = String::from_utf8(lines).expect("text");
            for model in [Model::Linearizable, Model::Sequential] {
                let options = Options { spec: Some(kind), ..Options::default() };
                let expected = check(&generated.history, model, &options).expect("it applies").verdict;
                let history = defined(&lines, &script);
                let found = check(&history, model, &Options::default()).expect("it applies").verdict;
                let is = |verdict: &Decision| std::mem::discriminant(verdict);
                assert_eq!(is(&found), is(&expected), "{kind}, {model}:\n{lines}");
                judged += 1;
                violated += usize::from(matches!(expected, Decision::Violated(_)));
            }
        }
    }
    assert!(
        judged > tribunal_tiers::by_tier(60, 250) && violated > tribunal_tiers::by_tier(10, 40),
        "{judged} histories, {violated} of them violated"
    );
}

/// Gives out numbers, each once, in no order that matters.
const TICKETS: &str = "
    fn initial() { [] }
    fn step(state, f, result) {
        if f == \"take\" && !(is_known(result) && result in state) { state.push(result); state.sort(); state }
    }
    fn explain(state) { `${state} were given out` }";

#[test]
fn calls_may_have_any_name() {
    let line = |process: u32, result: u32| {
        format!(
            "{{\"process\":{process},\"f\":\"take\",\"result\":{result},\"start\":{process},\"end\":9}}\n"
        )
    };
    assert!(is_consistent(&[line(1, 5), line(2, 4)].concat(), TICKETS));
    assert!(!is_consistent(&[line(1, 5), line(2, 5)].concat(), TICKETS));
    let events = "[{:process 0 :type :invoke :f :take} {:process 0 :type :ok :f :take :value 1} \
        {:process 1 :type :invoke :f :take} {:process 1 :type :ok :f :take :value 1}]";
    assert!(!is_consistent(events, TICKETS));
}

#[test]
fn a_definition_may_ask_who_calls_and_say_what_is_apart() {
    let lock = "
        fn initial() { \"free\" }
        fn step(state, process, f) {
            if f == \"lock\" && state == \"free\" { process } else if f == \"unlock\" && state == process { \"free\" }
        }
        fn partition(value) { value }";
    let line = |process: u32, f: &str, name: &str, at: u32| {
        format!(
            "{{\"process\":{process},\"f\":\"{f}\",\"value\":\"{name}\",\"start\":{at},\"end\":{}}}\n",
            at + 1
        )
    };
    let twice = |other: &str| [line(1, "lock", "a", 1), line(2, "lock", other, 3)].concat();
    assert!(is_consistent(&twice("b"), lock));
    assert!(!is_consistent(&twice("a"), lock));
    assert!(!is_consistent(&[line(1, "lock", "a", 1), line(2, "unlock", "a", 3)].concat(), lock));
    assert!(is_consistent(&[line(1, "lock", "a", 1), line(1, "unlock", "a", 3)].concat(), lock));
}

#[test]
fn faults_name_the_place_and_the_call() {
    let line = "{\"process\":0,\"f\":\"go\",\"value\":3,\"start\":1,\"end\":2}\n";
    let fault = |definition: &str| match judge(line, definition, Model::Linearizable) {
        Err(CheckError::Definition(text)) => text,
        other => panic!("{definition}: {other:?}"),
    };
    let text = fault("fn initial() { 0 }\nfn step(state, f) {\n    state.fly()\n}");
    assert!(text.starts_with("my.rhai:3:11: ") && text.contains("fly"), "{text}");
    assert!(text.ends_with("(met by the operation on line 1)"), "{text}");
    let endless = fault("fn initial() { 0 }\nfn step() { loop { } }");
    assert!(endless.starts_with("my.rhai:2: `step` does not come to an end"), "{endless}");
    let grows = fault("fn initial() { 0 }\nfn step() { let text = \"ab\"; loop { text += text; } }");
    assert!(grows.contains("too large") || grows.contains("Length"), "{grows}");
    let deep = fault("fn initial() { 0 }\nfn f(n) { f(n + 1) }\nfn step() { f(0) }");
    assert!(deep.contains("overflow"), "{deep}");
    assert!(fault("fn initial() { 0 }\nfn step() { false }").contains("the state after the call"));
    assert!(fault("const ONE = 1;\nfn initial() { 0 }\nfn step() { ONE }").contains("global::ONE"));
    assert!(fault("fn initial() { }\nfn step() { 1 }").contains("hold it in a list"));
}

#[test]
fn a_value_that_is_nested_without_end_is_refused() {
    let line = "{\"process\":0,\"f\":\"go\",\"start\":1,\"end\":2}\n";
    let nests = "fn initial() { 0 }\nfn step() { let a = []; for i in 0..2000 { a = [a]; } a }";
    // Without optimisation, the language needs more stack than a test has.
    let judged =
        std::thread::Builder::new().stack_size(16 << 20).spawn(|| judge(line, nests, Model::Linearizable));
    let told = judged.expect("a thread").join().expect("no panic").expect_err("a fault").to_string();
    assert!(told.contains("nested") || told.contains("large"), "{told}");
}

#[test]
fn what_is_no_definition_is_refused_where_it_is_read() {
    let refused = |definition| Script::new("my.rhai", definition).expect_err(definition).to_string();
    assert!(refused("fn initial() { 0 }\nfn step(state { }").starts_with("my.rhai:2:"));
    assert!(refused("fn initial() { 0 }").contains("fn step(state, f, value, result)"));
    assert!(refused("fn initial() { 0 }\nfn step(state, arg) { }").contains("`arg`"));
    assert!(refused("fn initial() { 0 }\nfn step() { print(1); }").contains("print"));
}

#[test]
fn a_definition_cannot_sleep_but_may_have_a_function_of_that_name() {
    let line = "{\"process\":0,\"f\":\"go\",\"start\":1,\"end\":2}\n";
    let with_step = |body: &str| format!("fn initial() {{ 0 }}\nfn step(state) {{ {body}; state }}");

    for body in ["sleep(1)", "sleep(0.5)", "let seconds = 1; seconds.sleep()", "Fn(\"sl\" + \"eep\").call(1)"]
    {
        let told = judge(line, &with_step(body), Model::Linearizable).expect_err(body).to_string();
        assert!(told.contains("cannot sleep"), "{told}");
    }
    assert!(is_consistent(line, &(with_step("sleep(1)") + "\nfn sleep(hours) { hours }")));
}

#[test]
fn the_manual_s_example_sells_each_seat_once() {
    let page = include_str!("../../../../docs/data-types.md");
    let definition = page
        .split("```rust train.rhai\n")
        .nth(1)
        .and_then(|rest| rest.split("```").next())
        .expect("an example");
    let buy = |process: u32, seat: u32, answer: &str, at: u32| {
        format!(
            "{{\"process\":{process},\"f\":\"buy\",\"value\":{seat},\"result\":\"{answer}\",\"start\":{at},\"end\":{}}}\n",
            at + 1
        )
    };
    let sold = [buy(0, 1, "yours", 0), buy(1, 2, "yours", 2), buy(2, 3, "yours", 4)].concat();
    assert!(is_consistent(&(sold.clone() + &buy(0, 9, "sold out", 6)), definition));
    assert!(!is_consistent(&(sold + &buy(0, 1, "yours", 6)), definition));
    assert!(!is_consistent(&buy(0, 1, "sold out", 0), definition), "seats are left");
}

#[test]
fn an_unknown_result_takes_each_case_of_a_switch() {
    let lines = r#"{"process":1,"f":"buy","value":1,"outcome":"info","start":0}
{"process":2,"f":"buy","value":1,"result":"taken","start":2,"end":3}"#;
    for case in ["\"yours\"", "7 | 8", "1..5 if value > 0", "[1, 2]"] {
        let step = format!(
            "switch result {{ \"taken\" => if state > 0 {{ state }}, {case} => if state == 0 {{ 1 }} }}"
        );
        let definition = format!("fn initial() {{ 0 }}\nfn step(state, value, result) {{ {step} }}");
        assert!(is_consistent(lines, &definition), "{case}");
        assert!(!is_consistent(lines.lines().nth(1).unwrap(), &definition), "{case}");
    }
}
