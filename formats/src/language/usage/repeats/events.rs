//! The meaning of an event depends on the other event of its operation. So here the class of an operation consists of the classes
//! of both, and of whether they have the same value. Both are kept whole, or both repeat the events of one operation.

use super::{EXAMPLES, Entry, Hole, Model, Repeats};
use crate::names::Member;
use crate::usage::Record;
use rustc_hash::FxHashMap;

impl Repeats {
    /// The same records with such models. They serve a sample, and cannot be restored. `None` if events do not come in pairs.
    pub(in crate::language::usage) fn by_operations(&self, rows: &[Record]) -> Option<(Vec<Record>, Self)> {
        let models = self.models_of_events(rows)?;
        let mut paired = Self { models: Vec::new(), is_paired: true, ..self.clone() };
        let mut whole = Vec::new();

        for (at, entry) in self.entries.iter().enumerate().filter(|&(at, _)| models[at] as usize == at) {
            let row = &rows[entry.row()];
            let row = if entry.is_repeat() { self.fill(row, entry) } else { row.clone() };
            let own = |hole: &Hole| hole.in_record(&row);

            paired
                .models
                .push(Model { holes: self.models[entry.row()].holes.iter().map(own).collect(), repeats: 0 });
            paired.entries[at] = Entry { row: whole.len() as u32, data: Entry::WHOLE, ..*entry };
            whole.push(row);
        }

        for (at, &model) in models.iter().enumerate().filter(|&(at, &model)| model as usize != at) {
            let row = paired.entries[model as usize].row;
            paired.entries[at].row = row;
            paired.models[row as usize].repeats += 1;
        }
        Some((whole, paired))
    }

    /// For each record the place of its model, or its own.
    fn models_of_events(&self, rows: &[Record]) -> Option<Vec<u32>> {
        let mut models = Vec::from_iter(0..u32::try_from(self.entries.len()).ok()?);
        let mut classes = FxHashMap::default();

        for (call, answer) in self.operations(rows)? {
            let Some(answer) = answer else { continue };
            let [first, second] = [call, answer].map(|at| &self.entries[at as usize]);
            if !first.is_repeat() || !second.is_repeat() {
                continue;
            }

            let is_echo = self.argument(rows, first) == self.argument(rows, second);
            let (examples, model) = classes.entry((first.row, second.row, is_echo)).or_insert((0, (0, 0)));
            if *examples < EXAMPLES {
                (*examples, *model) = (*examples + 1, (call, answer));
            }
            (models[call as usize], models[answer as usize]) = *model;
        }
        Some(models)
    }

    /// The places of the invocations and their responses. `None` unless those of each client alternate, and an invocation comes first.
    fn operations(&self, rows: &[Record]) -> Option<Vec<(u32, Option<u32>)>> {
        (rows.iter().find(|row| row.get(Member::Type).is_some())?.event() == Some(None)).then_some(())?;
        let events: Vec<_> = rows.iter().map(|row| row.event().filter(|_| row.is_of_client())).collect();
        let (mut operations, mut open) = (Vec::new(), FxHashMap::default());

        for (at, entry) in (0..).zip(&self.entries) {
            let Some(outcome) = events[entry.row()] else { continue };
            let client = self.get(rows, entry, Member::Process)?;

            if outcome.is_none() {
                open.insert(client, operations.len()).is_none().then_some(())?;
                operations.push((at, None));
            } else {
                operations[open.remove(&client)?].1 = Some(at);
            }
        }
        Some(operations)
    }
}
