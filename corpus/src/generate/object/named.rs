//! Objects of the data types with named calls, built from their definitions alone.
//!
//! A definition says which arguments fit, but not which make sense. So a client tries some calls on the current object, and
//! prefers a call that changes it and keeps it small. Arguments come from recent arguments and answers. The object then answers
//! at the moment of the effect, when others may have changed it.

use super::{Effect, Fresh, Object};
use crate::generate::Generate;
use crate::generate::draft::{ABSENT, Called, Draft, NEVER, Row};
use crate::generate::plans::{Event, Kind};
use crate::generate::random::Random;
use std::collections::VecDeque;
use tribunal_checker::history::{Datum, Function, Outcome};
use tribunal_checker::spec::named::{Call, Definition, Parameter, Returns, Simulated};

/// How many values are remembered per object. Also the minimum number of keys of a type whose keys form one object.
const FEW: usize = 8;

/// How often a client tries another call, and other arguments for it.
const TRIES: usize = 6;

/// How many other calls may replace one that has no answer.
const DRAWS: usize = 1_000;

/// The initial value of a type that needs one. With two parties, a call that waits frees at most one other.
const NEEDED: i64 = 2;

/// A call that has arrived and cannot leave yet.
struct Waiter {
    row: Row,
    event: Event,
}

pub(in crate::generate) struct Named {
    definition: &'static Definition,
    options: Generate,
    initial: Datum,
    first: Simulated,
    /// No call had an answer in some state. Only a user's type can be so.
    is_stuck: bool,
    objects: Vec<Simulated>,
    kept: Option<Vec<Simulated>>,
    /// For each object the values that were passed or answered last.
    recent: Vec<VecDeque<Datum>>,
    calls: Vec<Called>,
    /// The process of each client, as far as its calls have shown it.
    processes: Vec<u32>,
    waiting: Vec<Waiter>,
    fresh: Fresh,
    /// Chooses among the answers that an object may give.
    random: Random,
}

impl Named {
    pub(super) fn new(options: &Generate, definition: &'static Definition) -> Self {
        Self::begun_by(options, definition, &|given| Simulated::new(definition, given.clone()))
            .expect("a built-in type begins with nothing or a number")
    }

    /// `None` if the type begins neither with nothing nor with a number.
    pub(in crate::generate) fn begun_by(
        options: &Generate,
        definition: &'static Definition,
        begin: &dyn Fn(&Datum) -> Option<Simulated>,
    ) -> Option<Self> {
        let (object, initial) =
            [Datum::Null, Datum::Int(NEEDED)].into_iter().find_map(|given| Some((begin(&given)?, given)))?;
        let count = if definition.is_whole { 1 } else { options.keys };
        Some(Self {
            definition,
            options: options.clone(),
            initial,
            first: object.clone(),
            is_stuck: false,
            objects: vec![object; count],
            kept: None,
            recent: vec![VecDeque::new(); count],
            calls: Vec::new(),
            processes: (0..).take(options.processes).collect(),
            waiting: Vec::new(),
            fresh: Fresh::new(options.values),
            random: Random::new(!options.seed),
        })
    }

    /// Some key of a type whose keys are one object.
    fn inner_key(&self, random: &mut Random) -> Datum {
        Datum::text(&format!("x{}", random.index(self.options.keys.max(FEW))))
    }

    /// A value that a parameter takes.
    fn value(&self, parameter: &Parameter, object: usize, random: &mut Random) -> Datum {
        // A parameter that takes a list takes anything. Any other optional parameter is an amount or a word from its description.
        let is_free = !parameter.is_optional || parameter.takes(&Datum::List(Vec::new()));
        let (recent, words) = (&self.recent[object], parameter.what.split([' ', ',']).collect::<Vec<_>>());
        let draw = |random: &mut Random| match random.index(8) {
            0..4 if parameter.is_optional => Datum::Null,
            // A writer cannot tell that a user's type needs a null spelled out.
            0 if !self.definition.is_own => Datum::Null,
            _ if is_free && self.definition.is_whole && parameter.is_optional && random.chance(0.5) => {
                self.inner_key(random)
            }
            _ if is_free && !recent.is_empty() && random.chance(0.9) => {
                recent[random.index(recent.len())].clone()
            }
            _ if parameter.takes(&Datum::Int(1)) => Datum::Int(1 + random.index(3) as i64),
            _ => match words[random.index(words.len())] {
                word @ ("true" | "false") => Datum::Bool(word == "true"),
                word => Datum::text(word),
            },
        };
        (0..64).map(|_| draw(random)).find(|value| parameter.takes(value)).unwrap_or(Datum::Int(1))
    }

