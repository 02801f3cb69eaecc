//! Sets that converge: each element by itself.
//!
//! # Rules
//! 1. An element that is seen was there at first, or an addition of it had begun by then. A list that was read has no element
//!    twice.
//! 2. A final observation shows an element that was certainly added (or was there at first) if nobody ever removed it, or if it
//!    was added after all removals had ended.
//! 3. It does not show an element that a removal found and removed after all its additions had ended.
//! 4. If neither rule applies, all final observations agree, unless a change of unknown outcome may come late.
//!
//! These rules hold for grow-only sets, broadcasts, add-wins sets and last-writer-wins sets.
//!
//! # How long it was missing
//! An element that nobody removes is known to be there when its addition has ended, or somebody has seen it. Each later read that
//! lacks it is stale; if the last one does, it is lost.
//!
//! # Complexity
//! Linear in the lists that were read, and in the elements for each process. Finding missing elements takes one bit for each
//! element and read.

use super::{Broken, Found, Halt, Looks, Observer, by_key, by_observer, looks_by_key};
use crate::engine::judgement::Missing;
use crate::evidence::OneStep;
use crate::history::{Function, History, KeyId, OpId, Outcome};
use crate::limits::Meter;
use crate::sort;
use crate::spec::{Decoder, Element, Object, RecordedSpec, Set, SpecKind};
use rustc_hash::{FxHashMap, FxHashSet};

/// What was done to an element.
#[derive(Clone, Default)]
struct Changes {
    /// It was there at first.
    initial: bool,
    /// Additions and removals that happened for certain.
    adds: Vec<OpId>,
    removes: Vec<OpId>,
    /// An operation of unknown outcome may have added it, or removed it.
    may_add: bool,
    may_remove: bool,
    /// The earliest start of an operation that adds it.
    begun: Option<i64>,
}

/// Each observer's last observations: of single elements, and of the whole set before them.
#[derive(Default)]
struct Last<'a> {
    asked: FxHashMap<Element, Vec<(Observer, OpId)>>,
    whole: Vec<(Observer, OpId, FxHashSet<&'a Element>)>,
}

impl Last<'_> {
    /// Each observer's last observation of an element: the operation, and whether the element was there.
    fn of(&self, history: &History, element: &Element) -> impl Iterator<Item = (OpId, bool)> {
        let asked = self.asked.get(element).map_or(&[][..], Vec::as_slice);
        let own = |observer: Observer| asked.iter().any(|&(other, _)| other == observer);
        let whole = self.whole.iter().filter(move |(observer, ..)| !own(*observer));
        let answered = asked.iter().filter_map(|&(_, op)| Some((op, history.answer(op)?)));
        answered.chain(whole.map(|(_, op, shown)| (*op, shown.contains(element))))
    }
}

/// What a final observation of an element must show.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Must {
    Show(OpId),
    ShowInitial,
    Lack(OpId),
    Agree,
    Nothing,
}

impl Changes {
    /// Rules 2 to 4.
    fn must(&self, history: &History) -> Must {
        let behind =
            |op: OpId, others: &[OpId]| others.iter().all(|&other| history.end(other) < history.start(op));
        if !self.may_remove {
            if let Some(&add) = self.adds.iter().find(|&&add| behind(add, &self.removes)) {
                return Must::Show(add);
            }
            if self.initial && self.removes.is_empty() {
                return Must::ShowInitial;
            }
        }
        if !self.may_add {
            let found = |&&remove: &&OpId| history.answer(remove) == Some(true) && behind(remove, &self.adds);
            if let Some(&remove) = self.removes.iter().find(found) {
                return Must::Lack(remove);
            }
        }
        if self.may_add || self.may_remove { Must::Nothing } else { Must::Agree }
    }

    /// The time when all operations that certainly changed it had ended.
    fn ended(&self, history: &History) -> Option<i64> {
        self.adds.iter().chain(&self.removes).map(|&op| history.end(op)).max()
    }
}

