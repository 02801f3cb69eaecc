//! What faults act on.
//!
//! Faults may overlap, so none heals anything by itself. After each change, every target is put into the state that the active
//! faults demand together.

use super::damage::Damage;
use super::partition::Partition;
use super::relay::Mode;
use super::{Commands, Ended, Fault, Injection, Relay, Server, power};
use crate::adapter::Adapter;
use crate::disk::Disk;
use crate::{Folder, Network};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

const NEVER_SYNCED: &str = "the store never called fsync. Calls of sync and syncfs are invisible to tribunal, so a store that \
                            relies on them loses data here that a disk would keep";

/// What faults act on.
#[derive(Default, Debug)]
pub struct Targets {
    /// The processes that the run starts and ends.
    pub servers: Vec<Server>,
    /// They take the place of servers if there are none, because the store is then embedded in them.
    pub adapters: Vec<Arc<Adapter>>,
    /// One for each node, if the network has faults.
    pub relays: Vec<Relay>,
    /// The private network of the servers, if they have one.
    pub network: Option<Network>,
    /// The user's own fault.
    pub commands: Option<Commands>,
    /// One for each server, or one for all adapters. They are dropped after those.
    pub folders: Vec<Folder>,
    /// The files in this many folders, the last ones, may be damaged.
    pub max_damaged: usize,
    active: Vec<Injection>,
    /// By the number of the folder.
    damaged: BTreeMap<usize, Damaged>,
    /// When the clients began.
    begin: Option<SystemTime>,
    power_losses: u32,
}

/// A store whose files were damaged. It may refuse to run.
#[derive(Default, Debug)]
struct Damaged {
    /// The latest comes last.
    damages: Vec<Damage>,
    repairs: u32,
    /// No repair has helped, so it stays down.
    is_lost: bool,
}

/// What an injection did.
#[derive(Debug)]
pub(crate) struct Effect {
    /// Its name in the display and the history.
    pub(crate) name: String,
    /// It needs data in a folder, and found none.
    pub(crate) has_missed: bool,
    pub(crate) has_held_sync: bool,
}

impl Targets {
    /// The numbers of the targets of a fault.
    pub(crate) fn of(&self, fault: Fault) -> Range<usize> {
        let folders = self.folders.len();
        match fault {
            Fault::Kill | Fault::Pause => 0..self.processes(),
            Fault::KillAll | Fault::PowerLossAll => 0..self.processes().min(1),
            Fault::PowerLoss => 0..folders,
            Fault::Corrupt | Fault::Truncate => folders.saturating_sub(self.max_damaged)..folders,
            Fault::Cut | Fault::Delay | Fault::Partition => 0..self.relays.len(),
            Fault::Isolate | Fault::Split | Fault::Bridge | Fault::OneWay => {
                0..self.network.as_ref().map_or(0, |_| self.servers.len())
            }
            Fault::Command => 0..self.commands.iter().count(),
        }
    }

    /// The number of servers, or else of adapters.
    pub(crate) fn processes(&self) -> usize {
        if self.servers.is_empty() { self.adapters.len() } else { self.servers.len() }
    }

    /// Makes all data durable. Faults test what the clients write, and not how the store was installed.
    pub(crate) fn prepare(&mut self) {
        self.folders.iter().filter_map(|folder| folder.disk.as_ref()).for_each(Disk::sync);
        self.begin = Some(SystemTime::now());
    }

    /// The name of an injection, without what it will find.
    pub(crate) fn describe(&self, injection: Injection) -> String {
        if let Some(partition) = Partition::of(injection, self.servers.len()) {
            return partition.describe();
        }

        let Injection { fault, target, .. } = injection;
        let kind = fault.name();
        match fault {
            Fault::Command => "fault command".into(),
            _ if fault.hits_all() => kind.into(),
            _ if fault.needs_server() && self.servers.len() > 1 => format!("{kind} server {}", target + 1),
            _ if self.of(fault).len() > 1 => format!("{kind} node {}", target + 1),
            _ => kind.into(),
        }
    }

