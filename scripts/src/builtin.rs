//! The built-in data types as definitions, as a starting point for your own.

use std::fmt::Write;
use std::sync::LazyLock;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::spec::named::{Definition, Parameter};

/// Types with named calls. Their files have the steps. The calls and examples come from the built-in type.
static NAMED: LazyLock<[(SpecKind, String); 5]> = LazyLock::new(|| {
    [
        (SpecKind::VersionedRegister, include_str!("builtin/versioned-register.rhai")),
        (SpecKind::Map, include_str!("builtin/map.rhai")),
        (SpecKind::Hash, include_str!("builtin/hash.rhai")),
        (SpecKind::Barrier, include_str!("builtin/barrier.rhai")),
        (SpecKind::Latch, include_str!("builtin/latch.rhai")),
    ]
    .map(|(kind, steps)| (kind, steps.to_owned() + &kind.definition().map(declaration).unwrap_or_default()))
});

/// The definition of a built-in data type, or `None` for types that work on several objects at once. The definition of a mutex
/// has no shared mode.
#[must_use]
pub fn source(kind: SpecKind) -> Option<&'static str> {
    Some(match kind {
        SpecKind::Register => include_str!("builtin/register.rhai"),
        SpecKind::Counter => include_str!("builtin/counter.rhai"),
        SpecKind::AppendList => include_str!("builtin/append-list.rhai"),
        SpecKind::Set => include_str!("builtin/set.rhai"),
        SpecKind::Queue => include_str!("builtin/queue.rhai"),
        SpecKind::Stack => include_str!("builtin/stack.rhai"),
        SpecKind::Mutex => include_str!("builtin/mutex.rhai"),
        SpecKind::Semaphore => include_str!("builtin/semaphore.rhai"),
        SpecKind::PriorityQueue => include_str!("builtin/priority-queue.rhai"),
        _ => &NAMED.iter().find(|named| named.0 == kind)?.1,
    })
}

/// The functions `calls` and `examples` of a built-in type.
fn declaration(definition: &Definition) -> String {
    let mut text = "\nfn calls() {\n    [\n".to_owned();
    let is_half = |name: &str| definition.waits() && ["arrive", "leave"].contains(&name);
    for call in definition.calls().filter(|call| !is_half(call.name)) {
        let mut members = vec![format!(
            "name: {:?}, effect: {:?}, answers: {:?}",
            call.name,
            call.effect_word(),
            call.answer_word()
        )];
        members.extend((!call.also.is_empty()).then(|| format!("also: {:?}", call.also)));
        let takes: Vec<String> = call.parameters.iter().map(parameter).collect();
        members.extend((!takes.is_empty()).then(|| format!("takes: [{}]", takes.join(", "))));
        members.extend(call.expires.then(|| "expires: true".to_owned()));
        members.push(format!("means: {:?}", call.meaning));
        _ = writeln!(text, "        #{{ {} }},", members.join(",\n           "));
    }
    text += "    ]\n}\n\nfn examples() {\n    [\n";
    for example in definition.examples {
        let lines = example.history.replace('\n', "\n            ");
        _ = writeln!(
            text,
            "        #{{ says: {:?}, right: {}, history: `\n            {lines}` }},",
            example.says, example.is_right
        );
    }
    text + "    ]\n}\n"
}

fn parameter(parameter: &Parameter) -> String {
    let mut more =
        if parameter.also.is_empty() { String::new() } else { format!(", also: {:?}", parameter.also) };
    if parameter.is_optional {
        more += ", optional: true";
    } else if parameter.takes(&tribunal_checker::history::Datum::Null) {
        more += ", nullable: true";
    }
    if more.is_empty() {
        format!("{:?}", parameter.name)
    } else {
        format!("#{{ name: {:?}{more} }}", parameter.name)
    }
}
