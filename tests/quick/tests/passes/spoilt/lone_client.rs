//! Runs of one client on a correct object, with one result or version changed.
//!
//! Without concurrency or timeouts, every model in which a client sees its own updates leaves just one state for each call.

use super::{Twins, all_models};
use serde_json::{Value, json};
use tribunal::{Model, SpecKind};
use tribunal_checker::isolation::{Isolation, Level, Strength};
use tribunal_checker::model::{Guarantees, implied};
use tribunal_definitions::generate::{Random, Shape, simulate};
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;

/// A number that no simulation writes.
const STRANGER: i64 = 9_999_999;

/// How often a run is drawn again if none of its changes is an error.
const ATTEMPTS: usize = 30;

/// The header, and then the operations.
type Lines = Vec<Value>;

/// Twins for each way to spoil a history of this type, and for each way to record it.
pub(super) fn twins(spec: SpecKind, random: &mut Random) -> Vec<Twins> {
    let mut all = Vec::new();
    for has_versions in [false, true] {
        let Some([correct, spoilt]) = (0..ATTEMPTS).find_map(|_| draw(spec, has_versions, random)) else {
            continue;
        };
        let speaks =
            |model: &Model| if has_versions { speaks_of_versions(*model) } else { sees_own_updates(*model) };
        let models = Vec::from_iter(all_models().into_iter().filter(speaks));

        for record in recordings(spec) {
            let [correct, spoilt] = [&correct, &spoilt].map(|lines| text(&record(lines.clone())));
            all.push(Twins { correct, spoilt, models: models.clone(), options: &[] });
        }
    }
    all
}

fn sees_own_updates(model: Model) -> bool {
    let own_writes = Model::Session(Guarantees::READ_YOUR_WRITES);
    match model {
        Model::Isolation(level) => level.implies(Level::new(Isolation::ReadAtomic, Strength::Session)),
        // Without a bound, these only measure.
        Model::KAtomic(None) | Model::DeltaAtomic(None) => false,
        // These promise each of several guarantees for one key, or for one client.
        Model::Fifo | Model::Processor | Model::Cache | Model::Slow | Model::Regular | Model::Safe => true,
        model => {
            model.is_synchronised() || model.is_recovery() || implied(model, |_| true).contains(&own_writes)
        }
    }
}

fn speaks_of_versions(model: Model) -> bool {
    model == Model::Linearizable || model == Model::STRICT_SERIALIZABLE
}

/// A correct run and a spoilt one. `None` if the change is no error.
fn draw(spec: SpecKind, has_versions: bool, random: &mut Random) -> Option<[Lines; 2]> {
    let mut correct = run(spec, random);
    if has_versions {
        correct[0]["versions"] = json!("sparse");
        for (version, line) in (10..).zip(&mut correct[1..]) {
            line["version"] = json!(version);
        }
    }

    let mut spoilt = correct.clone();
    let line = spoilt.get_mut(1 + random.below(correct.len() as i64) as usize)?;
    if has_versions {
        line["version"] = json!(10 + random.below(3));
    } else {
        spoil_result(line, random)?;
    }
    let holds = |lines: &Lines| satisfies(&History::read(&text(lines)), "linearizable") == Some(true);
    (holds(&correct) && !holds(&spoilt)).then(|| [correct, spoilt].map(|lines| as_type(spec, lines)))
}

/// Short runs have idle accounts, and keys that nobody writes.
fn run(spec: SpecKind, random: &mut Random) -> Lines {
    let shape = Shape {
        length: 3 + random.below(6),
        // Nobody passes a barrier alone.
        clients: if spec == SpecKind::Barrier { 2 } else { 1 },
        values: random.one(&[None, None, Some(3)]).filter(|_| spec != SpecKind::AppendList),
        keys: 1 + random.below(2),
        unknown: 0,
        unrecorded: 0,
        slow: 0,
        tick: 1,
        is_faulty: false,
    };
    let name = if is_replicated_register(spec) { "register" } else { spec.name() };
    let mut lines = Lines::from_iter(
        simulate(random, name, shape).lines().map(|line| serde_json::from_str(line).unwrap()),
    );
    if is_replicated_register(spec) {
        lines.retain(|line| line["f"] != "cas" && line["f"] != "delete");
    }
    lines
}

/// For a lone client, these are plain registers.
fn is_replicated_register(spec: SpecKind) -> bool {
    matches!(spec, SpecKind::LwwRegister | SpecKind::MvRegister)
}

fn as_type(spec: SpecKind, mut lines: Lines) -> Lines {
    lines[0]["spec"] = json!(spec.name());
    for read in lines.iter_mut().filter(|line| spec == SpecKind::MvRegister && line["f"] == "read") {
        read["value"] = Value::from_iter([read["value"].take()].into_iter().filter(|value| !value.is_null()));
    }
    lines
}

