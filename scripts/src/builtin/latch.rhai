// A latch: a count that goes down, and calls that wait until it is 0.

fn calls() {
    #{
        "count-down": "takes 1 or the value from the count, but not below 0",
        "count-up": "adds 1 or the value",
        "await": "returns when the count is 0; false: it gave up before that",
        "count": "tells the count",
    }
}

fn initial(given) { given ?? 1 }

fn step(state, f, value, result) {
    switch f {
        "count-down" => if state > (value ?? 1) { state - (value ?? 1) } else { 0 },
        "count-up" => state + (value ?? 1),
        "await" => if (state > 0) == (is_known(result) && result == false) { state },
        "count" => if result == state { state },
        _ => throw `a latch has no ${f}`,
    }
}

fn reads(f) { f == "await" || f == "count" }

fn picture(state) { `count ${state}` }

fn examples() {
    [
        #{ says: "the waiter returns during the count-down", right: true, history: `
            {"process":1,"f":"await","start":0,"end":25}
            {"process":2,"f":"count-down","start":20,"end":30}` },
        #{ says: "the waiter returns before it", right: false, history: `
            {"process":1,"f":"await","start":0,"end":15}
            {"process":2,"f":"count-down","start":20,"end":30}` },
    ]
}
