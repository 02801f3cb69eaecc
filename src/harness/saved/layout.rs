//! How the calls of a built-in spec are written, so that the program reads them as that data type.
//!
//! The header names the type, and says with `typed` that the lines have its own functions and results. The
//! program then infers nothing. Files of earlier releases, and those of other specs, have the calls as serde
//! gives them.

use crate::harness::line::Json;
use serde_json::{Map, Value, json};
use tribunal_checker::engine::Call;
use tribunal_checker::history::Outcome;
use tribunal_checker::spec::{BuiltInType, SpecKind};

/// The field of a header that says so.
pub(in crate::harness) const TYPED: &str = "typed";

/// The form of the lines of one file.
#[derive(Clone, Copy, Default, Debug)]
pub(in crate::harness) struct Layout(Option<BuiltInType>);

/// An operation or a result in the form of its layout.
pub(in crate::harness) struct LaidOut<'a> {
    layout: Layout,
    json: &'a dyn Json,
    is_result: bool,
    rank: Option<i64>,
}

impl Layout {
    pub(in crate::harness) fn new(of: Option<BuiltInType>) -> Self {
        Self(of)
    }

    /// For a writer that cannot compare the values of all calls.
    pub(in crate::harness) fn without_ranks(self) -> Self {
        match self.0 {
            Some(BuiltInType::RankedQueue) => Self(Some(BuiltInType::Other("priority-queue"))),
            _ => self,
        }
    }

    /// For a file of these calls. It has no data type if the program would misread one of their results.
    pub(super) fn of_calls(self, calls: &[Call<&dyn Json, &dyn Json>]) -> Self {
        if self.0.is_none() {
            return self;
        }
        let mut successes = calls.iter().filter(|call| call.outcome == Outcome::Ok);
        if successes.all(|call| self.has_line_for(call)) {
            self
        } else {
            Self(Some(BuiltInType::Other("custom")))
        }
    }

    fn has_line_for(self, call: &Call<&dyn Json, &dyn Json>) -> bool {
        use BuiltInType::{Lock, PriorityQueue, Queue, RankedQueue, Registers, Stack};

        let Some(ret) = call.ret else {
            // The program would take such a cas for a match.
            return self.0 != Some(Lock);
        };
        // An error is reported when the line is written.
        let (Ok(op), Ok(ret)) = (call.op.json(), ret.json()) else { return true };
        match self.0 {
            Some(Queue | Stack | PriorityQueue | RankedQueue) => op.get("value").is_none() || ret.is_null(),
            Some(Registers) if op.get("lock").is_some() => ret.get("value").is_none(),
            Some(Registers) => {
                ret.get("value").is_some() == (op["f"] == "read")
                    && ret.get("ok").is_some() == (op["f"] == "cas")
            }
            _ => true,
        }
    }

    /// The layout of a file with this header, for a spec that would write this one.
    pub(super) fn of_file(self, header: &Map<String, Value>) -> Self {
        let is_same = header.get("spec").and_then(Value::as_str) == self.spec().map(SpecKind::name);
        if header.contains_key(TYPED) && is_same { self } else { Self::default() }
    }

    /// The program's data type.
    pub(super) fn spec(self) -> Option<SpecKind> {
        Some(match self.0? {
            BuiltInType::Registers | BuiltInType::Lock => SpecKind::Register,
            BuiltInType::Transactions => SpecKind::MultiRegister,
            BuiltInType::Queue => SpecKind::Queue,
            BuiltInType::Stack => SpecKind::Stack,
            BuiltInType::PriorityQueue | BuiltInType::RankedQueue => SpecKind::PriorityQueue,
            BuiltInType::Set => SpecKind::Set,
            BuiltInType::Map => SpecKind::Map,
            BuiltInType::Counter => SpecKind::Counter,
            BuiltInType::Other(_) => SpecKind::Custom,
        })
    }

    /// Whether a result is a value of the user's, which stays in one field even if it is an object.
    pub(super) fn has_whole_results(self) -> bool {
        use BuiltInType::{Map, PriorityQueue, Queue, RankedQueue, Stack};
        matches!(self.0, Some(Queue | Stack | PriorityQueue | RankedQueue | Map))
    }

    /// `rank` is that of the call's value among all values of a priority queue.
    pub(in crate::harness) fn operation(self, json: &dyn Json, rank: Option<i64>) -> LaidOut<'_> {
        LaidOut { layout: self, json, is_result: false, rank }
    }

    pub(in crate::harness) fn result(self, json: &dyn Json, rank: Option<i64>) -> LaidOut<'_> {
        LaidOut { is_result: true, ..self.operation(json, rank) }
    }

    /// Gives a line the functions and the values that serde reads.
    pub(super) fn restore(self, line: &mut Map<String, Value>) {
        match self.0 {
            Some(BuiltInType::Lock) => {
                if let Some(holders) = line.remove("value") {
                    let is_unlock = holders[1].is_null();
                    line.insert("f".into(), if is_unlock { "unlock" } else { "try-lock" }.into());
                    line.insert("owner".into(), holders[usize::from(!is_unlock)].clone());
                }
                rename_answer(line);
            }
            Some(BuiltInType::Set) => rename_answer(line),
            Some(BuiltInType::RankedQueue) => {
                if let Some(ranked) = line.get_mut("value") {
                    *ranked = ranked[1].clone();
                }
            }
            _ => {}
        }
    }
}

fn rename_answer(line: &mut Map<String, Value>) {
    if let Some(answer) = line.remove("ok") {
        line.insert("ret".into(), answer);
    }
}

impl LaidOut<'_> {
    fn operation(&self, mut op: Value) -> Value {
        match (self.layout.0, self.rank) {
            // The holder is a register. The program's mutex is held by a process, and not by an owner.
            (Some(BuiltInType::Lock), _) if op["f"] == "unlock" => {
                json!({"f": "cas", "value": [op["owner"], null]})
            }
            (Some(BuiltInType::Lock), _) => json!({"f": "cas", "value": [null, op["owner"]]}),
            (Some(BuiltInType::RankedQueue), Some(rank)) => {
                if let Some(value) = op.get_mut("value") {
                    *value = json!([rank, value]);
                }
                op
            }
            _ => op,
        }
    }

    /// The fields of an object stand on the line.
    fn result(&self, ret: Value) -> Value {
        match (self.layout.0, self.rank) {
            (Some(BuiltInType::Lock | BuiltInType::Set), _) => json!({"ok": ret}),
            (Some(BuiltInType::Counter), _) if ret.is_null() => json!({}),
            (Some(BuiltInType::RankedQueue), Some(rank)) if !ret.is_null() => json!([rank, ret]),
            _ if ret.is_object() && self.layout.has_whole_results() => json!({"result": ret}),
            _ => ret,
        }
    }
}

impl Json for LaidOut<'_> {
    fn json(&self) -> serde_json::Result<Value> {
        let json = self.json.json()?;
        Ok(if self.is_result { self.result(json) } else { self.operation(json) })
    }

    fn is_native(&self) -> bool {
        self.layout.0 == Some(BuiltInType::Registers)
    }
}
