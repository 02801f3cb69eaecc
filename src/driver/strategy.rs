//! Operations from a proptest strategy.

use super::Driver;
use super::erased::Boxed;
use super::generating::Drawn;
use crate::spec::SpecValue;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use tribunal_checker::spec::SequentialSpec;

impl<S: SequentialSpec<Op: 'static, Ret: 'static>> Driver<S> {
    /// A driver that draws each operation from a strategy, which also shrinks it. It needs the feature `proptest`.
    ///
    /// # Panics
    /// When it runs, if the strategy rejects all its values.
    #[must_use]
    pub fn with_strategy(spec: S, strategy: impl Strategy<Value = S::Op> + 'static) -> Self {
        Self::drawing(spec, move |_, request| {
            let random =
                TestRng::from_seed(RngAlgorithm::ChaCha, &request.round_seed().to_le_bytes().repeat(4));
            let mut runner =
                TestRunner::new_with_rng(Config { failure_persistence: None, ..Config::default() }, random);

            let draw = |_| -> Box<dyn Drawn<Boxed>> {
                Box::new(Tree(
                    strategy
                        .new_tree(&mut runner)
                        .unwrap_or_else(|why| panic!("the strategy gives no operation: {why}")),
                ))
            };
            request.threads.iter().map(draw).collect()
        })
    }
}

struct Tree<T>(T);

impl<T: ValueTree<Value: SpecValue + 'static>> Drawn<Boxed> for Tree<T> {
    fn current(&self) -> Boxed {
        Boxed::new(self.0.current())
    }

    fn simplify(&mut self) -> bool {
        self.0.simplify()
    }

    fn complicate(&mut self) -> bool {
        self.0.complicate()
    }
}
