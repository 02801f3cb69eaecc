//! The matrix on the page.

use super::{INDEX, beginning, cleaned, clip, shortened};
use crate::case::LOOK;
use crate::leading::LeadingModels;
use crate::look::Role;
use crate::markdown::fitting;
use crate::matrix::{Matrix, Row};
use crate::notation::count;
use maud::{Html, html};

/// The table of some of `all` histories. `article` gives the number of a history's details, if the page has them.
pub(super) fn comparison(matrix: &Matrix, all: usize, article: impl Fn(&Row) -> Option<usize>) -> Html {
    let verdicts = matrix.verdicts(&LOOK);
    let groups =
        [("Verdicts", &verdicts), ("Anomalies", &matrix.rates()), ("Staleness", &matrix.staleness())];
    let columns = Vec::from_iter(groups.iter().flat_map(|group| group.1));
    let prefix = matrix.common_prefix();

    let row = |(index, row): (usize, &Row)| {
        let name = clip(&row.history[prefix.len()..]);
        html! {
            tr {
                th scope="row" { @if let Some(number) = article(row) { a href={ "#h" (number) } { (name) } } @else { (name) } }
                @for (place, column) in columns.iter().enumerate() {
                    @let (text, role) = &column.cells[index];
                    td class={ (class(*role)) @if place < verdicts.len() { " sign" } } { (text) }
                }
            }
            @for (remark, role) in row.remarks() {
                tr .remark { td {} td class=(class(role)) colspan=(columns.len()) { div { (beginning(remark, 400)) } } }
            }
        }
    };
    // The charts need the rest.
    let rows = fitting(matrix.rows.iter().enumerate().map(row).map(cleaned), INDEX * 2 / 3);

    html! {
        div .scroll {
            table .matrix aria-label="Histories against models" {
                thead {
                    tr {
                        th scope="col" rowspan="2" { "History" @if !prefix.is_empty() { " in " (shortened(prefix, 40)) } }
                        @for (name, columns) in groups.iter().filter(|group| !group.1.is_empty()) {
                            th scope="colgroup" colspan=(columns.len()) { (name) }
                        }
                    }
                    tr { @for (place, column) in columns.iter().enumerate() { th .sign[place < verdicts.len()] scope="col" { span { (clip(&column.head)) } } } }
                }
                tbody { (Html::from_already_escaped(rows.concat())) }
            }
        }
        p .legend { @for mark in matrix.marks() { span class={ "chip " (class(mark.role())) } { (mark.key(&LOOK)) } " " } }
        p .faint {
            (matrix.caption())
            @if all > rows.len() { " " (count(all - rows.len(), "further history")) " not listed." }
        }
    }
}

/// The leading verdicts and the counts of a single history.
pub(super) fn summary(matrix: &Matrix, leading: &LeadingModels) -> Html {
    let rates = Vec::from_iter(matrix.rates().into_iter().chain(matrix.staleness()));
    html! {
        p .legend.core {
            @for &(model, mark) in leading.marks() {
                span class={ "chip " (class(mark.role())) } { (mark.sign(&LOOK)) " " (model) } " "
            }
        }
        @if !rates.is_empty() {
            div .scroll {
                table .matrix aria-label="Anomalies" {
                    thead { tr { @for column in &rates { th scope="col" { (column.head) } } } }
                    tbody { tr { @for column in &rates { td class=(class(column.cells[0].1)) { (column.cells[0].0) } } } }
                }
            }
            p .faint { (matrix.caption()) }
        }
        @for gap in matrix.rows[0].gaps() { p { span .word.small.doubt { (gap) } } }
    }
}

fn class(role: Role) -> &'static str {
    match role {
        Role::Good => "good",
        Role::Bad | Role::Guilty => "bad",
        Role::Doubt => "doubt",
        Role::Faint => "in-faint",
        Role::Plain | Role::Name => "",
    }
}
