"""Registers in an SQLite file.

tribunal run --workload register -- python3 register.py store.db
"""

import json
import sqlite3
import sys
from typing import Any

db = sqlite3.connect(sys.argv[1], isolation_level=None)
db.execute("CREATE TABLE IF NOT EXISTS registers (key TEXT PRIMARY KEY, value INTEGER)")


def apply(request: dict[str, Any]) -> dict[str, Any]:
    """The reply to one request."""
    key = request["key"]
    if request["f"] == "read":
        rows = db.execute("SELECT value FROM registers WHERE key = ?", [key]).fetchall()
        return {"value": rows[0][0] if rows else None}
    if request["f"] == "write":
        db.execute("REPLACE INTO registers VALUES (?, ?)", [key, request["value"]])
        return {}

    old, new = request["value"]
    changed = db.execute("UPDATE registers SET value = ? WHERE key = ? AND value = ?", [new, key, old])
    return {"ok": changed.rowcount == 1}


for line in sys.stdin:
    try:
        reply = {"outcome": "ok", **apply(json.loads(line))}
    except sqlite3.Error as error:
        # Say "fail" only if you know that the operation had no effect.
        reply = {"outcome": "info", "error": str(error)}
    print(json.dumps(reply), flush=True)
