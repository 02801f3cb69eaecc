//! The ways in which a program may record its calls, each with the entries of a mapping that explain it.

use serde_json::{Value, json};
use tribunal_tiers::Random;

/// The fields of a record, in their order.
pub(super) type Fields = Vec<(String, Value)>;

/// The records of a run, and their mapping.
#[derive(Default)]
pub(super) struct Log {
    pub(super) records: Vec<Fields>,
    fields: Vec<String>,
    rules: Vec<String>,
    entries: Vec<String>,
}

pub(super) struct Habit {
    pub(super) name: &'static str,
    pub(super) apply: fn(&mut Log, &mut Random),
}

/// They are applied in this order.
pub(super) const HABITS: &[Habit] = &[
    Habit { name: "strings as values", apply: strings },
    Habit { name: "cas", apply: cas },
    Habit { name: "timeouts", apply: timeouts },
    Habit { name: "retries", apply: retries },
    Habit { name: "transactions", apply: transactions },
    Habit { name: "map", apply: map },
    Habit { name: "versions", apply: versions },
    Habit { name: "client of two fields", apply: two_part_client },
    Habit { name: "quoted numbers", apply: quoted_numbers },
    Habit { name: "previous values", apply: previous },
    Habit { name: "statuses", apply: statuses },
    Habit { name: "misses", apply: misses },
    Habit { name: "take", apply: take },
    Habit { name: "dropped keys", apply: dropped_keys },
    Habit { name: "key of two fields", apply: two_part_key },
    Habit { name: "keyed", apply: keyed },
    Habit { name: "fields by rules", apply: fields_by_rules },
    Habit { name: "zeros", apply: zeros },
    Habit { name: "parts", apply: parts },
    Habit { name: "events", apply: events },
    Habit { name: "heartbeats", apply: heartbeats },
    Habit { name: "durations", apply: durations },
    Habit { name: "instants", apply: instants },
    Habit { name: "dates", apply: dates },
    Habit { name: "fractions", apply: fractions },
    Habit { name: "unused fields", apply: unused },
    Habit { name: "ignored fields", apply: ignored },
    Habit { name: "own functions", apply: own_functions },
    Habit { name: "nested fields", apply: nested },
    Habit { name: "own names", apply: own_names },
    Habit { name: "lists of records", apply: lists },
    Habit { name: "no inference", apply: |log, _| log.entries.push("infer = false".into()) },
];

impl Log {
    /// A run of registers, whose operations follow one another.
    pub(super) fn new(operations: usize, random: &mut Random) -> Self {
        let mut values = [const { Value::Null }; 5];
        let record = |at: usize| {
            let key = random.index(values.len());
            let f = if random.index(2) == 0 { "read" } else { "write" };
            if f == "write" {
                values[key] = json!(1000 + at);
            }
            let fields = [
                ("process", json!(at % 7)),
                ("f", json!(f)),
                ("key", json!(format!("k{key}"))),
                ("value", values[key].clone()),
                ("start", json!(1000 + 10 * at)),
                ("end", json!(1005 + 10 * at)),
            ];
            fields.map(|(name, value)| (name.to_owned(), value)).into()
        };
        Self { records: (0..operations).map(record).collect(), ..Self::default() }
    }

    pub(super) fn mapping(&self) -> String {
        let fields = format!("fields = {{ {} }}", self.fields.join(", "));
        let rules = format!("rules = [{}]", self.rules.join(", "));
        format!("{fields}\n{rules}\n{}\n", self.entries.join("\n"))
    }

    fn of(&mut self, function: &'static str) -> impl Iterator<Item = &mut Fields> {
        self.records.iter_mut().filter(move |record| get(record, "f") == function)
    }

    fn has(&self, name: &str) -> bool {
        self.records.iter().flatten().any(|field| field.0 == name)
    }

