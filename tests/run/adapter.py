"""An adapter for every workload, with one fault that its argument names. The store is a folder of files behind one lock."""

import fcntl
import json
import os
import sys
import time
from pathlib import Path

FAULT = sys.argv[1]
STORE = Path("store")
STORE.mkdir(exist_ok=True)
(STORE / f"pid-{os.getpid()}").touch()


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


def apply(f, key=None, value=None, process=None):
    if f == "txn":
        return {"value": [step(*one) for one in value]}

    old = get(key)
    if f == "read":
        return old if isinstance(old, dict) and "version" in old else {"value": old}
    if f == "dequeue":
        put(key, (old or [])[1:])
        return {"value": old[0] if old else None}
    if f == "transfer" and old[value["from"]] < value["amount"]:
        return {"outcome": "fail"}

    applies, new = {
        "write": lambda: (True, value),
        "cas": lambda: (old == value[0], value[1]),
        "add": lambda: (True, [value, *(old or [])]),
        "enqueue": lambda: (True, [*(old or []), value]),
        "inc": lambda: (True, (old or 0) + value),
        "acquire": lambda: (old is None, process),
        "release": lambda: (old == process, None),
        "create": lambda: (old is None, {"value": value, "version": f"v{value}"}),
        "write-if": lambda: (old["version"] == value[1], {"value": value[0], "version": f"v{value[0]}"}),
        "transfer": lambda: (True, transferred(old, value)),
    }[f]()
    if applies:
        put(key, new)
    return {"ok": applies}


def transferred(balances, transfer):
    balances[transfer["from"]] -= transfer["amount"]
    balances[transfer["to"]] += transfer["amount"]
    return balances


def misbehave(count, request, reply):
    """What to print instead of the reply. The operation has taken effect."""
    if FAULT == "dies" and count == 25:
        sys.exit(3)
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
        fcntl.flock(lock, fcntl.LOCK_EX)
        reply = {"outcome": "ok", **apply(**request)}
        if FAULT == "caches":
            if request["f"] == "read":
                reply = cache.setdefault(request["key"], reply)
            else:
                cache.pop(request["key"], None)
        fcntl.flock(lock, fcntl.LOCK_UN)
        print(misbehave(count, request, reply), flush=True)
