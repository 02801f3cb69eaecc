//! Finds the container that functions belong to: `put` and `take` belong to a queue, `put` and `get` to a store.

use crate::assumption::{Assumption, AssumptionKind};
use crate::usage::{Field, Op, Record};
pub(in crate::language::usage) use crate::words::plain;

use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping};
use crate::names::units::words;
use crate::names::{Member, Verb};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::{Concern, Scope, SpecKind, concerns};

/// Functions that put a value into a queue, if another function takes it out.
const IN: &[&str] = &[
    "enqueue", "enq", "offer", "send", "publish", "produce", "emit", "submit", "put", "push", "add",
    "append", "insert", "write", "addlast", "pushback", "post",
];

/// Functions that take a value out of a queue, and out of no other container.
const OUT: &[&str] = &[
    "dequeue",
    "deq",
    "take",
    "recv",
    "receive",
    "consume",
    "shift",
    "removefirst",
    "popfront",
    "poll",
    "deliver",
];

/// The ends of a list in Redis' words: function, and whether it works on the left.
const ENDS: &[(&str, bool, bool)] = &[
    ("lpush", true, true),
    ("rpush", true, false),
    ("lpop", false, true),
    ("rpop", false, false),
    ("blpop", false, true),
    ("brpop", false, false),
    ("unshift", true, true),
    ("addfirst", true, true),
    ("pushfront", true, true),
    ("removelast", false, false),
    ("popback", false, false),
];

/// Functions that have one meaning under a name that no table has.
const OTHERS: &[(&str, &str)] = &[
    ("incrby", "inc"),
    ("incrementby", "inc"),
    ("addandget", "inc"),
    ("incrementandget", "inc"),
    ("decrby", "decrement"),
    ("decrementby", "decrement"),
    ("getset", "write"),
    ("getandset", "write"),
    ("exchange", "write"),
    ("swap", "write"),
    ("upsert", "write"),
    ("save", "write"),
    ("update", "write"),
    ("replace", "write"),
    ("select", "read"),
    ("find", "read"),
    ("lookup", "read"),
    ("query", "read"),
    ("remove", "delete"),
    ("compareandexchange", "cas"),
    ("testandset", "cas"),
    ("putifnotexists", "put-if-absent"),
    ("setifnotexists", "put-if-absent"),
    ("create", "put-if-absent"),
    ("spop", "dequeue"),
];

/// Whether a word is the name of some function, alone or in company.
pub(crate) fn is_known(name: &str) -> bool {
    let word = plain(name);
    let is_call =
        |kind: &SpecKind| kind.definition().is_some_and(|of| of.calls().any(|call| call.is_called(&word)));
    Verb::called(name).is_some()
        || crate::usage::statements::marker(name).is_some()
        || [IN, OUT].iter().any(|words| words.contains(&&*word))
        || OTHERS.iter().any(|other| other.0 == word)
        || SpecKind::NAMED.iter().any(is_call)
}

/// What the function of a record is by its name alone, before functions are inferred.
pub(in crate::language::usage) fn likely_verb(row: &Record) -> Option<Verb> {
    likely_meaning(row.function()?)
}

/// What a function is by its name alone.
pub(crate) fn likely_meaning(name: &str) -> Option<Verb> {
    Verb::called(name).or_else(|| {
        let word = plain(name);
        OTHERS.iter().find(|(name, _)| *name == word).and_then(|(_, standard)| Verb::called(standard))
    })
}

/// Whether the name of a function says that it returns the previous value.
pub(super) fn gives_back(name: &str) -> bool {
    let word = plain(name);
    // Other words end in "get", such as "target".
    word.starts_with("get")
        || words(name).iter().any(|word| word == "get")
        || ["swap", "exchange", "xchg", "fetch"].iter().any(|part| word.contains(part))
}

