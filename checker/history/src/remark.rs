//! What a check saw in a history, beside its verdict.

use std::fmt;

/// What a check saw in a history, beside its verdict.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Remark {
    /// Balances below zero were read. The text names the first account and its balance.
    Overdraft(String),
    /// Elements were missing for a while, or until the end. The text is the whole sentence.
    Missing(String),
    /// This many acknowledged records at the ends of partitions were never polled.
    Unpolled(usize),
}

impl fmt::Display for Remark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Overdraft(balances) => write!(
                f,
                "balances below zero were read ({balances}): no isolation level forbids that, the \
                 application may"
            ),
            Self::Missing(text) => f.write_str(text),
            Self::Unpolled(records) => write!(
                f,
                "{records} acknowledged {} never polled, at the ends of partitions: they may be lost; let \
                 consumers poll to the end",
                if *records == 1 { "record was" } else { "records were" }
            ),
        }
    }
}
