//! Validates results by the published schema.

use boon::{Compiler, SchemaIndex, Schemas};
use serde_json::Value;
use std::sync::LazyLock;

/// The compiler also validates the schema itself.
static SCHEMA: LazyLock<(Schemas, SchemaIndex)> = LazyLock::new(|| {
    let schema = serde_json::from_str(include_str!("../../../docs/schema/result.schema.json")).unwrap();
    let (mut compiler, mut schemas) = (Compiler::new(), Schemas::new());
    compiler.add_resource("urn:result", schema).unwrap();

    let index = compiler.compile("urn:result", &mut schemas).unwrap_or_else(|error| panic!("{error:#}"));
    (schemas, index)
});

/// What is wrong with a result, or with an array of results.
pub(crate) fn fault(value: &Value) -> Option<String> {
    let (schemas, index) = &*SCHEMA;
    schemas.validate(value, *index).err().map(|error| format!("{error:#}"))
}

#[track_caller]
pub(crate) fn valid(value: &Value) {
    if let Some(fault) = fault(value) {
        panic!("{value:#}\n{fault}");
    }
}
