//! Where and how `tribunal run` recorded a history: the store, the node of each operation, and its commands.
//!
//! The header's field `run` has all of it once. Commands are templates by the name of a function or of a transaction's step, so a
//! line costs nothing more to write or read.
//!
//! | placeholder | stands for |
//! | --- | --- |
//! | `{key}`, `{id}` | the key, and the digits at its end |
//! | `{process}` | the process |
//! | `{value}` | the value that is written; if it is an object, each field has a placeholder of its name |
//! | `{old}`, `{version}` | what a `cas` or a `write-if` expects |
//! | `{steps}`, as a whole command | the commands of a transaction's steps, from the templates `r`, `w` and `append` |
//! | `{{` | `{` |

use super::{Datum, Function, History, MicroOp, OpId, Value};
use std::sync::Arc;

/// The field of `run` that promises a last annotation, which a killed run lacks.
pub const MARKS_END: &str = "marks_end";

/// The fields of `run` that reports show, with their labels.
const FACTS: [(&str, &str); 7] = [
    ("store", "store"),
    ("store_version", "version"),
    ("isolation", "isolation level"),
    ("workload", "workload"),
    ("seed", "seed"),
    ("faults", "faults"),
    ("command", "command"),
];

/// The field `run` of a header.
#[derive(Debug)]
pub(super) struct Provenance {
    run: Datum,
    facts: Vec<(String, String)>,
    /// The same without [`MARKS_END`], if it has that.
    of_parts: Option<Arc<Self>>,
}

impl Provenance {
    pub(super) fn new(run: Datum) -> Self {
        let fact = |&(name, label): &(&str, &str)| Some((label.to_owned(), plain(field(&run, name)?)));
        let facts = FACTS.iter().filter_map(fact).collect();
        let of_parts = match &run {
            Datum::Map(fields) if field(&run, MARKS_END).is_some() => {
                let others = fields.iter().filter(|field| &*field.0 != MARKS_END).cloned().collect();
                Some(Arc::new(Self::new(Datum::Map(others))))
            }
            _ => None,
        };
        Self { run, facts, of_parts }
    }

    /// A part of a history has no annotations, so it must not promise the last one.
    pub(super) fn of_part(self: &Arc<Self>) -> Arc<Self> {
        Arc::clone(self.of_parts.as_ref().unwrap_or(self))
    }

    pub(super) fn is_of_run(&self) -> bool {
        ["workload", "op_timeout"].iter().all(|name| field(&self.run, name).is_some())
    }
}

/// The names and values of placeholders.
type Arguments = Vec<(Box<str>, String)>;

#[doc(hidden)]
impl History {
    /// The field `run` of the header, as it was written.
    pub fn run_header(&self) -> Option<&Datum> {
        self.run.provenance.as_ref().map(|provenance| &provenance.run)
    }

    /// Whether `tribunal run` recorded it. Other recorders may use the field `run` too, such as for a number.
    pub fn is_of_run(&self) -> bool {
        self.run.provenance.as_deref().is_some_and(Provenance::is_of_run)
    }

    /// Labels and values: `store`, `version`, `isolation level`, `workload`, `seed`, `faults` and `command`, as far as they are known.
    pub fn provenance(&self) -> &[(String, String)] {
        self.run.provenance.as_ref().filter(|_| self.is_of_run()).map_or(&[], |provenance| &provenance.facts)
    }

    /// The node that served an operation of a run. Its line names it as its replica, unless the run had only one.
    pub fn node(&self, op: OpId) -> Option<&str> {
        let nodes = items(field(self.run_header()?, "nodes")?);
        let node = match (self.replica(op), nodes) {
            (Some(replica), _) => {
                let name = self.names.values.get(self.replica_name(replica))?;
                nodes.iter().find(|&node| *node == name)?
            }
            (None, [only]) => only,
            (None, _) => return None,
        };
        text(node)
    }

