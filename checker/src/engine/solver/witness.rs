//! The witness of an assignment that breaks no rule.

use super::encoding::Encoding;
use crate::evidence::{ReadsFrom, View, Witness};
use crate::history::{KeyId, OpId};
use crate::model::Model;
use crate::problem::reads_from::INITIAL;
use crate::sort;

impl Encoding<'_> {
    pub(super) fn witness(&self) -> Witness {
        let registers = self.problem.registers;
        let order = |graph: u32| registers.ops(&self.order_of(graph));
        let graphs = (0..)
            .zip(self.viewers)
            .map(|(view, &chain)| (Some(registers.chains.process(chain)), view * self.size));
        let whole = |(process, graph)| View { process, key: None, order: order(graph) };
        let by_key = |(process, graph)| {
            self.orders_by_key(graph).into_iter().map(move |(key, order)| View {
                process,
                key: Some(key),
                order,
            })
        };

        match self.problem.scope.model {
            Model::Sequential => Witness::View(order(0)),
            Model::Cache => Witness::Views(by_key((None, 0)).collect()),
            Model::Slow => Witness::Views(graphs.flat_map(by_key).collect()),
            Model::Fifo | Model::Processor => Witness::Views(graphs.map(whole).collect()),
            Model::Causal => {
                Witness::Causal { views: graphs.map(whole).collect(), reads_from: self.reads_from() }
            }
            Model::CausalWeak => Witness::ReadsFrom(self.reads_from()),
            model if model.is_synchronised() => Witness::Synchronised {
                sync_order: order(self.sync_graph()),
                reads_from: self.reads_from(),
                arbitration: self.orders_by_key(self.size).into_iter().map(|(_, order)| order).collect(),
            },
            _ => Witness::Arbitrated { reads_from: self.reads_from(), arbitration: order(self.size) },
        }
    }

    fn orders_by_key(&self, graph: u32) -> Vec<(KeyId, Vec<OpId>)> {
        let registers = self.problem.registers;
        let nodes = sort::sorted(self.order_of(graph), |node| registers.key(node));
        let keys = nodes.chunk_by(|&a, &b| registers.key(a) == registers.key(b));
        keys.map(|nodes| (KeyId(registers.key(nodes[0])), registers.ops(nodes))).collect()
    }

    fn reads_from(&self) -> ReadsFrom {
        let registers = self.problem.registers;
        let mut pairs = sort::sorted(self.sources(), |(read, _)| read);
        pairs.dedup();
        pairs
            .into_iter()
            .map(|(read, source)| (registers.op(read), (source != INITIAL).then(|| registers.op(source))))
            .collect()
    }
}
