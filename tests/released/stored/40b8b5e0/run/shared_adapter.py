"""The store of adapter.py behind `--adapter shared`. It ends at any request that the released protocol does not have."""

import json
import sys

from adapter import STORE, apply

STORE.mkdir(exist_ok=True)
for line in sys.stdin:
    request = json.loads(line)
    del request["client"]
    print(json.dumps({"id": request.pop("id"), "outcome": "ok"} | apply(**request)), flush=True)
