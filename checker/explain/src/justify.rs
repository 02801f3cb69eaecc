//! From the witness of a pass to its [`Justification`]. Nothing of a witness is shown before the verifier has accepted it.

mod lists;
mod witness;

use crate::justification::{Justification, Listing};
use crate::notation::count;
use tribunal_checker::certificate::Witness;
use tribunal_checker::history::{History, OpId};
use tribunal_checker::model::{Guarantees, Model};

/// The most operations of a history whose witness is shown.
pub const JUSTIFIED: usize = 50;

/// Says why a history satisfies a model. `is_verified` asks the verifier of certificates.
pub fn justify(
    history: &History,
    model: Model,
    witness: &Witness,
    is_verified: &dyn Fn(&Witness) -> bool,
) -> Justification {
    let nothing = |text: String| Justification { text, lists: Vec::new() };
    if history.len() > JUSTIFIED {
        let size = count(history.len(), "operation");
        return nothing(format!(
            "This history is too long to show why it passes: it has {size}, and the limit is {JUSTIFIED}."
        ));
    }

    // One order is easier to read than one for each key. It is a new witness, so it is verified too.
    let merged = witness::merged(history, model, witness);
    let Some(verified) = merged.iter().chain([witness]).find(|witness| is_verified(witness)) else {
        return nothing("Why it passes is not shown, because no witness was verified.".into());
    };

    let Some((mut text, mut lists)) = in_words(history, model, &witness::decoded(history, verified)) else {
        return nothing(format!(
            "The witness of {model} was verified, but only its JSON certificate shows it."
        ));
    };
    if matches!(verified, Witness::Clocked { .. }) {
        text += " The order of the vector clocks counts like that of a process.";
    }

    lists.retain(|list| !list.items.is_empty());
    Justification { text: format!("Why it passes: {text}"), lists }
}

/// What the model asks of a witness, and the witness as lists.
fn in_words(history: &History, model: Model, witness: &Witness) -> Option<(String, Vec<Listing>)> {
    // The witness of a store or a stream is not about the operations that stand for it.
    if history.is_picture() {
        return None;
    }

    Some(match (model, witness) {
        (_, Witness::View(order)) if model.is_one_view() => one_order(history, model, order),
        (_, Witness::View(order)) if model.is_replicated() => one_order(history, Model::Sequential, order),
        (_, Witness::Visibility(visibility)) => {
            let text = format!(
                "each read has the result of the updates that it saw. Those are the ones below, and all that {} makes visible with them or with the earlier operations of the reader.",
                visibility.model
            );
            (text, lists::visibility(history, visibility))
        }
        (_, Witness::Transactions(witness)) if model.is_one_view() => {
            one_order(history, model, &witness.commit_order())
        }
        (_, Witness::Views(views) | Witness::Causal { views, .. }) => {
            (of_views(model)?, views.iter().map(|view| lists::view(history, view)).collect())
        }
        (_, Witness::Synchronised { sync_order, reads_from, arbitration }) => {
            let mut lists = lists::synchronisation(history, model, sync_order);
            lists.extend(arbitration.iter().filter_map(|writes| lists::writes_to_key(history, writes)));
            lists.push(lists::reads(history, reads_from));
            (of_synchronisation(model), lists)
        }
        (Model::Session(_) | Model::CausalConvergent, Witness::Arbitrated { reads_from, arbitration }) => {
            let writes = lists::order(history, "The order of the writes", arbitration);
            (of_arbitration(model), vec![writes, lists::reads(history, reads_from)])
        }
        (Model::CausalWeak, Witness::ReadsFrom(reads_from)) => {
            let text = "no read returned a value that a write in its causal past had overwritten.";
            (text.into(), vec![lists::reads(history, reads_from)])
        }
        (Model::Session(set), Witness::Logs) => {
            let text = "each read returned the last write to its key that its replica had applied.";
            (format!("{text} {}", of_guarantees(set)), lists::logs(history))
        }
        _ => return None,
    })
}

fn one_order(history: &History, model: Model, order: &[OpId]) -> (String, Vec<Listing>) {
    let keeps = match model {
        Model::Linearizable if history.has_levels() => "the orders that the level of each operation asks for",
        _ if model == Model::Sequential || !history.is_timed() => "the order of each process",
        Model::Strict => "the order in which the operations began",
        _ => {
            "the order of each process, and real time: an operation that ended before another began comes first"
        }
    };

    let mut text = format!(
        "the operations give the recorded results if they run one at a time as below. That keeps {keeps}."
    );
    if order.len() < history.len() {
        text += " The operations that are left out need not have had any effect.";
    }
    (text, vec![lists::order(history, "The order", order)])
}

fn of_views(model: Model) -> Option<String> {
    const BY_PROCESS: &str =
        "each process that reads has a view. That is an order of all writes and its own reads";
    const BY_KEY: &str = "each key that is read has an order of its operations";
    const BY_BOTH: &str =
        "each process has a view of each key that it reads. That is an order of the writes and its own reads";

    let (views, keeps) = match model {
        Model::Causal => {
            (BY_PROCESS, "causal order: a write comes after all that its process had written or read")
        }
        Model::Fifo => (BY_PROCESS, "the order of each process"),
        Model::Processor => {
            (BY_PROCESS, "the order of each process, and all agree on the writes to each key")
        }
        Model::Cache => (BY_KEY, "the order of each process"),
        Model::Slow => (BY_BOTH, "the order of each process"),
        _ if model.is_one_view() => {
            return Some(
                "each object has an order that gives the recorded results, and these orders fit together."
                    .into(),
            );
        }
        _ => return None,
    };
    Some(format!(
        "{views}, in which each read returns the last write to its key. Each such order keeps {keeps}."
    ))
}

fn of_synchronisation(model: Model) -> String {
    let path = match model {
        Model::Weak => "a synchronisation of the writer and a later one of the reader",
        Model::Entry => "a release and a later acquire of the lock that guards its key",
        _ => "a release and a later acquire of the same lock",
    };
    format!(
        "no read missed a write that it had to see. A read must see the earlier writes of its own process, and those that \
         reach it through {path}. It may see or miss any other write."
    )
}

fn of_arbitration(model: Model) -> String {
    let sees = match model {
        Model::Session(set) => of_guarantees(set),
        _ => "A read sees the writes in its causal past.".into(),
    };
    format!(
        "with the writes in this order, each read returned the last write to its key among those that it saw. {sees}"
    )
}

fn of_guarantees(set: Guarantees) -> String {
    let rules = [
        (Guarantees::MONOTONIC_READS, "A read saw what its client had read before"),
        (Guarantees::READ_YOUR_WRITES, "A read saw what its client had written before"),
        (Guarantees::MONOTONIC_WRITES, "Wherever a write was seen, it followed its client's earlier writes"),
        (Guarantees::WRITES_FOLLOW_READS, "Wherever a write was seen, it followed what its client had read"),
    ];

    let asked = rules.iter().filter(|rule| set.contains(rule.0));
    asked.map(|(guarantee, rule)| format!("{rule} ({guarantee}).")).collect::<Vec<_>>().join(" ")
}
