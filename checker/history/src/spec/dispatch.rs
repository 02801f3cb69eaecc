//! From the name of a built-in data type to its table and its implementation.

pub(super) mod any;

mod contents;

use self::any::{AnyOp, AnySpec};
use super::cells::{
    Cells, at_least_once, bag, bank, bounded_queue, echo, growing_ids, ids, lock, lww_register, mv_register,
    permits, priority_bag, reentrant_lock,
};
use super::kind::{CUSTOM, LOG, PROTOCOL, SpecKind, VERSIONED, kinds};
use super::named::{Definition, Named, types};
use super::{
    AppendList, Counter, Custom, Decoder, MultiRegister, Object, PriorityQueue, Queue, RecordedSpec,
    Register, Row, Scope, Set, SpecError, Stack,
};
use super::{append_list, counter, multi_register, priority_queue, queue, register, set, stack};
use crate::history::{Function, History, OpId};
pub use contents::{Contents, Snapshot};

macro_rules! dispatch {
    ($($kind:ident = $name:literal: $description:literal, $file:ident, $type:ident, $scope:ident;)+ @by_name $($named:ident = $word:literal, $module:ident;)+) => {
        #[doc(hidden)]
        impl SpecKind {
            /// Its definition, if its calls go by name.
            #[must_use]
            pub fn definition(self) -> Option<&'static Definition> {
                match self { $(Self::$named => Some(&types::$module::DEFINITION),)+ _ => None }
            }

            /// What it is, in one line.
            #[must_use]
            pub fn description(self) -> &'static str {
                match self { $(Self::$kind => $description,)+ $(Self::$named => types::$module::DEFINITION.description,)+ Self::VersionedStore => VERSIONED.1, Self::Log => LOG.1, Self::Protocol => PROTOCOL.1, Self::Custom => CUSTOM.1 }
            }

            /// The functions it has.
            #[must_use]
            pub fn functions(self) -> &'static [Function] {
                match self { $(Self::$kind => $file::FUNCTIONS,)+ Self::VersionedStore | Self::Log | Self::Protocol => multi_register::FUNCTIONS, Self::Custom $(| Self::$named)+ => Custom::FUNCTIONS }
            }

            /// The table of its functions.
            #[must_use]
            pub fn table(self) -> &'static [Row] {
                match self { $(Self::$kind => $file::ROWS,)+ Self::VersionedStore | Self::Log | Self::Protocol => multi_register::ROWS, Self::Custom $(| Self::$named)+ => &[] }
            }

            /// A consistent example history in the native format. Empty for types that have a format of their own.
            #[must_use]
            pub fn example(self) -> &'static str {
                match self { $(Self::$kind => $file::EXAMPLE,)+ $(Self::$named => types::$module::DEFINITION.examples[0].history,)+ Self::VersionedStore | Self::Log | Self::Protocol | Self::Custom => "" }
            }

            /// What counts as one of its objects in a history.
            #[must_use]
            pub fn scope(self) -> Scope {
                match self { $(Self::$kind => Scope::$scope,)+ Self::VersionedStore | Self::Log | Self::Protocol => Scope::Whole, Self::Custom $(| Self::$named)+ => Custom::SCOPE }
            }

            /// An object of it in a history.
            ///
            /// # Errors
            /// If the history's initial value does not fit the type.
            pub fn object(self, history: &History, object: Object) -> Result<AnySpec, SpecError> {
                match self {
                    $(Self::$kind => $type::of_kind(self, history, object).map(AnySpec::$type),)+
                    Self::VersionedStore | Self::Log | Self::Protocol => MultiRegister::of_object(history, object).map(AnySpec::MultiRegister),
                    Self::Custom => Custom::of_object(history, object).map(AnySpec::Custom),
                    $(Self::$named)|+ => Named::of_kind(self, history, object).map(AnySpec::Named),
                }
            }

            /// An operation on it, with its result.
            ///
            /// # Errors
            /// If the recorded function or value does not fit the type.
            pub fn operation(self, decoder: &mut Decoder<'_>, op: OpId) -> Result<AnyOp, SpecError> {
                match self {
                    $(Self::$kind => $type::decode_as(self, decoder, op).map(|(op, ret)| AnyOp::$type(op, ret)),)+
                    Self::VersionedStore | Self::Log | Self::Protocol => MultiRegister::decode(decoder, op).map(|(op, ret)| AnyOp::MultiRegister(op, ret)),
                    Self::Custom => Custom::decode(decoder, op).map(|(op, ret)| AnyOp::Custom(op, ret)),
                    $(Self::$named)|+ => Named::decode_as(self, decoder, op).map(|(op, ret)| AnyOp::Named(op, ret)),
                }
            }

            /// Calls the visitor with the type that implements it. One type may implement several: see
            /// [`RecordedSpec::of_kind`].
            pub fn visit<V: SpecVisitor>(self, visitor: V) -> V::Output {
                match self { $(Self::$kind => visitor.visit::<$type>(),)+ Self::VersionedStore | Self::Log | Self::Protocol => visitor.visit::<MultiRegister>(), Self::Custom => visitor.visit::<Custom>(), $(Self::$named)|+ => visitor.visit::<Named>() }
            }
        }
    };
}

kinds!(dispatch);

/// An action that works with any built-in data type.
pub trait SpecVisitor {
    /// Its result.
    type Output;

    /// Runs the action.
    fn visit<S: RecordedSpec>(self) -> Self::Output;
}
