//! Applies a mapping to one record: its fields, then its function, then the rules.

mod conditions;

pub(super) use conditions::Recorded;

use super::field::Name;
use super::{Field, Record};
use crate::identifiers::name_of_client;
use crate::ledger::says_done;
use crate::mapping::{DURATION, Effect, Mapping, Meaning, Place, Rule, is_below, is_within};
use crate::names::{self, Member, Verb};
use crate::words::fields::{Word, word};
use conditions::{Tested, tested};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::{Answer, answers};

/// Applies all entries that need no other record.
pub(super) fn whole(row: &mut Record, mapping: &Mapping) {
    let mut recorded = Recorded::of(row, mapping);
    names(row, mapping, &mut recorded);
    rules(row, mapping, recorded);
}

/// Applies the `fields` and `functions` of the user's mapping, and keeps what its rules need.
pub(super) fn names<'m>(row: &mut Record, mapping: &'m Mapping, recorded: &mut Recorded<'m>) {
    fields(row, mapping);
    function(row, mapping);
    recorded.add_roles(row, mapping);
}

/// Gives fields their standard meaning, and drops the ignored ones that no rule looks at.
pub(super) fn fields(row: &mut Record, mapping: &Mapping) {
    place_all(row, &mapping.fields);
    ignore(row, mapping.ignore.iter().filter(|path| !is_for_rules(path, mapping)));
}

fn is_for_rules(path: &str, mapping: &Mapping) -> bool {
    mapping.paths_of_rules().any(|named| is_within(named, path))
}

fn place_all(row: &mut Record, places: &[Place]) {
    for place in places.iter().filter(|place| place.is_combined) {
        if let Some(member) = place.member {
            combine(row, member, &place.paths, places);
        }
    }

    // A lock takes its parts first, because a key may share them.
    let is_lock = |place: &&Place| place.member == Some(Member::Lock);
    for place in places.iter().filter(is_lock).chain(places.iter().filter(|place| !is_lock(place))) {
        match place.member {
            Some(member @ (Member::Key | Member::Lock)) if place.paths.len() > 1 => {
                compose(row, member, &place.paths);
            }
            _ if place.is_combined => {}
            _ => _ = place.paths.iter().any(|path| assign(row, place, path)),
        }
    }
}

/// The places of a mapping at which a record has something, one bit each.
pub(crate) fn found_places(row: &Record, mapping: &Mapping) -> u64 {
    let is_standard = |path: &str| Member::from_name(path).is_some_and(|member| row.get(member).is_some());
    let is_found = |place: &Place| place.paths.iter().any(|path| has(row, path) || is_standard(path));
    (0..u64::BITS).zip(mapping.places()).map(|(bit, place)| u64::from(is_found(place)) << bit).sum()
}

/// A note for each standard field that the mapping places where no record has anything, as a misspelled name does.
pub(crate) fn unmatched(found: u64, mapping: &Mapping) -> Vec<String> {
    let places = (0..u64::BITS).zip(mapping.places()).filter(|(bit, _)| found >> bit & 1 == 0);

    let note = |place: &Place| {
        format!("no record has {}, where the mapping has the {}", Datum::text(&place.paths[0]), place.role)
    };
    places.map(|(_, place)| note(place)).collect()
}

pub(super) fn has(row: &Record, path: &str) -> bool {
    locate(row, path).is_some_and(|(at, rest)| inside(&row.fields[at].value, rest).is_some())
}

/// Gives the function its standard name, unless it was renamed before.
pub(super) fn function(row: &mut Record, mapping: &Mapping) {
    let meant = match row.get(Member::F) {
        _ if row.called.is_some() || mapping.functions.is_empty() => None,
        Some(Datum::Text(name)) => mapping.functions.get(name),
        code => code.and_then(|code| mapping.functions.get(&*code.to_string())),
    };
    meant.into_iter().for_each(|meant| row.rename(meant));
}

