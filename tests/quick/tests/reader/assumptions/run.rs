//! A run of a store with unique values: random operations, and a scene on a key of its own in which a bug may show.

use fastrand::Rng;
use serde_json::{Value, json};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Bug {
    StaleRead,
    LostWrites,
    CorruptRead,
    WrongRefusal,
}

impl Bug {
    pub(super) const ALL: [Self; 4] =
        [Self::StaleRead, Self::LostWrites, Self::CorruptRead, Self::WrongRefusal];
}

/// What a record is in the scene. Disguises aim at these records, as an unlucky recording would.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Part {
    Noise,
    Setting,
    LastWrite,
    LastRead,
}

#[derive(Clone, Debug)]
pub(super) struct Record {
    pub(super) part: Part,
    /// Its standard function, and what its key held before it.
    pub(super) function: &'static str,
    pub(super) before: Value,
    pub(super) fields: Value,
}

impl Record {
    pub(super) fn take(&mut self, name: &str) -> Option<Value> {
        self.fields.as_object_mut().unwrap().remove(name)
    }

    pub(super) fn rename(&mut self, name: &str, to: &str) {
        if let Some(value) = self.take(name) {
            self.fields[to] = value;
        }
    }

    /// Takes out its start and its end.
    pub(super) fn take_interval(&mut self) -> [i64; 2] {
        ["start", "end"].map(|name| self.take(name).unwrap().as_i64().unwrap())
    }
}

pub(super) const SCENE: usize = 2;

/// Times are milliseconds. One operation begins each second.
pub(super) struct Run {
    pub(super) records: Vec<Record>,
    pub(super) bug: Option<Bug>,
    pub(super) states: [Value; 3],
}

impl Run {
    pub(super) fn new(bug: Option<Bug>, rng: &mut Rng) -> Self {
        let mut run = Self { records: Vec::new(), bug, states: Default::default() };
        // Inference on a sample begins at about a hundred records.
        let noise = if rng.u8(..16) == 0 { 200 } else { rng.usize(8..20) };
        for _ in 0..noise {
            run.push(Part::Noise, rng.choice(["write", "read"]).unwrap(), rng.usize(..3), rng.usize(..SCENE));
        }

        run.push(Part::Setting, "write", 0, SCENE);
        let first = run.states[SCENE].clone();
        run.push(Part::Setting, "cas", 1, SCENE);
        let second = run.states[SCENE].clone();
        run.push(Part::LastWrite, "write", 0, SCENE);
        let last = run.states[SCENE].clone();

        run.push(Part::LastRead, "read", 2, SCENE)["value"] = match bug {
            Some(Bug::StaleRead) => second,
            Some(Bug::LostWrites) => Value::Null,
            Some(Bug::CorruptRead) => json!(7_777),
            _ => last.clone(),
        };

        if bug == Some(Bug::WrongRefusal) || rng.bool() {
            let refused = run.push(Part::Setting, "cas", 1, SCENE);
            refused["old"] = if bug == Some(Bug::WrongRefusal) { last } else { first };
            refused["ok"] = json!(false);
        }
        run
    }

    /// Appends an operation that the store performs rightly.
    pub(super) fn push(
        &mut self,
        part: Part,
        function: &'static str,
        process: usize,
        key: usize,
    ) -> &mut Value {
        let start = self.records.last().map_or(5_000, |last| last.fields["start"].as_i64().unwrap() + 1_000);
        let mut fields = json!({ "process": process, "f": function, "key": format!("k{key}"), "start": start, "end": start + 1 });

        let before = self.states[key].clone();
        if function != "read" {
            self.states[key] = json!(start + 17);
        }
        if function == "cas" {
            (fields["old"], fields["new"], fields["ok"]) =
                (before.clone(), self.states[key].clone(), json!(true));
        } else {
            fields["value"] = self.states[key].clone();
        }

        self.records.push(Record { part, function, before, fields });
        &mut self.records.last_mut().unwrap().fields
    }

    pub(super) fn of(&mut self, function: &str) -> impl Iterator<Item = &mut Record> {
        self.records.iter_mut().filter(move |record| record.function == function)
    }

    pub(super) fn drop_some_reads(&mut self, rng: &mut Rng) {
        self.records.retain(|record| record.part != Part::Noise || record.function != "read" || rng.bool());
    }

    pub(super) fn text(&self) -> String {
        self.records.iter().map(|record| record.fields.to_string() + "\n").collect()
    }
}
