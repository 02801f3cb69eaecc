"""SQLite behind `--adapter sql`. It ends at any request that the released protocol does not have.

With the argument `lossy`, a rollback to a savepoint keeps its writes.
"""

import functools
import json
import os
import sqlite3
import sys

IS_LOSSY = sys.argv[1:] == ["lossy"]


@functools.cache
def connection(session: int) -> sqlite3.Connection:
    """The connection of a session."""
    file = os.path.join(os.environ["TRIBUNAL_DIR"], "store.db")
    opened = sqlite3.connect(file, timeout=0, isolation_level=None)
    opened.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF")
    return opened


def run(session: int, sql: str) -> dict[str, object]:
    """The reply to a statement."""
    try:
        cursor = connection(session).execute(sql.replace("ROLLBACK TO", "RELEASE") if IS_LOSSY else sql)
        rows = cursor.fetchall()
    except sqlite3.Error as error:
        return {"outcome": "fail", "error": str(error)}

    if cursor.description:
        return {"outcome": "ok", "rows": rows}
    return {"outcome": "ok", "changed": cursor.rowcount}


for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request.pop("id")} | run(**request)), flush=True)