/// Applies the rules that match, and drops the ignored fields that they have looked at.
pub(super) fn rules<'m>(row: &mut Record, mapping: &'m Mapping, mut recorded: Recorded<'m>) {
    // Results are not for invocations, wherever the rule stands that makes this record one.
    let typing =
        mapping.rules.iter().find(|rule| rule.then.event.is_some() && recorded.matches(row, rule, mapping));
    let is_invocation = typing.is_some_and(|rule| rule.then.event == Some("invoke"));

    for rule in &mapping.rules {
        if !recorded.matches(row, rule, mapping) {
            continue;
        }

        // An earlier rule may have used up a field that this one gives a role.
        for path in rule.then.fields.iter().flat_map(|place| &place.paths) {
            if let Some(value) = recorded.get(path)
                && matches!(tested(row, path, mapping), Tested::Missing | Tested::Field(_, Some(_)))
                && !has(row, path)
            {
                row.fields.push(Field::named(path, value.clone(), 0));
            }
        }
        recorded.watch(row, &rule.then, mapping, |row| follow(row, rule, mapping, is_invocation));
    }
    ignore(row, mapping.ignore.iter().filter(|path| is_for_rules(path, mapping)));
    mapping.places().flat_map(|place| &place.paths).for_each(|path| drop_empty_parent(row, path));
}

/// Drops the object that would hold a path, if it is empty or null, as the response to a write often is.
/// Otherwise it would count as an unused field.
fn drop_empty_parent(row: &mut Record, path: &str) {
    let is_empty = |parent: &&str| {
        let Some((at, rest)) = locate(row, parent) else { return false };
        let field = &row.fields[at];
        field.member.is_none()
            && inside(&field.value, rest).is_some_and(|value| *value == Datum::Null || is_emptied(value))
    };
    if let Some(parent) = path.rmatch_indices('.').map(|(dot, _)| &path[..dot]).find(is_empty) {
        take(row, parent);
    }
}

/// The field in which a path begins, and the rest of the path.
pub(super) fn locate<'p>(row: &Record, path: &'p str) -> Option<(usize, Option<&'p str>)> {
    let whole = row.fields.iter().position(|said| *said.name == *path).map(|at| (at, None));
    let inner =
        |(at, said): (usize, &Field)| Some((at, Some(path.strip_prefix(&*said.name)?.strip_prefix('.')?)));
    whole.or_else(|| row.fields.iter().enumerate().find_map(inner))
}

/// The first step of a path inside a value, and the rest of the path. An item of a list is named by its index.
fn step<'p>(value: &Datum, path: &'p str) -> Option<(usize, Option<&'p str>)> {
    let (first, rest) = path.split_once('.').map_or((path, None), |(first, rest)| (first, Some(rest)));
    match value {
        Datum::Map(fields) => {
            let named = |name: &str| names::position(fields, name);
            named(path).map(|at| (at, None)).or_else(|| Some((named(first)?, rest)))
        }
        Datum::List(items) => first.parse().ok().filter(|&at| at < items.len()).map(|at| (at, rest)),
        _ => None,
    }
}

pub(super) fn inside<'v>(mut value: &'v Datum, mut path: Option<&str>) -> Option<&'v Datum> {
    while let Some(rest) = path {
        let at;
        (at, path) = step(value, rest)?;
        value = match value {
            Datum::Map(fields) => &fields[at].1,
            Datum::List(items) => &items[at],
            _ => return None,
        };
    }
    Some(value)
}

pub(super) fn inside_mut<'v>(value: &'v mut Datum, path: Option<&str>) -> Option<&'v mut Datum> {
    let Some(path) = path else { return Some(value) };
    let (at, rest) = step(value, path)?;
    match value {
        Datum::Map(fields) => inside_mut(&mut fields[at].1, rest),
        Datum::List(items) => inside_mut(&mut items[at], rest),
        _ => None,
    }
}

/// Takes a value out of an object. In a list it leaves null, so that the other items keep their index.
fn take_inside(value: &mut Datum, path: &str) -> Option<Datum> {
    let (at, rest) = step(value, path)?;
    match (value, rest) {
        (Datum::Map(fields), None) => Some(fields.remove(at).1),
        (Datum::Map(fields), Some(rest)) => {
            let taken = take_inside(&mut fields[at].1, rest)?;
            if is_emptied(&fields[at].1) {
                fields.remove(at);
            }
            Some(taken)
        }
        (Datum::List(items), None) => Some(std::mem::replace(&mut items[at], Datum::Null)),
        (Datum::List(items), Some(rest)) => take_inside(&mut items[at], rest),
        _ => None,
    }
}

fn is_emptied(value: &Datum) -> bool {
    match value {
        Datum::Map(fields) => fields.is_empty(),
        Datum::List(items) => items.iter().all(|item| *item == Datum::Null || is_emptied(item)),
        _ => false,
    }
}

