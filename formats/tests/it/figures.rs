//! A figure means the same however it is typed.

use proptest::prelude::*;
use proptest::sample::select;
use std::fmt::Write;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::{Datum, History, OpId};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{Format, FormatError, ReadOptions, read_bytes, write};

/// `N` stands for the name, `K` for the key and `V` for the value.
const FORMS: [&str; 13] = [
    "N(K)V",
    "N(K) V",
    "N(K)=V",
    "N(K) = V",
    "N(K):V",
    "N(K): V",
    "N(K)->V",
    "N(K) → V",
    "N(K)=>V",
    "N(K,V)",
    "N( K, V )",
    "N(K=V)",
    "N(K := V)",
];
const GAPS: [&str; 10] = [" ", "\t", ";", ", ", " ; ", "----", " -> ", "___", "──", " ... "];
const NAMES: [[&str; 5]; 2] = [["R", "r", "R1", "R₁", "read"], ["W", "w", "W_1", "W₁", "Write"]];

fn read(text: &str) -> Result<History, FormatError> {
    let options = ReadOptions::new().format(Format::Notation);
    read_bytes(text.as_bytes(), "figure", &options).unwrap().remove(0).history
}

fn converted(text: &str, format: Format) -> String {
    let mut bytes = Vec::new();
    write(&read(text).unwrap_or_else(|error| panic!("{text}\n{error}")), format, &mut bytes).unwrap();
    String::from_utf8(bytes).unwrap()
}

fn holds(model: &str, text: &str) -> bool {
    let history = read(text).unwrap_or_else(|error| panic!("{text}\n{error}"));
    match check(&history, model.parse::<Model>().unwrap(), &Options::default()).unwrap().verdict {
        Decision::Consistent(_) => true,
        Decision::Violated(_) => false,
        other => panic!("{text}\n{other:?}"),
    }
}

/// An operation in the standard form, and in another with a gap after it.
fn spellings() -> impl Strategy<Value = (String, String)> {
    let meaning =
        (select(&NAMES), select(&["x", "k2"]), select(&["a", "7", "-3", "1.5", "v_1", "NIL", "\"a; b\""]));
    (meaning, 0..5_usize, select(&FORMS), select(&GAPS)).prop_map(|((names, key, value), name, form, gap)| {
        let typed = form.replace('N', names[name]).replace('K', key).replace('V', value);
        (format!("{}({key}){value} ", names[0]), typed + gap)
    })
}

/// Reads and writes of one register in a critical section. A read of 0 finds nothing.
fn section() -> impl Strategy<Value = String> {
    let operation = select(&["W(x)1", "W(x)2", "W(x)3", "R(x)0", "R(x)1", "R(x)2"]);
    prop::collection::vec(operation, 1..4).prop_map(|inside| format!("Acq(L) {} Rel(L)", inside.join(" ")))
}

/// Whether the sections, run one after another, read what they show.
fn runs(sections: &[String], order: [usize; 3]) -> bool {
    let mut value = "0";
    order.iter().flat_map(|&at| sections[at].split(' ')).all(|operation| {
        value = operation.strip_prefix("W(x)").unwrap_or(value);
        operation.strip_prefix("R(x)").is_none_or(|found| found == value)
    })
}

proptest! {
    #[test]
    fn every_spelling_is_the_same_history(operations in prop::collection::vec(spellings(), 1..6)) {
        let (standard, typed): (String, String) = operations.into_iter().unzip();
        let [standard, typed] = [standard, typed].map(|row| converted(&format!("untimed\nP1: {row}"), Format::Native));

        prop_assert_eq!(standard, typed);
    }

    #[test]
    fn punctuation_never_makes_a_violation(before in "[!$-/:->\\[-`{-~≠«]{0,2}", after in "[!$-&(-/:->\\[-`{-~»]{0,2}") {
        for text in [format!("P1: W(x)a R(x){before}a{after}"), format!("P1: W(x){before}a{after} R(x)a")] {
            match read(&text) {
                Ok(_) => prop_assert!(holds("sequential", &text), "{text}"),
                Err(error) => prop_assert!(error.line == 1 && error.column > 4, "{text}\n{error}"),
            }
        }
    }

    #[test]
    fn rival_sections_go_in_any_order(sections in prop::collection::vec(section(), 3), has_head_start: bool) {
        let mut text = String::new();
        for (process, section) in sections.iter().enumerate() {
            let indent = if has_head_start && process > 0 { "\t" } else { "" };
            writeln!(text, "P{process}:\t{indent}{}", section.replace(' ', "\t")).unwrap();
        }

        let orders = [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]];
        let expected = orders.into_iter().any(|order| (order[0] == 0 || !has_head_start) && runs(&sections, order));
        prop_assert_eq!(holds("release", &text), expected, "{}", text);
        prop_assert_eq!(holds("release", &converted(&text, Format::Notation)), expected, "{}", text);
    }
}

