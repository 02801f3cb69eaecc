//! The fields of a plain line that its operation does not store.

use super::Field;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(in crate::history::native) struct Extra {
    pub name: Box<str>,
    pub purpose: Purpose,
    /// Its line has the field `outcome`, under that name.
    pub is_beside_outcome: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::history::native) enum Purpose {
    /// The ledger decides about it.
    Unused,
    Id,
    /// A `level`. The line is plain only if that is the usual severity of a log message.
    Severity,
}

impl Extra {
    /// `None` if the field needs the general path.
    pub(super) fn of(name: &str, field: Option<Field>, is_beside_outcome: bool) -> Option<Self> {
        let purpose = match field {
            None | Some(Field::Time | Field::Index) => Purpose::Unused,
            Some(Field::Id) => Purpose::Id,
            Some(Field::Level) => Purpose::Severity,
            Some(_) => return None,
        };

        Some(Self { name: name.into(), purpose, is_beside_outcome })
    }
}
