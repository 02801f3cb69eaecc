//! Fields whose values contradict their names. The values decide.
//!
//! | field | is | if |
//! | --- | --- | --- |
//! | `result` | a status | reads and updates alike say success in it |
//! | `input`, `args` | the key and the value | updates have an object of both in it, and reads one of the key alone |
//! | `type`, `phase` | a label | whole operations have it, and no value is the type of an event |
//! | `event` | the type of an event | its values are |
//! | a remark such as `addr` | the key | nothing else is, and reads return what was written under theirs |

use super::written::passed_by;
use crate::assumption::{Assumption, AssumptionKind};
use crate::language::risk::Risk;
use crate::ledger::{is_blank_error, says_done};
use crate::mapping::{Hint, Mapping, is_within};
use crate::names::{self, Member};
use crate::usage::zeros::reads;
use crate::usage::{Field, Record};
use crate::words::answers::{status, tells};
use crate::words::fields::{Word, word};
use crate::words::may_be_key;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::Datum;

/// Takes the meaning of their names from the fields that cannot have it. Returns whether that rests on what a
/// [sample](super::sample) does not have: the order of each client's records, or the data inside objects.
pub(in crate::language::usage) fn release_labels(rows: &mut [Record], given: &Mapping) -> bool {
    let is_type = |value: &Datum| matches!(value, Datum::Text(word) if names::event_type(word).is_some());
    let mut types = rows.iter().filter_map(|row| row.field(Member::Type));
    let may_be_labels = types.all(|field| !field.is_placed && !is_type(&field.value));

    let has_whole_operations = may_be_labels && has_whole_record_of_each_type(rows);
    let has_stages = may_be_labels
        && !has_whole_operations
        && given.rules.iter().all(|rule| rule.then.event.is_none())
        && are_stages(rows);
    let are_labels = has_whole_operations || has_stages;
    let rests_on_order =
        has_stages && rows.iter().any(|row| row.get(Member::Type) != rows[0].get(Member::Type));
    let rests_on_data =
        are_labels && rows.iter().any(|row| matches!(row.get(Member::Type), Some(Datum::Map(_))));

    for row in rows {
        if are_labels {
            row.release(Member::Type);
        }
        if row.get(Member::Event).is_some_and(is_type) {
            row.release(Member::Event);
        }
    }
    rests_on_order || rests_on_data
}

/// Whether no value of the field for types can mark invocations. One record shows that, because others may take no time.
fn has_whole_record_of_each_type(rows: &[Record]) -> bool {
    let mut has_whole: FxHashMap<&Datum, bool> = FxHashMap::default();
    for row in rows {
        if let Some(label) = row.get(Member::Type) {
            let has = has_whole.entry(label).or_default();
            *has = *has || is_whole(row);
        }
    }
    has_whole.values().all(|&has| has)
}

/// Whether a record has a start or a duration, as no invocation does.
fn is_whole(row: &Record) -> bool {
    let mut durations = row.fields.iter().filter(|field| word(&field.name) == Some(Word::Lasts));
    row.get(Member::Start).is_some() || durations.any(|field| !is_blank_error(&field.value))
}

/// Whether the field for types cannot tell invocations from responses: no client returns to an earlier value
/// of it, and each value that reads have stands beside some result.
fn are_stages(rows: &[Record]) -> bool {
    let mut current = FxHashMap::default();
    let mut seen = FxHashSet::default();
    let mut has_results: FxHashMap<&Datum, bool> = FxHashMap::default();

    for row in rows {
        let (Some(stage), Some(_)) = (row.get(Member::Type), row.function()) else { return false };
        let client = row.get(Member::Process);
        if current.insert(client, stage) != Some(stage) && !seen.insert((client, stage)) {
            return false;
        }
        if reads(row) {
            *has_results.entry(stage).or_default() |= crate::usage::errors::has_result(row);
        }
    }
    seen.len() < rows.len() && !has_results.is_empty() && has_results.values().all(|&has| has)
}

