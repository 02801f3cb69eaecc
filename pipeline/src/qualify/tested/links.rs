//! The links that a test needs under every model: an update succeeds, its key is read, and something orders the two.

use super::access::{Access, Role};
use super::obligations::Obligations;
use super::slot;
use tribunal_checker::history::{History, KeyId, OpId};

/// What all operations so far have, also those that have left the window.
#[derive(Default)]
pub(super) struct Links {
    keys: Vec<Uses>,
    /// By client: whether it has an operation.
    is_active: Vec<bool>,
    has_session: bool,
    has_reset: bool,
    is_update_seen: bool,
}

#[derive(Clone, Copy, Default)]
struct Uses {
    is_updated: bool,
    is_read: bool,
}

impl Links {
    pub(super) fn add(&mut self, history: &History, op: OpId, accesses: &[Access]) {
        self.has_session |= std::mem::replace(slot(&mut self.is_active, history.client(op).index()), true);

        for access in accesses {
            let key = access.object.id as usize;
            match access.role {
                Role::Update => slot(&mut self.keys, key).is_updated = true,
                Role::InitialRead => slot(&mut self.keys, key).is_read = true,
                Role::Reset => self.has_reset = true,
                Role::Read | Role::Removal => {
                    *slot(&mut self.keys, key) = Uses { is_updated: true, is_read: true };
                    self.is_update_seen = true;
                }
                _ => {}
            }
        }
    }

    /// The first link that is missing.
    pub(super) fn missing(&self, history: &History, obligations: Obligations) -> Option<String> {
        let Some(updated) = self.first_key(history, |uses| uses.is_updated) else {
            let link = if self.has_reset {
                "no successful update changed the initial state"
            } else {
                "no update succeeded"
            };
            return Some(link.into());
        };

        if !self.keys.iter().any(|uses| uses.is_updated && uses.is_read) {
            let read = self.first_key(history, |uses| uses.is_read);
            let example = read.map(|read| format!("; for example, {updated} is written and {read} is read"));
            return Some(format!("no written key is read{}", example.unwrap_or_default()));
        }

        if !self.has_session && !obligations.real_time {
            return Some("no process has two operations; record each client under one name".into());
        }
        (!self.is_update_seen).then(|| "no read saw an update, and none had to".into())
    }

    /// As JSON, which tells the key 7 from the key "7".
    fn first_key(&self, history: &History, has: fn(&Uses) -> bool) -> Option<String> {
        let key = KeyId::from_index(self.keys.iter().position(has)?);
        Some(tribunal_explain::text::clip(&history.values().display(history.key_name(key)), 40))
    }
}
