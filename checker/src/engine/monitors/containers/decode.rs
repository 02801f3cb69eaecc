//! Recognizes a stack, a queue or a priority queue in the calls of a `deque` or an `ordered-set`.

use super::super::named::Calls;
use super::super::{NONE, Timeline};
use super::lifetimes::{Discipline, Lifetime, Lifetimes};
use crate::engine::monitors::entries::{Entry, conflict};
use crate::engine::total_order::answer::Answer;
use crate::history::{Datum, History};
use crate::sort;
use crate::spec::named::value::normal;
use crate::spec::{Named, RecordedSpec, SpecKind, object_of};
use rustc_hash::FxHashMap;
use tribunal_base::csr::Csr;

/// The calls of a container, by what they do. Each is an item of the timeline.
pub(super) struct Decoded {
    pub discipline: Discipline,
    /// The insertion of each value. In a priority queue, the value that is found first comes first.
    inserts: Vec<u32>,
    finds: Vec<Find>,
    empty: Vec<u32>,
    lost: Vec<u32>,
    /// The calls that are legal in every state, and change nothing.
    pub idle: Vec<u32>,
}

/// A peek or a removal that returned a value.
struct Find {
    item: u32,
    /// `None` if it was never inserted.
    value: Option<u32>,
    removes: bool,
}

impl Decoded {
    /// `None` if the object is no such container. Most others show that in their first few calls.
    pub(super) fn new(history: &History, kind: SpecKind, line: &Timeline) -> Option<Self> {
        matches!(kind, SpecKind::Deque | SpecKind::OrderedSet).then_some(())?;
        let spec = Named::of_kind(kind, history, object_of(history, kind, *line.op.first()?)?).ok()?;
        (spec.given == Datum::Null || spec.given == Datum::List(Vec::new())).then_some(())?;

        let calls = Calls::new(history, line);
        let (mut inserted, mut found) = (Vec::new(), Vec::new());
        let (mut empty, mut lost, mut idle) = (Vec::new(), Vec::new(), Vec::new());
        let (mut fills_back, mut reads_back) = (None, None);
        for (item, call) in (0..).zip(calls.iter(&spec)) {
            let inserts = matches!(call.name, "push-back" | "push-front" | "add");
            let removes = matches!(call.name, "pop-back" | "pop-front" | "poll-last" | "poll-first");
            let peeks = matches!(call.name, "peek-back" | "peek-front" | "last" | "first");

            let at_back = call.name.ends_with("back") || call.name.ends_with("last");
            let end = if inserts { &mut fills_back } else { &mut reads_back };
            ((inserts || removes || peeks) && *end.get_or_insert(at_back) == at_back).then_some(())?;

            match call.result {
                None | Some(Datum::Bool(true)) if inserts => inserted.push((call.op.argument, item)),
                Some(Datum::Bool(false)) if inserts && kind == SpecKind::Deque => idle.push(item),
                Some(_) if inserts => return None,
                Some(Datum::Null) => empty.push(item),
                Some(value) => found.push((normal(&value), item, removes)),
                None if peeks => idle.push(item),
                None => lost.push(line.is_pending(item).then_some(item)?),
            }
        }
        (!calls.is_misfit.get()).then_some(())?;

        let discipline = match kind {
            SpecKind::OrderedSet => Discipline::Priority,
            _ if fills_back == reads_back => Discipline::Stack,
            _ => Discipline::Queue,
        };
        if discipline == Discipline::Priority {
            sort::by(
                &mut inserted,
                |a, b| if reads_back == Some(true) { b.0.cmp(&a.0) } else { a.0.cmp(&b.0) },
            );
        }

        // An inserted null could not be told from the result of an empty container.
        let numbers: FxHashMap<Datum, u32> =
            inserted.iter().map(|(value, _)| normal(value)).zip(0..).collect();
        (numbers.len() == inserted.len() && !numbers.contains_key(&Datum::Null)).then_some(())?;

        let find = |(value, item, removes)| Find { item, value: numbers.get(&value).copied(), removes };
        let finds = found.into_iter().map(find).collect();
        let inserts = inserted.iter().map(|&(_, item)| item).collect();
        Some(Self { discipline, inserts, finds, empty, lost, idle })
    }

    /// Groups the calls by value.
    ///
    /// # Errors
    /// A violation among the operations on one value.
    pub(super) fn lifetimes<'a>(&'a self, line: &'a Timeline) -> Result<Lifetimes<'a>, Answer> {
        let values = self.values(line)?;
        let peeks = self.finds.iter().filter(|find| !find.removes);
        let peeks = peeks.filter_map(|find| Some((find.value?, find.item)));
        let peeks = Some(Csr::new(values.len(), peeks));
        Ok(Lifetimes {
            line,
            discipline: self.discipline,
            values,
            peeks,
            empty: &self.empty,
            lost: &self.lost,
        })
    }

    fn values(&self, line: &Timeline) -> Result<Vec<Lifetime>, Answer> {
        let entries =
            (0..).zip(&self.inserts).map(|(priority, &insert)| Entry { insert, remove: NONE, priority });
        let mut values: Vec<Lifetime> = entries.map(|entry| Lifetime::new(entry, line)).collect();

        // The finds come in the order of their calls, so a removal is known before any peek that follows it.
        for &Find { item, value, removes } in &self.finds {
            let Some(value) = value else { return Err(conflict(line, item, vec![item])) };
            let of = &mut values[value as usize];

            let is_gone = of.remove != NONE && (removes || line.precedes(of.remove, item));
            if is_gone || line.precedes(item, of.insert) {
                let removals = self.finds.iter().filter(|find| find.removes && find.value == Some(value));
                let others = removals.map(|find| find.item).filter(|&other| other != item);
                return Err(conflict(line, item, others.chain([of.insert, item]).collect()));
            }

            if removes {
                of.removed_by(item, line);
            } else {
                of.found_by(item, line);
            }
        }
        Ok(values)
    }
}
