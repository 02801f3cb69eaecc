//! Pages of calls that run one after the other, so that replaying them gives the verdict.

use crate::{ReadOptions, read_bytes};
use serde_json::{Value, json};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::verdict::Decision;
use tribunal_history::model::Model;

fn is_linearizable(descriptions: &[&str]) -> Result<bool, String> {
    let element = |(text, at): (&&str, i64)| json!({ "ClientId": at, "Start": 200 * at, "End": 200 * at + 100, "Description": text });
    let history: Value = descriptions.iter().zip(0..).map(element).collect();
    let page = format!(
        "<title>Porcupine</title><script>{}</script>",
        json!({ "Partitions": [{ "History": history }] })
    );

    let recording = read_bytes(page.as_bytes(), "page.html", &ReadOptions::new()).unwrap().remove(0);
    let history = recording.history.map_err(|error| error.to_string())?;
    let judgement =
        check(&history, Model::Linearizable, &Options::default()).map_err(|error| error.to_string())?;
    Ok(matches!(judgement.verdict, Decision::Consistent(_)))
}

/// A description, and the state after its call if that is legal.
type Step = (&'static str, fn(&str) -> Option<String>);

fn only_if(is_legal: bool, after: &str) -> Option<String> {
    is_legal.then(|| after.into())
}

/// Compares the verdict on each sequence of three steps with its replay.
fn compare(initial: &str, steps: &[Step]) {
    let count = steps.len();
    for number in 0..count.pow(3) {
        let run = [number, number / count, number / count / count].map(|digit| steps[digit % count]);
        let is_legal = run.iter().try_fold(initial.to_owned(), |state, step| step.1(&state)).is_some();
        let descriptions = run.map(|step| step.0);
        assert_eq!(is_linearizable(&descriptions), Ok(is_legal), "{descriptions:?}");
    }
}

#[test]
fn a_register_starts_at_zero() {
    compare(
        "0",
        &[
            ("put('0')", |_| Some("0".into())),
            ("put('7')", |_| Some("7".into())),
            ("get() -> '0'", |held| only_if(held == "0", held)),
            ("get() -> '7'", |held| only_if(held == "7", held)),
        ],
    );
}

#[test]
fn a_cas_says_whether_it_wrote() {
    compare(
        "",
        &[
            ("write(4)", |_| Some("4".into())),
            ("cas(4, 0) -> ok", |held| only_if(held == "4", "0")),
            ("cas(4, 0) -> fail", |held| only_if(held != "4", held)),
            ("read() -> null", |held| only_if(held.is_empty(), held)),
            ("read() -> 0", |held| only_if(held == "0", held)),
            ("read() -> 4", |held| only_if(held == "4", held)),
        ],
    );
}

#[test]
fn a_store_holds_any_text() {
    compare(
        "",
        &[
            ("put('k', '')", |_| Some(String::new())),
            ("put('k', 'Err')", |_| Some("Err".into())),
            ("append('k', ''s -> (b')", |held| Some(format!("{held}'s -> (b"))),
            ("get('k') -> ''", |held| only_if(held.is_empty(), held)),
            ("get('k') -> 'Err'", |held| only_if(held == "Err", held)),
            ("get('k') -> 'Err's -> (b'", |held| only_if(held == "Err's -> (b", held)),
        ],
    );
}

#[test]
fn outcomes_versions_and_results_count() {
    for (page, holds) in [
        ("write(4); cas(4, 5) -> unknown; read() -> 4", true),
        ("write(4); cas(4, 5) -> unknown; read() -> 5", true),
        ("write(4); cas(4, 5) -> false; read() -> 5", false),
        ("put('k', 'a'); delete('k'); get('k') -> ''", true),
        ("put('k', 'a'); get('k') -> ('', ErrTimeout)", true),
        ("add(1) -> true; add(2) -> true; read() -> [2 1]", true),
        ("add(1) -> true; contains(1) -> false", false),
        ("get('k') -> ('', 0), ErrNoKey; put('k', 'a', 0) -> OK; get('k') -> ('a', 1), OK", true),
        ("put('k', 'a', 0) -> OK; put('k', 'b', 3) -> ErrVersion; get('k') -> 'a'", true),
        ("put('k', 'a', '0') -> ('ErrMaybe'); get('k') -> ('a', '1', 'OK')", true),
        ("put('k', 'a', '0') -> ('OK'); put('k', 'b', '0') -> ('OK')", false),
        ("put('k', 'a', '0') -> ('OK'); put('k', 'b', '1') -> ('ErrVersion')", false),
    ] {
        assert_eq!(is_linearizable(&Vec::from_iter(page.split("; "))), Ok(holds), "{page}");
    }
}

#[test]
fn a_description_with_parts_that_are_not_understood_is_refused() {
    for description in ["put('k', 'a', 'b')", "get('k', 'f') -> 1", "get('k') -> (1, 2, 3)", "{1 k a} -> {}"]
    {
        assert!(is_linearizable(&[description]).is_err(), "{description}");
    }
}
