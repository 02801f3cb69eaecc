//! The tables of `inspect`. They stay short, however long the history is.

use crate::report::count;
use crate::text::{clean, clip, width};
use std::fmt::Write as _;
use tribunal_checker::history::{Function, History, OpId, Outcome};
use tribunal_explain::notation::label;
use tribunal_formats::{ReadAs, Shape, Term};

/// At most this many fields are listed, as many functions, and this many shapes.
const TERMS: usize = 60;
const SHAPES: usize = 30;

/// A cell is cut after this many characters, and a value in the example of a shape after this many.
const CELL: usize = 100;
const VALUE: usize = 32;

pub(super) fn fields(fields: &[Term], text: &mut String) {
    terms(["field", "meaning", "records", "values"], fields, text, |field| match &field.words[..] {
        [] => format!("line {}: {}", field.line, field.example),
        words => Vec::from_iter(words.iter().map(ToString::to_string)).join(", "),
    });
}

pub(super) fn functions(functions: &[Term], text: &mut String) {
    terms(["function", "meaning", "records", "first"], functions, text, |function| {
        format!("line {}", function.line)
    });
}

fn terms(heading: [&str; 4], terms: &[Term], text: &mut String, example: fn(&Term) -> String) {
    if terms.is_empty() {
        return;
    }

    let mut rows = vec![heading.map(String::from)];
    for term in terms.iter().take(TERMS) {
        let meaning = format!("{}{}", term.meaning, if term.is_assumed { " (assumed)" } else { "" });
        rows.push(
            [&term.name, &meaning, &term.records.to_string(), &example(term)].map(|cell| short(cell, CELL)),
        );
    }

    let [names, meanings] =
        [0, 1].map(|column| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0));
    text.push('\n');
    for [name, meaning, records, example] in rows {
        _ = writeln!(text, "  {name:names$}  {meaning:meanings$}  {records:>7}  {example}");
    }
    if terms.len() > TERMS {
        _ = writeln!(text, "  and {} more", terms.len() - TERMS);
    }
}

pub(super) fn shapes(shapes: &[Shape], text: &mut String) {
    if shapes.is_empty() {
        return;
    }

    // Those that need the user's attention get the room first.
    let mut shown = Vec::from_iter(0..shapes.len());
    shown.sort_by_key(|&at| {
        let Shape { read_as, unused, is_assumed, .. } = &shapes[at];
        (!matches!(read_as, ReadAs::Refused(_)), unused.is_empty(), !is_assumed)
    });
    shown.truncate(SHAPES);
    shown.sort_unstable();

    text.push_str("\n  records  example, and what it is read as\n");
    for shape in shown.into_iter().map(|at| &shapes[at]) {
        let mut line = format!("  {:>7}  line {}:", shape.records, shape.line);
        for (path, value) in shape.example.iter().take(TERMS) {
            let field = format!(" {}={}", short(path, CELL), short(&value.to_string(), VALUE));
            if width(&line) + width(&field) > CELL + VALUE {
                _ = writeln!(text, "{}", std::mem::replace(&mut line, " ".repeat(14)));
            }
            line += &field;
        }
        _ = writeln!(text, "{line}\n{:11}→ {}", "", short(&reading(shape), 3 * CELL));
    }
    if shapes.len() > SHAPES {
        _ = writeln!(text, "  and at least {}", count(shapes.len() - SHAPES, "more shape"));
    }
}

fn reading(shape: &Shape) -> String {
    let mut text = match &shape.read_as {
        ReadAs::Operation(history) => operation(history, OpId(0)),
        ReadAs::Invocation(function) => format!("an invocation of {function}"),
        ReadAs::NoOperation => "no operation".into(),
        ReadAs::Elsewhere => "part of another operation or history".into(),
        ReadAs::Dropped => "dropped".into(),
        ReadAs::Refused(why) => format!("NOT UNDERSTOOD: {why}"),
    };

    if shape.is_assumed {
        text += " (assumed)";
    }
    if !shape.unused.is_empty() {
        _ = write!(text, "   NOT USED: {}", shape.unused.join(", "));
    }
    text
}

/// The label of a picture, with words for what that leaves out.
fn operation(history: &History, op: OpId) -> String {
    let (label, function) = (label(history, op, VALUE, true), history.function(op));
    match history.outcome(op) {
        Outcome::Info => format!("{}, outcome unknown", label.trim_end_matches([' ', '?'])),
        Outcome::Ok if function.returns_value() && !history.micros(op).any(|step| step.value.is_known()) => {
            format!("{label}, result not recorded")
        }
        Outcome::Ok if function == Function::Cas && history.answer(op) != Some(false) => {
            format!("{label}, swapped")
        }
        _ => label,
    }
}

fn short(text: &str, longest: usize) -> String {
    clip(&clean(text).replace('\n', " "), longest)
}
