//! Which rules apply to a record.
//!
//! The entries of a mapping move, replace and use up fields, so the values that its rules name are copied first. A test sees that
//! copy. It also sees the standard words that earlier entries have made of it, such as `write` for `PUT`.

use super::super::Record;
use super::{inside, locate};
use crate::mapping::{Effect, Mapping, Meaning, Rule, Test};
use crate::names::{self, Member};
use tribunal_history::history::Datum;

/// What a record had at the paths that rules name. Inferred rules need none, because they are made for the record as it is.
#[derive(Clone, Default)]
pub(in crate::language::usage) struct Recorded<'m> {
    copies: Vec<Original<'m>>,
}

#[derive(Clone)]
struct Original<'m> {
    path: &'m str,
    value: Datum,
    /// The standard field that it is, or is a part of.
    member: Option<Member>,
    /// It is the result as a whole.
    is_result: bool,
    /// The rule that has used it up, or replaced it.
    explained_by: Option<&'m Effect>,
}

impl<'m> Recorded<'m> {
    /// Copies the values that rules name by their recorded names.
    pub(in crate::language::usage) fn of(row: &Record, mapping: &'m Mapping) -> Self {
        let mut recorded = Self::default();
        for path in mapping.paths_of_rules() {
            recorded
                .copy(path, || locate(row, path).and_then(|(at, rest)| inside(&row.fields[at].value, rest)));
        }
        recorded
    }

    /// Adds those that they name by standard names, once the fields have their roles.
    pub(super) fn add_roles(&mut self, row: &Record, mapping: &'m Mapping) {
        for path in mapping.paths_of_rules() {
            self.copy(path, || tested(row, path, mapping).value(row));
        }
        for copy in &mut self.copies {
            if let Tested::Field(at, rest) = tested(row, copy.path, mapping) {
                copy.member = row.fields[at].member;
                copy.is_result =
                    rest.is_none() && matches!(copy.member, Some(Member::Result | Member::Value));
            }
        }
    }

    fn copy<'r>(&mut self, path: &'m str, value: impl FnOnce() -> Option<&'r Datum>) {
        if path != Member::F.name()
            && self.find(path).is_none()
            && let Some(value) = value()
        {
            self.copies.push(Original {
                path,
                value: value.clone(),
                member: None,
                is_result: false,
                explained_by: None,
            });
        }
    }

    fn find(&self, path: &str) -> Option<&Original<'m>> {
        self.copies.iter().find(|copy| copy.path == path)
    }

    pub(super) fn get(&self, path: &str) -> Option<&Datum> {
        self.find(path).map(|copy| &copy.value)
    }

    /// Whether a record passes the tests of a rule, and no earlier rule has given a tested field another meaning.
    pub(in crate::language::usage) fn matches(&self, row: &Record, rule: &Rule, mapping: &Mapping) -> bool {
        rule.when.iter().all(|(path, test)| {
            let (tested, copy) = (tested(row, path, mapping), self.find(path));
            if !passes(row, tested, copy, test) {
                return false;
            }

            let Some((copy, earlier)) = copy.and_then(|copy| Some((copy, copy.explained_by?))) else {
                return true;
            };
            let only_renamed = earlier.ok.is_none() && earlier.result != Some(Meaning::None);
            only_renamed && passes(row, tested, None, test)
                || !contradict(earlier, &rule.then, copy.is_result)
        })
    }

    /// Lets a rule change a record, and notes which values it has explained by that.
    pub(super) fn watch(
        &mut self,
        row: &mut Record,
        then: &'m Effect,
        mapping: &Mapping,
        change: impl FnOnce(&mut Record),
    ) {
        let before = Vec::from_iter(
            self.copies.iter().map(|copy| tested(row, copy.path, mapping).value(row).cloned()),
        );
        change(row);

        for (copy, before) in self.copies.iter_mut().zip(before) {
            if tested(row, copy.path, mapping).value(row) != before.as_ref() {
                copy.explained_by = Some(then);
            }
        }
    }
}

/// Whether two rules say different things about one value. So a general rule can follow its exceptions.
fn contradict(earlier: &Effect, later: &Effect, is_result: bool) -> bool {
    let outcome = |effect: &Effect| {
        let has_answer = effect.ok.is_some() || effect.keeps_result() || effect.result == Some(Meaning::None);
        if effect.drop { Some("dropped") } else { effect.outcome.or(has_answer.then_some("ok")) }
    };

    differ(outcome(earlier), outcome(later))
        || differ(earlier.f.as_ref(), later.f.as_ref())
        || differ(earlier.event, later.event)
        || differ(earlier.ok, later.ok)
        || earlier.take.is_some() && later.take.is_some()
        || earlier.fields.iter().any(|place| later.fields.iter().any(|other| other.role == place.role))
        || is_result && earlier.keeps_result() != later.keeps_result()
}

