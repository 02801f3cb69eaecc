// First in, first out.
fn initial(given) { if given == () { [] } else { given } }

fn step(state, f, value, result) {
    switch f {
        "enqueue" => { state.push(value); state }
        "dequeue" => if state.is_empty() {
            if result == () { state }
        } else if result == state[0] {
            state.remove(0);
            state
        },
        _ => throw `a queue has no ${f}`,
    }
}

fn explain(state) { if state.is_empty() { "it is empty" } else { `${state[0]} is at its front` } }
