//! Operations whose meaning depends on the whole history. A delete leaves the value that a missing key reads as. The meaning of a
//! put depends on what else is stored in its key.

use super::{HistoryBuilder, Micro};
use crate::history::{Columns, Datum, Function, History, KeyId, LockId, OpId, Value};
use rustc_hash::FxHashMap;

impl Micro {
    /// The key that it works on; `None` for a synchronisation.
    #[must_use]
    pub fn key(self) -> Option<KeyId> {
        (!self.function.is_sync()).then_some(KeyId(self.object))
    }

    /// The lock that it works on; `None` for an operation on a key.
    #[must_use]
    pub fn lock(self) -> Option<LockId> {
        self.function.is_sync().then_some(LockId(self.object))
    }
}

#[doc(hidden)]
impl HistoryBuilder {
    /// Marks the write `op` as a delete: it leaves its key without a value. A missing value is `null`, or an empty text if that
    /// is the initial value.
    ///
    /// # Panics
    /// If there is no such operation.
    pub fn set_delete(&mut self, op: OpId) {
        let at = self.columns.first_micro(op);
        self.columns.micro_value[at] = missing(self.header.initial);
        self.details.deletes.push(op);
    }

    /// Turns puts into writes if nothing is appended. They then replace the value of a register, which every model can check, and
    /// not a growing string or list.
    ///
    /// If a list is read as empty although no put stored it, the puts do replace a string or list, and nothing changes. The same
    /// holds if both `null` and `""` are read as the initial value.
    ///
    /// # Complexity
    /// O(n).
    pub fn settle_puts(&mut self) {
        let functions = &self.columns.function;
        let known = |function: &&Function| {
            matches!(function, Function::Put | Function::Read | Function::Write | Function::Cas)
                || function.is_sync()
        };
        if Function::Append.is_in(functions) {
            // Then a delete does not write a register either. It empties a string or list.
            return self.replace_lists();
        }
        if !Function::Put.is_in(functions) {
            return;
        }
        match self.run.spec.as_deref() {
            // Histories do not depend on data types, so a test of `SpecKind::meaning` keeps this list complete.
            Some("register" | "cas-register" | "multi-register" | "lww-register" | "mv-register") => {
                return self.write_puts();
            }
            None if functions.iter().all(|function| known(&function)) => {}
            _ => return,
        }
        let (mut nulls, mut blanks, mut put_blank) = (false, false, false);
        let (mut found_empty, mut put_empty) = (false, false);
        for (row, &function) in self.columns.micro_function.iter().enumerate() {
            let value = self.columns.micro_value[row];
            match function {
                _ if self.names.values.is_list(value) => {
                    let is_empty =
                        matches!(self.names.values.get(value), Some(Datum::List(list)) if list.is_empty());
                    let is_put = matches!(function, Function::Put | Function::Write);
                    put_empty |= is_empty && is_put;
                    found_empty |= is_empty && !is_put;
                }
                Function::Put | Function::Write => put_blank |= value == Value::BLANK,
                _ => {
                    nulls |= value == Value::NULL;
                    blanks |= value == Value::BLANK;
                }
            }
        }
        if found_empty && !put_empty {
            return;
        }
        if blanks && !put_blank && self.header.initial == Value::NULL {
            if nulls {
                return;
            }
            self.header.initial = Value::BLANK;
        }
        self.write_puts();
    }

    /// Turns deletes into puts.
    fn replace_lists(&mut self) {
        for op in &self.details.deletes {
            let at = self.columns.first_micro(*op);
            if self.columns.function[op.index()] != Function::Write {
                continue;
            }
            self.columns.function[op.index()] = Function::Put;
            self.columns.micro_function[at] = Function::Put;
        }
    }

    /// Turns puts into writes.
    fn write_puts(&mut self) {
        for function in self.columns.function.iter_mut().chain(&mut self.columns.micro_function) {
            if *function == Function::Put {
                *function = Function::Write;
            }
        }
    }

    /// Gives deletes the value that a missing key reads as.
    pub(in crate::history) fn settle_deletes(&mut self) {
        write_missing(
            &mut self.columns,
            (&self.details.deletes, &self.details.lease_of),
            self.header.initial,
        );
    }
}

impl History {
    /// Sets the value of deletes again, after the initial value has changed.
    pub(in crate::history) fn settle_deletes(&mut self) {
        let held = &mut **self;
        write_missing(
            &mut held.columns,
            (&held.details.deletes, &held.details.lease_of),
            held.header.initial,
        );
    }
}

/// The value that a read of a missing key returns.
pub(super) fn missing(initial: Value) -> Value {
    if initial == Value::BLANK { Value::BLANK } else { Value::NULL }
}

/// Writes the missing value: first in `deletes`, and last in the ends of leases, which replace another value with it.
fn write_missing(columns: &mut Columns, (deletes, ends): (&[OpId], &FxHashMap<OpId, OpId>), initial: Value) {
    let is_cas = |op: &&OpId| columns.function[op.index()] == Function::Cas;
    let ends: Vec<OpId> = ends.keys().filter(is_cas).copied().collect();
    let places = deletes.iter().map(|&op| (op, 0)).chain(ends.into_iter().map(|op| (op, 1)));
    for (op, behind) in places {
        let at = columns.first_micro(op) + behind;
        columns.micro_value[at] = missing(initial);
    }
}
