//! The script engine for definitions. It can only compute.

use crate::data::AnyOf;
use crate::unknown;
use rhai::packages::{Package, StandardPackage};
use rhai::{Array, Engine, EvalAltResult, FLOAT, INT};

/// The limits of one step. The language measures a value again, recursively, whenever it changes. So the size limits also bound
/// the time of a step, and the stack.
const OPERATIONS: u64 = 50_000;
const ELEMENTS: usize = 4_000;
const BYTES: usize = 1 << 20;

/// How deeply expressions may nest.
pub(crate) const DEPTH: usize = 64;

/// Creates the script engine.
pub(crate) fn engine() -> Engine {
    let mut engine = Engine::new_raw();
    StandardPackage::new().register_into_engine(&mut engine);
    engine.set_max_operations(OPERATIONS);
    engine.set_max_array_size(ELEMENTS);
    engine.set_max_map_size(ELEMENTS);
    engine.set_max_string_size(BYTES);
    engine.set_max_call_levels(32);
    engine.set_max_expr_depths(DEPTH, DEPTH);
    // A step that prints is not a pure function, and would print only once for many calls.
    engine.disable_symbol("print").disable_symbol("debug").disable_symbol("eval").disable_symbol("import");
    // These hide the standard functions, also from a function pointer, and leave a spec its own `sleep`.
    engine.register_fn("sleep", |_: INT| refuse_sleep()).register_fn("sleep", |_: FLOAT| refuse_sleep());

    engine.register_type_with_name::<AnyOf>("any_of").register_fn("any_of", |states: Array| AnyOf(states));
    unknown::register(&mut engine);
    engine
}

fn refuse_sleep() -> Result<(), Box<EvalAltResult>> {
    Err("a spec cannot sleep: it must be pure, without I/O, a clock or randomness".into())
}
