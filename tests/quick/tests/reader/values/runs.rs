//! Runs of one client after the other, on values that are only names. The oracle replays them.

use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use tribunal::SpecKind;
use tribunal_checker::spec::named::Returns;
use tribunal_definitions::named::{beginning, outcomes};
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;

/// The values, in ascending order.
pub(super) const NAMES: [&str; 4] = ["@0", "@1", "@2", "@3"];

/// The functions whose values are numbers or text, and those that need a clock or a lock.
const NOT_OPAQUE: &[&str] =
    &["append", "increment", "decrement", "hincrby", "set-expiring", "expire", "persist"];

/// The data types that store values.
pub(super) fn kinds() -> impl Iterator<Item = SpecKind> {
    use SpecKind::{
        AtLeastOnce, Bag, Barrier, Echo, Latch, PriorityQueue, Queue, Register, RwLock, Set, Stack,
    };
    let basic = [Register, Queue, Stack, PriorityQueue, Bag, AtLeastOnce, Set, SpecKind::AppendList, Echo];
    let named = SpecKind::NAMED.iter().copied().filter(|kind| ![RwLock, Barrier, Latch].contains(kind));
    basic.into_iter().chain(named)
}

pub(super) struct Function {
    /// The standard name, and then its aliases.
    pub(super) names: Vec<&'static str>,
    parameters: Vec<&'static str>,
    returns: Returns,
    is_on_all: bool,
}

/// Those that `tribunal specs` lists for a data type.
pub(super) fn functions(kind: SpecKind) -> Vec<Function> {
    let Some(definition) = kind.definition() else { return basic_functions(kind) };
    let calls = definition.calls().filter(|call| !NOT_OPAQUE.contains(&call.name));
    let function = |call: &tribunal_checker::spec::named::Call| Function {
        names: [call.name].into_iter().chain(call.also.split_whitespace()).collect(),
        parameters: call.parameters.iter().map(|parameter| parameter.name).collect(),
        returns: call.returns,
        is_on_all: definition.is_whole && call.is_on_all,
    };
    calls.map(function).collect()
}

fn basic_functions(kind: SpecKind) -> Vec<Function> {
    let rows = kind.table().iter().filter_map(|row| {
        let (parameters, returns): (&[&str], _) = match row.function.name() {
            "read" if kind != SpecKind::Register => (&[], Returns::List),
            "read" | "dequeue" | "pop" | "poll" => (&[], Returns::Value),
            "write" | "enqueue" | "push" | "insert" | "append" => (&["value"], Returns::Nothing),
            "cas" => (&["old", "value"], Returns::Done),
            "add" | "remove" | "contains" => (&["value"], Returns::YesOrNo),
            "echo" => (&["value"], Returns::Value),
            _ => return None,
        };
        let names = [row.function.name()].into_iter().chain(row.also.iter().copied()).collect();
        Some(Function { names, parameters: parameters.into(), returns, is_on_all: false })
    });
    rows.collect()
}

/// An operation, as a client has seen it.
pub(super) struct Call {
    pub(super) name: &'static str,
    pub(super) alias: &'static str,
    pub(super) key: Option<&'static str>,
    pub(super) argument: Option<Value>,
    pub(super) result: Option<Value>,
    pub(super) returns_value: bool,
}

pub(super) struct Run {
    pub(super) kind: SpecKind,
    pub(super) calls: Vec<Call>,
}

impl Run {
    /// Half of the stores lose updates. With `may_invent`, they also return values that nobody has stored.
    pub(super) fn draw(kind: SpecKind, may_invent: bool, rng: &mut Rng) -> Self {
        let all = functions(kind);
        let has_bug = rng.bool();
        let count = rng.usize(2..=NAMES.len());

        // One name means one function, and every run can store and see a value.
        let stores = all.iter().position(|function| function.parameters.contains(&"value"));
        let sees = all.iter().position(|function| function.returns != Returns::Nothing);
        let mut chosen: BTreeMap<&str, &Function> = BTreeMap::new();
        for at in sees.into_iter().chain(stores) {
            chosen.insert(rng.choice(&all[at].names).expect("a name"), &all[at]);
        }
        for _ in 0..rng.usize(1..5) {
            let function = rng.choice(&all).expect("a function");
            chosen.entry(rng.choice(&function.names).expect("a name")).or_insert(function);
        }
        let chosen = Vec::from_iter(chosen);

        let mut run = Self { kind, calls: Vec::new() };
        let mut states = BTreeMap::new();
        for _ in 0..rng.usize(4..16) {
            let &(alias, function) = rng.choice(&chosen).expect("a function");
            let mut call = function.call(kind, alias, &NAMES[..count], rng);
            let object = if kind == SpecKind::OrderedMap { None } else { call.key };
            let state = states.entry(object).or_insert_with(|| first_state(kind));

            let Some((result, after)) = rng.choice(run.outcomes(&call, state)) else { continue };
            if !has_bug || rng.u8(..6) > 0 {
                *state = after;
            }
            let invents = has_bug && may_invent && call.returns_value && rng.u8(..8) == 0;
            call.result = match function.returns {
                Returns::Nothing => None,
                _ if invents => Some(json!(rng.choice(&NAMES[..count]))),
                _ => Some(result),
            };
            run.calls.push(call);
        }
        run
    }

