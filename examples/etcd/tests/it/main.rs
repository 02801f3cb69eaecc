//! Tests against a real etcd.

mod elections;
mod kill;
