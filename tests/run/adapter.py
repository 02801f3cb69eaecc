"""An adapter for every workload, with one fault that its argument names. The store is a folder of files behind one lock."""

import fcntl
import json
import os
import sys
import time
from pathlib import Path

FAULT = sys.argv[1]
# More requests than the first client makes alone.
WARM_UP = 70
STORE = Path("store")
STORE.mkdir(exist_ok=True)
VARIABLES = {name: value for name, value in os.environ.items() if name.startswith("TRIBUNAL_")}
(STORE / f"pid-{os.getpid()}").write_text(json.dumps(VARIABLES))

if FAULT == "volatile":
    STORE /= str(os.getpid())
    STORE.mkdir()
if FAULT == "starts-slowly":
    time.sleep(1.5)


def get(key, default=None):
    file = STORE / key
    return json.loads(file.read_text()) if file.exists() else default


def put(key, value):
    (STORE / "new").write_text(json.dumps(value))
    (STORE / "new").replace(STORE / key)


def step(f, key, value):
    if f == "r":
        return [f, key, get(key)]
    put(key, value if f == "w" else [*get(key, []), value])
    return [f, key, value]


def versioned(value, old):
    version = f"v{value}"
    if FAULT == "counts-from-0":
        version = old["version"] + 1 if old else 0
    return {"value": value, "version": version}


def log(f, key, value, start):
    """Offsets have gaps, and a poll returns few records."""
    records = get(key, [])
    if f == "poll":
        return {"value": [one for one in records if one[0] >= start or FAULT == "polls-from-0"][:5]}
    offset = 3 * len(records) + 7
    put(key, [*records, [offset, value]])
    return {} if FAULT == "no-offset" else {"offset": offset}


def apply(f, key=None, value=None, process=None, **rest):
    if f in ("send", "poll"):
        return log(f, key, value, rest.get("from"))
    if f == "txn":
        return {"value": [step(*one) for one in value]}

    old = get(key)
    if FAULT == "many-banks" and old is None:
        old = dict.fromkeys("01234", 100)
    if f == "read":
        return old if isinstance(old, dict) and "version" in old else {"value": old}
    if f == "dequeue":
        put(key, (old or [])[1:])
        return {"value": old[0] if old else None}
    if f == "transfer" and FAULT != "overdraws" and old[value["from"]] < value["amount"]:
        return {"outcome": "fail"}

    applies, new = {
        "write": lambda: (True, value),
        "delete": lambda: (True, None),
        "cas": lambda: (old == value[0], value[1]),
        "add": lambda: (True, [value, *(old or [])]),
        "enqueue": lambda: (True, [*(old or []), value]),
        "inc": lambda: (True, (old or 0) + value),
        "acquire": lambda: (old is None, process),
        "release": lambda: (old == process, None),
        "create": lambda: (old is None, versioned(value, None)),
        "write-if": lambda: (bool(old) and old["version"] == value[1], versioned(value[0], old)),
        "transfer": lambda: (True, transferred(old, value)),
    }[f]()
    if applies:
        put(key, new)
    return {"ok": applies}


def transferred(balances, transfer):
    balances[transfer["from"]] -= transfer["amount"]
    balances[transfer["to"]] += transfer["amount"]
    return balances


def instead(count, request):
    """The reply to a request that is not carried out, if this is one."""
    if FAULT == "one-client" and os.environ["TRIBUNAL_CLIENT"] != "0":
        return {"outcome": "fail", "error": "locked"}
    if os.environ.get("TRIBUNAL_NODE") == "down":
        return {"outcome": "fail", "error": "unreachable"}
    if FAULT == "waits" and not Path("ready").exists():
        return {"outcome": "info", "error": "no leader"}
    if FAULT == "misleads" and count % 10 == 4:
        return {"outcome": "fail", "error": ["busy", "timeout", "mismatch", "not found"][count // 10 % 4]}
    if FAULT == "loses-and-ends" and count > WARM_UP and request["f"] == "add":
        return {"outcome": "ok"}
    return None


def misbehave(count, request, reply):
    """What to print instead of the reply. The operation has taken effect."""
    if FAULT == "dies" and count == 25:
        sys.exit(3)
    if FAULT == "aborts" and count == 25:
        os.abort()
    if FAULT == "misleads" and count == 47:
        return json.dumps({"outcome": "info", "error": "aborted: conflict"})
    if FAULT == "impossible" and count == WARM_UP:
        return json.dumps({"outcome": "impossible", "error": "the checksum is wrong"})
    if FAULT == "damages" and count > WARM_UP and reply.get("value"):
        return json.dumps({**reply, "value": reply["value"][:-1] + "!"})
    if FAULT == "drops-an-account" and count > WARM_UP and reply.get("value"):
        del reply["value"]["3"]
    if FAULT in ("ends", "loses-and-ends") and count == 3 * WARM_UP:
        return json.dumps({"outcome": "ok", "ok": "maybe"})
    if FAULT == "hangs" and count == 25:
        time.sleep(600)
    if FAULT == "babbles" and count == 25:
        return "debug: done\n" + json.dumps(reply)
    if FAULT == "repeats" and count == 25:
        return json.dumps(reply) + "\n" + json.dumps(reply)
    if FAULT == "strings" and reply.get("value") is not None:
        return json.dumps({**reply, "value": str(reply["value"])})
    if FAULT == "always-matches" and request["f"] == "cas":
        return json.dumps({"outcome": "ok"})
    if FAULT == "cannot-read" and request["f"] == "read":
        return json.dumps({"outcome": "fail", "error": "empty: not found, mismatch"})
    return json.dumps(reply)


cache = {}
with open(STORE / "lock", "w") as lock:
    for count, line in enumerate(sys.stdin):
        request = json.loads(line)
        address = {name: request.pop(name) for name in ("id", "client") if name in request}
        fcntl.flock(lock, fcntl.LOCK_EX)
        reply = instead(count, request) or {"outcome": "ok", **apply(**request)}
        if FAULT != "no-id":
            reply.update(address)
        if FAULT in ("lags", "never-catches-up") and request["f"] == "read":
            period = time.monotonic() // 0.2 if FAULT == "lags" else 0
            reply = cache.setdefault((request["key"], period), reply)
        if FAULT == "caches":
            if request["f"] == "read":
                reply = cache.setdefault(request["key"], reply)
            else:
                cache.pop(request["key"], None)
        fcntl.flock(lock, fcntl.LOCK_UN)
        print(misbehave(count, request, reply), flush=True)
