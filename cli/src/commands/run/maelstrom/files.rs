//! The results in the folder of a test: those of the models, the summary for programs, and the page.

use super::text;
use super::verdict::{TestResult, status_word};
use crate::console::file;
use crate::report::network::{self, Message, RequirementRow};
use crate::report::{CaseStatus, Joiner, Look, Piece, ReportFormat, Totals};
use serde_json::{Map, Value, json};
use std::io;
use tribunal_maelstrom::{Call, Ending, Entry, Focus, QUANTILES, RequirementStatus, around};

/// The most operations whose messages are drawn.
const DRAWN: usize = 6;

pub(super) fn write(verdict: &TestResult<'_>) -> io::Result<()> {
    let save = |name: &str, text: String| {
        file::write(&verdict.store.path().join(name), |out| out.write_all(text.as_bytes()))
    };
    let renderer = |format| TestResult::renderer(format, Look::detect(false));

    let mut joiner = Joiner::new(renderer(ReportFormat::Json));
    let results: String =
        verdict.results(&renderer(ReportFormat::Json)).into_iter().map(|piece| joiner.piece(piece)).collect();
    save("results.json", results + &joiner.end(&Totals::default()))?;
    save("summary.json", format!("{:#}\n", summary(verdict)))?;

    let section = match verdict.render(renderer(ReportFormat::Html)).pop() {
        Some(Piece::Section(section)) => Some(*section),
        _ => None,
    };
    save(text::PAGE, network::page(section, &page(verdict)?))
}

fn summary(verdict: &TestResult<'_>) -> Value {
    let TestResult { settings, summary, requirements, results, .. } = verdict;
    let traffic = summary.traffic;

    let models = results.iter().map(|result| (result.model.to_string(), json!(result.status.kind().word())));
    let requirements = requirements
        .iter()
        .map(|one| json!({"name": one.name, "verdict": status_word(one.status), "text": one.text}));
    let functions = summary
        .functions()
        .into_iter()
        .map(|(name, (ok, invoked))| (name.into(), json!({"ok": ok, "invoked": invoked})));
    let latencies =
        QUANTILES.iter().filter_map(|&at| Some((at.to_string(), json!(summary.stable_latency(at)?))));

    json!({
        "verdict": verdict.word(),
        "workload": settings.workload.name(),
        "seed": settings.seed,
        "models": models.collect::<Map<_, _>>(),
        "requirements": requirements.collect::<Value>(),
        "error": summary.error,
        "warnings": text::warnings(verdict),
        "availability": summary.availability(),
        "functions": functions.collect::<Map<_, _>>(),
        "messages": {"all": traffic.all, "servers": traffic.servers, "lost": traffic.lost},
        "msgs-per-op": {"all": summary.per_operation(traffic.all), "servers": summary.per_operation(traffic.servers)},
        "stable-latencies": latencies.collect::<Map<_, _>>(),
    })
}

fn page(verdict: &TestResult<'_>) -> io::Result<network::Test> {
    let TestResult { summary, requirements, store, .. } = verdict;

    let broken = summary.error.iter().map(|text| RequirementRow {
        name: "nodes",
        verdict: CaseStatus::Error,
        passes: None,
        text: text.clone(),
    });
    let required = requirements.iter().map(|requirement| RequirementRow {
        name: requirement.name,
        verdict: match requirement.status {
            RequirementStatus::Unknown => CaseStatus::Unknown,
            status => CaseStatus::Other(status_word(status).into()),
        },
        passes: (requirement.status != RequirementStatus::Unknown)
            .then_some(requirement.status == RequirementStatus::Met),
        text: requirement.text.clone(),
    });
    let interrupted = summary.was_interrupted.then(|| RequirementRow {
        name: "test",
        verdict: CaseStatus::Unknown,
        passes: None,
        text: "it was interrupted".into(),
    });
    let warnings = text::warnings(verdict).into_iter().map(|warning| ("warning", warning));

    let Scene { caption, foci, wrong } = Scene::of(verdict);
    let message = |entry: Entry| {
        let is_wrong =
            wrong.iter().any(|focus| focus.owns(&entry) && focus.client.as_ref() == Some(&entry.dest));
        let Entry { sent, delivered, src, dest, body } = entry;
        Message { src, dest, body, sent, delivered, is_wrong }
    };
    let outcome = |call: &Call| match call.ending {
        Ending::Ok => "ok",
        Ending::Fail => "fail",
        Ending::Info => "info",
    };

    Ok(network::Test {
        name: store.history().display().to_string(),
        figures: text::figures(verdict).into_iter().chain(warnings).collect(),
        findings: broken.chain(required).chain(interrupted).collect(),
        caption: caption.into(),
        messages: around(store, &foci)?.into_iter().map(message).collect(),
        operations: summary.calls.iter().map(|call| (call.start, call.end, outcome(call))).collect(),
        partitions: summary.partitions.iter().map(|cut| (cut.start, cut.end, cut.text.clone())).collect(),
        end: summary.end,
    })
}

/// Where the diagram of messages looks.
struct Scene {
    caption: &'static str,
    foci: Vec<Focus>,
    /// The operations whose replies are wrong.
    wrong: Vec<Focus>,
}

impl Scene {
    fn of(verdict: &TestResult<'_>) -> Self {
        let TestResult { settings, summary, requirements, results, .. } = verdict;
        let of_calls = |calls: &[usize]| -> Vec<Focus> {
            let focus = |&call: &usize| {
                let Call { client, node, start, end, .. } = summary.calls[call];
                Focus { node: settings.nodes[node].clone(), client: Some(format!("c{client}")), start, end }
            };
            calls.iter().take(DRAWN).map(focus).collect()
        };
        let of_node = |node: usize, time| {
            vec![Focus { node: settings.nodes[node].clone(), client: None, start: time, end: time }]
        };

        let caption = "The requests and replies of the operations in question, and the nearest messages between their nodes and \
                       the services. The client c3 is the process P3.";
        if let Some(explanation) = results.iter().find_map(|result| result.explanation.as_ref()) {
            let guilty = verdict.calls(&explanation.guilty);
            let others = verdict
                .calls(&explanation.operations)
                .into_iter()
                .rev()
                .filter(|call| !guilty.contains(call));
            let shown: Vec<usize> = guilty.iter().copied().chain(others).collect();
            Self { caption, foci: of_calls(&shown), wrong: of_calls(&guilty) }
        } else if let Some(node) = summary.culprit {
            Self {
                caption: "The last messages of the node that ended the test.",
                foci: of_node(node, summary.end),
                wrong: Vec::new(),
            }
        } else if let Some(unmet) = requirements.iter().find(|requirement| !requirement.calls.is_empty()) {
            Self { caption, foci: of_calls(&unmet.calls), wrong: Vec::new() }
        } else {
            Self { caption: "The first messages of the first node.", foci: of_node(0, 0), wrong: Vec::new() }
        }
    }
}
