//! The roles that an unused field may have. Its name cannot tell, but its values can.
//!
//! | role | fits if | file |
//! | --- | --- | --- |
//! | part of the key | reads and updates share its values, and reads return what was written under theirs, always or nearly | [`groups`] |
//! | transaction id | it groups consecutive operations of one client | [`groups`] |
//! | client | the history has no times, and all operations have one of a few names in it | [`groups`] |
//! | time | the history has none, and it grows along each client's operations | [`groups`] |
//! | condition | on writes, it holds values or versions that the key had before | [`updates`] |
//! | delete, refusal | it is a flag on some updates | [`updates`] |
//! | result, amount, outcome | the operations that have it have none otherwise | [`results`] |
//! | nothing was there | it is a flag on the reads that returned a zero | [`results`] |
//!
//! [`steps`] has the roles of a field within the statements of a transaction. No role contradicts what is [`settled`].
//! [`returned`] and [`lengths`] look at the values inside a field for what a pass may have missed.
//!
//! A field that is [`derived`] from the value has no role that could excuse a stale read.
//!
//! Each role that fits is a [`Reading`]: a mapping, which a caller [tries](crate::trial) once it has a verdict to compare with.
//!
//! A loose fit is enough to question a violation, because the reading must then explain the whole history. To question a pass takes
//! a fit that an innocent field is unlikely to have, because almost any wrong reading violates the model. Its risk says which it is.
//!
//! # Complexity
//! A few passes over each column, and one sort of the operations.

mod column;
mod derived;
mod groups;
pub(crate) mod lengths;
mod polarity;
mod reading;
mod results;
pub(crate) mod returned;
mod settled;
mod steps;
mod updates;

pub(crate) use column::{ALWAYS, Column, Context, Idleness, is_blank};
pub(crate) use groups::{client, join_keys, may_name_clients, may_name_objects};
pub(crate) use polarity::opposite;
pub(crate) use reading::{Part, Reading};
pub(crate) use settled::means_success;

use std::sync::Arc;

/// The readings of one column that fit its values. `others` are all columns of the history.
pub(crate) fn readings(column: &Arc<Column>, others: &[Arc<Column>], context: &Context<'_>) -> Vec<Reading> {
    if !context.has_roles() {
        return Vec::new();
    }

    let mut readings = results::readings(column, context);
    readings.extend(steps::readings(column, context));
    readings.extend(updates::readings(column, others, context));
    readings.extend(groups::readings(column, others, context));
    readings
}
