//! The calls of a deque, a work queue or a message group as moves of numbered values, and what they say about its size.

use super::super::call::Call;
use super::super::sweep::World;
use super::super::{NONE, Timeline};
use crate::history::Datum;
use crate::spec::named::value::{items, normal, number};
use crate::spec::{Named, SequentialSpec, SpecKind, places};
use std::collections::VecDeque;
use tribunal_base::interner::Interner;
use tribunal_base::sort::Sort;

/// The least and the greatest size.
type Sizes = (i32, i32);

const ANY: Sizes = (0, i32::MAX);

/// What a call does.
#[derive(Clone, Copy)]
pub(super) struct Move {
    /// It works at the back.
    pub at_back: bool,
    /// The value that it puts in, or [`NONE`].
    pub puts: u32,
    /// Where its values begin in [`Moves::named`], and how many there are.
    values: (u32, u32),
    /// The call shows that the values are at its end.
    pub shows: bool,
    /// The call removes the values.
    pub takes: bool,
    pub clears: bool,
    /// The sizes at which it is legal.
    sizes: Sizes,
    /// How it changes the number of messages that were given back. While there are any, no new one is delivered.
    gives_back: i8,
}

/// All calls.
#[derive(Clone)]
pub(super) struct Moves {
    pub moves: Vec<Move>,
    /// The values that the calls name. For each call, the one at its end comes first.
    named: Vec<u32>,
    /// The number of initial values. They have the lowest numbers.
    pub initial: u32,
    /// For each value the call that puts it in and the one that takes it out, or [`NONE`].
    pub put_by: Vec<u32>,
    pub taken_by: Vec<u32>,
    /// Pairs of calls that come in this order. A call that is paired with itself cannot be placed.
    pub orders: Vec<(u32, u32)>,
    /// The pops whose outcome is unknown.
    pub lost_pops: Vec<u32>,
    /// The effect of each call that returned is known. Otherwise only the pairs are certain.
    pub is_exact: bool,
}

/// Numbers values in the order in which they appear.
#[derive(Default)]
struct Numbers {
    of: Interner<Datum>,
    /// The numbers of the values that calls name.
    named: Vec<u32>,
}

impl Numbers {
    fn number(&mut self, value: &Datum) -> u32 {
        self.of.intern(normal(value))
    }

    fn name(&mut self, values: &[Datum]) -> (u32, u32) {
        for value in values {
            let number = self.number(value);
            self.named.push(number);
        }
        ((self.named.len() - values.len()) as u32, values.len() as u32)
    }
}

impl Moves {
    /// `None` if a value is put in twice, or if a call does not fit the type.
    pub(super) fn new(
        kind: SpecKind,
        spec: &Named,
        calls: impl Iterator<Item = Call>,
        line: &Timeline,
    ) -> Option<Self> {
        let (initial, mut numbers) = (spec.initial(), Numbers::default());
        numbers.of.reserve(line.op.len() / 2);
        initial.iter().for_each(|(_, value)| _ = numbers.number(value));
        (numbers.of.count() == initial.len() && numbers.of.get(&Datum::Null).is_none()).then_some(())?;
        let capacity = places(&spec.given).map(|places| places.0);
        let (mut moves, mut is_exact) = (Vec::with_capacity(line.op.len()), true);
        let mut lost_pops = Vec::new();
        for (call, &ret) in calls.zip(&line.ret) {
            lost_pops.extend((call.name.starts_with("pop-") && ret == NONE).then_some(moves.len() as u32));
            let fits = call
                .result
                .as_ref()
                .is_none_or(|result| spec.definition.row(call.op.row).returns.fits(result));
            let of = Move::new(&call, kind, capacity, &mut numbers).filter(|_| fits);
            is_exact &= of.is_some() || ret == NONE;
            moves.push(of.unwrap_or(Move { at_back: call.name == "pop-back", ..Move::IDLE }));
        }
        let (initial, mut put_by) = (initial.len() as u32, vec![NONE; numbers.of.count()]);
        for (item, of) in (0..).zip(&moves).filter(|(_, of)| of.puts != NONE) {
            (of.puts >= initial && std::mem::replace(&mut put_by[of.puts as usize], item) == NONE)
                .then_some(())?;
        }
        (moves.len() == line.op.len() && i32::try_from(numbers.named.len() + put_by.len()).is_ok())
            .then_some(())?;
        let (taken_by, named) = (vec![NONE; put_by.len()], numbers.named);
        let mut all =
            Self { moves, named, initial, taken_by, put_by, lost_pops, is_exact, orders: Vec::new() };
        let mut uses = Vec::with_capacity(all.named.len());
        for (item, of) in (0_u32..).zip(&all.moves) {
            uses.extend(all.values(of).iter().map(|&value| (value, item)));
        }
        uses.sort_by_rank();
        let mut lists = (Vec::new(), Vec::new());
        for uses in uses.chunk_by(|a, b| a.0 == b.0) {
            all.is_exact &= all.follow(uses, kind, line, &mut lists).is_some();
        }
        Some(all)
    }

