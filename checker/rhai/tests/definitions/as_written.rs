//! Generated specs mean what they compute, whatever their names, comments and layout, and whichever steps ran before.

use fastrand::Rng;
use std::collections::BTreeSet;
use tribunal_checker::history::{CustomCall, CustomType, Datum};
use tribunal_scripts::Script;

/// Names that suggest another meaning.
const VARIABLES: [&str; 5] = ["f", "type_of_it", "switched", "key", "x"];

/// Statements that do nothing, but look like syntax.
const DECOYS: [&str; 8] = [
    "",
    "// switch f {\n",
    "/* } /* switch */ 1 => \" */",
    r#"let a = "switch \" f { 1 => ";"#,
    r###"let a = ##"switch "# { ` "##;"###,
    r"let a = `switch \${ { ${ switch 1 { 1 => `}`, _ => '{' } } => ${2} é`;",
    r"let a = ['\'', '}'];",
    "let a = [1].map(|b| b | 2);",
];

fn pick<T: Copy>(random: &mut Rng, all: &[T]) -> T {
    all[random.usize(..all.len())]
}

fn script(functions: &str) -> Script {
    Script::new("my.rhai", &format!("fn initial() {{ 0 }}\n{functions}")).expect(functions)
}

fn states(spec: &dyn CustomType, argument: Datum, result: Option<&Datum>) -> BTreeSet<Datum> {
    let call = CustomCall { process: Datum::Null, function: Datum::text("go"), key: Datum::Null, argument };
    let mut next = Vec::new();
    spec.step(&Datum::Int(0), &call, result, &mut next);
    next.into_iter().collect()
}

#[test]
fn a_step_does_not_depend_on_earlier_steps() {
    let bodies = [
        "X.sort(|a, b| a - b); X",
        "X.sort(); X",
        "X.dedup(|a, b| a < b); X",
        "switch X[0] { 20..30 => X[1], _ => X[2] }",
        "try { return X[0] - X[1]; } catch { } 0",
        "if X[0] in 20..30 { X[1] } else { X[2] }",
        "#{ a: X[0] }.to_json()",
        "X.index_of(X[2])",
    ];

    let plain = rhai::Engine::new();
    for seed in 0..80 {
        let random = &mut Rng::with_seed(seed);
        let (helper, variable) = (pick(random, &["sort", "dedup", "to_json"]), pick(random, &VARIABLES));
        let body = pick(random, &bodies).replace('X', variable);
        let source = format!(
            "fn {helper}({variable}, b, c) {{ {body} }} fn step(value) {{ {helper}(value, (), ()) }}"
        );

        let used = script(&source).for_history();
        for _ in 0..12 {
            let numbers = [(); 3].map(|()| random.i64(15..35));
            let alone = plain.eval::<rhai::Dynamic>(&format!("let {variable} = {numbers:?}; {body}"));

            let found = states(&*used, Datum::List(numbers.map(Datum::Int).into()), Some(&Datum::Null));
            assert_eq!(found, [datum(alone.unwrap())].into(), "{source}: {numbers:?}");
        }
    }
}

fn datum(value: rhai::Dynamic) -> Datum {
    match value.as_int() {
        Ok(int) => Datum::Int(int),
        _ if value.is_string() => Datum::text(&value.to_string()),
        _ => Datum::List(value.into_array().unwrap().into_iter().map(datum).collect()),
    }
}

/// Values as Rhai writes them.
fn literals() -> Vec<(String, Datum)> {
    let texts =
        ["ok", "a if b", "a|b", "1..2", "x => y, {"].map(|text| (format!("{text:?}"), Datum::text(text)));
    let integers = (-1..4).map(|int: i64| (int.to_string(), Datum::Int(int)));
    let others = [
        ("()".into(), Datum::Null),
        ("true".into(), Datum::Bool(true)),
        (format!("{:?}", [7; 20]), Datum::List(vec![Datum::Int(7); 20])),
        ("#{ a: 1 }".into(), Datum::map(vec![("a".into(), Datum::Int(1))])),
    ];
    texts.into_iter().chain(integers).chain(others).collect()
}