    /// Begins a fault. It must be ended even if this fails.
    pub(crate) fn begin(&mut self, injection: Injection) -> Result<Effect, String> {
        self.active.push(injection);
        let Injection { fault, target, seed } = injection;
        let mut effect = Effect { name: self.describe(injection), has_missed: false, has_held_sync: false };

        if fault.needs_disk() {
            let folders = std::mem::take(&mut self.folders);
            let struck = if fault.hits_all() { &folders[..] } else { &folders[target..=target] };
            let disks: Vec<&Disk> = struck.iter().filter_map(|folder| folder.disk.as_ref()).collect();

            let result = self.lose_power(injection, &disks, &mut effect);
            self.folders = folders;
            return result.map(|()| effect);
        }

        self.apply()?;
        if fault.damages_files() {
            let failure = |error| unchangeable(fault, &error);
            let since = self.begin.unwrap_or(UNIX_EPOCH);
            match Damage::inflict(fault, self.folders[target].path(), since, seed).map_err(failure)? {
                Some(damage) => {
                    effect.name = format!("{}: {}", effect.name, damage.describe());
                    self.damaged.entry(target).or_default().damages.push(damage);
                }
                None => effect.has_missed = true,
            }
        }
        Ok(effect)
    }

    fn lose_power(
        &mut self,
        injection: Injection,
        disks: &[&Disk],
        effect: &mut Effect,
    ) -> Result<(), String> {
        let has_synced = disks.iter().any(|disk| disk.is_synced());
        self.power_losses += 1;

        let killed = if has_synced && self.power_losses % 2 == 1 {
            effect.has_held_sync = power::hold_next_sync(disks);
            for process in 0..self.processes() {
                if self.kills(injection, process) {
                    self.pause(process);
                }
            }
            power::kill_in_sync(disks, || self.apply())
        } else {
            self.apply()
        };

        effect.has_missed = !disks.iter().any(|disk| disk.is_written());
        if effect.has_held_sync {
            effect.name += " during an fsync";
        } else if !has_synced && !effect.has_missed {
            effect.name += " before any fsync [tribunal cannot see sync or syncfs]";
        }

        let lost = disks.iter().map(|disk| disk.lose_power()).fold(Ok(()), Result::and);
        killed.and(lost.map_err(|error| unchangeable(injection.fault, &error)))
    }

    pub(crate) fn restart_servers(&mut self) -> Result<(), String> {
        self.servers.iter_mut().for_each(Server::kill);
        self.apply_to_processes()
    }

    pub(crate) fn end(&mut self, injection: Injection) -> Result<(), String> {
        self.active.retain(|&active| active != injection);
        self.apply()
    }

    /// Heals every fault, even if one cannot be healed.
    pub(crate) fn heal(&mut self) -> Result<(), String> {
        self.active.clear();
        self.apply()
    }

    /// Whether an injection kills every process.
    pub(crate) fn kills_all(&self, injection: Injection) -> bool {
        (0..self.processes()).all(|process| self.kills(injection, process))
    }

    fn kills(&self, Injection { fault, target, .. }: Injection, process: usize) -> bool {
        // Adapters share their folder.
        let shares_files = self.servers.is_empty() && fault != Fault::Kill;
        fault.needs_server()
            && fault != Fault::Pause
            && (target == process || fault.hits_all() || shares_files)
    }

    fn is_active(&self, fault: Fault, target: usize) -> bool {
        self.active.iter().any(|active| (active.fault, active.target) == (fault, target))
    }

    /// Goes on after an error, and returns the first.
    fn apply(&mut self) -> Result<(), String> {
        for (node, relay) in self.relays.iter().enumerate() {
            let modes =
                [(Fault::Cut, Mode::Cut), (Fault::Partition, Mode::Hold), (Fault::Delay, Mode::Delay)];
            let worst = modes.into_iter().find(|&(fault, _)| self.is_active(fault, node));
            relay.set(worst.map_or(Mode::Open, |(_, mode)| mode));
        }

        let links = self.apply_to_network();
        let change = if self.is_active(Fault::Command, 0) { Commands::inject } else { Commands::heal };
        let commands = self.commands.iter_mut().try_for_each(change);
        links.and(commands).and(self.apply_to_processes())
    }

