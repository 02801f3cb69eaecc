//! The bounds of `--at-most`: their syntax, and whether counts keep them.

use crate::lengths::length;
use std::fmt;
use std::str::FromStr;
use tribunal_checker::advice::{Message, Phrase, Setting};
use tribunal_checker::history::History;
use tribunal_checker::history::units::{Length, SECOND};
use tribunal_report::rates::Percentile;
use tribunal_report::{Anomalies, AnomalyKind, Problem, ProblemKind, rates};

/// All reads, in billionths of a percent.
const ALL: u128 = 100_000_000_000;

/// A bound on anomalies, such as `stale=1%`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Bound {
    /// The two sides, as they were written.
    name: String,
    amount: String,
    limit: Limit,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Limit {
    Count(AnomalyKind, usize),
    /// A part of [`ALL`].
    Rate(AnomalyKind, u128),
    Staleness(Percentile, Length),
}

impl FromStr for Bound {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, amount) = text
            .split_once('=')
            .ok_or("expected KIND=BOUND, such as read-your-writes=0, stale=1% or staleness-p99=50ms")?;
        let (name, amount) = (name.trim(), amount.trim());

        let kind = AnomalyKind::ALL.into_iter().find(|kind| kind.name() == name);
        let percentile = Percentile::ALL.into_iter().find(|&percentile| name_of(percentile) == name);
        let limit = match (kind, percentile) {
            (Some(kind), _) => count_or_rate(kind, amount)
                .ok_or_else(|| format!("{name} takes a number of reads, or a rate from 0% to 100%"))?,
            (_, Some(percentile)) => Limit::Staleness(percentile, length(amount)?),
            (None, None) => {
                let kinds = AnomalyKind::ALL.map(AnomalyKind::name).join(", ");
                let percentiles = Percentile::ALL.map(name_of).join(", ");
                return Err(format!("`{name}` is no kind of anomaly; they are {kinds}, {percentiles}"));
            }
        };
        Ok(Self { name: name.into(), amount: amount.into(), limit })
    }
}

impl fmt::Display for Bound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Phrase::from(self.setting()).fmt(f)
    }
}

fn name_of(percentile: Percentile) -> String {
    format!("staleness-{}", percentile.name())
}

fn count_or_rate(kind: AnomalyKind, amount: &str) -> Option<Limit> {
    let Some(percent) = amount.strip_suffix('%') else {
        return Some(Limit::Count(kind, amount.parse().ok()?));
    };
    let percent = percent.trim_end().parse::<f64>().ok().filter(|percent| (0.0..=100.0).contains(percent))?;
    Some(Limit::Rate(kind, (percent / 100.0 * ALL as f64).round() as u128))
}

impl Bound {
    /// `KIND=BOUND`.
    pub fn as_written(&self) -> String {
        format!("{}={}", self.name, self.amount)
    }

    /// The option that sets it.
    pub(crate) fn setting(&self) -> Setting {
        Setting::at_most(&self.as_written())
    }

    /// Whether one of some bounds is about the same measurement.
    pub fn is_replaced_by<'a>(&self, others: impl IntoIterator<Item = &'a Self>) -> bool {
        others.into_iter().any(|other| other.name == self.name)
    }

    /// The kind that must be counted for it.
    pub(crate) fn kind(&self) -> AnomalyKind {
        match self.limit {
            Limit::Count(kind, _) | Limit::Rate(kind, _) => kind,
            Limit::Staleness(..) => AnomalyKind::Stale,
        }
    }

    /// Whether it allows no anomaly at all.
    pub(crate) fn is_zero(&self, history: &History) -> bool {
        match self.limit {
            Limit::Count(_, most) => most == 0,
            Limit::Rate(_, most) => most == 0,
            Limit::Staleness(_, most) => most.ticks(history) == 0,
        }
    }

    /// Whether it is converted with a unit that the times only seem to have.
    pub(crate) fn assumes_unit(&self, history: &History) -> bool {
        matches!(self.limit, Limit::Staleness(_, length) if length.assumes_unit(history))
            && history.likely_ticks_per_second().is_some()
    }

    /// The problem of a history that is not known to keep the bound.
    pub(crate) fn problem(
        &self,
        anomalies: Option<&Anomalies>,
        history: Option<&History>,
    ) -> Option<Problem> {
        let excess = match (anomalies, history) {
            (_, None) => Err("the check did not finish".into()),
            (None, _) => Err("the history has no reads of registers".into()),
            (Some(anomalies), Some(history)) => self.excess(anomalies, history),
        };

        Some(match excess {
            Ok(found) => Problem::new(ProblemKind::AboveBound, self.setting() + " is exceeded: " + found?),
            Err(why) => {
                Problem::new(ProblemKind::Unmeasured, why.after(self.setting() + " cannot be measured: "))
            }
        })
    }

    /// What was measured, if that is too much.
    ///
    /// # Errors
    /// Why that is not known.
    fn excess(&self, anomalies: &Anomalies, history: &History) -> Result<Option<String>, Message> {
        let kind = self.kind();
        let why = || anomalies.why_unmeasured(kind).unwrap_or_default();
        let count = anomalies.count(kind).ok_or_else(why)?;

        // Each read that was not counted may be an anomaly, of any staleness.
        let worst = count + anomalies.reads - anomalies.counted - tried_as_empty(anomalies, history);
        let sentence = || rates::sentence(anomalies, &[kind], history);
        let (excess, may_exceed) = match self.limit {
            Limit::Count(_, most) => (sentence().filter(|_| count > most), worst > most),
            Limit::Rate(_, most) => {
                let is_above = |part: usize, whole: usize| part as u128 * ALL > most * whole as u128;
                (sentence().filter(|_| is_above(count, anomalies.counted)), is_above(worst, anomalies.reads))
            }
            Limit::Staleness(percentile, most) => {
                let (found, most) =
                    (anomalies.staleness.as_ref().map(|all| percentile.of(all)), in_unit(most, history)?);
                let ticks =
                    found.filter(|&found| found > most).map(|found| found * history.ticks_per_unit() as f64);
                (
                    ticks.map(|ticks| format!("it is {}", history.duration(ticks.round() as i64))),
                    worst > count,
                )
            }
        };

        match rates::uncounted(anomalies) {
            Some(why) if may_exceed && excess.is_none() => Err(why.into()),
            _ => Ok(excess),
        }
    }
}

/// How many reads without a result may have found nothing. A bound is checked under that assumption too, which counts them.
#[cfg(feature = "formats")]
fn tried_as_empty(anomalies: &Anomalies, history: &History) -> usize {
    use tribunal_formats::{Assumption, AssumptionKind};

    let is_tried = Assumption::all(history).iter().any(|one| one.kind == AssumptionKind::AbsentResult);
    let without_result = anomalies.uncounted.get(&tribunal_report::Uncounted::NoResult);
    without_result.filter(|_| is_tried).copied().unwrap_or(0)
}

#[cfg(not(feature = "formats"))]
fn tried_as_empty(_: &Anomalies, _: &History) -> usize {
    0
}

/// A length in the unit of the recorded times.
fn in_unit(length: Length, history: &History) -> Result<f64, &'static str> {
    match length {
        _ if history.counts_events() => Err("the events have no \"time\""),
        Length::Written(billionths) => Ok(billionths as f64 / SECOND as f64),
        Length::Duration(_) if history.likely_ticks_per_second().is_none() => {
            Err("the unit of the times is unknown; give a number in their unit, or set `units` in a mapping")
        }
        _ => Ok(length.ticks(history) as f64 / history.ticks_per_unit() as f64),
    }
}
