//! A value is opaque. Runs of all data types get values that look like flags, statuses, nothing or each
//! other, and their verdicts are compared with the oracle's on plain names.

mod runs;
mod spelling;

use fastrand::Rng;
use runs::Run;
use spelling::{Form, POOLS};
use std::collections::BTreeSet;
use tribunal::report::{Note, WarningKind};
use tribunal::{Check, Model, SpecKind};

/// What became of some runs.
#[derive(Default, Debug)]
struct Tally {
    right: usize,
    refused: usize,
    doubted_bugs: usize,
    doubted_runs: usize,
    wrong: Vec<String>,
}

impl Tally {
    fn add(&mut self, run: &Run, form: Form, is_typed: bool, rng: &mut Rng) {
        if run.hides_results(form.has_events()) {
            return;
        }
        let pool = rng.choice(POOLS.iter().filter(|pool| form.can_spell(pool)).collect::<Vec<_>>());
        let pool = pool.expect("a pool");
        // In these types, 4 and "4" are one value.
        if [SpecKind::OrderedSet, SpecKind::Heap].contains(&run.kind) && pool.contains(&r#""4""#) {
            return;
        }
        let text = form.text(run, is_typed, pool);

        let mut check = Check::new(Model::Linearizable);
        if is_typed && !form.has_header() {
            check = check.spec(run.kind);
        }

        let report = check.threads(1).bytes(&text);
        let mut kinds = report.results().flat_map(|result| result.notes()).filter_map(Note::warning_kind);
        let tests_nothing = kinds.any(|kind| matches!(kind, WarningKind::Untested | WarningKind::Vacuous));
        match (run.is_correct(), report.exit_code()) {
            (true, 0) | (false, 1) => self.right += 1,
            (true, 4) if tests_nothing => {}
            (true, 4) => self.doubted_runs += 1,
            (false, 4) => self.doubted_bugs += 1,
            (_, 2) => self.refused += 1,
            _ => self.wrong.push(format!("{}: {}\n{text}{report}", run.kind.name(), run.is_correct())),
        }
    }

    /// A reader that refused or doubted everything would give no wrong verdict either.
    fn assert_right(&self) {
        let Self { right, refused, doubted_bugs, doubted_runs, wrong } = self;
        assert!(
            wrong.is_empty(),
            "{} wrong verdicts, such as\n{}",
            wrong.len(),
            wrong[..wrong.len().min(8)].join("\n")
        );
        assert!(30 * (refused + doubted_bugs) < *right, "{self:?}");
        assert!(30 * doubted_runs < *right, "{self:?}");
    }
}

#[test]
fn no_value_changes_the_verdict_of_any_type() {
    let mut tally = Tally::default();
    let mut used = BTreeSet::new();

    for seed in 0..tribunal_tiers::cases(20, 300) {
        let mut rng = Rng::with_seed(seed);
        for kind in runs::kinds() {
            let form = rng.choice(Form::ALL).expect("a form");
            let run = Run::draw(kind, form.has_header(), &mut rng);
            used.extend(run.calls.iter().map(|call| (kind.name(), call.alias)));
            tally.add(&run, form, true, &mut rng);
        }
    }

    tally.assert_right();
    let all = runs::kinds()
        .map(|kind| runs::functions(kind).iter().map(|function| function.names.len()).sum::<usize>());
    assert!(3 * used.len() > all.sum(), "only {} names were drawn", used.len());
}

#[test]
fn no_value_changes_the_verdict_of_a_map_without_its_type() {
    let mut tally = Tally::default();
    for seed in 0..tribunal_tiers::cases(300, 5000) {
        let mut rng = Rng::with_seed(seed);
        let form = rng.choice(Form::ALL).expect("a form");
        let run = Run::draw(SpecKind::Map, form.has_header(), &mut rng);

        // A register has these names too, for other functions.
        let others = [("insert", "set"), ("replace", "replace"), ("remove", "delete-if")];
        if run.calls.iter().all(|call| !others.contains(&(call.alias, call.name))) {
            tally.add(&run, form, false, &mut rng);
        }
    }
    tally.assert_right();
}