/// The standard names of the functions that the mapping has not renamed. `in_company` lets the other functions decide, too.
pub(in crate::language::usage) fn infer(
    rows: &[Record],
    ops: &[Op],
    spec: Option<&str>,
    in_company: bool,
) -> Assumption {
    let all: BTreeSet<&str> = ops.iter().filter_map(|op| rows[op.call].function()).collect();
    let answered =
        || ops.iter().any(|op| op.answer.is_some_and(|answer| says_yes_or_no(&rows[op.call], &rows[answer])));
    let mut meant = BTreeMap::new();
    if in_company && !(spec.is_none() && is_of_idle_set(rows, ops)) {
        meant = meanings(&all.iter().map(|name| plain(name)).collect(), spec, &answered);
    }

    let spec = spec.or_else(|| is_counter(rows, ops, &all).then(|| SpecKind::Counter.name()));
    let mut mapping = Mapping::default();
    let mut taken = BTreeSet::new();
    let open: BTreeSet<&str> =
        rows.iter().filter(|row| row.called.is_none()).filter_map(Record::function).collect();
    for name in open {
        let by_company = meant.get(&plain(name)).copied();
        taken.extend(by_company.map(|meant| format!("{} = {meant}", plain(name))));
        let in_type = Verb::called(name).map(|verb| match verb {
            Verb::Is(function) => SpecKind::meaning(spec, function).name(),
            verb => verb.name(),
        });
        if let Some(standard) = by_company.or(in_type).filter(|&to| to != name) {
            mapping.functions.insert(name.into(), standard.into());
        }
    }
    let assumption = Assumption::new(AssumptionKind::FunctionName, mapping);
    if taken.is_empty() {
        assumption
    } else {
        assumption.noted(format!("assumed that {}", Vec::from_iter(taken).join(", ")))
    }
}

/// Whether the other functions make `remove` a delete, and not that of a queue or a set.
pub(in crate::language::usage) fn removes_keys(rows: &[Record], ops: &[Op]) -> bool {
    let all: BTreeSet<&str> = ops.iter().filter_map(|op| rows[op.call].function()).collect();
    let meant = meanings(&all.into_iter().map(plain).collect(), None, &|| false);
    meant.get("remove") == Some(&Verb::Delete.name()) && !is_of_idle_set(rows, ops)
}

/// Whether there are only reads, and removals that name an element. Standard lines read these as a set, so they must be one here too.
fn is_of_idle_set(rows: &[Record], ops: &[Op]) -> bool {
    ops.iter().map(|op| &rows[op.call]).all(|call| match call.function() {
        Some("remove") => call.some(Member::Value).is_some(),
        name => name == Some("read"),
    })
}

/// The doubts about the results of `replace` and `remove`, which mean more to a map than to a register.
pub(in crate::language::usage) fn may_be_of_map(rows: &[Record], ops: &[Op]) -> Vec<Assumption> {
    let mut doubts: BTreeMap<&str, Assumption> = BTreeMap::new();
    for op in ops {
        let (call, Some(response)) = (&rows[op.call], op.answer.map(|at| &rows[at])) else { continue };
        let Some((case, risk)) = meaning_in_map(call, response) else { continue };

        doubts.entry(case).or_insert_with(|| {
            let subject = format!("`{}`", call.recorded().unwrap_or_default());
            let taken = Hint::spec("it is that of a register", SpecKind::Register.name());
            let assumption = Assumption::about(AssumptionKind::FunctionName, subject, call.line, taken);
            assumption.or(Hint::spec(case, SpecKind::Map.name()), risk).by_default()
        });
    }
    doubts.into_values().collect()
}

fn meaning_in_map(call: &Record, response: &Record) -> Option<(&'static str, Risk)> {
    let is = |name: &str, standard: Verb| {
        call.recorded().is_some_and(|own| own.eq_ignore_ascii_case(name)) && call.verb() == Some(standard)
    };
    let argument = call.some(Member::Value);
    let (result, is_echo) = match response.get(Member::Result) {
        Some(result) => (result, Some(result) == argument),
        None if response.event().is_some() => (response.get(Member::Value)?, false),
        None => return None,
    };

    match result {
        _ if (is_echo || *result == Datum::Null) && is("replace", Verb::Is(Function::Write)) => {
            Some(("it writes only where a value is", Risk::Both))
        }
        Datum::Bool(_) if argument.is_some() && is("remove", Verb::Delete) => {
            Some(("it removes only that value", Risk::Both))
        }
        Datum::Bool(true) if is("remove", Verb::Delete) => {
            Some(("its yes says that a value was there", Risk::MayHide))
        }
        _ => None,
    }
}