/// Whether it is an object that has only nulls and other such objects.
fn is_hollow(value: &Datum) -> bool {
    let Datum::Map(fields) = value else { return false };
    fields.iter().all(|(_, inner)| *inner == Datum::Null || is_hollow(inner))
}

/// Takes the value at a path out of a record, with its position.
pub(super) fn take(row: &mut Record, path: &str) -> Option<(Datum, usize)> {
    let (at, rest) = locate(row, path)?;
    let said = &mut row.fields[at];
    let Some(rest) = rest else {
        let said = row.fields.remove(at);
        return Some((said.value, said.at));
    };
    let taken = take_inside(&mut said.value, rest).map(|value| (value, said.at));
    if is_emptied(&said.value) {
        row.fields.remove(at);
    }
    taken
}

/// An object that the mapping takes apart is not itself the field that its name suggests.
fn open(row: &mut Record, path: &str) {
    if let Some((at, Some(_))) = locate(row, path)
        && matches!(row.fields[at].value, Datum::Map(_) | Datum::List(_))
        && !(row.fields[at].is_placed && row.fields[at].member == Some(Member::Result))
    {
        (row.fields[at].member, row.fields[at].is_placed) = (None, true);
    }
}

/// Makes the field at a path the standard one. Returns false if the record does not have it.
fn assign(row: &mut Record, place: &Place, path: &str) -> bool {
    open(row, path);
    let at = match locate(row, path) {
        None => return false,
        Some((at, None)) => at,
        Some(_) => {
            let Some((value, at)) = take(row, path) else { return false };
            row.fields.push(Field::named(path, value, at));
            row.fields.len() - 1
        }
    };

    // Beside `a.b.c`, the path `a` is for the records that have a plain value there.
    if is_hollow(&row.fields[at].value) && place.paths.iter().any(|inner| is_below(inner, path)) {
        row.fields.remove(at);
        return false;
    }

    match place.member {
        Some(member) => row.release(member),
        // Its name may have its unit.
        None if *place.role == *DURATION => {}
        None => row.fields[at].name = Name::Other((*place.role).into()),
    }
    (row.fields[at].member, row.fields[at].is_placed) = (place.member, true);
    true
}

/// Makes a key of several fields. A record has a lock only if it has the last of them.
fn compose(row: &mut Record, member: Member, paths: &[Box<str>]) {
    // The standard name stands for the field that has this meaning so far, whatever it is called.
    let is_sync = || row.verb().is_some_and(|verb| verb.function().is_sync());
    let own = row
        .field(member)
        .or_else(|| row.field(Member::Key).filter(|_| is_sync()))
        .map(|said| said.name.clone());
    let own = own.filter(|_| !has(row, member.name()));
    let paths: Vec<&str> = paths
        .iter()
        .map(|path| own.as_deref().filter(|_| **path == *member.name()).unwrap_or(path))
        .collect();

    if member == Member::Lock && !paths.last().is_some_and(|last| has(row, last)) {
        return;
    }
    paths.iter().for_each(|path| open(row, path));
    let (mut parts, places): (Vec<Datum>, Vec<usize>) =
        paths.iter().filter_map(|path| take(row, path)).unzip();
    let Some(key) = (if parts.len() > 1 { Some(Datum::List(parts)) } else { parts.pop() }) else { return };
    row.release(member);
    row.fields.push(Field { is_placed: true, ..Field::new(member, key, places[0]) });
}

/// Makes a client, a version or a fencing token of several fields. A missing part is null, so that the others keep their positions.
///
/// A part may have a second role, as the client that breaks the ties of a Lamport clock does. It then stays in the record.
fn combine(row: &mut Record, member: Member, paths: &[Box<str>], places: &[Place]) {
    use Member::{End, Key, Lock, Process, Replica, Start, Value};
    let mut parts = Vec::new();
    let mut own_position = None;
    for path in paths {
        let Some((at, rest)) = locate(row, path) else {
            parts.push(Datum::Null);
            continue;
        };
        let field = &row.fields[at];
        let part = inside(&field.value, rest).cloned().unwrap_or(Datum::Null);
        let role = field.member.filter(|&role| role != member && rest.is_none());
        let has_role = matches!(role, Some(Process | Replica | Key | Lock | Value | Start | End));
        let users = Vec::from_iter(places.iter().filter(|place| place.paths.contains(path)));

        if part != Datum::Null && !has_role && users.len() == 1 {
            own_position.get_or_insert(field.at);
        }
        let is_last_use = users.iter().all(|place| place.is_combined)
            && users.last().is_some_and(|place| place.member == Some(member));
        if is_last_use && !has_role {
            open(row, path);
            take(row, path);
        }
        parts.push(part);
    }
    // An invocation has its client, but no version yet.
    if own_position.is_none() && parts.contains(&Datum::Null) {
        return;
    }

    let value = match member {
        Member::Process => name_of_client(parts),
        _ => Datum::List(parts),
    };
    row.release(member);
    row.fields.push(Field { is_placed: true, ..Field::new(member, value, own_position.unwrap_or(0)) });
}