    /// The `value` of a call. `new` is what it puts in.
    fn argument(&self, call: &Call, new: Option<i64>, object: usize, random: &mut Random) -> Datum {
        let one = |parameter: &Parameter| match new {
            Some(new) if parameter.name == "value" && !parameter.is_optional => Datum::Int(new),
            _ => self.value(parameter, object, random),
        };
        let mut values: Vec<Datum> = call.parameters.iter().map(one).collect();
        while values.last() == Some(&Datum::Null) && call.parameters[values.len() - 1].is_optional {
            values.pop();
        }
        if call.parameters.len() > 1 && !values.is_empty() {
            Datum::List(values)
        } else {
            values.pop().unwrap_or(Datum::Null)
        }
    }

    /// Draws a read-only call if `looks` is set, and another call otherwise.
    fn draw(&mut self, looks: bool, object: usize, process: u32, random: &mut Random) -> Called {
        let definition = self.definition;
        let is_half = |call: &Call| definition.waits() && ["arrive", "leave"].contains(&call.name);
        let looks = definition.calls().any(Call::looks) && (looks || definition.calls().all(Call::looks));
        let calls: Vec<&Call> =
            definition.calls().filter(|call| call.looks() == looks && !is_half(call)).collect();
        let (new, mut tries) = (self.fresh.next(random), 0);
        loop {
            let call = calls[random.index(calls.len())];
            let key = match (definition.is_whole, self.options.keys) {
                (true, _) if !call.is_on_all => self.inner_key(random),
                (true, _) | (false, 1) => Datum::Null,
                (false, _) => Datum::text(&format!("x{object}")),
            };
            let argument = self.argument(call, Some(new).filter(|_| !looks), object, random);
            let mut called = Called { call, key, argument, result: None };
            if looks || call.waits() {
                return called;
            }
            // If a call needs only a value and does nothing with a new one, it needs an old one, to remove or acknowledge it.
            let new = Some(new).filter(|_| call.parameters.iter().filter(|one| !one.is_optional).count() > 1);
            let now = &self.objects[object];
            let changed = |argument: &Datum| {
                let outcomes = now.call(call, process.into(), &called.key, argument, None);
                outcomes.into_iter().find(|(_, after)| !after.is_like(now)).map(|(_, after)| after.size())
            };
            let others = (1..TRIES).map(|_| self.argument(call, new, object, random));
            let found = [called.argument.clone()]
                .into_iter()
                .chain(others)
                .find_map(|argument| Some((changed(&argument)?, argument)));
            let is_good = found.as_ref().is_some_and(|(size, _)| *size <= now.size().max(FEW));
            let is_idle = found.is_none();
            called.argument = found.map_or(called.argument, |found| found.1);
            tries += 1;
            if is_good || tries == TRIES || is_idle && random.chance(0.2) {
                return called;
            }
        }
    }

    /// Runs a call with one of its answers. Returns false if it has none in this state.
    fn run(&mut self, op: usize, object: usize, process: u32) -> bool {
        let Called { call, key, argument, .. } = &self.calls[op];
        let ask =
            |result: Option<&Datum>| self.objects[object].call(call, process.into(), key, argument, result);
        let mut outcomes = ask(None);
        if outcomes.is_empty() {
            return false;
        }
        let (mut answer, mut after) = outcomes.swap_remove(self.random.index(outcomes.len()));
        // Where the definition leaves the new version open, the system chooses one.
        if answer == Datum::Bool(true)
            && matches!(call.returns, Returns::Version | Returns::Conditional)
            && *call.argument("value", argument) != Datum::Null
        {
            let tagged = Datum::map(vec![("version".into(), Datum::text(&format!("t{op}")))]);
            (answer, after) = ask(Some(&tagged)).pop().unwrap_or((answer, after));
        }
        self.objects[object] = after;
        let result = Some(answer).filter(|_| call.returns != Returns::Nothing);
        let (recent, passed) =
            (&mut self.recent[object], call.parameters.iter().map(|one| call.argument(one.name, argument)));
        for value in passed
            .chain(&result)
            .flat_map(parts)
            .filter(|value| matches!(value, Datum::Int(_) | Datum::Text(_)))
        {
            recent.retain(|other| other != value);
            recent.push_front(value.clone());
            recent.truncate(FEW);
        }
        self.calls[op].result = result;
        true
    }

