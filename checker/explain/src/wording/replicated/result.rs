//! A result that is wrong by itself: an element that nobody added, or a sum that is out of bounds.

use super::phrases::{Phrases, element};
use crate::notation::{LONGEST, embed};
use crate::subject::Subject;
use crate::wording::Told;
use std::collections::BTreeMap;
use tribunal_checker::certificate::OneStep;
use tribunal_checker::certificate::verify::sum_bounds;
use tribunal_checker::history::{Datum, Function, OpId, Outcome, Value};
use tribunal_checker::model::Guarantees;
use tribunal_checker::spec::replicated::{Action, guarantees};
use tribunal_checker::spec::{Counter, Object, RecordedSpec, SpecKind};
use tribunal_claims::Rule;

pub(super) fn tell(phrases: &mut Phrases<'_>, rule: &Rule) -> Option<Told> {
    let read = rule.operation;
    if rule.kind()? == OneStep::WrongSum {
        return wrong_sum(phrases, read, rule.with.first().copied());
    }

    let fault = wrong_element(phrases, read)
        .unwrap_or_else(|| "no updates make that out of the initial state".into());
    let summary = format!("{} {}, but {fault}", phrases.who(read), phrases.did(read));
    Some(Told { instead: Some("impossible".into()), ..summary.into() })
}

fn wrong_sum(phrases: &Phrases<'_>, read: OpId, earlier: Option<OpId>) -> Option<Told> {
    let (Subject { history, model, .. }, events) = (phrases.subject, phrases.events);
    let (number, set) = (events.read_of(read)?, guarantees(model));
    let Action::Sum(sum) = events[number].action else { return None };

    let bounds = sum_bounds(events, set, read, earlier)?;
    let initial = Counter::of_object(history, Object::Key(history.micro(read).key()?)).ok()?.initial;
    let offset = initial + events.update_of(read).map_or(0, |own| events[own].amount());
    let (word, bound) =
        if sum < *bounds.start() { ("least", bounds.start()) } else { ("most", bounds.end()) };
    let bound = format!("at {word} {}", bound + offset);

    // Its own increments are named where they count for the bound.
    let since = earlier.and_then(|earlier| events.read_of(earlier));
    let counts = |&&update: &&u32| {
        events.is_guaranteed(set, update, number)
            && since.is_none_or(|since| events.is_guaranteed(set, since, update))
    };
    let own: i128 =
        events.relevant(number).iter().filter(counts).map(|&update| events[update].amount()).sum();

    let seen = since.map(|since| match events[since].action {
        Action::Sum(then) if events.update_of(events[since].op).is_some() => {
            format!("found {} when it incremented the counter", then + initial)
        }
        _ => phrases.did(events[since].op),
    });
    let known = match (seen, own) {
        (None, 0) if set.contains(Guarantees::WRITES_FOLLOW_READS) => {
            "with the increments that it can have seen,".into()
        }
        (None, 0) => "with any of the recorded increments,".into(),
        (None, _) => format!("it had itself added a total of {own}, so"),
        (Some(earlier), 0) => format!("it had already {earlier}, so"),
        (Some(earlier), _) => format!("it had already {earlier} and then added a total of {own}, so"),
    };
    let summary = format!("{} {}, but {known} the sum is {bound}", phrases.who(read), phrases.did(read));
    Some(Told { instead: Some(format!("should be {bound}").into()), ..summary.into() })
}

/// What is wrong with the first element that no update explains. The result will show that element.
fn wrong_element(phrases: &mut Phrases<'_>, read: OpId) -> Option<String> {
    let Subject { history, spec, .. } = phrases.subject;
    let step = history.micro(read);
    if let Action::Contains(_, is_there) = phrases.events[phrases.events.read_of(read)?].action {
        return Some(
            if is_there {
                "no other operation added it"
            } else {
                "it was there at first, and no other operation removed it"
            }
            .into(),
        );
    }

    let items = |value: Value| match history.values().get(value)? {
        Datum::List(items) => Some(Vec::from_iter(items)),
        other => (other == Datum::Null).then(Vec::new),
    };
    let arguments = |functions: &[Function], has_failed: bool| -> Vec<Datum> {
        let ops = history.ops().filter(|&op| {
            functions.contains(&history.function(op)) && (history.outcome(op) == Outcome::Fail) == has_failed
        });
        let steps = ops.map(|op| history.micro(op)).filter(|other| other.key() == step.key());
        steps.filter_map(|other| history.values().get(other.value)).collect()
    };
    let (found, initial) = (items(step.value)?, items(history.initial(step.key()?))?);
    let (inserts, verb) =
        if spec == SpecKind::Set { ([Function::Add], "added") } else { ([Function::Append], "appended") };

    let mut supply: BTreeMap<Datum, usize> = BTreeMap::new();
    for item in arguments(&inserts, false).into_iter().chain(initial.clone()) {
        let count = supply.entry(item).or_default();
        *count = if spec == SpecKind::Set { 1 } else { *count + 1 };
    }

    for item in &found {
        let name = element(item);
        let fault = match supply.get_mut(item) {
            Some(0) if spec == SpecKind::Set => format!("a set cannot have {name} twice"),
            Some(0) => format!("{name} was not appended that often"),
            Some(left) => {
                *left -= 1;
                continue;
            }
            None if arguments(&inserts, true).contains(item) => {
                format!("each {} of {name} is recorded as failed", inserts[0])
            }
            // As JSON, because the update may have the same value as another type.
            None => format!("nobody {verb} {}", embed(&item.to_string(), LONGEST)),
        };
        phrases.telling.push((step.key(), item.clone()));
        return Some(fault);
    }

    let removed = arguments(&[Function::Remove], false);
    let lost = initial.iter().find(|item| !found.contains(item) && !removed.contains(item))?;
    Some(format!("{} was there at first, and nobody removed it", element(lost)))
}
