//! The data types that the functions of a history may belong to just as well as to the one that was inferred.

use crate::assumption::{Assumption, AssumptionKind, Assumptions, Method};
use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping};
use crate::names::Verb;
use rustc_hash::FxHashSet;
use tribunal_history::advice::{Phrase, Setting, say};
use tribunal_history::history::{Datum, Function, History, Value};
use tribunal_history::spec::SpecKind;

/// A longer history is not read again only to name a data type that fits better than a bag.
const REREAD: usize = 1 << 14;

impl Assumption {
    /// That a history which names no data type is of this one.
    pub fn of_type(history: &History, spec: SpecKind) -> Self {
        let taken = Hint::spec(Sibling::new(spec, &[]).advice, spec.name());
        let mut assumption = Self::about(AssumptionKind::DataType, spec.with_article(), 0, taken);

        for Sibling { spec, advice, functions, is_reversed } in siblings(history, spec) {
            if history.len() <= REREAD || spec == SpecKind::Map || functions.is_empty() && !is_reversed {
                let method = Method::DataType { spec, functions, is_reversed };
                assumption = assumption.or_by(method, Hint::spec(advice, spec.name()), Risk::MayAccuse);
            }
        }
        assumption
    }
}

struct Sibling {
    spec: SpecKind,
    /// What it is, and how to ask for it.
    advice: Phrase,
    functions: &'static [(&'static str, &'static str)],
    is_reversed: bool,
}

impl Sibling {
    fn new(spec: SpecKind, functions: &'static [(&'static str, &'static str)]) -> Self {
        Self {
            spec,
            advice: say(spec.with_article()).aside(Setting::spec(spec)),
            functions,
            is_reversed: false,
        }
    }

    /// The same, where only a mapping can say that the recorded functions are its.
    fn mapped(self, recorded: &[(&str, &str)]) -> Self {
        let own = |standard: &str| self.functions.iter().find(|name| name.0 == standard).map(|name| name.1);
        let functions = recorded
            .iter()
            .filter_map(|&(name, standard)| Some((name.into(), own(standard)?.into())))
            .collect();
        let entry = Mapping { functions, ..Mapping::default() }.inline();
        let how = Setting::spec(self.spec) + ", and add to " + Setting::MAPPING + ", if it is one: " + entry;
        Self { advice: say(self.spec.with_article()).aside(how), ..self }
    }

    fn reversed(functions: &'static [(&'static str, &'static str)]) -> Self {
        let how = say("negate the values for ") + Setting::spec(SpecKind::PriorityQueue);
        let advice = say("a priority queue that gives the smallest first").aside(how);
        Self { advice, is_reversed: true, ..Self::new(SpecKind::PriorityQueue, functions) }
    }
}

/// The other data types that have the recorded functions of a history whose type was inferred as `spec`, the most demanding first.
fn siblings(history: &History, spec: SpecKind) -> Vec<Sibling> {
    use SpecKind::{AtLeastOnce, Bag, Map, Mutex, PriorityQueue, Queue, ReentrantMutex, Stack};
    let inferred = Assumptions::of(history).map(|assumptions| &assumptions.functions);
    let recorded: Vec<(&str, &str)> =
        inferred.into_iter().flatten().map(|(name, standard)| (&**name, &**standard)).collect();
    let mut siblings = Vec::new();
    match spec {
        Queue => {
            // Names such as `put` and `take` say nothing about order.
            let is_open = |&(name, standard): &(&str, &str)| {
                standard == "enqueue" && Verb::called(name) != Some(Verb::Is(Function::Enqueue))
                    || standard == "dequeue" && Verb::called(name) != Some(Verb::Is(Function::Dequeue))
            };
            if recorded.iter().any(is_open) {
                let by_priority = &[("enqueue", "insert"), ("dequeue", "poll")];
                siblings.extend([Sibling::new(PriorityQueue, by_priority), Sibling::reversed(by_priority)]);
                siblings.push(Sibling::new(Stack, &[("enqueue", "push"), ("dequeue", "pop")]));
            }
            siblings.extend([Sibling::new(Bag, &[]), Sibling::new(AtLeastOnce, &[])]);
            if recorded.iter().any(|name| Verb::overwrites(name.0)) && history.find_key(Value::NULL).is_none()
            {
                siblings.push(
                    Sibling::new(Map, &[("enqueue", "set"), ("dequeue", "get-and-delete")]).mapped(&recorded),
                );
            }
        }
        Stack => {
            let (names, by_priority) =
                (&[("push", "push"), ("pop", "pop")], &[("push", "insert"), ("pop", "poll")]);
            siblings.push(Sibling::new(Queue, &[("push", "enqueue"), ("pop", "dequeue")]).mapped(names));
            siblings.extend([
                Sibling::new(PriorityQueue, by_priority).mapped(names),
                Sibling::reversed(by_priority),
            ]);
        }
        PriorityQueue => {
            let names = &[("insert", "insert"), ("poll", "poll")];
            siblings.push(Sibling::reversed(&[]));
            siblings.push(Sibling::new(Queue, &[("insert", "enqueue"), ("poll", "dequeue")]).mapped(names));
        }
        SpecKind::Register if reads_several_writes(history) => {
            siblings.push(Sibling::new(SpecKind::MvRegister, &[]));
        }
        Mutex => siblings.push(Sibling::new(ReentrantMutex, &[])),
        _ => {}
    }
    siblings
}

/// Whether no list was written, and all reads return lists, some of several written values.
fn reads_several_writes(history: &History) -> bool {
    let values = history.values();
    let of = |function| {
        let ops = history.ops().filter(move |&op| history.function(op) == function);
        ops.map(|op| history.micro(op).value).filter(|&value| value.is_known() && value != Value::NULL)
    };
    if !of(Function::Read).all(|value| values.is_list(value))
        || of(Function::Write).any(|value| values.is_list(value))
    {
        return false;
    }

    let written: FxHashSet<Value> = of(Function::Write).collect();
    let is_written = |item: &Datum| values.find(item).is_some_and(|item| written.contains(&item));
    of(Function::Read).any(|read| matches!(values.get(read), Some(Datum::List(items)) if items.len() > 1 && items.iter().all(is_written)))
}
