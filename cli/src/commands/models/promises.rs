//! What `tribunal models` says about the promises of protocols.

use crate::report::{Look, Role, wrap};
use tribunal_checker::protocols::{Promise, Promises};

/// Each promise on a line, topic by topic.
pub(in crate::commands) fn list(look: &Look) -> String {
    let width = Promise::ALL.iter().map(|promise| promise.name().len()).max().unwrap_or(0);
    let mut text = String::from("\nInvariants of protocol logs (you can join several with +):\n");
    for topic in Promise::ALL.chunk_by(|a, b| a.topic() == b.topic()) {
        text.push('\n');
        for promise in topic {
            text.push_str(&format!(
                "{}  {}\n",
                look.paint(Role::Name, &format!("{:width$}", promise.name())),
                promise.line()
            ));
        }
    }
    text
}

/// The rule of each promise, with a log to begin from.
pub(super) fn explain(promises: Promises, look: &Look) -> String {
    let indented = |text: &str| -> String { text.lines().map(|line| format!("    {line}\n")).collect() };
    let one = |promise: Promise| {
        let about = promise.about();
        format!(
            "{}: {}\n\n  {}\n\n  This log keeps it:\n\n{}\n  It breaks it if you replace\n\n{}\n  by\n\n{}",
            look.paint(Role::Name, promise.name()),
            promise.line(),
            wrap(&format!("{} ({})", about.rule, about.source), look.width.min(98) - 2).join("\n  "),
            indented(about.example),
            indented(about.change.0),
            indented(about.change.1),
        )
    };
    promises.iter().map(one).collect::<Vec<_>>().join("\n")
}