    fn apply_to_network(&self) -> Result<(), String> {
        let Some(network) = &self.network else { return Ok(()) };
        let partitions = self.active.iter().filter_map(|&active| Partition::of(active, self.servers.len()));

        let links = partitions.flat_map(|partition| partition.links()).collect();
        network.set_cuts(&links).map_err(|error| format!("cannot change the private network: {error}"))
    }

    fn apply_to_processes(&mut self) -> Result<(), String> {
        let is_down = |&process: &usize| {
            self.is_lost(process) || self.active.iter().any(|&active| self.kills(active, process))
        };
        let (down, up): (Vec<usize>, Vec<usize>) = (0..self.processes()).partition(is_down);

        // All stop first, so that none outlives another for long enough to notice.
        if down.len() > 1 {
            down.iter().for_each(|&process| self.pause(process));
        }
        down.iter().for_each(|&process| self.kill(process));

        let mut result = Ok(());
        for process in up {
            if self.is_active(Fault::Pause, process) {
                self.pause(process);
            } else if let Some(server) = self.servers.get_mut(process) {
                result = result.and(server.heal());
            } else {
                self.adapters[process].heal();
            }
        }
        result
    }

    fn pause(&mut self, process: usize) {
        self.servers.get_mut(process).map_or_else(|| self.adapters[process].pause(), Server::pause);
    }

    fn kill(&mut self, process: usize) {
        self.servers.get_mut(process).map_or_else(|| self.adapters[process].kill(), Server::kill);
    }

    /// Fails if a server has ended by itself, unless its files were damaged.
    pub(crate) fn watch(&mut self) -> Result<(), Ended> {
        for server in 0..self.servers.len() {
            match self.servers[server].watch() {
                Err(_) if self.damaged.contains_key(&server) => {
                    let is_lost = !self.repair(server)?;
                    self.damaged.entry(server).or_default().is_lost = is_lost;
                    self.apply_to_processes()?;
                }
                result => result?,
            }
        }
        Ok(())
    }

    /// Undoes the last damage of each store, and restarts it.
    pub(crate) fn repair_all(&mut self) -> Result<(), String> {
        let folders: Vec<usize> = self.damaged.keys().copied().collect();
        let repaired = folders.into_iter().try_for_each(|folder| self.repair(folder).map(drop));
        repaired.and(self.apply_to_processes())
    }

    /// Kills the processes of a folder, and undoes the last damage that it still has. Returns whether there was one.
    fn repair(&mut self, folder: usize) -> Result<bool, String> {
        let processes = if self.servers.is_empty() { 0..self.adapters.len() } else { folder..folder + 1 };
        processes.for_each(|process| self.kill(process));

        let damaged = self.damaged.entry(folder).or_default();
        while let Some(damage) = damaged.damages.pop() {
            if damage.repair().map_err(|error| format!("cannot repair a damaged file: {error}"))? {
                damaged.repairs += 1;
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn is_lost(&self, server: usize) -> bool {
        self.damaged.get(&server).is_some_and(|damaged| damaged.is_lost)
    }

    /// Whether damage has ended every server for good.
    pub(crate) fn are_all_lost(&self) -> bool {
        !self.servers.is_empty() && (0..self.servers.len()).all(|server| self.is_lost(server))
    }

    /// Which stores did not run with damaged files, and whether one never synced.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let warning = |(folder, damaged): (&usize, &Damaged)| {
            let outcome = match (damaged.is_lost, damaged.repairs) {
                (true, _) => "it stayed down".into(),
                (false, 0) => return None,
                (false, 1) => "the damage was undone once".into(),
                (false, times) => format!("the damage was undone {times} times"),
            };
            let store =
                if self.servers.len() > 1 { format!("server {}", folder + 1) } else { "the store".into() };
            Some(format!("{store} did not run with a damaged file, which is no violation; {outcome}"))
        };

        let mut disks = self.folders.iter().filter_map(|folder| folder.disk.as_ref());
        let never_synced = self.power_losses > 0 && disks.any(|disk| disk.is_written() && !disk.is_synced());
        self.damaged.iter().filter_map(warning).chain(never_synced.then(|| NEVER_SYNCED.into())).collect()
    }
}

fn unchangeable(fault: Fault, error: &std::io::Error) -> String {
    format!("the fault `{}` cannot change its files: {error}", fault.name())
}