#[test]
fn only_a_pasted_acquire_waits() {
    assert!(holds("release", "A: Acq(m) W(k)5 Rel(m)\nB:        Acq(m) R(k)5 Rel(m)"));
    assert!(!holds("release", "A: Acq(m) W(k)5 Rel(m)\nB:         Acq(m) R(k)5 Rel(m)"));

    let recorded =
        "A: Acq(m)@[5,5] W(k)5@[20,20] Rel(m)@[30,30]\nB: Acq(m)@[20,20] R(k)5@[40,40] Rel(m)@[50,50]";
    assert!(!holds("release", recorded));
    assert!(!holds("release", &converted(recorded, Format::Notation)));
}

#[test]
fn a_value_that_nobody_wrote_may_spell_the_initial_one() {
    for initial in ["0", "nil", "NULL", "⊥"] {
        assert!(holds("sequential", &format!("A: R(k){initial} R(k)NIL W(k)5")), "{initial}");
        assert!(!holds("sequential", &format!("A: W(k)5 R(k){initial}")), "{initial}");
        assert!(!holds("sequential", &format!("A: R(k)\"{initial}\"")), "{initial}");
    }

    assert!(!holds("sequential", &converted("initial: NIL\nA: R(k)0", Format::Notation)));
}

#[test]
fn stored_values_keep_their_punctuation() {
    for value in ["/tmp/a", "B-", "$5", "g(y)", "nil", "[a]"] {
        for text in [format!("A: W(a,b){value} R(a,b){value}"), format!("A: W(k){value}@[1,2] R(k)z@[3,4]")] {
            let history = read(&text).unwrap();
            assert_eq!(
                history.values().get(history.micro(OpId(0)).value),
                Some(Datum::text(value)),
                "{text}"
            );
        }
    }
}

#[test]
fn a_write_names_the_versions_that_it_follows() {
    for (model, first, second, expected) in [
        ("monotonic-reads", "W1(k4) R1(k4)", "W2(k4;k5) R1(k5)", true),
        ("monotonic-reads", "W1(k4) R1(k4)", "W2(k4|k5) R1(k5)", false),
        ("monotonic-reads", "W1(k4) R1(k4)", "W2(k4|k5) R3(k5)", true),
        ("monotonic-writes", "W1(k4)", "W2(k4|k5) W1(k4;k6)", true),
        ("monotonic-writes", "W1(k4)", "W2(k4|k5) W1(k5;k6)", false),
        ("read-your-writes", "W1(k4) W2(k4;k5)", "W3(k5;k6) R1(k6)", true),
        ("read-your-writes", "W(k4)", "R(k4)", true),
        ("writes-follow-reads", "W1(k4) R2(k4)", "W3(k4|k5) W2(k4|k6)", false),
    ] {
        let text = format!("L1: {first}\nL2: {second:>50}");
        assert_eq!(holds(model, &text), expected, "{model}\n{text}");
    }
}

#[test]
fn a_lock_guards_the_key_that_it_is_named_after() {
    for (lock, is_guard) in [("k", true), ("L_k", true), ("Lk", true), ("m", false)] {
        let text = format!("A:\tL({lock}) W(k)5 U({lock})\nB:\t\tL({lock}) R(k)NIL U({lock})");
        assert_eq!(holds("entry", &text), !is_guard, "{text}");
    }
}