/// Takes the field for the value as an object of arguments, if it is one.
pub(in crate::language::usage) fn arguments_in_value(rows: &[Record], known: &Mapping) -> Option<Assumption> {
    // The user's mapping may have taken another argument out of it, or one of these two.
    let is_object = |field: &&Field| {
        let is_opened = field.is_placed && field.member.is_none();
        matches!(field.value, Datum::Map(_))
            && if is_opened {
                Member::called(&field.name) == Some(Member::Value)
            } else {
                !field.is_placed && field.member == Some(Member::Value)
            }
    };
    let updates = || rows.iter().filter(|row| row.function().is_some() && !reads(row));
    let name = &updates().find_map(|row| row.fields.iter().find(is_object))?.name;

    let inner = || {
        updates()
            .filter_map(|row| if let Datum::Map(members) = row.named(name)? { Some(members) } else { None })
            .flatten()
            .map(|(name, _)| &**name)
    };
    let is_given = |member| {
        known
            .places()
            .any(|place| place.member == Some(member) && place.paths.iter().any(|path| is_within(path, name)))
    };
    let key = inner()
        .find(|name| Member::called(name) == Some(Member::Key) || may_be_key(name))
        .filter(|_| !is_given(Member::Key));
    let value =
        inner().find(|name| Member::called(name) == Some(Member::Value)).filter(|_| !is_given(Member::Value));

    // A stored document would come back whole.
    let is_key_alone = |asked: &Datum| matches!(asked, Datum::Map(members) if members.len() == 1 && Some(&*members[0].0) == key);
    let mut asked = rows.iter().filter(|row| reads(row)).filter_map(|row| row.named(name)).peekable();
    let has_key = is_given(Member::Key)
        || asked.peek().is_some() && rows.iter().all(|row| row.get(Member::Key).is_none());
    let has_value = is_given(Member::Value) || value.is_some() && known.paths(Member::Value).is_empty();
    (has_key && has_value && asked.all(is_key_alone) && key.or(value).is_some()).then_some(())?;

    let note = format!("{} was read as the key and the value", Datum::text(name));
    let mut mapping = Mapping::default();
    for (member, inner) in [(Member::Key, key), (Member::Value, value)] {
        inner.into_iter().for_each(|inner| mapping.add_field(member.name(), &format!("{}.{inner}", &**name)));
    }

    let mut names = rows.iter().flat_map(Record::fields).map(|field| field.1);
    if value.is_some()
        && let Some(other) =
            names.find(|&other| other != &**name && Member::called(other) == Some(Member::Value))
    {
        mapping.add_field(Member::Value.name(), other);
    }
    Some(Assumption::new(AssumptionKind::Layout, mapping).noted(note))
}

/// Keeps an object as the result, if the mapping takes only a flag or the like out of it.
pub(in crate::language::usage) fn rest_of_result(rows: &[Record], known: &Mapping) -> Option<Assumption> {
    let is_opened = |field: &&Field| {
        field.is_placed && field.member.is_none() && Member::called(&field.name) == Some(Member::Result)
    };
    // A response may leave its function to its invocation.
    let mut lacking = rows
        .iter()
        .filter(|row| (reads(row) || row.function().is_none()) && row.get(Member::Value).is_none());
    let name = &lacking.find_map(|row| row.fields.iter().find(is_opened))?.name;

    let is_given = known.places().any(|place| {
        place.member == Some(Member::Result)
            || place.member == Some(Member::Value) && place.paths.iter().any(|path| is_within(path, name))
    });
    if is_given || known.ignores(name) {
        return None;
    }
    Some(Assumption::new(AssumptionKind::Layout, Hint::field("", Member::Result.name(), name).mapping))
}

