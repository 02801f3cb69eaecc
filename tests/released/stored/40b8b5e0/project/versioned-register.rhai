// A value whose version counts its writes. The state is [] or [value, version].

fn initial(given) { given ?? [] }

fn step(state, f, value, expected, result) {
    let version = if state.is_empty() { () } else { state[1] };
    let is_met = if version == () { f == "write-if" && (expected ?? 0) in [0, -1] } else { expected in [version, -1] };
    switch f {
        "read" => if shows(result, state) { state },
        "delete" => if result == (version != ()) { [] },
        "create" if version == () => {
            let states = [];
            for first in [0, 1] { if made(result, first) { states.push([value, first]); } }
            any_of(states)
        }
        "delete-if" if is_met => if !is_known(result) || result == true || result != false && "version" in result { [] },
        _ => if f == "write" || f != "create" && is_met {
            if made(result, (version ?? 0) + 1) { [value, (version ?? 0) + 1] }
        } else if result == false || result == #{ found: version } || version == () && result == #{ found: 0 } {
            state
        },
    }
}

fn made(result, version) { result == true || result == #{ version: version } }

// Many servers tell a missing key as an empty value of version 0.
fn shows(result, state) {
    if state.is_empty() {
        result == () || result == [(), ()] || result == [(), 0] || result == ["", 0]
    } else {
        result == state || result == [state[0], ()]
    }
}

fn explain(state) {
    if state.is_empty() { "the key was missing" } else { `the key held ${state[0]} at version ${state[1]}` }
}

fn calls() {
    [
        #{ name: "read", effect: "looks", answers: "versioned",
           also: "get getdata getitem getobject",
           means: "tells the value and its version" },
        #{ name: "write", effect: "changes", answers: "version",
           also: "put set update putitem putobject",
           takes: [#{ name: "value", also: "new newvalue item element member data body messagebody", nullable: true }],
           means: "writes" },
        #{ name: "write-if", effect: "tries", answers: "conditional",
           also: "write put set update replace cas checkandset putif conditionalput putitem updateitem putobject patch",
           takes: [#{ name: "value", also: "new newvalue item element member data body messagebody", nullable: true }, #{ name: "expected", also: "expectedversion ifversion ifmatch", kind: "integer", nullable: true }],
           means: "writes if the version is the expected one; {\"found\": null}: the key was missing" },
        #{ name: "update-if", effect: "tries", answers: "conditional",
           also: "setdata",
           takes: [#{ name: "value", also: "new newvalue item element member data body messagebody", nullable: true }, #{ name: "expected", also: "expectedversion ifversion ifmatch", kind: "integer", nullable: true }],
           means: "the same, but never where the key is missing" },
        #{ name: "create", effect: "tries", answers: "conditional",
           also: "insert putifabsent",
           takes: [#{ name: "value", also: "new newvalue item element member data body messagebody", nullable: true }],
           means: "writes where the key is missing; the first version is 0 or 1" },
        #{ name: "delete", effect: "tries", answers: "yes-or-no",
           also: "del remove deleteitem",
           means: "removes the key, and tells whether it was there" },
        #{ name: "delete-if", effect: "tries", answers: "conditional",
           also: "delete del remove deleteitem",
           takes: [#{ name: "expected", also: "expectedversion ifversion ifmatch", kind: "integer", nullable: true }],
           means: "removes the key if the version is the expected one" },
    ]
}

fn examples() {
    [
        #{ says: "the key-value server of MIT 6.5840: a put that said maybe has happened", right: true, history: `
            {"process":1,"f":"put","key":"k","value":"a","version":0,"err":"OK","start":0,"end":10}
            {"process":2,"f":"put","key":"k","value":"b","version":0,"err":"ErrVersion","start":5,"end":15}
            {"process":2,"f":"put","key":"k","value":"b","version":1,"err":"ErrMaybe","start":20,"end":25}
            {"process":1,"f":"get","key":"k","value":"b","version":2,"err":"OK","start":30,"end":35}` },
        #{ says: "a put was sent twice, and told ErrVersion although it has happened", right: false, history: `
            {"process":1,"f":"put","key":"k","value":"a","version":0,"err":"OK","start":0,"end":10}
            {"process":2,"f":"put","key":"k","value":"b","version":1,"err":"ErrVersion","start":20,"end":25}
            {"process":1,"f":"get","key":"k","value":"b","version":2,"err":"OK","start":30,"end":35}` },
        #{ says: "ZooKeeper's names: two clients win with one version", right: false, history: `
            {"process":1,"f":"create","key":"/a","value":"x","start":0,"end":5}
            {"process":1,"f":"setData","key":"/a","value":"y","expected_version":0,"start":10,"end":20}
            {"process":2,"f":"setData","key":"/a","value":"z","expected_version":0,"start":15,"end":25}` },
    ]
}
