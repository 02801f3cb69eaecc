//! The search with deadlines finds what the transitive closure shows, in whichever order it puts the nodes.

use crate::certificate::verify::flow::{Flow, Mark};
use proptest::collection::vec;
use proptest::prelude::*;

const NODES: usize = 16;
const LANES: usize = 4;

proptest! {
    #[test]
    fn deadlines_hide_no_path(
        pairs in vec((0..NODES, 0..NODES), 0..10),
        writes in vec(prop::option::of((0..LANES, 0..3_usize, 0..6_u32)), NODES),
        reads in vec(prop::option::of((0..3_usize, 0..6_u32)), NODES),
        times in vec(0..20_i64, NODES),
    ) {
        let mut edges: Vec<_> = pairs.into_iter().filter(|(a, b)| a != b).map(|(a, b)| (a.min(b), a.max(b))).collect();
        let (mut lanes, mut limits) = (vec![Vec::<Mark>::new(); LANES], Vec::new());
        for node in 0..NODES {
            if let Some((lane, key, version)) = writes[node] {
                edges.extend(lanes[lane].last().map(|last| (last.node, node)));
                lanes[lane].push(Mark { node, key, version });
            }
            limits.extend(reads[node].map(|(key, version)| Mark { node, key, version }));
        }

        edges.sort_unstable();
        let mut pasts = [0_u32; NODES];
        for &(from, to) in &edges {
            pasts[to] |= pasts[from] | 1 << from;
        }
        let exceeds = |mark: &Mark, limit: &Mark| {
            mark.key == limit.key && mark.version > limit.version && pasts[limit.node] >> mark.node & 1 == 1
        };

        let flow = Flow::new(NODES, &edges, &|node| times[node]).expect("all edges lead forward");
        while let Some((mark, limit)) = flow.exceeded(&lanes, &limits) {
            prop_assert!(exceeds(&mark, &limit));
            limits.retain(|other| *other != limit);
        }
        prop_assert!(!lanes.iter().flatten().any(|mark| limits.iter().any(|limit| exceeds(mark, limit))));
    }
}
