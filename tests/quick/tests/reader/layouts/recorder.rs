//! Writes a run in a random layout, together with the plain mapping of that layout.

use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The values of a record by their paths.
type Record = BTreeMap<String, Value>;

/// One entry of a mapping: a line of TOML, or a rule.
#[derive(Clone, Debug)]
pub(super) enum Entry {
    Line(String),
    Rule(String),
}

pub(super) fn toml(entries: &[Entry]) -> String {
    let (mut text, mut rules) = (String::new(), Vec::new());
    for entry in entries {
        match entry {
            Entry::Line(line) => text.extend([line, "\n"]),
            Entry::Rule(rule) => rules.push(rule.as_str()),
        }
    }
    format!("{text}rules = [\n{}]\n", rules.join(",\n"))
}

pub(super) struct Recorder {
    rng: Rng,
    records: Vec<Record>,
    /// The path of each standard field.
    names: BTreeMap<&'static str, &'static str>,
    pub(super) entries: Vec<Entry>,
    pub(super) has_clients: bool,
}

/// Each standard field with other names, of which inference knows the first.
const NAMES: [(&str, [&str; 3]); 9] = [
    ("process", ["client_id", "who", "caller.name"]),
    ("f", ["kind", "verb", "call_of.verb"]),
    ("key", ["input.key", "item", "request.item"]),
    ("value", ["input.value", "body", "request.body"]),
    ("result", ["result.value", "got", "reply.got"]),
    ("old", ["input.expected_value", "was", "request.was"]),
    ("start", ["invoke_ns", "t_a", "span.0th"]),
    ("end", ["return_ns", "t_b", "span.1st"]),
    ("ok", ["swapped", "won", "result.won"]),
];

impl Recorder {
    /// `run` has the native records. With `is_usual`, inference knows most names.
    pub(super) fn new(run: &[Value], overlaps: bool, is_usual: bool, mut rng: Rng) -> Self {
        let names = NAMES
            .map(|(role, names)| {
                (role, if is_usual && role != "ok" { names[0] } else { rng.choice(names).unwrap() })
            })
            .into();
        let records = run.iter().map(|record| serde_json::from_value(record.clone()).unwrap()).collect();
        let has_clients = rng.u8(..6) > 0;
        let mut recorder = Self { rng, records, names, entries: Vec::new(), has_clients };

        if overlaps {
            recorder.line("overlap = true");
        }
        if recorder.rng.u8(..3) == 0 {
            recorder.retries();
        }
        recorder.results();
        recorder.refusals();
        if recorder.rng.bool() {
            recorder.events(overlaps);
        }
        recorder.outcomes();
        recorder.functions(is_usual);
        recorder.rename();

        // Only a function that the record does not have must be given before a rule tests it.
        recorder.rng.shuffle(&mut recorder.entries);
        recorder.entries.sort_by_key(|entry| !matches!(entry, Entry::Rule(rule) if rule.contains("tag =")));
        recorder
    }

    fn line(&mut self, line: impl Into<String>) {
        self.entries.push(Entry::Line(line.into()));
    }

    fn rule(&mut self, when: &str, then: &str) {
        self.entries.push(Entry::Rule(format!("{{ when = {{ {when} }}, {then} }}")));
    }

    /// How a rule names a standard field.
    fn tested(&self, role: &str) -> String {
        format!("{:?}", self.names[role])
    }

    fn replace(&mut self, name: &str, old: &Value, new: Option<(&str, Value)>) {
        let new = new.map(|(name, value)| (name.to_owned(), value));
        for record in self.records.iter_mut().filter(|record| record.get(name) == Some(old)) {
            record.remove(name);
            record.extend(new.clone());
        }
    }

    /// Some updates succeed only at the second attempt.
    fn retries(&mut self) {
        self.line("fields.request = \"ticket\"");
        for (ticket, mut record) in std::mem::take(&mut self.records).into_iter().enumerate() {
            record.insert("ticket".into(), json!(ticket));
            if record["f"] != "read" && record["outcome"] == "ok" && self.rng.bool() {
                let (mut first, start) = (record.clone(), record["start"].as_i64().unwrap());
                first.remove("ok");
                first.extend([
                    ("outcome".into(), json!(self.rng.choice(["info", "fail"]))),
                    ("end".into(), json!(start + 1)),
                ]);
                record.insert("start".into(), json!(start + 2));
                self.records.push(first);
            }
            self.records.push(record);
        }
    }

    fn results(&mut self) {
        match self.rng.u8(..3) {
            0 => {
                self.replace("result", &Value::Null, Some(("result", json!("VOID"))));
                self.rule(&format!("{} = \"VOID\"", self.tested("result")), "result = \"none\"");
            }
            1 => {
                self.replace("result", &Value::Null, None);
                self.line("absent = \"none\"");
            }
            _ => {}
        }
    }

    /// Several rules test the flag of a cas.
    fn refusals(&mut self) {
        let flag = self.tested("ok");
        if self.rng.bool() {
            self.rule(&format!("{flag} = [true, false]"), "result = \"ignored\"");
        }
        if self.rng.bool() {
            self.replace("ok", &json!(false), None);
            self.rule(&format!("{flag} = true"), "ok = true");
            self.rule(&format!("f = \"cas\", {flag} = {{ present = false }}"), "ok = false");
        }
    }

