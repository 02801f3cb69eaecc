//! Operations as labels in a picture: `write 40`, `read x = 40`, `dequeue m1`.

use super::{call, clip, embed, lease, listed, value};
use tribunal_checker::history::{Datum, Function, History, MicroOp, OpId, Outcome, Value};

/// An operation in a few words. Values are shortened to `longest` characters.
pub fn label(history: &History, op: OpId, longest: usize, names_object: bool) -> String {
    if let Some(call) = call(history, op, longest) {
        return call;
    }
    let steps: Vec<MicroOp> = history.micros(op).collect();
    let function = history.function(op);
    let returned = super::returned(history, op, longest);
    let object = super::object(history, op).filter(|_| names_object).map(|name| clip(&name, longest));
    let text = |micro: &MicroOp| found(history, micro.value, longest);
    let mut words: Vec<String> = match (function, &steps[..]) {
        (Function::Keys, _) => vec!["keys".into(), listed(history, op, longest)],
        (Function::Txn, _) | (_, []) => vec![transaction(history, &steps, longest)],
        (Function::Read | Function::Write, [only]) => vec![step(history, *only, longest, names_object)],
        (Function::Cas, [old, new]) => {
            vec!["cas".into(), object.unwrap_or_default(), format!("{} → {}", text(old), text(new))]
        }
        (Function::Transfer, _) => {
            vec![super::did::moved(history, op, "move").unwrap_or_else(|| "move".into())]
        }
        (_, [first, ..]) if function.is_sync() => {
            let shared =
                if first.function == Function::Acquire && history.shared(op) { "shared" } else { "" };
            vec![function.name().into(), shared.into(), object.unwrap_or_default()]
        }
        (_, [first, ..]) => {
            vec![
                function.name().into(),
                text(first),
                object.map_or_else(String::new, |name| format!("({name})")),
            ]
        }
    };
    if !returned.is_empty() && !matches!(function, Function::Read | Function::Cas | Function::Txn) {
        words.push(format!("→ {returned}"));
    }
    words.extend(super::version(history, op).map(|version| format!("@{version}")));
    words.extend(lease(history, op).map(|lease| format!("for {lease}")));
    let asks = matches!(function, Function::Contains | Function::Add | Function::Remove);
    words.push(String::from(match (history.outcome(op), history.answer(op)) {
        (Outcome::Info, _) => "?",
        (Outcome::Fail, _) => "(failed)",
        (_, Some(false)) => {
            if asks {
                "→ no"
            } else {
                "(refused)"
            }
        }
        (_, Some(true)) if asks => "→ yes",
        _ => "",
    }));
    words.retain(|word| !word.is_empty());
    words.join(" ")
}

/// Steps of a transaction. They name their keys, unless all have the same one.
pub fn transaction(history: &History, steps: &[MicroOp], longest: usize) -> String {
    let names_key = steps.windows(2).any(|pair| pair[0].key() != pair[1].key()) || steps.len() == 1;
    let steps: Vec<String> = steps.iter().map(|&micro| step(history, micro, longest, names_key)).collect();
    if steps.is_empty() { "nothing".into() } else { steps.join(", ") }
}

fn step(history: &History, micro: MicroOp, longest: usize, names_key: bool) -> String {
    let (function, text) = match (micro.function, micro.value) {
        (Function::Write, Value::NULL) => ("delete", String::new()),
        (function, value) => (function.name(), found(history, value, longest)),
    };
    let key = micro.key().map_or(Value::NULL, |key| history.key_name(key));
    if let Some(Datum::Map(look)) = history.values().get(key)
        && let [(how, _)] = &look[..]
        && ["scan", "count"].contains(&&**how)
    {
        return format!("{how} → {text}");
    }
    let name = embed(&history.values().plain(key), longest);
    match micro.function {
        _ if key == Value::NULL || !names_key => format!("{function} {text}").trim_end().to_owned(),
        _ if text.is_empty() => format!("{function} {name}"),
        Function::Read | Function::Write => format!("{function} {name} = {text}"),
        Function::Remove => format!("{function} {text} from {name}"),
        _ => format!("{function} {text} to {name}"),
    }
}

fn found(history: &History, of: Value, longest: usize) -> String {
    let text = value(history, of, longest);
    match history.values().get(of) {
        Some(Datum::Null) => "nothing".into(),
        // The last element of a list says more than none.
        Some(Datum::List(items)) if text == "[..]" && !items.is_empty() => {
            format!("[..,{}]", embed(&items[items.len() - 1].to_string(), longest))
        }
        _ => text,
    }
}