/// Whether amounts are added, and a read returns a number. The builder finds that out too, but only after the results are read.
fn is_counter(rows: &[Record], ops: &[Op], names: &BTreeSet<&str>) -> bool {
    let functions = || names.iter().map(|name| Verb::called(name).map(Verb::function));
    let reads_number = |op: &Op| {
        let result = op.answer.and_then(|at| rows[at].some(Member::Result).or(rows[at].some(Member::Value)));
        matches!(result, Some(Datum::Int(_))) && rows[op.call].verb() == Some(Verb::Is(Function::Read))
    };

    functions().any(|function| function == Some(Function::Add))
        && functions()
            .all(|function| matches!(function, Some(Function::Add | Function::Inc | Function::Read)))
        && ops.iter().any(reads_number)
}

/// Whether a response says yes or no. To the removal of a given element, any result but that element does.
fn says_yes_or_no(call: &Record, answer: &Record) -> bool {
    let element = call.some(Member::Value).or(answer.some(Member::Value));
    let element = element.filter(|_| call.verb() == Some(Verb::Is(Function::Remove)));
    let says = |said: &Field| match said.member {
        Some(Member::Result) => Some(&said.value) != element,
        member => member.is_none() && matches!(said.value, Datum::Bool(_)),
    };
    answer.get(Member::Ok).is_some() || element.is_some() && answer.fields.iter().any(says)
}

/// Whether these functions are left to the data types of [`SpecKind::ALL`].
pub(in crate::language::usage) fn have_a_type(names: &BTreeSet<String>, spec: Option<&str>) -> bool {
    // Tribunal's own names keep their meaning. If they belong to two types, that stays an error.
    if names.iter().all(|name| Function::from_name(name).is_some_and(|function| function != Function::Expire))
    {
        return true;
    }
    let meant = meanings(names, spec, &|| false);
    let has = |kind: SpecKind, name: &String| {
        let functions = match Verb::called(meant.get(name).copied().unwrap_or(name)) {
            None => return false,
            // Where no lock is taken, it is a key that expires.
            Some(Verb::Is(Function::Expire))
                if !names.iter().any(|name| Verb::called(name) == Some(Verb::Is(Function::Acquire))) =>
            {
                return false;
            }
            Some(Verb::Is(Function::Put) | Verb::Delete) => [Function::Put, Function::Write],
            Some(Verb::Is(Function::Add)) => [Function::Add, Function::Inc],
            Some(verb) => [verb.function(); 2],
        };
        functions.iter().any(|&function| concerns(kind, function) != Concern::Unknown)
    };
    SpecKind::ALL.iter().any(|&kind| kind.scope() != Scope::Lock && names.iter().all(|name| has(kind, name)))
}

