// What the generated uses have in scope.

use std::fmt::Debug;
use std::hash::Hash;
use std::marker::PhantomData;
use std::panic::{RefUnwindSafe, UnwindSafe};

/// Exactly this type: no coercion leads from one `Is` to another.
struct Is<T: ?Sized>(PhantomData<T>);

fn is<T: ?Sized>(_: &T) -> Is<T> {
    Is(PhantomData)
}