fn ignore<'p>(row: &mut Record, paths: impl Iterator<Item = &'p Box<str>>) {
    for path in paths {
        let is_used = |(at, _): (usize, _)| row.fields[at].is_placed && row.fields[at].member.is_some();
        if !locate(row, path).is_some_and(is_used) {
            take(row, path);
        }
    }
}

/// Does what a rule says.
fn follow(row: &mut Record, Rule { when, then }: &Rule, mapping: &Mapping, is_invocation: bool) {
    let mut used = None;
    let is_placed =
        |path: &str| then.fields.iter().flat_map(|place| &place.paths).any(|placed| **placed == *path);
    // A field that only selects records, such as the prefix of a key, may be needed by later rules.
    let only_selects = then.drop || then.spec.is_some();
    for (path, _) in when.iter().filter(|(path, _)| !is_placed(path) && !only_selects) {
        used = use_up(row, tested(row, path, mapping), then).or(used);
    }

    if !then.fields.is_empty() {
        place_all(row, &then.fields);
        function(row, mapping);
    }
    if only_selects || then.each.is_some() {
        let fate = row.fate.get_or_insert_default();
        fate.is_dropped |= then.drop;
        fate.each = fate.each.take().or_else(|| then.each.clone());
        fate.spec = fate.spec.take().or_else(|| then.spec.clone());
    }
    // The value of a tombstone is not stored.
    if then.f.as_deref() == Some(Verb::Delete.name())
        && matches!(row.verb(), Some(Verb::Is(Function::Write | Function::Put)))
        && then.result.is_none()
    {
        row.leave_out(Member::Value);
    }
    then.f.iter().for_each(|function| row.rename(function));
    if let Some(event) = then.event {
        // A response keeps the outcome that an earlier rule has given it.
        let decided = row.outcome().filter(|_| row.is_decided && event == "ok");
        row.set(Member::Type, Datum::text(decided.map_or(event, Outcome::name)));
    }
    if row.event().map_or(is_invocation, |outcome| outcome.is_none()) {
        return;
    }
    if let Some(outcome) = then.outcome.filter(|_| !row.is_decided) {
        row.set_outcome(outcome);
        // A status that says "done" leaves room for an error that says more.
        row.is_decided = outcome != "ok";
    }
    if let Some(ok) = then.ok.filter(|_| !matches!(row.get(Member::Ok), Some(Datum::Bool(_)))) {
        row.leave_out(Member::Ok);
        let said = Field::new(Member::Ok, Datum::Bool(ok), 0);
        let (name, recorded) = used.unwrap_or((Name::Ours(Member::Ok), None));
        let recorded = recorded.filter(|recorded| *recorded != said.value).map(Box::new);
        row.fields.push(Field { name, recorded, ..said });
    }
    if let Some(path) = &then.take {
        unwrap(row, path);
    }
    if let Some(columns) = &then.columns {
        let member = if row.get(Member::Result).is_some() { Member::Result } else { Member::Value };
        row.get(member)
            .and_then(|rows| by_key(rows, columns))
            .into_iter()
            .for_each(|map| row.set(member, map));
    }
    if let Some(meaning) = then.result.filter(|_| row.meaning.is_none_or(|meaning| meaning == Meaning::Value))
    {
        row.meaning = Some(meaning);
        mean(row, meaning);
    }
}

/// The name that a key has in an object.
pub(super) fn key_name(key: &Datum) -> Box<str> {
    if let Datum::Text(name) = key { name.clone() } else { key.to_string().into() }
}

