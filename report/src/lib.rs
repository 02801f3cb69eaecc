//! Results for people and for programs, with one file for each output format. Reports draw what they are given, and check nothing.
//!
//! This crate is internal, and has no stable API.
#![expect(missing_docs, reason = "the few types that `tribunal` exports are documented")]

mod crashes;
mod cycle;
mod look;
mod scene;
mod timeline;

pub use cycle::draw_proof;
pub use look::{Look, Role, wrap};
pub use timeline::draw;
pub use tribunal_explain::Explanation;
use tribunal_explain::{self as explain, notation, text};

mod case;
mod case_status;
mod exit;
mod finding;
mod github;
mod headline;
mod human;
mod joiner;
mod json;
#[cfg(feature = "verdict")]
mod junit;
mod lattice;
mod leading;
mod levels;
mod mark;
mod markdown;
mod matrix;
mod nemesis;
mod note;
mod piece;
mod problem;
mod profile;
pub mod rates;
mod record;
mod relevance;
mod repeat;
mod result;
mod script;
mod severity;
mod stored;
mod warning;

pub use {
    case_status::CaseStatus,
    exit::{Exit, INTERRUPTED, Tally},
    github::plain,
    headline::{JOB, add_answers, overruled},
    human::{help::error_lines, picture},
    joiner::{EXPLAINED, Joiner},
    lattice::{Lines, draw as draw_lattice},
    leading::has_locks,
    look::{Color, color, colors_wanted},
    markdown::within_summary,
    notation::{count, short, who},
    note::{Mistake, Note},
    piece::{Abridgeable, Piece, Renderer},
    problem::{Problem, ProblemKind, is_end_of_run},
    profile::ProfileView,
    record::{Carried, Record, VerdictKind},
    relevance::{CORE, ProfileFeatures, Relevance},
    result::{
        CheckResult, CheckStatus, Machines, NOTHING, ProfileStanding, Reads, ReportFormat, Size, Totals,
        VACUOUS,
    },
    severity::Severity,
    stored::is_warning_of,
    tribunal_history::anomalies::{Anomalies, AnomalyKind, StalenessDistribution, Uncounted},
    tribunal_history::remark::Remark,
    warning::{Warning, WarningKind},
};

#[cfg(feature = "check")]
mod export;
#[cfg(feature = "check")]
mod html;
#[cfg(feature = "quorum")]
pub mod quorum;
#[cfg(feature = "check")]
mod verification;

#[cfg(feature = "check")]
pub use {
    export::{dot, trace},
    html::{LISTED, PagePriority, network, page, svg},
    verification::{Verification, Worth},
};

#[cfg(all(feature = "check", feature = "quorum"))]
pub use html::{quorum_page, sizes_page};
