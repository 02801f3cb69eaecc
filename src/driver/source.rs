//! Writes a scenario as Rust code.
//!
//! Operations are written from their `Debug` forms. That is exact for the specs of this crate, and for derived forms of plain data.

use super::erased::Boxed;
use super::scenario::{Phase, Scenario};
use std::fmt::Write;

/// A call of `Driver::scenario`, indented for a message. It needs no import but that of the user's own types.
pub(super) fn scenario(scenario: &Scenario<Boxed>) -> String {
    let mut code = String::from("    .scenario({\n");
    if let Some(name) = scenario.steps.first().and_then(|step| built_in_enum(&step.op)) {
        _ = writeln!(code, "        use tribunal::spec::{name}::*;");
    }

    code.push_str("        tribunal::testing::Scenario::new()\n");
    for lane in scenario.lanes() {
        let method = match lane.phase {
            Phase::Before => "before",
            Phase::Parallel => "parallel",
            Phase::After => "after",
        };
        let operations: Vec<String> =
            scenario.steps[lane.steps].iter().map(|step| operation(&step.op)).collect();
        _ = writeln!(code, "            .{method}({}, [{}])", lane.thread, operations.join(", "));
    }
    code + "    })\n"
}

/// The name of a type, without its path and its parameters.
fn short_name(op: &Boxed) -> &'static str {
    let path = op.type_name().split('<').next().unwrap_or_default();
    path.rsplit("::").next().unwrap_or_default()
}

fn built_in_enum(op: &Boxed) -> Option<&'static str> {
    Some(short_name(op)).filter(|name| op.type_name().starts_with("tribunal::spec::") && name.ends_with("Op"))
}

fn operation(op: &Boxed) -> String {
    let name = short_name(op);
    // The flag asks the operations of this crate for their long forms.
    let text = with_conversions(&format!("{op:-?}"));

    let first_word = text.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default();
    let is_variant = first_word.starts_with(char::is_uppercase) && first_word != name;
    if is_variant && built_in_enum(op).is_none() { format!("{name}::{text}") } else { text }
}

/// Adds `.into()` to each string and list, because `Debug` does not tell a `String` from a `&str`, or a `Vec` from an array.
fn with_conversions(text: &str) -> String {
    let mut code = String::new();
    let mut quote = None;
    let mut is_escaped = false;

    for c in text.chars() {
        code.push(c);
        let ends_value = match (quote, c) {
            _ if std::mem::take(&mut is_escaped) => false,
            (Some(_), '\\') => {
                is_escaped = true;
                false
            }
            (Some(open), _) if c == open => quote.take() == Some('"'),
            (None, '"' | '\'') => {
                quote = Some(c);
                false
            }
            _ => quote.is_none() && c == ']',
        };
        if ends_value {
            code.push_str(".into()");
        }
    }
    code
}
