//! Which lock guards which key.

use super::{Datum, History, KeyId, LockId};
use std::collections::BTreeMap;

#[doc(hidden)]
impl History {
    /// The same history with these guards, by the plain names of keys and locks. Keys that no operation names are left out.
    #[must_use]
    pub fn with_guards(mut self, guards: &BTreeMap<String, String>) -> Self {
        if guards.is_empty() {
            return self;
        }
        let locks = (0..self.lock_count()).map(LockId::from_index);
        let locks: BTreeMap<String, LockId> =
            locks.map(|lock| (self.names.values.plain(self.lock_name(lock)).into(), lock)).collect();

        for key in (0..self.key_count()).map(KeyId::from_index) {
            let Some(name) = guards.get(&*self.names.values.plain(self.key_name(key))) else { continue };
            let lock = locks.get(name).copied().unwrap_or_else(|| {
                let name = self.names.values.datum(&Datum::text(name));
                LockId(self.names.locks.intern(name))
            });
            self.header.guards.insert(key, lock);
        }
        self
    }

    /// The lock that the header names as the guard of a key.
    #[must_use]
    pub fn guard(&self, key: KeyId) -> Option<LockId> {
        self.header.guards.get(&key).copied()
    }

    /// The lock that guards a key: the one that the header names, else the one named `L` and the key's name, which is
    /// the textbook's convention (`Lx` guards x); `None` if the history has no lock of that name.
    #[must_use]
    pub fn guard_or_default(&self, key: KeyId) -> Option<LockId> {
        self.guard(key).or_else(|| {
            let name = format!("L{}", self.values().plain(self.key_name(key)));
            self.find_lock(self.values().find(&Datum::text(&name))?)
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::history::{KeyId, LockId};
    use crate::testing::history;

    #[test]
    fn a_key_is_guarded_by_its_guard() {
        let history =
            history("guard y=M\nP: Acq(Lx) Acq(Ly) Acq(M) W(x)1 W(y)1 W(z)1 W(longname)1 Acq(Llongname)");
        let guards: Vec<_> = (0..4).map(|key| history.guard_or_default(KeyId(key))).collect();
        let lock = |name: &str| {
            (0..4).map(LockId).find(|&lock| history.values().plain(history.lock_name(lock)) == name)
        };
        assert_eq!(guards, [lock("M"), lock("Lx"), None, lock("Llongname")]);
    }
}