fn differ<T: PartialEq>(one: Option<T>, other: Option<T>) -> bool {
    one.zip(other).is_some_and(|(one, other)| one != other)
}

/// What a rule looks at.
#[derive(Clone, Copy)]
pub(super) enum Tested<'p> {
    /// The function, under any of its names.
    Function,
    /// The outcome, or the field that has it.
    Outcome,
    Field(usize, Option<&'p str>),
    Missing,
}

impl Tested<'_> {
    /// What the field holds by now.
    fn value(self, row: &Record) -> Option<&Datum> {
        match self {
            Self::Field(at, rest) => inside(&row.fields[at].value, rest),
            Self::Outcome => row.get(Member::Outcome),
            Self::Function | Self::Missing => None,
        }
    }
}

/// A rule names a field as it was recorded, or by its standard name.
pub(super) fn tested<'p>(row: &Record, path: &'p str, mapping: &Mapping) -> Tested<'p> {
    let by_role = || {
        let (first, rest) = path.split_once('.').map_or((path, None), |(first, rest)| (first, Some(rest)));
        let member = Member::from_name(first);
        let at = row.fields.iter().position(|said| said.member.is_some() && said.member == member);
        let renamed = mapping
            .fields
            .iter()
            .find(|place| place.member.is_none() && place.paths.iter().any(|of| **of == *path));
        at.map(|at| (at, rest)).or_else(|| Some((locate(row, &renamed?.role)?.0, None)))
    };
    // Where a rule has read `"rejected":false` as a yes, the next one must not find `"rejected":true`.
    let by_name = || locate(row, path).filter(|&(at, _)| row.fields[at].recorded.is_none());
    match (path, || by_name().or_else(by_role)) {
        ("f", _) => Tested::Function,
        ("outcome", _) => Tested::Outcome,
        (_, find) => match find() {
            Some((at, None)) if row.fields[at].member == Some(Member::F) => Tested::Function,
            Some((at, rest)) => Tested::Field(at, rest),
            None => Tested::Missing,
        },
    }
}

fn passes(row: &Record, tested: Tested<'_>, copy: Option<&Original<'_>>, test: &Test) -> bool {
    let (recorded, current) = (copy.map(|copy| &copy.value), tested.value(row));
    let standard;
    let spellings = match tested {
        // The absence of a function may be what makes a record a response.
        Tested::Function if row.inherits_function && matches!(test, Test::Present(_)) => [None; 3],
        Tested::Function => {
            let verb = if row.called.is_none() { row.verb() } else { None };
            standard =
                verb.filter(|verb| Some(verb.name()) != row.function()).map(|verb| Datum::text(verb.name()));
            [row.called.as_ref(), row.get(Member::F), standard.as_ref()]
        }
        Tested::Outcome => {
            // The outcome is `ok` by default. That makes no field present, and does not spell a status such as 503.
            let counts = match test {
                Test::Present(_) => false,
                Test::NoneOf(_) => current
                    .is_none_or(|word| matches!(word, Datum::Text(word) if names::outcome(word).is_some())),
                Test::OneOf(_) | Test::Contains(_) => true,
            };
            standard = row.outcome().filter(|_| counts).map(|outcome| Datum::text(outcome.name()));
            [recorded, current, standard.as_ref()]
        }
        Tested::Field(..) | Tested::Missing => [recorded, current, None],
    };

    let member = if let Tested::Field(at, _) = tested {
        row.fields[at].member
    } else {
        copy.and_then(|copy| copy.member)
    };
    let mut spellings = spellings.into_iter().flatten().peekable();
    match test {
        Test::Present(_) => test.accepts(spellings.next()),
        Test::NoneOf(_) => spellings.peek().is_some() && spellings.all(|value| test.accepts(Some(value))),
        Test::Contains(_) => spellings.any(|value| test.accepts(Some(value))),
        // Jepsen's errors are lists that begin with a keyword.
        Test::OneOf(values) => spellings.any(|value| {
            values.contains(value)
                || member.is_none()
                    && matches!(value, Datum::List(items) if items.iter().any(|item| values.contains(item)))
        }),
    }
}
