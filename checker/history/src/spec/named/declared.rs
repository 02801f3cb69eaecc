//! The calls of a type that its user defines, as a [`Definition`]. The readers then treat it like a built-in type.
//!
//! A declaration is a list with one object for each call. `docs/data-types.md` describes the members.

use super::call::{Call, Effect, Parameter};
use super::definition::Definition;
use super::returns::Returns;
use super::value::{items, member, plain};
use crate::history::Datum;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

const EFFECTS: [(&str, Effect); 4] = [
    ("changes", Effect::Changes),
    ("looks", Effect::Looks),
    ("tries", Effect::Tries),
    ("waits", Effect::Waits),
];

const ANSWERS: [(&str, Returns); 12] = [
    ("nothing", Returns::Nothing),
    ("value", Returns::Value),
    ("number", Returns::Number),
    ("yes-or-no", Returns::YesOrNo),
    ("done", Returns::Done),
    ("done-or-number", Returns::DoneOrNumber),
    ("list", Returns::List),
    ("set", Returns::Set),
    ("entries", Returns::Entries),
    ("versioned", Returns::Versioned),
    ("version", Returns::Version),
    ("conditional", Returns::Conditional),
];

/// What an argument must be, in words and as tests: without null, and with it.
type Kind = (&'static str, [fn(&Datum) -> bool; 2]);

macro_rules! kind {
    ($what:literal, $fits:pat) => {
        ($what, [|value| matches!(value, $fits), |value| matches!(value, $fits | Datum::Null)])
    };
}

const KINDS: [(&str, Kind); 4] = [
    ("count", kind!("a number from 0 on", Datum::Int(0..))),
    ("integer", kind!("an integer", Datum::Int(_))),
    ("text", kind!("a text", Datum::Text(_))),
    ("yes-or-no", kind!("true or false", Datum::Bool(_))),
];

/// Definitions live as long as the process, as the built-in ones do. So each is made once, however often its file is loaded.
static MADE: Mutex<BTreeMap<(String, Datum), &Definition>> = Mutex::new(BTreeMap::new());

impl Definition {
    /// The type whose file declares these calls.
    ///
    /// # Errors
    /// What is wrong with the declaration.
    pub fn declared(file: &str, calls: &Datum) -> Result<&'static Self, String> {
        let (mut made, key) =
            (MADE.lock().unwrap_or_else(PoisonError::into_inner), (file.to_owned(), calls.clone()));
        if let Some(definition) = made.get(&key) {
            return Ok(definition);
        }
        let numbered =
            |(at, one): (usize, &Datum)| call(one).map_err(|why| format!("call {}: {why}", at + 1));
        let mut calls: Vec<Call> = items(calls).iter().enumerate().map(numbered).collect::<Result<_, _>>()?;
        let mut waiting = calls.iter().filter(|call| call.waits());
        let halves = match (waiting.next(), waiting.next()) {
            (Some(_), Some(_)) => {
                return Err("only one call may wait; tell others apart by an argument".into());
            }
            (Some(whole), None) => {
                let half = |name, meaning| Call {
                    name,
                    meaning,
                    also: "",
                    beside: &[],
                    effect: Effect::Changes,
                    ..*whole
                };
                vec![
                    half("arrive", "the first half of the call that waits"),
                    half("leave", "its second half"),
                ]
            }
            _ => Vec::new(),
        };
        calls.extend(halves);
        if let Some(name) = twice(calls.iter().map(|call| call.name)) {
            return Err(format!("there are two calls named {name}"));
        }
        let definition = Box::leak(Box::new(Self {
            description: file.to_owned().leak(),
            is_own: true,
            is_whole: calls.iter().any(|call| call.is_on_all),
            calls: vec![&*calls.leak()].leak(),
            ..Self::USUAL
        }));
        made.insert(key, definition);
        Ok(definition)
    }
}

impl Call {
    /// The word with which a declaration names what it does to the state.
    #[must_use]
    pub fn effect_word(&self) -> &'static str {
        EFFECTS.iter().find(|one| one.1 == self.effect).map_or("", |one| one.0)
    }

    /// The word with which a declaration names the kind of its answer.
    #[must_use]
    pub fn answer_word(&self) -> &'static str {
        ANSWERS.iter().find(|one| one.1 == self.returns).map_or("", |one| one.0)
    }
}

impl Parameter {
    /// The word with which a declaration names what it must be, if there is one.
    #[must_use]
    pub fn kind_word(&self) -> Option<&'static str> {
        let samples =
            [Datum::Int(-1), Datum::Int(1), Datum::text("a"), Datum::Bool(true), Datum::List(Vec::new())];
        let is_alike = |kind: &&(&str, Kind)| samples.iter().all(|one| kind.1.1[0](one) == self.takes(one));
        KINDS.iter().find(is_alike).map(|kind| kind.0)
    }
}

