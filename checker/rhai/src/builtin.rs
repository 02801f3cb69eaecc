//! The built-in data types as definitions, as a starting point for your own.

use std::fmt::Write;
use std::sync::LazyLock;
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::{Definition, Parameter};

/// Types with named calls. Their files have the steps. The calls and examples come from the built-in type.
static NAMED: LazyLock<[(SpecKind, String); 13]> = LazyLock::new(|| {
    [
        (SpecKind::VersionedRegister, include_str!("builtin/versioned-register.rhai")),
        (SpecKind::TaggedRegister, include_str!("builtin/tagged-register.rhai")),
        (SpecKind::Deque, include_str!("builtin/deque.rhai")),
        (SpecKind::WorkQueue, include_str!("builtin/work-queue.rhai")),
        (SpecKind::MessageGroup, include_str!("builtin/message-group.rhai")),
        (SpecKind::OrderedMap, include_str!("builtin/ordered-map.rhai")),
        (SpecKind::OrderedSet, include_str!("builtin/ordered-set.rhai")),
        (SpecKind::RwLock, include_str!("builtin/rw-lock.rhai")),
        (SpecKind::Map, include_str!("builtin/map.rhai")),
        (SpecKind::Hash, include_str!("builtin/hash.rhai")),
        (SpecKind::Barrier, include_str!("builtin/barrier.rhai")),
        (SpecKind::Latch, include_str!("builtin/latch.rhai")),
        (SpecKind::Heap, include_str!("builtin/heap.rhai")),
    ]
    .map(|(kind, steps)| {
        let normal =
            if steps.contains("normal(") { concat!("\n", include_str!("builtin/normal.rhai")) } else { "" };
        (kind, [steps, normal, &kind.definition().map(declaration).unwrap_or_default()].concat())
    })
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

/// Words whose meaning depends on the other words of a history.
const AMBIGUOUS: [&str; 5] = ["push", "pop", "peek", "take", "get"];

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
        let meant = |word: &str, other: &str| definition.meant(word, &|has| has == other);
        let shared = AMBIGUOUS.into_iter().filter(|word| meant(word, "") == Some(call.name));
        let also = call.also.split_whitespace().chain(shared).collect::<Vec<_>>().join(" ");
        members.extend((!also.is_empty()).then(|| format!("also: {also:?}")));
        let beside = |word: &str| {
            let words = definition.calls().flat_map(|other| other.also.split_whitespace());
            let decides =
                |other: &&str| meant(word, other) == Some(call.name) && meant(word, "") != Some(call.name);
            let others = words.filter(decides).collect::<Vec<_>>().join(" ");
            (!others.is_empty()).then(|| format!("{word}: {others:?}"))
        };
        let beside: Vec<String> = AMBIGUOUS.into_iter().filter_map(beside).collect();
        members.extend((!beside.is_empty()).then(|| format!("beside: #{{ {} }}", beside.join(", "))));
        members.extend((definition.is_whole && call.is_on_all).then(|| "keyless: true".to_owned()));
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
    match parameter.kind_word() {
        Some(kind) => _ = write!(more, ", kind: {kind:?}"),
        None if parameter.among.is_empty() => {}
        None => _ = write!(more, ", kind: {:?}", parameter.among),
    }
    if parameter.is_optional {
        more += ", optional: true";
    } else if parameter.takes(&tribunal_history::history::Datum::Null) {
        more += ", nullable: true";
    }
    if more.is_empty() {
        format!("{:?}", parameter.name)
    } else {
        format!("#{{ name: {:?}{more} }}", parameter.name)
    }
}
