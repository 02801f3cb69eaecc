//! The models as a picture. Stronger ones are above weaker ones. Checked ones are coloured, and implied ones are pale.
//!
//! A model's row is its longest path from a strongest model. Within a row, a model is at the average position of the models above
//! it.

use super::arrows::number;
use super::palette::{BAD, BAD_SOFT, DOUBT, DOUBT_SOFT, FAINT, GOOD, GOOD_SOFT, LETTERS, PANEL, PAPER};
use crate::case::LOOK;
use crate::mark::Mark;
use crate::record::VerdictKind;
use crate::{CheckResult, VACUOUS};
use bitvec::order::Lsb0;
use bitvec::view::BitView;
use maud::{Html, html};
use std::sync::OnceLock;
use tribunal_history::history::History;
use tribunal_history::model::{Condition, Guarantees, IMPLICATIONS, Model, implied};

/// The width of the picture in a window, and on a phone. On a phone the rows wrap, so that letters keep their size.
const WIDE: f64 = 1000.0;
const NARROW: f64 = 372.0;

const ROW: f64 = 72.0;
/// The distance between the lines of a wrapped row.
const LINE_HEIGHT: f64 = 36.0;
const BOX: f64 = 28.0;
/// The smallest gap between neighbours.
const GAP: f64 = 8.0;

/// What is known of a model.
#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Judged(Mark),
    /// It follows from another verdict: holds, or not.
    Follows(bool),
    Open,
}

struct Node {
    model: Model,
    state: State,
    x: f64,
    y: f64,
    width: f64,
}

/// The implications between models for histories of one kind.
struct Order {
    kind: usize,
    /// Pairs of a stronger and a weaker model, without the pairs that follow from others.
    edges: Vec<(Model, Model)>,
    /// All models that each model implies.
    weaker: Vec<(Model, Vec<Model>)>,
}

/// The conditions of implications. The kind of a history has one bit for each condition that holds.
const CONDITIONS: [Condition; 3] = [Condition::WithoutCas, Condition::WithoutLocks, Condition::UntimedSyncs];
const KINDS: usize = 1 << CONDITIONS.len();

/// Whether a condition holds for histories of a kind.
fn holds(kind: usize, condition: Condition) -> bool {
    CONDITIONS.iter().position(|&other| other == condition).is_none_or(|at| kind.view_bits::<Lsb0>()[at])
}

impl Order {
    /// Worked out once for each kind: a page may have thousands of histories.
    fn of(kind: usize) -> &'static Self {
        static ORDERS: [OnceLock<Order>; KINDS] = [const { OnceLock::new() }; KINDS];
        ORDERS[kind].get_or_init(|| {
            let given = |condition| holds(kind, condition);
            let weaker: Vec<_> = Model::NAMED.iter().map(|&model| (model, implied(model, given))).collect();
            Self { kind, edges: edges(&given, &weaker), weaker }
        })
    }

    /// Whether a model implies another one.
    fn implies(&self, stronger: Model, weaker: Model) -> bool {
        match self.weaker.iter().find(|(model, _)| *model == stronger) {
            Some((_, below)) => below.contains(&weaker),
            // A set of guarantees that has no name.
            None => implied(stronger, |condition| holds(self.kind, condition)).contains(&weaker),
        }
    }
}

/// Draws the lattice, with the implications that hold for this history.
pub(super) fn draw(results: &[CheckResult], history: &History, inapplicable: &[Model]) -> Html {
    let holds = |&(_, condition): &(usize, Condition)| condition.holds(history);
    let kind = (0..).zip(CONDITIONS).filter(holds).map(|(at, _)| 1 << at).sum();
    let order = Order::of(kind);
    let state = |model: Model| match state(model, results, order) {
        // An implied verdict holds only if the model applies to the history.
        State::Follows(_) if inapplicable.contains(&model) => State::Judged(Mark::Inapplicable),
        state => state,
    };
    html! {
        details .models open {
            summary { h3 { "Models, stronger above weaker" } }
            (picture(results, order, &state, WIDE))
            (picture(results, order, &state, NARROW))
            p .legend {
                " " span .key.good { "✓ holds" } " " span .key.bad { "✗ violated" } " " span .key.doubt { "? no verdict" }
                @if results.iter().any(|result| result.vacuous) { " " span .key.open { "○ no result could have been wrong" } }
                @for mark in [Mark::HardlyTested, Mark::ViolatedPair, Mark::Measured, Mark::Incidental] {
                    @if results.iter().any(|result| result.mark() == mark) { " " span .key.open { (mark.key(&LOOK)) } }
                }
                " " span .key.follows { "pale: follows from another verdict" } " " span .key.open { "– does not apply; grey: not checked" }
            }
        }
    }
}