    /// The values that a call names, the one at its end first.
    pub(super) fn values(&self, of: &Move) -> &[u32] {
        &self.named[of.values.0 as usize..][..of.values.1 as usize]
    }

    /// Lets a pop of unknown outcome take a value that nobody else takes.
    pub(super) fn assume(&mut self, pop: u32, value: u32) {
        let values = (self.named.len() as u32, 1);
        self.named.push(value);
        self.moves[pop as usize] = Move { values, shows: true, takes: true, ..self.moves[pop as usize] };
        self.taken_by[value as usize] = pop;
        let put = self.put_by[value as usize];
        self.orders.extend((put != NONE).then_some((put, pop)));
    }

    /// Orders the calls that show a value before the pop that is [assumed](Self::assume) to take it.
    pub(super) fn order_before_assumed(&mut self) {
        let mut orders = Vec::new();
        for (item, of) in (0..).zip(&self.moves).filter(|(_, of)| of.shows && !of.takes) {
            let takers = self.values(of).iter().map(|&value| self.taken_by[value as usize]);
            orders.extend(
                takers.filter(|pop| self.lost_pops.binary_search(pop).is_ok()).map(|pop| (item, pop)),
            );
        }
        self.orders.append(&mut orders);
    }

    /// Whether each call finds its sizes and values in this order. The order must keep the times and [`orders`](Self::orders).
    pub(super) fn allow(&self, order: &[u32], kind: SpecKind) -> bool {
        let mut held: VecDeque<u32> = (0..self.initial).collect();
        // Of a message group, this many of the first values were delivered.
        let (mut state, mut delivered) = ((self.initial as i32, 0), 0);
        order.iter().all(|&item| {
            let (of, mut is_legal) = (&self.moves[item as usize], false);
            self.step(&{ state }, item, &mut |after| (state, is_legal) = (after, true));
            let (values, length) = (self.values(of), held.len());
            if of.shows {
                let at = |place| held[if of.at_back { length - 1 - place } else { place }];
                is_legal &= values.len() <= length && (0..values.len()).map(at).eq(values.iter().copied());
                delivered = values.len().max(delivered);
                is_legal &= kind != SpecKind::MessageGroup || delivered > 0 || length == 0;
            }
            match (of.puts, of.at_back) {
                (NONE, _) if of.clears => held.clear(),
                (NONE, _) if !of.takes || !is_legal => {}
                (NONE, _) if !of.shows => {
                    let place = held.iter().take(delivered).position(|value| values == [*value]);
                    is_legal = place.and_then(|place| held.remove(place)).is_some();
                    delivered = delivered.saturating_sub(1);
                }
                (NONE, true) => held.truncate(length - values.len()),
                (NONE, false) => _ = held.drain(..values.len()),
                (value, true) => held.push_back(value),
                (value, false) => held.push_front(value),
            }
            is_legal
        })
    }

    /// Orders the calls that name one value; `None` if that order is open. The last argument is scratch.
    fn follow(
        &mut self,
        uses: &[(u32, u32)],
        kind: SpecKind,
        line: &Timeline,
        (seen, settled): &mut (Vec<u32>, Vec<u32>),
    ) -> Option<()> {
        let (value, is_named_twice) =
            (uses[0].0, uses.windows(2).find(|two| two[0] == two[1]).map(|two| two[0].1));
        seen.clear();
        settled.clear();
        for &(_, item) in uses {
            if self.moves[item as usize].shows { seen.push(item) } else { settled.push(item) }
        }
        seen.sort_by_rank_of(|&item| line.ret[item as usize]);
        if value >= self.initial && self.put_by[value as usize] == NONE || is_named_twice.is_some() {
            let wrong = is_named_twice.or(seen.first().copied())?;
            self.orders.push((wrong, wrong));
            return Some(());
        }
        // An acknowledgement has an effect for certain only if it began after its delivery.
        let follows = |(at, &item): (usize, &u32)| {
            seen.get(at).is_some_and(|&seen| line.ret[seen as usize] < line.call[item as usize])
        };
        (settled.iter().enumerate().all(follows) && (kind == SpecKind::WorkQueue || settled.len() < 2))
            .then_some(())?;
        if kind == SpecKind::WorkQueue {
            for (at, again) in seen.drain(1..).enumerate() {
                let requeue = settled.get(at).filter(|&&item| self.moves[item as usize].gives_back == 1);
                self.orders.push((requeue.copied().unwrap_or(again), again));
                self.moves[again as usize] = Move { gives_back: -1, ..Move::IDLE };
            }
        }
        let put = self.put_by[value as usize];
        let taken = seen.iter().chain(&*settled).copied().find(|&item| self.moves[item as usize].takes);
        self.taken_by[value as usize] = taken.unwrap_or(NONE);
        for &item in &*seen {
            self.orders.extend((put != NONE).then_some((put, item)));
            if let Some(taken) = taken.filter(|&taken| taken != item) {
                self.orders.push((item, if self.moves[item as usize].takes { item } else { taken }));
            }
        }
        Some(())
    }
}

