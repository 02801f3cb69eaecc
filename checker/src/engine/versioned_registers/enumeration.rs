//! The complete search: every write for every slot.

use crate::history::{History, OpId};
use crate::limits::{Meter, Stop};
use crate::problem::versions::slots::{Choice, Latest, Slots};
use rustc_hash::FxHashSet;

/// All choices for the slots that agree with the versions, in turn.
pub(super) struct Enumeration<'a> {
    slots: &'a Slots<'a>,
    choices: Vec<Choice>,
    /// For each slot that has been reached: the choices that are left, and the latest writes before its group.
    levels: Vec<(Vec<Choice>, Latest)>,
    is_fresh: bool,
}

impl<'a> Enumeration<'a> {
    pub(super) fn new(slots: &'a Slots<'a>) -> Self {
        Self { slots, choices: Vec::new(), levels: Vec::new(), is_fresh: true }
    }

    /// The history of the next choices.
    pub(super) fn next(&mut self, meter: &Meter) -> Result<Option<History>, Stop> {
        let slots = self.slots;
        if std::mem::take(&mut self.is_fresh) {
            if slots.all.is_empty() {
                return Ok(slots.supposing(&[]));
            }
            self.descend(Latest::default());
        }

        while let Some(slot) = self.levels.len().checked_sub(1) {
            meter.spend(slot + 1)?;
            self.choices.truncate(slot);
            let (left, before) = &mut self.levels[slot];
            let Some(choice) = left.pop() else {
                self.levels.pop();
                continue;
            };
            self.choices.push(choice);

            let group = slots.group(slot);
            let latest = if slot + 1 < group.end {
                Some(before.clone())
            } else {
                slots.after(before, group.start, &self.choices[group])
            };
            match latest {
                Some(latest) if slot + 1 < slots.all.len() => self.descend(latest),
                Some(_) if let Some(supposed) = slots.supposing(&self.choices) => return Ok(Some(supposed)),
                _ => {}
            }
        }
        Ok(None)
    }

    fn descend(&mut self, latest: Latest) {
        let (slots, slot) = (self.slots, self.levels.len());
        let history = slots.history;
        let taken: FxHashSet<Choice> = self.choices.iter().copied().collect();
        let mut unused: Vec<OpId> = slots.unversioned(slot).to_vec();
        unused.retain(|&write| !taken.contains(&Choice::Write(write)));

        // Writes that are alone in their processes differ in nothing, so one of them speaks for all.
        let mut has_lone_write = false;
        unused.retain(|&write| {
            let is_lone = history.program_order(history.process(write)).len() == 1
                && history.effect(write).found.is_none()
                && !history.effect(write).certain;
            !is_lone || !std::mem::replace(&mut has_lone_write, true)
        });

        let writes = slots.doubtful(slot).chain(unused).map(Choice::Write);
        let mut options: Vec<Choice> = std::iter::once(Choice::Earlier).chain(writes).collect();
        options.reverse();
        self.levels.push((options, latest));
    }
}
