//! Results in the order of the input, though they are ready in any order.
//!
//! Three parties meet here. The reader takes a place for each job and waits while there is no room. The workers fill the places.
//! The reporter takes the results from the front. Waking a thread may take longer than checking a small history, so it is rare.
//! The reporter is woken when no other job is running, or when the reader waits and half the room can be cleared. Otherwise it
//! polls from time to time.

use std::collections::VecDeque;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// The places of a run.
pub(super) struct ReorderBuffer<T> {
    state: Mutex<State<T>>,
    /// Wakes the reporter.
    results: Condvar,
    /// Wakes the reader.
    cleared: Condvar,
    /// The most that the places may weigh together. A heavier place must be alone.
    room: usize,
}

struct State<T> {
    places: VecDeque<Place<T>>,
    /// The number of the first place.
    first: usize,
    weight: usize,
    /// The number of places that are filled, and their weight.
    filled: (usize, usize),
    /// Inputs that are read to their end.
    inputs: usize,
    reader: Reader,
    /// Results are no longer taken.
    abandoned: bool,
}

struct Place<T> {
    weight: usize,
    results: Option<Vec<T>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Reader {
    Reads,
    Waits,
    /// True if it read everything.
    Ended(bool),
}

/// The content at the front of the buffer.
pub(super) enum Next<T> {
    /// Results, in order.
    Results(Vec<T>),
    /// Nothing yet. If no job is running either, it has the number of inputs that are fully read.
    Nothing(Option<usize>),
    /// Nothing, and nothing will come; true if everything was read.
    End(bool),
}

impl<T> ReorderBuffer<T> {
    pub(super) fn new(room: usize) -> Self {
        let state = State {
            places: VecDeque::new(),
            first: 0,
            weight: 0,
            filled: (0, 0),
            inputs: 0,
            reader: Reader::Reads,
            abandoned: false,
        };
        Self { state: Mutex::new(state), results: Condvar::new(), cleared: Condvar::new(), room }
    }

    fn state(&self) -> MutexGuard<'_, State<T>> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes the next place, once there is room for it; `None` if no more are wanted.
    pub(super) fn take(&self, weight: usize) -> Option<usize> {
        let mut state = self.state();
        if state.weight > 0 && state.weight + weight > self.room {
            state.reader = Reader::Waits;
            self.wake(&state);
            let full = |state: &mut State<T>| !state.abandoned && state.weight > self.room / 2;
            state = self.cleared.wait_while(state, full).unwrap_or_else(PoisonError::into_inner);
            state.reader = Reader::Reads;
        }
        if state.abandoned {
            return None;
        }
        state.weight += weight;
        state.places.push_back(Place { weight, results: None });
        Some(state.first + state.places.len() - 1)
    }

    /// Puts the results of a job in its place.
    pub(super) fn fill(&self, place: usize, results: Vec<T>) {
        let mut state = self.state();
        let index = place - state.first;
        let place = &mut state.places[index];
        place.results = Some(results);
        let weight = place.weight;
        state.filled = (state.filled.0 + 1, state.filled.1 + weight);
        self.wake(&state);
    }

    /// Wakes the reporter, if that is worth it.
    fn wake(&self, state: &State<T>) {
        let all = state.filled.0 == state.places.len();
        let clears = state.reader == Reader::Waits && state.weight - state.filled.1 <= self.room / 2;
        if (all || clears) && state.places.front().is_none_or(|place| place.results.is_some()) {
            self.results.notify_one();
        }
    }

    /// One more input is read to its end.
    pub(super) fn end_input(&self) {
        self.state().inputs += 1;
    }

    /// The reader ends; `whole`: it has read everything.
    pub(super) fn end(&self, whole: bool) {
        let mut state = self.state();
        state.reader = Reader::Ended(whole);
        self.wake(&state);
    }