    /// The SQL statements or commands of an operation, in order. One that failed may have ended before the last of them. Empty if
    /// they are not known.
    pub fn commands(&self, op: OpId) -> Vec<String> {
        let Some(templates) = self.run_header().and_then(|run| field(run, "commands")) else {
            return Vec::new();
        };
        let templates_of = |name: &str| field(templates, name).into_iter().flat_map(items).filter_map(text);
        let (name, own) = self.invocation(op);

        let mut commands = Vec::new();
        for template in templates_of(&name) {
            if template != "{steps}" {
                commands.push(fill(template, &own));
                continue;
            }
            for step in self.micros(op) {
                let name = match step.function {
                    Function::Read => "r",
                    Function::Write => "w",
                    other => other.name(),
                };
                let arguments = arguments(self.object_name(step), self.names.values.get(step.value));
                commands.extend(templates_of(name).map(|template| fill(template, &arguments)));
            }
        }
        commands
    }

    /// The name of an operation's templates, and the values of their placeholders.
    fn invocation(&self, op: OpId) -> (String, Arguments) {
        let function = self.function(op);
        let datum =
            |index: usize| self.micros(op).nth(index).and_then(|micro| self.names.values.get(micro.value));
        let object = self.micros(op).next().and_then(|micro| self.object_name(micro));

        let (name, key, value, expected) = match (function, datum(2)) {
            (Function::Call, Some(Datum::List(pair))) => {
                (datum(0), datum(1), pair.first().cloned(), pair.get(1).map(|tag| ("version", tag.clone())))
            }
            (Function::Call, value) => (datum(0), datum(1), value, None),
            (Function::Cas, _) => (None, object, datum(1), datum(0).map(|old| ("old", old))),
            (Function::Write, _) if self.micro(op).value == Value::NULL => {
                (Some(Datum::text("delete")), object, None, None)
            }
            _ => (None, object, datum(0), None),
        };

        let mut arguments = arguments(key, value);
        arguments.push((
            "process".into(),
            self.names.values.plain(self.process_name(self.process(op))).into_owned(),
        ));
        arguments.extend(expected.map(|(name, expected)| (name.into(), plain(&expected))));
        (name.map_or_else(|| function.name().to_owned(), |name| plain(&name)), arguments)
    }

    fn object_name(&self, micro: MicroOp) -> Option<Datum> {
        let name = micro.key().map(|key| self.key_name(key));
        self.names.values.get(name.or_else(|| micro.lock().map(|lock| self.lock_name(lock)))?)
    }
}

fn arguments(key: Option<Datum>, value: Option<Datum>) -> Arguments {
    let mut arguments = Arguments::new();
    if let Some(key) = key.map(|key| plain(&key)) {
        let digits = key.trim_end_matches(|c: char| c.is_ascii_digit()).len();
        arguments.extend([("id".into(), key[digits..].to_owned()), ("key".into(), key)]);
    }

    match value {
        Some(Datum::Map(fields)) => {
            arguments.extend(fields.into_iter().map(|(name, value)| (name, plain(&value))));
        }
        value => arguments.extend(value.map(|value| ("value".into(), plain(&value)))),
    }
    arguments
}

/// Replaces the placeholders in one pass, so that no value is taken for one. Unknown ones stay.
fn fill(mut template: &str, arguments: &Arguments) -> String {
    let mut filled = String::new();
    while let Some((before, after)) = template.split_once('{') {
        let named = |(name, value): &(Box<str>, String)| {
            Some((after.strip_prefix(&**name)?.strip_prefix('}')?, value.clone()))
        };
        let brace = || (after.strip_prefix('{').unwrap_or(after), "{".to_owned());
        let (rest, value) = arguments.iter().find_map(named).unwrap_or_else(brace);

        filled.extend([before, &value]);
        template = rest;
    }
    filled + template
}

fn field<'a>(object: &'a Datum, name: &str) -> Option<&'a Datum> {
    let Datum::Map(fields) = object else { return None };
    fields.iter().find(|field| *field.0 == *name).map(|field| &field.1)
}

fn items(list: &Datum) -> &[Datum] {
    if let Datum::List(items) = list { items } else { &[] }
}

fn text(datum: &Datum) -> Option<&str> {
    if let Datum::Text(text) = datum { Some(text) } else { None }
}

fn plain(datum: &Datum) -> String {
    match datum {
        Datum::Text(text) => text.to_string(),
        Datum::List(items) => items.iter().map(plain).collect::<Vec<_>>().join(", "),
        other => other.to_string(),
    }
}
