//! The formats of histories, one module each.

pub(crate) mod etcd_log;
pub(crate) mod etcd_report;
pub(crate) mod jepsen;
pub(crate) mod kv;
pub(crate) mod logs;
pub(crate) mod native;
pub mod notation;
pub(crate) mod objects;
pub(crate) mod of_run;
pub(crate) mod porcupine;
pub(crate) mod protocol;
pub(crate) mod research;
pub(crate) mod schedule;
pub(crate) mod sections;
pub(crate) mod sheet;
pub(crate) mod support;
pub(crate) mod table;
pub(crate) mod unused;