/// Takes the field for results as the status, if it is one.
pub(in crate::language::usage) fn status_in_result(
    rows: &[Record],
    known: &Mapping,
    initial: &[Datum],
) -> Option<Assumption> {
    let results = || rows.iter().filter_map(|row| Some((row, row.field(Member::Result)?)));
    let is_success =
        |value: &Datum| ![Datum::Null, Datum::text("")].contains(value) && says_done("status", value);
    results().all(|(_, field)| !field.is_placed && is_status(&field.value)).then_some(())?;

    let is_update = |row: &Record| row.verb().is_some() && !reads(row);
    let (_, Field { name, value: success, .. }) =
        results().find(|(row, field)| is_update(row) && is_success(&field.value))?;
    let is_result_by_rule = known.rules.iter().any(|rule| {
        rule.when.iter().any(|(path, _)| {
            if **path == **name { rule.then.keeps_result() } else { **path == *Member::Result.name() }
        })
    });
    if is_result_by_rule {
        return None;
    }

    // A number or a boolean may well be what was read, unless that is in another field.
    let is_on_reads = results().any(|(row, field)| {
        let has_value = row.get(Member::Value).is_some();
        field.value == *success
            && if matches!(success, Datum::Text(_)) {
                reads(row) || !is_update(row) && has_value
            } else {
                reads(row) && row.some(Member::Value).is_some()
            }
    });

    let member = if *success == Datum::Bool(true) { Member::Ok } else { Member::Outcome };
    let is_free = |row: &Record| {
        let has_value =
            row.get(Member::Value) == Some(success) || passed_by(row).any(|value| value == success);
        row.get(member).is_none() && !has_value
    };
    (is_on_reads && rows.iter().all(is_free) && !initial.contains(success)).then_some(())?;

    let note = format!(
        "{} was read as the status, because reads and updates alike have {success} in it",
        Datum::text(name)
    );
    let mut mapping = Mapping::default();
    mapping.add_field(member.name(), name);

    // Another name for results had to give way to this one.
    let other = rows
        .iter()
        .flat_map(Record::open_fields)
        .find(|field| Member::called(&field.name) == Some(Member::Result));
    if let Some(field) = other {
        mapping.add_field(Member::Result.name(), &field.name);
    }
    Some(Assumption::new(AssumptionKind::FieldName, mapping).noted(note))
}

fn is_status(value: &Datum) -> bool {
    match value {
        Datum::Null | Datum::Bool(_) => true,
        Datum::Int(code) => status(*code).is_some(),
        Datum::Text(word) => names::outcome(word).is_some() || tells(word).is_some(),
        _ => false,
    }
}

/// Takes a remark as the key, if operations have none.
pub(in crate::language::usage) fn remark_as_key(rows: &[Record]) -> Option<Assumption> {
    let operations = || rows.iter().filter(|row| row.function().is_some());
    let name = &*operations().next()?.open_fields().find(|field| may_be_key(&field.name))?.name;

    // The address of a server has a dot or a port, and Jepsen's keys are in pairs.
    let is_object = |row: &Record| {
        row.get(Member::Key).or(row.get(Member::Lock)).is_none()
            && !(row.event().is_some()
                && reads(row)
                && matches!(row.get(Member::Value), Some(Datum::List(_))))
            && match row.named(name) {
                Some(Datum::Text(address)) => !address.contains(['.', ':']),
                address => address.is_some() || matches!(row.event(), Some(Some(_))),
            }
    };
    operations().all(is_object).then_some(())?;

    // The address that each client always uses is its own, or its server's.
    let addressed = || operations().filter_map(|row| Some((row, row.named(name)?)));
    let mut homes = FxHashMap::default();
    addressed()
        .any(|(row, address)| *homes.entry(row.get(Member::Process)).or_insert(address) != address)
        .then_some(())?;

    let values = |of_reads: bool| {
        let rows = addressed().filter(move |(row, _)| reads(row) == of_reads);
        rows.filter_map(move |(row, address)| {
            Some((row.some(Member::Value).or(row.some(Member::Result).filter(|_| of_reads))?, address))
        })
    };
    let written: FxHashSet<_> = values(false).collect();
    let anywhere: FxHashSet<_> = written.iter().map(|write| write.0).collect();
    // Memory begins as zeros.
    let is_own = |read: (&Datum, &Datum)| {
        written.contains(&read) || !anywhere.contains(read.0) || *read.0 == Datum::Int(0)
    };
    values(true).all(is_own).then_some(())?;

    let quoted = Datum::text(name);
    let note = format!(
        "{quoted} was read as the key, because nothing else is one, unless [read] has ignore = [{quoted}]"
    );
    let taken = Hint::field("it is the key", Member::Key.name(), name);
    let assumption =
        Assumption::about(AssumptionKind::KeyPart, quoted.to_string(), operations().next()?.line, taken);
    Some(assumption.or(Hint::ignore("it does not matter", [name]), Risk::Both).noted(note))
}
