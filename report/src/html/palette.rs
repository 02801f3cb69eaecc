//! The light colours, as attributes of the pictures. They are the only colours where a page may not have a style sheet, as in
//! Jenkins. Elsewhere the style sheet overrides them. A test checks that both have the same values.

pub(super) const PAPER: &str = "#fff";
pub(super) const PANEL: &str = "#f6f7f9";
pub(super) const INK: &str = "#1b1f24";
pub(super) const FAINT: &str = "#5c6570";
pub(super) const LINE: &str = "#dfe2e8";
pub(super) const GOOD: &str = "#17724a";
pub(super) const GOOD_SOFT: &str = "#e2f3ea";
pub(super) const BAD: &str = "#b8243f";
pub(super) const BAD_SOFT: &str = "#fce6ea";
pub(super) const DOUBT: &str = "#875a00";
pub(super) const DOUBT_SOFT: &str = "#fbf0d5";
pub(super) const OP: &str = "#e3eaf7";
pub(super) const OP_LINE: &str = "#5a7ab5";
pub(super) const OK: &str = "#7b97c9";
pub(super) const INFO: &str = "#d39a2d";
pub(super) const FAIL: &str = "#a8b0bb";
pub(super) const MARK: &str = "#7a4fc0";

/// The fonts of pictures.
pub(super) const LETTERS: &str = "ui-monospace, Menlo, 'DejaVu Sans Mono', monospace";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_style_sheet_has_the_same_colours() {
        let style = include_str!("picture.css");
        let light = style.split("@media").next().unwrap();
        for (name, colour) in [
            ("paper", PAPER),
            ("panel", PANEL),
            ("ink", INK),
            ("faint", FAINT),
            ("line", LINE),
            ("good", GOOD),
            ("good-soft", GOOD_SOFT),
            ("bad", BAD),
            ("bad-soft", BAD_SOFT),
            ("doubt", DOUBT),
            ("doubt-soft", DOUBT_SOFT),
            ("op", OP),
            ("op-line", OP_LINE),
            ("ok", OK),
            ("info", INFO),
            ("fail", FAIL),
            ("mark", MARK),
        ] {
            assert!(light.contains(&format!("--{name}: {colour};")), "{name}");
        }
    }
}
