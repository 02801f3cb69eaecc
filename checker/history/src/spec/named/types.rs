//! One file for each data type. Each has a `DEFINITION`. `latch.rs` is the shortest one to start from.

pub(in crate::spec) mod barrier;
pub(in crate::spec) mod deque;
pub(in crate::spec) mod hash;
pub(in crate::spec) mod heap;
pub(in crate::spec) mod latch;
pub(in crate::spec) mod map;
pub(in crate::spec) mod message_group;
pub(in crate::spec) mod ordered_map;
pub(in crate::spec) mod ordered_set;
pub(in crate::spec) mod rw_lock;
pub(in crate::spec) mod tagged_register;
pub(in crate::spec) mod versioned_register;
pub(in crate::spec) mod work_queue;

/// The items that definitions use.
mod prelude {
    pub(super) use crate::history::Datum;
    pub(super) use crate::spec::named::call::Effect::{Changes, Looks, Tries, Waits};
    pub(super) use crate::spec::named::table::Table;
    pub(super) use crate::spec::named::value::{
        client, int, items, member, normal, number, pair, plain, same,
    };
    pub(super) use crate::spec::named::{Call, Definition, Example, Parameter, Returns, call::Step};
}
