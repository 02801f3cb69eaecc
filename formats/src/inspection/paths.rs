//! Proposes the paths of standard fields that are inside objects.

use super::Inspection;
use crate::format::Format;
use crate::mapping::{ERROR, Effect, Mapping, Meaning, Rule, Test, is_within, last_part};
use crate::names::{Member, is_remark, returns_value};
use crate::survey::{Shape, Status, Term};
use crate::words::{self, says_done_by_name, says_found_by_name};
use crate::write::write;
use rustc_hash::FxHashSet;
use std::collections::BTreeMap;
use tribunal_history::history::{Datum, Function, History, Value};

impl Inspection {
    /// The mappings that add such paths to the `given` one, the plainest first.
    pub(crate) fn by_paths(&self, given: &Mapping) -> Vec<Mapping> {
        let mut mapping = given.clone();
        for (role, paths) in self.nested_fields().into_iter().filter(|(role, _)| !given.has_role(role)) {
            // A record has one flag, but its name may depend on the function.
            if paths.len() == 1 || role == Member::Ok.name() && self.recording.history.is_ok() {
                paths.iter().for_each(|path| mapping.add_field(role, path));
            }
        }
        let is_inferred = |path| self.mapping.iter().flat_map(Mapping::all_paths).any(|known| known == path);
        if mapping.all_paths().all(is_inferred) {
            return Vec::new();
        }

        let nested = self.fields.iter().filter(|field| field.name.contains('.') && !given.tests(&field.name));
        for flag in nested.filter(|field| says_found_by_name(last_part(&field.name))) {
            mapping.rules.extend(flag.words.iter().filter_map(|word| rule_of_presence(&flag.name, word)));
        }

        // Inference takes an empty object for nothing, and a path finds no result in it.
        let with_nothing = Mapping { absent_is_none: given.absent_is_none.or(Some(true)), ..mapping.clone() };
        vec![mapping, with_nothing]
    }

    /// Whether the reading by paths may be drafted in place of this one.
    pub(crate) fn agrees_with(&self, by_paths: &Self) -> bool {
        match (&self.recording.history, &by_paths.recording.history) {
            // Inference has taken the object around a result for the result.
            (Ok(own), Ok(other)) if !reads_a_written_value(own) && reads_a_written_value(other) => true,
            (Ok(_), Ok(_)) => self.content().is_some_and(|own| Some(own) == by_paths.content()),
            (Ok(_), Err(_)) => false,
            (Err(_), _) => by_paths.mapping.is_some(),
        }
    }

    fn content(&self) -> Option<Vec<u8>> {
        let mut text = Vec::new();
        write(self.recording.history.as_ref().ok()?, Format::Native, &mut text).ok()?;
        Some(text)
    }

    /// The nested fields that have a name of a standard one, by its role.
    pub(super) fn nested_fields(&self) -> BTreeMap<&'static str, Vec<&str>> {
        let objects = Vec::from_iter(self.fields.iter().filter_map(|field| field.name.rsplit_once('.')));
        let is_leaf = |field: &&Term| objects.iter().all(|(object, _)| *object != field.name);
        let leaves = Vec::from_iter(self.fields.iter().take(super::FIELDS).filter(is_leaf));

        let function = leaves.iter().find(|field| field.is(Member::F));
        let function = function.or_else(|| leaves.iter().find(|field| role(field) == Some(Member::F.name())));
        let role = |field: &Term| match role(field)? {
            role if role == Member::Value.name() && self.is_only_in_reads(field, function.copied()) => {
                Some(Member::Result.name())
            }
            role => Some(role),
        };

        let mut by_role: BTreeMap<_, Vec<&str>> = BTreeMap::new();
        for field in leaves.iter().filter(|field| field.status != Status::Ignored) {
            let Some(role) = role(field).filter(|_| field.standard_name().is_none()) else { continue };
            let is_taken = |other: &&Term| match role {
                ERROR => words::is_error(&other.name),
                _ => {
                    other.standard_name() == Some(role)
                        || Member::called(&other.name).map(Member::name) == Some(role)
                }
            };
            if !leaves.iter().any(is_taken) {
                by_role.entry(role).or_default().push(&field.name);
            }
        }

