//! Finds the endless loop in a definition. The language stops such a loop, but does not say where it is.
//!
//! The call runs once more, with a mark after the opening brace of each loop's body. Among the loops around the last mark that
//! was passed, the endless one has the most iterations since it began. The loops inside it end and begin again.

use crate::engine::engine;
use crate::tokens::tokens;
use rhai::{Dynamic, INT, Position, Scope};
use std::cell::RefCell;

/// The function that a mark calls.
const MARK: &str = "passed__";

/// A loop, as it is written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Loop {
    line: usize,
    /// The enclosing loop.
    within: Option<usize>,
}

/// The iterations of a loop: in total, since it began, and those of the enclosing loop at that time.
#[derive(Clone, Copy, Default, Debug)]
struct Turns {
    all: u64,
    since: u64,
    around: u64,
}

#[derive(Default, Debug)]
struct Passed {
    turns: Vec<Turns>,
    last: Option<usize>,
}

thread_local! {
    static PASSED: RefCell<Passed> = RefCell::default();
}

/// The start of the loop that keeps a call from ending.
pub(crate) fn place(source: &str, function: &str, arguments: Vec<Dynamic>) -> Option<Position> {
    let (marked, loops) = marked(source);
    PASSED.set(Passed { turns: vec![Turns::default(); loops.len()], last: None });
    let (mut engine, within) = (engine(), loops.clone());
    engine.register_fn(MARK, move |number: INT| {
        let number = usize::try_from(number).unwrap_or_default();
        PASSED.with_borrow_mut(|passed| {
            let around = within[number].within.map_or(0, |around| passed.turns[around].all);
            let turns = &mut passed.turns[number];
            turns.since = if turns.around == around { turns.since + 1 } else { 1 };
            (turns.all, turns.around) = (turns.all + 1, around);
            passed.last = Some(number);
        });
    });
    let tree = engine.compile(marked).ok()?;
    // It is stopped again.
    _ = engine.call_fn::<Dynamic>(&mut Scope::new(), &tree, function, arguments);
    let passed = PASSED.take();
    let around = std::iter::successors(passed.last, |&number| loops[number].within);
    let endless = around.max_by_key(|&number| passed.turns[number].since)?;
    Some(Position::new(u16::try_from(loops[endless].line).ok()?, 0))
}

/// A definition with a mark in each loop, and its loops. Lines stay where they are.
fn marked(source: &str) -> (String, Vec<Loop>) {
    let (mut text, mut loops): (String, Vec<Loop>) = (String::new(), Vec::new());
    // For each open brace, the loop whose body it opens. Also a loop whose body is still to come.
    let (mut open, mut next): (Vec<Option<usize>>, Option<usize>) = (Vec::new(), None);
    let mut line = 1;
    for (start, token) in tokens(source) {
        let behind = &source[start + token.len()..];
        text.push_str(token);
        match token {
            "loop" | "while" | "for" | "do" if !behind.trim_start().starts_with(':') => {
                next = Some(line);
            }
            "{" => {
                let of = next.take().map(|line| {
                    let within = open.iter().rev().find_map(|body| *body);
                    loops.push(Loop { line, within });
                    text.push_str(&format!("{MARK}({});", loops.len() - 1));
                    loops.len() - 1
                });
                open.push(of);
            }
            // A map has braces, too.
            "#{" => open.push(None),
            "}" => drop(open.pop()),
            _ => {}
        }
        line += token.matches('\n').count();
    }
    (text, loops)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_loop_without_an_end_is_told_from_those_around_it_and_in_it() {
        for (source, line) in [
            ("fn f() {\n loop { } }", 2),
            ("fn f() {\n for i in 0..3 {\n  while true { }\n } }", 3),
            ("fn f() {\n loop {\n  for i in 0..9 { }\n } }", 2),
            ("fn f() { let a = \"loop {\"; // for {\n let m = #{ b: 1 };\n\n while m.b == 1 {\n } }", 4),
            ("fn f() { let n = 0;\n do { n += 1 } while n > 0 }", 2),
        ] {
            let found = place(source, "f", Vec::new()).and_then(rhai::Position::line);
            assert_eq!(found, Some(line), "{source}");
        }
        assert_eq!(place("fn f() { 1 }", "f", Vec::new()), None);
    }
}
