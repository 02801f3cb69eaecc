//! Plain events give the same result as the general path.

use super::super::{Mapper, Rules, edn::Edn, stream};
use super::*;
use crate::input::Input;
use crate::recording::Source;
use proptest::prelude::*;
use proptest::sample::select;

/// The functions of a history.
const FUNCTIONS: &[[&str; 2]] = &[
    ["read", "write"],
    ["read", "cas"],
    ["cas", "write"],
    ["read", "add"],
    ["read", "inc"],
    ["enqueue", "dequeue"],
    ["contains", "add"],
    ["acquire", "release"],
    ["txn", "w"],
    ["txn", "txn"],
    ["txn", "txn"],
    ["write", "shuffle"],
];

const VALUES: &[&str] = &[
    "nil",
    "nil",
    "0",
    "1",
    "2",
    "1",
    "2",
    "12345678",
    "123456789",
    "01",
    "-1",
    "x",
    "#{1 2}",
    "[1 2]",
    "[1 2]",
    "[2 1]",
    "[7 nil]",
    "[nil 2]",
    "[7 1]",
    "[7 [1 2]]",
    "[1 2 3]",
    "[1  2]",
    "[1a2]",
    "\"a\"",
    "nil2",
    "1:a",
];

/// Steps of transactions. The answer has the values that they read.
const STEPS: &[&str] = &[
    "[[:append 1 2] [:r 1 nil]]",
    "[[:append 1 2] [:r 1 [1 2]]]",
    "[[:append 1 2] [:r 1 [1 2 3]]]",
    "[[:append 1 2] [:r 1 3]]",
    "[[:append 2 2] [:r 1 nil]]",
    "[[:r 1 nil] [:w 2 3]]",
    "[[:r 1 7] [:w 2 3]]",
    "[[:r 1 nil] [:w 2 nil]]",
    "[[:r 1] [:w 2 3]]",
    "[[:r :x [1]]]",
    "[[:r 1 []]]",
];

/// How events are printed.
const LAYOUTS: &[&str] = &[
    "{:process P, :type :T, :f :F, :value V}",
    "{:type :T, :f :F, :value V, :process P, :time 99286665244, :index 0}",
    "{:index 12345678, :value V, :process P, :type :T, :f :F}",
    "{:process P, :type :T, :f :F, :value V, :error :timeout}",
    "{:process P, :type :T, :value V:f :F }",
    "{:process P :type :T :f :F :value V :index 7}",
];

