//! Where a real store departs from the quorum system that models it.
//!
//! The model has a number for every figure, but the store keeps only some of them. Each product declares which it does not keep, and
//! what the rest assumes. Requirements and all reports consult that declaration.

use crate::measure::Requirement;

const FALLBACKS: &str = "other nodes stand in for replicas, and their number and failures are not given";

/// Reads or writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    Read,
    Write,
}

impl Side {
    pub const BOTH: [Self; 2] = [Self::Read, Self::Write];

    /// The prefix of its requirements and metrics.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Write => "write",
        }
    }
}

/// Measures that are known or unknown together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Figure {
    /// Which replicas suffice: resilience, dictators, dummies and minimal quorums.
    Quorums(Side),
    Zones(Side),
    Availability(Side),
    /// Whether smaller quorums or fewer votes would do.
    Minimality,
    /// Load, capacity, latency and their strategy.
    Load,
    Staleness,
}

impl Figure {
    /// The figure of a field of the requirements or of the JSON metrics.
    #[must_use]
    pub fn of_field(field: &str) -> Option<Self> {
        let (side, measure) = match field.split_once('_') {
            Some(("read", measure)) => (Side::Read, measure),
            Some(("write", measure)) => (Side::Write, measure),
            _ => (Side::Read, field),
        };

        Some(match measure {
            "resilience" | "blocking" | "dictators" | "dummies" => Self::Quorums(side),
            "zones" | "blocking_zones" => Self::Zones(side),
            "availability" | "blocked" => Self::Availability(side),
            "nondominated" | "effective_votes" => Self::Minimality,
            "max_load" | "min_capacity" | "max_latency_ms" => Self::Load,
            _ => return None,
        })
    }

    fn side(self) -> Option<Side> {
        match self {
            Self::Quorums(side) | Self::Zones(side) | Self::Availability(side) => Some(side),
            Self::Minimality | Self::Load | Self::Staleness => None,
        }
    }

    fn depends_on(self, other: Self) -> bool {
        match other {
            Self::Quorums(side) => self.side().is_none_or(|own| own == side),
            _ => self == other,
        }
    }
}

/// What limits the meaning of a report. A plain quorum system has no caveats.
#[derive(Clone, Debug, Default)]
pub struct Caveats {
    /// What the verdict and the figures need, but the settings cannot show. Each continues "assumes that".
    pub assumptions: Vec<&'static str>,
    /// Settings that may not do what they seem to do.
    pub warnings: Vec<&'static str>,
    /// The figures that the settings do not determine, each with the reason.
    pub(crate) unknown: Vec<(Figure, &'static str)>,
    /// The sides that need their quorum and something more. If the model misses a requirement for them, so does the store.
    pub(crate) overestimated: Vec<Side>,
}

impl Caveats {
    /// The caveats of sloppy quorums on some sides.
    pub fn sloppy(sides: impl IntoIterator<Item = Side>) -> Self {
        let unknown = sides.into_iter().map(|side| (Figure::Quorums(side), FALLBACKS)).collect();
        Self { unknown, ..Self::default() }
    }

    /// Adds the assumptions and warnings of another configuration.
    pub fn include(&mut self, other: &Self) {
        for (own, others) in
            [(&mut self.assumptions, &other.assumptions), (&mut self.warnings, &other.warnings)]
        {
            let missing = Vec::from_iter(others.iter().filter(|sentence| !own.contains(sentence)));
            own.extend(missing);
        }
    }

    /// Why a figure must not be reported, if so.
    #[must_use]
    pub fn why_unknown(&self, figure: Figure) -> Option<&'static str> {
        self.unknown.iter().find(|&&(other, _)| figure.depends_on(other)).map(|&(_, reason)| reason)
    }

    #[must_use]
    pub fn knows(&self, figure: Figure) -> bool {
        self.why_unknown(figure).is_none()
    }

    /// Turns the model's answer to a requirement into the store's.
    pub fn qualify(&self, requirement: &mut Requirement) {
        let Some(figure) = Figure::of_field(&requirement.name) else { return };
        let Some(reason) = self.why_unknown(figure) else { return };
        let is_overestimated = figure.side().is_some_and(|side| self.overestimated.contains(&side));

        requirement.found = None;
        if is_overestimated && requirement.met == Some(false) {
            requirement.reason = Some("the quorums alone rule it out".to_owned());
        } else {
            requirement.met = None;
            requirement.reason = Some(reason.to_owned());
        }
    }
}

/// Meets a requirement that allows a load of 1, which no working product exceeds.
pub fn accept_full_load(requirement: &mut Requirement) {
    let allows_full_load = match &*requirement.name {
        "max_load" => requirement.wanted >= 1.0,
        "min_capacity" => requirement.wanted <= 1.0,
        _ => false,
    };

    if allows_full_load {
        requirement.met = Some(true);
        requirement.reason = Some("at worst, one replica takes every operation".to_owned());
    }
}
