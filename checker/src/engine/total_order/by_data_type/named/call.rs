//! An operation in the form that these checks use.

use super::{NONE, Timeline};
use crate::history::Datum;
use crate::limits;
use crate::spec::named::Invocation;
use crate::spec::{Decoder, Named, RecordedSpec, SpecKind};
use rustc_hash::FxBuildHasher;
use std::cell::{Cell, RefCell};
use std::hash::BuildHasher;
use std::rc::Rc;

/// This many decoded calls are kept.
const RECENT: usize = 256;

/// A call with its answer.
pub(super) struct Call {
    pub name: &'static str,
    pub op: Invocation,
    pub result: Option<Datum>,
    /// A hash of the one part of the object that the call works on. Parts that share a hash count as one, which only costs time.
    pub part: Option<u64>,
    /// The call changed nothing.
    pub is_quiet: bool,
    /// Its outcome is not known.
    pub is_lost: bool,
}

/// A call with its item.
type Decoded = (u32, Rc<Call>);

/// The calls of a timeline. Each is decoded on demand, because storing all of them takes longer than checking them.
pub(super) struct Calls<'a, 'h> {
    kind: SpecKind,
    spec: &'a Named,
    line: &'a Timeline,
    decoder: RefCell<&'a mut Decoder<'h>>,
    recent: RefCell<Vec<Option<Decoded>>>,
    /// An operation did not fit the type. Then no result counts, and the search reports the error.
    pub is_misfit: Cell<bool>,
}

impl<'a, 'h> Calls<'a, 'h> {
    pub(super) fn new(
        kind: SpecKind,
        spec: &'a Named,
        line: &'a Timeline,
        decoder: &'a mut Decoder<'h>,
    ) -> Self {
        let recent = RefCell::new(vec![None; RECENT.min(line.op.len())]);
        Self { kind, spec, line, decoder: RefCell::new(decoder), recent, is_misfit: Cell::new(false) }
    }

    pub(super) fn get(&self, item: u32) -> Option<Rc<Call>> {
        let kept = &mut self.recent.borrow_mut()[item as usize % RECENT];
        if kept.as_ref().is_none_or(|kept| kept.0 != item) {
            *kept = Some((item, Rc::new(self.decode(item as usize)?)));
        }
        kept.as_ref().map(|kept| Rc::clone(&kept.1))
    }

    /// All calls in order, up to the first one that does not fit the type.
    pub(super) fn iter(&self) -> impl Iterator<Item = Call> {
        (0..self.line.op.len()).inspect(|&item| limits::ask_at(item)).map_while(|item| self.decode(item))
    }

    fn decode(&self, item: usize) -> Option<Call> {
        let (id, decoder) = (self.line.op[item], &mut **self.decoder.borrow_mut());
        let (op, result) =
            Named::decode_as(self.kind, decoder, id).inspect_err(|_| self.is_misfit.set(true)).ok()?;
        Some(Call {
            name: self.spec.definition.row(op.row).name,
            part: self.spec.part_of(&op).map(|part| FxBuildHasher.hash_one(part)),
            op,
            result,
            is_quiet: decoder.history().changed_nothing(id),
            is_lost: self.line.ret[item] == NONE,
        })
    }
}