fn picture(results: &[CheckResult], order: &Order, state: &impl Fn(Model) -> State, width: f64) -> Html {
    // Positions are the same for all histories. An implication that does not hold for this one is not drawn.
    let nodes = nodes(results, &Order::of(KINDS - 1).edges, state, width);
    let height = nodes.iter().map(|node| node.y).fold(0.0, f64::max) + BOX + 8.0;
    let find = |model: Model| nodes.iter().find(|node| node.model == model);
    let narrow = width < WIDE;
    html! {
        // Without a style sheet the narrow one stays hidden.
        svg class=(if narrow { "lattice narrow" } else { "lattice wide" }) display=[narrow.then_some("none")]
            viewBox={ "0 0 " (number(width)) " " (number(height)) } width="100%" font-family=(LETTERS) font-size="12"
            role="img" aria-label=(spoken(&nodes)) {
            g .edges fill="none" stroke=(FAINT) stroke-width="1.2" {
                @for (stronger, weaker) in &order.edges {
                    @if let (Some(a), Some(b)) = (find(*stronger), find(*weaker)) {
                        path d=(route(a, b, &nodes)) {}
                    }
                }
            }
            @for node in &nodes { (box_of(node)) }
        }
    }
}

/// The path of an edge. It passes beside the boxes in its way, because it would seem to end at them.
fn route(from: &Node, to: &Node, nodes: &[Node]) -> String {
    let mut path = format!("M{} {}", number(from.x), number(from.y + BOX));

    for line in nodes.chunk_by(|a, b| a.y == b.y).filter(|line| from.y < line[0].y && line[0].y < to.y) {
        let y = line[0].y;
        let x = from.x + (to.x - from.x) * (y - from.y) / (to.y - from.y);
        let reach = |node: &Node| (node.width + GAP) / 2.0;
        let obstacle = line.iter().find(|node| (x - node.x).abs() < reach(node));
        let x = obstacle.map_or(x, |node| node.x + reach(node).copysign(x - node.x));
        path += &format!("L{} {}v{}", number(x), number(y - 3.0), BOX + 6.0);
    }
    path + &format!("L{} {}", number(to.x), number(to.y))
}

/// Pairs of a stronger and a weaker model, without the pairs that follow from others.
fn edges(given: &impl Fn(Condition) -> bool, below: &[(Model, Vec<Model>)]) -> Vec<(Model, Model)> {
    let named =
        IMPLICATIONS.iter().filter(|edge| given(edge.condition)).map(|edge| (edge.stronger, edge.weaker));
    let parts = Model::NAMED.iter().copied().filter_map(|part| match part {
        Model::Session(set) if set != Guarantees::ALL => Some((Model::Session(Guarantees::ALL), part)),
        _ => None,
    });
    let all: Vec<(Model, Model)> = named.chain(parts).collect();
    let direct = |&(stronger, weaker): &(Model, Model)| {
        let implies = |model| below.iter().any(|(other, below)| *other == model && below.contains(&weaker));
        !all.iter().any(|&(a, b)| a == stronger && b != weaker && implies(b))
    };
    all.iter().copied().filter(direct).collect()
}

fn nodes(
    results: &[CheckResult],
    edges: &[(Model, Model)],
    state: &impl Fn(Model) -> State,
    width: f64,
) -> Vec<Node> {
    let mut models: Vec<Model> = Model::NAMED.to_vec();
    // A model that is checked and has no place of its own, such as a set of two guarantees.
    models.extend(results.iter().map(|result| result.model).filter(|model| !Model::NAMED.contains(model)));
    models.dedup();
    let mut rows: Vec<usize> = vec![0; models.len()];
    let place = |model: Model| models.iter().position(|&other| other == model);
    for _ in 0..models.len() {
        for &(stronger, weaker) in edges {
            if let (Some(a), Some(b)) = (place(stronger), place(weaker)) {
                rows[b] = rows[b].max(rows[a] + 1);
            }
        }
    }
    let last = rows.iter().copied().max().unwrap_or(0);
    for (i, &model) in models.iter().enumerate() {
        let alone = !edges.iter().any(|&(a, b)| a == model || b == model);
        if alone {
            rows[i] = last;
        }
    }
    let mut nodes: Vec<Node> = Vec::new();
    let mut top = 6.0;
    for row in 0..=last {
        let mut own: Vec<(f64, Model)> = models
            .iter()
            .enumerate()
            .filter(|(i, _)| rows[*i] == row)
            .map(|(i, &model)| (above(model, edges, &nodes).unwrap_or(width + place_in_order(i)), model))
            .collect();
        own.sort_by(|a, b| a.0.total_cmp(&b.0));
        top = spread(&own, top, width, state, &mut nodes);
    }
    nodes
}

#[expect(clippy::cast_precision_loss, reason = "a small number")]
fn place_in_order(place: usize) -> f64 {
    place as f64
}