        // An object such as `client: {id}` or `status: {code, message}` stands for one of its fields.
        for member in
            [Member::Process, Member::Outcome].into_iter().filter(|_| self.recording.history.is_err())
        {
            let Some(object) = self.fields.iter().find(|field| field.is(member)) else { continue };
            let inside = leaves.iter().filter(|leaf| {
                leaf.name != object.name
                    && is_within(&leaf.name, &object.name)
                    && !is_remark(last_part(&leaf.name))
            });
            inside.for_each(|leaf| by_role.entry(member.name()).or_default().push(&leaf.name));
        }

        // Inference finds the key and the value of an object only together.
        for field in leaves.iter().filter(|field| field.name.contains('.')) {
            if let Some(member) = [Member::Key, Member::Value].into_iter().find(|&member| field.is(member)) {
                by_role.entry(member.name()).or_default().push(&field.name);
            }
        }
        by_role
    }

    /// Whether all records with this field return a value. It then holds their result, whatever its object
    /// is called. `function` is the field that names the function.
    fn is_only_in_reads(&self, field: &Term, function: Option<&Term>) -> bool {
        let Some(function) = function else { return false };
        let is_read = |shape: &Shape| {
            let Some(Datum::Text(name)) = value_at(shape, function) else { return false };
            let mapped = self.functions.iter().find(|known| known.name == **name);
            returns_value(mapped.and_then(Term::standard_name).unwrap_or(name))
        };

        let mut holders = self.shapes.iter().filter(|shape| value_at(shape, field).is_some()).peekable();
        holders.peek().is_some() && holders.all(is_read)
    }
}

fn reads_a_written_value(history: &History) -> bool {
    let values_of = |functions: &'static [Function]| {
        let ops = history.ops().filter(move |&op| functions.contains(&history.function(op)));
        let values = ops.filter_map(|op| Some(history.micros(op).last()?.value));
        values.filter(|&value| value != Value::ABSENT && value != Value::NULL)
    };
    let written: FxHashSet<Value> = values_of(&[Function::Write, Function::Put]).collect();
    values_of(&[Function::Read]).any(|value| written.contains(&value))
}

fn value_at<'s>(shape: &'s Shape, field: &Term) -> Option<&'s Datum> {
    shape.example.iter().find(|(path, _)| *path == field.name).map(|(_, value)| value)
}

/// The rule for reads that say with this flag whether something was there.
fn rule_of_presence(path: &str, flag: &Datum) -> Option<Rule> {
    let &Datum::Bool(is_there) = flag else { return None };
    let when = vec![
        (Member::F.name().into(), Test::is(Datum::text(Function::Read.name()))),
        (path.into(), Test::is(flag.clone())),
    ];
    let result = Some(if is_there { Meaning::Value } else { Meaning::None });
    Some(Rule { when, then: Effect { result, ..Effect::default() } })
}

fn role(field: &Term) -> Option<&'static str> {
    use Member::{End, F, Key, New, Old, Outcome, Process, Start, Value};
    let (object, name) = field.name.rsplit_once('.')?;
    let is_in_result = object.split('.').any(|name| Member::called(name) == Some(Member::Result));

    let member = match Member::called(name) {
        _ if words::is_error(name) => return Some(ERROR),
        _ if field.status == Status::Error => return None,
        None if says_done_by_name(name) => Member::Ok,
        Some(Value) if is_in_result => Member::Result,
        Some(member @ (Member::Ok | Member::Result | Outcome)) => member,
        Some(member @ (Process | F | Key | Value | Old | New | Start | End)) if !is_in_result => member,
        _ => return None,
    };
    Some(member.name())
}