impl Move {
    const IDLE: Self = Self {
        at_back: false,
        puts: NONE,
        values: (0, 0),
        shows: false,
        takes: false,
        clears: false,
        sizes: ANY,
        gives_back: 0,
    };

    fn new(call: &Call, kind: SpecKind, capacity: Option<i64>, numbers: &mut Numbers) -> Option<Self> {
        let (argument, is_group) = (&call.op.argument, kind == SpecKind::MessageGroup);
        let idle = Self { at_back: call.name.ends_with("back") || call.name == "send", ..Self::IDLE };
        // No history is long enough for a size that does not fit.
        let fit = |size: i64| size.clamp(-1, i32::MAX.into()) as i32;
        let exactly = |size: Option<i64>| size.map_or(ANY, |size| (fit(size), fit(size)));
        let told = call.result.as_ref().and_then(number);
        let mut found = |values: &[Datum], is_all: bool| Self {
            values: numbers.name(values),
            shows: true,
            takes: !is_group && !call.is_quiet,
            // A message group may deliver fewer messages than it has. The replay checks when that is allowed.
            sizes: exactly((is_all && !is_group).then_some(values.len() as i64)),
            ..idle
        };
        Some(match (call.name, &call.result) {
            ("push-back" | "push-front", Some(Datum::Bool(false))) => {
                Self { sizes: exactly(capacity), ..idle }
            }
            ("push-back" | "push-front" | "send", _) => {
                let (least, most) = exactly(told.map(|size| size.saturating_sub(1)));
                Self {
                    puts: numbers.number(argument),
                    sizes: (least, capacity.map_or(most, |capacity| most.min(fit(capacity - 1)))),
                    ..idle
                }
            }
            ("clear", result) if *result != Some(Datum::Bool(false)) => {
                Self { clears: true, sizes: exactly(told), ..idle }
            }
            ("size", _) => Self { sizes: exactly(told), ..idle },
            ("is-empty", Some(Datum::Bool(is_empty))) => {
                Self { sizes: if *is_empty { (0, 0) } else { (1, i32::MAX) }, ..idle }
            }
            ("ack" | "requeue" | "nack" | "delete", None | Some(Datum::Bool(true))) => {
                let parts = Some(items(argument))
                    .filter(|_| call.name == "nack")
                    .unwrap_or(std::slice::from_ref(argument));
                let gives_back =
                    matches!(call.name, "requeue" | "nack") && parts.get(1) != Some(&Datum::Bool(false));
                Self {
                    values: numbers.name(parts.get(..1)?),
                    takes: is_group,
                    gives_back: gives_back.into(),
                    ..idle
                }
            }
            ("drain" | "drain-back" | "to-list" | "receive-many", Some(Datum::List(values))) => {
                let limit = number(argument).unwrap_or(i64::MAX);
                (values.len() as i64 <= limit).then(|| found(values, (values.len() as i64) < limit))?
            }
            (_, Some(Datum::Null)) => found(&[], true),
            ("pop-front" | "pop-back" | "peek-front" | "peek-back" | "receive", Some(value)) => {
                found(std::slice::from_ref(value), false)
            }
            (_, None) if call.is_quiet => idle,
            _ => return None,
        })
    }
}

impl World for Moves {
    /// The size, and how many of those messages were given back.
    type State = (i32, i32);

    #[inline]
    fn step(&self, &(size, back): &(i32, i32), item: u32, next: &mut dyn FnMut((i32, i32))) {
        let of = &self.moves[item as usize];
        let more = i32::from(of.puts != NONE) - if of.takes { of.values.1 as i32 } else { 0 };
        let gives_back = i32::from(of.gives_back);
        if (of.sizes == ANY || (of.sizes.0..=of.sizes.1).contains(&size)) && !(of.takes && back > 0) {
            next((if of.clears { 0 } else { size + more + gives_back }, back + gives_back));
        }
    }

    fn is_quiet(&self, item: u32) -> bool {
        let of = &self.moves[item as usize];
        of.puts == NONE && !of.takes && !of.clears && of.gives_back == 0
    }

    fn part(&self, item: u32) -> Option<u64> {
        let of = &self.moves[item as usize];
        (of.sizes == ANY && !of.clears && of.gives_back == 0).then_some(item.into())
    }
}
