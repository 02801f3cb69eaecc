//! The parts that are merged: reading them, and what must hold of all of them together.

use super::fields::with_fields;
use crate::args::UnknownArg;
use crate::report::{Record, Warning};
use crate::shard::{Closing, IN_SHARD, Shard};
use serde::Deserialize;
use serde_json::value::RawValue;
use std::collections::{BTreeSet, HashMap};
use tribunal_base::sort::Sort;

/// A result, and the JSON object that it was read from.
type Found = (Record, String);

/// The results of one job.
#[derive(Debug)]
pub(super) struct Part {
    /// The file.
    source: String,
    results: Vec<Found>,
    /// Its results say that they belong to a shard.
    is_marked: bool,
    /// Present if the part is a shard that has reached its end.
    closing: Option<(Shard, Closing)>,
}

/// All parts together.
#[derive(Default, Debug)]
pub(super) struct Merged {
    /// The results of each history, in the order of the run. Parts that are not shards keep the order given.
    pub(super) histories: Vec<Vec<Found>>,
    /// Messages about results that are missing, duplicated or do not fit.
    pub(super) complaints: Vec<String>,
    /// The `--unknown` option of the shards.
    pub(super) unknown: Option<UnknownArg>,
    pub(super) require_ops: Option<usize>,
    /// For profiles: the models that were required.
    pub(super) required: Option<Vec<String>>,
    /// Some shard had `--deny-warnings`.
    pub(super) denies_warnings: bool,
    /// The warnings about the whole run.
    pub(super) warnings: Vec<Warning>,
}

/// The members that tell what an object is.
#[derive(Deserialize)]
struct Probe {
    shard: Option<serde::de::IgnoredAny>,
    in_shard: Option<serde::de::IgnoredAny>,
    verification: Option<serde::de::IgnoredAny>,
}

impl Part {
    /// Reads the parts in a file, from lines or an array. Each shard ends at its closing object.
    pub(super) fn read(source: &str, text: &str) -> Result<Vec<Self>, String> {
        let mut parts = Vec::new();
        let new = || Self { source: source.to_owned(), results: Vec::new(), is_marked: false, closing: None };
        let mut part = new();
        for object in objects(source, text)? {
            let wrong = |error: &dyn std::fmt::Display| {
                let line = 1 + text[..object.1].bytes().filter(|&byte| byte == b'\n').count();
                format!("{source}:{line}: this is no result of check: {error}")
            };
            let json = object.0.get();
            let probe: Probe = serde_json::from_str(json).map_err(|error| wrong(&error))?;
            if probe.verification.is_some() {
                return Err(wrong(&"it is one of certify"));
            }
            if probe.shard.is_some() {
                let closing: Closing = serde_json::from_str(json).map_err(|error| wrong(&error))?;
                let shard = closing.shard.parse().map_err(|error: String| wrong(&error))?;
                for (record, _) in &mut part.results {
                    record.options.clone_from(&closing.options);
                }
                part.closing = Some((shard, closing));
                parts.push(std::mem::replace(&mut part, new()));
            } else {
                let record: Record = serde_json::from_str(json).map_err(|error| wrong(&error))?;
                part.is_marked |= probe.in_shard.is_some();
                let json =
                    if part.is_marked { with_fields(json, &[(IN_SHARD, None)]) } else { json.to_owned() };
                part.results.push((record.without_pretence().with_stored_kinds(), json));
            }
        }
        if !part.results.is_empty() || parts.is_empty() {
            parts.push(part);
        }
        Ok(parts)
    }

    fn asked(&self) -> Option<&BTreeSet<String>> {
        let (_, closing) = self.closing.as_ref()?;
        closing.asked.as_ref()
    }
}

/// The objects of a text, each with its offset.
fn objects<'a>(source: &str, text: &'a str) -> Result<Vec<(&'a RawValue, usize)>, String> {
    let wrong = |error: serde_json::Error| {
        format!("{source}: this is no output of check --format jsonl or json: {error}")
    };
    let objects: Vec<&RawValue> = if text.trim_start().starts_with('[') {
        serde_json::from_str(text).map_err(wrong)?
    } else {
        let stream = serde_json::Deserializer::from_str(text).into_iter();
        stream.collect::<Result<_, _>>().map_err(wrong)?
    };
    let offset = |object: &RawValue| object.get().as_ptr() as usize - text.as_ptr() as usize;
    Ok(objects.into_iter().map(|object| (object, offset(object))).collect())
}

/// Puts parts together: shards by their places in the run, others as they come.
pub(super) fn merge(parts: Vec<Part>) -> Merged {
    if parts.iter().any(|part| part.is_marked || part.closing.is_some()) {
        shards(parts)
    } else {
        runs(parts)
    }
}

/// Results of runs that have nothing to do with each other.
fn runs(parts: Vec<Part>) -> Merged {
    let mut merged = Merged::default();
    let mut seen: HashMap<(String, String), String> = HashMap::new();
    for part in parts {
        if part.results.is_empty() {
            merged.complaints.push(format!("{}: it has no results; was the run cut short?", part.source));
        }

        for (record, json) in part.results {
            let key = (record.history.clone(), record.model.clone());
            if let Some(first) = seen.get(&key) {
                let (history, model) = key;
                let places =
                    if *first == part.source { "twice in".into() } else { format!("in {first} and in") };
                let what = format!("{history}: {model}: there is a result {places} {}", part.source);
                merged.complaints.push(what);
                continue;
            }
            seen.insert(key, part.source.clone());
            match merged.histories.last_mut() {
                Some(results) if results[0].0.history == record.history => results.push((record, json)),
                _ => merged.histories.push(vec![(record, json)]),
            }
        }
    }
    merged
}

