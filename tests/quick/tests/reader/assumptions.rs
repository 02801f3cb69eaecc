//! Runs with and without a planted bug, in disguises that make the reader assume something.

mod disguises;
mod resolutions;
mod run;

use fastrand::Rng;
use run::{Bug, Run};
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use tribunal::{Check, Model};
use tribunal_formats::{
    Assumption, AssumptionKind, Format, Mapping, ReadOptions, Recording, read_bytes, read_stream, write,
};

const MODELS: [Model; 4] = [Model::Linearizable, Model::Linearizable, Model::Sequential, Model::Causal];

fn seeds() -> impl Iterator<Item = (u64, Rng)> {
    (0..tribunal_tiers::cases(100, 500)).map(|seed| (seed, Rng::with_seed(seed)))
}

fn read(text: &str, options: &ReadOptions) -> Recording {
    read_bytes(text.as_bytes(), "run", options).unwrap().remove(0)
}

fn kinds(recording: &Recording) -> BTreeSet<AssumptionKind> {
    recording.history.iter().flat_map(Assumption::all).map(|assumption| assumption.kind).collect()
}

#[test]
fn no_disguise_convicts_a_correct_run() {
    let (mut reached, mut exits) = (BTreeSet::new(), [0; 5]);
    for (seed, mut rng) in seeds() {
        let run = Run::new(None, &mut rng);
        assert_eq!(Check::new(Model::Linearizable).bytes(run.text()).exit_code(), 0, "seed {seed}");

        let text = disguises::apply(run, &mut rng).text();
        let report = Check::new(rng.choice(MODELS).unwrap()).bytes(&text);
        assert_ne!(report.exit_code(), 1, "seed {seed}\n{report}{text}");
        exits[usize::from(report.exit_code())] += 1;

        let recording = read(&text, &ReadOptions::new());
        reached.extend(kinds(&recording));
        let of_runs = recording.history.iter().flat_map(Assumption::of_one_run);
        reached.extend(of_runs.map(|assumption| assumption.kind));
    }
    assert_eq!(Vec::from_iter(reached), AssumptionKind::ALL);

    // Each disguise is meant to be ambiguous, but only where its readings differ may it cost the pass.
    let [passed, _, asked, _, doubted] = exits;
    assert!(passed > doubted && 2 * passed > asked, "{exits:?}");
}

#[test]
fn no_disguise_hides_a_bug() {
    let mut exits = [0; 5];
    for (seed, mut rng) in seeds() {
        let mut run = Run::new(rng.choice(Bug::ALL), &mut rng);
        run.drop_some_reads(&mut rng);
        assert_eq!(Check::new(Model::Linearizable).bytes(run.text()).exit_code(), 1, "seed {seed}");

        let text = disguises::apply(run, &mut rng).text();
        let report = Check::new(Model::Linearizable).bytes(&text);
        assert_ne!(report.exit_code(), 0, "seed {seed}\n{report}{text}");
        exits[usize::from(report.exit_code())] += 1;
    }

    // A reader that refused everything would hide no bug either.
    let [_, violated, asked, _, warned] = exits;
    assert!(violated > 2 * asked && warned > 0, "{exits:?}");
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn a_bound_rests_on_no_assumption_in_silence() {
    for (seed, mut rng) in seeds() {
        let bug = rng.choice([None, Some(Bug::StaleRead), Some(Bug::LostWrites)]).unwrap();
        let text = disguises::apply(Run::new(bug, &mut rng), &mut rng).text();

        // That model allows both bugs, so only the bound can find them.
        let check = Check::new("read-your-writes".parse::<Model>().unwrap()).at_most("stale=0").unwrap();
        let report = check.bytes(&text);
        assert_ne!(report.exit_code(), u8::from(bug.is_none()), "seed {seed}\n{report}{text}");
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn a_spooled_pipe_reads_like_a_slice() {
    let contents = |recording: Recording| {
        let mut native = Vec::new();
        let written =
            recording.history.as_ref().map(|history| write(history, Format::Native, &mut native).is_ok());
        (written.map_err(Clone::clone), String::from_utf8(native), kinds(&recording), recording.notes)
    };

    for (seed, mut rng) in seeds() {
        let text = disguises::apply(Run::new(rng.choice(Bug::ALL), &mut rng), &mut rng).text();
        let mut options = ReadOptions::new();
        options.spool_threshold = Some(rng.usize(..text.len()));

        let mut piped = Vec::new();
        let mut sink = |recording| {
            piped.push(contents(recording));
            ControlFlow::Continue(())
        };
        read_stream(text.as_bytes(), "run", &options, &mut sink).unwrap();
        assert_eq!(piped, [contents(read(&text, &options))], "seed {seed}");
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn without_inference_only_the_defaults_of_the_format_are_assumed() {
    use AssumptionKind::{
        AbsentResult, Error, Failure, Order, TimeUnit, Truncated, TwoLines, UnusedField, UnusedRefusal,
        UnusedResult, UnusedVersion,
    };
    let defaults = BTreeSet::from([
        AbsentResult,
        Error,
        Failure,
        Order,
        Truncated,
        TimeUnit,
        TwoLines,
        UnusedField,
        UnusedRefusal,
        UnusedResult,
        UnusedVersion,
    ]);
    let options = ReadOptions::new().mapping(Mapping::from_toml("infer = false", "").unwrap());

    for (seed, mut rng) in seeds() {
        let text = disguises::apply(Run::new(None, &mut rng), &mut rng).text();
        let assumed = kinds(&read(&text, &options));
        assert!(assumed.is_subset(&defaults), "seed {seed}: {assumed:?}\n{text}");
    }
}
