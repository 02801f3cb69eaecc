// A cache of four entries that evicts the least recently used. The newest is first, and 0 stands for a miss.
fn initial() { [] }

fn step(state, f, value, result) {
    let entry = value;
    let found = 0;
    for old in state {
        if old[0] == value[0] { found = old[1]; }
    }

    if f == "get" {
        if result != found { return; }
        if found == 0 { return state; }
        entry = [value[0], found];
    }
    let after = [entry];
    for old in state {
        if old[0] != value[0] && after.len() < 4 { after.push(old); }
    }
    after
}
