// Elements without order: kept in one, so that equal sets are equal states.
fn initial(given) { if given == () { [] } else { sorted(given) } }

fn step(state, f, value, result) {
    let there = value in state;
    switch f {
        "read" => if !is_known(result) || sorted(result) == state { state },
        "add" => if answers(result, !there) {
            if !there { state.push(value); }
            sorted(state)
        },
        "remove" => if answers(result, there) {
            state.retain(|element| element != value);
            state
        },
        "contains" => if answers(result, there) { state },
        _ => throw `a set has no ${f}`,
    }
}

fn sorted(list) {
    if list == () { return []; }
    list.sort();
    list
}

// Adding and removing may go without an answer.
fn answers(result, answer) { result == answer || type_of(result) != "bool" }

fn reads(f) { f == "read" || f == "contains" }

fn explain(state) { `it holds ${state}` }
