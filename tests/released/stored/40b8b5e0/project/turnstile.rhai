// Each coin lets one person pass.
fn initial() { 0 }

fn step(state, f, value, result) {
    switch f {
        "coin" => state + 1,
        "pass" => if state > 0 { state - 1 },
        _ => throw `a turnstile has no ${f}`,
    }
}
