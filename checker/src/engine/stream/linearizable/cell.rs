//! The interface of a checker for one object of a stream.

use super::frontier::Frontier;
use crate::engine::stream::status::{Step, Token};
use crate::limits::{Meter, Stop};
use crate::spec::{RecordedSpec, SequentialSpec};

/// A checker for one object.
pub(super) trait Cell: Send {
    /// Its data type.
    type Spec: RecordedSpec;

    /// An object to which nothing has happened.
    fn new(spec: Self::Spec) -> Self;

    /// New parts of the object have appeared, with their own initial values. No call has touched them yet.
    fn renew(&mut self, spec: Self::Spec);

    /// A call begins.
    fn call(&mut self, token: Token, op: Op<Self>, ret: Option<Ret<Self>>, now: i64, meter: &Meter);

    /// A call returns.
    fn ok(
        &mut self,
        token: Token,
        op: Op<Self>,
        ret: Option<Ret<Self>>,
        now: i64,
        meter: &Meter,
    ) -> Result<Step, Stop>;

    /// A call took no effect.
    fn fail(&mut self, token: Token, now: i64) -> Step;

    /// The outcome of a call will never be known.
    fn info(&mut self, token: Token, now: i64);
}

pub(super) type Op<C> = <<C as Cell>::Spec as SequentialSpec>::Op;
pub(super) type Ret<C> = <<C as Cell>::Spec as SequentialSpec>::Ret;

impl<S: RecordedSpec> Cell for Frontier<S> {
    type Spec = S;

    fn new(spec: S) -> Self {
        Self::new(spec)
    }

    fn renew(&mut self, spec: S) {
        self.renew(spec);
    }

    fn call(&mut self, token: Token, op: S::Op, ret: Option<S::Ret>, _: i64, _: &Meter) {
        self.call(token, op, ret);
    }

    fn ok(
        &mut self,
        token: Token,
        op: S::Op,
        ret: Option<S::Ret>,
        _: i64,
        meter: &Meter,
    ) -> Result<Step, Stop> {
        self.ok(token, Some((op, ret)), meter)
    }

    fn fail(&mut self, token: Token, _: i64) -> Step {
        self.fail(token)
    }

    fn info(&mut self, token: Token, _: i64) {
        self.info(token);
    }
}
