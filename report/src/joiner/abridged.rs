//! A job with many violations: text for people explains the first few, and only names the others.

use super::gravest;
use crate::headline::Headline;
use crate::human::opening::{Openings, name_violation};
use crate::human::{self, paragraph};
use crate::leading::LeadingModels;
use crate::look::{Look, Role};
use crate::matrix::Row;
use crate::notation::count;
use crate::piece::{Abridgeable, Piece, Renderer};
use crate::record::{Record, VerdictKind};
use crate::severity::Severity;
use crate::{Tally, profile};

/// So many violated histories of each [`Severity`] are explained.
pub const EXPLAINED: usize = 10;

impl Renderer {
    /// The piece for the results of a violated history, in the human format. `explained` is its usual text.
    pub fn abridgeable(
        &self,
        severity: Severity,
        mut records: Vec<Record>,
        tally: &Tally,
        explained: Option<Vec<Piece>>,
    ) -> Piece {
        // Threads decide whether a late violation was explained, so its text must not show that.
        for record in records.iter_mut().filter(|record| record.verdict == VerdictKind::Violated) {
            record.summary = None;
        }

        let headlines = Headline::all(&records, tally, self.unknown_passes);
        let named = if records.iter().any(|record| record.is_optional) {
            self.name_profile(&records, &headlines)
        } else {
            vec![self.name_violations(&records, &headlines)]
        };
        Piece::Abridgeable(Abridgeable { severity, named, explained })
    }

    /// The matrix has its verdicts, counts and warnings.
    fn name_profile(&self, records: &[Record], headlines: &[Headline]) -> Vec<Piece> {
        let row = Row::of(records, self.unknown_passes);
        let leading = LeadingModels::of(records);
        let text = profile::opening(records, headlines, &leading, &mut Openings::new(&self.look), &self.look);
        vec![Piece::Row(Box::new(row)), Piece::Text(text)]
    }

    /// The results that are no violations follow as usual.
    fn name_violations(&self, records: &[Record], headlines: &[Headline]) -> Piece {
        let mut openings = Openings::new(&self.look);
        let mut text = String::new();
        let mut others = Vec::new();

        for at in self.shown(records, headlines) {
            let (record, headline) = (&records[at], &headlines[at]);
            if record.verdict != VerdictKind::Violated {
                others.push((record, headline));
            } else if headline.overrules {
                text += &openings.of_result(record, headline);
                text += &openings.rest(headline);
            } else {
                text += &name_violation(record, &self.look);
                text += &openings.rest(headline);
            }
        }
        text += &human::records(&others, &mut openings, &self.look);
        Piece::Told(text, gravest(records))
    }
}

/// Counts the violated histories of a report, in its order.
#[derive(Default, Debug)]
pub(crate) struct Abridger {
    /// By severity.
    explained: [usize; 2],
    named: usize,
}

impl Abridger {
    /// The form that the next one gets.
    pub(crate) fn choose(&mut self, Abridgeable { severity, named, explained }: Abridgeable) -> Vec<Piece> {
        match explained {
            Some(explained) if self.explained[severity as usize] < EXPLAINED => {
                self.explained[severity as usize] += 1;
                explained
            }
            _ => {
                self.named += 1;
                named
            }
        }
    }

    /// Says how to see what was left out.
    pub(crate) fn hint(&self, look: &Look) -> String {
        if self.named == 0 {
            return String::new();
        }
        let histories = count(self.named, "more history");
        let hint = format!("the violations of {histories} are only named; check with --all to explain them");
        paragraph(&hint, "", look, Role::Faint)
    }
}