    fn events(&mut self, overlaps: bool) {
        let (name, call, back) = self
            .rng
            .choice([("type", "invoke", "ok"), ("type", "out", "back"), ("step", "ask", "tell")])
            .unwrap();
        if call != "invoke" {
            self.rule(&format!("{name} = {call:?}"), "type = \"invoke\"");
            self.rule(&format!("{name} = {back:?}"), "type = \"ok\"");
        }
        let (abandons, repeats_function) = (self.rng.bool(), self.rng.bool());
        if abandons {
            self.line("abandoned = true");
        }

        for (id, mut invocation) in std::mem::take(&mut self.records).into_iter().enumerate() {
            if overlaps || !self.has_clients {
                invocation.insert("id".into(), json!(id));
            }
            let mut response = invocation.clone();
            for (event, word, time) in [(&mut invocation, call, "start"), (&mut response, back, "end")] {
                event.extend([(name.into(), json!(word)), ("time".into(), event[time].clone())]);
            }
            invocation.retain(|name, _| !["start", "end", "outcome", "ok", "result"].contains(&&**name));
            response.retain(|name, _| {
                !["start", "end", "key", "value", "old"].contains(&&**name)
                    && (repeats_function || name != "f")
            });

            self.records.push(invocation);
            if !abandons || response["outcome"] != "info" {
                self.records.push(response);
            }
        }
        self.records.sort_by_key(|event| event["time"].as_i64());
    }

    fn outcomes(&mut self) {
        match self.rng.u8(..4) {
            0 => {
                for (outcome, word) in [("ok", "FINE"), ("fail", "NOPE"), ("info", "GONE")] {
                    self.replace("outcome", &json!(outcome), Some(("went", json!(word))));
                    self.rule(&format!("went = {word:?}"), &format!("outcome = {outcome:?}"));
                }
                self.rule("went = \"GONE\"", "result = \"ignored\"");
            }
            1 => {
                self.replace("outcome", &json!("ok"), None);
                for (outcome, flag) in [("fail", "bounced"), ("info", "vanished")] {
                    self.replace("outcome", &json!(outcome), Some((flag, json!(true))));
                    self.rule(&format!("{flag} = true"), &format!("outcome = {outcome:?}"));
                }
            }
            2 if self.records[0].contains_key("end") => {
                let never = self.rng.choice([json!("Infinity"), json!("+Inf"), json!(i64::MAX)]).unwrap();
                self.replace("outcome", &json!("info"), Some(("end", never)));
            }
            _ => {}
        }
    }

    fn functions(&mut self, is_usual: bool) {
        let are_tags = !is_usual && self.rng.u8(..4) == 0;
        let are_known = is_usual || self.rng.bool();
        for (function, known, own) in
            [("write", "SET", "STOW"), ("read", "GET", "LOOK"), ("cas", "CAS", "TRADE")]
        {
            let word = if are_known { known } else { own };
            if are_tags {
                self.replace("f", &json!(function), Some(("tag", json!(word))));
                self.rule(&format!("tag = {word:?}"), &format!("f = {function:?}"));
            } else {
                self.replace("f", &json!(function), Some(("f", json!(word))));
                self.line(format!("functions.{word} = {function:?}"));
            }
        }
    }

    fn rename(&mut self) {
        if !self.has_clients {
            self.records.iter_mut().for_each(|record| _ = record.remove("process"));
        }
        for (role, name) in self.names.clone() {
            if self.records.iter().any(|record| record.contains_key(role)) {
                self.line(format!("fields.{role} = {name:?}"));
            }
            for record in &mut self.records {
                if let Some(value) = record.remove(role) {
                    record.insert(name.into(), value);
                }
            }
        }
    }

    pub(super) fn paths(&self) -> BTreeSet<String> {
        self.records.iter().flat_map(Record::keys).cloned().collect()
    }

    pub(super) fn count(&self) -> usize {
        self.records.len()
    }

    /// The file, with one record on each line. This may add an entry.
    pub(super) fn text(&mut self) -> String {
        let objects = Vec::from_iter(self.records.iter().map(object));
        let columns = Vec::from_iter(self.paths());
        let row = |record: &Record| {
            let cell = |name| record.get(name).map(Value::to_string).unwrap_or_default();
            Vec::from_iter(columns.iter().map(cell)).join(";") + "\n"
        };
        let rows = String::from_iter(self.records.iter().map(row));

        match self.rng.u8(..7) {
            0 => format!("[\n{}\n]", objects.join(",\n")),
            1 => format!(
                "{{\"status\":\"failed\",\"id\":7,\n\"run\":{{\"log\":[\n{}\n]}},\"nodes\":[1,2]}}\n",
                objects.join(",\n")
            ),
            2 => {
                self.line("each = \"calls\"");
                format!("{{\n\"calls\":[\n{}\n]}}", objects.join(",\n"))
            }
            3 => format!("{}\n{rows}", columns.join(";")),
            4 => {
                self.line(format!("columns = {columns:?}"));
                rows
            }
            _ => objects.join("\n") + "\n",
        }
    }
}

fn object(record: &Record) -> String {
    let mut object = json!({});
    for (path, value) in record {
        *path.split('.').fold(&mut object, |object, name| &mut object[name]) = value.clone();
    }
    object.to_string().replace("\"Infinity\"", "Infinity")
}
