//! Injects faults by their schedule while the clients run, and records them.

use super::{CONNECT, Quota, Run, Settings, Stop, System, TICK};
use crate::faults::{Change, Injection, Schedule, Step};
use std::time::Instant;

/// The nanoseconds in which a signal reaches all threads of a server.
const DELIVERY: i64 = 50_000_000;

/// A fault that has begun.
struct Active {
    injection: Injection,
    name: String,
    /// On the clock of the history.
    start: i64,
    /// From when on it has had its effect.
    in_effect: i64,
    unknown_before: u64,
}

impl Run<'_> {
    /// Lets the faults take turns until the end, with quiet times between them.
    pub(super) fn inject_faults(&mut self, end: Instant) -> Result<(), Stop> {
        let Settings { faults, fault_interval, overlaps, seed, .. } = self.settings;
        let kinds: Vec<_> = faults.iter().map(|&fault| (fault, self.system.targets.of(fault))).collect();
        if let Some((fault, _)) = kinds.iter().find(|(_, targets)| targets.is_empty()) {
            return Err(format!("the fault `{}` has nothing to act on", fault.name()).into());
        }

        let quota = Quota::from_environment();
        let rounds = quota.map_or(usize::MAX, |quota| quota.faults.saturating_mul(kinds.len()));
        for round in Schedule::new(kinds, *fault_interval, *overlaps, *seed).take(rounds) {
            // A system that is broken again before it has recovered tests nothing.
            if !self.await_progress(end)? {
                break;
            }

            let earlier = self.summary.faults.len();
            let mut active = Vec::new();
            let played = self.play(&round, &mut active, end);
            active.iter().map(|fault| self.end_fault(fault)).fold(Ok(()), Result::and)?;
            played?;

            // A store may refuse a damaged file without ending.
            let has_damaged = self.summary.faults[earlier..].iter().any(|fault| fault.damages_files());
            if has_damaged && !self.await_progress(Instant::now() + CONNECT + self.settings.timeout)? {
                self.system.targets.repair_all()?;
            }
        }
        if self.system.targets.are_all_lost() {
            return Ok(());
        }
        match quota {
            Some(quota) => self.await_quota(quota, end),
            None => self.wait(end.saturating_duration_since(Instant::now()), "no fault"),
        }
    }

    fn await_quota(&mut self, quota: Quota, end: Instant) -> Result<(), Stop> {
        let before = self.workers.counts().ok;
        while Instant::now() < end {
            self.wait(TICK, "no fault")?;
            let state = self.workers.lock();
            if quota.is_met(state.history.counts.ok - before, &state.coverage.clients) {
                break;
            }
        }
        Ok(())
    }

    /// Waits until another operation completes. Returns whether one did.
    fn await_progress(&mut self, deadline: Instant) -> Result<bool, Stop> {
        let completed = self.workers.counts().ok;
        while self.workers.counts().ok == completed {
            if Instant::now() >= deadline || self.system.targets.are_all_lost() {
                return Ok(false);
            }
            self.wait(TICK, "recovering")?;
        }
        Ok(true)
    }

    /// Takes the steps of a round that come before the end. The caller ends the faults that stay `active`.
    fn play(&mut self, round: &[Step], active: &mut Vec<Active>, end: Instant) -> Result<(), Stop> {
        for step in round {
            let names: Vec<&str> = active.iter().map(|fault| fault.name.as_str()).collect();
            let activity = if names.is_empty() { "no fault".into() } else { names.join("; ") };
            self.wait(step.delay.min(end.saturating_duration_since(Instant::now())), &activity)?;
            if Instant::now() >= end {
                break;
            }

            match step.change {
                Change::Begin(injection) => self.begin_fault(injection, active)?,
                Change::End(injection) => {
                    let mut ended = active.extract_if(.., |fault| fault.injection == injection);
                    ended.try_for_each(|fault| self.end_fault(&fault))?;
                }
            }
        }
        Ok(())
    }

    fn begin_fault(&mut self, injection: Injection, active: &mut Vec<Active>) -> Result<(), String> {
        let System { nodes, replicas, targets, .. } = &mut self.system;
        let unknown_before = self.workers.counts().info;
        let start = self.workers.lock().history.now();

        self.workers.lock().stalls.begin_fault();
        let effect = targets.begin(injection);
        // A node without a process of the run's may have survived.
        if targets.processes() >= nodes.len() + replicas.len() && targets.kills_all(injection) {
            self.workers.lock().history.crash();
        }

        let name = effect.as_ref().map_or_else(|_| targets.describe(injection), |effect| effect.name.clone());
        let in_effect = self.workers.lock().history.now() + DELIVERY;
        active.push(Active { injection, name, start, in_effect, unknown_before });
        self.summary.faults.push(injection.fault);

        let effect = effect?;
        if effect.has_held_sync {
            // Only the last few writes can be lost, and the next ones would hide that.
            self.workers.lock().generator.retire_keys();
        }
        if !effect.has_missed {
            self.summary.effective_faults.push(injection.fault);
        }
        Ok(())
    }

    fn end_fault(&mut self, fault: &Active) -> Result<(), String> {
        if self.has_missed(fault) {
            self.summary.missed_faults.insert(self.system.targets.describe(fault.injection));
        }

        let healed = self.system.targets.end(fault.injection);
        let mut state = self.workers.lock();
        state.history.fault(&fault.name, fault.start);
        state.stalls.end_fault();
        healed
    }

    /// Whether every node kept answering, although one of them should have been dead or paused.
    fn has_missed(&self, fault: &Active) -> bool {
        let (targets, state) = (&self.system.targets, self.workers.lock());
        let answered = &state.coverage.last_answered;

        // A server without a URL of its own may go unnoticed. So may any one of several behind an adapter, which can fail over.
        let has_drivers = targets.adapters.is_empty();
        let must_show = fault.injection.fault.hits_all()
            || targets.processes() <= if has_drivers { answered.len() } else { 1 };
        // An adapter may answer some requests by itself.
        let was_noticed = !has_drivers && state.history.counts.info > fault.unknown_before;

        fault.injection.fault.needs_server()
            && must_show
            && !was_noticed
            && answered.iter().all(|&start| start > fault.in_effect)
    }
}