fn spoil_result(line: &mut Value, random: &mut Random) -> Option<()> {
    let returns_value = ["read", "dequeue", "pop", "poll", "generate"].map(Value::from).contains(&line["f"]);
    let result = if line["f"] == "txn" {
        let reads = line["value"].as_array_mut()?.iter_mut().filter(|step| step[0] == "r");
        &mut reads.last()?[2]
    } else {
        let fields = ["result", "ok", "value"].into_iter().take(if returns_value { 3 } else { 2 });
        let field = fields.into_iter().find(|field| line.get(field).is_some());
        // A call without a result has succeeded.
        &mut line[field.unwrap_or("ok")]
    };

    match result {
        Value::Bool(answer) => *answer = !*answer,
        Value::Array(elements) if !elements.is_empty() => {
            _ = elements.remove(random.below(elements.len() as i64) as usize);
        }
        Value::Array(elements) => elements.push(json!(STRANGER)),
        Value::Object(rows) => {
            let name = rows.keys().nth(random.below(rows.len().max(1) as i64) as usize)?.clone();
            if random.chance(50) {
                rows.remove(&name)
            } else {
                rows.insert(name, json!(STRANGER))
            };
        }
        Value::Null if !returns_value => *result = json!(false),
        _ => *result = json!(random.one(&[STRANGER, 1])),
    }
    Some(())
}

/// The ways in which users record the same run.
fn recordings(spec: SpecKind) -> Vec<fn(Lines) -> Lines> {
    let as_it_is: fn(Lines) -> Lines = |lines| lines;
    match spec {
        SpecKind::Register | SpecKind::Counter | SpecKind::AppendList => vec![as_it_is, in_transactions],
        SpecKind::Bank => vec![with_empty_account, beside_another_bank, as_increments],
        _ => vec![as_it_is],
    }
}

/// Each call that a step of a transaction can stand for becomes one.
fn in_transactions(mut lines: Lines) -> Lines {
    // No data type has both transactions and puts of a whole list. Without an increment, nothing says that a key is a counter.
    let is_idle_counter = lines[0]["spec"] == "counter" && lines[1..].iter().all(|line| line["f"] == "read");
    if is_idle_counter || lines.iter().any(|line| line["f"] == "put") {
        return lines;
    }
    for line in &mut lines[1..] {
        if line["f"] == "decrement" {
            line["f"] = json!("inc");
            line["value"] = json!(-line["value"].as_i64().unwrap());
        }
        let step = match line["f"].as_str() {
            Some("read") => "r",
            Some("write") => "w",
            Some("append") => "append",
            Some("inc") if line.get("result").is_none() => "inc",
            _ => continue,
        };
        let key = line.as_object_mut().unwrap().remove("key");
        line["value"] = json!([[step, key, line["value"]]]);
        line["f"] = json!("txn");
    }
    lines[0].as_object_mut().unwrap().remove("spec");
    // The type of transactions beside plain increments must be named.
    if lines.iter().any(|line| line["f"] == "inc") {
        lines[0]["spec"] = json!(SpecKind::MultiRegister.name());
    }
    lines
}

/// Every other read omits the account.
fn with_empty_account(mut lines: Lines) -> Lines {
    lines[0]["initial"]["empty"] = json!(0);
    for read in lines.iter_mut().filter(|line| line["f"] == "read").step_by(2) {
        read["value"]["empty"] = json!(0);
    }
    lines
}

fn beside_another_bank(lines: Lines) -> Lines {
    let mut lines = with_empty_account(lines);
    for line in &mut lines[1..] {
        line["key"] = json!("north");
    }
    let mut other = json!({ "process": 1, "f": "read", "key": "south", "start": 0, "end": 0 });
    other["value"] = lines[0]["initial"].clone();
    lines.push(other);
    lines
}

/// As Jepsen's bank is read.
fn as_increments(lines: Lines) -> Lines {
    let mut lines = with_empty_account(lines);
    for line in lines.iter_mut().filter(|line| line["f"] == "transfer") {
        let transfer = line["value"].take();
        let amount = transfer["amount"].as_i64().unwrap();
        line["value"] = json!([["inc", transfer["from"], -amount], ["inc", transfer["to"], amount]]);
        line["f"] = json!("txn");
    }
    if lines.iter().any(|line| line["f"] == "txn") {
        lines[0].as_object_mut().unwrap().remove("spec");
    }
    lines
}

fn text(lines: &[Value]) -> String {
    lines.iter().map(|line| format!("{line}\n")).collect()
}