/// Rows as an object, from one of their columns to another. `None` if a row lacks one, or if a key repeats.
pub(super) fn by_key(rows: &Datum, [key, value]: &[Box<str>; 2]) -> Option<Datum> {
    let Datum::List(rows) = rows else { return None };
    let pair = |row| Some((key_name(inside(row, Some(key))?), inside(row, Some(value))?.clone()));
    let map = Datum::map(rows.iter().map(pair).collect::<Option<_>>()?);
    matches!(&map, Datum::Map(pairs) if pairs.len() == rows.len()).then_some(map)
}

/// Replaces the result by the value at a path inside it. What stood beside that value is left over, unless it only confirms it.
fn unwrap(row: &mut Record, path: &str) {
    let member = if row.get(Member::Result).is_some() { Member::Result } else { Member::Value };
    let Some(result) = row.fields.iter_mut().find(|said| said.member == Some(member)) else { return };
    let Some(inner) = take_inside(&mut result.value, path) else { return };
    let Datum::Map(others) = std::mem::replace(&mut result.value, inner) else { return };

    let outer = result.clone();
    for (name, value) in others.into_iter().filter(|(name, value)| !says_done(name, value)) {
        let name = Name::Other(format!("{}.{name}", &*outer.name).into());
        row.fields.push(Field { name, member: None, value, is_placed: true, recorded: None, ..outer });
    }
}

fn mean(row: &mut Record, meaning: Meaning) {
    let reads = row.verb().map(|verb| verb.function().returns_value());
    let is_in_value = reads.unwrap_or(row.get(Member::Result).is_none());
    match meaning {
        Meaning::Value | Meaning::Previous => return,
        Meaning::None => row.set(Member::Result, Datum::Null),
        Meaning::Ignored => row.leave_out(Member::Result),
    }
    if is_in_value && (meaning == Meaning::None || reads == Some(true)) {
        row.leave_out(Member::Value);
    }
}

/// Takes a field that a rule has explained out of its record, unless the operation needs it. Returns its name, and its
/// value if it was taken as a whole.
fn use_up(row: &mut Record, tested: Tested<'_>, then: &Effect) -> Option<(Name, Option<Datum>)> {
    let (at, rest) = match tested {
        Tested::Field(at, rest) => (at, rest),
        Tested::Outcome => (row.fields.iter().position(|said| said.member == Some(Member::Outcome))?, None),
        Tested::Function | Tested::Missing => return None,
    };
    let function = row.verb().map(Verb::function);
    let (reads, locks) =
        (function.is_some_and(Function::returns_value), function.is_some_and(Function::is_sync));
    let is_response = matches!(row.event(), Some(Some(_)));
    let keeps_result = then.keeps_result();
    let explains = then.outcome.is_some() || then.ok.is_some() || then.result.is_some() && !keeps_result;

    let said = &row.fields[at];
    let is_answer = matches!(said.value, Datum::Bool(_))
        && function.is_some_and(|function| answers(function).contains(&Answer::Done))
        && said
            .member
            .map_or_else(|| matches!(word(&said.name), Some(Word::Done(_))), |member| member == Member::Ok);
    let is_used_up = match said.member {
        // A cas needs its yes or no, whatever becomes of the value that it returned.
        _ if is_answer => then.outcome.is_some() || then.ok.is_some(),
        None if then.ok.is_some() && matches!(said.value, Datum::Bool(_)) => true,
        None if then.result == Some(Meaning::Previous)
            && rest.is_none()
            && row.get(Member::Result).is_none() =>
        {
            row.fields[at].member = Some(Member::Result);
            return None;
        }
        None => true,
        Some(Member::Outcome) => {
            explains && !matches!(&said.value, Datum::Text(word) if names::outcome(word).is_some())
        }

        Some(Member::Ok) => explains,
        Some(Member::Result) => explains && !keeps_result && (!reads || rest.is_some()),
        Some(Member::Value) => {
            explains && !keeps_result && !reads && rest.is_none() && (is_response || locks)
        }
        Some(Member::Old | Member::New | Member::Level | Member::Version | Member::Mode) => then.f.is_some(),
        Some(_) => false,
    };
    if !is_used_up {
        return None;
    }

    let name = said.name.clone();
    let path = rest.map_or_else(|| name.to_string(), |rest| format!("{}.{rest}", &*name));
    let value = take(row, &path).filter(|_| rest.is_none()).map(|(value, _)| value);
    Some((name, value))
}