    /// Takes all results that stand at the front; waits up to `patience` for the first.
    pub(super) fn next(&self, patience: Duration) -> Next<T> {
        let mut state = self.state();
        let nothing = |state: &mut State<T>| match state.places.front() {
            Some(place) => place.results.is_none(),
            None => !matches!(state.reader, Reader::Ended(_)),
        };
        if nothing(&mut state) {
            state = self.results.wait_timeout(state, patience).unwrap_or_else(PoisonError::into_inner).0;
        }
        let mut ready = Vec::new();
        while let Some(results) = state.places.front_mut().and_then(|place| place.results.take()) {
            let weight = state.places.pop_front().map_or(0, |place| place.weight);
            state.first += 1;
            state.weight -= weight;
            state.filled = (state.filled.0 - 1, state.filled.1 - weight);
            ready.extend(results);
        }
        if state.reader == Reader::Waits && state.weight <= self.room / 2 {
            self.cleared.notify_one();
        }
        match state.reader {
            _ if !ready.is_empty() => Next::Results(ready),
            Reader::Ended(whole) if state.places.is_empty() => Next::End(whole),
            _ => Next::Nothing(state.places.is_empty().then_some(state.inputs)),
        }
    }

    /// Says that results are no longer taken: the reader ends.
    pub(super) fn abandon(&self) {
        self.state().abandoned = true;
        self.cleared.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;
    use std::thread;

    const LONG: Duration = Duration::from_secs(60);

    /// All results until the end, and whether everything was read.
    fn drain<T>(buffer: &ReorderBuffer<T>) -> (Vec<T>, bool) {
        let mut all = Vec::new();
        loop {
            match buffer.next(LONG) {
                Next::Results(results) => all.extend(results),
                Next::Nothing(_) => {}
                Next::End(whole) => return (all, whole),
            }
        }
    }

    #[test]
    fn results_come_in_order_whichever_is_ready_first() {
        let buffer = Arc::new(ReorderBuffer::new(8));
        let reader = {
            let buffer = Arc::clone(&buffer);
            thread::spawn(move || {
                let workers = (0..200_usize).map(|job| {
                    // Every tenth is as heavy as all the room.
                    let place = buffer.take(if job % 10 == 9 { 8 } else { 1 }).expect("results are wanted");
                    let buffer = Arc::clone(&buffer);
                    thread::spawn(move || {
                        thread::sleep(Duration::from_micros(job as u64 * 7919 % 500));
                        buffer.fill(place, vec![job; job % 3]);
                    })
                });
                workers.for_each(drop);
                buffer.end(true);
            })
        };
        let expected: Vec<usize> = (0..200).flat_map(|job| vec![job; job % 3]).collect();
        assert_eq!(drain(&buffer), (expected, true));
        reader.join().unwrap();
    }

    #[test]
    #[ignore = "slow: waits for a timeout"]
    fn the_reader_waits_for_room_and_ends_with_the_reporter() {
        let buffer = Arc::new(ReorderBuffer::<u8>::new(2));
        assert_eq!((buffer.take(1), buffer.take(1)), (Some(0), Some(1)));
        let third = {
            let buffer = Arc::clone(&buffer);
            thread::spawn(move || buffer.take(1))
        };
        buffer.fill(1, vec![1]);
        assert!(
            matches!(buffer.next(Duration::from_millis(20)), Next::Nothing(None)),
            "the first is in work"
        );
        assert!(!third.is_finished());
        buffer.abandon();
        assert_eq!(third.join().unwrap(), None);
    }

    #[test]
    fn an_end_before_its_time_is_told() {
        let buffer = ReorderBuffer::new(2);
        buffer.end_input();
        assert!(matches!(buffer.next(Duration::ZERO), Next::Nothing(Some(1))));
        let place = buffer.take(1).unwrap();
        buffer.fill(place, vec![7]);
        buffer.end(false);
        assert_eq!(drain(&buffer), (vec![7], false));
    }
}
