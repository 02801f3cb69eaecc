//! Detects the look from the terminal and the environment.

use super::Look;
use std::env;
use std::sync::atomic::{AtomicU8, Ordering};

/// The width of the output if none is known, and the largest width that is used.
const DEFAULT_WIDTH: usize = 100;
const WIDEST: usize = 160;
const NARROWEST: usize = 30;

/// When text is coloured.
#[cfg_attr(feature = "verdict", derive(clap::ValueEnum))]
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Color {
    /// On a terminal, unless NO_COLOR is set
    #[default]
    Auto,
    /// Everywhere
    Always,
    /// Nowhere
    Never,
}

/// What the command line says of colours.
static COLOR: AtomicU8 = AtomicU8::new(0);
const ALWAYS: u8 = 1;
const NEVER: u8 = 2;

/// Sets when text is coloured, for all later output.
pub fn color(when: Color) {
    let when = match when {
        Color::Auto => 0,
        Color::Always => ALWAYS,
        Color::Never => NEVER,
    };
    COLOR.store(when, Ordering::Relaxed);
}

impl Look {
    /// Detects the look. Colours are used only on a terminal and never with `NO_COLOR`. Box-drawing is used if the locale is
    /// UTF-8. The width comes from `COLUMNS` or the terminal.
    pub fn detect(terminal: bool) -> Self {
        let color = match COLOR.load(Ordering::Relaxed) {
            ALWAYS => true,
            NEVER => false,
            _ => terminal && colors_wanted(),
        };
        Self { color, unicode: utf8_locale(), width: width(terminal) }
    }
}

/// Whether the environment allows colours on a terminal.
pub fn colors_wanted() -> bool {
    let forbidden = env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    !forbidden && env::var_os("TERM").is_none_or(|term| term != "dumb")
}

fn utf8_locale() -> bool {
    if !cfg!(unix) {
        return true;
    }
    let locale = ["LC_ALL", "LC_CTYPE", "LANG"]
        .iter()
        .find_map(|name| env::var(name).ok().filter(|value| !value.is_empty()))
        .unwrap_or_default()
        .to_ascii_lowercase();
    locale.contains("utf-8") || locale.contains("utf8")
}

fn width(terminal: bool) -> usize {
    let columns = env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok());
    #[cfg(not(feature = "verdict"))]
    let of_terminal = || None;
    #[cfg(feature = "verdict")]
    let of_terminal = || terminal_size::terminal_size().map(|(width, _)| usize::from(width.0));
    columns
        .or_else(|| if terminal { of_terminal() } else { None })
        .unwrap_or(DEFAULT_WIDTH)
        .clamp(NARROWEST, WIDEST)
}