fn call(told: &Datum) -> Result<Call, String> {
    let name = named(
        told,
        &["name", "also", "beside", "takes", "answers", "effect", "expires", "keyless", "means"],
    )?;
    let parameters: Vec<Parameter> = match member(told, "takes") {
        None => Vec::new(),
        Some(Datum::List(all)) => all.iter().map(parameter).collect::<Result<_, _>>()?,
        Some(other) => return Err(format!("`takes` is {other}, expected a list")),
    };
    if let Some(name) = twice(parameters.iter().map(|parameter| parameter.name)) {
        return Err(format!("there are two arguments named {name}"));
    }
    let beside = match member(told, "beside") {
        None => Vec::new(),
        Some(beside @ Datum::Map(all)) => {
            let one = |(word, _): &(Box<str>, Datum)| {
                Ok((words([&**word]), words(text(beside, word)?.split_whitespace())))
            };
            all.iter().map(one).collect::<Result<_, String>>()?
        }
        Some(other) => return Err(format!("`beside` is {other}, expected #{{ word: \"other words\" }}")),
    };
    let answers =
        if member(told, "answers").is_some() { one_of(told, "answers", &ANSWERS)? } else { Returns::Value };
    let effect =
        if member(told, "effect").is_some() { one_of(told, "effect", &EFFECTS)? } else { Effect::Changes };
    Ok(Call {
        also: also(told, name)?,
        beside: beside.leak(),
        parameters: parameters.leak(),
        meaning: text(told, "means")?.to_owned().leak(),
        is_on_all: flag(told, "keyless")?,
        expires: flag(told, "expires")?,
        ..Call::new(name, effect, answers, |_| {})
    })
}

fn parameter(told: &Datum) -> Result<Parameter, String> {
    if let Datum::Text(_) = told {
        return parameter(&Datum::Map(vec![("name".into(), told.clone())]));
    }
    let name = named(told, &["name", "also", "optional", "nullable", "kind"])?;
    let parameter = Parameter::new(name, also(told, name)?);
    let parameter = match (member(told, "kind"), flag(told, "nullable")?) {
        (None, false) => parameter,
        (None, true) => parameter.or_null(),
        (Some(Datum::List(all)), false)
            if !all.is_empty() && all.iter().all(|one| matches!(one, Datum::Text(_))) =>
        {
            let among: Vec<&str> = all.iter().map(|one| &*plain(one).leak()).collect();
            parameter.among(among.join(" or ").leak(), among.leak())
        }
        (Some(Datum::List(_)), _) => return Err("a list in `kind` has texts, and is not `nullable`".into()),
        (Some(_), is_nullable) => {
            let (what, fits) = one_of(told, "kind", &KINDS)?;
            parameter.must_be(what, fits[usize::from(is_nullable)])
        }
    };
    Ok(if flag(told, "optional")? { parameter.optional() } else { parameter })
}

/// The name of an object, which may have no members other than these.
fn named(told: &Datum, known: &[&str]) -> Result<&'static str, String> {
    let Datum::Map(members) = told else {
        return Err(format!("found {told}, expected #{{ name: \"…\" }}"));
    };
    if let Some((name, _)) = members.iter().find(|(name, _)| !known.contains(&&**name)) {
        return Err(format!("found `{name}`, expected one of {}", known.join(", ")));
    }
    match text(told, "name")? {
        "" => Err("`name` is missing".into()),
        name => Ok(name.to_owned().leak()),
    }
}

/// The other names. The name itself is among them if readers spell it differently.
fn also(told: &Datum, name: &str) -> Result<&'static str, String> {
    let is_plain = name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit());
    Ok(words(text(told, "also")?.split_whitespace().chain((!is_plain).then_some(name))))
}

/// Words as readers compare them: in lower case, without separators.
fn words<'a>(words: impl IntoIterator<Item = &'a str>) -> &'static str {
    let plain = |word: &str| word.replace(['_', '-', ' ', ':', '.'], "").to_lowercase();
    words.into_iter().map(plain).collect::<Vec<_>>().join(" ").leak()
}

fn text<'a>(told: &'a Datum, name: &str) -> Result<&'a str, String> {
    match member(told, name) {
        None => Ok(""),
        Some(Datum::Text(text)) => Ok(text),
        Some(other) => Err(format!("`{name}` is {other}, expected a text")),
    }
}

fn flag(told: &Datum, name: &str) -> Result<bool, String> {
    match member(told, name) {
        None => Ok(false),
        Some(Datum::Bool(yes)) => Ok(*yes),
        Some(other) => Err(format!("`{name}` is {other}, expected true or false")),
    }
}

fn one_of<T: Copy>(told: &Datum, name: &str, all: &[(&str, T)]) -> Result<T, String> {
    let word = text(told, name)?;
    all.iter().find(|one| one.0 == word).map(|one| one.1).ok_or_else(|| {
        let all: Vec<&str> = all.iter().map(|one| one.0).collect();
        format!("`{name}` is \"{word}\", expected one of {}", all.join(", "))
    })
}

fn twice(mut names: impl Iterator<Item = &'static str>) -> Option<&'static str> {
    let mut seen = std::collections::BTreeSet::new();
    names.find(|name| !seen.insert(*name))
}