/// Where the models above it stand, on average.
fn above(model: Model, edges: &[(Model, Model)], nodes: &[Node]) -> Option<f64> {
    let stronger = edges.iter().filter(|edge| edge.1 == model).map(|edge| edge.0);
    let places: Vec<f64> = stronger
        .filter_map(|model| nodes.iter().find(|node| node.model == model))
        .map(|node| node.x)
        .collect();
    #[expect(clippy::cast_precision_loss, reason = "a small number")]
    let count = places.len() as f64;
    (!places.is_empty()).then(|| places.iter().sum::<f64>() / count)
}

/// Spreads the models of a row evenly, on as many lines as needed. Returns the top of the next row.
fn spread(
    own: &[(f64, Model)],
    mut top: f64,
    width: f64,
    state: &impl Fn(Model) -> State,
    nodes: &mut Vec<Node>,
) -> f64 {
    #[expect(clippy::cast_precision_loss, reason = "a small number")]
    let wide = |model: Model| model.name().len() as f64 * 7.0 + 34.0;
    let mut lines: Vec<(f64, Vec<Model>)> = vec![(GAP, Vec::new())];
    for &(_, model) in own {
        match lines.last_mut().filter(|line| line.0 + wide(model) + GAP <= width || line.1.is_empty()) {
            Some(line) => {
                line.0 += wide(model) + GAP;
                line.1.push(model);
            }
            None => lines.push((GAP + wide(model) + GAP, vec![model])),
        }
    }
    for (used, models) in lines {
        #[expect(clippy::cast_precision_loss, reason = "a small number")]
        let gap = GAP + (width - used).max(0.0) / (models.len() as f64 + 1.0);
        let mut x = gap;
        for model in models {
            nodes.push(Node {
                model,
                state: state(model),
                x: x + wide(model) / 2.0,
                y: top,
                width: wide(model),
            });
            x += wide(model) + gap;
        }
        top += LINE_HEIGHT;
    }
    top + ROW - LINE_HEIGHT
}

fn state(model: Model, results: &[CheckResult], order: &Order) -> State {
    if let Some(result) = results.iter().find(|result| result.model == model) {
        return State::Judged(result.mark());
    }
    let of = |kind: VerdictKind| results.iter().filter(move |result| result.verdict() == (kind, false));
    if of(VerdictKind::Consistent).any(|result| order.implies(result.model, model)) {
        return State::Follows(true);
    }
    if of(VerdictKind::Violated).any(|result| order.implies(model, result.model)) {
        return State::Follows(false);
    }
    State::Open
}

/// The class, the sign, and the background and line colours of a state.
fn look(state: State) -> (&'static str, &'static str, [&'static str; 2]) {
    match state {
        State::Judged(Mark::Holds) => ("model good", "✓ ", [GOOD_SOFT, GOOD]),
        State::Judged(Mark::HardlyTested) => ("model doubt", "△ ", [DOUBT_SOFT, DOUBT]),
        State::Judged(Mark::Violated) => ("model bad", "✗ ", [BAD_SOFT, BAD]),
        State::Judged(Mark::Unknown | Mark::Error) => ("model doubt", "? ", [DOUBT_SOFT, DOUBT]),
        State::Judged(Mark::Inapplicable) => ("model open", "– ", [PANEL, FAINT]),
        State::Judged(Mark::Measured) => ("model open", "= ", [PANEL, FAINT]),
        State::Judged(Mark::Incidental) => ("model open", "~ ", [PANEL, FAINT]),
        State::Judged(Mark::ViolatedPair) => ("model doubt", "◐ ", [DOUBT_SOFT, DOUBT]),
        State::Judged(Mark::Vacuous) => ("model open", "○ ", [PANEL, FAINT]),
        State::Follows(true) => ("model good pale", "✓ ", [PAPER, GOOD]),
        State::Follows(false) => ("model bad pale", "✗ ", [PAPER, BAD]),
        State::Open => ("model open", "", [PANEL, FAINT]),
    }
}

fn box_of(node: &Node) -> Html {
    let (class, sign, [ground, line]) = look(node.state);
    html! {
        g class=(class) {
            rect x=(number(node.x - node.width / 2.0)) y=(number(node.y)) width=(number(node.width)) height=(number(BOX)) rx="14"
                fill=(ground) stroke=(line) stroke-width="1.5" {}
            text x=(number(node.x)) y=(number(node.y + 18.5)) text-anchor="middle" fill=(line) { (sign) (node.model.name()) }
        }
    }
}

fn spoken(nodes: &[Node]) -> String {
    let told = |node: &Node| {
        let what = match node.state {
            State::Judged(Mark::Vacuous) => VACUOUS.to_owned(),
            State::Judged(mark) => mark.meaning().to_owned(),
            State::Follows(true) => "holds, as another verdict implies".into(),
            State::Follows(false) => "violated, as another verdict implies".into(),
            State::Open => return None,
        };
        Some(format!("{}: {what}", node.model))
    };
    let told: Vec<String> = nodes.iter().filter_map(told).collect();
    format!("Consistency models. {}", told.join("; "))
}