    /// Runs one half of a call that waits. Returns false if it cannot run yet.
    fn half(&mut self, name: &str, row: &Row) -> bool {
        let (call, object) = (
            self.definition.call(name).expect("a call that waits has halves"),
            &mut self.objects[row.object as usize],
        );
        object
            .call(call, row.process.into(), &Datum::Null, &Datum::Null, Some(&Datum::Bool(true)))
            .pop()
            .map(|(_, after)| *object = after)
            .is_some()
    }

    /// Lets a call arrive, and releases the waiting calls that can leave.
    fn arrive(&mut self, row: &Row, event: Event) -> Effect {
        let before = self.objects[row.object as usize].clone();
        self.half("arrive", row);
        let is_through = event.kind == Kind::Ghost || self.half("leave", row);
        // The last client that can still call gives up, because nobody would come.
        let gives_up = !is_through && self.waiting.len() + 1 == self.options.processes;
        self.calls[event.op as usize].result = Some(Datum::Bool(!gives_up));
        if gives_up {
            self.objects[row.object as usize] = before;
        } else if !is_through {
            self.waiting.push(Waiter { row: *row, event });
            return Effect::Waits;
        } else if let Some(at) = self.waiting.iter().position(|other| other.row.object == row.object)
            && self.half("leave", &{ self.waiting[at].row })
        {
            let Event { client, op, .. } = self.waiting.remove(at).event;
            return Effect::Wakes { client, op };
        }
        Effect::Done
    }
}

/// The items of a list, the members of an object, or the value itself.
fn parts(value: &Datum) -> Vec<&Datum> {
    match value {
        Datum::List(items) => items.iter().collect(),
        Datum::Map(members) => members.iter().map(|member| &member.1).collect(),
        value => vec![value],
    }
}

impl Object for Named {
    fn choose(&mut self, client: u32, _: usize, random: &mut Random) -> Option<Row> {
        let (object, looks) = (random.index(self.objects.len()), random.chance(self.options.reads));
        let called = self.draw(looks, object, self.processes[client as usize], random);
        self.calls.push(called);
        Some(Row::new(Function::Call, u32::try_from(object).expect("checked with the options"), ABSENT))
    }

    fn apply(&mut self, row: &mut Row, event: Event) -> Effect {
        let (op, object) = (event.op as usize, row.object as usize);
        if event.kind == Kind::Effect {
            self.processes[event.client as usize] = row.process;
        }
        if self.calls[op].call.waits() {
            return self.arrive(row, event);
        }
        // A call may have no answer at all, such as an increment of a text. Then another call replaces it.
        for _ in 0..DRAWS {
            if self.is_stuck || !self.calls[op].call.waits() && self.run(op, object, row.process) {
                return Effect::Done;
            }
            let mut random = Random::new(self.random.bits());
            self.calls[op] = self.draw(false, object, row.process, &mut random);
        }
        self.is_stuck = true;
        Effect::Done
    }

    fn keep(&mut self) {
        // Calls that wait would lose their arrival.
        self.kept = (!self.definition.waits()).then(|| self.objects.clone());
    }

    fn fall_back(&mut self) {
        if let Some(kept) = self.kept.take() {
            self.objects = kept;
        }
    }

    fn hand_over(self: Box<Self>, draft: &mut Draft) {
        // A call that is still waiting at the end has no answer.
        draft.rows.iter_mut().filter(|row| row.end == NEVER).for_each(|row| row.outcome = Outcome::Info);
        (draft.named, draft.is_stuck) = (Some((self.definition, self.first)), self.is_stuck);
        (draft.calls, draft.initial) =
            (self.calls, Some(self.initial).filter(|initial| *initial != Datum::Null));
    }
}