/// A result of each class that a decision tree can tell apart.
fn results() -> Vec<Datum> {
    let numbers = (-3..14).flat_map(|int: i32| [Datum::Int(int.into()), Datum::Float(f64::from(int) + 0.5)]);
    let others = [Datum::Bool(false), Datum::text("other"), Datum::List(Vec::new()), Datum::Map(Vec::new())];
    literals().into_iter().map(|(_, value)| value).chain(numbers).chain(others).collect()
}

/// A block that tests the variable `x`, and has a random number at each leaf.
fn decision_tree(random: &mut Rng, x: &str, depth: u32) -> String {
    if depth == 0 {
        return format!("{{ {} }}", random.u32(..));
    }

    let [yes, no] = [(); 2].map(|()| decision_tree(random, x, depth - 1));
    let [a, b] = [(); 2].map(|()| random.choice(literals()).unwrap().0);
    let (low, high, other) = (random.i64(-1..5), random.i64(5..10), random.i64(0..10));
    let (order, dots) = (pick(random, &["<", "<=", ">", ">="]), pick(random, &["..", "..="]));

    let test = match random.u8(..9) {
        0 => format!("if {x} == {a} {yes} else {no}"),
        1 => format!("if {x} {order} {other} {yes} else {no}"),
        2 => format!("switch {x} {{ {a} /* , */ | {b} // or\n => {yes}, _ => {no} }}"),
        3 => format!("switch({x}) {{ {a} => if true {yes} \"ok\" => [{x}], _ => {no} }}"),
        4 => format!("switch {x} {{ {low}{dots}{high} if {x} != {other} => {yes}, 2..7 => 0, _ => {no} }}"),
        5 => format!("switch [1, {x}] {{ [1, {a}] => {yes}, [2, {b}] => 0, _ => {no} }}"),
        6 => format!("switch #{{ f: {x} }}.f {{ {a} => {yes}, _ => {no} }}"),
        7 => format!("switch if true {{ {x} }} else {{ 0 }} {{ {a} => {yes}, _ => {no} }}"),
        _ => format!("switch {x} {{ {a} => {yes}, {low}{dots}{high} => {no} }}"),
    };
    format!("{{ {} {test} }}", pick(random, &DECOYS))
}

#[track_caller]
fn assert_unknown_is_any_of(results: &[Datum], source: &str) {
    let spec = script(source).for_history();
    let expected = results.iter().flat_map(|result| states(&*spec, Datum::Null, Some(result))).collect();

    assert_eq!(states(&*spec, Datum::Null, None), expected, "{source}\n{:?}", spec.fault());
    assert!(spec.fault().is_none(), "{source}\n{:?}", spec.fault());
}

#[test]
fn an_unknown_result_leads_to_the_states_of_all_known_ones() {
    let cases = tribunal_tiers::cases(40, 200);
    for seed in 0..cases {
        let random = &mut Rng::with_seed(seed);
        let x = pick(random, &VARIABLES);
        let mut tree = decision_tree(random, x, 3);

        if random.bool() {
            let name = pick(random, &["()", "bool", "i64", "string", "array", "map"]);
            let subject = pick(random, &["type_of(X)", "X.type_of()"]).replace('X', x);
            tree = format!("{{ switch {subject} {{ {name:?} => {tree}, _ => 0 }} }}");
        }
        assert_unknown_is_any_of(
            &results(),
            &format!("fn decide({x}) {tree}\nfn step(result) {{ decide(result) }}"),
        );
    }
}

#[test]
fn an_unknown_result_may_be_any_integer_of_a_range() {
    let integers: Vec<Datum> = (-20..20).map(Datum::Int).collect();
    for arms in ["1..9 => result * 2", "1..=9 if result % 4 == 0 => `${result}`", "..5 => 1, 5.. => 2"] {
        assert_unknown_is_any_of(&integers, &format!("fn step(result) {{ switch result {{ {arms} }} }}"));
    }
}

#[test]
fn a_step_that_needs_the_value_of_an_unknown_result_is_an_error() {
    for body in [
        "switch result { 0..1000000 => result + 1 }",
        "if `${result}` == \"ok\" { 1 }",
        "switch result.to_string() { \"ok\" => 1, _ => 2 }",
    ] {
        let spec = script(&format!("fn step(result) {{ {body} }}")).for_history();
        states(&*spec, Datum::Null, None);
        assert!(spec.fault().expect(body).text.contains("is_known(result)"), "{body}");
    }
}
