//! The violations that one pass finds are real.

use super::random::{self, Random};
use tribunal_transactions::engine::Trial;
use tribunal_transactions::level::Level;
use tribunal_transactions::verify;

#[test]
fn nearby_violations_are_verified() {
    let level = Level::from_name("strong-session-serializable").unwrap();
    let mut found = 0;

    for seed in 0..200 {
        let history = random::history(&mut Random(seed), 6);
        let trial = Trial::new(&history).unwrap();
        for violation in trial.nearby_violations(level, &|| false) {
            let verified = verify::violation(&history, level, &violation);
            assert!(verified.is_ok(), "seed {seed}: {violation:?}: {verified:?}");
            found += 1;
        }
    }
    assert!(found > 20, "{found}");
}
