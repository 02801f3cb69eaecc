//! Whether saved calls read back equal. A skipped field or a nested option can turn a violation into a pass.

use super::reader::{self, Typed};
use super::{Savable, SavedError};
use crate::harness::{Calls, SavedSpec};
use thiserror::Error;
use tribunal_base::sort::sorted;
use tribunal_checker::engine::Call;
use tribunal_checker::history::Outcome;

/// What a file does not keep. It displays as a clause.
#[derive(Debug, Error)]
pub(in crate::harness) enum Loss {
    #[error("serde changes call {call} from {saved} to {read}")]
    Changed { call: usize, saved: String, read: String },
    #[error("the calls cannot be read back: {0}")]
    Unreadable(String),
}

impl<S: SavedSpec> Calls<S> {
    /// Writes the calls to memory, reads them again, and returns the first difference.
    pub(in crate::harness) fn loss(&self) -> Option<Loss> {
        let mut read = Vec::<Call<S::Op, S::Ret>>::new();
        let order = match self.savable().read_back(&mut read) {
            Ok(order) => order,
            Err(loss) => return Some(loss),
        };

        for (line, &call) in order.iter().enumerate() {
            let (saved, read) = (&self[call], &read[line]);
            if saved.op != read.op {
                return Some(changed(call, &saved.op, &read.op));
            }
            if saved.outcome == Outcome::Ok && saved.ret != read.ret {
                return Some(changed(call, &saved.ret, &read.ret));
            }
        }
        None
    }
}

fn changed(call: usize, saved: &dyn std::fmt::Debug, read: &dyn std::fmt::Debug) -> Loss {
    Loss::Changed { call, saved: format!("{saved:?}"), read: format!("{read:?}") }
}

impl Savable<'_> {
    /// Returns the index of each call that was read.
    fn read_back(&self, read: &mut dyn Typed) -> Result<Vec<usize>, Loss> {
        let mut bytes = Vec::new();
        self.write(&mut bytes, None).map_err(|error| Loss::Unreadable(error.to_string()))?;

        match reader::read(&mut &bytes[..], "", self.spec, self.layout, read) {
            Ok(_) => {
                let places = &self.context.features.places;
                Ok(sorted(0..self.calls.len(), |call| places.get(call).map_or(call, |[start, _]| *start)))
            }
            Err(SavedError::Line { what, .. }) => Err(Loss::Unreadable(what)),
            Err(error) => Err(Loss::Unreadable(error.to_string())),
        }
    }
}