    /// Whether all results of a function are what one without results records: null for `put`, and in a
    /// response the argument.
    pub(super) fn hides_results(&self, has_events: bool) -> bool {
        let always = |alias: &str, says_nothing: fn(&Call) -> bool| {
            let mut calls =
                self.calls.iter().filter(|call| call.alias == alias && call.returns_value).peekable();
            calls.peek().is_some() && calls.all(says_nothing)
        };
        let repeats = |alias| always(alias, |call| call.result == call.argument);
        always("put", |call| call.result == Some(Value::Null))
            || has_events && (repeats("put") || repeats("putifabsent"))
    }

    pub(super) fn is_correct(&self) -> bool {
        let history = self.for_oracle(self.calls.iter());
        satisfies(&history, "linearizable").expect("a definition")
    }

    fn for_oracle<'c>(&self, calls: impl Iterator<Item = &'c Call>) -> History {
        let is_basic = self.kind.definition().is_none();
        let mut text = json!({ "tribunal": 1, "spec": self.kind.name() }).to_string();
        for (number, call) in calls.enumerate() {
            let mut line =
                json!({ "process": 0, "f": call.name, "start": 2 * number, "end": 2 * number + 1 });
            let result = match &call.result {
                Some(_) if is_basic && call.argument.is_none() => "value",
                Some(Value::Bool(_)) if is_basic => "ok",
                _ => "result",
            };
            let fields = [
                ("key", call.key.map(Value::from)),
                ("value", call.argument.clone()),
                (result, call.result.clone()),
            ];
            for (name, value) in fields {
                value.into_iter().for_each(|value| line[name] = value);
            }
            text += &format!("\n{line}");
        }
        // The oracle's priorities are numbers.
        if self.kind == SpecKind::PriorityQueue {
            text = (0..NAMES.len())
                .fold(text, |text, at| text.replace(&json!(NAMES[at]).to_string(), &at.to_string()));
        }
        History::read(&text)
    }

    /// What a correct store may return, each with its next state.
    fn outcomes(&self, call: &Call, state: &Value) -> Vec<(Value, Value)> {
        if self.kind.definition().is_some() {
            let history = self.for_oracle([call].into_iter());
            return outcomes(&history, state, &history.ops[0]);
        }

        let argument = call.argument.clone().unwrap_or_default();
        let mut items = state.as_array().cloned().unwrap_or_default();
        let place = items.iter().position(|item| *item == argument);
        let result = match call.name {
            "read" if self.kind == SpecKind::Register => json!(items.last()),
            "read" => json!(items),
            "cas" if items.last() == Some(&argument[0]) => {
                items.push(argument[1].clone());
                json!(true)
            }
            "cas" => json!(false),
            "contains" => json!(place.is_some()),
            "remove" => json!(place.map(|place| items.remove(place)).is_some()),
            "add" if place.is_some() => json!(false),
            "echo" => argument,
            "dequeue" | "pop" | "poll" if items.is_empty() => Value::Null,
            "dequeue" => items.remove(0),
            "pop" => json!(items.pop()),
            "poll" => {
                items.sort_by_key(Value::to_string);
                json!(items.pop())
            }
            _ => {
                items.push(argument);
                json!(true)
            }
        };
        vec![(result, json!(items))]
    }
}

fn first_state(kind: SpecKind) -> Value {
    if kind.definition().is_some() { beginning(kind.name(), &Value::Null) } else { json!([]) }
}

impl Function {
    fn call(&self, kind: SpecKind, alias: &'static str, values: &[&str], rng: &mut Rng) -> Call {
        let argument = |&parameter: &&str| match parameter {
            "value" | "old" => json!(rng.choice(values)),
            "field" => json!(rng.choice(["a", "b"])),
            "expected" if kind == SpecKind::TaggedRegister => json!(rng.choice(["s", "t"])),
            "expected" => json!(rng.u8(..3)),
            _ => Value::Null,
        };
        let mut arguments: Vec<Value> = self.parameters.iter().map(argument).collect();
        let argument = match arguments.len() {
            _ if arguments.iter().all(Value::is_null) => None,
            1 => arguments.pop(),
            _ => Some(json!(arguments)),
        };

        let key = if self.is_on_all { None } else { rng.choice(["x", "x", "y"]) };
        Call {
            name: self.names[0],
            alias,
            key,
            argument,
            result: None,
            returns_value: self.returns == Returns::Value,
        }
    }
}
