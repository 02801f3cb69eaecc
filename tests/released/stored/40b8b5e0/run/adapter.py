"""An adapter for all workloads that adapters can run, written against the released protocol.

It ends at any request that this protocol does not have. With the argument `lossy` it acknowledges every third update without
keeping it. The store is a folder of files behind one lock.
"""

import fcntl
import json
import sys
from pathlib import Path
from typing import Any

Json = Any

IS_LOSSY = sys.argv[1:] == ["lossy"]
STORE = Path("store")


def get(key: str) -> Json:
    """The value of a key, or None."""
    file = STORE / key
    return json.loads(file.read_text()) if file.exists() else None


def put(key: str, value: Json) -> None:
    """Updates a key."""
    if IS_LOSSY and get(key) is not None:
        updates = (get("updates") or 0) + 1
        (STORE / "updates").write_text(str(updates))
        if updates % 3 == 0:
            return

    (STORE / "new").write_text(json.dumps(value))
    (STORE / "new").replace(STORE / key)


def put_if(holds: bool, key: str, value: Json) -> Json:
    """The reply to a conditional update."""
    if holds:
        put(key, value)
    return {"ok": holds}


def put_version_if(holds: bool, key: str, value: int) -> Json:
    """The same for a value with a version."""
    version = {"version": f"v{value}"}
    return put_if(holds, key, {"value": value} | version) | (version if holds else {})


def step(request: Json) -> Json:
    """A step of a transaction, with what it read."""
    match request:
        case ["r", str(key), None]:
            return ["r", key, get(key)]
        case ["w", str(key), int(value)]:
            put(key, value)
        case ["append", str(key), int(value)]:
            put(key, [*(get(key) or []), value])
        case _:
            sys.exit(f"not a released step: {request}")
    return request


def apply(f: str, key: str = "", value: Json = None, process: Json = None, **more: Json) -> Json:
    """What the reply adds to its outcome."""
    old: Json = get(key) if key else None
    if set(more) != ({"from"} if f == "poll" else set()):
        sys.exit(f"not released fields: {f} {more}")

    match f, value:
        case "txn", list(steps):
            return {"value": [step(each) for each in steps]}
        case "read", None:
            return old if isinstance(old, dict) and "version" in old else {"value": old}
        case "write", int() | dict():
            put(key, value)
        case "cas", [expected, int(new)]:
            return put_if(old == expected, key, new)
        case "transfer", {"from": str(payer), "to": str(payee), "amount": int(amount)}:
            if old[payer] < amount:
                return {"outcome": "fail", "error": "the balance is too low"}
            old[payer] -= amount
            old[payee] += amount
            put(key, old)
        case "add" | "enqueue", int():
            put(key, [*(old or []), value])
        case "dequeue", None:
            put(key, (old or [])[1:])
            return {"value": old[0] if old else None}
        case "inc", int():
            put(key, (old or 0) + value)
            return {"result": (old or 0) + value}
        case "acquire", None if process is not None:
            return put_if(old is None, key, process)
        case "release", None if process is not None:
            return put_if(old == process, key, None)
        case "create", int():
            return put_version_if(old is None, key, value)
        case "write-if", [int(new), str(version)]:
            return put_version_if(old is not None and old["version"] == version, key, new)
        case "send", int():
            put(key, [*(old or []), value])
            return {"offset": len(old or [])}
        case "poll", None:
            return {"value": list(enumerate(old or []))[more["from"] :]}
        case _:
            sys.exit(f"not a released request: {f} {value}")
    return {}


if __name__ == "__main__":
    STORE.mkdir(exist_ok=True)
    with (STORE / "lock").open("w") as lock:
        for line in sys.stdin:
            fcntl.flock(lock, fcntl.LOCK_EX)
            reply = {"outcome": "ok"} | apply(**json.loads(line))
            fcntl.flock(lock, fcntl.LOCK_UN)
            print(json.dumps(reply), flush=True)
