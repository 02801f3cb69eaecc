//! `tribunal models`: the consistency models.

mod about;
mod levels;
pub(super) mod promises;

use super::Failure;
use crate::args::model_parser;
use crate::console::Console;
use crate::report::{CORE, Exit, Lines, Look, Role, draw_lattice, wrap};
use about::{about, example};
use clap::Args;
use std::io::Write;
use tribunal_checker::model::{Condition, Model, implied};

// The arguments of `models`.
#[derive(Args, Debug)]
pub(crate) struct ModelsArgs {
    /// The model to explain
    #[arg(value_name = "NAME", value_parser = model_parser(), hide_possible_values = true)]
    name: Option<Model>,
}

/// Runs `models`.
pub(super) fn run(args: &ModelsArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    let look = Look::detect(console.stdout.is_terminal());
    let text = match args.name {
        Some(Model::Isolation(level)) => levels::explain(level, &look),
        Some(Model::Protocol(all)) => promises::explain(all, &look),
        Some(model) => explain(model, &look),
        None => list(&look),
    };
    console.stdout.write_all(text.as_bytes())?;
    Ok(Exit::Good)
}

fn list(look: &Look) -> String {
    let others: Vec<Model> = Model::NAMED.iter().copied().filter(|model| !CORE.contains(model)).collect();
    let mut text = section("Core models", &CORE, look);
    text.push_str(&section("\nRelated models", &others, look));

    text.push_str("\nA model implies the models that a line connects below it or to its right:\n\n");
    for line in draw_lattice(Lines::ALL, look, &|_| (' ', Role::Name)) {
        text.push_str(&line);
        text.push('\n');
    }
    text.push('\n');
    for edge in
        tribunal_checker::model::IMPLICATIONS.iter().filter(|edge| edge.condition != Condition::Always)
    {
        text.push_str(&format!("{} implies {} {}.\n", edge.stronger, edge.weaker, edge.condition));
    }
    let synonyms: Vec<String> =
        Model::SYNONYMS.iter().map(|(synonym, model)| format!("{synonym} = {model}")).collect();
    for line in wrap(&format!("Other names: {}.", synonyms.join(", ")), look.width.min(96)) {
        text.push_str(&line);
        text.push('\n');
    }

    text.push_str(&section("\nModels for systems that crash and recover", Model::RECOVERY, look));
    text.push_str("\nEach implies those below it, except that recoverable-linearizable and transient-atomic do not imply each other;\nlinearizable implies durable-linearizable.\n");
    text.push_str(&levels::list(look));
    text.push_str(&promises::list(look));
    text.push_str("\n`tribunal models NAME` explains one.\n");
    text
}

/// A heading, and one line for each model.
fn section(heading: &str, models: &[Model], look: &Look) -> String {
    let width = models.iter().map(|model| model.name().len()).max().unwrap_or(0);

    let mut text = format!("{heading}:\n\n");
    for &model in models {
        let name = look.paint(Role::Name, &format!("{:width$}", model.name()));
        text.push_str(&format!("{name}  {}\n", about(model).line));
    }
    text
}

/// What the recorded times mean to a model.
fn use_of_times(model: Model) -> &'static str {
    match model {
        Model::Weak | Model::Release | Model::Entry => "optional; they order the synchronisation operations",
        _ if model.needs_times() => "needed",
        _ => "not needed",
    }
}

fn explain(model: Model, look: &Look) -> String {
    let about = about(model);
    let mut text = format!("{}: {}\n\n", look.paint(Role::Name, model.name()), about.line);
    let mut say = |heading: &str, body: &str| {
        let indent = if heading.is_empty() { 2 } else { 12 };
        for (i, line) in wrap(body, look.width.min(98) - indent).iter().enumerate() {
            // A blank line after the definition.
            let gap = if i == 0 && heading == "times" { "\n" } else { "" };
            let heading = if i == 0 { heading } else { "" };
            text.push_str(&format!("{gap}  {heading:width$}{line}\n", width = indent - 2));
        }
    };
    say("", about.definition);
    say("times", use_of_times(model));
    let all: Vec<Model> = Model::NAMED.iter().chain(Model::RECOVERY).copied().collect();
    say("stronger", &names(&all, |other| condition(other, model)));
    say("weaker", &names(&all, |other| condition(model, other)));
    say("source", about.source);
    say("cost", about.cost);
    for (heading, path) in [("satisfies it", about.holds), ("breaks it", about.breaks)] {
        let (title, lines) = example(path);
        text.push_str(&format!("\n  {heading}: ({title}; {path})\n"));
        for line in lines {
            text.push_str(&format!("    {line}\n"));
        }
    }
    text
}

/// For which histories a model implies another, if for any.
fn condition(stronger: Model, weaker: Model) -> Option<Condition> {
    [Condition::Always, Condition::WithoutCas, Condition::WithoutLocks, Condition::UntimedSyncs]
        .into_iter()
        .find(|&only| {
            implied(stronger, |given| given == Condition::Always || given == only).contains(&weaker)
        })
}

fn names(models: &[Model], condition: impl Fn(Model) -> Option<Condition>) -> String {
    let named = models.iter().filter_map(|&model| match condition(model)? {
        Condition::Always => Some(model.to_string()),
        when => Some(format!("{model} ({when})")),
    });
    let names: Vec<String> = named.collect();
    if names.is_empty() { "none".into() } else { names.join(", ") }
}
