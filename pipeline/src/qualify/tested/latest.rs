//! The usual test, which needs no window: a read follows the latest update of its key, in real time or in its own process.

use super::access::{Access, Role};
use super::obligations::Obligations;
use tribunal_checker::history::{History, ProcessId};
use tribunal_checker::model::Guarantees;

/// By key.
#[derive(Default)]
pub(super) struct LatestUpdates(Vec<Option<Update>>);

#[derive(Clone, Copy)]
struct Update {
    process: ProcessId,
    end: i64,
}

impl LatestUpdates {
    /// Takes the next access in the order of the input. Returns whether it is such a read.
    pub(super) fn add(&mut self, history: &History, access: &Access, obligations: Obligations) -> bool {
        if !matches!(access.role, Role::Update | Role::Read) || access.object.element.is_some() {
            return false;
        }

        let latest = super::slot(&mut self.0, access.object.id as usize);
        if access.role == Role::Update {
            *latest = Some(Update { process: access.process, end: access.end });
            return false;
        }

        let (Some(update), Some(own)) = (*latest, obligations.at(access.level)) else { return false };
        if update.process == access.process {
            own.has(Guarantees::READ_YOUR_WRITES) && (!history.is_timed() || update.end <= access.start)
        } else {
            own.real_time && update.end.saturating_add(history.clock_error()) < access.start
        }
    }
}
