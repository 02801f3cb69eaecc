//! What it costs to ask whether a part is still violated.
//!
//! A part is first given a few steps, and these are counted. If they do not decide it, only a whole check can, which may take as
//! long as any verdict. So its price depends on how hard the violation itself was to show. If that took a whole check, a few more are
//! in proportion. If a few steps were enough, a whole check is beyond the effort of a report.

use crate::engine::{Options, violates_at_length, violates_briefly};
use crate::history::History;
use crate::limits::{Meter, Purpose};
use crate::minimise::Reply;
use crate::model::Model;
use crate::spec::SpecKind;

/// This many steps of a search cost as much as one operation of a part.
const STEPS: u64 = 4;
/// The price of a whole check if the violation needed one, and if it did not.
const IN_PROPORTION: u64 = 1 << 14;
const OUT_OF_PROPORTION: u64 = 1 << 20;
/// After this many whole checks have reached a limit, there are no more. Each of them takes as long as the limit allows.
const MISSES: u32 = 2;

/// Checks the parts of one violated history.
pub(super) struct Questions {
    model: Model,
    spec: SpecKind,
    /// The price of a whole check. It is unknown until some part has been found violated.
    price: Option<u64>,
    misses: u32,
}

impl Questions {
    pub(super) fn new(model: Model, spec: SpecKind) -> Self {
        Self { model, spec, price: None, misses: 0 }
    }

    /// Whether a part is violated, as far as the effort that is left can tell.
    pub(super) fn ask(&mut self, part: &History, options: &Options, effort: u64) -> Reply {
        let meter = Meter::start(&options.limits).for_purpose(Purpose::VERDICT.briefly());
        let (is_violated, steps) = violates_briefly(part, self.model, self.spec, options, meter.purpose());
        let cost = steps / STEPS;
        if is_violated == Some(true) {
            self.price.get_or_insert(OUT_OF_PROPORTION);
        }

        // No step was taken if the model has no search that could be cut short.
        let price = if steps == 0 { 0 } else { self.price.unwrap_or(0) };
        if is_violated.is_some() || self.misses == MISSES || price > effort {
            return Reply { is_violated, cost };
        }

        let is_violated = violates_at_length(part, self.model, self.spec, options, &meter);
        match is_violated {
            // The solver has shrunk these already, and a check from the start has none of its learnt clauses.
            Some(true) if (self.model, self.spec) == (Model::Sequential, SpecKind::Register) => {
                self.price = Some(OUT_OF_PROPORTION);
            }
            Some(true) => _ = self.price.get_or_insert(IN_PROPORTION),
            Some(false) => {}
            None => self.misses += 1,
        }
        Reply { is_violated, cost: cost + price }
    }
}