pub(super) fn judge(history: &History, settle: i64, meter: &Meter, found: &mut Found) -> Result<(), Halt> {
    let mut decoder = Decoder::new(history);
    // An operation that does not fit the data type is an error, for every model.
    let looks = looks_by_key(history);
    for ops in by_key(history, SpecKind::Set) {
        for &op in &ops {
            Set::decode(&mut decoder, op)?;
        }
        let Some(key) = ops.first().and_then(|&op| history.micro(op).key()) else { continue };
        meter.check()?;
        let mut object = One {
            history,
            key,
            looks: &looks[key.index()],
            changes: FxHashMap::default(),
            reads: Vec::new(),
        };
        object.gather(&decoder, &ops)?;
        object.nothing_from_nowhere()?;
        object.missing(settle, meter, found)?;
        object.finals(settle, found)?;
    }
    Ok(())
}

/// One set.
struct One<'a> {
    history: &'a History,
    key: KeyId,
    looks: &'a Looks,
    changes: FxHashMap<Element, Changes>,
    /// Reads of the whole set that were answered, with what they showed.
    reads: Vec<(OpId, Vec<Element>)>,
}

impl One<'_> {
    fn gather(&mut self, decoder: &Decoder<'_>, ops: &[OpId]) -> Result<(), Halt> {
        let history = self.history;
        for element in Set::of_object(history, Object::Key(self.key))?.initial {
            self.changes.entry(element).or_default().initial = true;
        }
        for &op in ops {
            let value = history.micro(op).value;
            let certain = history.outcome(op) == Outcome::Ok;
            match history.function(op) {
                Function::Read => {
                    if let Some(value) = decoder.result(op) {
                        self.reads.push((op, decoder.elements(op, value)?));
                    }
                }
                Function::Contains => {}
                function => {
                    let changes = self.changes.entry(Element::Value(value)).or_default();
                    let adds = function == Function::Add;
                    match (adds, certain) {
                        (true, true) => changes.adds.push(op),
                        (true, false) => changes.may_add = true,
                        (false, true) => changes.removes.push(op),
                        (false, false) => changes.may_remove = true,
                    }
                    if adds {
                        let start = history.start(op);
                        changes.begun = Some(changes.begun.map_or(start, |begun| begun.min(start)));
                    }
                }
            }
        }
        Ok(())
    }

    /// Whether an element may be seen by an operation.
    fn may_be_there(&self, element: &Element, op: OpId) -> bool {
        self.changes.get(element).is_some_and(|changes| {
            changes.initial || changes.begun.is_some_and(|begun| begun <= self.history.end(op))
        })
    }

    /// Rule 1.
    fn nothing_from_nowhere(&self) -> Result<(), Broken> {
        let mut seen = FxHashSet::default();
        for (read, elements) in &self.reads {
            seen.clear();
            for element in elements {
                if !self.may_be_there(element, *read) {
                    return Err(Broken(OneStep::ThinAir, *read, Vec::new()));
                }
                if !seen.insert(element) {
                    return Err(Broken(OneStep::Repeated, *read, Vec::new()));
                }
            }
        }
        let history = self.history;
        for &(_, op) in self.looks.iter().filter(|look| history.answer(look.1) == Some(true)) {
            let element = Element::Value(history.micro(op).value);
            if history.function(op) == Function::Contains && !self.may_be_there(&element, op) {
                return Err(Broken(OneStep::ThinAir, op, Vec::new()));
            }
        }
        Ok(())
    }

    /// What each observer saw last.
    fn last(&self) -> Last<'_> {
        let history = self.history;
        let mut last = Last::default();
        for looks in by_observer(self.looks) {
            let mut seen = FxHashSet::default();
            for &(observer, op) in looks {
                if history.function(op) == Function::Read {
                    if let Ok(at) = self.reads.binary_search_by_key(&op, |read| read.0) {
                        last.whole.push((observer, op, self.reads[at].1.iter().collect()));
                    }
                    break;
                }
                let element = Element::Value(history.micro(op).value);
                if seen.insert(element.clone()) {
                    last.asked.entry(element).or_default().push((observer, op));
                }
            }
        }
        last
    }

    /// Rules 2 to 4.
    fn finals(&self, settle: i64, found: &mut Found) -> Result<(), Broken> {
        let history = self.history;
        let last = self.last();
        let mut elements: Vec<(&Element, &Changes)> = self.changes.iter().collect();
        sort::by(&mut elements, |a, b| a.0.cmp(b.0));
        for (element, changes) in elements {
            let must = changes.must(history);
            let ended = changes.ended(history).map(|ended| i128::from(ended) + i128::from(settle));
            let mut agreed: Option<(bool, OpId)> = None;
            for (op, shows) in last.of(history, element) {
                if ended.is_some_and(|ended| ended >= i128::from(history.start(op))) {
                    continue;
                }
                match must {
                    Must::Nothing => continue,
                    Must::Show(add) if !shows => return Err(Broken(OneStep::Lost, op, vec![add])),
                    Must::ShowInitial if !shows => return Err(Broken(OneStep::Lost, op, Vec::new())),
                    Must::Lack(remove) if shows => return Err(Broken(OneStep::Returned, op, vec![remove])),
                    Must::Agree => match agreed {
                        Some((other, with)) if other != shows => {
                            return Err(Broken(OneStep::Diverged, op, vec![with]));
                        }
                        _ => agreed = Some((shows, op)),
                    },
                    _ => {}
                }
                found.finals.push(op);
            }
        }
        Ok(())
    }

    /// Finds the elements that were added but missing, and for how long.
    fn missing(&self, settle: i64, meter: &Meter, found: &mut Found) -> Result<(), Halt> {
        let history = self.history;
        let only_added =
            |changes: &Changes| !changes.adds.is_empty() && changes.removes.is_empty() && !changes.may_remove;
        // When each was known to be there, and by which operation.
        let mut known: FxHashMap<&Element, (i64, OpId)> = FxHashMap::default();
        for (element, changes) in self.changes.iter().filter(|(_, changes)| only_added(changes)) {
            let first = changes.adds.iter().map(|&add| (history.end(add), add)).min();
            known.extend(first.map(|first| (element, first)));
        }
        let mut order: Vec<usize> = (0..self.reads.len()).collect();
        sort::by_key(&mut order, |read| std::cmp::Reverse(history.start(self.reads[read].0)));
        for (read, elements) in &self.reads {
            for element in elements {
                if let Some((since, _)) = known.get_mut(element) {
                    *since = (*since).min(history.end(*read));
                }
            }
        }
        let mut open: Vec<(&Element, (i64, OpId))> = known.into_iter().collect();
        sort::by(&mut open, |a, b| a.0.cmp(b.0));
        // Going back from the last read: the elements that all later reads showed.
        let mut seen_later = FxHashSet::default();
        let last = self.last();
        for read in order {
            meter.check()?;
            let (read, elements) = &self.reads[read];
            let shown: FxHashSet<&Element> = elements.iter().collect();
            open.retain(|&(element, (since, change))| {
                if shown.contains(element) {
                    seen_later.insert(element);
                    return true;
                }
                let start = history.start(*read);
                if start <= since {
                    return true;
                }
                // A replica that lacks it in the end has lost it, whatever another one shows later.
                let is_settled = self.changes[element]
                    .ended(history)
                    .is_none_or(|ended| ended.saturating_add(settle) < start);
                let is_final = is_settled && last.of(history, element).into_iter().any(|(op, _)| op == *read);
                let lost = is_final || !seen_later.contains(element);
                found.missing.push(Missing { change, read: *read, time: start - since, lost });
                false
            });
        }
        Ok(())
    }
}