/// The meanings of functions whose names are misleading or ambiguous.
fn meanings(
    names: &BTreeSet<String>,
    spec: Option<&str>,
    answered: &dyn Fn() -> bool,
) -> BTreeMap<String, &'static str> {
    let has = |name: &str| names.contains(name);
    let mut meant = BTreeMap::new();
    let ends: Vec<_> = ENDS.iter().filter(|end| has(end.0)).collect();
    let sides = |puts: bool| -> BTreeSet<bool> {
        let usual = |names: &[&str]| names.iter().any(|name| has(name));
        let mut sides: BTreeSet<bool> = ends.iter().filter(|end| end.1 == puts).map(|end| end.2).collect();
        // By default both work on the right. `shift` takes from the left.
        if puts && usual(&["push"]) || !puts && usual(&["pop"]) {
            sides.insert(false);
        }
        if !puts && usual(&["shift", "popfront", "removefirst"]) {
            sides.insert(true);
        }
        sides
    };
    if !ends.is_empty() {
        let (puts, takes) = (sides(true), sides(false));
        if let (1, 0..=1) | (0, 1) = (puts.len(), takes.len()) {
            let is_stack = puts == takes;
            let (put, take) = if is_stack { ("push", "pop") } else { ("enqueue", "dequeue") };
            for &&(name, puts, _) in &ends {
                meant.insert(name.into(), if puts { put } else { take });
            }
            for (name, to) in [("push", put), ("pop", take), ("shift", take)] {
                if has(name) && name != to {
                    meant.insert(name.into(), to);
                }
            }
        }
        return meant;
    }
    // Inserts and polls without other functions belong to a priority queue.
    let is_by_priority = has("insert") && has("poll") && names.len() == 2
        || spec.is_some_and(|spec| spec.starts_with("priority"));
    let takes_out = OUT.iter().any(|name| has(name) && !(is_by_priority && *name == "poll"));
    // If it were a set, some call would have asked for its content.
    let added = names.len() == 2 && has("add") && has("remove") && !answered() && spec != Some("set");
    // Names that are not tribunal's own fit any container that is asked for.
    let container = match spec.filter(|_| names.iter().any(|name| Function::from_name(name).is_none())) {
        Some("stack") => Some(("push", "pop")),
        Some("priority-queue" | "priority-bag") => Some(("insert", "poll")),
        _ => None,
    };
    // Next to functions of other types, each name keeps its usual meaning.
    let is_of_queue = |name: &String| {
        let name = &**name;
        IN.contains(&name) || OUT.contains(&name) || ["remove", "pop", "get", "ack", "drain"].contains(&name)
    };
    if takes_out && !is_by_priority && names.iter().all(is_of_queue)
        || added
        || container.is_some() && names.iter().all(is_of_queue)
    {
        let (put, take) = container.unwrap_or(("enqueue", "dequeue"));
        for name in names {
            let to = match &**name {
                name if IN.contains(&name) => put,
                name if OUT.contains(&name) => take,
                "remove" | "pop" | "get" => take,
                _ => continue,
            };
            if *name != to {
                meant.insert(name.clone(), to);
            }
        }
        return meant;
    }
    if has("produce") || has("send") || has("emit") || has("submit") || has("post") {
        for name in ["produce", "send", "emit", "submit", "post"].into_iter().filter(|name| has(name)) {
            meant.insert(name.into(), "enqueue");
        }
    }
    for &(name, to) in OTHERS.iter().filter(|other| has(other.0)) {
        // A set has elements to remove.
        if name == "remove"
            && (spec == Some("set") || has("add") || has("contains") || has("has") || has("broadcast"))
        {
            continue;
        }
        meant.insert(name.into(), to);
    }
    // A store's insert writes only if the key has no value.
    let is_store = ["read", "get", "select", "write", "put", "update", "upsert", "delete", "set"]
        .iter()
        .any(|name| has(name));
    if has("insert") && is_store && !has("poll") {
        meant.insert("insert".into(), "put-if-absent");
    }
    meant
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn functions_are_known_by_their_company() {
        for (names, meant) in [
            ("put take", "put=enqueue take=dequeue"),
            ("put get", ""),
            ("offer poll", "offer=enqueue poll=dequeue"),
            ("insert poll", ""),
            ("add remove", "add=enqueue remove=dequeue"),
            ("add remove contains", ""),
            ("push shift", "push=enqueue shift=dequeue"),
            ("push pop", ""),
            ("lpush rpop", "lpush=enqueue rpop=dequeue"),
            ("lpush lpop", "lpop=pop lpush=push"),
            ("unshift pop", "pop=dequeue unshift=enqueue"),
            ("lpush lpop rpop", ""),
            ("get upsert", "upsert=write"),
            ("insert select", "insert=put-if-absent select=read"),
        ] {
            let names = names.split(' ').map(str::to_owned).collect();
            let found = meanings(&names, None, &|| false);
            let found: Vec<_> = found.iter().map(|(name, to)| format!("{name}={to}")).collect();
            assert_eq!(found.join(" "), meant, "{names:?}");
        }
    }
}
