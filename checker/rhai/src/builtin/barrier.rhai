// A barrier: it releases its callers when a given number of them wait, in rounds.
// The call that waits comes to `step` as two calls: first "arrive", then "leave".

fn initial(given) { #{ parties: given ?? 2, waiting: [], indexes: [], free: [] } }

fn step(state, f, process, result) {
    let who = `${process}`;
    let answer = if is_known(result) { result } else { true };
    if answer == false {
        return state;
    }
    if f == "leave" {
        if !(who in state.free) { return; }
        state.free.remove(state.free.index_of(who));
        return state;
    }
    if answer != true {
        if answer < 0 || answer >= state.parties || answer in state.indexes { return; }
        state.indexes.push(answer);
        state.indexes.sort();
    }
    state.waiting.push(who);
    state.waiting.sort();
    if state.waiting.len() == state.parties {
        state.free += state.waiting;
        state.free.sort();
        state.waiting = [];
        state.indexes = [];
    }
    state
}

fn explain(f) {
    if f == "leave" { "too few parties had arrived" } else { "its round had no such index left" }
}
