//! The arguments, results and meaning of the functions of a data type. Each type has one table, in its own file.
//!
//! The formats, `tribunal specs`, the documentation and messages read it, so a function is described once.

use crate::history::Function;

/// A function of a data type, as it is recorded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Row {
    /// The function.
    pub function: Function,
    /// What it is called with; empty: nothing.
    pub argument: &'static str,
    /// Its result. If empty, it only reports that it happened.
    pub result: &'static str,
    /// What it does.
    pub meaning: &'static str,
    /// Other names that people give it, in lower case without `_`, `-` and spaces. A name appears in only one row of all tables,
    /// because formats look it up there.
    pub also: &'static [&'static str],
}

/// What a function may answer, apart from the fact that it happened.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Answer {
    /// A value, or that nothing was there.
    Value,
    /// Whether it was done.
    Done,
    /// What was there before.
    Before,
    /// The value that it found. It changed nothing unless that was the expected value.
    Found,
    /// That it was refused, and had no effect.
    Refused,
    /// How much it is now.
    Sum,
    /// A number that grows.
    Fence,
}

impl Answer {
    /// For people.
    #[must_use]
    pub fn description(self) -> &'static str {
        match self {
            Self::Value => "a value, or that nothing was there",
            Self::Done => "whether it was done",
            Self::Before => "what was there before",
            Self::Found => "what it found",
            Self::Refused => "that it was refused",
            Self::Sum => "the sum",
            Self::Fence => "a fence",
        }
    }
}

/// All answers that a function may give. Formats read them under various names, and `tribunal specs` lists them.
#[must_use]
pub fn answers(function: Function) -> &'static [Answer] {
    match function {
        Function::Read
        | Function::Dequeue
        | Function::Pop
        | Function::Poll
        | Function::Generate
        | Function::Keys => &[Answer::Value],
        Function::Write | Function::Put => &[Answer::Before, Answer::Refused],
        Function::Cas => &[Answer::Done, Answer::Found],
        Function::Add | Function::Remove | Function::Contains | Function::Release => &[Answer::Done],
        Function::Acquire => &[Answer::Done, Answer::Fence],
        Function::Enqueue | Function::Push | Function::Insert | Function::Append => &[Answer::Refused],
        Function::Inc => &[Answer::Sum],
        _ => &[],
    }
}

impl Row {
    pub(in crate::spec) const fn new(
        function: Function,
        argument: &'static str,
        result: &'static str,
        meaning: &'static str,
    ) -> Self {
        Self { function, argument, result, meaning, also: &[] }
    }

    pub(in crate::spec) const fn also(self, also: &'static [&'static str]) -> Self {
        Self { also, ..self }
    }
}

/// The functions of a table of `N` rows.
pub(in crate::spec) const fn functions<const N: usize>(rows: &[Row]) -> [Function; N] {
    let mut functions = [Function::Read; N];
    let mut row = 0;
    while row < N {
        functions[row] = rows[row].function;
        row += 1;
    }
    functions
}
