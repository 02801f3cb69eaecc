// A queue, a stack or both. `values` has the front first. Without a capacity, a push may be refused at any time.

fn initial(given) {
    switch type_of(given) {
        "i64" => #{ capacity: given, values: [] },
        "map" => #{ capacity: given.capacity, values: normal(given.values ?? []) },
        _ => #{ capacity: (), values: normal(given ?? []) },
    }
}

fn step(state, f, value, limit, result) {
    let value = normal(value);
    let result = if is_known(result) { normal(result) } else { result };
    let values = state.values;
    let size = values.len();
    let count = if limit != () && limit < size { limit } else { size };
    let front = if size > 0 { values[0] };
    let back = if size > 0 { values[-1] };
    let after = switch f {
        "push-back" | "push-front" => if size != state.capacity && (result == true || result == size + 1) {
            if f == "push-back" { values + [value] } else { [value] + values }
        } else if (state.capacity ?? size) == size && result == false {
            values
        },
        "pop-front" => if result == front { values.extract(1) },
        "pop-back" => if result == back { values.extract(0, size - 1) },
        "peek-front" => if result == front { values },
        "peek-back" => if result == back { values },
        "drain" => if result == values.extract(0, count) { values.extract(count) },
        "drain-back" => {
            let taken = values.extract(size - count);
            taken.reverse();
            if result == taken { values.extract(0, size - count) }
        }
        "to-list" => if result == values { values },
        "size" => if result == size { values },
        "is-empty" => if result == (size == 0) { values },
        "clear" => if result == true || result == size { [] },
    };
    if after != () { #{ capacity: state.capacity, values: after } }
}

fn picture(state) { `${state.values}` }

// An integer and its digits are the same value, because many clients return texts only.
fn normal(value) {
    if type_of(value) == "string" {
        try { if `${parse_int(value)}` == value { return parse_int(value); } } catch { }
    }
    if type_of(value) == "array" { value.map(|item| normal(item)) } else { value }
}

fn calls() {
    [
        #{ name: "push-back", effect: "changes", answers: "done-or-number",
           also: "enqueue enq offer add put putnowait send append addlast offerlast putlast rpush pushright pushbottom push",
           takes: [#{ name: "value", also: "new newvalue item element member data body messagebody" }],
           means: "puts it at the back; false: refused; a number: the size then" },
        #{ name: "push-front", effect: "changes", answers: "done-or-number",
           also: "addfirst offerfirst putfirst lpush appendleft pushleft unshift",
           beside: #{ push: "offer add addlast offerlast addfirst offerfirst pollfirst removefirst polllast removelast peekfirst peeklast" },
           takes: [#{ name: "value", also: "new newvalue item element member data body messagebody" }],
           means: "the same at the front" },
        #{ name: "pop-front", effect: "tries", answers: "value",
           also: "dequeue deq poll take remove receive recv getnowait pollfirst removefirst takefirst lpop blpop popleft shift steal",
           beside: #{ pop: "enqueue offer add addlast offerlast addfirst offerfirst pollfirst removefirst polllast removelast front peekfirst peeklast", get: "putnowait getnowait qsize" },
           means: "takes the front; null: it was empty" },
        #{ name: "pop-back", effect: "tries", answers: "value",
           also: "polllast removelast takelast rpop brpop popright popbottom pop",
           beside: #{ take: "steal" },
           means: "takes the back" },
        #{ name: "peek-front", effect: "looks", answers: "value",
           also: "front first head element peekfirst getfirst peek",
           means: "tells the front" },
        #{ name: "peek-back", effect: "looks", answers: "value",
           also: "back last top peeklast getlast",
           means: "tells the back" },
        #{ name: "drain", effect: "tries", answers: "list",
           also: "drainto take takemany takeseveral taken takeall pollmany popmany dequeuemany dequeue poll lpop",
           takes: [#{ name: "limit", also: "count n max maxelements", kind: "count", optional: true }],
           means: "takes all values from the front at one moment, or up to the limit" },
        #{ name: "drain-back", effect: "tries", answers: "list",
           also: "rpop",
           takes: [#{ name: "limit", also: "count n max maxelements", kind: "count", optional: true }],
           means: "the same from the back, the last value first" },
        #{ name: "to-list", effect: "looks", answers: "list",
           also: "toarray snapshot",
           means: "tells all values, front first" },
        #{ name: "size", effect: "looks", answers: "number",
           also: "len length count llen qsize",
           means: "tells how many values are in" },
        #{ name: "is-empty", effect: "looks", answers: "yes-or-no",
           also: "empty",
           means: "tells whether nothing is in" },
        #{ name: "clear", effect: "changes", answers: "done-or-number",
           also: "purge",
           means: "takes all values out; a number: how many" },
    ]
}

fn examples() {
    [
        #{ says: "a list in Redis", right: true, history: `
            {"process":1,"f":"rpush","key":"jobs","value":"a","result":1,"start":0,"end":9}
            {"process":2,"f":"lpush","key":"jobs","value":"b","result":2,"start":5,"end":15}
            {"process":1,"f":"llen","key":"jobs","result":2,"start":10,"end":19}
            {"process":2,"f":"lpop","key":"jobs","count":5,"result":["b","a"],"start":20,"end":29}` },
        #{ says: "both ends take the last value, as in the Snark deque", right: false, history: `
            {"process":1,"f":"pushRight","value":7,"start":0,"end":5}
            {"process":1,"f":"popRight","value":7,"start":10,"end":20}
            {"process":2,"f":"popLeft","value":7,"start":12,"end":25}` },
        #{ says: "size walks along the queue, and counts two values that were never in together", right: false, history: `
            {"process":1,"f":"offer","value":7,"start":0,"end":5}
            {"process":2,"f":"size","value":2,"start":10,"end":40}
            {"process":1,"f":"poll","value":7,"start":12,"end":15}
            {"process":1,"f":"offer","value":8,"start":20,"end":25}` },
    ]
}
