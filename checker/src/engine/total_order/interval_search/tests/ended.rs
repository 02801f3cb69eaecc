//! A search that is stopped again and again, and resumes each time from its bytes alone, gives the same result as an
//! uninterrupted one.

use super::super::context::Context;
use super::super::lost_values::Tokens;
use super::super::portfolio::{NO_EARLY_REFUTATION, Searched, search};
use super::{Action, crowd, int};
use crate::engine::tests::small;
use crate::engine::total_order::saving::Saving;
use crate::engine::total_order::saving::traced::Traced;
use crate::limits::{Limits, Meter, SavedSearches, Stop};
use crate::problem::{Item, Problem};
use crate::spec::{Interned, Machine, NextStates, Register, SequentialSpec};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use tribunal_tiers::by_tier;

/// Stops the search after a given number of steps.
struct Ending<'a> {
    machine: Interned<'a, Register>,
    left: AtomicU64,
    flag: Arc<AtomicBool>,
}

impl Machine for Ending<'_> {
    fn initial(&self) -> u32 {
        self.machine.initial()
    }

    fn step(&self, state: u32, action: u32) -> Result<NextStates, Stop> {
        if self.left.fetch_sub(1, Ordering::Relaxed) == 1 {
            self.flag.store(true, Ordering::Relaxed);
        }
        self.machine.step(state, action)
    }
}

/// The answer, and how many times the search was ended.
fn resumed(items: &[Item], actions: &[Action], steps: u64) -> (Searched, u32) {
    let (problem, register) = (Problem::new(items), Register { initial: int(0) });
    let observer: Vec<bool> = actions.iter().map(|(op, ret)| register.observes(op, ret.as_ref())).collect();
    let tokens = Tokens::default();
    let mut searches = SavedSearches::default();
    for ended in 0.. {
        let (flag, tables) = (Arc::new(AtomicBool::new(false)), Meter::unlimited());
        let meter = Meter::start(&Limits { interrupt: Some(Arc::clone(&flag)), ..Limits::default() });
        let machine = Interned::new(&register, actions, &tables).unwrap();
        let machine = Ending { machine, left: AtomicU64::new(steps), flag };
        let machines = [Traced::new(Box::new(machine), &observer, &tables)];
        let name = || 1;
        let saving = Saving::new(&meter, &tables, &searches, &machines, (&name, 0), &small::PACE);
        let cx = Context::new(&problem, &machines[0], &observer, &tokens, &tables).at(&small::PACE);
        match search(Context { saving: Some(&saving), ..cx }, NO_EARLY_REFUTATION) {
            Ok(answer) => return (answer, ended),
            Err((stop, _)) => assert_eq!(stop, Stop::Interrupted),
        }
        drop(saving);
        assert_eq!(meter.spent(), 0, "what was taken is given back");
        searches = searches.states().into_iter().collect();
    }
    unreachable!("it ends")
}

#[test]
fn an_ended_search_goes_on_to_the_same_answer() {
    for (threads, reads) in [(1, [3, 5, 1, 7, 9, 2]), (2, [3, 5, 1, 7, 9, 3])] {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let (items, actions) = crowd(&reads);
        let (expected, never) = pool.install(|| resumed(&items, &actions, u64::MAX));
        assert_eq!(never, 0);
        let steps = by_tier(100_003, 30_011);
        let (answer, ended) = pool.install(|| resumed(&items, &actions, steps));
        assert_eq!(answer, expected, "{reads:?}, ended every {steps} steps");
        assert!(ended > 2, "{reads:?} is too easy: {ended}");
    }
}