#[derive(Clone, Debug)]
struct Step {
    process: usize,
    function: usize,
    values: [&'static str; 2],
    steps: [&'static str; 2],
    outcome: &'static str,
    /// With zero and other small numbers, the step may not fit.
    odd: u8,
}

prop_compose! {
    fn step()(
        process in 0..4_usize, function in 0..2_usize, values in [select(VALUES), select(VALUES)],
        steps in [select(STEPS), select(STEPS)],
        outcome in select(&["ok", "ok", "ok", "fail", "info"][..]), odd in 0..80_u8
    ) -> Step {
        Step { process, function, values, steps, outcome, odd }
    }
}

/// Calls and responses, most of which fit together.
fn events(steps: &[Step], functions: [&'static str; 2], layout: &str) -> Vec<String> {
    let mut called: [Option<(&str, &str)>; 4] = [None; 4];
    let event = |step: &Step| {
        let process = if step.odd == 0 { ":nemesis".into() } else { step.process.to_string() };
        let values = if functions == ["txn"; 2] { step.steps } else { step.values };
        let (kind, function, value) = match called[step.process].take() {
            Some((function, _)) if step.odd.is_multiple_of(4) => (step.outcome, function, values[0]),
            Some((function, value)) if step.odd != 3 => (step.outcome, function, value),
            _ => {
                // Most calls say what their function asks for.
                let function = functions[step.function];
                let value = match function {
                    "read" | "dequeue" | "acquire" | "release" if step.odd > 20 => "nil",
                    "cas" if step.odd > 20 => "[1 2]",
                    _ => values[1],
                };
                called[step.process] = Some((function, value));
                ("invoke", function, value)
            }
        };
        let event = layout.replace('P', &process).replace('T', kind);
        event.replace('F', function).replace('V', value)
    };
    steps.iter().map(event).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(tribunal_tiers::cases(400, 4000)))]

    #[test]
    fn it_does_not_matter_how_the_event_before_was_printed(
        steps in prop::collection::vec(step(), 1..24), functions in select(FUNCTIONS), layout in select(LAYOUTS),
        between in select(&["\n ", "\n", " "][..]), keyed in select(&[None, None, Some(true), Some(false)][..]),
        counter in any::<bool>(), nil_read in select(&[None, Some(NilRead::Any)][..]), behind in 0..20_u8
    ) {
        let events = events(&steps, functions, layout);
        // Without commas, every second event has another layout than the one before it.
        let changing: Vec<_> = events.iter().enumerate().map(|(i, event)| match i % 2 {
            0 => event.clone(),
            _ => event.replace(',', " "),
        }).collect();
        let spec = counter.then(|| "counter".into());
        let options = ReadOptions { keyed, spec, nil_read, ..ReadOptions::new() };
        let read = |events: &[String]| {
            // Rarely, an event follows the list. The reader needs more bytes than an event has.
            let behind = if behind == 0 { &events[0] } else { "" };
            let text = format!("[{}]\n{behind};                                ", events.join(between));
            let Recording { history, notes, .. } = record(&text, &options);
            // Errors and annotations quote the input.
            let said = history.map_or_else(|error| error.to_string(), |history| format!("{history:?}"));
            (said.replace(',', " "), notes)
        };
        prop_assert_eq!(read(&events), read(&changing));
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(tribunal_tiers::cases(80, 800)))]

    #[test]
    fn it_does_not_matter_what_was_read_ahead(
        steps in prop::collection::vec(step(), 20..120), functions in select(FUNCTIONS),
        layouts in [select(LAYOUTS), select(LAYOUTS)], between in select(&["\n ", "\n", " ", "\n\n"][..]),
        strange in prop::collection::vec((any::<prop::sample::Index>(), select(&b"[](){}\"\\:#;, \n09az_\xc3"[..])), 0..3),
        piece in 100..2_000_usize,
    ) {
        // Some histories go on in another layout.
        let mut all = events(&steps, functions, layouts[0]);
        let middle = all.len() / 2;
        all.splice(middle.., events(&steps, functions, layouts[1]).split_off(middle));
        let mut text = format!("[{}]\n", all.join(between)).into_bytes();
        for (at, byte) in strange {
            let at = at.index(text.len());
            text[at] = byte;
        }
        let read = |piece: usize| {
            let options = ReadOptions::new();
            let source = Source::new("h.edn", Format::JepsenEdn, &options);
            let mut mapper = Mapper::new(&source, Rules::default());
            let mut input = Input::new(&text[..], "h.edn").unwrap();
            let read = stream::events(&mut input, "h.edn", &mut Edn::default(), &mut mapper, piece);
            format!("{:?}", read.map(|()| mapper.finish()))
        };
        prop_assert_eq!(read(piece), read(usize::MAX));
    }
}

#[test]
fn calls_of_a_type_of_one_s_own_are_no_plain_events() {
    let events: String = (0..6)
        .map(|index| {
            let (kind, value) = if index % 2 == 0 { ("invoke", "nil") } else { ("ok", "3") };
            format!("{{:process 0, :type :{kind}, :f :read, :value {value}, :index {index}}}\n")
        })
        .collect();
    let options = ReadOptions { spec: Some("custom".into()), ..ReadOptions::new() };
    // The reader needs more bytes than an event has.
    let history = record(&(events + &" ".repeat(200)), &options).history.unwrap();
    assert!(history.len() == 3 && history.ops().all(|op| history.function(op) == Function::Call));
}