    /// Records a standard field under another path, unless it has one already.
    fn place(&mut self, role: &str, path: &str) {
        if !self.has(role) || self.fields.iter().any(|entry| entry.starts_with(&format!("{role} "))) {
            return;
        }
        for record in &mut self.records {
            if let Some(value) = remove(record, role) {
                set(record, path, value);
            }
        }
        self.fields.push(format!("{role} = \"{path}\""));
    }
}

fn get(record: &Fields, name: &str) -> Value {
    record.iter().find(|field| field.0 == name).map_or(Value::Null, |field| field.1.clone())
}

pub(super) fn remove(record: &mut Fields, name: &str) -> Option<Value> {
    Some(record.remove(record.iter().position(|field| field.0 == name)?).1)
}

/// Sets a field, or one inside an object.
pub(super) fn set(record: &mut Fields, path: &str, value: Value) {
    let (name, value) = match path.split_once('.') {
        Some((outer, inner)) => {
            let mut object = Some(get(record, outer)).filter(Value::is_object).unwrap_or(json!({}));
            object[inner] = value;
            (outer, object)
        }
        None => (path, value),
    };
    match record.iter_mut().find(|field| field.0 == name) {
        Some(field) => field.1 = value,
        None => record.push((name.into(), value)),
    }
}

fn change(record: &mut Fields, name: &str, by: impl FnOnce(&Value) -> Value) {
    if let Some(field) = record.iter_mut().find(|field| field.0 == name && !field.1.is_null()) {
        field.1 = by(&field.1);
    }
}

fn strings(log: &mut Log, _: &mut Random) {
    log.records.iter_mut().for_each(|record| change(record, "value", |value| json!(format!("v{value}"))));
}

fn cas(log: &mut Log, random: &mut Random) {
    for record in log.of("read").filter(|record| !get(record, "value").is_null()).step_by(2) {
        let is_match = random.index(2) == 0;
        change(record, "value", |found| json!([if is_match { found.clone() } else { json!(7) }, found]));
        set(record, "f", json!("cas"));
        set(record, "ok", json!(is_match));
    }
}

fn timeouts(log: &mut Log, _: &mut Random) {
    for (number, record) in log.of("write").step_by(9).enumerate() {
        set(record, "outcome", json!("info"));
        set(record, "error", json!("timeout"));
        set(record, "process", json!(100 + number));
    }
}

fn retries(log: &mut Log, random: &mut Random) {
    for (number, mut record) in std::mem::take(&mut log.records).into_iter().enumerate() {
        set(&mut record, "req", json!(5000 + number));
        if get(&record, "f") == "write" && random.index(20) == 0 {
            let mut first = record.clone();
            set(&mut first, "outcome", json!("info"));
            set(&mut first, "end", get(&record, "start"));
            change(&mut record, "start", |start| json!(start.as_u64().unwrap() + 1));
            log.records.push(first);
        }
        log.records.push(record);
    }
    log.fields.push("request = \"req\"".into());
}

fn transactions(log: &mut Log, _: &mut Random) {
    for record in log.records.iter_mut().filter(|record| get(record, "f") != "cas") {
        let step =
            json!([&get(record, "f").as_str().unwrap()[..1], remove(record, "key"), get(record, "value")]);
        set(record, "f", json!("txn"));
        set(record, "value", json!([step]));
    }
    log.entries.push("functions.txn = \"txn\"".into());
}

fn map(log: &mut Log, _: &mut Random) {
    for record in log.of("read") {
        let found = remove(record, "value").unwrap();
        set(record, "result", found);
        set(record, "f", json!("get"));
    }
    log.of("write").for_each(|record| set(record, "f", json!("set")));
    log.entries.push("spec = \"map\"".into());
}

