//! A search over how far each chain has come, within real time. It serves levels, versions, latest moments and coarse clocks.
//!
//! The predecessors of each operation are closed under the order of the chains, so they are a vector with one counter per chain.
//! The search of [`sequential`](crate::engine::total_order::chain_search) uses these vectors like the ones that it derives itself.
//!
//! # Complexity
//! That of the search, plus O(n · k · log n) to prepare it, for k chains.

use crate::engine::total_order::answer::{Answer, DeadEnd};
use crate::engine::total_order::chain_search::order::Order;
use crate::engine::total_order::chain_search::problem::Component;
use crate::engine::total_order::chain_search::search;
use crate::engine::total_order::part::Part;
use crate::history::OpId;
use crate::limits::Stop;
use crate::problem::chains::Chains;
use crate::problem::levels::earliest;
use crate::problem::transitions::actions;
use crate::problem::transitions::counted::{Count, counted};
use crate::spec::{Decoder, Machine, SpecError};

/// More counters than this are not kept.
const ROOM: usize = 1 << 28;

/// Looks for a view within a number of choices.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn interleave(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    budget: u64,
    versions: Option<Count>,
) -> Result<Answer<DeadEnd>, SpecError> {
    let Part { history, kind, ops, meter, .. } = *part;
    let mut actions = match versions {
        Some(count) => counted(history, kind, count),
        None => actions(kind),
    };
    let mut order = Chains::new(history, ops);
    let mut numbered = |op: OpId| Ok::<_, SpecError>((op, actions.number(decoder, op)?));
    let chains = order.chains.iter().map(|chain| chain.iter().map(|&op| numbered(op)).collect());
    let chains = chains.collect::<Result<Vec<Vec<_>>, _>>()?;
    let open = order.open.iter().map(|&op| numbered(op).map(|(op, action)| (op, action, 0, 0)));
    let open = open.collect::<Result<Vec<_>, _>>()?;
    let mut component = Component::of_chains(&chains, &open);
    if part.is_in_doubt() {
        component = component.with_deadlines(|op| earliest(history, op), |op| history.latest(op));
    } else if versions.is_none() {
        component = component.with_values(history, kind, ops);
    }
    let items = ops.len().saturating_mul(order.chains.len());
    let bytes = items * size_of::<u32>();
    if meter.charge(bytes).is_err() || items > ROOM {
        meter.refund(bytes);
        return Ok(Answer::not_begun(Stop::Memory));
    }
    order.sort();
    let order = Order::given(chains.len(), component.items.iter().flat_map(|item| order.before(item.op)));
    let search = || {
        let machines = actions.machines(meter)?;
        let machines: Vec<&dyn Machine> = machines.iter().map(|machine| &**machine).collect();
        let (by_object, observers) = (actions.by_object(), actions.observers());
        search::search(&component, by_object, observers, &machines, &order, meter, (budget, None))
    };
    let found = search();
    meter.refund(bytes);
    Ok(found.unwrap_or_else(Answer::not_begun))
}
