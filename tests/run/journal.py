"""A store of registers in one journal, behind `--adapter shared`. The argument says when it syncs."""

import json
import os
import sys

HABIT = sys.argv[1]
PATH = os.path.join(os.environ["TRIBUNAL_DIR"], "journal")

if HABIT == "never-reopens" and os.path.exists(PATH):
    sys.exit("the journal is dirty")

journal = os.open(PATH, os.O_WRONLY | os.O_CREAT | os.O_APPEND | (os.O_DSYNC if HABIT == "dsync" else 0))
with open(PATH) as lines:
    state = dict(map(json.loads, lines))

for line in sys.stdin:
    request = json.loads(line)
    function, key, value = request["f"], request["key"], request.get("value")
    reply = {"id": request["id"], "outcome": "ok"}
    if function == "read":
        reply["value"] = state.get(key)
    if function == "cas":
        reply["ok"], value = state.get(key) == value[0], value[1]

    writes = function != "read" and reply.get("ok", True)
    if writes:
        state[key] = value
        os.write(journal, f"{json.dumps([key, value])}\n".encode())
    if writes and HABIT == "before-reply":
        os.fsync(journal)
    print(json.dumps(reply), flush=True)
    if writes and HABIT == "after-reply":
        os.fsync(journal)
