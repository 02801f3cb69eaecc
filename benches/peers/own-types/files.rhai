// A flat file system. A file's content is a positive number, and 0 stands for a missing file.
fn initial() { #{} }
fn reads(f) { f == "read" }
fn footprint(f, value) { if f == "rename" { value } else { [value[0]] } }

fn step(state, f, value, result) {
    let name = value[0].to_string();
    let content = state[name] ?? 0;
    if result != content { return; }

    if f == "create" && content == 0 {
        state[name] = value[1];
    } else if f == "rename" && content != 0 {
        state.remove(name);
        state[value[1].to_string()] = content;
    }
    state
}
