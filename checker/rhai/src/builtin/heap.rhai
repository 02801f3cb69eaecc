// A priority queue with peek. The state is the sorted list of its values, which may repeat.

fn initial(given) { sorted(normal(given ?? [])) }

fn step(state, f, value, result) {
    let greatest = if !state.is_empty() { state[-1] };
    let told = if is_known(result) { normal(result) } else { result };
    switch f {
        "insert" => sorted(state + [normal(value)]),
        "poll-greatest" => if told == greatest { state.pop(); state },
        "peek-greatest" => if told == greatest { state },
    }
}

fn sorted(values) {
    values.sort(|a, b| if a == b { 0 } else if is_before(a, b) { -1 } else { 1 });
    values
}

// Numbers come before texts.
fn is_before(a, b) { if type_of(a) == type_of(b) { a < b } else { type_of(b) == "string" } }