/// The shards of one run.
fn shards(parts: Vec<Part>) -> Merged {
    let mut merged = Merged::default();
    let mut run: Option<(String, Closing)> = None;
    let mut sources: Vec<Option<String>> = Vec::new();
    let mut placed: Vec<(usize, Vec<Found>)> = Vec::new();
    merged.complaints.extend(other_question(&parts));

    for part in parts {
        let source = part.source;
        let mut complain = |what: String| merged.complaints.push(format!("{source}: {what}"));
        let Some((shard, closing)) = part.closing else {
            complain("its results end without the line that closes a shard's; was the run cut short?".into());
            placed.extend(part.results.into_iter().map(|found| (usize::MAX, vec![found])));
            continue;
        };
        let (first, whole) = run.get_or_insert_with(|| (source.clone(), closing.clone()));
        let count = whole.shard.split_once('/').map(|(_, count)| count.to_owned()).unwrap_or_default();
        if shard.count.to_string() != count {
            complain(format!("shard {shard} is of another partition than {first}, which is one of {count}"));
            continue;
        }
        if (closing.histories, closing.unknown, closing.require_ops, &closing.required)
            != (whole.histories, whole.unknown, whole.require_ops, &whole.required)
        {
            complain(format!(
                "shard {shard} is of another run than {first}: it saw {} histories, the other {}",
                closing.histories, whole.histories
            ));
        }
        sources.resize((shard.count as usize).max(sources.len()).min(1 << 20), None);
        match sources.get_mut(shard.index as usize - 1) {
            Some(Some(other)) => {
                complain(format!("shard {shard} is in {other} already"));
                continue;
            }
            Some(place) => *place = Some(source.clone()),
            None => {}
        }
        if part.results.len() != closing.results {
            let (told, there) = (closing.results, part.results.len());
            complain(format!("shard {shard} says that it has {told} results, but it has {there}"));
        }
        placed.extend(place(part.results, &closing.positions));

        merged.denies_warnings |= closing.deny_warnings;
        for warning in closing.warnings {
            if !merged.warnings.contains(&warning) {
                merged.warnings.push(warning);
            }
        }
    }
    let whole = run.map(|run| run.1);
    missing(&sources, whole.as_ref(), &placed, &mut merged.complaints);
    placed.sort_by_rank_of(|history| history.0);
    merged.histories = placed.into_iter().map(|history| history.1).collect();
    merged.unknown = whole.as_ref().map(|whole| whole.unknown);
    merged.require_ops = whole.as_ref().map(|whole| whole.require_ops);
    merged.required = whole.and_then(|whole| whole.required);
    merged
}

/// The complaint about two shards that were checked with different models or bounds.
fn other_question(parts: &[Part]) -> Option<String> {
    let mut questions = parts.iter().filter_map(|part| Some((&part.source, part.asked()?)));
    let (first, expected) = questions.next()?;
    let (other, found) = questions.find(|(_, asked)| *asked != expected)?;

    let differences = Vec::from_iter(expected.symmetric_difference(found).map(String::as_str)).join(", ");
    Some(format!("{other}: it is of another run than {first}, because they differ in {differences}"))
}

/// Each history's results with its place in the run.
fn place(results: Vec<Found>, positions: &[usize]) -> Vec<(usize, Vec<Found>)> {
    // A file may be named twice in a row. Then its first model comes again.
    let runs = results.chunk_by(|(one, _), (next, _)| one.history == next.history).count();
    let has_repeats = runs < positions.len();

    let mut placed: Vec<(usize, Vec<Found>)> = Vec::new();
    for found in results {
        match placed.last_mut() {
            Some((_, last))
                if last[0].0.history == found.0.history
                    && !(has_repeats && last[0].0.model == found.0.model) =>
            {
                last.push(found);
            }
            _ => placed.push((positions.get(placed.len()).copied().unwrap_or(usize::MAX), vec![found])),
        }
    }
    placed
}

fn missing(
    sources: &[Option<String>],
    whole: Option<&Closing>,
    placed: &[(usize, Vec<Found>)],
    complaints: &mut Vec<String>,
) {
    let absent: Vec<String> = sources
        .iter()
        .enumerate()
        .filter(|(_, source)| source.is_none())
        .map(|(i, _)| format!("{}/{}", i + 1, sources.len()))
        .collect();
    if !absent.is_empty() {
        complaints.push(format!("missing: shard {}", absent.join(", ")));
        return;
    }
    let Some(whole) = whole.filter(|_| complaints.is_empty()) else { return };
    let mut places: Vec<usize> = placed.iter().map(|history| history.0).collect();
    places.sort_by_rank();
    if !places.iter().copied().eq(0..whole.histories) {
        let (there, all) = (places.len(), whole.histories);
        complaints.push(format!("the shards have {there} histories, but not each of the run's {all} once"));
    }
}