fn two_part_client(log: &mut Log, _: &mut Random) {
    for record in &mut log.records {
        set(record, "pod", json!(format!("p{}", get(record, "process").as_u64().unwrap() % 2)));
    }
    log.fields.push(r#"process = { combine = ["pod", "process"] }"#.into());
}

fn versions(log: &mut Log, random: &mut Random) {
    let form = random.index(3);
    for record in &mut log.records {
        let number = get(record, "value").as_u64().unwrap_or(0);
        let forms = [json!(number), json!(number.to_string()), json!([number, 2])];
        set(record, "rev", forms[form].clone());
    }
    log.fields.push("version = \"rev\"".into());
    log.entries.push("versions = \"sparse\"".into());
}

fn quoted_numbers(log: &mut Log, _: &mut Random) {
    for record in log.of("read").filter(|record| get(record, "value").is_u64()) {
        change(record, "value", |value| json!(value.to_string()));
    }
    log.entries.push("quoted_numbers = true".into());
}

fn previous(log: &mut Log, random: &mut Random) {
    for record in log.of("write") {
        // Sometimes it equals the argument.
        let found = if random.index(4) == 0 { get(record, "value") } else { json!(1000 + random.index(50)) };
        set(record, "result", found);
    }
    log.rules.push(r#"{ when = { f = "write" }, result = "previous" }"#.into());
}

fn statuses(log: &mut Log, _: &mut Random) {
    for record in &mut log.records {
        let is_missing = get(record, "f") == "read" && get(record, "value").is_null();
        let code =
            if remove(record, "outcome").is_some() { 503 } else { [200, 404][usize::from(is_missing)] };
        set(record, "code", json!(code));
    }
    log.rules.push(r#"{ when = { code = 200 }, outcome = "ok" }"#.into());
    log.rules.push(r#"{ when = { code = 404 }, outcome = "ok", result = "none" }"#.into());
    log.rules.push(r#"{ when = { code = 503 }, outcome = "info" }"#.into());
}

fn misses(log: &mut Log, _: &mut Random) {
    for record in log.of("read").filter(|record| get(record, "value").is_null()) {
        set(record, "value", json!("gone"));
    }
    log.rules.push(r#"{ when = { f = "read", value = "gone" }, result = "none" }"#.into());
}

fn take(log: &mut Log, _: &mut Random) {
    for record in log.of("read") {
        set(record, "value", json!({ "data": get(record, "value"), "state": "done" }));
    }
    log.rules.push(r#"{ when = { f = "read" }, take = "data" }"#.into());
}

fn dropped_keys(log: &mut Log, _: &mut Random) {
    log.rules.push(r#"{ when = { key = { contains = "3" } }, drop = true }"#.into());
}

fn two_part_key(log: &mut Log, random: &mut Random) {
    log.records.iter_mut().for_each(|record| set(record, "space", json!(format!("s{}", random.index(2)))));
    log.fields.push(r#"key = ["space", "key"]"#.into());
}

fn keyed(log: &mut Log, _: &mut Random) {
    for record in &mut log.records {
        let pair = json!([remove(record, "key"), get(record, "value")]);
        set(record, "value", pair);
    }
    log.entries.push("keyed = true".into());
}

fn fields_by_rules(log: &mut Log, _: &mut Random) {
    for record in log.of("write") {
        let arguments = json!([remove(record, "key"), remove(record, "value")]);
        set(record, "args", arguments);
    }
    log.rules.push(r#"{ when = { f = "write" }, fields = { key = "args.0", value = "args.1" } }"#.into());
}

fn events(log: &mut Log, _: &mut Random) {
    for mut response in std::mem::take(&mut log.records) {
        let start = remove(&mut response, "start").unwrap();
        let end = remove(&mut response, "end").unwrap();
        let outcome = remove(&mut response, "outcome").unwrap_or(json!("ok"));

        let mut invocation = response.clone();
        invocation.retain(|field| !["ok", "result", "code", "error", "rev"].contains(&&*field.0));
        if get(&response, "f") == "read" {
            let key = get(&response, "value").get(0).cloned();
            set(&mut invocation, "value", key.map_or(Value::Null, |key| json!([key, null])));
        }
        for (mut event, kind, time) in [(invocation, json!("invoke"), start), (response, outcome, end)] {
            set(&mut event, "type", kind);
            set(&mut event, "time", time);
            log.records.push(event);
        }
    }
}

fn heartbeats(log: &mut Log, random: &mut Random) {
    for at in (0..log.records.len()).rev().step_by(6) {
        let fields = [("process", json!(99)), ("f", json!("heartbeat")), ("load", json!(random.index(1000)))];
        log.records.insert(at + 1, fields.map(|(name, value)| (name.to_owned(), value)).into());
    }
    log.rules.insert(0, r#"{ when = { f = "heartbeat" }, drop = true }"#.into());
}

fn durations(log: &mut Log, random: &mut Random) {
    for record in &mut log.records {
        if remove(record, "end").is_some() {
            set(record, "took", json!(random.index(5)));
        }
    }
    if log.has("took") {
        log.fields.push("duration = \"took\"".into());
        log.entries.push(r#"units = { start = "ms", duration = "ms" }"#.into());
    }
}

fn change_times(log: &mut Log, by: fn(u64) -> Value) {
    for record in &mut log.records {
        for name in ["start", "end", "time"] {
            change(record, name, |time| time.as_u64().map_or(time.clone(), by));
        }
    }
}

fn dates(log: &mut Log, _: &mut Random) {
    if !log.has("took") {
        change_times(log, |time| json!(format!("2026-03-01T10:00:{:02}.{:03}Z", time / 1000, time % 1000)));
    }
}

fn fractions(log: &mut Log, _: &mut Random) {
    change_times(log, |time| json!(1_766_206_800.0 + time as f64 / 997.0));
}

fn unused(log: &mut Log, random: &mut Random) {
    for record in &mut log.records {
        set(record, "host", json!(format!("n{}", random.index(3))));
        set(record, "bytes", json!(700 + random.index(1000)));
    }
}

fn ignored(log: &mut Log, random: &mut Random) {
    for record in &mut log.records {
        set(record, "ver", json!([random.index(1000), 0, 2]));
    }
    log.entries.push("ignore = [\"ver\"]".into());
}

fn own_functions(log: &mut Log, _: &mut Random) {
    for (standard, own) in [("read", "LOOKUP"), ("write", "SAVE")] {
        log.of(standard).for_each(|record| set(record, "f", json!(own)));
        log.entries.push(format!("functions.{own} = \"{standard}\""));
    }
}

fn nested(log: &mut Log, _: &mut Random) {
    log.place("key", "call.item");
    log.place("value", "call.body");
    log.place("process", "origin.id");
}

fn own_names(log: &mut Log, _: &mut Random) {
    for (role, name) in
        [("process", "who"), ("f", "verb"), ("value", "payload"), ("start", "t0"), ("end", "t1")]
    {
        log.place(role, name);
    }
}

fn zeros(log: &mut Log, _: &mut Random) {
    for record in log.of("read") {
        let found = get(record, "value");
        set(record, "ok", json!(!found.is_null()));
        set(record, "result", if found.is_null() { json!(0) } else { found });
        set(record, "value", json!(0));
    }
    for record in log.of("write") {
        set(record, "ok", json!(true));
        set(record, "result", json!(0));
    }
    log.entries.push("zeros = true".into());
}

fn parts(log: &mut Log, _: &mut Random) {
    log.rules.push(r#"{ when = { key = ["k0", "k1"] }, spec = "register" }"#.into());
}

fn instants(log: &mut Log, _: &mut Random) {
    if log.has("end") {
        for record in &mut log.records {
            remove(record, "end");
            let start = remove(record, "start");
            set(record, "at", start.unwrap_or(json!(1)));
        }
        log.fields.push("time = \"at\"".into());
    }
}

fn lists(log: &mut Log, _: &mut Random) {
    let list = |records: &[Fields]| {
        let items = records.iter().map(|record| Value::Object(record.iter().cloned().collect()));
        vec![("region".to_owned(), json!("eu")), ("calls".to_owned(), items.collect())]
    };
    log.records = log.records.chunks(4).map(list).collect();
    log.entries.push("each = \"calls\"".into());
}
